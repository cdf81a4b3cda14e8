/**
 * Offers to save a search that found nothing, so that the node notifies the user when a match appears.
 */

import { useState } from 'preact/hooks'
import { callApi } from '../api/client.ts'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function SaveSearchPrompt({ text }: { text: string }) {
  const w = uiStrings.value
  const [isSaved, setSaved] = useState(false)
  const [isPartial, setPartial] = useState(false)
  const save = async (network = false): Promise<void> => {
    const { gaps } = await callApi('POST /wants', { body: { text, network } })
    setPartial(gaps.some(({ reason }) => reason === 'withheld'))
    setSaved(true)
  }
  return (
    <p>
      {isSaved ? (
        w.told
      ) : (
        <>
          {w.noneHelp}{' '}
          <button type="button" class="link" onClick={() => void save().catch(showErrorToast)}>
            {w.tellMe}
          </button>
        </>
      )}
      {isPartial && (
        <>
          {' '}
          {w.wantIsLocal}{' '}
          <button type="button" class="link" onClick={() => void save(true).catch(showErrorToast)}>
            {w.sendWant}
          </button>
        </>
      )}
    </p>
  )
}
