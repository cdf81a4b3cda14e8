/**
 * Opens tunnels through the HTTP proxy in `HTTPS_PROXY` or `ALL_PROXY` (RFC 9110, 9.3.6). Errors never
 * contain the proxy credentials.
 */
import { once } from 'node:events'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { isIP, type Socket } from 'node:net'
import { unescape as decode } from 'node:querystring'
import type { TLSSocket } from 'node:tls'
import { inSubnets, parseSubnet } from '../../../node/network/peers/subnet.ts'
import { clientTlsContext, untrustedCertificateError } from './certificates.ts'
import { ActionableDialError } from './dial-failure.ts'

export interface TunnelEndpoint {
  /** A host name or IP address. An IPv6 address has no brackets. */
  host: string
  port: number
}

const NEVER_PROXIED = ['localhost', '127.0.0.0/8', '::1']

export function authorityOf({ host, port }: TunnelEndpoint): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

/**
 * Returns the proxy variable that applies, and its value. A SOCKS proxy in `ALL_PROXY` is meant for other
 * programs, and is ignored.
 */
function proxySetting(env: NodeJS.ProcessEnv): { variable: string; named: string | undefined } {
  const https = (env.https_proxy || env.HTTPS_PROXY)?.trim()
  const all = (env.all_proxy || env.ALL_PROXY)?.trim()
  return https || !all || /^socks\w*:\/\//i.test(all)
    ? { variable: 'HTTPS_PROXY', named: https }
    : { variable: 'ALL_PROXY', named: all }
}

/**
 * Returns the proxy for an endpoint, or undefined for a direct connection. Interprets the environment
 * variables as curl does.
 *
 * @throws ActionableDialError
 */
export function proxyFor(to: TunnelEndpoint, env: NodeJS.ProcessEnv): URL | undefined {
  const { variable, named } = proxySetting(env)
  const exceptions = (env.no_proxy || env.NO_PROXY || '').toLowerCase().split(/[\s,]+/)
  if (!named || [...NEVER_PROXIED, ...exceptions].some(each => matchesException(each, to))) return undefined
  const url = URL.parse(named.includes('://') ? named : `http://${named}`)
  // An unescaped / or # would make a part of the password look like the host.
  if (url && /^https?:$/.test(url.protocol) && url.pathname + url.search + url.hash === '/') return url
  throw new ActionableDialError(
    `${variable} is not the URL of an HTTP proxy`,
    'set it to http://HOST:PORT or http://USER:PASSWORD@HOST:PORT, with special characters percent-encoded'
  )
}

function matchesException(exception: string, { host, port }: TunnelEndpoint): boolean {
  const subnet = parseSubnet(exception)
  if (subnet !== undefined) return isIP(host) !== 0 && inSubnets([subnet])(host)
  const domain = exception.replace(/^\*?\./, '')
  const names = [host, authorityOf({ host, port })].map(name => `.${name.toLowerCase()}`)
  return exception === '*' || (domain !== '' && names.some(name => name.endsWith(`.${domain}`)))
}

/** @throws ActionableDialError */
export async function openTunnel(proxy: URL, to: TunnelEndpoint, signal: AbortSignal): Promise<Socket> {
  const target = authorityOf(to)
  const login =
    proxy.username && Buffer.from(`${decode(proxy.username)}:${decode(proxy.password)}`).toString('base64')
  const request = (proxy.protocol === 'https:' ? httpsRequest : httpRequest)(proxy.origin, {
    method: 'CONNECT',
    path: target,
    headers: { host: target, ...(login && { 'proxy-authorization': `Basic ${login}` }) },
    // By default, the certificate of the proxy would be checked against the Host header.
    servername: /^[\d.]+$|^\[/.test(proxy.hostname) ? '' : proxy.hostname,
    ...(proxy.protocol === 'https:' && { secureContext: clientTlsContext() }),
    agent: false,
    signal
  }).end()
  const [{ statusCode = 0 }, socket] = (await once(request, 'connect').catch(
    (cause: NodeJS.ErrnoException) => {
      const reason = (request.socket as TLSSocket | null)?.authorizationError
      if (reason) throw untrustedCertificateError(`the proxy ${proxy.host}`, reason, cause)
      const what = signal.aborted
        ? `did not connect to ${target} in time`
        : `cannot be reached (${cause.code})`
      throw new ActionableDialError(
        `the proxy ${proxy.host} ${what}`,
        `check ${proxySetting(process.env).variable}, or unset it if this network needs no proxy`,
        { cause }
      )
    }
  )) as [IncomingMessage, Socket]
  if (statusCode >= 200 && statusCode < 300) return socket
  socket.destroy()
  // tinyproxy rejects a wrong password with 401.
  if (statusCode === 407 || statusCode === 401)
    throw new ActionableDialError(
      `the proxy ${proxy.host} ${login ? 'rejected the user name or password' : 'requires a password'}`,
      `stop the node, and start it with HTTPS_PROXY=${proxy.protocol}//USER:PASSWORD@${proxy.host}`
    )
  throw statusCode === 403
    ? new ActionableDialError(
        `the proxy ${proxy.host} has blocked ${target}`,
        'use port 443, or ask the proxy administrator to allow that address'
      )
    : new ActionableDialError(
        `the proxy ${proxy.host} cannot reach ${target} (HTTP ${statusCode})`,
        'check that the address is correct and that the web server at that address is running'
      )
}
