/**
 * Keeps a node's shares apart from the folders of the other nodes on this computer, which are in other groups.
 */
import type { Audience } from '../../../api/api.ts'
import { containsRealPath, realPathsOverlap } from '../../../paths.ts'
import type { RootMetadata, ScanOptions } from '../share-ports.ts'
import type { NodeFolder } from './ports.ts'
import { identityOf } from './restricted-roots.ts'

/** The maximum number of former folders that are remembered. The oldest is dropped first. */
const MAX_FORMER_FOLDERS = 1_000

/** The folders of all nodes on this computer. */
export interface NodeFolders {
  /** Empty without group nodes. Replaced whenever it changes. */
  readonly folders: readonly NodeFolder[]
  /** Reads `folders` from disk. Never rejects. */
  refresh(): Promise<void>
}

export class OtherGroups {
  readonly #all: NodeFolders
  readonly #node: string
  readonly #network: string

  constructor(all: NodeFolders, node: string, network: string) {
    this.#all = all
    this.#node = node
    this.#network = network
  }

  /** Call it before a scan or a check. Never rejects. */
  refresh(): Promise<void> {
    return this.#all.refresh()
  }

  /** A value that changes whenever a share may have to leave out other folders than before. */
  get revision(): string {
    return JSON.stringify([this.#leftOut(), this.#receivingFolders(this.#node)])
  }

  /**
   * Returns the `otherGroupAt` option for a scan, which also detects folders that are added during the scan.
   *
   * @param root - the share's root; it has nothing to publish while it is in another group's folder
   */
  matcher(root?: RootMetadata): ScanOptions['otherGroupAt'] {
    if (this.#all.folders.length === 0 || root?.kind === 'file') return undefined

    let indexed: readonly NodeFolder[] | undefined
    let around: NodeFolder | undefined
    const owners = new Map<string, string>()

    return entry => {
      if (indexed !== this.#all.folders) {
        indexed = this.#all.folders
        around = root && this.#around(root.real, [])
        for (const { path, identity, isFormer, group } of this.#leftOut()) {
          if (identity !== undefined) owners.set(identity, group)
          if (identity === undefined || !isFormer) owners.set(path.normalize(), group)
        }
      }

      return around?.group ?? owners.get(entry.absolute.normalize()) ?? owners.get(identityOf(entry) ?? '')
    }
  }

  /**
   * Returns the reason why a path cannot be shared with an audience, if there is one.
   *
   * @param joining - the real paths of this node's group folders that are not saved yet
   */
  refusal(
    { real, kind }: Pick<RootMetadata, 'real' | 'kind'>,
    to: Audience,
    joining: readonly string[] = []
  ): string | undefined {
    const clash = this.shares().find(({ node, path, use }) => {
      if ((use === 'public' && to === 'all') || !realPathsOverlap(path, real)) return false

      return containsRealPath(path, real)
        ? !isShielded(real, path, [...joining, ...this.#receivingFolders(this.#node)])
        : !isShielded(path, real, this.#receivingFolders(node))
    })
    if (clash !== undefined)
      return `${real} overlaps ${clash.path}, which is shared in ${clash.group}, and a restricted share cannot overlap a share of another group; share a separate folder`

    const around = kind === 'folder' ? this.#around(real, joining) : undefined
    return (
      around &&
      `${around.path} receives files from ${around.group}; copy the files that you want to share to another folder`
    )
  }

  /** Returns the other groups' current shares. */
  shares(): NodeFolder[] {
    return this.#others().filter(({ use, isFormer }) => use !== 'received' && !isFormer)
  }

  /** Returns another group's folder that contains a real path, unless a folder of this node is closer. */
  #around(real: string, joining: readonly string[]): NodeFolder | undefined {
    const own = [...joining, ...this.#receivingFolders(this.#node)]
    return this.#leftOut().find(
      ({ path, isFormer }) => !isFormer && containsRealPath(path, real) && !isShielded(real, path, own)
    )
  }

  #receivingFolders(node: string): string[] {
    return this.#all.folders
      .filter(each => each.node === node && each.use === 'received' && !each.isFormer)
      .map(({ path }) => path)
  }

  #leftOut(): NodeFolder[] {
    return this.#others().filter(({ use }) => use !== 'public')
  }

  /** A node that was once in this node's group has no claim on that group's folders. */
  #others(): NodeFolder[] {
    return this.#all.folders.filter(({ node, network }) => node !== this.#node && network !== this.#network)
  }
}

/** Whether one of `folders` lies between two real paths, so that a share of `outer` leaves out `inner`. */
function isShielded(inner: string, outer: string, folders: readonly string[]): boolean {
  return folders.some(
    path => path !== outer && containsRealPath(outer, path) && containsRealPath(path, inner)
  )
}

/**
 * Adds the earlier folders that are no longer listed, because a moved or unfollowed folder still has its
 * group's files. A restricted folder is released when its node shares it with everyone.
 */
export function withFormerFolders(
  listed: readonly NodeFolder[],
  earlier: readonly NodeFolder[]
): NodeFolder[] {
  const keyOf = ({ node, identity, path }: NodeFolder): string => `${node} ${identity ?? path}`
  const open = new Set(listed.filter(({ use }) => use === 'public').map(keyOf))
  const isReleased = (folder: NodeFolder): boolean =>
    folder.use === 'restricted' && folder.isFormer === true && open.has(keyOf(folder))

  const current = new Set(listed.filter(({ use }) => use !== 'public').map(keyOf))
  const former = earlier
    .filter(folder => folder.use !== 'public' && !folder.isMissing && !current.has(keyOf(folder)))
    .map((folder): NodeFolder => ({ ...folder, isFormer: true }))

  return [...listed, ...former.slice(0, MAX_FORMER_FOLDERS)].filter(folder => !isReleased(folder))
}
