/**
 * A button that downloads a row's file or folder, or else shows its download state.
 */

import { remoteFolderPath } from '../../base/hit-folders.ts'
import type { Download } from '../../node/api/api.ts'
import { downloadFinishTimes, status } from '../api/live.ts'
import { locateOwnFolder } from '../files/own-folder.ts'
import { ancestorFolders, type FileListRow, isPeerLocation } from '../files/rows.ts'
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
  if (pending !== undefined && pending.state !== 'done') {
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

/**
 * Whether this node has the row's file or folder. `have` already reflects the downloads that finished before the row was listed,
 * so a download matched by path or parent folder counts only if it finished after `listedAt`.
 */
function hasLocally(
  { have, cid = '', place, path, listedAt }: FileListRow,
  download: Download | undefined
): boolean {
  const isIntact = download?.state === 'done' && !download.missing && !download.incomplete
  if (have || (isIntact && download.cid === cid)) return true
  const names = [cid, remoteFolderPath(place, path), ...ancestorFolders({ place, path })]
  return names.some(name => (downloadFinishTimes.get(name) ?? 0) > listedAt)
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
