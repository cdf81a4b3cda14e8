/**
 * Reports whether a peer's folder is followed, or whether a folder or file has changed since it was saved.
 */
import { basename, dirname, join, resolve } from 'node:path'
import { baseNameOf, remoteFolderPath } from '../../../base/hit-folders.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { FolderUpdate, SavedState } from '../../../search/index.ts'
import type { AskOptions, Follow } from '../../api/api.ts'
import { isInside, pathInside } from '../../paths.ts'
import type { DownloadedFileIndex } from '../downloaded-files/downloaded-file-index.ts'
import {
  compareLocations,
  type Origin,
  originFrom,
  originsAbove,
  remotePathBetween
} from '../placement/origin.ts'
import type { Placement, Placements } from '../placement/placements.ts'
import type { PartFiles } from '../saving/ports.ts'

/** `share` and `cid` are set only if the peer itself has listed the folder. */
export interface PeerFolder {
  peerId: PeerKey
  path: string
  share?: string | undefined
  cid?: string | undefined
  isFile?: boolean | undefined
}

export interface SavedFoldersPorts {
  placements: Pick<Placements, 'of'>
  downloadedFiles: Pick<DownloadedFileIndex, 'localCopy' | 'row'>
  files: Pick<PartFiles, 'stat'>
  follows(): Array<Pick<Follow, 'id' | 'name' | 'path' | 'only' | 'place'>>
  downloadsFolder: string
  onError(error: unknown): void
}

/** Returns the state of a row, given the equal folders that it stands for. Never rejects. */
export type SavedStateOf = (folders: readonly PeerFolder[]) => Promise<SavedState>

export class SavedFolders {
  readonly #ports: SavedFoldersPorts

  constructor(ports: SavedFoldersPorts) {
    this.#ports = ports
  }

  /** Returns the lookup for one response. Only an administrator learns what is saved or followed. */
  lookupFor({ publicOnly }: Pick<AskOptions, 'publicOnly'>): SavedStateOf {
    if (publicOnly) return async () => ({})

    const follows = this.#ports.follows()
    const followedPaths = follows.map(({ path }) => path)
    return async folders => {
      const origins = folders.map(originOfFolder)
      const matching = follows.filter(each =>
        origins.some(origin => compareLocations(origin, originOfFollow(each)) === 'same')
      )
      const follow = matching.find(({ only }) => only === undefined) ?? matching[0]
      if (follow !== undefined) return { followed: follow.id }

      for (const folder of folders) {
        const outdated = await this.#findOutdated(folder, followedPaths).catch(this.#ports.onError)
        if (outdated) return { update: this.#updateOf(outdated, folder) }
      }
      return {}
    }
  }

  /**
   * Returns the latest saved version, on its own or inside a saved folder, unless some saved version is
   * current.
   */
  async #findOutdated(folder: PeerFolder, followedPaths: readonly string[]): Promise<Placement | undefined> {
    if (!folder.cid) return undefined

    let outdated: Placement | undefined
    for (const { placement, cid } of this.#savedVersionsOf(folder)) {
      const { path, kind } = placement
      if (followedPaths.some(followed => isInside(followed, path))) continue
      if ((await this.#ports.files.stat(path))?.isFolder !== (kind === 'folder')) continue
      if (cid === folder.cid) return undefined
      outdated = placement
    }
    return outdated
  }

  /** Yields a placement for each saved version, ending with the origin's own. */
  *#savedVersionsOf(folder: PeerFolder): Iterable<{ placement: Placement; cid: string | undefined }> {
    const { placements, downloadedFiles } = this.#ports
    const origin = originOfFolder(folder)
    const kind = folder.isFile ? 'file' : 'folder'

    for (const outer of originsAbove(origin).flatMap(each => placements.of(each))) {
      const source = remotePathBetween(outer.origin, origin)
      const copy = downloadedFiles.localCopy(outer.copy)
      const row = copy?.hasFinished
        ? downloadedFiles.row(copy.id, folder.isFile ? source : `${source}/`)
        : undefined
      if (!row?.written || (!folder.isFile && outer.kind !== 'folder')) continue

      const [path, name] = [join(outer.path, row.path), baseNameOf(source)]
      yield {
        placement: { copy: outer.copy, path, name, origin, kind, chosenBy: 'user' },
        cid: row.wanted?.cid
      }
    }

    for (const placement of placements.of(origin).filter(each => each.kind === kind)) {
      // A placement has the cid that was last requested, even if that update was declined.
      const copy = downloadedFiles.localCopy(placement.copy)
      if (copy?.hasFinished) yield { placement, cid: copy.cid }
    }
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
