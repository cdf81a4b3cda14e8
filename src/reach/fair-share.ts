/**
 * Shares a limited resource among networks (IPv4 addresses or IPv6 /48s). One network may use all free slots,
 * because schools and carriers put many honest nodes behind one address. When no slot is free, the network
 * that holds the most loses one.
 */

/**
 * Returns the slot occupant to evict so that the `newcomer` network gets a slot: an empty list if a slot is
 * free, or undefined if the newcomer is refused.
 *
 * @param occupants - oldest first
 */
export function fairEvictions<Occupant>(
  occupants: readonly Occupant[],
  max: number,
  networkOf: (occupant: Occupant) => string,
  newcomer: string
): Occupant[] | undefined {
  if (occupants.length < max) return []
  const byNetwork = Map.groupBy(occupants, networkOf)
  const most = byNetwork.values().reduce((a, b) => (b.length > a.length ? b : a), [])
  // Evict only from a network with at least two more slots than the newcomer. Otherwise two networks would
  // take one slot from each other forever.
  return most.length > (byNetwork.get(newcomer)?.length ?? 0) + 1 ? most.slice(-1) : undefined
}
