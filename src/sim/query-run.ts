/**
 * One search in a virtual network: the node's own search and engines, driven in virtual time.
 */
import { Counters } from '../base/counters.ts'
import type { Random } from '../base/ports.ts'
import { seededRandom } from '../base/random.ts'
import { parseQuery, wordsOf } from '../catalog/index.ts'
import { CONFIRM_MS } from '../search/constants.ts'
import {
  DEFAULT_LIMIT,
  DEFAULT_TIMEOUT_MS,
  Decoys,
  Reputation,
  type Row,
  type SearchAction,
  SearchEngine,
  type SearchIndex,
  type SearchPorts,
  SearchRun,
  type SessionEvent,
  type StageReport,
  StoreSearch
} from '../search/index.ts'
import type { WireHit } from '../wire/search-message.ts'
import { mixed } from './chance.ts'
import { IndexStage } from './index-stage.ts'
import { Matches, queryText } from './matches.ts'
import { searchMessageBytes } from './message-bytes.ts'
import { wordNumber, wordOf } from './names.ts'
import { Requests } from './requests.ts'
import type { Routes } from './routes.ts'
import { askServer } from './server-answer.ts'
import type { Strategy } from './strategies.ts'
import { type Costs, type NetworkNode, VirtualNetwork } from './virtual-network.ts'
import type { SimQuery } from './workload.ts'
import { nicknameOf, type World } from './world.ts'

export interface QueryOutcome {
  query: SimQuery
  /** Rows as they were shown, last state. */
  rows: Row[]
  costs: Costs
  /** From the start to the first row that is true, and to the row of the target; null: there was none. */
  firstHitMs: number | null
  targetMs: number | null
  elapsedMs: number
  nodesReached: number
  truncated: boolean
  /** What each stage cost, as the asker is told. */
  stages: StageReport[]
}

/** The same as a node's shell has: how often deadlines are looked at. */
const TICK_MS = 25
/** `get_have` of a file of up to 1 MiB, and its answer, with their lengths. */
const HAVE_BYTES = 45
const HAS_BYTES = 17
/** When all searches begin; `newer:` is not used. */
const EPOCH = 1_700_000_000_000
/** Known files whose names decoys are made of: as many as the node takes. */
const DECOY_NAMES = 256

export class QueryRun {
  readonly #world: World
  readonly #query: SimQuery
  readonly #strategy: Strategy
  readonly #matches: Matches
  /** Of each decoy, by its text. */
  readonly #decoyMatches = new Map<string, Matches>()
  readonly #network: VirtualNetwork
  readonly #requests: Requests
  readonly #search: SearchRun
  readonly #engine: SearchEngine<number>
  readonly #rows = new Map<string, Row>()
  readonly #outcome: Pick<QueryOutcome, 'firstHitMs' | 'targetMs' | 'elapsedMs' | 'truncated' | 'stages'> = {
    firstHitMs: null,
    targetMs: null,
    elapsedMs: 0,
    truncated: false,
    stages: []
  }

  constructor(world: World, query: SimQuery, strategy: Strategy, routes?: Routes) {
    this.#world = world
    this.#query = query
    this.#strategy = strategy
    this.#matches = new Matches(world, query.words)
    this.#network = new VirtualNetwork({
      world,
      nodeAt: node => this.#nodeAt(node),
      onNews: (node, action) => {
        if (node === query.asker) this.#onNews(action)
      }
    })
    this.#requests = new Requests(world, this.#network, query.asker, routes)
    this.#engine = this.#engineOf(query.asker)
    // Nothing is known of others, which is the worst case. But whoever is asked alone betrays a gang, so somebody has met it.
    const reputation = new Reputation(0)
    if (world.options.gang) reputation.note('somebody met before', 'liar', 0)
    const text = queryText(query.words)
    this.#search = new SearchRun({
      query: parseQuery(text, EPOCH),
      session: {
        self: world.names.peerOf(query.asker),
        text,
        ...strategy.session,
        wide: false,
        limit: DEFAULT_LIMIT,
        timeoutMs: DEFAULT_TIMEOUT_MS,
        reputation
      },
      store: this.#lookupOf(query.asker, this.#matches),
      nicknameOf: () => undefined,
      counts: new Counters(),
      ports: this.#createPorts()
    })
  }

  run(): QueryOutcome {
    this.#search.start()
    this.#tickLater()
    this.#network.run()
    this.#world.clear()
    return {
      query: this.#query,
      rows: [...this.#rows.values()].sort((a, b) => a.row - b.row),
      costs: this.#network.costs,
      nodesReached: this.#network.nodesReached,
      ...this.#outcome
    }
  }

  /** Undefined: the row is a fake. */
  fileOf(row: Row): number | undefined {
    return this.#matches.fileOf(row.cid)
  }

  /** Whether a row is of a file that there is, and that somebody honest has. */
  exists(row: Row): boolean {
    const file = this.fileOf(row)
    return file !== undefined && this.#world.library.holdersOf(file).some(node => this.#world.isHonest(node))
  }

  #tickLater(): void {
    if (this.#search.isDone) return
    this.#network.after(TICK_MS, () => {
      this.#search.tick()
      this.#tickLater()
    })
  }

  #createPorts(): SearchPorts {
    const { graph, names } = this.#world
    const { asker } = this.#query
    const network = this.#network
    const neighbours = [...graph.neighboursOf(asker)]
    const decoys = this.#createDecoys()
    return {
      now: () => network.now,
      neighbours: () =>
        neighbours.map(peer => ({ peer: names.peerOf(peer), rttMs: 2 * this.#world.latencyMs(asker, peer) })),
      ask: (ask, isAsked) => {
        const budget = ask.ownOnly ? (this.#strategy.limits?.classicBudget ?? ask.budget) : ask.budget
        const exclude = neighbours.filter(peer => !isAsked(names.peerOf(peer)))
        const { actions, ...asked } = this.#engine.ask({ ...ask, budget, exclude }, network.now)
        return { ...asked, send: () => network.perform(asker, actions) }
      },
      cancel: id => network.perform(asker, this.#engine.cancel(id, network.now)),
      index: this.#createIndex(),
      askServer: (peer, decoy, { onSent, onAnswered }) => {
        const matches = this.#matchesOf(decoy.text)
        const question = { query: decoy, matches, keyWords: matches.words.slice(0, 1) }
        askServer(this.#requests, names.nodeOf(peer) as number, question, {
          onSent,
          onAnswered: ({ hits }, bytes) => onAnswered({ hits, bytes })
        })
      },
      drawDecoy: (peer, query, found) => {
        const decoy = decoys.draw(peer, query, found, EPOCH)
        if (decoy !== undefined) this.#decoyMatches.set(decoy.text, this.#matchesOf(decoy.text))
        return decoy
      },
      confirm: ({ peer, cid }, _signal, onAnswered) => this.#confirm(names.nodeOf(peer), cid, onAnswered),
      onEvent: event => this.#onEvent(event)
    }
  }

  #createIndex(): SearchIndex {
    const isNeeded = (): boolean => IndexStage.isUsed(this.#world, this.#query.asker)
    return {
      get isNeeded() {
        return isNeeded()
      },
      canLookUp: (_query, always) => always || isNeeded(),
      known: () => [],
      lookUp: (query, handlers, signal) =>
        new IndexStage({ requests: this.#requests, query, matches: this.#matches, handlers, signal })
    }
  }

  /** From the names of the asker and its neighbours, who announced them. */
  #createDecoys(): Decoys {
    const { graph, library, known } = this.#world
    const { asker } = this.#query
    const drawn = this.#decoyMatches
    const seed = this.#world.saltedSeed('decoys')
    return new Decoys(
      {
        names: () =>
          [asker, ...graph.neighboursOf(asker)]
            .flatMap(node => [...library.filesOf(node)])
            .slice(0, DECOY_NAMES)
            .map(file => Array.from(library.wordsOf(file), wordOf).join(' ')),
        isKnown: ({ text }) =>
          library
            .filesWithAll(wordsOf(text).map(wordNumber))
            .some(file => library.holdersOf(file).some(holder => known.isKnown(asker, holder))),
        get random() {
          return seededRandom(mixed(seed, asker, drawn.size))
        }
      },
      EPOCH
    )
  }

  /** Of the query or of a decoy. */
  #matchesOf(text: string): Matches {
    if (text === queryText(this.#query.words)) return this.#matches
    return this.#decoyMatches.get(text) ?? new Matches(this.#world, wordsOf(text).map(wordNumber))
  }

  #onEvent(event: SessionEvent): void {
    if (event.type === 'done') {
      const { elapsedMs, truncated, stages } = event
      Object.assign(this.#outcome, { elapsedMs, truncated, stages })
      return
    }
    const { type: _, ...row } = event
    this.#rows.set(row.cid, row)
    if (this.#outcome.firstHitMs === null && this.exists(row)) this.#outcome.firstHitMs = this.#network.now
    const isTarget = this.#query.target !== undefined && this.#matches.fileOf(row.cid) === this.#query.target
    if (isTarget) this.#outcome.targetMs ??= this.#network.now
  }

  /** Asks a provider whether it has a file. A spammer says so of its own inventions. */
  #confirm(provider: number | undefined, cid: string, onAnswered: (has: boolean | null) => void): void {
    if (provider === undefined) return
    // A circuit often takes longer than the node waits for a provider.
    const deadline =
      this.#requests.routes === undefined ? Number.POSITIVE_INFINITY : this.#network.now + CONFIRM_MS
    this.#requests.send('have', provider, HAVE_BYTES, () => {
      const character = this.#world.characterOf(provider)
      if (character === 'dropper') return
      const has =
        character === 'spammer' ||
        this.#world.library.holdersOf(this.#matches.fileOf(cid) ?? -1).includes(provider)
      this.#requests.answer('has', provider, HAS_BYTES, () =>
        onAnswered(this.#network.now <= deadline ? has : null)
      )
    })
  }

  #onNews(action: Exclude<SearchAction<number>, { kind: 'send' }>): void {
    if (action.kind === 'strike') return
    const { names } = this.#world
    this.#search.onNews(action.kind === 'hits' ? { ...action, from: names.peerOf(action.from) } : action)
  }

  #nodeAt(node: number): NetworkNode | undefined {
    if (node === this.#query.asker) return this.#engine
    return this.#world.characterOf(node) === 'dropper' ? undefined : this.#engineOf(node)
  }

  #engineOf(node: number): SearchEngine<number> {
    const { limits } = this.#strategy
    const engine = new SearchEngine<number>(
      {
        answer: (text, ownOnly, limit) => this.#answer(node, text, ownOnly, limit),
        sizeOf: searchMessageBytes,
        random: this.#randomOf(node),
        ...(limits && { limits })
      },
      this.#network.now
    )
    for (const peer of this.#world.graph.neighboursOf(node)) engine.addNeighbour(peer, this.#network.now)
    return engine
  }

  #randomOf(node: number): Random {
    let random: Random | undefined
    const source = (): Random => {
      random ??= seededRandom(mixed(this.#world.saltedSeed('engines'), node, this.#query.asker))
      return random
    }
    return { next: () => source().next(), bytes: length => source().bytes(length) }
  }

  #answer(node: number, text: string, ownOnly: boolean, limit: number): WireHit[] {
    const matches = this.#matchesOf(text)
    if (this.#world.characterOf(node) === 'spammer') return this.#inventions(node, matches.words)
    const hasNothing = ownOnly ? matches.at(node).length === 0 : matches.files.length === 0
    return hasNothing ? [] : (this.#lookupOf(node, matches).answer(text, ownOnly, limit) ?? [])
  }

  #inventions(liar: number, words: readonly number[]): WireHit[] {
    const fakes = this.#world.fakesOf(liar, words)
    return fakes.map(({ entry, providers: [provider] }) => ({
      entry,
      providers: [{ ...provider, how: 'own' }]
    }))
  }

  #lookupOf(node: number, matches: Matches): StoreSearch {
    const { names, graph } = this.#world
    return new StoreSearch({
      self: names.peerOf(node),
      nickname: nicknameOf(node),
      nicknameOf: peer => nicknameOf(names.nodeOf(peer) ?? -1),
      store: matches.storeOf(node),
      livePeers: () => new Set(Array.from(graph.neighboursOf(node), peer => names.peerOf(peer))),
      clock: { now: () => EPOCH }
    })
  }
}
