/**
 * The Transfers view: a tab for downloads and a tab for uploads.
 */

import { ArrowUpToLine, ChartLine, ListX, Smartphone, X } from 'lucide'
import { useEffect, useState } from 'preact/hooks'
import type { Download } from '../../node/api/api.ts'
import { isAdmin, isViewer } from '../api/client.ts'
import { arrivals, groupSubfolders, standaloneFollows } from '../api/folders.ts'
import {
  cancelDownload,
  checkDownloads,
  clearFinishedDownloads,
  downloads,
  isInFollowedFolder,
  peerNameOf,
  prioritizeDownload,
  status,
  uploads
} from '../api/live.ts'
import { useSavedFolders } from '../api/saved.ts'
import { pickerMode } from '../shares/picking.ts'
import { ActionButton } from '../ui/action-button.tsx'
import { Confirm } from '../ui/confirm.tsx'
import { Icon } from '../ui/icon.tsx'
import { iconKindOf, Kind } from '../ui/kind-icon.tsx'
import { Menu } from '../ui/menu.tsx'
import { pathTo, routeParameters } from '../ui/routes.ts'
import { Row } from '../ui/row.tsx'
import { EmptyState, Title } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { DownloadRow } from './download-row.tsx'
import { FollowByLink, FollowRow } from './follow-row.tsx'
import { TransferRateGraph } from './graph.tsx'
import { TransferGroupList } from './group-list.tsx'
import { downloadGroups, stageOf, type TransferGroup, type TransferRow, transferRows } from './groups.ts'
import { PauseResumeAllButtons } from './pause-resume-all.tsx'
import { Uploads } from './uploads.tsx'

export function Transfers() {
  const w = uiStrings.value
  const showsUploads = routeParameters.value.tab === 'uploads'
  const uploading = uploads.value.filter(({ state, rate }) => state === 'sending' && rate > 0).length

  // Finished and failed downloads of a followed folder are hidden, because the folder's sync reports its own
  // outcome and retries by itself.
  const rows = transferRows(downloads.value, useSavedFolders()).filter(
    row => !(['done', 'failed'].includes(row.state) && isInFollowedFolder(row))
  )
  const finished = rows.filter(row => stageOf(row) === 'finished' && !row.readOnly)
  const mayClear = !isViewer.value && finished.some(row => row.saved)

  // The row of an open conflict stays.
  const clear = async (): Promise<void> => {
    if (!rows.some(row => stageOf(row) === 'conflicted')) return await clearFinishedDownloads()
    for (const id of finished.flatMap(row => row.saved?.downloads ?? row.id)) await cancelDownload(id)
  }

  return (
    <div class="transfers">
      <Title text={w.transfers}>{!showsUploads && isAdmin.value && <PauseResumeAllButtons />}</Title>
      <div class="tab-bar">
        <nav class="tabs" aria-label={w.transfers}>
          <a href={pathTo('transfers')} aria-current={showsUploads ? undefined : 'page'}>
            {w.comingIn}
          </a>
          <a href={pathTo('transfers', { tab: 'uploads' })} aria-current={showsUploads ? 'page' : undefined}>
            {w.goingOut}
            {uploading > 0 && ` · ${uploading}`}
          </a>
        </nav>
        {!showsUploads && mayClear && <ActionButton icon={ListX} label={w.queue.clear} run={clear} />}
      </div>
      <h2 class="unseen">{showsUploads ? w.goingOut : w.comingIn}</h2>
      {showsUploads ? <Uploads /> : <Downloads rows={rows} />}
      {!showsUploads && isAdmin.value && <FollowByLink />}
      {!showsUploads && isAdmin.value && (
        <p class="extra">
          <button
            type="button"
            class="plain"
            aria-haspopup="dialog"
            onClick={() => (pickerMode.value = 'phone')}
          >
            <Icon of={Smartphone} />
            {w.receive.title}
          </button>
        </p>
      )}
      <details class="extra">
        <summary>
          <Icon of={ChartLine} />
          {w.queue.rates}
        </summary>
        <TransferRateGraph />
      </details>
    </div>
  )
}

function Downloads({ rows }: { rows: readonly TransferRow[] }) {
  const w = uiStrings.value
  const fromPhones =
    arrivals.value?.filter(({ kind, path }) => kind === 'upload' && !groupSubfolders.value.has(path)) ?? []
  const isEmpty = rows.length + standaloneFollows.value.length + fromPhones.length === 0

  // The user moves or deletes files in another window.
  const hasSingles = rows.some(({ saved }) => saved !== undefined && saved.id === undefined)
  useEffect(() => {
    if (!hasSingles) return undefined

    checkDownloads()
    addEventListener('focus', checkDownloads)
    return () => removeEventListener('focus', checkDownloads)
  }, [hasSingles])

  return (
    <>
      {isEmpty && <EmptyState kind="inbox" title={w.nothingIn} text={!isViewer.value && w.queue.emptyHelp} />}
      <TransferGroupList
        label={w.comingIn}
        groups={downloadGroups(rows, status.value?.downloads ?? '')}
        beforeFinished={standaloneFollows.value.map(follow => (
          <FollowRow key={`follow ${follow.id}`} follow={follow} />
        ))}
        actions={group => <GroupActions group={group} />}
      >
        {(download, group, hasHeading) => (
          <DownloadRow
            key={download.saved?.id ?? download.id}
            download={download}
            group={group}
            hasHeading={hasHeading}
          />
        )}
      </TransferGroupList>
      {fromPhones.length > 0 && (
        <section class="sublist">
          <h2>{w.receive.fromPhones}</h2>
          <ul class="list">
            {fromPhones.map(({ name, files, path, at }) => (
              <Row
                key={`${at} ${path}`}
                icon={<Kind of={iconKindOf(name)} />}
                name={files !== null && files > 1 ? w.home.andOthers(name, files - 1) : name}
                detail={<bdi title={path}>{w.home.savedIn(path)}</bdi>}
                state={w.f.time(at)}
              />
            ))}
          </ul>
        </section>
      )}
    </>
  )
}

function GroupActions({ group: { stage, peer, folder, items } }: { group: TransferGroup<Download> }) {
  const w = uiStrings.value
  const [cancelled, setCancelled] = useState<readonly Download[]>()
  const own = items.filter(({ readOnly }) => !readOnly)
  const name = folder || peerNameOf(peer)
  // Iterate in reverse, so that moving each download to the front keeps their order, and cancelling one does
  // not start a later one.
  const forAll = async (all: readonly Download[], change: (id: string) => Promise<void>): Promise<void> => {
    for (const { id } of all.toReversed())
      if (downloads.value.some(each => each.id === id && each.state !== 'done')) await change(id)
  }
  if (stage !== 'waiting' || isViewer.value || (own.length < 2 && !cancelled)) return null
  return (
    <>
      <Menu about={name}>
        <ActionButton
          icon={ArrowUpToLine}
          label={w.queue.startNext}
          name={name}
          run={() => forAll(own, prioritizeDownload)}
        />
        <ActionButton icon={X} label={w.cancel} name={name} run={() => setCancelled(own)} />
      </Menu>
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
          {cancelled.some(each => each.isFolder && each.bytesDone > 0) && <p>{w.work.filesStay}</p>}
        </Confirm>
      )}
    </>
  )
}
