/**
 * Decodes the messages of each protocol, for the traces and interceptors of a test network.
 */
import { debuglog } from 'node:util'
import { RPC } from '@chainsafe/libp2p-gossipsub/message'
import { RecordEnvelope } from '@libp2p/peer-record'
import * as wire from '../../wire/index.ts'

/** Ping messages have a fixed size and no length prefix. */
export const PING_PROTOCOL = '/ipfs/ping/1.0.0'
export const PING_BYTES = 32

const GOSSIPSUB_PREFIX = '/meshsub/'
const IDS = wire.PROTOCOL_IDS

const CODECS = {
  [IDS.aggregate]: [wire.decodeAggregateMessage, wire.encodeAggregateMessage],
  [IDS.catalog]: [wire.decodeCatalogMessage, wire.encodeCatalogMessage],
  [IDS.call]: [wire.decodeDialBackMessage, wire.encodeDialBackMessage],
  [IDS.direct]: [wire.decodeDirectMessage, wire.encodeDirectMessage],
  [IDS.punch]: [wire.decodePunchMessage, wire.encodePunchMessage],
  [IDS.twin]: [wire.decodeDuplicateIdentityMessage, wire.encodeDuplicateIdentityMessage],
  [IDS.file]: [wire.decodeFileMessage, wire.encodeFileMessage],
  [IDS.have]: [wire.decodeFileMessage, wire.encodeFileMessage],
  [IDS.follow]: [wire.decodeFollowMessage, wire.encodeFollowMessage],
  [IDS.group]: [wire.decodeGroupMessage, wire.encodeGroupMessage],
  [IDS.index]: [wire.decodeIndexMessage, wire.encodeIndexMessage],
  [IDS.library]: [wire.decodeLibraryMessage, wire.encodeLibraryMessage],
  [IDS.members]: [wire.decodeMembersMessage, wire.encodeMembersMessage],
  [IDS.offer]: [wire.decodeOfferMessage, wire.encodeOfferMessage],
  [IDS.replicas]: [wire.decodeReplicaMessage, wire.encodeReplicaMessage],
  [IDS.replicasWithList]: [wire.decodeReplicaMessage, wire.encodeReplicaMessage],
  [IDS.restricted]: [wire.decodeRestrictedMessage, wire.encodeRestrictedMessage],
  [IDS.search]: [wire.decodeSearchMessage, wire.encodeSearchMessage],
  [IDS.send]: [wire.decodeSendMessage, wire.encodeSendMessage]
} as const

/** A protocol with only one kind of message gets the type `message`. */
type Typed<Message> = Message extends { type: string } ? Message : Message & { type: 'message' }

export type StreamMessage = Typed<ReturnType<(typeof CODECS)[keyof typeof CODECS][0]>>

type OpenedAnnouncement = Omit<wire.Announcement, 'head'> & { head: wire.Head }

/** `more` holds further announcements that gossipsub has sent in the same message. */
export type DecodedMessage =
  StreamMessage | (OpenedAnnouncement & { type: 'publish'; more?: OpenedAnnouncement[] })

export interface StreamCodec {
  decode(payload: Uint8Array): StreamMessage
  encode(message: StreamMessage): Uint8Array
}

const debug = debuglog('p2pnode')

/** Returns undefined for a protocol that is not one of our stream protocols. */
export function streamCodecOf(protocol: string): StreamCodec | undefined {
  if (!Object.hasOwn(CODECS, protocol)) return undefined

  const [decode, encode] = CODECS[protocol as keyof typeof CODECS]
  return {
    decode: payload => ({ type: 'message', ...decode(payload) }) as StreamMessage,
    encode: encode as StreamCodec['encode']
  }
}

/**
 * Returns a message's type, and the number of raw bytes that follow its frame. Protocols without a decoder
 * get the type `message`.
 */
export function describeMessage(protocol: string, payload: Uint8Array): { type: string; rawBytes: number } {
  // A gossipsub RPC is named after its first protobuf field: 1 is subscriptions, 2 is messages.
  if (protocol.startsWith(GOSSIPSUB_PREFIX))
    return { type: { 1: 'subscribe', 2: 'publish' }[(payload[0] ?? 0) >> 3] ?? 'control', rawBytes: 0 }
  if (streamCodecOf(protocol) === undefined) return { type: 'message', rawBytes: 0 }

  const message = decodeMessage(protocol, payload)
  return message
    ? { type: message.type, rawBytes: rawBytesAfter(message) }
    : { type: 'malformed', rawBytes: 0 }
}

/** Returns undefined unless the payload is an announcement or a valid message of our stream protocols. */
export function decodeMessage(protocol: string, payload: Uint8Array): DecodedMessage | undefined {
  try {
    return protocol.startsWith(GOSSIPSUB_PREFIX)
      ? decodeGossip(payload)
      : streamCodecOf(protocol)?.decode(payload)
  } catch (error) {
    debug('a message of %s cannot be decoded: %O', protocol, error)
    return undefined
  }
}

/** Whether a protocol's messages are known to have length prefixes. An added protocol may send anything. */
export function isFramed(protocol: string): boolean {
  return /^\/(p2pnode|meshsub|ipfs|libp2p)\//.test(protocol)
}

export function rawBytesAfter(message: DecodedMessage): number {
  if (message.type === 'block') return message.length - (message.skip ?? 0)
  return message.type === 'node' || message.type === 'packed' ? message.length : 0
}

function decodeGossip(payload: Uint8Array): DecodedMessage | undefined {
  const [first, ...more] = RPC.decode(payload).messages.map(({ data = new Uint8Array() }) => {
    const announcement = wire.decodeAnnouncement(data)
    const { payload: head } = RecordEnvelope.createFromProtobuf(announcement.head)
    return { ...announcement, head: wire.decodeHead(head.subarray()) }
  })
  return first && { type: 'publish', ...first, ...(more.length > 0 && { more }) }
}
