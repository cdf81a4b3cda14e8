/**
 * Asks the node. The token of this browser lies in its storage and goes with each request, never in an address.
 */
import { computed, signal } from '@preact/signals'
import { EventParser } from '../../base/event-parser.ts'

const TOKEN_KEY = 'p2pnode-token'
const ROLE_KEY = 'p2pnode-role'
/** So long the page may be held up by what comes, ms. */
const BUSY_MS = 10
/** A stream says something every 15 s; after this silence its connection is dead, as after a sleep. */
const SILENCE_MS = 40_000

/** `closed`: this browser has no session that is good. */
export const session = signal<'opening' | 'open' | 'closed'>('opening')

/** What this browser may do. The node itself refuses the rest; the page does not offer it. */
export const role = signal(localStorage.getItem(ROLE_KEY) ?? 'admin')
export const isAdmin = computed(() => role.value === 'admin')
/** Sees the node, and changes nothing. */
export const isViewer = computed(() => role.value === 'viewer')

/** What the node refused, with its reason. */
export class ApiError extends Error {
  override readonly name = 'ApiError'
  readonly code: string
  /** The input that was refused. */
  readonly field: string | undefined

  constructor(code: string, message: string, field?: string) {
    super(message)
    this.code = code
    this.field = field
  }
}

export interface Call {
  query?: Record<string, string | number | undefined>
  body?: object | Blob
  signal?: AbortSignal
  headers?: Record<string, string>
}

/** Trades the code in the address for a session, if there is one, and clears the address. */
export async function openSession(): Promise<void> {
  const [, code] = /^#([\w-]{22})$/.exec(location.hash) ?? []
  if (code !== undefined) {
    history.replaceState(null, '', '/')
    try {
      await logIn({ code })
    } catch (error) {
      // An older session may still be good.
      if (!(error instanceof ApiError)) throw error
    }
  }
  session.value = localStorage.getItem(TOKEN_KEY) === null ? 'closed' : 'open'
}

/** @throws ApiError when the node does not know them */
export async function logIn(proof: { code: string } | { user: string; password: string }): Promise<void> {
  const given = await ask<{ token: string; role: string }>('POST', '/login', { body: proof })
  localStorage.setItem(TOKEN_KEY, given.token)
  localStorage.setItem(ROLE_KEY, given.role)
  role.value = given.role
}

/** @throws ApiError as the node says; TypeError when it does not answer */
export async function ask<T>(method: string, path: string, call: Call = {}): Promise<T> {
  return (await (await send(method, path, call)).json()) as T
}

/** Bytes of an answer, for what is shown as text. @throws as `ask` */
export async function read(path: string, call: Call = {}): Promise<ArrayBuffer> {
  return await (await send('GET', path, call)).arrayBuffer()
}

/** @throws as `ask`, also in the middle */
export async function* stream<T extends { type: string }>(
  method: string,
  path: string,
  call: Call = {}
): AsyncGenerator<{ id?: number; data: T }> {
  const quiet = new AbortController()
  let timer = setTimeout(() => quiet.abort(), SILENCE_MS)
  const signal = call.signal ? AbortSignal.any([call.signal, quiet.signal]) : quiet.signal
  try {
    const headers = { accept: 'text/event-stream', ...call.headers }
    const response = await send(method, path, { ...call, headers, signal })
    const events = new EventParser()
    const decoder = new TextDecoder()
    const reader = (response.body as ReadableStream<Uint8Array>).getReader()
    for (let begunAt = performance.now(); ; ) {
      if (performance.now() - begunAt > BUSY_MS) {
        // What is here already comes without a pause, in which the page could be drawn.
        await new Promise(resolve => setTimeout(resolve))
        begunAt = performance.now()
      }
      const { value, done } = await reader.read()
      if (done) return
      clearTimeout(timer)
      timer = setTimeout(() => quiet.abort(), SILENCE_MS)
      for (const { id, data } of events.add(decoder.decode(value, { stream: true }))) {
        const event = JSON.parse(data) as T & { code?: string; message?: string }
        if (event.type === 'error') throw new ApiError(event.code ?? '', event.message ?? '')
        if (event.type !== 'failed') yield { ...(id === undefined ? {} : { id }), data: event }
      }
    }
  } finally {
    clearTimeout(timer)
    quiet.abort()
  }
}

/** What goes with each request. */
export function authorization(): string {
  return `Bearer ${localStorage.getItem(TOKEN_KEY)}`
}

/** An address that a picture or a player can load. Loading it neither keeps nor shares the file. */
export async function ticket(target: string): Promise<string> {
  const { path } = await ask<{ path: string }>('POST', '/tickets', { body: { target } })
  return `${path}&preview=true`
}

export async function logout(): Promise<void> {
  await ask('POST', '/logout').catch(() => undefined)
  localStorage.removeItem(TOKEN_KEY)
  session.value = 'closed'
}

async function send(
  method: string,
  path: string,
  { query = {}, body, signal, headers }: Call
): Promise<Response> {
  const url = new URL(`/api/v1${path}`, location.origin)
  for (const [name, value] of Object.entries(query))
    if (value !== undefined) url.searchParams.set(name, String(value))
  const isBlob = body instanceof Blob
  const response = await fetch(url, {
    method,
    credentials: 'omit',
    cache: 'no-store',
    headers: {
      accept: 'application/json',
      authorization: authorization(),
      ...(body === undefined
        ? {}
        : { 'content-type': isBlob ? 'application/octet-stream' : 'application/json' }),
      ...headers
    },
    ...(body === undefined ? {} : { body: isBlob ? body : JSON.stringify(body) }),
    ...(signal === undefined ? {} : { signal })
  })
  if (response.ok) return response
  const {
    code = 'unexpected',
    message = response.statusText,
    field
  } = await response.json().catch(() => ({}))
  if (response.status === 401 && path !== '/login') session.value = 'closed'
  throw new ApiError(code, message, field)
}
