import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/call.js'
import { MAX_CALL_ADDRESSES, MAX_CALL_FRAME_BYTES } from './limits.ts'

/** Why nobody called; numbers on the wire: place in the list, from 1. */
const REASONS = ['unreachable', 'over-rate', 'unwilling'] as const

export type CallRefusal = (typeof REASONS)[number]

export type CallMessage =
  /** Addresses of the sender, with one IP. */
  { type: 'call'; addresses: string[] } | { type: 'called' } | { type: 'declined'; reason: CallRefusal }

const MESSAGE = form.oneOf<CallMessage, pb.CallMessage>({
  call: form.record({ addresses: form.list(form.address, MAX_CALL_ADDRESSES) }),
  called: form.record({}),
  declined: form.record({ reason: form.word(REASONS) })
})

export const [encodeCallMessage, decodeCallMessage] = codecOf(pb.CallMessage, MESSAGE, MAX_CALL_FRAME_BYTES)
