/**
 * Checks that the message sizes counted by the simulator equal the encoded sizes.
 */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import {
  indexRequestBytes,
  indexResponseBytes,
  libraryRequestBytes,
  libraryResponseBytes,
  SAMPLE_ADDRESSES,
  searchMessageBytes
} from '../../../src/sim/message-bytes.ts'
import { SimulatedFileNames } from '../../../src/sim/simulated-file-names.ts'
import { encodeIndexMessage, type IndexHit } from '../../../src/wire/index-message.ts'
import { encodeLibraryMessage } from '../../../src/wire/library-message.ts'
import { MAX_QUERY_BUDGET } from '../../../src/wire/limits.ts'
import {
  encodeSearchMessage,
  queryId,
  type SearchMessage,
  type WireHit
} from '../../../src/wire/search-message.ts'

const names = new SimulatedFileNames(1)
const nonce = new Uint8Array(16).fill(7)
const id = queryId(nonce, 'words')

const number = fc.oneof(fc.nat(300), fc.nat(2 ** 31 - 1))
const text = fc.string({ minLength: 1, maxLength: 128 }).filter(value => Buffer.byteLength(value) <= 128)
const file = fc.nat(100_000).map(n => names.entryOf(n, [n % 200_000, (n * 7) % 200_000, 5]))
const provider = fc
  .nat(50)
  .map(node => ({ peer: names.peerOf(node), nickname: node === 0 ? '' : `n${node}` }))
const hit: fc.Arbitrary<WireHit> = fc.record({
  entry: file,
  providers: fc.array(
    provider.map(one => ({ ...one, how: 'own' as const })),
    { minLength: 1, maxLength: 8 }
  )
})

const message: fc.Arbitrary<SearchMessage> = fc.oneof(
  fc.record({
    type: fc.constant('query' as const),
    id: fc.constant(id),
    nonce: fc.constant(nonce),
    text,
    ttl: fc.integer({ min: 1, max: 4 }),
    hops: fc.nat(3),
    budget: fc.nat(MAX_QUERY_BUDGET),
    ownOnly: fc.boolean(),
    report: fc.boolean()
  }),
  fc.record({
    type: fc.constant('hits' as const),
    id: fc.constant(id),
    hits: fc.array(hit, { minLength: 1, maxLength: 12 })
  }),
  fc.record({
    type: fc.constant('report' as const),
    id: fc.constant(id),
    nodes: number,
    queries: number,
    answers: number,
    bytes: number,
    duplicates: number,
    truncated: fc.boolean()
  }),
  fc.record({ type: fc.constant('cancel' as const), id: fc.constant(id) })
)

function framed(bytes: Uint8Array): number {
  return bytes.length + (bytes.length < 0x80 ? 1 : bytes.length < 0x4000 ? 2 : 3)
}

describe('simulated message sizes', () => {
  it('match the codec for search messages', async () => {
    await fc.assert(
      fc.property(message, one => assert.equal(searchMessageBytes(one), framed(encodeSearchMessage(one))))
    )
  })

  it('match the codec for receipts, deadlines, pings and the library protocol', () => {
    const page = {
      entries: [names.entryOf(1, [1, 2, 3])],
      cursor: '50',
      files: 70_000,
      listing: 'whole' as const
    }
    const receipt = {
      ...page,
      provider: names.peerOf(1),
      count: 1,
      digest: id,
      busy: false,
      signature: new Uint8Array(64)
    }
    const query = {
      type: 'query' as const,
      id,
      nonce,
      text: 'words',
      ttl: 7,
      hops: 0,
      budget: 9,
      ownOnly: true,
      report: true
    }
    const messages: SearchMessage[] = [
      { ...query, waitMs: 9_000, receipts: {} },
      { ...query, receipts: { only: names.peerOf(1), cursor: '50' } },
      { type: 'hits', id, hits: [], receipt },
      { type: 'ping', nonce: 0 }
    ]
    for (const one of messages)
      assert.equal(searchMessageBytes(one), framed(encodeSearchMessage(one)), one.type)
    const request = { text: 'words', cursor: '50', limit: 200 }
    assert.equal(libraryRequestBytes(request), framed(encodeLibraryMessage({ type: 'find', ...request })))
    assert.equal(libraryResponseBytes(page), framed(encodeLibraryMessage({ type: 'found', ...page })))
  })

  it('match the codec for index messages @slow', async () => {
    const hits: fc.Arbitrary<IndexHit[]> = fc.array(
      fc.record({ entry: file, providers: fc.array(provider, { minLength: 1, maxLength: 8 }) }),
      { maxLength: 10 }
    )
    const contact = (peer: string) => ({ peer, addresses: SAMPLE_ADDRESSES })
    await fc.assert(
      fc.property(hits, fc.boolean(), fc.nat(8), text, (given, full, near, query) => {
        const closer = Array.from({ length: near }, (_, i) => contact(names.peerOf(100 + i)))
        const peers = new Set(given.flatMap(({ providers }) => providers.map(({ peer }) => peer)))
        const found = encodeIndexMessage({
          type: 'found',
          hits: given,
          full,
          closer,
          providers: [...peers].map(contact)
        })
        assert.equal(indexResponseBytes({ hits: given, full, closer }), framed(found))
        const find = encodeIndexMessage({ type: 'find', key: 'ab'.repeat(32), text: query })
        assert.equal(indexRequestBytes(query), framed(find))
      })
    )
  })
})
