import * as pb from '../../src/wire/generated/search.js'
import { encodeSearchMessage } from '../../src/wire/search-message.ts'
import { frameOf, garbage } from '../support/hostile-host.ts'

export const HELLO = encodeSearchMessage({ type: 'hello', nickname: 'mallory' })
export const text = (value: string): Uint8Array<ArrayBuffer> => new TextEncoder().encode(value)

let nonces = 0
/** Returns a unique query nonce. */
export function nonce(): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(16)
  new DataView(bytes.buffer).setUint32(0, ++nonces)
  return bytes
}

export function query(given: Partial<pb.Query> = {}): Uint8Array {
  const fields = {
    nonce: nonce(),
    text: text('besieged'),
    ttl: 1,
    hops: 0,
    budget: 0,
    ownOnly: false,
    report: false,
    trace: false,
    waitMs: 0
  }
  return pb.SearchMessage.encode({ query: { ...fields, ...given } })
}

export function hit(path: string, providers = 1, number = 0): pb.Hit {
  const peer = Uint8Array.from([0x12, 0x20, ...garbage(32)])
  const cid = Uint8Array.from([0x01, 0x55, 0x12, 0x20, ...garbage(30), number >> 8, number & 0xff])
  return {
    entry: { cid, path: text(path), size: 1, mime: text(''), modified: 1 },
    providers: Array.from({ length: providers }, () => ({ peer, nickname: text('m'), how: 1 }))
  }
}

/** Encodes a hits message. `id` is the query id, in hex. */
export function hitsFrame(hits: pb.Hit[], id = '00'.repeat(16)): Uint8Array {
  return pb.SearchMessage.encode({ hits: { id: Uint8Array.from(Buffer.from(id, 'hex')), hits } })
}

/** First frames of a stream that are not a valid hello. */
export const NO_HELLO: Array<{ name: string; bytes: () => Uint8Array }> = [
  { name: 'a query instead of hello', bytes: () => frameOf(query()) },
  {
    name: 'welcome instead of hello',
    bytes: () => frameOf(encodeSearchMessage({ type: 'welcome', nickname: 'm' }))
  },
  { name: 'garbage instead of protobuf', bytes: () => frameOf(garbage(500)) },
  { name: 'an empty frame', bytes: () => frameOf(new Uint8Array()) },
  { name: 'a frame over 64 KiB', bytes: () => frameOf(new Uint8Array(65_537)) },
  { name: 'a length prefix of 256 MiB', bytes: () => frameOf(new Uint8Array(), 2 ** 28 - 1) },
  { name: 'an unterminated length prefix', bytes: () => new Uint8Array(100).fill(0xff) },
  {
    name: 'a nickname of 65 bytes',
    bytes: () =>
      frameOf(pb.SearchMessage.encode({ hello: { nickname: new Uint8Array(65).fill(0x61), library: false } }))
  },
  {
    name: 'a nickname that is not UTF-8',
    bytes: () =>
      frameOf(pb.SearchMessage.encode({ hello: { nickname: Uint8Array.from([0xc3, 0x28]), library: false } }))
  }
]

/** Malformed messages from a neighbour. Each closes the link and earns a strike. */
export const MALFORMED: Array<{ name: string; bytes: () => Uint8Array }> = [
  { name: 'garbage', bytes: () => frameOf(garbage(500)) },
  { name: 'a frame over 64 KiB', bytes: () => frameOf(new Uint8Array(65_537)) },
  { name: 'an unterminated length prefix', bytes: () => new Uint8Array(100).fill(0x80) },
  { name: 'a second hello', bytes: () => frameOf(HELLO) },
  { name: 'an unknown message type', bytes: () => frameOf(Uint8Array.from([0xfa, 0x01, 0x00])) },
  { name: 'ttl 0', bytes: () => frameOf(query({ ttl: 0 })) },
  { name: 'ttl 8', bytes: () => frameOf(query({ ttl: 8 })) },
  { name: 'a ttl and hop count that add up to 9', bytes: () => frameOf(query({ ttl: 5, hops: 4 })) },
  { name: 'a budget of 4,097', bytes: () => frameOf(query({ ttl: 2, budget: 4_097 })) },
  { name: 'a nonce of 15 bytes', bytes: () => frameOf(query({ nonce: new Uint8Array(15) })) },
  { name: 'an empty query text', bytes: () => frameOf(query({ text: text('') })) },
  { name: 'a text of 129 bytes', bytes: () => frameOf(query({ text: text(`${'é'.repeat(64)}x`) })) },
  {
    name: 'a text that is not UTF-8',
    bytes: () => frameOf(query({ text: Uint8Array.from([0x61, 0xff, 0xfe]) }))
  },
  {
    name: '51 hits in one frame',
    bytes: () => frameOf(hitsFrame(Array.from({ length: 51 }, () => hit('a/b'))))
  },
  { name: 'a hit without an entry', bytes: () => frameOf(hitsFrame([{ providers: hit('a').providers }])) },
  { name: 'a hit without a provider', bytes: () => frameOf(hitsFrame([hit('a/b', 0)])) },
  { name: 'a hit with 9 providers', bytes: () => frameOf(hitsFrame([hit('a/b', 9)])) },
  { name: 'a hit with the path ../../etc/x', bytes: () => frameOf(hitsFrame([hit('../../etc/x')])) },
  { name: 'a hit with an absolute path', bytes: () => frameOf(hitsFrame([hit('/etc/passwd')])) },
  { name: 'a hit with NUL in its path', bytes: () => frameOf(hitsFrame([hit('a\0b')])) },
  { name: 'a hit 33 folders deep', bytes: () => frameOf(hitsFrame([hit(Array(33).fill('a').join('/'))])) },
  { name: 'a hit with a name of 256 bytes', bytes: () => frameOf(hitsFrame([hit('x'.repeat(256))])) }
]
