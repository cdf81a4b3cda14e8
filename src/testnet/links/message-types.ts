/**
 * Names the messages of each protocol, for the trace of a test network.
 */
import { debuglog } from 'node:util'
import { decodeAggregateMessage } from '../../wire/aggregate-message.ts'
import { decodeCatalogMessage } from '../../wire/catalog-message.ts'
import { decodeDialBackMessage } from '../../wire/dial-back-message.ts'
import { decodeDuplicateIdentityMessage } from '../../wire/duplicate-identity-message.ts'
import { decodeFileMessage, type FileMessage } from '../../wire/file-message.ts'
import { decodeFollowMessage } from '../../wire/follow-message.ts'
import { decodeIndexMessage } from '../../wire/index-message.ts'
import { decodeLibraryMessage } from '../../wire/library-message.ts'
import { decodeReplicaMessage } from '../../wire/replica-message.ts'
import { decodeRestrictedMessage } from '../../wire/restricted-message.ts'
import { decodeSearchMessage } from '../../wire/search-message.ts'
import { decodeSendMessage } from '../../wire/send-message.ts'

/** Ping messages have a fixed size and no length prefix. */
export const PING_PROTOCOL = '/ipfs/ping/1.0.0'
export const PING_BYTES = 32

const debug = debuglog('p2pnode')

/** Message decoders, keyed by protocol id without its version. */
const DECODERS: Record<string, (payload: Uint8Array) => { type: string; rawBytes?: number }> = {
  '/p2pnode/aggregate': decodeAggregateMessage,
  '/p2pnode/call': decodeDialBackMessage,
  '/p2pnode/catalog': decodeCatalogMessage,
  '/p2pnode/file': payload => withRawBytes(decodeFileMessage(payload)),
  '/p2pnode/follow': decodeFollowMessage,
  '/p2pnode/have': decodeFileMessage,
  '/p2pnode/index': decodeIndexMessage,
  '/p2pnode/library': decodeLibraryMessage,
  '/p2pnode/replicas': decodeReplicaMessage,
  '/p2pnode/restricted': decodeRestrictedMessage,
  '/p2pnode/search': decodeSearchMessage,
  '/p2pnode/send': decodeSendMessage,
  '/p2pnode/twin': decodeDuplicateIdentityMessage,
  // A gossipsub RPC is named after its first protobuf field: 1 is subscriptions, 2 is messages.
  '/meshsub': ([tag = 0]) => ({ type: { 1: 'subscribe', 2: 'publish' }[tag >> 3] ?? 'control' })
}

/**
 * Returns a message's type, and the number of raw bytes that follow its frame. Protocols without a decoder get the type
 * `message`.
 */
export function describeMessage(protocol: string, payload: Uint8Array): { type: string; rawBytes: number } {
  const decode = DECODERS[protocol.slice(0, protocol.lastIndexOf('/'))]
  try {
    const { type = 'message', rawBytes = 0 } = decode?.(payload) ?? {}
    return { type, rawBytes }
  } catch (error) {
    debug('a message of %s cannot be decoded: %O', protocol, error)
    return { type: 'malformed', rawBytes: 0 }
  }
}

function withRawBytes(message: FileMessage): { type: string; rawBytes: number } {
  const { type } = message
  if (type === 'block') return { type, rawBytes: message.length - (message.skip ?? 0) }
  return { type, rawBytes: type === 'node' || type === 'packed' ? message.length : 0 }
}
