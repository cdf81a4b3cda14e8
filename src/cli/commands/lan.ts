/**
 * Trusted networks: lan ls, lan trust, lan forget.
 */

import type { Command } from 'commander'
import { CliError } from '../../client/errors.ts'
import type { Lan } from '../../node/api/api.ts'
import { confirmJoin } from '../boundary-notes.ts'
import type { ActionRunner, Context } from '../context.ts'
import { t } from '../language/language.ts'
import { undefinedIfUnavailable } from '../still-public.ts'

export function addLanCommands(program: Command, run: ActionRunner): void {
  const lan = program.command('lan').description('manage which local networks this node trusts')
  lan
    .command('ls', { isDefault: true })
    .alias('list')
    .description('list connected and trusted networks')
    .action(
      run(async (context: Context) => print(context, await (await context.client()).request('GET /lan')))
    )
  lan
    .command('trust [subnet]')
    .description(
      'trust a network, and share with its nodes (default: the private networks that this machine is on)'
    )
    .option('--yes', 'do not ask before exposing shares')
    .action(run(trust))
  lan
    .command('forget [subnet]')
    .description(
      'stop trusting a network, and forget its nodes (default: the networks that this machine is on)'
    )
    .action(run((context: Context, subnet?: string) => change(context, 'forget', subnet)))
}

/**
 * Prints the networks trusted since `startedAt` and the node's LAN warnings, for commands that depend on the
 * LAN.
 */
export async function printLanNotices({ client, out }: Context, startedAt: number): Promise<void> {
  const { networks = [], warnings = [] } =
    (await undefinedIfUnavailable((await client()).request('GET /lan'))) ?? {}
  for (const { subnet, since = 0 } of networks)
    if (since >= startedAt)
      out.note(`the network ${subnet} is now trusted; to undo this: p2pnode lan forget ${subnet}`)
  for (const warning of warnings) out.note(`warning: ${warning}`)
}

async function trust(
  context: Context,
  subnet: string | undefined,
  { yes }: { yes?: boolean }
): Promise<void> {
  if (subnet === 'any')
    throw new CliError(
      'bad-input',
      'expected a subnet such as 192.168.1.0/24, got "any"; to trust every network, start the node with --trust-lan any',
      { field: 'subnet' }
    )

  const node = await context.client()
  const { networks } = await node.request('GET /lan')
  const untrusted = networks.filter(({ isPresent, isTrusted }) => isPresent && !isTrusted)
  const audience = t`everyone on ${subnet ?? untrusted.map(each => each.subnet).join(', ')}`
  if (untrusted.length > 0) await confirmJoin(context, node, { audience, includesLan: true, yes })

  await change(context, 'trust', subnet)
}

async function change(
  context: Context,
  action: 'trust' | 'forget',
  subnet: string | undefined
): Promise<void> {
  return print(context, await (await context.client()).request(`POST /lan/${action}`, { body: { subnet } }))
}

async function print({ out, client }: Context, lan: Lan): Promise<void> {
  out.table(lan, lan.networks, [
    { title: 'SUBNET', cellText: ({ subnet }) => subnet },
    { title: 'GATEWAY', cellText: ({ gateway }) => gateway ?? '' },
    { title: 'PRESENT', cellText: ({ isPresent }) => (isPresent ? 'yes' : 'no') },
    { title: 'TRUSTED', cellText: ({ isTrusted }) => (isTrusted ? 'yes' : 'no') }
  ])
  if (lan.networks.length === 0) out.note('this node uses no local network')
  if (out.json || !lan.networks.some(({ isPresent, isTrusted }) => isPresent && !isTrusted)) return

  const { boundary } = await (await client()).request('GET /status')
  if (boundary?.named.length)
    out.wrappedNote(
      t`this node also shares with the networks of the nodes that you have joined; to leave them, see: p2pnode peers`
    )
}
