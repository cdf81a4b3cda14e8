/**
 * Carries out what a swarm decides, for the blocks of a file or the groups of small files of a folder. It follows what each
 * source has, and asks sources for other downloaders.
 */
import { Bitset } from '../../../base/bitset.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { sample } from '../../../base/random.ts'
import { type BlockAvailability, RateMeter, type Swarm, type WantedBlock } from '../../../swarm/index.ts'
import type { PieceRun, RejectedBlock } from '../../../wire/file-message.ts'
import { sleep } from '../../timing/timers.ts'
import type { BlockSession, PieceOptions, Refused, SourcePorts } from '../download-ports.ts'
import type { Permit, Requester } from '../scheduling/request-gate.ts'
import { type PooledSource, SOURCE_DROPPED_ERROR, type SourcePool } from './source-pool.ts'
import { SourceRefused } from './source-requests.ts'

/** Polling interval for a partial source that does not report its pieces, ms. */
const POLL_MS = 5_000
/** Pauses before a source is asked for other sources, ms; the last one repeats. */
const SOURCES_PAUSES_MS = [1_000, 5_000, 30_000]
/**
 * With this many sources no more are requested. Downloaders that find this one come on top, which doubles the number on average.
 * Each costs two streams and a report for every piece. A source that has no upload slot for this node does not count.
 */
export const ENOUGH_SOURCES = 6

/** `keep` verifies and writes it, and rejects when the disk fails. `partial`: the source lacks some files of a group. */
export interface FetchedPiece {
  kind: 'piece'
  bytes: number
  keep(): Promise<'whole' | 'partial' | { wrong: RejectedBlock[] }>
}

export interface FetchPlan {
  cid: string
  swarm: Swarm
  pieces: number
  /** Expected size of a piece. */
  bytesOf(piece: number): number
  fetch(session: BlockSession, piece: number, options: PieceOptions): Promise<FetchedPiece | Refused>
  /** Undefined for a folder, whose sources count as complete until they report otherwise. */
  askHave?: ((session: BlockSession, signal: AbortSignal) => Promise<BlockAvailability>) | undefined
  /** The folder's download finds the other downloaders. */
  isInFolder?: boolean
  /** Other downloaders would number the pieces differently. */
  isAlone?: boolean
}

export type RunnerPorts = Pick<
  SourcePorts,
  'limit' | 'clock' | 'random' | 'introduce' | 'secret' | 'requester' | 'onChange' | 'onError'
> & {
  /** The download cannot continue, whatever the sources do. */
  onFault(error: unknown): void
  onKept?(): void
}

export class SwarmRunner {
  readonly plan: FetchPlan
  /** Received of the pieces that are on their way. */
  bytesPending = 0
  readonly #pool: SourcePool
  readonly #ports: RunnerPorts
  readonly #meter: RateMeter
  readonly #requester: Requester
  /** Requests that await their answer, by piece and peer. */
  readonly #fetches = new Map<string, AbortController>()

  #waitedAt = 0
  #nextPump: NodeJS.Immediate | undefined

  constructor(plan: FetchPlan, pool: SourcePool, ports: RunnerPorts) {
    this.plan = plan
    this.#pool = pool
    this.#ports = ports
    this.#meter = new RateMeter(ports.clock.steadyNow())
    this.#requester = ports.requester(() => this.pump())
    pool.onClosed(() => this.#requester.reset())
  }

  /** Bytes/s, verified or not: on a slow line one block takes a minute. */
  get rate(): number {
    return this.#meter.rate(this.#now())
  }

  /** When a requested piece last made progress. Waiting for a turn, in a source's queue or for the rate limit counts as progress. */
  get fedAt(): number {
    const { swarm } = this.plan
    if (swarm.isDone || !swarm.canProgress) return 0
    if (this.isHeld || this.#queues > 0 || this.#ports.limit?.mayAsk() === 0) this.#waitedAt = this.#now()
    return Math.max(this.#pool.heardAt, this.#waitedAt)
  }

  /** It can do nothing until it gets a turn at one of its sources. */
  get isHeld(): boolean {
    const { swarm } = this.plan
    const peers = swarm.isBusy ? [] : swarm.usefulPeers([])
    return peers.length > 0 && !peers.some(this.#requester.hasTurn)
  }

  /** Downloads from a source until it leaves the pool. @throws why it has to leave */
  async use(source: PooledSource, session: BlockSession): Promise<void> {
    const { pieces, askHave, isInFolder } = this.plan
    // A folder finds other downloaders for its large files too, however few its groups are.
    const isShared = pieces > 1 || askHave === undefined
    if (source.isGuest && isShared) {
      // In a large crowd, the original source may be too busy to accept a connection.
      const finding = isInFolder ? undefined : this.#findOthers(source, session)
      await Promise.all([finding, this.#follow(source, session)])
    } else {
      const askedAt = this.#ports.clock.timers.uptime()
      const have = (await askHave?.(session, source.ended.signal)) ?? 'all'
      const isAsked = askHave !== undefined && pieces > 1
      // Before the first blocks, behind which the answer would wait.
      const finding = isShared ? this.#findOthers(source, session) : undefined
      const following = async (): Promise<void> => {
        this.#add(source, have, isAsked ? this.#ports.clock.timers.uptime() - askedAt : undefined)
        if (isAsked ? have !== 'all' : askHave === undefined && this.#isPublic)
          await this.#follow(source, session, true)
      }
      await Promise.all([finding, following()])
    }
  }

  onLeft(peer: PeerKey): void {
    this.plan.swarm.removeSource(peer)
    this.pump()
  }

  /** Does what the swarm wants done now. */
  pump(): void {
    if (this.#pool.isClosed) return
    const { swarm, pieces, bytesOf } = this.plan
    const hadRequestedAll = swarm.hasRequestedAll
    const permits = new Map<string, Permit>()
    const admit = (wanted: WantedBlock): boolean => {
      const permit = this.#requester.permit(wanted, bytesOf(wanted.block))
      if (permit !== undefined) permits.set(`${wanted.block} ${wanted.peer}`, permit)
      return permit !== undefined
    }
    if (this.#requester.isAbandoned()) swarm.cancelAll()
    this.#requester.reset(swarm.awaitedPeers())
    for (const action of swarm.tick(this.#now(), this.#ports.limit?.mayAsk(), admit)) {
      const { peer } = action
      const source = this.#pool.get(peer)
      if (action.kind === 'cancel') {
        for (const piece of action.blocks) this.#fetches.get(`${piece} ${peer}`)?.abort(SOURCE_DROPPED_ERROR)
      } else if (source?.session === undefined) {
        swarm.removeSource(peer)
      } else if (action.kind === 'request') {
        for (const piece of action.blocks) {
          const key = `${piece} ${peer}`
          this.#pool.track(this.#fetch(source, source.session, piece, permits.get(key) as Permit))
          permits.delete(key)
        }
      } else {
        // A peer that lacks the only block has nothing at all.
        this.#pool.end(
          peer,
          { status: 'left', reason: action.reason },
          action.reason === 'not-found' && pieces === 1
        )
      }
    }
    for (const unused of permits.values()) unused.end()
    if (swarm.hasRequestedAll && !hadRequestedAll) this.#requester.onRequestedAll()
  }

  /** Once for all the reports of this turn of the event loop: the busier the node, the more they are. */
  #pumpSoon(): void {
    this.#nextPump ??= setImmediate(() => {
      this.#nextPump = undefined
      this.pump()
    })
  }

  get #isPublic(): boolean {
    return this.plan.isAlone !== true && this.#pool.isOpenToAll && !this.#ports.secret.aborted
  }

  /** The number of sources in whose upload queue this node waits. */
  get #queues(): number {
    return this.plan.swarm.sources(this.#now()).filter(({ state }) => state.status === 'busy').length
  }

  get #needsSources(): boolean {
    return this.#pool.size - this.#queues < ENOUGH_SOURCES
  }

  #now(): number {
    return this.#ports.clock.steadyNow()
  }

  #add(source: PooledSource, have: BlockAvailability, roundTripMs?: number): void {
    const { swarm } = this.plan
    source.ended.signal.throwIfAborted()
    if (!swarm.addSource(source.peer, have, this.#now())) throw new SourceRefused({ reason: 'busy' })
    this.#pool.onHeard(source)
    if (roundTripMs !== undefined) swarm.onRoundTrip(source.peer, roundTripMs)
    this.pump()
  }

  /** @param isAdded - the swarm has the source already */
  async #follow(source: PooledSource, session: BlockSession, isAdded = false): Promise<void> {
    const { cid, swarm, pieces, askHave } = this.plan
    const { peer, ended, isGuest } = source
    const { signal } = ended
    let isKnown = isAdded
    const set = (have: BlockAvailability): void => {
      if (isKnown) swarm.onHave(peer, have)
      else this.#add(source, have)
      isKnown = true
    }
    let isFirst = true
    const onPieces = (runs: readonly PieceRun[]): void => {
      if (isFirst) set(new Bitset(pieces))
      isFirst = false
      swarm.onPieces(peer, runs)
      this.#pumpSoon()
    }
    const answer = await session.watch(cid, { total: pieces, onPieces, signal })
    if (answer.kind === 'ended' && answer.cause !== undefined) this.#ports.onError?.(answer.cause)
    let have: BlockAvailability | undefined = answer.kind === 'complete' ? 'all' : undefined
    if (have === undefined && askHave === undefined) {
      if (isGuest || !isFirst) throw new SourceRefused({ reason: 'not-found' })
      return
    }
    for (;;) {
      have ??= await askHave?.(session, signal)
      set(have ?? 'all')
      this.pump()
      if (have === 'all') return
      await sleep(this.#ports.clock, POLL_MS, { signal })
      have = undefined
    }
  }

  async #findOthers({ peer: from, ended: { signal } }: PooledSource, session: BlockSession): Promise<void> {
    const { introduce, random, onError } = this.#ports
    if (introduce === undefined) return
    for (let turn = 0; ; turn++) {
      const isDue = this.#isPublic && this.#needsSources && (turn > 0 || !this.plan.isInFolder)
      const named = isDue ? await session.sources(this.plan.cid, { signal }) : []
      const others = named.filter(({ peer }) => this.#pool.get(peer) === undefined)
      for (const { peer, addresses } of sample(others, ENOUGH_SOURCES, random)) {
        if (!this.#needsSources) break
        await introduce(peer, addresses, from).then(
          () => this.#pool.joinGuest(peer),
          onError ?? (() => undefined)
        )
      }
      await sleep(this.#ports.clock, SOURCES_PAUSES_MS[turn] ?? (SOURCES_PAUSES_MS.at(-1) as number), {
        signal
      })
    }
  }

  async #fetch(source: PooledSource, session: BlockSession, piece: number, permit: Permit): Promise<void> {
    const { swarm } = this.plan
    const expectedBytes = this.plan.bytesOf(piece)
    const { limit, onChange } = this.#ports
    const { peer } = source
    // Only for this piece: what ends with the source ends when its session is closed.
    const cancelled = new AbortController()
    const key = `${piece} ${peer}`
    this.#fetches.set(key, cancelled)
    limit?.onAsked(expectedBytes)
    let received = 0
    const onBytes = (bytes: number): void => {
      received += bytes
      this.bytesPending += bytes
      swarm.onBytes(peer, bytes, this.#now())
      this.#meter.add(bytes, this.#now())
      permit.onBytes(bytes)
    }
    try {
      const crowd = this.#isPublic && swarm.isInCrowd(peer, this.#now())
      const options = { signal: cancelled.signal, onBytes, crowd, isPrompt: permit.isPrompt }
      const answer = await this.plan.fetch(session, piece, options).finally(permit.end)
      limit?.onAsked((answer.kind === 'piece' ? answer.bytes : 0) - expectedBytes)
      if (answer.kind === 'piece') {
        swarm.onReceived(peer, piece, this.#now())
        this.pump()
        await this.#keep(source, session, piece, answer)
      } else if (answer.reason === 'not-found' && source.isGuest) {
        // It reported the piece, so it has just finished or stopped. It is retried shortly.
        throw new SourceRefused(answer)
      } else {
        swarm.onRefused(peer, [piece], answer.reason, answer.position, this.#now())
        onChange()
      }
    } catch (error) {
      if (!cancelled.signal.aborted) this.#pool.leave(source, error)
    } finally {
      this.bytesPending -= received
      if (this.#fetches.get(key) === cancelled) this.#fetches.delete(key)
    }
    this.pump()
  }

  async #keep(
    source: PooledSource,
    session: BlockSession,
    piece: number,
    { bytes, keep }: FetchedPiece
  ): Promise<void> {
    const { swarm } = this.plan
    const { peer } = source
    try {
      const outcome = await keep()
      if (outcome === 'whole') this.#pool.onGiven(source, swarm.onBlock(peer, piece, this.#now()) ? bytes : 0)
      else if (outcome === 'partial') {
        swarm.onLost(peer, piece, this.#now())
        swarm.onRefused(peer, [piece], 'not-found', undefined, this.#now())
        this.#pool.onGiven(source, bytes)
      } else {
        swarm.onBadBlock(peer, piece, this.#now())
        const report = session.reject?.(outcome.wrong).catch(error => this.#ports.onError?.(error))
        this.#pool.end(peer, { status: 'banned', reason: 'bad-block' })
        if (report !== undefined) this.#pool.track(report)
      }
    } catch (error) {
      swarm.onLost(peer, piece, this.#now())
      this.#ports.onFault(error)
    }
    this.#ports.onKept?.()
  }
}
