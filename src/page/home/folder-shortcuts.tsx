/**
 * Links to the group's folders, which keep them on the first screen when their cards are below the new folders.
 */
import { groupFolders } from '../api/folders.ts'
import { FolderIcon } from '../files/cover.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'

export function cardIdOf(folderId: string): string {
  return `group-folder-${folderId}`
}

export function GroupFolderShortcuts() {
  const w = uiStrings.value
  if (groupFolders.value.length === 0) return null

  return (
    <nav class="shortcuts" aria-label={w.folders.title}>
      {groupFolders.value.map(({ id, name, isJoined }) => {
        const label = (
          <>
            <FolderIcon />
            <bdi class="name">{name}</bdi>
          </>
        )
        return isJoined ? (
          <a key={id} class="button" href={pathToFolder(`group-folder:${id}`)}>
            {label}
          </a>
        ) : (
          <button key={id} type="button" onClick={() => focusCard(id)}>
            {label} <span class="row-mark">{w.news.notJoined}</span>
          </button>
        )
      })}
    </nav>
  )
}

function focusCard(folderId: string): void {
  const card = document.getElementById(cardIdOf(folderId))
  card?.scrollIntoView({ block: 'center' })
  card?.querySelector('button')?.focus()
}
