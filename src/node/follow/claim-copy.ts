/**
 * Finds the index rows that a follow starts from: rows migrated from an older p2pnode version, rows of an earlier download of the
 * same folder, or rows rebuilt by hashing after the index was lost.
 */

import { basename, dirname, join, posix, relative, sep } from 'node:path'
import { setImmediate as yieldTurn } from 'node:timers/promises'
import type { DownloadsOptions } from '../download/download-ports.ts'
import { folderIdentityOf } from '../download/download-record.ts'
import type { Downloads } from '../download/downloads.ts'
import { findDownloadToReplace } from '../download/owners.ts'
import { entriesIn } from '../download/saving/local-changes.ts'
import { hasOtherDate, inspectPath, isIntact } from '../download/saving/on-disk.ts'
import {
  type DownloadedFileRow,
  isFolderRow,
  LOST_IN_RESTORE_NOTE,
  type LocalCopy,
  newRow,
  RECREATED_NOTE,
  savedPathOf,
  UNKNOWN_SHARE
} from '../downloaded-files/downloaded-file-index.ts'
import { FolderTree } from '../share/entries/folder-tree.ts'
import { forEachLimit } from '../timing/for-each-limit.ts'
import type { SavedFollow } from './ports.ts'
import type { TreeBackup } from './tree-backup.ts'
import type { SignedVersion } from './version-rules.ts'

const SAMPLED_FILES = 100
const CONCURRENT_FILES = 32

export interface ClaimPorts
  extends Pick<DownloadsOptions, 'files' | 'placed' | 'clock' | 'reshares' | 'onError'> {
  downloads: Pick<Downloads, 'recordsByDestination'>
}

/** @returns the local copy that now belongs to the follow @throws NodeError `disk`, or the reason of `signal` */
export async function claimCopy(
  saved: SavedFollow,
  version: SignedVersion,
  ports: ClaimPorts & { backup: TreeBackup },
  signal: AbortSignal
): Promise<LocalCopy> {
  const { placed, files } = ports
  const identity = folderIdentityOf({ from: version.signer, folder: version })
  const isSame = (copy: LocalCopy): boolean =>
    copy.isFolder &&
    (copy.identity === identity || copy.cid === version.root || (saved.cid !== '' && copy.cid === saved.cid))
  const atPath = placed.copies({ target: saved.path })
  // A local copy of another share by the same author is at this path only if the user chose the path explicitly.
  const isEnded = (copy: LocalCopy): boolean => isFormerFollow(copy, identity)
  const earlier = saved.isNew
    ? (atPath.findLast(isSame) ?? atPath.findLast(isEnded))
    : legacyCopy(saved, ports)
  const exists = (await files.stat(saved.path))?.isFolder === true
  const moved =
    saved.isNew && exists ? await findMovedCopy(saved.path, { identity, name: saved.name }, ports) : undefined
  // If the folder was moved away and back, the earlier copy at this path lacks the updates in between.
  const isSuperseded = moved !== undefined && !(await files.lstat(moved.root).catch(ports.onError))
  const isReused = earlier?.root === saved.path && placed.totals(earlier.id).written > 0 && !isSuperseded
  const id = isReused ? earlier.id : `follow-${saved.id}`
  const rows: DownloadedFileRow[] = []
  if (!isReused && exists) {
    const other = placed.copies().findLast(copy => saved.isNew && copy.follow !== undefined && isSame(copy))
    // A file that matches an earlier version from the author is outdated, not edited.
    let known = moved ? [...placed.rows(moved.id)] : await verifiedRows(saved, version, ports, signal)
    if (known.length === 0)
      known = other ? await equalRows(other, saved.path, ports, signal) : await ports.backup.rows(signal)
    if (moved === undefined)
      known = known.map(row => (isFolderRow(row) ? row : { ...row, adoption: saved.adoption }))
    for (const row of known) rows.push({ ...row, wanted: null, state: row.state === 'kept' ? 'kept' : null })
    if (saved.groupFolder !== undefined)
      for await (const row of unknownFileRows(saved.path, known, ports, signal)) rows.push(row)
  }
  if (isReused && exists && saved.isNew && saved.adoption !== undefined)
    for (const row of await recreatedRows(earlier, ports, signal))
      rows.push({ ...row, adoption: row.adoption ?? saved.adoption })
  // Clears the `pending` and `waiting` states in the index: the first update checks every selected file anyway, and a file that
  // `only` excludes would stay pending forever.
  if (isReused)
    for (const row of placed.rowsWithState(id, ['pending', 'waiting'])) rows.push({ ...row, state: null })
  if (!saved.isNew) for (const row of unlistedRows(saved, id, ports)) rows.push(row)
  if (!isReused) {
    // A moved folder may come from a new share of its author, which no reshare rule matches.
    const wasUnshared =
      moved?.share !== undefined &&
      !saved.groupFolder &&
      !ports.reshares.isPublic(moved) &&
      !ports.reshares.usesCopy(moved)
    const isUnknown = saved.isNew ? saved.isUnshared || wasUnshared : earlier === undefined
    const inherited = saved.isNew ? undefined : earlier?.share
    const share = isUnknown ? { id: UNKNOWN_SHARE, real: saved.path } : inherited
    placed.drop(id)
    placed.create({ id, target: saved.path, root: saved.path, isFolder: true, share })
  }
  const isAdopting = saved.isNew === true || (!isReused && saved.applied === version.root)
  const follow = { id: saved.id, cid: '', marks: [], keepsDeleted: saved.keepDeleted === true, isAdopting }
  placed.write(id, { copy: { follow, identity, hasFinished: false }, rows, isDurable: true })
  return placed.localCopy(id) as LocalCopy
}

/**
 * Yields index rows in the state `kept` for the unknown files in a group member's subfolder. The member may once have published
 * such a file, so it is retained, and never presented as the user's own.
 */
async function* unknownFileRows(
  root: string,
  known: readonly DownloadedFileRow[],
  ports: ClaimPorts,
  signal: AbortSignal
): AsyncGenerator<DownloadedFileRow> {
  const explained = new Set(known.flatMap(row => [row.source, row.path, savedPathOf(row)]))
  for await (const { path, isFolder } of entriesIn(root, '', ports)) {
    signal.throwIfAborted()
    if (!isFolder && !explained.has(path) && !/(^|\/)\./.test(path))
      yield { ...newRow(path.normalize(), path), state: 'kept', note: LOST_IN_RESTORE_NOTE }
  }
}

/** Returns the rows whose file has another date than the one that the download wrote, because the user has put it there. */
async function recreatedRows(
  { id, root }: LocalCopy,
  { placed, files, onError }: ClaimPorts,
  signal: AbortSignal
): Promise<DownloadedFileRow[]> {
  const recreated: DownloadedFileRow[] = []
  await forEachLimit([...placed.rows(id)], CONCURRENT_FILES, async row => {
    signal.throwIfAborted()
    const stamp = row.written?.stamp
    const stats = stamp ? await files.lstat(join(root, savedPathOf(row))).catch(onError) : undefined
    if (row.note === RECREATED_NOTE || (stats && hasOtherDate(stats, row.written))) recreated.push(row)
  })
  return recreated
}

/** Finds the latest local copy of this folder whose files are now at `path`, because it was moved or renamed on the same disk. */
export async function findMovedCopy(
  path: string,
  { identity, name }: { identity: string | undefined; name: string | undefined },
  { placed, files, onError }: Pick<ClaimPorts, 'placed' | 'files' | 'onError'>
): Promise<LocalCopy | undefined> {
  const isMatch = (copy: LocalCopy): boolean =>
    copy.identity === identity || (isFormerFollow(copy, identity) && basename(copy.root) === name)
  for (const copy of identity === undefined ? [] : placed.copies().filter(isMatch).reverse()) {
    const stamped = Iterator.from(placed.rows(copy.id)).filter(({ written }) => written?.stamp)
    for (const { path: inside, written } of stamped.take(SAMPLED_FILES)) {
      const isIn = async (root: string): Promise<boolean> =>
        (await files.lstat(join(root, inside)).catch(onError))?.stamp === written?.stamp
      // Without an inode number, a duplicate can have the same file stamp as its original.
      const mayBeDuplicate = written?.stamp?.startsWith('0 ') === true
      if ((await isIn(path)) && !(mayBeDuplicate && (await isIn(copy.root)))) return copy
    }
  }
  return undefined
}

/** Returns the new path of a missing local copy, if it was renamed or moved into a sibling folder. */
export async function findRenamedPath(
  copy: LocalCopy,
  ports: ClaimPorts,
  signal: AbortSignal
): Promise<string | undefined> {
  const { files, placed, onError } = ports
  const parent = dirname(copy.root)
  const folders = [parent]
  for (const folder of folders) {
    signal.throwIfAborted()
    const entries = (await files.list(folder).catch(onError)) ?? []
    const isAlike = folder !== parent && entries.some(({ name }) => placed.rowsAt(copy.id, name).length > 0)
    if (isAlike && (await hasMovedTo(folder, copy, ports))) return folder
    if (folder === parent || dirname(folder) === parent)
      for (const { name, isFolder } of entries)
        if (isFolder && !/^[.$]/.test(name)) folders.push(join(folder, name))
  }
  return undefined
}

/**
 * Whether most files of the local copy are in `folder`. A few are not enough, because the user may have saved those and deleted
 * the rest.
 */
async function hasMovedTo(
  folder: string,
  { id }: LocalCopy,
  { placed, files, onError }: ClaimPorts
): Promise<boolean> {
  const rows = Iterator.from(placed.rows(id)).filter(row => row.written && !isFolderRow(row))
  let balance = 0
  for (const row of rows.take(SAMPLED_FILES).toArray()) {
    const stats = await files.lstat(join(folder, savedPathOf(row))).catch(onError)
    if (!stats) balance--
    else if (stats.stamp === row.written?.stamp && !stats.stamp?.startsWith('0 ')) balance++
  }
  return balance > 0
}

/**
 * Whether the local copy belonged to a follow with the same author and path. The share may differ, e.g. if the author has shared
 * the folder again.
 */
function isFormerFollow(copy: LocalCopy, identity: string | undefined): boolean {
  if (copy.follow === undefined || copy.identity === undefined || identity === undefined) return false
  const [[author, , path], [otherAuthor, , otherPath]] = [JSON.parse(identity), JSON.parse(copy.identity)]
  return author === otherAuthor && path === otherPath
}

/**
 * Returns the index rows of another local copy whose files also exist unchanged in `root`. A file that differs may be older, so
 * it is not recorded as edited.
 */
async function equalRows(
  copy: LocalCopy,
  root: string,
  ports: ClaimPorts,
  signal: AbortSignal
): Promise<DownloadedFileRow[]> {
  const rows: DownloadedFileRow[] = []
  await forEachLimit([...ports.placed.rows(copy.id)], CONCURRENT_FILES, async row => {
    signal.throwIfAborted()
    if (isFolderRow(row)) return void rows.push(row)
    const found = await inspectPath(join(root, savedPathOf(row)), row, ports, signal).catch(ports.onError)
    if (typeof found === 'object' && isIntact(found, row.written))
      rows.push({ ...row, written: found.content })
  })
  return rows
}

function legacyCopy({ name, path }: SavedFollow, { downloads, placed }: ClaimPorts): LocalCopy | undefined {
  const updates = downloads.recordsByDestination(path).filter(({ update }) => update !== undefined)
  return placed.localCopy(findDownloadToReplace({ name, target: path }, updates)?.copy ?? '')
}

/**
 * Yields index rows for the follow state that an older p2pnode version stored outside the file list of its last finished update.
 */
function* unlistedRows(
  { path: root, conflicts }: SavedFollow,
  id: string,
  { downloads, placed }: ClaimPorts
): Iterable<DownloadedFileRow> {
  for (const { path, savedAs } of conflicts) {
    const inside = relative(root, path).replaceAll(sep, '/')
    if (savedAs === null && !placed.row(id, inside)) yield { ...newRow(inside, inside), state: 'orphan' }
  }
  for (const { copy, state, update } of downloads.recordsByDestination(root))
    if (copy !== undefined && copy !== id && state !== 'done' && update !== undefined)
      for (const row of placed.rows(copy))
        yield { ...(placed.row(id, row.source) ?? row), placing: row.placing, state: 'pending' }
}

/**
 * Returns index rows for the files on disk, if together they exactly match the folder version that the follow has applied or that
 * its share link names.
 */
async function verifiedRows(
  saved: SavedFollow,
  version: SignedVersion,
  ports: ClaimPorts,
  signal: AbortSignal
): Promise<DownloadedFileRow[]> {
  const known = saved.isNew ? saved.cid : saved.applied
  // If the share link names the current folder version, no index rows are needed: the first update adopts the matching files one
  // by one.
  if (!known || (saved.isNew && known === version.root)) return []
  const tree = new FolderTree()
  const rows: DownloadedFileRow[] = []
  for await (const { path, isFolder } of entriesIn(saved.path, '', ports)) {
    signal.throwIfAborted()
    if (isFolder) {
      tree.addFolder(path)
      rows.push(newRow(path + posix.sep, path))
      continue
    }
    const found = await inspectPath(join(saved.path, path), { hashesAnySize: true }, ports, signal).catch(
      ports.onError
    )
    if (typeof found !== 'object' || found.content === undefined) return []
    tree.set(path, found.content)
    rows.push({
      ...newRow(path, path),
      written: found.content,
      origin: version.restricted || saved.applied === undefined ? 'local' : 'public'
    })
  }
  for (const _ of tree.build()) await yieldTurn(undefined, { signal })
  return tree.cid === known ? rows : []
}
