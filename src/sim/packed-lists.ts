/**
 * Lists of numbers, indexed by a 0-based key and stored contiguously in one array.
 */
export class PackedLists {
  readonly #offsets: Uint32Array
  readonly #items: Uint32Array

  constructor(keys: Uint32Array, items: Uint32Array, count: number) {
    this.#offsets = new Uint32Array(count + 1)
    this.#items = new Uint32Array(items.length)
    for (const key of keys) this.#offsets[key + 1]!++
    for (let i = 0; i < count; i++) this.#offsets[i + 1]! += this.#offsets[i] as number
    const free = this.#offsets.slice(0, count)
    for (let i = 0; i < keys.length; i++) this.#items[free[keys[i] as number]!++] = items[i] as number
  }

  get(key: number): Uint32Array {
    return this.#items.subarray(this.#offsets[key], this.#offsets[key + 1])
  }
}
