/**
 * Reads held files in place, block by block, for as long as they are unchanged.
 */

import type { BigIntStats } from 'node:fs'
import { basename } from 'node:path'
import {
  blockCount,
  blockLength,
  ContentError,
  cidText,
  innerNodesInSteps,
  parseCid,
  sha256
} from '../../../content/index.ts'
import { NodeError } from '../../../node/api/errors.ts'
import type { FileFacts, FileReader, HeldFile, OnStale } from '../../../node/holdings/ports.ts'
import { runInSlices } from '../../../node/timing/run-in-slices.ts'
import type { ServedFile } from '../../../swarm/ports.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import { isHungDisk } from '../../os/disk-gate.ts'
import { stat } from '../../os/user-fs.ts'
import { isMissing, meaning } from '../common/disk-error.ts'
import type { OpenFiles } from '../common/open-files.ts'
import { traitsOf } from '../download/file-traits.ts'
import { isUnchanged } from './file-facts.ts'
import { HandleCache } from './handle-cache.ts'

/** How long it may go unnoticed that a path names another file. The open file itself is checked with every block. */
const PATH_CHECK_MS = 1_000

/** Block digests of a file in its state, packed. Requested only for files of more than one block. */
type Digests = (file: FileFacts) => Promise<Uint8Array> | Uint8Array | undefined

export class DiskReader implements FileReader, OpenFiles {
  readonly locate?: NonNullable<FileReader['locate']>
  readonly #digests: Digests
  readonly #handles = new HandleCache()

  constructor(digests: Digests, locate?: FileReader['locate']) {
    if (locate !== undefined) this.locate = locate
    this.#digests = digests
  }

  async open(held: HeldFile, onStale?: OnStale): Promise<ServedFile | undefined> {
    const stats = await this.#statsOf(held.file)
    if (stats === 'unknown') return undefined
    if (stats !== undefined) return { ...this.#serve(held, onStale), ...traitsOf(stats), ...held.traits }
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

  /** Undefined when it is not there, or not as it was. */
  async #statsOf(file: FileFacts): Promise<BigIntStats | 'unknown' | undefined> {
    try {
      const stats = await stat(file.absolute, { bigint: true })
      return isUnchanged(file, stats) ? stats : undefined
    } catch (error) {
      // Gone, or not readable: the asker is told the same.
      return isHungDisk(error) ? 'unknown' : undefined
    }
  }

  #serve(held: HeldFile, onStale?: OnStale): ServedFile {
    const { cid: root, file } = held
    const name = basename(file.absolute).normalize('NFC')
    let checkedAt = performance.now()
    const checkPath = async (): Promise<void> => {
      if (performance.now() - checkedAt < PATH_CHECK_MS) return
      this.#check(file, name, await stat(file.absolute, { bigint: true }))
      checkedAt = performance.now()
    }
    const read = async (block: number, into?: Uint8Array): Promise<Uint8Array> => {
      try {
        await checkPath()
        return await this.#read(file, name, block, into)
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

  async #digestsOf({ digests, file }: HeldFile): Promise<Uint8Array | undefined> {
    return digests ?? file.written?.digests ?? (await this.#digests(file))
  }

  async #innerNodes(held: HeldFile, name: string): Promise<Uint8Array[]> {
    const { cid: root, file } = held
    if (file.size <= BLOCK_BYTES) return []
    const digests = await this.#digestsOf(held)
    const nodes = digests == null ? [] : await runInSlices(innerNodesInSteps(digests, file.size))
    // Digests of another state of the file are as good as none.
    const top = nodes[0]
    if (top == null || cidText('dag-pb', sha256(top)) !== root)
      throw new ContentError({ code: 'changed', name })
    return nodes
  }

  async #read(file: FileFacts, name: string, block: number, into?: Uint8Array): Promise<Uint8Array> {
    const length = blockLength(file, block)
    return await this.#handles.use(file.absolute, async handle => {
      const bytes = into ?? Buffer.allocUnsafeSlow(length)
      let read = 0
      while (read < length) {
        const { bytesRead } = await handle.read(bytes, read, length - read, block * BLOCK_BYTES + read)
        if (bytesRead === 0) throw new ContentError({ code: 'changed', name })
        read += bytesRead
      }
      // After reading, not before: what was written up to now is seen, too.
      this.#check(file, name, await handle.stat({ bigint: true }))
      return bytes.subarray(0, length)
    })
  }

  #check(file: FileFacts, name: string, stats: Parameters<typeof isUnchanged>[1]): void {
    if (isUnchanged(file, stats)) return
    this.#handles.drop(file.absolute)
    throw new ContentError({ code: 'changed', name })
  }
}

/** Names the file as peers know it, never its path. */
function readError(error: unknown, name: string): unknown {
  if (error instanceof ContentError || error instanceof RangeError) return error
  if (isMissing(error)) return new ContentError({ code: 'vanished', name }, { cause: error })
  const why = isHungDisk(error) ? 'its disk is not responding' : meaning(error)
  return new NodeError({ code: 'disk', message: `cannot read ${name}: ${why}` }, { cause: error })
}
