/**
 * The list of shares and reshares. Every change of it is saved and reported here.
 */

import { MultiMap } from '../../base/multi-map.ts'
import type { EntryKey } from '../../wire/entry.ts'
import type { Audience } from '../api/api.ts'
import type { HoldTerms } from '../holdings/holdings.ts'
import { KEEP_ALIVE } from '../timing/timers.ts'
import { EntryBatches } from './entries/entry-batches.ts'
import { removeInTurns } from './entries/remove-in-turns.ts'
import type { EntriesPorts } from './entries/share-entries.ts'
import type { Offer } from './offer.ts'
import type { RootPorts } from './scan/share-root.ts'
import { announcedName, shareName } from './share-name.ts'
import { type Grant, OPEN_NETWORK, type RootFacts, type SavedShare, type SharePorts } from './share-ports.ts'
import { isInside, pathInside } from './share-refusals.ts'

/** How often roots are looked at, ms: within it a drive that came back is noticed. */
const CHECK_MS = 10_000
/** How often everything is looked at, ms: what the watches missed. */
const RESCAN_MS = 5 * 60_000

type Kind = SavedShare['kind']
type Open<Opened = Offer> = (saved: SavedShare) => Opened

export class ShareList {
  readonly network: string
  readonly batches: EntryBatches
  readonly #ports: SharePorts
  readonly #saved = new Map<string, SavedShare>()
  /** Those that are offered in this run. */
  readonly #active = new Map<string, { offer: Offer; open: Open }>()
  /** By what peers call them: two may have one name, and the same file. */
  readonly #byName = new MultiMap<string, Offer>()
  /** Entries that they announced in an earlier run may no longer exist. */
  readonly #unsure = new Set<Offer>()
  /** A scan may still report changes of these. Saving them would bring them back. */
  readonly #removed = new WeakSet<SavedShare>()
  readonly #removals = new Set<Promise<boolean>>()
  readonly #terms = new WeakMap<SavedShare, HoldTerms>()
  #cancelTimer: (() => void) | undefined

  /** @param options.group - the id of this node's group */
  constructor(ports: SharePorts, options: { group?: string | undefined }) {
    this.#ports = ports
    this.network = options.group ?? OPEN_NETWORK
    this.batches = new EntryBatches({
      ...ports,
      isOffered: entry => this.#offers(entry),
      updated: share => ports.emit({ type: 'share:updated', share })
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
    for (const offer of this.all()) {
      this.#unsure.add(offer)
      offer.changed()
    }
    if (this.#saved.size > this.#active.size) this.#reconcile()
    Promise.all(this.all().map(offer => offer.idle()))
      .then(() => this.#reconcile())
      .catch(this.#onError)
  }

  async stop(): Promise<void> {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
    await Promise.all(this.all().map(offer => offer.close()))
    await Promise.allSettled(this.#removals)
    this.batches.flushAll()
  }

  /** Oldest first. */
  all(kind?: Kind): Offer[] {
    return [...this.#saved.values()].flatMap(
      saved => ((kind ?? saved.kind) === saved.kind && this.get(saved.id)) || []
    )
  }

  get(id: string): Offer | undefined {
    return this.#active.get(id)?.offer
  }

  /** Its audience is being changed. */
  isWithdrawn({ saved }: Offer): boolean {
    return this.#terms.get(saved)?.isOver === true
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
  lookAt(absolute: string): void {
    for (const offer of this.all())
      if (isInside(offer.real, absolute)) offer.changed([pathInside(offer.real, absolute)])
  }

  portsOf(saved: SavedShare): SharePorts & EntriesPorts & RootPorts & { isStarted(): boolean } {
    const { clock, allows } = this.#ports
    const { to } = saved
    const terms: HoldTerms = {
      audience: to === 'all' ? to : asker => !terms.isOver && allows(to, asker),
      isShare: true,
      onStale: path => this.lookAt(path)
    }
    this.#terms.set(saved, terms)
    return {
      ...this.#ports,
      batches: this.batches,
      terms,
      now: () => clock.now(),
      uptime: () => clock.timers.uptime(),
      isStarted: () => this.#cancelTimer !== undefined,
      onError: this.#onError,
      onSaved: () => void this.save([saved]).catch(this.#onError)
    }
  }

  /** It is listed at once. @throws NodeError `disk`, and the list is as before */
  async add<Opened extends Offer>(
    { real, kind }: RootFacts,
    terms: Omit<SavedShare, 'id' | 'path' | 'name'> & { id?: string },
    open: Open<Opened>,
    replaced: readonly SavedShare[] = []
  ): Promise<Opened> {
    const others = new Set(this.#saved.values()).difference(new Set(replaced))
    const name = shareName(real, kind, new Set(others.values().map(other => other.name)))
    const id = Buffer.from(this.#ports.random.bytes(4)).toString('hex')
    const offer = this.#track({ id, path: real, name, network: this.network, ...terms }, open)
    this.#ports.emit({ type: 'share:added', share: offer.view() })
    await this.save([offer.saved], replaced).catch(async error => {
      await this.#drop(offer.saved)
      throw error
    })
    for (const saved of replaced) await this.#drop(saved)
    return offer
  }

  /** @throws NodeError `disk`, and it is still listed */
  async remove(saved: SavedShare): Promise<void> {
    await this.save([], [saved])
    await this.#drop(saved)
  }

  /** Keeps an old copy of the list, or a damaged journal, from bringing an audience back. */
  async revoke(grant: Grant): Promise<void> {
    await this.#ports.store.setRevoked(grant, true).catch(this.#onError)
    await this.compact()
  }

  /** @throws NodeError `disk`, and the audience is unchanged */
  async setAudience(offer: Offer, to: Audience): Promise<void> {
    const { saved } = offer
    const before = saved.to
    // A withdrawal can take minutes, and a crash meanwhile must not restore the wider audience.
    const revoking = this.#ports.store.setRevoked({ id: saved.id, to: before }, true).catch(this.#onError)
    await Promise.all([revoking, this.#withdraw(offer)])
    try {
      saved.to = to
      await this.#ports.store.setRevoked(saved, false)
      await this.save([saved])
      await this.compact()
    } catch (error) {
      saved.to = before
      await this.#ports.store.setRevoked(saved, false).catch(this.#onError)
      throw error
    } finally {
      await this.#reopen(saved)
    }
  }

  /** @throws NodeError `disk`, and the path is unchanged */
  async move(offer: Offer, { real, kind }: RootFacts, given: string | undefined): Promise<void> {
    const { saved } = offer
    const before = { path: saved.path, name: saved.name, given: saved.given }
    await this.#withdraw(offer)
    try {
      const taken = new Set(this.#saved.values().flatMap(other => (other === saved ? [] : [other.name])))
      Object.assign(saved, { path: real, name: shareName(real, kind, taken), given })
      await this.save([saved])
      await this.compact()
    } catch (error) {
      Object.assign(saved, before)
      throw error
    } finally {
      await this.#reopen(saved)
    }
  }

  /** Offers a withdrawn share again, unless it was removed meanwhile. */
  async #reopen(saved: SavedShare): Promise<void> {
    const { open } = this.#active.get(saved.id) ?? {}
    if (open === undefined) return
    const next = this.#track(saved, open)
    this.#ports.emit({ type: 'share:updated', share: next.view() })
    await next.load()
    next.changed()
  }

  /** The user has changed its settings. @throws NodeError `disk` */
  async update(offer: Offer): Promise<void> {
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

  #track<Opened extends Offer>(saved: SavedShare, open: Open<Opened>): Opened {
    const offer = open(saved)
    this.#saved.set(saved.id, saved)
    this.#active.set(saved.id, { offer, open })
    this.#byName.add(announcedName(saved), offer)
    return offer
  }

  async #drop({ id, path }: SavedShare): Promise<void> {
    const offer = this.get(id)
    this.#saved.delete(id)
    this.#active.delete(id)
    if (offer === undefined) return
    await this.#withdraw(offer)
    offer.entries.fetched.forgetAll()
    offer.onRemoved()
    this.#ports.emit({ type: 'share:removed', id, path })
  }

  async #withdraw(offer: Offer): Promise<void> {
    this.#byName.delete(announcedName(offer.saved), offer)
    Object.assign(this.#terms.get(offer.saved) ?? {}, { isOver: true })
    await offer.close()
    const removal = removeInTurns(offer.entries, offer.entries.files(), () => this.#cancelTimer !== undefined)
    this.#removals.add(removal)
    // After a stop, the next start removes the rest from the catalog.
    if (await removal.finally(() => this.#removals.delete(removal))) offer.entries.removeAll()
    this.batches.drop(offer.saved.id)
    this.batches.flushAll()
    // It may not have found everything that it offered in an earlier run.
    if (this.#unsure.delete(offer)) this.#reconcile()
  }

  /** Whether an entry is offered to everyone. @param unsure - these may offer it, too */
  #offers({ path, cid }: EntryKey, unsure?: ReadonlySet<Offer>): boolean {
    const name = path.split('/', 1)[0] as string
    const inside = path.slice(name.length + 1)
    return this.#byName.some(
      name,
      offer => offer.saved.to === 'all' && (unsure?.has(offer) || offer.entries.has(inside, cid))
    )
  }

  /** Withdraws the entries of earlier runs that are known to be gone. */
  #reconcile(): void {
    if (this.#cancelTimer === undefined) return
    for (const offer of this.#unsure) if (offer.isKnown) this.#unsure.delete(offer)
    this.batches.flush()
    this.#ports.sink.reconcile?.(entry => !this.#offers(entry, this.#unsure))
    // The hashes of dormant shares are needed in a later run.
    if (this.#unsure.size === 0 && this.#saved.size === this.#active.size)
      this.batches.forgetLost(() => this.#cancelTimer === undefined).catch(this.#onError)
  }

  #check(): void {
    for (const offer of this.all()) offer.check(RESCAN_MS).catch(this.#onError)
    if (this.#unsure.values().some(offer => offer.isKnown)) this.#reconcile()
  }

  readonly #onError = (error: unknown): void => this.#ports.onError?.(error)
}
