/**
 * The one check of whether a placed file is still what was written.
 */
import type { Clock } from '../../../base/ports.ts'
import { blockCount, buildManifest, type Manifest, parseCid } from '../../../content/index.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import { NodeError } from '../../api/errors.ts'
import type { WrittenContent } from '../../placed/placed-index.ts'
import type { ExpectedFile, PartFiles, TargetStats } from '../download-ports.ts'

/** A file modified this recently could be written again without a new date, ms: with dates in whole seconds (FAT), and otherwise. */
const RACY_MS = { coarse: 2_000, fine: 20 }

export interface DiskPorts {
  files: Pick<PartFiles, 'lstat' | 'manifestOf'>
  clock: Clock
}

export interface InspectedFile {
  facts: TargetStats
  /** Undefined when its size shows that it is none of the expected contents. */
  content: WrittenContent | undefined
}

/** `other`: a folder, a symlink or a device. */
export type InspectedPath = InspectedFile | 'other' | undefined

export interface ExpectedContent {
  written?: WrittenContent | null | undefined
  /** Of another content that it may have. */
  size?: number | undefined
  /** Hash it whatever its size. */
  isAny?: boolean
}

/** Hashes a file only if its stamp has changed, and its size fits. @throws NodeError `disk`, or the reason of `signal` */
export async function inspectPath(
  path: string,
  { written, size, isAny }: ExpectedContent,
  { files, clock }: DiskPorts,
  signal: AbortSignal
): Promise<InspectedPath> {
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
  return { facts, content: manifest && writtenContentOf(manifest, facts, now) }
}

/** Whether `found` is the file that was written. */
export function isIntact(
  found: InspectedPath,
  written: WrittenContent | null
): found is InspectedFile & { content: WrittenContent } {
  return written !== null && cidOf(found) === written.cid
}

export function cidOf(found: InspectedPath): string | undefined {
  return found === 'other' ? undefined : found?.content?.cid
}

/** Whether a file can be the one that was written at `placedAt`, by its size and date alone. */
export function isUntouchedSince(facts: TargetStats | undefined, size: number, placedAt: number): boolean {
  return facts?.kind === 'file' && facts.size === size && facts.mtimeMs < placedAt + 1
}

/** @param now - from before `facts` were read */
export function writtenContentOf(
  { root, size, blocks, digests }: Manifest,
  facts: TargetStats | undefined,
  now: number
): WrittenContent {
  const racyMs = (facts?.mtimeMs ?? 0) % 1_000 === 0 ? RACY_MS.coarse : RACY_MS.fine
  const stamp = facts !== undefined && Math.abs(facts.mtimeMs - now) > racyMs ? facts.stamp : null
  return { cid: root, size, stamp, digests: blocks > 1 ? digests : null }
}

/** @param written - as `inspectPath` returns it */
export function manifestOf({ cid, size, digests }: WrittenContent): Manifest {
  return buildManifest(digests ?? parseCid(cid).digest, size)
}

export function expectedContentOf({ facts: { stamp, size }, content }: InspectedFile): ExpectedFile {
  // A copy: a view would take all of its buffer along to the worker.
  return { stamp, size, digests: content && new Uint8Array(content.digests ?? parseCid(content.cid).digest) }
}

function isComplete({ cid, size, digests }: WrittenContent): boolean {
  const blocks = blockCount(size)
  return cid !== '' && (blocks === 1 || digests?.length === blocks * HASH_BYTES)
}
