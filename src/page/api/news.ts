/**
 * The folders that Home has last read, which also tell other views of updates.
 */
import { signal } from '@preact/signals'
import type { News } from '../../node/api/api.ts'
import { downloadHistory } from './live.ts'

export const NO_NEWS = { folders: [], rows: [], cut: [], unanswered: [], askedAt: 0, hadPeers: false }
export const news = signal<News & { askedAt: number; hadPeers: boolean }>(NO_NEWS)

/** Whether a saved folder had an update when Home last asked, and has not received it since. */
export function hasKnownUpdate(savedPath: string): boolean {
  const { rows, folders, askedAt } = news.value
  const row = rows.find(({ update }) => update?.path === savedPath)
  const folder = folders[row?.copies[0] ?? -1]
  return (
    folder !== undefined &&
    !downloadHistory.hasDelivered({ ...folder, place: folder.peerId, listedAt: askedAt })
  )
}
