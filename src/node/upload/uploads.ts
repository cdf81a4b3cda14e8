/**
 * Uploads: who may be sent blocks now, how quickly, and what was sent to whom.
 */

import { PeerRates } from '../../base/peer-buckets.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import { TokenBucket } from '../../base/token-bucket.ts'
import { CrowdBacklog, FirstCopies, RateMeter, type SlotDecision, UploadSlots } from '../../swarm/index.ts'
import { BLOCK_BYTES } from '../../wire/limits.ts'
import type { Upload } from '../api/api.ts'

/** An upload that stopped half way leaves the list after this time, ms. */
const UPLOAD_IDLE_MS = 60_000
/** Bytes that go out after so long a pause are told, ms. */
const PAUSE_MS = 2_000
/** Lines of the list, one for each peer and file, finished ones too; the one that rested longest goes. */
const MAX_UPLOADS = 1_024
/** Peers whose rate limits are remembered; as above. */
const MAX_LIMITED_PEERS = 1_024
/** Downloads of one peer that are remembered: four folders, each with its running files. */
const MAX_FETCHED_ROOTS = 128
/** Requests of one peer, and small files asked for with one: each has to be looked for. */
const REQUEST_RATE = { perSecond: 4_000, burst: 8_000 }

/** What goes out at once where there is a limit, bytes: parts of a second's worth, so that the line flows. */
const PARTS_PER_S = 8
const MIN_PART_BYTES = 1024
const MAX_PART_BYTES = 64 * 1024

/** What goes out without a pause after a rest, in seconds of the rate. */
const BURST_S = 0.5

export interface UploadOptions {
  clock: Clock
  /** Peers that are sent blocks at once. */
  slots?: number
  /** Bytes/s to all peers together, and to each; unlimited when absent. */
  bytesPerSecond?: number | undefined
  peerBytesPerSecond?: number | undefined
  /** Whether a peer says that it has a file itself. */
  offers?: ((peer: PeerKey, root: string) => boolean) | undefined
  folderOf?: ((peer: PeerKey, root: string) => Pick<Upload, 'folder' | 'restricted'>) | undefined
  /** Something goes out again, after a pause. */
  onBegan?: ((upload: Pick<Upload, 'peerId' | 'cid' | 'name'>) => void) | undefined
}

interface Line {
  peerId: PeerKey
  cid: string
  name: string
  /** Of the file. */
  size: number | undefined
  bytes: number
  meter: RateMeter
  movedAt: number
  /** `movedAt` as a date, ms since the epoch. */
  sentAt: number
  hasArrived: boolean
  /** Looked up when it is first listed. */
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

/** `end` must be called once the blocks are sent, or will not be. */
export type UploadPermit =
  | { kind: 'go'; end(isSent: boolean): void }
  | { kind: 'taken' }
  | Extract<SlotDecision, { kind: 'busy' }>

export class Uploads {
  #options: UploadOptions
  readonly #clock: Clock
  readonly #slots: UploadSlots
  #all: TokenBucket | undefined
  #limits: PeerRates<PeerLimits>
  readonly #lines = new Map<string, Line>()
  /** What those in the queue asked for last. */
  readonly #waiting = new Map<PeerKey, UploadedFile>()
  readonly #streams = new Map<PeerKey, number>()
  readonly #firstCopies = new FirstCopies()
  readonly #backlog: CrowdBacklog
  /** Cids whose other sources each peer has asked for. */
  readonly #fetching = new Map<PeerKey, Map<string, true>>()
  #sentAt = Number.NEGATIVE_INFINITY

  constructor(options: UploadOptions) {
    this.#options = options
    this.#clock = options.clock
    this.#slots = new UploadSlots(options.slots)
    this.#backlog = new CrowdBacklog(options.clock.steadyNow())
    this.#all = byteBucket(options.bytesPerSecond, options.clock.steadyNow())
    this.#limits = peerLimits(options.peerBytesPerSecond)
  }

  /** Also for uploads that are running. */
  setRates(bytesPerSecond: number | undefined, peerBytesPerSecond: number | undefined): void {
    this.#options = { ...this.#options, bytesPerSecond, peerBytesPerSecond }
    this.#all = byteBucket(bytesPerSecond, this.#clock.steadyNow())
    this.#limits = peerLimits(peerBytesPerSecond)
  }

  /** A stream of the peer began or ended; its slot goes with the last one. Streams are bounded by the host. */
  opened(peer: PeerKey): void {
    this.#streams.set(peer, (this.#streams.get(peer) ?? 0) + 1)
  }

  closed(peer: PeerKey): void {
    const left = (this.#streams.get(peer) ?? 1) - 1
    if (left > 0) this.#streams.set(peer, left)
    else {
      this.#streams.delete(peer)
      this.#slots.leave(peer)
      this.#waiting.delete(peer)
      this.#fetching.delete(peer)
      this.#firstCopies.leave(peer)
    }
  }

  /** May the peer be sent blocks of `file`? */
  ask(peer: PeerKey, { root, name }: UploadedFile): SlotDecision {
    const answer = this.#slots.ask(peer, this.#clock.steadyNow())
    if (answer.kind === 'go') this.#waiting.delete(peer)
    else this.#waiting.set(peer, { root, name })
    return answer
  }

  /** Admits a request that begins with `block`. @param isInCrowd - the peer has other sources */
  begin(peer: PeerKey, file: UploadedFile, block: number, isInCrowd: boolean): UploadPermit {
    const now = this.#clock.steadyNow()
    const takesTurns = isInCrowd && (file.size ?? 0) > BLOCK_BYTES
    if (takesTurns && !this.#backlog.admits(peer, file.root, now)) return { kind: 'busy', position: 1 }
    const slot = this.ask(peer, file)
    if (slot.kind === 'busy') return slot
    const endCopy = this.#firstCopies.claim(peer, `${file.root} ${block}`, isInCrowd)
    if (endCopy === undefined) return { kind: 'taken' }
    const endTurn = takesTurns ? this.#backlog.add(peer, file.root, now) : undefined
    return {
      kind: 'go',
      end: isSent => {
        endCopy(isSent)
        endTurn?.()
      }
    }
  }

  /** A stream of the peer has got blocks to send, or has sent the last of them: a slot that rests is given away. */
  work(peer: PeerKey, change: 'begins' | 'ends'): void {
    this.#slots.work(peer, change, this.#clock.steadyNow())
  }

  /** Milliseconds to wait before the next request of the peer, for `files`, is looked at. Takes its cost when that is 0. */
  requestWaitMs(peer: PeerKey, files = 1): number {
    const now = this.#clock.steadyNow()
    const { requests } = this.#limits.of(peer, now)
    return requests.take(files, now) ? 0 : requests.waitMs(files, now)
  }

  /** Bytes/s that one peer can get at most. */
  get maxRate(): number {
    const { bytesPerSecond = Number.POSITIVE_INFINITY, peerBytesPerSecond = Number.POSITIVE_INFINITY } =
      this.#options
    return Math.min(bytesPerSecond, peerBytesPerSecond)
  }

  /** Bytes that go to a peer at once; undefined where nothing is limited. */
  get partBytes(): number | undefined {
    const least = this.maxRate
    if (least === Number.POSITIVE_INFINITY) return undefined
    return Math.min(MAX_PART_BYTES, Math.max(MIN_PART_BYTES, Math.floor(least / PARTS_PER_S)))
  }

  /** Milliseconds to wait before `bytes` go to the peer, which are counted now. */
  sendWaitMs(peer: PeerKey, bytes: number): number {
    const now = this.#clock.steadyNow()
    const own = this.#limits.of(peer, now).bytes
    return Math.max(own?.reserve(bytes, now) ?? 0, this.#all?.reserve(bytes, now) ?? 0)
  }

  /** Something is on its way to the peer: its slot does not rest. */
  touch(peer: PeerKey): void {
    this.#slots.touch(peer, this.#clock.steadyNow())
  }

  /** Bytes of a block went out. */
  sent(peer: PeerKey, file: UploadedFile, bytes: number): void {
    const now = this.#clock.steadyNow()
    this.#slots.touch(peer, now)
    this.#backlog.onSent(peer, file.root, bytes, now)
    const key = `${peer} ${file.root}`
    const known = this.#lines.get(key)
    const line = known ?? {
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
    line.bytes += bytes
    line.movedAt = now
    line.sentAt = this.#clock.now()
    line.meter.add(bytes, now)
    setMostRecent(this.#lines, key, line, MAX_UPLOADS)
    if (now - this.#sentAt > PAUSE_MS)
      this.#options.onBegan?.({ peerId: peer, cid: file.root, name: file.name })
    this.#sentAt = now
  }

  /** What was sent, what moved last at the end, then who waits for it. */
  list(): Upload[] {
    const now = this.#clock.steadyNow()
    const sent: Upload[] = []
    for (const [key, line] of this.#lines) {
      const { peerId, cid, name, bytes, meter, movedAt, sentAt } = line
      const state = this.#stateOf(line)
      if (state === 'sending' && now - movedAt > UPLOAD_IDLE_MS) this.#lines.delete(key)
      else {
        const rate = Math.round(meter.rate(now))
        line.place ??= this.#options.folderOf?.(peerId, cid)
        sent.push({ peerId, cid, name, bytes, rate, state, position: null, sentAt, ...line.place })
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
          ...this.#options.folderOf?.(peerId, file.root)
        }
      ]
    })
    const isWaiting = new Set(waiting.map(({ peerId, cid }) => `${peerId} ${cid}`))
    return [...sent.filter(({ peerId, cid }) => !isWaiting.has(`${peerId} ${cid}`)), ...waiting]
  }

  #stateOf(line: Line): Upload['state'] {
    line.hasArrived ||= this.#options.offers?.(line.peerId, line.cid) === true
    if (line.hasArrived) return 'arrived'
    return line.size !== undefined && line.bytes >= line.size ? 'sent' : 'sending'
  }

  /** The peer is named as a downloader of `root` for as long as it has a stream. */
  onFetching(peer: PeerKey, root: string): void {
    if (!this.#streams.has(peer)) return
    const roots = this.#fetching.get(peer) ?? new Map<string, true>()
    this.#fetching.set(peer, roots)
    setMostRecent(roots, root, true, MAX_FETCHED_ROOTS)
  }

  /** Peers that download a file or folder, newest first; then those that were recently sent blocks of it. */
  fetchersOf(root: string): PeerKey[] {
    return [
      ...[...this.#fetching].flatMap(([peer, roots]) => (roots.has(root) ? peer : [])).reverse(),
      ...[...this.#lines.values()].filter(({ cid }) => cid === root).map(({ peerId }) => peerId)
    ]
  }
}

function peerLimits(bytesPerSecond: number | undefined): PeerRates<PeerLimits> {
  const ofPeer = (now: number): PeerLimits => ({
    requests: new TokenBucket(REQUEST_RATE, now),
    bytes: byteBucket(bytesPerSecond, now)
  })
  return new PeerRates(ofPeer, MAX_LIMITED_PEERS)
}

function byteBucket(perSecond: number | undefined, now: number): TokenBucket | undefined {
  if (perSecond === undefined) return undefined
  return new TokenBucket({ perSecond, burst: Math.max(MAX_PART_BYTES, perSecond * BURST_S) }, now)
}
