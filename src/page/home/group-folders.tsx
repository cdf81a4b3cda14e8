/**
 * Lists the group folders, to which all members of the group can add files.
 */

import { FolderPlus, LogOut } from 'lucide'
import { useEffect, useState } from 'preact/hooks'
import type { Follow } from '../../node/api/api.ts'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { callApi } from '../api/client.ts'
import {
  arrivals,
  groupFolders,
  isGroupMember,
  isWaitingForCreator,
  needsUserDecision,
  refreshFolders
} from '../api/folders.ts'
import {
  connectionState,
  foldersRevision,
  follows,
  hiddenDevices,
  peerDisplayName,
  shares
} from '../api/live.ts'
import { FollowProblems, followStateText } from '../follow/followed-folders.tsx'
import {
  AddFilesButton,
  audienceOf,
  canAddTo,
  FromPhoneButton,
  FromPhoneDialog
} from '../shares/add-to-folder.tsx'
import { MissingGroupFolder, RecoverFilesPrompt } from '../shares/moved.tsx'
import { leftOutOf } from '../shares/skipped-uploads.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { explainWarning, useAction } from '../ui/attempt.ts'
import { Chip } from '../ui/chip.tsx'
import { Confirm } from '../ui/confirm.tsx'
import { Icon, type IconNode } from '../ui/icon.tsx'
import { Kind } from '../ui/kind-icon.tsx'
import { MessageList } from '../ui/lines.tsx'
import { ShowInFolder } from '../ui/local-actions.tsx'
import { Avatar } from '../ui/person.tsx'
import { pathTo, pathToFolder } from '../ui/routes.ts'
import { Row } from '../ui/row.tsx'
import { showToast } from '../ui/toast.tsx'
import { Notice } from '../ui/view.tsx'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { CreateFolder, JoinFolder } from './folder-dialogs.tsx'

/**
 * The polling interval for stray files, in ms, because no event reports a file saved at the top level of a
 * group folder.
 */
const STRAYS_POLL_MS = 5_000

type Member = GroupFolder['members'][number]

export function GroupFolders() {
  const w = uiStrings.value.folders
  const [isCreating, setCreating] = useState(false)
  useEffect(() => {
    const check = (): void => {
      if (
        !document.hidden &&
        connectionState.peek() === 'there' &&
        groupFolders.peek().some(({ own }) => own !== null)
      )
        foldersRevision.value++
    }
    check()
    const timer = setInterval(check, STRAYS_POLL_MS)
    addEventListener('focus', check)
    return () => {
      clearInterval(timer)
      removeEventListener('focus', check)
    }
  }, [])

  const settled = groupFolders.value.filter(folder => !needsAttention(folder))
  if (settled.length === 0 && (isWideViewport.value || groupFolders.value.length > 0)) return null

  return (
    <section class="group-folders">
      <div class="list-title">
        <h2>{w.title}</h2>
        {isGroupMember.value && !isWideViewport.value && (
          <button
            type="button"
            class="plain"
            aria-haspopup="dialog"
            aria-label={w.create}
            onClick={() => setCreating(true)}
          >
            <Icon of={FolderPlus} />
          </button>
        )}
      </div>
      {groupFolders.value.length === 0 && <p class="empty">{w.none}</p>}
      <FolderList folders={settled} />
      {isCreating && <CreateFolder onClose={() => setCreating(false)} />}
    </section>
  )
}

/** Shows the files that are not handed in yet, and the group folders that wait for a decision. */
export function FolderAlerts() {
  const w = uiStrings.value
  const urgent = groupFolders.value.filter(needsAttention)

  return (
    <>
      {groupFolders.value.map(({ id, creator, handIns = [] }) => {
        const names = handIns.flatMap(({ path, state }) => (state === 'received' ? [] : path))
        const link = (
          <a class="button" href={pathToFolder(`group-folder:${id}`)}>
            {w.details}
          </a>
        )
        return (
          names.length > 0 && (
            <Notice key={id} actions={link}>
              <bdi>{w.start.undelivered(w.items(names), names.length, peerDisplayName(creator))}</bdi>
            </Notice>
          )
        )
      })}
      {urgent.length > 0 && (
        <section class="group-folders attention">
          <h2>{w.start.attention}</h2>
          <FolderList folders={urgent} />
        </section>
      )}
    </>
  )
}

function needsAttention(folder: GroupFolder): boolean {
  return isGroupMember.value && (!folder.isJoined || hasProblem(folder))
}

function hasProblem({ problem, strays, members }: GroupFolder): boolean {
  return problem !== undefined || strays.length > 0 || members.some(isStuck)
}

function isStuck(member: Member): boolean {
  const follow = currentFollowOf(member)
  return follow !== null && (needsUserDecision(follow) || follow.reason === 'path-missing')
}

function FolderList({ folders }: { folders: readonly GroupFolder[] }) {
  return (
    <ul class="list">
      {folders.map(folder => (
        <FolderRow key={folder.id} folder={folder} />
      ))}
    </ul>
  )
}

function FolderRow({ folder }: { folder: GroupFolder }) {
  const { folders: w, home, f } = uiStrings.value
  const { id, name, isInbox, isJoined, creator, own, members, problem } = folder

  const [openDialog, setOpenDialog] = useState<'join' | 'leave' | 'phone'>()
  const close = (): void => setOpenDialog(undefined)
  const audience = audienceOf(folder)

  const leave = async (): Promise<void> => {
    await callApi('POST /group/folders/:id/leave', { params: { id } })
    await refreshFolders()
  }

  const opener = (dialog: typeof openDialog, label: string, icon?: IconNode) => (
    <button
      type="button"
      aria-haspopup="dialog"
      aria-label={`${label}: ${name}`}
      onClick={() => setOpenDialog(dialog)}
    >
      {icon && <Icon of={icon} />}
      {label}
    </button>
  )

  const paths = [own, ...members].map(part => part?.path)
  // In the user's own inbox, a file that was fetched again is no new hand-in.
  const isNew = (at: number, path: string): boolean =>
    (members.find(each => each.path === path)?.received?.lastAt ?? at) === at
  const latest = arrivals.value?.find(
    ({ at, path, author }) => author && paths.includes(path) && isNew(at, path)
  )
  const canAdd = canAddTo(folder)

  // In the user's own inbox, only the follows notice that a member's subfolder is gone.
  const isMissing =
    folder.isMissing ||
    (own === null && members.some(member => currentFollowOf(member)?.reason === 'path-missing'))

  const share = shares.value.find(share => share.id === own?.share)
  const leftOut = isMissing ? 0 : (share?.errors.length ?? 0)

  const { stuck = [], others = [] } = Object.groupBy(isJoined && !isMissing ? members : [], member =>
    isStuck(member) ? 'stuck' : 'others'
  )

  const problems = (
    <div class="details">
      {problem !== undefined && isGroupMember.value && !isMissing && (
        <div class="problem">
          <p class="trouble">
            <bdi>{w.problems[problem.reason ?? ''] ?? explainWarning(problem)}</bdi>
          </p>
          {problem.reason === 'inbox-closed' ? opener('leave', w.leaveNow) : opener('join', w.shareAgain)}
        </div>
      )}
      {isMissing && <MissingGroupFolder folder={folder} />}
      {leftOut > 0 && !isInbox && (
        <p class="trouble">
          {uiStrings.value.notShared(leftOut)}.{' '}
          <a href={pathTo('myShares')}>{uiStrings.value.remedies.myShares}</a>
        </p>
      )}
      <Strays folder={folder} />
      <MemberList members={stuck} label={`${uiStrings.value.start.problem}: ${name}`} />
    </div>
  )

  const details = (
    <>
      {isJoined && isGroupMember.value && members.length === 0 && (!isInbox || creator.isSelf) && (
        <p>{w.nobody}</p>
      )}
      <MemberList members={others} label={`${uiStrings.value.group.members}: ${name}`} />
      {folder.path !== null && (
        <p>
          <bdi>{own === null ? uiStrings.value.home.savedIn(folder.path) : w.own(own.path)}</bdi>
        </p>
      )}
    </>
  )

  const { handIns = [] } = folder
  const received = handIns.filter(({ state }) => state === 'received').length
  const summaryOf = () => {
    const isAllReceived = received > 0 && received === handIns.length
    if (isAllReceived) return w.handedIn(peerDisplayName(creator), received, received)
    return isWaitingForCreator(folder) ? w.creatorOffline(peerDisplayName(creator)) : audience
  }
  const omitted = leftOutOf(folder).total
  const summary = omitted > 0 ? `${uiStrings.value.inbox.leftOut(omitted)} ${summaryOf()}` : summaryOf()

  const memberDetail = () =>
    isJoined ? summary : (isInbox ? w.inboxBy : w.albumBy)(peerDisplayName(creator))
  const detail = isGroupMember.value ? memberDetail() : w.frozen

  const conflicts = stuck.flatMap(member => currentFollowOf(member)?.conflicts ?? []).length
  const state = hasProblem(folder) ? (
    <Chip tone="bad">
      {conflicts > 0 ? uiStrings.value.saved.conflicts(conflicts) : uiStrings.value.start.problem}
    </Chip>
  ) : (
    latest?.author && (
      <bdi>
        {home.from(latest.files, peerDisplayName(latest.author))} · {f.time(latest.at)}
      </bdi>
    )
  )

  return (
    <Row
      icon={<Kind of={isInbox ? 'inbox' : 'folder'} />}
      name={name}
      href={isJoined ? pathToFolder(`group-folder:${id}`) : undefined}
      detail={<bdi>{detail}</bdi>}
      below={canAdd && share !== undefined && <RecoverFilesPrompt share={share} name={name} />}
      state={state}
      action={
        isJoined
          ? canAdd && <AddFilesButton folder={folder} />
          : isGroupMember.value && opener('join', w.join)
      }
      menu={
        isJoined && (
          <>
            {canAdd && <FromPhoneButton folder={folder} onClick={() => setOpenDialog('phone')} />}
            {!isMissing && <ShowInFolder id={id} name={name} />}
            {opener('leave', w.leave, LogOut)}
          </>
        )
      }
      details={isJoined && details}
    >
      {isJoined && problems}
      {openDialog === 'phone' && <FromPhoneDialog folder={folder} onClose={close} />}
      {openDialog === 'join' && <JoinFolder folder={folder} audience={audience} onClose={close} />}
      {openDialog === 'leave' && (
        <Confirm title={w.leaveNamed(name)} action={w.leaveNow} run={leave} onClose={close}>
          <p>
            <bdi>{w.leaveHelp(folder.path ?? '')}</bdi>
          </p>
          {!isInbox && <p>{w.leaveReshares}</p>}
          {isInbox && creator.isSelf && <p>{w.leaveInbox}</p>}
        </Confirm>
      )}
    </Row>
  )
}

function Strays({ folder: { id, name, path, strays } }: { folder: GroupFolder }) {
  const w = uiStrings.value.folders
  const { problem, isBusy, run } = useAction()
  // Send the paths of the stray files that are displayed, so that the node shares only files that the user
  // has seen.
  const move = async (): Promise<void> => {
    const { moved } = await callApi('POST /group/folders/:id/move', {
      params: { id },
      body: { paths: strays }
    }).finally(refreshFolders)
    const nameOf = (file: string): string => file.replace(/^.*[\\/]/s, '')
    const renamed = moved
      .filter(({ from, to }) => nameOf(from) !== nameOf(to))
      .map(({ from, to }) => `${uiStrings.value.savedAs(nameOf(from), nameOf(to))}.`)
    showToast([w.moved(moved.length), ...renamed].join(' '))
  }
  if (strays.length === 0) return null
  return (
    <div class="problem">
      <p class="trouble">{w.strays(strays.length)}</p>
      <MessageList lines={strays.map(stray => stray.slice((path?.length ?? -1) + 1))} />
      <button
        type="button"
        aria-label={`${w.move}: ${name}`}
        aria-disabled={isBusy}
        onClick={() => run(move)}
      >
        {w.move}
      </button>
      <ErrorMessage text={problem} />
    </div>
  )
}

/** Prefers the entry in `follows`, which events keep current. */
function currentFollowOf({ follow }: Member): Member['follow'] {
  return follows.value.find(({ id }) => id === follow?.id) ?? follow
}

function MemberList({ members, label }: { members: readonly Member[]; label: string }) {
  if (members.length === 0) return null
  return (
    <ul class="contributors" aria-label={label}>
      {members.map(member => (
        <MemberLine key={member.peerId} member={member} />
      ))}
    </ul>
  )
}

function MemberLine({ member }: { member: Member }) {
  const { peerId, state, problem } = member
  const follow = currentFollowOf(member)
  if (hiddenDevices.value.has(peerId) && !(follow && needsUserDecision(follow))) return null
  return (
    <li>
      <p>
        <Avatar peerId={peerId} />
        <b>
          <bdi>{peerDisplayName(member)}</bdi>
        </b>
        <span>{state === 'joined' ? progressText(follow) : uiStrings.value.folders.states[state]}</span>
      </p>
      {problem !== undefined && <p class="trouble">{explainWarning(problem)}</p>}
      {follow !== null && state === 'joined' && <FollowProblems follow={follow} />}
    </li>
  )
}

function progressText(follow: Follow | null): string {
  const { folders, follow: w } = uiStrings.value
  if (!isGroupMember.value) return follow?.asOf ? w.last(uiStrings.value.f.time(follow.asOf)) : ''
  if (follow === null) return w.states.waiting
  if (follow.state === 'up-to-date' && follow.conflicts.length > 0) return ''

  const { obstacle, asOf } = follow
  if (obstacle === 'unavailable' && asOf === null) return folders.states.empty
  if (obstacle === 'author-unreachable')
    return `${folders.states.offline} ${asOf === null ? '' : w.last(uiStrings.value.f.time(asOf))}`
  return obstacle === null ? followStateText(follow) : w.obstacles[obstacle]
}
