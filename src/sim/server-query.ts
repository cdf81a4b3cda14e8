/**
 * Simulates a query to an index server, and its response.
 */
import type { ParsedQuery } from '../catalog/index.ts'
import { MAX_CLOSER_SERVERS } from '../search/word-index/index.ts'
import type { IndexHit } from '../wire/index-message.ts'
import { indexRequestBytes, indexResponseBytes } from './message-bytes.ts'
import type { QueryMatches } from './query-matches.ts'
import type { RequestSimulator } from './request-simulator.ts'

export interface ServerRequest {
  query: ParsedQuery
  /** The matches of the query in the entire network. */
  matches: QueryMatches
  /** The words of the key that is looked up. */
  keyWords: readonly number[]
}

export interface ServerResponse {
  hits: IndexHit[]
  full: boolean
  closer: number[]
  /**
   * The providers whose addresses are included, with the age of the addresses. Only filled if NAT is
   * modelled.
   */
  addresses?: [provider: number, ageMs: number][]
}

export interface IndexServerHandlers {
  onSent(bytes: number): void
  /** Called when the response arrives. Never called if the server does not respond. */
  onResponse(response: ServerResponse, bytes: number): void
}

export function queryServer(
  requests: RequestSimulator,
  peer: number,
  request: ServerRequest,
  { onSent, onResponse }: IndexServerHandlers
): void {
  const key = requests.world.index.keySpace.keyOf(request.keyWords)
  const sent = indexRequestBytes(request.query.text)
  onSent(sent)
  requests.send('find', peer, sent, () => {
    const response = responseOf(requests, peer, key, request)
    if (response === undefined) return
    const bytes = indexResponseBytes(response)
    requests.respond('found', peer, bytes, () => {
      for (const [provider, ageMs] of response.addresses ?? [])
        requests.routes?.recordAddressAge(provider, ageMs)
      onResponse(response, bytes)
    })
  })
}

/** Returns a server's response, or undefined if it never responds. */
function responseOf(
  { world, requester }: RequestSimulator,
  peer: number,
  key: number,
  { query, matches, keyWords }: ServerRequest
): ServerResponse | undefined {
  const behaviour = world.behaviourOf(peer)
  if (behaviour === 'dropper') return undefined
  if (behaviour === 'spammer') return { hits: world.fakeHitsOf(peer, query.text), full: false, closer: [] }
  const stored = world.index.records.find(peer, matches, keyWords)
  const own = matches.filesSharedBy(peer).map(file => ({ item: file, providers: [peer] }))
  const hits = [...own, ...stored.hits].map(({ item, providers }) => ({
    entry: matches.entryOf(item),
    providers: providers.map(provider => world.providerOf(provider))
  }))
  const closer = world.index.contacts
    .nearest(peer, key, 2 * MAX_CLOSER_SERVERS)
    .filter(other => other !== requester)
  const addresses: ServerResponse['addresses'] = []
  for (const provider of world.nat === undefined ? [] : stored.hits.flatMap(({ providers }) => providers)) {
    const ageMs = world.index.records.addressAgeMs(peer, provider, keyWords)
    if (ageMs !== undefined) addresses.push([provider, ageMs])
  }
  return { hits, full: stored.full, closer: closer.slice(0, MAX_CLOSER_SERVERS), addresses }
}
