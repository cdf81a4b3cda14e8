/**
 * What the tags of shares need from the disk.
 */
import type { Music } from '../../../wire/tags.ts'
import type { FileFacts } from '../share-ports.ts'

export interface TagPorts {
  reader: TagReader
  onError(error: unknown): void
}

export interface MusicFile {
  file: FileFacts
  mime: string
}

export interface TagReader {
  /** For each file its tags, which are empty if they are absent, damaged or huge. Undefined: it has changed, or cannot be read now. */
  read(files: readonly MusicFile[], signal: AbortSignal): Promise<Array<Music | undefined>>
}
