/**
 * The list of shares and reshares. This module saves and reports every change to the list.
 */

import { parse, resolve } from 'node:path'
import type { PeerKey } from '../../../base/ports.ts'
import type { Audience } from '../../api/api.ts'
import { collectionOf, entriesSection } from '../../network/library/viewers.ts'
import type { LocalContentOptions } from '../../network/local-content/local-content-registry.ts'
import { PathIndex } from '../../path-index.ts'
import { containsRealPath, pathInside } from '../../paths.ts'
import { KEEP_ALIVE } from '../../timing/timers.ts'
import type { ActiveShare } from './active-share.ts'
import type { EntriesPorts } from './entries/share-entries.ts'
import { isRootOf } from './privacy/restricted-roots.ts'
import type { RootPorts } from './scan/share-root.ts'
import { ShareCollection } from './share-collection.ts'
import { namingPath, shareName } from './share-name.ts'
import {
  type AudienceGrant,
  OPEN_NETWORK,
  type RootMetadata,
  type SavedShare,
  type SharePorts
} from './share-ports.ts'
import { ShareUpdates } from './share-updates.ts'

/** The interval between checks of the share roots, which detect a remounted drive, in ms. */
const ROOT_CHECK_MS = 10_000
/** The interval between full rescans, which find the changes that the watchers missed, in ms. */
const RESCAN_MS = 5 * 60_000
/** The interval at which unused hashes are pruned, in ms. Like their retention, it includes sleep. */
const PRUNE_MS = 6 * 60 * 60_000

type Kind = SavedShare['kind']
type Open<Opened = ActiveShare> = (saved: SavedShare) => Opened

export class ShareList {
  readonly network: string
  readonly updates: ShareUpdates
  readonly #ports: SharePorts
  readonly #saved = new Map<string, SavedShare>()
  /** The shares that are currently served, by id. */
  readonly #active = new Map<string, { share: ActiveShare; open: Open; collection: Disposable }>()
  /** The ids of the active shares, by the real path of their root. */
  readonly #roots = new PathIndex<string>()
  /**
   * Removed shares. A scan may still report changes to them, and saving those changes would restore the
   * shares.
   */
  readonly #removed = new WeakSet<SavedShare>()
  /**
   * The additional audience that applies while a share's audience is being replaced. Only peers in both the
   * old and the new audience have access.
   */
  readonly #otherAudiences = new WeakMap<SavedShare, Pick<SavedShare, 'to' | 'placeIds'>>()
  readonly #holdOptions = new WeakMap<SavedShare, LocalContentOptions>()
  /** Where each share was offered when that was last reported. */
  readonly #offered = new WeakMap<SavedShare, string>()
  /** The results of `all`, until a share is added or removed. */
  readonly #lists = new Map<Kind | undefined, ActiveShare[]>()
  #isCompactionDue = false
  #prunedAt = Infinity
  #cancelTimer: (() => void) | undefined

  /** @param options.group - the id of this node's group */
  constructor(ports: SharePorts, options: { group?: string | undefined }) {
    this.#ports = ports
    this.network = options.group ?? OPEN_NETWORK
    this.updates = new ShareUpdates(ports.clock, share => ports.emit({ type: 'share:updated', share }))
    ports.index.onDatabaseReset(() => {
      for (const share of this.all()) share.rebuildRows()
    })

    ports.places.shares = () =>
      this.all().flatMap(({ saved }) =>
        Array.isArray(saved.to) ? [] : { to: saved.to, kind: saved.kind, placeIds: ports.places.of(saved) }
      )
    ports.places.onChange(() => this.#onPlacesChanged())
    ports.places.onTrusted(id => this.offer(this.all(), [id]))
  }

  /** @param owners - each owner activates the shares of its kind @throws NodeError `disk` */
  async load(owners: ReadonlyArray<{ load(): Promise<void> | void }>): Promise<void> {
    for (const saved of await this.#ports.store.load()) this.#saved.set(saved.id, saved)
    for (const owner of owners) await owner.load()
  }

  /**
   * Activates the saved shares of a kind, except shares of another network, and revoked shares that
   * reappeared when an old share list was restored.
   */
  activate(kind: Kind, open: Open): void {
    for (const saved of this.inactiveShares(kind))
      if (saved.network === this.network && !this.#ports.store.isRevoked(saved)) this.#track(saved, open)
  }

  /** Loads the active shares and starts their scans. Nothing is scanned or served before this call. */
  async start(): Promise<void> {
    for (const share of this.all()) await share.load()
    this.#cancelTimer = this.#ports.clock.timers.every(ROOT_CHECK_MS, () => this.#check(), KEEP_ALIVE)
    for (const share of this.all()) share.onFilesChanged()
    this.#deleteOrphanedRows().catch(this.#ports.onError)
  }

  async stop(): Promise<void> {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
    await Promise.all(this.all().map(share => share.close()))
    this.updates.flush()
  }

  /** Returns the active shares, oldest first. */
  all(kind?: Kind): ActiveShare[] {
    const list = (): ActiveShare[] => {
      const shares: ActiveShare[] = []
      for (const saved of this.#saved.values()) {
        const share = (kind ?? saved.kind) === saved.kind ? this.get(saved.id) : undefined
        if (share !== undefined) shares.push(share)
      }
      return shares
    }
    return this.#lists.getOrInsertComputed(kind, list).slice()
  }

  /** Returns the active shares whose root is at or above a real path, oldest first. */
  sharesContaining(real: string): ActiveShare[] {
    return this.#roots.containing(real).flatMap(id => this.get(id) ?? [])
  }

  /** Returns the active shares whose root is at, above or below a real path, oldest first. */
  sharesOverlapping(real: string): ActiveShare[] {
    return this.#roots.overlapping(real).flatMap(id => this.get(id) ?? [])
  }

  get(id: string): ActiveShare | undefined {
    return this.#active.get(id)?.share
  }

  /** Returns all saved shares, including those that are not served. */
  savedShares(): Iterable<SavedShare> {
    return this.#saved.values()
  }

  /** Returns the saved shares that are not currently served. */
  inactiveShares(kind: Kind): SavedShare[] {
    if (this.#saved.size === this.#active.size) return []
    return [...this.#saved.values()].filter(saved => saved.kind === kind && !this.#active.has(saved.id))
  }

  /** Whether any saved share, served or not, has this id. */
  hasId(id: string, kind?: Kind): boolean {
    return kind === undefined ? this.#saved.has(id) : this.#saved.get(id)?.kind === kind
  }

  /**
   * Rechecks a file that may have changed without a watcher event, e.g. because it was written through
   * another hard link.
   */
  recheck(absolute: string, cause?: 'content'): void {
    for (const share of this.sharesContaining(resolve(absolute))) {
      const inside = pathInside(share.real, absolute)
      if (cause === undefined) share.onFilesChanged([inside], true)
      else share.onDigestMismatch(inside)
    }
  }

  portsOf(
    saved: SavedShare
  ): SharePorts & EntriesPorts & RootPorts & { updates: ShareUpdates; isStarted(): boolean } {
    const { clock, allows, places, resharePolicy } = this.#ports
    const current = (): Audience =>
      saved.kind === 'download' && resharePolicy.rules.isDamaged ? [] : saved.to
    const other = (): Pick<SavedShare, 'to' | 'placeIds'> => this.#otherAudiences.get(saved) ?? saved
    const isAllowed = (requester: PeerKey): boolean =>
      allows({ to: current(), placeIds: places.of(saved) }, requester) &&
      allows({ to: other().to, placeIds: places.of(other()) }, requester)
    const holdOptions: LocalContentOptions = {
      get audience() {
        return current() === 'all' && other().to === 'all' ? 'all' : isAllowed
      },
      get awayAudience() {
        return places.isHere(places.of(saved)) ? undefined : isAllowed
      },
      isShare: true,
      onStale: (path, cause) => this.recheck(path, cause)
    }
    this.#holdOptions.set(saved, holdOptions)
    return {
      ...this.#ports,
      updates: this.updates,
      holdOptions,
      now: () => clock.now(),
      uptime: () => clock.timers.uptime(),
      isStarted: () => this.#cancelTimer !== undefined,
      onRootFound: () => this.#indexRoot(saved.id),
      onSavedShareChanged: () => void this.save([saved]).catch(this.#ports.onError)
    }
  }

  /** Whether a share is offered to everyone in this node's place. */
  isAnnounced(saved: SavedShare): boolean {
    const { places } = this.#ports
    return saved.to === 'all' && places.isHere(places.of(saved))
  }

  /** Adds places to shares. @throws NodeError `disk`, leaving the places unchanged */
  async offer(shares: readonly ActiveShare[], added: readonly string[]): Promise<void> {
    const { places } = this.#ports
    const lacksOne = (saved: SavedShare): boolean => added.some(id => !places.of(saved).includes(id))
    const changed = shares.flatMap(({ saved }) => (!Array.isArray(saved.to) && lacksOne(saved) ? saved : []))
    if (changed.length === 0) return

    const before = changed.map(({ placeIds }) => placeIds)
    for (const saved of changed) saved.placeIds = places.with(saved, added)
    try {
      await this.save(changed)
    } catch (error) {
      for (const [i, saved] of changed.entries()) saved.placeIds = before[i]
      throw error
    } finally {
      this.#onPlacesChanged()
    }
  }

  /** Offers these shares to nobody until the next call. Their followers wait, as for a share that is away. */
  pause(ids: readonly string[]): void {
    const { paused } = this.#ports.places
    paused.clear()
    for (const { saved } of this.all()) if (ids.includes(saved.id)) paused.add(saved)
    this.#onPlacesChanged()
  }

  resume(saved: SavedShare): void {
    if (this.#ports.places.paused.delete(saved)) this.#onPlacesChanged()
  }

  #offeredStateOf(saved: SavedShare): string {
    return `${this.#ports.places.offeredOf(saved)} ${this.isAnnounced(saved)}`
  }

  #onPlacesChanged(): void {
    this.#ports.library.refresh()

    for (const share of this.all()) {
      const state = this.#offeredStateOf(share.saved)
      if (state === this.#offered.get(share.saved)) continue

      this.#offered.set(share.saved, state)
      this.#ports.emit({ type: 'share:updated', share: share.view() })
    }
  }

  /**
   * Adds a share, which is listed immediately, before it is saved.
   * @throws NodeError `disk`, leaving the list unchanged
   */
  async add<Opened extends ActiveShare>(
    { real, kind }: RootMetadata,
    settings: Omit<SavedShare, 'id' | 'path' | 'name' | 'network'> & { id?: string },
    open: Open<Opened>,
    replaced: readonly SavedShare[] = []
  ): Promise<Opened> {
    const named = (settings.isTree && settings.called) || namingPath({ ...settings, path: real })
    const name = shareName(named, kind, this.#namesLike(named, replaced))
    const id = this.#randomId()
    const share = this.#track({ id, path: real, name, network: this.network, ...settings }, open)
    share.saved.nicknames = this.#nicknamesOf(share.saved)
    this.#ports.emit({ type: 'share:added', share: share.view() })
    await this.save([share.saved], replaced).catch(async error => {
      await this.#drop(share.saved)
      throw error
    })
    for (const saved of replaced) await this.#drop(saved)
    if (settings.id !== undefined)
      await this.#ports.store.setRevoked(share.saved, false).catch(this.#ports.onError)
    return share
  }

  /** @throws NodeError `disk`, leaving the share listed */
  async remove(...shares: SavedShare[]): Promise<void> {
    await this.save([], shares)
    for (const saved of shares) await this.#drop(saved)
  }

  /**
   * Removes a reshare. Unlike after `unshare`, its downloads are reshared when they are next updated.
   * @throws NodeError `disk`
   */
  async retire(saved: SavedShare): Promise<void> {
    const { downloadedFiles } = this.#ports
    for (const { id } of downloadedFiles.copies({ share: saved.id }))
      downloadedFiles.write(id, { copy: { share: undefined } })
    await this.remove(saved)
  }

  /** Serves the reshares again after their rules were damaged. @throws NodeError `disk` */
  async resumeResharing(): Promise<void> {
    await this.#ports.resharePolicy.rules.confirm()
    this.#ports.library.refresh()
    for (const share of this.all('download')) this.#ports.emit({ type: 'share:updated', share: share.view() })
  }

  /**
   * Records that an audience is revoked, so that an old copy of the share list or a damaged journal cannot
   * restore it.
   */
  async revoke(...grants: AudienceGrant[]): Promise<void> {
    let isRecorded = true
    for (const grant of grants)
      await this.#ports.store.setRevoked(grant, true).catch(error => {
        isRecorded = false
        this.#ports.onError(error)
      })

    // Once the records protect them, a series of removals can share one rewrite of the list.
    if (isRecorded) this.#isCompactionDue = true
    else await this.compact()
  }

  /** @param placeIds - replaces the places @throws NodeError `disk`, leaving the audience unchanged */
  async setAudience(share: ActiveShare, to: Audience, placeIds = share.saved.placeIds): Promise<void> {
    const { saved } = share
    const { store, library } = this.#ports
    const { to: before, nicknames, placeIds: placesBefore } = saved
    this.#otherAudiences.set(saved, { to, placeIds })
    library.refresh(saved.id)
    try {
      // A crash before the list is saved must not restore the wider audience.
      await store.setRevoked({ id: saved.id, to: before }, true).catch(this.#ports.onError)
      await store.setRevoked({ id: saved.id, to }, false)
      Object.assign(saved, { to, placeIds })
      saved.nicknames = this.#nicknamesOf(saved)
      this.#otherAudiences.set(saved, { to: before, placeIds: placesBefore })
      await this.save([saved])
      await this.compact()
    } catch (error) {
      Object.assign(saved, { to: before, nicknames, placeIds: placesBefore })
      await store.setRevoked(saved, false).catch(this.#ports.onError)
      throw error
    } finally {
      this.#otherAudiences.delete(saved)
      this.#offered.set(saved, this.#offeredStateOf(saved))
      library.refresh(saved.id)
      this.#ports.emit({ type: 'share:updated', share: share.view() })
    }
  }

  /** Saves a peer's current nickname with the shares that name it, so that it is known while the peer is offline. */
  rememberNickname(peer: PeerKey): void {
    const nickname = this.#ports.nicknameOf(peer)
    if (!nickname) return

    for (const share of this.all()) {
      const { saved } = share
      if (!Array.isArray(saved.to) || !saved.to.includes(peer) || saved.nicknames?.[peer] === nickname)
        continue

      saved.nicknames = this.#nicknamesOf(saved)
      this.update(share).catch(this.#ports.onError)
    }
  }

  #nicknamesOf({ to, nicknames }: SavedShare): SavedShare['nicknames'] {
    if (!Array.isArray(to)) return undefined

    const known = to.flatMap(peer => {
      const nickname = this.#ports.nicknameOf(peer) || nicknames?.[peer]
      return nickname ? [[peer, nickname] as const] : []
    })
    return known.length > 0 ? Object.fromEntries(known) : undefined
  }

  /** @throws NodeError `disk`, leaving the path unchanged */
  async move(share: ActiveShare, root: RootMetadata, given: string | undefined): Promise<void> {
    const { real, kind } = root
    const { saved } = share
    const before = { path: saved.path, name: saved.name, given: saved.given, historyKey: saved.historyKey }
    const isSame = real === saved.path || isRootOf(saved, root)
    await this.#withdraw(share)
    try {
      saved.historyKey = isSame ? (saved.historyKey ?? saved.path) : this.#randomId()
      const named = namingPath({ ...saved, path: real, given })
      Object.assign(saved, {
        path: real,
        name: shareName(named, kind, this.#namesLike(named, [saved])),
        given
      })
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

  /** Returns the names of other shares that could collide with the name of a share at `real`. */
  #namesLike(real: string, except: readonly SavedShare[]): Set<string> {
    const stem = parse(real).name.normalize()
    const names = new Set<string>()
    for (const saved of this.#saved.values())
      if (saved.name.startsWith(stem) && !except.includes(saved)) names.add(saved.name)
    return names
  }

  /** Serves a withdrawn share again, unless it was removed meanwhile. */
  async #reopen(saved: SavedShare): Promise<void> {
    const { open } = this.#active.get(saved.id) ?? {}
    if (open === undefined) return
    const next = this.#track(saved, open)
    await next.load()
    this.#ports.emit({ type: 'share:updated', share: next.view() })
    next.onFilesChanged()
  }

  /** Saves and reports a share whose settings the user has changed. @throws NodeError `disk` */
  async update(share: ActiveShare): Promise<void> {
    await this.save([share.saved])
    await this.compact()
    this.#ports.emit({ type: 'share:updated', share: share.view() })
  }

  /** Saves the changes and the removals atomically. @throws NodeError `disk` */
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
    this.#isCompactionDue = false
    await this.#ports.store.compact().catch(this.#ports.onError)
  }

  #track<Opened extends ActiveShare>(saved: SavedShare, open: Open<Opened>): Opened {
    const share = open(saved)
    this.#saved.set(saved.id, saved)
    this.#offered.set(saved, this.#offeredStateOf(saved))
    const collection = this.#ports.library.add(
      new ShareCollection(share, this.#holdOptions.get(saved) as LocalContentOptions)
    )
    this.#active.set(saved.id, { share, open, collection })
    this.#indexRoot(saved.id)
    this.#lists.clear()
    return share
  }

  #indexRoot(id: string): void {
    const share = this.get(id)
    if (share !== undefined) this.#roots.set(id, share.real)
  }

  async #drop({ id, path }: SavedShare): Promise<void> {
    const share = this.get(id)
    const withdrawn = share && this.#withdraw(share)
    this.#saved.delete(id)
    this.#active.delete(id)
    this.#roots.delete(id)
    this.#lists.clear()
    await withdrawn
    share?.entries.fetched.forgetAll()
    // The rows are dropped within a tick, ahead of any write of a later share, so there is no need to wait.
    for (const section of [id, entriesSection(id)]) this.#ports.index.drop(section).catch(this.#ports.onError)
    await share?.onRemoved?.()
    if (share !== undefined) this.#ports.emit({ type: 'share:removed', id, path })
  }

  /** Closes a share. None of its content is served from the moment of the call. */
  async #withdraw(share: ActiveShare): Promise<void> {
    Object.assign(this.#holdOptions.get(share.saved) ?? {}, { isOver: true })
    this.#active.get(share.saved.id)?.collection[Symbol.dispose]()
    await share.close()
    share.entries.fetched.release()
    this.updates.drop(share.saved.id)
  }

  /** Deletes the index rows of shares that are no longer listed, as after leaving a group. */
  async #deleteOrphanedRows(): Promise<void> {
    const { index, library, onScanned } = this.#ports
    for (const { id } of index.sections()) {
      const [share] = collectionOf(id)
      if (!this.#saved.has(share) && !library.has(share)) await index.drop(id)
    }
    await Promise.all(this.all().map(share => share.whenIdle()))
    if (this.#cancelTimer === undefined) return
    onScanned()
    await this.#pruneHashes()
  }

  /**
   * Prunes unused hashes once the running scans have ended. The hashes of a share that is missing, inactive or
   * being scanned again are retained, because it will need them.
   */
  async #pruneHashes(): Promise<void> {
    const { index, localContent, clock } = this.#ports
    this.#prunedAt = clock.now()
    await Promise.all(this.all().map(share => share.whenIdle()))
    if (this.#cancelTimer === undefined) return

    const waiting = [...this.#saved.values()].filter(({ id }) => !this.get(id)?.isFullyIndexed)
    await index.prune(
      absolute =>
        localContent.hasPath(absolute) || waiting.some(({ path }) => containsRealPath(path, absolute))
    )
  }

  #check(): void {
    for (const share of this.all()) share.check(RESCAN_MS).catch(this.#ports.onError)
    // Joining or leaving a group folder changes which downloads are announced without their individual files.
    this.#ports.library.refresh()
    if (this.#isCompactionDue) void this.compact()
    if (this.#ports.clock.now() - this.#prunedAt >= PRUNE_MS) this.#pruneHashes().catch(this.#ports.onError)
  }
}
