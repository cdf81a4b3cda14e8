/**
 * Updates saved folders, and asks before an update that the node holds for confirmation.
 */
import { signal } from '@preact/signals'
import type { GetRequest, ListingItem } from '../../node/api/api.ts'
import { allDownloads, cancelDownload, download } from '../api/live.ts'
import { Confirm } from '../ui/confirm.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/** The unconfirmed updates that this browser tab has requested, by download id. */
const requests = signal<ReadonlyMap<string, GetRequest>>(new Map())

export async function startUpdate({
  path: _,
  ...options
}: NonNullable<ListingItem['update']>): Promise<void> {
  const request: GetRequest = { ...options, update: true }
  const { id } = await download(request.target, request)
  requests.value = new Map(requests.value).set(id, request)
}

export function UpdateConfirmation() {
  const w = uiStrings.value
  const held = allDownloads.value.find(({ id, confirmation }) => confirmation && requests.value.has(id))
  const request = held && requests.value.get(held.id)
  if (held === undefined || request === undefined) return null

  const forget = (): void => {
    requests.value = new Map([...requests.value].filter(([id]) => id !== held.id))
  }
  const confirm = async (): Promise<void> => {
    await download(request.target, { ...request, yes: true })
    forget()
  }
  const close = (): void => {
    const isDeclined = requests.value.has(held.id)
    forget()
    if (isDeclined) cancelDownload(held.id).catch(showErrorToast)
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
