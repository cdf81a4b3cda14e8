/**
 * A queue of files that wait to be hashed. A scan can find a million files in a minute, and hashing them may
 * take days, so they are stored compressed, at about 30 bytes each.
 */
import { deserialize, serialize } from 'node:v8'
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { foldersAbove } from '../published-paths.ts'
import type { ScannedFile } from '../share-files.ts'

const CHUNK_FILES = 1_000

type Waiting = Omit<ScannedFile, 'merge'>

interface Chunk {
  files: Waiting[] | Uint8Array
  count: number
  bytes: number
  /** The number of `forget` calls made before the chunk was filled. */
  age: number
  merge: ScannedFile['merge']
}

export class HashBacklog {
  #chunks: Chunk[] = []
  /** The paths that were rescanned, each with the sequence number of its `forget` call. */
  readonly #forgotten = new Map<string, number>()
  #age = 0
  /** The totals of the queued files. They may include files that a later scan has found again. */
  files = 0
  bytes = 0

  add({ merge, ...waiting }: ScannedFile): void {
    const last = this.#chunks.at(-1)
    const isOpen =
      last !== undefined && Array.isArray(last.files) && last.age === this.#age && last.merge === merge
    const chunk: Chunk = isOpen ? last : { files: [], count: 0, bytes: 0, age: this.#age, merge }
    if (!isOpen) this.#chunks.push(chunk)
    chunk.count = (chunk.files as Waiting[]).push(waiting)
    chunk.bytes += waiting.file.size
    this.files++
    this.bytes += waiting.file.size
    if (chunk.count === CHUNK_FILES)
      chunk.files = new Uint8Array(deflateRawSync(serialize(chunk.files), { level: 1 }))
  }

  /** Removes the oldest chunk and returns its files. */
  take(): ScannedFile[] {
    const chunk = this.#chunks.shift()
    if (chunk === undefined) return []
    this.files -= chunk.count
    this.bytes -= chunk.bytes
    const all: Waiting[] = Array.isArray(chunk.files) ? chunk.files : deserialize(inflateRawSync(chunk.files))
    const isForgotten = ({ path }: Waiting): boolean =>
      chunk.age < this.#age &&
      [...foldersAbove(path), path].some(each => (this.#forgotten.get(each) ?? 0) > chunk.age)
    const files = all.filter(each => !isForgotten(each)).map(each => ({ ...each, merge: chunk.merge }))
    if (this.#chunks.length === 0) this.#forgotten.clear()
    return files
  }

  /**
   * Drops the queued files at and below `paths`, because a new scan will add the ones that are still shared.
   * The empty path means the whole share.
   */
  forget(paths: ReadonlySet<string>): void {
    if (this.#chunks.length === 0) return
    this.#age++
    for (const path of paths) this.#forgotten.set(path, this.#age)
    if (!paths.has('')) return
    this.#chunks = []
    this.#forgotten.clear()
    this.files = 0
    this.bytes = 0
  }
}
