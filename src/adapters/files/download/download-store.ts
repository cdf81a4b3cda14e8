/**
 * Persists downloads across restarts. Each download has its own files for its record and its bitmap of
 * verified blocks, so that a damaged file does not affect other downloads.
 */

import { readdir, readFile, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import type {
  DownloadData,
  DownloadStore as DownloadStorePort,
  SavedDownload
} from '../../../node/files/download/download-ports.ts'
import type { DownloadRecord } from '../../../node/files/download/download-record.ts'
import { KeyedTaskQueue } from '../../../node/timing/keyed-task-queue.ts'
import { quarantineFile, TEMPORARY_SUFFIX, writeAtomically } from '../../os/atomic-write.ts'
import { diskError, isMissing } from '../common/disk-error.ts'
import { ensureFolderDurably } from '../common/sync-folder.ts'
import { decodeRecord, encodeRecord, VALID_ID } from './saved-record.ts'

const DATA_KINDS: readonly DownloadData[] = ['have', 'hashes']

export class DiskDownloadStore implements DownloadStorePort {
  readonly #folder: string
  readonly #onCorrupt: (path: string, error: unknown) => void
  /** Serialises the writes of each download id. */
  readonly #writeQueues = new KeyedTaskQueue(1)

  /**
   * @param folder - `<data>/downloads`; created on first use
   * @param onCorrupt - called for each unreadable record, with the path to which it was moved
   */
  constructor(folder: string, onCorrupt: (path: string, error: unknown) => void = () => {}) {
    this.#folder = folder
    this.#onCorrupt = onCorrupt
  }

  /** Returns all downloads, unordered. Call it at startup, before anything is saved. */
  async load(): Promise<SavedDownload[]> {
    const names = await this.#listFileNames()
    const downloads: SavedDownload[] = []
    for (const name of names.filter(name => name.endsWith('.json'))) {
      const record = await this.#read(name)
      if (record != null) downloads.push({ record, have: await this.loadData(record.id, 'have') })
    }
    const ids = new Set(downloads.map(({ record }) => record.id))
    const isOrphan = (name: string): boolean =>
      DATA_KINDS.some(kind => name.endsWith(`.${kind}`) && !ids.has(name.slice(0, -`.${kind}`.length)))
    const leftover = names.filter(name => name.endsWith(TEMPORARY_SUFFIX) || isOrphan(name))
    for (const name of leftover) await this.#delete(name)
    return downloads
  }

  /**
   * Saves a download record durably. Preview downloads are not saved, because they end when the node stops.
   * @throws NodeError `disk`
   */
  async save(record: DownloadRecord): Promise<void> {
    if (record.owner === 'preview') return
    const text = encodeRecord(record)
    await this.#enqueue(record.id, () => this.#write(`${record.id}.json`, text, true))
  }

  async saveData(id: string, kind: DownloadData, bytes: Uint8Array): Promise<void> {
    await this.#enqueue(id, () => this.#write(`${id}.${kind}`, bytes, false))
  }

  async removeData(id: string, kinds: readonly DownloadData[]): Promise<void> {
    await this.#enqueue(id, async () => {
      for (const kind of kinds) await this.#delete(`${id}.${kind}`)
    })
  }

  async loadData(id: string, kind: DownloadData): Promise<Uint8Array | undefined> {
    return VALID_ID.test(id) ? await this.#readBytes(`${id}.${kind}`) : undefined
  }

  /** Deletes a download's record and data. Missing files are ignored. */
  async remove(id: string): Promise<void> {
    await this.#enqueue(id, async () => {
      await this.#delete(`${id}.json`)
      for (const kind of DATA_KINDS) await this.#delete(`${id}.${kind}`)
    })
  }

  async #listFileNames(): Promise<string[]> {
    try {
      await ensureFolderDurably(this.#folder)
      return await readdir(this.#folder)
    } catch (error) {
      throw diskError(error, 'read', this.#folder)
    }
  }

  async #read(name: string): Promise<DownloadRecord | undefined> {
    const path = join(this.#folder, name)
    let text: string
    try {
      text = await readFile(path, 'utf8')
    } catch (error) {
      throw diskError(error, 'read', path)
    }
    try {
      return decodeRecord(text, name)
    } catch (error) {
      const aside = quarantineFile(path)
      this.#onCorrupt(aside, error)
      return undefined
    }
  }

  async #readBytes(name: string): Promise<Uint8Array | undefined> {
    try {
      return await readFile(join(this.#folder, name))
    } catch (error) {
      if (isMissing(error)) return undefined
      throw diskError(error, 'read', join(this.#folder, name))
    }
  }

  async #write(name: string, content: string | Uint8Array, durable: boolean): Promise<void> {
    const path = join(this.#folder, name)
    try {
      await writeAtomically(path, content, { durable }).catch(async error => {
        if (!isMissing(error)) throw error
        await ensureFolderDurably(this.#folder)
        await writeAtomically(path, content, { durable })
      })
    } catch (error) {
      throw diskError(error, 'write', path)
    }
  }

  async #delete(name: string): Promise<void> {
    try {
      await unlink(join(this.#folder, name))
    } catch (error) {
      if (!isMissing(error)) throw diskError(error, 'delete', join(this.#folder, name))
    }
  }

  async #enqueue(id: string, run: () => Promise<void>): Promise<void> {
    if (!VALID_ID.test(id)) throw new TypeError(`download id ${JSON.stringify(id)}`)
    await this.#writeQueues.run(id, run)
  }
}
