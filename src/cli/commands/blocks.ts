/**
 * The `block`, `unblock` and `blocks` commands.
 */
import type { Command } from 'commander'
import type { Block } from '../../node/api/api.ts'
import type { ActionRunner, Context } from '../context.ts'
import { escapeForTerminal } from '../render/safe-text.ts'

export function addBlockCommands(program: Command, run: ActionRunner): void {
  program
    .command('block <target>')
    .description('block a peer (PeerId or name), a subnet, or a file (cid or link)')
    .action(run(block))
  program.command('unblock <target>').description('remove a block').action(run(unblock))
  program.command('blocks').description('list blocked peers, subnets and files').action(run(list))
}

async function block({ client, out }: Context, target: string): Promise<void> {
  const added = await (await client()).request('POST /blocks', { body: { target } })
  out.result(added, () => `blocked ${describe(added)}\n`)
  out.note(
    added.kind === 'cid'
      ? 'nothing was deleted; blocking a folder does not block the cids of the files inside it'
      : 'blocked peers can still get public files from other nodes'
  )
}

async function unblock({ client, out }: Context, target: string): Promise<void> {
  const removed = await (await client()).request('DELETE /blocks/:target', { params: { target } })
  out.result(removed, () => `unblocked ${describe(removed)}\n`)
}

async function list({ client, out }: Context): Promise<void> {
  const all = await (await client()).request('GET /blocks')
  out.table(all, all.blocks, [
    { title: 'KIND', cellText: ({ kind }) => kind },
    { title: 'TARGET', cellText: ({ target }) => target },
    { title: 'NAME', cellText: ({ name = '' }) => name, spare: true }
  ])
  if (all.blocks.length === 0) out.note('nothing is blocked')
}

function describe({ kind, target, name }: Block): string {
  return `${kind} ${target}${name ? ` (${escapeForTerminal(name)})` : ''}`
}
