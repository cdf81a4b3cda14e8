/**
 * Chooses the cover image of a folder, and classifies the folder by its contents. Pure.
 */
import { albumOf, baseNameOf, compareNames, isArtworkName, isAudio } from './hit-folders.ts'

export const FOLDER_KINDS = ['audio', 'image', 'video', 'document'] as const
export type FolderKind = (typeof FOLDER_KINDS)[number]

export interface FolderChild {
  path: string
  mime: string
}

/** Ranks an image by the words in its file name; lower is better. The first rule that matches applies. */
const RANKS: ReadonlyArray<[words: RegExp, rank: number]> = [
  [/\b(back|rear|inlay|inside|tray|spine|booklet)(cover)?\b/, 7],
  [/\b(albumart)?(small|thumb)\b/, 4],
  [/\bfront(cover)?\b/, 1],
  [/\b(cover|folder)\b/, 2],
  [/\b(cd|dis[ck])\b/, 6],
  [/\balbum(art)?\b/, 3]
]
/** The rank of an image whose file name matches no rule in `RANKS`. Lower ranks indicate a front cover. */
const DEFAULT_RANK = 5
const MAX_ARTWORK_FOLDERS = 2
/** The number of subfolders with a disc's name that are checked for audio. */
const MAX_CHECKED_DISCS = 2

type ListChildren = (path: string) => Promise<readonly FolderChild[]>

/** Whether the node can generate a thumbnail for this format. */
export function hasThumbnail({ mime }: Pick<FolderChild, 'mime'>): boolean {
  return /^image\/(p?jpeg|png|webp|gif)$/.test(mime)
}

/** Also accepts HEIC, because photo services export JPEGs under their original names. */
export function mayHaveThumbnail(file: Pick<FolderChild, 'mime'>): boolean {
  return hasThumbnail(file) || /^image\/hei[cf]$/.test(file.mime)
}

/**
 * Returns the dominant kind of a folder's contents. Undefined if it is not an album and no kind makes up half
 * of its items.
 */
export async function folderKind(
  path: string,
  children: readonly FolderChild[],
  childrenOf: ListChildren
): Promise<FolderKind | undefined> {
  return (await discIn(path, children, childrenOf)) === undefined ? dominantKind(children) : 'audio'
}

function dominantKind(children: readonly FolderChild[]): FolderKind | undefined {
  const kinds = Object.groupBy(children, kindOf)
  // Compares audio files mainly with folders and videos, because an album may have more artwork scans and
  // logs than tracks, whereas a video course may include a few audio files.
  const otherCount = (kinds.folder?.length ?? 0) + (kinds.video?.length ?? 0)
  if (kinds.audio !== undefined && kinds.audio.length >= Math.max(otherCount, children.length / 5))
    return 'audio'
  return FOLDER_KINDS.find(kind => 2 * (kinds[kind]?.length ?? -1) >= children.length)
}

/**
 * Yields the candidate cover files of a folder, best first. An audio track is yielded for the cover that may
 * be embedded in it.
 *
 * @param childrenOf - lists another folder; called only to find a disc, or if the consumer needs more
 * candidates
 */
export async function* coverArtCandidates<Item extends FolderChild>(
  path: string,
  children: readonly Item[],
  childrenOf: (path: string) => Promise<readonly Item[]>
): AsyncGenerator<Item, void> {
  const disc = await discIn(path, children, childrenOf)
  const kind = dominantKind(children)
  if (disc === undefined && kind !== 'audio') {
    const isNamedCover = (each: Item): boolean =>
      /^(cover|folder|front|poster)\.\w+$/i.test(baseNameOf(each.path))
    const pictures = children.filter(hasThumbnail)
    yield* pictures.filter(isNamedCover)
    if (kind === 'image') yield* pictures.filter(each => !isNamedCover(each))
    return
  }

  const others: Item[] = []
  let track: Item | undefined
  for (const home of new Set([path, albumOf(path), disc ?? path])) {
    const items = home === path ? children : await childrenOf(home)
    track ??= items.find(isAudio)
    const artwork = items.filter(each => kindOf(each) === 'folder' && isArtworkName(baseNameOf(each.path)))
    for (const folder of [undefined, ...artwork.slice(0, MAX_ARTWORK_FOLDERS)]) {
      const pictures = ranked(folder === undefined ? items : await childrenOf(childPath(home, folder)))
      yield* pictures.filter(each => rankOf(each) < DEFAULT_RANK)
      others.push(...pictures.filter(each => rankOf(each) >= DEFAULT_RANK))
    }
  }
  if (track !== undefined) yield track
  yield* others.sort((a, b) => rankOf(a) - rankOf(b))
}

function kindOf(child: FolderChild): FolderKind | 'folder' | 'other' {
  const { mime } = child
  if (mime === 'inode/directory') return 'folder'
  if (isAudio(child)) return 'audio'
  if (/^text\/|pdf|epub|msword|ms-|document/.test(mime)) return 'document'
  return FOLDER_KINDS.find(kind => kind !== 'audio' && mime.startsWith(`${kind}/`)) ?? 'other'
}

/**
 * Builds a child's path from `folder`, because the requested path may identify the share differently than
 * `child.path` does.
 */
function childPath(folder: string, child: FolderChild): string {
  return folder === '' ? baseNameOf(child.path) : `${folder}/${baseNameOf(child.path)}`
}

/** Returns a folder's first disc. A subfolder such as `CD4` is a disc only if it has audio. */
async function discIn(
  path: string,
  children: readonly FolderChild[],
  childrenOf: ListChildren
): Promise<string | undefined> {
  const named = children
    .flatMap(child => (kindOf(child) === 'folder' ? childPath(path, child) : []))
    .filter(folder => albumOf(folder) === path)

  for (const folder of named.slice(0, MAX_CHECKED_DISCS))
    if ((await childrenOf(folder)).some(isAudio)) return folder
  return undefined
}

function ranked<Item extends FolderChild>(items: readonly Item[]): Item[] {
  return items.filter(hasThumbnail).sort((a, b) => rankOf(a) - rankOf(b) || compareNames(a.path, b.path))
}

function rankOf({ path }: FolderChild): number {
  const words = baseNameOf(path)
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^a-z]+/g, ' ')
  return RANKS.find(([pattern]) => pattern.test(words))?.[1] ?? DEFAULT_RANK
}
