/**
 * A button that downloads a row's file or folder, or else shows its download state.
 */

import { Clock, Download as DownloadIcon, RefreshCw } from 'lucide'
import type { VNode } from 'preact'
import { folderOf } from '../../base/hit-folders.ts'
import type { Download } from '../../node/api/api.ts'
import { isAdmin } from '../api/client.ts'
import { status } from '../api/live.ts'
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
import { withSavedState } from './saved-rows.ts'

const TONES = { queued: 'wait', finding: 'wait', paused: 'plain', failed: 'bad' } as const

/** @param label - if set, the button is prominent and shows this text */
export function DownloadButton({ row, label }: { row: FileListRow; label?: string }) {
  return downloadChipOf(row) ?? <StartButton row={withSavedState(row)} label={label} />
}

/**
 * Returns the state of a row that this node has, or is downloading. Undefined if a download can be started.
 */
export function downloadChipOf(listed: FileListRow): VNode | undefined {
  const w = uiStrings.value
  const row = withSavedState(listed)
  const download = downloadOf(row)
  const follow = row.isFolder ? followOf(row.target ?? '', row.followed) : undefined
  if (follow !== undefined && follow.only === undefined && follow.obstacle !== 'other-network')
    return <FollowLink follow={follow} name={row.name} />

  // The node tells other accounts only of what it shares.
  const isDelivered =
    !isAdmin.value && download?.state === 'done' && !download.missing && !download.incomplete
  // A saved folder's own page lists only what is on this disk, edited or not.
  if ((row.have || isDelivered || row.place.startsWith('download:')) && row.update === undefined)
    return <LocalCopyLink row={row} download={download} />
  if (row.target === null || !isPeerLocation(row.place)) return undefined

  const pending = download?.state === 'failed' ? download : pendingDownloadOf(row)
  const mayConfirm = row.update !== undefined && pending?.confirmation !== undefined
  if (pending === undefined || pending.state === 'done' || mayConfirm) return undefined

  // The progress of a folder or a selection says nothing about one of its items.
  const { state } = pending
  const isPart = pending !== download || (pending.names?.length ?? 0) > 1
  return (
    <a class="chip-link" href={pathTo('transfers')} title={downloadProgressText(pending, w)}>
      {state === 'downloading' || state === 'verifying' ? (
        <Chip tone="busy">
          {isPart ? w.saved.withFolder : `${Math.floor(fractionDone(pending) * 100)} %`}
        </Chip>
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

/**
 * Shows that this node has the row's file or folder, with a link to the saved folder, download, share or
 * group folder that contains it, if known.
 */
export function LocalCopyLink({
  row: { ownFolder, saved, isFolder },
  download
}: {
  row: FileListRow
  download: Download | undefined
}) {
  const album = groupFolderAt(status.value?.peerId, ownFolder ?? '')
  const own = locateOwnFolder(ownFolder)
  const shared = album ? pathToFolder(`group-folder:${album.id}`) : own && pathToFolder(own.place, own.path)
  const downloaded =
    download?.state === 'done' && !download.missing && pathToFolder(`download:${download.id}`)
  const inSaved =
    saved && pathToFolder(`download:${saved.id}`, isFolder ? saved.inside : folderOf(saved.inside))

  return (
    <a
      class="chip-link"
      href={inSaved || downloaded || shared || undefined}
      title={saved?.conflicts || saved?.isIncomplete ? undefined : uiStrings.value.youHaveIt}
    >
      <SavedChip state={saved?.isIncomplete ? 'incomplete' : 'complete'} conflicts={saved?.conflicts} />
    </a>
  )
}
