/**
 * Lists the files that are temporarily missing from a share's published version, with the reasons.
 */

import type { Share } from '../../node/api/api.ts'
import { callApi, isAdmin } from '../api/client.ts'
import { ifAgreed } from '../ui/ask.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

const MAX_SHOWN = 10

export function UnpublishedFiles({ share }: { share: Share }) {
  const w = uiStrings.value.waitingFiles
  const { waiting = [], moreWaiting = 0 } = share
  const more = Math.max(0, waiting.length - MAX_SHOWN) + moreWaiting
  const forget = (path: string): void => {
    const body = { path: `${share.path}/${path}` }
    ifAgreed(w.forgetSure(path), w.forget, () => callApi('POST /shares/forget-disk', { body })).catch(
      showErrorToast
    )
  }
  return (
    <>
      {waiting.slice(0, MAX_SHOWN).map(({ path, why, wasPublished }) => (
        <p key={path}>
          <bdi>{path}</bdi>
          {`: ${w.why[why]} ${wasPublished ? w.kept : ''} `}
          {why === 'disk-missing' && isAdmin.value && (
            <button type="button" class="link" onClick={() => forget(path)}>
              {w.forget}
            </button>
          )}
        </p>
      ))}
      {more > 0 && <p>{w.more(more)}</p>}
    </>
  )
}
