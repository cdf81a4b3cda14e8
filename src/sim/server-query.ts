/**
 * How a server of the index is asked in a virtual network, and what it answers.
 */
import type { ParsedQuery } from '../catalog/index.ts'
import { MAX_CLOSER } from '../search/word-index/index.ts'
import type { IndexHit } from '../wire/index-message.ts'
import { findBytes, foundBytes } from './message-bytes.ts'
import type { QueryMatches } from './query-matches.ts'
import type { Requests } from './requests.ts'

export interface ServerRequest {
  query: ParsedQuery
  /** Of the query. */
  matches: QueryMatches
  /** Words of the key. */
  keyWords: readonly number[]
}

export interface ServerResponse {
  hits: IndexHit[]
  full: boolean
  closer: number[]
  /** With NAT: the providers whose addresses are included, and the age of these. */
  addresses?: [provider: number, ageMs: number][]
}

export interface IndexServerHandlers {
  onSent(bytes: number): void
  /** Called when the answer has arrived, if one ever does. */
  onAnswered(answer: ServerResponse, bytes: number): void
}

export function queryServer(
  requests: Requests,
  peer: number,
  question: ServerRequest,
  { onSent, onAnswered }: IndexServerHandlers
): void {
  const key = requests.world.index.places.keyOf(question.keyWords)
  const sent = findBytes(question.query.text)
  onSent(sent)
  requests.send('find', peer, sent, () => {
    const answer = answerOf(requests, peer, key, question)
    if (answer === undefined) return
    const bytes = foundBytes(answer)
    requests.answer('found', peer, bytes, () => {
      for (const [provider, ageMs] of answer.addresses ?? []) requests.routes?.learn(provider, ageMs)
      onAnswered(answer, bytes)
    })
  })
}

/** Undefined: none ever comes. */
function answerOf(
  { world, asker }: Requests,
  peer: number,
  key: number,
  { query, matches, keyWords }: ServerRequest
): ServerResponse | undefined {
  const character = world.characterOf(peer)
  if (character === 'dropper') return undefined
  if (character === 'spammer') return { hits: world.fakesOf(peer, query.text), full: false, closer: [] }
  const kept = world.index.records.find(peer, matches, keyWords)
  const own = matches.at(peer).map(file => ({ item: file, providers: [peer] }))
  const hits = [...own, ...kept.hits].map(({ item, providers }) => ({
    entry: matches.entryOf(item),
    providers: providers.map(provider => world.providerOf(provider))
  }))
  const closer = world.index.contacts.nearest(peer, key, 2 * MAX_CLOSER).filter(other => other !== asker)
  const addresses: ServerResponse['addresses'] = []
  for (const provider of world.nat === undefined ? [] : kept.hits.flatMap(({ providers }) => providers)) {
    const ageMs = world.index.records.addressAgeMs(peer, provider, keyWords)
    if (ageMs !== undefined) addresses.push([provider, ageMs])
  }
  return { hits, full: kept.full, closer: closer.slice(0, MAX_CLOSER), addresses }
}
