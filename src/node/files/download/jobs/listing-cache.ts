/**
 * Caches the listing of a queued folder download, so that its next run needs no peer that has the complete
 * folder.
 */
import type { FolderOrFile } from './folder-reader.ts'

/** The maximum number of cached entries. The rest of a larger folder is listed again. */
const MAX_ENTRIES = 4_000
/** The approximate memory size of one entry. */
const ENTRY_BYTES = 256

export class ListingCache {
  readonly #byCid = new Map<string, FolderOrFile>()
  #entries = 0

  async read(cid: string, fetch: () => Promise<FolderOrFile | undefined>): Promise<FolderOrFile | undefined> {
    const cached = this.#byCid.get(cid)
    if (cached !== undefined) return cached

    const read = await fetch()
    if (read?.kind === 'file') this.#entries += Math.floor(read.root.length / ENTRY_BYTES)
    else this.#entries += read?.kind === 'folder' ? read.entries.length : Infinity
    if (read !== undefined && this.#entries <= MAX_ENTRIES) this.#byCid.set(cid, read)

    return read
  }
}
