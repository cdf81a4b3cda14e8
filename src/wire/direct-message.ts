/**
 * Messages of `/p2pnode/punch/1.0.0` and `/p2pnode/direct/1.0.0`: two peers that nobody can call agree on a path between them.
 */
import { WireError } from './errors.ts'
import {
  addressesFromBytes,
  addressesToBytes,
  bytesToHex,
  hexToBytes,
  textFromBytes,
  textToBytes,
  wordFromNumber,
  wordToNumber
} from './fields.ts'
import { type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/direct.js'
import { HASH_BYTES, MAX_DIRECT_FRAME_BYTES, MAX_END_ADDRESSES, MAX_ICE_CHARS } from './limits.ts'

/** Why there is no path; numbers on the wire: place in the list, from 1. */
const REASONS = ['unable', 'over-rate', 'unwilling'] as const
/** RFC 8839, 5.4: `ice-char`, and the least of each. */
const UFRAG = /^[A-Za-z0-9+/]{4,}$/
const PASSWORD = /^[A-Za-z0-9+/]{22,}$/

export type DirectRefusal = (typeof REASONS)[number]

/** One end of a path, as ICE (RFC 8445) and DTLS want to know it. */
export interface PathEnd {
  ufrag: string
  password: string
  /** sha2-256 of its certificate, in hex. */
  fingerprint: string
  /** Where it can be reached over UDP. */
  addresses: string[]
}

export type DirectMessage =
  | { type: 'offer' | 'answer'; end: PathEnd }
  | { type: 'declined'; reason: DirectRefusal }

/** One end of a TCP path. */
export interface PunchEnd {
  /** The address at which the relay observed the port that this end dials from. */
  address: string
  /** Its router gives each connection another port, so it does not dial. */
  hasRandomPorts: boolean
}

export type PunchMessage =
  | { type: 'offer' | 'answer'; end: PunchEnd }
  | { type: 'declined'; reason: DirectRefusal }

const PUNCH_RULES: FrameRules<pb.PunchMessage> = {
  field: 'frame',
  maxBytes: MAX_DIRECT_FRAME_BYTES,
  lists: {}
}

const RULES: FrameRules<pb.DirectMessage> = {
  field: 'frame',
  maxBytes: MAX_DIRECT_FRAME_BYTES,
  lists: { offer: { addresses: MAX_END_ADDRESSES }, answer: { addresses: MAX_END_ADDRESSES } }
}

export function encodeDirectMessage(message: DirectMessage): Uint8Array {
  const wire =
    message.type === 'declined'
      ? { declined: { reason: wordToNumber(REASONS, message.reason, 'reason') } }
      : { [message.type]: endToWire(message.end) }
  return writeFrame(pb.DirectMessage, wire, RULES)
}

export function decodeDirectMessage(bytes: Uint8Array): DirectMessage {
  const { offer, answer, declined } = parseFrame(pb.DirectMessage, bytes, RULES)
  if (offer != null) return { type: 'offer', end: endFromWire(offer) }
  if (answer != null) return { type: 'answer', end: endFromWire(answer) }
  if (declined != null)
    return { type: 'declined', reason: wordFromNumber(REASONS, declined.reason, 'reason') }
  throw new WireError({ code: 'unknown-message', field: 'frame' })
}

export function encodePunchMessage(message: PunchMessage): Uint8Array {
  const wire =
    message.type === 'declined'
      ? { declined: { reason: wordToNumber(REASONS, message.reason, 'reason') } }
      : { [message.type]: punchEndToWire(message.end) }
  return writeFrame(pb.PunchMessage, wire, PUNCH_RULES)
}

export function decodePunchMessage(bytes: Uint8Array): PunchMessage {
  const { offer, answer, declined } = parseFrame(pb.PunchMessage, bytes, PUNCH_RULES)
  if (offer != null) return { type: 'offer', end: punchEndFromWire(offer) }
  if (answer != null) return { type: 'answer', end: punchEndFromWire(answer) }
  if (declined != null)
    return { type: 'declined', reason: wordFromNumber(REASONS, declined.reason, 'reason') }
  throw new WireError({ code: 'unknown-message', field: 'frame' })
}

function punchEndToWire({ address, hasRandomPorts }: PunchEnd): pb.PunchEnd {
  return { address: addressesToBytes([address], 1)[0] as pb.PunchEnd['address'], randomPorts: hasRandomPorts }
}

function punchEndFromWire({ address, randomPorts }: pb.PunchEnd): PunchEnd {
  return { address: addressesFromBytes([address])[0] as string, hasRandomPorts: randomPorts }
}

function endToWire({ ufrag, password, fingerprint, addresses }: PathEnd): pb.End {
  return {
    ufrag: textToBytes(ufrag, 'ufrag', MAX_ICE_CHARS),
    password: textToBytes(password, 'password', MAX_ICE_CHARS),
    fingerprint: hexToBytes(fingerprint, 'fingerprint', HASH_BYTES),
    addresses: addressesToBytes(addresses, MAX_END_ADDRESSES)
  }
}

function endFromWire({ ufrag, password, fingerprint, addresses }: pb.End): PathEnd {
  if (fingerprint.length !== HASH_BYTES) throw new WireError({ code: 'malformed', field: 'fingerprint' })
  return {
    ufrag: iceText(ufrag, 'ufrag', UFRAG),
    password: iceText(password, 'password', PASSWORD),
    fingerprint: bytesToHex(fingerprint),
    addresses: addressesFromBytes(addresses)
  }
}

function iceText(bytes: Uint8Array, field: string, form: RegExp): string {
  const text = textFromBytes(bytes, field, MAX_ICE_CHARS)
  if (!form.test(text)) throw new WireError({ code: 'malformed', field })
  return text
}
