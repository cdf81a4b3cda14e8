/**
 * The folders that the connected peers have shared most recently.
 */
import { signal } from '@preact/signals'
import { useEffect, useMemo, useState } from 'preact/hooks'
import type { News } from '../../node/api/api.ts'
import { ask, isViewer } from '../api/client.ts'
import { groupFolders } from '../api/folders.ts'
import { nameOf, peers } from '../api/live.ts'
import { folderRow, type Row } from '../files/rows.ts'
import { FileList } from '../list/file-list.tsx'
import { useSelection } from '../list/selection.ts'
import { SelectionBar } from '../list/selection-bar.tsx'
import { albumAt } from '../search/albums.ts'
import { words } from '../words/words.ts'

const SHOWN = 6
const NAMED_PEERS = 3
/** No event reports a late answer or a change of a restricted share, ms. */
const RETRY_MS = 3_000
const REFRESH_MS = 60_000

const news = signal<News & { askedAt: number }>({ folders: [], unanswered: [], askedAt: 0 })

/** Keeps them current while Home is shown. Equal folders of several peers are one row. Home lists group folders elsewhere. */
export function useNewFolders(): Row[] {
  useEffect(() => {
    const ended = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    const read = async (): Promise<void> => {
      const askedAt = Date.now()
      try {
        if (!document.hidden) news.value = { ...(await ask('GET /news', { signal: ended.signal })), askedAt }
      } catch (error) {
        console.debug('the new folders could not be read', error)
      }
      if (!ended.signal.aborted)
        timer = setTimeout(read, news.value.unanswered.length > 0 ? RETRY_MS : REFRESH_MS)
    }
    if (isViewer.value || peers.value.length === 0) news.value = { folders: [], unanswered: [], askedAt: 0 }
    else void read()
    return () => {
      ended.abort()
      clearTimeout(timer)
    }
  }, [peers.value])
  return useMemo(() => {
    const folders = news.value.folders.filter(({ peerId, path }) => albumAt(peerId, path) === undefined)
    return [...Map.groupBy(folders, folder => folder.cid ?? folder).values()].map((copies): Row => {
      const [{ peerId, path, cid, have, since, ...totals }] = copies as [News['folders'][number]]
      const holders = [...new Set(copies.map(copy => copy.peerId))].map(each => ({
        peerId: each,
        state: 'here' as const
      }))
      return { ...folderRow(peerId, path, news.value.askedAt, totals), cid, have, holders, modified: since }
    })
  }, [news.value, groupFolders.value])
}

export function NewFolders({ rows }: { rows: readonly Row[] }) {
  const w = words.value
  const selection = useSelection()
  const [isAll, setAll] = useState(false)
  const shown = useMemo(() => (isAll ? rows : rows.slice(0, SHOWN)), [rows, isAll])
  const { unanswered } = news.value
  const names = unanswered.slice(0, NAMED_PEERS).map(nameOf)
  return (
    <section class="news" aria-label={w.news.title}>
      <h2>{w.news.title}</h2>
      <FileList label={w.browse.items} kind="news" rows={shown} selection={selection} />
      <p>
        {rows.length > SHOWN && (
          <button type="button" class="link" aria-expanded={isAll} onClick={() => setAll(!isAll)}>
            {isAll ? w.list.fewer : w.group.showAll(rows.length)}
          </button>
        )}{' '}
        {isAll && w.news.limit}{' '}
        {names.length > 0 && (
          <bdi>{w.news.unanswered(w.coverage.nodes(names, unanswered.length - names.length))}</bdi>
        )}
      </p>
      <SelectionBar selection={selection} />
    </section>
  )
}
