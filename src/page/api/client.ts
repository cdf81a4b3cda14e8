/**
 * Asks the node. The token of this browser lies in its storage and goes with each request, never in an address.
 */

import { computed, signal } from '@preact/signals'
import { EventParser } from '../../base/event-parser.ts'
import { operationUrl, splitOperation, type UrlParts } from '../../base/operation-url.ts'
import { asReason, type Reason } from '../../base/reasons.ts'
import type {
  Arguments,
  EventOf,
  OperationInput,
  OperationName,
  OperationOutput,
  OperationsWith
} from '../../node/api/operations.ts'
import { tryLock } from './tabs.ts'

/** The folder of the document: the root, or the sub-path of a proxy. */
export const BASE = new URL('.', location.href)
const TOKEN_KEY = keyFor('token')
const ROLE_KEY = keyFor('role')
/** Streams that stay open for as long as a transfer may last. */
const LASTING: ReadonlySet<string> = new Set(['POST /sends', 'POST /drops', 'POST /receives'])
/** All tabs share six connections to a host. One carries the events, and one stays free for requests. */
const MAX_LASTING = 4
/** How long other tabs have to report that they use a connection, ms. */
const SLOT_CLAIM_MS = 300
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

/** The browser runs where the node does, or came through a tunnel of its owner. */
export const isOwnMachine = /^(localhost|127\.0\.0\.1|\[::1\])$/.test(location.hostname)

/** What the node refused, with its reason. The page adds the codes `offline` and `too-many-streams`. */
export class ApiError extends Error {
  override readonly name = 'ApiError'
  readonly code: string
  /** The input that was refused. */
  readonly field: string | undefined
  readonly reason: Reason | undefined

  constructor(code: string, message: string, field?: string, reason?: string) {
    super(message)
    this.code = code
    this.field = field
    this.reason = asReason(reason)
  }
}

interface Options {
  signal?: AbortSignal | undefined
  headers?: Record<string, string>
  /** Called when a stream has opened. */
  onOpen?: () => void
}

type Call<Name extends OperationName> = OperationInput<Name> & Options
type AnyCall = UrlParts & Options & { body?: unknown }

/** A name in the storage, locks and channels of the origin, which several nodes behind one proxy may share. */
export function keyFor(name: string): string {
  return `p2pnode-${name}${BASE.pathname === '/' ? '' : BASE.pathname}`
}

/** The URL of a path of the node, such as that of a ticket. */
export function resolve(path: string): string {
  return new URL(`.${path}`, BASE).href
}

/** Trades the code in the address for a session, if there is one, and clears the address. */
export async function openSession(): Promise<void> {
  const [, code] = /^#([\w-]{22})$/.exec(location.hash) ?? []
  if (code !== undefined) {
    history.replaceState(null, '', location.pathname)
    try {
      await logIn({ code })
    } catch (error) {
      // An older session may still be good.
      console.debug('the login code was not accepted', error)
    }
  }
  session.value = localStorage.getItem(TOKEN_KEY) === null ? 'closed' : 'open'
}

/** @throws ApiError when the node does not know them */
export async function logIn(proof: { code: string } | { user: string; password: string }): Promise<void> {
  const given = await callApi('POST /login', { body: proof })
  localStorage.setItem(TOKEN_KEY, given.token)
  localStorage.setItem(ROLE_KEY, given.role)
  role.value = given.role
}

/** @throws ApiError as the node says, or with the code `offline` */
export async function callApi<Name extends OperationsWith<'output'>>(
  name: Name,
  ...[call]: Arguments<Call<Name>>
): Promise<OperationOutput<Name>> {
  return await (await send(name, call)).json()
}

/** Bytes of an answer, for what is shown as text. @throws as `callApi` */
export async function read(call: Call<'GET /content/:cid'>): Promise<ArrayBuffer> {
  return await (await send('GET /content/:cid', call)).arrayBuffer()
}

/** @throws as `callApi`, also in the middle */
export async function* stream<Name extends OperationsWith<'events'>>(
  name: Name,
  ...[given]: Arguments<Call<Name>>
): AsyncGenerator<{ id?: number; data: EventOf<Name> }> {
  const call: AnyCall = given ?? {}
  const quiet = new AbortController()
  let timer = setTimeout(() => quiet.abort(), SILENCE_MS)
  const signal = call.signal ? AbortSignal.any([call.signal, quiet.signal]) : quiet.signal
  try {
    if (LASTING.has(name)) await reserveConnection(signal)
    const headers = { accept: 'text/event-stream', ...call.headers }
    const response = await send(name, { ...call, headers, signal })
    call.onOpen?.()
    const events = new EventParser()
    const decoder = new TextDecoder()
    const reader = (response.body as ReadableStream<Uint8Array>).getReader()
    for (let begunAt = performance.now(); ; ) {
      if (performance.now() - begunAt > BUSY_MS) {
        // What is here already comes without a pause, in which the page could be drawn.
        await new Promise(resume => setTimeout(resume))
        begunAt = performance.now()
      }
      const { value, done } = await reader.read().catch(error => asOffline(error, call.signal))
      if (done) return
      clearTimeout(timer)
      timer = setTimeout(() => quiet.abort(), SILENCE_MS)
      for (const { id, data } of events.add(decoder.decode(value, { stream: true }))) {
        const event = JSON.parse(data)
        if (event.type === 'error')
          throw new ApiError(event.code ?? '', event.message ?? '', undefined, event.reason)
        if (event.type !== 'failed') yield { ...(id === undefined ? {} : { id }), data: event }
      }
    }
  } finally {
    clearTimeout(timer)
    quiet.abort()
  }
}

/** Holds a slot until `signal` aborts. */
async function reserveConnection(signal: AbortSignal): Promise<void> {
  for (let slot = 0; slot < MAX_LASTING; slot++)
    if (await tryLock(`p2pnode-connection-${slot}`, SLOT_CLAIM_MS, signal)) return
  throw new ApiError('too-many-streams', '')
}

/** Browsers word a lost connection differently, and never in the language of the page. */
function asOffline(error: unknown, signal: AbortSignal | undefined): never {
  if (signal?.aborted) throw error
  console.debug('the node did not respond', error)
  throw new ApiError('offline', '')
}

/** What goes with each request. */
export function authorization(): string {
  return `Bearer ${localStorage.getItem(TOKEN_KEY)}`
}

/** An address that a picture or a player can load. Loading it neither keeps nor shares the file. */
export async function ticket(target: string, signal?: AbortSignal): Promise<string> {
  const { path } = await callApi('POST /tickets', { body: { target }, signal })
  return resolve(`${path}&preview=true`)
}

/** Checks that the URL of a ticket can be loaded. @throws as `callApi` */
export async function checkTicket(url: string): Promise<void> {
  const signal = AbortSignal.timeout(SILENCE_MS)
  const { ok, status } = await fetch(url, {
    method: 'HEAD',
    credentials: 'omit',
    cache: 'no-store',
    signal
  }).catch(error => asOffline(error, undefined))
  if (!ok) throw status === 404 ? new ApiError('not-found', '') : refusal(status, '')
}

/** @throws as `callApi`; the session is then still valid, and this browser keeps it */
export async function logout(): Promise<void> {
  try {
    await callApi('POST /logout')
  } catch (error) {
    if (!(error instanceof ApiError && error.code === 'not-authorised')) throw error
  }
  localStorage.removeItem(TOKEN_KEY)
  session.value = 'closed'
}

/** For a response that is neither JSON nor a file. @throws as `callApi` */
export async function send(
  name: OperationName,
  { body, signal, headers, ...parts }: AnyCall = {}
): Promise<Response> {
  // Every listing may be that of an offline member.
  if (name === 'GET /listing') parts.query = { ...parts.query, offline: true }
  const response = await fetch(resolve(`/api/v1${operationUrl(name, parts)}`), {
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
  }).catch(error => asOffline(error, signal))
  if (response.ok) return response
  if (response.status === 401 && name !== 'POST /login') session.value = 'closed'
  throw refusal(response.status, await response.text())
}

/** The error in the body of a response. A proxy sends its own errors as HTML. */
export function refusal(status: number, body: string): ApiError {
  try {
    const { code = 'unexpected', message = `HTTP ${status}`, field, reason } = JSON.parse(body)
    return new ApiError(code, message, field, reason)
  } catch {
    const code = status === 413 ? 'too-large' : status >= 502 && status <= 504 ? 'offline' : 'unexpected'
    return new ApiError(code, `HTTP ${status}`)
  }
}
