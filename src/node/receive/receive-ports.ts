/**
 * What receiving from a browser needs from outside.
 */

import type { FileToAdd } from '../api/api.ts'
import type { UploadFailure } from '../api/upload-words.ts'
import type { ResumableUploads, UploadBytes } from './resumable-uploads.ts'

/** How long a paused upload can still be continued after the address has expired, ms. */
export const EXPIRY_GRACE_MS = 2 * 60_000

/** What a browser says about a file. Names are any text. */
export interface UploadedFile {
  name: string
  /** The folders around it, outermost first. */
  folder: readonly string[]
  size: number | undefined
  /** Milliseconds since the epoch. */
  modified?: number | undefined
}

export interface SavedUpload {
  /** Its path inside the inbox, with `/`. */
  name: string
  /** That file already had this content, so nothing was added. */
  duplicate?: true
}

export type UploadResult = SavedUpload | { failure: UploadFailure }

/** The audience of the uploads. `name` is the group folder's name; `recipient` names its group, or the creator of an inbox. */
export type UploadAudience = { kind: 'group' | 'inbox'; name: string; recipient: string } | { kind: 'share' }

/** Where a browser uploads to. */
export interface WebInbox {
  /** Of the receiving node. */
  nickname: string
  /** Undefined when the uploads stay private. */
  audience(): Promise<UploadAudience | undefined>
  /** Aborts when the inbox closes. Bodies that are still arriving must fail then. */
  signal: AbortSignal
  /** Milliseconds until no new upload is accepted. Infinity when the address does not expire. */
  remainingMs(): number
  /** Fails when `bytes` break off. */
  save(file: UploadedFile, bytes: UploadBytes): Promise<SavedUpload>
  uploads: ResumableUploads<UploadResult>
}

export interface InboxListener {
  /** Accepts uploads at a secret URL until the result is disposed of. */
  open(inbox: WebInbox): Promise<{ url: string } & AsyncDisposable>
}

export interface ReceivedFile extends Omit<FileToAdd, 'path'> {
  folder: string
  /** A result of `nameOf`. */
  name: string
  /** Results of `nameOf`: the folders between `folder` and the file. */
  subfolders: readonly string[]
  /** Milliseconds since the epoch. */
  modified: number | undefined
  signal: AbortSignal
  /** Called with the complete part file, before it gets its name. @returns paths that it must not take */
  beforePlacing(part: string, cid: string): Promise<readonly string[]>
}

export interface ReceivedFiles {
  /** A file name that is safe on every system, and not hidden. */
  nameOf(text: string): string
  /** Creates the folder if necessary. @throws NodeError `disk` when nothing can be saved there */
  prepare(folder: string): Promise<void>
  /** Writes a file whole or not at all, never overwrites, and adds no copy of an equal file of that name. @throws NodeError `disk`; what `bytes` throws */
  write(file: ReceivedFile): Promise<{ path: string; size: number; duplicate?: true }>
  /** Deletes the part files that a crash has left. Never rejects. */
  removeLeftovers(): Promise<void>
}
