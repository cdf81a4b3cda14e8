/**
 * What the node looks out for, as a line under the field.
 */

import { useEffect, useState } from 'preact/hooks'
import type { Want } from '../../node/api/api.ts'
import { callApi, isViewer } from '../api/client.ts'
import { connectionState, wantMatches } from '../api/live.ts'
import { ExpandableList } from '../ui/lines.tsx'
import { report } from '../ui/toast.tsx'
import { words } from '../words/words.ts'
import { SearchLink } from './field.tsx'

export function WantList() {
  const w = words.value
  const [wants, setWants] = useState<readonly Want[]>([])
  const isThere = connectionState.value === 'there'
  useEffect(() => {
    const over = new AbortController()
    if (isThere)
      callApi('GET /wants', { signal: over.signal }).then(
        news => setWants(news.wants),
        error => console.debug('the saved searches could not be read', error)
      )
    return () => over.abort()
  }, [isThere, wantMatches.value])
  const end = async (id: string): Promise<void> => {
    await callApi('DELETE /wants/:id', { params: { id } })
    setWants(current => current.filter(want => want.id !== id))
  }
  const items = wants.map(({ id, text, count }) => (
    <p key={id}>
      <bdi>{w.waitingFor(text)}</bdi>
      {count > 0 && (
        <>
          : <SearchLink text={text}>{w.over(w.entries(count))}</SearchLink>
        </>
      )}{' '}
      {!isViewer.value && (
        <button
          type="button"
          class="link"
          aria-label={`${w.stop}: ${text}`}
          onClick={() => void end(id).catch(report)}
        >
          {w.stop}
        </button>
      )}
    </p>
  ))
  return <ExpandableList items={items} />
}
