/**
 * replicas: lists, drops and restores this node's replicas on other nodes, and manages those it stores for
 * them.
 */

import { basename } from 'node:path'
import type { Command } from 'commander'
import { formatBytes } from '../../base/format-bytes.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT_CODES } from '../../client/exit-codes.ts'
import type { Replica, Replicas } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import type { ActionRunner, Context } from '../context.ts'
import type { OutputStream } from '../process-context.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import { table } from '../render/table.ts'
import { formatCount, formatDuration } from '../render/units.ts'
import { restore } from './restore.ts'

export function addReplicasCommand(program: Command, run: ActionRunner): void {
  program
    .command('replicas [cid]')
    .description('list your copies on other nodes and the copies that you store for others')
    .option(
      '--drop <what>',
      'delete the copies of a cid, or the copies that you store for a PeerId; "all" deletes every copy that you store for others'
    )
    .option(
      '--restore <dir>',
      'download into this folder all the files that you stored on other nodes; requires only your key file, plus the links of any encrypted files'
    )
    .action(run(replicas))
}

async function replicas(
  context: Context,
  cid: string | undefined,
  flags: { drop?: string; restore?: string }
): Promise<number> {
  const { client, out, proc } = context
  if (flags.restore !== undefined) {
    if (cid !== undefined || flags.drop !== undefined)
      throw new CliError(
        'usage',
        '--restore cannot be combined with a cid or --drop; to restore one file: p2pnode get CID'
      )
    return await restore(context, flags.restore)
  }
  const node = await client()
  if (flags.drop !== undefined) {
    const dropped = await node.request('DELETE /replicas/:target', { params: { target: flags.drop } })
    const size = dropped.replicas.reduce((sum, each) => sum + each.size, 0)
    out.result(
      dropped,
      () => `dropped ${formatCount(dropped.replicas.length, 'file')}, ${formatBytes(size)}\n`
    )
    const offlineHolders = dropped.replicas.flatMap(({ isOwn, holders }) =>
      holders.filter(({ state }) => isOwn && state === 'away')
    )
    if (dropped.replicas.some(({ isOwn }) => isOwn))
      out.note('dropping copies does not unshare the original; to unshare it: p2pnode unshare PATH')
    for (const holder of offlineHolders)
      out.note(`${escapeForTerminal(peerName(holder))} is offline; it deletes its copy when it reconnects`)
    return EXIT_CODES.done
  }
  const all = await node.request('GET /replicas', { query: { cid } })
  const isOne = cid !== undefined
  out.result(all, () => (isOne ? holderLines(all.replicas, Date.now()) : fileLines(all, proc.stdout)))
  if (all.replicas.length === 0)
    out.note(isOne ? 'no copies found for this cid' : 'no copies; create some with: p2pnode put PATH')
  if (!isOne) for (const hint of new Set(all.replicas.flatMap(hintsFor))) out.note(hint)
  return EXIT_CODES.done
}

function fileLines({ replicas, pledge }: Replicas, screen: OutputStream): string {
  const spaceLine =
    pledge === null
      ? ''
      : `space for others: ${formatBytes(pledge.used)} of ${formatBytes(pledge.size)} used, ${formatBytes(Math.max(0, pledge.size - pledge.used))} free, for ${pledge.forAll ? 'everybody' : 'trusted LANs and named nodes'}\n`
  const columns = [
    { title: 'COPIES', cellText: (each: Replica) => `${each.copies} of ${each.wanted}`, right: true },
    { title: 'STATE', cellText: ({ state }: Replica) => state },
    { title: 'SIZE', cellText: ({ size }: Replica) => formatBytes(size), right: true },
    { title: 'AUTHOR', cellText: (each: Replica) => (each.isOwn ? 'you' : authorName(each)) },
    { title: 'NAME', cellText: nameOf, cut: 'middle' as const },
    { title: 'VERSION', cellText: versionOf },
    { title: 'CID', cellText: ({ cid }: Replica) => cid }
  ]
  return spaceLine + (replicas.length === 0 ? '' : table(replicas, columns, screen))
}

function holderLines(replicas: readonly Replica[], now: number): string {
  return replicas
    .map(each => {
      const ownership = each.isOwn ? 'yours' : `of ${escapeForTerminal(authorName(each))}, kept here`
      const head = `${escapeForTerminal(nameOf(each))}, ${ownership}: ${each.copies} of ${each.wanted} copies, ${each.state}\n${detailLines(each)}`
      return (
        head +
        table(each.holders, [
          { title: 'PEER', cellText: holder => peerName(holder) },
          {
            title: 'STATE',
            cellText: ({ isDamaged, state }) => (isDamaged && state !== 'away' ? 'damaged' : state)
          },
          { title: 'FOR', cellText: ({ since }) => formatDuration(now - since) },
          {
            title: 'CHECKED',
            cellText: ({ checkedAt: at }) => (at === null ? 'not yet' : `${formatDuration(now - at)} ago`)
          }
        ])
      )
    })
    .join('\n')
}

function detailLines(replica: Replica): string {
  const {
    reason,
    path,
    isEncrypted,
    link = isEncrypted && 'not stored on this node; use the link printed by "p2pnode put"'
  } = replica
  const details = Object.entries({ reason, version: versionOf(replica), path, link })
  return details.map(([label, text]) => (text ? `${label}: ${escapeForTerminal(text)}\n` : '')).join('')
}

function hintsFor({ isOwn, state, reason, isOld, hasChanged, isEncrypted }: Replica): string[] {
  const hints = [
    reason !== undefined && state !== 'copying' && `${state}: ${escapeForTerminal(reason)}`,
    isOld && 'old: a newer version is stored; free the space with: p2pnode replicas --drop CID',
    hasChanged && !isOld && 'outdated: the original has changed; to store the new version: p2pnode put PATH',
    isEncrypted &&
      'only this node, or someone with the link, can read an encrypted copy; to show its link: p2pnode replicas CID'
  ]
  return isOwn ? hints.filter(hint => typeof hint === 'string') : []
}

function nameOf({ name, path, isEncrypted }: Replica): string {
  return isEncrypted === true ? `${basename(path ?? name)} (encrypted)` : name
}

/**
 * Formats when `put` stored a replica (local time) and whether its content is outdated, e.g.
 * `2026-03-01 14:05:09 old`.
 */
function versionOf({ putAt, isOld, hasChanged }: Replica): string {
  if (putAt === undefined) return ''
  // The Swedish locale formats dates in ISO order.
  const date = new Date(putAt).toLocaleString('sv')
  if (isOld === true) return `${date} old`
  return hasChanged === true ? `${date} outdated` : date
}

function authorName({ author, nickname }: Replica): string {
  return peerName({ peerId: author, nickname })
}
