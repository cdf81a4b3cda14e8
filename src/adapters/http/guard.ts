/**
 * Access control for the API. It admits callers that present the API token, and browser sessions that the
 * node's owner has opened, and rejects requests from any web page other than the node's own.
 *
 * A page from another site can send requests to loopback. Its Origin header reveals it or, if it uses DNS
 * rebinding, its Host header does. Both are checked before the token, even for routes that need no
 * authentication.
 *
 * A media player cannot send headers with its requests. So a caller with the token can get a ticket, which is
 * part of the URL and grants access to a single content target, so that a leaked URL exposes nothing else.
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

/** Compares two tokens in constant time. */
export function sameToken(a: string, b: string): boolean {
  const [one, other] = [Buffer.from(a), Buffer.from(b)]
  // The length of tokens and tickets is no secret.
  return one.length === other.length && timingSafeEqual(one, other)
}

/** The host names under which this server is reached, besides the loopback names. */
export interface ServerNames {
  /** The name or address that the server is configured to listen on. */
  host?: string | undefined
  /**
   * The URL at which browsers reach this server, without a trailing slash. A proxy strips its path, if it has
   * one.
   */
  origin?: string | undefined
  /** Whether the certificate of the server is for this name. */
  hasCertificateFor?(name: string): boolean
}

/**
 * Returns the URL at which a browser shows the web interface without a warning.
 * @param port - the port on which the server listens
 */
export function webUiUrl({ host, origin }: ServerNames, tls: Certificate | undefined, port: number): string {
  if (origin !== undefined) return origin
  // A server that listens on all addresses is reachable on loopback.
  const own = host === undefined || host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host
  const name = tls === undefined || tls.isValidFor(own) ? own : (tls.name ?? own)
  return `http${tls === undefined ? '' : 's'}://${name.includes(':') ? `[${name}]` : name}:${port}`
}

/**
 * Rejects requests that a foreign web page could have sent.
 *
 * @throws HttpError `forbidden`
 */
export function checkHostAndOrigin(request: FastifyRequest, site: ServerNames): void {
  const host = request.headers.host ?? ''
  if (!isOurHost(host, request, site)) {
    throw new HttpError(
      'forbidden',
      `this node does not accept requests for the host name ${JSON.stringify(host)}; use the node's own address, or start the node with --api-origin set to the URL that you opened`
    )
  }
  const { origin } = request.headers
  // Behind a TLS-terminating proxy, the web interface's origin is https although this connection is
  // unencrypted.
  const schemes = isEncrypted(request) ? ['https'] : ['http', 'https']
  const ours = [
    ...schemes.map(scheme => `${scheme}://${host.toLowerCase()}`),
    URL.parse(site.origin ?? '')?.origin
  ]
  if (origin != null && !ours.includes(origin.toLowerCase())) {
    throw new HttpError('forbidden', `web pages from ${JSON.stringify(origin)} may not control this node`)
  }
}

/**
 * Whether a request came over loopback, to a loopback name, and not through a proxy that announces itself.
 */
export function isFromThisMachine({ headers, socket }: FastifyRequest): boolean {
  const host = URL.parse(`http://${headers.host}`)?.hostname.replace(/^\[|\]$/g, '') ?? ''
  const isProxied = Object.keys(headers).some(name => /^(forwarded|via|x-real-ip|x-forwarded-.*)$/.test(name))
  return !isProxied && isLoopback(host) && isLoopback(socket.remoteAddress?.replace(/^::ffff:/, '') ?? '')
}

/**
 * Returns a content ticket: a URL credential that grants access only to `target`. It is derived from `key`
 * (the API token or a session hash), and is valid as long as `key` is.
 */
export function contentTicket(key: string, target: string): string {
  return createHmac('sha256', key).update(`content ${target}`).digest('base64url')
}

/** Returns the token or session hash for which the request's content ticket is valid, if any. */
export function findKeyForTicket(
  { params, query }: FastifyRequest,
  keys: readonly string[]
): string | undefined {
  const { cid } = params as { cid?: unknown }
  const { ticket } = query as { ticket?: unknown }
  if (typeof cid !== 'string' || typeof ticket !== 'string') return undefined
  return keys.find(key => sameToken(ticket, contentTicket(key, cid)))
}

/**
 * Returns the hash of the caller's session, or undefined if the caller uses the node's token.
 *
 * @throws HttpError `not-authorised` if the request has neither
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
  if (given && sessions.wasAccountRemoved(given))
    throw Object.assign(new HttpError('not-authorised', 'the account of this session was removed'), {
      reason: 'account-removed'
    })

  const advice =
    'send the header "Authorization: Bearer TOKEN", using the token from api.json or from POST /login'
  throw new HttpError(
    'not-authorised',
    given ? `this token is invalid, or its session has ended; ${advice}` : advice
  )
}

/**
 * Whether a Host header names this server. Loopback names are accepted with any port, because a forwarded
 * port (ssh -L) differs from the listening one. A bound address is accepted with the socket's port; unlike a
 * name, an address cannot be rebound by an attacker. Another name is accepted if the certificate covers it,
 * or the owner has configured it as a proxy's origin.
 */
function isOurHost(host: string, request: FastifyRequest, site: ServerNames): boolean {
  const parsed = /^(\[[0-9a-f:.]+\]|[^:[\]/@]+)(?::(\d{1,5}))?$/i.exec(host)
  if (parsed == null) return false
  const name = (parsed[1] as string).toLowerCase().replace(/^\[|\]$/g, '')
  if (isLoopback(name) || site.hasCertificateFor?.(name)) return true
  if (site.origin !== undefined && host.toLowerCase() === new URL(site.origin).host) return true
  const { localAddress, localPort } = request.socket
  if (Number(parsed[2] ?? (isEncrypted(request) ? 443 : 80)) !== localPort) return false
  return name === site.host?.toLowerCase() || name === localAddress?.replace(/^::ffff:/, '')
}

function isEncrypted({ socket }: FastifyRequest): boolean {
  return 'encrypted' in socket
}
