/**
 * One small sample of each message type.
 */
import { hash } from 'node:crypto'
import { base32 } from 'multiformats/bases/base32'
import { base58btc } from 'multiformats/bases/base58'
import { addDecimals, compareDecimals, parseDecimal, ZERO } from '../../../src/base/decimal.ts'
import {
  type AggregateMessage,
  aggregateQueryId,
  encodeValueSummaries,
  type ValueSummary
} from '../../../src/wire/aggregate-message.ts'
import type { Announcement } from '../../../src/wire/announcement.ts'
import type { CatalogMessage } from '../../../src/wire/catalog-message.ts'
import type { Entry } from '../../../src/wire/entry.ts'
import type { FileMessage } from '../../../src/wire/file-message.ts'
import type { Head } from '../../../src/wire/head.ts'
import type { LibraryMessage } from '../../../src/wire/library-message.ts'
import { HAVE_WINDOW_BLOCKS } from '../../../src/wire/limits.ts'
import type { SearchReceipt } from '../../../src/wire/receipt.ts'
import { queryId, type SearchMessage, type WireHit } from '../../../src/wire/search-message.ts'

/** The cid of the empty file. */
export const CID_TEXT = 'bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku'
/** The PeerId of the Ed25519 key whose 32 bytes are all 7. */
export const PEER = peerOf(new Uint8Array(32).fill(7))
export const NONCE = new Uint8Array(16).fill(9)
export const ID = queryId(NONCE, 'blue whale')
export const HASH = '11'.repeat(32)

export const ENTRY: Entry = {
  cid: CID_TEXT,
  name: 'ñ.txt',
  path: 'music/ñ.txt',
  size: 300,
  mime: 'text/plain',
  modified: 1_700_000_000_000
}
export const HIT: WireHit = { entry: ENTRY, providers: [{ peer: PEER, nickname: 'ana', how: 'own' }] }
export const HEAD: Head = {
  provider: PEER,
  nickname: 'ana',
  seq: 1_700_000_000_001,
  ttlS: 3_600,
  files: 2,
  bytes: 300,
  pledgeFree: 0,
  pageCount: 1,
  pagesRoot: new Uint8Array(32).fill(0x22)
}
export const ANNOUNCEMENT: Announcement = {
  head: Uint8Array.of(1, 2, 3),
  baseSeq: 1_700_000_000_000,
  added: [ENTRY],
  removed: [{ cid: CID_TEXT, path: 'music/old.txt' }]
}

/** The summary of the values 12 and -3.5. */
export const VALUE_SUMMARY: ValueSummary = summaryOf(['12', '-3.5'])
export const EMPTY_VALUE_SUMMARY: ValueSummary = { values: 0, sum: ZERO, min: null, max: null }

export const AGGREGATE: AggregateMessage[] = [
  {
    type: 'question',
    id: aggregateQueryId(NONCE, ['value', 'ñ']),
    nonce: NONCE,
    names: ['value', 'ñ'],
    hops: 3,
    timeLeftMs: 9_000
  },
  {
    type: 'answer',
    id: ID,
    contributions: [
      {
        peer: PEER,
        statement: encodeValueSummaries([VALUE_SUMMARY, EMPTY_VALUE_SUMMARY]),
        signature: new Uint8Array(64).fill(0x44)
      }
    ],
    subtotal: { nodes: 300, figures: [VALUE_SUMMARY, EMPTY_VALUE_SUMMARY] },
    failed: [{ from: PEER, to: peerOf(new Uint8Array(32).fill(8)), reason: 'gone' }],
    moreFailed: 2
  },
  { type: 'declined', id: ID, reason: 'over-rate' }
]

export const CATALOG: CatalogMessage[] = [
  { type: 'heads', heads: [{ envelope: Uint8Array.of(1, 2, 3), hops: 1 }] },
  { type: 'get-page-list', provider: PEER },
  { type: 'page-list', envelope: Uint8Array.of(1, 2, 3), hashes: [HASH, '33'.repeat(32)] },
  { type: 'get-pages', provider: PEER, hashes: [HASH] },
  { type: 'page', bytes: Uint8Array.of(4, 5) },
  { type: 'end' },
  { type: 'unknown' }
]

export const QUERY: Extract<SearchMessage, { type: 'query' }> = {
  type: 'query',
  id: ID,
  nonce: NONCE,
  text: 'blue whale',
  ttl: 6,
  hops: 1,
  budget: 512,
  ownOnly: false,
  report: true
}

export const SEARCH: SearchMessage[] = [
  { type: 'hello', nickname: 'ana' },
  { type: 'welcome', nickname: 'bob' },
  { type: 'refused', reason: 'full', addresses: ['/ip4/10.0.0.1/tcp/4801'] },
  QUERY,
  { type: 'hits', id: ID, hits: [HIT] },
  {
    type: 'report',
    id: ID,
    nodes: 3,
    queries: 4,
    answers: 5,
    bytes: 600,
    duplicates: 1,
    truncated: true
  },
  { type: 'cancel', id: ID },
  { type: 'ping', nonce: 7 },
  { type: 'pong', nonce: 7 }
]

export const RECEIPT: SearchReceipt = {
  provider: PEER,
  count: 1,
  digest: '55'.repeat(16),
  busy: true,
  listing: 'scanning',
  files: 300,
  cursor: 'a:7',
  signature: new Uint8Array(64).fill(0x44)
}

export const LIBRARY: LibraryMessage[] = [
  { type: 'find', text: 'blue', cursor: 'a:7', limit: 200 },
  { type: 'found', entries: [ENTRY], cursor: 'a:7', listing: 'partial', files: 300 },
  { type: 'busy', retryMs: 50 },
  { type: 'unsupported' }
]

export const FILE: FileMessage[] = [
  { type: 'get-manifest', id: 1, root: CID_TEXT },
  { type: 'get-have', id: 2, root: CID_TEXT, first: HAVE_WINDOW_BLOCKS },
  { type: 'get-blocks', id: 3, root: CID_TEXT, blocks: [0, 5, 200] },
  { type: 'get-leaves', id: 5, roots: [CID_TEXT, CID_TEXT] },
  { type: 'get-sources', id: 4, root: CID_TEXT },
  { type: 'cancel', id: 3 },
  { type: 'node', id: 1, length: 400 },
  { type: 'block', id: 3, block: 5, length: 1_048_576 },
  { type: 'have', id: 2, first: 0, bits: Uint8Array.of(0x0f), total: 4_194_304 },
  { type: 'sources', id: 4, sources: [{ peer: PEER, addresses: ['/ip4/10.0.0.1/tcp/4801'] }] },
  { type: 'end', id: 1 },
  { type: 'refused', id: 3, reason: 'busy', block: 0, position: 2 }
]

export function cidOf(digest: Uint8Array, codec = 0x55): string {
  return base32.encode(Uint8Array.of(1, codec, 0x12, digest.length, ...digest))
}

export function peerOf(key: Uint8Array): string {
  return base58btc.encode(Uint8Array.of(0, 36, 8, 1, 18, 32, ...key)).slice(1)
}

/** Returns `count` distinct entries. */
export function entries(count: number): Entry[] {
  return Array.from({ length: count }, (_, i) => {
    const name = `${i}.txt`
    return { ...ENTRY, cid: cidOf(hash('sha256', name, 'buffer')), name, path: `music/${name}` }
  })
}

function summaryOf(texts: string[]): ValueSummary {
  const values = texts.map(value => parseDecimal(value)).sort(compareDecimals)
  const [min = null, max = null] = [values[0], values.at(-1)]
  return { values: values.length, sum: values.reduce(addDecimals, ZERO), min, max }
}
