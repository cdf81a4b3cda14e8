/**
 * The order in which hits fill a result page. Pure.
 */

import type { PeerKey } from '../../base/ports.ts'
import { promoteExactFolderMatch } from '../../catalog/index.ts'
import { type Hit, isOwnHit } from './results.ts'

/**
 * Sorts results by the integer part of their score, best first. Where that is equal, files that can be
 * downloaded now precede this node's own and offline files, and senders are interleaved round-robin. A
 * provider's own scores order only its own documents.
 *
 * @param results - each is a file, or the files of one folder with the best first
 */
export function inPageOrder<Result extends readonly Hit[]>(
  results: readonly Result[],
  isOnline: (peer: PeerKey) => boolean
): Result[] {
  const [nextPlace, nextTurn] = [counter(), counter()]
  const ranked = results
    .map((result, arrival) => {
      const hit = result[0] as Hit
      const score = hit.score ?? 0
      const isReady =
        !isOwnHit(hit) && hit.providers.some(({ peerId, confirmed }) => confirmed || isOnline(peerId))
      return {
        result,
        arrival,
        passage: hit.entry.passage,
        provider: hit.providers[0]?.peerId,
        from: hit.from,
        score,
        isReady,
        tier: 2 * Math.floor(score) + Number(isReady)
      }
    })
    .sort((a, b) => (b.passage?.score ?? 0) - (a.passage?.score ?? 0) || b.score - a.score)
    .map(each => ({ ...each, place: each.passage ? nextPlace(`${each.tier} ${each.provider}`) : 0 }))
    .sort((a, b) => a.place - b.place || b.score - a.score || a.arrival - b.arrival)
    .map(each => ({ ...each, turn: nextTurn(`${each.tier} ${each.from}`) }))
    .sort((a, b) => b.tier - a.tier || a.turn - b.turn)
  return promoteExactFolderMatch(ranked, ({ isReady }) => isReady || !ranked[0]?.isReady).map(
    ({ result }) => result
  )
}

/** Returns a function that counts its earlier calls with the same key. */
function counter(): (key: string) => number {
  const counts = new Map<string, number>()
  return key => {
    const count = counts.get(key) ?? 0
    counts.set(key, count + 1)
    return count
  }
}
