import type { ComponentChild } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { Group, GroupMember } from '../../node/api/group-shapes.ts'
import { ApiError, callApi, isAdmin } from '../api/client.ts'
import {
  groupRevision,
  type MemberDevice,
  memberStateOf,
  peerDisplayName,
  peerNameOf,
  peers,
  status,
  withoutSuffix
} from '../api/live.ts'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { Chip } from '../ui/chip.tsx'
import { Confirm } from '../ui/confirm.tsx'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { Avatar } from '../ui/person.tsx'
import { presenceText } from '../ui/presence.ts'
import { pathToFolder } from '../ui/routes.ts'
import { Row } from '../ui/row.tsx'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { LastReplicaActions } from './last-replica-actions.tsx'
import { AskAgain, isAlwaysAccepted, SendToDevice } from './offers.tsx'

export function Members({ group }: { group: Group }) {
  const w = uiStrings.value.group
  const { value, problem, trackAction, reload } = useAsyncValue(signal =>
    callApi('GET /group/members', { signal })
  )
  useEffect(() => trackAction(reload()), [groupRevision.value, peers.value])

  const [removing, setRemoving] = useState<GroupMember>()
  const [hiding, setHiding] = useState<string>()
  const [page, setPage] = useState(0)

  const self = status.value?.peerId
  const isOwn = ({ devices }: GroupMember): boolean => devices.some(({ peerId }) => peerId === self)
  const rank = (member: GroupMember): number => {
    const { isRemoved, devices } = member
    const isOnline = devices.some(({ peerId }) => memberStateOf(peerId) === 'online')
    return isRemoved ? 4 : [isOwn(member), isOnline, devices.length > 0, true].indexOf(true)
  }

  const members =
    value?.members
      .filter(member => !isReplaced(member, value.members))
      .toSorted((a, b) => rank(a) - rank(b) || nameOf(a).localeCompare(nameOf(b))) ?? []
  const { from, visible } = paginate(members, page)

  const [lastCopies, setLastCopies] = useState<GroupMember['lastCopies']>()
  const remove = async ({ id }: GroupMember, force: boolean): Promise<void> => {
    const removed = await callApi('DELETE /group/members/:label', { params: { label: id }, query: { force } })
    setLastCopies(removed.lastCopies)
    await reload()
  }

  return (
    <section>
      <h2 class="unseen">{w.members}</h2>
      <ErrorMessage text={problem} />
      {lastCopies?.map(({ cid, name, hasOriginal }) => (
        <p key={cid} class="trouble" role="alert">
          <bdi>{(hasOriginal ? w.lastCopyRemoved : w.lastCopyStranded)(name)}</bdi>
        </p>
      ))}
      <ul class="list members">
        {visible.flatMap(member => {
          const shown = member.devices.filter(({ isHidden }) => !isHidden)
          const mayRemove = isAdmin.value && group.isFounder && !member.isRemoved && !isOwn(member)
          return (shown.length > 0 ? shown : [undefined]).map(device => (
            <MemberRow
              key={`${member.id} ${device?.peerId}`}
              member={member}
              device={device}
              isFounder={member.id === group.id}
              showsConfirmations={group.isFounder}
              attempt={trackAction}
              onHide={() => setHiding(device?.peerId)}
              onRemove={mayRemove ? () => setRemoving(member) : undefined}
            />
          ))
        })}
      </ul>
      <PaginationButtons label={w.members} from={from} count={members.length} onPageChange={setPage} />
      {hiding !== undefined && (
        <Confirm
          title={w.hideNamed(peerNameOf(hiding))}
          action={w.hide}
          run={() => callApi('POST /group/hide', { body: { device: hiding } }).then(reload)}
          onClose={() => setHiding(undefined)}
        >
          <p>{w.hideHelp}</p>
        </Confirm>
      )}
      {removing !== undefined && (
        <Removal
          name={nameOf(removing)}
          devices={removing.devices}
          run={force => remove(removing, force)}
          onClose={() => setRemoving(undefined)}
        />
      )}
    </section>
  )
}

interface MemberRowProps {
  member: GroupMember
  /** Undefined for a member without a device that is shown. */
  device: MemberDevice | undefined
  isFounder: boolean
  showsConfirmations: boolean
  attempt(work: Promise<unknown>): void
  onHide(): void
  onRemove: (() => void) | undefined
}

function MemberRow({
  member,
  device,
  isFounder,
  showsConfirmations,
  attempt,
  onHide,
  onRemove
}: MemberRowProps) {
  const w = uiStrings.value
  const isSelf = device?.peerId === status.value?.peerId
  const state = member.isRemoved ? 'removed' : device && memberStateOf(device.peerId)
  const isAvailable = state === 'online'
  const name = device === undefined ? nameOf(member) : peerDisplayName(device)
  const recipient = isAdmin.value && !isSelf && (isAvailable || state === 'offline') ? device : undefined
  const mayHide = isAdmin.value && device !== undefined && !isAvailable

  const absence = member.devices.length === 0 ? w.group.noDevices : w.group.hidden
  const presence = device === undefined ? absence : presenceText(device, w)
  const isRenamed = nameOf(member).toLowerCase() !== name.toLowerCase()
  const facts = [
    isSelf && w.group.you,
    member.devices.length === 0 && w.group.invited,
    isFounder && w.group.founder,
    !isFounder && member.label && isRenamed && w.group.invitedAs(nameOf(member)),
    isAvailable && device?.files !== undefined && w.group.shares(device.files),
    !isWideViewport.value && !member.isRemoved && presence
  ].filter(Boolean)
  const stateOf = (): ComponentChild => {
    if (member.isRemoved) return <Chip tone="plain">{w.group.removed}</Chip>
    return isWideViewport.value && (isAvailable ? <Chip tone="good">{presence}</Chip> : presence)
  }

  const dot = isWideViewport.value ? undefined : 'online'
  const opener = (label: string, about: string, open: () => void): ComponentChild => (
    <button key={label} type="button" aria-haspopup="dialog" aria-label={`${label}: ${about}`} onClick={open}>
      {label}
    </button>
  )
  const actions = [
    recipient && isAlwaysAccepted(recipient) && <AskAgain key="ask" device={recipient} attempt={attempt} />,
    mayHide && opener(w.group.hide, name, onHide),
    onRemove && opener(w.removeShort, nameOf(member), onRemove)
  ].filter(Boolean)

  return (
    <Row
      icon={
        <Avatar peerId={device?.peerId ?? member.id} name={name} presence={isAvailable ? dot : 'offline'} />
      }
      name={name}
      href={device && !member.isRemoved ? pathToFolder(device.peerId) : undefined}
      detail={facts.length > 0 && <bdi>{facts.join(' · ')}</bdi>}
      below={showsConfirmations && <Confirmations of={member} />}
      state={stateOf()}
      action={recipient && <SendToDevice device={recipient} />}
      menu={actions.length > 0 && actions}
    />
  )
}

/** Returns the name under which a member was invited. Only the founder knows it. */
function nameOf({ label, devices: [device] }: GroupMember): string {
  if (device === undefined) return label ?? uiStrings.value.group.member
  return peerDisplayName({
    ...device,
    nickname: label ? withoutSuffix(label, device.peerId) : device.nickname
  })
}

/**
 * Whether a removed invitation can be hidden: it was never used, the members have confirmed its removal, and
 * a newer invitation has the same label.
 */
function isReplaced(
  { isRemoved, label, devices, confirmations }: GroupMember,
  all: readonly GroupMember[]
): boolean {
  // The node's member count includes unused invitations, such as the replacement invitation, which have no
  // device to confirm a removal.
  const unused = all.filter(other => !other.isRemoved && other.devices.length === 0).length
  const isConfirmed = (confirmations?.confirmed ?? 0) + unused >= (confirmations?.members ?? 0)
  return (
    isRemoved &&
    devices.length === 0 &&
    isConfirmed &&
    all.some(other => other.label === label && !other.isRemoved)
  )
}

function Confirmations({ of: { confirmations } }: { of: GroupMember }) {
  const w = uiStrings.value.group
  if (!confirmations?.members) return null
  const { confirmed, members } = confirmations
  return confirmed === 0 ? <p class="trouble">{w.unconfirmed}</p> : <p>{w.confirmed(confirmed, members)}</p>
}

function Removal({
  name,
  devices,
  run,
  onClose
}: {
  name: string
  devices: GroupMember['devices']
  run(force: boolean): Promise<void>
  onClose(): void
}) {
  const w = uiStrings.value.group
  const [isRefused, setRefused] = useState(false)
  const [force, setForce] = useState(false)
  const [isRescued, setRescued] = useState(false)
  const remove = (): Promise<void> =>
    run(force).catch(error => {
      if (error instanceof ApiError && error.field === 'force') setRefused(true)
      throw error
    })
  return (
    <Confirm title={w.removeNamed(name)} action={w.removeNow} run={remove} onClose={onClose}>
      <p>{w.removeHelp}</p>
      {devices.length > 1 && (
        <p class="trouble">
          <bdi>{w.removesAll(devices.map(peerDisplayName).join(', '))}</bdi>
        </p>
      )}
      {isRefused && (
        <>
          <p class="trouble">{w.removeStrands}</p>
          <LastReplicaActions kind="restore" onDone={() => setRescued(true)} />
          <label class="choice">
            <input type="checkbox" required={!isRescued} checked={force} onChange={() => setForce(!force)} />
            {w.force}
          </label>
        </>
      )}
    </Confirm>
  )
}
