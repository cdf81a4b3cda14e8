/**
 * The signed statements of a group: invitations, tickets, removal lists and the Internet option.
 */

import type { PeerKey } from '../../../base/ports.ts'
import { parseQueryOrTarget } from '../../../typed/parse-target.ts'
import {
  INVITATION_SCHEME,
  type InvitationLink,
  parseInvitation,
  type Ticket
} from '../../../wire/group-message.ts'
import { peerFromBytes, peerToBytes } from '../../../wire/ids.ts'
import {
  decodeGroupInternetSetting,
  encodeGroupInternetSetting,
  type GroupInternetSetting
} from '../../../wire/members-message.ts'
import { badInputError, NodeError } from '../../api/errors.ts'
import type { GroupSigner, GroupState } from './group-ports.ts'

/** The length of the PeerId of an Ed25519 key. */
const ID_BYTES = 38
const ID_PREFIX = Buffer.from('002408011220', 'hex')

export type Credentials = Pick<InvitationLink, 'invitation' | 'secret'>

export class GroupStatements {
  readonly signers: GroupSigner

  constructor(signers: GroupSigner) {
    this.signers = signers
  }

  async invite(
    groupSecret: Uint8Array,
    secret: Uint8Array = this.signers.newSecret()
  ): Promise<Credentials & { id: PeerKey }> {
    const id = await this.signers.publicIdOf(secret)
    return { id, secret, invitation: await this.signers.sign('invitation', groupSecret, concatIds([id])) }
  }

  /**
   * Parses and verifies an invitation link.
   *
   * @throws NodeError `bad-input`, whose message does not include the link
   */
  async readLink(input: string): Promise<InvitationLink & { group: PeerKey }> {
    const { kind, text } = parseQueryOrTarget(input)
    if (kind !== 'invitation')
      throw badInputError(
        'link',
        `this is not an invitation to a group; invitations begin with ${INVITATION_SCHEME}`,
        'invalid-invitation'
      )
    let link: InvitationLink
    try {
      link = parseInvitation(text)
    } catch (cause) {
      const message = 'this invitation is incomplete or damaged; copy the whole link again'
      throw new NodeError(
        { code: 'bad-input', field: 'link', reason: 'invalid-invitation', message },
        { cause }
      )
    }
    const opened = await this.signers.open('invitation', link.invitation)
    if (
      opened === undefined ||
      !concatIds([await this.signers.publicIdOf(link.secret)]).equals(opened.payload)
    )
      throw badInputError(
        'link',
        'this invitation was not signed by its group; ask the founder for a new one',
        'invalid-invitation'
      )
    return { ...link, group: opened.signer }
  }

  async issueTicket(group: PeerKey, { invitation, secret }: Credentials, peer: PeerKey): Promise<Ticket> {
    return { invitation, membership: await this.signers.sign('membership', secret, concatIds([group, peer])) }
  }

  /**
   * Returns the id of the ticket's invitation. Undefined unless the ticket is valid for this group and this
   * peer.
   */
  async invitationOf(ticket: Ticket, group: PeerKey, peer: PeerKey): Promise<PeerKey | undefined> {
    const invitation = await this.signers.open('invitation', ticket.invitation)
    if (invitation?.signer !== group) return undefined
    const membership = await this.signers.open('membership', ticket.membership)
    if (membership === undefined || !concatIds([group, peer]).equals(membership.payload)) return undefined
    return concatIds([membership.signer]).equals(invitation.payload) ? membership.signer : undefined
  }

  /** Returns the peer for which a ticket is valid. */
  async ticketOwnerOf(ticket: Ticket, group: PeerKey): Promise<PeerKey | undefined> {
    const opened = await this.signers.open('membership', ticket.membership)
    if (opened?.payload.length !== 2 * ID_BYTES) return undefined
    const peer = peerFromBytes(opened.payload.subarray(ID_BYTES))
    return (await this.invitationOf(ticket, group, peer)) && peer
  }

  /**
   * Returns the state for a founder that has a new identity, with a new invitation and ticket for that
   * identity.
   */
  async reissueFounderTicket(
    state: GroupState,
    { secret, invitations }: NonNullable<GroupState['founder']>,
    self: PeerKey
  ): Promise<GroupState> {
    const own = await this.invite(secret)
    const label = `founder-${self.slice(-4)}`
    const founder = { secret, invitations: [...invitations, { id: own.id, label }] }
    return { ...state, ticket: await this.issueTicket(state.id, own, self), founder }
  }

  signRemovalList(groupSecret: Uint8Array, ids: Iterable<PeerKey>): Promise<Uint8Array> {
    return this.signers.sign('removals', groupSecret, concatIds([...ids].sort()))
  }

  signInternetOption(groupSecret: Uint8Array, option: GroupInternetSetting): Promise<Uint8Array> {
    return this.signers.sign('internet', groupSecret, encodeGroupInternetSetting(option))
  }

  /**
   * Decodes an Internet option statement. Undefined unless the group has signed it.
   *
   * @throws WireError
   */
  async readInternetOption(statement: Uint8Array, group: PeerKey): Promise<GroupInternetSetting | undefined> {
    const opened = await this.signers.open('internet', statement)
    return opened?.signer === group ? decodeGroupInternetSetting(opened.payload) : undefined
  }

  /** Returns the invitations that a removal list revokes. Undefined unless the group has signed the list. */
  async readRemovalList(list: Uint8Array, group: PeerKey): Promise<PeerKey[] | undefined> {
    const opened = await this.signers.open('removals', list)
    if (opened?.signer !== group || opened.payload.length % ID_BYTES !== 0) return undefined
    const ids = Array.from({ length: opened.payload.length / ID_BYTES }, (_, i) =>
      opened.payload.subarray(i * ID_BYTES, (i + 1) * ID_BYTES)
    )
    return ids.every(id => ID_PREFIX.equals(id.subarray(0, ID_PREFIX.length)))
      ? ids.map(id => peerFromBytes(id))
      : undefined
  }
}

function concatIds(ids: readonly PeerKey[]): Buffer {
  return Buffer.concat(ids.map(id => peerToBytes(id)))
}
