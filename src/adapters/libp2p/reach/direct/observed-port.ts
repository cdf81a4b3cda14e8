/**
 * Learns the public address of a fresh local TCP port, by connecting from it to a relay and running identify.
 *
 * The connection belongs to a temporary host that has this node's key and encrypters but serves no protocol.
 * The main host therefore never opens a stream on it, and the relay, whose own identify request fails, does
 * not update its record of this node.
 */
import { identify } from '@libp2p/identify'
import type { ComponentLogger, PrivateKey, Upgrader } from '@libp2p/interface'
import { createLibp2p } from 'libp2p'
import type { IpEndpoint } from '../../../../reach/dial-back-limits.ts'
import type { RelayEndpoint } from '../circuits.ts'
import { connectFrom, resetSocket, tcpEndpointOf } from './tcp-socket.ts'

export interface HolePunchComponents {
  privateKey: PrivateKey
  upgrader: Upgrader
  logger: ComponentLogger
}

export interface ObservedPort {
  localPort: number
  endpoint: IpEndpoint
  /**
   * Whether two successive connections from the local port had different public addresses, which makes
   * `endpoint` useless.
   */
  hasRandomPorts: boolean
}

/**
 * Returns a fresh local port and its public address as the relay sees it. The port is free again when this
 * resolves.
 */
export async function observePort(
  { privateKey, upgrader, logger }: HolePunchComponents,
  relay: RelayEndpoint,
  signal: AbortSignal
): Promise<ObservedPort> {
  signal.throwIfAborted()
  const host = await createLibp2p({
    privateKey,
    logger,
    connectionEncrypters: [...upgrader.getConnectionEncrypters().values()].map(each => () => each),
    streamMuxers: [...upgrader.getStreamMuxers().values()].map(each => () => each),
    connectionMonitor: { enabled: false },
    services: {
      identify: identify({ runOnConnectionOpen: false }),
      own: (components: { upgrader: Upgrader }) => ({ upgrader: components.upgrader })
    }
  })
  const observe = async (port: number): Promise<Omit<ObservedPort, 'hasRandomPorts'>> => {
    const raw = await connectFrom(port, relay, logger, signal)
    try {
      const localPort = raw.socket.localPort as number
      raw.remoteAddr = raw.remoteAddr.encapsulate(`/p2p/${relay.peer}`)
      const connection = await host.services.own.upgrader.upgradeOutbound(raw, { signal })
      const { observedAddr } = await host.services.identify.identify(connection, { signal })
      const endpoint = observedAddr && tcpEndpointOf(observedAddr)
      if (endpoint === undefined) throw new Error('the relay sees no public IPv4 address of this node')
      return { localPort, endpoint }
    } finally {
      await resetSocket(raw)
    }
  }
  try {
    await host.unhandle(host.getProtocols())
    const first = await observe(0)
    // If the router mapped the local port to a different public port, observes the mapping again to see
    // whether it is stable.
    const { endpoint } = first.endpoint.port === first.localPort ? first : await observe(first.localPort)
    return {
      ...first,
      hasRandomPorts: endpoint.port !== first.endpoint.port || endpoint.ip !== first.endpoint.ip
    }
  } finally {
    await host.stop()
  }
}
