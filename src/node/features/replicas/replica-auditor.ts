/**
 * Drives the audit of each remote replica from the holder's rehash to a verdict. See ../../replicas/audit.ts.
 *
 *   request-rehash ──▶ await-rehash ──▶ prove ──▶ passed, or failed
 *          ▲──holder restarted──┘ ▲──unsure──┘
 */
import type { PeerKey } from '../../../base/ports.ts'
import { AUDIT_SAMPLE_SIZES, type Audit, isAuditDue, type RemoteReplica } from '../../../replicas/index.ts'
import type { ReplicaStatusResponse } from '../../../wire/replica-message.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import type { ReplicaContext } from './replica-context.ts'
import type { ReplicaPlacer } from './replica-placer.ts'

const PROOFS_PER_PEER = 4
/** The slowest rehash rate that an audit waits for, in bytes per ms. */
const SLOWEST_REHASH = 1_000
/** The least time for which an audit waits for a complete replica to be served, in ms. */
const MIN_WAIT_MS = 15_000

export class ReplicaAuditor {
  readonly #ports: ReplicaContext & { placer: ReplicaPlacer }
  readonly #proofs = new KeyedTaskQueue<PeerKey>(PROOFS_PER_PEER)

  constructor(ports: ReplicaContext & { placer: ReplicaPlacer }) {
    this.#ports = ports
  }

  async whenIdle(): Promise<void> {
    await this.#proofs.whenIdle()
  }

  /** Starts an audit, replacing any audit in progress. */
  begin({ holder }: RemoteReplica): void {
    holder.audit = { begunAt: this.#ports.clock.now(), step: 'request-rehash' }
  }

  beginIfDue({ file, holder }: RemoteReplica, intervalMs: number): void {
    if (!isAuditDue(holder, this.#ports.clock.now(), intervalMs)) return
    // If this node is itself a holder, its first audit only samples the replica, because the node that
    // requested the replica has just had it verified.
    if (file.copy !== undefined && holder.auditedAt === undefined)
      holder.audit = { begunAt: null, step: 'await-rehash' }
    else this.begin({ file, holder })
  }

  /**
   * Advances the audit that was in progress when the holder was polled.
   *
   * @param heldBytes - the total size of all replicas at that holder, which rehashes them sequentially
   */
  onResponse(
    replica: RemoteReplica,
    audit: Audit,
    { state, bytes, rehash }: ReplicaStatusResponse,
    heldBytes: number
  ): void {
    const { uptime, options, onError } = this.#ports
    const { file, holder } = replica
    holder.isSampledOnly = rehash === undefined
    if (holder.audit !== audit || audit.step === 'prove' || (state !== 'here' && bytes < file.order.size))
      return
    audit.completeAt ??= uptime()
    const limitMs = Math.max(MIN_WAIT_MS, options.reserveMs) + heldBytes / SLOWEST_REHASH
    if (uptime() - audit.completeAt > limitMs) this.recordVerdict(replica, 'failed')
    else if (state !== 'here') return
    else if (rehash === 'running') audit.step = 'await-rehash'
    else if (rehash === 'none' && audit.begunAt !== null) audit.step = 'request-rehash'
    else {
      audit.step = 'prove'
      this.#proofs.run(holder.peer, () => this.#prove(replica, audit)).catch(onError)
    }
  }

  /**
   * Records an audit's verdict. A failed replica is replaced but stays listed, because it may be repaired or
   * be the last one left.
   */
  recordVerdict({ file, holder }: RemoteReplica, verdict: 'passed' | 'failed'): void {
    const { files, placer, clock } = this.#ports
    if (verdict === 'passed') {
      holder.checkedAt = holder.audit?.begunAt ?? holder.checkedAt
      holder.badBlock = undefined
    }
    Object.assign(holder, { verdict, audit: undefined, auditedAt: clock.now() })
    placer.requestReplicas(file)
    files.markChanged(file)
  }

  async #prove(replica: RemoteReplica, audit: Audit): Promise<void> {
    const { proofs, files, signal } = this.#ports
    const { file, holder } = replica
    const isCurrent = (): boolean => holder.audit === audit && file.holders.includes(holder)
    if (!isCurrent()) return
    const sample =
      holder.isSampledOnly === true && audit.begunAt !== null
        ? AUDIT_SAMPLE_SIZES.wide
        : AUDIT_SAMPLE_SIZES.spot
    const proof = await proofs.request(holder.peer, file.order.cid, {
      sample,
      first: holder.badBlock,
      signal
    })
    if (!isCurrent()) return
    if (proof.verdict === 'passed') return this.recordVerdict(replica, 'passed')
    if (proof.verdict !== 'failed') {
      audit.step = 'await-rehash'
      return files.wakeWaiters(file)
    }
    const isFirstFailure = holder.badBlock === undefined
    holder.badBlock = proof.at
    if (holder.verdict === 'passed') holder.verdict = undefined
    files.markChanged(file)
    // A rehash makes the holder find the damage and repair it.
    if (holder.isSampledOnly !== true && isFirstFailure) return this.begin(replica)
    this.recordVerdict(replica, 'failed')
  }
}
