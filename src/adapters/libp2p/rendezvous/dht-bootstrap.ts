/**
 * Finds the bootstrap nodes that respond. HyperDHT would try them in turn, and wait 4 s for each dead one.
 */
import { lookup } from 'node:dns/promises'
import { untilAborted } from '../../../base/abort.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import type { DhtEndpoint, HyperDht } from './hyperdht.ts'
import { formatHostPort } from './public-address-monitor.ts'

/** Time without any reply after which the DHT counts as unreachable, ms. */
const SILENCE_MS = 6_000
/** Extra time for the remaining nodes to respond after the first reply, in ms. */
const GRACE_MS = 500

/**
 * Parses the address of a bootstrap node.
 *
 * @param node - HOST:PORT, or IP@NAME:PORT, the format of HyperDHT's default bootstrap nodes
 */
export function endpointsOf(node: string): DhtEndpoint[] {
  const [hosts = '', port] = node.split(':')
  return hosts.split('@').map(host => ({ host, port: Number(port) }))
}

/**
 * Pings all nodes concurrently. Never rejects.
 *
 * @returns the nodes that responded, as IP:PORT
 */
export async function liveNodes(
  dht: Pick<HyperDht, 'ping'>,
  nodes: readonly DhtEndpoint[],
  signal: AbortSignal,
  onDebug: (error: unknown, what: string) => void
): Promise<string[]> {
  const live = new Set<string>()
  const first = Promise.withResolvers<void>()
  const ping = async ({ host, port }: DhtEndpoint): Promise<void> => {
    const node = { host: (await lookup(host, 4)).address, port }
    await dht.ping(node)
    live.add(formatHostPort(node))
    first.resolve()
  }
  const all = Promise.all(
    nodes.map(node => ping(node).catch(error => onDebug(error, `DHT bootstrap node ${formatHostPort(node)}`)))
  )
  using silence = timeLimit(systemClock, SILENCE_MS, signal)
  await Promise.race([all, first.promise, untilAborted(silence.signal)])
  using grace = timeLimit(systemClock, GRACE_MS, silence.signal)
  await Promise.race([all, untilAborted(grace.signal)])
  return [...live]
}
