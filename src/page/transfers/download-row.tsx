/**
 * The row of a download, from the queue to the saved file or folder.
 */

import { ArrowUpToLine, Download as DownloadIcon, ExternalLink, Pause, Play, RotateCw, X } from 'lucide'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import type { Download, UpdateReport } from '../../node/api/api.ts'
import { checkTicket, isAdmin, isViewer, requestPreviewUrl } from '../api/client.ts'
import { groupSubfolders } from '../api/folders.ts'
import {
  cancelDownload,
  isOnline,
  isTransferring,
  pauseOrResume,
  peerNameOf,
  prioritizeDownload,
  resolveConflict,
  resolveSavedConflict,
  download as startDownload
} from '../api/live.ts'
import { ShareContents, withoutShareId } from '../files/share-contents.tsx'
import { Conflicts } from '../follow/conflicts.tsx'
import { FollowButton } from '../follow/follow-button.tsx'
import { pastedLinks } from '../search/search.ts'
import { ActionButton } from '../ui/action-button.tsx'
import { ask } from '../ui/ask.tsx'
import { explainWarning } from '../ui/attempt.ts'
import { Chip } from '../ui/chip.tsx'
import { iconKindOf, Kind } from '../ui/kind-icon.tsx'
import { MessageList } from '../ui/lines.tsx'
import { canShowInFolder, ShowInFolder } from '../ui/local-actions.tsx'
import { ProgressBar } from '../ui/parts.tsx'
import { Person } from '../ui/person.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { Row, type RowProps } from '../ui/row.tsx'
import { SavedChip } from '../ui/saved-chip.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { parentOf, selectedCountOf, type TransferGroup, type TransferRow } from './groups.ts'
import { awaitedOfflineSources, downloadSummary, fractionDone } from './progress.ts'
import { asMissing, keptEditsText, UpdateButton } from './updates.tsx'

type RowParts = Partial<RowProps> & { detail: string }

interface DownloadRowProps {
  download: TransferRow
  group: TransferGroup<Download>
  /** Whether a heading above the row names its folder. */
  hasHeading: boolean
}

export function DownloadRow({ download, group: { stage, peer, folder }, hasHeading }: DownloadRowProps) {
  const w = uiStrings.value
  const { name } = groupSubfolders.value.get(download.path) ?? download
  const isFolder = Boolean(download.isFolder ?? download.place?.isFolder)
  const { detail, action, menu, ...parts } =
    download.state === 'done'
      ? savedParts(download, name, isFolder)
      : pendingParts(download, name, stage === 'waiting')

  const isElsewhere = /^([/\\]|\w:)/.test(folder)
  const selected = selectedCountOf(download)
  const facts = [!hasHeading && !isElsewhere && folder, selected && w.selectedFiles(selected), detail]
  const line = facts.filter(Boolean).join(' · ')

  return (
    <Row
      {...parts}
      class="download"
      icon={<Kind of={iconKindOf(name, isFolder)} />}
      name={name}
      detail={
        <>
          {line && <bdi title={line}>{line}</bdi>}
          {download.saved?.id && withoutShareId(name) !== name && (
            <>
              {' '}
              · <ShareContents place={`download:${download.saved.id}`} path="" />
            </>
          )}
        </>
      }
      person={peer !== '' && <Person peerId={peer} presence={isOnline(peer) ? undefined : 'offline'} />}
      action={!isViewer.value && action}
      menu={!isViewer.value && menu}
    />
  )
}

function pendingParts(download: Download, name: string, isWaiting: boolean): RowParts {
  const w = uiStrings.value
  const { id, state, path, error, reason, sources, readOnly } = download
  const { tone, label, detail, wait } = downloadSummary(
    download,
    w,
    awaitedOfflineSources(download, isOnline)?.map(peerNameOf)
  )
  const { paths: awaited = [], total = 0 } = download.awaitedFiles ?? {}
  const active = sources.filter(({ rate }) => rate > 0)
  const queued = active.length === 0 ? sources.find(({ position }) => position !== undefined) : undefined

  const change = (verb: 'pause' | 'resume') => () => pauseOrResume(id, verb)
  const pause = isTransferring(download) && (
    <ActionButton icon={Pause} label={w.pause} name={name} run={change('pause')} />
  )
  const startNext = isWaiting && state !== 'failed' && (
    <ActionButton
      icon={ArrowUpToLine}
      label={w.queue.startNext}
      name={name}
      run={() => prioritizeDownload(id)}
    />
  )
  const restart =
    (state === 'paused' && (
      <ActionButton icon={Play} label={w.resume} name={name} run={change('resume')} />
    )) ||
    (state === 'failed' && (
      <ActionButton icon={RotateCw} label={w.retry} name={name} run={change('resume')} />
    ))

  const cancel = async (): Promise<void> => {
    const keepsFiles = Boolean(download.isFolder) && download.bytesDone > 0
    if (!keepsFiles || (await ask(w.work.cancelFolder(name, path), w.work.cancelNow)))
      await cancelDownload(id)
  }

  const all = [restart, startNext, pause].filter(Boolean)
  // No button helps a download that is waiting for a source.
  const [action, ...others] = download.waitReason === 'no-source' && !restart ? [undefined, ...all] : all

  return {
    detail: [detail, awaited[0] && w.awaitedFiles(awaited[0], total - 1)].filter(Boolean).join(' · '),
    below: (!isWaiting || fractionDone(download) > 0) && <ProgressBar fraction={fractionDone(download)} />,
    state: <Chip tone={tone}>{label}</Chip>,
    action: !readOnly && action,
    menu: !readOnly && (
      <>
        {others}
        <ActionButton icon={X} label={w.cancel} name={name} run={cancel} />
      </>
    ),
    isOpenAtFirst: error !== null,
    details: (
      <>
        {error !== null && (
          <p class={state === 'failed' ? 'trouble' : undefined}>
            <bdi>{explainWarning({ message: error, reason })}</bdi>
          </p>
        )}
        <MessageList
          lines={[
            ...(wait === undefined || detail.includes(wait) ? [] : [wait]),
            ...(queued?.position === undefined
              ? []
              : [w.inQueue(peerNameOf(queued.peerId), queued.position)]),
            w.home.savedIn(parentOf(path)),
            ...awaited.map(w.awaitedFile)
          ]}
        />
        {active.length > 0 && (
          <div class="acts">
            {w.fromPeers}
            {active.map(({ peerId }) => (
              <Person key={peerId} peerId={peerId} size={20} />
            ))}
          </div>
        )}
      </>
    )
  }
}

function savedParts(download: TransferRow, name: string, isFolder: boolean): RowParts {
  const w = uiStrings.value
  const { id, path, readOnly, decrypted, saved, latest = download } = download
  if (saved === undefined) return { detail: w.f.bytes(download.size ?? 0) }
  if (saved.state === 'missing') return missingParts(download, saved.downloads, name)

  const { updated, skipped = [], waitingFiles, asOf, forwardedBy } = latest
  const { conflicts } = saved
  const mayResolve = conflicts.length > 0 && isAdmin.value
  const change = conflicts.length > 0 ? keptEditsText(conflicts) : updated && updateSummary(updated, asOf)
  const holder = forwardedBy && (forwardedBy.nickname || peerNameOf(forwardedBy.peerId))
  const version = asOf !== undefined && holder && w.queue.forwarded(w.f.shortDate(asOf, 'minute'), holder)
  const lacksFiles = skipped.length > 0 || Boolean(waitingFiles || updated?.isOwnerUnavailable)
  const link = isFolder ? pastedLinks.get(id) : undefined

  const buttons = [
    isAdmin.value && (saved.owner ?? saved.copyOf) && (
      <UpdateButton key="update" name={name} path={path} cid={latest.cid} />
    ),
    canShowInFolder() && <ShowInFolder key="show" id={id} name={name} />,
    !isFolder && !decrypted && (
      <ActionButton
        key="open"
        icon={ExternalLink}
        label={w.open}
        name={name}
        run={() => openFile(download)}
      />
    )
  ].filter(Boolean)
  const [action, ...others] = mayResolve ? [undefined, ...buttons] : buttons
  const remove = async (): Promise<void> => {
    const question = `${w.saved.removeSure(name)} ${w.saved.conflictsStay}`
    if (conflicts.length === 0 || (await ask(question, w.removeShort)))
      await Promise.all(saved.downloads.map(cancelDownload))
  }

  return {
    href: isViewer.value ? undefined : pathToFolder(`download:${(isAdmin.value && saved.id) || id}`),
    detail: [
      version,
      saved.missing > 0 && !lacksFiles ? w.saved.filesGone : (change ?? w.f.bytes(saved.size))
    ]
      .filter(Boolean)
      .join(' · '),
    state: <SavedChip state={saved.state} conflicts={conflicts.length} />,
    action,
    menu: (others.length > 0 || !readOnly) && (
      <>
        {others}
        {link !== undefined && <FollowButton target={link} name={name} />}
        {!readOnly && <ActionButton icon={X} label={w.removeShort} name={name} run={remove} />}
      </>
    ),
    isOpenAtFirst: lacksFiles,
    detailsAction: mayResolve ? w.queue.resolve : undefined,
    details: (
      <>
        {mayResolve && (
          <Conflicts
            conflicts={conflicts}
            root={isFolder ? path : parentOf(path)}
            resolve={isFolder ? resolveSavedConflict : request => resolveConflict(id, request)}
          />
        )}
        <Saved download={latest} />
      </>
    )
  }
}

/** The row of a download that is no longer where it was saved. */
function missingParts(download: Download, ids: readonly string[], name: string): RowParts {
  const w = uiStrings.value
  const { path, readOnly } = download

  const remove = !readOnly && (
    <ActionButton
      icon={X}
      label={w.removeShort}
      name={name}
      run={() => Promise.all(ids.map(cancelDownload))}
    />
  )
  const target = repeatableTargetOf(download)
  const again = target && (
    <ActionButton
      icon={DownloadIcon}
      label={w.saved.again}
      name={name}
      run={() => startDownload(target, isAdmin.value ? { output: path } : {})}
    />
  )

  return {
    detail: w.saved.wasIn(parentOf(path)),
    state: <SavedChip state="missing" />,
    action: again || remove,
    menu: again && remove
  }
}

function repeatableTargetOf({
  cid,
  place,
  names,
  filtered,
  restricted,
  decrypted
}: Download): string | undefined {
  if (names || filtered) return undefined
  if (place) return remoteFolderPath(place.peerId, place.path)

  // Only an administrator can give a cid its former name, and a search for a private cid would reveal it.
  return isAdmin.value && !restricted && !decrypted ? cid : undefined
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

/** Shows where a finished download was saved, and which of its files were skipped or renamed. */
function Saved({
  download: { name, path, trash, renamed = [], skipped = [], waitingFiles, updated }
}: {
  download: Download
}) {
  const w = uiStrings.value
  const inConflict = new Set(updated?.conflicts.map(({ savedAs }) => savedAs))
  const notes = [
    ...skipped.map(w.skippedFile),
    ...renamed.filter(file => !inConflict.has(file.path)).map(file => w.savedAs(file.name, file.path))
  ]
  if (waitingFiles || updated?.isOwnerUnavailable) notes.unshift(w.filesWait)
  const lines = [
    skipped.length > 0 ? w.savedPartly(parentOf(path)) : w.home.savedIn(parentOf(path)),
    ...(updated ? changeLines(updated, path) : []),
    ...(path.split(/[/\\]/).at(-1) === name || renamed.some(file => file.path === path)
      ? []
      : [w.savedAs(name, path)]),
    ...(trash === undefined ? [] : [w.replacedFilesIn(trash)]),
    ...notes
  ]
  return <MessageList lines={lines} />
}

function updateSummary(
  { added, replaced, removed, moved = [], conflicts, edited = [], isOwnerUnavailable }: UpdateReport,
  asOf: number | undefined
): string {
  const w = uiStrings.value.update
  const changed = replaced.length + moved.length
  if (added + changed + removed.length + conflicts.length > 0) return w.done(added, changed, removed.length)
  if (isOwnerUnavailable || asOf !== undefined) return w.unconfirmed

  return edited.length > 0 ? keptEditsText(edited.map(path => ({ path }))) : w.current
}

/** Names the files that an update has changed, relative to the updated folder. */
function changeLines(
  { addedPaths = [], replaced, removed, moved = [], edited = [] }: UpdateReport,
  root: string
): string[] {
  const { update: w, follow } = uiStrings.value
  const inside = (path: string): string =>
    path.length > root.length && path.startsWith(root) ? path.slice(root.length + 1) : path

  return [
    ...replaced.map(inside).map(w.replaced),
    ...removed.map(inside).map(w.removed),
    ...moved.map(({ from, to }) => w.moved(inside(from), inside(to))),
    ...addedPaths.map(inside).map(w.added),
    ...edited.map(inside).map(follow.edited)
  ]
}
