/**
 * One search under way: carries out what its session decides, and hands back the answers.
 *
 * The node and the simulator drive this same class. They differ in the functions by which it reaches other peers.
 */
import type { Counters } from '../../base/counters.ts'
import type { PeerKey } from '../../base/ports.ts'
import { matches, type ParsedQuery } from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { IndexHit } from '../../wire/index-message.ts'
import { QUERY_BUDGET } from '../../wire/limits.ts'
import type { Ask, Asked, SearchAction } from '../flood/actions.ts'
import { Agreement } from '../word-index/index.ts'
import type { ConfirmAsk } from './confirmations.ts'
import type { DecoyAsk } from './hit-trust.ts'
import { checkHits, type HitContext } from './hits.ts'
import type { Hit } from './results.ts'
import { SearchSession } from './session.ts'
import type { SessionEvent, SessionOptions, Step } from './session-steps.ts'
import type { StoreSearch } from './store-search.ts'

export interface NeighbourView {
  peer: PeerKey
  /** Null until it was measured. */
  rttMs: number | null
}

/** Reaches the neighbours, the word index and the providers, and shows the results. */
export interface SearchPorts {
  /** ms, of the clock by which answers are waited for. */
  now(): number
  neighbours(): NeighbourView[]
  /** Prepares a query to those neighbours that `isAsked` names; `send` lets it go. */
  ask(ask: Omit<Ask<PeerKey>, 'exclude'>, isAsked: (peer: PeerKey) => boolean): PreparedQuery
  cancel(id: string): void
  /** The word index. Undefined: there is none. */
  index: SearchIndex | undefined
  /** Asks one server of the index for a decoy. */
  askServer(peer: PeerKey, decoy: ParsedQuery, handlers: ServerHandlers): void
  /** Undefined: too little is known to make one up. `found`: by this search so far. */
  drawDecoy(peer: PeerKey, query: ParsedQuery, found: Iterable<Entry>): ParsedQuery | undefined
  /** Asks a provider whether it has a cid now; null: it does not say. Undefined: providers cannot be asked. */
  confirm:
    | ((ask: ConfirmAsk, signal: AbortSignal, onAnswered: (has: boolean | null) => void) => void)
    | undefined
  onEvent(event: SessionEvent): void
}

export interface PreparedQuery extends Pick<Asked<PeerKey>, 'id' | 'queries' | 'bytes'> {
  send(): void
}

export interface SearchIndex {
  /** This network is too large for everybody to know everything. */
  readonly isNeeded: boolean
  /** Whether there is a word to look up and somebody to ask. `always`: also where the network needs no index. */
  canLookUp(query: ParsedQuery, always: boolean): boolean
  /** Records of others that this node keeps itself. */
  known(query: ParsedQuery): IndexHit[]
  /** Asks the holders of the rarest words. `tick` of the result is to be called now and then. */
  lookUp(query: ParsedQuery, handlers: LookupHandlers, signal: AbortSignal): { tick(): void }
}

/** What a lookup in the word index needs to know of its search, and reports to it. */
export interface LookupHandlers {
  /** ms, of the clock by which answers are waited for. */
  now(): number
  hasEnough(): boolean
  /** Servers that are not asked, since their answers are not believed. */
  isLiar(peer: PeerKey): boolean
  onSent(bytes: number): void
  /** Returns how many of the hits fit and can be relied on. */
  onHits(from: PeerKey, hits: IndexHit[], bytes: number): number
  /** `holders`: of the nearest servers, those that answered and left nothing out. */
  onDone(holders: number): void
}

export interface ServerHandlers {
  signal: AbortSignal
  onSent(bytes: number): void
  /** Null: it could not be asked, or did not answer. */
  onAnswered(answer: { hits: IndexHit[]; bytes: number } | null): void
}

export interface SearchRunOptions extends Pick<HitContext, 'nicknameOf'> {
  query: ParsedQuery
  session: SessionOptions
  /** Entries that this node knows. */
  store: Pick<StoreSearch, 'find'>
  /** Counts answers that were dropped, by reason, and those to decoys and confirmations. */
  counts: Counters
  /** Takes a PeerId or a cid, which is then left out of the hits. */
  isBlocked?: ((id: string) => boolean) | undefined
  ports: SearchPorts
}

export class SearchRun {
  readonly #options: SearchRunOptions
  readonly #session: SearchSession
  /** Id of the query to the neighbours. */
  #id: string | undefined
  /** Decoys to neighbours, by the id of their query. */
  readonly #decoys = new Map<string, { ask: DecoyAsk; decoy: ParsedQuery }>()
  #lookup: { tick(): void } | undefined
  /** Ends the lookup in the index. */
  readonly #closing = new AbortController()
  /** Ends all other requests. */
  readonly #ended = new AbortController()

  constructor(options: SearchRunOptions) {
    this.#options = options
    this.#session = new SearchSession(options.session)
  }

  get isDone(): boolean {
    return this.#session.isDone
  }

  start(): void {
    const { query, session, store, ports } = this.#options
    const { strategy } = session
    const isFlood = strategy === 'flood'
    const index = isFlood ? undefined : ports.index
    const neighbours = ports.neighbours().filter(({ peer }) => isFlood || !this.#isLiar(peer))
    const measured = neighbours.flatMap(({ rttMs }) => (rttMs === null ? [] : [rttMs]))
    let isCut = false
    const known = store.find(query, isFlood, () => {
      isCut = true
    })
    const held = this.#check('index', session.self, index?.known(query) ?? [])
    const facts = {
      hits: [...known, ...held],
      isCut,
      neighbours: neighbours.length,
      slowestRttMs: measured.length < neighbours.length ? null : Math.max(0, ...measured),
      canConfirm: ports.confirm !== undefined,
      isLarge: index?.isNeeded === true,
      hasIndex: index?.canLookUp(query, strategy === 'index') === true
    }
    this.#do(this.#session.start(facts, ports.now()))
  }

  /** Call it now and then: some waits end without an event. */
  tick(): void {
    this.#do(this.#session.tick(this.#options.ports.now()))
    this.#lookup?.tick()
  }

  /** Nobody listens any more. Safe to call when the search is over. */
  stop(): void {
    this.#do(this.#session.stop(this.#options.ports.now()))
    this.#options.counts.add('liar', this.#session.lies)
  }

  /** The neighbours' part in a query. False: it is none of this search. */
  onNews(news: Exclude<SearchAction<PeerKey>, { kind: 'send' | 'strike' }>): boolean {
    const decoy = this.#decoys.get(news.id)
    if (decoy !== undefined && news.kind === 'hits') {
      this.#onDecoyAnswered(decoy.ask, countFitting(decoy.decoy, news.hits), news.bytes)
    }
    if (news.id !== this.#id) return decoy !== undefined
    const session = this.#session
    const now = this.#options.ports.now()
    if (news.kind === 'hits-dropped') session.onHitsDropped('asked', news.reason, news.count)
    else if (news.kind === 'copies-dropped') session.onCopiesDropped(news.reason, news.count)
    else if (news.kind === 'ended') this.#do(session.onEnded(news.report, now))
    else this.#do(session.onHits(this.#check('asked', news.from, news.hits), news.bytes, now))
    return true
  }

  #do(step: Step): void {
    const { ports } = this.#options
    for (const event of step.events) ports.onEvent(event)
    if (this.#session.isClosing) this.#closing.abort()
    if (this.#session.isDone) this.#end()
    for (const command of step.commands) {
      if (command.kind === 'cancel') this.#cancel()
      else if (command.kind === 'lookup') this.#lookUp()
      else if (command.kind === 'confirm') this.#confirm(command)
      else if (command.kind === 'decoy') this.#sendDecoy(command)
      else this.#ask({ ...command.ask, again: command.isAgain ? this.#id : undefined })
    }
  }

  #ask(ask: Omit<Ask<PeerKey>, 'exclude'>): void {
    // A classic flood goes to everybody.
    const asked = this.#options.ports.ask(ask, peer => ask.ownOnly || !this.#isLiar(peer))
    this.#id = asked.id
    this.#session.onAsked(asked)
    asked.send()
  }

  #cancel(): void {
    if (this.#id !== undefined) this.#options.ports.cancel(this.#id)
  }

  #lookUp(): void {
    const session = this.#session
    const { query, ports } = this.#options
    const agreement = new Agreement<PeerKey>(peer => this.#isLiar(peer))
    const handlers: LookupHandlers = {
      now: () => ports.now(),
      hasEnough: () => session.hasEnough,
      isLiar: peer => this.#isLiar(peer),
      onSent: bytes => session.onIndexAsked(bytes),
      onHits: (from, hits, bytes) => {
        const fitting = this.#check('index', from, hits)
        this.#do(session.onIndexHits(fitting, bytes, ports.now()))
        return agreement.note(
          from,
          fitting.map(({ entry }) => entry.cid)
        )
      },
      onDone: holders => this.#do(session.onIndexEnded(holders, ports.now()))
    }
    this.#lookup = ports.index?.lookUp(query, handlers, this.#closing.signal)
    if (this.#lookup === undefined) handlers.onDone(0)
    else this.#lookup.tick()
  }

  #confirm(ask: ConfirmAsk): void {
    const { ports, counts } = this.#options
    ports.confirm?.(ask, this.#ended.signal, has => {
      counts.add(has === true ? 'confirmed' : has === false ? 'denied' : 'not-confirmed')
      this.#do(this.#session.onConfirmed(ask, has, ports.now()))
    })
  }

  #sendDecoy(ask: DecoyAsk): void {
    const { query, ports } = this.#options
    const decoy = ports.drawDecoy(ask.peer, query, this.#session.seen)
    if (decoy === undefined) this.#onDecoyAnswered(ask, null, 0)
    else if (ask.stage === 'neighbours') this.#askNeighbour(ask, decoy)
    else {
      ports.askServer(ask.peer, decoy, {
        signal: this.#ended.signal,
        onSent: bytes => this.#session.onDecoySent(ask, bytes),
        onAnswered: answer =>
          this.#onDecoyAnswered(ask, answer && countFitting(decoy, answer.hits), answer?.bytes ?? 0)
      })
    }
  }

  /** The decoy must look like any query to the neighbours. */
  #askNeighbour(ask: DecoyAsk, decoy: ParsedQuery): void {
    const { ports } = this.#options
    const probe = { text: decoy.text, ttl: 1, budget: QUERY_BUDGET, ownOnly: false, report: false }
    const asked = ports.ask(probe, peer => peer === ask.peer)
    this.#decoys.set(asked.id, { ask, decoy })
    if (asked.queries === 0) {
      this.#onDecoyAnswered(ask, null, 0)
      return
    }
    this.#session.onDecoySent(ask, asked.bytes)
    asked.send()
  }

  /** `hits`: that fit the decoy; null: the peer was not asked, or did not answer. */
  #onDecoyAnswered(ask: DecoyAsk, hits: number | null, bytes: number): void {
    const { ports, counts } = this.#options
    counts.add(hits === null ? 'decoy-unanswered' : hits > 0 ? 'decoy-bitten' : 'decoy-passed')
    this.#do(this.#session.onDecoyAnswered(ask, hits, bytes, ports.now()))
  }

  #end(): void {
    this.#ended.abort()
    for (const id of this.#decoys.keys()) this.#options.ports.cancel(id)
    this.#decoys.clear()
  }

  /** The hits of one answer that fit the query; counts the others. */
  #check(way: 'asked' | 'index', from: PeerKey, sent: Parameters<typeof checkHits>[0]): Hit[] {
    const { query, session, nicknameOf, counts } = this.#options
    const { hits, misfits, own } = checkHits(sent, { self: session.self, query, from, nicknameOf })
    if (misfits > 0) counts.add(way === 'index' ? 'index-hit-not-matching' : 'hit-not-matching', misfits)
    this.#session.onHitsDropped(way, 'not-matching', misfits)
    this.#session.onHitsDropped(way, 'own', own)
    const { isBlocked } = this.#options
    if (isBlocked === undefined) return hits
    return hits
      .map(hit => ({ ...hit, providers: hit.providers.filter(({ peerId }) => !isBlocked(peerId)) }))
      .filter(({ entry, providers }) => providers.length > 0 && !isBlocked(entry.cid))
  }

  #isLiar(peer: PeerKey): boolean {
    return this.#options.session.reputation.isLiar(peer, this.#options.ports.now())
  }
}

function countFitting(decoy: ParsedQuery, hits: readonly Pick<IndexHit, 'entry'>[]): number {
  return hits.filter(({ entry }) => matches(decoy, entry)).length
}
