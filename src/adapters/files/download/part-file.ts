/**
 * A download's file on disk: a `.part` beside the place where it will be, filled by position, and given its name
 * only when it is complete.
 */

import { hash } from 'node:crypto'
import { basename, dirname, join } from 'node:path'
import { safeName } from '../../../content/safe-name.ts'
import { NodeError } from '../../../node/api/errors.ts'
import type { PlacePolicy, PlaceResult, StrayParts } from '../../../node/download/download-ports.ts'
import type { FileTraits } from '../../../wire/file-message.ts'
import { BLOCK_BYTES, MAX_NAME_BYTES } from '../../../wire/limits.ts'
import type { DiskGate } from '../../os/disk-gate.ts'
import { gateOf } from '../../os/disks.ts'
import { type FileHandle, open, readdir, statfs, unlink } from '../../os/user-fs.ts'
import { diskError, errorCode, isMissing } from '../common/disk-error.ts'
import { makeFolder } from '../common/sync-folder.ts'
import { applyKey } from './apply-key.ts'
import { ignoreUnsupportedChmod, PRIVATE_FILE_MODE } from './file-traits.ts'
import { freeSpaceFault } from './free-space-check.ts'
import type { WriteThread } from './write-thread.ts'

/** Of a download's id in the name of its part file: enough to tell two downloads of one name apart, and whose it is. */
const ID_IN_NAME = /^([0-9a-f]{8})[0-9a-f]*(_[0-9A-Za-z]+)?/
/** So much is written before it is synced, while the rest still comes: at the end little is left to wait for, bytes. */
const SYNC_BYTES = 32 * 1024 * 1024
/** Names that nothing else gives. Those of version 0.1.0 do not say whose they are. */
const PART_NAME = /\.[0-9a-f]{8}_([0-9A-Za-z]+)\.part$/

export interface PartFileOptions {
  /** Absolute path of the finished file. Its folder is made when it is missing. */
  target: string
  /** Id of the download. */
  id: string
  /** Bytes of the finished file, when known: the disk must have room for them. */
  size?: number
  /** Blocks are encrypted with this key, and the file holds their plaintext. */
  key?: Uint8Array | undefined
}

/** Where the unfinished download `id` lies. */
export function partPath(target: string, id: string): string {
  const suffix = suffixOf(id)
  const name = basename(target)
  // Two long names may differ only in the part that is cut off.
  const tag = Buffer.byteLength(name + suffix) > MAX_NAME_BYTES ? `.${hash('sha256', name).slice(0, 32)}` : ''
  return join(dirname(target), safeName(name, MAX_NAME_BYTES - tag.length - suffix.length) + tag + suffix)
}

function suffixOf(id: string): string {
  const [, number = id.slice(0, 8), owner = ''] = ID_IN_NAME.exec(id) ?? []
  return `.${number}${owner}.part`
}

/**
 * Opens the part file of a download, or makes an empty one.
 *
 * @throws NodeError `disk` when it cannot be written, or when there is too little room
 */
export async function openPartFile(options: PartFileOptions, thread: WriteThread): Promise<DiskPartFile> {
  const path = partPath(options.target, options.id)
  try {
    const handle = await openOrCreate(path)
    try {
      if (options.size != null) await checkRoom(handle, path, options.size)
    } catch (error) {
      await handle.close()
      throw error
    }
    return new DiskPartFile(path, options, handle, thread, await gateOf(path, false))
  } catch (error) {
    throw diskError(error, 'write', path)
  }
}

export class DiskPartFile {
  readonly path: string
  readonly #target: string
  readonly #key: Uint8Array | undefined
  readonly #handle: FileHandle
  readonly #thread: WriteThread
  readonly #gate: DiskGate | undefined
  #unsyncedBytes = 0
  /** Rejects from the first one on that fails: the system tells of lost bytes only once. */
  #syncing: Promise<void> = Promise.resolve()
  #closed = false

  /** Use `openPartFile`. */
  constructor(
    path: string,
    { target, key }: PartFileOptions,
    handle: FileHandle,
    thread: WriteThread,
    gate?: DiskGate
  ) {
    this.#gate = gate
    this.path = path
    this.#target = target
    this.#key = key
    this.#handle = handle
    this.#thread = thread
  }

  /**
   * Writes leaf `block` when its sha2-256 is `digest`. Takes over the memory of `bytes`.
   *
   * @returns whether it is right
   * @throws NodeError `disk`
   */
  async write(block: number, bytes: Uint8Array<ArrayBuffer>, digest: Uint8Array): Promise<boolean> {
    const { length } = bytes
    const { fd } = this.#handle
    const position = block * BLOCK_BYTES
    const isRight = await this.#thread.write(
      { fd, path: this.path, position, bytes, digest, key: this.#key },
      this.#gate
    )
    this.#unsyncedBytes += length
    if (this.#unsyncedBytes >= SYNC_BYTES) {
      this.#unsyncedBytes = 0
      this.#syncing = this.#syncing.then(() => this.#handle.datasync())
      this.#syncing.catch(() => undefined)
    }
    return isRight
  }

  async makePrivate(): Promise<void> {
    await ignoreUnsupportedChmod(this.#handle.chmod(PRIVATE_FILE_MODE)).catch(error => {
      throw diskError(error, 'write', this.path)
    })
  }

  /** What lies at the place of leaf `block`: its bytes, if they were written; fewer at the end of the file. */
  async read(block: number): Promise<Uint8Array> {
    const bytes = Buffer.allocUnsafeSlow(BLOCK_BYTES)
    let length = 0
    try {
      while (length < BLOCK_BYTES) {
        const position = block * BLOCK_BYTES + length
        const { bytesRead } = await this.#handle.read(bytes, length, BLOCK_BYTES - length, position)
        if (bytesRead === 0) break
        length += bytesRead
      }
    } catch (error) {
      throw diskError(error, 'read', this.path)
    }
    return applyKey(bytes.subarray(0, length), block * BLOCK_BYTES, this.#key)
  }

  /**
   * Gives the complete file its name. The caller syncs the folder.
   *
   * @param size - bytes of the file; what an earlier attempt left behind them is cut off
   * @param traits - as its sources told them
   * @returns where it is now. `placed` is false when something was there and `onExists` is `skip`
   * @throws NodeError `conflict` when something is there and `onExists` is `fail`; the part file stays
   */
  async finish(size: number, onExists: PlacePolicy, traits: FileTraits = {}): Promise<PlaceResult> {
    try {
      await this.#syncing
      await this.close()
      const file = { part: this.path, target: this.#target, onExists, traits, size }
      const [placed] = await this.#thread.place([file])
      if (placed === undefined || placed instanceof NodeError) throw placed
      return placed
    } catch (error) {
      throw diskError(error, 'write', this.#target)
    }
  }

  /** Safe to call twice. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    await this.#handle.close()
  }
}

/** Deletes a part file that may be gone already. */
export async function deletePart(path: string): Promise<void> {
  try {
    await unlink(path)
  } catch (error) {
    if (!isMissing(error)) throw diskError(error, 'delete', path)
  }
}

/** Deletes those of download `id` in a folder and below it; the folder may be gone already. */
export async function deletePartsIn(folder: string, id: string): Promise<void> {
  try {
    for (const found of await readdir(folder, { recursive: true, withFileTypes: true })) {
      if (found.isFile() && found.name.endsWith(suffixOf(id)))
        await deletePart(join(found.parentPath, found.name))
    }
  } catch (error) {
    if (!isMissing(error)) throw diskError(error, 'delete', folder)
  }
}

/**
 * Deletes those in a folder that no download knows. What is another node's, or somebody's own `x.part`, stays. Never rejects.
 *
 * @param options.ids - of the downloads that have one, asked for when a part is found
 */
export async function deleteStrayParts({ folder, self, ids }: StrayParts): Promise<void> {
  for (const found of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    if (!found.isFile() || !isOwnPart(found.name, self)) continue
    if (ids().some(id => found.name.endsWith(suffixOf(id)))) continue
    // One that cannot be deleted harms nobody; the next start tries again.
    await deletePart(join(folder, found.name)).catch(() => undefined)
  }
}

export function isOwnPart(name: string, self: string): boolean {
  const owner = PART_NAME.exec(name)?.[1]
  return owner !== undefined && self.endsWith(owner)
}

/** Most are new, and some of these the first in their folder. */
async function openOrCreate(path: string): Promise<FileHandle> {
  const create = (): Promise<FileHandle> => open(path, 'wx+')
  try {
    return await create()
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return await open(path, 'r+')
    if (!isMissing(error)) throw error
    await makeFolder(dirname(path))
    return await create()
  }
}

async function checkRoom(handle: FileHandle, path: string, size: number): Promise<void> {
  const folder = dirname(path)
  const [free, { blocks }] = await Promise.all([statfs(folder), handle.stat()])
  // stat counts in units of 512 bytes whatever the file system does, and holes take none.
  const fault = freeSpaceFault(folder, size - (blocks ?? 0) * 512, free)
  if (fault !== undefined) throw new NodeError(fault)
}
