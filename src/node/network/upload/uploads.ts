/**
 * Manages uploads: admits peers to upload slots, applies rate limits, and records the bytes sent to each
 * peer.
 */

import { adjustCount } from '../../../base/adjust-count.ts'
import { PeerRateLimiters } from '../../../base/peer-token-buckets.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { TokenBucket } from '../../../base/token-bucket.ts'
import {
  RateMeter,
  type SlotDecision,
  UnsentBlocksFirstPolicy,
  UploadBacklog,
  UploadSlots
} from '../../../swarm/index.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { Upload } from '../../api/api.ts'
import type { UploadedContent } from './requested-folders.ts'
import type { UploadLog } from './upload-log.ts'

/** The idle time after which an unfinished upload is removed from the list, in ms. */
const UPLOAD_IDLE_MS = 60_000
/** Sending bytes after being idle for longer than this triggers `onBegan`, in ms. */
const IDLE_GAP_MS = 2_000
/**
 * The maximum number of upload records, one per peer and file, including finished uploads. The least recently
 * active is evicted.
 */
const MAX_UPLOADS = 1_024
/** The maximum number of peers whose rate limit state is retained. */
const MAX_LIMITED_PEERS = 1_024
/** The maximum number of downloads tracked per peer: enough for four folders and their active files. */
const MAX_FETCHED_ROOTS = 128
/**
 * The request rate limit per peer. Each small file in a batched request counts, because each needs a lookup.
 */
const REQUEST_RATE = { perSecond: 4_000, burst: 8_000 }

/**
 * Under a rate limit, data is sent in chunks of a fraction of one second's allowance, so that it flows
 * steadily.
 */
const PARTS_PER_S = 8
const MIN_PART_BYTES = 1024
const MAX_PART_BYTES = 64 * 1024

/** The burst allowed after an idle period, in seconds at the configured rate. */
const BURST_S = 0.5

export interface UploadOptions {
  clock: Clock
  /** The number of peers that are served blocks concurrently. */
  slots?: number
  /** The rate limits in bytes/s, in total and per peer. Unlimited if absent. */
  bytesPerSecond?: number | undefined
  peerBytesPerSecond?: number | undefined
  /** Whether the peer has announced that it provides the file itself. */
  isProvider: (peer: PeerKey, root: string) => boolean
  folderOf: (peer: PeerKey, root: string) => Pick<Upload, 'folder' | 'restricted'>
  history: Pick<UploadLog, 'onSent'> & { folders: Pick<UploadLog['folders'], 'onFolderRequested'> }
  /** Logs a transition. `root` may be private. */
  log?: ((peer: PeerKey, outcome: string, root?: string) => void) | undefined
  /** Called when sending starts after an idle period. */
  onBegan: (upload: Pick<Upload, 'peerId' | 'cid' | 'name'>) => void
}

interface UploadRecord {
  peerId: PeerKey
  cid: string
  name: string
  size: number | undefined
  bytes: number
  meter: RateMeter
  movedAt: number
  /** The wall-clock equivalent of `movedAt`, in ms since the epoch. */
  sentAt: number
  hasArrived: boolean
  /** The uploaded file's folder, and whether it is restricted. Looked up when the upload is first listed. */
  place?: Pick<Upload, 'folder' | 'restricted'> | undefined
}

interface UploadedFile {
  root: string
  name: string
  size?: number
}

interface PeerLimits {
  requests: TokenBucket
  bytes: TokenBucket | undefined
}

/** The admission decision for a block request. `end` must be called once the blocks are sent or abandoned. */
export type UploadPermit =
  { kind: 'go'; end(isSent: boolean): void } | { kind: 'taken' } | Extract<SlotDecision, { kind: 'busy' }>

export class Uploads {
  #options: UploadOptions
  readonly #clock: Clock
  readonly #slots: UploadSlots
  #totalBucket: TokenBucket | undefined
  #limits: PeerRateLimiters<PeerLimits>
  readonly #records = new Map<string, UploadRecord>()
  /** The file that each queued peer requested last. */
  readonly #waiting = new Map<PeerKey, UploadedFile>()
  readonly #streams = new Map<PeerKey, number>()
  readonly #firstCopies = new UnsentBlocksFirstPolicy()
  readonly #backlog: UploadBacklog
  /** For each peer, the cids for which it has requested a list of other sources. */
  readonly #fetching = new Map<PeerKey, Map<string, true>>()
  #sentAt = Number.NEGATIVE_INFINITY

  constructor(options: UploadOptions) {
    this.#options = options
    this.#clock = options.clock
    this.#slots = new UploadSlots(options.slots)
    this.#backlog = new UploadBacklog(options.clock.steadyNow())
    this.#totalBucket = byteBucket(options.bytesPerSecond, options.clock.steadyNow())
    this.#limits = peerLimits(options.peerBytesPerSecond)
  }

  /** Changes the rate limits, including for running uploads. */
  setRates(bytesPerSecond: number | undefined, peerBytesPerSecond: number | undefined): void {
    this.#options = { ...this.#options, bytesPerSecond, peerBytesPerSecond }
    this.#totalBucket = byteBucket(bytesPerSecond, this.#clock.steadyNow())
    this.#limits = peerLimits(peerBytesPerSecond)
  }

  /**
   * Counts a new stream of the peer. The peer's slot is released when its last stream closes. The host limits
   * the number of streams.
   */
  onStreamOpened(peer: PeerKey): void {
    adjustCount(this.#streams, peer, 1)
  }

  onStreamClosed(peer: PeerKey): void {
    if (adjustCount(this.#streams, peer, -1) > 0) return
    this.#slots.release(peer)
    this.#waiting.delete(peer)
    this.#fetching.delete(peer)
    this.#firstCopies.endSession(peer)
    this.#options.log?.(peer, 'last stream closed')
  }

  /** Records a request for content that this node lacks, or that the peer may not read. */
  onNotFound(peer: PeerKey, root: string): void {
    this.#options.log?.(peer, 'refused: not-found', root)
  }

  /** Requests an upload slot for the peer. If none is free, records that the peer is waiting for the file. */
  requestSlot(peer: PeerKey, { root, name }: UploadedFile): SlotDecision {
    const decision = this.#slots.request(peer, this.#clock.steadyNow())
    if (decision.kind === 'busy' && !this.#waiting.has(peer))
      this.#options.log?.(peer, `queued at position ${decision.position}`, root)

    if (decision.kind === 'go') this.#waiting.delete(peer)
    else this.#waiting.set(peer, { root, name })
    return decision
  }

  /**
   * Decides whether to admit a request that begins with `block`.
   * @param isInCrowd - whether the peer can also fetch the file from other sources
   */
  admitRequest(peer: PeerKey, file: UploadedFile, block: number, isInCrowd: boolean): UploadPermit {
    const now = this.#clock.steadyNow()
    const usesBacklog = isInCrowd && (file.size ?? 0) > BLOCK_BYTES
    if (usesBacklog && !this.#backlog.admits(peer, file.root, now)) return { kind: 'busy', position: 1 }
    const slot = this.requestSlot(peer, file)
    if (slot.kind === 'busy') return slot
    const releaseClaim = this.#firstCopies.claim(peer, `${file.root} ${block}`, isInCrowd)
    if (releaseClaim === undefined) return { kind: 'taken' }
    const leaveBacklog = usesBacklog ? this.#backlog.add(peer, file.root, now) : undefined
    return {
      kind: 'go',
      end: isSent => {
        releaseClaim(isSent)
        leaveBacklog?.()
      }
    }
  }

  /**
   * Records that a stream of the peer has started or finished sending blocks. An idle slot may be reassigned.
   */
  trackSending(peer: PeerKey, change: 'begins' | 'ends'): void {
    this.#slots.onStreamActivity(peer, change, this.#clock.steadyNow())
  }

  /**
   * Returns the delay in ms before the peer's next request, for `files` files, may be handled. If it is 0,
   * the request is charged to the rate limit.
   */
  requestWaitMs(peer: PeerKey, files = 1): number {
    const now = this.#clock.steadyNow()
    const { requests } = this.#limits.forPeer(peer, now)
    return requests.take(files, now) ? 0 : requests.waitMs(files, now)
  }

  /** The maximum upload rate to one peer, in bytes/s. */
  get maxRate(): number {
    const { bytesPerSecond = Number.POSITIVE_INFINITY, peerBytesPerSecond = Number.POSITIVE_INFINITY } =
      this.#options
    return Math.min(bytesPerSecond, peerBytesPerSecond)
  }

  /** The chunk size for rate-limited sending, in bytes. Undefined if there is no rate limit. */
  get chunkBytes(): number | undefined {
    const rate = this.maxRate
    if (rate === Number.POSITIVE_INFINITY) return undefined
    return Math.min(MAX_PART_BYTES, Math.max(MIN_PART_BYTES, Math.floor(rate / PARTS_PER_S)))
  }

  /** Charges `bytes` to the rate limits, and returns the delay in ms before they may be sent to the peer. */
  sendWaitMs(peer: PeerKey, bytes: number): number {
    const now = this.#clock.steadyNow()
    const own = this.#limits.forPeer(peer, now).bytes
    return Math.max(own?.reserve(bytes, now) ?? 0, this.#totalBucket?.reserve(bytes, now) ?? 0)
  }

  /** Marks the peer's slot as active, because data is in flight to the peer. */
  touch(peer: PeerKey): void {
    this.#slots.touch(peer, this.#clock.steadyNow())
  }

  onFolderRequested(peer: PeerKey, folder: UploadedContent): void {
    this.#options.history.folders.onFolderRequested(peer, folder)
  }

  /** Forgets the files that were sent. A running upload reappears with its next bytes. */
  clear(): void {
    this.#records.clear()
  }

  /** Records that `bytes` of a block were sent to the peer. */
  onSent(peer: PeerKey, file: UploadedContent, bytes: number): void {
    const now = this.#clock.steadyNow()
    this.#slots.touch(peer, now)
    this.#backlog.onSent(peer, file.root, bytes, now)
    this.#options.history.onSent(peer, file, bytes)

    const key = `${peer} ${file.root}`
    const known = this.#records.get(key)
    const record = known ?? {
      peerId: peer,
      cid: file.root,
      name: file.name,
      size: file.size,
      bytes: 0,
      meter: new RateMeter(now),
      movedAt: now,
      sentAt: 0,
      hasArrived: false
    }
    this.#logTransitions(record, bytes)
    record.bytes += bytes
    record.movedAt = now
    record.sentAt = this.#clock.now()
    record.meter.add(bytes, now)
    setMostRecent(this.#records, key, record, MAX_UPLOADS)
    if (now - this.#sentAt > IDLE_GAP_MS)
      this.#options.onBegan({ peerId: peer, cid: file.root, name: file.name })
    this.#sentAt = now
  }

  #logTransitions({ peerId, cid, bytes, size = Infinity }: UploadRecord, addedBytes: number): void {
    // A record accumulates repeated uploads of its file.
    const before = bytes % size
    if (before === 0) this.#options.log?.(peerId, 'started', cid)
    if (before + addedBytes >= size) this.#options.log?.(peerId, `sent ${size} bytes`, cid)
  }

  /** Lists active and finished uploads, least recently active first, followed by the queued ones. */
  list(): Upload[] {
    const now = this.#clock.steadyNow()
    const sent: Upload[] = []
    for (const [key, record] of this.#records) {
      const { peerId, cid, name, bytes, meter, movedAt, sentAt } = record
      const state = this.#stateOf(record)
      if (state === 'sending' && now - movedAt > UPLOAD_IDLE_MS) this.#records.delete(key)
      else {
        const rate = Math.round(meter.rate(now))
        record.place ??= this.#options.folderOf(peerId, cid)
        sent.push({ peerId, cid, name, bytes, rate, state, position: null, sentAt, ...record.place })
      }
    }
    const queue = this.#slots.queue(now)
    const waiting = queue.flatMap((peerId, i): Upload[] => {
      const file = this.#waiting.get(peerId)
      if (file === undefined) return []
      return [
        {
          peerId,
          cid: file.root,
          name: file.name,
          bytes: 0,
          rate: 0,
          state: 'waiting',
          position: i + 1,
          ...this.#options.folderOf(peerId, file.root)
        }
      ]
    })
    const isWaiting = new Set(waiting.map(({ peerId, cid }) => `${peerId} ${cid}`))
    return [...sent.filter(({ peerId, cid }) => !isWaiting.has(`${peerId} ${cid}`)), ...waiting]
  }

  #stateOf(record: UploadRecord): Upload['state'] {
    record.hasArrived ||= this.#options.isProvider(record.peerId, record.cid)
    if (record.hasArrived) return 'arrived'
    return record.size !== undefined && record.bytes >= record.size ? 'sent' : 'sending'
  }

  /** Records the peer as a downloader of `root` for as long as the peer has an open stream. */
  recordFetcher(peer: PeerKey, root: string): void {
    if (!this.#streams.has(peer)) return
    const roots = this.#fetching.get(peer) ?? new Map<string, true>()
    this.#fetching.set(peer, roots)
    setMostRecent(roots, root, true, MAX_FETCHED_ROOTS)
  }

  /**
   * Returns the peers that are downloading a file or folder, newest first, followed by peers that were
   * recently sent blocks of it.
   */
  fetchersOf(root: string): PeerKey[] {
    return [
      ...[...this.#fetching].flatMap(([peer, roots]) => (roots.has(root) ? peer : [])).reverse(),
      ...[...this.#records.values()].filter(({ cid }) => cid === root).map(({ peerId }) => peerId)
    ]
  }
}

function peerLimits(bytesPerSecond: number | undefined): PeerRateLimiters<PeerLimits> {
  const createLimits = (now: number): PeerLimits => ({
    requests: new TokenBucket(REQUEST_RATE, now),
    bytes: byteBucket(bytesPerSecond, now)
  })
  return new PeerRateLimiters(createLimits, MAX_LIMITED_PEERS)
}

function byteBucket(perSecond: number | undefined, now: number): TokenBucket | undefined {
  if (perSecond === undefined) return undefined
  return new TokenBucket({ perSecond, burst: Math.max(MAX_PART_BYTES, perSecond * BURST_S) }, now)
}
