import { Presentation, UserPlus } from 'lucide'
import { useRef, useState } from 'preact/hooks'
import type { GroupMember, Invitation } from '../../node/api/group-shapes.ts'
import { callApi } from '../api/client.ts'
import { groupRevision, setGroupInternetAccess } from '../api/live.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { TranslatedError, useAction } from '../ui/attempt.ts'
import { Confirm } from '../ui/confirm.tsx'
import { CopyButton } from '../ui/copy.tsx'
import { Icon } from '../ui/icon.tsx'
import { ActivityIndicator, Dialog } from '../ui/parts.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { InvitationCode } from './invitation-code.tsx'
import { InviteRoom } from './invite-room.tsx'

export function InviteMember() {
  const { group: w, internet, copyLink, close, newLink } = uiStrings.value
  const [invitation, setInvitation] = useState<Invitation>()
  const [dialog, setDialog] = useState<'name' | 'room'>()
  const name = useRef<HTMLInputElement>(null)
  /** The existing invitation with the label that the user entered. */
  const [usedLink, setUsedLink] = useState<string>()
  const [existing, setExisting] = useState<GroupMember & { label: string }>()

  const show = (created: Invitation): void => {
    setInvitation(created)
    groupRevision.value++
  }

  const invite = async (): Promise<void> => {
    const label = name.current?.value.trim() ?? ''
    const old = await invitationOf(label)
    if (old === undefined) show(await callApi('POST /group/invitations', { body: { label } }))
    else setExisting({ ...old, label })
  }

  /**
   * Creates a new invitation for an invitee's name (its label). An earlier invitation with that label is
   * revoked if it is unused. A used one stays valid, because revoking it would remove the devices that joined
   * with it.
   */
  const renew = async (baseLabel: string): Promise<void> => {
    const { members } = await callApi('GET /group/members')
    const valid = members.filter(({ isRemoved }) => !isRemoved)
    const old = valid.find(member => member.label === baseLabel)

    let label = baseLabel
    if (old?.devices.length === 0)
      await callApi('DELETE /group/members/:label', { params: { label: old.id }, query: {} })
    else
      for (let n = 2; valid.some(member => member.label === label); n++)
        label = `${[...baseLabel].slice(0, 28).join('')} (${n})`

    show(await callApi('POST /group/invitations', { body: { label } }))
  }

  /**
   * Lets the group connect over the Internet, and reissues the invitation. The unused invitation is revoked
   * first, because only one valid invitation may have a given label.
   */
  const replace = async ({ label }: Invitation): Promise<void> => {
    await setGroupInternetAccess(true)

    const old = await invitationOf(label)
    if (old?.devices.length) throw new TranslatedError(internet.alreadyJoined(label))
    if (old !== undefined)
      await callApi('DELETE /group/members/:label', { params: { label: old.id }, query: {} })

    // Hide the revoked invitation link now, in case creating the new one fails.
    setInvitation(undefined)
    await callApi('POST /group/invitations', { body: { label } }).then(show, showErrorToast)
  }

  return (
    <>
      <button type="button" aria-haspopup="dialog" onClick={() => setDialog('name')}>
        <Icon of={UserPlus} />
        {w.invite}
      </button>
      <button type="button" class="main" aria-haspopup="dialog" onClick={() => setDialog('room')}>
        <Icon of={Presentation} />
        {w.room.title}
      </button>
      {dialog === 'name' && (
        <Confirm title={w.inviteTitle} action={w.invite} run={invite} onClose={() => setDialog(undefined)}>
          <label>
            {w.label}
            <input ref={name} required pattern=".*\S.*" maxLength={64} autocomplete="off" />
          </label>
        </Confirm>
      )}
      {dialog === 'room' && <InviteRoom onClose={() => setDialog(undefined)} />}
      {dialog === undefined && existing !== undefined && invitation === undefined && (
        <Confirm
          title={w.alreadyInvited(existing.label)}
          action={newLink}
          run={() => renew(existing.label)}
          onClose={() => setExisting(undefined)}
        >
          <p>{existing.devices.length === 0 ? w.renewUnused : w.renewUsed}</p>
        </Confirm>
      )}
      {dialog === undefined && invitation !== undefined && (
        <Dialog
          title={w.invitationFor(invitation.label)}
          class="invitation"
          work={usedLink !== invitation.link && uiStrings.value.work.room}
          onClose={() => setInvitation(undefined)}
        >
          <h2>
            <bdi>{w.invitationFor(invitation.label)}</bdi>
          </h2>
          <InvitationCode link={invitation.link} onUsed={() => setUsedLink(invitation.link)} />
          <p>
            <b>{w.secret}</b> {w.secretHelp}
          </p>
          {invitation.rendezvous !== undefined && <p>{internet.linkWorks}</p>}
          {invitation.isLocalOnly && <b class="trouble">{internet.linkLocal}</b>}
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
          {/* Placed last, because a dialog focuses its first control, and a second Enter must not turn the Internet option on. */}
          {invitation.isLocalOnly && <LocalOnly onReplace={() => replace(invitation)} />}
        </Dialog>
      )}
    </>
  )
}

async function invitationOf(label: string): Promise<GroupMember | undefined> {
  const { members } = await callApi('GET /group/members')
  return members.find(member => member.label === label && !member.isRemoved)
}

function LocalOnly({ onReplace }: { onReplace(): Promise<void> }) {
  const w = uiStrings.value.internet
  const { problem, isBusy, run } = useAction()
  return (
    <>
      <p>
        {w.replaceHelp} {w.notice()}
      </p>
      <div class="acts">
        <button type="button" aria-disabled={isBusy} onClick={() => run(onReplace)}>
          {w.replace}
        </button>
        {isBusy && <ActivityIndicator />}
      </div>
      <ErrorMessage text={problem} />
    </>
  )
}
