/**
 * Decides which new folders are listed individually, and which folder stands for the others. This affects
 * only how folders are presented, never whether they are equal. Pure.
 */
import { typeByName } from '../base/file-types.ts'
import { albumOf, folderOf, isAudio } from '../base/hit-folders.ts'
import { type FolderFile, isAlbumFile } from './folder-content.ts'

/**
 * Folders in which projects keep their pictures and sounds. Lower case only, because `Static` may be an
 * album's title.
 */
const PROJECT_FOLDER =
  /\/(?:assets|static|res|resources|src|dist|build|node_modules|tests?|img|icons|sprites|textures|sounds|sfx|figures|plots)(?:\/|$)/
/** Sidecar files, which have no image type. */
const CAMERA_FILE = /\.(?:xmp|aae|thm|(?:jpe?g|heic)\..*json)$/i
const MIN_PHOTO_FRACTION = 3 / 4

export type MediaKind = 'album' | 'photos'
type TypedFile = Omit<FolderFile, 'cid'>

/**
 * Returns whether a folder is presented as an album or as a photo folder. Such an album may also have videos
 * and bonus folders.
 *
 * @param path - starts with the share's name
 */
export function mediaKindOf(path: string, files: readonly TypedFile[]): MediaKind | undefined {
  if (PROJECT_FOLDER.test(path)) return undefined

  const isOwn = (file: TypedFile): boolean => !file.path.includes('/')
  const isTrack = (file: TypedFile): boolean =>
    isAudio(file) && (isOwn(file) || albumOf(`${path}/${folderOf(file.path)}`) === path)
  if (files.some(isTrack) && files.every(isCollectionFile)) return 'album'

  const shots = files.filter(file => isPhoto(file) || isVideo(file))
  const hasOwnPhoto = shots.some(file => isOwn(file) && isPhoto(file))
  return hasOwnPhoto && shots.length >= MIN_PHOTO_FRACTION * files.length ? 'photos' : undefined
}

/** Returns the deepest folder that is, or contains, each of two folders. */
export function commonFolderOf(a: string, b: string): string {
  let common = a
  while (common !== '' && !`${b}/`.startsWith(`${common}/`)) common = folderOf(common)
  return common
}

/** Whether a music collection may have a file of this type. */
export function isCollectionFile(file: TypedFile): boolean {
  return isAlbumFile(file) || isVideo(file)
}

function isPhoto({ path, mime }: TypedFile): boolean {
  return typeByName({ name: path, mime }).startsWith('image/') || CAMERA_FILE.test(path)
}

function isVideo({ path, mime }: TypedFile): boolean {
  return typeByName({ name: path, mime }).startsWith('video/')
}
