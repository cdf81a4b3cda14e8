/**
 * Worker thread of downloads: verifies blocks and writes them, and gives complete files their names.
 *
 * Files are synced while the next blocks are hashed. All other calls are synchronous: nothing else runs here, and
 * they take a third of the processor time of those that wait for one another.
 */

import { hash } from 'node:crypto'
import {
  closeSync,
  fchmodSync,
  fstatSync,
  fsync,
  fsyncSync,
  ftruncateSync,
  futimesSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  statfsSync,
  unlinkSync,
  writeSync
} from 'node:fs'
import { dirname } from 'node:path'
import type { NodeFault } from '../../../node/api/errors.ts'
import type { PlacePolicy, PlaceResult } from '../../../node/download/download-ports.ts'
import type { FileTraits } from '../../../wire/file-message.ts'
import { retryWhileOpen } from '../../os/rename.ts'
import { serveRequests } from '../../os/request-thread.ts'
import { diskError, isMissing } from '../common/disk-error.ts'
import { applyKey } from './apply-key.ts'
import { applyChange, type ChangeFunctions, replace } from './change-file.ts'
import { HEAD_BYTES, PRIVATE_FILE_MODE, traitsToSet } from './file-traits.ts'
import { freeSpaceFault } from './free-space-check.ts'
import { OriginMarks } from './origin-marks.ts'
import { placeFile } from './place-file.ts'
import { stampAfterRename, statsAt, targetStats } from './stamp.ts'

/** A block that came. It is written when its sha2-256 is `digest`. */
export interface BlockToWrite {
  fd: number
  path: string
  position: number
  /** This thread's from now on. */
  bytes: Uint8Array<ArrayBuffer>
  digest: Uint8Array
  /** Decrypts the block once it is verified. */
  key?: Uint8Array | undefined
}

export interface FileToPlace {
  /** Where it lies until it is whole. */
  part: string
  target: string
  onExists: PlacePolicy
  traits?: FileTraits | undefined
  /** All of the file: what lies in `part` is the rest of an earlier run. Undefined: `part` has it, and it stays there when this fails. */
  bytes?: Uint8Array | undefined
  /** Bytes of the file. */
  size: number
  isOnNetwork?: boolean
}

export interface FileChange {
  change: keyof ChangeFunctions
  args: [path: string, ...unknown[]]
}

export type WriteRequest = BlockToWrite | FileToPlace[] | FileChange | { lstat: string[] }
export interface FaultResponse {
  fault: NodeFault
}
export type PlaceResponse = PlaceResult | FaultResponse
export interface BatchResponse {
  answers: PlaceResponse[]
  /** Reasons why files were not marked as downloaded. */
  unmarked: string[]
}
/** Of a block: whether it is right. */
export type WriteResponse = boolean | StepResult<unknown> | BatchResponse

const marks = new OriginMarks()

serveRequests(async (request: WriteRequest): Promise<WriteResponse> => {
  if (Array.isArray(request)) return await placeAll(request)
  if ('lstat' in request) return lstatAll(request.lstat)
  return 'change' in request ? await changeFile(request) : writeBlock(request)
})

function lstatAll(paths: string[]): StepResult<unknown> {
  try {
    return { value: paths.map(statsAt).map(stats => stats && targetStats(stats)) }
  } catch (error) {
    return { fault: diskError(error, 'read', (error as NodeJS.ErrnoException).path ?? '').fault }
  }
}

async function changeFile({ change, args }: FileChange): Promise<StepResult<unknown>> {
  try {
    return { value: await applyChange(change, args) }
  } catch (error) {
    return { fault: diskError(error, change, args[0]).fault }
  }
}

function writeBlock({ fd, path, position, bytes, digest, key }: BlockToWrite): boolean | FaultResponse {
  try {
    if (!hash('sha256', bytes, 'buffer').equals(digest)) return false
    const plain = applyKey(bytes, position, key)
    for (let at = 0; at < plain.length; ) at += writeSync(fd, plain, at, plain.length - at, position + at)
    return true
  } catch (error) {
    return { fault: diskError(error, 'write', path).fault }
  } finally {
    // Now, and not when V8 comes to it: with a MiB for each block that would be late.
    bytes.buffer.transfer(0)
  }
}

/** All are written before the first one is synced: then the file system does it together. */
async function placeAll(files: readonly FileToPlace[]): Promise<BatchResponse> {
  const fault = noRoomFor(files)
  if (fault !== undefined) return { answers: files.map(() => ({ fault })), unmarked: [] }
  const written = files.map(file => attempt(file, () => prepare(file)))
  // They share one buffer. See `writeBlock`.
  ;(files[0]?.bytes?.buffer as ArrayBuffer | undefined)?.transfer(0)
  // A mark can change the modification time, so it comes before the traits.
  const unmarked = marks.mark(files.filter((_, i) => 'value' in written[i]!).map(({ part }) => part))
  for (const [i, step] of written.entries())
    if ('value' in step) setTraits(step.value, files[i]!.traits ?? {})
  const failures = await Promise.all(
    written.map((step, i) => ('fault' in step ? undefined : sync(step.value, files[i]!)))
  )
  // Together, so that the waits for files that are open elsewhere overlap.
  const answers = await Promise.all(files.map((file, i) => place(file, written[i]!, failures[i])))
  return { answers, unmarked }
}

async function place(
  file: FileToPlace,
  written: StepResult<number>,
  failure: Error | undefined
): Promise<PlaceResponse> {
  if ('fault' in written) return written
  if (failure !== undefined) return failed(file, failure)
  return await giveName(file).catch(error => failed(file, error))
}

async function giveName({ part, target, onExists }: FileToPlace): Promise<PlaceResult> {
  if (typeof onExists === 'string') return await placeFile(part, target, onExists)
  const { replaces } = onExists
  const before = lstatSync(part)
  const stamped = (path: string): PlaceResult => ({
    path,
    placed: true,
    stamp: stampAfterRename(path, before)
  })
  const replaceOld = (): PlaceResult | undefined => {
    const path = replaces && replace(part, target, replaces)
    return path === undefined ? undefined : stamped(path)
  }
  return (await retryWhileOpen(replaceOld)) ?? stamped((await placeFile(part, target, 'rename')).path)
}

function noRoomFor(files: readonly FileToPlace[]): NodeFault | undefined {
  const bytes = files.reduce((sum, file) => sum + (file.bytes?.length ?? 0), 0)
  const folder = dirname((files[0] as FileToPlace).target)
  try {
    return bytes === 0 ? undefined : freeSpaceFault(folder, bytes, statfsSync(folder))
  } catch {
    // A folder that is not there yet: it will be in one that was asked.
    return undefined
  }
}

export type StepResult<T> = { value: T } | FaultResponse

/** One that fails keeps none of the others from its place. */
function attempt<T>(file: FileToPlace, work: () => T): StepResult<T> {
  try {
    return { value: work() }
  } catch (error) {
    return failed(file, error)
  }
}

function failed({ part, target, bytes }: FileToPlace, error: unknown): FaultResponse {
  try {
    if (bytes !== undefined) unlinkSync(part)
  } catch {
    // It was not made, or the disk takes no more calls: what it said first is what counts.
  }
  return { fault: diskError(error, 'write', target).fault }
}

function prepare({ part, bytes, size, traits = {} }: FileToPlace): number {
  const fd =
    bytes === undefined ? openSync(part, 'r+') : create(part, traits.private ? PRIVATE_FILE_MODE : undefined)
  try {
    for (let at = 0; bytes !== undefined && at < size; ) at += writeSync(fd, bytes, at, size - at, at)
    // An earlier run may have left more behind it.
    if (bytes === undefined && fstatSync(fd).size !== size) ftruncateSync(fd, size)
    return fd
  } catch (error) {
    closeSync(fd)
    throw error
  }
}

/** A disk without dates or rights keeps its own: the content is what was asked for. */
function setTraits(fd: number, traits: FileTraits): void {
  if (traits.modified === undefined && traits.executable === undefined && !traits.private) return
  try {
    const head = Buffer.alloc(HEAD_BYTES)
    if (traits.executable) readSync(fd, head, 0, HEAD_BYTES, 0)
    const before = traits.executable || traits.private ? fstatSync(fd).mode : 0
    const { mode, date } = traitsToSet(traits, head, { mode: before, now: Date.now() })
    if (mode !== undefined) fchmodSync(fd, mode)
    if (date !== undefined) futimesSync(fd, date, date)
  } catch {}
}

function create(part: string, mode?: number): number {
  try {
    return openSync(part, 'w+', mode)
  } catch (error) {
    if (!isMissing(error)) throw error
    mkdirSync(dirname(part), { recursive: true })
    return openSync(part, 'w+', mode)
  }
}

/** Also closes the file. Resolves with what went wrong. */
function sync(fd: number, { isOnNetwork }: FileToPlace): Promise<Error | undefined> {
  const flush = isOnNetwork ? fsyncInThread : fsync
  return new Promise(resolve => {
    flush(fd, error => {
      try {
        closeSync(fd)
        resolve(error ?? undefined)
      } catch (closing) {
        resolve(error ?? (closing as Error))
      }
    })
  })
}

/** Workers share libuv's pool with the main thread, and a hung disk would fill it. */
function fsyncInThread(fd: number, done: (error: Error | null) => void): void {
  try {
    fsyncSync(fd)
    done(null)
  } catch (error) {
    done(error as Error)
  }
}
