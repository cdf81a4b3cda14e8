/**
 * Simulates one node's downloads in virtual time. The scheduler and request gate are real; peers, connections
 * and disks are simulated.
 */
import { join } from 'node:path'
import type { Random } from '../../../../../../src/base/ports.ts'
import {
  type Permit,
  RequestGate,
  type RequestGateHandle
} from '../../../../../../src/node/files/download/scheduling/request-gate.ts'
import { type Schedule, schedule } from '../../../../../../src/node/files/download/scheduling/scheduler.ts'
import type {
  DownloadKind,
  DownloadSnapshot,
  SchedulerInput
} from '../../../../../../src/node/files/download/scheduling/scheduler-types.ts'
import { BLOCK_BYTES } from '../../../../../../src/wire/limits.ts'

export const STEP_MS = 1_000
/** The upload rate of each peer, in blocks per step. */
const RATES = { ana: 0.25, ben: 0.25, cleo: 1, dan: 4, eve: 0.5, fay: 0.1 }
const PEERS = Object.keys(RATES) as Array<keyof typeof RATES>
const KINDS: DownloadKind[] = [
  'folder',
  'folder',
  'folder',
  'file',
  'file',
  'file',
  'file',
  'follow',
  'replica',
  'urgent'
]

interface Block {
  holders: string[]
  status: 'missing' | 'requested' | 'done'
}

export interface Download
  extends Pick<
    DownloadSnapshot,
    'id' | 'account' | 'isFirst' | 'kind' | 'status' | 'isListed' | 'turns' | 'path' | 'startedAt'
  > {
  blocks: Block[]
  diskId: number
  /** Whether disk space is reserved for the download. Undefined until the download is planned. */
  isReserved: boolean | undefined
  requester: RequestGateHandle
}

export interface Request {
  download: Download
  block: Block
  peer: string
  permit: Permit
  /** The number of bytes still to be delivered. */
  left: number
  /** Whether another download's reader was waiting for a block from this peer when the request was sent. */
  isBehindReader: boolean
}

export class DownloadSimulation {
  now = 0
  downloads: Download[] = []
  finished = 0
  readonly online = new Set<string>(PEERS)
  readonly freeBytes = new Map([0, 1].map(id => [id, 120 * BLOCK_BYTES]))
  readonly #random: Random
  readonly #servedAt = new Map<string, number>()
  #gate = new RequestGate({ steadyNow: () => this.now })
  #schedule: Schedule | undefined
  #open: Request[] = []
  #count = 0

  constructor(random: Random) {
    this.#random = random
  }

  /** Applies at most one random event. Returns whether the node has restarted. */
  disturb(): boolean {
    const chance = this.#random.next()
    const peer = this.#pick(PEERS)
    if (chance < 0.02)
      for (let count = this.#below(25); count > 0 && this.downloads.length < 80; count--) this.#add()
    else if (chance < 0.03) this.online.delete(peer)
    else if (chance < 0.06) this.online.add(peer)
    else if (chance < 0.07) this.free(this.#below(2), this.#below(200))
    else if (chance < 0.08 && this.downloads.length > 0) {
      const [moved] = this.downloads.splice(this.#below(this.downloads.length), 1) as [Download]
      this.downloads.unshift(Object.assign(moved, { isFirst: true }))
    } else if (chance < 0.083) this.#restart()
    return chance >= 0.08 && chance < 0.083
  }

  free(disk: number, blocks: number): void {
    this.freeBytes.set(disk, (this.freeBytes.get(disk) as number) + blocks * BLOCK_BYTES)
  }

  decide(): [SchedulerInput, Schedule] {
    this.#close(({ peer }) => !this.online.has(peer))
    const downloads = Object.freeze(this.downloads.map(each => Object.freeze(this.#snapshot(each))))
    const situation = { downloads, freeBytes: new Map(this.freeBytes), servedAt: new Map(this.#servedAt) }
    this.#schedule = schedule(situation, this.now)
    return [situation, this.#schedule]
  }

  /** Applies the latest decisions and advances by one step. Returns the requests that were sent. */
  advance(): Request[] {
    for (const download of this.downloads) this.#applyDecision(download)
    const awaited = new Map(this.downloads.map(each => [each, this.#awaitedBy(each)]))
    for (const [download, peers] of awaited) download.requester.reset(peers)
    const sent = this.downloads.flatMap(download => this.#request(download, awaited))
    for (const peer of PEERS) this.#deliver(peer)
    this.now += STEP_MS
    return sent
  }

  #applyDecision(download: Download): void {
    const decision = this.#schedule?.decisions.get(download.id)
    const { status } = download
    download.turns = decision?.action === 'run' ? decision.turns : []
    if (decision === undefined) {
      download.status = 'waiting'
      if (download.blocks.some(block => block.status !== 'done')) return
      this.downloads = this.downloads.filter(other => other !== download)
      this.finished++
    } else if (decision.action === 'wait') {
      if (status !== 'waiting') download.status = 'ending'
      this.#close(request => request.download === download)
    } else {
      download.status = decision.action === 'run' ? 'running' : 'searching'
      if (download.status !== status) download.startedAt = this.now
      if (decision.action === 'search' && decision.reason === 'no-source') return
      if (decision.action === 'run' && status !== 'running')
        this.#servedAt.set(download.account, ++this.#count)
      // Listing, planning and reserving disk space each take one step.
      if (download.isListed && decision.action === 'run')
        download.isReserved = download.isReserved !== undefined
      download.isListed = true
    }
  }

  #request(download: Download, awaited: ReadonlyMap<Download, string[]>): Request[] {
    if (download.status !== 'running' || !download.isReserved) return []
    const next = this.#nextToRead(download)
    const sent: Request[] = []
    for (const peer of this.#sourcesOf(download))
      for (const block of download.blocks.filter(
        ({ status, holders }) => status === 'missing' && holders.includes(peer)
      )) {
        const wanted = { peer, block: 0, isRead: next.includes(block), isRepeated: false }
        const permit = download.requester.permit(wanted, BLOCK_BYTES)
        if (permit === undefined) break
        block.status = 'requested'
        const readers = [...awaited].flatMap(([other, peers]) => (peers.includes(peer) ? other : []))
        sent.push({
          download,
          block,
          peer,
          permit,
          left: BLOCK_BYTES,
          isBehindReader: readers.length > 0 && !readers.includes(download)
        })
      }
    this.#open.push(...sent)
    return sent
  }

  #deliver(peer: keyof typeof RATES): void {
    let budget = RATES[peer] * BLOCK_BYTES
    for (const request of this.#open.filter(each => each.peer === peer)) {
      const bytes = Math.min(budget, request.left)
      budget -= bytes
      request.left -= bytes
      request.permit.onBytes(bytes)
      if (request.left > 0) break
      const { download, block } = request
      this.#close(each => each === request)
      block.status = 'done'
      if (claimsDisk(download)) this.free(download.diskId, -1)
      if (download.blocks.every(({ status }) => status === 'done')) download.status = 'ending'
    }
  }

  #close(matches: (request: Request) => boolean): void {
    for (const { block, permit } of this.#open.filter(matches)) {
      block.status = 'missing'
      permit.end()
    }
    this.#open = this.#open.filter(request => !matches(request))
  }

  #snapshot(download: Download): DownloadSnapshot {
    const {
      id,
      account,
      isFirst,
      kind,
      status,
      isListed,
      turns,
      path,
      startedAt,
      blocks,
      diskId,
      isReserved
    } = download
    const sources = this.#sourcesOf(download)
    const isBusy = this.#open.some(request => request.download === download)
    const bytes = blocks.filter(block => block.status !== 'done').length * BLOCK_BYTES
    return {
      ...{ id, account, isFirst, kind, status, isListed, turns, path, startedAt },
      sources: Object.freeze(sources),
      hasSource: sources.length > 0 || isBusy,
      needsSlot: !isBusy,
      disk:
        isReserved === undefined || !claimsDisk(download)
          ? undefined
          : Object.freeze({ id: diskId, bytes, isReserved }),
      group: blocks[0]?.holders[0] as string,
      isAwaited: kind === 'urgent'
    }
  }

  #sourcesOf({ blocks }: Download): string[] {
    return [...this.online].filter(peer =>
      blocks.some(({ status, holders }) => status === 'missing' && holders.includes(peer))
    )
  }

  #nextToRead({ kind, blocks }: Download): Block[] {
    return kind === 'urgent' ? blocks.filter(({ status }) => status !== 'done').slice(0, 2) : []
  }

  #awaitedBy(download: Download): string[] {
    return download.status === 'running' ? this.#nextToRead(download).flatMap(({ holders }) => holders) : []
  }

  #add(): void {
    const [kind, owner, other] = [this.#pick(KINDS), this.#pick(PEERS), this.#pick(PEERS)]
    const overlap = this.#pick([0, 0, 0.5, 1])
    const path = join(
      '/music',
      `artist ${this.#below(30)}`,
      ...(this.#below(5) > 0 ? [`album ${this.#below(3)}`] : [])
    )
    const download = {
      id: `${kind} ${++this.#count}`,
      account: this.#pick(['', '', 'guest']),
      isFirst: false,
      kind,
      path: kind === 'urgent' ? undefined : path,
      diskId: this.#below(2),
      blocks: Array.from({ length: 2 + this.#below(kind === 'folder' ? 16 : 6) }, () => ({
        holders: this.#random.next() < overlap ? [owner, other] : [owner],
        status: 'missing'
      }))
    } as Download
    this.downloads.push(this.#load(download))
  }

  #restart(): void {
    this.#close(() => true)
    this.#gate = new RequestGate({ steadyNow: () => this.now })
    this.#servedAt.clear()
    for (const download of this.downloads) this.#load(download)
  }

  #load(download: Download): Download {
    const permissions = {
      mayRun: () => download.status === 'running',
      hasSlot: (peer: string) =>
        download.turns.includes(peer) || this.#schedule?.hasFreeSlot(peer, download.kind) === true,
      id: download.id,
      isAbandoned: () => false,
      isSmall: () => false,
      onAllBlocksRequested: () => undefined
    }
    const status = download.blocks.every(block => block.status === 'done') ? 'ending' : 'waiting'
    const requester = this.#gate.requester(permissions, () => undefined)
    return Object.assign(download, {
      status,
      isListed: false,
      isReserved: undefined,
      turns: [],
      startedAt: -Infinity,
      requester
    })
  }

  #below(count: number): number {
    return Math.floor(this.#random.next() * count)
  }

  #pick<T>(values: readonly T[]): T {
    return values[this.#below(values.length)] as T
  }
}

function claimsDisk({ kind }: Download): boolean {
  return kind !== 'follow' && kind !== 'replica'
}
