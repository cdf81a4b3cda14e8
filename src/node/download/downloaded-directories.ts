/**
 * Finds the downloaded folders that occupy, or will occupy, a directory, and lists their contents.
 */

import { basename, dirname, join, posix, sep } from 'node:path'
import type { PeerKey } from '../../base/ports.ts'
import { reasonOf } from '../../base/reasons.ts'
import { MAX_DIRECTORY_ENTRIES } from '../../wire/limits.ts'
import { isFolderRow } from '../downloaded-files/downloaded-file-index.ts'
import { containsRealPath, pathInside } from '../paths.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { DownloadsOptions } from './download-ports.ts'
import { type DownloadRecord, folderIdentityOf, localCopyIdOf, type RemotePath } from './download-record.ts'
import { type Provenance, sourceOf } from './folder-source.ts'

/** The timeout for listing a remote folder, in ms. After it, the folder's content is treated as unknown. */
const LIST_TIMEOUT_MS = 10_000

export type DownloadedDirectoryPorts = Pick<
  DownloadsOptions,
  'files' | 'placed' | 'remotePaths' | 'clock' | 'onError'
>

/** The files of a folder, at any depth. */
export class FolderContents {
  /** The folder's name at the source. */
  readonly name: string
  /** The subfolders, by local name. */
  readonly folders = new Map<string, FolderContents>()
  readonly cids = new Set<string>()
  /** The names of the files directly in the folder. Known only for a remote listing. */
  readonly fileNames = new Set<string>()
  bytes = 0

  constructor(name = '') {
    this.name = name
  }

  /**
   * Adds a file.
   *
   * @param source - the file's parent folders, as the source names them
   * @param local - the local names of the same folders
   */
  add(
    source: readonly string[],
    local: readonly string[],
    file: { cid: string; size: number; name?: string },
    depth = 0
  ): void {
    this.cids.add(file.cid)
    this.bytes += file.size
    const name = local[depth]
    if (name === undefined && file.name !== undefined) this.fileNames.add(file.name)
    if (name === undefined) return
    const folder = this.folders.get(name) ?? new FolderContents(source[depth])
    this.folders.set(name, folder)
    folder.add(source, local, file, depth + 1)
  }
}

/** A folder and its origin. The cid of a subfolder is unknown. */
export interface SourceFolder extends Provenance {
  /** Returns the folder's contents, or undefined if it cannot be listed. Never rejects. */
  contents(): Promise<FolderContents | undefined>
}

/** A downloaded folder, or one of its subfolders. The download may still be queued, or may have been removed from the list. */
export interface DownloadedDirectory extends SourceFolder, Pick<DownloadRecord, 'target' | 'madeFolder'> {
  /** The download's rank by age; later downloads have higher numbers. */
  order: number
  isDone: boolean
  /** Some of the directory's subfolders may have a local name that differs from their name at the source. */
  hasRenamed: boolean
  /** The download fetches only selected files, and saves no subfolders. */
  isSelection?: boolean | undefined
}

type FolderDownload = Omit<DownloadedDirectory, 'contents' | 'order' | 'hasRenamed'> &
  Pick<DownloadRecord, 'apart'> & {
    /** The id of the local copy. Undefined if the downloaded-file index has only part of the folder. */
    copy: string | undefined
    /** The download has left the list, so its directory will not receive the remote folder's current files. */
    isRemoved?: boolean
  }

/** Looks up downloaded directories for a single request, and lists each remote folder at most once. */
export class DownloadedDirectories {
  readonly #records: readonly DownloadRecord[]
  readonly #ports: DownloadedDirectoryPorts
  readonly #listed = new Map<string, Promise<FolderContents | undefined>>()
  readonly #unreachable = new Set<PeerKey>()

  constructor(records: readonly DownloadRecord[], ports: DownloadedDirectoryPorts) {
    this.#records = records
    this.#ports = ports
  }

  /**
   * Returns the downloaded directories at or below `target`, or at or below a sibling whose name starts with the name of
   * `target`.
   */
  async withPathPrefix(target: string): Promise<DownloadedDirectory[]> {
    const [parent, prefix] = [dirname(target), target.toLowerCase()]
    const isNear = (other: { target: string }): boolean => other.target.toLowerCase().startsWith(prefix)
    const found: DownloadedDirectory[] = []
    for (const [order, download] of this.#listFolderDownloads().entries()) {
      if (isNear(download)) found.push(this.#describeDirectory(download, order))
      else if (!download.isSelection && containsRealPath(download.target, parent)) {
        const outer = this.#describeDirectory(download, order, pathInside(download.target, parent))
        for (const part of await siblingSubdirectories(target, outer)) if (isNear(part)) found.push(part)
      }
    }
    return found
  }

  /**
   * Requests a folder's listing from its owner. Returns undefined on failure; never rejects.
   *
   * @param apart - see `DownloadRecord.apart`
   */
  list(place: RemotePath, apart: DownloadRecord['apart'] = {}): Promise<FolderContents | undefined> {
    const key = JSON.stringify([place.peer, place.pinned ?? place.path, apart])
    const listed = this.#listed.get(key) ?? this.#requestListing(place, new Map(Object.entries(apart)))
    this.#listed.set(key, listed)
    return listed
  }

  async #requestListing(
    place: RemotePath,
    apart: ReadonlyMap<string, string>
  ): Promise<FolderContents | undefined> {
    const { files, remotePaths, clock, onError } = this.#ports
    if (this.#unreachable.has(place.peer)) return undefined
    using limit = timeLimit(clock, LIST_TIMEOUT_MS)
    const tree = new FolderContents()
    let count = 0
    try {
      for await (const file of remotePaths?.filesAt(place, limit.signal) ?? []) {
        if (++count > MAX_DIRECTORY_ENTRIES) return undefined
        const source = foldersOf(file.path)
        const local = localNames(source, apart).map(name => files.safeName(name))
        tree.add(source, local, { ...file, name: files.safeName(posix.basename(file.path)) })
      }
    } catch (error) {
      onError?.(error)
      if (reasonOf(error) === 'path-missing') return tree
      this.#unreachable.add(place.peer)
      return undefined
    }
    return tree
  }

  /** Returns all folder downloads, oldest first. */
  #listFolderDownloads(): FolderDownload[] {
    const listed = new Set(this.#records.map(localCopyIdOf))
    const unlisted = this.#ports.placed
      .copies()
      .filter(({ id, isFolder, follow }) => isFolder && follow === undefined && !listed.has(id))
      .map(copy => ({
        ...sourceOf(copy),
        target: copy.root,
        copy: copy.id,
        isDone: true,
        isRemoved: true,
        isSelection: copy.isSelection
      }))
    const folders = this.#records.filter(
      ({ cid, owner, isFolder, place }) => cid !== '' && owner !== 'replica' && (isFolder || place?.isFolder)
    )
    return [
      ...unlisted,
      ...folders.map(record => ({
        ...record,
        // Legacy records have only the path, in `places`.
        place: record.place ?? (record.places?.length === 1 ? record.places[0] : undefined),
        copy: record.filtered ? undefined : localCopyIdOf(record),
        isDone: record.state === 'done',
        isSelection: record.names !== undefined
      }))
    ]
  }

  /** @param inside - only the files below this path are needed */
  #describeDirectory(download: FolderDownload, order: number, inside = ''): DownloadedDirectory {
    const { placed } = this.#ports
    const { copy = '', place, apart, isRemoved } = download
    const load = async (): Promise<FolderContents | undefined> => {
      if (place !== undefined && !isRemoved && placed.totals(copy).files === 0)
        return await this.list(place, apart)
      const tree = new FolderContents()
      for (const row of placed.rowsBelow(copy, inside))
        if (!isFolderRow(row) && row.wanted !== null)
          tree.add(foldersOf(row.source), foldersOf(row.path), row.wanted)
      return tree
    }
    let contents: ReturnType<typeof load> | undefined
    const hasRenamed = apart !== undefined || placed.renamedRows(copy, 1).length > 0
    return { ...download, order, hasRenamed, contents: () => (contents ??= load()) }
  }
}

/** Returns the subfolders that a downloaded directory is known to contain. */
export async function subdirectoriesOf(outer: DownloadedDirectory): Promise<DownloadedDirectory[]> {
  const tree = outer.isSelection ? undefined : await outer.contents()
  return Array.from(tree?.folders ?? [], ([local, folder]) => subdirectoryOf(outer, local, folder))
}

/** Returns the subfolder `name` of a folder. */
export function subfolderOf(
  { place, identity }: SourceFolder,
  name: string,
  tree: FolderContents | undefined
): SourceFolder {
  const [from, share, path]: string[] = JSON.parse(identity ?? '[]')
  return {
    cid: undefined,
    place: place && {
      peer: place.peer,
      path: `${place.path}/${name}`,
      pinned: place.pinned && `${place.pinned}/${name}`
    },
    identity: share && folderIdentityOf({ from, folder: { share, path: path ? `${path}/${name}` : name } }),
    contents: async () => tree
  }
}

/** Maps the segments of a subfolder's source path to local names, applying `DownloadRecord.apart`. */
export function localNames(source: readonly string[], apart: ReadonlyMap<string, string>): string[] {
  return source.map((name, i) => apart.get(source.slice(0, i + 1).join('/')) ?? name)
}

/** Returns the name of the entry in `directory` that is, or contains, a downloaded directory. */
export function childNameContaining(directory: string, { target }: DownloadedDirectory): string {
  return target.slice(join(directory, sep).length).split(sep)[0] as string
}

/**
 * Returns the subfolders that an enclosing download saves in the parent of `target`. If that download cannot be listed, it is
 * assumed to contain `target`.
 */
async function siblingSubdirectories(
  target: string,
  outer: DownloadedDirectory
): Promise<DownloadedDirectory[]> {
  let tree = await outer.contents()
  const isListed = tree !== undefined
  let parent = outer
  for (const name of foldersOf(pathInside(outer.target, target))) {
    tree = tree?.folders.get(name)
    parent = subdirectoryOf(parent, name, tree)
  }
  return isListed ? await subdirectoriesOf(parent) : [subdirectoryOf(parent, basename(target), undefined)]
}

function subdirectoryOf(
  outer: DownloadedDirectory,
  local: string,
  tree: FolderContents | undefined
): DownloadedDirectory {
  const { target, order, madeFolder, isDone, hasRenamed } = outer
  const source = subfolderOf(outer, tree?.name ?? local, tree)
  return { ...source, target: join(target, local), order, madeFolder, isDone, hasRenamed }
}

function foldersOf(path: string): string[] {
  return path.split('/').slice(0, -1)
}
