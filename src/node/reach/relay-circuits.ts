/**
 * The connections that a relay passes on at a time. Pure.
 *
 * Nobody closes a circuit after use, so idle ones make room for new ones.
 */
import type { PeerKey } from '../../base/ports.ts'

/** In all, and with one peer at either end. */
const MAX_CIRCUITS = 32
const MAX_CIRCUITS_OF_PEER = 4
/** Longer than a download waits for a direct path before it uses its circuit. */
const IDLE_MS = 2_000

export interface Circuit {
  ends: readonly [PeerKey, PeerKey]
  /** When it last carried bytes. */
  usedAt: number
}

/** Which circuits to close so that one more between `ends` fits; undefined when too few are idle. */
export function roomFor<Open extends Circuit>(
  ends: Circuit['ends'],
  open: Iterable<Open>,
  now: number
): Open[] | undefined {
  const kept = new Set([...open].sort((a, b) => a.usedAt - b.usedAt))
  const closed: Open[] = []
  for (const end of [...ends, undefined]) {
    const rivals = [...kept].filter(circuit => end === undefined || circuit.ends.includes(end))
    if (rivals.length < (end === undefined ? MAX_CIRCUITS : MAX_CIRCUITS_OF_PEER)) continue
    const idlest = rivals[0] as Open
    if (now - idlest.usedAt < IDLE_MS) return undefined
    kept.delete(idlest)
    closed.push(idlest)
  }
  return closed
}
