/**
 * Polls replica holders with `keep` requests. Each peer is polled independently, so a dead peer does not
 * delay the others.
 */
import type { PeerKey } from '../../../base/ports.ts'
import {
  applyPollResponse,
  auditIntervalMs,
  canServeReplica,
  type Holder,
  type RemoteReplica,
  type ReplicatedFile,
  recordMissedPoll
} from '../../../replicas/index.ts'
import { MAX_REPLICA_REQUEST_ITEMS, MAX_REPLICAS } from '../../../wire/limits.ts'
import type {
  HolderContact,
  ReplicaStatusRequest,
  ReplicaStatusResponse
} from '../../../wire/replica-message.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import type { ReplicaAuditor } from './replica-auditor.ts'
import type { ReplicaContext } from './replica-context.ts'
import type { ReplicaPlacer } from './replica-placer.ts'
import type { Tombstones } from './tombstones.ts'

/**
 * The maximum interval between polls of a peer that is fetching or rehashing a replica, in ms. Below this
 * limit, the interval is a tenth of the time that the fetch or rehash has taken so far.
 */
const PROGRESS_MS = 1_000
/**
 * The poll delay added per unfinished transfer or rehash, in ms. It keeps the cost of polling independent of
 * their number.
 */
const DELAY_PER_REPLICA_MS = 4
/**
 * The maximum number of replica holders whose addresses are sent in one request. Even with the longest
 * addresses, they fit into a frame.
 */
const MAX_CONTACTS = 32

export interface HolderPollsPorts extends ReplicaContext {
  placer: ReplicaPlacer
  auditor: ReplicaAuditor
  tombstones: Tombstones
  /** Whether replica holders can fetch a file from this node. */
  isServed(file: ReplicatedFile): Promise<boolean>
}

export class HolderPolls {
  readonly #ports: HolderPollsPorts
  readonly #rounds = new KeyedTaskQueue<PeerKey>(1)
  /**
   * For each peer, the `uptime()` value from which it may be polled again about the replicas that it is
   * fetching or rehashing.
   */
  readonly #pausedUntil = new Map<PeerKey, number>()

  constructor(ports: HolderPollsPorts) {
    this.#ports = ports
  }

  async whenIdle(): Promise<void> {
    await this.#rounds.whenIdle()
  }

  /** Starts the polls that are due. @returns whether more will be due shortly */
  tick(): boolean {
    const { files, uptime, onError } = this.#ports
    const all = files.activeFiles().flatMap(file => file.holders.map(holder => ({ file, holder })))
    for (const [peer, until] of this.#pausedUntil) if (until <= uptime()) this.#pausedUntil.delete(peer)
    for (const [peer, held] of Map.groupBy(all, ({ holder }) => holder.peer))
      if (!this.#rounds.isBusy(peer))
        this.#rounds.run(peer, () => this.#pollDueReplicas(peer, held)).catch(onError)
    return all.some(each => each.holder.polledAt === undefined || isInProgress(each))
  }

  /**
   * Stops counting the replicas on blocked or removed peers. Those peers stay listed, and count again once
   * they respond.
   */
  markExcludedHoldersUnresponsive(): void {
    const { files, isExcluded } = this.#ports
    for (const file of files.activeFiles())
      for (const holder of file.holders) if (isExcluded(holder.peer)) this.#onNoResponse({ file, holder })
  }

  #replicasDueForPoll(peer: PeerKey, held: readonly RemoteReplica[]): RemoteReplica[] {
    const { links, options, uptime, clock } = this.#ports
    const now = uptime()
    const isConnected = links.isConnected(peer)
    const waited = ({ polledAt = -Infinity }: Holder): number => now - polledAt
    const isOverdue = ({ holder }: RemoteReplica): boolean =>
      waited(holder) >= options.pollMs ||
      (isConnected && holder.awayMs > 0 && waited(holder) >= Math.max(PROGRESS_MS, holder.awayMs))
    const intervalOf = ({ audit, since }: Holder): number =>
      Math.min(PROGRESS_MS, Math.abs(clock.now() - (audit?.begunAt ?? since)) / 10)
    const inProgress = (this.#pausedUntil.has(peer) ? [] : held)
      .filter(
        each => isInProgress(each) && !isOverdue(each) && waited(each.holder) >= intervalOf(each.holder)
      )
      .sort((a, b) => waited(b.holder) - waited(a.holder))
    return [...held.filter(isOverdue), ...inProgress.slice(0, MAX_REPLICA_REQUEST_ITEMS)]
  }

  async #pollDueReplicas(peer: PeerKey, held: readonly RemoteReplica[]): Promise<void> {
    const { auditor, options, uptime } = this.#ports
    const due = this.#replicasDueForPoll(peer, held)
    if (due.length === 0) return
    const intervalMs = auditIntervalMs(held, options.checkMs)
    const heldBytes = held.reduce((sum, { file }) => sum + file.order.size, 0)
    for (const batch of batchesOf(due)) {
      for (const replica of batch) auditor.beginIfDue(replica, intervalMs)
      if (await this.#pollBatch(peer, batch, heldBytes)) continue
      for (const replica of held) this.#onNoResponse(replica)
      return
    }
    const unfinished = Math.min(MAX_REPLICA_REQUEST_ITEMS, due.filter(isInProgress).length)
    this.#pausedUntil.set(peer, uptime() + unfinished * DELAY_PER_REPLICA_MS)
  }

  /** Polls a peer about one batch of its replicas. @returns whether the peer responded */
  async #pollBatch(peer: PeerKey, batch: readonly RemoteReplica[], heldBytes: number): Promise<boolean> {
    const { client, auditor, tombstones, isExcluded } = this.#ports
    if (isExcluded(peer)) return false
    const audits = batch.map(({ holder }) => holder.audit)
    for (const replica of batch) if (!(await this.#sendCurrentReplicaOrder(replica))) return false
    const contacts = new Map<PeerKey, HolderContact>()
    const items: ReplicaStatusRequest[] = []
    for (const replica of batch) items.push(await this.#keepItemFor(replica, contacts))
    const response = await client.request(peer, { type: 'keep', items })
    if (response?.type !== 'kept' || response.items.length !== batch.length) return false
    for (const [i, replica] of batch.entries()) {
      const item = response.items[i] as ReplicaStatusResponse
      const audit = audits[i]
      if (item.revocation !== undefined) await tombstones.receive(item.revocation)
      if (isExcluded(peer)) return false
      if (!replica.file.holders.includes(replica.holder)) continue
      this.#onResponse(replica, item)
      if (audit !== undefined && item.state !== 'gone') auditor.onResponse(replica, audit, item, heldBytes)
      await this.#checkSource(replica.file)
    }
    return true
  }

  /**
   * Sends the current replica order to a holder that has an earlier one.
   * @returns false if the peer did not respond
   */
  async #sendCurrentReplicaOrder({ file, holder }: RemoteReplica): Promise<boolean> {
    const { client, files } = this.#ports
    if (holder.needsOrder !== true || !files.isActive(file)) return true
    const { envelope } = file
    const { audit } = holder
    const response = await client.request(holder.peer, { type: 'offer', order: envelope, holders: [] })
    holder.needsOrder = response === undefined || envelope !== file.envelope
    if (response?.type === 'accepted' && audit?.step === 'request-rehash' && holder.hasAll)
      audit.step = 'await-rehash'
    return response !== undefined
  }

  async #keepItemFor(
    { file, holder }: RemoteReplica,
    contacts: Map<PeerKey, HolderContact>
  ): Promise<ReplicaStatusRequest> {
    const { placer, links } = this.#ports
    const { cid, author } = file.order
    const { isResponsible, needed } = placer.repairPlan(file)
    const others = file.holders
      .filter(each => each !== holder)
      .slice(-MAX_REPLICAS)
      .map(({ peer }) => peer)
    const holders: HolderContact[] = []
    if (isResponsible && holder.told !== others.join()) {
      holder.told = others.join()
      for (const peer of others) {
        const contact = contacts.get(peer) ?? (await links.contactOf(peer, holder.peer))
        contacts.set(peer, contact)
        holders.push(contact)
      }
    }
    return {
      cid,
      author,
      renew: isResponsible && needed.has(holder.peer),
      holders,
      rehash: holder.audit?.step === 'request-rehash'
    }
  }

  #onResponse({ file, holder }: RemoteReplica, item: ReplicaStatusResponse): void {
    const { files, placer, uptime } = this.#ports
    const { awayMs, hasAll, bytes, polledAt, verdict, checkedAt } = holder
    holder.polledAt = uptime()
    applyPollResponse(file, holder.peer, item)
    const isGone = item.state === 'gone'
    if (isGone && (verdict === 'failed' || (polledAt !== undefined && checkedAt === null)))
      placer.onHolderFailed(file, holder.peer)
    if (isGone || polledAt === undefined) placer.requestReplicas(file)
    if (isGone || awayMs > 0 || verdict !== holder.verdict) files.markChanged(file)
    else if (bytes !== holder.bytes || hasAll !== holder.hasAll) files.reportProgress(file)
    else if (polledAt === undefined) files.wakeWaiters(file)
  }

  #onNoResponse({ file, holder }: RemoteReplica): void {
    const { files, placer, uptime, options, isExcluded } = this.#ports
    const now = uptime()
    const { awayMs, polledAt = now } = holder
    // Delays caused by load on this machine do not count as the holder's downtime.
    const silentMs = Math.max(1, Math.min(now - polledAt, 2 * options.pollMs))
    const untilReplacedMs = isExcluded(holder.peer) ? options.repairAfterMs - awayMs : 0
    recordMissedPoll(file, holder.peer, Math.max(silentMs, untilReplacedMs), options)
    Object.assign(holder, { polledAt: now, told: undefined, audit: undefined })
    placer.requestReplicas(file)
    const periods = (ms: number): number => Math.ceil(ms / options.repairAfterMs)
    if (untilReplacedMs > 0 || periods(awayMs) !== periods(holder.awayMs) || !file.holders.includes(holder))
      files.markChanged(file)
    else files.wakeWaiters(file)
  }

  async #checkSource(file: ReplicatedFile): Promise<void> {
    const { files, isServed } = this.#ports
    const hasNoSource =
      !file.holders.some(holder => canServeReplica(holder, file.order)) && !(await isServed(file))
    if (hasNoSource === (file.hasNoSource ?? false)) return
    file.hasNoSource = hasNoSource
    files.reportProgress(file)
  }
}

/** Whether the holder is fetching or rehashing the replica. */
function isInProgress({ holder: { awayMs, verdict, audit } }: RemoteReplica): boolean {
  return awayMs === 0 && (audit === undefined ? verdict === undefined : audit.step !== 'prove')
}

function* batchesOf(due: readonly RemoteReplica[]): Generator<RemoteReplica[]> {
  let batch: RemoteReplica[] = []
  let contacts = 0
  for (const replica of due) {
    const others = Math.min(MAX_REPLICAS, Math.max(0, replica.file.holders.length - 1))
    if (batch.length === MAX_REPLICA_REQUEST_ITEMS || contacts + others > MAX_CONTACTS) {
      yield batch
      batch = []
      contacts = 0
    }
    batch.push(replica)
    contacts += others
  }
  yield batch
}
