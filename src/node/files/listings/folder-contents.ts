/**
 * Lists all files of a folder, so that it can be compared with others. Lists are cached by cid.
 */
import { baseNameOf } from '../../../base/hit-folders.ts'
import { FolderContent, type FolderFile, pathInFolder, type SizedFile } from '../../../content/index.ts'
import { type FolderPageItem, isFolder } from '../../../wire/list-message.ts'
import type { AskOptions } from '../../api/api.ts'
import { runInSlices } from '../../timing/run-in-slices.ts'
import { FolderTree } from '../share/entries/folder-tree.ts'
import { type KnownFolder, versionOf } from './folder-groups.ts'
import type { PeerFolders } from './peer-folders.ts'

/** Larger folders are compared by their cids only. */
export const MAX_COMPARED_FILES = 20_000
/** The capacity of the cache. A file takes about 250 bytes. */
const MAX_CACHED_FILES = 50_000
/**
 * A folder is listed one subfolder at a time, skipping cached ones, if its subfolders have this many files on
 * average. For smaller ones, the additional requests would cost more than they save.
 */
const FILES_PER_REQUEST = 200

type FolderAddress = Pick<KnownFolder, 'peerId' | 'path' | 'cid' | 'files' | 'size'>

export class FolderContents {
  readonly #folders: Pick<PeerFolders, 'pages'>
  /**
   * Least recently used first. A list that does not hash to its folder's cid is valid only for the peer that
   * sent it.
   */
  readonly #cache = new Map<string, readonly SizedFile[]>()
  #cachedFiles = 0

  constructor(folders: Pick<PeerFolders, 'pages'>) {
    this.#folders = folders
  }

  /**
   * Returns a folder's content without a request: from the cache, or from `candidate` if those files hash to
   * the folder's cid.
   *
   * @param candidate - returns files from a source that may be outdated, such as a cached catalog
   */
  async known(
    folder: FolderAddress,
    candidate: () => readonly SizedFile[]
  ): Promise<FolderContent | undefined> {
    const version = versionOf(folder)
    const cached = this.#cached(folder)
    if (cached !== undefined || version === undefined) return completeContent(folder, cached)

    const files = candidate()
    if (files.length !== folder.files || (await runInSlices(cidOf(files))) !== folder.cid) return undefined
    this.#store(version, files)
    return completeContent(folder, files)
  }

  /**
   * Returns a folder's content. Undefined if the folder is too large, has changed, or is being scanned.
   *
   * @throws the same errors as `PeerFolders.pages`
   */
  async list(folder: FolderAddress, options: AskOptions): Promise<FolderContent | undefined> {
    if (folder.files === undefined || folder.files > MAX_COMPARED_FILES) return undefined
    return completeContent(folder, await this.#filesOf(folder, options))
  }

  async #filesOf(folder: FolderAddress, options: AskOptions): Promise<readonly SizedFile[] | undefined> {
    const cached = this.#cached(folder)
    if (cached !== undefined) return cached

    const files = await this.#requestFiles(folder, options)
    if (files === undefined || files.length !== folder.files) return undefined

    const version = versionOf(folder)
    if (version === undefined) return files
    const isVerified = (await runInSlices(cidOf(files))) === folder.cid
    this.#store(isVerified ? version : peerKeyOf(folder), files)
    return files
  }

  async #requestFiles(folder: FolderAddress, options: AskOptions): Promise<SizedFile[] | undefined> {
    const total = folder.files ?? 0
    const listAll = async (): Promise<SizedFile[] | undefined> =>
      (await this.#itemsBelow(folder, 'all', options))?.flatMap(fileOf)
    if (total < 2 * FILES_PER_REQUEST || folder.cid === undefined) return await listAll()

    const children = await this.#itemsBelow(folder, 'children', options)
    if (children?.reduce((sum, { files }) => sum + files, 0) !== total) return undefined
    const subfolders = children.filter(isFolder)
    if (subfolders.length * FILES_PER_REQUEST > total) return await listAll()

    const files = children.flatMap(fileOf)
    for (const item of subfolders) {
      const subfolder = { ...item, peerId: folder.peerId, path: `${folder.path}/${item.path}` }
      const inner = await this.#filesOf(subfolder, options)
      if (inner === undefined) return undefined
      for (const file of inner) files.push({ ...file, path: `${item.path}/${file.path}` })
    }
    return files
  }

  /**
   * Returns items with relative paths; at depth `all`, only files. Undefined unless they are all the items of
   * this version.
   */
  async #itemsBelow(
    { peerId, path, cid, files = 0 }: FolderAddress,
    depth: 'children' | 'all',
    options: AskOptions
  ): Promise<FolderPageItem[] | undefined> {
    const below: FolderPageItem[] = []
    for await (const { items, listing } of this.#folders.pages(peerId, path, depth, options)) {
      if (listing !== 'whole' && cid === undefined) return undefined

      for (const item of items) {
        const inside = pathInFolder(path, item.path)
        if (inside === '' && item.cid !== cid) return undefined
        if (inside !== '' && (depth === 'children' || !isFolder(item))) below.push({ ...item, path: inside })
      }
      if (below.length > files) return undefined
    }
    return below
  }

  #cached(folder: FolderAddress): readonly SizedFile[] | undefined {
    for (const key of [versionOf(folder) ?? '', peerKeyOf(folder)]) {
      const files = this.#cache.get(key)
      if (files === undefined) continue
      this.#store(key, files)
      return files
    }
    return undefined
  }

  #store(key: string, files: readonly SizedFile[]): void {
    this.#cachedFiles += files.length - (this.#cache.get(key)?.length ?? 0)
    this.#cache.delete(key)
    this.#cache.set(key, files)

    for (const [oldest, { length }] of this.#cache) {
      if (this.#cachedFiles <= MAX_CACHED_FILES) break
      this.#cache.delete(oldest)
      this.#cachedFiles -= length
    }
  }
}

/** Returns the content of a folder, or undefined unless `files` are as many as it has. */
export function completeContent(
  folder: FolderAddress,
  files: readonly FolderFile[] | undefined
): FolderContent | undefined {
  return files?.length && files.length === folder.files
    ? new FolderContent(baseNameOf(folder.path), files)
    : undefined
}

function peerKeyOf(folder: FolderAddress): string {
  return `${versionOf(folder)} ${folder.peerId}/${folder.path}`
}

function fileOf({ path, cid, mime, size, modified }: FolderPageItem): SizedFile[] {
  return cid === undefined || isFolder({ mime }) ? [] : [{ path, cid, mime, size, modified }]
}

function* cidOf(files: readonly SizedFile[]): Generator<void, string | undefined> {
  const tree = new FolderTree()
  for (const file of files) yield tree.set(file.path, file)
  yield* tree.build()
  return tree.cid
}
