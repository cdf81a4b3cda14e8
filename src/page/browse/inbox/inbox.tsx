/**
 * The view of an inbox, and of any group folder that this device has not joined.
 */
import { TriangleAlert } from 'lucide'
import { useState } from 'preact/hooks'
import type { GroupFolder } from '../../../node/api/group-folder-shapes.ts'
import { isGroupMember } from '../../api/folders.ts'
import { peerDisplayName } from '../../api/live.ts'
import { JoinFolder } from '../../home/folder-dialogs.tsx'
import { AddToFolder, audienceOf } from '../../shares/add-to-folder.tsx'
import { MissingGroupFolder } from '../../shares/moved.tsx'
import { explainWarning } from '../../ui/attempt.ts'
import { ShowInFolder } from '../../ui/local-actions.tsx'
import { Menu } from '../../ui/menu.tsx'
import { pathTo } from '../../ui/routes.ts'
import { EmptyState, Notice, Title } from '../../ui/view.tsx'
import { uiStrings } from '../../words/ui-strings.ts'
import { GROUP_FOLDER_PREFIX, useDropTarget } from '../group-folder.tsx'
import { HandIns } from './hand-ins.tsx'
import { hasHandedIn, inboxMembersOf, MemberRows } from './member-rows.tsx'

export function Inbox({ folder }: { folder: GroupFolder }) {
  const { folders: w, inbox } = uiStrings.value
  const { id, name, isJoined, creator, problem } = folder
  useDropTarget(folder)
  if (!isJoined) return <NotJoined folder={folder} />

  const members = creator.isSelf ? inboxMembersOf(folder) : []
  const handedIn = members.filter(hasHandedIn).length
  const expected = members.filter(each => each.device !== undefined || hasHandedIn(each)).length
  return (
    <div class="inbox">
      <Title
        text={name}
        detail={
          <bdi>
            {creator.isSelf && !folder.isMissing
              ? inbox.haveHandedIn(handedIn, expected)
              : audienceOf(folder)}
          </bdi>
        }
      >
        <div class="acts">
          <AddToFolder folder={folder} />
          {!folder.isMissing && <ShowInFolder id={id} name={name} />}
          <Menu about={name}>
            <a href={pathTo('browse', { at: GROUP_FOLDER_PREFIX + id, view: 'list' })}>{inbox.showFiles}</a>
          </Menu>
        </div>
      </Title>
      {!isGroupMember.value && <Notice tone="plain">{w.frozen}</Notice>}
      {folder.isMissing && <MissingGroupFolder folder={folder} />}
      {problem !== undefined && isGroupMember.value && !folder.isMissing && (
        <Notice
          tone="bad"
          actions={
            <a class="button" href={pathTo('find')}>
              {uiStrings.value.home.title}
            </a>
          }
        >
          <bdi>{w.problems[problem.reason ?? ''] ?? explainWarning(problem)}</bdi>
        </Notice>
      )}
      {folder.warning?.reason === 'inbox-trash-large' && <LargeTrashNotice folder={folder} />}
      {creator.isSelf ? <MemberRows folder={folder} members={members} /> : <HandIns folder={folder} />}
    </div>
  )
}

function LargeTrashNotice({ folder }: { folder: GroupFolder }) {
  const all = folder.members.flatMap(({ received }) => received?.trash ?? [])
  const total = all.reduce((sum, { bytes }) => sum + bytes, 0)
  const [largest] = all.sort((a, b) => b.bytes - a.bytes)
  if (largest === undefined) return null

  return (
    <Notice icon={TriangleAlert}>
      <bdi>{uiStrings.value.inbox.trashLarge(total, largest.path)}</bdi>
    </Notice>
  )
}

function NotJoined({ folder }: { folder: GroupFolder }) {
  const w = uiStrings.value.folders
  const { name, isInbox, creator } = folder
  const [isJoining, setJoining] = useState(false)

  return (
    <>
      <Title text={name} />
      <EmptyState
        kind={isInbox ? 'inbox' : 'folder'}
        title={isInbox ? w.inbox : w.album}
        text={<bdi>{(isInbox ? w.inboxBy : w.albumBy)(peerDisplayName(creator))}</bdi>}
      >
        {isGroupMember.value && (
          <button type="button" class="main" aria-haspopup="dialog" onClick={() => setJoining(true)}>
            {w.join}
          </button>
        )}
      </EmptyState>
      {isJoining && (
        <JoinFolder folder={folder} audience={audienceOf(folder)} onClose={() => setJoining(false)} />
      )}
    </>
  )
}
