import assert from 'node:assert/strict'
import {
  type DialBackMessage,
  decodeDialBackMessage,
  encodeDialBackMessage
} from '../../../src/wire/dial-back-message.ts'
import type { WireFault } from '../../../src/wire/errors.ts'
import * as pb from '../../../src/wire/generated/call.js'
import { fault } from './faults.ts'

// Changing these bytes changes the wire format; see SPEC.md, "Versions".
const GOLDEN: Array<[DialBackMessage, string]> = [
  [{ type: 'call', addresses: ['/ip4/5.6.7.8/tcp/4801'] }, `0a170a15${hex('/ip4/5.6.7.8/tcp/4801')}`],
  [{ type: 'called' }, '1200'],
  [{ type: 'declined', reason: 'over-rate' }, '1a020802']
]

const utf8 = (text: string) => new TextEncoder().encode(text)
const read = (message: pb.CallMessage) => decodeDialBackMessage(pb.CallMessage.encode(message))
const call = (...addresses: string[]) => read({ call: { addresses: addresses.map(utf8) } })

const REFUSED: Array<[name: string, code: WireFault['code'], field: string, decode: () => unknown]> = [
  ['a frame of over 2 KiB', 'too-long', 'frame', () => decodeDialBackMessage(new Uint8Array(2_049))],
  ['no message', 'unknown-message', 'frame', () => decodeDialBackMessage(new Uint8Array())],
  ['four addresses', 'too-many', 'addresses', () => call('/a', '/b', '/c', '/d')],
  ['an address that is not a multiaddr', 'malformed', 'addresses', () => call('5.6.7.8:4801')],
  ['an address of over 512 bytes', 'too-long', 'addresses', () => call(`/${'a'.repeat(512)}`)],
  ['an unknown refusal reason', 'out-of-range', 'reason', () => read({ declined: { reason: 4 } })]
]

describe('dial-back messages', () => {
  for (const [message, golden] of GOLDEN) {
    it(`have a stable encoding: ${message.type}`, () => {
      assert.equal(Buffer.from(encodeDialBackMessage(message)).toString('hex'), golden)
      assert.deepEqual(decodeDialBackMessage(Buffer.from(golden, 'hex')), message)
    })
  }
  for (const [name, code, field, decode] of REFUSED) {
    it(`are rejected with ${name}`, () => assert.throws(decode, fault(code, field)))
  }
})

function hex(text: string): string {
  return Buffer.from(text).toString('hex')
}
