/**
 * The Group view, which shows this node's network and its other members.
 */

import { LogOut, Plug, Plus } from 'lucide'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { MAIN_NODE } from '../../base/node-names.ts'
import type { Group } from '../../node/api/group-shapes.ts'
import { callApi, isAdmin, NODE } from '../api/client.ts'
import { distinctGroupName, otherGroupNodes, refreshGroupNodesInBackground } from '../api/group-nodes.ts'
import { shares, status } from '../api/live.ts'
import { Icon } from '../ui/icon.tsx'
import { isAddingGroup } from '../ui/invitation.ts'
import { Menu } from '../ui/menu.tsx'
import { openNode } from '../ui/open-node.ts'
import { Option, Options } from '../ui/option.tsx'
import { Dialog } from '../ui/parts.tsx'
import { pathTo } from '../ui/routes.ts'
import { showToast, showWarningToast } from '../ui/toast.tsx'
import { Notice, Title } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { BackupOption } from './backup.tsx'
import { ConnectPeerButton, ConnectPeerDialog } from './connect-peer-dialog.tsx'
import { InternetOption } from './internet.tsx'
import { InviteMember } from './invite-member.tsx'
import { JoinGroupForm } from './join.tsx'
import { Members } from './members.tsx'
import { ExposedContent, NetworkSwitchDialog } from './network-switch.tsx'
import { withNewNode } from './new-node.ts'
import { RestoreBackupButton } from './restore.tsx'

export function GroupView() {
  const { group: w, restore } = uiStrings.value
  const group = status.value?.group ?? undefined
  const view = useRef<HTMLDivElement>(null)
  // Focus the heading, because the focused control that changed the network has been removed.
  useLayoutEffect(
    () => view.current?.querySelector('h1')?.focus({ preventScroll: true }),
    [group?.id, group?.isRemoved]
  )
  if (status.value === undefined) return null

  const isMember = group?.isRemoved === false
  const detail = [
    group === undefined && w.openHelp,
    isMember && w.memberHelp,
    isMember && status.value.neighbours === 0 && !group.isFounder && w.alone,
    isAdmin.value ? isMember && !group.isFounder && w.founderOnly : w.adminOnly
  ]

  return (
    <div ref={view} class={isMember ? 'group' : 'group narrow'}>
      <Title text={group?.name ?? w.open} detail={detail.filter(Boolean).join(' ')}>
        {isAdmin.value && (group === undefined ? <ConnectPeerButton /> : <Actions group={group} />)}
      </Title>
      {group?.isRemoved && <Notice tone="bad">{w.removedHelp}</Notice>}
      {isMember && <Members key={group.id} group={group} />}
      {isAdmin.value && !isMember && <JoinGroupForm />}
      {isAdmin.value && group === undefined && (
        <>
          <Create />
          <Option label={restore.title} hint={restore.hint}>
            <RestoreBackupButton />
          </Option>
        </>
      )}
      {group !== undefined && (isMember || isAdmin.value) && (
        <Options title={w.options}>
          {isMember && <InternetOption group={group} />}
          {isAdmin.value && isMember && <BackupOption group={group} />}
          {isAdmin.value && <Leave group={group} />}
        </Options>
      )}
    </div>
  )
}

function Actions({ group }: { group: Group }) {
  const w = uiStrings.value
  const [isConnecting, setConnecting] = useState(false)
  return (
    <div class="acts">
      {group.isFounder && !group.isRemoved && <InviteMember />}
      <Menu about={group.name}>
        {!group.isRemoved && (
          <button type="button" aria-haspopup="dialog" onClick={() => setConnecting(true)}>
            <Icon of={Plug} />
            {w.invite}
          </button>
        )}
        <button type="button" aria-haspopup="dialog" onClick={() => (isAddingGroup.value = true)}>
          <Icon of={Plus} />
          {w.groups.add}
        </button>
      </Menu>
      {isConnecting && <ConnectPeerDialog onClose={() => setConnecting(false)} />}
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
    <Dialog title={w.groups.add} class="group" onClose={close}>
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
  const other = otherGroupNodes.value[0]
  const isOnlyGroup = isMain && other === undefined
  const [isConfirming, setConfirming] = useState(false)
  // No event reports a group that was added elsewhere.
  useEffect(refreshGroupNodesInBackground, [isConfirming])

  const leave = async (force: boolean): Promise<void> => {
    const { isStillListed } = await callApi('POST /group/leave', { body: { force } })
    const left = isOnlyGroup ? w.left : groups.left(group.name)
    const text = isStillListed ? `${left} ${notWithdrawn}` : left

    const next = other?.problem ? MAIN_NODE : (other?.name ?? MAIN_NODE)
    if (next !== NODE) openNode(next, { text, isWarning: Boolean(isStillListed) })
    else if (isStillListed) showWarningToast(text)
    else showToast(text)
  }

  return (
    <Option label={w.leave} hint={w.leaveHint}>
      <button type="button" aria-haspopup="dialog" aria-label={w.leave} onClick={() => setConfirming(true)}>
        <Icon of={LogOut} />
        {w.leaveNow}
      </button>
      {isConfirming && (
        <NetworkSwitchDialog
          title={w.leaveNamed(distinctGroupName(group.name))}
          action={w.leaveNow}
          run={leave}
          onClose={() => setConfirming(false)}
        >
          <p>{isOnlyGroup ? w.leaveHelp : groups.leaveHelp}</p>
          {isMain && !isOnlyGroup && <p>{groups.leaveMain}</p>}
          {group.isFounder && <p>{w.leaveFounder}</p>}
        </NetworkSwitchDialog>
      )}
    </Option>
  )
}
