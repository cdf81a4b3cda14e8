/**
 * Searches of this node and answers to those of its neighbours: drives both with real time.
 */

import { EventEmitter, on } from 'node:events'
import { Counters } from '../../base/counters.ts'
import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import { type EntryStore, type ParsedQuery, parseQuery } from '../../catalog/index.ts'
import {
  Decoys,
  type PreparedQuery,
  Reputation,
  type SearchAction,
  SearchEngine,
  type SearchIndex,
  type SearchPorts,
  SearchRun,
  StoreSearch
} from '../../search/index.ts'
import type { Entry } from '../../wire/entry.ts'
import { encodeSearchMessage, type SearchMessage, type WireHit } from '../../wire/search-message.ts'
import type { NodeEvent, SearchEvent, SearchRequest } from '../api/api.ts'
import { NodeError } from '../api/errors.ts'
import { AnswerCpuBudget } from '../peers/answer-cpu-budget.ts'
import type { RestrictedListings } from '../restricted/restricted-listings.ts'
import { ChangeSignal } from '../timing/change-signal.ts'
import { StallAwareClock } from '../timing/stall-aware-clock.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { steadyNow } from '../timing/timers.ts'
import { type IndexSearch, wordFrequency } from '../word-index/index-search.ts'
import type { ProviderCheck, SearchLinks } from './ports.ts'
import { withRestrictedHits } from './restricted-hits.ts'
import { type CheckedSearch, checkSearch } from './search-request.ts'

/** Searches at the same time. */
export const MAX_RUNNING_SEARCHES = 64
/** Polling interval for deadlines. A search may overrun by this much, ms. */
const TICK_MS = 25
/** Known entries whose names decoys are made of. */
const DECOY_NAMES = 256
/** Confines a search with the strategy `auto` to the local catalog. */
const NOBODY_TO_ASK: Partial<SearchPorts> = { neighbours: () => [], index: undefined }

export interface SearchesOptions {
  self: PeerKey
  /** This node's own, at most MAX_NICKNAME_BYTES. */
  nickname: string
  /** Nickname of a peer, when it is known. */
  nicknameOf(peer: PeerKey): string | undefined
  store: Pick<EntryStore, 'search' | 'count'>
  links: SearchLinks
  /** @param id - a PeerId or a cid */
  isBlocked?: ((id: string) => boolean) | undefined
  /** How much longer the node's first neighbour is worth waiting for, ms. Default: 0. */
  joiningMs?: (() => number) | undefined
  /** The word index; undefined: there is none to ask. */
  index?: (SearchIndex & Pick<IndexSearch, 'ask'>) | undefined
  /** Undefined: nobody is asked whether they have what others say. */
  providers?: ProviderCheck | undefined
  /** The answer to a query for something that is sent with a code: it stands in no catalog. */
  sent?: ((text: string) => WireHit | undefined) | undefined
  /** Undefined: only public shares are searched. */
  restricted?: RestrictedListings | undefined
  /** For all answers of this node; its own when there is none. */
  answerBudget?: AnswerCpuBudget | undefined
  clock: Clock
  random: Random
  emit?: (event: NodeEvent) => void
  /** What went wrong on the way and was survived. */
  onError?: (error: unknown) => void
  /** Calls `task` every `ms` until the returned function is called. */
  every?: (ms: number, task: () => void) => () => void
}

export class Searches {
  readonly #options: SearchesOptions
  /** For all deadlines: others have their time though this node stood still. */
  readonly #clock: StallAwareClock
  readonly #store: StoreSearch
  readonly #engine: SearchEngine<PeerKey>
  readonly #running = new Set<SearchRun>()
  readonly #counts = new Counters()
  readonly #answerBudget: AnswerCpuBudget
  readonly #reputation: Reputation
  readonly #decoys: Decoys
  readonly #ports: Omit<SearchPorts, 'onEvent'>
  readonly #joins = new ChangeSignal()
  #stopTicking: (() => void) | undefined
  #ended = new AbortController()

  constructor(options: SearchesOptions) {
    const { store, links, random } = options
    const now = steadyNow(options.clock)
    this.#options = options
    this.#clock = new StallAwareClock({ now: () => steadyNow(options.clock) })
    this.#answerBudget = options.answerBudget ?? new AnswerCpuBudget(options.clock.now())
    this.#reputation = new Reputation(now)
    this.#store = new StoreSearch({
      ...options,
      livePeers: () => new Set(links.neighbours().map(({ peer }) => peer))
    })
    this.#engine = new SearchEngine(
      {
        self: options.self,
        answer: (...query) => this.#answer(...query),
        sizeOf,
        random
      },
      now
    )
    const names = (): string[] =>
      store.search(parseQuery('size:>=0', now), DECOY_NAMES).map(({ entry }) => entry.name)
    this.#decoys = new Decoys(
      { names: () => [...new Set(names())], isKnown: decoy => store.search(decoy, 1).length > 0, random },
      now
    )
    this.#ports = this.#createPorts()
  }

  async start(_signal?: AbortSignal): Promise<void> {
    this.#ended = new AbortController()
    const { links } = this.#options
    for (const { peer } of links.neighbours()) this.#engine.addNeighbour(peer, this.#now())
    links.onJoin(peer => {
      this.#engine.addNeighbour(peer, this.#now())
      this.#joins.notify()
    })
    links.onLeave(peer => this.#perform(this.#engine.removeNeighbour(peer, this.#now())))
    links.onMessage((peer, message) => this.#perform(this.#engine.onMessage(peer, message, this.#now())))
  }

  /** Ends the running searches; those who wait for them get an error. */
  async stop(): Promise<void> {
    this.#ended.abort(new Error('the node is stopping'))
    this.#stopTicking?.()
    this.#stopTicking = undefined
  }

  /** What was dropped, by reason, and what was answered. */
  stats(): Record<string, number> {
    return { ...this.#counts.toJSON(), ...this.#engine.drops.toJSON() }
  }

  /**
   * Hits while they come, then `done`. Begins when it is first asked for an event; ends early when `signal` aborts
   * (rejects with its reason) or nobody asks any more.
   *
   * @param options.publicOnly - leaves out the restricted shares of other nodes
   * @throws NodeError at once: `bad-input`, or `conflict` when too many searches run
   */
  search(
    request: SearchRequest,
    options: { signal: AbortSignal; publicOnly?: boolean | undefined }
  ): AsyncIterable<SearchEvent> {
    const { store, clock, restricted, nicknameOf } = this.#options
    const checked = checkSearch(request, clock.now(), wordFrequency(store, clock))
    this.#checkRoom()
    const signal = AbortSignal.any([options.signal, this.#ended.signal])
    const isPrivate = checked.isRestrictedLink || checked.query.cids.some(cid => restricted?.cids.get(cid))
    if (isPrivate) checked.options.strategy = 'auto'
    const events = this.#run(checked, isPrivate ? NOBODY_TO_ASK : {}, signal)
    if (restricted === undefined || options.publicOnly || checked.options.strategy !== 'auto') return events
    return withRestrictedHits(events, checked, { restricted, nicknameOf }, signal)
  }

  async *#run(
    { query, options }: CheckedSearch,
    overrides: Partial<SearchPorts>,
    signal: AbortSignal
  ): AsyncGenerator<SearchEvent> {
    const isAlone = this.#options.links.neighbours().length === 0
    const timeoutMs = isAlone ? await this.#waitToJoin(options.timeoutMs, signal) : options.timeoutMs
    signal.throwIfAborted()
    this.#checkRoom()
    const { self, nicknameOf, emit } = this.#options
    const emitter = new EventEmitter()
    const events = on(emitter, 'event', { signal }) as AsyncIterable<[SearchEvent]>
    const search = new SearchRun({
      query,
      session: { self, reputation: this.#reputation, ...options, timeoutMs },
      store: this.#store,
      nicknameOf,
      isBlocked: this.#options.isBlocked,
      counts: this.#counts,
      ports: { ...this.#ports, ...overrides, onEvent: event => void emitter.emit('event', event) }
    })
    this.#running.add(search)
    emit?.({ type: 'search:started', text: query.text })
    let hits = 0
    try {
      search.start()
      this.#keepTicking()
      for await (const [event] of events) {
        if (event.type === 'hit') hits++
        yield event
        if (event.type === 'done') return
      }
    } catch (error) {
      signal.throwIfAborted()
      throw error
    } finally {
      this.#running.delete(search)
      search.stop()
      this.#keepTicking()
      emit?.({ type: 'search:ended', text: query.text, hits })
    }
  }

  /** Waits for the first neighbour of a node that is still joining. @returns what is left of `timeoutMs` */
  async #waitToJoin(timeoutMs: number, signal: AbortSignal): Promise<number> {
    const deadline = performance.now() + timeoutMs
    const waitMs = (): number => Math.min(this.#options.joiningMs?.() ?? 0, deadline - performance.now())
    while (this.#joins.count === 0 && waitMs() > 0 && !signal.aborted) {
      using limit = timeLimit(Math.max(1, waitMs()), signal)
      await this.#joins.after(0, limit.signal)
    }
    // A search that asks nobody does no I/O, so a caller that repeats it would block the event loop.
    await new Promise(resolve => setImmediate(resolve))
    return Math.max(1, Math.ceil(deadline - performance.now()))
  }

  #checkRoom(): void {
    if (this.#running.size < MAX_RUNNING_SEARCHES) return
    const message = `${MAX_RUNNING_SEARCHES} searches are already running; wait for one to finish`
    throw new NodeError({ code: 'conflict', message })
  }

  #createPorts(): Omit<SearchPorts, 'onEvent'> {
    const { links, index, providers } = this.#options
    return {
      now: () => this.#now(),
      neighbours: () => links.neighbours(),
      ask: (...query) => this.#ask(...query),
      cancel: id => this.#perform(this.#engine.cancel(id, this.#now())),
      index,
      askServer: (peer, decoy, { onAnswered, ...options }) =>
        void this.#request(async () => index?.ask(peer, decoy, options), onAnswered),
      drawDecoy: (...context) => this.#drawDecoy(...context),
      confirm:
        providers &&
        (({ peer, cid }, signal, onAnswered) =>
          void this.#request(() => providers.has(peer, cid, signal), onAnswered))
    }
  }

  #ask(...[ask, isAsked]: Parameters<SearchPorts['ask']>): PreparedQuery {
    const exclude = this.#options.links.neighbours().flatMap(({ peer }) => (isAsked(peer) ? [] : [peer]))
    const { actions, ...asked } = this.#engine.ask({ ...ask, exclude }, this.#now())
    return { ...asked, send: () => this.#perform(actions) }
  }

  /** Never rejects. `onAnswered` gets null when there is no answer. */
  async #request<T>(
    request: () => Promise<T | null | undefined>,
    onAnswered: (answer: T | null) => void
  ): Promise<void> {
    const answer = await request().catch(() => null)
    this.#guard(() => onAnswered(answer ?? null))
  }

  #drawDecoy(peer: PeerKey, query: ParsedQuery, found: Iterable<Entry>): ParsedQuery | undefined {
    try {
      return this.#decoys.draw(peer, query, found, steadyNow(this.#options.clock))
    } catch (error) {
      this.#options.onError?.(error)
      return undefined
    }
  }

  /** Carries out what the engine decided. */
  #perform(actions: readonly SearchAction<PeerKey>[]): void {
    for (const action of actions) {
      if (action.kind === 'send') this.#send(action.to, action.message)
      else if (action.kind === 'strike') this.#options.links.strike(action.peer, action.reason)
      else for (const search of this.#running) if (search.onNews(action)) break
    }
    this.#keepTicking()
  }

  #send(to: PeerKey, message: SearchMessage): void {
    if (this.#options.links.send(to, message)) return
    this.#perform(this.#engine.onSendFailed(to, message, this.#now()))
  }

  #answer(text: string, ownOnly: boolean, limit: number, from: PeerKey): WireHit[] | undefined {
    const { clock, sent } = this.#options
    const hit = sent?.(text)
    if (hit !== undefined) return [hit]
    if (!this.#answerBudget.isLeft(from, clock.now())) return undefined
    const work = () => this.#store.answer(text, ownOnly, limit)
    const hits = this.#answerBudget.charge(from, work, () => clock.now())
    this.#counts.add(hits === undefined ? 'query-unreadable' : 'query-answered')
    return hits ?? []
  }

  /** One timer, and only while something waits for the time. */
  #keepTicking(): void {
    const isNeeded = this.#running.size > 0 || this.#engine.hasDeadlines
    if (!isNeeded || this.#ended.signal.aborted) {
      this.#stopTicking?.()
      this.#stopTicking = undefined
      return
    }
    const { every = (ms, task) => everySoOften(ms, task, this.#clock) } = this.#options
    this.#stopTicking ??= every(TICK_MS, () => this.#tick())
  }

  #tick(): void {
    this.#guard(() => this.#perform(this.#engine.tick(this.#now())))
    for (const search of [...this.#running]) this.#guard(() => search.tick())
  }

  /** A timer has nobody to throw to, and what is wrong with one search must not end the others. */
  #guard(work: () => void): void {
    try {
      work()
    } catch (error) {
      this.#counts.add('failed')
      this.#options.onError?.(error)
    }
  }

  #now(): number {
    return this.#clock.now()
  }
}

/** Bytes of a message with the varint that says its length. */
function sizeOf(message: SearchMessage): number {
  const { length } = encodeSearchMessage(message)
  return length + (length < 0x80 ? 1 : length < 0x4000 ? 2 : 3)
}

/** Each time after what came in meanwhile was read: who answered while this node was busy is not late. */
function everySoOften(ms: number, task: () => void, clock: StallAwareClock): () => void {
  let next: NodeJS.Immediate | undefined
  clock.expect(ms)
  const timer = setInterval(() => {
    clock.expect(ms)
    clearImmediate(next)
    next = setImmediate(task)
  }, ms)
  return () => {
    clock.rest()
    clearInterval(timer)
    clearImmediate(next)
  }
}
