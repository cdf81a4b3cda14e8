/**
 * A kept file as the API shows it.
 */
import type { PeerKey } from '../../base/ports.ts'
import {
  copiesElsewhere,
  type Holder,
  isSource,
  isUnderWay,
  isVerified,
  type KeptFile,
  type Version
} from '../../replicas/index.ts'
import type { Replica } from '../api/api.ts'
import type { Caretaker } from './caretaker.ts'
import type { KeptFiles } from './kept-files.ts'

export const LOST_REASON = 'this node no longer shares it, and no reachable holder has an intact copy'

export interface ViewPorts {
  files: KeptFiles
  caretaker: Pick<Caretaker, 'reasonFor' | 'isUnsettled'>
  isServed(file: KeptFile): Promise<boolean>
  nicknameOf(peer: PeerKey): string | undefined
}

export async function viewOf(file: KeptFile, ports: ViewPorts): Promise<Replica> {
  const { files, caretaker, nicknameOf } = ports
  const hasNoCopy = await isLost(file, ports)
  const { order, copy, holders } = file
  const { cid, size, author } = order
  const copies = copiesElsewhere(file) + Number(copy?.hasAll === true)
  const isCopying = copy?.hasAll === false || holders.some(isUnderWay) || caretaker.isUnsettled(file)
  const shortState = hasNoCopy ? 'lost' : isCopying ? 'copying' : 'short'
  const state = copies >= order.copies ? 'safe' : shortState
  const versions = files.versionsOf(file)
  const { name, putAt, isOld } = versions.findLast(({ isOld }) => !isOld) ?? (versions.at(-1) as Version)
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
      copy?.hasAll !== false && { reason: hasNoCopy ? LOST_REASON : caretaker.reasonFor(file) })
  }
}

/** Whether an own file has no intact copy within reach. */
export async function isLost(file: KeptFile, { isServed }: Pick<ViewPorts, 'isServed'>): Promise<boolean> {
  const mayHaveIt = (holder: Holder): boolean => holder.polledAt === undefined || isSource(holder, file.order)
  return file.copy === undefined && !file.holders.some(mayHaveIt) && !(await isServed(file))
}
