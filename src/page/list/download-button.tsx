/**
 * A button that downloads a row's file or folder, or else shows its download state.
 */

import type { Download } from '../../node/api/api.ts'
import { downloadHistory, status } from '../api/live.ts'
import { locateOwnFolder } from '../files/own-folder.ts'
import { type FileListRow, isPeerLocation } from '../files/rows.ts'
import { groupFolderAt } from '../search/albums.ts'
import { downloadProgressText, fractionDone } from '../transfers/progress.ts'
import { pathTo, pathToFolder } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { queueDownloads } from './actions.tsx'
import { downloadOf, pendingDownloadOf } from './row-downloads.ts'

/** @param label - if set, the button is prominent and shows this text */
export function DownloadButton({ row, label }: { row: FileListRow; label?: string }) {
  const w = uiStrings.value
  const { name, target, isFolder } = row
  const download = downloadOf(row)
  if (hasLocally(row, download)) return <LocalCopyLink row={row} download={download} />
  if (target === null || !isPeerLocation(row.place)) return null
  const pending = download?.state === 'failed' ? download : pendingDownloadOf(row)
  const mayConfirm = row.update !== undefined && pending?.confirmation !== undefined
  if (pending !== undefined && pending.state !== 'done' && !mayConfirm) {
    const { state } = pending
    return (
      <a
        class={state === 'failed' ? 'trouble' : ''}
        href={pathTo('transfers')}
        title={downloadProgressText(pending, w)}
      >
        {state === 'downloading' || state === 'verifying'
          ? `${Math.floor(fractionDone(pending) * 100)} %`
          : w.list.states[state]}
      </a>
    )
  }

  if (row.update !== undefined) {
    return (
      <button
        type="button"
        title={w.update.help(row.update.path)}
        aria-label={`${w.update.action}: ${name}`}
        onClick={() => void queueDownloads([row])}
      >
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
    <>
      {row.hasPart && <span class="part" role="img" aria-label={w.list.hasPart} title={w.list.hasPart} />}
      <button
        type="button"
        class={label && 'main'}
        aria-label={label === undefined ? accessibleName : undefined}
        onClick={() => void queueDownloads([row])}
      >
        {label ?? (isLater ? w.getLater : w.get)}
      </button>
    </>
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
 * Shows that this node has the row's file or folder, with a link to the finished download, share or group folder that contains
 * it, if known.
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
  const href =
    download?.state === 'done' && !download.missing ? pathToFolder(`download:${download.id}`) : shared
  const text = uiStrings.value.youHaveIt
  return href ? (
    <a class="mine" href={href}>
      {text}
    </a>
  ) : (
    <span class="mine">{text}</span>
  )
}
