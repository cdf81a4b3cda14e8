/**
 * Gives readers access to a file while it is being downloaded, either on its own or as part of a folder.
 */

import type { Manifest } from '../../../../content/index.ts'
import type { ReaderId, ServedFile } from '../../../../swarm/index.ts'

export interface FetchedFile {
  readonly cid: string
  readonly name: string
  /** Returns the verified part of the file, or undefined if nothing can be served yet. */
  servedFile(): ServedFile | undefined
  /** Returns the file's final path once it has been finalized, with its manifest if available. */
  finalizedFile(): { path: string; manifest?: Manifest } | undefined
  /** Prioritises the blocks from `block` onwards for a reader, until `endReading` is called. */
  setReadPosition(reader: ReaderId, block: number): void
  endReading(reader: ReaderId): void
}
