/**
 * The block digests of the local files that this node serves. They come from the hash cache; a file is hashed
 * again if the cache has lost them, for example because the database was damaged.
 */

import { abortable } from '../../../base/abort.ts'
import type { Clock } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { busyError, stoppingError } from '../../api/errors.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { fileStampOf } from './file-stamp.ts'
import type { FileMetadata } from './ports.ts'

/**
 * How long a request waits for hashing. Manifests are served one at a time, so a slower request is refused,
 * and the peer retries.
 */
const MAX_WAIT_MS = 2_000
/** The maximum number of rehashed files whose digests are cached in memory, at 32 bytes per block. */
const MAX_REHASHED = 1_000

export interface BlockDigestsPorts {
  clock: Clock
  cache: { digests(file: FileMetadata): Uint8Array | undefined }
  hasher: { hash(file: FileMetadata, options: { signal: AbortSignal }): Promise<Uint8Array> }
  onError(error: unknown): void
}

export class BlockDigests {
  readonly #ports: BlockDigestsPorts
  /** The digests of rehashed files, by stamp and path. */
  readonly #rehashed = new Map<string, Promise<Uint8Array>>()
  readonly #stopped = new AbortController()

  constructor(ports: BlockDigestsPorts) {
    this.#ports = ports
  }

  /** @throws NodeError `busy` while a large file is being hashed, or the hasher's error */
  async forFile(file: FileMetadata): Promise<Uint8Array> {
    const known = this.#readCachedDigests(file) ?? this.#rehashed.get(keyOf(file))
    if (known !== undefined) return await known
    const digests = this.#rehash(file)
    setMostRecent(this.#rehashed, keyOf(file), digests, MAX_REHASHED)
    return await digests
  }

  stop(): void {
    this.#stopped.abort(stoppingError())
  }

  #readCachedDigests(file: FileMetadata): Uint8Array | undefined {
    try {
      return this.#ports.cache.digests(file)
    } catch (error) {
      this.#ports.onError(error)
      return undefined
    }
  }

  /**
   * Hashes a file again. After MAX_WAIT_MS the call rejects, but hashing continues and its result is cached
   * for the next request.
   */
  async #rehash(file: FileMetadata): Promise<Uint8Array> {
    const hashing = this.#ports.hasher.hash(file, { signal: this.#stopped.signal })
    hashing.then(
      () => setMostRecent(this.#rehashed, keyOf(file), hashing, MAX_REHASHED),
      error => {
        this.#rehashed.delete(keyOf(file))
        this.#ports.onError(error)
      }
    )
    using limit = timeLimit(this.#ports.clock, MAX_WAIT_MS)
    try {
      return await abortable(hashing, limit.signal)
    } catch (error) {
      if (!limit.signal.aborted) throw error
      throw busyError('the file is being hashed; try again later')
    }
  }
}

function keyOf(file: FileMetadata): string {
  return `${fileStampOf(file)} ${file.absolute}`
}
