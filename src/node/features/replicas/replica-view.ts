/**
 * Builds the API view of a replicated file.
 */
import type { PeerKey } from '../../../base/ports.ts'
import {
  canServeReplica,
  type Holder,
  isReplicaPending,
  isVerified,
  type PutVersion,
  type ReplicatedFile,
  remoteReplicaCount
} from '../../../replicas/index.ts'
import type { Replica } from '../../api/api.ts'
import type { ReplicaMaintainer } from './replica-maintainer.ts'
import type { ReplicatedFiles } from './replicated-files.ts'

export const FILE_LOST_REASON = 'this node no longer shares it, and no reachable holder has an intact copy'

export interface ReplicaViewPorts {
  files: ReplicatedFiles
  maintainer: Pick<ReplicaMaintainer, 'underReplicationReason' | 'mayReplicaCountChange'>
  isServed(file: ReplicatedFile): Promise<boolean>
  nicknameOf(peer: PeerKey): string | undefined
}

export async function replicaViewOf(file: ReplicatedFile, ports: ReplicaViewPorts): Promise<Replica> {
  const { files, maintainer, nicknameOf } = ports
  const isFileLost = await isLost(file, ports)
  const { order, copy, holders } = file
  const { cid, size, author } = order
  const copies = remoteReplicaCount(file) + Number(copy?.hasAll === true)
  const isCopying =
    copy?.hasAll === false || holders.some(isReplicaPending) || maintainer.mayReplicaCountChange(file)
  const shortState = isFileLost ? 'lost' : isCopying ? 'copying' : 'short'
  const state = copies >= order.copies ? 'safe' : shortState
  const versions = files.versionsOf(file)
  const { name, putAt, isOld } = versions.findLast(({ isOld }) => !isOld) ?? (versions.at(-1) as PutVersion)
  const holderView = (holder: Holder): Replica['holders'][number] => ({
    peerId: holder.peer,
    nickname: nicknameOf(holder.peer) ?? null,
    state: holder.awayMs > 0 ? 'away' : isVerified(holder) ? 'here' : 'coming',
    bytes: holder.bytes,
    since: holder.since,
    checkedAt: holder.checkedAt,
    ...((holder.verdict === 'failed' || (!holder.hasAll && holder.checkedAt !== null)) && { isDamaged: true })
  })
  const isOwn = copy === undefined
  return {
    cid,
    name,
    size,
    author,
    nickname: nicknameOf(author) ?? null,
    isOwn,
    wanted: order.copies,
    copies,
    state,
    holders: holders.map(holderView),
    putAt,
    isOld,
    ...(state !== 'safe' &&
      copy?.hasAll !== false && {
        reason: isFileLost ? FILE_LOST_REASON : maintainer.underReplicationReason(file)
      })
  }
}

/** Whether a file that this node put is neither served locally nor intact at any reachable holder. */
export async function isLost(
  file: ReplicatedFile,
  { isServed }: Pick<ReplicaViewPorts, 'isServed'>
): Promise<boolean> {
  const mayHaveIt = (holder: Holder): boolean =>
    holder.polledAt === undefined || canServeReplica(holder, file.order)
  return file.copy === undefined && !file.holders.some(mayHaveIt) && !(await isServed(file))
}
