/**
 * The order in which hits fill a result page. Pure.
 */

import type { PeerKey } from '../../base/ports.ts'
import { promoteExactFolderMatch } from '../../catalog/index.ts'
import { type Hit, isOwnHit } from './results.ts'

/**
 * Sorts results by the integer part of their score, best first. Where that is equal, files that can be
 * downloaded now precede this node's own and offline files, and senders are interleaved round-robin.
 *
 * @param results - each is a file, or the files of one folder with the best first
 */
export function inPageOrder<Result extends readonly Hit[]>(
  results: readonly Result[],
  isOnline: (peer: PeerKey) => boolean
): Result[] {
  const roundsBySender = new Map<string, number>()
  const ranked = results
    .map(result => {
      const hit = result[0] as Hit
      const score = hit.score ?? 0
      const isReady =
        !isOwnHit(hit) && hit.providers.some(({ peerId, confirmed }) => confirmed || isOnline(peerId))
      return {
        result,
        from: hit.from,
        score,
        isReady,
        tier: 2 * Math.floor(score) + Number(isReady),
        turn: 0
      }
    })
    .sort((a, b) => b.score - a.score)
    .map(each => {
      const key = `${each.tier} ${each.from}`
      each.turn = roundsBySender.get(key) ?? 0
      roundsBySender.set(key, each.turn + 1)
      return each
    })
    .sort((a, b) => b.tier - a.tier || a.turn - b.turn)
  return promoteExactFolderMatch(ranked, ({ isReady }) => isReady || !ranked[0]?.isReady).map(
    ({ result }) => result
  )
}
