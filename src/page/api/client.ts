/**
 * Asks the node. The token of this browser lies in its storage and goes with each request, never in an address.
 */
import { computed, signal } from '@preact/signals'
import { EventParser } from '../../base/event-parser.ts'
import { operationUrl, splitOperation, type UrlParts } from '../../base/operation-url.ts'
import type { Arguments, EventOf, Input, OperationName, Output, With } from '../../node/api/operations.ts'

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

interface Options {
  signal?: AbortSignal | undefined
  headers?: Record<string, string>
}

type Call<Name extends OperationName> = Input<Name> & Options
type AnyCall = UrlParts & Options & { body?: unknown }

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
  const given = await ask('POST /login', { body: proof })
  localStorage.setItem(TOKEN_KEY, given.token)
  localStorage.setItem(ROLE_KEY, given.role)
  role.value = given.role
}

/** @throws ApiError as the node says; TypeError when it does not answer */
export async function ask<Name extends With<'output'>>(
  name: Name,
  ...[call]: Arguments<Call<Name>>
): Promise<Output<Name>> {
  return await (await send(name, call)).json()
}

/** Bytes of an answer, for what is shown as text. @throws as `ask` */
export async function read(call: Call<'GET /content/:cid'>): Promise<ArrayBuffer> {
  return await (await send('GET /content/:cid', call)).arrayBuffer()
}

/** @throws as `ask`, also in the middle */
export async function* stream<Name extends With<'events'>>(
  name: Name,
  ...[given]: Arguments<Call<Name>>
): AsyncGenerator<{ id?: number; data: EventOf<Name> }> {
  const call: AnyCall = given ?? {}
  const quiet = new AbortController()
  let timer = setTimeout(() => quiet.abort(), SILENCE_MS)
  const signal = call.signal ? AbortSignal.any([call.signal, quiet.signal]) : quiet.signal
  try {
    const headers = { accept: 'text/event-stream', ...call.headers }
    const response = await send(name, { ...call, headers, signal })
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
        const event = JSON.parse(data)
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
  const { path } = await ask('POST /tickets', { body: { target } })
  return `${path}&preview=true`
}

export async function logout(): Promise<void> {
  await ask('POST /logout').catch(() => undefined)
  localStorage.removeItem(TOKEN_KEY)
  session.value = 'closed'
}

async function send(
  name: OperationName,
  { body, signal, headers, ...parts }: AnyCall = {}
): Promise<Response> {
  const response = await fetch(`/api/v1${operationUrl(name, parts)}`, {
    method: splitOperation(name)[0],
    credentials: 'omit',
    cache: 'no-store',
    headers: {
      accept: 'application/json',
      authorization: authorization(),
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      ...headers
    },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    ...(signal === undefined ? {} : { signal })
  })
  if (response.ok) return response
  const {
    code = 'unexpected',
    message = response.statusText,
    field
  } = await response.json().catch(() => ({}))
  if (response.status === 401 && name !== 'POST /login') session.value = 'closed'
  throw new ApiError(code, message, field)
}
