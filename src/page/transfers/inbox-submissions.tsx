/**
 * Shows which of this member's files the creator of an inbox folder has received.
 */
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { callApi } from '../api/client.ts'
import { refreshFolders } from '../api/folders.ts'
import { peerDisplayName } from '../api/live.ts'
import { exclusionText } from '../shares/exclusion-text.ts'
import { ExpandableList } from '../ui/lines.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function InboxSubmissions({ folder: { handIns = [], creator, own } }: { folder: GroupFolder }) {
  const w = uiStrings.value.folders
  if (own === null || handIns.length === 0) return null
  const release = (path: string): void => {
    callApi('POST /shares', { body: { path: `${own.path}/${path}`, withPrivate: true } })
      .then(refreshFolders)
      .catch(showErrorToast)
  }
  const received = handIns.filter(({ state }) => state === 'received').length
  const lines = handIns.map(({ path, state, message, reason, rule }) => (
    <p key={path} class={state === 'withheld' ? 'trouble' : undefined}>
      <bdi>{path}</bdi>: {w.handIn[state]}.{' '}
      {message && <bdi>{exclusionText({ path, message, reason, rule }, uiStrings.value)}</bdi>}{' '}
      {reason === 'received-privately' && (
        <button
          type="button"
          class="link"
          aria-label={`${w.handInNow}: ${path}`}
          onClick={() => release(path)}
        >
          {w.handInNow}
        </button>
      )}
    </p>
  ))
  return (
    <div>
      <p role="status">
        <b>
          <bdi>{w.handedIn(peerDisplayName(creator), received, handIns.length)}</bdi>
        </b>
      </p>
      <ExpandableList items={lines} />
    </div>
  )
}
