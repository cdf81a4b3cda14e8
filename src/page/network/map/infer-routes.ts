/**
 * The answer to a question about numbers does not tell who is whose neighbour. What is known of it: own neighbours, links that
 * failed, and the way that the last search took. Pure.
 */
import type { QueryDelivery } from '../../../base/flood-plan.ts'
import type { AggregateAnswer } from '../../../node/api/api.ts'

/** Two hops from the neighbour that it is put beside, so no line leads there. */
const SOMEWHERE = 3

/** @param visits - of the last search */
export function inferRoutes(
  me: string,
  neighbours: readonly string[],
  visits: readonly QueryDelivery[],
  answer: Pick<AggregateAnswer, 'contributions' | 'failedLinks'> | undefined
): QueryDelivery[] {
  const ways = new Map<string, QueryDelivery>()
  const add = (peer: string, from: string, hops: number): void => {
    if (peer !== me && !ways.has(peer)) ways.set(peer, { peer, from, hops, hits: 0, again: false })
  }
  for (const peer of neighbours) add(peer, me, 1)
  if (answer === undefined) return [...ways.values()]
  const giving = new Set(answer.contributions?.map(({ peerId }) => peerId))
  for (const { peer, from, again } of visits.toSorted((a, b) => a.hops - b.hops)) {
    const above = ways.get(from)
    if (!again && giving.has(peer) && above !== undefined) add(peer, from, above.hops + 1)
  }
  for (const { from, to } of answer.failedLinks) {
    const hops = from === me ? 0 : ways.get(from)?.hops
    if (hops !== undefined) add(to, from, hops + 1)
  }
  const others = [...giving, ...answer.failedLinks.map(({ to }) => to)].filter(peer => !ways.has(peer))
  for (const [i, peer] of others.sort().entries())
    add(peer, neighbours[i % neighbours.length] ?? me, SOMEWHERE)
  return [...ways.values()]
}
