/**
 * Infers the routes of an aggregate query, whose answer does not include the topology. Uses this node's
 * neighbours, the failed links and the trace of the last search. Pure.
 */
import type { QueryDelivery } from '../../../base/flood-layout.ts'
import type { AggregateAnswer } from '../../../node/api/api.ts'

/**
 * The hop count for a node whose route is unknown. The map draws such a node near a neighbour (hop 1);
 * skipping hop 2 prevents a line between the two.
 */
const UNKNOWN_ROUTE_HOPS = 3

/** @param visits - the trace of the last search */
export function inferRoutes(
  me: string,
  neighbours: readonly string[],
  visits: readonly QueryDelivery[],
  answer: Pick<AggregateAnswer, 'contributions' | 'failedLinks'> | undefined
): QueryDelivery[] {
  const routes = new Map<string, QueryDelivery>()
  const add = (peer: string, from: string, hops: number): void => {
    if (peer !== me && !routes.has(peer)) routes.set(peer, { peer, from, hops, hits: 0, again: false })
  }
  for (const peer of neighbours) add(peer, me, 1)
  if (answer === undefined) return [...routes.values()]
  const contributors = new Set(answer.contributions?.map(({ peerId }) => peerId))
  for (const { peer, from, again } of visits.toSorted((a, b) => a.hops - b.hops)) {
    const parent = routes.get(from)
    if (!again && contributors.has(peer) && parent !== undefined) add(peer, from, parent.hops + 1)
  }
  for (const { from, to } of answer.failedLinks) {
    const hops = from === me ? 0 : routes.get(from)?.hops
    if (hops !== undefined) add(to, from, hops + 1)
  }
  const others = [...contributors, ...answer.failedLinks.map(({ to }) => to)].filter(
    peer => !routes.has(peer)
  )
  for (const [i, peer] of others.sort().entries())
    add(peer, neighbours[i % neighbours.length] ?? me, UNKNOWN_ROUTE_HOPS)
  return [...routes.values()]
}
