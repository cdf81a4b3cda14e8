/** Returns the value of a key, which `create` supplies if the map has none, like `Map.getOrInsertComputed`. */
export function getOrInsert<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: NoInfer<Value>): unknown },
  key: NoInfer<Key>,
  create: () => NoInfer<Value>
): Value {
  const value = map.get(key) ?? create()
  map.set(key, value)
  return value
}
