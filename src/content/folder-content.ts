/**
 * Defines albums, and when one folder contains or equals another. Every comparison of two folders' files uses
 * this module. Pure.
 */
import { createHash } from 'node:crypto'
import { albumOf, baseNameOf, folderOf, isArtworkName, isAudio } from '../base/hit-folders.ts'
import { safeName } from './safe-name.ts'

const ALBUM_EXTRA = /\.(?:m3u8?|pls|xspf|wpl|cue|log|nfo|lrc|sfv|md5|accurip|txt|pdf)$/i
const COVER = /^(?:cover|folder|front|back|albumart)\.[^.]+$/i

export interface FolderFile {
  /** The path relative to the folder. */
  path: string
  cid: string
  mime: string
  /** The modification time, in ms since the epoch, if the folder's listing gave it. */
  modified?: number | undefined
}

export type SizedFile = FolderFile & { size: number }

/** All files of a folder, at any depth. */
export class FolderContent {
  readonly files: readonly FolderFile[]
  readonly hasAudio: boolean
  readonly isAlbum: boolean
  /** The files that count in a comparison: all except an album's covers. */
  readonly counted: readonly FolderFile[]
  #allCids: Set<string> | undefined
  #cachedCids: Set<string> | undefined
  #cachedLocations: Set<string> | undefined
  #cachedSignature: string | undefined

  /** @param name - the folder's name, which the name of a disc may repeat, as in `Live/Live CD1` */
  constructor(name: string, files: readonly FolderFile[]) {
    const trackFolders = new Set(files.filter(isAudio).map(({ path }) => folderOf(path)))
    const discs = new Set(trackFolders.values().filter(folder => albumOf(`${name}/${folder}`) === name))
    const isTopOrDisc = (folder: string): boolean => folder === '' || discs.has(folder)
    const isInArtwork = (folder: string): boolean =>
      folder !== '' &&
      (isTopOrDisc(folderOf(folder)) ? isArtworkName(baseNameOf(folder)) : isInArtwork(folderOf(folder)))
    const fitsAlbum = (file: FolderFile): boolean =>
      isAlbumFile(file) &&
      (isTopOrDisc(folderOf(file.path)) || (!isAudio(file) && isInArtwork(folderOf(file.path))))
    const isCover = (file: FolderFile): boolean =>
      isPicture(file) && isTopOrDisc(folderOf(file.path)) && COVER.test(baseNameOf(file.path))

    this.files = files
    this.hasAudio = trackFolders.size > 0
    this.isAlbum = this.hasAudio && files.every(fitsAlbum)
    this.counted = this.isAlbum ? files.filter(file => !isCover(file)) : files
  }

  /** The number of distinct files that count in a comparison. */
  get count(): number {
    return this.#identifiers.size
  }

  /** A digest that two folders have in common exactly if each contains the other. */
  get signature(): string {
    this.#cachedSignature ??= digestOf(this.#identifiers)
    return this.#cachedSignature
  }

  /** Like `signature`, but an album's paths count too. */
  get signatureWithPaths(): string {
    return digestOf(this.counted.map(locationOf))
  }

  /**
   * Whether every file of `other` is here, with the same cid and path. Between two albums, paths do not
   * count.
   */
  contains(other: FolderContent): boolean {
    if (this.isAlbum && other.isAlbum) return other.#cids.isSubsetOf(this.#cids)
    if (other.isAlbum) return other.counted.every(file => this.#locations.has(locationOf(file)))
    return other.#locations.isSubsetOf(this.#locations)
  }

  hasCid(cid: string): boolean {
    this.#allCids ??= new Set(this.files.map(file => file.cid))
    return this.#allCids.has(cid)
  }

  get #identifiers(): Set<string> {
    return this.isAlbum ? this.#cids : this.#locations
  }

  get #cids(): Set<string> {
    this.#cachedCids ??= new Set(this.counted.map(({ cid }) => cid))
    return this.#cachedCids
  }

  get #locations(): Set<string> {
    this.#cachedLocations ??= new Set(this.files.map(locationOf))
    return this.#cachedLocations
  }
}

/**
 * Whether two albums of one signature have different content at one path. Their names then matter, as with
 * labelled recordings.
 */
export function haveSwappedFiles(equal: readonly FolderContent[]): boolean {
  const cids = new Map<string, string>()
  for (const { path, cid } of equal.flatMap(({ isAlbum, counted }) => (isAlbum ? counted : []))) {
    if ((cids.get(path) ?? cid) !== cid) return true
    cids.set(path, cid)
  }
  return false
}

function digestOf(lines: Iterable<string>): string {
  return createHash('sha256')
    .update([...lines].sort().join('\n'))
    .digest('base64')
}

/** Makes a path relative to a folder, whose own path may identify the share differently. */
export function pathInFolder(folder: string, path: string): string {
  return path.split('/').slice(folder.split('/').length).join('/')
}

/** Whether an album may have a file of this type. */
export function isAlbumFile(file: Omit<FolderFile, 'cid'>): boolean {
  return isAudio(file) || isPicture(file) || ALBUM_EXTRA.test(file.path)
}

function isPicture({ mime }: Pick<FolderFile, 'mime'>): boolean {
  return mime.startsWith('image/')
}

/** Combines a file's cid with the portable form of its path, under which a download saves it. */
function locationOf({ cid, path }: FolderFile): string {
  return [cid, ...path.split('/').map(name => safeName(name))].join('/')
}
