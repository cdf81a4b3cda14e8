import { generateKeyPair } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id'
import { encodeCatalogMessage } from '../../src/wire/catalog-message.ts'
import * as pb from '../../src/wire/generated/catalog.js'
import {
  type Bytes,
  type CatalogResponder,
  type HostileProvider,
  pageOf,
  rawEntry,
  type StatementOverrides,
  sha256,
  utf8
} from '../support/hostile-catalogue.ts'
import { frameOf, garbage } from '../support/hostile-host.ts'
import { type Counts, type Siege, TOPIC } from './siege.ts'

export const PAGE = pageOf([rawEntry('bait/one.txt'), rawEntry('bait/two.txt')])
const MINUTE_MS = 60_000

/** The varint of -1, as proto3 encodes a negative int64. */
const MINUS_ONE = Uint8Array.from([0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01])

/**
 * Returns a page with one entry whose size is the given raw varint, which may exceed the safe integer range.
 */
function entryOfSize(size: Uint8Array): Bytes {
  const { cid, path } = rawEntry('bait/size.bin')
  const fields = [Uint8Array.from([0x0a, cid.length]), cid, Uint8Array.from([0x12, path.length]), path]
  const entry = Buffer.concat([...fields, Uint8Array.from([0x18]), size])
  return Uint8Array.from(Buffer.concat([Uint8Array.from([0x0a, entry.length]), entry]))
}

/** Announcements that the node must reject, each with the counters that it should increment. */
export const REFUSED: Array<{
  name: string
  counts: Counts
  say: (provider: HostileProvider, siege: Siege) => Promise<unknown>
}> = [
  {
    name: 'garbage',
    counts: { 'announcement-malformed': 1 },
    say: ({ host }) => host.publish(TOPIC, garbage(1_000))
  },
  {
    name: 'more than 64 KiB',
    counts: { 'announcement-too-long': 1 },
    say: async provider => provider.host.publish(TOPIC, new Uint8Array(65_537))
  },
  {
    name: 'a head signed by another key',
    counts: { 'announcement-not-the-provider': 1 },
    say: async provider =>
      provider.announce(await provider.signStatement([PAGE], { key: await generateKeyPair('Ed25519') }))
  },
  {
    name: 'a head in the name of the honest neighbour',
    counts: { 'announcement-not-the-provider': 1 },
    say: async (provider, { honest }) =>
      provider.announce(await provider.signStatement([], { provider: multihash(honest.peerId) }))
  },
  {
    name: 'an invalid signature',
    counts: { 'announcement-bad-signature': 1 },
    async say(provider) {
      const statement = await provider.signStatement([PAGE])
      statement.envelope[statement.envelope.length - 1]! ^= 1
      await provider.announce(statement)
    }
  },
  {
    name: 'a signature for another purpose',
    counts: { 'announcement-bad-signature': 1 },
    say: async provider =>
      provider.announce(await provider.signStatement([PAGE], { domain: 'libp2p-peer-record' }))
  },
  {
    name: 'a seq 11 minutes ahead',
    counts: { 'head-future-seq': 1 },
    say: async provider =>
      provider.announce(await provider.signStatement([PAGE], { seq: Date.now() + 11 * MINUTE_MS }))
  },
  {
    name: 'a seq of 2^53',
    counts: { 'announcement-bad-head': 1 },
    async say(provider) {
      const { head } = await provider.signStatement([PAGE])
      const tooMuch = Uint8Array.from([0x18, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x10])
      const payload = Buffer.concat([pb.Head.encode({ ...head, seq: 0 }), tooMuch])
      const envelope = Uint8Array.from(
        await provider.host.seal(payload, { domain: 'p2pnode-head', type: '/p2pnode/head/1' })
      )
      await provider.announce({ ...provider.statement!, envelope })
    }
  },
  {
    name: 'a ttl of 0',
    counts: { 'head-bad-ttl': 1 },
    say: async provider => provider.announce(await provider.signStatement([PAGE], { ttlS: 0 }))
  },
  {
    name: 'a ttl of more than 24 hours',
    counts: { 'announcement-bad-head': 1 },
    say: async provider => provider.announce(await provider.signStatement([PAGE], { ttlS: 86_401 }))
  },
  {
    name: '8,001 pages',
    counts: { 'announcement-bad-head': 1 },
    say: async provider => provider.announce(await provider.signStatement([PAGE], { pageCount: 8_001 }))
  },
  {
    name: 'an envelope of 3 KiB',
    counts: { 'announcement-malformed': 1 },
    async say(provider) {
      const statement = await provider.signStatement([PAGE])
      await provider.announce({ ...statement, envelope: Uint8Array.from(garbage(3_000)) })
    }
  },
  {
    name: 'changes but no base seq',
    counts: { 'announcement-malformed': 1 },
    say: async provider =>
      provider.announce(await provider.signStatement([PAGE]), { added: [rawEntry('bait/one.txt')] })
  },
  {
    name: '1,601 changes',
    counts: { 'announcement-malformed': 1 },
    async say(provider) {
      const cid = Uint8Array.from([0x01, 0x55, 0x00, 0x01, 0x07])
      const added = Array.from({ length: 1_601 }, (_, i) => rawEntry(`b/${i}`, { cid, size: 0, modified: 0 }))
      await provider.announce(await provider.signStatement([PAGE]), { baseSeq: 1, added })
    }
  },
  {
    name: 'a changed entry with the path ../x',
    counts: { 'announcement-malformed': 1 },
    say: async provider =>
      provider.announce(await provider.signStatement([PAGE]), { baseSeq: 1, added: [rawEntry('../x')] })
  }
]

/**
 * Invalid responses to a page pull under a valid head, each with the counters that the node should increment.
 */
export const BAD_PAGES: Array<{
  name: string
  counts: Counts
  strikes?: number
  pages?: Bytes[]
  spoiled?: StatementOverrides
  onList?: CatalogResponder
  onPages?: CatalogResponder
}> = [
  {
    name: 'a page list that does not hash to the signed root',
    counts: { 'page-list-wrong-root': 1 },
    spoiled: { pagesRoot: sha256(utf8('something else')) }
  },
  {
    name: 'a page list that is longer than the head declares',
    counts: { 'page-list-wrong-root': 1 },
    spoiled: { pageCount: 1, hashes: new Uint8Array(64) }
  },
  {
    name: 'a page list that names one page 8,000 times',
    counts: { 'page-list-malformed': 1, partial: 1 },
    pages: Array.from({ length: 8_000 }, () => PAGE)
  },
  { name: 'more entries than its head declares', counts: { 'page-malformed': 1 }, spoiled: { files: 1 } },
  { name: 'fewer entries than its head declares', counts: { 'page-malformed': 1 }, spoiled: { files: 3 } },
  {
    name: 'a page list of 8,001 pages',
    counts: { 'pull-failed': 1 },
    strikes: 1,
    onList: (stream, { envelope }) =>
      void stream.sendFrame(
        pb.CatalogMessage.encode({ pageList: { envelope, hashes: new Uint8Array(8_001 * 32) } })
      )
  },
  {
    name: "a page list under another peer's head",
    counts: { 'pull-failed': 1 },
    async onList(stream, { hashes, head, pages }) {
      const other = {
        ...head,
        provider: multihash(peerIdFromPrivateKey(await generateKeyPair('Ed25519')).toString())
      }
      stream.sendFrame(
        pb.CatalogMessage.encode({
          pageList: { envelope: pb.Head.encode({ ...other, files: pages.length }), hashes }
        })
      )
    }
  },
  {
    name: 'a page that is not in its page list',
    counts: { 'page-unasked': 1 },
    onPages: stream =>
      void stream.sendFrame(pb.CatalogMessage.encode({ page: { encoded: pageOf([rawEntry('bait/other')]) } }))
  },
  {
    name: 'a page with one bit wrong',
    counts: { 'page-unasked': 1 },
    onPages(stream, { pages }) {
      const encoded = Uint8Array.from(pages[0]!)
      encoded[encoded.length - 1]! ^= 1
      stream.sendFrame(pb.CatalogMessage.encode({ page: { encoded } }))
    }
  },
  {
    name: 'a page list instead of pages',
    counts: { 'pull-failed': 1 },
    onPages: (stream, { envelope, hashes }) =>
      void stream.sendFrame(pb.CatalogMessage.encode({ pageList: { envelope, hashes } }))
  },
  {
    name: 'an end message before any page',
    counts: { 'pull-failed': 1 },
    onPages: stream => void stream.sendFrame(encodeCatalogMessage({ type: 'end' }))
  },
  {
    name: 'half a page and then nothing',
    counts: { 'pull-failed': 1 },
    onPages(stream, { pages }) {
      const frame = frameOf(pb.CatalogMessage.encode({ page: { encoded: pages[0]! } }))
      stream.send(frame.subarray(0, frame.length / 2))
    }
  },
  {
    name: 'half a page and a reset',
    counts: { 'pull-failed': 1 },
    onPages(stream, { pages }) {
      const frame = frameOf(pb.CatalogMessage.encode({ page: { encoded: pages[0]! } }))
      stream.send(frame.subarray(0, frame.length / 2))
      stream.reset()
    }
  },
  {
    name: 'garbage instead of pages',
    counts: { 'pull-failed': 1 },
    strikes: 1,
    onPages: stream => void stream.sendFrame(garbage(500))
  },
  {
    name: 'a frame over 256 KiB instead of pages',
    counts: { 'pull-failed': 1 },
    strikes: 1,
    onPages: stream => void stream.sendFrame(new Uint8Array(262_145))
  },
  {
    name: 'a page of 257 entries',
    counts: { 'page-malformed': 1 },
    pages: [pageOf(Array.from({ length: 257 }, (_, i) => rawEntry(`bait/${i}`)))]
  },
  { name: 'a page without entries', counts: { 'pull-failed': 1 }, strikes: 1, pages: [new Uint8Array()] },
  {
    name: 'a page in the wrong order',
    counts: { 'page-malformed': 1 },
    pages: [Uint8Array.from(pb.Page.encode({ entries: pb.Page.decode(PAGE).entries.reverse() }))]
  },
  {
    name: 'a page with the same entry twice',
    counts: { 'page-malformed': 1 },
    pages: [pageOf([rawEntry('bait/one.txt'), rawEntry('bait/one.txt')])]
  },
  {
    name: 'a page with an unknown field',
    counts: { 'page-malformed': 1 },
    pages: [Uint8Array.from([...PAGE, 0x7a, 0x01, 0x00])]
  },
  { name: 'a page of garbage', counts: { 'page-malformed': 1 }, pages: [Uint8Array.from(garbage(400))] },
  { name: 'an entry of -1 bytes', counts: { 'page-malformed': 1 }, pages: [entryOfSize(MINUS_ONE)] },
  {
    name: 'an entry of 2^53 bytes',
    counts: { 'page-malformed': 1 },
    pages: [entryOfSize(Uint8Array.from([0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x10]))]
  },
  ...[
    ['../x', '../x'],
    ['a/../../etc/x', 'a path with .. inside'],
    ['/etc/passwd', 'an absolute path'],
    ['a//b', 'an empty path component'],
    ['./a', 'the path ./a'],
    ['', 'no path'],
    ['a\0b', 'NUL in a path'],
    [Array(33).fill('a').join('/'), 'a path 33 deep'],
    [`bait/${'x'.repeat(256)}`, 'a name of 256 bytes'],
    [`bait/${'é'.repeat(128)}`, 'a name of 128 letters that take 256 bytes']
  ].map(([path, name]) => ({
    name: `an entry with ${name}`,
    counts: { 'page-malformed': 1 },
    pages: [pageOf([rawEntry(path as string)])]
  })),
  {
    name: 'an entry whose path is not UTF-8',
    counts: { 'page-malformed': 1 },
    pages: [pageOf([rawEntry(Uint8Array.from([0x61, 0xff]))])]
  },
  {
    name: 'an entry with an invalid cid',
    counts: { 'page-malformed': 1 },
    pages: [pageOf([rawEntry('bait/x', { cid: Uint8Array.from(garbage(36)) })])]
  },
  {
    name: 'an entry whose MIME type would inject HTTP headers',
    counts: { 'page-malformed': 1 },
    pages: [pageOf([rawEntry('bait/x', { mime: utf8('text/html\r\nSet-Cookie: x') })])]
  }
]

/** Invalid first messages on a catalog exchange stream. */
export const BAD_REQUESTS: Array<{
  name: string
  bytes: () => Uint8Array
  strikes: number
  end: 'reset' | 'closed'
}> = [
  { name: 'garbage', bytes: () => frameOf(garbage(300)), strikes: 1, end: 'reset' },
  { name: 'a frame over 256 KiB', bytes: () => frameOf(new Uint8Array(262_145)), strikes: 1, end: 'reset' },
  {
    name: 'a length prefix of 256 MiB',
    bytes: () => frameOf(new Uint8Array(), 2 ** 28 - 1),
    strikes: 1,
    end: 'reset'
  },
  {
    name: 'an unterminated length prefix',
    bytes: () => new Uint8Array(50).fill(0xff),
    strikes: 1,
    end: 'reset'
  },
  {
    name: 'an unknown message type',
    bytes: () => frameOf(Uint8Array.from([0xfa, 0x01, 0x00])),
    strikes: 1,
    end: 'reset'
  },
  {
    name: '101 heads',
    bytes: () => {
      const heads = Array.from({ length: 101 }, () => ({
        envelope: Uint8Array.from([1]),
        hops: 0,
        noPages: false,
        ageS: 0
      }))
      return frameOf(pb.CatalogMessage.encode({ heads: { heads, last: false } }))
    },
    strikes: 1,
    end: 'reset'
  },
  {
    name: 'a head from 8 hops away',
    bytes: () =>
      frameOf(
        pb.CatalogMessage.encode({
          heads: { heads: [{ envelope: Uint8Array.from([1]), hops: 8, noPages: true, ageS: 0 }], last: false }
        })
      ),
    strikes: 1,
    end: 'reset'
  },
  {
    name: 'a request with an invalid provider PeerId',
    bytes: () => frameOf(pb.CatalogMessage.encode({ getPageList: { provider: Uint8Array.from([1, 2, 3]) } })),
    strikes: 1,
    end: 'reset'
  },
  {
    name: 'a request for 8,001 pages',
    bytes: () =>
      frameOf(
        pb.CatalogMessage.encode({
          getPages: { single: [], provider: multihash(UNKNOWN_PEER), hashes: new Uint8Array(8_001 * 32) }
        })
      ),
    strikes: 1,
    end: 'reset'
  },
  {
    name: 'an unsolicited page',
    bytes: () => frameOf(pb.CatalogMessage.encode({ page: { encoded: PAGE } })),
    strikes: 0,
    end: 'closed'
  },
  {
    name: 'a request for an unknown provider',
    bytes: () => frameOf(pb.CatalogMessage.encode({ getPageList: { provider: multihash(UNKNOWN_PEER) } })),
    strikes: 0,
    end: 'closed'
  }
]

const UNKNOWN_PEER = '12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'

export function multihash(peer: string): Bytes {
  return Uint8Array.from(peerIdFromString(peer).toMultihash().bytes)
}
