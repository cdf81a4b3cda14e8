/**
 * Decides which facts a search still needs to group its folders: whose files to list, and which peers to
 * dial. Pure.
 */
import { baseNameOf, isAudio } from '../../../base/hit-folders.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { FolderContent, pathInFolder, type SizedFile } from '../../../content/index.ts'
import { folderNameOf, indexBy, versionOf } from '../listings/folder-groups.ts'
import { fileHitsOf, type RemoteFolder } from './candidate-folders.ts'

/** Stands for the tracks that may be among a folder's files that do not match. */
const UNSEEN_TRACK = { path: 'track', cid: '', mime: 'audio/mpeg' }

/** Folders with the same cid and totals, which need only one listing. */
interface Version {
  folders: RemoteFolder[]
  files: number
  size: number | undefined
  mayBeAlbum: boolean
  /** Whether it is a download whose original is not among the results. */
  isLoneDownload: boolean
}

/**
 * Returns the folders whose files could change a row, smallest first. Those with the same cid and totals are
 * in one array.
 *
 * @param isLocal - whether this node has a cid
 */
export function foldersToList(
  folders: readonly RemoteFolder[],
  isLocal: (cid: string) => boolean
): RemoteFolder[][] {
  const originalCids = new Set(folders.flatMap(({ cid, isCopy }) => (isCopy ? [] : (cid ?? []))))
  const counted = folders.filter(({ files }) => files !== undefined)
  const versions = Array.from(
    Map.groupBy(counted, folder => versionOf(folder) ?? folder).values(),
    (same): Version => {
      const first = same[0] as RemoteFolder
      const isLoneDownload = first.isCopy === true && !originalCids.has(first.cid ?? '')
      return {
        folders: same,
        files: first.files ?? 0,
        size: first.size,
        mayBeAlbum: mayBeAlbum(first),
        isLoneDownload
      }
    }
  )

  const withOneName = relatedBy(versions, folder => [folderNameOf(folder)])
  const withOneHit = relatedBy(versions, ({ hits }) => hits.map(({ hit }) => hit.cid))
  const needed = new Set([
    ...[...withOneName, ...withOneHit].flatMap(possiblyEqual),
    ...withOneName.flatMap(possiblyNested),
    ...versions.filter(version => version.folders.every(folder => mayBeLocal(folder, isLocal)))
  ])
  return [...needed].sort((a, b) => a.files - b.files).map(version => version.folders)
}

/**
 * Returns the peers that have not said whether their folder is a download, although another peer has a folder
 * of that name. A folder with the totals and hits of a confirmed original is not worth a dial.
 */
export function peersInDoubt(folders: readonly RemoteFolder[]): Set<PeerKey> {
  const outlineOf = (folder: RemoteFolder): string =>
    `${folder.files} ${folder.size} ${fileHitsOf(folder).map(({ hit }) => hit.row)}`

  const doubtful = [...Map.groupBy(folders, folderNameOf).values()].filter(hasSeveralPeers).flatMap(named => {
    const byOutline = [...Map.groupBy(named, outlineOf).values()]
    // The author of a correction is the only holder of it.
    return byOutline
      .filter(same => !same.some(({ isCopy }) => isCopy === false))
      .sort((a, b) => a.length - b.length)
      .flat()
  })
  return new Set(doubtful.flatMap(({ peerId, isCopy }) => (isCopy === undefined ? peerId : [])))
}

/** Returns the files of a folder that the search has found. */
export function matchingFilesOf(folder: RemoteFolder): SizedFile[] {
  return fileHitsOf(folder).map(({ path, mime, modified, hit: { cid, size } }) => ({
    path: pathInFolder(folder.path, path),
    cid,
    mime,
    size,
    modified
  }))
}

function mayBeAlbum(folder: RemoteFolder): boolean {
  const known = matchingFilesOf(folder)
  if (known.length === folder.files && !known.some(isAudio)) return false
  return new FolderContent(baseNameOf(folder.path), [...known, UNSEEN_TRACK]).isAlbum
}

/** Whether only a listing can show that this node has all files of a folder. */
function mayBeLocal(folder: RemoteFolder, isLocal: (cid: string) => boolean): boolean {
  if (folder.isOwn || isLocal(folder.cid ?? '')) return false

  const known = fileHitsOf(folder)
  return known.length > 0 && known.every(({ hit }) => isLocal(hit.cid))
}

/**
 * Returns the sets of versions that have a key in common. The originals of a single peer need no comparison.
 */
function relatedBy(versions: readonly Version[], keysOf: (folder: RemoteFolder) => string[]): Version[][] {
  return [...indexBy(versions, ({ folders }) => folders.flatMap(keysOf)).values()].filter(related => {
    const folders = related.length > 1 ? related.flatMap(version => version.folders) : []
    return hasSeveralPeers(folders) || folders.some(({ isCopy }) => isCopy)
  })
}

function possiblyEqual(related: readonly Version[]): Version[] {
  const albums = related.filter(version => version.mayBeAlbum)
  const byTotals = Map.groupBy(related, ({ files, size }) => `${files} ${size}`)
  return [albums, ...byTotals.values()].filter(({ length }) => length > 1).flat()
}

/** Returns the versions that may join a larger one, and those larger ones. */
function possiblyNested(related: readonly Version[]): Version[] {
  const most = related.reduce((max, { files }) => Math.max(max, files), 0)
  const inner = related.filter(each => each.mayBeAlbum || (each.isLoneDownload && each.files < most))
  // An album's file count includes covers, which the larger folder may lack.
  const fewest = inner.reduce((min, each) => Math.min(min, each.mayBeAlbum ? 0 : each.files), Infinity)
  return [...inner, ...related.filter(({ files }) => files > fewest)]
}

function hasSeveralPeers(folders: readonly RemoteFolder[]): boolean {
  return folders.some(({ peerId }) => peerId !== folders[0]?.peerId)
}
