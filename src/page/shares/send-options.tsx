/**
 * The parts of the Send dialog: the choice of the recipient, and the field for a text.
 */

import { useId } from 'preact/hooks'
import { status } from '../api/live.ts'
import { GroupChip } from '../ui/current-group.tsx'
import { Dialog } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { sendDroppedFiles } from './dropped.ts'
import { type RecipientScope, recipientScope, recipientScopeChoices, type TargetDevice } from './sending.ts'

export function RecipientChoice() {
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

export function TextDialog({ device, onClose }: { device: TargetDevice | undefined; onClose(): void }) {
  const w = uiStrings.value
  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault()
    const text = String(new FormData(event.target as HTMLFormElement).get('text'))
    if (await sendDroppedFiles([{ file: new File([text], w.textFile), path: w.textFile }], device)) onClose()
  }
  return (
    <Dialog title={w.sendText} onClose={onClose}>
      <h2>{w.sendText}</h2>
      <GroupChip />
      <form onSubmit={event => void submit(event)}>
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
