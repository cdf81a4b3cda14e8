/**
 * Messages of `/p2pnode/send/1.0.0`: somebody asks with a code for what is sent under it.
 */
import { entryKeyFromWire, entryKeyToWire } from './entry.ts'
import { WireError } from './errors.ts'
import { count, exactly, textFromBytes, textToBytes, wordFromNumber, wordToNumber } from './fields.ts'
import { type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/send.js'
import { cidFromBytes, cidToBytes } from './ids.ts'
import { MAX_SEND_FRAME_BYTES, SHARE_BYTES, SID_BYTES, TAG_BYTES } from './limits.ts'

/** What is sent: a file, or a folder. */
export interface SentItem {
  cid: string
  name: string
  /** Bytes. */
  size: number
}

export type SendRefusal = (typeof REFUSALS)[number]

/** A receiver's report. */
export interface Receipt {
  bytes: number
  /** Everything is saved. */
  all: boolean
  /** How the download ended; absent while it runs. `corrupt`: the bytes did not match the cid. */
  outcome?: (typeof OUTCOMES)[number]
}

export type SendMessage =
  /** `address`: a cid that is made of the number and the first word of the code. */
  | { type: 'ask'; address: string; sid: Uint8Array; share: Uint8Array }
  | { type: 'share'; share: Uint8Array }
  | { type: 'tag'; tag: Uint8Array }
  /** `acknowledges`: the sender echoes each receipt that has an outcome. */
  | ({ type: 'offer'; acknowledges?: true } & SentItem)
  /** `changed`: the files whose change ended the send, as far as they fit in a frame. */
  | { type: 'refused'; reason: SendRefusal; changed?: { paths: string[]; total: number } }
  | ({ type: 'received' } & Receipt)

/** Numbers on the wire: place in the list, from 1. `unknown`: nothing is sent here under that address. */
const REFUSALS = ['unknown', 'wrong', 'busy', 'used', 'over'] as const
const OUTCOMES = ['saved', 'partial', 'failed', 'corrupt'] as const

/** Room in a frame for changed paths, and the encoding overhead of each, bytes. */
const MAX_CHANGED_BYTES = MAX_SEND_FRAME_BYTES - 32
const PATH_OVERHEAD_BYTES = 3

const RULES: FrameRules<pb.SendMessage> = { field: 'frame', maxBytes: MAX_SEND_FRAME_BYTES }

/** The message that ends a send. @param changed - paths of the files that caused it, if any */
export function stoppedBy(changed: readonly string[]): SendMessage {
  const [first] = changed
  if (first === undefined) return { type: 'refused', reason: 'over' }
  let room = MAX_CHANGED_BYTES
  const fitting = changed.filter(path => {
    room -= Buffer.byteLength(path) + PATH_OVERHEAD_BYTES
    return room >= 0
  })
  const paths = fitting.length > 0 ? fitting : [first.slice(first.lastIndexOf('/') + 1)]
  return { type: 'refused', reason: 'over', changed: { paths, total: changed.length } }
}

export function encodeSendMessage(message: SendMessage): Uint8Array {
  return writeFrame(pb.SendMessage, toWire(message), RULES)
}

export function decodeSendMessage(bytes: Uint8Array): SendMessage {
  const { ask, share, tag, offer, refused, received } = parseFrame(pb.SendMessage, bytes, RULES)
  if (ask != null)
    return {
      type: 'ask',
      address: cidFromBytes(ask.address, 'address'),
      sid: exactly(ask.sid, 'sid', SID_BYTES),
      share: exactly(ask.share, 'share', SHARE_BYTES)
    }
  if (share != null) return { type: 'share', share: exactly(share.share, 'share', SHARE_BYTES) }
  if (tag != null) return { type: 'tag', tag: exactly(tag.tag, 'tag', TAG_BYTES) }
  if (offer != null) {
    const { cid, path } = entryKeyFromWire(offer)
    checkName(path)
    return {
      type: 'offer',
      cid,
      name: path,
      size: count(offer.size, 'size'),
      ...(offer.acknowledges === true && { acknowledges: true })
    }
  }
  if (refused != null) {
    const paths = refused.changed.map(path => textFromBytes(path, 'changed', MAX_CHANGED_BYTES))
    const changed = paths.length > 0 && { changed: { paths, total: refused.changedTotal ?? paths.length } }
    return { type: 'refused', reason: wordFromNumber(REFUSALS, refused.reason, 'reason'), ...changed }
  }
  if (received != null) {
    const outcome = received.outcome !== undefined && {
      outcome: wordFromNumber(OUTCOMES, received.outcome, 'outcome')
    }
    return { type: 'received', bytes: count(received.bytes, 'bytes'), all: received.all, ...outcome }
  }
  throw new WireError({ code: 'unknown-message', field: 'frame' })
}

function toWire(message: SendMessage): Partial<pb.SendMessage> {
  switch (message.type) {
    case 'ask':
      return {
        ask: {
          address: cidToBytes(message.address, 'address'),
          sid: exactly(message.sid, 'sid', SID_BYTES),
          share: exactly(message.share, 'share', SHARE_BYTES)
        }
      }
    case 'share':
      return { share: { share: exactly(message.share, 'share', SHARE_BYTES) } }
    case 'tag':
      return { tag: { tag: exactly(message.tag, 'tag', TAG_BYTES) } }
    case 'offer': {
      checkName(message.name)
      const key = entryKeyToWire({ cid: message.cid, path: message.name })
      return { offer: { ...key, size: count(message.size, 'size'), acknowledges: message.acknowledges } }
    }
    case 'refused':
      return {
        refused: {
          reason: wordToNumber(REFUSALS, message.reason, 'reason'),
          changed: message.changed?.paths.map(path => textToBytes(path, 'changed', MAX_CHANGED_BYTES)) ?? [],
          changedTotal: message.changed?.total
        }
      }
    case 'received':
      return {
        received: {
          bytes: count(message.bytes, 'bytes'),
          all: message.all,
          outcome: message.outcome && wordToNumber(OUTCOMES, message.outcome, 'outcome')
        }
      }
  }
}

function checkName(name: string): void {
  if (name.includes('/')) throw new WireError({ code: 'malformed', field: 'name' })
}
