/**
 * Shows which of this member's files the creator of an inbox folder has received, and which files a member has withdrawn.
 */
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { callApi } from '../api/client.ts'
import { isGroupMember, refreshFolders } from '../api/folders.ts'
import { devices, peerDisplayName } from '../api/live.ts'
import { exclusionText } from '../shares/exclusion-text.ts'
import { ExpandableList, MessageList } from '../ui/lines.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/** Shows nothing unless this device hands in files to the folder. */
export function InboxSubmissions({ folder }: { folder: GroupFolder }) {
  const w = uiStrings.value.folders
  const { isInbox, creator, own, problem } = folder
  if (!isInbox || own === null) return null

  const name = peerDisplayName(creator)
  const canAdd = own.share !== null && problem === undefined && isGroupMember.value
  const isOnline = devices.value.some(each => each.isOnline && each.peerId === creator.peerId)
  return (
    <>
      {canAdd && !isOnline && (
        <p class="trouble">
          <bdi>{w.creatorOffline(name)}</bdi>
        </p>
      )}
      <DeliveryStates folder={folder} />
      <p>
        <bdi>{w.staysWith(name)}</bdi>
      </p>
    </>
  )
}

/** Lists the files that a member has deleted after the creator received them. */
export function WithdrawnFiles({ member: { received } }: { member: GroupFolder['members'][number] }) {
  if (received === undefined || received.withdrawn === 0) return null

  const paths = received.files.filter(({ state }) => state === 'withdrawn').map(({ path }) => path)
  return (
    <div>
      <p>{uiStrings.value.folders.withdrawn(received.withdrawn)}</p>
      <MessageList lines={paths} />
    </div>
  )
}

function DeliveryStates({ folder: { handIns = [], creator, own } }: { folder: GroupFolder }) {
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
