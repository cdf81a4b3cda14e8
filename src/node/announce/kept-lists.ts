/**
 * Keeps the lists of a group's members in step with the neighbours, and stores their heads.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { Clock, PeerKey } from '../../base/ports.ts'
import {
  type CatalogLinks,
  type HeadOpener,
  KeptCatalog,
  type KeptCatalogInit,
  type KeptStore,
  type KnownCatalog,
  type PendingPull
} from '../../catalog/index.ts'
import type { CatalogMessage } from '../../wire/catalog-message.ts'
import type { SignedHead } from '../../wire/head.ts'
import { MAX_HEADS_PER_FRAME } from '../../wire/limits.ts'
import { ChangeSignal } from '../timing/change-signal.ts'
import { DelayedTask } from '../timing/delayed-task.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { CatalogPulls } from './catalog-pulls.ts'
import type { CatalogResponder } from './catalog-responder.ts'

/** An entry with its indexes, on the disk. */
const ENTRY_BYTES = 700
/** Changes within this time go to the neighbours together. */
const PUSH_MS = 500
const RETRY_MS = 5_000
const PUSH_TIMEOUT_MS = 10_000
/** How often expired lists and the free space are checked. */
const SWEEP_MS = 10_000

export interface KeptListsPorts extends Pick<KeptCatalogInit, 'isMember' | 'limits'> {
  store: KeptStore
  heads: { load(): Promise<Uint8Array[]>; save(envelopes: Uint8Array[]): Promise<void> }
  /** The entries of a provider have changed. */
  onChange(provider: PeerKey): void
  /** Held while pages arrive. A long list makes much garbage, and the heap would keep the size that it has grown to. */
  limitHeapGrowth?(): Disposable
}

export interface KeptListsInit extends KeptListsPorts {
  self: PeerKey
  /** The cache of the online providers. Pages that it has are not pulled a second time. */
  known: KnownCatalog
  answers(): CatalogResponder
  opener: HeadOpener
  links: CatalogLinks
  clock: Clock
  onError(error: unknown): void
}

/** A neighbour that keeps lists. `version`: of what it was told; undefined until it was told everything. */
interface Keeper {
  version: number | undefined
  isBusy: boolean
}

export class KeptLists {
  readonly catalog: KeptCatalog
  readonly #init: KeptListsInit
  readonly #pulls: CatalogPulls
  readonly #saving: DelayedTask
  readonly #pushing: DelayedTask
  readonly #keepers = new Map<PeerKey, Keeper>()
  /** Neighbours that have not been asked for their heads. */
  readonly #unasked = new Set<PeerKey>()
  /** Providers whose heads have arrived before their device records. */
  readonly #early = new Set<PeerKey>()
  readonly #receipts = new ChangeSignal()
  /** The newest head of this node of which a neighbour has all pages. */
  #receiptSeq = 0
  #isUnsaved = false
  #signal = AbortSignal.abort()
  #stopSweeping: (() => void) | undefined

  constructor(init: KeptListsInit) {
    const { store, clock, onError } = init
    const catalog = new KeptCatalog({
      ...init,
      hasRoom: entries => store.freeBytes() >= entries * ENTRY_BYTES
    })
    this.catalog = catalog
    this.#init = init
    this.#saving = new DelayedTask(clock, () => this.#save(), onError)
    this.#pushing = new DelayedTask(clock, () => this.#pushAll(), onError)
    this.#pulls = new CatalogPulls({
      ...init,
      known: {
        head: provider => catalog.head(provider),
        hasAllOf: provider => catalog.hasAllOf(provider),
        onPageList: (...list) => catalog.onPageList(...list),
        onPage: (...page) => catalog.onPage(...page),
        wanted: skip => this.#wanted(skip)
      },
      links: { request: (...request) => this.#request(...request) },
      onLaterHead: (signed, teller) => this.onHead(signed, teller === init.self ? undefined : teller),
      onChange: provider => this.#onChanged(provider)
    })
  }

  /** @throws NodeError `disk` */
  async start(signal: AbortSignal): Promise<void> {
    const { heads, opener, clock } = this.#init
    for (const envelope of await heads.load()) {
      const opened = await opener.open(envelope)
      if (opened.kind === 'open') this.catalog.onHead(opened.signed, undefined, clock.now())
    }
    this.#signal = signal
    this.#pulls.start(signal)
    this.#stopSweeping = clock.timers.every(SWEEP_MS, () => this.sweep())
    for (const peer of this.#init.links.neighbours()) this.onNeighbourJoined(peer)
    this.sweep()
  }

  /** Abort the signal first. */
  async stop(): Promise<void> {
    this.#stopSweeping?.()
    await Promise.all([this.#pulls.stop(), this.#pushing.cancel(), this.#saving.cancel()])
    await this.#save().catch(this.#init.onError)
  }

  /** A verified head, however it has arrived. @param teller - has its pages */
  onHead(signed: SignedHead, teller: PeerKey | undefined): void {
    const { self, clock, isMember } = this.#init
    const { provider, seq } = signed.head
    if (this.#signal.aborted) return
    if (provider === self && teller !== undefined && teller !== self) {
      this.#receiptSeq = Math.max(this.#receiptSeq, seq)
      this.#receipts.notify()
    }
    if (this.catalog.onHead(signed, teller, clock.now())) {
      if (!isMember(provider)) this.#early.add(provider)
      this.#isUnsaved = true
      this.#saving.within(0)
      this.#onChanged(provider)
    }
    if (!this.catalog.hasAllOf(provider)) this.#pulls.wake(provider)
  }

  /** The cache has got or lost the pages of a provider. */
  onCached(provider: PeerKey): void {
    if (this.catalog.head(provider) !== undefined) this.#pulls.wake(provider)
  }

  /** A peer has sent kept heads. @param wantsAll - it has asked for ours */
  onKeeper(peer: PeerKey, wantsAll: boolean): void {
    if (!wantsAll && this.#keepers.has(peer)) return
    this.#keepers.set(peer, { version: undefined, isBusy: false })
    void this.#pushTo(peer)
  }

  onNeighbourJoined(peer: PeerKey): void {
    if (!this.#init.links.hasLibrary(peer)) return
    this.#unasked.add(peer)
    this.#pushing.within(0)
  }

  onNeighbourLeft(peer: PeerKey): void {
    this.#keepers.delete(peer)
    this.#unasked.delete(peer)
    this.catalog.forgetTeller(peer)
  }

  /** Resolves when a neighbour has all pages of this node's head, when none keeps lists, or when `signal` aborts. */
  async handOver(seq: number, signal: AbortSignal): Promise<void> {
    while (this.#keepers.size > 0 && this.#receiptSeq < seq && !signal.aborted)
      await this.#receipts.after(this.#receipts.count, signal)
  }

  /** Call it when the members or the blocks have changed. */
  sweep(): void {
    const { store, clock, isMember, onChange, onError } = this.#init
    if (this.#signal.aborted) return
    try {
      const stored = store.providers()
      this.catalog.sweep(stored, clock.now())
      if (store.count() > 0 && store.freeBytes() < 0) store.clear()
      for (const provider of stored) if (store.count(provider) === 0) onChange(provider)
      for (const provider of this.#early) {
        if (isMember(provider)) this.catalog.onAdmitted(provider)
        if (isMember(provider) || this.catalog.newest(provider) === undefined) this.#early.delete(provider)
      }
    } catch (error) {
      onError(error)
    }
    this.#pulls.wake()
    this.#pushing.within(PUSH_MS)
  }

  *#wanted(skip: Parameters<KeptCatalog['wanted']>[0]): Generator<PendingPull> {
    const { self, known } = this.#init
    let pulled: Set<PeerKey> | undefined
    for (const want of this.catalog.wanted()) {
      const { provider, seq } = want
      const isSame = known.head(provider)?.head.seq === seq
      pulled ??= new Set(known.wanted().map(each => each.provider))
      if (isSame && pulled.has(provider)) continue
      const tellers = isSame && known.hasAllOf(provider) ? [self] : want.tellers
      if (tellers.length > 0 && !skip?.(provider, tellers)) yield { ...want, tellers }
    }
  }

  async *#request(
    peer: PeerKey,
    message: CatalogMessage,
    signal: AbortSignal
  ): AsyncGenerator<CatalogMessage> {
    const { self, links, answers } = this.#init
    if (message.type !== 'get-pages' && message.type !== 'get-page-list') return
    using _limit = this.#init.limitHeapGrowth?.()
    const isCache = peer === self
    let isFirst = true
    for await (const answer of isCache
      ? answers().answer(self, message, signal)
      : links.request(peer, { ...message, kept: true }, signal)) {
      // It tells the head again when it has more.
      if (isFirst && (answer.type === 'unknown' || (answer.type === 'end' && !('single' in message))))
        this.catalog.forgetTeller(peer, message.provider)
      isFirst = false
      yield answer
      await yieldToOthers(undefined, { signal })
    }
  }

  #onChanged(provider: PeerKey): void {
    this.#init.onChange(provider)
    if (this.#signal.aborted) return
    // A provider that is stopping waits for its receipt.
    if (this.catalog.hasAllOf(provider)) void this.#pushTo(provider)
    this.#pushing.within(PUSH_MS)
  }

  async #save(): Promise<void> {
    if (!this.#isUnsaved) return
    this.#isUnsaved = false
    await this.#init.heads.save(this.catalog.heads().map(({ envelope }) => envelope)).catch(error => {
      this.#isUnsaved = true
      if (!this.#signal.aborted) this.#saving.within(RETRY_MS)
      throw error
    })
  }

  #pushAll(): void {
    for (const peer of this.#unasked) {
      this.#unasked.delete(peer)
      this.#send(peer, { type: 'heads', heads: [], kept: true, wantsKept: true }).catch(error => {
        if (this.#init.links.neighbours().includes(peer)) this.#unasked.add(peer)
        this.#onPushFailed(error)
      })
    }
    for (const peer of this.#keepers.keys()) void this.#pushTo(peer)
  }

  /** Never rejects. */
  async #pushTo(peer: PeerKey): Promise<void> {
    const keeper = this.#keepers.get(peer)
    if (keeper === undefined || keeper.isBusy) return
    keeper.isBusy = true
    try {
      while (keeper.version !== this.catalog.version && this.#keepers.get(peer) === keeper) {
        const { version } = this.catalog
        const heads = this.catalog.notices(peer, keeper.version ?? 0)
        for (
          let i = 0;
          i < heads.length || (i === 0 && keeper.version === undefined);
          i += MAX_HEADS_PER_FRAME
        )
          await this.#send(peer, {
            type: 'heads',
            heads: heads.slice(i, i + MAX_HEADS_PER_FRAME),
            kept: true
          })
        keeper.version = version
      }
    } catch (error) {
      if (!this.#init.links.neighbours().includes(peer)) this.#keepers.delete(peer)
      this.#onPushFailed(error)
    } finally {
      keeper.isBusy = false
    }
  }

  async #send(peer: PeerKey, message: CatalogMessage): Promise<void> {
    using limit = timeLimit(this.#init.clock, PUSH_TIMEOUT_MS, this.#signal)
    limit.signal.throwIfAborted()
    await this.#init.links.push(peer, message, limit.signal)
  }

  #onPushFailed(error: unknown): void {
    this.#init.onError(error)
    if (!this.#signal.aborted) this.#pushing.within(RETRY_MS)
  }
}
