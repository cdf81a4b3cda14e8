/**
 * Decides which folder an uploaded file belongs to. A request names only a cid, which may have several paths.
 */
import { folderOf } from '../../../base/hit-folders.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { ServedFile, SharedPath } from '../../../swarm/index.ts'
import type { FolderUpload } from '../../api/upload-history-shapes.ts'

const MAX_PEERS = 256
const MAX_FOLDERS_PER_PEER = 256

export type UploadedContent = Pick<
  ServedFile,
  'root' | 'name' | 'size' | 'restricted' | 'isSend' | 'sharedPaths'
>
export type UploadPlace = Pick<FolderUpload, 'kind' | 'folder'> & { name: string }

export class RequestedFolders {
  readonly #pathsOf: (peer: PeerKey, cid: string) => SharedPath[]
  /** For each peer, the paths of the folders whose cids it requested, without their subfolders. */
  readonly #requested = new Map<PeerKey, Map<string, true>>()

  constructor(pathsOf: (peer: PeerKey, cid: string) => SharedPath[]) {
    this.#pathsOf = pathsOf
  }

  onFolderRequested(peer: PeerKey, { root, isSend }: UploadedContent): void {
    const paths = isSend ? [] : this.#pathsOf(peer, root)
    if (paths[0] === undefined || paths.some(({ path }) => this.#requestedParentOf(peer, path))) return

    const folders = this.#requested.get(peer) ?? new Map<string, true>()
    setMostRecent(folders, paths[0].path, true, MAX_FOLDERS_PER_PEER)
    setMostRecent(this.#requested, peer, folders, MAX_PEERS)
  }

  placeOf(peer: PeerKey, { root, name, restricted, isSend, sharedPaths }: UploadedContent): UploadPlace {
    if (isSend) return { kind: 'send', folder: null, name }

    const paths = sharedPaths ?? this.#pathsOf(peer, root)
    const [first] = paths
    if (first === undefined) return { kind: restricted ? 'restricted' : 'public', folder: null, name }

    const candidates = new Map(paths.map(each => [this.#requestedParentOf(peer, each.path), each]))
    const latest = [...(this.#requested.get(peer)?.keys() ?? [])].findLast(folder => candidates.has(folder))
    if (latest !== undefined) return placeAt(candidates.get(latest) as SharedPath, latest)

    return placeAt(first, paths.length === 1 ? folderOf(first.path) : '')
  }

  /** Returns the outermost requested folder that contains `path`. */
  #requestedParentOf(peer: PeerKey, path: string): string | undefined {
    const folders = this.#requested.get(peer)
    for (let end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1))
      if (folders?.has(path.slice(0, end))) return path.slice(0, end)
    return undefined
  }
}

function placeAt({ path, isRestricted }: SharedPath, folder: string): UploadPlace {
  const name = path.slice((folder.length || path.lastIndexOf('/')) + 1)
  return { kind: isRestricted ? 'restricted' : 'public', folder: folder || null, name }
}
