/**
 * The folders of a share as IPFS has them: their cids, kept up with what is hashed. Only folders that changed, and those
 * above them, are built again.
 */
import {
  buildInSteps,
  ContentError,
  type Directory,
  type DirectoryEntry,
  fileDagSize,
  isSharded,
  parseCid,
  type ShardRule,
  wasSharded
} from '../../../content/index.ts'
import type { ServedFile } from '../../../swarm/index.ts'
import { runInSlices } from '../../timing/run-in-slices.ts'

/** Entries made in one step. */
const STEP_ENTRIES = 250

interface TreeFile {
  cid: string
  /** Bytes. */
  size: number
}

type Built = Omit<Directory, 'nodes'>

interface Folder {
  name: string
  above: Folder | undefined
  files: Map<string, TreeFile>
  folders: Map<string, Folder>
  /** Grows with every change in it or below. */
  version: number
  /** Undefined when something in it changed. Its nodes are made again when somebody asks for them. */
  built: Built | undefined
  /** As version 0.1.0 built it, where that gives another cid: links of that time lead there. */
  earlier: Built | undefined
  held?: Disposable | undefined
}

export class FolderTree {
  readonly #root: Folder = emptyFolder('', undefined)
  readonly #byCid = new Map<string, Set<Folder>>()
  /** Nodes that are being made for somebody, by cid. */
  readonly #making = new Map<string, Promise<Uint8Array[]>>()
  readonly #hold: ((folders: ServedFile[]) => Disposable) | undefined

  /** @param hold - receives each folder when it is built; the result is disposed when that folder changes */
  constructor(hold?: (folders: ServedFile[]) => Disposable) {
    this.#hold = hold
  }

  /** Cid of the whole; undefined while something has changed. */
  get cid(): string | undefined {
    return this.#root.built?.cid
  }

  /** @param path - inside, parts joined with `/` */
  set(path: string, file: TreeFile): void {
    const [folders, name] = split(path)
    const folder = this.#makeFolder(folders)
    folder.files.set(name, file)
    this.#changed(folder)
  }

  /** Adds a folder that may stay empty. */
  addFolder(path: string): void {
    this.#changed(this.#makeFolder(path === '' ? [] : path.split('/')))
  }

  delete(path: string): void {
    const [folders, name] = split(path)
    let folder: Folder | undefined = this.#root
    for (const part of folders) folder = folder?.folders.get(part)
    if (folder?.files.delete(name) !== true) return
    this.#changed(folder)
    // IPFS could have empty folders; shares have only what is in their files' paths.
    for (let empty = folder; empty.above != null && isEmpty(empty); empty = empty.above)
      empty.above.folders.delete(empty.name)
  }

  /** Builds what changed, bottom up. What changes meanwhile is built in the next run. */
  *build(): Generator<void, void> {
    yield* this.#buildFolder(this.#root)
  }

  /** Cid of a folder inside; the empty path is the whole. Undefined when there is none, or while it is not built. */
  cidAt(path: string): string | undefined {
    return this.#folderAt(path)?.built?.cid
  }

  /** The path inside of a folder that has this cid now. */
  pathOf(cid: string): string | undefined {
    const [found] = this.#byCid.get(cid) ?? []
    const names: string[] = []
    for (let folder = found; folder?.above !== undefined; folder = folder.above) names.unshift(folder.name)
    return found && names.join('/')
  }

  /** Whether there are files below a path inside. */
  hasFolder(path: string): boolean {
    return this.#folderAt(path) !== undefined
  }

  /** A folder of the tree, to be served: it has nodes and no blocks. */
  find(cid: string): ServedFile | undefined {
    const [folder] = this.#byCid.get(cid) ?? []
    const built = folder && buildsOf(folder).find(one => one.cid === cid)
    return folder && built && this.#serve(folder, built)
  }

  #serve(folder: Folder, { cid, dagSize }: Built): ServedFile {
    return {
      root: cid,
      name: folder.name,
      size: dagSize,
      blocks: 0,
      has: () => false,
      innerNodes: () => this.#nodesOf(folder, cid),
      read: async () => {
        throw new RangeError('a folder has no blocks')
      }
    }
  }

  #makeFolder(parts: readonly string[]): Folder {
    let folder = this.#root
    for (const part of parts) {
      const below = folder.folders.get(part) ?? emptyFolder(part, folder)
      folder.folders.set(part, below)
      folder = below
    }
    return folder
  }

  #folderAt(path: string): Folder | undefined {
    let folder: Folder | undefined = this.#root
    for (const part of path === '' ? [] : path.split('/')) folder = folder?.folders.get(part)
    return folder
  }

  /** Made once for all who ask meanwhile. @throws ContentError `changed` when the folder is another one by now */
  #nodesOf(folder: Folder, cid: string): Promise<Uint8Array[]> {
    const making =
      this.#making.get(cid) ?? runInSlices(nodesInSteps(folder, cid)).finally(() => this.#making.delete(cid))
    this.#making.set(cid, making)
    return making
  }

  *#buildFolder(folder: Folder): Generator<void, void> {
    const { version } = folder
    // A copy: between two steps others may change the map.
    for (const below of [...folder.folders.values()]) {
      if (below.built == null) yield* this.#buildFolder(below)
    }
    const entries = yield* entriesOf(folder)
    const { nodes, ...built } = yield* buildInSteps(entries)
    const before = entriesBefore(folder, entries)
    // Only what takes shards today, with folders among its names, may have been without them.
    const hadNone = nodes.length > 1 && folder.folders.size > 0 && !wasSharded(before)
    const earlier = hadNone || before !== entries ? yield* buildEarlier(before) : undefined
    // Many folders are small, and each is a step of its own.
    yield
    // It changed meanwhile: what was built is old already.
    if (folder.version !== version) return
    Object.assign(folder, { built, earlier })
    folder.held?.[Symbol.dispose]()
    if (!isEmpty(folder)) folder.held = this.#hold?.(buildsOf(folder).map(each => this.#serve(folder, each)))
    for (const { cid } of buildsOf(folder)) {
      const same = this.#byCid.get(cid) ?? new Set()
      this.#byCid.set(cid, same.add(folder))
    }
  }

  #changed(from: Folder): void {
    for (let folder: Folder | undefined = from; folder != null; folder = folder.above) {
      for (const { cid } of buildsOf(folder)) {
        const same = this.#byCid.get(cid)
        same?.delete(folder)
        if (same?.size === 0) this.#byCid.delete(cid)
      }
      folder.held?.[Symbol.dispose]()
      folder.version++
      folder.built = undefined
      folder.earlier = undefined
    }
  }
}

function emptyFolder(name: string, above: Folder | undefined): Folder {
  return {
    name,
    above,
    files: new Map(),
    folders: new Map(),
    version: 0,
    built: undefined,
    earlier: undefined
  }
}

function buildsOf({ built, earlier }: Folder): Built[] {
  return [built, earlier].filter(one => one != null)
}

function* buildEarlier(entries: DirectoryEntry[]): Generator<void, Built> {
  const { nodes: _, ...built } = yield* buildInSteps(entries, wasSharded)
  return built
}

function isEmpty(folder: Folder): boolean {
  return folder.files.size === 0 && folder.folders.size === 0
}

function split(path: string): [folders: string[], name: string] {
  const parts = path.split('/')
  return [parts.slice(0, -1), parts.at(-1) as string]
}

/** Without folders that changed a moment ago: whoever builds with these finds the folder changed, too. */
function* entriesOf({ files, folders }: Folder): Generator<void, DirectoryEntry[]> {
  const entries: DirectoryEntry[] = []
  for (const { name, built } of folders.values()) {
    if (built == null) continue
    entries.push({ name, codec: 'dag-pb', digest: built.digest, dagSize: built.dagSize, isFolder: true })
  }
  for (const [name, { cid, size }] of [...files]) {
    // A file that has just become a folder is still known as a file, for a moment.
    if (folders.has(name)) continue
    const { codec, digest } = parseCid(cid)
    entries.push({ name, codec, digest, dagSize: fileDagSize(size), isFolder: false })
    if (entries.length % STEP_ENTRIES === 0) yield
  }
  return entries
}

/** The same `entries` when version 0.1.0 gave all folders in it the cids that they have today. */
function entriesBefore({ folders }: Folder, entries: DirectoryEntry[]): DirectoryEntry[] {
  if (!folders.values().some(({ earlier }) => earlier != null)) return entries
  return entries.map(entry => {
    const earlier = entry.isFolder ? folders.get(entry.name)?.earlier : undefined
    return earlier == null ? entry : { ...entry, digest: earlier.digest, dagSize: earlier.dagSize }
  })
}

function* nodesInSteps(folder: Folder, cid: string): Generator<void, Uint8Array[]> {
  const isEarlier = folder.earlier?.cid === cid
  const today = yield* entriesOf(folder)
  const entries = isEarlier ? entriesBefore(folder, today) : today
  const rule: ShardRule = isEarlier ? wasSharded : isSharded
  const directory = yield* buildInSteps(entries, rule)
  if (directory.cid !== cid) throw new ContentError({ code: 'changed', name: folder.name })
  return directory.nodes
}
