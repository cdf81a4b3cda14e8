/**
 * The Group view, which shows this node's network and its other members.
 */

import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { MAIN_NODE } from '../../base/node-names.ts'
import type { Group } from '../../node/api/group-shapes.ts'
import { callApi, isAdmin, NODE } from '../api/client.ts'
import { distinctGroupName, openNode } from '../api/group-nodes.ts'
import { shares, status } from '../api/live.ts'
import { isAddingGroup } from '../ui/invitation.ts'
import { Dialog } from '../ui/parts.tsx'
import { pathTo } from '../ui/routes.ts'
import { showToast, showWarningToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { GroupBackupPanel } from './backup.tsx'
import { ConnectPeerButton } from './connect-peer-dialog.tsx'
import { GroupInternetSettings } from './internet.tsx'
import { InviteMember } from './invite-member.tsx'
import { JoinGroupForm } from './join.tsx'
import { Members } from './members.tsx'
import { ExposedContent, NetworkSwitchDialog } from './network-switch.tsx'
import { withNewNode } from './new-node.ts'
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
      {isAdmin.value && !isMember && <JoinGroupForm />}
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
        {isAdmin.value && group !== undefined && (
          <section>
            <h2>{uiStrings.value.groups.another}</h2>
            <button type="button" aria-haspopup="dialog" onClick={() => (isAddingGroup.value = true)}>
              {uiStrings.value.groups.add}
            </button>
          </section>
        )}
        {isAdmin.value && group !== undefined && <Leave group={group} />}
      </div>
    </div>
  )
}

/** Joins, creates or restores a group with one more node. */
export function AddGroupDialog() {
  const w = uiStrings.value
  const close = (): void => {
    isAddingGroup.value = false
  }
  return (
    <Dialog title={w.groups.add} class="group add-group" onClose={close}>
      <h2>{w.groups.add}</h2>
      <JoinGroupForm isAdding />
      <Create isAdding />
      <p class="acts">
        <button type="button" onClick={close}>
          {w.cancel}
        </button>
        <RestoreBackupButton class="link" isAdding />
      </p>
    </Dialog>
  )
}

function Create({ isAdding = false }: { isAdding?: boolean }) {
  const w = uiStrings.value.group
  const [name, setName] = useState<string>()
  const [internet, setInternet] = useState(false)
  const submit = (event: SubmitEvent): void => {
    event.preventDefault()
    setName(String(new FormData(event.target as HTMLFormElement).get('name')).trim())
  }

  const create = async (name: string, force: boolean): Promise<void> => {
    const body = { name, force, internet }
    if (isAdding)
      return await withNewNode(name, async node => {
        await callApi('POST /group', { body, node })
        openNode(node, undefined, pathTo('group'))
      })

    await callApi('POST /group', { body }).catch(error => {
      if (error.reason !== 'other-group') throw error
      isAddingGroup.value = true
    })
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
          run={force => create(name, force)}
        >
          <p>{isAdding ? uiStrings.value.groups.separate : w.leavesOpen}</p>
          {internet && <p>{uiStrings.value.internet.notice()}</p>}
          {!isAdding && <ExposedContent shares={shares.value} />}
          <p>{w.backUp}</p>
        </NetworkSwitchDialog>
      )}
    </section>
  )
}

function Leave({ group }: { group: Group }) {
  const { group: w, groups, notWithdrawn } = uiStrings.value
  const isMain = NODE === MAIN_NODE
  const [isConfirming, setConfirming] = useState(false)
  const leave = async (force: boolean): Promise<void> => {
    const { isStillListed } = await callApi('POST /group/leave', { body: { force } })
    const left = isMain ? w.left : groups.left(group.name)
    const text = isStillListed ? `${left} ${notWithdrawn}` : left

    if (!isMain) openNode(MAIN_NODE, { text, isWarning: Boolean(isStillListed) })
    else if (isStillListed) showWarningToast(text)
    else showToast(text)
  }
  return (
    <section>
      <h2>{isMain ? w.leaveTitle : groups.leaveTitle}</h2>
      <button type="button" aria-haspopup="dialog" onClick={() => setConfirming(true)}>
        {w.leave}
      </button>
      {isConfirming && (
        <NetworkSwitchDialog
          title={w.leaveNamed(distinctGroupName(group.name))}
          action={w.leaveNow}
          run={leave}
          onClose={() => setConfirming(false)}
        >
          <p>{isMain ? w.leaveHelp : groups.leaveHelp}</p>
          {group.isFounder && <p>{w.leaveFounder}</p>}
        </NetworkSwitchDialog>
      )}
    </section>
  )
}
