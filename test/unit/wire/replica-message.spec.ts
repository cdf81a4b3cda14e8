import assert from 'node:assert/strict'
import type { WireFault } from '../../../src/wire/errors.ts'
import * as pb from '../../../src/wire/generated/replicas.js'
import { cidToBytes, peerToBytes } from '../../../src/wire/ids.ts'
import {
  decodeOrder,
  decodeReplicaMessage,
  encodeOrder,
  encodeReplicaMessage,
  type ReplicaMessage
} from '../../../src/wire/replica-message.ts'
import { decodeRevocation, encodeRevocation } from '../../../src/wire/replica-order.ts'
import { fault } from './faults.ts'
import { ORDER, REPLICAS } from './replica-samples.ts'
import { CID_TEXT, PEER } from './samples.ts'

// Changing these bytes changes the wire format; see SPEC.md, "Versions".
const CID_HEX = Buffer.from(cidToBytes(CID_TEXT)).toString('hex')
const PEER_HEX = Buffer.from(peerToBytes(PEER)).toString('hex')
const GOLDEN: Record<ReplicaMessage['type'], string> = {
  offer: `0a460a02010212400a26${PEER_HEX}12162f6970342f31302e302e302e312f7463702f34383031`,
  keep: `1295010a92010a24${CID_HEX}1226${PEER_HEX}180122400a26${PEER_HEX}12162f6970342f31302e302e302e312f7463702f34383031`,
  drop: `1a500a4e0a24${CID_HEX}1226${PEER_HEX}`,
  list: `3a260a24${CID_HEX}`,
  listed: `422e0a2c0a24${CID_HEX}120201021801`,
  accepted: '22040880a305',
  refused: '2a020804',
  kept: '32070a05080210ac02'
}
const GOLDEN_ORDER = `0a26${PEER_HEX}1224${CID_HEX}1a06c3b12e74787420ac022803321007070707070707070707070707070707`

const utf8 = (text: string) => new TextEncoder().encode(text)
const cid = new Uint8Array(cidToBytes(CID_TEXT))
const peer = new Uint8Array(peerToBytes(PEER))
const read = (message: pb.ReplicaMessage) => decodeReplicaMessage(pb.ReplicaMessage.encode(message))
const holders = (count: number, addresses = 0) =>
  Array.from({ length: count }, () => ({ peer, addresses: Array(addresses).fill(utf8('/a')) }))
const key = { cid, author: peer }
const origin = { pathId: new Uint8Array(8), name: utf8('a'), putAt: 1 }
const ordered = (fields: Partial<pb.Order>) =>
  decodeOrder(
    pb.Order.encode({ ...key, name: utf8('a'), size: 1, copies: 1, salt: new Uint8Array(16), ...fields })
  )

const REFUSED: Array<[name: string, code: WireFault['code'], field: string, decode: () => unknown]> = [
  ['a frame of over 64 KiB', 'too-long', 'frame', () => decodeReplicaMessage(new Uint8Array(65_537))],
  ['no message', 'unknown-message', 'frame', () => decodeReplicaMessage(new Uint8Array())],
  [
    'an offer without an order',
    'malformed',
    'order',
    () => read({ offer: { order: utf8(''), holders: [] } })
  ],
  ['17 holders', 'too-many', 'holders', () => read({ offer: { order: utf8('a'), holders: holders(17) } })],
  [
    'four addresses',
    'too-many',
    'addresses',
    () => read({ offer: { order: utf8('a'), holders: holders(1, 4) } })
  ],
  ['101 files', 'too-many', 'items', () => read({ drop: { items: Array(101).fill(key) } })],
  ['a lease of zero seconds', 'out-of-range', 'lease', () => read({ accepted: { leaseS: 0 } })],
  ['a lease of over a week', 'out-of-range', 'lease', () => read({ accepted: { leaseS: 604_801 } })],
  ['an unknown state', 'out-of-range', 'state', () => read({ kept: { items: [{ state: 4, bytes: 0 }] } })],
  ['an order for zero replicas', 'out-of-range', 'copies', () => ordered({ copies: 0 })],
  ['an order for 17 replicas', 'out-of-range', 'copies', () => ordered({ copies: 17 })],
  ['a timestamp beyond the range of Date', 'out-of-range', 'issuedAt', () => ordered({ issuedAt: 9e15 })],
  ['49 origins', 'too-many', 'origins', () => ordered({ origins: Array(49).fill(origin) })],
  [
    'an origin that is a path',
    'malformed',
    'name',
    () => ordered({ origins: [{ ...origin, name: utf8('a/b') }] })
  ],
  [
    'a long revocation',
    'too-long',
    'revocation',
    () => read({ drop: { items: [{ ...key, revocation: new Uint8Array(513) }] } })
  ],
  ['a short salt', 'malformed', 'salt', () => ordered({ salt: new Uint8Array(15) })],
  ['a name that is a path', 'malformed', 'name', () => ordered({ name: utf8('a/b') })],
  ['the name `..`', 'malformed', 'path', () => ordered({ name: utf8('..') })]
]

describe('replica protocol messages', () => {
  for (const message of REPLICAS) {
    it(`have a stable encoding: ${message.type}`, () => {
      assert.equal(Buffer.from(encodeReplicaMessage(message)).toString('hex'), GOLDEN[message.type])
      assert.deepEqual(decodeReplicaMessage(Buffer.from(GOLDEN[message.type], 'hex')), message)
    })
  }

  it('have a stable encoding: a request to store replicas', () => {
    assert.equal(Buffer.from(encodeOrder(ORDER)).toString('hex'), GOLDEN_ORDER)
    assert.deepEqual(decodeOrder(Buffer.from(GOLDEN_ORDER, 'hex')), ORDER)
  })

  it('have a stable encoding: a dated request to store replicas, and a revocation', () => {
    const order = { ...ORDER, issuedAt: 5, origins: [{ pathId: '01'.repeat(8), name: 'a', putAt: 4 }] }
    assert.equal(
      Buffer.from(encodeOrder(order)).toString('hex'),
      `${GOLDEN_ORDER}3805420f0a08${'01'.repeat(8)}1201611804`
    )
    assert.deepEqual(decodeOrder(encodeOrder(order)), order)
    const revocation = { cid: CID_TEXT, author: PEER, issuedAt: 5 }
    assert.equal(
      Buffer.from(encodeRevocation(revocation)).toString('hex'),
      `0a26${PEER_HEX}1224${CID_HEX}1805`
    )
    assert.deepEqual(decodeRevocation(encodeRevocation(revocation)), revocation)
  })

  for (const [name, code, field, decode] of REFUSED) {
    it(`are rejected with ${name}`, () => assert.throws(decode, fault(code, field)))
  }
})
