/**
 * The hits: what somebody reads stays where it is, and no more rows stand in the page than somebody can scroll through.
 */

import { useComputed, useSignal, useSignalEffect } from '@preact/signals'
import { soundLine, tagLine } from '../../base/tag-line.ts'
import type { Hit } from '../../node/api/api.ts'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { downloads, isMoving, pauseOrResume, peers, shownName, status } from '../api/live.ts'
import { albumOf } from '../search/albums.ts'
import { downloadOf, headingKeys, isNarrowed, oneOfEachFolder, presence } from '../search/hits.ts'
import * as search from '../search/search.ts'
import { piecesOf, progressOf } from '../transfers/progress.ts'
import { explainMessage } from '../ui/attempt.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { kindOf, labelOf, marked } from '../ui/kinds.ts'
import { Pages, partOf } from '../ui/pages.tsx'
import { Badge, Dots, Strip } from '../ui/parts.tsx'
import { report } from '../ui/toast.tsx'
import { isWide } from '../ui/wide.ts'
import { words } from '../words/words.ts'
import { Filters } from './filters.tsx'
import { FolderHead, FolderLink } from './folder-head.tsx'
import { Preview } from './preview.tsx'
import { YouHaveIt } from './you-have-it.tsx'

export function Results() {
  const w = words.value
  const page = useSignal(0)
  const self = status.value?.peerId ?? ''
  const isOnlyFolders = search.filter.value.kind === 'folder'
  // Only the root of a share is a hit itself; other folders are known by the hits in them.
  const rows = useComputed(() =>
    search.filter.value.kind === 'folder' ? oneOfEachFolder(search.hits.value) : search.hits.value
  )
  useSignalEffect(() => {
    // Another search or filter begins at its first row.
    void [search.filter.value, search.text.value]
    page.value = 0
  })
  if (search.hits.value.length === 0 && !isNarrowed(search.filter.value)) return null
  const count = rows.value.length
  const { from, visible } = partOf(rows.value, page.value)
  const headings = headingKeys(visible)
  const connected = new Set(peers.value.map(({ peerId }) => peerId))
  const turn = (to: number): void => {
    page.value = to
    document.getElementById('hits')?.scrollIntoView()
  }
  return (
    <section class="results" aria-label={w.results}>
      {search.similar.value !== '' && count > 0 && (
        <p class="similar">
          <bdi>{w.similar(search.text.value, search.similar.value)}</bdi>
        </p>
      )}
      <Filters />
      {count === 0 && search.phase.value === 'over' && <p class="empty">{w.noMatch}</p>}
      {!search.isSorted.value && (
        <button type="button" class="link" onClick={search.sort}>
          {w.sort}
        </button>
      )}
      <ul
        id="hits"
        class="rows"
        onPointerEnter={() => (search.isRead.value = true)}
        onPointerLeave={() => (search.isRead.value = false)}
        onFocusIn={() => (search.isRead.value = true)}
        onFocusOut={() => (search.isRead.value = false)}
      >
        {visible.flatMap((hit, i) => {
          if (isOnlyFolders && kindOf(hit.mime) !== 'folder')
            return [<FolderHead key={`folder ${hit.row}`} hit={hit} />]
          const isLoose = headings[i] === ''
          const album = albumOf(hit)
          const row = album ? (
            <AlbumRow key={hit.row} album={album} />
          ) : (
            <HitRow key={hit.row} hit={hit} self={self} connected={connected} isLoose={isLoose} />
          )
          if (headings[i] === (headings[i - 1] ?? '')) return [row]
          return [<FolderHead key={`folder ${hit.row}`} hit={hit} isLoose={isLoose} />, row]
        })}
      </ul>
      <Pages label={w.results} from={from} count={count} onTurn={turn} />
    </section>
  )
}

function AlbumRow({ album: { id, name } }: { album: GroupFolder }) {
  return (
    <li class="row hit">
      <Badge kind="folder" label="" />
      <div class="what">
        <b>
          <Marked text={name} />
        </b>
        <p>
          <BrowseLink at={`group-folder:${id}`}>{words.value.openFolder}</BrowseLink>
        </p>
      </div>
    </li>
  )
}

/** @param isLoose - no heading names its folder */
function HitRow({
  hit,
  self,
  connected,
  isLoose
}: {
  hit: Hit
  self: string
  connected: ReadonlySet<string>
  isLoose: boolean
}) {
  const w = words.value
  const kind = kindOf(hit.mime)
  const { people, here, isGone, isMine } = presence(hit, self, connected)
  const download = downloadOf(downloads.value, hit.cid)
  const latest = downloads.value.findLast(({ cid }) => cid === hit.cid)
  const isChosen = search.chosen.value?.row === hit.row
  const choose = (): void => {
    search.chosen.value = isChosen && !isWide.value ? undefined : hit
  }
  return (
    <li class={isChosen ? 'row hit chosen' : 'row hit'}>
      <Badge kind={kind} label={labelOf(hit.name)} />
      <div class="what">
        <button type="button" class="name" aria-expanded={isChosen} onClick={choose} title={hit.name}>
          <Marked text={hit.name} />
        </button>
        {hit.tags !== undefined && (
          <p class="music-tags">
            <Marked text={tagLine(hit.tags)} />
          </p>
        )}
        {download !== undefined && download.state !== 'done' ? (
          <>
            <Strip pieces={piecesOf(download)} />
            <p>
              {progressOf(download, w)}{' '}
              {download.error !== null &&
                explainMessage({ message: download.error, reason: download.reason })}
            </p>
          </>
        ) : (
          <p>
            {w.f.bytes(hit.size)},{' '}
            {kind === 'folder' ? (
              <BrowseLink at={hit.providers[0]?.peerId ?? self} path={hit.path}>
                {w.openFolder}
              </BrowseLink>
            ) : (
              soundLine(hit) || hit.mime || labelOf(hit.name)
            )}
            {isLoose && <FolderLink hit={hit} />}
          </p>
        )}
        {download === undefined && latest?.state === 'failed' && (
          <p class="trouble" role="alert">
            {w.states.failed}{' '}
            {latest.error !== null && explainMessage({ message: latest.error, reason: latest.reason })}
          </p>
        )}
      </div>
      <div class="who">
        {isGone && !isMine && <p>{w.goneHit}</p>}
        {people.length > 0 && !isGone && (
          <p class="here">
            <Dots here={here} all={people.length} /> {w.hereNow(here, people.length)}
          </p>
        )}
        <p>
          {isMine && people.length === 0 && w.onThisComputer}
          {people.slice(0, 3).map(person => (
            <BrowseLink key={person.peerId} at={person.peerId}>
              <bdi>{shownName(person)}</bdi>
            </BrowseLink>
          ))}
        </p>
      </div>
      <HitAction hit={hit} isMine={isMine || download?.state === 'done'} here={here} onChoose={choose} />
      {isChosen && !isWide.value && <Preview />}
    </li>
  )
}

function Marked({ text }: { text: string }) {
  return (
    <bdi>
      {marked(text, search.text.value).map(({ part, isMeant }, i) =>
        isMeant ? <mark key={i}>{part}</mark> : part
      )}
    </bdi>
  )
}

function HitAction({
  hit,
  isMine,
  here,
  onChoose
}: {
  hit: Hit
  isMine: boolean
  here: number
  onChoose(): void
}) {
  const w = words.value
  const download = downloadOf(downloads.value, hit.cid)
  if (isMine) return <YouHaveIt hit={hit} />
  if (download !== undefined && download.state !== 'done') {
    if (download.readOnly) return null
    const verb = isMoving(download) ? 'pause' : 'resume'
    return (
      <button
        type="button"
        aria-label={`${w[verb]}: ${hit.name}`}
        onClick={() => void pauseOrResume(download.id, verb).catch(report)}
      >
        {w[verb]}
      </button>
    )
  }
  if (kindOf(hit.mime) === 'folder')
    return (
      <button type="button" aria-label={`${w.choose}: ${hit.name}`} onClick={onChoose}>
        {w.choose}
      </button>
    )
  return (
    <button type="button" aria-label={w.getNamed(hit.name)} onClick={() => search.get(hit)}>
      {here > 0 ? w.get : w.getLater}
    </button>
  )
}
