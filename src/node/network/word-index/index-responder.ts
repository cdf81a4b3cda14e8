/**
 * The serving side of the word index, which responds to peers' requests using an `IndexRecordServer`.
 */
import { Counters } from '../../../base/counters.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import {
  entryId,
  type FoundEntries,
  matches,
  type ParsedQuery,
  parseQuery,
  QueryError,
  wordCount
} from '../../../catalog/index.ts'
import {
  IndexRecordServer,
  indexWords,
  MAX_CLOSER_SERVERS,
  MAX_RESPONSE_HITS,
  MemoryRecordStore,
  type ServerTable,
  type WordKey,
  wordKey,
  type XorSpace
} from '../../../search/word-index/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import { WireError } from '../../../wire/errors.ts'
import {
  type AddressedPeer,
  encodedPartSizes,
  type IndexHit,
  type IndexMessage
} from '../../../wire/index-message.ts'
import { packFindResponse } from '../../../wire/index-packing.ts'
import { MAX_QUERY_WORDS } from '../../../wire/limits.ts'
import type { ResponseCpuBudget } from '../peers/response-cpu-budget.ts'
import type { IndexLinks, IndexServer } from './ports.ts'

type Request<Type extends IndexMessage['type']> = Extract<IndexMessage, { type: Type }>

const OVER_RATE: IndexMessage = { type: 'declined', reason: 'over-rate' }

export interface IndexResponderOptions {
  self: PeerKey
  nickname: string
  space: XorSpace
  table: ServerTable<PeerKey, WordKey>
  links: IndexLinks
  clock: Clock
  /** The CPU budget shared by this node's responses in all protocols. */
  responseBudget: ResponseCpuBudget
  /** Called when a peer exceeds its rate limit by too much for it to be accidental. */
  onRateAbuse: (peer: PeerKey) => void
  /** Whether the network is large enough for providers to publish their words. */
  isIndexInUse(): boolean
  /** Whether to withhold the records of others, so that the node cannot carry them to another network. */
  ignoresOthers: boolean
  /** Returns this node's own matching entries, which a server includes in its responses. */
  ownEntries(query: ParsedQuery, limit: number): FoundEntries
}

export class IndexResponder implements IndexServer {
  readonly counts = new Counters<'finds' | 'stores' | 'withdraws' | 'unreadable' | 'no-time'>()
  readonly #options: IndexResponderOptions
  readonly #records: IndexRecordServer<PeerKey, WordKey, Entry>
  readonly #nicknames = new Map<PeerKey, string>()

  constructor(options: IndexResponderOptions) {
    this.#options = options
    this.#records = new IndexRecordServer({
      store: new MemoryRecordStore<PeerKey, WordKey, Entry>({
        idOf: entryId,
        cidOf: entry => entry.cid,
        sizeOf: entry => encodedPartSizes.entry(entry),
        matches
      }),
      onRateAbuse: options.onRateAbuse,
      countCloserServers: (key, max) => this.#rankOf(key, max)
    })
  }

  /** @throws WireError if the message is not a request */
  respond(from: PeerKey, request: IndexMessage): IndexMessage {
    switch (request.type) {
      case 'find':
        return this.#find(from, request)
      case 'store':
        return this.#put(from, request)
      case 'withdraw':
        return this.#withdraw(from, request)
      default:
        throw new WireError({ code: 'unknown-message', field: 'frame' })
    }
  }

  /** Returns the records stored on this node under `key` that match `query`. */
  find(key: WordKey, query: ParsedQuery): IndexHit[] {
    return this.#records.findLocal(key, query, MAX_RESPONSE_HITS).map(hit => this.#toIndexHit(hit))
  }

  /** Removes expired records. */
  expire(): void {
    this.#records.expire(this.#now())
    for (const peer of this.#nicknames.keys())
      if (!this.#records.hasRecordsOf(peer)) this.#nicknames.delete(peer)
  }

  /** Removes all records. Called when this node stops being a server. */
  clear(): void {
    this.#records.clear()
    this.#nicknames.clear()
  }

  stats(): Record<string, number> {
    const { count, bytes } = this.#records.sizes
    return {
      records: count,
      'record-bytes': bytes,
      ...this.counts.toJSON(),
      ...this.#records.drops.toJSON()
    }
  }

  #find(from: PeerKey, request: Request<'find'>): IndexMessage {
    const { responseBudget } = this.#options
    if (request.text !== '' && !responseBudget.hasBudget(from, this.#now())) {
      this.counts.add('no-time')
      return OVER_RATE
    }
    return responseBudget.charge(
      from,
      () => this.#buildFindResponse(from, request),
      () => this.#now()
    )
  }

  #buildFindResponse(from: PeerKey, { key, text }: Request<'find'>): IndexMessage {
    const { self, nickname, links, ignoresOthers } = this.#options
    const now = this.#now()
    const query = text === '' ? undefined : this.#parse(text)
    const found = this.#records.find({ from, key, query: ignoresOthers ? undefined : query }, now)
    if (found === 'over-rate') return OVER_RATE
    this.counts.add('finds')
    const own = query === undefined ? [] : this.#options.ownEntries(query, MAX_RESPONSE_HITS).matches
    const ownHits = own.map(({ entry }) => ({ entry, providers: [{ peer: self, nickname }] }))
    const hits = [...ownHits, ...found.hits.map(hit => this.#toIndexHit(hit))]
    const closer = this.#closerServers(key, from)
    // While the word index is not in use, set `full` to mark the hits as incomplete. Otherwise an older
    // p2pnode version would treat an empty response as proof that nothing matches, and would not flood its
    // query.
    const full = found.full || (query !== undefined && !this.#options.isIndexInUse())
    return packFindResponse({ hits, full, closer }, peer => links.contactOf(peer, from))
  }

  #put(from: PeerKey, store: Request<'store'>): IndexMessage {
    const { links } = this.#options
    const key = wordKey(store.words)
    const verdicts = this.#records.put(
      {
        from,
        key,
        items: store.entries,
        lifeMs: store.lifeS * 1_000,
        belongs: ({ path }) => hasWords(path, store.words)
      },
      this.#now()
    )
    if (verdicts === 'over-rate') return OVER_RATE
    this.counts.add('stores')
    if (verdicts.includes('stored')) {
      this.#nicknames.set(from, store.nickname)
      links.recordServerAddresses({ peer: from, addresses: store.addresses }, from)
    }
    return {
      type: 'stored',
      verdicts,
      closer: this.#closerServers(key, from)
    }
  }

  #withdraw(from: PeerKey, { words, entries }: Request<'withdraw'>): IndexMessage {
    const key = words.length === 0 ? undefined : wordKey(words)
    const items = entries.length === 0 ? undefined : (entries as Entry[])
    const records = this.#records.withdraw({ from, key, items }, this.#now())
    if (records === 'over-rate') return OVER_RATE
    this.counts.add('withdraws')
    return { type: 'taken', records }
  }

  #toIndexHit({ item, providers }: { item: Entry; providers: PeerKey[] }): IndexHit {
    return {
      entry: item,
      providers: providers.map(peer => ({ peer, nickname: this.#nicknames.get(peer) ?? '' }))
    }
  }

  /** Returns the servers nearest to `key` that have addresses which the requester may be given. */
  #closerServers(key: WordKey, requester: PeerKey): AddressedPeer[] {
    const { table, links } = this.#options
    return table
      .nearest(key, 2 * MAX_CLOSER_SERVERS)
      .filter(peer => peer !== requester)
      .map(peer => links.contactOf(peer, requester))
      .filter(({ addresses }) => addresses.length > 0)
      .slice(0, MAX_CLOSER_SERVERS)
  }

  /** Counts the known servers that are nearer to `key` than this node, up to `max`. */
  #rankOf(key: WordKey, max: number): number {
    const { self, space, table } = this.#options
    let rank = 0
    for (const other of table.peers()) {
      if (rank >= max) return rank
      if (space.compare(key, other, self) < 0) rank++
    }
    return rank
  }

  #parse(text: string): ParsedQuery | undefined {
    try {
      if (wordCount(text) <= MAX_QUERY_WORDS) return parseQuery(text, this.#now())
    } catch (err) {
      if (!(err instanceof QueryError)) throw err
    }
    this.counts.add('unreadable')
    return undefined
  }

  #now(): number {
    return this.#options.clock.now()
  }
}

function hasWords(path: string, words: readonly string[]): boolean {
  const all = indexWords(path)
  return words.every(word => all.includes(word))
}
