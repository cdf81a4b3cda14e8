/**
 * Messages of groups, and invitation links.
 */

import { createHash } from 'node:crypto'
import { isRendezvousNode, MAX_RENDEZVOUS_NODES } from '../base/rendezvous-nodes.ts'
import { invitationIn } from '../typed/invitation-text.ts'
import { WireError } from './errors.ts'
import {
  bytesToHex,
  checkCount,
  fixedBytes,
  hexToBytes,
  nonEmptyBytes,
  textFromBytes,
  textToBytes
} from './fields.ts'
import * as form from './form.ts'
import { type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/group.js'
import { HASH_BYTES } from './limits.ts'

export const INVITATION_SCHEME = 'p2pnode-group:'
export const MAX_GROUP_NAME_BYTES = 256
export const MAX_INVITATION_ADDRESSES = 8
/**
 * The maximum number of invitations that a founder can issue, and therefore the maximum length of a removal
 * list.
 */
export const MAX_INVITATIONS = 1_000
export const MAX_REMOVAL_LIST_BYTES = 40 * 1024
/**
 * The maximum number of lists of removed members. A group has several only if its founder signed one after
 * restoring an older backup.
 */
export const MAX_REMOVAL_LISTS = 4
/** The limit for the first frame, which comes from a peer that has not yet proved its membership. */
export const MAX_TICKET_FRAME_BYTES = 1024
export const MAX_GROUP_FRAME_BYTES = MAX_REMOVAL_LISTS * MAX_REMOVAL_LIST_BYTES + MAX_TICKET_FRAME_BYTES
const MAX_NODE_BYTES = 259
const MAX_STATEMENT_BYTES = 400
const MAX_LINK_BYTES = 4096
const SECRET_BYTES = 32
const CHECKSUM_BYTES = 4

/** A proof of group membership: the signed envelopes of an invitation and of a membership statement. */
export interface Ticket {
  invitation: Uint8Array
  membership: Uint8Array
}

export interface GroupMessage {
  ticket?: Ticket | undefined
  /** The digest of the member removals that the sender knows, in hex. */
  digest?: string | undefined
  removals: Uint8Array[]
  isRefused?: boolean
}

/** The DHT parameters with which the members of a group find one another. */
export interface RendezvousPoint {
  /** The secret from which the DHT topic is derived. */
  secret: Uint8Array
  /** Bootstrap nodes; empty for the public DHT. */
  nodes: string[]
}

export interface InvitationLink {
  /** A signed envelope, which also carries the group's public key. */
  invitation: Uint8Array
  /** Seed of the invitation's key. */
  secret: Uint8Array
  name: string
  addresses: string[]
  /** Present if the group's Internet option was on. */
  rendezvous?: RendezvousPoint | undefined
}

const MESSAGE: FrameRules<pb.GroupMessage> = {
  field: 'frame',
  maxBytes: MAX_GROUP_FRAME_BYTES,
  lists: { removals: MAX_REMOVAL_LISTS }
}
const LINK: FrameRules<pb.InvitationLink> = {
  field: 'link',
  maxBytes: MAX_LINK_BYTES,
  lists: { addresses: MAX_INVITATION_ADDRESSES, rendezvousNodes: MAX_RENDEZVOUS_NODES }
}

const ADDRESSES = form.list(form.address, MAX_INVITATION_ADDRESSES)

export function encodeGroupMessage({
  ticket,
  digest,
  removals,
  isRefused = false
}: GroupMessage): Uint8Array {
  const message = {
    ...(ticket && checkedTicket(ticket)),
    ...(digest && { digest: hexToBytes(digest, 'digest', HASH_BYTES) }),
    removals: removals.map(list => nonEmptyBytes(list, 'removals', MAX_REMOVAL_LIST_BYTES)),
    refused: isRefused
  }
  return writeFrame(pb.GroupMessage, message, MESSAGE)
}

export function decodeGroupMessage(bytes: Uint8Array): GroupMessage {
  const { digest, removals, refused, ...ticket } = parseFrame(pb.GroupMessage, bytes, MESSAGE)
  return {
    ticket: ticket.invitation.length === 0 ? undefined : checkedTicket(ticket),
    digest: digest.length === 0 ? undefined : bytesToHex(fixedBytes(digest, 'digest', HASH_BYTES)),
    removals: removals.map(list => nonEmptyBytes(list, 'removals', MAX_REMOVAL_LIST_BYTES)),
    isRefused: refused
  }
}

export function checkedTicket({ invitation, membership }: Ticket): Pick<pb.GroupMessage, keyof Ticket> {
  return {
    invitation: nonEmptyBytes(invitation, 'invitation', MAX_STATEMENT_BYTES),
    membership: nonEmptyBytes(membership, 'membership', MAX_STATEMENT_BYTES)
  }
}

export function rendezvousToWire({
  secret,
  nodes
}: RendezvousPoint): Pick<pb.InternetOption, 'secret' | 'nodes'> {
  checkCount(nodes, 'nodes', MAX_RENDEZVOUS_NODES)
  return {
    secret: fixedBytes(secret, 'secret', SECRET_BYTES),
    nodes: nodes.map(node => textToBytes(node, 'nodes', MAX_NODE_BYTES))
  }
}

export function rendezvousFromWire(secret: Uint8Array, list: readonly Uint8Array[]): RendezvousPoint {
  const nodes = list.map(node => textFromBytes(node, 'nodes', MAX_NODE_BYTES))
  if (!nodes.every(isRendezvousNode)) throw new WireError({ code: 'malformed', field: 'nodes' })
  return { secret: fixedBytes(secret, 'secret', SECRET_BYTES), nodes }
}

export function formatInvitation({
  invitation,
  secret,
  name,
  addresses,
  rendezvous
}: InvitationLink): string {
  const wireRendezvous = rendezvous && rendezvousToWire(rendezvous)
  const fields = {
    invitation: nonEmptyBytes(invitation, 'invitation', MAX_STATEMENT_BYTES),
    secret: fixedBytes(secret, 'secret', SECRET_BYTES),
    name: textToBytes(name, 'name', MAX_GROUP_NAME_BYTES),
    addresses: ADDRESSES.toWire(addresses, 'addresses'),
    ...(wireRendezvous && { rendezvousSecret: wireRendezvous.secret, rendezvousNodes: wireRendezvous.nodes })
  }
  const body = writeFrame(pb.InvitationLink, fields, LINK)
  return INVITATION_SCHEME + Buffer.concat([body, checksumOf(body)]).toString('base64url')
}

/**
 * Returns the decoded body of an invitation. The checksum shows where a wrapped link ends and any following
 * words begin.
 * @throws WireError
 */
function invitationBody(text: string): Buffer {
  let link = ''
  for (const piece of invitationIn(text)
    ?.slice(INVITATION_SCHEME.length)
    .match(/[\w-]+/g) ?? []) {
    link += piece
    const bytes = Buffer.from(link, 'base64url')
    const body = bytes.subarray(0, -CHECKSUM_BYTES)
    if (checksumOf(body).equals(bytes.subarray(-CHECKSUM_BYTES))) return body
  }
  throw new WireError({ code: 'malformed', field: 'link' })
}

/** @throws WireError */
export function parseInvitation(text: string): InvitationLink {
  const link = parseFrame(pb.InvitationLink, invitationBody(text), LINK)
  const { invitation, secret, name, addresses, rendezvousSecret, rendezvousNodes } = link
  return {
    invitation: nonEmptyBytes(invitation, 'invitation', MAX_STATEMENT_BYTES),
    secret: fixedBytes(secret, 'secret', SECRET_BYTES),
    name: textFromBytes(name, 'name', MAX_GROUP_NAME_BYTES),
    addresses: ADDRESSES.fromWire(addresses, 'addresses'),
    ...(rendezvousSecret.length > 0 && { rendezvous: rendezvousFromWire(rendezvousSecret, rendezvousNodes) })
  }
}

function checksumOf(body: Uint8Array): Buffer {
  return createHash('sha256').update(body).digest().subarray(0, CHECKSUM_BYTES)
}
