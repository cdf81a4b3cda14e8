/**
 * The Transfers view: downloads and uploads, with their progress and remaining time.
 */

import type { ComponentChild } from 'preact'
import { useState } from 'preact/hooks'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import type { Download, UpdateReport } from '../../node/api/api.ts'
import { ApiError, callApi, checkTicket, isAdmin, isViewer, requestPreviewUrl } from '../api/client.ts'
import { arrivals, groupSubfolders } from '../api/folders.ts'
import {
  cancelDownload,
  clearFinishedDownloads,
  downloads,
  isInFollowedFolder,
  isOnline,
  isTransferring,
  pauseOrResume,
  peerNameOf,
  prioritizeDownload,
  status
} from '../api/live.ts'
import { FolderCover } from '../files/cover.tsx'
import { FollowButton } from '../follow/follow-button.tsx'
import { pastedLinks } from '../search/search.ts'
import { explainWarning, TranslatedError } from '../ui/attempt.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { Confirm } from '../ui/confirm.tsx'
import { extensionLabelOf } from '../ui/kinds.ts'
import { lazy } from '../ui/lazy.tsx'
import { MessageList } from '../ui/lines.tsx'
import { ShowInFolder } from '../ui/local-actions.tsx'
import { FileKindBadge, ProgressStrip } from '../ui/parts.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { TransferRateGraph } from './graph.tsx'
import { TransferGroupList } from './group-list.tsx'
import { downloadGroups, parentOf, type SavedRow, type TransferGroup, withOneRowPerFolder } from './groups.ts'
import { PauseResumeAllButtons } from './pause-resume-all.tsx'
import { awaitedOfflineSources, downloadProgressText, pieceStatesOf } from './progress.ts'
import { startUpdate } from './updates.tsx'
import { Uploads } from './uploads.tsx'

const Followed = lazy(async () => (await import('../follow/followed-folders.tsx')).FollowedFolders)

export function Transfers() {
  const w = uiStrings.value
  // Finished and failed downloads of a followed folder are hidden, because the folder's sync reports its own outcome and retries
  // by itself.
  const listed = downloads.value.filter(
    transfer => !(['done', 'failed'].includes(transfer.state) && isInFollowedFolder(transfer))
  )
  const mayClear = !isViewer.value && listed.some(({ state, readOnly }) => state === 'done' && !readOnly)
  return (
    <div class="transfers">
      <h1 class="unseen">{w.transfers}</h1>
      <section>
        <div class="head">
          <h2>{w.comingIn}</h2>
          {isAdmin.value && listed.some(({ state }) => state !== 'done') && <PauseResumeAllButtons />}
          {mayClear && (
            <button type="button" onClick={() => void clearFinishedDownloads().catch(showErrorToast)}>
              {w.queue.clear}
            </button>
          )}
        </div>
        {listed.length === 0 && <p class="empty">{w.nothingIn}</p>}
        <TransferGroupList
          label={w.comingIn}
          groups={downloadGroups(withOneRowPerFolder(listed), status.value?.downloads ?? '')}
          actions={group => <GroupActions group={group} />}
        >
          {(download, { stage }, origin) => (
            <DownloadRow
              key={download.id}
              download={download}
              isWaiting={stage === 'waiting'}
              origin={origin}
            />
          )}
        </TransferGroupList>
      </section>
      {isAdmin.value && <Followed />}
      <FromPhones />
      <section>
        <Uploads />
      </section>
      <TransferRateGraph />
    </div>
  )
}

function GroupActions({ group: { stage, peer, folder, items } }: { group: TransferGroup<Download> }) {
  const w = uiStrings.value
  const [cancelled, setCancelled] = useState<readonly Download[]>()
  const own = items.filter(({ readOnly }) => !readOnly)
  const name = folder || peerNameOf(peer)
  // Iterate in reverse, so that moving each download to the front keeps their order, and cancelling one does not start a later
  // one.
  const forAll = async (all: readonly Download[], change: (id: string) => Promise<void>): Promise<void> => {
    for (const { id } of all.toReversed())
      if (downloads.value.some(each => each.id === id && each.state !== 'done')) await change(id)
  }
  if (stage !== 'waiting' || isViewer.value || (own.length < 2 && !cancelled)) return null
  return (
    <>
      <ActionButton label={w.queue.startNext} name={name} onClick={() => forAll(own, prioritizeDownload)} />
      <ActionButton label={w.cancel} name={name} onClick={async () => setCancelled(own)} />
      {cancelled && (
        <Confirm
          title={w.sure(w.queue.cancelAll(cancelled.length))}
          action={w.queue.cancelNow}
          run={() => forAll(cancelled, cancelDownload)}
          onClose={() => setCancelled(undefined)}
        >
          <p>
            <bdi>{w.items(cancelled.map(each => each.name))}</bdi>
          </p>
        </Confirm>
      )}
    </>
  )
}

function DownloadRow({
  download,
  isWaiting,
  origin
}: {
  download: Download & Partial<Pick<SavedRow, 'ids' | 'latest'>>
  isWaiting: boolean
  origin: ComponentChild
}) {
  const w = uiStrings.value
  const { id, state, readOnly, ids = [id], latest = download } = download
  const { name } = groupSubfolders.value.get(download.path) ?? download
  const isFolder = download.isFolder ?? download.place?.isFolder
  const { place } = download
  const listed =
    state === 'done'
      ? { place: `download:${id}`, path: '' }
      : place && { place: place.peerId, path: place.path }
  const link = pastedLinks.get(id)
  const activeSources = download.sources.filter(({ rate }) => rate > 0)
  const queued = download.sources.find(({ position }) => position !== undefined)
  return (
    <li class={origin ? 'row download' : 'row download grouped'}>
      {isFolder && listed ? (
        <FolderCover folder={listed} />
      ) : (
        <FileKindBadge kind={isFolder ? 'folder' : 'other'} label={extensionLabelOf(name)} />
      )}
      <div class="what">
        <b title={name}>
          {state === 'done' ? (
            <BrowseLink at={`download:${id}`}>
              <bdi>{name}</bdi>
            </BrowseLink>
          ) : (
            <bdi>{name}</bdi>
          )}
        </b>
        {origin}
      </div>
      <div class="state">
        {download.names && <p>{w.selectedFiles(download.names.length)}</p>}
        {state === 'done' ? (
          <Saved download={latest} />
        ) : (
          <>
            {(!isWaiting || download.bytesDone > 0) && <ProgressStrip pieces={pieceStatesOf(download)} />}
            <p class={state === 'failed' ? 'trouble' : ''}>
              <bdi>
                {downloadProgressText(
                  download,
                  w,
                  awaitedOfflineSources(download, isOnline)?.map(peerNameOf)
                )}
              </bdi>{' '}
              {download.error !== null && (
                <bdi>{explainWarning({ message: download.error, reason: download.reason })} </bdi>
              )}
              {activeSources.length > 0 && (
                <>
                  {w.fromPeers}{' '}
                  {activeSources.map(({ peerId }, i) => (
                    <span key={peerId}>
                      <BrowseLink at={peerId}>
                        <bdi>{peerNameOf(peerId)}</bdi>
                      </BrowseLink>
                      {i < activeSources.length - 1 ? ', ' : '.'}
                    </span>
                  ))}
                </>
              )}
              {activeSources.length === 0 && queued?.position !== undefined && (
                <bdi>{w.inQueue(peerNameOf(queued.peerId), queued.position)}</bdi>
              )}
            </p>
          </>
        )}
      </div>
      {!isViewer.value && (
        <span class="acts">
          {!readOnly && isWaiting && state !== 'failed' && (
            <ActionButton label={w.queue.startNext} name={name} onClick={() => prioritizeDownload(id)} />
          )}
          {!readOnly && isTransferring(download) && (
            <ActionButton label={w.pause} name={name} onClick={() => pauseOrResume(id, 'pause')} />
          )}
          {state === 'done' && !isFolder && !download.decrypted && (
            <ActionButton label={w.open} name={name} onClick={() => openFile(download)} />
          )}
          {state === 'done' && isFolder && <UpdateButton download={download} />}
          {state === 'done' && <ShowInFolder id={id} name={name} />}
          {state === 'done' && isFolder && link !== undefined && (
            <FollowButton target={link} name={name} class="link" />
          )}
          {!readOnly && state === 'paused' && (
            <ActionButton label={w.resume} name={name} onClick={() => pauseOrResume(id, 'resume')} />
          )}
          {!readOnly && state === 'failed' && (
            <ActionButton label={w.retry} name={name} onClick={() => pauseOrResume(id, 'resume')} />
          )}
          {!readOnly && (
            <ActionButton
              label={state === 'done' ? w.removeShort : w.cancel}
              name={name}
              onClick={async () => void (await Promise.all(ids.map(cancelDownload)))}
            />
          )}
        </span>
      )}
    </li>
  )
}

function UpdateButton({ download: { name, path, place, names, filtered } }: { download: Download }) {
  if (place === undefined || names !== undefined || filtered || !isAdmin.value) return null

  const update = { path, target: remoteFolderPath(place.peerId, place.path), parents: false, output: path }
  // An update of a missing folder would download it again.
  const start = async (): Promise<void> => {
    await callApi('GET /folders', { query: { path } }).catch(error => {
      throw asMissing(error, 'bad-input', name)
    })
    await startUpdate(update)
  }
  return <ActionButton label={uiStrings.value.update.action} name={name} onClick={start} />
}

/** Lists the files that phones have uploaded outside group folders. */
function FromPhones() {
  const { receive, home, f } = uiStrings.value
  const uploads =
    arrivals.value?.filter(({ kind, path }) => kind === 'upload' && !groupSubfolders.value.has(path)) ?? []
  if (uploads.length === 0) return null

  const lines = uploads.map(({ name, files, path, at }) => {
    const names = files !== null && files > 1 ? home.andOthers(name, files - 1) : name
    return `${names} · ${home.savedIn(path)} · ${f.time(at)}`
  })
  return (
    <section>
      <h2>{receive.fromPhones}</h2>
      <MessageList lines={lines} />
    </section>
  )
}

/** Opens a downloaded file. The browser shows it if it can, and otherwise saves it. */
async function openFile({ id, path }: Download): Promise<void> {
  const name = path.slice(parentOf(path).length + 1)
  try {
    const url = await requestPreviewUrl(`download:${id}/${name}`)
    await checkTicket(url)
    window.open(`${url}&pdf=true`, '_blank', 'noopener')
  } catch (error) {
    throw asMissing(error, 'not-found', name)
  }
}

/** @param code - the code with which the route reports a missing path */
function asMissing(error: unknown, code: string, name: string): unknown {
  const isMissing = error instanceof ApiError && error.code === code
  return isMissing ? new TranslatedError(uiStrings.value.fileMissing(name)) : error
}

/** Shows where a finished download was saved, and which of its files were skipped or renamed. */
function Saved({
  download: { name, size, path, trash, renamed = [], skipped = [], waitingFiles, updated }
}: {
  download: Download
}) {
  const w = uiStrings.value
  const notes = [...skipped.map(w.skippedFile), ...renamed.map(file => w.savedAs(file.name, file.path))]
  if (waitingFiles || updated?.isOwnerUnavailable) notes.unshift(w.filesWait)
  const lines = [
    skipped.length > 0
      ? w.savedPartly(parentOf(path))
      : updated
        ? updateSummary(updated)
        : w.arrived(w.f.bytes(size ?? 0), parentOf(path)),
    ...(updated ? changeLines(updated, path) : []),
    ...(path.split(/[/\\]/).at(-1) === name || renamed.some(file => file.path === path)
      ? []
      : [w.savedAs(name, path)]),
    ...(trash === undefined ? [] : [w.replacedFilesIn(trash)]),
    ...notes
  ]
  return <MessageList lines={lines} />
}

function updateSummary({
  added,
  replaced,
  removed,
  moved = [],
  conflicts,
  isOwnerUnavailable
}: UpdateReport): string {
  const w = uiStrings.value.update
  const changed = replaced.length + moved.length
  if (added + changed + removed.length + conflicts.length > 0) return w.done(added, changed, removed.length)
  return isOwnerUnavailable ? w.unconfirmed : w.current
}

/** Names the files that an update has changed, relative to the updated folder. */
function changeLines(
  { addedPaths = [], replaced, removed, moved = [], conflicts, edited = [] }: UpdateReport,
  root: string
): string[] {
  const { update: w, follow } = uiStrings.value
  const inside = (path: string): string =>
    path.length > root.length && path.startsWith(root) ? path.slice(root.length + 1) : path

  return [
    ...conflicts.map(({ path, savedAs }) =>
      savedAs === null ? follow.conflictDeleted(inside(path)) : follow.conflict(inside(path), inside(savedAs))
    ),
    ...replaced.map(inside).map(w.replaced),
    ...removed.map(inside).map(w.removed),
    ...moved.map(({ from, to }) => w.moved(inside(from), inside(to))),
    ...addedPaths.map(inside).map(w.added),
    ...edited.map(inside).map(follow.edited)
  ]
}

function ActionButton({ label, name, onClick }: { label: string; name: string; onClick(): Promise<void> }) {
  return (
    <button
      type="button"
      class="link"
      aria-label={`${label}: ${name}`}
      onClick={() => void onClick().catch(showErrorToast)}
    >
      {label}
    </button>
  )
}
