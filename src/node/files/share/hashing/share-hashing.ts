/**
 * Hashes the files of one share and tracks the progress. Each hashed file is classified by the privacy ledger
 * and gets an index row.
 */

import type { Clock } from '../../../../base/ports.ts'
import { buildManifest, cidText } from '../../../../content/index.ts'
import { BLOCK_BYTES } from '../../../../wire/limits.ts'
import type { HashProgress } from '../../../api/api.ts'
import type { CachedHash, HashCache } from '../../../network/library/ports.ts'
import type { ShareEntries } from '../entries/share-entries.ts'
import { isSameFileVersion, type ScannedFile, type ShareState } from '../share-files.ts'
import { type FileMetadata, MIN_BACKUP_BYTES } from '../share-ports.ts'
import { HashBacklog } from './hash-backlog.ts'
import { HashMeter } from './hash-meter.ts'
import type { HashOutcome, HashQueue } from './hash-queue.ts'

/** How long a new folder version waits for a file that keeps changing, or for a large file, in ms. */
const LATE_AFTER_MS = 2_000
/**
 * A folder version waits until files below this size are hashed, unless they keep changing, so that a change
 * to many files becomes one version.
 */
const LARGE_BYTES = 32 * 2 ** 20
/** Once this many files are submitted for hashing, further files wait in the backlog. */
const MAX_UNHASHED = 2_000

export interface HashingPorts {
  queue: HashQueue
  index: HashCache
  onCacheError(error: unknown): void
  /** Returns a monotonic time in ms. */
  uptime(): number
  clock: Clock
}

type OnHashed = (known: ScannedFile, file: FileMetadata, cid: string, digests?: Uint8Array) => void

export class ShareHashing {
  readonly backlog = new HashBacklog()
  readonly #share: ShareState
  readonly #ports: HashingPorts
  readonly #entries: ShareEntries
  readonly #classify: OnHashed
  /** Undefined while there is nothing to hash. */
  #meter: HashMeter | undefined
  /** Suppresses repeated cache errors, so that a failure is reported once rather than for every file. */
  #isCacheErrorReported = false

  constructor(share: ShareState, ports: HashingPorts, entries: ShareEntries, classify: OnHashed) {
    this.#share = share
    this.#ports = ports
    this.#entries = entries
    this.#classify = classify
    share.files.backlog = this.backlog
  }

  /**
   * Adds a file. If its hash is already known for certain, the privacy ledger classifies the file
   * immediately.
   *
   * @param digest - the digest of the whole file, if the scan has read it
   */
  add(known: ScannedFile, digest?: Uint8Array): void {
    const { files } = this.#share
    const { earlier, file } = known
    if (earlier?.isCertain) {
      files.add(known)
      this.#classify(known, file, earlier.cid)
    } else if (digest !== undefined && !this.#ports.queue.isPaused) {
      files.add(known)
      this.#classify(known, file, cidText('raw', digest))
    } else if (this.backlog.files > 0 || files.unhashedCount >= MAX_UNHASHED) {
      this.#entries.withdraw(known.path)
      this.backlog.add(known)
    } else this.#start(known)
  }

  /** Moves files from the backlog to the hash queue while there is capacity. */
  refillQueue(): void {
    const { files } = this.#share
    while (this.backlog.files > 0 && files.unhashedCount < MAX_UNHASHED / 2 && !this.#entries.rows.isFull)
      for (const known of this.backlog.take()) this.#start(known)
  }

  lookupCachedHash(file: FileMetadata): CachedHash | undefined {
    try {
      const cached = this.#ports.index.lookup(file)
      this.#isCacheErrorReported = false
      return cached
    } catch (error) {
      if (!this.#isCacheErrorReported) this.#ports.onCacheError(error)
      this.#isCacheErrorReported = true
      return undefined
    }
  }

  /** Discards the rate meter when there is nothing left to hash. */
  resetMeter(): void {
    this.#meter = undefined
  }

  /** Returns the hashing progress. `done` counts only completely hashed files. */
  progress(...[total, done]: Parameters<HashMeter['progress']>): HashProgress {
    return (this.#meter ?? new HashMeter(this.#ports.uptime)).progress(total, done)
  }

  #start(known: ScannedFile): void {
    this.#share.files.add(known)
    this.#enqueue(known, known.file)
  }

  #enqueue(known: ScannedFile, file: FileMetadata, since = this.#ports.uptime()): void {
    const { queue, index, uptime, clock } = this.#ports
    const { files, published, signal, onProgress, onChange } = this.#share
    const meter = this.#meter ?? new HashMeter(uptime)
    this.#meter = meter
    let hashed = 0
    const markLate = (reason: 'busy' | 'hashing'): void => {
      if (!signal.aborted && files.defer(known, reason)) onChange()
    }
    // A share's first folder version waits for every large file, however long hashing takes.
    const mayBeLate = file.size >= LARGE_BYTES && published.hasPublished
    const cancelTimer = mayBeLate ? clock.timers.after(LATE_AFTER_MS, () => markLate('hashing')) : undefined
    queue.add({
      file,
      signal,
      likely: known.earlier && file === known.file ? index.digestsOf(known.earlier.cid) : undefined,
      isWanted: () => files.isCurrent(known),
      onStabilityChecked(isChanging) {
        if (isChanging && uptime() - since >= LATE_AFTER_MS) markLate('busy')
        else if (files.deferredFiles.has(known.path)) markLate('hashing')
      },
      onProgress(bytes) {
        hashed += bytes
        meter.add(bytes)
        onProgress()
      },
      done: outcome => {
        cancelTimer?.()
        meter.finishFile(hashed)
        if (files.isCurrent(known)) this.#onHashed(known, outcome, since, file)
      }
    })
  }

  #onHashed(known: ScannedFile, outcome: HashOutcome, since: number, scanned: FileMetadata): void {
    const { onChange, rescan } = this.#share
    if (outcome.kind === 'hashed') {
      const { file, digests } = outcome
      const { seen } = known
      known.seen = undefined
      if (seen != null && (!isSameFileVersion(seen, file) || seen.status !== file.status)) {
        this.#enqueue(known, seen, since)
        return
      }
      const { root } = buildManifest(digests, file.size)
      if ((seen ?? scanned).size >= MIN_BACKUP_BYTES || file.size < MIN_BACKUP_BYTES)
        this.#classify(known, file, root, file.size > BLOCK_BYTES ? digests : undefined)
      else {
        // The file was nearly empty when the scan checked it for secrets, so it is rescanned. A path with
        // accents needs a full scan, because only the file system knows how they are encoded.
        this.#entries.remove(known)
        rescan(known.path === known.path.normalize('NFD') ? known.path : '')
      }
    } else if (outcome.kind === 'vanished') {
      this.#entries.remove(known)
      // Only a scan can distinguish a deletion from an unreadable folder or an unmounted disk.
      rescan(known.path)
    } else this.#entries.onHashFailed(known, outcome.error)
    onChange()
  }
}
