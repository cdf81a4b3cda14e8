/**
 * The index rows whose files one scan has found, as one bit each.
 */

const CHUNK_BITS = 4_096

export class SeenRows {
  readonly #chunks = new Map<number, Uint8Array>()

  add(id: number): void {
    const number = Math.floor(id / CHUNK_BITS)
    const chunk = this.#chunks.get(number) ?? new Uint8Array(CHUNK_BITS / 8)
    const bit = id % CHUNK_BITS
    chunk[bit >> 3] = (chunk[bit >> 3] as number) | (1 << (bit & 7))
    this.#chunks.set(number, chunk)
  }

  has(id: number): boolean {
    const bit = id % CHUNK_BITS
    return ((this.#chunks.get(Math.floor(id / CHUNK_BITS))?.[bit >> 3] ?? 0) & (1 << (bit & 7))) !== 0
  }
}
