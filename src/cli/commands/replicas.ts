/**
 * replicas: what other nodes keep for this one, and this one for them.
 */
import type { Command } from 'commander'
import { formatBytes } from '../../base/format-bytes.ts'
import { EXIT } from '../../client/exit-codes.ts'
import type { Replica, Replicas } from '../../node/api/api.ts'
import type { Context, Runner } from '../context.ts'
import { peerName } from '../render/peer-name.ts'
import { safe } from '../render/safe-text.ts'
import { table } from '../render/table.ts'
import { count, formatDuration } from '../render/units.ts'
import type { Screen } from '../world.ts'

export function addReplicasCommand(program: Command, run: Runner): void {
  program
    .command('replicas [cid]')
    .description('list copies: those that others keep for you, and those that you keep for them')
    .option(
      '--drop <what>',
      'delete copies: give a cid, the PeerId of an author, or all (those you keep for others)'
    )
    .action(run(replicas))
}

async function replicas({ client, out, world }: Context, cid: string | undefined, flags: { drop?: string }) {
  const node = await client()
  if (flags.drop !== undefined) {
    const dropped = await node.ask<{ replicas: Replica[] }>(
      'DELETE',
      `/replicas/${encodeURIComponent(flags.drop)}`
    )
    const size = dropped.replicas.reduce((sum, each) => sum + each.size, 0)
    out.result(dropped, () => `dropped ${count(dropped.replicas.length, 'file')}, ${formatBytes(size)}\n`)
    return EXIT.done
  }
  const all = await node.ask<Replicas>('GET', '/replicas', { query: { cid } })
  const isOne = cid !== undefined
  out.result(all, () => (isOne ? holderLines(all.replicas, Date.now()) : fileLines(all, world.stdout)))
  if (all.replicas.length === 0)
    out.note(isOne ? 'there are no copies of it' : 'no copies; have some made with: p2pnode put PATH')
  return EXIT.done
}

function fileLines({ replicas, pledge }: Replicas, screen: Screen): string {
  const room =
    pledge === null
      ? ''
      : `room for others: ${formatBytes(pledge.used)} of ${formatBytes(pledge.size)} used, ${formatBytes(Math.max(0, pledge.size - pledge.used))} free, for ${pledge.forAll ? 'everybody' : 'this LAN and named nodes'}\n`
  const columns = [
    { title: 'COPIES', of: (each: Replica) => `${each.copies} of ${each.wanted}`, right: true },
    { title: 'STATE', of: ({ state }: Replica) => state },
    { title: 'SIZE', of: ({ size }: Replica) => formatBytes(size), right: true },
    { title: 'AUTHOR', of: (each: Replica) => (each.isOwn ? 'you' : authorName(each)) },
    { title: 'NAME', of: ({ name }: Replica) => name, cut: 'middle' as const },
    { title: 'CID', of: ({ cid }: Replica) => cid }
  ]
  return room + (replicas.length === 0 ? '' : table(replicas, columns, screen))
}

function holderLines(replicas: readonly Replica[], now: number): string {
  return replicas
    .map(each => {
      const whose = each.isOwn ? 'yours' : `of ${safe(authorName(each))}, kept here`
      const head = `${safe(each.name)}, ${whose}: ${each.copies} of ${each.wanted} copies, ${each.state}\n`
      const rows = each.holders.map(holder => ({
        peer: peerName(holder),
        state: holder.state,
        since: formatDuration(now - holder.since),
        checked: holder.checkedAt === null ? 'not yet' : `${formatDuration(now - holder.checkedAt)} ago`
      }))
      if (rows.length === 0) return head
      const columns = [
        { title: 'PEER', of: (row: (typeof rows)[number]) => row.peer },
        { title: 'STATE', of: (row: (typeof rows)[number]) => row.state },
        { title: 'FOR', of: (row: (typeof rows)[number]) => row.since },
        { title: 'CHECKED', of: (row: (typeof rows)[number]) => row.checked }
      ]
      return head + table(rows, columns)
    })
    .join('\n')
}

function authorName({ author, nickname }: Replica): string {
  return peerName({ peerId: author, nickname })
}
