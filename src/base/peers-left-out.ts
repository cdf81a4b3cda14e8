/**
 * Compares the coverage of a search with that of the search for similar words that follows it.
 */

interface Gap<Peer> {
  reason: string
  count: number
  peers: Peer[]
}

/**
 * Returns the providers that only the second search has missed, or undefined if there are none. `count` is 0
 * if they are unknown.
 */
export function peersLeftOut<Peer extends { peerId: string }>(
  similar: ReadonlyArray<Gap<Peer>>,
  exact: ReadonlyArray<Gap<Peer>>
): Omit<Gap<Peer>, 'reason'> | undefined {
  const reported = new Set(exact.flatMap(({ peers }) => peers.map(({ peerId }) => peerId)))
  const gaps = similar.flatMap(gap => {
    const peers = gap.peers.filter(({ peerId }) => !reported.has(peerId))
    const count = gap.count - (gap.peers.length - peers.length)
    const isNew = gap.count === 0 ? !exact.some(({ reason }) => reason === gap.reason) : count > 0
    return isNew && gap.reason !== 'more' ? { peers, count } : []
  })
  if (gaps.length === 0) return undefined

  return { peers: gaps.flatMap(({ peers }) => peers), count: gaps.reduce((sum, { count }) => sum + count, 0) }
}
