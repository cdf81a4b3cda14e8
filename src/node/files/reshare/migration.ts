/**
 * Moves the per-reshare file lists of p2pnode versions up to 0.2.0 into the index of downloaded files.
 */
import { basename, dirname, join } from 'node:path'
import { type DownloadedFileRow, type LocalCopy, newRow } from '../downloaded-files/downloaded-file-index.ts'
import { hasChosenName, type PlacementStore } from '../placement/placements.ts'
import type { PartFiles } from '../saving/ports.ts'
import type { SavedShare, SharePorts } from '../share/share-ports.ts'

export interface MigrationPorts
  extends Pick<SharePorts, 'scanner' | 'index' | 'downloadedFiles' | 'onCacheError'> {
  files: Pick<PartFiles, 'lstat' | 'list' | 'checkMounted'>
  placementStore: Pick<PlacementStore, 'placements'>
}

/** @throws NodeError `disk` */
export function migrateReshare(share: SavedShare, ports: MigrationPorts): void {
  const { downloadedFiles, index: cache } = ports
  const { only, cids } = share
  if (cids?.length === 0) return
  const root = only ? share.path : dirname(share.path)
  const id = `${share.id} ${root}`
  const rows = (only ?? [basename(share.path)]).map((path, i): DownloadedFileRow => {
    // Version 0.1.0 did not store the downloaded cid. Use the last hashed cid instead, so that later edits
    // stay private.
    const cid = (cids === undefined ? cached(() => cache.lastCidAt(join(root, path)), ports) : cids[i]) ?? ''
    const written = { cid, size: 0, stamp: null, digests: null }
    return { ...newRow(path, path), wanted: written, written, origin: cid === 'changed' ? cid : 'public' }
  })
  if (downloadedFiles.localCopy(id) === undefined)
    downloadedFiles.create({ id, target: '', root, isFolder: true, share: { id: share.id, real: root } })
  downloadedFiles.write(id, { rows, isDurable: true })
  Object.assign(share, { cids: [], only: only && [] })
}

/**
 * Gives folder reshares their owners' names. Up to p2pnode 0.8.0, they had the name that the user gave the
 * directory.
 */
export function useOwnersNames(
  shares: readonly SavedShare[],
  { downloadedFiles, placementStore }: MigrationPorts
): void {
  const unnamed = new Map(shares.filter(({ called }) => called === undefined).map(each => [each.id, each]))
  if (unnamed.size === 0) return

  for (const placement of placementStore.placements()) {
    const { copy, path, name, kind, isGone } = placement
    const link =
      kind === 'file' || isGone || hasChosenName(placement)
        ? undefined
        : downloadedFiles.localCopy(copy)?.share
    const share = link && unnamed.get(link.id)
    if (share !== undefined && [path, link?.real].includes(share.path)) share.called = name.normalize()
  }
}

/**
 * Fills in the sizes and file stamps that the legacy file lists lacked. It uses the hash cache to avoid
 * reading the files.
 */
export async function backfillRows(
  copy: LocalCopy,
  ports: MigrationPorts,
  signal: AbortSignal
): Promise<void> {
  const { downloadedFiles, index: cache, scanner, files } = ports
  for (const row of copy.cid === undefined ? downloadedFiles.rows(copy.id) : []) {
    if (row.written?.stamp !== null || row.written.size > 0 || signal.aborted) continue
    const path = join(copy.root, row.path)
    const [stats, file] = [await files.lstat(path).catch(ports.onCacheError), await scanner.metadata(path)]
    if (!stats || file === undefined) continue
    const { cid } = row.written
    const digests = cached(() => (cache.cidOf(file) === cid ? cache.digests(file) : undefined), ports) ?? null
    const stamp = digests !== null || cid === '' ? stats.stamp : null
    downloadedFiles.write(copy.id, { rows: [{ ...row, written: { cid, size: file.size, stamp, digests } }] })
  }
}

function cached<T>(read: () => T, { onCacheError }: MigrationPorts): T | undefined {
  try {
    return read()
  } catch (error) {
    return void onCacheError?.(error)
  }
}
