/**
 * Keeps the listing of a group folder current while files arrive.
 */
import { useEffect, useRef, useState } from 'preact/hooks'
import { ask } from '../api/client.ts'
import { follows, groupChanges, shares } from '../api/live.ts'
import type { Pager } from './pager.ts'

export const GROUP_FOLDER = 'group-folder:'
/** The least time between two listings, ms. */
const REFRESH_MS = 700

/** @returns its name; undefined for another kind of place, and while it loads */
export function useGroupFolder(place: string, pager: Pager): string | undefined {
  const id = place.startsWith(GROUP_FOLDER) ? place.slice(GROUP_FOLDER.length) : undefined
  const [name, setName] = useState<string>()
  const changes = id === undefined ? undefined : groupChanges.value
  useEffect(() => {
    if (id === undefined) return undefined
    const ended = new AbortController()
    ask('GET /group/folders', { signal: ended.signal }).then(
      ({ folders }) => setName(folders.find(folder => folder.id === id)?.name),
      error => console.debug('the group folders could not be read', error)
    )
    return () => ended.abort()
  }, [id, changes])

  const news = id === undefined ? [] : [follows.value, shares.value]
  const latest = useRef<{ pager: Pager; timer?: number | undefined; isListed?: true }>({ pager }).current
  latest.pager = pager
  // Later news do not postpone the listing, or a steady stream of photos would never be shown.
  useEffect(() => {
    if (latest.isListed && id !== undefined)
      latest.timer ??= window.setTimeout(() => {
        latest.timer = undefined
        latest.pager.refresh()
      }, REFRESH_MS)
    latest.isListed = true
  }, [changes, ...news])
  useEffect(() => () => clearTimeout(latest.timer), [])
  return name
}
