/**
 * An in-memory cache of the `section` table, so that filtering a request or describing a share needs no
 * query.
 */
import { dirname, relative, sep } from 'node:path'
import { MultiMap } from '../../../base/multi-map.ts'
import type { IndexSection } from '../../../node/network/library/ports.ts'
import type { DatabaseFile } from '../database-file.ts'

const SELECT = `select s.*, d.cid from section s left join folder d on d.section = s.number and d.path = ''`

const MAX_HISTORY = 64

export interface LoadedSection extends IndexSection {
  number: number
  /** The last row id assigned, relative to the start of the section. */
  added: number
  /** Earlier values of `added`, oldest first. Older values are thinned out progressively. */
  history: Array<[moment: number, added: number]>
  /** Whether the section's rows are being deleted. Only their hashes may still be used. */
  isDropped: boolean
}

let lastMicros = 0

/** Returns a strictly increasing timestamp, in microseconds. */
export function monotonicMicros(): number {
  lastMicros = Math.max(lastMicros + 1, Math.round(performance.now() * 1_000))
  return lastMicros
}

/** Returns the value of `added` at time `at`, or an earlier value if the history was thinned out. */
export function addedRowCountAt({ history }: LoadedSection, at: number): number {
  return history.findLast(([since]) => since <= at)?.[1] ?? 0
}

export class IndexSections {
  readonly #byId = new Map<string, LoadedSection>()
  readonly #byNumber = new Map<number, LoadedSection>()
  readonly #byRoot = new MultiMap<string, LoadedSection>()

  get(id: string): LoadedSection | undefined {
    return this.#byId.get(id)
  }

  /** Returns the section with this number, even if it is dropped. */
  getByNumber(number: number): LoadedSection | undefined {
    return this.#byNumber.get(number)
  }

  /** Returns all sections, including dropped ones. */
  all(): LoadedSection[] {
    return [...this.#byNumber.values()]
  }

  /**
   * Returns the sections that contain a real path, including dropped ones, each with the path relative to its
   * root.
   */
  containing(absolute: string): Array<[section: LoadedSection, path: string]> {
    const found: Array<[LoadedSection, string]> = []
    for (let root = absolute, below = ''; root !== below; below = root, root = dirname(root))
      for (const section of this.#byRoot.get(root))
        found.push([section, relative(root, absolute).replaceAll(sep, '/').normalize()])
    return found
  }

  readAll(database: DatabaseFile): void {
    for (const row of database.sql(SELECT).all()) this.#set(row)
  }

  /** Reloads a section by its id, or a dropped section by its number. */
  read(database: DatabaseFile, key: string | number): void {
    const row = database.sql(`${SELECT} where s.${typeof key === 'string' ? 'id' : 'number'} = ?`).get(key)
    const before = typeof key === 'string' ? this.#byId.get(key) : this.#byNumber.get(key)
    if (before !== undefined) this.#delete(before)
    if (row !== undefined) this.#set(row, before?.history)
    else if (before !== undefined && typeof key === 'string') this.read(database, before.number)
  }

  clear(): void {
    for (const section of this.all()) this.#delete(section)
  }

  #set(row: Record<string, unknown>, history: LoadedSection['history'] = []): void {
    const { id, cid, memo, added } = row
    if (history.at(-1)?.[1] !== added) history.push([monotonicMicros(), added as number])
    const section = {
      ...row,
      id: id ?? '',
      cid: cid || undefined,
      memo: memo ?? undefined,
      history:
        history.length > MAX_HISTORY ? history.filter((_, i) => i % 2 === 0 || i > MAX_HISTORY / 2) : history,
      isDropped: id === null
    } as LoadedSection
    if (!section.isDropped) this.#byId.set(section.id, section)
    this.#byNumber.set(section.number, section)
    if (section.root !== '') this.#byRoot.add(section.root, section)
  }

  #delete(section: LoadedSection): void {
    if (!section.isDropped) this.#byId.delete(section.id)
    this.#byNumber.delete(section.number)
    this.#byRoot.delete(section.root, section)
  }
}
