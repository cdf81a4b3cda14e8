/**
 * Narrows a search of entries that are in no store.
 */
import type { Entry } from '../wire/entry.ts'
import type { ParsedQuery } from './query-text.ts'
import { BLOCK_ENTRIES, filterOf, filterTest, type WordFilter } from './word-filter.ts'

interface Block {
  entries: Set<Entry>
  /** Removed entries keep their bits, so their places are not reused. */
  added: number
  /** Set when the block is full. */
  filter?: WordFilter
}

export class EntrySieve {
  readonly #blocks = new Set<Block>()
  readonly #blockOf = new Map<Entry, Block>()
  #last: Block | undefined

  get size(): number {
    return this.#blockOf.size
  }

  add(entry: Entry): void {
    this.#last ??= { entries: new Set(), added: 0 }
    const block = this.#last
    block.entries.add(entry)
    this.#blocks.add(block)
    this.#blockOf.set(entry, block)
    if (++block.added < BLOCK_ENTRIES) return
    block.filter = filterOf([...block.entries])
    this.#last = undefined
  }

  delete(entry: Entry): void {
    const block = this.#blockOf.get(entry)
    this.#blockOf.delete(entry)
    if (block?.entries.delete(entry) && block.entries.size === 0) this.#blocks.delete(block)
  }

  /** Every entry that matches, and some others, in small groups. Without a query, all entries. They may change meanwhile. */
  *candidates(query?: ParsedQuery): Generator<Entry[]> {
    const mayMatch = query === undefined ? () => true : filterTest(query)
    for (const { entries, filter } of this.#blocks)
      if (filter === undefined || mayMatch(filter)) yield [...entries]
  }
}
