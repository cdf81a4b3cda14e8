/**
 * Reads the files that this node serves from their original location, block by block, for as long as they are
 * unchanged.
 */

import { basename } from 'node:path'
import {
  blockCount,
  blockLength,
  ContentError,
  cidText,
  encodeInnerNodesIncrementally,
  parseCid,
  sha256
} from '../../../content/index.ts'
import { NodeError } from '../../../node/api/errors.ts'
import type {
  FileMetadata,
  FileReader,
  LocalFile,
  StaleFileListener
} from '../../../node/network/local-content/ports.ts'
import { runInSlices } from '../../../node/timing/run-in-slices.ts'
import type { ServedFile } from '../../../swarm/ports.ts'
import type { FileAttributes } from '../../../wire/file-message.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import { isHungDiskError } from '../../os/disk-gate.ts'
import { diskGateOfRealPath } from '../../os/disks.ts'
import { lstat, stat } from '../../os/user-fs.ts'
import { describeDiskError, isMissing } from '../common/disk-error.ts'
import type { OpenFiles } from '../common/open-files.ts'
import { readRange } from '../common/read-range.ts'
import { attributesIfUnchanged, isUnchanged } from './file-metadata.ts'
import { HandleCache } from './handle-cache.ts'
import { batchedWorkerCall } from './read-thread.ts'
import type { SizedFile } from './read-worker.ts'

/**
 * Interval between checks that the path still names the same file. The open file itself is checked with every
 * block.
 */
const PATH_CHECK_MS = 1_000
/** Reads of files up to this size are batched, so that the read thread handles many in one message. */
const MAX_GROUPED_BYTES = 64 * 1024

const attributesInGroup = batchedWorkerCall('attributes', attributesOnDisk)
const smallFileInGroup = batchedWorkerCall('smallFile', smallFileOnDisk)

/**
 * Returns the concatenated block digests of the file version that `file` describes. Called only for files of
 * more than one block.
 */
type Digests = (file: FileMetadata) => Promise<Uint8Array> | Uint8Array | undefined

export class DiskReader implements FileReader, OpenFiles {
  readonly locate?: NonNullable<FileReader['locate']>
  readonly #digests: Digests
  readonly #handles = new HandleCache()
  readonly #readInGroup = batchedWorkerCall('content', (file: FileMetadata) => this.#read(file, 0))

  constructor(digests: Digests, locate?: FileReader['locate']) {
    if (locate !== undefined) this.locate = locate
    this.#digests = digests
  }

  async open(held: LocalFile, onStale?: StaleFileListener): Promise<ServedFile | undefined> {
    const attributes = await this.#attributesOf(held.file)
    if (attributes === 'unknown') return undefined
    if (attributes !== undefined)
      return Object.assign(this.#serve(held, onStale), attributes, held.attributes)
    onStale?.(held.file.absolute)
    return undefined
  }

  release(absolute: string): void {
    this.#handles.drop(absolute)
  }

  whileClosed<Result>(paths: readonly string[], work: () => Promise<Result>): Promise<Result> {
    return this.#handles.whileClosed(paths, work)
  }

  /** Closes all open files. */
  async stop(): Promise<void> {
    await this.#handles.close()
  }

  /**
   * Returns the file's attributes: undefined if the file is missing or has changed, and `unknown` if its disk
   * is not responding.
   */
  async #attributesOf(file: FileMetadata): Promise<FileAttributes | 'unknown' | undefined> {
    try {
      return await currentAttributes(file)
    } catch (error) {
      // A deleted file and an unreadable one look the same to the requester.
      return isHungDiskError(error) ? 'unknown' : undefined
    }
  }

  #serve(held: LocalFile, onStale?: StaleFileListener): ServedFile {
    const { cid: root, file } = held
    const name = basename(file.absolute).normalize('NFC')
    let checkedAt = performance.now()
    const changedError = (): ContentError => {
      this.#handles.drop(file.absolute)
      return new ContentError({ code: 'changed', name })
    }
    const checkPath = async (): Promise<void> => {
      if (performance.now() - checkedAt < PATH_CHECK_MS) return
      if ((await currentAttributes(file)) === undefined) throw changedError()
      checkedAt = performance.now()
    }
    const read = async (block: number, into?: Uint8Array): Promise<Uint8Array> => {
      try {
        await checkPath()
        const bytes = await (block === 0 && isGrouped(file)
          ? this.#readInGroup(file)
          : this.#read(file, block, into))
        if (bytes === undefined) throw changedError()
        return bytes
      } catch (error) {
        const failure = readError(error, name)
        if (failure instanceof ContentError) onStale?.(file.absolute)
        throw failure
      }
    }
    return {
      root,
      name,
      size: file.size,
      blocks: blockCount(file.size),
      has: block => block >= 0 && block < blockCount(file.size),
      innerNodes: () => this.#innerNodes(held, name),
      read,
      verify: async block => {
        const digests = file.size <= BLOCK_BYTES ? parseCid(root).digest : await this.#digestsOf(held)
        const expected = digests?.subarray(block * HASH_BYTES, (block + 1) * HASH_BYTES)
        if (expected !== undefined && Buffer.compare(sha256(await read(block)), expected) !== 0)
          onStale?.(file.absolute, 'content')
      }
    }
  }

  async #digestsOf({ digests, file }: LocalFile): Promise<Uint8Array | undefined> {
    return digests ?? file.written?.digests ?? (await this.#digests(file))
  }

  async #innerNodes(held: LocalFile, name: string): Promise<Uint8Array[]> {
    const { cid: root, file } = held
    if (file.size <= BLOCK_BYTES) return []
    const digests = await this.#digestsOf(held)
    const nodes = digests == null ? [] : await runInSlices(encodeInnerNodesIncrementally(digests, file.size))
    // Digests of another version of the file do not match the cid, and are treated as missing.
    const top = nodes[0]
    if (top == null || cidText('dag-pb', sha256(top)) !== root)
      throw new ContentError({ code: 'changed', name })
    return nodes
  }

  /** Reads one block. Returns undefined if the file has changed. */
  async #read(file: FileMetadata, block: number, into?: Uint8Array): Promise<Uint8Array | undefined> {
    const length = blockLength(file, block)
    return await this.#handles.use(file.absolute, async handle => {
      const bytes = into ?? Buffer.allocUnsafeSlow(length)
      let read = 0
      while (read < length) {
        const { bytesRead } = await handle.read(bytes, read, length - read, block * BLOCK_BYTES + read)
        if (bytesRead === 0) return undefined
        read += bytesRead
      }
      // Check after reading, not before, so that a write during the read is detected too.
      return isUnchanged(file, await handle.stat({ bigint: true })) ? bytes.subarray(0, length) : undefined
    })
  }
}

/** Reads a whole file, without verifying it. Returns undefined unless it is a regular file of that size. */
export function readSmallFile(file: SizedFile): Promise<Uint8Array | undefined> {
  return isGrouped(file) ? smallFileInGroup(file) : smallFileOnDisk(file)
}

async function smallFileOnDisk({ absolute, size }: SizedFile): Promise<Uint8Array | undefined> {
  const stats = await lstat(absolute)
  return stats.isFile() && stats.size === size ? await readRange(absolute, 0, size) : undefined
}

function isGrouped({ size, absolute }: SizedFile): boolean {
  return size <= MAX_GROUPED_BYTES && diskGateOfRealPath(absolute) === undefined
}

function currentAttributes(file: FileMetadata): Promise<FileAttributes | undefined> {
  return isGrouped(file) ? attributesInGroup(file) : attributesOnDisk(file)
}

async function attributesOnDisk(file: FileMetadata): Promise<FileAttributes | undefined> {
  return attributesIfUnchanged(file, await stat(file.absolute, { bigint: true }))
}

/** Converts a read error to one that contains only the file's name, which peers know, and never its path. */
function readError(error: unknown, name: string): unknown {
  if (error instanceof ContentError || error instanceof RangeError) return error
  if (isMissing(error)) return new ContentError({ code: 'vanished', name }, { cause: error })
  const why = isHungDiskError(error) ? 'its disk is not responding' : describeDiskError(error)
  return new NodeError({ code: 'disk', message: `cannot read ${name}: ${why}` }, { cause: error })
}
