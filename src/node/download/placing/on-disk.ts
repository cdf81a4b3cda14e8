/**
 * The one check of whether a placed file is still what was written.
 */
import type { Clock } from '../../../base/ports.ts'
import { blockCount, buildManifest, type Manifest, parseCid } from '../../../content/index.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import { NodeError } from '../../api/errors.ts'
import type { Written } from '../../placed/placed-index.ts'
import type { ExpectedFile, PartFiles, TargetFacts } from '../download-ports.ts'

/** A file modified this recently could be written again without a new date, ms: with dates in whole seconds (FAT), and otherwise. */
const RACY_MS = { coarse: 2_000, fine: 20 }

export interface DiskPorts {
  files: Pick<PartFiles, 'lstat' | 'manifestOf'>
  clock: Clock
}

export interface FoundFile {
  facts: TargetFacts
  /** Undefined when its size shows that it is none of the expected contents. */
  content: Written | undefined
}

/** `other`: a folder, a symlink or a device. */
export type Found = FoundFile | 'other' | undefined

export interface Expected {
  written?: Written | null | undefined
  /** Of another content that it may have. */
  size?: number | undefined
  /** Hash it whatever its size. */
  isAny?: boolean
}

/** Hashes a file only if its stamp has changed, and its size fits. @throws NodeError `disk`, or the reason of `signal` */
export async function lookAt(
  path: string,
  { written, size, isAny }: Expected,
  { files, clock }: DiskPorts,
  signal: AbortSignal
): Promise<Found> {
  const now = clock.now()
  const facts = await files.lstat(path)
  if (facts?.kind !== 'file') return facts && 'other'
  const isStamped = written?.stamp === facts.stamp
  if (written && isStamped && isComplete(written)) return { facts, content: written }
  // The size of a single block is only hearsay until it has arrived.
  const fits = size !== undefined && (size === facts.size || Math.max(size, facts.size) <= BLOCK_BYTES)
  const unreadable = (cause: Error): never => {
    signal.throwIfAborted()
    if (cause instanceof NodeError) throw cause
    throw new NodeError({ code: 'disk', message: `cannot read ${path} (${cause.message})` }, { cause })
  }
  const manifest =
    isAny || fits || written?.size === facts.size
      ? await files.manifestOf(path, facts.size, signal).catch(unreadable)
      : undefined
  if (written && isStamped && manifest && written.cid === '') written.cid = manifest.root
  return { facts, content: manifest && writtenOf(manifest, facts, now) }
}

/** Whether `found` is the file that was written. */
export function isIntact(found: Found, written: Written | null): found is FoundFile & { content: Written } {
  return written !== null && cidOf(found) === written.cid
}

export function cidOf(found: Found): string | undefined {
  return found === 'other' ? undefined : found?.content?.cid
}

/** Whether a file can be the one that was written at `placedAt`, by its size and date alone. */
export function isUntouchedSince(facts: TargetFacts | undefined, size: number, placedAt: number): boolean {
  return facts?.kind === 'file' && facts.size === size && facts.mtimeMs < placedAt + 1
}

/** @param now - from before `facts` were read */
export function writtenOf(
  { root, size, blocks, digests }: Manifest,
  facts: TargetFacts | undefined,
  now: number
): Written {
  const racyMs = (facts?.mtimeMs ?? 0) % 1_000 === 0 ? RACY_MS.coarse : RACY_MS.fine
  const stamp = facts !== undefined && Math.abs(facts.mtimeMs - now) > racyMs ? facts.stamp : null
  return { cid: root, size, stamp, digests: blocks > 1 ? digests : null }
}

/** @param written - as `lookAt` returns it */
export function manifestOf({ cid, size, digests }: Written): Manifest {
  return buildManifest(digests ?? parseCid(cid).digest, size)
}

export function expectedOf({ facts: { stamp, size }, content }: FoundFile): ExpectedFile {
  // A copy: a view would take all of its buffer along to the worker.
  return { stamp, size, digests: content && new Uint8Array(content.digests ?? parseCid(content.cid).digest) }
}

function isComplete({ cid, size, digests }: Written): boolean {
  const blocks = blockCount(size)
  return cid !== '' && (blocks === 1 || digests?.length === blocks * HASH_BYTES)
}
