/**
 * The sources of one download, be it of a file or of a folder: found all the time, with one session each. One that failed is
 * tried again after a pause, and one that lied never.
 */

import { abortable } from '../../../base/abort.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { sample } from '../../../base/random.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { ContentError, isSendersFault } from '../../../content/index.ts'
import { type ServedFile, SourceError, type Swarm } from '../../../swarm/index.ts'
import { NodeError, type NoSourceReason } from '../../api/errors.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { BlockSession, SourcePorts } from '../download-ports.ts'
import type { FileTask, SourcePolicy } from '../download-record.ts'
import { localSession } from './local-session.ts'
import { SourceRefused } from './source-requests.ts'
import { SourceRetries } from './source-retries.ts'
import { SourceSearch } from './source-search.ts'
import {
  hasLeftFor,
  isRefusal,
  type SourceEnd,
  type SourceState,
  type SourceView,
  stateOf,
  stateText
} from './source-state.ts'

/** Sessions of one download, those included that are just being opened. */
const MAX_SESSIONS = 32
/** Guests are not admitted beyond this number of sessions, so that there is room for sources with everything. */
const MAX_SESSIONS_FOR_GUESTS = 24
/** Neighbours that are tried each time strangers are asked. */
const NEIGHBOURS_AT_ONCE = 3
/** Peers remembered as left or banned. The oldest goes. */
const MAX_REMEMBERED = 256
/** How often those who wait for a source look again, ms. */
const LOOK_MS = 250
/** Sources that have delivered nothing for this long no longer prevent dials to others, ms. */
const ENOUGH_MS = 20_000
/** One for all: of a thousand small files a stack each would show. */
export const SOURCE_DROPPED_ERROR = new SourceError({ code: 'closed', reason: 'dropped' })

const AWAITED_WAYS = ['behind-router', 'not-at-relay'] as const

export interface PooledSource {
  readonly peer: PeerKey
  readonly ended: AbortController
  session: BlockSession | undefined
  /** Verified bytes that it gave. */
  bytes: number
  /** It gave something already. */
  heard: boolean
  /** Another downloader, known only from this swarm. It may have nothing, and is not missed when it leaves. */
  readonly isGuest: boolean
}

export interface PoolPorts
  extends Pick<
      SourcePorts,
      | 'client'
      | 'finder'
      | 'self'
      | 'clock'
      | 'secret'
      | 'nicknameOf'
      | 'connectedAt'
      | 'neighbours'
      | 'random'
      | 'onRestricted'
      | 'onChange'
      | 'onSource'
    >,
    PoolClient {
  /** The sources of the folder that the file belongs to. */
  folderPool?: SourcePool | undefined
}

/** The job for which a pool works. */
export interface PoolClient {
  /** What is done with each source; it leaves with what this throws. Without it, sources wait until they are asked. */
  use?(source: PooledSource, session: BlockSession): Promise<void>
  local?: (() => Promise<ServedFile | undefined>) | undefined
  /** It failed. */
  onLeft?(peer: PeerKey): void
  /** The download cannot go on, whatever the sources do. */
  onFault?(error: unknown): void
  /** Knows of the sources of a file what they give now. */
  swarm?(): Swarm | undefined
  /** The number of blocks of a file, once it is known. */
  blocks?(): number | undefined
}

export class SourcePool {
  readonly #cid: string
  #ports: PoolPorts
  readonly #sources = new Map<PeerKey, PooledSource>()
  /** The sources that have left or were banned. */
  readonly #gone = new Map<PeerKey, { bytes: number; state: SourceState }>()
  readonly #guests = new Map<PeerKey, true>()
  /** Peers that have offered the content, and then left. */
  readonly #quitters = new Map<PeerKey, true>()
  readonly #retries = new SourceRetries()
  readonly #search: SourceSearch
  readonly #running = new Set<Promise<void>>()
  readonly #policy: SourcePolicy | undefined
  /** The peers that the policy names. */
  readonly #chosen: readonly PeerKey[]
  /** When a source last delivered something, or this pool was created. */
  #givenAt: number
  #joined = Promise.withResolvers<void>()
  #honest = 0
  #liars: number
  #turn = 0
  #heardAt = 0
  /** When a source last joined or delivered. */
  #progressAt = 0
  /** Requests of `askInTurn` that await their answer. */
  #asking = 0
  #searching: Promise<void> | undefined
  readonly #closing = new AbortController()

  /** @param download - `sources`: who was banned in earlier runs, and for what */
  constructor(
    {
      cid,
      name,
      sources,
      peers = [],
      sourcePolicy,
      key
    }: Pick<FileTask, 'cid' | 'name' | 'sources' | 'peers' | 'sourcePolicy' | 'key'>,
    ports: PoolPorts
  ) {
    this.#cid = cid
    this.#ports = ports
    this.#policy = sourcePolicy
    this.#chosen =
      sourcePolicy === undefined ? [] : 'only' in sourcePolicy ? [sourcePolicy.only] : sourcePolicy.first
    this.#givenAt = ports.clock.steadyNow()
    for (const source of sources) {
      const state = stateOf(source)
      if (state.status === 'banned')
        setMostRecent(this.#gone, source.peerId, { bytes: 0, state }, MAX_REMEMBERED)
    }
    this.#liars = this.#gone.size
    const { finder, clock, secret } = ports
    this.#search = new SourceSearch(cid, {
      clock,
      secret,
      finder: {
        known: async () =>
          (await this.#joinLocal())
            ? [ports.self]
            : [
                ...this.#chosen,
                ...this.#joinFolder(),
                ...(this.isOpenToAll ? [...(await finder.known(cid)), ...peers] : [])
              ],
        // The name of an encrypted file is as secret as its key.
        find: (_cid, signal) =>
          finder.find(cid, signal, key === undefined && ports.folderPool === undefined ? name : undefined)
      },
      isOpenToAll: () => this.isOpenToAll,
      join: peer => {
        this.#guests.delete(peer)
        return this.join(peer)
      },
      joinNeighbours: () => this.#joinNeighbours(),
      hasDenied: peer => this.#isBanned(peer) || this.#retries.hasRefused(peer),
      isFed: () => this.count > 0 && this.#ports.swarm?.()?.isCovered !== false
    })
  }

  get clock(): Clock {
    return this.#ports.clock
  }

  /** Whether peers that the source policy does not name may be tried now. */
  get isOpenToAll(): boolean {
    const policy = this.#policy
    return policy === undefined || ('first' in policy && this.#now() - this.#givenAt >= policy.patienceMs)
  }

  /** Sources that gave something and are still there. */
  get count(): number {
    return this.#sources.values().reduce((count, { heard }) => count + Number(heard), 0)
  }

  /** Other downloaders are among its sources, or one that has delivered has timed out. */
  get isCrowded(): boolean {
    return (
      this.#sources.values().some(({ isGuest, heard }) => isGuest && heard) ||
      this.#gone.values().some(({ bytes, state }) => bytes > 0 && hasLeftFor(state, ['timeout']))
    )
  }

  /** Those that are there, or are being reached. */
  get size(): number {
    return this.#sources.size
  }

  get isClosed(): boolean {
    return this.#closing.signal.aborted
  }

  /** When content last arrived, or a part of a pending answer, by `steadyNow`. Refusals do not count. */
  get fedAt(): number {
    return Math.max(this.#givenAt, this.#asking > 0 ? this.#heardAt : 0)
  }

  /** When any source last showed a sign of life. */
  get heardAt(): number {
    return this.#heardAt
  }

  /** Why there is none. */
  get trouble(): NoSourceReason {
    if (this.#liars > 0 && this.#honest === 0) return 'lied'
    // One that is tried again has not got better yet.
    const states = this.views()
      .filter(({ peer }) => !this.#guests.has(peer))
      .map(({ peer, state }) => this.#gone.get(peer)?.state ?? state)
    if (states.some(isRefusal)) return 'refused'
    const ways = ['not-dialled', 'relay-used-up', 'random-ports', ...AWAITED_WAYS] as const
    const isEach = (way: string): boolean => states.every(state => hasLeftFor(state, [way]))
    return (states.length > 0 && ways.find(isEach)) || 'unreachable'
  }

  /** Sources are known, but none can be reached until a relay or a reservation appears. */
  get awaitsPath(): boolean {
    return this.count === 0 && AWAITED_WAYS.some(way => way === this.trouble)
  }

  /** Sources are known, and waiting brings no way to any of them. */
  get isCutOff(): boolean {
    return this.count === 0 && ['not-dialled', 'relay-used-up', 'random-ports'].includes(this.trouble)
  }

  /** One who is said to have it. */
  get owner(): string | undefined {
    return this.views().flatMap(({ peer }) => this.#ports.nicknameOf?.(peer) ?? [])[0]
  }

  get(peer: PeerKey): PooledSource | undefined {
    return this.#sources.get(peer)
  }

  /** Gives `user` the sources found so far, and looks for more until the pool is closed. */
  workFor(user: PoolClient): void {
    this.#ports = { ...this.#ports, local: undefined, ...user }
    const own = this.#sources.get(this.#ports.self)
    if (own !== undefined && user.local === undefined) this.#hangUp(own)
    for (const [source, session] of this.open())
      if (user.use) this.track(user.use(source, session).catch(error => this.leave(source, error)))
    this.#searching ??= this.#search.run(this.#closing.signal)
  }

  /** Tries a peer as a source, if it is not one and may be one. */
  join(peer: PeerKey): boolean {
    const { client, self, onRestricted } = this.#ports
    if (peer === self || this.#isSurplus(peer)) return false
    const onAlive = (): void => {
      this.#heardAt = this.#now()
      this.#ports.swarm?.()?.onBytes(peer, 0, this.#heardAt)
    }
    return this.#join(peer, signal => client.open(peer, { signal, onAlive, onRestricted }))
  }

  /** @param isFollower - it has just shown that it downloads the same content, so an earlier refusal is out of date */
  joinGuest(peer: PeerKey, isFollower = false): void {
    const isAllowed = this.isOpenToAll && !this.#ports.secret.aborted && this.size < MAX_SESSIONS_FOR_GUESTS
    if (!isAllowed || this.#sources.has(peer) || this.#sources.has(this.#ports.self)) return
    if (!this.#gone.has(peer)) setMostRecent(this.#guests, peer, true, MAX_REMEMBERED)
    if (isFollower) this.#retries.onBlock(peer)
    this.join(peer)
  }

  /** The sources that have answered and are still there. */
  heard(): PeerKey[] {
    return [...this.#sources.values()].flatMap(({ peer, heard }) => (heard ? peer : []))
  }

  /** Those of `peers` that have not been tried in vain. */
  remaining(peers: readonly PeerKey[]): PeerKey[] {
    return peers.filter(
      peer => this.#sources.get(peer)?.heard === true || !(this.#gone.has(peer) || this.#guests.has(peer))
    )
  }

  /** Sources whose session is open. */
  open(): Array<[PooledSource, BlockSession]> {
    return [...this.#sources.values()].flatMap(source => (source.session ? [[source, source.session]] : []))
  }

  /** Only for the first node or listing. After that, the downloaders of a swarm find each other. */
  #joinNeighbours(): void {
    const { neighbours, random, swarm, folderPool } = this.#ports
    if (neighbours === undefined || folderPool !== undefined || swarm?.() !== undefined) return
    for (const peer of sample(neighbours(), NEIGHBOURS_AT_ONCE, random)) this.joinGuest(peer)
  }

  /** Joins the folder's guests. @returns its other sources, including those that just failed */
  #joinFolder(): PeerKey[] {
    const { folderPool: folder } = this.#ports
    if (folder === undefined) return []
    const peers = folder.views().flatMap(({ peer, state }) => (state.status === 'banned' ? [] : peer))
    for (const peer of peers) if (folder.#guests.has(peer)) this.joinGuest(peer)
    return peers.filter(peer => !folder.#guests.has(peer))
  }

  /** A local copy comes first, even one that was shared after the download began. @returns whether no peer is needed */
  async #joinLocal(): Promise<boolean> {
    const { local, self } = this.#ports
    const file = await local?.()
    if (file === undefined) return false
    this.#join(self, async () => localSession(file))
    return !this.#gone.has(self)
  }

  /** Tries those again that were of use, when it is time. */
  retry(): void {
    this.#retries.wakeConnected(peer => this.#ports.connectedAt?.(peer))
    for (const peer of this.#retries.due(this.#now())) this.join(peer)
  }

  /**
   * Asks one source after the other, each time another one first, until `ask` says that it was enough. One for which it throws
   * leaves.
   *
   * @returns whether it was enough
   * @throws the reason of `signal`
   */
  async askInTurn(
    ask: (session: BlockSession, onGiven: (bytes: number) => void) => Promise<boolean>,
    signal: AbortSignal
  ): Promise<boolean> {
    const ready = [...this.#sources.values()].filter(({ session }) => session !== undefined)
    const first = this.#turn++
    for (const i of ready.keys()) {
      const source = ready[(first + i) % ready.length] as PooledSource
      this.#asking++
      try {
        if (await ask(source.session as BlockSession, bytes => this.onGiven(source, bytes))) return true
      } catch (error) {
        signal.throwIfAborted()
        this.leave(source, error)
        signal.throwIfAborted()
      } finally {
        this.#asking--
      }
    }
    return false
  }

  /** Resolves when there may be another one to ask. @throws the reason of `signal` */
  async more(signal: AbortSignal): Promise<void> {
    this.#search.wake()
    this.retry()
    using limit = timeLimit(this.#ports.clock, LOOK_MS, signal)
    await abortable(this.#joined.promise, limit.signal).catch(() => undefined)
    signal.throwIfAborted()
  }

  /** It gave what it was asked for. It may have left while its last block was being verified. */
  onGiven(source: PooledSource, bytes: number): void {
    const giver = this.#sources.get(source.peer) ?? this.#gone.get(source.peer) ?? source
    giver.bytes += bytes
    this.#honest++
    this.#givenAt = this.#now()
    this.#retries.onBlock(source.peer)
    this.onHeard(source)
  }

  /** It can give something. */
  onHeard(source: PooledSource): void {
    this.#progressAt = this.#now()
    if (source.heard) return
    source.heard = true
    for (const other of [...this.#sources.values()])
      if (other.session === undefined && this.#isSurplus(other.peer)) this.#hangUp(other)
    this.#tell(source.peer, 'joined')
    this.#ports.onChange()
  }

  /** A source failed: it is gone, and banned when it broke the rules or lied. */
  leave(source: PooledSource, error: unknown): void {
    const { peer } = source
    if (this.#sources.get(peer) !== source) return
    const { onFault, onLeft } = this.#ports
    const reason = reasonOf(error)
    if (error instanceof ContentError && !isSendersFault(error)) {
      this.end(peer, { status: 'left', reason })
      onFault?.(new NodeError({ code: 'bad-content', message: error.message }, { cause: error }))
      return
    }
    const isBanned =
      error instanceof ContentError || (error instanceof SourceError && error.fault.code === 'protocol')
    this.end(peer, { status: isBanned ? 'banned' : 'left', reason }, error instanceof SourceRefused)
    onLeft?.(peer)
  }

  /**
   * Hangs up on a source, or bans one that has gone.
   *
   * @param hasRefused - it does not have what it was asked for
   */
  end(peer: PeerKey, state: SourceEnd, hasRefused = false): void {
    // Several wrong blocks of one peer may be in hand when the first is found out.
    if (this.#isBanned(peer)) return
    const source = this.#sources.get(peer)
    if (state.status === 'banned') this.#liars++
    const bytes = source?.bytes ?? this.#gone.get(peer)?.bytes ?? 0
    if (bytes > 0 || state.status === 'banned' || !this.#guests.has(peer))
      setMostRecent(this.#gone, peer, { bytes, state }, MAX_REMEMBERED)
    this.#tell(peer, stateText(state))
    if (source === undefined) return
    if (source.heard) setMostRecent(this.#quitters, peer, true, MAX_REMEMBERED)
    // A dial that timed out has had its pause, and may be about to succeed.
    const hasNoPath = hasLeftFor(state, [...AWAITED_WAYS, 'dial-timeout'])
    const how = hasNoPath
      ? 'no-path'
      : hasRefused
        ? 'refused'
        : hasLeftFor(state, ['timeout'])
          ? 'silent'
          : 'closed'
    // A chosen peer may itself still be fetching the file, so it is retried soon.
    this.#retries.onLeft(
      peer,
      how,
      (source.heard && (source.isGuest || !hasRefused)) || this.#chosen.includes(peer),
      this.#now(),
      this.#ports.connectedAt?.(peer)
    )
    this.#hangUp(source)
    if (this.count === 0) this.#search.wake()
    this.#ports.onChange()
  }

  views(): SourceView[] {
    const views = new Map<PeerKey, SourceView>()
    for (const [peer, { bytes, state }] of this.#gone) views.set(peer, { peer, bytes, rate: 0, state })
    for (const { peer, bytes } of this.#sources.values())
      views.set(peer, { peer, bytes, rate: 0, state: { status: 'waiting' } })
    for (const view of this.#ports.swarm?.()?.sources(this.#now()) ?? [])
      views.set(view.peer, { ...view, bytes: views.get(view.peer)?.bytes ?? 0 })
    return [...views.values()]
  }

  onClosed(listener: () => void): void {
    this.#closing.signal.addEventListener('abort', listener)
  }

  /** Work that is waited for before the pool is closed. */
  track(work: Promise<void>): void {
    this.#running.add(work)
    void work.finally(() => this.#running.delete(work))
  }

  /** Hangs up on all. Resolves when nothing is done with them any more. */
  async close(): Promise<void> {
    this.#closing.abort(SOURCE_DROPPED_ERROR)
    for (const source of [...this.#sources.values()]) {
      const { peer, bytes, heard } = source
      if (heard && (bytes > 0 || !source.isGuest))
        setMostRecent(this.#gone, peer, { bytes, state: { status: 'waiting' } }, MAX_REMEMBERED)
      this.#hangUp(source)
    }
    await this.#searching
    while (this.#running.size > 0) await Promise.all(this.#running)
  }

  #now(): number {
    return this.#ports.clock.steadyNow()
  }

  /** A class that fetches a one-block file would otherwise open a relayed connection between every two of its nodes. */
  #isSurplus(peer: PeerKey): boolean {
    const { blocks, connectedAt, swarm, self } = this.#ports
    // A source that has left before without delivering anything may do so again, and must not keep others out.
    const promising = [...this.#sources.values()].filter(
      ({ peer, heard, bytes }) => heard && (bytes > 0 || !this.#quitters.has(peer))
    )
    const hasEnough = promising.length > (blocks?.() ?? MAX_SESSIONS) && swarm?.()?.isCovered !== false
    const needsDial = peer !== self && connectedAt?.(peer) === undefined
    return hasEnough && needsDial && this.#now() - this.#progressAt < ENOUGH_MS
  }

  #isBanned(peer: PeerKey): boolean {
    return this.#gone.get(peer)?.state.status === 'banned'
  }

  #join(peer: PeerKey, open: (signal: AbortSignal) => Promise<BlockSession>): boolean {
    if (this.isClosed || this.#sources.has(peer) || this.#sources.size >= MAX_SESSIONS) return false
    if (this.#isBanned(peer) || !this.#retries.mayTry(peer, this.#now())) return false
    const bytes = this.#gone.get(peer)?.bytes ?? 0
    const source: PooledSource = {
      peer,
      ended: new AbortController(),
      session: undefined,
      bytes,
      heard: false,
      isGuest: this.#guests.has(peer)
    }
    this.#sources.set(peer, source)
    this.track(this.#use(source, open).catch(error => this.leave(source, error)))
    return true
  }

  async #use(source: PooledSource, open: (signal: AbortSignal) => Promise<BlockSession>): Promise<void> {
    const { signal } = source.ended
    const session = await open(signal)
    if (signal.aborted) return void (await session.close())
    source.session = session
    this.#joined.resolve()
    this.#joined = Promise.withResolvers()
    await this.#ports.use?.(source, session)
  }

  #hangUp(source: PooledSource): void {
    this.#sources.delete(source.peer)
    source.ended.abort(SOURCE_DROPPED_ERROR)
    if (source.session !== undefined) this.track(source.session.close())
  }

  /** Without these lines nobody could say from a log why a download stands still. */
  #tell(peer: PeerKey, state: string): void {
    if (!this.isClosed) this.#ports.onSource?.(this.#cid, peer, state)
  }
}

function reasonOf(error: unknown): string {
  if (error instanceof SourceRefused) return error.reason
  if (error instanceof ContentError) return error.fault.code
  if (!(error instanceof SourceError)) return 'failed'
  return error.fault.code === 'protocol' ? error.fault.reason : error.fault.code
}
