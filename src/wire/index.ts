/**
 * `p2pnode/wire`: the protocol ids and codecs, for writing a peer. A codec handles one frame, without its
 * length prefix.
 */
export { type AggregateMessage, decodeAggregateMessage, encodeAggregateMessage } from './aggregate-message.ts'
export { type Announcement, decodeAnnouncement, encodeAnnouncement } from './announcement.ts'
export { type CatalogMessage, decodeCatalogMessage, encodeCatalogMessage } from './catalog-message.ts'
export { type DialBackMessage, decodeDialBackMessage, encodeDialBackMessage } from './dial-back-message.ts'
export {
  decodeDirectMessage,
  decodePunchMessage,
  encodeDirectMessage,
  encodePunchMessage,
  type HolePunchMessage,
  type WebRtcSignalMessage
} from './direct-message.ts'
export {
  type DuplicateIdentityMessage,
  decodeDuplicateIdentityMessage,
  encodeDuplicateIdentityMessage
} from './duplicate-identity-message.ts'
export { WireError } from './errors.ts'
export { decodeFileMessage, encodeFileMessage, type FileMessage } from './file-message.ts'
export { decodeFollowMessage, encodeFollowMessage, type FollowMessage } from './follow-message.ts'
export { decodeGroupMessage, encodeGroupMessage, type GroupMessage } from './group-message.ts'
export { decodeHead, encodeHead, type Head } from './head.ts'
export { decodeIndexMessage, encodeIndexMessage, type IndexMessage } from './index-message.ts'
export { decodeLibraryMessage, encodeLibraryMessage, type LibraryMessage } from './library-message.ts'
export { decodeMembersMessage, encodeMembersMessage, type MembersMessage } from './members-message.ts'
export { decodeOfferMessage, encodeOfferMessage, type OfferMessage } from './offer-message.ts'
export { decodePage, encodePage } from './page.ts'
export { PROTOCOL_IDS } from './protocol-ids.ts'
export { decodeReplicaMessage, encodeReplicaMessage, type ReplicaMessage } from './replica-message.ts'
export {
  decodeRestrictedMessage,
  encodeRestrictedMessage,
  type RestrictedMessage
} from './restricted-message.ts'
export { decodeSearchMessage, encodeSearchMessage, type SearchMessage } from './search-message.ts'
export { decodeSendMessage, encodeSendMessage, type SendMessage } from './send-message.ts'
