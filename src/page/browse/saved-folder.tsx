/**
 * The state of the saved folder that is being listed, with its update and conflicts.
 */
import { useEffect } from 'preact/hooks'
import type { SavedFolder } from '../../node/api/api.ts'
import { resolveSavedConflict } from '../api/live.ts'
import type { Pager } from '../files/pager.ts'
import { Conflicts } from '../follow/conflicts.tsx'
import { UpdateButton } from '../transfers/updates.tsx'
import { SavedChip } from '../ui/saved-chip.tsx'

export function SavedFolderState({ folder, pager }: { folder: SavedFolder; pager: Pager }) {
  const { state, size, edited, missing, conflicts } = folder
  useEffect(() => {
    if (pager.listing.peek() !== undefined) pager.refresh()
  }, [state, size, edited, missing, conflicts.length])

  return (
    <section class="saved-state">
      <div class="acts">
        <SavedChip state={state} conflicts={conflicts.length} />
        {folder.update && <UpdateButton name={folder.name} path={folder.path} />}
      </div>
      {conflicts.length > 0 && (
        <Conflicts conflicts={conflicts} root={folder.path} resolve={resolveSavedConflict} />
      )}
    </section>
  )
}
