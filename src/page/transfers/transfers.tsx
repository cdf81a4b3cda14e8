/**
 * Transfers: what is moving, and how long will it take?
 */

import { useState } from 'preact/hooks'
import type { Download, Upload } from '../../node/api/api.ts'
import { ApiError, ask, checkTicket, isAdmin, isViewer, ticket } from '../api/client.ts'
import { groupSubfolders } from '../api/folders.ts'
import {
  downloads,
  forget,
  isFollowed,
  isMoving,
  isOnline,
  nameOf,
  pauseOrResume,
  uploads
} from '../api/live.ts'
import { FollowButton } from '../follow/follow-button.tsx'
import { albumsByCid } from '../search/albums.ts'
import { pastedLinks } from '../search/search.ts'
import { Explained, explainMessage } from '../ui/attempt.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { labelOf } from '../ui/kinds.ts'
import { lazy } from '../ui/lazy.tsx'
import { Lines } from '../ui/lines.tsx'
import { Pages, partOf } from '../ui/pages.tsx'
import { Badge, Island, Strip } from '../ui/parts.tsx'
import { pathTo, pathToFolder } from '../ui/places.ts'
import { report } from '../ui/toast.tsx'
import { words } from '../words/words.ts'
import { AllDownloads } from './all-downloads.tsx'
import { Graph } from './graph.tsx'
import { awaitedSources, piecesOf, progressOf } from './progress.ts'

/** That go out, or went, and are listed. */
const SHOWN = 50

const Followed = lazy(async () => (await import('../follow/followed.tsx')).Followed)

export function Transfers() {
  const w = words.value
  // A follow reports its own outcome, and retries by itself.
  const listed = downloads.value.filter(one => !(['done', 'failed'].includes(one.state) && isFollowed(one)))
  const coming = listed.filter(({ state }) => state !== 'done').reverse()
  const done = listed.filter(({ state }) => state === 'done').reverse()
  const named = uploads.value.map(one => ({ ...one, name: albumsByCid.value.get(one.cid)?.name ?? one.name }))
  const going = named.filter(({ state }) => state === 'sending' || state === 'waiting').reverse()
  const gone = named.filter(({ state }) => state === 'sent' || state === 'arrived').reverse()
  const [page, setPage] = useState(0)
  const { from, visible } = partOf([...coming, ...done], page)
  return (
    <div class="transfers">
      <h1 class="unseen">{w.transfers}</h1>
      <Graph />
      <section>
        <div class="head">
          <h2>{w.comingIn}</h2>
          {isAdmin.value && coming.length > 0 && <AllDownloads />}
        </div>
        {coming.length + done.length === 0 && (
          <p class="empty">
            {w.nothingIn} {!isViewer.value && <a href={pathTo('find')}>{w.findSome}</a>}
          </p>
        )}
        <ul class="rows">
          {visible.map(download => (
            <DownloadRow key={download.id} download={download} />
          ))}
        </ul>
        <Pages label={w.comingIn} from={from} count={coming.length + done.length} onTurn={setPage} />
      </section>
      <section>
        <h2>{w.goingOut}</h2>
        {going.length === 0 && <p class="empty">{w.nothingOut}</p>}
        <ul class="rows">
          {going.slice(0, SHOWN).map(upload => (
            <UploadRow key={`${upload.peerId} ${upload.cid}`} upload={upload} />
          ))}
        </ul>
        {gone.length > 0 && (
          <>
            <h3>{w.gotFromYou}</h3>
            <ul class="people">
              {gone.slice(0, SHOWN).map(({ peerId, cid, name, sentAt }) => (
                <li key={`${peerId} ${cid}`}>
                  <Island seed={peerId} size={28} />
                  <span>
                    <b>
                      <BrowseLink at={peerId}>
                        <bdi>{nameOf(peerId)}</bdi>
                      </BrowseLink>
                    </b>{' '}
                    {w.got} <bdi>{name}</bdi>
                  </span>
                  <span>{sentAt !== undefined && w.f.time(sentAt)}</span>
                </li>
              ))}
            </ul>
          </>
        )}
      </section>
      {isAdmin.value && <Followed />}
    </div>
  )
}

function DownloadRow({ download }: { download: Download }) {
  const w = words.value
  const { id, state, readOnly } = download
  const { name } = groupSubfolders.value.get(download.path) ?? download
  const isFolder = download.isFolder === true
  const end = async (): Promise<void> => {
    await ask('DELETE /downloads/:id', { params: { id } })
    forget(id)
  }
  const link = pastedLinks.get(id)
  const givers = download.sources.filter(({ rate }) => rate > 0)
  const queued = download.sources.find(({ position }) => position !== undefined)
  return (
    <li class="row">
      <Badge kind={isFolder ? 'folder' : 'other'} label={labelOf(name)} />
      <div class="what">
        <div class="head">
          <b title={name}>
            {state === 'done' ? (
              <BrowseLink at={`download:${id}`}>
                <bdi>{name}</bdi>
              </BrowseLink>
            ) : (
              <bdi>{name}</bdi>
            )}
          </b>
          {!isViewer.value && (
            <span class="acts">
              {!readOnly && isMoving(download) && (
                <Act label={w.pause} name={name} onClick={() => pauseOrResume(id, 'pause')} />
              )}
              {state === 'done' && !isFolder && !download.decrypted && (
                <Act label={w.open} name={name} onClick={() => openFile(download)} />
              )}
              {state === 'done' && isFolder && (
                <a href={pathToFolder(`download:${id}`)} aria-label={`${w.open}: ${name}`}>
                  {w.open}
                </a>
              )}
              {state === 'done' && isFolder && link !== undefined && (
                <FollowButton target={link} name={name} class="link" />
              )}
              {!readOnly && state === 'paused' && (
                <Act label={w.resume} name={name} onClick={() => pauseOrResume(id, 'resume')} />
              )}
              {!readOnly && state === 'failed' && (
                <Act label={w.retry} name={name} onClick={() => pauseOrResume(id, 'resume')} />
              )}
              {!readOnly && (
                <Act label={state === 'done' ? w.removeShort : w.cancel} name={name} onClick={end} />
              )}
            </span>
          )}
        </div>
        {state === 'done' ? (
          <Saved download={download} />
        ) : (
          <>
            <Strip pieces={piecesOf(download)} />
            <p class={state === 'failed' ? 'trouble' : ''}>
              <bdi>{progressOf(download, w, awaitedSources(download, isOnline)?.map(nameOf))}</bdi>{' '}
              {download.error !== null && (
                <bdi>{explainMessage({ message: download.error, reason: download.reason })} </bdi>
              )}
              {givers.length > 0 && (
                <>
                  {w.fromPeers}{' '}
                  {givers.map(({ peerId }, i) => (
                    <span key={peerId}>
                      <BrowseLink at={peerId}>
                        <bdi>{nameOf(peerId)}</bdi>
                      </BrowseLink>
                      {i < givers.length - 1 ? ', ' : '.'}
                    </span>
                  ))}
                </>
              )}
              {givers.length === 0 && queued?.position !== undefined && (
                <bdi>{w.inQueue(nameOf(queued.peerId), queued.position)}</bdi>
              )}
            </p>
          </>
        )}
      </div>
    </li>
  )
}

/** The browser shows the file if it can, and otherwise saves it. */
async function openFile({ id, path }: Download): Promise<void> {
  const name = path.slice(folderOf(path).length + 1)
  try {
    const url = await ticket(`download:${id}/${name}`)
    await checkTicket(url)
    window.open(url, '_blank', 'noopener')
  } catch (error) {
    const isMissing = error instanceof ApiError && error.code === 'not-found'
    throw isMissing ? new Explained(words.value.fileMissing(name)) : error
  }
}

/** Where a finished download is, and which of its files were skipped or renamed. */
function Saved({ download: { size, path, renamed = [], skipped = [] } }: { download: Download }) {
  const w = words.value
  const notes = [...skipped.map(w.skippedFile), ...renamed.map(file => w.savedAs(file.name, file.path))]
  const lines = [
    skipped.length > 0 ? w.savedPartly(folderOf(path)) : w.arrived(w.f.bytes(size ?? 0), folderOf(path)),
    ...notes
  ]
  return <Lines lines={lines} />
}

function UploadRow({ upload: { name, peerId, bytes, rate, position } }: { upload: Upload }) {
  const w = words.value
  return (
    <li class="row">
      <Badge kind="other" label={labelOf(name)} />
      <div class="what">
        <b title={name}>
          <bdi>{name}</bdi>
        </b>
        <p>
          <b>
            <BrowseLink at={peerId}>
              <bdi>{w.to(nameOf(peerId))}</bdi>
            </BrowseLink>
          </b>{' '}
          {position === null
            ? `${w.sentNow(w.f.bytes(bytes))}, ${w.f.bytes(rate)}/s.`
            : w.waitsInQueue(position)}
        </p>
      </div>
    </li>
  )
}

function Act({ label, name, onClick }: { label: string; name: string; onClick(): Promise<void> }) {
  return (
    // What the node refuses has changed meanwhile, and is on its way here.
    <button
      type="button"
      class="link"
      aria-label={`${label}: ${name}`}
      onClick={() => void onClick().catch(report)}
    >
      {label}
    </button>
  )
}

function folderOf(path: string): string {
  return path.replace(/[\\/][^\\/]*$/, '')
}
