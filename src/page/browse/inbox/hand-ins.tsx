/**
 * What a member sees in another device's inbox: whether each of its own files has arrived.
 */
import { Trash2, TriangleAlert } from 'lucide'
import { useEffect, useState } from 'preact/hooks'
import type { GroupFolder, InboxSubmission, LeftOutItems } from '../../../node/api/group-folder-shapes.ts'
import { callApi } from '../../api/client.ts'
import { isWaitingForCreator, refreshFolders } from '../../api/folders.ts'
import { foldersRevision, peerDisplayName } from '../../api/live.ts'
import { exclusionText } from '../../shares/exclusion-text.ts'
import { dismissSkippedUploads, leftOutOf, skippedUploads } from '../../shares/skipped-uploads.ts'
import { ActionButton } from '../../ui/action-button.tsx'
import { Chip } from '../../ui/chip.tsx'
import { iconKindOf, Kind } from '../../ui/kind-icon.tsx'
import { MessageList } from '../../ui/lines.tsx'
import { PaginationButtons, paginate } from '../../ui/pagination.tsx'
import { pathTo } from '../../ui/routes.ts'
import { Row } from '../../ui/row.tsx'
import { showErrorToast } from '../../ui/toast.tsx'
import { EmptyState, Notice } from '../../ui/view.tsx'
import { uiStrings } from '../../words/ui-strings.ts'
import { GROUP_FOLDER_PREFIX } from '../group-folder.tsx'
import { DeletionResult, type TrashActions, useTrash } from '../trash.tsx'

/** The interval at which an open inbox is refreshed, in ms, because no event reports an ignored file. */
const POLL_MS = 3_000
const TONES = { received: 'good', waiting: 'wait', withheld: 'bad' } as const

function requestRefresh(): void {
  if (!document.hidden) foldersRevision.value++
}

export function HandIns({ folder }: { folder: GroupFolder }) {
  const { folders: w, inbox } = uiStrings.value
  const { creator, own, handIns = [] } = folder
  const [page, setPage] = useState(0)
  const trash = useTrash(folder, requestRefresh)
  useEffect(() => {
    const timer = setInterval(requestRefresh, POLL_MS)
    return () => clearInterval(timer)
  }, [])
  if (own === null) return null

  const name = peerDisplayName(creator)
  const received = handIns.filter(({ state }) => state === 'received').length
  const { from, visible } = paginate(handIns, page)
  const leftOut = leftOutOf(folder)

  return (
    <>
      {isWaitingForCreator(folder) && (
        <Notice>
          <bdi>{w.creatorOffline(name)}</bdi>
        </Notice>
      )}
      {leftOut.total > 0 && <LeftOutNotice id={folder.id} {...leftOut} />}
      <DeletionResult trash={trash} />
      {handIns.length === 0 ? (
        <EmptyState
          kind="inbox"
          title={leftOut.total > 0 ? inbox.nothingYet : inbox.nothingHandedIn}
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
              <HandInRow key={handIn.path} id={folder.id} own={own.path} trash={trash} {...handIn} />
            ))}
          </ul>
          <PaginationButtons label={folder.name} from={from} count={handIns.length} onPageChange={setPage} />
          <p class="footnote">
            <bdi role="status">
              {leftOut.total > 0 && `${inbox.leftOut(leftOut.total)} `}
              {w.handedIn(name, received, handIns.length)}
            </bdi>{' '}
            <bdi>{w.staysWith(name)}</bdi>
          </p>
        </>
      )}
    </>
  )
}

function LeftOutNotice({ id, items, total }: LeftOutItems & { id: string }) {
  const w = uiStrings.value
  return (
    <Notice
      icon={TriangleAlert}
      actions={
        skippedUploads.value[id] && (
          <button type="button" onClick={() => dismissSkippedUploads(id)}>
            {w.inbox.dismiss}
          </button>
        )
      }
    >
      <p>
        <b>{w.inbox.leftOut(total)}</b> {w.inbox.leftOutHelp}
      </p>
      <MessageList lines={items.map(item => exclusionText(item, w))} />
      {total > items.length && <p>{w.inbox.moreLeftOut(total - items.length)}</p>}
    </Notice>
  )
}

/** @param own - the path of this device's subfolder */
function HandInRow({
  id,
  own,
  trash,
  path,
  state,
  message,
  reason,
  rule
}: InboxSubmission & { id: string; own: string; trash: TrashActions }) {
  const w = uiStrings.value.folders
  const folders = [own.replace(/^.*[\\/]/s, ''), ...path.split('/')]
  const listed = folders.join('/')
  const open = folders.pop()
  const withdraw = (): void => trash.add([{ path: listed }])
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
      menu={
        state !== 'withheld' && (
          <ActionButton icon={Trash2} label={uiStrings.value.inbox.withdraw} run={withdraw} />
        )
      }
    />
  )
}
