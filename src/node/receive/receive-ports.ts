/**
 * What receiving from a browser needs from outside.
 */
import type { FileToAdd } from '../api/api.ts'

/** Where a browser uploads to. */
export interface WebInbox {
  /** Of the receiving node. */
  nickname: string
  /** Aborts when the inbox closes. Bodies that are still arriving must fail then. */
  signal: AbortSignal
  /** Milliseconds until no new upload is accepted. Infinity when the address does not expire. */
  remainingMs(): number
  /** `path` is any text, and is taken as a file name. @returns the name under which it was saved */
  save(file: FileToAdd): Promise<string>
}

export interface InboxListener {
  /** Accepts uploads at a secret URL until the result is disposed of. */
  open(inbox: WebInbox): Promise<{ url: string } & AsyncDisposable>
}

export interface ReceivedFile extends Omit<FileToAdd, 'path'> {
  folder: string
  /** A result of `nameOf`. */
  name: string
  signal: AbortSignal
  /** Called with the complete part file, before it gets its name. @returns paths that it must not take */
  beforePlacing(part: string, cid: string): Promise<readonly string[]>
}

export interface ReceivedFiles {
  /** A file name that is safe on every system, and not hidden. */
  nameOf(text: string): string
  /** Creates the folder if necessary. @throws NodeError `disk` when nothing can be saved there */
  prepare(folder: string): Promise<void>
  /** Writes a file whole or not at all, and never overwrites. @throws NodeError `disk`; what `bytes` throws */
  write(file: ReceivedFile): Promise<{ path: string; size: number }>
  /** Deletes the part files that a crash has left. Never rejects. */
  removeLeftovers(): Promise<void>
}
