/**
 * Pulls missing catalog data: a provider's page list, then the pages that differ. Both are requested from a
 * source (a peer that advertised the provider's head), with fallback to the next source. Each provider has at
 * most one pull, and several run concurrently.
 */

import { adjustCount } from '../../../base/adjust-count.ts'
import { backoffMs } from '../../../base/backoff.ts'
import { Counters } from '../../../base/counters.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { CatalogLinks, HeadVerifier, PendingPull, RemoteCatalogs } from '../../../catalog/index.ts'
import type { SignedHead } from '../../../wire/head.ts'
import { MAX_SINGLE_PAGE_PROVIDERS } from '../../../wire/limits.ts'
import { pageHash, pagesRoot } from '../../../wire/page.ts'
import { DelayedTask } from '../../timing/delayed-task.ts'
import { realTimeMs } from '../../timing/real-time.ts'
import { timeLimit } from '../../timing/time-limit.ts'

/** The maximum number of catalogs pulled concurrently. Each may buffer about 1 MiB. */
const MAX_PULLS = 32
/**
 * The maximum number of catalogs pulled concurrently from one peer, so that a stalling peer cannot occupy all
 * slots.
 */
const MAX_PULLS_PER_SOURCE = 4
/**
 * The minimum number of single-page catalogs to pull from one source before they are requested as a batch.
 * Without batches, a superpeer would serve two streams for each pair of clients.
 */
const MIN_BATCH = 4
/** The maximum number of pending pulls that are examined when forming batch requests. */
const MAX_EXAMINED = 1_024
const BATCH_TIMEOUT_MS = 60_000
/**
 * The number of catalog pages per request, about 1 MB. A new head or a disconnect wastes no more than that.
 */
const PAGES_PER_REQUEST = 24
/**
 * The delay between receiving a catalog head and pulling its pages. A pubsub announcement with the same
 * changes may still arrive and make the pull unnecessary.
 */
const PULL_DELAY_MS = 50
/**
 * The delay between the end of a pull and the next selection of providers to pull, as a multiple of the last
 * selection's duration. Limits selection to a tenth of a core; it takes 3 ms with 15,000 providers.
 */
const SELECTION_DELAY_FACTOR = 10
/**
 * The upper bound of the delay before the next providers to pull are selected, in ms, because the measured
 * duration may include unrelated work.
 */
const MAX_SELECTION_DELAY_MS = 50
/** The initial backoff after no peer could supply a provider's catalog; it doubles after each failure. */
const INITIAL_BACKOFF_MS = 500
const MAX_BACKOFF_MS = 60_000
/**
 * The timeout for pulling one provider's whole catalog. Each message has its own timeout, and pages already
 * received are retained.
 */
const PULL_TIMEOUT_MS = 10 * 60_000

type PullOutcome = 'complete' | 'uncached' | 'outdated' | 'failed'

export interface CatalogPullerInit {
  known: Pick<RemoteCatalogs, 'head' | 'hasAllPagesOf' | 'pendingPulls' | 'onPageList' | 'onPage'>
  opener: HeadVerifier
  links: Pick<CatalogLinks, 'request'>
  clock: Clock
  /** Called when a source responds with a later catalog head than it advertised. */
  onNewerHead(signed: SignedHead, source: PeerKey): void
  /** Called when entries of a provider were added or removed. */
  onChange(provider: PeerKey): void
  onError(error: unknown): void
}

export class CatalogPuller {
  readonly #init: CatalogPullerInit
  readonly #active = new Map<PeerKey, Promise<void>>()
  /** The number of pulls in flight to each source. */
  readonly #inFlight = new Map<PeerKey, number>()
  /**
   * The backoff state of providers whose pull failed. Pruned whenever pulls are scheduled, so it never has
   * more entries than there are catalog heads.
   */
  readonly #backoffs = new Map<PeerKey, { tries: number; until: number }>()
  /** The running batch requests, by source. */
  readonly #batches = new Map<PeerKey, Promise<void>>()
  /**
   * Providers whose catalog a batch request is fetching (true), or that a finished batch has left to an
   * individual pull (false).
   */
  readonly #batched = new Map<PeerKey, boolean>()
  readonly #pump: DelayedTask
  /** How long it last took to select the providers to pull, in ms. */
  #selectionMs = 0
  #signal = AbortSignal.abort()
  readonly counts = new Counters<PullOutcome | 'teller-failed' | 'batches'>()

  constructor(init: CatalogPullerInit) {
    this.#init = init
    this.#pump = new DelayedTask(init.clock, () => this.#schedulePulls(), init.onError)
  }

  /** Starts pulling the catalogs that have missing pages. `signal` aborts all pulls. */
  start(signal: AbortSignal): void {
    this.#signal = signal
    this.wake()
  }

  /**
   * Schedules a check for catalogs that need pulling.
   * @param provider - a provider whose backoff is cleared, because it has a new head or source
   */
  wake(provider?: PeerKey): void {
    if (this.#signal.aborted) return
    if (provider != null) this.#backoffs.delete(provider)
    this.#pump.scheduleWithin(PULL_DELAY_MS)
  }

  /** Resolves when all pulls have ended; abort the signal first. */
  async stop(): Promise<void> {
    await this.#pump.cancel()
    await Promise.all([...this.#active.values(), ...this.#batches.values()])
  }

  #schedulePulls(): void {
    if (this.#signal.aborted) return
    const now = this.#init.clock.steadyNow()
    if (this.#active.size < MAX_PULLS) this.#startPulls(now)

    for (const provider of this.#backoffs.keys()) {
      if (this.#init.known.head(provider) == null) this.#backoffs.delete(provider)
    }
    for (const [provider, isRunning] of this.#batched)
      if (!isRunning && (this.#init.known.head(provider) == null || this.#init.known.hasAllPagesOf(provider)))
        this.#batched.delete(provider)
    const ends = Array.from(this.#backoffs.values(), ({ until }) => until).filter(until => until > now)
    if (ends.length > 0) this.#pump.scheduleWithin(Math.min(...ends) - now)
  }

  #startPulls(now: number): void {
    const isBackingOff = (provider: PeerKey): boolean => (this.#backoffs.get(provider)?.until ?? 0) > now
    const start = realTimeMs()
    const isTaken = (provider: PeerKey): boolean => this.#active.has(provider) || isBackingOff(provider)
    const queued = this.#startBatches(isTaken)
    const wanted = this.#init.known.pendingPulls(
      (provider, sources) =>
        isTaken(provider) ||
        queued.has(provider) ||
        this.#batched.get(provider) === true ||
        sources.every(source => this.#isBusy(source))
    )
    this.#selectionMs = realTimeMs() - start
    for (const want of wanted) {
      // Starting a catalog pull counts towards MAX_PULLS_PER_SOURCE at once, so later pulls from the same
      // peer may have to wait.
      this.#active.set(want.provider, this.#pullAndRecordOutcome(want))
      if (this.#active.size === MAX_PULLS) break
    }
  }

  /** @returns the providers that are waiting for their source's next batch request */
  #startBatches(isTaken: (provider: PeerKey) => boolean): Set<PeerKey> {
    const { known, onError } = this.#init
    const small = known
      .pendingPulls(provider => isTaken(provider) || this.#batched.has(provider))
      .take(MAX_EXAMINED)
      .filter(({ provider }) => known.head(provider)?.head.pageCount === 1)
    const queued = new Set<PeerKey>()
    for (const [source, wants] of Map.groupBy(small, ({ senders: sources }) => sources[0] as PeerKey)) {
      if (wants.length < MIN_BATCH) continue
      for (const { provider } of wants) queued.add(provider)
      if (this.#batches.has(source)) continue
      const batch = wants.slice(0, MAX_SINGLE_PAGE_PROVIDERS)
      for (const { provider } of batch) this.#batched.set(provider, true)
      const running = this.#pullBatch(source, batch)
        .catch(onError)
        .finally(() => {
          this.#batches.delete(source)
          for (const { provider } of batch) this.#batched.set(provider, false)
          if (!this.#signal.aborted) this.#pump.scheduleWithin(0)
        })
      this.#batches.set(source, running)
    }
    return queued
  }

  /**
   * Pulls several single-page catalogs in one request. No page list is needed, because the head's root covers
   * the page's hash. A source may ignore `single` and send no page.
   */
  async #pullBatch(source: PeerKey, batch: readonly PendingPull[]): Promise<void> {
    const { known, links, onChange } = this.#init
    const hex = (bytes: Uint8Array = new Uint8Array()): string => Buffer.from(bytes).toString('hex')
    const byRoot = Map.groupBy(batch, ({ provider }) => hex(known.head(provider)?.head.pagesRoot))
    const single = [...byRoot.values()].map(([first]) => (first as PendingPull).provider)
    // The message must contain a page hash, so a catalog head's root hash is sent as a placeholder that
    // matches no page.
    const request = { provider: single[0] as PeerKey, hashes: [...byRoot.keys().take(1)], single }
    using limit = timeLimit(this.#init.clock, BATCH_TIMEOUT_MS, this.#signal)
    this.counts.add('batches')
    let pages = 0
    for await (const response of links.request(source, { type: 'get-pages', ...request }, limit.signal)) {
      if (response.type !== 'page' || ++pages > single.length) return
      const hashes = [pageHash(response.bytes)]
      for (const want of byRoot.get(hex(pagesRoot(hashes))) ?? []) {
        const { provider, seq } = want
        if (this.#isOutdated(want)) continue
        if (known.onPageList(provider, seq, hashes).kind === 'pull') known.onPage(provider, response.bytes)
        if (!known.hasAllPagesOf(provider)) continue
        this.counts.add('complete')
        onChange(provider)
      }
    }
  }

  async #pullAndRecordOutcome(want: PendingPull): Promise<void> {
    const { provider } = want
    const { clock, onChange, onError } = this.#init
    let outcome: PullOutcome = 'failed'
    try {
      outcome = await this.#pullFromAnySource(want)
    } catch (error) {
      onError(error)
    }
    this.#active.delete(provider)
    this.counts.add(outcome)
    if (outcome === 'failed') {
      const tries = (this.#backoffs.get(provider)?.tries ?? 0) + 1
      const delayMs = backoffMs(tries - 1, INITIAL_BACKOFF_MS, MAX_BACKOFF_MS)
      this.#backoffs.set(provider, { tries, until: clock.steadyNow() + delayMs })
    } else {
      this.#backoffs.delete(provider)
    }
    if (outcome !== 'failed') onChange(provider)
    if (!this.#signal.aborted)
      this.#pump.scheduleWithin(Math.min(SELECTION_DELAY_FACTOR * this.#selectionMs, MAX_SELECTION_DELAY_MS))
  }

  async #pullFromAnySource(want: PendingPull): Promise<PullOutcome> {
    using limit = timeLimit(this.#init.clock, PULL_TIMEOUT_MS, this.#signal)
    for (const source of want.senders) {
      if (this.#isOutdated(want)) return 'outdated'
      if (this.#signal.aborted) return 'failed'
      if (this.#isBusy(source)) continue
      adjustCount(this.#inFlight, source, 1)
      try {
        const outcome = await this.#pullFrom(source, want, limit.signal)
        if (outcome !== 'failed') return outcome
      } catch {
        // Disconnects, stalls and protocol violations are routine: count the failure and try the next source.
      } finally {
        adjustCount(this.#inFlight, source, -1)
      }
      this.counts.add('teller-failed')
    }
    return this.#isOutdated(want) ? 'outdated' : 'failed'
  }

  async #pullFrom(source: PeerKey, want: PendingPull, signal: AbortSignal): Promise<PullOutcome> {
    const listed = await this.#pullPageList(source, want, signal)
    if (listed.kind !== 'pull') return listed.kind
    for (let i = 0; i < listed.missing.length; i += PAGES_PER_REQUEST) {
      const outcome = await this.#pullPages(
        source,
        want.provider,
        listed.missing.slice(i, i + PAGES_PER_REQUEST),
        signal
      )
      if (outcome === 'none') break
      if (outcome !== 'some') return outcome
      if (this.#isOutdated(want)) return 'outdated'
    }
    // Catalog pages are still missing. Requests the page list again, because the peer may have replaced them
    // with those of a newer catalog head.
    const again = await this.#pullPageList(source, want, signal)
    if (again.kind !== 'pull') return again.kind
    return this.#isOutdated(want) ? 'outdated' : 'failed'
  }

  async #pullPageList(
    source: PeerKey,
    { provider, seq }: PendingPull,
    signal: AbortSignal
  ): Promise<{ kind: 'pull'; missing: string[] } | { kind: PullOutcome }> {
    const { known, opener, links } = this.#init
    const response = await first(links.request(source, { type: 'get-page-list', provider }, signal))
    if (response?.type !== 'page-list') return { kind: 'failed' }
    const opened = await opener.verify(response.envelope)
    if (opened.kind === 'bad' || opened.signed.head.provider !== provider) return { kind: 'failed' }
    if (opened.signed.head.seq > seq) this.#init.onNewerHead(opened.signed, source)
    const verdict = known.onPageList(provider, opened.signed.head.seq, response.hashes)
    return verdict.kind === 'reject' ? { kind: 'failed' } : verdict
  }

  /**
   * Requests catalog pages from a source. Returns `some` or `none` if the response ended with the pull
   * incomplete, depending on whether any page arrived.
   */
  async #pullPages(
    source: PeerKey,
    provider: PeerKey,
    hashes: string[],
    signal: AbortSignal
  ): Promise<PullOutcome | 'some' | 'none'> {
    const { known, links } = this.#init
    let outcome: 'some' | 'none' = 'none'
    for await (const response of links.request(source, { type: 'get-pages', provider, hashes }, signal)) {
      if (response.type === 'end') return outcome
      if (response.type !== 'page') return 'failed'
      const verdict = known.onPage(provider, response.bytes)
      if (verdict.kind === 'uncached') return 'uncached'
      if (verdict.kind === 'reject') return 'failed'
      if (verdict.complete) return 'complete'
      outcome = 'some'
    }
    // The stream closed before `end`, so the missing catalog pages are requested from the next source.
    return 'failed'
  }

  #isBusy(source: PeerKey): boolean {
    return (this.#inFlight.get(source) ?? 0) >= MAX_PULLS_PER_SOURCE
  }

  #isOutdated({ provider, seq }: PendingPull): boolean {
    return this.#init.known.head(provider)?.head.seq !== seq || this.#init.known.hasAllPagesOf(provider)
  }
}

async function first<T>(items: AsyncIterable<T>): Promise<T | undefined> {
  for await (const item of items) return item
  return undefined
}
