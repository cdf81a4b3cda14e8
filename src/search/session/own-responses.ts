/**
 * What a provider answers about its own public files: to `find`, and to a flood that asks for receipts. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'
import { bytesOf, leadingEntries, matches, type ParsedQuery } from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { FindRequest, FoundPage } from '../../wire/library-message.ts'
import { MAX_LIBRARY_FRAME_BYTES, MAX_QUERY_HIT_BYTES, MAX_QUERY_HITS } from '../../wire/limits.ts'
import { entriesDigest, receiptPayload, type SearchReceipt } from '../../wire/receipt.ts'
import type { WireHit } from '../../wire/search-message.ts'
import { FLOOD_RESPONSE_HITS } from '../constants.ts'
import type { ReceiptQuery } from '../flood/actions.ts'
import type { Census } from './coverage.ts'
import type { StoreSearch } from './store-search.ts'

/** Bytes that an entry may take beyond `bytesOf`: in a list, and as a hit that a relay measures in a frame of its own. */
const LISTED_BYTES = 48
const HIT_BYTES = LISTED_BYTES + 72
/** Of a frame, for its other fields. */
const RESERVED_BYTES = 512
/** After an answer that chose the best matches. A store reads a cursor that it does not know as the start. */
const FROM_THE_START = 'start'

export interface OwnResponsesOptions {
  self: PeerKey
  nickname: string
  store: Pick<StoreSearch, 'read' | 'parse'>
  own(): Census['own']
  hasEntries(): boolean
  /** A public folder that has this cid and no entry. */
  subfolder?: ((cid: string) => Entry | undefined) | undefined
  /** Undefined: this node's key cannot sign receipts. */
  sign(payload: Uint8Array): Uint8Array | undefined
}

export class OwnResponses {
  readonly #options: OwnResponsesOptions

  constructor(options: OwnResponsesOptions) {
    this.#options = options
  }

  /** `failed`: the store could not be read. */
  find(request: FindRequest): FoundPage | 'unreadable' | 'failed' {
    return this.#page(request, MAX_LIBRARY_FRAME_BYTES, LISTED_BYTES)
  }

  /** A node that shares nothing signs a receipt only if it alone is asked. @param isBusy - it has no time to search */
  flooded(query: ReceiptQuery, isBusy: boolean): { hits: WireHit[]; receipt?: SearchReceipt } {
    const { self, nickname, own, hasEntries, sign } = this.#options
    const { id, only, cursor, text, wholeText = text, sweep = 0 } = query
    if (only !== undefined && only !== self) return { hits: [] }
    const state = own()
    if (only === undefined && !hasEntries() && state.listing === 'whole') return { hits: [] }
    const limit = only === undefined ? FLOOD_RESPONSE_HITS : MAX_QUERY_HITS
    const hitBytes = HIT_BYTES + Buffer.byteLength(nickname)
    const page = isBusy
      ? 'failed'
      : this.#page({ text: wholeText, cursor, limit }, MAX_QUERY_HIT_BYTES, hitBytes)
    if (page === 'unreadable') return { hits: [] }
    const { entries, ...rest } = page === 'failed' ? { ...state, entries: [] } : page
    const hasNews = entries.length > 0 || (page !== 'failed' && page.cursor !== undefined)
    if (!hasNews && only === undefined && state.files < sweep) return { hits: [] }
    const said = {
      provider: self,
      count: entries.length,
      digest: entriesDigest(entries),
      busy: page === 'failed',
      ...rest
    }
    const signature = sign(receiptPayload(id, query, said))
    const hits = entries.map(entry => ({ entry, providers: [{ peer: self, nickname, how: 'own' as const }] }))
    return signature === undefined ? { hits } : { hits, receipt: { ...said, signature } }
  }

  #page(
    { text, cursor, limit }: FindRequest,
    maxBytes: number,
    entryBytes: number
  ): FoundPage | 'unreadable' | 'failed' {
    const { self, store, own } = this.#options
    const query = store.parse(text)
    if (query === undefined) return 'unreadable'
    for (let most = limit; ; ) {
      const found = store.read(query, { limit: most, provider: self, cursor, usesTags: true })
      if (found.isFailed) return 'failed'
      const isRanked = cursor === undefined && query.pieces.length > 0
      const all = isRanked
        ? leadingEntries(query, found.offers, most)
        : found.offers.map(({ entry }) => entry)
      const entries = isRanked ? all.slice(0, fitting(all.slice(0, most), maxBytes, entryBytes)) : all
      const bytes = bytesOf(entries) + entries.length * entryBytes + RESERVED_BYTES
      if (bytes > maxBytes) {
        most = Math.max(1, Math.floor((0.95 * entries.length * maxBytes) / bytes))
        continue
      }
      // One path of a cid is enough, however many copies there are.
      const isWhole = query.cids.length === 1 && entries.length > 0
      if (entries.length === 0 && cursor === undefined)
        entries.push(...this.#subfolders(query).slice(0, limit))
      return {
        entries,
        cursor: isWhole ? undefined : entries.length < found.offers.length ? FROM_THE_START : found.cursor,
        ...own()
      }
    }
  }

  #subfolders(query: ParsedQuery): Entry[] {
    return query.cids
      .flatMap(cid => this.#options.subfolder?.(cid) ?? [])
      .filter(entry => matches(query, entry))
  }
}

/** How many of the first entries fit. */
function fitting(entries: readonly Entry[], maxBytes: number, entryBytes: number): number {
  let bytes = RESERVED_BYTES
  const over = entries.findIndex(entry => {
    bytes += bytesOf([entry]) + entryBytes
    return bytes > maxBytes
  })
  return over < 0 ? entries.length : over
}
