/**
 * Selects the gaps of a search that the page reports. Pure.
 */
import type { Gap } from '../../node/api/api.ts'

/** Removes offline members from the gaps, because their state is reported separately. */
export function withoutOfflineMembers(
  gaps: readonly Gap[],
  members: ReadonlyArray<{ peerId: string }>
): Gap[] {
  const offline = new Set(members.map(({ peerId }) => peerId))

  return gaps.flatMap(gap => {
    const peers = gap.peers.filter(({ peerId }) => !offline.has(peerId))
    const removed = gap.peers.length - peers.length
    if (removed === 0 || gap.reason === 'more' || gap.reason === 'withheld') return gap
    return removed < gap.count ? { ...gap, peers, count: gap.count - removed } : []
  })
}
