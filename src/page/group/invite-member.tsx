import { useState } from 'preact/hooks'
import type { Invitation } from '../../node/api/group-shapes.ts'
import { ask } from '../api/client.ts'
import { groupChanges } from '../api/live.ts'
import { Trouble } from '../manage/loaded.tsx'
import { useAttempt } from '../ui/attempt.ts'
import { CopyButton } from '../ui/copy.tsx'
import { Dialog } from '../ui/parts.tsx'
import { Qr } from '../ui/qr.tsx'
import { words } from '../words/words.ts'

/** The capacity of the largest QR code. */
const MAX_QR_LENGTH = 2_953

export function InviteMember() {
  const { group: w, copyLink, close } = words.value
  const [invitation, setInvitation] = useState<Invitation>()
  const [trouble, attempt] = useAttempt()
  const invite = async (form: HTMLFormElement): Promise<void> => {
    const label = String(new FormData(form).get('label'))
    setInvitation(await ask('POST /group/invitations', { body: { label } }))
    form.reset()
    groupChanges.value++
  }
  return (
    <section>
      <h2>{w.inviteTitle}</h2>
      <form
        class="one-line"
        onSubmit={event => {
          event.preventDefault()
          attempt(invite(event.currentTarget))
        }}
      >
        <label>
          {w.label}
          <input name="label" required maxLength={64} autocomplete="off" />
        </label>
        <button type="submit" class="main">
          {w.invite}
        </button>
      </form>
      <Trouble text={trouble} />
      {invitation !== undefined && (
        <Dialog
          title={w.invitationFor(invitation.label)}
          class="invitation"
          onClose={() => setInvitation(undefined)}
        >
          <h2>
            <bdi>{w.invitationFor(invitation.label)}</bdi>
          </h2>
          <p>
            <b>{w.secret}</b> {w.secretHelp}
          </p>
          {invitation.link.length <= MAX_QR_LENGTH && <Qr text={invitation.link} label={w.qr} />}
          <input
            class="code"
            readOnly
            aria-label={w.link}
            value={invitation.link}
            onFocus={({ currentTarget }) => currentTarget.select()}
          />
          <div class="acts">
            <CopyButton text={invitation.link} label={copyLink} class="main" />
            <button type="button" class="link" onClick={() => setInvitation(undefined)}>
              {close}
            </button>
          </div>
        </Dialog>
      )}
    </section>
  )
}
