/**
 * The table `section` in memory, so that a request can be filtered and a share described without a query.
 */
import { dirname, relative, sep } from 'node:path'
import { MultiMap } from '../../../base/multi-map.ts'
import type { Section } from '../../../node/library/ports.ts'
import type { DatabaseFile } from '../database-file.ts'

const SELECT = `select s.*, d.cid from section s left join folder d on d.section = s.number and d.path = ''`

const MAX_HISTORY = 64

export interface KnownSection extends Section {
  number: number
  /** The last id that it gave to a row, counted within the section. */
  added: number
  /** Earlier values of `added`, oldest first. The older they are, the more are left out. */
  history: Array<[moment: number, added: number]>
  /** Its rows are being deleted. They are good only for their hashes. */
  isDropped: boolean
}

let lastMoment = 0

/** A time that always increases, in microseconds. */
export function monotonicMicros(): number {
  lastMoment = Math.max(lastMoment + 1, Math.round(performance.now() * 1_000))
  return lastMoment
}

/** The value of `added` at a moment, or an earlier one. */
export function addedAt({ history }: KnownSection, at: number): number {
  return history.findLast(([since]) => since <= at)?.[1] ?? 0
}

export class Sections {
  readonly #byId = new Map<string, KnownSection>()
  readonly #byNumber = new Map<number, KnownSection>()
  readonly #byRoot = new MultiMap<string, KnownSection>()

  get(id: string): KnownSection | undefined {
    return this.#byId.get(id)
  }

  /** Also a dropped one. */
  numbered(number: number): KnownSection | undefined {
    return this.#byNumber.get(number)
  }

  /** Also the dropped ones. */
  all(): KnownSection[] {
    return [...this.#byNumber.values()]
  }

  /** The sections that contain a real path, also dropped ones, each with the path inside. */
  around(absolute: string): Array<[section: KnownSection, path: string]> {
    const found: Array<[KnownSection, string]> = []
    for (let root = absolute, below = ''; root !== below; below = root, root = dirname(root))
      for (const section of this.#byRoot.get(root))
        found.push([section, relative(root, absolute).replaceAll(sep, '/').normalize()])
    return found
  }

  readAll(database: DatabaseFile): void {
    for (const row of database.sql(SELECT).all()) this.#set(row)
  }

  /** Reads the section with an id again, or the dropped one with a number. */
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

  #set(row: Record<string, unknown>, history: KnownSection['history'] = []): void {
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
    } as KnownSection
    if (!section.isDropped) this.#byId.set(section.id, section)
    this.#byNumber.set(section.number, section)
    if (section.root !== '') this.#byRoot.add(section.root, section)
  }

  #delete(section: KnownSection): void {
    if (!section.isDropped) this.#byId.delete(section.id)
    this.#byNumber.delete(section.number)
    this.#byRoot.delete(section.root, section)
  }
}
