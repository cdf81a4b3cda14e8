/**
 * Hashes the files of one share, and knows how far that is. What is hashed becomes an entry.
 */

import type { Clock } from '../../../base/ports.ts'
import { buildManifest } from '../../../content/index.ts'
import type { HashProgress } from '../../api/api.ts'
import type { EntryBatches } from '../entries/entry-batches.ts'
import type { ShareEntries } from '../entries/share-entries.ts'
import { isSameState, type KnownFile, type ShareState } from '../share-files.ts'
import { type FileFacts, MIN_BACKUP_BYTES } from '../share-ports.ts'
import { HashMeter } from './hash-meter.ts'
import type { HashOutcome, HashQueue } from './hash-queue.ts'

/** A version waits this long for a file that keeps changing, or for a large one, ms. */
const PATIENCE_MS = 2_000
/** Smaller files are always waited for, so that a change of many files is one version. */
const LARGE_BYTES = 32 * 2 ** 20

export interface HashingPorts {
  queue: HashQueue
  batches: EntryBatches
  /** Ms since some moment, whoever sets the clock. */
  uptime(): number
  clock: Clock
}

export class ShareHashing {
  readonly #share: ShareState
  readonly #ports: HashingPorts
  readonly #entries: Pick<ShareEntries, 'add'>
  /** From `isVetted` until `add`, to save a second query. */
  readonly #recalled = new WeakMap<FileFacts, string>()
  /** Undefined while nothing is to be hashed. */
  #meter: HashMeter | undefined

  constructor(share: ShareState, ports: HashingPorts, entries: Pick<ShareEntries, 'add'>) {
    this.#share = share
    this.#ports = ports
    this.#entries = entries
  }

  /** A file that was hashed in this state before has its entry at once. */
  add(known: KnownFile): void {
    const cid = this.#recalled.get(known.file) ?? this.#ports.batches.recall(known.file)
    this.#recalled.delete(known.file)
    if (cid === undefined) this.#enqueue(known, known.file)
    else this.#entries.add(known, known.file, cid)
  }

  /** Whether the share has accepted a file in this state before, so that a scan need not open it. */
  isVetted(path: string, file: FileFacts): boolean {
    const { files, saved, published } = this.#share
    const known = files.get(path)?.file
    if (known !== undefined) return isSameState(known, file) && known.status === file.status
    const cid = saved.isVetted && published.hasPublished ? this.#ports.batches.recall(file) : undefined
    if (cid !== undefined) this.#recalled.set(file, cid)
    return cid !== undefined && published.had(path, cid)
  }

  /** Whether a file that looks the same must be hashed again, because only its ctime shows a write. */
  mayBeRewritten(known: KnownFile, now: FileFacts): boolean {
    if (now.status === undefined || now.status === known.file.status) return false
    if (this.#ports.batches.recall(now) !== known.entry?.cid) return true
    known.file.status = now.status
    return false
  }

  /** Nothing is left to be hashed. */
  rest(): void {
    this.#meter = undefined
  }

  /** `total` and `done` are files and bytes; of `done` only whole files. */
  progress(...[total, done]: Parameters<HashMeter['progress']>): HashProgress {
    return (this.#meter ?? new HashMeter(this.#ports.uptime)).progress(total, done)
  }

  #enqueue(known: KnownFile, file: FileFacts, since = this.#ports.uptime()): void {
    const { queue, uptime, clock } = this.#ports
    const { files, published, signal, onProgress, onChange } = this.#share
    const meter = this.#meter ?? new HashMeter(uptime)
    this.#meter = meter
    let hashed = 0
    const passOver = (why: 'busy' | 'hashing'): void => {
      if (!signal.aborted && files.setLate(known, why)) onChange()
    }
    // The first version of a share is complete, however long that takes.
    const mayPassOver = file.size >= LARGE_BYTES && published.hasPublished
    const cancelTimer = mayPassOver ? clock.timers.after(PATIENCE_MS, () => passOver('hashing')) : undefined
    queue.add({
      file,
      signal,
      isWanted: () => files.isCurrent(known),
      onLooked(isChanging) {
        if (isChanging && uptime() - since >= PATIENCE_MS) passOver('busy')
        else if (files.late.has(known.path)) passOver('hashing')
      },
      onProgress(bytes) {
        hashed += bytes
        meter.add(bytes)
        onProgress()
      },
      done: outcome => {
        cancelTimer?.()
        meter.end(hashed)
        if (files.isCurrent(known)) this.#onHashed(known, outcome, since, file)
      }
    })
  }

  #onHashed(known: KnownFile, outcome: HashOutcome, since: number, scanned: FileFacts): void {
    const { files, onChange, lookAgain } = this.#share
    if (outcome.kind === 'hashed') {
      const { file, digests } = outcome
      const { seen } = known
      delete known.seen
      if (seen != null && (!isSameState(seen, file) || seen.status !== file.status)) {
        this.#enqueue(known, seen, since)
        return
      }
      const { root } = buildManifest(digests, file.size)
      this.#ports.batches.remember({ file, root, digests })
      if ((seen ?? scanned).size >= MIN_BACKUP_BYTES || file.size < MIN_BACKUP_BYTES)
        this.#entries.add(known, file, root)
      else {
        // It was nearly empty when the scan looked for secrets. Only the disk knows how its accents are encoded.
        files.delete(known)
        lookAgain(known.path === known.path.normalize('NFD') ? known.path : '')
      }
    } else if (outcome.kind === 'vanished') {
      files.delete(known)
      // Only a scan can tell a deletion from a folder that has become unreadable, or a disk that is gone.
      lookAgain(known.path)
    } else files.onFailed(known, outcome.error)
    onChange()
  }
}
