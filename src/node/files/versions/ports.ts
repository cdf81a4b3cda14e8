/**
 * The stored types and external dependencies of folder versions.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type {
  FolderVersion,
  RetainedCidsPage,
  VersionRequest,
  VersionResponse
} from '../../../wire/follow-message.ts'
import type { OwnedFolder, SignedVersion } from './version-rules.ts'

/** What is known about a saved folder. The record of a share's top folder also describes the whole share. */
export interface FolderRecord extends OwnedFolder {
  /** The group in which the folder was last saved or confirmed. */
  network?: string | undefined
  /** The versions that local copies have or may be about to get, at most one for each root. */
  versions: SignedVersion[]
  /** The latest roots that local copies have had. */
  roots: string[]
  /** Set while the owner is known not to share the folder publicly. */
  isWithdrawn?: true | undefined
  /** For a share, the facts of its newest known version. */
  latest?: Pick<FolderVersion, 'seq' | 'name' | 'nickname' | 'text'> | undefined
  /** For a share, the day on which its owner was last connected, in ms since the epoch. */
  seenAt?: number | undefined
}

/** Every method may throw. */
export interface FolderRecordStore {
  load(): FolderRecord[]
  /** @param isDurable - whether the change must survive a power failure */
  save(records: readonly FolderRecord[], isDurable: boolean): void
  delete(folders: readonly OwnedFolder[]): void
}

export interface VersionClient {
  /** Sends a folder version request, dialling the peer if necessary. Rejects if the peer is unreachable. */
  request(
    peer: PeerKey,
    request: VersionRequest,
    signal: AbortSignal
  ): Promise<VersionResponse | RetainedCidsPage | { type: 'unsupported' }>
}
