/**
 * Tells the owner at the first download that downloads are reshared, and offers to turn that off.
 */

import { effect, untracked } from '@preact/signals'
import { callApi, isAdmin, storageKey } from '../api/client.ts'
import { downloadAt, refreshState } from '../api/live.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { mayStopNode } from './ask.tsx'
import { showErrorToast, showToast } from './toast.tsx'

const KEY = storageKey('knows-resharing')

/** Shows the notice once per browser. Never rejects. @param lead - the text of the toast that it replaces */
export async function mentionResharing(lead: string): Promise<void> {
  const w = uiStrings.value.resharing
  if (!isAdmin.value || localStorage.getItem(KEY) !== null) return

  const list = await callApi('GET /settings').catch(error =>
    console.debug('the settings could not be read', error)
  )
  const setting = list?.settings.find(({ name }) => name === 'reshare')
  if (setting === undefined || setting.value === 'off') return

  localStorage.setItem(KEY, 'yes')
  showToast(
    `${lead} ${w.notice}`.trim(),
    setting.fixedBy === null && (
      <button type="button" class="link" onClick={() => void turnOff().catch(showErrorToast)}>
        {w.turnOff}
      </button>
    )
  )
}

/** Shows the notice for a link's download, once its source has shown that the share is public. */
export function mentionResharingOf(id: string): void {
  effect(function (this: { dispose(): void }) {
    const download = downloadAt(`download:${id}`)
    if (download !== undefined && download.bytesDone === 0 && download.state !== 'done') return

    this.dispose()
    if (download !== undefined && !download.restricted) untracked(() => void mentionResharing(''))
  })
}

async function turnOff(): Promise<void> {
  if (!(await mayStopNode())) return

  const { needsRestart } = await callApi('PUT /settings/:name', {
    params: { name: 'reshare' },
    body: { value: 'off' }
  })
  if (needsRestart) await callApi('POST /restart')
  await refreshState()
  showToast(uiStrings.value.resharing.isOff)
}
