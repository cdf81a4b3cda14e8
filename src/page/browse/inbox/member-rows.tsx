/**
 * What the creator of an inbox sees: one row per member.
 */

import type { GroupFolder } from '../../../node/api/group-folder-shapes.ts'
import { devices, invitedNameOf, type MemberDevice, memberStateOf, peerDisplayName } from '../../api/live.ts'
import { Avatar } from '../../ui/person.tsx'
import { presenceText } from '../../ui/presence.ts'
import { pathToFolder } from '../../ui/routes.ts'
import { Row } from '../../ui/row.tsx'
import { EmptyState } from '../../ui/view.tsx'
import { isWideViewport } from '../../ui/wide.ts'
import { uiStrings } from '../../words/ui-strings.ts'
import { GROUP_FOLDER_PREFIX } from '../group-folder.tsx'
import {
  conflictsOf,
  EarlierVersions,
  handedInCount,
  type Member,
  MemberProblems,
  MemberState,
  subfolderNameOf
} from './member-parts.tsx'

/** The number of file names in a row's line of detail, which has no room for more. */
const NAMED_FILES = 8

type ReceivedFile = NonNullable<Member['received']>['files'][number]

interface InboxMember {
  peerId: string
  name: string
  /** The name of the invitation, if that tells the member from a namesake. */
  invitedAs: string | undefined
  /** Undefined for a device that is no longer in the group. */
  device: MemberDevice | undefined
  /** Undefined for a device that has not joined the inbox. */
  member: Member | undefined
}

/** Whether the member has handed in a file and not withdrawn it. */
export function hasHandedIn({ member }: InboxMember): boolean {
  return handedInCount(member) > 0 || member?.problem?.reason === 'path-missing'
}

/**
 * Returns the group's other devices, and former ones whose files were received. Those that have handed in
 * come first.
 */
export function inboxMembersOf({ members }: GroupFolder): InboxMember[] {
  const joined = new Map(members.map(member => [member.peerId, member]))
  const present = new Map(devices.value.map(device => [device.peerId, device]))
  const hasFiles = ({ member }: InboxMember): number =>
    Number(
      Boolean(
        member?.problem || member?.received?.total || member?.received?.trash || member?.received?.others
      )
    )
  const rank = (each: InboxMember): number => hasFiles(each) + Number(hasHandedIn(each))

  return [...new Map<string, { peerId: string; nickname?: string | null }>([...joined, ...present])]
    .map(([peerId, named]) => ({
      peerId,
      name: peerDisplayName({
        peerId,
        nickname: named.nickname ?? invitedNameOf(peerId) ?? subfolderNameOf(joined.get(peerId))
      }),
      invitedAs:
        named.nickname && peerDisplayName(named) !== named.nickname ? invitedNameOf(peerId) : undefined,
      device: present.get(peerId),
      member: joined.get(peerId)
    }))
    .filter(each => hasFiles(each) || each.device !== undefined)
    .sort((a, b) => rank(b) - rank(a) || a.name.localeCompare(b.name))
}

export function MemberRows({ folder, members }: { folder: GroupFolder; members: readonly InboxMember[] }) {
  const { folders: w, group } = uiStrings.value
  if (members.length === 0) return <EmptyState kind="inbox" title={w.nobody} text={w.forYou} />

  return (
    <>
      <h2 class="unseen">{group.members}</h2>
      <ul class="list">
        {members.map(each => (
          <MemberRow key={each.peerId} folder={folder} {...each} />
        ))}
      </ul>
    </>
  )
}

function MemberRow({ folder, ...person }: InboxMember & { folder: GroupFolder }) {
  const place = GROUP_FOLDER_PREFIX + folder.id
  const { inbox, group, f } = uiStrings.value
  const { peerId, name, invitedAs, member } = person
  const { files = [], total = 0, withdrawn = 0, lastAt = null, others, trash } = member?.received ?? {}
  const href = total > 0 || others ? pathToFolder(place, subfolderNameOf(member)) : undefined
  const isOnline = memberStateOf(peerId) === 'online'
  const time = lastAt !== null && f.time(lastAt)
  const hasConflicts = conflictsOf(member).length > 0

  return (
    <Row
      icon={<Avatar peerId={peerId} name={name} presence={isOnline ? undefined : 'offline'} />}
      name={name}
      href={href}
      detail={
        <bdi>
          {[!isWideViewport.value && time, invitedAs && group.invitedAs(invitedAs), detailOf(person)]
            .filter(Boolean)
            .join(' · ')}
        </bdi>
      }
      below={
        <>
          {withdrawn > 0 && (
            <p class="cut withdrawn">
              <bdi>{inbox.withdrawn(namesOf(files, 'withdrawn', withdrawn))}</bdi>
            </p>
          )}
          {trash && <p class="earlier">{inbox.earlier(trash.files)}</p>}
        </>
      }
      person={isWideViewport.value && time}
      state={!folder.isMissing && <MemberState member={member} />}
      details={
        member &&
        (hasConflicts || trash || member.problem) && (
          <>
            <MemberProblems member={member} />
            <EarlierVersions place={place} member={member} />
          </>
        )
      }
      isOpenAtFirst={hasConflicts || (member?.problem !== undefined && !folder.isMissing)}
      menu={href && <a href={href}>{inbox.showFiles}</a>}
    />
  )
}

function detailOf({ peerId, device, member }: InboxMember): string {
  const w = uiStrings.value
  if (member === undefined) return w.inbox.notJoined
  if (memberStateOf(peerId) === 'left') return w.group.hasLeft
  if (member.state !== 'joined') return w.folders.states[member.state]

  const count = handedInCount(member)
  if (count > 0) return namesOf(member.received?.files ?? [], 'received', count)
  return presenceText(device ?? { peerId }, w).replace(/^./, first => first.toUpperCase())
}

/** @param count - the number of files in that state, listed or not */
function namesOf(files: readonly ReceivedFile[], state: ReceivedFile['state'], count: number): string {
  const names = files.flatMap(file => (file.state === state ? file.path : [])).slice(0, NAMED_FILES)
  return [...names, ...(count > names.length ? ['…'] : [])].join(', ')
}
