/**
 * Lists the saved searches below the search field.
 */

import { useEffect, useState } from 'preact/hooks'
import type { Want } from '../../node/api/api.ts'
import { callApi, isViewer } from '../api/client.ts'
import { connectionState, savedSearchMatches } from '../api/live.ts'
import { ExpandableList } from '../ui/lines.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { SearchLink } from './search-field.tsx'

export function SavedSearchList() {
  const w = uiStrings.value
  const [wants, setWants] = useState<readonly Want[]>([])
  const isConnected = connectionState.value === 'there'
  useEffect(() => {
    const controller = new AbortController()
    if (isConnected)
      callApi('GET /wants', { signal: controller.signal }).then(
        response => setWants(response.wants),
        error => console.debug('the saved searches could not be read', error)
      )
    return () => controller.abort()
  }, [isConnected, savedSearchMatches.value])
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
          onClick={() => void end(id).catch(showErrorToast)}
        >
          {w.stop}
        </button>
      )}
    </p>
  ))
  return <ExpandableList items={items} />
}
