import { WireError } from './errors.ts'
import { textFromBytes } from './fields.ts'
import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/direct.js'
import { HASH_BYTES, MAX_ENDPOINT_ADDRESSES, MAX_ICE_CHARS, MAX_SIGNALLING_FRAME_BYTES } from './limits.ts'

/** The reasons for declining a direct path. Encoded on the wire as the 1-based position in the list. */
const REASONS = ['unable', 'over-rate', 'unwilling'] as const
/** The allowed characters (`ice-char`) and minimum lengths of ICE credentials (RFC 8839, 5.4). */
const UFRAG = /^[A-Za-z0-9+/]{4,}$/
const PASSWORD = /^[A-Za-z0-9+/]{22,}$/

export type DirectConnectionRefusal = (typeof REASONS)[number]

/** The ICE (RFC 8445) and DTLS parameters of one endpoint. */
export interface IceParameters {
  ufrag: string
  password: string
  /** sha2-256 of the endpoint's certificate, in hex. */
  fingerprint: string
  /** The endpoint's UDP addresses. */
  addresses: string[]
}

export type WebRtcSignalMessage =
  { type: 'offer' | 'answer'; end: IceParameters } | { type: 'declined'; reason: DirectConnectionRefusal }

/** One endpoint of a TCP hole punch. */
export interface HolePunchEndpoint {
  /** This endpoint's public address, as the relay observed it for the port that the endpoint dials from. */
  address: string
  /**
   * Whether this endpoint is behind a symmetric NAT, which assigns a different port to each connection. If
   * so, this endpoint does not dial.
   */
  hasRandomPorts: boolean
}

export type HolePunchMessage =
  { type: 'offer' | 'answer'; end: HolePunchEndpoint } | { type: 'declined'; reason: DirectConnectionRefusal }

const ICE_TEXT = form.text(MAX_ICE_CHARS)
const END = form.record<IceParameters, pb.End>({
  ufrag: { ...ICE_TEXT, fromWire: (bytes, field) => iceText(bytes, field, UFRAG) },
  password: { ...ICE_TEXT, fromWire: (bytes, field) => iceText(bytes, field, PASSWORD) },
  fingerprint: form.hex(HASH_BYTES),
  addresses: form.list(form.address, MAX_ENDPOINT_ADDRESSES)
})
const PATH: form.FieldCodec<{ end: IceParameters }, pb.End> = {
  ...END,
  toWire: ({ end }, field) => END.toWire(end, field),
  fromWire: (wire, field) => ({ end: END.fromWire(wire, field) })
}
const PORT: form.FieldCodec<{ end: HolePunchEndpoint }, pb.PunchEnd> = {
  toWire: ({ end }) => ({
    address: form.address.toWire(end.address, 'addresses'),
    randomPorts: end.hasRandomPorts
  }),
  fromWire: ({ address, randomPorts }) => ({
    end: { address: form.address.fromWire(address, 'addresses'), hasRandomPorts: randomPorts }
  })
}
const declined = form.record<{ reason: DirectConnectionRefusal }, pb.Declined>({
  reason: form.enumOf(REASONS)
})
const DIRECT = form.oneOf<WebRtcSignalMessage, pb.DirectMessage>({ offer: PATH, answer: PATH, declined })
const PUNCH = form.oneOf<HolePunchMessage, pb.PunchMessage>({ offer: PORT, answer: PORT, declined })

export const [encodeDirectMessage, decodeDirectMessage] = codecOf(
  pb.DirectMessage,
  DIRECT,
  MAX_SIGNALLING_FRAME_BYTES
)
export const [encodePunchMessage, decodePunchMessage] = codecOf(
  pb.PunchMessage,
  PUNCH,
  MAX_SIGNALLING_FRAME_BYTES
)

function iceText(bytes: Uint8Array, field: string, pattern: RegExp): string {
  const text = textFromBytes(bytes, field, MAX_ICE_CHARS)
  if (!pattern.test(text)) throw new WireError({ code: 'malformed', field })
  return text
}
