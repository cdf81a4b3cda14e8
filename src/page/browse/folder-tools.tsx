import { Download, RefreshCw } from 'lucide'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import type { Listing } from '../../node/api/listing-shapes.ts'
import { folderRow, isPeerLocation, outermostRows } from '../files/rows.ts'
import { albumStrings } from '../files/words.ts'
import { FollowButton, followOf } from '../follow/follow-button.tsx'
import { queueDownloads, saveZip } from '../list/actions.tsx'
import { downloadChipOf, LocalCopyLink } from '../list/download-button.tsx'
import { pendingDownloadOf } from '../list/row-downloads.ts'
import type { RowSelection } from '../list/selection.ts'
import { SelectionBar } from '../list/selection-bar.tsx'
import { SortMenu, type SortOrder } from '../list/sort-menu.tsx'
import { play } from '../player/playback.ts'
import { Icon } from '../ui/icon.tsx'
import { SaveToDevice } from '../ui/local-actions.tsx'
import { navigate, routeParameters } from '../ui/routes.ts'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import type { FolderLocation, FolderView } from './folder-view.ts'
import { DeleteButton, type TrashActions } from './trash.tsx'

/** The maximum number of file patterns for one followed folder. */
const MAX_PATTERNS = 64

export function FolderTools({
  view,
  selection,
  trash
}: {
  view: FolderView
  selection: RowSelection
  trash: TrashActions
}) {
  const { location, folder, isGrid, isGroupRoot } = view
  if (folder === undefined) return null

  return (
    <div class="tools">
      {selection.selected.size > 0 ? (
        <SelectionActions
          {...location}
          followed={view.listing?.followed}
          selection={selection}
          trash={trash}
        />
      ) : (
        <FolderActions
          {...location}
          folder={folder}
          matches={view.query.filter ? folder.total : undefined}
          canPlay={!view.query.album && folder.hasAudio === true}
        />
      )}
      <ViewControls
        order={view.order}
        items={folder.items}
        filter={view.filter}
        onFilter={view.setFilter}
        isGrid={isGrid}
        hasGrid={isGroupRoot || isGrid || folder.counts.image + folder.counts.video > 0}
        listLabel={isGroupRoot ? albumStrings.value.byMember : uiStrings.value.browse.list}
      />
    </div>
  )
}

function SelectionActions({
  place,
  path,
  selection,
  trash,
  followed
}: FolderLocation & { followed: string | undefined; selection: RowSelection; trash: TrashActions }) {
  const rows = outermostRows([...selection.selected.values()])
  return (
    <SelectionBar selection={selection}>
      {isPeerLocation(place) && path !== '' && rows.length <= MAX_PATTERNS && (
        <FollowButton
          target={remoteFolderPath(place, path)}
          name={path.replace(/^.*\//s, '')}
          followed={followed}
          only={rows.map(row => row.path.slice(path.length))}
        />
      )}
      <DeleteButton trash={trash} items={rows} />
    </SelectionBar>
  )
}

/**
 * Shows actions for the entire folder, which are hidden while a filter is set.
 * @param matches - the number of filter matches
 */
function FolderActions({
  place,
  path,
  folder,
  matches,
  canPlay
}: FolderLocation & { folder: Listing; matches: number | undefined; canPlay: boolean }) {
  const w = uiStrings.value
  const { counts, size, offlineOwner } = folder
  const row = folderRow(place, path, Infinity, { ...folder, restricted: folder.items[0]?.restricted })
  const follow = followOf(row.target ?? '', row.followed)

  const isFullyFollowed = follow !== undefined && follow.only === undefined
  const hasAll = folder.items.length >= folder.total && folder.items.every(({ have }) => have)
  const isSaved = folder.have === true && row.update === undefined
  const running = pendingDownloadOf(row) && downloadChipOf(row)
  const getLabel = offlineOwner ? w.getLater : w.getFolder

  return (
    <div class="doing">
      <p role="status">
        {matches === undefined
          ? `${w.filesAndFolders(counts.files, counts.folders)}, ${w.f.bytes(size)}`
          : w.list.matches(matches)}
      </p>
      {counts.files + counts.folders > 0 && matches === undefined && (
        <div class="acts">
          {row.target !== null && (
            <>
              {!isFullyFollowed && isSaved && <LocalCopyLink row={row} download={undefined} />}
              {!isFullyFollowed && !isSaved && running}
              {!isFullyFollowed && !isSaved && !running && (
                <button
                  type="button"
                  class={hasAll && !row.update ? '' : 'main'}
                  onClick={() => void queueDownloads([row])}
                >
                  <Icon of={row.update ? RefreshCw : Download} />
                  {row.update ? w.update.action : getLabel}
                </button>
              )}
              <FollowButton target={row.target} name={row.name} followed={row.followed} />
            </>
          )}
          {canPlay && (!offlineOwner || folder.items.some(({ have }) => have)) && (
            <button type="button" onClick={() => play([row])}>
              {w.browse.playAll}
            </button>
          )}
          {!offlineOwner && (
            <SaveToDevice
              label={w.browse.zip}
              save={() => void saveZip({ place, path }).catch(showErrorToast)}
            />
          )}
        </div>
      )}
    </div>
  )
}

export function setViewOptions(changed: SortOrder | { view: string }): void {
  navigate('browse', { ...routeParameters.value, ...changed })
}

interface ViewControlsProps {
  order: SortOrder
  items: Listing['items']
  filter: string
  onFilter(text: string): void
  isGrid: boolean
  hasGrid: boolean
  listLabel: string
}

function ViewControls({ order, items, filter, onFilter, isGrid, hasGrid, listLabel }: ViewControlsProps) {
  const w = uiStrings.value
  return (
    <div class="filters">
      {hasGrid && (
        <fieldset class="tabs">
          <legend class="unseen">{w.views}</legend>
          {[false, true].map(grid => (
            <label key={grid}>
              <input
                type="radio"
                name="view"
                checked={grid === isGrid}
                onChange={() => setViewOptions({ view: grid ? 'pictures' : 'list' })}
              />
              <span>{grid ? w.kinds.picture : listLabel}</span>
            </label>
          ))}
        </fieldset>
      )}
      <input
        type="text"
        aria-label={w.list.filter}
        placeholder={w.list.filterPlaceholder}
        value={filter}
        maxLength={200}
        autocapitalize="off"
        onInput={({ currentTarget }) => onFilter(currentTarget.value)}
      />
      <SortMenu kind="folder" rows={items} order={order} onOrder={setViewOptions} />
    </div>
  )
}
