/**
 * Tracks which blocks of a download are verified, and persists that state between runs.
 *
 * The flags are written after the data, without a sync. They are only a hint for the next run, which rehashes
 * the flagged blocks and refetches damaged ones. Resuming therefore reads all downloaded data once, but a
 * sync before each update would slow every download.
 */

import { Bitset } from '../../../../base/bitset.ts'
import {
  blockCount,
  blockLength,
  buildManifest,
  type Manifest,
  verifyBlock
} from '../../../../content/index.ts'
import { BLOCK_BYTES } from '../../../../wire/limits.ts'
import type { PartFile } from '../../saving/ports.ts'
import type { DownloadStore } from '../download-ports.ts'
import type { DownloadRecord } from '../download-record.ts'

/**
 * The verified-block flags are saved after this much time or this many bytes. A crash only costs rehashing.
 */
const SAVE_FLAGS_MS = 500
const SAVE_FLAGS_BYTES = 8 * 1024 * 1024
/**
 * The number of blocks after a verified block that are checked even if they are not recorded as downloaded.
 * This recovers blocks written since progress was last saved, which usually follow recorded blocks because a
 * source sends in file order.
 */
const UNFLAGGED_BLOCKS = 4

export class VerifiedBlocks {
  readonly flags: Bitset
  readonly #save: (flags: Uint8Array) => Promise<void>
  readonly #onFault: (error: unknown) => void
  #unsaved = { bytes: 0, since: 0 }
  #saving: Promise<void> = Promise.resolve()

  constructor(flags: Bitset, save: (flags: Uint8Array) => Promise<void>, onFault: (error: unknown) => void) {
    this.flags = flags
    this.#save = save
    this.#onFault = onFault
  }

  get isComplete(): boolean {
    return this.flags.count === this.flags.size
  }

  /** Records that a block has been verified and written. */
  add(block: number, bytes: number, now: number): void {
    this.flags.add(block)

    if (this.#unsaved.bytes === 0) this.#unsaved.since = now
    this.#unsaved.bytes += bytes
    if (this.#unsaved.bytes >= SAVE_FLAGS_BYTES) void this.#saveFlags()
  }

  /** Saves the verified-block flags if a save is due. Must be called periodically. */
  tick(now: number): void {
    const isSaveDue = this.#unsaved.bytes > 0 && now - this.#unsaved.since >= SAVE_FLAGS_MS
    if (isSaveDue) void this.#saveFlags()
  }

  /** Resolves when all verified-block flags have been saved, or saving has failed. */
  async flush(): Promise<void> {
    await this.#saving
    if (this.#unsaved.bytes > 0) await this.#saveFlags()
  }

  /** Saves the verified-block flags. Saves run one at a time, after the data has been written. */
  #saveFlags(): Promise<void> {
    this.#unsaved.bytes = 0
    if (this.flags.size < 2) return this.#saving

    this.#saving = this.#saving.then(() => this.#save(this.flags.toBytes())).catch(this.#onFault)
    return this.#saving
  }
}

/**
 * Verifies the blocks that an earlier run wrote. A block counts only if its hash still matches, because the
 * flags may be partially written and the file may have changed.
 *
 * @param saved - the flags saved by that run; ignored if their length does not match the file
 * @param zeros - the blocks to skip, because a hole matches their hash even if nothing has arrived
 * @param onBlock - called for each valid block
 */
export async function reverifyBlocks(
  part: PartFile,
  manifest: Manifest,
  { saved, zeros }: { saved: Uint8Array; zeros: Bitset },
  onBlock: (bytes: number) => void,
  signal: AbortSignal
): Promise<Bitset> {
  const verified = new Bitset(manifest.blocks)
  if (saved.length !== Math.ceil(manifest.blocks / 8)) return verified

  const flags = Bitset.fromBytes(saved, manifest.blocks)
  let last = Number.NEGATIVE_INFINITY
  for (let block = 0; block < manifest.blocks; block++) {
    signal.throwIfAborted()
    if (zeros.has(block)) continue
    const mayBeWritten = flags.has(block) || block - last <= UNFLAGGED_BLOCKS
    if (!mayBeWritten) continue

    const bytes = await part.read(block)
    if (!verifyBlock(manifest, block, bytes)) continue

    verified.add(block)
    last = block
    onBlock(bytes.byteLength)
  }

  return verified
}

/** Returns the total size in bytes of the flagged blocks of a file of `size` bytes. */
export function bytesInBitmap(flags: Bitset, size: number): number {
  const last = flags.size - 1
  return flags.count * BLOCK_BYTES - (flags.has(last) ? BLOCK_BYTES - blockLength(size, last) : 0)
}

/**
 * Like `bytesInBitmap`, for stored flags. Returns 0 if their length does not match a file of `size` bytes.
 */
export function bytesInSavedBitmap(flags: Uint8Array, size: number): number {
  const blocks = blockCount(size)
  return flags.length === Math.ceil(blocks / 8) ? bytesInBitmap(Bitset.fromBytes(flags, blocks), size) : 0
}

/** Saves a file download's progress, so that a later attempt can resume it. */
export interface Checkpoints {
  manifest(): Promise<Manifest | undefined>
  saveManifest(manifest: Manifest): Promise<void>
  saveBitmap(flags: Uint8Array): Promise<void>
}

export function checkpointsOf(record: DownloadRecord, store: DownloadStore): Checkpoints {
  return {
    manifest: () => loadSavedManifest(store, record, buildManifest),
    async saveManifest({ blocks, digests }) {
      await store.save(record)
      if (blocks > 1) await store.saveData(record.id, 'hashes', digests)
    },
    saveBitmap: flags => store.saveData(record.id, 'have', flags)
  }
}

/** Loads the manifest that an earlier run saved, and verifies it against the cid. */
export async function loadSavedManifest(
  store: Pick<DownloadStore, 'loadData'>,
  { id, cid, size }: { id: string; cid: string; size: number | null },
  build: (digests: Uint8Array, size: number) => Manifest
): Promise<Manifest | undefined> {
  if (size === null) return undefined

  try {
    const digests = await store.loadData(id, 'hashes')
    const manifest = digests === undefined ? undefined : build(digests, size)
    return manifest?.root === cid ? manifest : undefined
  } catch {
    // The saved manifest is corrupt or unreadable, so it is fetched again.
    return undefined
  }
}
