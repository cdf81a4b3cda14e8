/**
 * An item in the list of shares: a share that the user has made, or the reshare of a download.
 */
import type { ListingState } from '../../wire/listing.ts'
import type { Share } from '../api/api.ts'
import type { FetchedFolder } from './entries/fetched-folders.ts'
import type { ShareEntries } from './entries/share-entries.ts'
import type { SavedShare } from './share-ports.ts'

/** A finished download, with real paths. */
export interface FinishedDownload extends FetchedFolder {
  real: string
  placed: string[]
  isFollowed?: boolean
  /** These no longer hold a file of the version. */
  withdrawn: string[]
}

export interface ActiveShare {
  readonly saved: SavedShare
  readonly real: string
  readonly entries: ShareEntries
  readonly listing: ListingState
  /** It has all its rows. */
  readonly isKnown: boolean
  /** Peers see only its top folder. */
  readonly isUnlisted?: boolean
  view(): Share
  /** Reads what earlier runs have stored. */
  load(): Promise<void>
  receive(arrival: FinishedDownload): Promise<void>
  /** At these paths inside, or anywhere. */
  changed(inside?: readonly string[]): void
  /** A block of the file at a path inside differs from its digest, although the file looks unchanged. */
  distrust(inside: string): void
  /** The index has lost its rows. */
  startOver(): void
  /** Looks at the root, and at everything if the last full check is older than `rescanMs`. */
  check(rescanMs: number): Promise<void>
  /** Resolves when known changes are handled. @param withBusy - also files that are being written without a break */
  idle(withBusy?: boolean): Promise<void>
  /** Whether a path inside is left out because it was received privately. */
  isWithheld?(inside: string): boolean
  /** Only for a reshare: unshares its files at and below a real path inside. @returns whether there were any */
  unshareBelow?(real: string): Promise<boolean>
  /** Only if it can be followed: the unavailable paths of a folder inside. */
  marksIn?(path: string): string[]
  /** Ends its work. Its rows stay for the next run. */
  close(): Promise<void>
  /** It has left the list for good. */
  onRemoved(): void
}
