/**
 * The LevelDB of `peers/`. If it cannot be opened or written, as on a full disk or one without memory mapping, changes stay in
 * memory until the next start.
 */
import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { LevelDatastore } from 'datastore-level'

/** Keys read at once when the store is looked through. */
const SOME_KEYS = 1_000
/** Everything but the locks. */
const CONTENT = /^(CURRENT|MANIFEST-\d+|\d+\.\w+)$/

type Level = LevelDatastore['db']
/** Without a value, it deletes. */
type Change = { type: 'put' | 'del'; key: string; value?: Uint8Array }

/** Has the methods of LevelDB that `LevelDatastore` calls. */
export class PeerStore {
  /** Why changes are kept in memory. */
  trouble: Error | undefined
  readonly #level: Level
  readonly #unsaved = new Map<string, Uint8Array | undefined>()

  constructor(level: Level) {
    this.#level = level
  }

  /** @param isDiskTrouble - false for the errors that it throws */
  async open(isDiskTrouble: (error: unknown) => boolean): Promise<void> {
    try {
      await this.#level.open({ createIfMissing: true, compression: false })
      // LevelDB looks into a table when something in it is asked for, and the host would fail on that later.
      await using keys = this.#level.keys()
      while ((await keys.nextv(SOME_KEYS)).length > 0);
    } catch (error) {
      await this.close()
      if (!isDiskTrouble(error)) throw error
      this.trouble = ((error as Error).cause ?? error) as Error
    }
  }

  close(): Promise<void> {
    return this.#level.close()
  }

  /** Also deletes what the next start would find on the disk. */
  async clear(): Promise<void> {
    if (this.trouble === undefined) return await this.#level.clear()
    this.#unsaved.clear()
    await this.close()
    const { location } = this.#level
    for (const name of await readdir(location)) if (CONTENT.test(name)) await rm(join(location, name))
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    if (this.#unsaved.has(key) || !this.#isReadable) return this.#unsaved.get(key)
    // The peer store reads small records all the time, and a trip through the thread pool costs more than the read.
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
      if (this.trouble === undefined) return await this.#level.batch(changes as never)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'LEVEL_IO_ERROR') throw error
      this.trouble = error as Error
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
    return this.trouble === undefined || this.#level.status === 'open'
  }

  /** In the order of their keys, by which the DHT groups its records. */
  async *#entries(range: { gte?: string; lt?: string }): AsyncGenerator<[string, Uint8Array | undefined]> {
    const stored = this.#isReadable
      ? this.#level.iterator({ ...range, keyEncoding: 'utf8', values: true })
      : []
    if (this.trouble === undefined) return yield* stored
    const { gte = '', lt = '\uffff' } = range
    const all = new Map([...(await Array.fromAsync(stored)), ...this.#unsaved])
    yield* [...all]
      .filter(([key, value]) => value && key >= gte && key < lt)
      .sort(([a], [b]) => (a < b ? -1 : 1))
  }
}
