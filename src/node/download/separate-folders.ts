/**
 * Saves unrelated folders of the same name in different directories, e.g. `Greatest Hits` and `Greatest Hits (Queen)`. If two
 * folders merge, the same rule applies to their subfolders.
 */

import { basename, dirname, join, sep } from 'node:path'
import { albumOf } from '../../base/hit-folders.ts'
import { withoutShareIdSuffix } from '../../wire/list-message.ts'
import type { DownloadsOptions } from './download-ports.ts'
import {
  type Destination,
  type DownloadRecord,
  type DownloadRequest,
  folderIdentityOf,
  isSameRemotePath,
  type RemotePath
} from './download-record.ts'
import {
  childNameContaining,
  DownloadedDirectories,
  type DownloadedDirectory,
  type DownloadedDirectoryPorts,
  type FolderContents,
  type SourceFolder,
  subdirectoriesOf,
  subfolderOf
} from './downloaded-directories.ts'
import { locationOf } from './folder-source.ts'

export type FolderSeparationPorts = DownloadedDirectoryPorts &
  Pick<DownloadsOptions, 'destinations' | 'nicknameOf'>

/** The downloaded directories that a folder may collide with in its parent directory. */
interface CollisionContext {
  /** The default directory of the folder. */
  plain: string
  /** For `plain` and each `plain (…)` variant, the downloaded directories at or below it, oldest first. */
  occupants: Map<string, DownloadedDirectory[]>
  /** Whether another subfolder of the same download needs a directory. */
  isTaken(target: string): boolean
  /** The label to append to the folder's name instead of the peer's nickname. */
  label?: string | undefined
}

/** A candidate directory, with the downloads saved at it (`here`) and below it (`below`). */
interface Choice {
  target: string
  here: DownloadedDirectory[]
  below: DownloadedDirectory[]
}

/**
 * Chooses a folder's directory, and new names for the subfolders that would merge with an unrelated download there.
 *
 * @param named - the default destination
 */
export async function chooseSeparateFolder(
  request: DownloadRequest,
  named: Destination,
  records: readonly DownloadRecord[],
  ports: FolderSeparationPorts
): Promise<Destination> {
  const { cid, place, folder } = request.target
  if (!place?.isFolder && folder === undefined) return named
  const occupants = new DownloadedDirectories(records, ports)
  const near = await occupants.withPathPrefix(named.target)
  const contents = async () => place && (await occupants.list(place))
  const wanted: SourceFolder = { cid, place, identity: folderIdentityOf(request.target), contents }
  const singleFiles = records.filter(
    ({ isFolder, target, peers }) =>
      !isFolder && target.startsWith(named.target + sep) && !peers?.includes(place?.peer ?? '')
  )
  const separation = new FolderCollisionResolver(request.update === true, singleFiles, ports)
  const chosen = await separation.choose(wanted, {
    plain: named.target,
    occupants: byPlainName(dirname(named.target), near).get(named.name.toLowerCase()) ?? new Map(),
    isTaken: () => false,
    // The remote parent folder's name distinguishes folders of the same name, except with the `parents` option, where they have
    // the same parent.
    label: named.tree === undefined ? place?.path.split('/').at(-2) : undefined
  })
  const apart = request.names === undefined ? await separation.subfolderRenames(wanted, chosen) : []
  return { ...named, target: chosen.target, ...(apart.length > 0 && { apart: Object.fromEntries(apart) }) }
}

class FolderCollisionResolver {
  readonly #isUpdate: boolean
  readonly #ports: FolderSeparationPorts
  /** The files that were downloaded individually from other peers, by directory. */
  readonly #singleFiles: Map<string, DownloadRecord[]>

  constructor(isUpdate: boolean, singleFiles: readonly DownloadRecord[], ports: FolderSeparationPorts) {
    this.#singleFiles = Map.groupBy(singleFiles, ({ target }) => dirname(target))
    this.#isUpdate = isUpdate
    this.#ports = ports
  }

  /**
   * Chooses the directory that the folder had before, or else the first one that is unused or holds a related folder. A link or a
   * cid has no remote path, so it gets its earlier directory or the default one.
   */
  async choose(wanted: SourceFolder, context: CollisionContext): Promise<Choice> {
    const { plain, occupants } = context
    const { place } = wanted
    const earlier = [...occupants]
      .flatMap(([target, all]) =>
        all.filter(other => other.target === target && hasSameOrigin(wanted, other))
      )
      .sort((a, b) => a.order - b.order)
      .at(-1)
    const reused = earlier && (await this.#inspectDirectoryIfUsable(earlier.target, wanted, context))
    if (reused !== undefined) return reused
    if (place === undefined) return await this.#inspect(plain, context)
    // Only finished downloads are compared, because each queued folder download of this name would need a remote listing.
    const saved = [...occupants].flatMap(([target, all]) => (all.some(({ isDone }) => isDone) ? target : []))
    for (const target of new Set([plain, ...saved])) {
      const choice = await this.#inspectDirectoryIfUsable(target, wanted, context)
      if (choice !== undefined && (target === plain || choice.here.length > 0)) return choice
    }
    const label = context.label ?? this.#labelOf(place, await this.#inspect(plain, context))
    const labelled = join(
      dirname(plain),
      this.#ports.files.safeName(`${basename(plain)} (${withoutShareIdSuffix(label)})`)
    )
    for (let number = 1; ; number++) {
      const choice = await this.#inspectDirectoryIfUsable(
        number === 1 ? labelled : `${labelled} (${number})`,
        wanted,
        context
      )
      if (choice !== undefined) return choice
    }
  }

  /** Returns the subfolders, at any depth, that need another name, as pairs of their path in `wanted` and their new name. */
  async subfolderRenames(
    wanted: SourceFolder,
    { target, here, below }: Choice
  ): Promise<Array<[string, string]>> {
    const hasOthersBelow = below.length > 0 || this.#hasSingleFilesIn(target)
    if (!hasOthersBelow && here.every(other => this.#isSame(wanted, other) && !other.hasRenamed)) return []
    // A folder requested by share link cannot be listed, but an earlier download of the folder shows its subfolders.
    const tree =
      (await wanted.contents()) ?? (await here.findLast(other => hasSameOrigin(wanted, other))?.contents())
    if (tree === undefined || tree.folders.size === 0) return []
    const parts: DownloadedDirectory[][] = []
    for (const other of here) parts.push(await subdirectoriesOf(other))
    const neighbours = byPlainName(target, [...below, ...parts.flat()])
    const subfolders = Array.from(tree.folders.values(), folder => ({
      folder,
      plain: join(target, this.#ports.files.safeName(folder.name))
    }))
    const taken = new Set(subfolders.map(({ plain }) => plain.toLowerCase()))
    const isTaken = (path: string): boolean => taken.has(path.toLowerCase())
    const renamed: Array<[string, string]> = []
    for (const { folder, plain } of subfolders) {
      const occupants = neighbours.get(basename(plain).toLowerCase()) ?? new Map()
      if (occupants.size === 0 && !this.#hasSingleFilesIn(plain)) continue
      const subfolder = subfolderOf(wanted, folder.name, folder)
      const chosen = await this.choose(subfolder, { plain, occupants, isTaken })
      taken.add(chosen.target.toLowerCase())
      if (chosen.target !== plain) renamed.push([folder.name, basename(chosen.target)])
      for (const [path, name] of await this.subfolderRenames(subfolder, chosen))
        renamed.push([`${folder.name}/${path}`, name])
    }
    return renamed
  }

  #hasSingleFilesIn(directory: string): boolean {
    return this.#singleFiles.keys().some(parent => (parent + sep).startsWith(directory + sep))
  }

  /** Whether a single file in `directory` has the name of a different file of the folder, as in another rip. */
  async #clashesWithSingleFile({ contents }: SourceFolder, directory: string): Promise<boolean> {
    const files = this.#singleFiles.get(directory) ?? []
    const tree = files.length === 0 ? undefined : await contents()
    return files.some(({ name, cid }) => tree?.fileNames.has(name) && !tree.cids.has(cid))
  }

  async #inspectDirectoryIfUsable(
    target: string,
    wanted: SourceFolder,
    context: CollisionContext
  ): Promise<Choice | undefined> {
    const { destinations } = this.#ports
    const isPlain = target === context.plain
    if (!isPlain && (context.isTaken(target) || (await destinations.isFollowedPath(target)))) return undefined
    // Anyone can forge a share link that names a folder, so a download by link must not be redirected into a share.
    if (!isPlain && wanted.place === undefined && (await destinations.overlapsShare(target))) return undefined
    const choice = await this.#inspect(target, context)
    if (choice.exists && choice.here.length === 0 && (await this.#clashesWithSingleFile(wanted, target)))
      return undefined
    return (await this.#mayJoin(wanted, choice, isPlain)) ? choice : undefined
  }

  async #mayJoin(
    wanted: SourceFolder,
    { here, below, exists }: Choice & { exists: boolean },
    isPlain: boolean
  ): Promise<boolean> {
    if (here.some(other => this.#isSame(wanted, other))) return true
    const { place } = wanted
    const last = here.at(-1)
    if (last === undefined && !isPlain) return !exists && below.length === 0
    if (place === undefined) return isPlain
    // Without a listing, the conflicting subfolders cannot be determined.
    if (last === undefined) return below.length === 0 || (await wanted.contents()) !== undefined
    if ((last.place ?? last.identity) === undefined) return isPlain
    // A subfolder of the wanted folder was already downloaded into this directory.
    if (
      below.some(other => other.place?.peer === place.peer && other.place.path.startsWith(`${place.path}/`))
    )
      return true
    for (const other of here) if (await areRelated(wanted, other)) return true
    return false
  }

  /**
   * Collects the downloads at and below `target`, except finished ones whose directory was deleted. Ignores case, as many file
   * systems do.
   */
  async #inspect(target: string, { occupants }: CollisionContext): Promise<Choice & { exists: boolean }> {
    const exists = (await this.#ports.files.lstat(target)) !== undefined
    const key = target.toLowerCase()
    const all =
      occupants.get(target) ?? occupants.entries().find(([path]) => path.toLowerCase() === key)?.[1] ?? []
    const isAtTarget = (other: DownloadedDirectory): boolean => other.target.toLowerCase() === key
    const created = all.findLast(other => isAtTarget(other) && other.madeFolder)?.order ?? 0
    const current = all.filter(({ isDone }) => exists || !isDone)
    const here = current.filter(other => isAtTarget(other) && (other.order >= created || !other.isDone))
    return { target, exists, here, below: current.filter(other => !isAtTarget(other)) }
  }

  /**
   * Whether two folders are the same. For an update, a share with the same name also matches, because the update itself decides
   * whether it is a new version.
   */
  #isSame(wanted: SourceFolder, other: DownloadedDirectory): boolean {
    const { cid, place } = wanted
    if (hasSameOrigin(wanted, other) || (cid !== undefined && other.cid === cid)) return true
    return this.#isUpdate && isSameRemotePath(other.place, place && { ...place, pinned: undefined })
  }

  /** Returns the peer's nickname, or the share's name if the other folder is from the same peer. */
  #labelOf({ peer, path }: RemotePath, { here }: Choice): string {
    const share = here.at(-1)?.place?.peer === peer ? path.split('/').slice(0, -1)[0] : undefined
    return share ?? this.#ports.nicknameOf?.(peer) ?? peer.slice(-4)
  }
}

function hasSameOrigin({ identity, place }: SourceFolder, other: DownloadedDirectory): boolean {
  return (identity !== undefined && identity === other.identity) || isSameRemotePath(other.place, place)
}

/** Groups downloaded directories by the entries of `directory`. `Hits (Owls)` is filed under both `hits` and `hits (owls)`. */
function byPlainName(
  directory: string,
  all: readonly DownloadedDirectory[]
): Map<string, CollisionContext['occupants']> {
  const groups = new Map<string, CollisionContext['occupants']>()
  const sorted = all.toSorted((a, b) => a.order - b.order)
  for (const [name, occupants] of Map.groupBy(sorted, other => childNameContaining(directory, other)))
    for (const { index } of name.matchAll(/ \(|$/g)) {
      const plain = name.slice(0, index).toLowerCase()
      groups.set(plain, (groups.get(plain) ?? new Map()).set(join(directory, name), occupants))
    }
  return groups
}

/** Whether two folders of the same name belong in one directory, such as two copies of an album, or two collections of one artist. */
async function areRelated(wanted: SourceFolder, other: DownloadedDirectory): Promise<boolean> {
  const theirs = await other.contents()
  const ours = theirs && (await wanted.contents())
  if (theirs === undefined || ours === undefined) return false
  if (areCopies(ours, theirs) || isPartOf(ours, theirs) || isPartOf(theirs, ours)) return true
  // A common subfolder counts only if either folder is mostly subfolders, because two rips of an album may have the same
  // subfolder of cover scans.
  if ([ours, theirs].some(tree => isMostly(tree, () => true)) && shareSubfolder(ours, theirs)) return true
  const { path } = locationOf(wanted)
  const isNoDisc = (name: string): boolean => albumOf(name) === name
  return (
    path !== '' && path === locationOf(other).path && [ours, theirs].every(tree => isMostly(tree, isNoDisc))
  )
}

/** Whether more than half of each folder's files are in the other folder. Search results use the same rule. */
function areCopies({ cids: ours }: FolderContents, { cids: theirs }: FolderContents): boolean {
  return 2 * ours.intersection(theirs).size > Math.max(ours.size, theirs.size)
}

function isPartOf({ cids: part }: FolderContents, { cids: whole }: FolderContents): boolean {
  return part.size > 0 && part.isSubsetOf(whole)
}

/** Whether two subfolders with the same path have mostly the same files. */
function shareSubfolder(ours: FolderContents, theirs: FolderContents): boolean {
  return theirs.folders.entries().some(([local, other]) => {
    const folder = ours.folders.get(other.name) ?? ours.folders.get(local)
    return folder !== undefined && (areCopies(folder, other) || shareSubfolder(folder, other))
  })
}

/** Whether most of a folder's bytes are in subfolders whose names `counts` accepts. */
function isMostly({ folders, bytes }: FolderContents, counts: (name: string) => boolean): boolean {
  return 2 * folders.values().reduce((sum, each) => sum + (counts(each.name) ? each.bytes : 0), 0) > bytes
}
