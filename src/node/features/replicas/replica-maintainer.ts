/**
 * Maintains the requested number of verified replicas on other nodes: polls and audits the holders, and
 * replaces those that fail.
 */
import type { PeerKey } from '../../../base/ports.ts'
import {
  type Holder,
  HolderStallDetector,
  isReplicaPending,
  isVerified,
  type ReplicatedFile,
  remoteReplicaCount
} from '../../../replicas/index.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { sleep } from '../../timing/timers.ts'
import { HolderPolls, type HolderPollsPorts } from './holder-polls.ts'
import { ReplicaAuditor } from './replica-auditor.ts'
import { type PlacementTrigger, ReplicaPlacer } from './replica-placer.ts'

/** The maximum interval between progress reports, in ms, so that the user sees the reason for a wait. */
const HEARTBEAT_MS = 5_000
/** Shortest interval between two progress reports about many files, ms. */
const REPORT_MS = 250

export type ReplicaMaintainerPorts = Omit<HolderPollsPorts, 'placer' | 'auditor'>

export class ReplicaMaintainer {
  readonly #ports: ReplicaMaintainerPorts
  readonly #placer: ReplicaPlacer
  readonly #auditor: ReplicaAuditor
  readonly #polls: HolderPolls
  readonly #stalls = new HolderStallDetector()

  constructor(ports: ReplicaMaintainerPorts) {
    this.#ports = ports
    this.#placer = new ReplicaPlacer(ports)
    this.#auditor = new ReplicaAuditor({ ...ports, placer: this.#placer })
    this.#polls = new HolderPolls({ ...ports, placer: this.#placer, auditor: this.#auditor })
  }

  async whenIdle(): Promise<void> {
    for (const part of [this.#polls, this.#auditor, this.#placer]) await part.whenIdle()
  }

  /** Starts the polls that are due. @returns whether more will be due shortly */
  tick(): boolean {
    return this.#polls.tick()
  }

  /** Gives up on stalled transfers, and retries files that have too few replicas. */
  retryUnderReplicated(): void {
    const { files, uptime, options } = this.#ports
    const stalled = new Set(this.#stalls.stalledHolders(files.activeFiles(), uptime(), options))
    for (const file of files.activeFiles())
      for (const holder of file.holders) {
        if (!stalled.has(holder.peer) || holder.hasAll || !isReplicaPending(holder)) continue
        if (file.hasNoSource !== true) this.#placer.avoid(holder.peer, options.repairAfterMs)
        this.#auditor.recordVerdict({ file, holder }, 'failed')
      }
    this.#placer.retryAll()
  }

  /** Called when peers that store replicas have connected. */
  onConnected(peers: ReadonlySet<PeerKey>): void {
    for (const { holders } of this.#ports.files.activeFiles())
      for (const holder of holders) if (peers.has(holder.peer)) holder.polledAt = undefined
    this.#placer.retryAll()
  }

  markExcludedHoldersUnresponsive(): void {
    this.#polls.markExcludedHoldersUnresponsive()
  }

  /** Returns a human-readable reason why a file has too few verified replicas. */
  underReplicationReason(file: ReplicatedFile): string {
    const inProgress = file.holders.filter(isReplicaPending)
    if (file.holders.some(({ polledAt }) => polledAt === undefined)) return 'waiting for holders to respond'
    if (inProgress.some(({ bytes }) => bytes < file.order.size)) return 'holders are fetching it'
    if (inProgress.length > 0) return 'verifying the copies'
    if (this.#placer.isFindingHolders(file)) return 'looking for holders'
    const noSpace = 'no other connected node has space (nodes offer space with: p2pnode start --pledge SIZE)'
    if (this.#placer.hasFailedHolder(file) || file.holders.some(({ verdict }) => verdict === 'failed'))
      return `a holder could not store an intact copy, and ${noSpace}`
    if (file.holders.some(({ peer }) => this.#ports.isExcluded(peer)))
      return `a holder is blocked or was removed from the group, and ${noSpace}`
    return file.holders.some(({ awayMs }) => awayMs > 0)
      ? `a holder is not responding, and ${noSpace}`
      : noSpace
  }

  /** Whether the number of verified replicas of a file is still expected to change. */
  mayReplicaCountChange(file: ReplicatedFile): boolean {
    const unpolled = file.holders.filter(({ polledAt }) => polledAt === undefined)
    if (remoteReplicaCount(file) >= file.order.copies) return unpolled.some(isVerified)
    return (
      unpolled.length > 0 ||
      this.#placer.isFindingHolders(file) ||
      (file.hasNoSource !== true && file.holders.some(isReplicaPending))
    )
  }

  /**
   * Re-audits all replicas of `wanted` and requests the missing ones, yielding on progress. It ends when
   * nothing more can be done for now. By then every verified replica has passed an audit since the call, and
   * its holder has just responded.
   */
  async *ensureReplicated(
    wanted: readonly ReplicatedFile[],
    urgency: PlacementTrigger,
    signal: AbortSignal
  ): AsyncGenerator<void> {
    using priorities = new DisposableStack()
    for (const file of wanted) {
      this.#restartAudits(file)
      priorities.use(this.#placer.prioritise(file, urgency))
    }
    const verified = (): Set<Holder> => new Set(wanted.flatMap(({ holders }) => holders.filter(isVerified)))
    yield* this.#untilSettled(wanted, signal)
    // A holder that passed its audit early may have gone offline while others were still fetching.
    for (let polled = new Set<Holder>(); !verified().isSubsetOf(polled);) {
      polled = verified()
      await this.pollVerifiedHolders(wanted, signal)
      yield* this.#untilSettled(wanted, signal)
    }
  }

  /**
   * Polls the holders of all verified replicas. If `signal` aborts first, it resolves with some holders still
   * unpolled.
   */
  async pollVerifiedHolders(wanted: readonly ReplicatedFile[], signal: AbortSignal): Promise<void> {
    for (const { holders } of wanted)
      for (const holder of holders) if (isVerified(holder)) holder.polledAt = undefined
    this.#ports.files.changes.notify()
    for (const file of wanted) {
      const changes = this.#ports.files.changeSignalOf(file)
      while (
        !signal.aborted &&
        file.holders.some(holder => isVerified(holder) && holder.polledAt === undefined)
      )
        await changes.waitForChange(changes.count, signal)
    }
  }

  async *#untilSettled(wanted: readonly ReplicatedFile[], signal: AbortSignal): AsyncGenerator<void> {
    const { files } = this.#ports
    const changes = wanted.length === 1 ? files.changeSignalOf(wanted[0] as ReplicatedFile) : files.changes
    for (;;) {
      signal.throwIfAborted()
      if (!wanted.some(file => this.mayReplicaCountChange(file))) return
      const seen = changes.count
      yield
      using heartbeat = timeLimit(this.#ports.clock, HEARTBEAT_MS, signal)
      if (wanted.length > 1) await sleep(this.#ports.clock, REPORT_MS)
      await changes.waitForChange(seen, heartbeat.signal)
    }
  }

  #restartAudits(file: ReplicatedFile): void {
    file.hasNoSource = false
    for (const holder of file.holders) {
      holder.polledAt = undefined
      holder.verdict = undefined
      this.#auditor.begin({ file, holder })
    }
    this.#ports.files.reportProgress(file)
  }
}
