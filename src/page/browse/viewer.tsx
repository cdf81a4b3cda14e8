/**
 * Shows one file of a folder in the viewer, and moves through the folder's listing.
 */
import { useMemo } from 'preact/hooks'
import type { Listing, ListingRequest } from '../../node/api/listing-shapes.ts'
import type { LocatedItem } from '../files/pager.ts'
import { rowOf } from '../files/rows.ts'
import { HandInChip } from '../list/hand-in-chip.tsx'
import { Viewer } from '../list/viewer.tsx'
import { explainError } from '../ui/attempt.ts'
import { useViewedItem } from './tracking.ts'
import { DeleteButton, DeletionResult, type TrashActions } from './trash.tsx'

interface Props {
  query: ListingRequest
  /** Increases whenever the folder's listing is refreshed. */
  revision: number
  listing: Listing
  start: LocatedItem
  trash: TrashActions
  onClose(): void
}

export function FolderViewer({ query, revision, listing, start, trash, onClose }: Props) {
  const { item, failure, ...position } = useViewedItem(query, revision, listing, start)
  const row = useMemo(() => item && rowOf(item, query.place, Date.now(), listing), [item, listing])

  return (
    <Viewer
      {...position}
      row={row}
      failure={failure === undefined ? '' : explainError(failure)}
      actions={item && <DeleteButton trash={trash} items={[item]} />}
      notice={
        <>
          {item?.handIn && (
            <p>
              <HandInChip item={item} />
            </p>
          )}
          <DeletionResult trash={trash} />
        </>
      }
      onClose={onClose}
    />
  )
}
