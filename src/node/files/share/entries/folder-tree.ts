/**
 * Builds the IPFS directories of a set of files. Add all files and folders before building, because a built
 * tree must not change.
 */
import { binarySearchFirst } from '../../../../base/binary-search-first.ts'
import {
  type BuiltDirectory,
  DirectoryBuilder,
  type DirectoryEntry,
  type DirectorySource,
  encodedLinkSize,
  fileDagSize,
  isSharded,
  isShardedLegacy,
  parseCid
} from '../../../../content/index.ts'
import type { ServedFile } from '../../../../swarm/index.ts'
import { runInSlices } from '../../../timing/run-in-slices.ts'

interface TreeFile {
  cid: string
  size: number
  modified?: number | undefined
}

interface Folder {
  name: string
  parent: Folder | undefined
  files: Map<string, TreeFile>
  folders: Map<string, Folder>
  sorted: string[] | undefined
  /** The totals of all files below the folder. `newest` is undefined after the newest file was removed. */
  count: number
  size: number
  newest: number | undefined
  /** The built directory. Its nodes are encoded again on request. */
  built: BuiltDirectory | undefined
  /**
   * The directory as p2pnode 0.1.0 built it, if that gives a different cid. Share links from that version
   * refer to this cid.
   */
  earlier: BuiltDirectory | undefined
  builder: DirectoryBuilder
  earlierBuilder: DirectoryBuilder | undefined
  /**
   * The sums of `encodedLinkSize` for the files, for the built subfolders, and for the subfolders as version
   * 0.1.0 built them.
   */
  fileBytes: number
  folderBytes: number
  earlierFolderBytes: number
  /** The number of subfolders that have `earlier` set. */
  earlierFolders: number
}

export class FolderTree {
  readonly #root: Folder = emptyFolder('', undefined)
  readonly #byCid = new Map<string, Folder>()
  /** The encodings of directory nodes that are in progress, by cid. */
  readonly #encoding = new Map<string, Promise<Uint8Array[]>>()
  readonly #onBuilt: ((folders: ServedFile[]) => void) | undefined

  /** @param onBuilt - receives each folder that is not empty when it is built */
  constructor(onBuilt?: (folders: ServedFile[]) => void) {
    this.#onBuilt = onBuilt
  }

  /** The cid of the root folder. Undefined until the tree is built. */
  get cid(): string | undefined {
    return this.#root.built?.cid
  }

  /** @param path - the `/`-separated path inside the tree */
  set(path: string, file: TreeFile): void {
    const [folders, name] = split(path)
    const folder = this.#makeFolder(folders)
    countFile(folder, folder.files.get(name), -1)
    editEntry(folder, name, () => folder.files.set(name, file))
    countFile(folder, file, 1)
  }

  /** Adds a folder that may stay empty. */
  addFolder(path: string): void {
    this.#makeFolder(path === '' ? [] : path.split('/'))
  }

  /** Builds the folders, bottom up. */
  *build(): Generator<void, void> {
    yield* this.#buildFolder(this.#root)
  }

  /**
   * Returns the cid of a folder, where the empty path is the root. Undefined if the folder does not exist or
   * is not built yet.
   */
  cidAt(path: string): string | undefined {
    return this.#folderAt(path)?.built?.cid
  }

  /** Returns the number, total size and latest modification time of the files below a folder. */
  totalsAt(path: string): { files: number; size: number; modified: number } | undefined {
    const folder = this.#folderAt(path)
    return folder && { files: folder.count, size: folder.size, modified: newestIn(folder) }
  }

  /** See `ListedContent.namesIn`. */
  *namesIn(path: string, from: string): Generator<string> {
    const folder = this.#folderAt(path)
    if (folder === undefined) return
    folder.sorted ??= [
      ...sourceOf(folder, false).names(),
      ...folder.folders.keys().map(name => `${name}/`)
    ].sort()
    const names = folder.sorted
    for (let i = binarySearchFirst(names.length, at => (names[at] as string) >= from); i < names.length; i++)
      yield names[i] as string
  }

  /** Returns the folder with this cid as a servable item, which has directory nodes but no blocks. */
  find(cid: string): ServedFile | undefined {
    const folder = this.#byCid.get(cid)
    const built = folder && buildsOf(folder).find(one => one.cid === cid)
    return folder && built && this.#serve(folder, built)
  }

  #serve(folder: Folder, { cid, dagSize }: BuiltDirectory): ServedFile {
    return {
      root: cid,
      name: folder.name,
      size: dagSize,
      blocks: 0,
      has: () => false,
      innerNodes: () => this.#nodesOf(folder, cid),
      directoryNode: slots =>
        runInSlices(encodeAgain(folder, cid, (builder, source) => builder.node(source, slots))),
      read: async () => {
        throw new RangeError('a folder has no blocks')
      }
    }
  }

  #makeFolder(parts: readonly string[]): Folder {
    let folder = this.#root
    for (const part of parts) {
      folder = folder.folders.get(part) ?? addSubfolder(folder, part)
    }
    return folder
  }

  #folderAt(path: string): Folder | undefined {
    let folder: Folder | undefined = this.#root
    for (const part of path === '' ? [] : path.split('/')) folder = folder?.folders.get(part)
    return folder
  }

  /** Encodes a folder's directory nodes. Concurrent requests share one encoding. */
  #nodesOf(folder: Folder, cid: string): Promise<Uint8Array[]> {
    const encoding =
      this.#encoding.get(cid) ??
      runInSlices(encodeAgain(folder, cid, (builder, source) => builder.nodes(source))).finally(() =>
        this.#encoding.delete(cid)
      )
    this.#encoding.set(cid, encoding)
    return encoding
  }

  *#buildFolder(folder: Folder): Generator<void, void> {
    for (const subfolder of folder.folders.values()) yield* this.#buildFolder(subfolder)
    setBuilds(folder, yield* buildBoth(folder))
    if (!isEmpty(folder)) this.#onBuilt?.(buildsOf(folder).map(each => this.#serve(folder, each)))
    for (const { cid } of buildsOf(folder)) if (!this.#byCid.has(cid)) this.#byCid.set(cid, folder)
  }
}

type Builds = Pick<Folder, 'built' | 'earlier'>

function emptyFolder(name: string, parent: Folder | undefined): Folder {
  return {
    name,
    parent,
    files: new Map(),
    folders: new Map(),
    sorted: undefined,
    count: 0,
    size: 0,
    newest: 0,
    built: undefined,
    earlier: undefined,
    builder: new DirectoryBuilder(),
    earlierBuilder: undefined,
    fileBytes: 0,
    folderBytes: 0,
    earlierFolderBytes: 0,
    earlierFolders: 0
  }
}

function addSubfolder(folder: Folder, name: string): Folder {
  const subfolder = emptyFolder(name, folder)
  editEntry(folder, name, () => folder.folders.set(name, subfolder))
  return subfolder
}

function setBuilds(folder: Folder, builds: Builds): void {
  if (folder.parent === undefined) Object.assign(folder, builds)
  else editEntry(folder.parent, folder.name, () => Object.assign(folder, builds))
}

/**
 * Applies a change to a folder's entry. Every such change must go through this function, which keeps the sums
 * correct.
 */
function editEntry(folder: Folder, name: string, edit: () => void): void {
  const before = folder.files.size + folder.folders.size
  countEntry(folder, name, -1)
  edit()
  if (folder.files.size + folder.folders.size !== before) folder.sorted = undefined
  countEntry(folder, name, 1)
}

function countEntry(folder: Folder, name: string, sign: 1 | -1): void {
  const subfolder = folder.folders.get(name)
  if (subfolder === undefined) {
    const file = folder.files.get(name)
    if (file !== undefined)
      folder.fileBytes += sign * encodedLinkSize({ name, dagSize: fileDagSize(file.size) })
  } else if (subfolder.built !== undefined) {
    const { built, earlier } = subfolder
    folder.folderBytes += sign * encodedLinkSize({ name, dagSize: built.dagSize })
    folder.earlierFolderBytes += sign * encodedLinkSize({ name, dagSize: (earlier ?? built).dagSize })
    if (earlier !== undefined) folder.earlierFolders += sign
  }
}

function countFile(from: Folder, file: TreeFile | undefined, sign: 1 | -1): void {
  if (file === undefined) return
  const { size, modified = 0 } = file
  for (let folder: Folder | undefined = from; folder !== undefined; folder = folder.parent) {
    folder.count += sign
    folder.size += sign * size
    if (modified >= (folder.newest ?? Infinity)) folder.newest = sign === 1 ? modified : undefined
  }
}

function newestIn(folder: Folder): number {
  folder.newest ??= Math.max(
    folder.files.values().reduce((newest, { modified = 0 }) => Math.max(newest, modified), 0),
    folder.folders.values().reduce((newest, subfolder) => Math.max(newest, newestIn(subfolder)), 0)
  )
  return folder.newest
}

function buildsOf({ built, earlier }: Folder): BuiltDirectory[] {
  return [built, earlier].filter(one => one != null)
}

/**
 * Builds a folder in the current layout and, if it differs, in the layout of version 0.1.0. All subfolders
 * must be built.
 */
function* buildBoth(folder: Folder): Generator<void, Builds> {
  const isShardedNow = isSharded(folder.fileBytes, folder.folderBytes)
  const wasShardedEarlier = isShardedLegacy(folder.fileBytes, folder.earlierFolderBytes)
  const built = yield* folder.builder.build(sourceOf(folder, false), isShardedNow)
  // Yields after each folder, because there may be many small ones.
  yield
  if (isShardedNow === wasShardedEarlier && folder.earlierFolders === 0) return { built, earlier: undefined }
  folder.earlierBuilder = new DirectoryBuilder()
  return { built, earlier: yield* folder.earlierBuilder.build(sourceOf(folder, true), wasShardedEarlier) }
}

function isEmpty(folder: Folder): boolean {
  return folder.files.size === 0 && folder.folders.size === 0
}

function split(path: string): [folders: string[], name: string] {
  const parts = path.split('/')
  return [parts.slice(0, -1), parts.at(-1) as string]
}

/**
 * Returns a folder's entries for the directory builder. All subfolders must be built.
 *
 * @param isEarlier - use the cids that version 0.1.0 gave the subfolders
 */
function sourceOf({ files, folders }: Folder, isEarlier: boolean): DirectorySource {
  return {
    *names(): Iterable<string> {
      yield* folders.keys()
      // A file that has just been replaced by a folder is briefly still listed as a file.
      for (const name of files.keys()) if (!folders.has(name)) yield name
    },
    entry(name: string): DirectoryEntry {
      const subfolder = folders.get(name)
      if (subfolder !== undefined) {
        const { digest, dagSize } = ((isEarlier && subfolder.earlier) || subfolder.built) as BuiltDirectory
        return { name, codec: 'dag-pb', digest, dagSize, isFolder: true }
      }
      const { cid, size } = files.get(name) as TreeFile
      const { codec, digest } = parseCid(cid)
      return { name, codec, digest, dagSize: fileDagSize(size), isFolder: false }
    }
  }
}

/** Encodes a folder's directory nodes in whichever layout (current or 0.1.0) has `cid`. */
function encodeAgain<T>(
  folder: Folder,
  cid: string,
  encode: (builder: DirectoryBuilder, source: DirectorySource) => Generator<void, T>
): Generator<void, T> {
  const isEarlier = folder.built?.cid !== cid
  const builder = isEarlier ? (folder.earlierBuilder as DirectoryBuilder) : folder.builder
  return encode(builder, sourceOf(folder, isEarlier))
}
