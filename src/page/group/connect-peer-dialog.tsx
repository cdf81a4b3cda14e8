/**
 * A dialog for connecting to a node in another network: shows this node's address, and accepts the other
 * node's.
 */

import { useState } from 'preact/hooks'
import { addressesForJoining } from '../../base/join-addresses.ts'
import { callApi } from '../api/client.ts'
import { status } from '../api/live.ts'
import { askToJoin } from '../ui/ask-to-join.ts'
import { type ErrorText, explainError } from '../ui/attempt.ts'
import { CopyButton } from '../ui/copy.tsx'
import { openIfInvitation } from '../ui/invitation.ts'
import { Dialog } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function ConnectPeerButton({ class: className = '' }: { class?: string }) {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" class={className} aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {uiStrings.value.invite}
      </button>
      {isOpen && <ConnectPeerDialog onClose={() => setOpen(false)} />}
    </>
  )
}

export function ConnectPeerDialog({ onClose }: { onClose(): void }) {
  const w = uiStrings.value
  const [message, setMessage] = useState<ErrorText>('')
  const isOffInternet = (status.value?.boundary?.everyone ?? 'internet') !== 'internet'
  const found = addressesForJoining(status.value?.addresses ?? [], status.value?.reach.by === 'address')
  const elsewhere = isOffInternet ? undefined : found.elsewhere
  const { lan = isOffInternet ? found.elsewhere : undefined } = found
  const address = elsewhere ?? lan
  const join = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault()
    const typed = new FormData(event.target as HTMLFormElement).get('address')
    if (openIfInvitation(String(typed)) || !(await askToJoin('peer'))) return
    try {
      await callApi('POST /peers', { body: { address: addressIn(String(typed)) } })
      setMessage(w.joined)
    } catch (error) {
      setMessage(explainError(error))
    }
  }
  return (
    <Dialog title={w.invite} onClose={onClose}>
      <h2>{w.invite}</h2>
      <p>{elsewhere === undefined ? w.inviteUnreachable : w.inviteHelp}</p>
      {elsewhere === undefined && lan !== undefined && <p>{w.inviteLan}</p>}
      {address !== undefined && (
        <>
          <p class="code">{address}</p>
          <CopyButton text={address} label={w.copy} class="main" />
        </>
      )}
      <form onSubmit={event => void join(event)}>
        <label>
          {w.joinHelp}
          <input name="address" required placeholder="203.0.113.7:4801" />
        </label>
        <button type="submit">{w.join}</button>
      </form>
      <p role="status">{message}</p>
      <button type="button" class="link" onClick={onClose}>
        {w.close}
      </button>
    </Dialog>
  )
}

/** Extracts the address from the input, because users may paste an entire `--bootstrap` command. */
function addressIn(typed: string): string {
  return typed.replace(/^.*--bootstrap\s+/, '').trim()
}
