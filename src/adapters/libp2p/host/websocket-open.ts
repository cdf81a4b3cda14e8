/**
 * Opens a WebSocket to a multiaddr, directly or through a proxy.
 */
import { lookup } from 'node:dns'
import { once } from 'node:events'
import { connect, isIP, type LookupFunction, type Socket } from 'node:net'
import tls from 'node:tls'
import type { Multiaddr } from '@multiformats/multiaddr'
import { WebSocket } from 'ws'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { isSecureWebSocket, scopeOfIp } from './addresses.ts'
import { clientTlsContext, untrustedCertificateError } from './certificates.ts'
import { ActionableDialError, userFacingDialError } from './dial-failure.ts'
import { authorityOf, openTunnel, proxyFor, type TunnelEndpoint } from './proxy-tunnel.ts'
import { WEBSOCKET_LIMITS } from './websocket-connection.ts'

/**
 * The timeout for opening a WebSocket, in ms. It is below libp2p's per-address timeout, whose error does not
 * identify the stalled step.
 */
const OPEN_TIMEOUT_MS = 5_500
const FAMILIES: Readonly<Record<string, number>> = { dns4: 4, dns6: 6 }

/**
 * @param isExplicit - whether the user specified the host, which may then resolve to a private address
 * @returns a paused WebSocket
 */
export async function openWebSocket(
  address: Multiaddr,
  isExplicit: boolean,
  signal: AbortSignal
): Promise<{ websocket: WebSocket; localIp: string | undefined }> {
  using limit = timeLimit(systemClock, OPEN_TIMEOUT_MS, signal)
  const [host, port] = address.getComponents()
  const to = { host: host?.value ?? '', port: Number(port?.value) }
  const proxy = proxyFor(to, process.env)
  let socket = proxy
    ? await openTunnel(proxy, to, limit.signal)
    : connect({ ...to, family: FAMILIES[host?.name ?? ''], ...(!isExplicit && { lookup: publicLookup }) })
  try {
    if (socket.connecting) await waitForConnect(socket, to, limit.signal)
    if (isSecureWebSocket(address)) socket = await secure(socket, to, limit.signal)
    const url = `${isSecureWebSocket(address) ? 'wss' : 'ws'}://${authorityOf(to)}`
    return { websocket: await upgrade(socket, url, limit.signal), localIp: socket.localAddress }
  } catch (error) {
    socket.destroy()
    throw error
  }
}

async function waitForConnect(socket: Socket, to: TunnelEndpoint, signal: AbortSignal): Promise<void> {
  await once(socket, 'connect', { signal }).catch(cause => {
    throw new ActionableDialError(
      `${authorityOf(to)} cannot be reached directly (${userFacingDialError(cause).message})`,
      'check that the address is correct and that the web server at that address is running; if the port is blocked on this network, check HTTPS_PROXY and NO_PROXY',
      { cause }
    )
  })
}

/**
 * A DNS lookup that rejects private addresses, so that a host name received from a peer cannot lead to a
 * local machine.
 */
const publicLookup: LookupFunction = (name, options, done) =>
  lookup(name, options, (error, found, family) => {
    const ips = Array.isArray(found) ? found.map(({ address }) => address) : [found]
    const isPrivate = error === null && ips.some(ip => scopeOfIp(ip) !== 'public')
    done(
      isPrivate
        ? new Error(
            `${name} resolves to a private address, which is not allowed for a host name received from a peer`
          )
        : error,
      found,
      family
    )
  })

async function secure(socket: Socket, { host }: TunnelEndpoint, signal: AbortSignal): Promise<Socket> {
  const secureContext = clientTlsContext()
  const secured = tls.connect({ socket, host, secureContext, ...(isIP(host) === 0 && { servername: host }) })
  try {
    await once(secured, 'secureConnect', { signal })
    return secured
  } catch (cause) {
    secured.on('error', () => socket.destroy()).destroy()
    if (!secured.authorizationError) throw cause
    throw untrustedCertificateError(host, secured.authorizationError, cause)
  }
}

async function upgrade(socket: Socket, url: string, signal: AbortSignal): Promise<WebSocket> {
  const websocket = new WebSocket(url, { ...WEBSOCKET_LIMITS, createConnection: () => socket })
  websocket
    .on('error', () => socket.destroy())
    .once('open', () => websocket.pause())
    .once('unexpected-response', (_request, { statusCode }) => {
      const advice =
        'check that the web server forwards WebSocket upgrades, and that the node behind it is running'
      websocket.emit(
        'error',
        new ActionableDialError(`the web server responded with HTTP ${statusCode}`, advice)
      )
    })
  await once(websocket, 'open', { signal })
  return websocket
}
