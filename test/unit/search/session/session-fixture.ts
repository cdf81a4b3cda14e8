/**
 * Fixtures for a search session in a large network. For small networks, see
 * node/search/search-coverage.spec.ts.
 */
import {
  type Hit,
  MissingProviders,
  Reputation,
  SearchProgress,
  type SearchSessionOptions
} from '../../../../src/search/index.ts'
import { SearchSession } from '../../../../src/search/session/session.ts'
import type {
  NeighbourQuery,
  NetworkView,
  SessionStep
} from '../../../../src/search/session/session-steps.ts'
import type { FloodReport } from '../../../../src/wire/search-message.ts'

export type { SessionStep }

export const SELF = 'me'

export function hitOf(
  cid: string,
  from = 'ann',
  given: { confirmed?: boolean; provider?: string } = {}
): Hit {
  const entry = {
    cid,
    name: `${cid}.txt`,
    path: `share/${cid}.txt`,
    size: 1,
    mime: 'text/plain',
    modified: 0
  }
  const peerId = given.provider ?? from
  const how = peerId === SELF ? ('own' as const) : ('known' as const)
  const confirmed = given.confirmed ?? peerId === SELF
  return { entry, providers: [{ peerId, nickname: peerId, how, confirmed }], from }
}

export const hitsFrom = (count: number, from: string): Hit[] =>
  Array.from({ length: count }, (_, i) => hitOf(`${from}-${i}`, from))

/**
 * Senders that have just passed a decoy test and are trusted. Untested senders are covered in
 * hit-verifier.spec.ts.
 */
const TESTED_PEERS = ['ann', 'bob', 'teller', 'holder', 'a', 'b', 'c', 'd', 'e']

export function optionsOf(given: Partial<SearchSessionOptions> = {}): SearchSessionOptions {
  const reputation = new Reputation(0)
  for (const peer of TESTED_PEERS) reputation.record(peer, 'passed', 0)
  const query = { text: 'x', wholeText: 'x', strategy: 'auto' as const, ttl: 7, wide: false }
  const page = { limit: 50, timeoutMs: 10_000 }
  return {
    self: SELF,
    nickname: SELF,
    reputation,
    absences: new MissingProviders(),
    ...query,
    ...page,
    ...given
  }
}

/** A network view in which no catalog head is known. */
export const NETWORK_VIEW: NetworkView = {
  providersToSearch: () => ({
    own: { files: 0, listing: 'whole' },
    providers: [],
    isJoining: false,
    hasHorizon: false
  }),
  neighbours: () => [],
  restrictedProviders: () => [],
  nicknameOf: peer => peer,
  isConnected: () => false,
  mayFlood: () => true,
  canDial: false,
  canConfirm: false,
  knownNodeCount: 1_000,
  isLarge: true,
  hasIndex: false
}

/** Builds the input of `begin`: the catalog hits and the neighbours. */
export const initialState = (hits: Hit[] = [], neighbours = 3, rttMs: number | null = 10) => ({
  hits,
  neighbours: () => Array.from({ length: neighbours }, (_, i) => ({ peer: `n${i}`, rttMs, hasLibrary: true }))
})

/** A session that reads the catalog immediately, and attributes hits and reports to its latest query. */
class DrivenSession extends SearchSession {
  readonly #network: NetworkView
  #query!: NeighbourQuery

  constructor(options: SearchSessionOptions, network = { ...NETWORK_VIEW }) {
    super(options, network, new SearchProgress(), 0)
    this.#network = network
  }

  begin({ hits, cursor, ...network }: Partial<NetworkView> & { hits: Hit[]; cursor?: string }): SessionStep {
    Object.assign(this.#network, network)
    this.start(0)
    return this.#trackQuery(this.onLocalHits({ hits, cursor }, 0))
  }

  override tick(now: number): SessionStep {
    return this.#trackQuery(super.tick(now))
  }

  asked(cost: { queries: number; bytes: number }): void {
    this.onQuerySent(this.#query, cost)
  }

  hits(hits: Hit[], bytes: number, now: number): SessionStep {
    return this.onHits(this.#query, { hits, bytes, receipts: [] }, now)
  }

  ended(report: FloodReport, now: number): SessionStep {
    return this.onFloodEnded(this.#query, report, now)
  }

  #trackQuery(step: SessionStep): SessionStep {
    this.#query = step.commands.findLast(command => command.kind === 'ask')?.query ?? this.#query
    return step
  }
}

export const session = (given?: Partial<SearchSessionOptions>): DrivenSession =>
  new DrivenSession(optionsOf(given))

export function queriesOf(
  step: SessionStep
): Array<{ ttl: number; budget: number; report: boolean; ownOnly: boolean }> {
  return step.commands.flatMap(command => {
    if (command.kind !== 'ask') return []
    const { ttl, budget, report, ownOnly } = command.query.request
    return [{ ttl, budget, report, ownOnly }]
  })
}

export function done(step: SessionStep) {
  const last = step.events.at(-1)
  return last?.type === 'done' ? last : undefined
}

export const report = { nodes: 5, queries: 7, answers: 9, bytes: 800, duplicates: 2, truncated: false }
