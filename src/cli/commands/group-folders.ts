/**
 * The commands for folders that every member adds to: `group folder ls`, `create`, `join`, `leave` and
 * `move`.
 */

import { existsSync } from 'node:fs'
import { basename, join as joinPath } from 'node:path'
import type { Command } from 'commander'
import { formatPathList } from '../../node/api/errors.ts'
import type { GroupFolder, GroupFolderLocation, InboxSubmission } from '../../node/api/group-folder-shapes.ts'
import { shortFolderId } from '../../node/features/group-folders/folder-rules.ts'
import { peerName } from '../../typed/peer-name.ts'
import { MAX_ACKNOWLEDGED_FILES } from '../../wire/limits.ts'
import type { ActionRunner, Context } from '../context.ts'
import { parseOutputPath, parsePathInput } from '../input/paths.ts'
import { shellQuote } from '../invocation.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import { formatCount } from '../render/units.ts'
import { followDetails } from './follows.ts'
import { recoverableFilesText } from './shares.ts'

const MAX_SHOWN_STRAYS = 10
const MAX_SHOWN_HAND_INS = 50
const MAX_SHOWN_LEFT_OUT = 20
/** Applies to each member, so that a whole class stays readable. */
const MAX_SHOWN_RECEIVED_FILES = 10
const OUTPUT = [
  '-o, --output <dir>',
  'destination path, or an existing folder in which to create the group folder'
] as const
const YES = ['--yes', 'share the files that are already in your subfolder'] as const

export function addGroupFolderCommands(group: Command, run: ActionRunner): void {
  const folder = group.command('folder').description('manage folders that all members can add files to')
  folder
    .command('ls', { isDefault: true })
    .description('list the group folders, their members, and files that are not shared (default subcommand)')
    .allowExcessArguments(false)
    .action(run(list))
  folder
    .command('create <name>')
    .description('create and join a group folder')
    .option(...OUTPUT)
    .option('--inbox', 'create an inbox: only this device receives the files that members add')
    .option(...YES)
    .action(run(create))
  folder
    .command('join <name>')
    .description("join a group folder: share your subfolder and download everyone else's")
    .option(...OUTPUT)
    .option(...YES)
    .action(run(join))
  folder.command('leave <name>').description('leave a group folder and keep all its files').action(run(leave))
  folder
    .command('move <name> [paths...]')
    .description('move unshared files in the group folder into your subfolder (default: all)')
    .action(run(move))
}

function locationOf({ proc }: Context, { output, yes }: GroupFolderLocation): GroupFolderLocation {
  return { output: output === undefined ? undefined : parseOutputPath('--output', output, proc), yes }
}

async function create(
  context: Context,
  name: string,
  flags: GroupFolderLocation & { inbox?: boolean }
): Promise<void> {
  const body = { name, inbox: flags.inbox, ...locationOf(context, flags) }
  const folder = await (await context.client()).request('POST /group/folders', { body })
  printJoined(context, 'created', folder)
  context.out.note(
    `other members can join in the web interface, or they can run: p2pnode group folder join ${shortFolderId(folder)}`
  )
}

async function join(context: Context, id: string, flags: GroupFolderLocation): Promise<void> {
  const request = { params: { id }, body: locationOf(context, flags) }
  printJoined(
    context,
    'joined',
    await (await context.client()).request('POST /group/folders/:id/join', request)
  )
}

function printJoined({ out }: Context, verb: string, folder: GroupFolder): void {
  out.result(
    folder,
    () =>
      `${escapeForTerminal(`${verb} ${folder.name} in ${folder.path}`)}\n${escapeForTerminal(purposeText(folder))}\n`
  )
}

async function leave({ client, out }: Context, id: string): Promise<void> {
  const node = await client()
  const folder = await node.request('POST /group/folders/:id/leave', { params: { id } })
  const isLost = folder.own !== null && !existsSync(folder.own.path)
  const kept = isLost ? '' : `; its files stay in ${folder.path}`
  out.result(folder, () => `${escapeForTerminal(`left ${folder.name}${kept}`)}\n`)
  if (folder.own !== null)
    out.warn(
      'other members keep the files that they have already downloaded from you; the rest of your files will not be delivered'
    )
  if (isLost)
    out.warn('your subfolder is missing; to recover its files from the other members, join the folder again')
  for (const { id, path } of (await node.request('GET /shares')).shares)
    if (folder.members.some(member => member.path === path) && existsSync(path))
      out.warn(
        escapeForTerminal(
          `${path} is still reshared with the group; to stop sharing it: p2pnode unshare ${id}`
        )
      )
}

async function move({ client, out, proc }: Context, id: string, typed: string[]): Promise<void> {
  const paths = typed.length === 0 ? undefined : typed.map(path => parsePathInput('path', path, proc))
  const { moved } = await (await client()).request('POST /group/folders/:id/move', {
    params: { id },
    body: { paths }
  })
  out.result({ moved }, () =>
    moved.map(({ from, to }) => `${escapeForTerminal(`moved ${from} to ${to}`)}\n`).join('')
  )
  if (moved.length === 0) out.note('there is nothing to move')
}

async function list({ client, out, proc }: Context): Promise<void> {
  const node = await client()
  const { folders } = await node.request('GET /group/folders')
  const members = folders.length > 0 ? (await node.request('GET /group/members')).members : []
  const hidden = new Set(
    members.flatMap(({ devices }) => devices.flatMap(({ peerId, isHidden }) => (isHidden ? peerId : [])))
  )
  const isListed = ({ peerId, follow }: GroupFolder['members'][number]): boolean =>
    !hidden.has(peerId) || follow?.state === 'needs-confirmation' || Boolean(follow?.conflicts.length)
  out.result({ folders }, () =>
    folders.map(each => folderText({ ...each, members: each.members.filter(isListed) }, proc)).join('\n')
  )
  const handedIn = folders.filter(({ isInbox, own, problem }) => isInbox && own !== null && !problem)
  const online = members.flatMap(({ devices }) => devices.filter(({ isOnline }) => isOnline))
  for (const { name, creator } of handedIn)
    if (!online.some(({ peerId }) => peerId === creator.peerId))
      out.warn(
        escapeForTerminal(
          `${peerName(creator)} is offline; new files in ${name} are delivered only while you are both online`
        )
      )
  for (const { warning } of folders) if (warning) out.warn(escapeForTerminal(warning.message))
  if (folders.length === 0)
    out.note(
      'there are no group folders; in a group, any member can create one with: p2pnode group folder create NAME'
    )
}

function purposeText({ own, isInbox, creator }: GroupFolder): string {
  if (own === null)
    return 'files from each member are saved in a separate subfolder; only this device receives them, and keeps them even if a member deletes them'
  if (!isInbox) return `add your files to ${own.path}; all members receive them`

  return `add your files to ${own.path}; only ${peerName(creator)} receives them, and keeps them even if you delete them`
}

function folderText(folder: GroupFolder, proc: Context['proc']): string {
  const { name, isInbox, creator, path, members, strays, problem } = folder
  const id = shortFolderId(folder)
  const title = `${id}  ${name}, ${isInbox ? 'an inbox of' : 'created by'} ${peerName(creator)}`
  const lines =
    path === null
      ? [`not joined; to join it: p2pnode group folder join ${id}`]
      : [
          `in ${path}`,
          problem?.message ?? purposeText(folder),
          ...(folder.own?.share && folder.own.kept && !problem
            ? [recoverableFilesText(folder.own.share, folder.own.kept)]
            : []),
          ...handInLines(folder, proc),
          ...members.flatMap(member => [...memberLines(member), ...receivedLines(member)]),
          ...strays.slice(0, MAX_SHOWN_STRAYS).map(stray => `not shared: ${stray}`),
          ...(strays.length === 0
            ? []
            : [
                `to share ${formatCount(strays.length, 'item')} from outside your subfolder: p2pnode group folder move ${id}`
              ])
        ]
  return [title, ...lines.map(line => `  ${line}`)].map(line => `${escapeForTerminal(line)}\n`).join('')
}

function handInLines({ handIns = [], leftOut, creator, own }: GroupFolder, proc: Context['proc']): string[] {
  if (own === null || (handIns.length === 0 && !leftOut)) return []
  const text = ({ path, state, message = '' }: InboxSubmission): string =>
    state === 'withheld'
      ? `not handed in: ${path}: ${message.replace(/PATH$/, () => shellQuote(joinPath(own.path, path), proc))}`
      : `${state === 'received' ? 'received' : 'not yet received'}: ${path}`
  const received = handIns.filter(({ state }) => state === 'received').length
  const omitted = leftOut ? `; ${formatCount(leftOut.total, 'item')} left out` : ''
  return [
    `${peerName(creator)} has received ${received} of ${formatCount(handIns.length, 'file')}${omitted}`,
    ...(leftOut ? leftOutLines(leftOut) : []),
    ...handIns.slice(0, MAX_SHOWN_HAND_INS).map(file => `  ${text(file)}`),
    ...(handIns.length > MAX_SHOWN_HAND_INS ? ['  use --json to list the rest'] : []),
    ...(handIns.length > MAX_ACKNOWLEDGED_FILES
      ? [`  delivery is confirmed for at most ${MAX_ACKNOWLEDGED_FILES} files`]
      : [])
  ]
}

function leftOutLines({ items, total }: NonNullable<GroupFolder['leftOut']>): string[] {
  const shown = items.slice(0, MAX_SHOWN_LEFT_OUT)
  return [
    ...shown.map(({ path, rule }) => `  left out: ${path} (${rule})`),
    ...(total > shown.length ? [`  and ${total - shown.length} more; use --json for a longer list`] : []),
    '  to hand in an item that is left out, put it in a zip file or rename it'
  ]
}

function memberLines(member: GroupFolder['members'][number]): string[] {
  const { state, path, follow, problem } = member
  const label = `${path === null ? '' : `${basename(path)}/ `}from ${peerName(member)}`
  if (state !== 'joined')
    return [
      `${label}: ${state === 'left' ? 'this member has left' : 'this member was removed'}; the files are kept`
    ]
  if (follow === null) return [`${label}: waiting${problem ? `: ${problem.message}` : ''}`]
  if (follow.obstacle === 'unavailable' && follow.asOf === null && follow.pending === null)
    return [`${label}: no files yet`]
  const [first, ...details] = followDetails({ ...follow, extra: [] })
  return [`${label}: ${first}`, ...details.map(line => `  ${line}`)]
}

function receivedLines({ received }: GroupFolder['members'][number]): string[] {
  if (received === undefined || (received.total === 0 && !received.trash && !received.others)) return []

  const { files, total, withdrawn, lastAt, trash, others = [] } = received
  const withdrawals = withdrawn === 0 ? '' : `, and ${withdrawn} withdrawn by the member but kept here`
  const isAllWithdrawn = total > 0 && withdrawn === total
  const summary = isAllWithdrawn
    ? `the member withdrew everything; ${formatCount(total, 'file')} kept here`
    : `${formatCount(total - withdrawn, 'file')} handed in${withdrawals}`
  // The Swedish locale writes ISO 8601 in local time.
  const arrival = lastAt === null ? '' : `; the last one arrived ${new Date(lastAt).toLocaleString('sv')}`
  const shown = files.slice(0, MAX_SHOWN_RECEIVED_FILES)

  return [
    `  ${summary}${arrival}`,
    ...shown.map(({ path, state }) => `    ${state}: ${path}`),
    ...(total > shown.length ? [`    and ${total - shown.length} more; use --json for a longer list`] : []),
    ...(others.length > 0 ? [`  not part of the hand-in: ${formatPathList(others)}`] : []),
    ...(trash ? [`  ${formatCount(trash.files, 'earlier version')} in ${trash.path}`] : [])
  ]
}
