/**
 * The uploads of the Transfers view: the queue, and what each peer has downloaded from this node.
 */
import { useEffect, useState } from 'preact/hooks'
import type { FolderUpload, UploadHistory } from '../../node/api/upload-history-shapes.ts'
import { callApi, isAdmin } from '../api/client.ts'
import { peerDisplayName, peerNameOf, sendsRevision, uploads } from '../api/live.ts'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import type { ErrorText } from '../ui/attempt.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { Confirm } from '../ui/confirm.tsx'
import { extensionLabelOf } from '../ui/kinds.ts'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { FileKindBadge } from '../ui/parts.tsx'
import { Avatar } from '../ui/person.tsx'
import { uiStrings } from '../words/ui-strings.ts'

const POLL_MS = 2_000
const NO_HISTORY: UploadHistory = { history: [], totals: [], droppedRows: 0 }

export function Uploads() {
  const w = uiStrings.value
  const { history, totals, droppedRows, problem, reload } = useUploadHistory()
  const [page, setPage] = useState(0)
  const [isDeleting, setDeleting] = useState(false)
  const waiting = uploads.value.filter(({ state }) => state === 'waiting')

  // The node lists rows by their last activity, which would keep reordering the active ones.
  const { active = [], finished = [] } = Object.groupBy(history, row =>
    isActive(row) ? 'active' : 'finished'
  )
  active.sort((a, b) => keyOf(a).localeCompare(keyOf(b)))
  const rows = [...Map.groupBy([...active, ...finished.reverse()], ({ peer }) => peer).values()].flat()
  const { from, visible } = paginate(rows, page)

  return (
    <>
      <div class="head">
        <h2>{w.goingOut}</h2>
        {isAdmin.value && history.length > 0 && (
          <button type="button" onClick={() => setDeleting(true)}>
            {w.uploads.clear}
          </button>
        )}
      </div>
      <ErrorMessage text={problem} />
      {problem === '' && active.length + waiting.length === 0 && <p class="empty">{w.nothingOut}</p>}
      <ul class="queue">
        {waiting.map(({ peerId, name, position }) => (
          <li key={`waiting ${peerId}`} class="row">
            <Avatar peerId={peerId} />
            <p class="what">
              <bdi>{peerNameOf(peerId)}</bdi> · <bdi>{name}</bdi> · {w.waitsInQueue(position ?? 1)}
            </p>
          </li>
        ))}
        {visible.flatMap((row, i) => [
          row.peer !== visible[i - 1]?.peer && (
            <PeerHeading
              key={row.peer}
              row={row}
              bytes={totals.find(({ peer }) => peer === row.peer)?.bytes ?? 0}
            />
          ),
          <UploadRow key={keyOf(row)} row={row} />
        ])}
      </ul>
      <PaginationButtons label={w.goingOut} from={from} count={rows.length} onPageChange={setPage} />
      {droppedRows > 0 && <p class="empty">{w.uploads.full}</p>}
      {isDeleting && (
        <Confirm
          title={w.sure(w.uploads.clear)}
          action={w.uploads.clear}
          run={() => callApi('DELETE /uploads/history').then(reload)}
          onClose={() => setDeleting(false)}
        >
          <p>{w.uploads.clearHelp}</p>
        </Confirm>
      )}
    </>
  )
}

/** Loads the history whenever the uploads change, and polls it while a row is active. */
function useUploadHistory(): UploadHistory & { problem: ErrorText; reload(): Promise<void> } {
  const {
    value = NO_HISTORY,
    isLoading,
    problem,
    trackAction,
    reload
  } = useAsyncValue(signal => callApi('GET /uploads/history', { signal }))
  const [isStale, setStale] = useState(false)

  useEffect(() => setStale(true), [uploads.value, sendsRevision.value])
  useEffect(() => {
    // Reloading would abort the running request, so frequent changes could starve a slow one.
    if (isLoading || !(isStale || value.history.some(isActive))) return undefined

    const timer = setTimeout(
      () => {
        setStale(false)
        trackAction(reload())
      },
      isStale ? 0 : POLL_MS
    )
    return () => clearTimeout(timer)
  }, [value, isLoading, isStale])

  return { ...value, problem, reload }
}

function PeerHeading({ row: { peer, nickname, kind }, bytes }: { row: FolderUpload; bytes: number }) {
  const w = uiStrings.value
  return (
    <li class="group-head">
      <Avatar peerId={peer} />
      <p class="origin">
        {kind === 'browser' ? (
          w.uploads.browser(peer)
        ) : (
          <BrowseLink at={peer}>
            <bdi>{peerDisplayName({ peerId: peer, nickname })}</bdi>
          </BrowseLink>
        )}{' '}
        · {w.uploads.total(w.f.bytes(bytes))}
      </p>
    </li>
  )
}

function UploadRow({
  row: { kind, folder, names, files, state, bytes, rate, sentAt }
}: {
  row: FolderUpload
}) {
  const w = uiStrings.value
  const content =
    files > names.length ? w.home.andOthers(names.join(', '), files - names.length) : names.join(', ')
  return (
    <li class="row download grouped">
      <FileKindBadge kind={files > 1 ? 'folder' : 'other'} label={extensionLabelOf(names[0] ?? '')} />
      <div class="what">
        <b title={content}>
          <bdi>{content}</bdi>
        </b>
        {folder !== null && (
          <p class="origin" title={folder}>
            <bdi>{folder}</bdi>
          </p>
        )}
      </div>
      <div class="state">
        <p>
          {w.sentNow(w.f.bytes(bytes))}, {state === 'sending' ? `${w.f.bytes(rate)}/s` : w.f.time(sentAt)}.{' '}
          {kind === 'send' && w.uploads.send}
        </p>
      </div>
    </li>
  )
}

function isActive({ state }: FolderUpload): boolean {
  return state === 'sending'
}

function keyOf({ peer, kind, folder }: FolderUpload): string {
  return `${peer} ${kind} ${folder ?? ''}`
}
