/** Changes the count of a key and returns it. The map keeps only keys whose count is positive. */
export function adjustCount<Key>(counts: Map<Key, number>, key: Key, by: number): number {
  const count = (counts.get(key) ?? 0) + by
  if (count > 0) counts.set(key, count)
  else counts.delete(key)
  return count
}
