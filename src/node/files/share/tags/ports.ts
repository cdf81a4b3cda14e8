/**
 * Ports for reading the music tags of shared files from disk.
 */
import type { MusicMetadata } from '../../../../wire/tags.ts'
import type { FileMetadata } from '../../../network/local-content/ports.ts'

export interface TagPorts {
  reader: TagReader
  onError(error: unknown): void
}

export interface MusicFile {
  file: FileMetadata
  mime: string
}

export interface TagReader {
  /**
   * Returns the tags of each file. A result is empty if the tags are absent, damaged or too large, and
   * undefined if the file has changed or cannot be read now.
   */
  read(files: readonly MusicFile[], signal: AbortSignal): Promise<Array<MusicMetadata | undefined>>
}
