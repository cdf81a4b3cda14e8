/**
 * Shows this node's group folders, followed folders and recent arrivals.
 */
import { useState } from 'preact/hooks'
import type { Arrival } from '../../node/api/api.ts'
import { arrivals, groupFolders, isGroupMember, showsFolderList, standaloneFollows } from '../api/folders.ts'
import { allDownloads, follows, peerDisplayName } from '../api/live.ts'
import { FollowRow } from '../follow/followed-folders.tsx'
import { extensionLabelOf } from '../ui/kinds.ts'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { FileKindBadge } from '../ui/parts.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { GroupFolders } from './group-folders.tsx'

const SHOWN_ARRIVALS = 6

export function LocalContent() {
  const w = uiStrings.value
  const [page, setPage] = useState(0)
  const { from, visible } = paginate(standaloneFollows.value, page)
  return (
    <div class="holdings">
      {showsFolderList.value && (
        <div>
          {(isGroupMember.value || groupFolders.value.length > 0) && <GroupFolders />}
          {visible.length > 0 && (
            <section class="followed">
              <h2>{w.follow.title}</h2>
              <ul class="rows">
                {visible.map(follow => (
                  <FollowRow key={follow.id} follow={follow} />
                ))}
              </ul>
              <PaginationButtons
                label={w.follow.title}
                from={from}
                count={standaloneFollows.value.length}
                onPageChange={setPage}
              />
            </section>
          )}
        </div>
      )}
      <Arrivals />
    </div>
  )
}

function Arrivals() {
  const { home: w, group } = uiStrings.value
  const [isAll, setAll] = useState(false)
  const all = arrivals.value ?? []
  return (
    <section class="arrivals">
      <h2>{w.arrivals}</h2>
      {all.length === 0 && <p class="empty">{w.noArrivals}</p>}
      <ul class="rows">
        {(isAll ? all : all.slice(0, SHOWN_ARRIVALS)).map(arrival => (
          <ArrivalRow key={`${arrival.path} ${arrival.at}`} arrival={arrival} />
        ))}
      </ul>
      {all.length > SHOWN_ARRIVALS && (
        <button type="button" class="link" aria-expanded={isAll} onClick={() => setAll(!isAll)}>
          {group.showAll(all.length)}
        </button>
      )}
    </section>
  )
}

function ArrivalRow({ arrival }: { arrival: Arrival }) {
  const { home: w, f } = uiStrings.value
  const { kind, at, name, path, files, author } = arrival
  const folder = groupFolders.value.find(
    ({ own, members }) => own?.path === path || members.some(member => member.path === path)
  )
  const isFile = kind !== 'follow' && files === 1 && folder === undefined
  const title = folder?.name ?? (kind === 'upload' && !isFile ? w.andOthers(name, (files ?? 1) - 1) : name)
  const description =
    kind === 'download'
      ? w.downloaded
      : kind === 'upload'
        ? w.uploaded(files ?? 1)
        : w.from(files, author === undefined ? name : peerDisplayName(author))
  const place = folder === undefined ? locationOf(arrival) : `group-folder:${folder.id}`
  return (
    <li class="row">
      <FileKindBadge kind={isFile ? 'other' : 'folder'} label={extensionLabelOf(name)} />
      <div class="what">
        <b title={path}>
          {place === undefined ? (
            <bdi>{title}</bdi>
          ) : (
            <a href={pathToFolder(place)}>
              <bdi>{title}</bdi>
            </a>
          )}
        </b>
        <p>
          <bdi>{description}</bdi> · {f.time(at)}
        </p>
        {place === undefined && (
          <p>
            <bdi>{w.savedIn(path)}</bdi>
          </p>
        )}
      </div>
    </li>
  )
}

function locationOf({ kind, id }: Arrival): string | undefined {
  const all = kind === 'follow' ? follows.value : allDownloads.value
  return all.some(each => each.id === id) ? `${kind}:${id}` : undefined
}
