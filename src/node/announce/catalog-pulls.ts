/**
 * Pulls what the catalog lacks: the page list of a provider, then the pages that differ, from a peer that told its
 * head; from another one when that fails. One pull for each provider, a few side by side.
 */

import { backoffMs } from '../../base/backoff.ts'
import { Counters } from '../../base/counters.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import type { CatalogLinks, HeadOpener, KnownCatalog, PendingPull } from '../../catalog/index.ts'
import type { SignedHead } from '../../wire/head.ts'
import { MAX_SINGLE_PAGES } from '../../wire/limits.ts'
import { pageHash, pagesRoot } from '../../wire/page.ts'
import { DelayedTask } from '../timing/delayed-task.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { workTime } from '../timing/work-time.ts'

/** Providers that are pulled at the same time. Each may hold about a MiB that has come. */
const MAX_PULLS = 32
/** Pulls for which one peer is asked at the same time: it cannot keep us from others by letting them all wait. */
const MAX_PULLS_PER_TELLER = 4
/** Providers with one page that a teller must have for a batch. A superpeer would otherwise serve two streams for each pair of guests. */
const MIN_BATCH = 4
/** Wanted providers that are examined for batches. */
const MAX_EXAMINED = 1_024
const BATCH_TIMEOUT_MS = 60_000
/** Pages of one request. About 1 MB: a new head, or a peer that goes away, costs no more than that. */
const PAGES_PER_REQUEST = 24
/** A pull waits so long for an announcement that makes it needless: it comes by another way than the head. */
const PULL_DELAY_MS = 50
/**
 * Pause after a pull ended and before the next ones are chosen, in times of what choosing took before: a tenth of a core at most.
 * It takes 3 ms with 15,000 providers to choose from.
 */
const CHOICE_PAUSE = 10
/** At most so long, ms: what it took may have been somebody else's turn. */
const MAX_CHOICE_PAUSE_MS = 50
/** Pause after tellers failed and the rest did not have all; it doubles each time. */
const FIRST_PAUSE_MS = 500
const LONGEST_PAUSE_MS = 60_000
/** A whole pull. Each message within has its own limit, and what came in is kept. */
const PULL_TIMEOUT_MS = 10 * 60_000

type PullOutcome = 'complete' | 'uncached' | 'outdated' | 'failed'

export interface CatalogPullsInit {
  known: Pick<KnownCatalog, 'head' | 'hasAllOf' | 'wanted' | 'onPageList' | 'onPage'>
  opener: HeadOpener
  links: Pick<CatalogLinks, 'request'>
  clock: Clock
  /** A teller has answered with a later head than it had told. */
  onLaterHead(signed: SignedHead, teller: PeerKey): void
  /** Entries of a provider came or went. */
  onChange(provider: PeerKey): void
  onError(error: unknown): void
}

export class CatalogPulls {
  readonly #init: CatalogPullsInit
  readonly #active = new Map<PeerKey, Promise<void>>()
  /** Pulls for which a peer is being asked. */
  readonly #asked = new Map<PeerKey, number>()
  /** Providers whose pull failed. Swept with every pump, so never more than there are heads. */
  readonly #pauses = new Map<PeerKey, { tries: number; until: number }>()
  /** Running batches, by teller. */
  readonly #batches = new Map<PeerKey, Promise<void>>()
  /** Providers that a batch is fetching (true) or has left for a pull of their own (false). */
  readonly #batched = new Map<PeerKey, boolean>()
  readonly #pump: DelayedTask
  /** How long it took to choose pulls the last time. */
  #choiceMs = 0
  #signal = AbortSignal.abort()
  readonly counts = new Counters<PullOutcome | 'teller-failed' | 'batches'>()

  constructor(init: CatalogPullsInit) {
    this.#init = init
    this.#pump = new DelayedTask(init.clock, () => this.#start(), init.onError)
  }

  /** From now on what is wanted is pulled. `signal` ends all pulls. */
  start(signal: AbortSignal): void {
    this.#signal = signal
    this.wake()
  }

  /** Something may be wanted. `provider`: one that can be tried again at once, because of a new head or teller. */
  wake(provider?: PeerKey): void {
    if (this.#signal.aborted) return
    if (provider != null) this.#pauses.delete(provider)
    this.#pump.within(PULL_DELAY_MS)
  }

  /** Resolves when no pull runs any more; abort the signal first. */
  async stop(): Promise<void> {
    await this.#pump.cancel()
    await Promise.all([...this.#active.values(), ...this.#batches.values()])
  }

  #start(): void {
    if (this.#signal.aborted) return
    const now = this.#init.clock.steadyNow()
    if (this.#active.size < MAX_PULLS) this.#startPulls(now)

    for (const provider of this.#pauses.keys()) {
      if (this.#init.known.head(provider) == null) this.#pauses.delete(provider)
    }
    for (const [provider, isRunning] of this.#batched)
      if (!isRunning && (this.#init.known.head(provider) == null || this.#init.known.hasAllOf(provider)))
        this.#batched.delete(provider)
    const ends = Array.from(this.#pauses.values(), ({ until }) => until).filter(until => until > now)
    if (ends.length > 0) this.#pump.within(Math.min(...ends) - now)
  }

  #startPulls(now: number): void {
    const waits = (provider: PeerKey): boolean => (this.#pauses.get(provider)?.until ?? 0) > now
    const start = workTime()
    const isTaken = (provider: PeerKey): boolean => this.#active.has(provider) || waits(provider)
    const queued = this.#startBatches(isTaken)
    const wanted = this.#init.known.wanted(
      (provider, tellers) =>
        isTaken(provider) ||
        queued.has(provider) ||
        this.#batched.get(provider) === true ||
        tellers.every(teller => this.#isBusy(teller))
    )
    this.#choiceMs = workTime() - start
    for (const want of wanted) {
      // Each takes room at the peer that is asked first, so the next one may have to wait.
      this.#active.set(want.provider, this.#run(want))
      if (this.#active.size === MAX_PULLS) break
    }
  }

  /** @returns the providers that wait for the next batch of their teller */
  #startBatches(isTaken: (provider: PeerKey) => boolean): Set<PeerKey> {
    const { known, onError } = this.#init
    const small = known
      .wanted(provider => isTaken(provider) || this.#batched.has(provider))
      .take(MAX_EXAMINED)
      .filter(({ provider }) => known.head(provider)?.head.pageCount === 1)
    const queued = new Set<PeerKey>()
    for (const [teller, wants] of Map.groupBy(small, ({ tellers }) => tellers[0] as PeerKey)) {
      if (wants.length < MIN_BATCH) continue
      for (const { provider } of wants) queued.add(provider)
      if (this.#batches.has(teller)) continue
      const batch = wants.slice(0, MAX_SINGLE_PAGES)
      for (const { provider } of batch) this.#batched.set(provider, true)
      const running = this.#pullBatch(teller, batch)
        .catch(onError)
        .finally(() => {
          this.#batches.delete(teller)
          for (const { provider } of batch) this.#batched.set(provider, false)
          if (!this.#signal.aborted) this.#pump.within(0)
        })
      this.#batches.set(teller, running)
    }
    return queued
  }

  /** A page needs no list: the head's root covers its hash. An older teller ignores `single`, and sends no page. */
  async #pullBatch(teller: PeerKey, batch: readonly PendingPull[]): Promise<void> {
    const { known, links, onChange } = this.#init
    const hex = (bytes: Uint8Array = new Uint8Array()): string => Buffer.from(bytes).toString('hex')
    const byRoot = Map.groupBy(batch, ({ provider }) => hex(known.head(provider)?.head.pagesRoot))
    const single = [...byRoot.values()].map(([first]) => (first as PendingPull).provider)
    // The message must name a page, and no page has a root as its hash.
    const request = { provider: single[0] as PeerKey, hashes: [...byRoot.keys().take(1)], single }
    using limit = timeLimit(this.#init.clock, BATCH_TIMEOUT_MS, this.#signal)
    this.counts.add('batches')
    let pages = 0
    for await (const answer of links.request(teller, { type: 'get-pages', ...request }, limit.signal)) {
      if (answer.type !== 'page' || ++pages > single.length) return
      const hashes = [pageHash(answer.bytes)]
      for (const want of byRoot.get(hex(pagesRoot(hashes))) ?? []) {
        const { provider, seq } = want
        if (this.#isOutdated(want)) continue
        if (known.onPageList(provider, seq, hashes).kind === 'pull') known.onPage(provider, answer.bytes)
        if (!known.hasAllOf(provider)) continue
        this.counts.add('complete')
        onChange(provider)
      }
    }
  }

  async #run(want: PendingPull): Promise<void> {
    const { provider } = want
    const { clock, onChange, onError } = this.#init
    let outcome: PullOutcome = 'failed'
    try {
      outcome = await this.#pull(want)
    } catch (error) {
      onError(error)
    }
    this.#active.delete(provider)
    this.counts.add(outcome)
    if (outcome === 'failed') {
      const tries = (this.#pauses.get(provider)?.tries ?? 0) + 1
      const pause = backoffMs(tries - 1, FIRST_PAUSE_MS, LONGEST_PAUSE_MS)
      this.#pauses.set(provider, { tries, until: clock.steadyNow() + pause })
    } else {
      this.#pauses.delete(provider)
    }
    if (outcome !== 'failed') onChange(provider)
    if (!this.#signal.aborted) this.#pump.within(Math.min(CHOICE_PAUSE * this.#choiceMs, MAX_CHOICE_PAUSE_MS))
  }

  async #pull(want: PendingPull): Promise<PullOutcome> {
    using limit = timeLimit(this.#init.clock, PULL_TIMEOUT_MS, this.#signal)
    for (const teller of want.tellers) {
      if (this.#isOutdated(want)) return 'outdated'
      if (this.#signal.aborted) return 'failed'
      if (this.#isBusy(teller)) continue
      this.#asked.set(teller, (this.#asked.get(teller) ?? 0) + 1)
      try {
        const outcome = await this.#pullFrom(teller, want, limit.signal)
        if (outcome !== 'failed') return outcome
      } catch {
        // Peers go away, stall and break the protocol every day; the next teller is asked, and this is counted.
      } finally {
        this.#leave(teller)
      }
      this.counts.add('teller-failed')
    }
    return this.#isOutdated(want) ? 'outdated' : 'failed'
  }

  async #pullFrom(teller: PeerKey, want: PendingPull, signal: AbortSignal): Promise<PullOutcome> {
    const listed = await this.#pullList(teller, want, signal)
    if (listed.kind !== 'pull') return listed.kind
    for (let i = 0; i < listed.missing.length; i += PAGES_PER_REQUEST) {
      const outcome = await this.#pullPages(
        teller,
        want.provider,
        listed.missing.slice(i, i + PAGES_PER_REQUEST),
        signal
      )
      if (outcome === 'none') break
      if (outcome !== 'some') return outcome
      if (this.#isOutdated(want)) return 'outdated'
    }
    // A teller that has got a later head meanwhile has dropped pages of this one.
    const again = await this.#pullList(teller, want, signal)
    if (again.kind !== 'pull') return again.kind
    return this.#isOutdated(want) ? 'outdated' : 'failed'
  }

  async #pullList(
    teller: PeerKey,
    { provider, seq }: PendingPull,
    signal: AbortSignal
  ): Promise<{ kind: 'pull'; missing: string[] } | { kind: PullOutcome }> {
    const { known, opener, links } = this.#init
    const answer = await first(links.request(teller, { type: 'get-page-list', provider }, signal))
    if (answer?.type !== 'page-list') return { kind: 'failed' }
    const opened = await opener.open(answer.envelope)
    if (opened.kind === 'bad' || opened.signed.head.provider !== provider) return { kind: 'failed' }
    if (opened.signed.head.seq > seq) this.#init.onLaterHead(opened.signed, teller)
    const verdict = known.onPageList(provider, opened.signed.head.seq, answer.hashes)
    return verdict.kind === 'reject' ? { kind: 'failed' } : verdict
  }

  /** `some`, `none`: of these pages came, and the teller has no more of them. */
  async #pullPages(
    teller: PeerKey,
    provider: PeerKey,
    hashes: string[],
    signal: AbortSignal
  ): Promise<PullOutcome | 'some' | 'none'> {
    const { known, links } = this.#init
    let outcome: 'some' | 'none' = 'none'
    for await (const answer of links.request(teller, { type: 'get-pages', provider, hashes }, signal)) {
      if (answer.type === 'end') return outcome
      if (answer.type !== 'page') return 'failed'
      const verdict = known.onPage(provider, answer.bytes)
      if (verdict.kind === 'uncached') return 'uncached'
      if (verdict.kind === 'reject') return 'failed'
      if (verdict.complete) return 'complete'
      outcome = 'some'
    }
    // The stream ended before `end`: what is missing is asked of the next teller.
    return 'failed'
  }

  #isBusy(teller: PeerKey): boolean {
    return (this.#asked.get(teller) ?? 0) >= MAX_PULLS_PER_TELLER
  }

  #leave(teller: PeerKey): void {
    const left = (this.#asked.get(teller) ?? 1) - 1
    if (left > 0) this.#asked.set(teller, left)
    else this.#asked.delete(teller)
  }

  #isOutdated({ provider, seq }: PendingPull): boolean {
    return this.#init.known.head(provider)?.head.seq !== seq || this.#init.known.hasAllOf(provider)
  }
}

async function first<T>(items: AsyncIterable<T>): Promise<T | undefined> {
  for await (const item of items) return item
  return undefined
}
