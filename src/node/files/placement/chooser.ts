/**
 * Chooses where a download or a follow is saved: an earlier placement of its origin, else the plain name,
 * else a label or number. It has no state and does no I/O; all facts come from `ChooserFacts`. Rules:
 * docs/reference/saving.md.
 *
 * Facts are requested only when they are needed, because most choices need no listing from a peer.
 */
import { basename, dirname, join } from 'node:path'
import type { PeerKey } from '../../../base/ports.ts'
import { numberedName, safeName } from '../../../content/safe-name.ts'
import { MAX_NAME_BYTES } from '../../../wire/limits.ts'
import { pathKey } from '../downloaded-files/downloaded-file-index.ts'
import { compareLocations, compareOrigins, type Origin, originInside } from './origin.ts'
import type { Placement } from './placements.ts'
import { type FolderFiles, mayShareDirectory } from './shared-directory.ts'

const MAX_LABEL_BYTES = 100

export type RemoteFolder = NonNullable<Placement['place']>

export interface SourceFolder extends Pick<Placement, 'origin' | 'isDownload'> {
  /** Returns the folder's files, or undefined if they are unknown. Never rejects. */
  files(): Promise<FolderFiles | undefined>
}

export interface WantedFolder extends SourceFolder {
  /**
   * A link is not evidence of its origin and cannot be listed, so it gets an earlier directory or the plain
   * name.
   */
  isLink?: boolean | undefined
  isUpdate?: boolean | undefined
  /** A sent folder has no path and cannot be listed, so only its cid shows that another folder is equal. */
  isSent?: boolean | undefined
}

/** A placement's folder, or one of its subfolders. */
export interface Occupant extends SourceFolder {
  placement: Placement
  isSubfolder: boolean
  isPending: boolean
  /** Whether some of its placement's subfolders may have labels. */
  hasLabels: boolean
}

export interface Directory {
  path: string
  exists: boolean
  /** The folders that are saved as this directory, or will be, oldest first. */
  occupants: Occupant[]
  /** Returns the placements inside it. */
  below(): IteratorObject<Placement>
}

export interface Variant {
  path: string
  /** The origin of the placement there, if its download has not finished. */
  queued?: Origin | undefined
}

export interface ChooserFacts {
  directory(path: string): Promise<Directory>
  /** Returns the directories with placements that are named like `plain`, plus a label or number. */
  variantsOf(plain: string): Variant[]
  /** Whether a path is a followed folder or a group folder. */
  isFollowed(path: string): Promise<boolean>
  /** Whether files saved at a path could become part of one of the user's shares. */
  isShared(path: string): Promise<boolean>
  isTrack(name: string): boolean
  nameOf(peer: PeerKey): string
}

/**
 * What a directory is chosen for.
 *
 * - `alone`: a requested folder without its parents; `nested`: one with them
 * - `parent`: one of those parents
 * - `subfolder`: part of a requested folder that shares its directory
 */
type Role = 'alone' | 'nested' | 'parent' | 'subfolder'

interface Choice {
  wanted: WantedFolder
  plain: string
  role: Role
  /** The `pathKey` of each directory that another subfolder of the request needs. */
  reserved?: ReadonlySet<string>
  /** For a parent, whether the requested target is a track, an album or a collection. */
  isForMusic?(): Promise<boolean>
}

export async function chooseDirectory(choice: Choice, facts: ChooserFacts): Promise<Directory> {
  const { wanted, plain } = choice
  const first = await facts.directory(plain)
  const known = [first]
  // A queued download of another origin is compared only at the plain name, because each one would need a
  // remote listing.
  const { inspected = [], skipped = [] } = Object.groupBy(facts.variantsOf(plain), ({ queued }) =>
    queued && compareLocations(queued, wanted.origin) === 'different' ? 'skipped' : 'inspected'
  )
  for (const path of new Set(inspected.map(each => each.path))) known.push(await facts.directory(path))

  const earlier = known.filter(({ occupants }) => occupants.some(each => isSameSource(wanted, each)))
  const finished = known.filter(({ occupants }) => occupants.some(({ isPending }) => !isPending))
  const ownParents = known.slice(1).filter(each => each.occupants.length === 0 && hasPartsOf(wanted, each))
  for (const directory of new Set([...earlier.reverse(), ...ownParents, first, ...finished]))
    if (await isUsable(directory, choice, facts)) return directory

  const others = known.flatMap(
    (each): Array<{ origin: Origin }> => (each.occupants.length > 0 ? each.occupants : [...each.below()])
  )
  const label = labelOf(
    choice,
    [...others.map(({ origin }) => origin), ...skipped.flatMap(({ queued }) => queued ?? [])],
    facts
  )
  for (let number = 1; ; number++) {
    const suffix = ` (${safeName(label, MAX_LABEL_BYTES)})${number === 1 ? '' : ` (${number})`}`
    const name = safeName(basename(plain), MAX_NAME_BYTES - Buffer.byteLength(suffix)) + suffix
    const directory = await facts.directory(join(dirname(plain), name))
    if (await isUsable(directory, choice, facts)) return directory
  }
}

/**
 * Returns the subfolders, at any depth, that need a label in a directory, as pairs of their source path and
 * their local name.
 */
export async function labelSubfolders(
  wanted: WantedFolder,
  directory: Directory,
  facts: ChooserFacts
): Promise<Array<[string, string]>> {
  const own = directory.occupants.filter(each => isSameSource(wanted, each))
  const isAlone =
    own.length === directory.occupants.length && !directory.below().some(each => isForeign(wanted, each))
  if (isAlone && !own.some(({ hasLabels }) => hasLabels)) return []

  const files = (await wanted.files()) ?? (await own.at(-1)?.files())
  if (files === undefined || (files.content.isAlbum && directory.occupants.length > 0)) return []

  const reserved = new Set(files.subfolders.keys().map(name => pathKey(join(directory.path, safeName(name)))))
  const labels: Array<[string, string]> = []
  for (const [name, inner] of files.subfolders) {
    const subfolder = { ...wanted, origin: originInside(wanted.origin, name), files: async () => inner }
    const plain = join(directory.path, safeName(name))
    const chosen = await chooseDirectory({ wanted: subfolder, plain, role: 'subfolder', reserved }, facts)

    reserved.add(pathKey(chosen.path))
    if (chosen.path !== plain) labels.push([name, basename(chosen.path)])
    for (const [path, local] of await labelSubfolders(subfolder, chosen, facts))
      labels.push([`${name}/${path}`, local])
  }
  return labels
}

/** Returns the first of `path`, `path (2)`, `path (3)`, … that is usable. */
export async function firstUsable(
  path: string,
  isUsable: (path: string) => Promise<boolean>
): Promise<string> {
  for (let number = 1; ; number++) {
    const candidate = number === 1 ? path : join(dirname(path), numberedName(basename(path), number))
    if (await isUsable(candidate)) return candidate
  }
}

/**
 * Whether a follow may take over a directory, which it will then change as the author does.
 *
 * @param isChosenByUser - whether other downloads may be inside it
 */
export function mayFollowInto(directory: Directory, origin: Origin, isChosenByUser: boolean): boolean {
  const mayBeSame = (each: Occupant): boolean => {
    if (each.origin.peer === undefined)
      return compareOrigins(origin, each.origin) === 'same' || cameFrom(each.placement, origin)
    if (each.origin.peer !== origin.peer && !each.isDownload) return false

    const relation = compareOrigins(origin, each.origin)
    // A link names a share by its id, and an offline member's catalog by its name.
    return (
      relation === 'same' ||
      (relation === 'unknown' && (origin.path ?? each.origin.path) === each.origin.path)
    )
  }
  const occupants = directory.occupants.filter(({ isSubfolder }) => !isSubfolder || !isChosenByUser)
  if (!claimantsAmong(occupants).every(mayBeSame)) return false

  return (
    isChosenByUser ||
    directory.below().every(each => each.origin.peer === origin.peer || cameFrom(each, origin))
  )
}

async function isUsable(directory: Directory, choice: Choice, facts: ChooserFacts): Promise<boolean> {
  const { wanted, plain, role, reserved } = choice
  const { path, exists, occupants } = directory
  const isPlain = path === plain
  if (!isPlain && (reserved?.has(pathKey(path)) || (await facts.isFollowed(path)))) return false
  // Anyone can forge a link that names a folder, so a link must not be redirected into a share.
  if (wanted.isLink && role !== 'subfolder') return isPlain || !(await facts.isShared(path))
  if (occupants.length > 0) return await mayJoin(occupants, choice)

  if (!isPlain && !hasPartsOf(wanted, directory)) return !exists && !directory.below().some(() => true)
  return await (role === 'parent'
    ? mayShareParent(directory, choice, facts)
    : fitsAround(directory, wanted, facts))
}

/**
 * A recreated parent belongs to its first original. Only music of several origins is filed under one parent,
 * such as an artist.
 */
async function mayShareParent(directory: Directory, choice: Choice, facts: ChooserFacts): Promise<boolean> {
  const { wanted, isForMusic } = choice
  const hasRecreatedIt = ({ tree, isDownload, origin }: Placement): boolean =>
    tree !== undefined && tree.length < directory.path.length && !isDownload && origin.peer !== undefined
  const first = wanted.isDownload ? undefined : directory.below().find(hasRecreatedIt)
  if (first === undefined || compareLocations(first.origin, wanted.origin) !== 'different') return true
  if (!(await isForMusic?.())) return false
  if (first.kind === 'file') return facts.isTrack(first.name)

  const { occupants } = await facts.directory(first.path)
  return (await occupants.find(({ placement }) => placement.copy === first.copy)?.files())?.isMusic === true
}

/**
 * A directory belongs to its first origin, or to the original of a download. Any other origin is compared
 * every time.
 */
async function mayJoin(occupants: readonly Occupant[], { wanted, role }: Choice): Promise<boolean> {
  const claimants = claimantsAmong(occupants)
  if (isSameSource(wanted, claimants[0] as Occupant)) return true

  const latest = new Map<string, Occupant>()
  for (const each of claimants)
    if (!isSameSource(wanted, each))
      latest.set(JSON.stringify([each.origin.peer, each.origin.shareId, each.origin.path]), each)

  for (const other of latest.values()) {
    if (compareOrigins(wanted.origin, other.origin) === 'same') continue
    const theirs = await other.files()
    const ours = theirs && (await wanted.files())
    if (theirs === undefined || ours === undefined) return false

    // Their enclosing folders have been compared, so only albums can still conflict.
    const isSettled =
      role === 'subfolder' && other.isSubfolder && !ours.content.isAlbum && !theirs.content.isAlbum
    if (!isSettled && !mayShareDirectory({ ...wanted, files: ours }, { ...other, files: theirs }))
      return false
  }
  return true
}

/** A download has no claim on a directory that also holds its original. */
function claimantsAmong(occupants: readonly Occupant[]): readonly Occupant[] {
  const originals = occupants.filter(({ isDownload }) => !isDownload)
  return originals.length > 0 ? originals : occupants
}

/**
 * Whether a folder may use a directory that so far is only the parent of other downloads, or the user's own.
 */
async function fitsAround(directory: Directory, wanted: WantedFolder, facts: ChooserFacts): Promise<boolean> {
  const foreign = [...directory.below().filter(each => isForeign(wanted, each))]
  if (foreign.length === 0) return true

  const files = await wanted.files()
  if (files === undefined) return false

  const cids = new Map(
    files.content.files.map(({ path, cid }) => [join(directory.path, safeName(path)), cid])
  )
  const isOtherFile = ({ kind, path, origin }: Placement): boolean =>
    kind === 'file' && (cids.get(path) ?? origin.cid) !== origin.cid
  if (foreign.some(isOtherFile)) return false

  return files.isCollection || (await labelSubfolders(wanted, directory, facts)).length === 0
}

/** Whether an occupant is some version of the wanted folder. */
function isSameSource({ origin, isUpdate, isSent }: WantedFolder, other: Occupant): boolean {
  if (isSent) return origin.cid === other.origin.cid

  // An update itself decides whether it continues a download by cid, or one from another share of the same
  // name.
  if (other.origin.peer === undefined) return cameFrom(other.placement, origin) && isUpdate === true
  if (isUpdate && compareLocations({ ...origin, shareId: undefined }, other.origin) === 'same') return true
  return compareLocations(origin, other.origin) === 'same'
}

function cameFrom({ sources = [] }: Placement, { peer = '' }: Origin): boolean {
  return sources.includes(peer)
}

function isForeign({ origin }: WantedFolder, other: Placement): boolean {
  return other.origin.peer === undefined
    ? !cameFrom(other, origin)
    : compareLocations(other.origin, origin) !== 'inside'
}

function hasPartsOf({ origin }: WantedFolder, directory: Directory): boolean {
  return directory
    .below()
    .some(each => each.tree !== undefined && compareLocations(each.origin, origin) === 'inside')
}

/**
 * Returns what tells a folder apart from others of its name: its parent, its peer, or else a further
 * ancestor.
 */
function labelOf(
  { wanted: { origin }, role }: Choice,
  others: readonly Origin[],
  facts: ChooserFacts
): string {
  const ancestorsOf = ({ shareName = '', path }: Origin): string[] =>
    path ? [shareName, ...path.split('/').slice(0, -1)].reverse() : []
  const differsFrom =
    (some: readonly Origin[]) =>
    (name: string, i: number): boolean =>
      name !== '' && some.every(other => ![name, ''].includes(ancestorsOf(other)[i] ?? '/'))

  const rivals = others.filter(other => compareLocations(origin, other) !== 'same')
  const [parent = ''] = ancestorsOf(origin)
  if (role === 'alone' && differsFrom(rivals)(parent, 0)) return parent

  const ofSamePeer = rivals.filter(({ peer }) => peer === origin.peer)
  const peer = facts.nameOf(origin.peer ?? '')
  const level = ofSamePeer.length > 0 ? ancestorsOf(origin).findIndex(differsFrom(ofSamePeer)) : -1
  const ancestor = ancestorsOf(origin)[level]
  if (ancestor === undefined) return peer
  return differsFrom(rivals)(ancestor, level) ? ancestor : `${peer}, ${ancestor}`
}
