import type { LocatedItem } from '../files/pager.ts'
import { type FileListRow, type VisibleRow, visibleRowsOf } from '../files/rows.ts'
import { FileList } from '../list/file-list.tsx'
import { openOutsideViewer } from '../list/open-file.ts'
import type { RowSelection } from '../list/selection.ts'
import { VirtualList } from '../list/virtual-list.tsx'
import { pathTo, routeParameters } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { setViewOptions } from './folder-tools.tsx'
import type { FolderView } from './folder-view.ts'
import { Tile } from './tile.tsx'

interface Props {
  view: FolderView
  selection: RowSelection
  onView(item: LocatedItem): void
}

export function FolderItems({ view, selection, onView }: Props) {
  const w = uiStrings.value
  const { pager, listing, folder, isGrid, order, filter } = view
  const rows = pager.rows.value
  const hrefOf = (row: FileListRow): string => pathTo('browse', { ...routeParameters.value, path: row.path })

  const open = ({ row, index, depth }: Pick<VisibleRow, 'row' | 'index' | 'depth'>): boolean => {
    if (row === undefined || depth > 0) return false
    onView({ index, item: row })
    return true
  }

  const renderTile = (index: number) => {
    const row = rows[index]
    return (
      row && (
        <Tile
          item={row}
          href={hrefOf(row)}
          isSelected={selection.selected.has(row.key)}
          onSelect={isRange =>
            selection.toggle(
              visibleRowsOf(rows, () => undefined),
              index,
              isRange
            )
          }
          onOpen={() => openOutsideViewer(row) || open({ row, index, depth: 0 })}
        />
      )
    )
  }

  return (
    <>
      {folder !== undefined && folder.total > 0 && !isGrid && (
        <FileList
          label={w.browse.items}
          kind="folder"
          rows={rows}
          selection={selection}
          order={order}
          onSortChange={setViewOptions}
          marked={filter}
          hrefOf={hrefOf}
          onOpen={open}
          onRendered={pager.loadRange}
        />
      )}
      {listing !== undefined && listing.total > 0 && isGrid && (
        <VirtualList
          total={listing.total}
          isGrid
          label={w.browse.items}
          onRendered={pager.loadRange}
          keyOf={index => rows[index]?.key ?? index}
        >
          {renderTile}
        </VirtualList>
      )}
    </>
  )
}
