/**
 * What the creator of an inbox sees: one row per member.
 */
import type { GroupFolder } from '../../../node/api/group-folder-shapes.ts'
import { devices, hiddenDevices, type MemberDevice, peerDisplayName } from '../../api/live.ts'
import { explainWarning } from '../../ui/attempt.ts'
import { Chip } from '../../ui/chip.tsx'
import { MessageList } from '../../ui/lines.tsx'
import { Avatar } from '../../ui/person.tsx'
import { presenceText } from '../../ui/presence.ts'
import { pathToFolder } from '../../ui/routes.ts'
import { Row } from '../../ui/row.tsx'
import { EmptyState } from '../../ui/view.tsx'
import { uiStrings } from '../../words/ui-strings.ts'
import { GROUP_FOLDER_PREFIX } from '../group-folder.tsx'

/** The number of file names in a row's line of detail, which has no room for more. */
const NAMED_FILES = 8

interface InboxMember {
  peerId: string
  name: string
  /** Undefined for a device that is no longer in the group. */
  device: MemberDevice | undefined
  /** Undefined for a device that has not joined the inbox. */
  member: GroupFolder['members'][number] | undefined
}

/** Whether the member has handed in a file and not withdrawn it. */
export function hasHandedIn({ member }: InboxMember): boolean {
  const { total = 0, withdrawn = 0 } = member?.received ?? {}
  return total > withdrawn
}

/**
 * Returns the group's other devices, and former ones whose files were received. Those that have handed in
 * come first.
 */
export function inboxMembersOf({ members }: GroupFolder): InboxMember[] {
  const joined = new Map(members.map(member => [member.peerId, member]))
  const present = new Map(devices.value.map(device => [device.peerId, device]))
  const hasFiles = ({ member }: InboxMember): number =>
    Number(Boolean(member?.received?.total || member?.received?.trash))
  const rank = (each: InboxMember): number => hasFiles(each) + Number(hasHandedIn(each))

  return [...new Map<string, { peerId: string; nickname?: string | null }>([...joined, ...present])]
    .map(([peerId, named]) => ({
      peerId,
      name: peerDisplayName(named),
      device: present.get(peerId),
      member: joined.get(peerId)
    }))
    .filter(each => hasFiles(each) || (each.device !== undefined && !hiddenDevices.value.has(each.peerId)))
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
          <MemberRow key={each.peerId} place={GROUP_FOLDER_PREFIX + folder.id} {...each} />
        ))}
      </ul>
    </>
  )
}

function MemberRow({ place, ...person }: InboxMember & { place: string }) {
  const { folders: w, inbox, f } = uiStrings.value
  const { peerId, name, device, member } = person
  const { files = [], total = 0, withdrawn = 0, lastAt = null, trash } = member?.received ?? {}
  const href = total > 0 ? pathToFolder(place, member?.path?.replace(/^.*[\\/]/s, '')) : undefined
  const isOnline = device?.isOnline || device?.isConnected

  return (
    <Row
      icon={<Avatar peerId={peerId} name={name} presence={isOnline || total > 0 ? undefined : 'offline'} />}
      name={name}
      href={href}
      detail={<bdi>{detailOf(person)}</bdi>}
      below={trash && <p>{inbox.earlier(trash.files)}</p>}
      person={lastAt !== null && f.time(lastAt)}
      state={<MemberState {...person} />}
      details={
        (withdrawn > 0 || trash || member?.problem) && (
          <>
            {member?.problem && <p class="trouble">{explainWarning(member.problem)}</p>}
            {withdrawn > 0 && <p>{w.withdrawn(withdrawn)}</p>}
            <MessageList lines={files.filter(({ state }) => state === 'withdrawn').map(({ path }) => path)} />
            {trash && (
              <p>
                <bdi>{inbox.earlierIn(trash.bytes, trash.path)}</bdi>
              </p>
            )}
          </>
        )
      }
      menu={href && <a href={href}>{inbox.showFiles}</a>}
    />
  )
}

function MemberState(person: InboxMember) {
  const { inbox, files } = uiStrings.value
  const total = person.member?.received?.total ?? 0

  if (person.member?.problem) return <Chip tone="bad">{inbox.problem}</Chip>
  if (hasHandedIn(person)) return <Chip tone="good">{files(total)}</Chip>
  return <Chip tone="wait">{total > 0 ? inbox.allWithdrawn : inbox.nothingYet}</Chip>
}

function detailOf({ device, member }: InboxMember): string {
  const w = uiStrings.value
  if (member === undefined) return w.inbox.notJoined
  if (member.state !== 'joined') return w.folders.states[member.state]

  const { files = [], total = 0, withdrawn = 0 } = member.received ?? {}
  if (total === 0) return presenceText(device ?? {}, w).replace(/^./, first => first.toUpperCase())

  const names = files.slice(0, NAMED_FILES).map(({ path }) => path)
  const kept = names.slice(withdrawn).join(', ') + (total > NAMED_FILES ? ', …' : '')
  const taken =
    withdrawn > 0 && w.inbox.withdrawn(withdrawn === 1 ? (names[0] as string) : w.files(withdrawn))
  return [withdrawn < names.length && kept, taken].filter(Boolean).join(' · ')
}
