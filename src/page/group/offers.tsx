/**
 * Sending to a device of the group, and answering what others send.
 */
import type { Offer, OfferSender } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import { callApi, isOwnMachine } from '../api/client.ts'
import { offerList } from '../api/folders.ts'
import { shownName } from '../api/live.ts'
import { sendDropped } from '../shares/dropped.ts'
import { FileButton } from '../shares/file-button.tsx'
import { pickForDevice } from '../shares/picking.ts'
import { useAttempt } from '../ui/attempt.ts'
import { navigate } from '../ui/routes.ts'
import { words } from '../words/words.ts'

export function DeviceActions({
  device,
  attempt
}: {
  device: OfferSender
  attempt(work: Promise<unknown>): void
}) {
  const w = words.value.offers
  const id = device.peerId
  const name = `${w.send}: ${shownName(device)}`
  return (
    <>
      {isOwnMachine ? (
        <button type="button" aria-label={name} aria-haspopup="dialog" onClick={() => pickForDevice(device)}>
          {w.send}
        </button>
      ) : (
        <FileButton label={w.send} name={name} onFiles={files => sendDropped(files, device)} />
      )}
      {offerList.value.alwaysAccepted.some(({ peerId }) => peerId === id) && (
        <button
          type="button"
          class="link"
          onClick={() => attempt(callApi('DELETE /offers/senders/:id', { params: { id } }))}
        >
          {w.askAgain}
        </button>
      )}
    </>
  )
}

export function IncomingOfferPrompts() {
  // A failure to start the download is reported after its offer has left the list.
  const [trouble, attempt] = useAttempt()
  return (
    <>
      {offerList.value.offers.map(offer => (
        <Question key={offer.id} offer={offer} attempt={attempt} />
      ))}
      {trouble !== '' && (
        <p>
          {trouble}{' '}
          <button type="button" class="link" onClick={() => attempt(Promise.resolve())}>
            {words.value.close}
          </button>
        </p>
      )}
    </>
  )
}

function Question({ offer, attempt }: { offer: Offer; attempt(work: Promise<unknown>): void }) {
  const { offers: w, f } = words.value
  const { id, from, name, size, files, names, isOverLimit } = offer
  const params = { id }
  const accept = (always: boolean) => () =>
    callApi('POST /offers/:id/accept', { params, body: { always } }).then(() => navigate('transfers'))
  // The second click of a double click could answer the next offer.
  const button = (label: string, answer: () => Promise<unknown>) => (
    <button type="button" onClick={({ detail }) => detail <= 1 && attempt(answer())}>
      {label}
    </button>
  )
  return (
    <p class="consent offer">
      <span>
        <b>
          <bdi>{peerName(from)}</bdi> {w.wantsToSend} <bdi>{name}</bdi> ({f.bytes(size)}).
        </b>{' '}
        {(files > 1 || names[0] !== name) && <bdi>{names.join(', ')}</bdi>}{' '}
        {files > names.length && w.more(files - names.length)} {isOverLimit && w.overLimit}
      </span>
      <span class="acts">
        {button(w.accept, accept(false))}
        {button(w.decline, () => callApi('DELETE /offers/:id', { params }))}
        {!isOverLimit && button(w.always, accept(true))}
      </span>
    </p>
  )
}
