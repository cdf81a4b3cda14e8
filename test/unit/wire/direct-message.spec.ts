import assert from 'node:assert/strict'
import {
  decodeDirectMessage,
  decodePunchMessage,
  encodeDirectMessage,
  encodePunchMessage,
  type HolePunchMessage,
  type WebRtcSignalMessage
} from '../../../src/wire/direct-message.ts'
import type { WireFault } from '../../../src/wire/errors.ts'
import * as pb from '../../../src/wire/generated/direct.js'
import { fault } from './faults.ts'

const END = {
  ufrag: 'abcd',
  password: 'e3boSY8fotUHxf0qzOXZQm',
  fingerprint: '0f'.repeat(32),
  addresses: ['/a']
}
const GOLDEN_END = `0a046162636412166533626f535938666f745548786630717a4f585a516d1a20${'0f'.repeat(32)}22022f61`

// Changing these bytes changes the wire format; see SPEC.md, "Versions".
const GOLDEN: Array<[WebRtcSignalMessage, string]> = [
  [{ type: 'offer', end: END }, `0a44${GOLDEN_END}`],
  [{ type: 'answer', end: END }, `1244${GOLDEN_END}`],
  [{ type: 'declined', reason: 'unwilling' }, '1a020803']
]

const utf8 = (text: string) => new TextEncoder().encode(text)
const offer = (change: Partial<pb.End>) =>
  decodeDirectMessage(
    pb.DirectMessage.encode({
      offer: {
        ufrag: utf8(END.ufrag),
        password: utf8(END.password),
        fingerprint: new Uint8Array(32),
        addresses: [],
        ...change
      }
    })
  )

const REFUSED: Array<[name: string, code: WireFault['code'], field: string, decode: () => unknown]> = [
  ['a frame of over 2 KiB', 'too-long', 'frame', () => decodeDirectMessage(new Uint8Array(2_049))],
  ['no message', 'unknown-message', 'frame', () => decodeDirectMessage(new Uint8Array())],
  ['three addresses', 'too-many', 'addresses', () => offer({ addresses: ['/a', '/b', '/c'].map(utf8) })],
  ['a line break in the ufrag', 'malformed', 'ufrag', () => offer({ ufrag: utf8('abcd\r\na=x') })],
  ['a short password', 'malformed', 'password', () => offer({ password: utf8('abcd') })],
  [
    'a fingerprint of the wrong length',
    'malformed',
    'fingerprint',
    () => offer({ fingerprint: new Uint8Array(20) })
  ]
]

describe('direct-path messages', () => {
  for (const [message, golden] of GOLDEN) {
    it(`have a stable encoding: ${message.type}`, () => {
      assert.equal(Buffer.from(encodeDirectMessage(message)).toString('hex'), golden)
      assert.deepEqual(decodeDirectMessage(Buffer.from(golden, 'hex')), message)
    })
  }
  for (const [name, code, field, decode] of REFUSED) {
    it(`are rejected with ${name}`, () => assert.throws(decode, fault(code, field)))
  }
})

describe('TCP hole-punching messages', () => {
  const golden: Array<[HolePunchMessage, string]> = [
    [{ type: 'offer', end: { address: '/a', hasRandomPorts: false } }, '0a040a022f61'],
    [{ type: 'answer', end: { address: '/a', hasRandomPorts: true } }, '12060a022f611001'],
    [{ type: 'declined', reason: 'over-rate' }, '1a020802']
  ]
  for (const [message, hex] of golden) {
    it(`have a stable encoding: ${message.type}`, () => {
      assert.equal(Buffer.from(encodePunchMessage(message)).toString('hex'), hex)
      assert.deepEqual(decodePunchMessage(Buffer.from(hex, 'hex')), message)
    })
  }
  it('are rejected if too long, empty or without an address', () => {
    assert.throws(() => decodePunchMessage(new Uint8Array(2_049)), fault('too-long', 'frame'))
    assert.throws(() => decodePunchMessage(new Uint8Array()), fault('unknown-message', 'frame'))
    assert.throws(() => decodePunchMessage(Uint8Array.of(10, 0)), fault('malformed', 'addresses'))
  })
})
