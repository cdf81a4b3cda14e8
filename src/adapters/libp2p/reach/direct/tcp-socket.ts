/**
 * TCP connections from a chosen local port, in the form that the upgrader takes. IPv4 only.
 */
import type { Socket } from 'node:net'
import { setImmediate, setTimeout as wait } from 'node:timers/promises'
import type { ComponentLogger, MultiaddrConnection } from '@libp2p/interface'
import { tcp } from '@libp2p/tcp'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { systemClock } from '../../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../../node/timing/time-limit.ts'
import type { IpEndpoint } from '../../../../reach/dial-back-limits.ts'
import { scopeOfIp } from '../../host/addresses.ts'

/** Connect timeout, long enough for two retransmissions of a SYN. */
const CONNECT_MS = 5_000
/**
 * Bounds of the random delay before retrying a refused connection, in ms. Routers that reject unsolicited
 * SYNs allow the connection only if the two SYNs cross in flight.
 */
const MIN_RETRY_DELAY_MS = 20
const MAX_RETRY_DELAY_MS = 100

export type SocketConnection = MultiaddrConnection & { socket: Socket }

export function tcpAddress({ ip, port }: IpEndpoint): Multiaddr {
  return multiaddr(`/ip4/${ip}/tcp/${port}`)
}

/** The public IPv4 address and TCP port of a direct address; undefined for any other. */
export function tcpEndpointOf(address: Multiaddr): IpEndpoint | undefined {
  const [ip, port, ...rest] = address.getComponents()
  if (ip?.name !== 'ip4' || port?.name !== 'tcp' || rest.some(({ name }) => name !== 'p2p')) return undefined
  const endpoint = { ip: ip.value as string, port: Number(port.value) }
  return scopeOfIp(endpoint.ip) === 'public' ? endpoint : undefined
}

/** @param localPort - 0 takes a port that no other socket uses */
export async function connectFrom(
  localPort: number,
  to: IpEndpoint,
  logger: ComponentLogger,
  signal: AbortSignal
): Promise<SocketConnection> {
  // The dial gets its own signal, which cannot abort after this function returns, because an abort would
  // destroy even a connected socket.
  using limit = timeLimit(systemClock, CONNECT_MS, signal)
  const upgrader = { upgradeOutbound: async (connection: MultiaddrConnection) => connection }
  // The transport passes options that it does not know to `net.connect`.
  const options = { upgrader, signal: limit.signal, localAddress: '0.0.0.0', localPort }
  return (await tcp()({ logger }).dial(tcpAddress(to), options as never)) as unknown as SocketConnection
}

/**
 * Connects to a peer that is connecting to `localPort` at the same time (TCP simultaneous open, RFC 9293,
 * 3.5).
 */
export async function openSimultaneously(
  localPort: number,
  to: IpEndpoint,
  logger: ComponentLogger,
  signal: AbortSignal
): Promise<SocketConnection> {
  using limit = timeLimit(systemClock, CONNECT_MS, signal)
  for (;;) {
    try {
      return await connectFrom(localPort, to, logger, limit.signal)
    } catch (cause) {
      if (limit.signal.aborted) throw new Error(`no TCP path to ${to.ip}:${to.port}`, { cause })
    }
    await wait(MIN_RETRY_DELAY_MS + Math.random() * (MAX_RETRY_DELAY_MS - MIN_RETRY_DELAY_MS))
  }
}

/**
 * Resets the socket, which frees the local port immediately. After an orderly close, Windows refuses to bind
 * it again.
 */
export async function resetSocket({ socket }: SocketConnection): Promise<void> {
  // Waits one event-loop tick, because OpenSSL may still be reading from the socket in the current one.
  await setImmediate()
  if (socket.closed) return
  const closed = new Promise(resolve => socket.once('close', resolve))
  if (socket.writableEnded) socket.destroy()
  else if (!socket.destroyed) socket.resetAndDestroy()
  await closed
}
