/**
 * Finds items by their real path, without visiting the items elsewhere.
 */
import { dirname } from 'node:path'
import { MultiMap } from '../base/multi-map.ts'

export class PathIndex<Item> {
  readonly #entries = new Map<Item, { real: string; position: number }>()
  readonly #at = new MultiMap<string, Item>()
  readonly #below = new MultiMap<string, Item>()
  #added = 0

  /** Adds an item, or moves it to another path. A moved item keeps its place in the results. */
  set(item: Item, real: string): void {
    const { position } = this.#entries.get(item) ?? { position: this.#added++ }
    this.delete(item)

    this.#entries.set(item, { real, position })
    this.#at.add(real, item)
    for (const folder of foldersAbove(real)) this.#below.add(folder, item)
  }

  delete(item: Item): void {
    const real = this.#entries.get(item)?.real
    if (real === undefined) return

    this.#entries.delete(item)
    this.#at.delete(real, item)
    for (const folder of foldersAbove(real)) this.#below.delete(folder, item)
  }

  /** Returns the items at or above a path, oldest first. */
  containing(real: string): Item[] {
    return this.#oldestFirst([real, ...foldersAbove(real)].flatMap(path => this.#at.get(path)))
  }

  /** Returns the items at, above or below a path, oldest first. */
  overlapping(real: string): Item[] {
    return this.#oldestFirst([...this.containing(real), ...this.#below.get(real)])
  }

  #oldestFirst(items: Item[]): Item[] {
    const positionOf = (item: Item): number => this.#entries.get(item)?.position ?? 0
    return items.sort((a, b) => positionOf(a) - positionOf(b))
  }
}

function* foldersAbove(real: string): Generator<string> {
  for (let path = real; dirname(path) !== path; path = dirname(path)) yield dirname(path)
}
