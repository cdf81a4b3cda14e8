/**
 * What a member sees in another device's inbox: whether each of its own files has arrived.
 */
import { useState } from 'preact/hooks'
import type { GroupFolder, InboxSubmission } from '../../../node/api/group-folder-shapes.ts'
import { callApi } from '../../api/client.ts'
import { isWaitingForCreator, refreshFolders } from '../../api/folders.ts'
import { peerDisplayName } from '../../api/live.ts'
import { exclusionText } from '../../shares/exclusion-text.ts'
import { Chip } from '../../ui/chip.tsx'
import { iconKindOf, Kind } from '../../ui/kind-icon.tsx'
import { PaginationButtons, paginate } from '../../ui/pagination.tsx'
import { pathTo } from '../../ui/routes.ts'
import { Row } from '../../ui/row.tsx'
import { showErrorToast } from '../../ui/toast.tsx'
import { EmptyState, Notice } from '../../ui/view.tsx'
import { uiStrings } from '../../words/ui-strings.ts'
import { GROUP_FOLDER_PREFIX } from '../group-folder.tsx'

const TONES = { received: 'good', waiting: 'wait', withheld: 'bad' } as const

export function HandIns({ folder }: { folder: GroupFolder }) {
  const { folders: w, inbox } = uiStrings.value
  const { creator, own, handIns = [] } = folder
  const [page, setPage] = useState(0)
  if (own === null) return null

  const name = peerDisplayName(creator)
  const received = handIns.filter(({ state }) => state === 'received').length
  const { from, visible } = paginate(handIns, page)

  return (
    <>
      {isWaitingForCreator(folder) && (
        <Notice>
          <bdi>{w.creatorOffline(name)}</bdi>
        </Notice>
      )}
      {handIns.length === 0 ? (
        <EmptyState
          kind="inbox"
          title={inbox.nothingHandedIn}
          text={
            <>
              <bdi>{inbox.howTo(own.path)}.</bdi> <bdi>{w.staysWith(name)}</bdi>
            </>
          }
        />
      ) : (
        <>
          <h2 class="unseen">{inbox.yourFiles}</h2>
          <ul class="list">
            {visible.map(handIn => (
              <HandInRow key={handIn.path} id={folder.id} own={own.path} {...handIn} />
            ))}
          </ul>
          <PaginationButtons label={folder.name} from={from} count={handIns.length} onPageChange={setPage} />
          <p class="footnote">
            <bdi role="status">{w.handedIn(name, received, handIns.length)}</bdi>{' '}
            <bdi>{w.staysWith(name)}</bdi>
          </p>
        </>
      )}
    </>
  )
}

/** @param own - the path of this device's subfolder */
function HandInRow({
  id,
  own,
  path,
  state,
  message,
  reason,
  rule
}: InboxSubmission & { id: string; own: string }) {
  const w = uiStrings.value.folders
  const folders = [own.replace(/^.*[\\/]/s, ''), ...path.split('/')]
  const open = folders.pop()
  const release = (): void => {
    callApi('POST /shares', { body: { path: `${own}/${path}`, withPrivate: true } })
      .then(refreshFolders)
      .catch(showErrorToast)
  }

  return (
    <Row
      icon={<Kind of={iconKindOf(path)} />}
      name={path}
      href={
        state === 'withheld'
          ? undefined
          : pathTo('browse', { at: GROUP_FOLDER_PREFIX + id, path: folders.join('/'), open })
      }
      below={message && <p>{exclusionText({ path, message, reason, rule }, uiStrings.value)}</p>}
      state={<Chip tone={TONES[state]}>{uiStrings.value.inbox.states[state]}</Chip>}
      action={
        reason === 'received-privately' && (
          <button type="button" aria-label={`${w.handInNow}: ${path}`} onClick={release}>
            {w.handInNow}
          </button>
        )
      }
    />
  )
}
