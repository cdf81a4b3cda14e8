/**
 * An item in the list of shares: a share that the user has made, or the reshare of a download.
 */
import type { ListingState } from '../../../wire/listing.ts'
import type { Share } from '../../api/api.ts'
import type { CollectionText } from '../../network/library/text-ports.ts'
import type { FetchedFolder } from './entries/fetched-folders.ts'
import type { ShareEntries } from './entries/share-entries.ts'
import type { SavedShare } from './share-ports.ts'

/** A finished download, with real paths. */
export interface FinishedDownload extends FetchedFolder {
  real: string
  placed: string[]
  isFollowed?: boolean
  /** The paths that no longer hold a file of the downloaded version. */
  withdrawn: string[]
}

export interface ActiveShare {
  readonly saved: SavedShare
  readonly real: string
  readonly entries: ShareEntries
  readonly listing: ListingState
  /** Whether the share's rows in the index are complete. */
  readonly isFullyIndexed: boolean
  /** Whether peers see only the share's top folder. */
  readonly isUnlisted?: boolean
  /** Undefined unless the share's documents are searchable by their text. */
  readonly searchableText?: CollectionText | undefined
  view(): Share
  /** Loads the state that earlier runs have stored. */
  load(): Promise<void>
  onDownloadFinished(download: FinishedDownload): Promise<void>
  /**
   * Reports a change at these paths inside the share, or anywhere in it if `inside` is omitted.
   * @param mayWait - lets the folder version that is being prepared come first
   */
  onFilesChanged(inside?: readonly string[], mayWait?: boolean): void
  /**
   * Reports that a block of the file at `inside` does not match its digest, although the file appears
   * unchanged.
   */
  onDigestMismatch(inside: string): void
  /** Rebuilds the share's file rows after the index has lost them. */
  rebuildRows(): void
  /** Checks the root, and rescans the whole share if the last full check is older than `rescanMs`. */
  check(rescanMs: number): Promise<void>
  /**
   * Resolves when all known changes are handled.
   * @param includeBusyFiles - also wait for files that are being written continuously
   */
  whenIdle(includeBusyFiles?: boolean): Promise<void>
  /** Whether a path inside the share is excluded because it was received privately. */
  isWithheld?(inside: string): boolean
  /** Resolves when the share serves only what the reshare rules allow. Only reshares implement it. */
  onRulesChanged?(): Promise<void>
  /**
   * Returns the unavailable paths of a folder inside the share. Only shares that can be followed implement
   * it.
   */
  unavailablePathsIn?(path: string): string[]
  /**
   * Returns a function that counts the files of a folder that cannot be offered now. It is valid until the
   * share changes.
   */
  waitingFileCounter?(): (folder: string) => number
  /** Stops the share's work. Its index rows are retained for the node's next start. */
  close(): Promise<void>
  /** Called when the share has been permanently removed from the list. */
  onRemoved?(): Promise<void>
}
