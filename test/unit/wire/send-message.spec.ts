import assert from 'node:assert/strict'
import type { WireFault } from '../../../src/wire/errors.ts'
import * as pb from '../../../src/wire/generated/send.js'
import { cidToBytes } from '../../../src/wire/ids.ts'
import { decodeSendMessage, encodeSendMessage, type SendMessage } from '../../../src/wire/send-message.ts'
import { fault } from './faults.ts'
import { CID_TEXT } from './samples.ts'
import { SEND } from './send-samples.ts'

// Changing these bytes changes the wire format; see SPEC.md, "Versions".
const CID_HEX = '01551220e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855'
const PEER_HEX = `002408011220${'07'.repeat(32)}`
const GOLDEN: Record<SendMessage['type'], string> = {
  ask: `0a5a0a24${CID_HEX}1210${'01'.repeat(16)}1a20${'02'.repeat(32)}`,
  share: `12220a20${'03'.repeat(32)}`,
  tag: `1a420a40${'04'.repeat(64)}`,
  offer: `22310a24${CID_HEX}1206c3b12e74787418ac02`,
  refused: '2a020802',
  received: '320508ac021001',
  changed: `52290a01611224${CID_HEX}`,
  join: '3a00',
  introduce: `422c0a26${PEER_HEX}12022f61`,
  withdraw: `4a280a26${PEER_HEX}`
}

const zeros = (length: number) => new Uint8Array(length)
const utf8 = (text: string) => new TextEncoder().encode(text)
const cid = new Uint8Array(cidToBytes(CID_TEXT))
const read = (message: pb.SendMessage) => decodeSendMessage(pb.SendMessage.encode(message))
const inAsk = (fields: Partial<pb.Ask>) =>
  read({ ask: { address: cid, sid: zeros(16), share: zeros(32), ...fields } })
const named = (name: string) => read({ offer: { cid, path: utf8(name), size: 1 } })

const REFUSED: Array<[name: string, code: WireFault['code'], field: string, decode: () => unknown]> = [
  ['a frame of over 1 KiB', 'too-long', 'frame', () => decodeSendMessage(zeros(1_025))],
  ['no message', 'unknown-message', 'frame', () => decodeSendMessage(zeros(0))],
  ['an address that is not a cid', 'malformed', 'address', () => inAsk({ address: zeros(36) })],
  ['a short session id', 'malformed', 'sid', () => inAsk({ sid: zeros(15) })],
  ['a long share', 'malformed', 'share', () => inAsk({ share: zeros(33) })],
  ['an empty share', 'malformed', 'share', () => read({ share: { share: zeros(0) } })],
  ['a short tag', 'malformed', 'tag', () => read({ tag: { tag: zeros(32) } })],
  ['a name that is a path', 'malformed', 'name', () => named('a/b')],
  ['the name `..`', 'malformed', 'path', () => named('..')],
  ['a name of over 255 bytes', 'too-long', 'name', () => named('a'.repeat(256))],
  ['an unknown refusal reason', 'out-of-range', 'reason', () => read({ refused: { changed: [], reason: 7 } })]
]

describe('send protocol messages', () => {
  for (const message of SEND) {
    it(`have a stable encoding: ${message.type}`, () => {
      assert.equal(Buffer.from(encodeSendMessage(message)).toString('hex'), GOLDEN[message.type])
      assert.deepEqual(decodeSendMessage(Buffer.from(GOLDEN[message.type], 'hex')), message)
    })
  }
  for (const [name, code, field, decode] of REFUSED) {
    it(`are rejected with ${name}`, () => assert.throws(decode, fault(code, field)))
  }
})
