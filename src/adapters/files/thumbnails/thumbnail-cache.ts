/**
 * A folder of thumbnails, named by cid and size. No index of it is kept in memory.
 */
import { mkdir, readdir, readFile, rm, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import type { ThumbnailCache } from '../../../node/features/thumbnails/ports.ts'
import { DISK_RESERVE_BYTES } from '../../../node/files/download/disk-full.ts'
import type { ThumbnailSize } from '../../../wire/thumbnail-message.ts'
import { writeAtomically } from '../../os/atomic-write.ts'
import { freeBytes } from '../../os/free-space.ts'

const MAX_BYTES = 256 * 1024 * 1024
/**
 * The disk block size used to measure the cache: each file is rounded up to whole blocks, and an empty file
 * counts as one.
 */
const BLOCK_BYTES = 4_096

export class DiskThumbnailCache implements ThumbnailCache {
  readonly #folder: string
  readonly #onError: (error: unknown) => void
  readonly #maxBytes: number
  /** The number of bytes that may be written before the folder's size is measured again. */
  #availableBytes = 0

  constructor(folder: string, onError: (error: unknown) => void, maxBytes = MAX_BYTES) {
    this.#folder = folder
    this.#onError = onError
    this.#maxBytes = maxBytes
  }

  async get(cid: string, size: ThumbnailSize): Promise<Uint8Array | undefined> {
    try {
      return await readFile(this.#pathOf(cid, size))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') this.#onError(error)
      return undefined
    }
  }

  async put(cid: string, size: ThumbnailSize, jpeg: Uint8Array): Promise<void> {
    try {
      const bytes = sizeOnDisk(jpeg.length)
      await mkdir(this.#folder, { recursive: true, mode: 0o700 })
      if (freeBytes(await statfs(this.#folder)) < DISK_RESERVE_BYTES + bytes) return
      if (this.#availableBytes < bytes) await this.#evict()
      this.#availableBytes -= bytes
      await writeAtomically(this.#pathOf(cid, size), jpeg, { durable: false })
    } catch (error) {
      this.#onError(error)
    }
  }

  /** Deletes the oldest files until a tenth of the cache is free. */
  async #evict(): Promise<void> {
    const files: Array<{ path: string; bytes: number; madeAt: number }> = []
    for (const name of await readdir(this.#folder)) {
      const path = join(this.#folder, name)
      const { size, mtimeMs } = await stat(path)
      files.push({ path, bytes: sizeOnDisk(size), madeAt: mtimeMs })
    }
    let available = files.reduce((left, { bytes }) => left - bytes, this.#maxBytes)
    for (const { path, bytes } of files.sort((a, b) => a.madeAt - b.madeAt)) {
      if (available >= this.#maxBytes / 10) break
      await rm(path, { force: true })
      available += bytes
    }
    this.#availableBytes = available
  }

  #pathOf(cid: string, size: ThumbnailSize): string {
    return join(this.#folder, `${cid}-${size}.jpg`)
  }
}

function sizeOnDisk(bytes: number): number {
  return Math.max(1, Math.ceil(bytes / BLOCK_BYTES)) * BLOCK_BYTES
}
