/**
 * Announces copies beside what this node shares, without mixing the two up.
 */

import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { checkEntry, type Entry, type EntryKey } from '../../wire/entry.ts'
import { WireError } from '../../wire/errors.ts'
import type { Order, OrderKey } from '../../wire/replica-message.ts'
import type { ListedShare } from '../share/entries/folder-pages.ts'
import { FolderTree } from '../share/entries/folder-tree.ts'
import { FOLDER_MIME } from '../share/entries/share-entries.ts'
import type { EntrySink } from '../share/share-ports.ts'
import { announcedPath, authorOf } from './replica-name.ts'
import { copyId, type StoredCopy } from './stored-copy.ts'

/** Entries per change of the catalog, which blocks the event loop. */
const BATCH = 100

/** What this node itself shares: copies are not its to withdraw. */
export function withoutReplicas(sink: EntrySink): EntrySink {
  return {
    changed: (...change) => sink.changed(...change),
    reconcile: isGone => sink.reconcile?.(entry => authorOf(entry) === undefined && isGone(entry))
  }
}

export class ReplicaEntries {
  readonly #sink: EntrySink
  readonly #mimeOf: (name: string) => string
  readonly #byCopy = new Map<string, Entry[]>()
  /** Number of copies that have each entry: two versions of a folder share most of theirs. */
  readonly #counts = new Map<string, number>()
  #listed: ListedShare[] | undefined

  constructor(sink: EntrySink, mimeOf: (name: string) => string) {
    this.#sink = sink
    this.#mimeOf = mimeOf
  }

  all(): Entry[] {
    return [...this.#byCopy.values()].flat()
  }

  /** One share for each author, and more where copies have the same name. */
  listed(): ListedShare[] {
    if (this.#listed !== undefined) return this.#listed
    const startOf = ([first]: Entry[], parts: number): string => first?.path.split('/', parts).join('/') ?? ''
    const shares: ListedShare[] = []
    for (const [name, copies] of Map.groupBy(this.#byCopy.values(), copy => startOf(copy, 1))) {
      const versions = [...Map.groupBy(copies, copy => startOf(copy, 2)).values()]
      for (let i = 0; versions.some(each => i < each.length); i++)
        shares.push(
          shareOf(
            name,
            String(i + 1),
            versions.flatMap(each => each[i] ?? [])
          )
        )
    }
    this.#listed = shares
    return shares
  }

  /** Announces the intact files of a copy, and the folder if it is whole. */
  async set(order: Order, { files, folders, isWhole }: StoredCopy): Promise<void> {
    // Without the directory nodes, nothing proves that these are the ordered files.
    const proven = isWhole || folders.length > 0 ? files : []
    const entries = proven.map(({ cid, path: inside, file }): Entry => {
      const path = announcedPath(order, inside)
      const name = path.slice(path.lastIndexOf('/') + 1)
      const modified = Math.max(0, Number(file.mtimeNs / 1_000_000n))
      return { cid, name, path, size: file.size, mime: this.#mimeOf(name), modified }
    })
    if (isWhole && folders.length > 0) {
      const size = entries.reduce((sum, entry) => sum + entry.size, 0)
      const modified = entries.reduce((newest, entry) => Math.max(newest, entry.modified), 0)
      entries.push({
        cid: order.cid,
        name: order.name,
        path: announcedPath(order, ''),
        size,
        mime: FOLDER_MIME,
        modified
      })
    }
    await this.#replace(order, entries.filter(isAnnounceable))
  }

  async delete(key: OrderKey): Promise<void> {
    await this.#replace(key, [])
  }

  /** Withdraws the entries of earlier runs whose copies are gone. */
  reconcile(): void {
    this.#sink.reconcile?.(entry => authorOf(entry) !== undefined && !this.#counts.has(keyOf(entry)))
  }

  async #replace(key: OrderKey, entries: Entry[]): Promise<void> {
    this.#listed = undefined
    const before = this.#byCopy.get(copyId(key)) ?? []
    if (entries.length > 0) this.#byCopy.set(copyId(key), entries)
    else this.#byCopy.delete(copyId(key))
    const added = entries.filter(entry => this.#count(entry, 1) === 1)
    const removed = before.filter(entry => this.#count(entry, -1) === 0)
    if (removed.length > 0)
      this.#sink.changed(
        [],
        removed.map(({ cid, path }) => ({ cid, path }))
      )
    for (let at = 0; at < added.length; at += BATCH) {
      this.#sink.changed(added.slice(at, at + BATCH), [])
      await yieldToOthers()
    }
  }

  #count(entry: Entry, change: 1 | -1): number {
    const count = (this.#counts.get(keyOf(entry)) ?? 0) + change
    if (count > 0) this.#counts.set(keyOf(entry), count)
    else this.#counts.delete(keyOf(entry))
    return count
  }
}

function shareOf(name: string, id: string, entries: readonly Entry[]): ListedShare {
  const [tree, files, folders] = [new FolderTree(), new Map<string, Entry>(), new Map<string, Entry[]>()]
  for (const entry of entries)
    if (entry.mime === FOLDER_MIME) folders.set(entry.path, [entry])
    else files.set(entry.path.slice(name.length + 1), entry)
  for (const [inside, entry] of files) tree.set(inside, entry)
  return { id, name, tree, folders, fileAt: inside => files.get(inside), listing: 'whole', isCopy: true }
}

function keyOf({ cid, path }: EntryKey): string {
  return `${cid} ${path}`
}

/** The names are the author's, and may be too long or malformed for an entry. Such files are still served. */
function isAnnounceable(entry: Entry): boolean {
  try {
    checkEntry(entry)
    return true
  } catch (error) {
    if (error instanceof WireError) return false
    throw error
  }
}
