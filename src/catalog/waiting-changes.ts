/**
 * Changes of own entries on their way into pages: a large share comes faster than pages can be made.
 */
import { checkOwnPath, type Entry, type EntryKey } from '../wire/entry.ts'
import { WireError } from '../wire/errors.ts'
import { cidSortKey, cidToBytes } from '../wire/ids.ts'
import { MAX_CID_BYTES, MAX_PAGE_BYTES, MAX_PAGE_ENTRIES } from '../wire/limits.ts'
import { comparePageKeys, pageKey } from '../wire/page.ts'
import type { KeyedChange, PageTree } from './page-tree.ts'

/** Changes of one step, which reads one page and may split it. A step blocks the event loop for about 10 ms. */
const MAX_STEP_CHANGES = 256
/** Parts of all ranks: with a million changes each holds 244, about one step. */
const SHELVES = 4_096
const RANKS_PER_SHELF = 2 ** 48 / SHELVES
/** Changes of one shelf that are sorted at once: 30 ms. */
const MAX_SORTED = 32_768
/** Encoded entry, bytes: 256 of them make the longest page. Reached only by paths of about 900 bytes. */
const MAX_ENTRY_BYTES = Math.floor(MAX_PAGE_BYTES / MAX_PAGE_ENTRIES)
/** Of an encoded entry what is neither cid, path nor media type: two numbers, tags and lengths. */
const ENTRY_FRAME_BYTES = 32

export type RefusedEntry = { entry: Entry; reason: 'too-many' | 'too-long' | 'malformed' }

/** A change that is not in a page yet. */
export class Waiting implements KeyedChange {
  readonly id: EntryKey
  readonly entry: Entry | undefined
  /** The first 48 bits of its key. */
  readonly rank: number
  /** It was taken, or a later change has replaced it. */
  isOver = false
  /** Its expected effect on the number of entries in pages. */
  growth: number
  #key: Uint8Array | undefined

  /** @throws WireError when `id` cannot have a key */
  constructor(id: EntryKey, entry: Entry | undefined) {
    checkOwnPath(id.path)
    this.id = id
    this.entry = entry
    this.growth = entry === undefined ? -1 : 1
    this.rank = rankOf(cidSortKey(cidToBytes(id.cid)))
  }

  /** Computed when its turn comes: it takes more memory than all the rest. */
  get key(): Uint8Array {
    this.#key ??= pageKey(this.id)
    return this.#key
  }
}

export class WaitingChanges {
  /** By path: a text of cid and path would be a copy of both. */
  readonly #changes = new Map<string, Waiting[]>()
  #size = 0
  #growth = 0
  /** The changes by the first bits of their rank: sorting all of a large share would hold everything up. */
  readonly #shelves: Array<Shelf | undefined> = new Array(SHELVES)
  /** The shelf that steps are taken from. */
  #at = 0

  get size(): number {
    return this.#size
  }

  /** Additions less removals. */
  get growth(): number {
    return this.#growth
  }

  has(id: EntryKey): boolean {
    return this.#changes.get(id.path)?.some(change => change.id.cid === id.cid) === true
  }

  /** Of two changes of one entry the later one counts. */
  add(changes: readonly Waiting[]): void {
    for (const change of changes) {
      const shelf = shelfOf(change)
      const { cid, path } = change.id
      const earlier = this.#changes.get(path)?.find(({ id }) => id.cid === cid)
      if (earlier !== undefined) this.#remove(earlier)
      this.#changes.set(path, this.#changes.get(path)?.concat(change) ?? [change])
      change.growth = Math.sign(change.growth + (earlier?.growth ?? 0))
      this.#growth += change.growth
      this.#size++
      this.#shelves[shelf] ??= new Shelf()
      this.#shelves[shelf].add(change)
    }
  }

  /** Takes out what goes into pages next, in page order: so it touches few pages of `tree`, and each page mostly once. */
  takeStep(tree: PageTree): Waiting[] {
    const next = this.#next()
    const step = next.slice(0, tree.countInFirstPage(next))
    for (const change of step) this.#remove(change)
    // Empty shelves are a few hundred bytes each, and in time there would be all of them.
    if (this.#changes.size === 0) this.#shelves.fill(undefined)
    return step
  }

  #remove(change: Waiting): void {
    const { path } = change.id
    const others = this.#changes.get(path)?.filter(each => each !== change) ?? []
    if (others.length > 0) this.#changes.set(path, others)
    else this.#changes.delete(path)
    change.isOver = true
    this.#size--
    this.#growth -= change.growth
  }

  /** Changes of the next shelves, in page order. */
  #next(): Waiting[] {
    const next: Waiting[] = []
    if (this.#changes.size === 0) return next
    const most = Math.min(MAX_STEP_CHANGES, this.#size)
    for (let looked = 0; looked < SHELVES && next.length === 0; looked++) {
      next.push(...(this.#shelves[this.#at]?.first(most) ?? []))
      if (next.length === 0) this.#at = (this.#at + 1) % SHELVES
    }
    for (let shelf = this.#at + 1; shelf < SHELVES && next.length < most; shelf++)
      next.push(...(this.#shelves[shelf]?.first(most - next.length) ?? []))
    return next
  }

  /** Entries that come. */
  *entries(): Generator<Entry> {
    for (const changes of this.#changes.values())
      for (const { entry } of changes) if (entry != null) yield entry
  }
}

/**
 * Changes of a part of all keys, in page order. Files with the same content are all in one part, however many there are. What
 * comes while they go into pages waits until all of them did: else most steps would bring a page one file, and not many.
 */
class Shelf {
  #sorted: Waiting[] = []
  #at = 0
  #fresh: Waiting[] = []

  add(change: Waiting): void {
    this.#fresh.push(change)
  }

  /** The first ones that still wait, at most `count`. */
  first(count: number): Waiting[] {
    const first: Waiting[] = []
    while (first.length === 0 && (this.#at < this.#sorted.length || this.#fresh.length > 0)) {
      if (this.#at === this.#sorted.length) {
        this.#sorted = this.#fresh.splice(0, MAX_SORTED).sort(byKey)
        this.#at = 0
      }
      while (this.#sorted[this.#at]?.isOver) this.#at++
      for (let i = this.#at; i < this.#sorted.length && first.length < count; i++) {
        const change = this.#sorted[i] as Waiting
        if (!change.isOver) first.push(change)
      }
    }
    if (first.length === 0) {
      this.#sorted = []
      this.#at = 0
    }
    return first
  }
}

function byKey(a: Waiting, b: Waiting): number {
  return a.rank - b.rank || comparePageKeys(a.key, b.key)
}

/** Takes what there is room for, is well formed, and is no longer than fits into a page with 255 like it. */
export function admit(
  added: Iterable<Entry>,
  removed: Iterable<EntryKey>,
  room: number
): { waiting: Waiting[]; refused: RefusedEntry[] } {
  const waiting: Waiting[] = []
  const refused: RefusedEntry[] = []
  let left = room
  for (const { cid, path } of removed) {
    const change = keyed({ cid, path }, undefined)
    // What cannot have a key was never here.
    if (change != null) waiting.push(change)
  }
  for (const entry of added) {
    const text = Buffer.byteLength(entry.path) + Buffer.byteLength(entry.mime)
    const isTooLong = text + MAX_CID_BYTES + ENTRY_FRAME_BYTES > MAX_ENTRY_BYTES
    const change = isTooLong ? undefined : keyed(entry, entry)
    if (change == null) refused.push({ entry, reason: isTooLong ? 'too-long' : 'malformed' })
    else if (left-- <= 0) refused.push({ entry, reason: 'too-many' })
    else waiting.push(change)
  }
  return { waiting, refused }
}

function keyed(id: EntryKey, entry: Entry | undefined): Waiting | undefined {
  try {
    return new Waiting(id, entry)
  } catch (error) {
    if (error instanceof WireError) return undefined
    throw error
  }
}

/** Without a view of `key.buffer`, for which V8 would give each key an ArrayBuffer of its own. */
function rankOf(key: Uint8Array): number {
  return key.slice(0, 6).reduce((rank, byte) => rank * 256 + byte, 0)
}

function shelfOf({ rank }: Waiting): number {
  return Math.floor(rank / RANKS_PER_SHELF)
}

/** What tells two entries of one provider apart, as text. */
export function keyOf({ cid, path }: EntryKey): string {
  return `${cid} ${path}`
}
