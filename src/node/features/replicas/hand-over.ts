/**
 * Before a node leaves permanently, gives other nodes verified replicas of the content that would be lost
 * with it, rarest first.
 */

import type { Clock } from '../../../base/ports.ts'
import { isVerified, type ReplicatedFile, remoteReplicaCount } from '../../../replicas/index.ts'
import type { HandOverEvent, HandOverRequest } from '../../api/api.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { type FileAtRisk, HandOverPlan, type HandOverPorts } from './hand-over-plan.ts'

/**
 * The maximum number of files that a progress event names as still lacking a replica. The final event lists
 * them all.
 */
const MAX_NAMED = 10
/** The longest delay of a timer, ms. */
const FOREVER_MS = 2 ** 31 - 1
/** How long the final checks may exceed the hand-over's time limit, ms. */
const GRACE_MS = 3_000

/**
 * Runs a hand-over. Completed replicas survive an abort. In the final event, `missing` is empty only if
 * online holders have confirmed every file.
 */
export async function* handOver(
  ports: HandOverPorts,
  { allShares = false, withinMs = FOREVER_MS }: HandOverRequest,
  signal: AbortSignal
): AsyncGenerator<HandOverEvent> {
  const { replicas, clock } = ports
  using _refusingOffers = replicas.refuseOffers()
  using limit = timeLimit(clock, Math.min(withinMs, FOREVER_MS), signal)
  using grace = timeLimit(clock, Math.min(withinMs + GRACE_MS, FOREVER_MS), signal)
  // Planning gets half of the time limit, so that one slow share cannot use up the time for all other shares.
  using planning = timeLimit(clock, Math.min(withinMs / 2, FOREVER_MS), signal)
  await replicas.whenReady(signal)
  const plan = new HandOverPlan(ports)
  await (allShares ? plan.addShares(planning.signal) : plan.skipShares(signal))
  const progress = new HandOverProgress(plan, clock)
  const audited = new Set<ReplicatedFile>()
  try {
    // Later passes handle folders that must be replicated file by file, and files that were `put` in the
    // meantime.
    for (
      let files = plan.files();
      files.length > 0;
      files = plan.files().filter(file => !audited.has(file))
    ) {
      files.sort((a, b) => remoteReplicaCount(a) - remoteReplicaCount(b) || a.order.size - b.order.size)
      for (const file of files) audited.add(file)
      for await (const _ of replicas.maintainer.ensureReplicated(files, 'leave', limit.signal)) {
        const awaited = files.find(file => replicas.maintainer.mayReplicaCountChange(file))
        yield {
          type: 'progress',
          ...progress.view(),
          ...(awaited && { reason: replicas.maintainer.underReplicationReason(awaited) })
        }
      }
      if (allShares && (await replicas.hasHolderCandidates()))
        for (const file of files)
          if (remoteReplicaCount(file) === 0) await plan.splitIntoFiles(file, limit.signal)
    }
  } catch (error) {
    if (signal.aborted || !limit.signal.aborted) throw error
  }
  const hasTimedOut = limit.signal.aborted
  await plan.recheck(grace.signal)
  await replicas.maintainer.pollVerifiedHolders(plan.files(), grace.signal)
  signal.throwIfAborted()
  const losses = [...(await unconfirmed(ports, plan, hasTimedOut)), ...plan.losses]
  const reasons = new Map([...plan.excluded, ...losses.map(({ path, reason }) => [path, reason] as const)])
  const missing = [...new Map(losses.map(({ path, name }) => [path, name])).values()]
  yield {
    type: 'done',
    ...progress.view(),
    missing,
    leftOut: [...reasons].map(([path, reason]) => ({ path, reason }))
  }
}

async function unconfirmed(
  { replicas }: HandOverPorts,
  plan: HandOverPlan,
  hasTimedOut: boolean
): Promise<FileAtRisk[]> {
  const losses: FileAtRisk[] = []
  for (const file of plan.files()) {
    if (file.holders.some(holder => isVerified(holder) && holder.polledAt !== undefined)) continue
    const { cid, name, state, reason, isOld } = await replicas.view(file)
    const path = file.path ?? name
    if (state === 'lost')
      losses.push({
        name,
        path: isOld === true ? `${path} (old version ${cid})` : path,
        reason: `${reason}; to discard it: p2pnode replicas --drop ${cid}`
      })
    else if (file.copy?.hasAll === false)
      losses.push({
        name,
        path,
        reason: 'the local copy is damaged, and no other holder has confirmed an intact copy'
      })
    else
      losses.push({
        name,
        path,
        reason: hasTimedOut ? 'the hand-over timed out' : replicas.maintainer.underReplicationReason(file)
      })
  }
  return losses
}

class HandOverProgress {
  readonly #plan: HandOverPlan
  readonly #clock: Clock
  readonly #startedAt: number
  #initialBytesDone: number | undefined

  constructor(plan: HandOverPlan, clock: Clock) {
    this.#clock = clock
    this.#startedAt = clock.timers.uptime()
    this.#plan = plan
  }

  view(): Pick<HandOverEvent, 'files' | 'filesDone' | 'bytes' | 'bytesDone' | 'etaS' | 'missing'> {
    const sum = { files: 0, filesDone: 0, bytes: 0, bytesDone: 0 }
    const missing: string[] = []
    for (const file of this.#plan.files()) {
      const { name, size, copies } = file.order
      const verified = remoteReplicaCount(file)
      const arrived = file.holders.reduce(
        (all, { bytes, awayMs }) => all + (awayMs > 0 ? 0 : Math.min(size, bytes)),
        0
      )
      sum.files += this.#plan.fileCount(file)
      sum.filesDone += verified >= copies ? this.#plan.fileCount(file) : 0
      sum.bytes += size * copies
      sum.bytesDone += Math.min(size * copies, arrived)
      if (verified === 0 && missing.length < MAX_NAMED) missing.push(name)
    }
    this.#initialBytesDone ??= sum.bytesDone
    const moved = sum.bytesDone - this.#initialBytesDone
    const elapsedS = (this.#clock.timers.uptime() - this.#startedAt) / 1_000
    return {
      ...sum,
      etaS: moved > 0 ? Math.round((elapsedS * (sum.bytes - sum.bytesDone)) / moved) : null,
      missing
    }
  }
}
