/**
 * What the tags of shares need from the disk.
 */
import type { ParsedQuery } from '../../../catalog/index.ts'
import type { Tags } from '../../../wire/tags.ts'
import type { FileFacts } from '../share-ports.ts'

export interface TagPorts {
  reader: TagReader
  store: TagStore
  onError(error: unknown): void
}

export interface MusicFile {
  file: FileFacts
  mime: string
}

export interface TagReader {
  /** For each file its tags, which are empty if they are absent, damaged or huge. Undefined: it has changed, or cannot be read now. */
  read(files: readonly MusicFile[], signal: AbortSignal): Promise<Array<Tags | undefined>>
}

/** A music file whose tags were read. It may no longer be shared. */
export interface Track {
  /** Its id. */
  share: string
  /** As in its entry. */
  path: string
  cid: string
  tags: Tags
}

/** Every method may throw. */
export interface TagStore {
  tagsOf(cid: string): Tags | undefined
  has(track: Omit<Track, 'tags'>): boolean
  /** Replaces those with the same share and path. */
  put(tracks: ReadonlyArray<Track & { mime: string }>): void
  /**
   * Visits a bounded number of tracks of these shares that may match.
   *
   * @param take - false: stop, and start the next step with this track
   * @returns the cursor of the next step, if there is one
   */
  search(
    query: ParsedQuery,
    shares: readonly string[],
    cursor: string | undefined,
    take: (track: Track) => boolean
  ): string | undefined
  /** Deletes tracks, in short steps. */
  sweep(isGone: (track: Track) => boolean): Iterable<void>
}
