/**
 * Reports whether a peer's folder is followed, or has changed since it was saved.
 */
import { basename, dirname, join, resolve } from 'node:path'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import type { PeerKey } from '../../base/ports.ts'
import type { FolderUpdate, SavedState } from '../../search/index.ts'
import type { AskOptions, Follow } from '../api/api.ts'
import type { PartFiles } from '../download/download-ports.ts'
import type { DownloadedFileIndex } from '../downloaded-files/downloaded-file-index.ts'
import { isInside } from '../paths.ts'
import { compareLocations, type Origin, originFrom } from '../placement/origin.ts'
import type { Placement, Placements } from '../placement/placements.ts'

/** `share` and `cid` are set only if the peer itself has listed the folder. */
export interface PeerFolder {
  peerId: PeerKey
  path: string
  share?: string | undefined
  cid?: string | undefined
}

export interface SavedFoldersPorts {
  placements: Pick<Placements, 'of'>
  placed: Pick<DownloadedFileIndex, 'localCopy'>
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

  /** Returns the latest placement of a whole folder, unless some placement has its current version. */
  async #findOutdated(folder: PeerFolder, followedPaths: readonly string[]): Promise<Placement | undefined> {
    const { placements, placed, files } = this.#ports
    if (!folder.cid) return undefined

    let outdated: Placement | undefined
    for (const placement of placements.of(originOfFolder(folder))) {
      const { kind, path } = placement
      if (kind !== 'folder' || followedPaths.some(followed => isInside(followed, path))) continue

      // A placement has the cid that was last requested, even if that update was declined.
      const copy = placed.localCopy(placement.copy)
      if (!copy?.hasFinished || !(await files.stat(path))?.isFolder) continue
      if (copy.cid === folder.cid) return undefined
      outdated = placement
    }
    return outdated
  }

  /** Returns the options with which a download chooses this placement again. */
  #updateOf({ path, name, tree, chosenBy, renamed, origin }: Placement, folder: PeerFolder): FolderUpdate {
    const update = { path, target: remoteFolderPath(folder.peerId, folder.path), parents: tree !== undefined }
    const isNamedByUser = chosenBy === 'user' && tree === undefined && basename(path) !== name
    if (isNamedByUser) return { ...update, output: path }

    const parent = tree ?? dirname(path)
    if (chosenBy === 'node' && parent === resolve(this.#ports.downloadsFolder)) return update

    const hasLabels =
      renamed !== undefined || (tree !== undefined && path !== join(tree, origin.path || name))
    return { ...update, output: parent, separate: chosenBy === 'node' || hasLabels }
  }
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
