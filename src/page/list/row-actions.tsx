import { folderOf } from '../../base/hit-folders.ts'
import { type FileListRow, isOffline, isPeerLocation } from '../files/rows.ts'
import { FollowButton } from '../follow/follow-button.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { saveRowsToDevice } from './actions.tsx'

/** The content of the menu of a file or folder. */
export function RowActions({ row, showsParent = false }: { row: FileListRow; showsParent?: boolean }) {
  const w = uiStrings.value
  const { name, isFolder, target, followed } = row
  const { place, path } = row.origin ?? row

  return (
    <>
      {isFolder && <a href={pathToFolder(row.place, row.path)}>{w.open}</a>}
      {showsParent && <a href={pathToFolder(place, folderOf(path))}>{w.found.openParent}</a>}
      {isFolder && target !== null && isPeerLocation(row.place) && (
        <FollowButton target={target} name={name} followed={followed} />
      )}
      <button
        type="button"
        disabled={isOffline(row)}
        onClick={() => void saveRowsToDevice([row]).catch(showErrorToast)}
      >
        {isFolder ? w.browse.zip : w.browse.save}
      </button>
    </>
  )
}
