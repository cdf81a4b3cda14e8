/** A map with any number of values for each key. */
export class MultiMap<Key, Value> {
  readonly #sets = new Map<Key, Set<Value>>()

  /** The number of keys. */
  get size(): number {
    return this.#sets.size
  }

  has(key: Key): boolean {
    return this.#sets.has(key)
  }

  /** Returns the values of a key, oldest first. */
  get(key: Key): Value[] {
    return [...(this.#sets.get(key) ?? [])]
  }

  values(): Value[] {
    return [...this.#sets.values()].flatMap(values => [...values])
  }

  some(key: Key, test: (value: Value) => boolean): boolean {
    return this.#sets.get(key)?.values().some(test) === true
  }

  add(key: Key, value: Value): void {
    this.#sets.set(key, (this.#sets.get(key) ?? new Set<Value>()).add(value))
  }

  delete(key: Key, value: Value): void {
    const values = this.#sets.get(key)
    if (values?.delete(value) && values.size === 0) this.#sets.delete(key)
  }
}
