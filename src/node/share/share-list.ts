/**
 * The list of shares and reshares. Every change of it is saved and reported here.
 */

import { parse } from 'node:path'
import type { PeerKey } from '../../base/ports.ts'
import type { Audience } from '../api/api.ts'
import type { HoldOptions } from '../holdings/holdings.ts'
import { collectionOf, entriesSection } from '../library/viewers.ts'
import { KEEP_ALIVE } from '../timing/timers.ts'
import type { ActiveShare } from './active-share.ts'
import type { EntriesPorts } from './entries/share-entries.ts'
import { isRootOf } from './privacy/restricted-roots.ts'
import type { RootPorts } from './scan/share-root.ts'
import { ShareCollection } from './share-collection.ts'
import { shareName } from './share-name.ts'
import {
  type AudienceGrant,
  OPEN_NETWORK,
  type RootMetadata,
  type SavedShare,
  type SharePorts
} from './share-ports.ts'
import { containsReal, isInside, pathInside } from './share-refusals.ts'
import { ShareUpdates } from './share-updates.ts'

/** How often roots are looked at, ms: within it a drive that came back is noticed. */
const CHECK_MS = 10_000
/** How often everything is looked at, ms: what the watches missed. */
const RESCAN_MS = 5 * 60_000
/** How often hashes that nothing needs are forgotten, ms. */
const PRUNE_MS = 6 * 60 * 60_000

type Kind = SavedShare['kind']
type Open<Opened = ActiveShare> = (saved: SavedShare) => Opened

export class ShareList {
  readonly network: string
  readonly news: ShareUpdates
  readonly #ports: SharePorts
  readonly #saved = new Map<string, SavedShare>()
  /** Those that are offered in this run. */
  readonly #active = new Map<string, { offer: ActiveShare; open: Open; shelf: Disposable }>()
  /** A scan may still report changes of these. Saving them would bring them back. */
  readonly #removed = new WeakSet<SavedShare>()
  /** While an audience is being replaced: the other one. Only those who are in both have access. */
  readonly #otherAudiences = new WeakMap<SavedShare, Audience>()
  readonly #terms = new WeakMap<SavedShare, HoldOptions>()
  #prunedAt = Infinity
  #cancelTimer: (() => void) | undefined

  /** @param options.group - the id of this node's group */
  constructor(ports: SharePorts, options: { group?: string | undefined }) {
    this.#ports = ports
    this.network = options.group ?? OPEN_NETWORK
    this.news = new ShareUpdates(ports.clock, share => ports.emit({ type: 'share:updated', share }))
    ports.index.onLost(() => {
      for (const offer of this.all()) offer.startOver()
    })
  }

  /** @param owners - each migrates and activates the items of its kind @throws NodeError `disk` */
  async load(owners: ReadonlyArray<{ load(): Promise<void> | void }>): Promise<void> {
    const all = await this.#ports.store.load()
    const before = JSON.stringify(all)
    for (const saved of all) {
      saved.network ??= this.network
      this.#saved.set(saved.id, saved)
    }
    for (const owner of owners) await owner.load()
    if (JSON.stringify(all) !== before) this.save(all).catch(this.#onError)
  }

  /** Except those of another network, and those that an old list has brought back. */
  activate(kind: Kind, open: Open): void {
    for (const saved of this.dormant(kind))
      if (saved.network === this.network && !this.#ports.store.isRevoked(saved)) this.#track(saved, open)
  }

  /** Nothing is scanned or served before this. */
  async start(): Promise<void> {
    for (const offer of this.all()) await offer.load()
    if (this.all().some(({ saved }) => saved.to === 'lan')) await this.#ports.useLan()
    this.#cancelTimer = this.#ports.clock.timers.every(CHECK_MS, () => this.#check(), KEEP_ALIVE)
    for (const offer of this.all()) offer.changed()
    this.#tidyUp().catch(this.#onError)
  }

  async stop(): Promise<void> {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
    await Promise.all(this.all().map(offer => offer.close()))
    this.news.flush()
  }

  /** Oldest first. */
  all(kind?: Kind): ActiveShare[] {
    const offers: ActiveShare[] = []
    for (const saved of this.#saved.values()) {
      const offer = (kind ?? saved.kind) === saved.kind ? this.get(saved.id) : undefined
      if (offer !== undefined) offers.push(offer)
    }
    return offers
  }

  /** Those at or above a real path, oldest first. */
  around(real: string): ActiveShare[] {
    return this.all().filter(offer => containsReal(offer.real, real))
  }

  get(id: string): ActiveShare | undefined {
    return this.#active.get(id)?.offer
  }

  /** Also dormant ones. */
  listed(): Iterable<SavedShare> {
    return this.#saved.values()
  }

  /** Not offered in this run. */
  dormant(kind: Kind): SavedShare[] {
    return [...this.#saved.values()].filter(saved => saved.kind === kind && !this.#active.has(saved.id))
  }

  /** Also a dormant one. */
  hasId(id: string, kind?: Kind): boolean {
    return kind === undefined ? this.#saved.has(id) : this.#saved.get(id)?.kind === kind
  }

  /** A file may have changed without an event, as when it is written through another hard link. */
  lookAt(absolute: string, cause?: 'content'): void {
    for (const offer of this.all().filter(({ real }) => isInside(real, absolute))) {
      const inside = pathInside(offer.real, absolute)
      if (cause === undefined) offer.changed([inside])
      else offer.distrust(inside)
    }
  }

  portsOf(
    saved: SavedShare
  ): SharePorts & EntriesPorts & RootPorts & { news: ShareUpdates; isStarted(): boolean } {
    const { clock, allows } = this.#ports
    const audiences = (): Audience[] => [saved.to, this.#otherAudiences.get(saved) ?? saved.to]
    const isAllowed = (asker: PeerKey): boolean => audiences().every(to => allows(to, asker))
    const terms: HoldOptions = {
      get audience() {
        return audiences().every(to => to === 'all') ? 'all' : isAllowed
      },
      isShare: true,
      onStale: (path, cause) => this.lookAt(path, cause)
    }
    this.#terms.set(saved, terms)
    return {
      ...this.#ports,
      news: this.news,
      terms,
      now: () => clock.now(),
      uptime: () => clock.timers.uptime(),
      isStarted: () => this.#cancelTimer !== undefined,
      onError: this.#onError,
      onSaved: () => void this.save([saved]).catch(this.#onError)
    }
  }

  /** It is listed at once. @throws NodeError `disk`, and the list is as before */
  async add<Opened extends ActiveShare>(
    { real, kind }: RootMetadata,
    terms: Omit<SavedShare, 'id' | 'path' | 'name'> & { id?: string },
    open: Open<Opened>,
    replaced: readonly SavedShare[] = []
  ): Promise<Opened> {
    const named = (terms.isTree && terms.called) || real
    const name = shareName(named, kind, this.#namesLike(named, replaced))
    const id = this.#randomId()
    const offer = this.#track({ id, path: real, name, network: this.network, ...terms }, open)
    this.#ports.emit({ type: 'share:added', share: offer.view() })
    await this.save([offer.saved], replaced).catch(async error => {
      await this.#drop(offer.saved)
      throw error
    })
    for (const saved of replaced) await this.#drop(saved)
    if (terms.id !== undefined) await this.#ports.store.setRevoked(offer.saved, false).catch(this.#onError)
    return offer
  }

  /** @throws NodeError `disk`, and it is still listed */
  async remove(saved: SavedShare): Promise<void> {
    await this.save([], [saved])
    await this.#drop(saved)
  }

  /** Keeps an old copy of the list, or a damaged journal, from bringing an audience back. */
  async revoke(grant: AudienceGrant): Promise<void> {
    await this.#ports.store.setRevoked(grant, true).catch(this.#onError)
    await this.compact()
  }

  /** @throws NodeError `disk`, and the audience is unchanged */
  async setAudience(offer: ActiveShare, to: Audience): Promise<void> {
    const { saved } = offer
    const { store, library } = this.#ports
    const before = saved.to
    this.#otherAudiences.set(saved, to)
    library.refresh()
    try {
      // A crash before the list is saved must not restore the wider audience.
      await store.setRevoked({ id: saved.id, to: before }, true).catch(this.#onError)
      await store.setRevoked({ id: saved.id, to }, false)
      saved.to = to
      this.#otherAudiences.set(saved, before)
      await this.save([saved])
      await this.compact()
    } catch (error) {
      saved.to = before
      await store.setRevoked(saved, false).catch(this.#onError)
      throw error
    } finally {
      this.#otherAudiences.delete(saved)
      library.refresh()
      this.#ports.emit({ type: 'share:updated', share: offer.view() })
    }
  }

  /** @throws NodeError `disk`, and the path is unchanged */
  async move(offer: ActiveShare, root: RootMetadata, given: string | undefined): Promise<void> {
    const { real, kind } = root
    const { saved } = offer
    const before = { path: saved.path, name: saved.name, given: saved.given, historyKey: saved.historyKey }
    const isSame = real === saved.path || isRootOf(saved, root)
    await this.#withdraw(offer)
    try {
      saved.historyKey = isSame ? (saved.historyKey ?? saved.path) : this.#randomId()
      Object.assign(saved, { path: real, name: shareName(real, kind, this.#namesLike(real, [saved])), given })
      await this.save([saved])
      await this.compact()
    } catch (error) {
      Object.assign(saved, before)
      throw error
    } finally {
      await this.#reopen(saved)
    }
  }

  #randomId(): string {
    return Buffer.from(this.#ports.random.bytes(4)).toString('hex')
  }

  /** The names of other shares that a share at a path could get. */
  #namesLike(real: string, except: readonly SavedShare[]): Set<string> {
    const stem = parse(real).name.normalize()
    const names = new Set<string>()
    for (const saved of this.#saved.values())
      if (saved.name.startsWith(stem) && !except.includes(saved)) names.add(saved.name)
    return names
  }

  /** Offers a withdrawn share again, unless it was removed meanwhile. */
  async #reopen(saved: SavedShare): Promise<void> {
    const { open } = this.#active.get(saved.id) ?? {}
    if (open === undefined) return
    const next = this.#track(saved, open)
    await next.load()
    this.#ports.emit({ type: 'share:updated', share: next.view() })
    next.changed()
  }

  /** The user has changed its settings. @throws NodeError `disk` */
  async update(offer: ActiveShare): Promise<void> {
    await this.save([offer.saved])
    await this.compact()
    this.#ports.emit({ type: 'share:updated', share: offer.view() })
  }

  /** Applies both lists or neither. @throws NodeError `disk` */
  async save(changed: readonly SavedShare[], removed: readonly SavedShare[] = []): Promise<void> {
    for (const share of removed) this.#removed.add(share)
    try {
      await this.#ports.store.update(
        changed.filter(share => !this.#removed.has(share)),
        removed.map(({ id }) => id)
      )
    } catch (error) {
      for (const share of removed) this.#removed.delete(share)
      throw error
    }
  }

  async compact(): Promise<void> {
    await this.#ports.store.compact().catch(this.#onError)
  }

  #track<Opened extends ActiveShare>(saved: SavedShare, open: Open<Opened>): Opened {
    const offer = open(saved)
    this.#saved.set(saved.id, saved)
    const shelf = this.#ports.library.add(new ShareCollection(offer, this.#terms.get(saved) as HoldOptions))
    this.#active.set(saved.id, { offer, open, shelf })
    return offer
  }

  async #drop({ id, path }: SavedShare): Promise<void> {
    const offer = this.get(id)
    const withdrawn = offer && this.#withdraw(offer)
    this.#saved.delete(id)
    this.#active.delete(id)
    await withdrawn
    offer?.entries.fetched.forgetAll()
    offer?.onRemoved()
    // Its turn comes before that of any later write, so there is no need to wait for it.
    for (const section of [id, entriesSection(id)]) this.#ports.index.drop(section).catch(this.#onError)
    if (offer !== undefined) this.#ports.emit({ type: 'share:removed', id, path })
  }

  /** Nothing of it is served from the call on. */
  async #withdraw(offer: ActiveShare): Promise<void> {
    Object.assign(this.#terms.get(offer.saved) ?? {}, { isOver: true })
    this.#active.get(offer.saved.id)?.shelf[Symbol.dispose]()
    await offer.close()
    offer.entries.fetched.release()
    this.news.drop(offer.saved.id)
  }

  /** Deletes the rows of shares that are no longer listed, as after leaving a group. */
  async #tidyUp(): Promise<void> {
    const { index, library, onScanned } = this.#ports
    for (const { id } of index.sections()) {
      const [share] = collectionOf(id)
      if (!this.#saved.has(share) && !library.has(share)) await index.drop(id)
    }
    await Promise.all(this.all().map(offer => offer.idle()))
    if (this.#cancelTimer === undefined) return
    onScanned?.()
    await this.#prune()
  }

  /** A share that is missing, dormant or being scanned will need its hashes later. */
  async #prune(): Promise<void> {
    const { index, holdings, clock } = this.#ports
    this.#prunedAt = clock.timers.uptime()
    const waiting = [...this.#saved.values()].filter(({ id }) => !this.get(id)?.isKnown)
    await index.prune(
      absolute => holdings.hasPath(absolute) || waiting.some(({ path }) => containsReal(path, absolute))
    )
  }

  #check(): void {
    for (const offer of this.all()) offer.check(RESCAN_MS).catch(this.#onError)
    // Joining or leaving a group folder changes which downloads are unlisted.
    this.#ports.library.refresh()
    if (this.#ports.clock.timers.uptime() - this.#prunedAt >= PRUNE_MS) this.#prune().catch(this.#onError)
  }

  readonly #onError = (error: unknown): void => this.#ports.onError?.(error)
}
