/**
 * The ports needed to receive files from a browser.
 */

import type { FileToAdd } from '../../api/api.ts'
import type { PhoneUrls } from '../../api/shapes.ts'
import type { UploadFailure } from '../../api/upload-strings.ts'
import type { ResumableUploads, UploadBytes } from './resumable-uploads.ts'

/** How long a paused upload can still be resumed after the upload page's URL has expired, in ms. */
export const EXPIRY_GRACE_MS = 2 * 60_000

/** The file metadata that a browser sends. Names are unsanitised. */
export interface UploadedFile {
  name: string
  /** The parent folders, outermost first. */
  folder: readonly string[]
  size: number | undefined
  /** Milliseconds since the epoch. */
  modified?: number | undefined
}

export interface SavedUpload {
  /** The file's path inside the inbox, with `/` separators. */
  name: string
  /** Set if the file at that path already had this content, so that nothing was added. */
  duplicate?: true
}

export type UploadResult = SavedUpload | { failure: UploadFailure }

/**
 * The audience of the uploads. `name` is the group folder's name; `recipient` names its group, or the creator
 * of an inbox.
 */
export type UploadAudience = { kind: 'group' | 'inbox'; name: string; recipient: string } | { kind: 'share' }

/** The destination of a browser's uploads. */
export interface WebInbox {
  /** The nickname of the receiving node. */
  nickname: string
  /** Returns the audience of the uploads, or undefined if they stay private. */
  audience(): Promise<UploadAudience | undefined>
  /** Aborts when the upload page stops accepting files. Uploads that are still arriving must then fail. */
  signal: AbortSignal
  /** Returns the time until new uploads are refused, in ms, or Infinity if the URL does not expire. */
  remainingMs(): number
  /** Saves an upload. Rejects if `bytes` is interrupted. */
  save(file: UploadedFile, bytes: UploadBytes): Promise<SavedUpload>
  uploads: ResumableUploads<UploadResult>
}

export interface InboxListener {
  /** Accepts uploads at a secret URL until the result is disposed of. */
  open(inbox: WebInbox): Promise<{ urls: PhoneUrls } & AsyncDisposable>
}

export interface ReceivedFile extends Omit<FileToAdd, 'path'> {
  folder: string
  /** The file name, sanitised by `safeName`. */
  name: string
  /** The folders between `folder` and the file, sanitised by `safeName`. */
  subfolders: readonly string[]
  /** Milliseconds since the epoch. */
  modified: number | undefined
  signal: AbortSignal
  /**
   * Called with the complete part file, before it gets its final name.
   * @returns the paths that the file must not be given
   */
  beforeFinalize(part: string, cid: string): Promise<readonly string[]>
  /**
   * Moves the part file over the file at `target`.
   * @returns its new path, or undefined if there is no file to replace
   */
  replace?: ((part: string, target: string) => Promise<string | undefined>) | undefined
}

export interface ReceivedFiles {
  /** Returns a file name that is safe on every system, and not hidden. */
  safeName(text: string): string
  /** Creates the folder if necessary. @throws NodeError `disk` when nothing can be saved there */
  prepare(folder: string): Promise<void>
  /**
   * Writes a file atomically. Overwrites only through `replace`, and does not duplicate an identical file of
   * the same name.
   * @throws NodeError `disk`; any error from `bytes`
   */
  write(file: ReceivedFile): Promise<{ path: string; size: number; duplicate?: true }>
  /** Deletes part files left by a crash. Never rejects. */
  removeLeftovers(): Promise<void>
}
