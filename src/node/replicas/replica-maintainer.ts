/**
 * Keeps the ordered number of verified copies on other nodes: polls and audits the holders, and replaces those that fail.
 */
import type { PeerKey } from '../../base/ports.ts'
import {
  type Holder,
  isInProgress,
  isVerified,
  type ReplicatedFile,
  remoteReplicaCount,
  StallWatch
} from '../../replicas/index.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { sleep } from '../timing/timers.ts'
import { Auditor } from './auditor.ts'
import { HolderPolls, type HolderPollsPorts } from './holder-polls.ts'
import { type PlacementTrigger, ReplicaPlacer } from './replica-placer.ts'

/** Progress is reported at least this often, so that a wait shows its reason, ms. */
const HEARTBEAT_MS = 5_000
/** Shortest interval between two progress reports about many files, ms. */
const REPORT_MS = 250

export type ReplicaMaintainerPorts = Omit<HolderPollsPorts, 'placer' | 'auditor'>

export class ReplicaMaintainer {
  readonly #ports: ReplicaMaintainerPorts
  readonly #placer: ReplicaPlacer
  readonly #auditor: Auditor
  readonly #polls: HolderPolls
  readonly #stalls = new StallWatch()

  constructor(ports: ReplicaMaintainerPorts) {
    this.#ports = ports
    this.#placer = new ReplicaPlacer(ports)
    this.#auditor = new Auditor({ ...ports, placer: this.#placer })
    this.#polls = new HolderPolls({ ...ports, placer: this.#placer, auditor: this.#auditor })
  }

  async idle(): Promise<void> {
    for (const part of [this.#polls, this.#auditor, this.#placer]) await part.idle()
  }

  /** Starts the polls that are due. @returns whether more will be due shortly */
  tick(): boolean {
    return this.#polls.tick()
  }

  /** Gives up on stalled transfers, and retries files that have too few copies. */
  review(): void {
    const { files, uptime, options } = this.#ports
    const stalled = new Set(this.#stalls.stalled(files.active(), uptime(), options))
    for (const file of files.active())
      for (const holder of file.holders) {
        if (!stalled.has(holder.peer) || holder.hasAll || !isInProgress(holder)) continue
        if (file.hasNoSource !== true) this.#placer.avoid(holder.peer, options.repairAfterMs)
        this.#auditor.conclude({ file, holder }, 'failed')
      }
    this.#placer.retryAll()
  }

  /** Peers that keep files for others have connected. */
  onConnected(peers: ReadonlySet<PeerKey>): void {
    for (const { holders } of this.#ports.files.active())
      for (const holder of holders) if (peers.has(holder.peer)) holder.polledAt = undefined
    this.#placer.retryAll()
  }

  discountExcluded(): void {
    this.#polls.discountExcluded()
  }

  /** Why a file has too few verified copies, for people. */
  reasonFor(file: ReplicatedFile): string {
    const underWay = file.holders.filter(isInProgress)
    if (file.holders.some(({ polledAt }) => polledAt === undefined)) return 'waiting for holders to respond'
    if (underWay.some(({ bytes }) => bytes < file.order.size)) return 'holders are fetching it'
    if (underWay.length > 0) return 'verifying the copies'
    if (this.#placer.isPlacing(file)) return 'looking for holders'
    const noRoom = 'no other connected node has space (nodes offer space with: p2pnode start --pledge SIZE)'
    if (this.#placer.wasGivenUp(file) || file.holders.some(({ verdict }) => verdict === 'failed'))
      return `a holder could not store an intact copy, and ${noRoom}`
    if (file.holders.some(({ peer }) => this.#ports.isExcluded(peer)))
      return `a holder is blocked or was removed from the group, and ${noRoom}`
    return file.holders.some(({ awayMs }) => awayMs > 0)
      ? `a holder is not responding, and ${noRoom}`
      : noRoom
  }

  /** Whether the number of verified copies of a file is still expected to change. */
  isUnsettled(file: ReplicatedFile): boolean {
    const unpolled = file.holders.filter(({ polledAt }) => polledAt === undefined)
    if (remoteReplicaCount(file) >= file.order.copies) return unpolled.some(isVerified)
    return (
      unpolled.length > 0 ||
      this.#placer.isPlacing(file) ||
      (file.hasNoSource !== true && file.holders.some(isInProgress))
    )
  }

  /**
   * Audits all copies of `wanted` afresh and orders the missing ones, yielding on progress. When it ends, nothing more can be
   * done for now, and every verified copy has passed an audit since the call, at a holder that has just answered.
   */
  async *secure(
    wanted: readonly ReplicatedFile[],
    urgency: PlacementTrigger,
    signal: AbortSignal
  ): AsyncGenerator<void> {
    using urged = new DisposableStack()
    for (const file of wanted) {
      this.#distrust(file)
      urged.use(this.#placer.urge(file, urgency))
    }
    const verified = (): Set<Holder> => new Set(wanted.flatMap(({ holders }) => holders.filter(isVerified)))
    yield* this.#untilSettled(wanted, signal)
    // A holder that passed early may have died while others were copying.
    for (let called = new Set<Holder>(); !verified().isSubsetOf(called); ) {
      called = verified()
      await this.rollCall(wanted, signal)
      yield* this.#untilSettled(wanted, signal)
    }
  }

  /** Polls the holders of all verified copies. If `signal` aborts first, it resolves with some still unpolled. */
  async rollCall(wanted: readonly ReplicatedFile[], signal: AbortSignal): Promise<void> {
    for (const { holders } of wanted)
      for (const holder of holders) if (isVerified(holder)) holder.polledAt = undefined
    this.#ports.files.changes.notify()
    for (const file of wanted) {
      const changes = this.#ports.files.changesOf(file)
      while (
        !signal.aborted &&
        file.holders.some(holder => isVerified(holder) && holder.polledAt === undefined)
      )
        await changes.after(changes.count, signal)
    }
  }

  async *#untilSettled(wanted: readonly ReplicatedFile[], signal: AbortSignal): AsyncGenerator<void> {
    const { files } = this.#ports
    const changes = wanted.length === 1 ? files.changesOf(wanted[0] as ReplicatedFile) : files.changes
    for (;;) {
      signal.throwIfAborted()
      if (!wanted.some(file => this.isUnsettled(file))) return
      const seen = changes.count
      yield
      using heartbeat = timeLimit(this.#ports.clock, HEARTBEAT_MS, signal)
      if (wanted.length > 1) await sleep(this.#ports.clock, REPORT_MS)
      await changes.after(seen, heartbeat.signal)
    }
  }

  #distrust(file: ReplicatedFile): void {
    file.hasNoSource = false
    for (const holder of file.holders) {
      holder.polledAt = undefined
      holder.verdict = undefined
      this.#auditor.begin({ file, holder })
    }
    this.#ports.files.progressed(file)
  }
}
