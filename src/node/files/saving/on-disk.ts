/**
 * Checks whether a downloaded file is unchanged since it was written. All such checks use this module.
 */
import type { Clock } from '../../../base/ports.ts'
import { blockCount, buildManifest, type Manifest, parseCid } from '../../../content/index.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import { NodeError } from '../../api/errors.ts'
import type { WrittenContent } from '../downloaded-files/downloaded-file-index.ts'
import type { ExpectedFileState, PartFiles, TargetStats } from './ports.ts'

/**
 * A file modified this recently could be written again without its mtime changing, in ms. `coarse` applies to
 * mtimes in whole seconds (FAT), `fine` to all others.
 */
const RACY_MS = { coarse: 2_000, fine: 20 }
/** A copy to another disk may round a file's date by this much. */
const DATE_TOLERANCE_MS = 2_000

export interface DiskPorts {
  files: Pick<PartFiles, 'lstat' | 'manifestOf'>
  clock: Clock
}

export interface InspectedFile {
  stats: TargetStats
  /** The file's content. Undefined if its size matches none of the expected contents. */
  content: WrittenContent | undefined
}

/** The result of `inspectPath`. `other` is a folder, a symlink or a device. */
export type InspectedPath = InspectedFile | 'other' | undefined

export interface ExpectedContent {
  written?: WrittenContent | null | undefined
  /** A further expected size, besides the size of the content that was written. */
  size?: number | undefined
  /** Whether to hash the file regardless of its size. */
  hashesAnySize?: boolean
}

/**
 * Inspects a path. A file is hashed only if its stamp does not prove it unchanged, and it has an expected
 * size or `hashesAnySize` is set.
 * @throws NodeError `disk`, or the reason of `signal`
 */
export async function inspectPath(
  path: string,
  { written, size, hashesAnySize }: ExpectedContent,
  { files, clock }: DiskPorts,
  signal: AbortSignal
): Promise<InspectedPath> {
  const now = clock.now()
  const stats = await files.lstat(path)
  if (stats?.kind !== 'file') return stats && 'other'
  if (written && isProvenBy(stats, written)) return { stats, content: written }
  // The listed size of a single-block file is unverified until the block has arrived.
  const sizeMatches = size !== undefined && (size === stats.size || Math.max(size, stats.size) <= BLOCK_BYTES)
  if (!hashesAnySize && !sizeMatches && written?.size !== stats.size) return { stats, content: undefined }
  const isDeleted = async (): Promise<boolean> => (await files.lstat(path)) === undefined
  const manifest = await files.manifestOf(path, stats.size, signal).catch(async (cause: Error) => {
    signal.throwIfAborted()
    if (await isDeleted()) return undefined
    if (cause instanceof NodeError) throw cause
    throw new NodeError({ code: 'disk', message: `cannot read ${path} (${cause.message})` }, { cause })
  })
  if (manifest === undefined && (await isDeleted())) return undefined
  if (written?.stamp === stats.stamp && manifest && written.cid === '') written.cid = manifest.root
  return { stats, content: manifest && writtenContentOf(manifest, stats, now) }
}

/** Whether `found` is the file that was written. */
export function isIntact(
  found: InspectedPath,
  written: WrittenContent | null
): found is InspectedFile & { content: WrittenContent } {
  return written !== null && cidOf(found) === written.cid
}

/** Whether a file's date differs from the recorded one. False if no stamp is recorded. */
export function hasOtherDate({ mtimeMs }: TargetStats, written: WrittenContent | null): boolean {
  return Math.abs(mtimeMs - Number(written?.stamp?.split(' ')[2])) > DATE_TOLERANCE_MS
}

export function cidOf(found: InspectedPath): string | undefined {
  return found === 'other' ? undefined : found?.content?.cid
}

/** Whether a file may be unchanged since it was written at `placedAt`, based only on its size and mtime. */
export function isUntouchedSince(stats: TargetStats | undefined, size: number, placedAt: number): boolean {
  return stats?.kind === 'file' && stats.size === size && stats.mtimeMs < placedAt + 1
}

/** @param now - a time taken before `stats` was read */
export function writtenContentOf(
  { root, size, blocks, digests }: Manifest,
  stats: TargetStats | undefined,
  now: number
): WrittenContent {
  const racyMs = (stats?.mtimeMs ?? 0) % 1_000 === 0 ? RACY_MS.coarse : RACY_MS.fine
  const stamp = stats !== undefined && Math.abs(stats.mtimeMs - now) > racyMs ? stats.stamp : null
  return { cid: root, size, stamp, digests: blocks > 1 ? digests : null }
}

/** Rebuilds the manifest of a file from the content that `inspectPath` returned for it. */
export function manifestOf({ cid, size, digests }: WrittenContent): Manifest {
  return buildManifest(digests ?? parseCid(cid).digest, size)
}

export function expectedContentOf({ stats: { stamp, size }, content }: InspectedFile): ExpectedFileState {
  // Copy the digests, because a view would send its entire buffer to the worker.
  return { stamp, size, digests: content && new Uint8Array(content.digests ?? parseCid(content.cid).digest) }
}

/** Whether a file's stamp proves that it has the recorded content, and that record describes all its blocks. */
export function isProvenBy(stats: TargetStats, { cid, size, stamp, digests }: WrittenContent): boolean {
  const blocks = blockCount(size)
  return stamp === stats.stamp && cid !== '' && (blocks === 1 || digests?.length === blocks * HASH_BYTES)
}
