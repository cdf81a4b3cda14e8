/**
 * The only way from the store of tags to a peer. The store may be out of date, so the current share decides about each track.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import {
  type FoundOffers,
  matches,
  type ParsedQuery,
  type SearchRange,
  type TagSearch
} from '../../../catalog/index.ts'
import type { Entry, EntryKey } from '../../../wire/entry.ts'
import { type TaggedEntry, withTags } from '../../../wire/tags.ts'
import { DelayedTask } from '../../timing/delayed-task.ts'
import type { ShareList } from '../share-list.ts'
import { announcedName } from '../share-name.ts'
import type { SharePorts } from '../share-ports.ts'
import { ShareSync } from '../share-sync.ts'
import type { TagStore, Track } from './ports.ts'

/** From a change of the shares until the tracks that are gone are deleted, ms. Until then, a renamed file finds its tags. */
const SWEEP_MS = 30 * 60_000

export interface SharedTagsPorts extends Pick<SharePorts, 'allows'> {
  self: PeerKey
  store: TagStore
  clock: Clock
  isBlocked(cid: string): boolean
  onError(error: unknown): void
}

export class SharedTags {
  readonly #list: ShareList
  readonly #ports: SharedTagsPorts
  readonly #sweeping: DelayedTask
  #isRunning = false

  constructor(list: ShareList, ports: SharedTagsPorts) {
    this.#list = list
    this.#ports = ports
    this.#sweeping = new DelayedTask(ports.clock, () => this.#sweep(), ports.onError)
  }

  start(): void {
    this.#isRunning = true
    this.onSharesChanged()
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    await this.#sweeping.cancel()
  }

  onSharesChanged(): void {
    if (this.#isRunning) this.#sweeping.within(SWEEP_MS)
  }

  onStoreLost(): void {
    for (const share of this.#shares()) share.tags.startOver()
  }

  /** Ids of the public shares that have tags. */
  taggedShares(): string[] {
    return this.#shares().flatMap(({ saved }) => (saved.to === 'all' ? saved.id : []))
  }

  publicTags(): TagSearch | undefined {
    return this.#searchOf(this.#shares().filter(({ saved }) => saved.to === 'all'))
  }

  /** Of the restricted shares that a peer may fetch now. */
  restrictedTags(peer: PeerKey): TagSearch | undefined {
    return this.#searchOf(
      this.#shares().filter(({ saved }) => saved.to !== 'all' && this.#ports.allows(saved.to, peer))
    )
  }

  #shares(): ShareSync[] {
    return this.#list
      .all('share')
      .flatMap(offer => (offer instanceof ShareSync && offer.saved.tags ? offer : []))
  }

  #searchOf(shares: readonly ShareSync[]): TagSearch | undefined {
    if (shares.length === 0) return undefined
    return {
      tagged: entry => this.#tagged(shares, entry),
      search: (query, range) => this.#search(shares, query, range)
    }
  }

  #tagged(shares: readonly ShareSync[], entry: Entry): TaggedEntry {
    if (!shares.some(share => taggedEntryIn(share, entry))) return entry
    try {
      return withTags(entry, this.#ports.store.tagsOf(entry.cid))
    } catch (error) {
      this.#ports.onError(error)
      return entry
    }
  }

  #search(shares: readonly ShareSync[], query: ParsedQuery, { limit, cursor }: SearchRange): FoundOffers {
    const { self, store, isBlocked, onError } = this.#ports
    const byId = new Map(shares.map(share => [share.saved.id, share]))
    const offers: FoundOffers['offers'] = []
    const take = (track: Track): boolean => {
      const plain = taggedEntryIn(byId.get(track.share) as ShareSync, track)
      if (plain === undefined || isBlocked(plain.cid) || matches(query, plain)) return true
      const entry = withTags(plain, track.tags)
      if (!matches(query, entry)) return true
      if (offers.length === limit) return false
      offers.push({ provider: self, entry })
      return true
    }
    try {
      return { offers, cursor: store.search(query, [...byId.keys()], cursor, take) }
    } catch (error) {
      onError(error)
      return { offers: [], isFailed: true }
    }
  }

  async #sweep(): Promise<void> {
    const isGone = (track: Track): boolean => {
      const share = this.#list.get(track.share)
      if (!(share instanceof ShareSync)) return !this.#list.hasId(track.share)
      return share.isKnown && taggedEntryIn(share, track) === undefined
    }
    for (const _ of this.#ports.store.sweep(isGone)) {
      await yieldToOthers()
      if (!this.#isRunning) return
    }
  }
}

/** The entry, if the share has it now and shares its tags. */
function taggedEntryIn(share: ShareSync, { path, cid }: EntryKey): Entry | undefined {
  const entry = share.fileEntry(path.slice(announcedName(share.saved).length + 1))
  return share.saved.tags && entry?.cid === cid && entry.path === path ? entry : undefined
}
