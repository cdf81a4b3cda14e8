/**
 * Reads the state of saved folders from the node, and again whenever it may have changed.
 */
import { useEffect, useState } from 'preact/hooks'
import type { SavedFolder } from '../../node/api/saved-shapes.ts'
import { callApi } from './client.ts'
import { savedChanges } from './live.ts'

/** If more paths have changed, all folders are read at once. */
const MAX_CHANGED_PATHS = 8

export interface SavedFolders {
  folders: readonly SavedFolder[]
  isLoading: boolean
}

/** @param id - only the folder that has this id or download; false for none */
export function useSavedFolders(id?: string | false): SavedFolders {
  const [state, setState] = useState<SavedFolders>({ folders: [], isLoading: true })

  useEffect(() => {
    if (id === false) return undefined

    const ended = new AbortController()
    const { signal } = ended
    const due = new Set<string | undefined>()
    let [folders, isLoading] = [[] as readonly SavedFolder[], false]

    const read = async (path: string | undefined): Promise<void> => {
      const { saved } = await callApi('GET /saved', { query: { id, path }, signal })
      const ids = new Set(saved.flatMap(each => [each.id, ...each.downloads]))
      const isKept = (old: SavedFolder): boolean => ![old.id, ...old.downloads].some(each => ids.has(each))
      folders = path === undefined ? saved : [...folders.filter(isKept), ...saved]
    }
    const refresh = async (path?: string): Promise<void> => {
      due.add(path)
      if (isLoading) return

      isLoading = true
      setState(shown => (shown.isLoading ? shown : { folders, isLoading }))
      while (isLoading && !signal.aborted) {
        const paths = due.has(undefined) || due.size > MAX_CHANGED_PATHS ? [undefined] : [...due]
        due.clear()
        for (const each of paths)
          await read(each).catch(error => console.debug('the saved folders could not be read', error))
        isLoading = due.size > 0
        setState({ folders, isLoading })
      }
    }

    void refresh()
    // The user moves or deletes files in another window.
    addEventListener('focus', () => void refresh(), { signal })
    savedChanges.addEventListener(
      'change',
      event => void refresh((event as CustomEvent).detail ?? undefined),
      { signal }
    )
    return () => ended.abort()
  }, [id])

  return state
}
