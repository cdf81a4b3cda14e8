/**
 * One page of a search under way: carries out what its session decides, and hands back the answers.
 *
 * The node and the simulator drive this same class. They differ in the functions by which it reaches other peers.
 */
import type { Counters } from '../../base/counters.ts'
import { displayLocationOf } from '../../base/hit-folders.ts'
import type { PeerKey, Random } from '../../base/ports.ts'
import {
  dependsOnTags,
  matches,
  matchingFolderOf,
  type ParsedQuery,
  rank,
  withTaggedUncached
} from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { IndexHit } from '../../wire/index-message.ts'
import type { FindRequest } from '../../wire/library-message.ts'
import { QUERY_BUDGET } from '../../wire/limits.ts'
import { receiptPayload, type SearchReceipt } from '../../wire/receipt.ts'
import { MIN_FIND_LIMIT } from '../constants.ts'
import type { FloodRequest, SearchAction, StartedFlood } from '../flood/actions.ts'
import { HolderAgreement } from '../word-index/index.ts'
import type { ConfirmRequest } from './confirmations.ts'
import { drawDecoy } from './decoy.ts'
import type { DecoyRequest } from './hit-trust.ts'
import { checkHits, type HitContext } from './hits.ts'
import type { SearchProgress } from './progress.ts'
import { ReceiptMatcher } from './receipts.ts'
import type { Hit, SearchStage } from './results.ts'
import { SearchSession } from './session.ts'
import type {
  FindResponse,
  NetworkView,
  OpenQuery,
  ProviderFindRequest,
  SearchSessionOptions,
  SessionEvent,
  SessionStep
} from './session-steps.ts'
import type { StoreSearch } from './store-search.ts'

/** Reaches the neighbours, the word index and the providers, and shows the results. */
export interface SearchPorts
  extends Pick<
    NetworkView,
    'census' | 'neighbours' | 'restrictedProviders' | 'isConnected' | 'mayFlood' | 'canDial' | 'isBackground'
  > {
  /** ms, of the clock by which answers are waited for. */
  now(): number
  random: Random
  /** Nodes that this one has heard of by other means than their heads. */
  knownNodes(): number
  /** Prepares a query to those neighbours that `isAsked` names; `send` lets it go. */
  ask(ask: Omit<FloodRequest<PeerKey>, 'exclude'>, isAsked: (peer: PeerKey) => boolean): PreparedQuery
  cancel(id: string): void
  /** Asks one provider for its public or its restricted matches, dialling if necessary. */
  find(provider: { peer: PeerKey; isRestricted: boolean }, request: FindRequest, handlers: FindHandlers): void
  verify(provider: PeerKey, payload: Uint8Array, signature: Uint8Array): boolean
  /** The word index. Undefined: there is none. */
  index: SearchIndex | undefined
  /** Asks one server of the index for a decoy. */
  askServer(peer: PeerKey, decoy: ParsedQuery, handlers: ServerHandlers): void
  /** Asks a provider whether it has a cid now; null: it does not say. Undefined: providers cannot be asked. */
  confirm:
    | ((ask: ConfirmRequest, signal: AbortSignal, onAnswered: (has: boolean | null) => void) => void)
    | undefined
  onEvent(event: SessionEvent): void
}

export interface FindHandlers {
  signal: AbortSignal
  onSent(bytes: number): void
  /** Never called before `find` has returned. */
  onAnswered(answer: FindResponse): void
}

export interface PreparedQuery extends Pick<StartedFlood<PeerKey>, 'id' | 'queries' | 'bytes'> {
  send(): void
}

export interface SearchIndex {
  /** This network is too large for every provider to be known and asked. */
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
  session: SearchSessionOptions
  /** Of the earlier pages. This page adds to it. */
  progress: SearchProgress
  /** Leaves out entries that match the query and are not wanted. */
  accepts?: ((entry: Entry) => boolean) | undefined
  /** Entries that this node knows. */
  store: Pick<StoreSearch, 'find'>
  /** Counts answers that were dropped, by reason, and those to decoys and confirmations. */
  counts: Counters
  /** Takes a PeerId or a cid, which is then left out of the hits. */
  isBlocked?: ((id: string) => boolean) | undefined
  ports: SearchPorts
}

type News = Exclude<SearchAction<PeerKey>, { kind: 'send' | 'strike' }>

interface Sent {
  query: OpenQuery
  receipts: ReceiptMatcher
  /** As the hits name their providers. */
  nicknames: Map<PeerKey, string>
  hasEnded: boolean
}

export class SearchRun {
  readonly #options: SearchRunOptions
  readonly #session: SearchSession
  /** Queries to the neighbours, by id. */
  readonly #sent = new Map<string, Sent>()
  /** Decoys to neighbours, by the id of their query. */
  readonly #decoys = new Map<string, { ask: DecoyRequest; decoy: ParsedQuery }>()
  #lookup: { tick(): void } | undefined
  /** Ends the requests for results. */
  readonly #closing = new AbortController()
  /** First requests outlast their page, which shows whether their providers are offline. */
  readonly #interrupted = new AbortController()
  /** Ends all other requests. */
  readonly #ended = new AbortController()

  constructor(options: SearchRunOptions) {
    const { query, session, progress, ports, nicknameOf } = options
    const index = session.strategy === 'flood' ? undefined : ports.index
    const around: NetworkView = {
      ...ports,
      nicknameOf: peer => nicknameOf(peer) ?? '',
      census: () => {
        const census = ports.census()
        return dependsOnTags(query)
          ? { ...census, providers: census.providers.map(withTaggedUncached) }
          : census
      },
      canConfirm: ports.confirm !== undefined,
      knownNodes: Math.max(ports.knownNodes(), ports.neighbours().length),
      isLarge: index?.isNeeded === true,
      hasIndex: index?.canLookUp(query, session.strategy === 'index') === true
    }
    this.#options = options
    this.#session = new SearchSession(session, around, progress, ports.now())
  }

  get isDone(): boolean {
    return this.#session.isDone
  }

  /** Once it is done: another page may bring more. */
  get hasMore(): boolean {
    return this.#session.hasMore
  }

  start(): void {
    this.#do(this.#session.start(this.#options.ports.now()))
  }

  /** Call it now and then: some waits end without an event. */
  tick(): void {
    this.#do(this.#session.tick(this.#options.ports.now()))
    this.#lookup?.tick()
  }

  /** Nobody listens any more. Safe to call when the search is over. */
  stop(): void {
    const isInterrupted = !this.isDone
    if (isInterrupted) this.#interrupted.abort()
    this.#session.stop()
    this.#end(isInterrupted)
    this.#options.counts.add('liar', this.#session.lies)
  }

  /** The neighbours' part in a query. False: it is none of this search. */
  onNews(news: News): boolean {
    const decoy = this.#decoys.get(news.id)
    if (decoy !== undefined && news.kind === 'hits') {
      this.#onDecoyAnswered(decoy.ask, countFitting(decoy.decoy, news.hits), news.bytes)
    }
    const sent = this.#sent.get(news.id)
    if (sent === undefined) return decoy !== undefined
    const { stages } = this.#session
    const { stage, only } = sent.query
    if (news.kind === 'hits') this.#onHits(sent, news)
    else if (news.kind === 'hits-dropped') stages.dropHits(stage, news.reason, news.count)
    else if (news.kind === 'ended') {
      sent.hasEnded = true
      this.#do(this.#session.onEnded(sent.query, news.report, this.#options.ports.now()))
    } else if (only === undefined) {
      stages.dropCopies(stage, news.reason, news.count)
      if (news.reason === 'send-failed' || news.reason === 'no-report') stages.reach(stage, -news.count)
    }
    return true
  }

  #do(step: SessionStep): void {
    const { ports } = this.#options
    for (const event of step.events) ports.onEvent(this.#withFolder(event))
    if (this.#session.isClosing) this.#closing.abort()
    if (this.#session.isDone) this.#end(false)
    for (const command of step.commands) {
      if (this.isDone) return
      if (command.kind === 'read') this.#read(command.cursor)
      else if (command.kind === 'ask') this.#ask(command.query)
      else if (command.kind === 'find') this.#find(command.ask)
      else if (command.kind === 'lookup') this.#lookUp()
      else if (command.kind === 'confirm') this.#confirm(command)
      else this.#sendDecoy(command)
    }
  }

  #withFolder(event: SessionEvent): SessionEvent {
    if (event.type === 'done') return event
    const matchingFolder = matchingFolderOf(this.#options.query, displayLocationOf(event).path)
    return matchingFolder === undefined ? event : { ...event, matchingFolder }
  }

  #read(cursor: string | undefined): void {
    const { query, session, store, accepts, ports } = this.#options
    const { readsOwnOnly } = this.#session
    const found = store.find(query, readsOwnOnly, cursor, accepts)
    const records = readsOwnOnly || cursor !== undefined ? [] : (ports.index?.known(query) ?? [])
    const all = [...found.hits, ...rank(query, this.#check('catalogue', session.self, records))]
    const { shown: hits = [], deferred: standIns = [] } = Object.groupBy(all, ({ providers }) => {
      const uses = providers.map(({ peerId }) => this.#useOfCache(peerId))
      return uses.includes('shown') ? 'shown' : uses.includes('deferred') ? 'deferred' : 'dropped'
    })
    this.#do(this.#session.onRead({ ...found, hits, standIns }, ports.now()))
  }

  /** The answer of a provider with tags replaces its cached hits, which lack them. */
  #useOfCache(peer: PeerKey): 'shown' | 'deferred' | 'dropped' {
    const { query, session, progress } = this.#options
    const source = progress.coverage.get(peer)
    if (source?.hasTags !== true) return 'shown'
    if (source.answers > 0) return 'dropped'
    if (source.state !== 'open' || session.strategy !== 'auto' || session.isWithheld) return 'shown'
    return query.excluded.length + query.tags.length > 0 ? 'dropped' : 'deferred'
  }

  #ask(query: OpenQuery): void {
    const { ask } = query
    // A flood that asks only for own files goes to everybody: a liar may still relay it.
    const asked = this.#options.ports.ask(ask, peer => ask.ownOnly || !this.#isLiar(peer))
    this.#sent.set(asked.id, { query, receipts: new ReceiptMatcher(), nicknames: new Map(), hasEnded: false })
    this.#session.onAsked(query, asked)
    asked.send()
  }

  #onHits(sent: Sent, { id, from, hits, bytes, receipt: given }: Extract<News, { kind: 'hits' }>): void {
    const { ports, nicknameOf } = this.#options
    const { query, nicknames } = sent
    const receipt = given !== undefined && this.#isValid(id, query, given) ? given : undefined
    const whole = query.ask.receipts === undefined ? [] : sent.receipts.onFrame(hits, receipt)
    for (const { peer, nickname } of hits.flatMap(({ providers }) => providers)) nicknames.set(peer, nickname)
    const receipts = [...new Set([...whole, ...(receipt ? [receipt] : [])])].map(each => ({
      receipt: each,
      isWhole: whole.includes(each),
      nickname: nicknameOf(each.provider) ?? nicknames.get(each.provider) ?? ''
    }))
    const fitting = rank(this.#options.query, this.#check(query.stage, from, hits))
    this.#do(this.#session.onHits(query, { hits: fitting, bytes, receipts }, ports.now()))
  }

  #isValid(id: string, query: OpenQuery, receipt: SearchReceipt): boolean {
    const { ports, counts, isBlocked } = this.#options
    const { provider, signature } = receipt
    if (isBlocked?.(provider) || !this.#session.wantsReceipt(query, provider, ports.now())) return false
    const isSigned = ports.verify(provider, receiptPayload(id, query.ask.receipts ?? {}, receipt), signature)
    if (!isSigned) counts.add('bad-receipt')
    return isSigned
  }

  #find(ask: ProviderFindRequest): void {
    const { query, ports } = this.#options
    const { source, ...request } = ask
    const { peer, nickname, isRestricted } = source
    const session = this.#session
    const outlasts = request.cursor === undefined && !this.#options.session.isByCid
    const { signal } = outlasts ? this.#interrupted : this.#closing
    ports.find(source, request, {
      signal,
      onSent: bytes => session.stages.charge('neighbours', 1, bytes),
      onAnswered: answer => {
        if (signal.aborted) return
        const sent = answer.kind === 'found' ? answer.entries : []
        const providers = [{ peer, nickname, how: 'own' as const }]
        const hits = this.#check(
          'neighbours',
          peer,
          sent.map(entry => ({ entry, providers }))
        )
        const marked = isRestricted ? hits.map(hit => ({ ...hit, restricted: true as const })) : hits
        this.#do(session.onFound(ask, answer, rank(query, marked), ports.now()))
      }
    })
  }

  #lookUp(): void {
    const session = this.#session
    const { query, ports } = this.#options
    const agreement = new HolderAgreement<PeerKey>(peer => this.#isLiar(peer))
    const handlers: LookupHandlers = {
      now: () => ports.now(),
      hasEnough: () => session.hasEnough,
      isLiar: peer => this.#isLiar(peer),
      onSent: bytes => session.stages.charge('index', 1, bytes),
      onHits: (from, hits, bytes) => {
        const fitting = this.#check('index', from, hits)
        this.#do(session.onIndexHits(rank(query, fitting), bytes, ports.now()))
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

  #confirm(ask: ConfirmRequest): void {
    const { ports, counts } = this.#options
    ports.confirm?.(ask, this.#ended.signal, has => {
      counts.add(has === true ? 'confirmed' : has === false ? 'denied' : 'not-confirmed')
      this.#do(this.#session.onConfirmed(ask, has, ports.now()))
    })
  }

  #sendDecoy(ask: DecoyRequest): void {
    const { ports } = this.#options
    const decoy = drawDecoy(ports.random)
    const common = { signal: this.#ended.signal, onSent: (bytes: number) => this.#onDecoySent(ask, bytes) }
    if (ask.way === 'probe') this.#askNeighbour(ask, decoy)
    else if (ask.way === 'index')
      ports.askServer(ask.peer, decoy, {
        ...common,
        onAnswered: answer =>
          this.#onDecoyAnswered(ask, answer && countFitting(decoy, answer.hits), answer?.bytes ?? 0)
      })
    else
      ports.find(
        { peer: ask.peer, isRestricted: false },
        { text: decoy.text, limit: MIN_FIND_LIMIT },
        {
          ...common,
          onAnswered: answer =>
            answer.kind === 'found'
              ? this.#onDecoyAnswered(
                  ask,
                  answer.entries.filter(entry => matches(decoy, entry)).length,
                  answer.bytes
                )
              : this.#onDecoyAnswered(ask, null, 0)
        }
      )
  }

  /** The decoy must look like any query to the neighbours. */
  #askNeighbour(ask: DecoyRequest, decoy: ParsedQuery): void {
    const { ports } = this.#options
    const probe = { text: decoy.text, ttl: 1, budget: QUERY_BUDGET, ownOnly: false, report: false }
    const asked = ports.ask(probe, peer => peer === ask.peer)
    this.#decoys.set(asked.id, { ask, decoy })
    if (asked.queries === 0) {
      this.#onDecoyAnswered(ask, null, 0)
      return
    }
    this.#onDecoySent(ask, asked.bytes)
    asked.send()
  }

  #onDecoySent({ stage }: DecoyRequest, bytes: number): void {
    const { stages } = this.#session
    const cost = stages.cost(stage)
    stages.charge(stage, 1, bytes)
    if (cost !== undefined) cost.decoys = (cost.decoys ?? 0) + 1
  }

  /** `hits`: that fit the decoy; null: the peer was not asked, or did not answer. */
  #onDecoyAnswered(ask: DecoyRequest, hits: number | null, bytes: number): void {
    const { ports, counts } = this.#options
    counts.add(hits === null ? 'decoy-unanswered' : hits > 0 ? 'decoy-bitten' : 'decoy-passed')
    if (hits !== null) this.#session.stages.charge(ask.stage, 1, bytes)
    this.#do(this.#session.onDecoyAnswered(ask, hits, ports.now()))
  }

  /** A flood is left to finish, unless the user interrupts it: only its report refunds the budget that it did not use. */
  #end(isInterrupted: boolean): void {
    const { ports } = this.#options
    this.#closing.abort()
    this.#ended.abort()
    const sent = [...this.#sent].filter(
      ([, { query, hasEnded }]) => isInterrupted || hasEnded || !query.ask.report
    )
    const ids = [...this.#decoys.keys(), ...sent.map(([id]) => id)]
    this.#decoys.clear()
    this.#sent.clear()
    for (const id of ids) ports.cancel(id)
  }

  /** The hits of one answer that fit the query; counts the others. */
  #check(stage: SearchStage, from: PeerKey, sent: Parameters<typeof checkHits>[0]): Hit[] {
    const { query, session, nicknameOf, counts, accepts, isBlocked } = this.#options
    const checked = checkHits(sent, {
      self: session.self,
      query,
      from,
      nicknameOf,
      isRelayed: stage === 'flood'
    })
    const isOfIndex = stage === 'index' || stage === 'catalogue'
    if (checked.misfits > 0)
      counts.add(isOfIndex ? 'index-hit-not-matching' : 'hit-not-matching', checked.misfits)
    this.#session.stages.dropHits(stage, 'not-matching', checked.misfits)
    this.#session.stages.dropHits(stage, 'own', checked.own)
    const hits = checked.hits.filter(
      ({ entry, from: sender }) => accepts?.(entry) !== false && (session.from ?? sender) === sender
    )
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
