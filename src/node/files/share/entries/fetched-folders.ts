/**
 * Downloaded folders inside a share whose names on disk no longer yield their cid, because a file was given a
 * portable or numbered name, or other files were added. Each folder is served from its stored directory nodes
 * for as long as the share has all of its files.
 */
import type { Entry } from '../../../../wire/entry.ts'
import type { ListedContent } from '../../../network/library/folder-pages.ts'
import type {
  LocalContentOptions,
  LocalContentRegistry
} from '../../../network/local-content/local-content-registry.ts'
import type { FolderNodes, FolderStore } from '../../../network/local-content/ports.ts'
import { type VerifiedFolder, verifyFolder } from '../../../network/local-content/verified-folder.ts'
import type { SavedShare } from '../share-ports.ts'

/** The maximum number of folders per share. The oldest is forgotten first. */
const MAX_FOLDERS = 256

export interface FetchedFoldersPorts {
  localContent: LocalContentRegistry
  holdOptions: LocalContentOptions
  folders: FolderStore
  /** Called when `saved` has changed. */
  onSavedShareChanged(): void
  onError(error: unknown): void
}

export interface FetchedFolder {
  /** The folder's directory nodes. Undefined if the names on disk are known to yield its cid. */
  nodes: FolderNodes | undefined
  /** Whether the folder replaces the earlier versions at its path, which are then no longer served. */
  isUpdate: boolean
}

export interface FolderEntry extends Pick<Entry, 'cid' | 'size'> {
  /** The path inside the share. */
  path: string
  files: number
}

export class FetchedFolders {
  readonly #saved: SavedShare
  readonly #ports: FetchedFoldersPorts
  /** The verified folders, by cid. */
  readonly #known = new Map<string, VerifiedFolder & { path: string }>()
  #held: Disposable | undefined

  constructor(saved: SavedShare, ports: FetchedFoldersPorts) {
    this.#saved = saved
    this.#ports = ports
  }

  /**
   * Loads the downloaded folders stored before this node started. Never rejects, because the files of a
   * damaged folder are still shared.
   */
  async load(): Promise<void> {
    for (const { path, cid } of this.#saved.folders ?? []) {
      try {
        const nodes = await this.#ports.folders.load(this.#keyOf(cid))
        if (nodes !== undefined) this.#known.set(cid, { ...(await verifyFolder(cid, nodes)), path })
      } catch (error) {
        this.#ports.onError(error)
      }
    }
  }

  /** @param built - the cid that the names on disk yield, if it is known @throws NodeError `disk` */
  async add(path: string, { nodes, isUpdate }: FetchedFolder, built?: string): Promise<void> {
    // A node that does not serve shares has not loaded the folders yet.
    if (this.#known.size === 0) await this.load()
    const old = [...this.#known.values()].filter(each => isUpdate && each.path === path)
    if (old.length > 0) this.#forget(old.map(({ cid }) => cid))
    const [cid] = nodes?.keys() ?? []
    if (nodes === undefined || cid === undefined || cid === built) return
    const folder = await verifyFolder(cid, nodes)
    await this.#ports.folders.save(this.#keyOf(cid), nodes)
    this.#known.set(cid, { ...folder, path })
    this.#forget([...this.#known.keys()].slice(0, -MAX_FOLDERS))
  }

  /**
   * Serves the downloaded folders whose files are all still in the share. Forgets the stored directory nodes
   * of any folder whose cid can be computed from the share's files alone.
   */
  refresh({
    folderAt,
    sizeOf
  }: Pick<ListedContent, 'folderAt'> & { sizeOf(cid: string): number | undefined }): FolderEntry[] {
    this.release()
    const redundant = [...this.#known.values()].filter(({ path, cid }) => folderAt(path)?.cid === cid)
    if (redundant.length > 0) this.#forget(redundant.map(({ cid }) => cid))
    if (this.#known.size === 0) return []
    const sizes = new Map<string, number | undefined>()
    const isPresent = (cid: string): boolean =>
      sizes.set(cid, sizes.get(cid) ?? sizeOf(cid)).get(cid) !== undefined
    const complete = [...this.#known.values()].filter(
      ({ path, files }) => folderAt(path) !== undefined && files.every(({ cid }) => isPresent(cid))
    )
    this.#held = this.#ports.localContent.register(
      { folders: complete.flatMap(({ folders }) => folders) },
      this.#ports.holdOptions
    )
    return complete.map(({ path, cid, files }) => ({
      path,
      cid,
      files: files.length,
      size: files.reduce((sum, file) => sum + (sizes.get(file.cid) ?? 0), 0)
    }))
  }

  release(): void {
    this.#held?.[Symbol.dispose]()
  }

  /** Deletes the stored folders of a share that was removed. */
  forgetAll(): void {
    for (const { cid } of this.#saved.folders ?? []) this.#delete(cid)
  }

  #forget(cids: readonly string[]): void {
    for (const cid of cids) this.#delete(cid)
    const remaining = [...this.#known.values()].map(({ path, cid }) => ({ path, cid }))
    this.#saved.folders = remaining.length > 0 ? remaining : undefined
    this.#ports.onSavedShareChanged()
  }

  #delete(cid: string): void {
    this.#known.delete(cid)
    this.#ports.folders.remove(this.#keyOf(cid)).catch(this.#ports.onError)
  }

  #keyOf(cid: string): string {
    return `${cid}.${this.#saved.id}`
  }
}
