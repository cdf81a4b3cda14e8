/**
 * The Group view, which shows this node's network and its other members.
 */

import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Group } from '../../node/api/group-shapes.ts'
import { callApi, isAdmin } from '../api/client.ts'
import { shares, status } from '../api/live.ts'
import { pastedInvitation } from '../ui/invitation.ts'
import { showToast, showWarningToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { GroupBackupPanel } from './backup.tsx'
import { ConnectPeerButton } from './connect-peer-dialog.tsx'
import { GroupInternetSettings } from './internet.tsx'
import { InviteMember } from './invite-member.tsx'
import { JoinGroupForm } from './join.tsx'
import { Members } from './members.tsx'
import { ExposedContent, NetworkSwitchDialog } from './network-switch.tsx'
import { RestoreBackupButton } from './restore.tsx'

export function GroupView() {
  const w = uiStrings.value.group
  const group = status.value?.group ?? undefined
  const heading = useRef<HTMLHeadingElement>(null)
  // Focus the heading, because the focused control that changed the network has been removed.
  useLayoutEffect(() => heading.current?.focus({ preventScroll: true }), [group?.id, group?.isRemoved])
  if (status.value === undefined) return null
  const isMember = group?.isRemoved === false
  return (
    <div class="manage group">
      <header>
        <h1 ref={heading} tabIndex={-1}>
          <bdi>{group?.name ?? w.open}</bdi>
        </h1>
        <p class={group?.isRemoved ? 'trouble' : ''}>
          {group === undefined ? w.openHelp : isMember ? w.memberHelp : w.removedHelp}
        </p>
        {isMember && status.value.neighbours === 0 && !group.isFounder && <p>{w.alone}</p>}
        {!isAdmin.value && <p>{w.adminOnly}</p>}
        {isAdmin.value && !group?.isRemoved && <ConnectPeerButton class="link" />}
      </header>
      {isMember && <Members key={group.id} group={group} />}
      {isAdmin.value && (!isMember || pastedInvitation.value !== '') && <JoinGroupForm />}
      <div>
        {isAdmin.value && group === undefined && <Create />}
        {isAdmin.value && group === undefined && (
          <section>
            <h2>{uiStrings.value.restore.title}</h2>
            <RestoreBackupButton />
          </section>
        )}
        {isAdmin.value && isMember && (group.isFounder ? <InviteMember /> : <p>{w.founderOnly}</p>)}
        {isMember && <GroupInternetSettings group={group} />}
        {isAdmin.value && isMember && <GroupBackupPanel group={group} />}
        {isAdmin.value && group !== undefined && <Leave group={group} />}
      </div>
    </div>
  )
}

function Create() {
  const w = uiStrings.value.group
  const [name, setName] = useState<string>()
  const [internet, setInternet] = useState(false)
  const submit = (event: SubmitEvent): void => {
    event.preventDefault()
    setName(String(new FormData(event.target as HTMLFormElement).get('name')).trim())
  }
  return (
    <section>
      <h2>{w.createTitle}</h2>
      <p>{w.createHelp}</p>
      <form class="one-line" onSubmit={submit}>
        <label>
          {w.name}
          <input name="name" required pattern=".*\S.*" maxLength={64} autocomplete="off" />
        </label>
        <button type="submit">{w.create}</button>
      </form>
      <label class="choice">
        <input type="checkbox" checked={internet} onChange={() => setInternet(!internet)} />
        <span>
          {uiStrings.value.internet.option}
          <small>{uiStrings.value.internet.notice()}</small>
        </span>
      </label>
      {name !== undefined && (
        <NetworkSwitchDialog
          title={w.createNamed(name)}
          action={w.createNow}
          onClose={() => setName(undefined)}
          run={async force => void (await callApi('POST /group', { body: { name, force, internet } }))}
        >
          <p>{w.leavesOpen}</p>
          {internet && <p>{uiStrings.value.internet.notice()}</p>}
          <ExposedContent shares={shares.value} />
          <p>{w.backUp}</p>
        </NetworkSwitchDialog>
      )}
    </section>
  )
}

function Leave({ group }: { group: Group }) {
  const w = uiStrings.value.group
  const [isConfirming, setConfirming] = useState(false)
  const leave = async (force: boolean): Promise<void> => {
    const { isStillListed } = await callApi('POST /group/leave', { body: { force } })
    if (isStillListed) showWarningToast(`${w.left} ${uiStrings.value.notWithdrawn}`)
    else showToast(w.left)
  }
  return (
    <section>
      <h2>{w.leaveTitle}</h2>
      <button type="button" aria-haspopup="dialog" onClick={() => setConfirming(true)}>
        {w.leave}
      </button>
      {isConfirming && (
        <NetworkSwitchDialog
          title={w.leaveNamed(group.name)}
          action={w.leaveNow}
          run={leave}
          onClose={() => setConfirming(false)}
        >
          <p>{w.leaveHelp}</p>
          {group.isFounder && <p>{w.leaveFounder}</p>}
        </NetworkSwitchDialog>
      )}
    </section>
  )
}
