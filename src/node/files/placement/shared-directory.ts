/**
 * Decides whether folders of different origins may share a directory. Pure.
 */
import { isArtworkName } from '../../../base/hit-folders.ts'
import { FolderContent, type FolderFile, haveSwappedFiles, isCollectionFile } from '../../../content/index.ts'
import { pathKey } from '../downloaded-files/downloaded-file-index.ts'

/** The files of a folder, with the paths that its author gave them. */
export class FolderFiles {
  readonly content: FolderContent
  #subfolders: Map<string, FolderFiles> | undefined

  constructor(name: string, files: readonly FolderFile[]) {
    this.content = new FolderContent(name, files)
  }

  get subfolders(): ReadonlyMap<string, FolderFiles> {
    if (this.#subfolders !== undefined) return this.#subfolders

    const nested = this.content.files.filter(({ path }) => path.includes('/'))
    this.#subfolders = new Map()
    for (const [name, files] of Map.groupBy(nested, ({ path }) => path.slice(0, path.indexOf('/')))) {
      const inside = files.map(file => ({ ...file, path: file.path.slice(name.length + 1) }))
      this.#subfolders.set(name, new FolderFiles(name, inside))
    }
    return this.#subfolders
  }

  /** Whether it has albums at any depth, and otherwise only videos and files that an album may have. */
  get isCollection(): boolean {
    const { files, isAlbum } = this.content
    return !isAlbum && files.every(isCollectionFile) && this.filesOutsideAlbums().length < files.length
  }

  get isMusic(): boolean {
    return this.content.isAlbum || this.isCollection
  }

  /**
   * Whether some subfolder, artwork aside, has several pictures and no audio, as an event in a year of photos
   * does.
   */
  get hasPhotoFolder(): boolean {
    const isPhoto = ({ path, mime }: FolderFile): boolean =>
      mime.startsWith('image/') && !path.split('/').slice(0, -1).some(isArtworkName)
    return [...this.subfolders].some(
      ([name, folder]) =>
        !isArtworkName(name) &&
        (folder.content.hasAudio ? folder.hasPhotoFolder : folder.content.files.filter(isPhoto).length > 1)
    )
  }

  filesOutsideAlbums(): FolderFile[] {
    if (this.content.isAlbum) return []

    const nested = [...this.subfolders].flatMap(([name, folder]) =>
      folder.filesOutsideAlbums().map(file => ({ ...file, path: `${name}/${file.path}` }))
    )
    return [...this.content.files.filter(({ path }) => !path.includes('/')), ...nested]
  }
}

export interface ComparedFolder {
  files: FolderFiles
  isDownload?: boolean | undefined
}

/** A directory never mixes two people's work. In collections that share one, each album is compared again. */
export function mayShareDirectory(a: ComparedFolder, b: ComparedFolder): boolean {
  const ours = a.files.content
  const theirs = b.files.content
  if (ours.signature === theirs.signature) return !haveSwappedFiles([ours, theirs])

  const areAlbums = ours.isAlbum && theirs.isAlbum
  if ((areAlbums || a.isDownload) && theirs.contains(ours)) return true
  if ((areAlbums || b.isDownload) && ours.contains(theirs)) return true

  if (!a.files.isCollection || !b.files.isCollection) return false
  return !(a.files.hasPhotoFolder && b.files.hasPhotoFolder) && !conflictOutsideAlbums(a.files, b.files)
}

function conflictOutsideAlbums(a: FolderFiles, b: FolderFiles): boolean {
  const cids = new Map(a.filesOutsideAlbums().map(({ path, cid }) => [pathKey(path), cid]))
  return b
    .filesOutsideAlbums()
    .some(({ path, cid, mime }) => !mime.startsWith('image/') && (cids.get(pathKey(path)) ?? cid) !== cid)
}
