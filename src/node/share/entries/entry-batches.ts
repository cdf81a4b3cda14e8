/**
 * News of the shares on their way to the catalog and the transfer, in batches: a thousand files that are hashed
 * within a moment are one change, one transaction and one announcement.
 */

import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { Clock } from '../../../base/ports.ts'
import { EntrySieve, type ParsedQuery, type RefusedEntry } from '../../../catalog/index.ts'
import type { Entry, EntryKey } from '../../../wire/entry.ts'
import type { Share } from '../../api/api.ts'
import type { Holdings, HoldTerms } from '../../holdings/holdings.ts'
import { KEEP_ALIVE } from '../../timing/timers.ts'
import type { EntrySink, FileFacts, HashCache, HashedFile } from '../share-ports.ts'

/** Between two batches, ms; after a silence news wait for company only this long. */
const BATCH_MS = 100
const FIRST_BATCH_MS = 20
/**
 * An entry whose file has changed is withdrawn together with what takes its place, so that nobody misses the file while it is
 * hashed; but after this, ms, when that takes longer.
 */
const OUTDATED_MS = 2_000
/** Entries of a batch; more come with the next, a turn later: nothing else runs while a batch is handled. */
const MAX_BATCH = 100
/** With this many removals, a batch leaves in the next turn. */
export const REMOVAL_BATCH = 500

export interface SharedEntry {
  entry: Entry
  /** Undefined for a folder: its share serves it. */
  file: FileFacts | undefined
  /** Announced only when the audience is everyone. */
  terms: HoldTerms
  /** A downloaded file that is served, but not announced. */
  isUnlisted?: boolean
  /** Peers would not take the entry, so that it is not announced. */
  onRefused?(reason: RefusedEntry['reason']): void
}

export interface EntryBatchesPorts {
  cache: HashCache
  holdings: Holdings
  sink: EntrySink
  /** Another share has it under the same name: it is not withdrawn. */
  isOffered(entry: EntryKey): boolean
  /** A share looks different now. */
  updated(share: Share): void
  /** What the cache could not remember, or does not say, will be hashed again. */
  onCacheError?: (error: unknown) => void
  /** Told what should not have happened; the shares go on. */
  onError?: (error: unknown) => void
  clock: Clock
}

export class EntryBatches {
  readonly #ports: EntryBatchesPorts
  #hashed: HashedFile[] = []
  #forgotten = new Set<string>()
  #added = new Map<string, SharedEntry>()
  #removed = new Map<string, EntryKey>()
  /** Entries whose file is hashed again, by path. */
  readonly #outdated = new Map<string, EntryKey>()
  #cancelWithdrawal: (() => void) | undefined
  #views = new Map<string, () => Share>()
  readonly #held = new Map<Entry, Disposable>()
  /** The catalog does not have these, and would count their removal as room. */
  readonly #refused = new Set<Entry>()
  /** The entries that do not go to the catalog, by the terms of their share. */
  readonly #sieves = new Map<HoldTerms, EntrySieve>()
  readonly #onFlushed: Array<() => void> = []
  #cancelTimer: (() => void) | undefined
  #nextTurn: NodeJS.Immediate | undefined
  #flushedAt = -Infinity
  /** Some of `#added` are served only once they are flushed. */
  #hasUnserved = false
  /** Told once, not for each of many files. */
  #isCacheSilent = false

  constructor(ports: EntryBatchesPorts) {
    this.#ports = ports
  }

  /** Many downloaded files are not in the catalog yet. */
  get isBehind(): boolean {
    return !this.#hasUnserved && this.#added.size >= MAX_BATCH
  }

  /** Whether a share has this cid, served yet or not. */
  has(cid: string): boolean {
    return this.#ports.holdings.isInShare(cid) || this.#added.values().some(({ entry }) => entry.cid === cid)
  }

  /** Restricted and unlisted entries that may match, in small groups. `isMeant` is asked for each: an audience may narrow. */
  *unannounced(
    isMeant: (audience: HoldTerms['audience']) => boolean,
    query?: ParsedQuery
  ): Generator<Entry[]> {
    for (const [{ audience }, sieve] of this.#sieves)
      for (const group of isMeant(audience) ? sieve.candidates(query) : []) {
        if (!isMeant(audience)) break
        yield group
      }
  }

  remember(hashed: HashedFile): void {
    this.#hashed.push(hashed)
    this.#schedule()
  }

  /** Cid of a file that was hashed in this state before. */
  recall(file: FileFacts): string | undefined {
    try {
      const cid = this.#ports.cache.find(file)
      this.#isCacheSilent = false
      return cid
    } catch (error) {
      if (!this.#isCacheSilent) this.#ports.onCacheError?.(error)
      this.#isCacheSilent = true
      return undefined
    }
  }

  add(shared: SharedEntry): void {
    if (shared.file != null) this.#forgotten.delete(shared.file.absolute)
    this.#withdraw(shared.entry.path)
    // It does not depend on the hash cache.
    if (shared.file?.written !== undefined) this.#hold(shared)
    else if (shared.file !== undefined) this.#hasUnserved = true
    if (shared.isUnlisted || !isPublic(shared)) {
      const sieve = this.#sieves.get(shared.terms) ?? new EntrySieve()
      this.#sieves.set(shared.terms, sieve)
      sieve.add(shared.entry)
    }
    if (!shared.isUnlisted) this.#added.set(addedKey(shared), shared)
    this.#schedule()
  }

  /** Its file has changed and is hashed again: not served from now on, withdrawn when `add` tells of the new one, or soon. */
  outdate(shared: SharedEntry): void {
    const { entry, file } = shared
    this.#unlist(shared)
    if (isPublic(shared) && !this.#refused.delete(entry))
      this.#outdated.set(entry.path, { cid: entry.cid, path: entry.path })
    if (file != null) this.#removeFile(entry, file)
    this.#cancelWithdrawal ??= this.#ports.clock.timers.after(OUTDATED_MS, () => this.#withdrawOutdated())
  }

  /** Not served from now on, withdrawn with the next batch. */
  remove(shared: SharedEntry): void {
    const { entry, file } = shared
    this.#unlist(shared)
    if (isPublic(shared) && !this.#refused.delete(entry))
      this.#removed.set(keyOf(entry), { cid: entry.cid, path: entry.path })
    if (file != null) this.#removeFile(entry, file)
    this.#schedule()
  }

  /**
   * All shares were looked through: has the cache forget files that went while no node was running.
   *
   * @param isOver - the cache is not to be used any more
   */
  async forgetLost(isOver: () => boolean): Promise<void> {
    const { cache, holdings, clock } = this.#ports
    try {
      for (let some = cache.sharedAfter(''); some.length > 0; ) {
        this.flush()
        const lost = some.filter(({ absolute }) => !holdings.hasPath(absolute))
        const paths = lost.map(({ absolute }) => absolute)
        if (paths.length > 0) cache.forget(paths, clock.now())
        await yieldToOthers()
        if (isOver()) return
        some = cache.sharedAfter(some.at(-1)?.absolute as string)
      }
    } catch (error) {
      this.#ports.onCacheError?.(error)
    }
  }

  update(id: string, view: () => Share): void {
    this.#views.set(id, view)
    this.#schedule()
  }

  drop(id: string): void {
    this.#views.delete(id)
  }

  /** Tells all news now, and withdraws what still waits for the new state of its file. */
  flushAll(): void {
    this.#withdrawOutdated()
    this.flush()
  }

  /** Tells all news now. */
  flush(): void {
    do this.#flushSome()
    while (this.#added.size > 0)
  }

  /** Resolves when all added entries are served. Unlike `flush`, it lets concurrent callers share a batch. */
  async flushed(): Promise<void> {
    if (this.#added.size > 0) await new Promise<void>(resolve => this.#onFlushed.push(resolve))
  }

  #withdrawOutdated(): void {
    this.#cancelWithdrawal?.()
    this.#cancelWithdrawal = undefined
    for (const path of [...this.#outdated.keys()]) this.#withdraw(path)
  }

  #withdraw(path: string): void {
    const key = this.#outdated.get(path)
    if (key === undefined) return
    this.#outdated.delete(path)
    this.#removed.set(keyOf(key), key)
    this.#schedule()
  }

  #flushSome(): void {
    this.#cancelTimer?.()
    clearImmediate(this.#nextTurn)
    this.#cancelTimer = undefined
    this.#nextTurn = undefined
    this.#flushedAt = this.#ports.clock.timers.uptime()
    this.#saveHashes()
    const added = this.#takeAdded()
    const removed = [...this.#removed.values()].filter(key => !this.#ports.isOffered(key))
    const views = [...this.#views.values()]
    this.#removed = new Map()
    this.#views = new Map()
    for (const shared of added) this.#hold(shared)
    const announced = added.filter(isPublic).map(({ entry }) => entry)
    if (announced.length > 0 || removed.length > 0) {
      for (const { entry, reason } of this.#announce(announced, removed)) {
        this.#refused.add(entry)
        added.find(shared => shared.entry === entry)?.onRefused?.(reason)
      }
    }
    for (const view of views) this.#ports.updated(view())
    this.#hasUnserved &&= this.#added.size > 0
    if (this.#added.size > 0) this.#schedule()
    else for (const resolve of this.#onFlushed.splice(0)) resolve()
  }

  #hold({ entry, file, terms }: SharedEntry): void {
    if (file !== undefined && !this.#held.has(entry))
      this.#held.set(entry, this.#ports.holdings.holdFile({ cid: entry.cid, file }, terms))
  }

  #takeAdded(): SharedEntry[] {
    const added = [...this.#added.values().take(MAX_BATCH)]
    for (const shared of added) this.#added.delete(addedKey(shared))
    return added
  }

  /** Returns those that peers would not take. */
  #announce(added: Entry[], removed: EntryKey[]): readonly RefusedEntry[] {
    try {
      return this.#ports.sink.changed(added, removed, this.#added.size) ?? []
    } catch (error) {
      // Nobody who hears of a file could do anything about it: neither the timer nor a scan in its midst.
      this.#ports.onError?.(error)
      return []
    }
  }

  #unlist(shared: SharedEntry): void {
    this.#added.delete(addedKey(shared))
    const sieve = this.#sieves.get(shared.terms)
    sieve?.delete(shared.entry)
    if (sieve?.size === 0) this.#sieves.delete(shared.terms)
  }

  #removeFile(entry: Entry, file: FileFacts): void {
    this.#held.get(entry)?.[Symbol.dispose]()
    this.#held.delete(entry)
    if (!this.#ports.holdings.hasPath(file.absolute)) this.#forgotten.add(file.absolute)
  }

  /** Before anything is served: inner nodes come out of the cache. */
  #saveHashes(): void {
    const hashed = this.#hashed
    const forgotten = this.#forgotten
    this.#hashed = []
    this.#forgotten = new Set()
    try {
      // Forgotten first: a file that was changed was forgotten and hashed again.
      if (forgotten.size > 0) this.#ports.cache.forget([...forgotten], this.#ports.clock.now())
      if (hashed.length > 0) this.#ports.cache.put(hashed)
    } catch (error) {
      this.#ports.onCacheError?.(error)
    }
  }

  #schedule(): void {
    const isFull = this.#added.size >= MAX_BATCH
    const waitMs = Math.max(
      FIRST_BATCH_MS,
      isFull ? 0 : this.#flushedAt + BATCH_MS - this.#ports.clock.timers.uptime()
    )
    // Downloaded files are served already. A batch of them in every turn would stall the next download.
    if ((isFull && this.#hasUnserved) || Math.max(this.#removed.size, this.#forgotten.size) >= REMOVAL_BATCH)
      this.#nextTurn ??= setImmediate(() => this.#flushSome())
    else this.#cancelTimer ??= this.#ports.clock.timers.after(waitMs, () => this.#flushSome(), KEEP_ALIVE)
  }
}

function keyOf({ cid, path }: EntryKey): string {
  return `${cid} ${path}`
}

/** Two shares may have the same entry from different places. */
function addedKey({ entry, file }: SharedEntry): string {
  return `${keyOf(entry)} ${file?.absolute ?? ''}`
}

function isPublic({ terms }: SharedEntry): boolean {
  return terms.audience === 'all'
}
