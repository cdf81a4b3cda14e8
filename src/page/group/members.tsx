import { useEffect, useState } from 'preact/hooks'
import type { Group, GroupMember } from '../../node/api/group-shapes.ts'
import { peerName } from '../../typed/peer-name.ts'
import { ApiError, callApi, isAdmin } from '../api/client.ts'
import { groupRevision, peerNameOf, peers, status } from '../api/live.ts'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { BrowseLink } from '../ui/browse-link.tsx'
import { Confirm } from '../ui/confirm.tsx'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { Avatar } from '../ui/person.tsx'
import { presenceText } from '../ui/presence.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { LastReplicaActions } from './last-replica-actions.tsx'
import { DeviceActions } from './offers.tsx'

export function Members({ group }: { group: Group }) {
  const { group: w, removeShort } = uiStrings.value
  const { value, problem, trackAction, reload } = useAsyncValue(signal =>
    callApi('GET /group/members', { signal })
  )
  useEffect(() => trackAction(reload()), [groupRevision.value, peers.value])
  const [removing, setRemoving] = useState<GroupMember>()
  const [hiding, setHiding] = useState<string>()
  const [page, setPage] = useState(0)
  const members =
    value?.members
      .filter(member => !isReplaced(member, value.members))
      .toSorted((a, b) => Number(a.isRemoved) - Number(b.isRemoved)) ?? []
  const { from, visible } = paginate(members, page)
  const self = status.value?.peerId
  const isOwn = ({ devices }: GroupMember): boolean => devices.some(({ peerId }) => peerId === self)
  const titleOf = (member: GroupMember): string =>
    isOwn(member) ? w.you : member.id === group.id ? w.founder : (member.label ?? w.member)
  const [lastCopies, setLastCopies] = useState<GroupMember['lastCopies']>()
  const remove = async ({ id }: GroupMember, force: boolean): Promise<void> => {
    const removed = await callApi('DELETE /group/members/:label', { params: { label: id }, query: { force } })
    setLastCopies(removed.lastCopies)
    await reload()
  }
  return (
    <section>
      <h2>{w.members}</h2>
      <ErrorMessage text={problem} />
      {lastCopies?.map(({ cid, name, hasOriginal }) => (
        <p key={cid} class="trouble" role="alert">
          <bdi>{(hasOriginal ? w.lastCopyRemoved : w.lastCopyStranded)(name)}</bdi>
        </p>
      ))}
      <ul class="members">
        {visible.map(member => (
          <li key={member.id}>
            <div class="head">
              <b>
                <bdi>{titleOf(member)}</bdi>
              </b>
              {member.isRemoved && <span>{w.removed}</span>}
              {isAdmin.value && group.isFounder && !member.isRemoved && !isOwn(member) && (
                <button
                  type="button"
                  class="link"
                  aria-label={`${removeShort}: ${titleOf(member)}`}
                  onClick={() => setRemoving(member)}
                >
                  {removeShort}
                </button>
              )}
            </div>
            {group.isFounder && <Confirmations of={member} />}
            {member.devices.every(({ isHidden }) => isHidden) && (
              <p>{member.devices.length === 0 ? w.noDevices : w.hidden}</p>
            )}
            {member.devices.map(device => {
              const { peerId, nickname, isConnected, isOnline, files, isHidden } = device
              if (isHidden) return null
              const isAvailable = !member.isRemoved && (isConnected || isOnline)
              const name = <bdi>{nickname || peerNameOf(peerId)}</bdi>
              return (
                <p key={peerId}>
                  <Avatar peerId={peerId} />
                  {member.isRemoved ? name : <BrowseLink at={peerId}>{name}</BrowseLink>}
                  <span>{peerId === self ? w.thisDevice : presenceText(device, uiStrings.value)}</span>
                  {isAvailable && files !== undefined && <span>{uiStrings.value.entries(files)}</span>}
                  {isAdmin.value && !member.isRemoved && peerId !== self && (
                    <DeviceActions device={device} attempt={trackAction} />
                  )}
                  {isAdmin.value && !isAvailable && (
                    <button
                      type="button"
                      class="link"
                      aria-haspopup="dialog"
                      aria-label={`${w.hide}: ${nickname || peerNameOf(peerId)}`}
                      onClick={() => setHiding(peerId)}
                    >
                      {w.hide}
                    </button>
                  )}
                </p>
              )
            })}
          </li>
        ))}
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
          name={titleOf(removing)}
          devices={removing.devices}
          run={force => remove(removing, force)}
          onClose={() => setRemoving(undefined)}
        />
      )}
    </section>
  )
}

/**
 * Whether a removed invitation can be hidden: it was never used, the members have confirmed its removal, and a newer invitation
 * has the same label.
 */
function isReplaced(
  { isRemoved, label, devices, confirmations }: GroupMember,
  all: readonly GroupMember[]
): boolean {
  // The node's member count includes unused invitations, such as the replacement invitation, which have no device to confirm a
  // removal.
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
          <bdi>{w.removesAll(devices.map(peerName).join(', '))}</bdi>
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
