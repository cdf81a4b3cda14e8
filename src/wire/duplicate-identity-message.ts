/**
 * Messages of `/p2pnode/twin/1.0.0`, by which a node learns that another process has its key.
 */
import { decodeEnum, encodeEnum, fixedBytes, nonEmptyBytes } from './fields.ts'
import { type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/twin.js'

export const DUPLICATE_IDENTITY_NONCE_BYTES = 16
export const MAX_DUPLICATE_IDENTITY_FRAME_BYTES = 512

/** The message types. Each is encoded on the wire as the 1-based position in the list. */
const TYPES = ['notice', 'ask', 'prove', 'answer'] as const
const RULES: FrameRules<pb.TwinMessage> = { field: 'frame', maxBytes: MAX_DUPLICATE_IDENTITY_FRAME_BYTES }

export type DuplicateIdentityMessage =
  | { type: 'notice' }
  | { type: 'ask' | 'prove'; nonce: Uint8Array }
  | { type: 'answer'; proof?: Uint8Array | undefined }

export function encodeDuplicateIdentityMessage(message: DuplicateIdentityMessage): Uint8Array {
  const wire: Partial<pb.TwinMessage> = { type: encodeEnum(TYPES, message.type, 'type') }
  if ('nonce' in message) wire.nonce = fixedBytes(message.nonce, 'nonce', DUPLICATE_IDENTITY_NONCE_BYTES)
  if ('proof' in message && message.proof)
    wire.proof = nonEmptyBytes(message.proof, 'proof', MAX_DUPLICATE_IDENTITY_FRAME_BYTES)
  return writeFrame(pb.TwinMessage, wire, RULES)
}

export function decodeDuplicateIdentityMessage(bytes: Uint8Array): DuplicateIdentityMessage {
  const wire = parseFrame(pb.TwinMessage, bytes, RULES)
  const type = decodeEnum(TYPES, wire.type, 'type')
  if (type === 'notice') return { type }
  if (type === 'answer') return { type, ...(wire.proof.length > 0 && { proof: wire.proof }) }
  return { type, nonce: fixedBytes(wire.nonce, 'nonce', DUPLICATE_IDENTITY_NONCE_BYTES) }
}
