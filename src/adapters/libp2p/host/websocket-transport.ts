/**
 * Extends `@libp2p/websockets` with support for forward and reverse proxies, and with bounded memory per
 * connection.
 */
import type { IncomingMessage } from 'node:http'
import { isIP, type Server, type Socket } from 'node:net'
import type { Listener, Logger, Upgrader } from '@libp2p/interface'
import { ipPortToMultiaddr } from '@libp2p/utils'
import { webSockets } from '@libp2p/websockets'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { WebSocket, WebSocketServer } from 'ws'
import { inSubnets } from '../../../node/network/peers/subnet.ts'
import { isSecureWebSocket } from './addresses.ts'
import { WEBSOCKET_LIMITS, WebSocketConnection } from './websocket-connection.ts'
import { openWebSocket } from './websocket-open.ts'

/**
 * The timeout for the HTTP upgrade request, in ms. `@libp2p/websockets` would wait for it indefinitely, even
 * while closing.
 */
const REQUEST_TIMEOUT_MS = 10_000
const MAX_SOCKETS = 1_000

export interface WebSocketOptions {
  /** Subnets of the reverse proxies whose `X-Forwarded-For` header is trusted. */
  trustedProxies?: readonly string[] | undefined
  /** Whether the user specified the host of an address. */
  isUserSpecified(address: Multiaddr): boolean
}

/** Private APIs of the listener that we depend on. */
interface ListenerInternals extends Listener {
  server: Server
  wsServer: WebSocketServer
  shutdownController: AbortController
  onWsServerConnection(websocket: WebSocket, request: IncomingMessage): void
}

export function webSocketTransport({
  trustedProxies = [],
  isUserSpecified
}: WebSocketOptions): ReturnType<typeof webSockets> {
  return components => {
    const library = webSockets()(components)
    const transport: typeof library = Object.create(library)
    const log = components.logger.forComponent('p2pnode:websocket')
    transport.dialFilter = addresses => library.dialFilter(addresses)
    // Does not listen on secure addresses, because the reverse proxy terminates TLS.
    transport.listenFilter = addresses =>
      library.listenFilter(addresses).filter(each => !isSecureWebSocket(each))
    transport.createListener = options =>
      withLimits(
        library.createListener(options) as ListenerInternals,
        options.upgrader,
        inSubnets(trustedProxies),
        log
      )
    transport.dial = async (remoteAddr, options) => {
      const { websocket, localIp } = await openWebSocket(
        remoteAddr,
        isUserSpecified(remoteAddr),
        options.signal
      )
      const connection = new WebSocketConnection(websocket, {
        remoteAddr,
        localIp,
        direction: 'outbound',
        log
      })
      return await options.upgrader.upgradeOutbound(connection, options).catch(error => {
        connection.abort(error)
        throw error
      })
    }
    return transport
  }
}

function withLimits(
  listener: ListenerInternals,
  upgrader: Upgrader,
  isProxy: (ip: string) => boolean,
  log: Logger
): Listener {
  const {
    server,
    wsServer,
    shutdownController: { signal }
  } = listener
  const timeouts = new WeakMap<Socket, NodeJS.Timeout>()
  Object.assign(wsServer.options, WEBSOCKET_LIMITS)
  server.maxConnections = MAX_SOCKETS
  server.on('connection', socket => {
    const destroy = (): void => void socket.destroy()
    timeouts.set(socket, setTimeout(destroy, REQUEST_TIMEOUT_MS).unref())
    signal.addEventListener('abort', destroy)
    socket.once('close', () => signal.removeEventListener('abort', destroy))
  })
  listener.onWsServerConnection = (websocket, request) => {
    clearTimeout(timeouts.get(request.socket))
    const remoteAddr = clientAddress(request, isProxy)
    const connection = new WebSocketConnection(websocket, {
      remoteAddr,
      localIp: request.socket.localAddress,
      direction: 'inbound',
      log
    })
    upgrader.upgradeInbound(connection, { signal }).catch(error => connection.abort(error))
  }
  return listener
}

/**
 * Returns the client's address. Each proxy appends the address that it saw, so entries before the last
 * untrusted one may be forged.
 */
function clientAddress({ socket, headers }: IncomingMessage, isProxy: (ip: string) => boolean): Multiaddr {
  const forwarded = String(headers['x-forwarded-for']).split(',')
  let ip = socket.remoteAddress?.split('%')[0] ?? '0.0.0.0'
  for (const item of forwarded.reverse()) {
    const earlier = item.trim().replace(/^::ffff:(?=\d+\.)|%.*/gi, '')
    if (!isProxy(ip) || isIP(earlier) === 0) break
    ip = earlier
  }
  return ipPortToMultiaddr(ip, socket.remotePort ?? 0).encapsulate('/ws')
}
