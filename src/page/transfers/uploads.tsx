/**
 * The uploads of the Transfers view: the queue, and what each peer has downloaded from this node.
 */
import { ArrowUp, Trash2 } from 'lucide'
import { useEffect, useState } from 'preact/hooks'
import type { FolderUpload, UploadHistory } from '../../node/api/upload-history-shapes.ts'
import { callApi, isAdmin } from '../api/client.ts'
import { peerDisplayName, sendsRevision, uploads } from '../api/live.ts'
import { ActionButton } from '../ui/action-button.tsx'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import type { ErrorText } from '../ui/attempt.ts'
import { Chip } from '../ui/chip.tsx'
import { Confirm } from '../ui/confirm.tsx'
import { iconKindOf, Kind } from '../ui/kind-icon.tsx'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { Person } from '../ui/person.tsx'
import { Row } from '../ui/row.tsx'
import { EmptyState } from '../ui/view.tsx'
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
      <ErrorMessage text={problem} />
      {problem === '' && rows.length + waiting.length === 0 && (
        <EmptyState kind="group" title={w.uploads.none} text={w.nothingOut} />
      )}
      <ul class="list queue">
        {waiting.map(({ peerId, name, position }) => (
          <Row
            key={`waiting ${peerId}`}
            icon={<Kind of={iconKindOf(name ?? '')} />}
            name={name ?? ''}
            detail={w.waitsInQueue(position ?? 1)}
            person={<Person peerId={peerId} />}
            state={<Chip tone="wait">{w.list.states.queued}</Chip>}
          />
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
      {isAdmin.value && history.length > 0 && (
        <p class="extra">
          <ActionButton icon={Trash2} label={w.uploads.clear} run={() => setDeleting(true)} />
        </p>
      )}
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
      {kind === 'browser' ? (
        w.uploads.browser(peer)
      ) : (
        <Person peerId={peer} name={peerDisplayName({ peerId: peer, nickname })} size={20} />
      )}
      <span class="cut">{w.uploads.total(w.f.bytes(bytes))}</span>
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
  const detail = [folder, w.sentNow(w.f.bytes(bytes)), kind === 'send' && w.uploads.send]
    .filter(Boolean)
    .join(' · ')

  return (
    <Row
      class="upload"
      icon={<Kind of={iconKindOf(names[0] ?? '', files > 1)} />}
      name={content}
      detail={<bdi title={detail}>{detail}</bdi>}
      state={
        state === 'sending' ? (
          <Chip tone="busy" icon={ArrowUp}>
            {w.f.bytes(rate)}/s
          </Chip>
        ) : (
          <Chip tone="good">{w.f.time(sentAt)}</Chip>
        )
      }
    />
  )
}

function isActive({ state }: FolderUpload): boolean {
  return state === 'sending'
}

function keyOf({ peer, kind, folder }: FolderUpload): string {
  return `${peer} ${kind} ${folder ?? ''}`
}
