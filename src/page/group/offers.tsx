/**
 * Controls for sending files to a device in the group, and for accepting or declining incoming transfer
 * offers.
 */
import { Send } from 'lucide'
import type { Offer, OfferSender } from '../../node/api/api.ts'
import { callApi, isLocalhost } from '../api/client.ts'
import { offerList } from '../api/folders.ts'
import { peerDisplayName } from '../api/live.ts'
import { sendDroppedFiles } from '../shares/dropped.ts'
import { FileButton } from '../shares/file-button.tsx'
import { openSendPickerFor } from '../shares/picking.ts'
import { useErrorCapture } from '../ui/attempt.ts'
import { Icon } from '../ui/icon.tsx'
import { navigate } from '../ui/routes.ts'
import { Notice } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function SendToDevice({ device }: { device: OfferSender }) {
  const w = uiStrings.value.offers
  const name = `${w.send}: ${peerDisplayName(device)}`
  if (!isLocalhost)
    return (
      <FileButton icon={Send} label={w.send} name={name} onFiles={files => sendDroppedFiles(files, device)} />
    )

  return (
    <button type="button" aria-label={name} aria-haspopup="dialog" onClick={() => openSendPickerFor(device)}>
      <Icon of={Send} />
      {w.send}
    </button>
  )
}

export function isAlwaysAccepted(device: OfferSender): boolean {
  return offerList.value.alwaysAccepted.some(({ peerId }) => peerId === device.peerId)
}

export function AskAgain({
  device,
  attempt
}: {
  device: OfferSender
  attempt(work: Promise<unknown>): void
}) {
  const params = { id: device.peerId }
  return (
    <button type="button" onClick={() => attempt(callApi('DELETE /offers/senders/:id', { params }))}>
      {uiStrings.value.offers.askAgain}
    </button>
  )
}

export function IncomingOfferPrompts() {
  // The error state lives here, because a failure to start the download is reported after its offer has left
  // the list.
  const [problem, attempt] = useErrorCapture()
  return (
    <>
      {offerList.value.offers.map(offer => (
        <OfferPrompt key={offer.id} offer={offer} attempt={attempt} />
      ))}
      {problem !== '' && (
        <Notice
          tone="bad"
          actions={
            <button type="button" onClick={() => attempt(Promise.resolve())}>
              {uiStrings.value.close}
            </button>
          }
        >
          {problem}
        </Notice>
      )}
    </>
  )
}

function OfferPrompt({ offer, attempt }: { offer: Offer; attempt(work: Promise<unknown>): void }) {
  const { offers: w, f } = uiStrings.value
  const { id, from, name, size, files, names, isOverLimit } = offer
  const params = { id }
  const accept = (always: boolean) => () =>
    callApi('POST /offers/:id/accept', { params, body: { always } }).then(() => navigate('transfers'))
  // Ignore the second click of a double click, which could accept or decline the next offer.
  const button = (label: string, respond: () => Promise<unknown>) => (
    <button type="button" onClick={({ detail }) => detail <= 1 && attempt(respond())}>
      {label}
    </button>
  )
  return (
    <Notice
      tone="busy"
      class="offer"
      actions={
        <>
          {button(w.accept, accept(false))}
          {button(w.decline, () => callApi('DELETE /offers/:id', { params }))}
          {!isOverLimit && button(w.always, accept(true))}
        </>
      }
    >
      <b>
        <bdi>{peerDisplayName(from)}</bdi> {w.wantsToSend} <bdi>{name}</bdi> ({f.bytes(size)}).
      </b>{' '}
      {(files > 1 || names[0] !== name) && <bdi>{names.join(', ')}</bdi>}{' '}
      {files > names.length && w.more(files - names.length)} {isOverLimit && w.overLimit}
    </Notice>
  )
}
