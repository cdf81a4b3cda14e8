import { PATH_SEGMENT_CODEC } from './entry.ts'
import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/send.js'
import { MAX_OFFER_FILE_NAMES, MAX_OFFER_FRAME_BYTES } from './limits.ts'
import type { SentItem } from './send-message.ts'

export interface OfferProposal extends SentItem {
  /** Identifies the offer, and is used to fetch its content once it is accepted. */
  code: string
  files: number
  /** The names of the first few files. */
  names: string[]
}

export interface OfferReply {
  state: (typeof REPLIES)[number]
  /** The reason for a failure. */
  reason?: string | undefined
}

export type OfferMessage =
  | ({ type: 'propose' } & OfferProposal)
  | { type: 'withdraw'; code: string }
  | ({ type: 'reply' } & OfferReply)

const REPLIES = ['pending', 'accepted', 'declined', 'busy', 'failed'] as const
const shortText = form.text(64)

const MESSAGE = form.oneOf<OfferMessage, pb.OfferMessage>({
  propose: form.record({
    code: shortText,
    cid: form.cid,
    name: PATH_SEGMENT_CODEC,
    size: form.count,
    files: form.uint32,
    names: form.list(PATH_SEGMENT_CODEC, MAX_OFFER_FILE_NAMES)
  }),
  withdraw: form.record({ code: shortText }),
  reply: form.record({ state: form.enumOf(REPLIES), reason: form.optional(shortText) })
})

export const [encodeOfferMessage, decodeOfferMessage] = codecOf(
  pb.OfferMessage,
  MESSAGE,
  MAX_OFFER_FRAME_BYTES
)
