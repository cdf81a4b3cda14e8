/**
 * A durable JSON list in which the cost of an update depends on the size of the update, not of the list.
 *
 * A short list is rewritten on each update. Updates of a long one are appended to `NAME.journal`, one batch
 * per line, and merged into the list when the journal outgrows it. Replaying a journal over the merged list
 * changes nothing, so a crash between the merge and the removal of the journal is harmless.
 */

import { open, readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import * as z from 'zod'
import { dataPath } from '../../../node/stored-state.ts'
import { quarantineFile } from '../../os/atomic-write.ts'
import { DataFolderGuard } from '../../os/data-folder-guard.ts'
import { deleteAndReserveSpace, isNoSpaceError, writeUsingReservedSpace } from '../../os/spare-block.ts'
import { DataLossMarker } from './data-loss-marker.ts'
import { diskError, isMissing } from './disk-error.ts'
import { JsonList, type StateFileOptions } from './state-files.ts'
import { syncFolder } from './sync-folder.ts'

/**
 * Up to this size, rewriting the list file costs about as much as appending to its journal: one sync of a few
 * disk pages.
 */
const SHORT_LIST_BYTES = 16 * 1024

/** New values by key; null removes the item. */
type Batch<Item> = Map<string, Item | null>

export class JournaledList<Item extends object> {
  readonly #list: JsonList<Item>
  readonly #journal: string
  readonly #lossMarker: DataLossMarker | undefined
  readonly #line: z.ZodType<Array<[string, Item | null]>>
  readonly #keyOf: (item: Item) => string
  readonly #options: StateFileOptions
  /** A spare file whose disk block the journal can reuse, so that a share can be removed on a full disk. */
  readonly #spare: string | undefined
  /** The saved items, by key. */
  #items = new Map<string, Item>()
  #listBytes = 0
  #journalBytes = 0
  /** Collects updates while a write is in progress. */
  #next: { batch: Batch<Item>; written: Promise<void> } | undefined
  #last: Promise<void> = Promise.resolve()

  constructor(
    path: string,
    { schema, keyOf }: { schema: z.ZodType<Item>; keyOf: (item: Item) => string },
    options: StateFileOptions = {}
  ) {
    this.#list = new JsonList<Item>(path, { schema }, options)
    this.#journal = `${path}.journal`
    this.#lossMarker = DataLossMarker.forFile(path, '.journal')
    this.#line = z.array(z.tuple([z.string(), z.nullable(schema)]))
    this.#keyOf = keyOf
    this.#options = options
    this.#spare =
      path === dataPath(dirname(path), 'shares.json') ? dataPath(dirname(path), 'group-datastore') : undefined
  }

  /**
   * Returns all readable items, and sets damaged files aside. Call it before any update.
   * @throws NodeError `disk`
   */
  async load(): Promise<Item[]> {
    const items = await this.#list.load()
    this.#items = new Map(items.map(item => [this.#keyOf(item), item]))
    this.#listBytes = JSON.stringify(items).length
    await this.#replay()
    return structuredClone([...this.#items.values()])
  }

  /**
   * Saves changes and removals. The update is durable once the promise resolves, and not applied if it
   * rejects. Concurrent calls share one write.
   * @throws NodeError `disk`
   */
  update(changed: readonly Item[], removedKeys: readonly string[] = []): Promise<void> {
    if (this.#next === undefined) {
      const batch: Batch<Item> = new Map()
      this.#next = { batch, written: this.#enqueue(() => this.#write(batch)) }
    }
    for (const key of removedKeys) this.#next.batch.set(key, null)
    for (const item of changed) this.#next.batch.set(this.#keyOf(item), item)
    return this.#next.written
  }

  /** Waits for earlier updates, then merges the journal into the list. @throws NodeError `disk` */
  compact(): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#journalBytes > 0) await this.#rewrite(this.#items)
    })
  }

  /** Like `compact`, but also writes a list that is unchanged or empty. @throws NodeError `disk` */
  rewrite(): Promise<void> {
    return this.#enqueue(() => this.#rewrite(this.#items))
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#last = this.#last.then(work, work)
    return this.#last
  }

  async #write(pending: Batch<Item>): Promise<void> {
    this.#next = undefined
    if (pending.size === 0) return
    const batch = structuredClone(pending)
    const spare = batch.values().some(item => item === null) ? this.#spare : undefined
    try {
      // A short list has a journal only after the disk was full. Merges the journal first, so that other
      // changes do not use up the disk block reserved for removals.
      const isShort = this.#listBytes < SHORT_LIST_BYTES
      if (this.#journalBytes > (isShort ? 0 : this.#listBytes)) await this.#rewrite(this.#items)
      if (this.#journalBytes === 0 && this.#listBytes < SHORT_LIST_BYTES)
        return await this.#rewrite(apply(new Map(this.#items), batch))
    } catch (error) {
      if (spare === undefined || !isNoSpaceError(error)) throw error
    }
    await this.#append(Buffer.from(`${JSON.stringify([...batch])}\n`), spare)
    apply(this.#items, batch)
  }

  async #rewrite(items: Map<string, Item>): Promise<void> {
    const all = [...items.values()]
    await this.#list.save(all)
    this.#items = items
    this.#listBytes = JSON.stringify(all).length
    if (this.#journalBytes === 0) return
    await this.#lossMarker?.remove()
    deleteAndReserveSpace(this.#journal, this.#spare)
    await syncFolder(dirname(this.#journal))
    this.#journalBytes = 0
  }

  async #append(line: Uint8Array, spare: string | undefined): Promise<void> {
    DataFolderGuard.checkWritable(this.#journal)
    const at = this.#journalBytes
    try {
      await using file = await open(this.#journal, at === 0 ? 'w' : 'r+', 0o600)
      // A crash or a full disk may have left part of a line.
      await file.truncate(at)
      for (let done = 0; done < line.length;)
        done += (await file.write(line, done, line.length - done, at + done)).bytesWritten
      await file.sync()
    } catch (error) {
      const failure = diskError(error, 'write', this.#journal)
      if (at > 0 || spare === undefined) throw failure
      writeUsingReservedSpace(this.#journal, line, spare, failure)
    }
    if (at === 0) await syncFolder(dirname(this.#journal))
    this.#journalBytes += line.length
    await this.#lossMarker?.setExpectedBytes(this.#journalBytes)
  }

  async #replay(): Promise<void> {
    // The expected size is read before and after reading the journal, because another node may be appending
    // to the journal or merging it.
    const expected = this.#lossMarker?.expectedBytes() ?? 0
    const bytes = await readFile(this.#journal).catch(error => {
      if (isMissing(error)) return Buffer.alloc(0)
      throw diskError(error, 'read', this.#journal)
    })
    // A line without a trailing newline is an unfinished write, which was never reported to the caller as
    // saved.
    this.#journalBytes = bytes.lastIndexOf('\n') + 1
    const isTruncated = this.#journalBytes < Math.min(expected, this.#lossMarker?.expectedBytes() ?? 0)
    let damage: unknown = isTruncated ? new Error(`${this.#journal} is missing or truncated`) : undefined
    for (const line of bytes.toString().split('\n').slice(0, -1)) {
      try {
        apply(this.#items, this.#line.parse(JSON.parse(line)))
      } catch (error) {
        damage ??= error
      }
    }
    if (damage === undefined) return
    this.#journalBytes = 0
    await this.#rewrite(this.#items)
    const aside = quarantineFile(this.#journal)
    this.#options.onCorrupt?.(aside, damage)
    await this.#lossMarker?.remove()
  }
}

function apply<Item>(items: Map<string, Item>, batch: Iterable<[string, Item | null]>): Map<string, Item> {
  for (const [key, item] of batch) {
    if (item === null) items.delete(key)
    else items.set(key, item)
  }
  return items
}
