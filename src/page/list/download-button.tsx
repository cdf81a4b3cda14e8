/**
 * A button that downloads a row's file or folder, or else shows its download state.
 */

import { Clock, Download as DownloadIcon, RefreshCw } from 'lucide'
import type { VNode } from 'preact'
import type { Download } from '../../node/api/api.ts'
import { downloadHistory, status } from '../api/live.ts'
import { locateOwnFolder } from '../files/own-folder.ts'
import { type FileListRow, isPeerLocation } from '../files/rows.ts'
import { FollowLink, followOf } from '../follow/follow-button.tsx'
import { groupFolderAt } from '../search/albums.ts'
import { downloadProgressText, fractionDone } from '../transfers/progress.ts'
import { Chip } from '../ui/chip.tsx'
import { Icon } from '../ui/icon.tsx'
import { pathTo, pathToFolder } from '../ui/routes.ts'
import { SavedChip } from '../ui/saved-chip.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { queueDownloads } from './actions.tsx'
import { downloadOf, pendingDownloadOf } from './row-downloads.ts'

const TONES = { queued: 'wait', finding: 'wait', paused: 'plain', failed: 'bad' } as const

/** @param label - if set, the button is prominent and shows this text */
export function DownloadButton({ row, label }: { row: FileListRow; label?: string }) {
  return downloadChipOf(row) ?? <StartButton row={row} label={label} />
}

/**
 * Returns the state of a row that this node has, or is downloading. Undefined if a download can be started.
 */
export function downloadChipOf(row: FileListRow): VNode | undefined {
  const w = uiStrings.value
  const download = downloadOf(row)
  const follow = row.isFolder ? followOf(row.target ?? '', row.followed) : undefined
  if (follow !== undefined && follow.only === undefined && follow.obstacle !== 'other-network')
    return <FollowLink follow={follow} name={row.name} />
  if (hasLocally(row, download)) return <LocalCopyLink row={row} download={download} />
  if (row.target === null || !isPeerLocation(row.place)) return undefined

  const pending = download?.state === 'failed' ? download : pendingDownloadOf(row)
  const mayConfirm = row.update !== undefined && pending?.confirmation !== undefined
  if (pending === undefined || pending.state === 'done' || mayConfirm) return undefined

  const { state } = pending
  return (
    <a class="chip-link" href={pathTo('transfers')} title={downloadProgressText(pending, w)}>
      {state === 'downloading' || state === 'verifying' ? (
        <Chip tone="busy">{Math.floor(fractionDone(pending) * 100)} %</Chip>
      ) : (
        <Chip tone={TONES[state]}>{w.list.states[state]}</Chip>
      )}
    </a>
  )
}

function StartButton({ row, label }: { row: FileListRow; label: string | undefined }) {
  const w = uiStrings.value
  const { name, target, isFolder } = row
  if (target === null || !isPeerLocation(row.place)) return null

  if (row.update !== undefined) {
    return (
      <button
        type="button"
        title={w.update.help(row.update.path)}
        aria-label={`${w.update.action}: ${name}`}
        onClick={() => void queueDownloads([row])}
      >
        <Icon of={RefreshCw} />
        {w.update.action}
      </button>
    )
  }

  const isLater = !row.holders.some(({ state }) => state === 'here')
  const accessibleName = isLater
    ? `${w.getLater}: ${name}`
    : isFolder
      ? w.getFolderNamed(name)
      : w.getNamed(name)
  return (
    <button
      type="button"
      class={label && 'main'}
      aria-label={label === undefined ? accessibleName : undefined}
      onClick={() => void queueDownloads([row])}
    >
      <Icon of={isLater ? Clock : DownloadIcon} />
      {label ?? (isLater ? w.getLater : w.get)}
    </button>
  )
}

/** Whether this node has the row's file or folder. */
function hasLocally(row: FileListRow, download: Download | undefined): boolean {
  // A saved folder that has all of the row's files may also have some that the owner has deleted.
  if (row.update !== undefined) return downloadHistory.hasDelivered(row)

  const isIntact = download?.state === 'done' && !download.missing && !download.incomplete
  return row.have || (isIntact && download.cid === row.cid) || downloadHistory.hasDelivered(row)
}

/**
 * Shows that this node has the row's file or folder, with a link to the finished download, share or group
 * folder that contains it, if known.
 */
function LocalCopyLink({
  row: { ownFolder },
  download
}: {
  row: FileListRow
  download: Download | undefined
}) {
  const album = groupFolderAt(status.value?.peerId, ownFolder ?? '')
  const own = locateOwnFolder(ownFolder)
  const shared = album ? pathToFolder(`group-folder:${album.id}`) : own && pathToFolder(own.place, own.path)
  const saved = download?.state === 'done' && !download.missing ? download : undefined
  const href = saved ? pathToFolder(`download:${saved.id}`) : shared

  const conflicts = saved?.updated?.conflicts.length ?? 0
  if (conflicts > 0)
    return (
      <a class="chip-link" href={pathTo('transfers')}>
        <SavedChip conflicts={conflicts} />
      </a>
    )

  return (
    <a class="chip-link" href={href || undefined} title={uiStrings.value.youHaveIt}>
      <SavedChip />
    </a>
  )
}
