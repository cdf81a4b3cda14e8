/**
 * Who may talk to the API: holders of the token, pages that its owner has opened, and no web page but our own.
 *
 * A page of another site can send requests to loopback. Its Origin gives it away; and where it pretends to be us by
 * DNS rebinding, its Host does. Both are checked before the token, for the open routes, too.
 *
 * A player can send no header with what it plays. So a holder of the token can get a ticket, which stands in the address
 * and opens one content and nothing else: what leaks with an address is not worth more.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import { TOKEN_BYTES } from './constants.ts'
import { HttpError } from './errors.ts'
import { isLoopback } from './loopback.ts'
import type { Sessions } from './page/sessions.ts'
import type { Certificate } from './tls-files.ts'

/** A fresh token, base64url. */
export function newToken(): string {
  return randomBytes(TOKEN_BYTES).toString('base64url')
}

/** Compares in a time that tells nothing of where the two differ. */
export function sameToken(a: string, b: string): boolean {
  const [one, other] = [Buffer.from(a), Buffer.from(b)]
  // The length of tokens and tickets is no secret.
  return one.length === other.length && timingSafeEqual(one, other)
}

/** Names by which this server is called, besides those of loopback. */
export interface Site {
  /** Name or address that the server was told to listen on. */
  host?: string | undefined
  /** The URL at which browsers reach this server, without a trailing slash. A proxy strips its path, if it has one. */
  origin?: string | undefined
  /** Whether the certificate of the server is for this name. */
  isCertified?(name: string): boolean
}

/** Where a browser shows the page of this server without a warning. @param port - on which it listens */
export function pageAddress({ host, origin }: Site, tls: Certificate | undefined, port: number): string {
  if (origin !== undefined) return origin
  // Who listens on all addresses is called by one of them.
  const own = host === undefined || host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host
  const name = tls === undefined || tls.isFor(own) ? own : (tls.name ?? own)
  return `http${tls === undefined ? '' : 's'}://${name.includes(':') ? `[${name}]` : name}:${port}`
}

/**
 * Refuses what a foreign web page could send.
 *
 * @throws HttpError `forbidden`
 */
export function checkSite(request: FastifyRequest, site: Site = {}): void {
  const host = request.headers.host ?? ''
  if (!isOurHost(host, request, site)) {
    throw new HttpError(
      'forbidden',
      `this node does not accept requests for the host name ${JSON.stringify(host)}; use the node's own address, or start the node with --api-origin set to the URL that you opened`
    )
  }
  const { origin } = request.headers
  // Whoever encrypts in front of us serves its pages by https.
  const schemes = isEncrypted(request) ? ['https'] : ['http', 'https']
  const ours = [
    ...schemes.map(scheme => `${scheme}://${host.toLowerCase()}`),
    URL.parse(site.origin ?? '')?.origin
  ]
  if (origin != null && !ours.includes(origin.toLowerCase())) {
    throw new HttpError('forbidden', `web pages from ${JSON.stringify(origin)} may not control this node`)
  }
}

/** Opens the content that `target` names, for as long as `key` is good: a token, or the hash of one. */
export function contentTicket(key: string, target: string): string {
  return createHmac('sha256', key).update(`content ${target}`).digest('base64url')
}

/** The key whose ticket opens the requested content, if any. */
export function ticketKey({ params, query }: FastifyRequest, keys: readonly string[]): string | undefined {
  const { cid } = params as { cid?: unknown }
  const { ticket } = query as { ticket?: unknown }
  if (typeof cid !== 'string' || typeof ticket !== 'string') return undefined
  return keys.find(key => sameToken(ticket, contentTicket(key, cid)))
}

/**
 * The hash of the session that asks; undefined for the token of the node.
 *
 * @throws HttpError `not-authorised` without the one or the other
 */
export function sessionOf(
  { headers }: FastifyRequest,
  token: string,
  sessions: Sessions
): string | undefined {
  const given = /^bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1]
  if (given != null && sameToken(given, token)) return undefined
  const session = given && sessions.find(given)
  if (session) return session
  const advice =
    'send the header "Authorization: Bearer TOKEN", using the token from api.json or from POST /login'
  throw new HttpError(
    'not-authorised',
    given ? `this token is invalid, or its session has ended; ${advice}` : advice
  )
}

/**
 * Loopback names pass with any port: a forwarded port (ssh -L) is another one. A bound address passes with the port of
 * the socket. An address is safe where a name is not, because nobody can make a page's own address ours; a name is, when we have
 * a certificate for it, or when the owner said that a proxy has it.
 */
function isOurHost(host: string, request: FastifyRequest, site: Site): boolean {
  const parsed = /^(\[[0-9a-f:.]+\]|[^:[\]/@]+)(?::(\d{1,5}))?$/i.exec(host)
  if (parsed == null) return false
  const name = (parsed[1] as string).toLowerCase().replace(/^\[|\]$/g, '')
  if (isLoopback(name) || site.isCertified?.(name)) return true
  if (site.origin !== undefined && host.toLowerCase() === new URL(site.origin).host) return true
  const { localAddress, localPort } = request.socket
  if (Number(parsed[2] ?? (isEncrypted(request) ? 443 : 80)) !== localPort) return false
  return name === site.host?.toLowerCase() || name === localAddress?.replace(/^::ffff:/, '')
}

function isEncrypted({ socket }: FastifyRequest): boolean {
  return 'encrypted' in socket
}
