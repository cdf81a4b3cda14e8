/**
 * Chooses the picture that stands for a folder, and names the kind of a folder. Pure.
 */
import { albumOf, compareNames, isArtworkName, isAudio, nameIn } from './hit-folders.ts'

export const FOLDER_KINDS = ['audio', 'image', 'video', 'document'] as const
export type FolderKind = (typeof FOLDER_KINDS)[number]

export interface Child {
  path: string
  mime: string
}

/** The words of a picture's name that decide its rank. The first rule that matches applies. */
const RANKS: ReadonlyArray<[words: RegExp, rank: number]> = [
  [/\b(back|rear|inlay|inside|tray|spine|booklet)(cover)?\b/, 7],
  [/\b(albumart)?(small|thumb)\b/, 4],
  [/\bfront(cover)?\b/, 1],
  [/\b(cover|folder)\b/, 2],
  [/\b(cd|dis[ck])\b/, 6],
  [/\balbum(art)?\b/, 3]
]
/** Of any other name. A lower rank is named as a front cover. */
const UNNAMED = 5
const MAX_ARTWORK_FOLDERS = 2

/** The formats of which a node makes thumbnails. */
export function hasThumbnail({ mime }: Pick<Child, 'mime'>): boolean {
  return /^image\/(jpeg|png|webp|gif)$/.test(mime)
}

/** Undefined if it has no discs, and no kind of file makes up half of its items. */
export function folderKind(path: string, children: readonly Child[]): FolderKind | undefined {
  if (discIn(path, children) !== undefined) return 'audio'
  const kinds = Object.groupBy(children, kindOf)
  // An album may have more scans and logs than tracks, and a course a few recordings.
  const rivals = (kinds.folder?.length ?? 0) + (kinds.video?.length ?? 0)
  if (kinds.audio !== undefined && kinds.audio.length >= Math.max(rivals, children.length / 5)) return 'audio'
  return FOLDER_KINDS.find(kind => 2 * (kinds[kind]?.length ?? -1) >= children.length)
}

/**
 * The files that may show a folder, the best first. A track stands for its embedded cover.
 *
 * @param childrenOf - lists another folder; it is called only when the files so far were not enough
 */
export async function* coversOf<Item extends Child>(
  path: string,
  children: readonly Item[],
  childrenOf: (path: string) => Promise<readonly Item[]>
): AsyncGenerator<Item, void> {
  const kind = folderKind(path, children)
  if (kind !== 'audio') {
    const isNamedCover = (each: Item): boolean =>
      /^(cover|folder|front|poster)\.\w+$/i.test(nameIn(each.path))
    const pictures = children.filter(hasThumbnail)
    yield* pictures.filter(isNamedCover)
    if (kind === 'image') yield* pictures.filter(each => !isNamedCover(each))
    return
  }
  const [disc, album] = [discIn(path, children), albumOf(path)]
  const others: Item[] = []
  let track: Item | undefined
  for (const home of new Set([path, album, disc ?? path])) {
    const items = home === path ? children : await childrenOf(home)
    track ??= items.find(isAudio)
    const artwork = items.filter(each => kindOf(each) === 'folder' && isArtworkName(nameIn(each.path)))
    for (const folder of [undefined, ...artwork.slice(0, MAX_ARTWORK_FOLDERS)]) {
      const pictures = ranked(folder === undefined ? items : await childrenOf(below(home, folder)))
      yield* pictures.filter(each => rankOf(each) < UNNAMED)
      others.push(...pictures.filter(each => rankOf(each) >= UNNAMED))
    }
  }
  if (track !== undefined) yield track
  yield* others.sort((a, b) => rankOf(a) - rankOf(b))
}

function kindOf(child: Child): FolderKind | 'folder' | 'other' {
  const { mime } = child
  if (mime === 'inode/directory') return 'folder'
  if (isAudio(child)) return 'audio'
  if (/^text\/|pdf|epub|msword|ms-|document/.test(mime)) return 'document'
  return FOLDER_KINDS.find(kind => kind !== 'audio' && mime.startsWith(`${kind}/`)) ?? 'other'
}

/** The requested path may name its share in another way than the paths of its children do. */
function below(folder: string, child: Child): string {
  return folder === '' ? nameIn(child.path) : `${folder}/${nameIn(child.path)}`
}

function discIn(path: string, children: readonly Child[]): string | undefined {
  return children
    .flatMap(child => (kindOf(child) === 'folder' ? below(path, child) : []))
    .find(folder => albumOf(folder) === path)
}

function ranked<Item extends Child>(items: readonly Item[]): Item[] {
  return items.filter(hasThumbnail).sort((a, b) => rankOf(a) - rankOf(b) || compareNames(a.path, b.path))
}

function rankOf({ path }: Child): number {
  const words = nameIn(path)
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^a-z]+/g, ' ')
  return RANKS.find(([pattern]) => pattern.test(words))?.[1] ?? UNNAMED
}
