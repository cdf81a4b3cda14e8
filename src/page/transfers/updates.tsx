/**
 * Updates saved folders, and asks before an update that the node holds for confirmation.
 */
import { effect, signal } from '@preact/signals'
import type { Download, GetRequest } from '../../node/api/api.ts'
import { allDownloads, cancelDownload, download } from '../api/live.ts'
import { Confirm } from '../ui/confirm.tsx'
import { pathTo } from '../ui/routes.ts'
import { showErrorToast, showWarningToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/** The unfinished updates that this browser tab has requested, by download id. */
const requests = signal<ReadonlyMap<string, GetRequest>>(new Map())

// A conflict leaves the user's version under the file's name, so it is reported in whichever view started the
// update.
effect(() => {
  const finished = allDownloads.value.find(({ id, state }) => state === 'done' && requests.value.has(id))
  if (finished === undefined) return

  const { id, name, updated } = finished
  const w = uiStrings.value
  forget(id)
  if (updated?.conflicts.length)
    showWarningToast(
      w.update.conflicts(name, updated.conflicts.length),
      <a href={pathTo('transfers')}>{w.transfers}</a>
    )
})

function isUnconfirmed(id: string): boolean {
  return requests.value.has(id) && !requests.value.get(id)?.yes
}

function forget(id: string): void {
  requests.value = new Map([...requests.value].filter(([each]) => each !== id))
}

export async function startUpdate({ path: _, ...options }: GetRequest & { path: string }): Promise<Download> {
  const request: GetRequest = { ...options, update: true }
  const started = await download(request.target, request)
  requests.value = new Map(requests.value).set(started.id, request)
  return started
}

export function UpdateConfirmation() {
  const w = uiStrings.value
  const held = allDownloads.value.find(({ id, confirmation }) => confirmation && isUnconfirmed(id))
  const request = held && requests.value.get(held.id)
  if (held === undefined || request === undefined) return null

  const confirm = async (): Promise<void> => {
    const confirmed = { ...request, yes: true }
    const { id } = await download(request.target, confirmed)
    forget(held.id)
    requests.value = new Map(requests.value).set(id, confirmed)
  }
  const close = (): void => {
    if (!isUnconfirmed(held.id)) return
    forget(held.id)
    cancelDownload(held.id).catch(showErrorToast)
  }

  return (
    <Confirm
      key={held.id}
      title={w.update.sure(held.name)}
      action={w.update.action}
      run={confirm}
      onClose={close}
    >
      <p>{w.update.large}</p>
      <p lang="en">
        <bdi>{held.confirmation?.replace(/^./, first => first.toUpperCase())}.</bdi>
      </p>
    </Confirm>
  )
}

/** Names the files in which the user's version was kept, for a row's line of detail. */
export function keptEditsText(conflicts: ReadonlyArray<{ path: string }>): string {
  const w = uiStrings.value
  return w.queue.editsKept(w.items(conflicts.map(({ path }) => path.replace(/^.*[\\/]/s, ''))))
}
