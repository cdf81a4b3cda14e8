/**
 * The LevelDB of `peers/`. If it cannot be opened or written, as on a full disk or one without memory mapping, changes stay in
 * memory until the next start.
 */
import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { LevelDatastore } from 'datastore-level'

/** Keys read per batch when the store is scanned. */
const KEY_BATCH_SIZE = 1_000
/** Matches LevelDB's data files, but not the lock files. */
const CONTENT = /^(CURRENT|MANIFEST-\d+|\d+\.\w+)$/

type Level = LevelDatastore['db']
/** A batch operation. A deletion has no value. */
type Change = { type: 'put' | 'del'; key: string; value?: Uint8Array }

/** Implements the LevelDB methods that `LevelDatastore` calls. */
export class PeerStore {
  /** The disk error that made the store fall back to memory, if any. */
  problem: Error | undefined
  readonly #level: Level
  readonly #unsaved = new Map<string, Uint8Array | undefined>()

  constructor(level: Level) {
    this.#level = level
  }

  /** @param isDiskError - selects the errors after which the store falls back to memory; other errors are rethrown */
  async open(isDiskError: (error: unknown) => boolean): Promise<void> {
    try {
      await this.#level.open({ createIfMissing: true, compression: false })
      // LevelDB opens tables lazily. Reading all keys exposes damage now, instead of failing the libp2p host later.
      await using keys = this.#level.keys()
      while ((await keys.nextv(KEY_BATCH_SIZE)).length > 0);
    } catch (error) {
      await this.close()
      if (!isDiskError(error)) throw error
      this.problem = ((error as Error).cause ?? error) as Error
    }
  }

  close(): Promise<void> {
    return this.#level.close()
  }

  /** Deletes all records, including those on disk when the store has fallen back to memory. */
  async clear(): Promise<void> {
    if (this.problem === undefined) return await this.#level.clear()
    this.#unsaved.clear()
    await this.close()
    const { location } = this.#level
    for (const name of await readdir(location)) if (CONTENT.test(name)) await rm(join(location, name))
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    if (this.#unsaved.has(key) || !this.#isReadable) return this.#unsaved.get(key)
    // Reads synchronously, because the peer store constantly reads small records, and a trip through the thread pool costs more
    // than the read.
    return this.#level.getSync(key)
  }

  put(key: string, value: Uint8Array): Promise<void> {
    return this.batch([{ type: 'put', key, value }])
  }

  del(key: string): Promise<void> {
    return this.batch([{ type: 'del', key }])
  }

  async batch(changes: Change[]): Promise<void> {
    try {
      if (this.problem === undefined) return await this.#level.batch(changes as never)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'LEVEL_IO_ERROR') throw error
      this.problem = error as Error
    }
    for (const { key, value } of changes)
      if (value !== undefined || (this.#isReadable && this.#level.getSync(key))) this.#unsaved.set(key, value)
      else this.#unsaved.delete(key)
  }

  iterator(range: { gte?: string; lt?: string }): AsyncIterable<unknown> & { close(): unknown } {
    const entries = this.#entries(range)
    return Object.assign(entries, { close: () => entries.return(undefined) })
  }

  get #isReadable(): boolean {
    return this.problem === undefined || this.#level.status === 'open'
  }

  /** Yields the entries in key order, which the DHT relies on to group its records. */
  async *#entries(range: { gte?: string; lt?: string }): AsyncGenerator<[string, Uint8Array | undefined]> {
    const stored = this.#isReadable
      ? this.#level.iterator({ ...range, keyEncoding: 'utf8', values: true })
      : []
    if (this.problem === undefined) return yield* stored
    const { gte = '', lt = '\uffff' } = range
    const all = new Map([...(await Array.fromAsync(stored)), ...this.#unsaved])
    yield* [...all]
      .filter(([key, value]) => value && key >= gte && key < lt)
      .sort(([a], [b]) => (a < b ? -1 : 1))
  }
}
