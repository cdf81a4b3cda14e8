import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/call.js'
import { MAX_DIAL_BACK_ADDRESSES, MAX_DIAL_BACK_FRAME_BYTES } from './limits.ts'

/** The reasons for declining a dial-back. Encoded on the wire as the 1-based position in the list. */
const REASONS = ['unreachable', 'over-rate', 'unwilling'] as const

export type DialBackRefusal = (typeof REASONS)[number]

export type DialBackMessage =
  /** `call` lists the sender's addresses to dial back, all with the same IP address. */
  { type: 'call'; addresses: string[] } | { type: 'called' } | { type: 'declined'; reason: DialBackRefusal }

const MESSAGE = form.oneOf<DialBackMessage, pb.CallMessage>({
  call: form.record({ addresses: form.list(form.address, MAX_DIAL_BACK_ADDRESSES) }),
  called: form.record({}),
  declined: form.record({ reason: form.enumOf(REASONS) })
})

export const [encodeDialBackMessage, decodeDialBackMessage] = codecOf(
  pb.CallMessage,
  MESSAGE,
  MAX_DIAL_BACK_FRAME_BYTES
)
