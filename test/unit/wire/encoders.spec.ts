import assert from 'node:assert/strict'
import { base32 } from 'multiformats/bases/base32'
import { base58btc } from 'multiformats/bases/base58'
import { MAX_VALUE_DIGITS, parseDecimal } from '../../../src/base/decimal.ts'
import {
  answerBytes,
  contributionBytes,
  encodeAggregateMessage,
  encodeValueSummaries
} from '../../../src/wire/aggregate-message.ts'
import { encodeAnnouncement } from '../../../src/wire/announcement.ts'
import { encodeCatalogMessage } from '../../../src/wire/catalog-message.ts'
import { checkEntry, type Entry } from '../../../src/wire/entry.ts'
import type { WireFault } from '../../../src/wire/errors.ts'
import { encodeFileMessage } from '../../../src/wire/file-message.ts'
import { encodeHead } from '../../../src/wire/head.ts'
import { encodeLibraryMessage } from '../../../src/wire/library-message.ts'
import { MAX_NODE_VALUES, MAX_REPORTED_VISITS, MAX_SUM_DIGITS } from '../../../src/wire/limits.ts'
import {
  decodeSearchMessage,
  encodeSearchMessage,
  type SearchMessage
} from '../../../src/wire/search-message.ts'
import { fault } from './faults.ts'
import {
  ANNOUNCEMENT,
  CID_TEXT,
  ENTRY,
  entries,
  HASH,
  HEAD,
  HIT,
  ID,
  PEER,
  peerOf,
  QUERY,
  VALUE_SUMMARY
} from './samples.ts'

type Case = [name: string, code: WireFault['code'], field: string, encode: () => unknown]

const zeros = (length: number) => new Uint8Array(length)
const long: Entry = { ...ENTRY, path: `${'a/'.repeat(32)}b` }

/** Invalid values that a user's files or queries can produce, which must never be sent. */
const UNENCODABLE: Case[] = [
  ['a path of 33 parts', 'too-many', 'path', () => checkEntry(long)],
  ['a path with a lone surrogate', 'malformed', 'path', () => checkEntry({ ...ENTRY, path: 'a\ud800' })],
  ['a time before 1970', 'out-of-range', 'modified', () => checkEntry({ ...ENTRY, modified: -1 })],
  ['a fractional timestamp', 'out-of-range', 'modified', () => checkEntry({ ...ENTRY, modified: 0.5 })],
  ['a cid in another base', 'malformed', 'cid', () => checkEntry({ ...ENTRY, cid: 'QmYwAPJzv5CZsnA' })],
  [
    'a cid of 65 bytes',
    'too-long',
    'cid',
    () => checkEntry({ ...ENTRY, cid: base32.encode(new Uint8Array(65)) })
  ],
  ['a cid of a million characters', 'too-long', 'cid', () => checkEntry({ ...ENTRY, cid: 'b'.repeat(1e6) })],
  ['a long nickname', 'too-long', 'nickname', () => encodeHead({ ...HEAD, nickname: 'ñ'.repeat(33) })],
  ['an invalid PeerId', 'malformed', 'provider', () => encodeHead({ ...HEAD, provider: '0OIl' })],
  [
    'a PeerId of a million characters',
    'too-long',
    'provider',
    () => encodeHead({ ...HEAD, provider: '1'.repeat(1e6) })
  ],
  ['a long query', 'too-long', 'text', () => encodeSearchMessage({ ...QUERY, text: 'a'.repeat(129) })],
  ['an empty query', 'out-of-range', 'text', () => encodeSearchMessage({ ...QUERY, text: '' })],
  [
    'a query id in capitals',
    'malformed',
    'id',
    () => encodeSearchMessage({ type: 'cancel', id: 'AB'.repeat(16) })
  ],
  [
    'a page hash that is not hex',
    'malformed',
    'hashes',
    () => encodeCatalogMessage({ type: 'get-pages', provider: PEER, hashes: [HASH.replace('1', 'x')] })
  ],
  [
    'a delta of over 64 KiB',
    'too-long',
    'announcement',
    () => encodeAnnouncement({ ...ANNOUNCEMENT, added: entries(1_600) })
  ],
  [
    '101 heads in one message',
    'too-many',
    'heads',
    () => encodeCatalogMessage({ type: 'heads', heads: Array(101).fill({ envelope: zeros(9), hops: 0 }) })
  ],
  [
    'hits that exceed the frame size',
    'too-long',
    'frame',
    () => encodeSearchMessage({ type: 'hits', id: ID, hits: longHits(50) })
  ],
  ['a wait of over 30 s', 'out-of-range', 'waitMs', () => encodeSearchMessage({ ...QUERY, waitMs: 30_001 })],
  [
    'found entries that exceed the frame size',
    'too-long',
    'frame',
    () =>
      encodeLibraryMessage({
        type: 'found',
        entries: longHits(70).map(({ entry }) => entry),
        listing: 'whole',
        files: 70
      })
  ],
  [
    'the same block twice',
    'malformed',
    'blocks',
    () => encodeFileMessage({ type: 'get-blocks', id: 1, root: CID_TEXT, blocks: [1, 1] })
  ]
]

describe('encoders', () => {
  for (const [name, code, field, encode] of UNENCODABLE) {
    it(`refuse ${name}`, () => assert.throws(encode, fault(code, field)))
  }

  it('clamp an oversized count to the maximum', () => {
    const counts = { nodes: 2 ** 40, queries: 0, answers: 0, bytes: 0, duplicates: 0, truncated: false }
    const report: SearchMessage = { type: 'report', id: ID, ...counts }
    assert.deepEqual(decodeSearchMessage(encodeSearchMessage(report)), { ...report, nodes: 0xffff_ffff })
  })

  it('fit the largest lists into their frames', () => {
    const envelope = zeros(2_048)
    const address = `/${'a'.repeat(511)}`
    encodeCatalogMessage({
      type: 'heads',
      heads: Array(100).fill({ envelope, hops: 7, noPages: true }),
      last: true
    })
    encodeCatalogMessage({ type: 'page-list', envelope, hashes: Array(8_000).fill(HASH) })
    encodeCatalogMessage({ type: 'page', bytes: zeros(255 * 1024) })
    const source = { peer: PEER, addresses: Array(6).fill(address) }
    encodeFileMessage({ type: 'sources', id: 0xffff_ffff, sources: Array(20).fill(source) })
    // A 64-byte identity multihash, the longest PeerId that is accepted.
    const longest = base58btc.encode(Uint8Array.of(0, 62, ...new Uint8Array(62).fill(255))).slice(1)
    const visit = { peer: longest, from: longest, hops: 7, hits: 200, again: true }
    const counts = { nodes: 0, queries: 0, answers: 0, bytes: 0, duplicates: 0, truncated: false }
    encodeSearchMessage({ type: 'report', id: ID, ...counts, visits: Array(MAX_REPORTED_VISITS).fill(visit) })
  })
})

describe('the size of an aggregate answer', () => {
  const longest = '9'.repeat(MAX_VALUE_DIGITS)
  const widest = {
    values: MAX_NODE_VALUES,
    sum: parseDecimal(`${'9'.repeat(1_000)}0000.${'9'.repeat(1_000)}`, MAX_SUM_DIGITS),
    min: parseDecimal(longest),
    max: parseDecimal(`${'9'.repeat(999)}9`)
  }

  it('is estimated before encoding, and never underestimated', () => {
    for (const figures of [[VALUE_SUMMARY], Array(8).fill(VALUE_SUMMARY)]) {
      for (const [nodes, links] of [
        [1, 0],
        [100, 5],
        [256, 64]
      ] as const) {
        const contributions = Array.from({ length: nodes }, (_, i) => ({
          peer: peerOf(new Uint8Array(32).fill(i)),
          statement: encodeValueSummaries(figures),
          signature: zeros(64)
        })).filter(({ peer }, i, all) => all.findIndex(other => other.peer === peer) === i)
        const failed = Array(links).fill({ from: PEER, to: PEER, reason: 'silent' })
        const answer = {
          id: ID,
          contributions,
          subtotal: { nodes: 1, figures },
          failed,
          moreFailed: 0xffff_ffff
        }
        const estimate =
          answerBytes(answer) + contributions.reduce((sum, given) => sum + contributionBytes(given), 0)
        if (estimate > 65_536) continue
        const { length } = encodeAggregateMessage({ type: 'answer', ...answer })
        assert.ok(length <= estimate && estimate < 2 * length, `${estimate} for ${length}`)
      }
    }
  })

  it('stays within one frame even with the largest possible subtotal and the maximum of 64 failed neighbour links', () => {
    const subtotal = {
      nodes: 1_000_000_000,
      figures: Array(8).fill({ ...widest, sum: widest.max, min: widest.max, values: 1 })
    }
    const failed = Array(64).fill({ from: PEER, to: PEER, reason: 'silent' })
    const answer = { id: ID, contributions: [], subtotal, failed, moreFailed: 0xffff_ffff }
    assert.ok(answerBytes({ failed, subtotal: { nodes: 1, figures: Array(8).fill(widest) } }) < 65_536)
    encodeAggregateMessage({ type: 'answer', ...answer })
  })

  it('is checked by the encoder, which rejects an oversized frame', () => {
    const statement = encodeValueSummaries(
      Array(8).fill({ ...VALUE_SUMMARY, values: 1, sum: widest.max, min: widest.max, max: widest.max })
    )
    const contributions = [7, 8, 9].map(i => ({
      peer: peerOf(new Uint8Array(32).fill(i)),
      statement,
      signature: zeros(64)
    }))
    const answer = {
      type: 'answer' as const,
      id: ID,
      contributions,
      subtotal: null,
      failed: [],
      moreFailed: 0
    }
    assert.throws(() => encodeAggregateMessage(answer), fault('too-long', 'frame'))
  })
})

function longHits(count: number) {
  return Array.from({ length: count }, () => ({
    ...HIT,
    entry: { ...ENTRY, path: `${'a'.repeat(4_000)}/ñ.txt` }
  }))
}
