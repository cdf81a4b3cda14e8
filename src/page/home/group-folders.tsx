/**
 * Lists the group folders, to which all members of the group can add files.
 */

import { useEffect, useState } from 'preact/hooks'
import type { Follow } from '../../node/api/api.ts'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { callApi } from '../api/client.ts'
import { arrivals, groupFolders, isGroupMember, needsUserDecision, refreshFolders } from '../api/folders.ts'
import {
  connectionState,
  foldersRevision,
  follows,
  hiddenDevices,
  peerDisplayName,
  shares,
  status
} from '../api/live.ts'
import { FollowProblems, followStateText } from '../follow/followed-folders.tsx'
import { AddToFolder } from '../shares/add-to-folder.tsx'
import { MissingGroupFolder, RecoverFilesPrompt } from '../shares/moved.tsx'
import { InboxSubmissions, WithdrawnFiles } from '../transfers/inbox-submissions.tsx'
import { ErrorMessage } from '../ui/async-value.tsx'
import { explainWarning, useAction } from '../ui/attempt.ts'
import { Confirm } from '../ui/confirm.tsx'
import { MessageList } from '../ui/lines.tsx'
import { ShowInFolder } from '../ui/local-actions.tsx'
import { FileKindBadge } from '../ui/parts.tsx'
import { Avatar } from '../ui/person.tsx'
import { pathTo, pathToFolder } from '../ui/routes.ts'
import { showToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { CreateFolder, JoinFolder } from './folder-dialogs.tsx'

/** The polling interval for stray files, in ms, because no event reports a file saved at the top level of a group folder. */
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
  const all = groupFolders.value
  return (
    <section class="followed group-folders">
      <div class="head">
        <h2>{w.title}</h2>
        {isGroupMember.value && (
          <button
            type="button"
            class={all.length === 0 ? 'main' : 'link'}
            aria-haspopup="dialog"
            onClick={() => setCreating(true)}
          >
            {w.create}
          </button>
        )}
      </div>
      {all.length === 0 && <p class="empty">{w.none}</p>}
      <ul class="rows">
        {all.map(folder => (
          <FolderRow key={folder.id} folder={folder} />
        ))}
      </ul>
      {isCreating && <CreateFolder onClose={() => setCreating(false)} />}
    </section>
  )
}

function FolderRow({ folder }: { folder: GroupFolder }) {
  const { folders: w, home, f } = uiStrings.value
  const { id, name, isInbox, isJoined, creator, own, members, problem } = folder
  const [openDialog, setOpenDialog] = useState<'join' | 'leave'>()
  const close = (): void => setOpenDialog(undefined)
  const audience = !isInbox
    ? w.forGroup(status.value?.group?.name ?? '')
    : creator.isSelf
      ? w.forYou
      : w.forCreator(peerDisplayName(creator))
  const leave = async (): Promise<void> => {
    await callApi('POST /group/folders/:id/leave', { params: { id } })
    await refreshFolders()
  }
  const opener = (dialog: typeof openDialog, label: string, className = '') => (
    <button
      type="button"
      class={className}
      aria-haspopup="dialog"
      aria-label={`${label}: ${name}`}
      onClick={() => setOpenDialog(dialog)}
    >
      {label}
    </button>
  )
  const paths = [own, ...members].map(part => part?.path)
  const latest = arrivals.value?.find(({ path, author }) => author !== undefined && paths.includes(path))
  const canAdd = own?.share != null && problem === undefined && isGroupMember.value
  // The creator of an inbox has no subfolder, so only the follows notice that it is gone.
  const isMissing =
    own === null
      ? members.some(member => currentFollowOf(member)?.reason === 'path-missing')
      : problem?.reason === 'own-subfolder-unshared' && own.share !== null
  const share = shares.value.find(share => share.id === own?.share)
  const leftOut = isMissing ? 0 : (share?.errors.length ?? 0)
  return (
    <li class="row">
      <FileKindBadge kind="folder" label="" />
      <div class="what">
        <h3>
          {isJoined ? (
            <a href={pathToFolder(`group-folder:${id}`)}>
              <bdi>{name}</bdi>
            </a>
          ) : (
            <bdi>{name}</bdi>
          )}
        </h3>
        <p>
          <bdi>
            {!isGroupMember.value
              ? w.frozen
              : isJoined
                ? audience
                : (isInbox ? w.inboxBy : w.albumBy)(peerDisplayName(creator))}
          </bdi>
        </p>
      </div>
      <div class="body">
        <div class="acts">
          {!isJoined && isGroupMember.value && opener('join', w.join, 'main')}
          <AddToFolder folder={folder} audience={audience} />
          {isJoined && !isMissing && <ShowInFolder id={id} name={name} />}
          {isJoined && opener('leave', w.leave, 'link')}
        </div>
        {problem !== undefined && isGroupMember.value && !isMissing && (
          <div class="problem">
            <p class="trouble">
              <bdi>{w.problems[problem.reason ?? ''] ?? explainWarning(problem)}</bdi>
            </p>
            {problem.reason === 'inbox-closed' ? opener('leave', w.leaveNow) : opener('join', w.shareAgain)}
          </div>
        )}
        {isMissing && <MissingGroupFolder folder={folder} />}
        {canAdd && share !== undefined && <RecoverFilesPrompt share={share} name={name} />}
        {leftOut > 0 && !isInbox && (
          <p class="trouble">
            {uiStrings.value.notShared(leftOut)}.{' '}
            <a href={pathTo('myShares')}>{uiStrings.value.remedies.myShares}</a>
          </p>
        )}
        {latest?.author && (
          <p>
            <bdi>{home.from(latest.files, peerDisplayName(latest.author))}</bdi> · {f.time(latest.at)}
          </p>
        )}
        <InboxSubmissions folder={folder} />
        <Strays folder={folder} />
        {isJoined && isGroupMember.value && members.length === 0 && (!isInbox || creator.isSelf) && (
          <p>{w.nobody}</p>
        )}
        {isJoined && !isMissing && (
          <ul class="contributors" aria-label={`${uiStrings.value.group.members}: ${name}`}>
            {members.map(member => (
              <MemberLine key={member.peerId} member={member} />
            ))}
          </ul>
        )}
        {folder.path !== null && (
          <p>
            <bdi>{own === null ? uiStrings.value.home.savedIn(folder.path) : w.own(own.path)}</bdi>
          </p>
        )}
      </div>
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
    </li>
  )
}

function Strays({ folder: { id, name, path, strays } }: { folder: GroupFolder }) {
  const w = uiStrings.value.folders
  const { problem, isBusy, run } = useAction()
  // Send the paths of the stray files that are displayed, so that the node shares only files that the user has seen.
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
      <WithdrawnFiles member={member} />
      {problem !== undefined && <p class="trouble">{explainWarning(problem)}</p>}
      {follow !== null && state === 'joined' && <FollowProblems follow={follow} />}
    </li>
  )
}

function progressText(follow: Follow | null): string {
  const { folders, follow: w } = uiStrings.value
  if (!isGroupMember.value) return follow?.asOf ? w.last(uiStrings.value.f.time(follow.asOf)) : ''
  if (follow === null) return w.states.waiting
  const { obstacle, asOf } = follow
  if (obstacle === 'unavailable' && asOf === null) return folders.states.empty
  if (obstacle === 'author-unreachable')
    return `${folders.states.offline} ${asOf === null ? '' : w.last(uiStrings.value.f.time(asOf))}`
  return obstacle === null ? followStateText(follow) : w.obstacles[obstacle]
}
