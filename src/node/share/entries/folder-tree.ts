/**
 * The folders of a set of files as IPFS has them. Add all files and folders first, then build: a built tree must not change.
 */
import { firstIndex } from '../../../base/first-index.ts'
import {
  type BuiltDirectory,
  DirectoryBuilder,
  type DirectoryEntry,
  type DirectorySource,
  fileDagSize,
  isSharded,
  linkBytes,
  parseCid,
  wasSharded
} from '../../../content/index.ts'
import type { ServedFile } from '../../../swarm/index.ts'
import { runInSlices } from '../../timing/run-in-slices.ts'

interface TreeFile {
  cid: string
  /** Bytes. */
  size: number
  modified?: number | undefined
}

interface Folder {
  name: string
  above: Folder | undefined
  files: Map<string, TreeFile>
  folders: Map<string, Folder>
  sorted: string[] | undefined
  /** Of all files below it. `newest` is undefined after the newest was removed. */
  count: number
  size: number
  newest: number | undefined
  /** Its nodes are made again when somebody asks for them. */
  built: BuiltDirectory | undefined
  /** As version 0.1.0 built it, where that gives another cid: links of that time lead there. */
  earlier: BuiltDirectory | undefined
  builder: DirectoryBuilder
  earlierBuilder: DirectoryBuilder | undefined
  /** Sums of `linkBytes`: of the files, of the built subfolders, and of those as version 0.1.0 built them. */
  fileBytes: number
  folderBytes: number
  earlierFolderBytes: number
  /** Subfolders that have `earlier`. */
  earlierFolders: number
}

export class FolderTree {
  readonly #root: Folder = emptyFolder('', undefined)
  readonly #byCid = new Map<string, Folder>()
  /** Nodes that are being made for somebody, by cid. */
  readonly #making = new Map<string, Promise<Uint8Array[]>>()
  readonly #onBuilt: ((folders: ServedFile[]) => void) | undefined

  /** @param onBuilt - receives each folder that is not empty when it is built */
  constructor(onBuilt?: (folders: ServedFile[]) => void) {
    this.#onBuilt = onBuilt
  }

  /** Cid of the whole; undefined until it is built. */
  get cid(): string | undefined {
    return this.#root.built?.cid
  }

  /** @param path - inside, parts joined with `/` */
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

  /** Cid of a folder inside; the empty path is the whole. Undefined when there is none, or while it is not built. */
  cidAt(path: string): string | undefined {
    return this.#folderAt(path)?.built?.cid
  }

  /** Of the files below a folder. */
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
    for (let i = firstIndex(names.length, at => (names[at] as string) >= from); i < names.length; i++)
      yield names[i] as string
  }

  /** A folder of the tree, to be served: it has nodes and no blocks. */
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

  /** Made once for all who ask meanwhile. */
  #nodesOf(folder: Folder, cid: string): Promise<Uint8Array[]> {
    const making =
      this.#making.get(cid) ??
      runInSlices(encodeAgain(folder, cid, (builder, source) => builder.nodes(source))).finally(() =>
        this.#making.delete(cid)
      )
    this.#making.set(cid, making)
    return making
  }

  *#buildFolder(folder: Folder): Generator<void, void> {
    for (const below of folder.folders.values()) yield* this.#buildFolder(below)
    setBuilds(folder, yield* buildBoth(folder))
    if (!isEmpty(folder)) this.#onBuilt?.(buildsOf(folder).map(each => this.#serve(folder, each)))
    for (const { cid } of buildsOf(folder)) if (!this.#byCid.has(cid)) this.#byCid.set(cid, folder)
  }
}

type Builds = Pick<Folder, 'built' | 'earlier'>

function emptyFolder(name: string, above: Folder | undefined): Folder {
  return {
    name,
    above,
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
  const below = emptyFolder(name, folder)
  editEntry(folder, name, () => folder.folders.set(name, below))
  return below
}

function setBuilds(folder: Folder, builds: Builds): void {
  if (folder.above === undefined) Object.assign(folder, builds)
  else editEntry(folder.above, folder.name, () => Object.assign(folder, builds))
}

/** Every change to what a name in a folder stands for goes through here, which keeps the sums right. */
function editEntry(folder: Folder, name: string, edit: () => void): void {
  const before = folder.files.size + folder.folders.size
  countEntry(folder, name, -1)
  edit()
  if (folder.files.size + folder.folders.size !== before) folder.sorted = undefined
  countEntry(folder, name, 1)
}

function countEntry(folder: Folder, name: string, sign: 1 | -1): void {
  const below = folder.folders.get(name)
  if (below === undefined) {
    const file = folder.files.get(name)
    if (file !== undefined) folder.fileBytes += sign * linkBytes({ name, dagSize: fileDagSize(file.size) })
  } else if (below.built !== undefined) {
    const { built, earlier } = below
    folder.folderBytes += sign * linkBytes({ name, dagSize: built.dagSize })
    folder.earlierFolderBytes += sign * linkBytes({ name, dagSize: (earlier ?? built).dagSize })
    if (earlier !== undefined) folder.earlierFolders += sign
  }
}

function countFile(from: Folder, file: TreeFile | undefined, sign: 1 | -1): void {
  if (file === undefined) return
  const { size, modified = 0 } = file
  for (let folder: Folder | undefined = from; folder !== undefined; folder = folder.above) {
    folder.count += sign
    folder.size += sign * size
    if (modified >= (folder.newest ?? Infinity)) folder.newest = sign === 1 ? modified : undefined
  }
}

function newestIn(folder: Folder): number {
  folder.newest ??= Math.max(
    folder.files.values().reduce((newest, { modified = 0 }) => Math.max(newest, modified), 0),
    folder.folders.values().reduce((newest, below) => Math.max(newest, newestIn(below)), 0)
  )
  return folder.newest
}

function buildsOf({ built, earlier }: Folder): BuiltDirectory[] {
  return [built, earlier].filter(one => one != null)
}

/** All subfolders must be built. */
function* buildBoth(folder: Folder): Generator<void, Builds> {
  const takesShards = isSharded(folder.fileBytes, folder.folderBytes)
  const tookShards = wasSharded(folder.fileBytes, folder.earlierFolderBytes)
  const built = yield* folder.builder.build(sourceOf(folder, false), takesShards)
  // Many folders are small, and each is a step of its own.
  yield
  if (takesShards === tookShards && folder.earlierFolders === 0) return { built, earlier: undefined }
  folder.earlierBuilder = new DirectoryBuilder()
  return { built, earlier: yield* folder.earlierBuilder.build(sourceOf(folder, true), tookShards) }
}

function isEmpty(folder: Folder): boolean {
  return folder.files.size === 0 && folder.folders.size === 0
}

function split(path: string): [folders: string[], name: string] {
  const parts = path.split('/')
  return [parts.slice(0, -1), parts.at(-1) as string]
}

/** All subfolders must be built. @param isEarlier - with the cids that version 0.1.0 gave them */
function sourceOf({ files, folders }: Folder, isEarlier: boolean): DirectorySource {
  return {
    *names(): Iterable<string> {
      yield* folders.keys()
      // A file that has just become a folder is still known as a file, for a moment.
      for (const name of files.keys()) if (!folders.has(name)) yield name
    },
    entry(name: string): DirectoryEntry {
      const below = folders.get(name)
      if (below !== undefined) {
        const { digest, dagSize } = ((isEarlier && below.earlier) || below.built) as BuiltDirectory
        return { name, codec: 'dag-pb', digest, dagSize, isFolder: true }
      }
      const { cid, size } = files.get(name) as TreeFile
      const { codec, digest } = parseCid(cid)
      return { name, codec, digest, dagSize: fileDagSize(size), isFolder: false }
    }
  }
}

/** Encodes nodes of the build that has `cid`. */
function encodeAgain<T>(
  folder: Folder,
  cid: string,
  encode: (builder: DirectoryBuilder, source: DirectorySource) => Generator<void, T>
): Generator<void, T> {
  const isEarlier = folder.built?.cid !== cid
  const builder = isEarlier ? (folder.earlierBuilder as DirectoryBuilder) : folder.builder
  return encode(builder, sourceOf(folder, isEarlier))
}
