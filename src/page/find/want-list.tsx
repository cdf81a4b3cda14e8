/**
 * What the node looks out for, as a line under the field.
 */

import { useEffect, useState } from 'preact/hooks'
import type { Want } from '../../node/api/api.ts'
import { ask, isViewer } from '../api/client.ts'
import { link } from '../api/live.ts'
import { report } from '../ui/toast.tsx'
import { words } from '../words/words.ts'

const SHOWN = 10

export function WantList() {
  const w = words.value
  const [wants, setWants] = useState<readonly Want[]>([])
  const isThere = link.value === 'there'
  useEffect(() => {
    const over = new AbortController()
    if (isThere)
      ask('GET /wants', { signal: over.signal }).then(
        news => setWants(news.wants),
        error => console.debug('the saved searches could not be read', error)
      )
    return () => over.abort()
  }, [isThere])
  const end = async (id: string): Promise<void> => {
    await ask('DELETE /wants/:id', { params: { id } })
    setWants(current => current.filter(want => want.id !== id))
  }
  return wants.slice(0, SHOWN).map(({ id, text, count }) => (
    <p key={id}>
      <bdi>{w.waitingFor(text)}</bdi>
      {count > 0 && `: ${w.over(w.entries(count))}`}{' '}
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
}
