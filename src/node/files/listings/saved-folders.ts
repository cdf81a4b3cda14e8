/**
 * Derives the saved state of a peer's folder or file for every view: followed, outdated or present.
 */
import { basename, dirname, join, resolve } from 'node:path'
import { baseNameOf, remoteFolderPath } from '../../../base/hit-folders.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { FolderUpdate, SavedState } from '../../../search/index.ts'
import type { AskOptions, Follow } from '../../api/api.ts'
import { isInside, pathInside } from '../../paths.ts'
import { runInSlices } from '../../timing/run-in-slices.ts'
import {
  type DownloadedFileIndex,
  type DownloadedFileRow,
  isFolderRow,
  type LocalCopy,
  SINGLE_FILE_SOURCE,
  unescapeSourcePath
} from '../downloaded-files/downloaded-file-index.ts'
import {
  compareLocations,
  type Origin,
  originFrom,
  originsAbove,
  remotePathBetween
} from '../placement/origin.ts'
import type { Placement, Placements } from '../placement/placements.ts'
import type { PartFiles } from '../saving/ports.ts'
import { isWhole, scopeOf } from '../saving/scope.ts'
import type { ForwardedVersions } from '../versions/forwarded-versions.ts'
import type { SignedVersion } from '../versions/version-rules.ts'
import { folderCidOf, MAX_FOLDER_FILES } from './local-copy-search.ts'

/** The most index rows that one response reads: enough to check a large folder and then its subfolders. */
const MAX_CHECKED_ROWS = 4 * MAX_FOLDER_FILES

/** `share` and `cid` are set only if the peer itself has listed or signed the folder. */
export interface PeerFolder {
  peerId: PeerKey
  path: string
  share?: string | undefined
  cid?: string | undefined
  isFile?: boolean | undefined
  /** The folder's version, if another peer has presented it. */
  forwarded?: SignedVersion | undefined
}

export interface SavedFoldersPorts {
  placements: Pick<Placements, 'of'>
  downloadedFiles: Pick<DownloadedFileIndex, 'localCopy' | 'row' | 'rows'>
  files: Pick<PartFiles, 'stat' | 'lstatAll'>
  follows(): Array<Pick<Follow, 'id' | 'name' | 'path' | 'only' | 'place'>>
  isAdmissible: ForwardedVersions['isAdmissible']
  downloadsFolder: string
  onError(error: unknown): void
}

/** A version of a peer's file or folder, at the source path `source` of a finished local copy. */
export interface SavedVersion {
  placement: Placement
  copy: LocalCopy
  source: string
}

/** What the lookups of one response have in common. */
interface Lookup {
  followedPaths: readonly string[]
  rowsLeft: number
}

type DerivedState = SavedState & { have?: 'all' }

/**
 * Returns the state of a row, given the equal folders that it stands for. Never rejects.
 *
 * @param hasContent - whether this node is known to have all of the content. If not, the state has `have` if
 * a saved copy has every file of this version, edited or not.
 */
export type SavedStateOf = (folders: readonly PeerFolder[], hasContent: boolean) => Promise<DerivedState>

export class SavedFolders {
  readonly #ports: SavedFoldersPorts

  constructor(ports: SavedFoldersPorts) {
    this.#ports = ports
  }

  /** Returns the lookup for one response. Only an administrator learns what is saved or followed. */
  lookupFor({ publicOnly }: Pick<AskOptions, 'publicOnly'>): SavedStateOf {
    if (publicOnly) return async () => ({})

    const follows = this.#ports.follows()
    const lookup = { followedPaths: follows.map(({ path }) => path), rowsLeft: MAX_CHECKED_ROWS }
    return async (folders, hasContent) => {
      const origins = folders.map(originOfFolder)
      const matching = follows.filter(each =>
        origins.some(origin => compareLocations(origin, originOfFollow(each)) === 'same')
      )
      const follow = matching.find(({ only }) => only === undefined) ?? matching[0]

      const state: DerivedState = follow ? { followed: follow.id } : {}
      for (const folder of folders) {
        const found = await this.#compare(folder, hasContent, lookup).catch(this.#ports.onError)
        if (found?.isPresent) state.have = 'all'
        if (found?.outdated && !follow) state.update ??= this.#updateOf(found.outdated, folder)
      }
      return state
    }
  }

  /**
   * Compares a folder with its saved versions. `outdated` is the latest of them, unless one is current.
   * Follows update themselves, so they count for neither. A forwarded version that might take the saved
   * one back counts as present.
   */
  async #compare(
    folder: PeerFolder,
    hasContent: boolean,
    lookup: Lookup
  ): Promise<{ outdated: Placement | undefined; isPresent: boolean }> {
    let [isCurrent, isPresent] = [false, false]
    let latest: Placement | undefined

    for (const saved of folder.cid ? this.savedVersionsOf(folder) : []) {
      const { path, kind } = saved.placement
      if ((await this.#ports.files.stat(path))?.isFolder !== (kind !== 'file')) continue

      const isSame = (await this.#cidOf(saved, lookup)) === folder.cid
      if (isSame && !hasContent) isPresent ||= await this.#hasAllFiles(saved, lookup)
      if (lookup.followedPaths.some(followed => isInside(followed, path))) continue

      isCurrent ||= isSame
      latest = saved.placement
    }
    if (isCurrent || latest === undefined) return { outdated: undefined, isPresent }

    const destination = { path: latest.path, isUpdate: true }
    const mayBeOlder = folder.forwarded && !(await this.#ports.isAdmissible(folder.forwarded, destination))
    return mayBeOlder ? { outdated: undefined, isPresent: true } : { outdated: latest, isPresent }
  }

  /** Yields the versions that were requested whole, ending with the origin's own. */
  *savedVersionsOf(folder: PeerFolder): Iterable<SavedVersion> {
    const { placements, downloadedFiles } = this.#ports
    const origin = originOfFolder(folder)
    const kind = folder.isFile ? 'file' : 'folder'
    const isSavedWhole = (placement: Placement, copy: LocalCopy): boolean =>
      placement.kind === 'folder' || (copy.isFolder && isWhole(scopeOf(copy)))

    for (const outer of originsAbove(origin).flatMap(each => placements.of(each))) {
      const inside = remotePathBetween(outer.origin, origin)
      const source = folder.isFile ? inside : `${inside}/`
      const copy = downloadedFiles.localCopy(outer.copy)
      const row = copy?.hasFinished ? downloadedFiles.row(copy.id, source) : undefined
      if (!copy || !row?.written || (!folder.isFile && !isSavedWhole(outer, copy))) continue

      const [path, name] = [join(outer.path, row.path), baseNameOf(inside)]
      yield { placement: { copy: outer.copy, path, name, origin, kind, chosenBy: 'user' }, copy, source }
    }

    for (const placement of placements.of(origin)) {
      const copy = downloadedFiles.localCopy(placement.copy)
      if (copy?.hasFinished && (folder.isFile ? placement.kind === 'file' : isSavedWhole(placement, copy)))
        yield { placement, copy, source: folder.isFile ? SINGLE_FILE_SOURCE : '' }
    }
  }

  /** Returns the cid of each file of a saved folder, by its owner's path. Undefined if there are too many. */
  filesOf(saved: SavedVersion): Map<string, string | undefined> | undefined {
    const rows = this.#rowsOf(saved, { rowsLeft: MAX_CHECKED_ROWS })?.filter(row => !isFolderRow(row))
    const files = rows?.map(({ source, state, wanted, written }) => {
      const isAwaited = state === 'pending' || state === 'waiting'
      return [
        unescapeSourcePath(source.slice(saved.source.length)),
        (isAwaited ? written : wanted)?.cid
      ] as const
    })

    return files && new Map(files)
  }

  /** After a partial or interrupted update, the requested cid does not describe all files of a folder. */
  async #cidOf(saved: SavedVersion, lookup: Lookup): Promise<string | undefined> {
    const { copy, source } = saved
    const row = this.#ports.downloadedFiles.row(copy.id, source)
    const isMixed = isFolderRow(saved) && (copy.only || copy.isSelection || row?.state === 'pending')
    if (!isMixed) return source === '' ? copy.cid : row?.wanted?.cid

    const rows = this.#rowsOf(saved, lookup)
    return rows && (await runInSlices(folderCidOf(source, rows)))
  }

  /** Whether every file was saved, and still has a file under its name. */
  async #hasAllFiles(saved: SavedVersion, lookup: Lookup): Promise<boolean> {
    const rows = this.#rowsOf(saved, lookup)?.filter(row => !isFolderRow(row))
    if (!rows?.every(({ written, wanted }) => written?.cid === wanted?.cid)) return false

    const stats = await this.#ports.files.lstatAll(rows.map(({ path }) => join(saved.copy.root, path)))
    return stats.every(each => each?.kind === 'file')
  }

  /** Returns the index rows of a version. Undefined if the response may not check so many. */
  #rowsOf(saved: SavedVersion, lookup: Pick<Lookup, 'rowsLeft'>): DownloadedFileRow[] | undefined {
    const { downloadedFiles } = this.#ports
    const { copy, source } = saved
    if (!isFolderRow(saved)) return [downloadedFiles.row(copy.id, source) ?? []].flat()

    const wanted = Iterator.from(downloadedFiles.rows(copy.id, source)).filter(row => row.wanted !== null)
    const rows = wanted.take(Math.min(MAX_FOLDER_FILES, lookup.rowsLeft) + 1).toArray()
    const isComplete = rows.length <= Math.min(MAX_FOLDER_FILES, lookup.rowsLeft)
    lookup.rowsLeft = Math.max(0, lookup.rowsLeft - rows.length)

    return isComplete ? rows : undefined
  }

  /** Returns the options with which a download chooses this placement again. */
  #updateOf({ path, name, tree, chosenBy, renamed, origin }: Placement, folder: PeerFolder): FolderUpdate {
    const update = { path, target: remoteFolderPath(folder.peerId, folder.path), parents: tree !== undefined }
    const isNamedByUser = chosenBy === 'user' && tree === undefined && basename(path) !== name
    // Its parents do not lead to a part that was saved with `inPlace`.
    const isInPlace = tree !== undefined && !isParentsPath(path, tree, origin)
    if (isInPlace)
      return { ...update, parents: false, output: basename(path) === name ? dirname(path) : path }
    if (isNamedByUser) return { ...update, output: path }

    const parent = tree ?? dirname(path)
    if (chosenBy === 'node' && parent === resolve(this.#ports.downloadsFolder)) return update

    const hasLabels =
      renamed !== undefined || (tree !== undefined && path !== join(tree, origin.path || name))
    return { ...update, output: parent, separate: chosenBy === 'node' || hasLabels }
  }
}

function isParentsPath(path: string, tree: string, { path: remote = '' }: Origin): boolean {
  return remote === '' || pathInside(tree, path).split('/').length === remote.split('/').length
}

function originOfFolder({ peerId, path, share }: PeerFolder): Origin {
  const origin = originFrom({ place: { peer: peerId, path } })
  return { ...origin, shareId: share || origin.shareId }
}

function originOfFollow({ place, name }: Pick<Follow, 'place' | 'name'>): Origin {
  if (place === undefined) return {}

  const { peerId, shareId, path } = place
  return { peer: peerId, shareId, path, shareName: path === '' ? name : undefined }
}
