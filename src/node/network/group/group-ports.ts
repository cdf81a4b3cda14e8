/**
 * The stored state of a group, and the signing interface that groups depend on.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { Ticket } from '../../../wire/group-message.ts'
import type { InternetState } from './internet-option.ts'

/** A group and an invitation are each identified by the PeerId of their key. */
export interface GroupState {
  id: PeerKey
  name: string
  ticket: Ticket
  /** Member addresses from the invitation link, dialed after every start. */
  addresses: string[]
  /** The signed removal lists. */
  removals: Uint8Array[]
  /** The known devices, oldest first. */
  devices: Array<{ peer: PeerKey; invitation: PeerKey }>
  /** Offline devices that the user does not want listed. */
  hidden?: PeerKey[] | undefined
  founder?: { secret: Uint8Array; invitations: Array<{ id: PeerKey; label: string }> } | undefined
  /** The state of the Internet option. Absent if the group has never used a DHT. */
  internet?: InternetState | undefined
}

export type StatementKind = 'invitation' | 'membership' | 'removals' | 'internet' | 'device' | 'folder'

/** Signs and verifies group statements. A secret is the 32-byte seed of an Ed25519 key. */
export interface GroupSigner {
  newSecret(): Uint8Array
  publicIdOf(secret: Uint8Array): Promise<PeerKey>
  sign(kind: StatementKind, secret: Uint8Array, payload: Uint8Array): Promise<Uint8Array>
  /** Verifies an envelope. Returns undefined unless it is a valid statement of this kind. */
  open(
    kind: StatementKind,
    envelope: Uint8Array
  ): Promise<{ signer: PeerKey; payload: Uint8Array } | undefined>
}
