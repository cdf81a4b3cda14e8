/**
 * What the tags of shares need from the disk.
 */
import type { MusicMetadata } from '../../../wire/tags.ts'
import type { FileMetadata } from '../share-ports.ts'

export interface TagPorts {
  reader: TagReader
  onError(error: unknown): void
}

export interface MusicFile {
  file: FileMetadata
  mime: string
}

export interface TagReader {
  /** For each file its tags, which are empty if they are absent, damaged or huge. Undefined: it has changed, or cannot be read now. */
  read(files: readonly MusicFile[], signal: AbortSignal): Promise<Array<MusicMetadata | undefined>>
}
