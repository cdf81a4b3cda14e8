/**
 * Schedules one download across its sources: which blocks to request from which peer, and which peers to drop
 * as unresponsive or faulty.
 *
 * Pure. The caller reports events with their times, and `tick` returns the actions to perform. There is no
 * stream or disk I/O here.
 */
import { Bitset } from '../base/bitset.ts'
import { Counters } from '../base/counters.ts'
import type { PeerKey, Random } from '../base/ports.ts'
import { setMostRecent } from '../base/set-most-recent.ts'
import type { FileRefusal, PieceRun } from '../wire/file-message.ts'
import { BLOCK_BYTES } from '../wire/limits.ts'
import { type BlockAvailability, BlockTable } from './block-table.ts'
import {
  BLOCK_SENT_ELSEWHERE_RETRY_MS,
  BUSY_RETRY_MS,
  BUSY_RETRY_PER_POSITION_MS,
  DOWNLOADER_DISCOVERY_MS,
  LOCAL_STALL_MS,
  MAX_BUSY_RETRY_MS,
  MAX_END_GAME_SOURCES,
  MAX_IN_FLIGHT_BLOCKS,
  MAX_REFUSALS,
  MAX_REQUEST_WINDOW,
  MAX_SOURCES,
  MAX_UNVERIFIED_BLOCKS,
  MIN_SILENCE_TIMEOUT_MS,
  READ_AHEAD_BLOCKS,
  URGENT_READER_BLOCKS
} from './constants.ts'
import {
  etaMs,
  hasBlock,
  newSwarmSource,
  requestedBlockEtaMs,
  requestWindowOf,
  type SwarmSource,
  silenceTimeoutMs
} from './source.ts'

export type SwarmAction =
  | { kind: 'request'; peer: PeerKey; blocks: number[] }
  | { kind: 'cancel'; peer: PeerKey; blocks: number[] }
  | { kind: 'drop'; peer: PeerKey; reason: string }

/**
 * What a download source is doing. It is `active` while it has outstanding requests. `position` is this
 * node's 1-based position in the source's upload queue.
 */
export type SourceActivity =
  { status: 'active' | 'waiting' } | { status: 'busy'; position?: number | undefined }

/** A block that the download is about to request. */
export interface PlannedBlockRequest {
  peer: PeerKey
  block: number
  /** Whether a streaming reader needs the block next. */
  isRead: boolean
  /** Whether the block has already been requested from a slower source. */
  isRepeated: boolean
}

export interface SwarmOptions {
  blocks: number
  /** Blocks that are on disk already. */
  done?: Bitset
  /** Whether to request blocks in file order instead of rarest first. */
  sequential?: boolean
  /**
   * If set, the blocks are groups of a folder's small files, each of about this size. A source may lack any
   * number of groups.
   */
  groupBytes?: number
  /** The order in which to request the blocks outside a crowd, while there is a single source. */
  order?: readonly number[]
  /** Whether the file belongs to a folder, whose files take turns at a single source. */
  isInFolder?: boolean
}

/**
 * Identifies a reader that streams the file during the download. A read-ahead reader, e.g. for the next
 * track, affects the order of blocks but has no priority.
 */
export type ReaderId = symbol | { isAhead: true }

export class Swarm {
  readonly #table: BlockTable
  readonly #sequential: boolean
  readonly #groupBytes: number | undefined
  /** The rest of the `order` option, reversed. */
  readonly #order: number[]
  readonly #isInFolder: boolean
  /** Whether a source has refused a request in favour of other downloaders. */
  #isInCrowd = false
  readonly #random: Random
  readonly #sources = new Map<PeerKey, SwarmSource>()
  /** The current block of each reader that is reading the file during the download. */
  readonly #readers = new Map<ReaderId, number>()
  /** The block that each former source was sending, so that the source can resume there if it returns. */
  readonly #interrupted = new Map<PeerKey, number>()
  /**
   * How often each peer has timed out. Its timeout doubles each time, or an overloaded source would have its
   * requests cancelled again and again.
   */
  readonly #timeouts = new Map<PeerKey, number>()
  readonly #actions: SwarmAction[] = []
  #tickedAt: number | undefined
  /** Counts dropped sources by reason, and discarded duplicate blocks. */
  readonly drops = new Counters()

  constructor(options: SwarmOptions, random: Random) {
    this.#table = new BlockTable(options.blocks, options.done)
    this.#sequential = options.sequential ?? false
    this.#groupBytes = options.groupBytes
    this.#order = options.order?.toReversed() ?? []
    this.#isInFolder = options.isInFolder ?? false
    this.#random = random
  }

  get isDone(): boolean {
    return this.#table.doneCount === this.#table.size
  }

  /** Whether the sources together have every missing block. */
  get areAllMissingBlocksAvailable(): boolean {
    return (
      this.#sources.values().some(({ have }) => have === 'all') || this.#table.areAllMissingBlocksAvailable
    )
  }

  /**
   * Whether the download can progress: no block is missing, a block is in flight, or a source has a missing
   * block.
   */
  get canProgress(): boolean {
    const isUnderway = this.#table.missingCount === 0 || this.#table.inFlight.size > 0
    return (
      isUnderway ||
      this.#sources.values().some(({ have }) => have === 'all') ||
      this.#table.isAnyMissingBlockAvailable
    )
  }

  /** Whether a source has refused blocks that it claimed to have, and nothing else can be requested. */
  get isStalledByRefusals(): boolean {
    return this.#sources.values().some(({ refusals }) => refusals > 0) && !this.canProgress
  }

  /** Whether every block is done or in flight. */
  get hasRequestedAllBlocks(): boolean {
    return this.#table.missingCount === 0
  }

  /** Whether the download has outstanding requests, unverified blocks or a streaming reader. */
  get isBusy(): boolean {
    return this.#table.inFlight.size + this.#readers.size > 0
  }

  /**
   * The source at which this file takes its turn among the files of its folder, and then uses the whole
   * request window.
   */
  get orderedSource(): PeerKey | undefined {
    const takesTurn = this.#isInFolder && this.#readers.size === 0 && !this.hasRequestedAllBlocks
    return takesTurn ? this.#singleSource?.peer : undefined
  }

  get #singleSource(): SwarmSource | undefined {
    const [source, another] = this.#sources.values()
    return source?.have === 'all' && another === undefined && !this.#isInCrowd ? source : undefined
  }

  /**
   * Returns the sources that have an unrequested block, plus the peers in `expected` that are not sources
   * yet.
   */
  usefulPeers(expected: readonly PeerKey[]): PeerKey[] {
    if (this.hasRequestedAllBlocks) return []

    const useful = this.#sources.values().filter(({ have }) => this.#table.hasMissingBlockIn(have))
    return [...useful.map(({ peer }) => peer), ...expected.filter(peer => !this.#sources.has(peer))]
  }

  /** Returns the sources that a streaming reader is waiting on for one of its next blocks. */
  peersBlockingReaders(): PeerKey[] {
    if (this.#readers.size === 0) return []

    const next = this.#urgentPositions()
      .flatMap(position => Array.from({ length: URGENT_READER_BLOCKS }, (_, i) => position + i))
      .filter(block => block < this.#table.size)
    const isAwaited = (source: SwarmSource): boolean =>
      next.some(block =>
        this.#table.isMissing(block) ? hasBlock(source, block) : source.requested.has(block)
      )

    return [...this.#sources.values()].flatMap(source => (isAwaited(source) ? source.peer : []))
  }

  /**
   * Whether the source may refuse requests for blocks that other concurrent downloaders can supply, so that
   * all of them finish sooner.
   */
  maySourceRefuse(peer: PeerKey, now: number): boolean {
    const source = this.#sources.get(peer)
    if (source === undefined || this.#sequential || this.#readers.size > 0 || this.#table.size === 1)
      return false

    if (source.have !== 'all') return this.#groupBytes === undefined
    return (
      now - source.addedAt < DOWNLOADER_DISCOVERY_MS ||
      this.#sources.values().some(({ have }) => have !== 'all')
    )
  }

  /** Adds a source. Returns false if the peer already is one, or MAX_SOURCES has been reached. */
  addSource(peer: PeerKey, have: BlockAvailability, now: number): boolean {
    if (this.#sources.has(peer) || this.#sources.size >= MAX_SOURCES) return false

    this.#table.adjustSourceAvailability(have, 1)
    const cursor = this.#sequential
      ? 0
      : (this.#interrupted.get(peer) ?? Math.floor(this.#random.next() * this.#table.size))
    this.#sources.set(
      peer,
      newSwarmSource(peer, have, { cursor, blockBytes: this.#groupBytes ?? BLOCK_BYTES }, now)
    )

    return true
  }

  /** Removes a source and releases its outstanding requests. */
  removeSource(peer: PeerKey): void {
    const source = this.#sources.get(peer)
    if (source === undefined) return

    this.#sources.delete(peer)
    this.#table.adjustSourceAvailability(source.have, -1)
    for (const block of source.requested) this.#table.release(block, peer)

    const [first] = source.requested
    if (first !== undefined) setMostRecent(this.#interrupted, peer, first, MAX_SOURCES)
  }

  /** Replaces a source's block availability with the set that it has reported. */
  onHave(peer: PeerKey, have: BlockAvailability): void {
    const source = this.#sources.get(peer)
    if (source === undefined) return

    this.#table.adjustSourceAvailability(source.have, -1)
    source.have = have
    this.#table.adjustSourceAvailability(have, 1)
  }

  /** Records the blocks that a partial source has newly obtained. */
  onPieces(peer: PeerKey, runs: readonly PieceRun[]): void {
    const have = this.#sources.get(peer)?.have
    if (have === undefined || have === 'all') return

    for (const { first, count } of runs)
      for (let block = first; block < first + count; block++) {
        if (!have.has(block)) this.#table.adjustAvailability(block, 1)
        have.add(block)
      }

    if (have.count === have.size) this.onHave(peer, 'all')
  }

  /**
   * Sets a streaming reader's position. Until `endReading`, the blocks from `block` onwards are fetched
   * first.
   */
  setReaderPosition(reader: ReaderId, block: number): void {
    this.#readers.set(reader, block)
    if (typeof reader === 'symbol' && this.#table.isMissing(block)) this.#cancelQueuedRequests()
  }

  endReading(reader: ReaderId): void {
    this.#readers.delete(reader)
  }

  /** Cancels all outstanding requests. */
  cancelAll(): void {
    for (const source of this.#sources.values()) this.#cancel(source, [...source.requested])
  }

  onRoundTrip(peer: PeerKey, ms: number): void {
    const source = this.#sources.get(peer)
    if (source !== undefined) source.roundTripMs = ms
  }

  /**
   * Records received block data. `bytes` is 0 if the source is alive but serving another request from this
   * node.
   */
  onBytes(peer: PeerKey, bytes: number, now: number): void {
    const source = this.#sources.get(peer)
    if (source === undefined) return

    source.meter.add(bytes, now)
    source.lastActiveAt = now
  }

  /** Records that all bytes of a block have arrived. The block is not done until `onBlockStored`. */
  onBlockReceived(peer: PeerKey, block: number, now: number): void {
    const source = this.#sources.get(peer)
    if (source === undefined || !source.requested.delete(block)) return

    source.lastActiveAt = now
    if (!this.#table.isDone(block)) this.#table.receive(block, peer)
  }

  /**
   * Records that a block was verified and written. Returns false if another source had already delivered it.
   */
  onBlockStored(peer: PeerKey, block: number, now: number): boolean {
    this.onBlockReceived(peer, block, now)
    if (this.#table.isDone(block)) {
      this.drops.add('duplicate-block')
      return false
    }

    for (const other of this.#table.finish(block)) {
      this.#sources.get(other)?.requested.delete(block)
      this.#actions.push({ kind: 'cancel', peer: other, blocks: [block] })
    }

    return true
  }

  /** Discards a block that failed verification, and drops its sender. */
  onBadBlock(peer: PeerKey, block: number, now: number): void {
    this.onBlockReceived(peer, block, now)
    this.#table.reject(block)
    this.#dropSource(peer, 'bad-block')
  }

  /** Discards a received block that was incomplete or could not be stored, without penalising its sender. */
  onBlockDiscarded(peer: PeerKey, block: number, now: number): void {
    this.onBlockReceived(peer, block, now)
    this.#table.reject(block)
  }

  /**
   * Handles a source's refusal to send `blocks`. With `busy`, `position` is this node's position in the
   * source's queue.
   */
  onRefused(
    peer: PeerKey,
    blocks: number[],
    reason: FileRefusal,
    position: number | undefined,
    now: number
  ): void {
    const source = this.#sources.get(peer)
    if (source === undefined) return

    source.lastActiveAt = now
    for (const block of blocks) {
      if (source.requested.delete(block)) this.#table.release(block, peer)
    }

    this.#isInCrowd ||= reason === 'busy' || reason === 'taken'
    if (reason === 'busy') {
      const waitMs = position === undefined ? BUSY_RETRY_MS : BUSY_RETRY_PER_POSITION_MS * (1 + position)
      source.busyUntil = now + Math.min(waitMs, MAX_BUSY_RETRY_MS)
      source.position = position
      return
    }

    if (reason === 'taken') {
      this.#onTaken(source, blocks, now)
      return
    }

    this.#markUnavailable(source, blocks)
    source.refusals++
    if (this.#groupBytes !== undefined) return

    // For a single-block file, drop the source at its first refusal, because there is no other block to
    // request from it.
    const shouldDrop = source.refusals >= MAX_REFUSALS || this.#table.size === 1
    if (shouldDrop || reason !== 'not-found') this.#dropSource(peer, reason)
  }

  /**
   * Returns the actions to perform now. Call it after every event, and at least every 250 ms.
   *
   * @param maxRequests - the maximum number of blocks to request in this tick
   * @param admit - called before each request; false leaves the block for a later tick
   */
  tick(
    now: number,
    maxRequests = Number.POSITIVE_INFINITY,
    admit: (wanted: PlannedBlockRequest) => boolean = () => true
  ): SwarmAction[] {
    this.#discountLocalStall(now)

    for (const source of [...this.#sources.values()]) {
      const timeouts = this.#timeouts.get(source.peer) ?? 0
      const isResponsive =
        source.requested.size === 0 || now - source.lastActiveAt <= silenceTimeoutMs(source, timeouts, now)
      if (isResponsive) continue

      setMostRecent(this.#timeouts, source.peer, timeouts + 1, MAX_SOURCES)
      this.#dropSource(source.peer, 'timeout')
    }

    this.#requestBlocks(now, maxRequests, admit)
    return this.#actions.splice(0)
  }

  sources(now: number): Array<{ peer: PeerKey; rate: number; state: SourceActivity }> {
    return [...this.#sources.values()].map(source => ({
      peer: source.peer,
      rate: source.meter.rate(now),
      state: activityOf(source, now)
    }))
  }

  #onTaken(source: SwarmSource, blocks: number[], now: number): void {
    for (const block of blocks) {
      if (this.#table.availabilityOf(block) > 0) source.takenUntil = now + BLOCK_SENT_ELSEWHERE_RETRY_MS
      this.#table.markInFlightElsewhere(block)
    }
  }

  #discountLocalStall(now: number): void {
    const gap = this.#tickedAt === undefined ? 0 : now - this.#tickedAt
    this.#tickedAt = now
    if (gap < LOCAL_STALL_MS) return

    for (const source of this.#sources.values())
      source.lastActiveAt = Math.max(source.lastActiveAt, now - MIN_SILENCE_TIMEOUT_MS / 2)
  }

  /** Requests blocks round-robin, one per source, so that a shared limit does not starve the last source. */
  #requestBlocks(now: number, maxRequests: number, admit: (wanted: PlannedBlockRequest) => boolean): void {
    const requests = new Map<PeerKey, number[]>()

    const { inFlight } = this.#table
    const piecesPerBlock = BLOCK_BYTES / (this.#groupBytes ?? BLOCK_BYTES)
    const unverified = inFlight.values().reduce((count, { held }) => count + Number(held), 0)
    const isBehind = unverified >= MAX_UNVERIFIED_BLOCKS * piecesPerBlock
    let capacity = isBehind ? 0 : MAX_IN_FLIGHT_BLOCKS * piecesPerBlock - inFlight.size
    let left = maxRequests

    const candidates = new Set(this.#sources.values().filter(source => source.busyUntil <= now))
    while (candidates.size > 0 && left > 0) {
      for (const source of candidates) {
        const { peer, cursor } = source
        const window = peer === this.orderedSource ? MAX_REQUEST_WINDOW : requestWindowOf(source, now)
        const hasRoom = left > 0 && source.requested.size < window
        const block = hasRoom ? this.#pickBlock(source, capacity > 0, now) : undefined

        if (block === undefined || !admit(this.#planRequest(peer, block))) {
          if (block !== undefined) source.cursor = cursor
          candidates.delete(source)
          continue
        }

        left--
        if (this.#table.isMissing(block)) capacity--
        this.#recordRequest(source, block, now)

        const blocks = requests.get(peer)
        if (blocks === undefined) requests.set(peer, [block])
        else blocks.push(block)
      }
    }

    for (const [peer, blocks] of requests) this.#actions.push({ kind: 'request', peer, blocks })
  }

  #planRequest(peer: PeerKey, block: number): PlannedBlockRequest {
    return {
      peer,
      block,
      isRead: this.#isNeededByReader(block, URGENT_READER_BLOCKS),
      isRepeated: !this.#table.isMissing(block)
    }
  }

  #recordRequest(source: SwarmSource, block: number, now: number): void {
    if (source.requested.size === 0) {
      source.lastActiveAt = now
      source.meter.skipIdleTime(now)
    }

    source.requested.add(block)
    this.#table.request(block, source.peer, now)
  }

  #pickBlock(source: SwarmSource, mayBegin: boolean, now: number): number | undefined {
    const block = this.#pickBest(source, mayBegin, now)
    const isDeferred = block !== undefined && source.takenUntil > now && this.#table.availabilityOf(block) > 0
    return isDeferred ? undefined : block
  }

  #pickBest(source: SwarmSource, mayBegin: boolean, now: number): number | undefined {
    const isUrgent = (block: number): boolean => this.#isNeededByReader(block, URGENT_READER_BLOCKS)
    const late = this.#readers.size === 0 ? undefined : this.#pickSlowestBlock(source, now, isUrgent)
    if (late !== undefined) return late

    if (this.#table.missingCount === 0) return this.#pickSlowestBlock(source, now, () => true)
    if (!mayBegin) return undefined

    const next =
      this.#pickForReaders(source, false) ?? this.#pickForReaders(source, true) ?? this.#pickInOrder()
    if (next !== undefined) return next

    const found = this.#sequential
      ? this.#table.pickFirst(source.have, source.cursor)
      : this.#table.pickRarest(source.have, source.cursor)
    source.cursor = found.next >= this.#table.size ? 0 : found.next
    return found.block
  }

  #pickInOrder(): number | undefined {
    if (this.#order.length === 0 || this.#singleSource === undefined) return undefined

    this.#order.length = this.#order.findLastIndex(block => this.#table.isMissing(block)) + 1
    return this.#order.at(-1)
  }

  /**
   * Returns the missing block, among those that the source has, that a streaming reader will reach soonest.
   */
  #pickForReaders(source: SwarmSource, isAhead: boolean): number | undefined {
    let best: number | undefined
    let bestDistance = Number.POSITIVE_INFINITY
    for (const [reader, position] of this.#readers) {
      const isReadAhead = typeof reader !== 'symbol'
      if (isReadAhead !== isAhead) continue

      const { block } = this.#table.pickFirst(source.have, position)

      if (block === undefined || block - position >= bestDistance) continue
      best = block
      bestDistance = block - position
    }

    return best
  }

  #urgentPositions(): number[] {
    return [...this.#readers].flatMap(([reader, position]) => (typeof reader === 'symbol' ? position : []))
  }

  /**
   * Whether `block` is among the next `count` blocks of a streaming reader, not counting read-ahead readers.
   */
  #isNeededByReader(block: number, count: number): boolean {
    return (
      this.#readers.size > 0 &&
      this.#urgentPositions().some(position => block >= position && block < position + count)
    )
  }

  /**
   * After a streaming reader seeks, cancels the requests queued at the sources, except for blocks just ahead
   * of a reader's position.
   */
  #cancelQueuedRequests(): void {
    for (const source of this.#sources.values()) {
      const [, ...waiting] = source.requested
      this.#cancel(
        source,
        waiting.filter(block => !this.#isNeededByReader(block, READ_AHEAD_BLOCKS))
      )
    }
  }

  #cancel(source: SwarmSource, blocks: number[]): void {
    if (blocks.length === 0) return

    for (const block of blocks) {
      source.requested.delete(block)
      this.#table.release(block, source.peer)
    }

    this.#actions.push({ kind: 'cancel', peer: source.peer, blocks })
  }

  /**
   * Among the blocks requested from other sources, returns the one that would arrive last, if `source` can
   * deliver it in half the time.
   */
  #pickSlowestBlock(
    source: SwarmSource,
    now: number,
    isEligible: (block: number) => boolean
  ): number | undefined {
    let worst: number | undefined
    let worstMs = 2 * etaMs(source, source.requested.size + 1, now)

    for (const [block, { requestedFrom, held }] of this.#table.inFlight) {
      if (held || requestedFrom.size >= MAX_END_GAME_SOURCES || requestedFrom.has(source.peer)) continue
      if (!hasBlock(source, block) || !isEligible(block)) continue

      for (const [peer, requestedAt] of requestedFrom) {
        const otherSource = this.#sources.get(peer)
        if (otherSource === undefined) continue
        const arrivesInMs = requestedBlockEtaMs(otherSource, block, requestedAt, now)
        if (arrivesInMs <= worstMs) continue
        worst = block
        worstMs = arrivesInMs
      }
    }

    return worst
  }

  /** Marks `blocks` as unavailable from the source, regardless of what it advertised. */
  #markUnavailable(source: SwarmSource, blocks: number[]): void {
    if (source.have === 'all') {
      source.have = Bitset.full(this.#table.size)
      this.#table.adjustSourceAvailability(source.have, 1)
    }

    for (const block of blocks) {
      if (source.have.has(block)) this.#table.adjustAvailability(block, -1)
      source.have.delete(block)
    }
  }

  #dropSource(peer: PeerKey, reason: string): void {
    if (!this.#sources.has(peer)) return

    this.drops.add(reason)
    this.removeSource(peer)
    this.#actions.push({ kind: 'drop', peer, reason })
  }
}

function activityOf(source: SwarmSource, now: number): SourceActivity {
  if (source.busyUntil > now) return { status: 'busy', position: source.position }
  return { status: source.requested.size > 0 ? 'active' : 'waiting' }
}
