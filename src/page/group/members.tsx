import { useEffect, useState } from 'preact/hooks'
import type { Group, GroupMember } from '../../node/api/group-shapes.ts'
import { ask, isAdmin } from '../api/client.ts'
import { groupChanges, nameOf, peers, status } from '../api/live.ts'
import { Trouble, useLoaded } from '../manage/loaded.tsx'
import { BrowseLink } from '../ui/browse-link.tsx'
import { Confirm } from '../ui/confirm.tsx'
import { Pages, partOf } from '../ui/pages.tsx'
import { Island } from '../ui/parts.tsx'
import { words } from '../words/words.ts'

export function Members({ group }: { group: Group }) {
  const { group: w, removeShort } = words.value
  const { value, trouble, attempt, reload } = useLoaded(signal => ask('GET /group/members', { signal }))
  useEffect(() => attempt(reload()), [groupChanges.value, peers.value])
  const [removing, setRemoving] = useState<GroupMember>()
  const [page, setPage] = useState(0)
  const members = value?.members.toSorted((a, b) => Number(a.isRemoved) - Number(b.isRemoved)) ?? []
  const { from, visible } = partOf(members, page)
  const self = status.value?.peerId
  const isOwn = ({ devices }: GroupMember): boolean => devices.some(({ peerId }) => peerId === self)
  const titleOf = (member: GroupMember): string =>
    isOwn(member) ? w.you : (member.label ?? w.unlabelled(member.id.slice(-6)))
  const remove = async ({ id }: GroupMember): Promise<void> => {
    await ask('DELETE /group/members/:label', { params: { label: id } })
    await reload()
  }
  return (
    <section>
      <h2>{w.members}</h2>
      <Trouble text={trouble} />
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
            {member.devices.length === 0 && <p>{w.noDevices}</p>}
            {member.devices.map(({ peerId, nickname, isConnected }) => {
              const name = <bdi>{nickname || nameOf(peerId)}</bdi>
              return (
                <p key={peerId}>
                  <Island seed={peerId} size={28} />
                  {isConnected ? <BrowseLink at={peerId}>{name}</BrowseLink> : name}
                  <span>{peerId === self ? w.thisDevice : isConnected ? w.connected : w.notConnected}</span>
                </p>
              )
            })}
          </li>
        ))}
      </ul>
      <Pages label={w.members} from={from} count={members.length} onTurn={setPage} />
      {removing !== undefined && (
        <Confirm
          title={w.removeNamed(titleOf(removing))}
          action={w.removeNow}
          run={() => remove(removing)}
          onClose={() => setRemoving(undefined)}
        >
          <p>{w.removeHelp}</p>
        </Confirm>
      )}
    </section>
  )
}
