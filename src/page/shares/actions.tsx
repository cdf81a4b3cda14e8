/**
 * The buttons for sharing and sending: from the node's disk, from the device that shows the web interface, or as text.
 */

import { useId, useState } from 'preact/hooks'
import { isAdmin, isLocalhost } from '../api/client.ts'
import { status } from '../api/live.ts'
import { lazy } from '../ui/lazy.tsx'
import { Dialog } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { promptForAudience, sendDroppedFiles } from './dropped.ts'
import { FileButton } from './file-button.tsx'
import { openSendPicker, openSharePicker } from './picking.ts'
import { type RecipientScope, recipientScope, recipientScopeChoices } from './sending.ts'

const Receive = lazy(async () => (await import('./receive.tsx')).ReceiveDialog)

export function ShareActions({ isMain = false }: { isMain?: boolean }) {
  const w = uiStrings.value
  return (
    <div class="acts">
      {isAdmin.value && (
        <button type="button" class={isMain ? 'main' : ''} onClick={openSharePicker}>
          {w.chooseFolder}
        </button>
      )}
      {!(isAdmin.value && isLocalhost) && <FileButton label={w.addFiles} onFiles={promptForAudience} />}
    </div>
  )
}

export function SendActions() {
  const w = uiStrings.value
  const [isWriting, setWriting] = useState(false)
  return (
    <>
      <RecipientChoice />
      <div class="acts">
        <button type="button" onClick={openSendPicker}>
          {w.chooseFile}
        </button>
        {!isLocalhost && <FileButton label={w.sendFiles} onFiles={sendDroppedFiles} />}
        <button type="button" onClick={() => setWriting(true)}>
          {w.sendText}
        </button>
        {isWriting && <TextDialog onClose={() => setWriting(false)} />}
      </div>
    </>
  )
}

function RecipientChoice() {
  const w = uiStrings.value.internet
  const id = useId()
  const choices = recipientScopeChoices()
  const chosen = choices.includes(recipientScope.value) ? recipientScope.value : 'network'
  const labels = { ...w.recipients, ...(status.value?.group && { network: w.member }) }
  return (
    <div class="recipient">
      <label for={id}>{w.recipient}</label>
      <select
        id={id}
        value={chosen}
        aria-describedby={`${id}-note`}
        onChange={({ currentTarget }) => (recipientScope.value = currentTarget.value as RecipientScope)}
      >
        {choices.map(choice => (
          <option key={choice} value={choice}>
            {labels[choice]}
          </option>
        ))}
      </select>
      <small id={`${id}-note`} aria-live="polite">
        {chosen === 'internet' && w.sendNotice()}
      </small>
    </div>
  )
}

export function ReceivePrompt() {
  const w = uiStrings.value
  const [isOpen, setOpen] = useState(false)
  return (
    <div class="receive-offer">
      <h2>{w.receive.title}</h2>
      <p>{w.receive.help}</p>
      <div class="acts">
        <button type="button" onClick={() => setOpen(true)}>
          {w.receive.start}
        </button>
      </div>
      {isOpen && <Receive onClose={() => setOpen(false)} />}
    </div>
  )
}

function TextDialog({ onClose }: { onClose(): void }) {
  const w = uiStrings.value
  const submit = (event: SubmitEvent): void => {
    event.preventDefault()
    const text = String(new FormData(event.target as HTMLFormElement).get('text'))
    sendDroppedFiles([{ file: new File([text], w.textFile), path: w.textFile }])
    onClose()
  }
  return (
    <Dialog title={w.sendText} onClose={onClose}>
      <h2>{w.sendText}</h2>
      <form onSubmit={submit}>
        <label>
          {w.textHelp(w.textFile)}
          <textarea name="text" rows={6} required />
        </label>
        <p class="acts">
          <button type="submit" class="main">
            {w.getCode}
          </button>
          <button type="button" onClick={onClose}>
            {w.cancel}
          </button>
        </p>
      </form>
    </Dialog>
  )
}
