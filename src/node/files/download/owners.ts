/**
 * Helpers for a destination that an earlier download or a follow already uses.
 */
import type { PeerKey } from '../../../base/ports.ts'
import { conflictError, type NodeError } from '../../api/errors.ts'
import type { Destination, DownloadRecord } from './download-record.ts'

/** Returns the download that an update replaces: the last finished one, or else an interrupted one. */
export function findDownloadToReplace(
  { target }: Destination,
  records: readonly DownloadRecord[]
): DownloadRecord | undefined {
  const same = records.filter(
    record => record.target === target && record.owner !== 'replica' && record.finish !== 'decrypt'
  )
  const done = same.filter(
    ({ state, wasWritten, updated }) => state === 'done' && (wasWritten !== false || updated)
  )
  return (
    done.toSorted((a, b) => (a.finishedAt ?? 0) - (b.finishedAt ?? 0)).at(-1) ??
    same.findLast(({ state }) => state !== 'done')
  )
}

export function cameFrom({ peers = [], sources }: DownloadRecord, peer: PeerKey): boolean {
  return peers.includes(peer) || sources.some(({ peerId }) => peerId === peer)
}

export function followConflictError(path: string, alternative = 'choose another folder with -o'): NodeError {
  return conflictError(
    `${path} is a followed folder; ${alternative}, or stop following it with: p2pnode unfollow NAME`,
    'followed-folder'
  )
}
