/**
 * Sets a key as the last entry of a map, and evicts the first entry if the map exceeds `maxSize`. This makes
 * the map a bounded LRU cache.
 */
export function setMostRecent<K, V>(map: Map<K, V>, key: K, value: V, maxSize: number): void {
  map.delete(key)
  map.set(key, value)
  if (map.size > maxSize) map.delete(map.keys().next().value as K)
}
