/**
 * Limits the number of concurrent circuits on a relay. Peers do not close circuits after use, so idle ones
 * are evicted for new ones.
 */
import type { PeerKey } from '../base/ports.ts'
import { fairEvictions } from './fair-share.ts'

export const MAX_CIRCUITS = 512
/** The maximum number of circuits to one peer. High enough for a school class to download from one peer. */
export const MAX_CIRCUITS_TO_PEER = 128
export const MAX_CIRCUITS_FROM_PEER = 16
/**
 * The idle time after which a circuit can be evicted. Longer than a download waits for a direct path before
 * it uses its circuit.
 */
const IDLE_MS = 5_000
/**
 * The idle time required for eviction if the circuit's subnet has fewer circuits than the new dialler's
 * subnet. Longer than the gap between a queued download's requests.
 */
const UNUSED_MS = 20_000

export interface Circuit {
  /** The dialler, and the peer that it dials. */
  ends: readonly [PeerKey, PeerKey]
  /** The dialler's network: an IPv4 address or an IPv6 /48. */
  network: string
  /** The time at which the circuit last carried data. */
  usedAt: number
}

/**
 * Returns the circuits to close so that a new one fits, or undefined if the new circuit is refused.
 *
 * @param open - oldest first
 */
export function circuitsToEvict<Open extends Circuit>(
  { ends: [from, to], network }: Omit<Circuit, 'usedAt'>,
  open: Iterable<Open>,
  now: number
): Open[] | undefined {
  const limits: [max: number, isRival: (circuit: Open) => boolean][] = [
    [MAX_CIRCUITS_FROM_PEER, ({ ends }) => ends[0] === from],
    [MAX_CIRCUITS_TO_PEER, ({ ends }) => ends[1] === to],
    [MAX_CIRCUITS, () => true]
  ]
  const all = [...open]
  const closed: Open[] = []
  for (const [max, isRival] of limits) {
    const rivals = all.filter(circuit => isRival(circuit) && !closed.includes(circuit))
    if (rivals.length < max) continue
    const evicted =
      idlest(rivals, network, now) ?? fairEvictions(rivals, max, each => each.network, network)?.[0]
    if (evicted === undefined) return undefined
    closed.push(evicted)
  }
  return closed
}

/**
 * Returns the longest-idle circuit that may be evicted. If its network holds fewer circuits than the
 * `newcomer` network, it must have been idle for longer.
 */
function idlest<Open extends Circuit>(
  rivals: readonly Open[],
  newcomer: string,
  now: number
): Open | undefined {
  const byNetwork = Map.groupBy(rivals, ({ network }) => network)
  const held = (network: string): number => byNetwork.get(network)?.length ?? 0
  return rivals
    .filter(({ usedAt, network }) => now - usedAt >= (held(network) >= held(newcomer) ? IDLE_MS : UNUSED_MS))
    .sort((a, b) => a.usedAt - b.usedAt)[0]
}
