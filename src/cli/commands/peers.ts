/**
 * Commands about other nodes: `peers`, `connect`, `disconnect` and `browse`.
 */

import type { Command } from 'commander'
import type { ApiClient } from '../../client/client.ts'
import type { GroupMember, Peer } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import type { ActionRunner, Context } from '../context.ts'
import { parseHostAddress } from '../input/host-address.ts'
import { t } from '../language/language.ts'
import { withHostPorts } from '../render/host-port.ts'
import { presenceText } from '../render/presence.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import { table } from '../render/table.ts'
import { formatDuration } from '../render/units.ts'
import { browse } from './browse.ts'

export function addPeerCommands(program: Command, run: ActionRunner): void {
  program.command('peers').description('list connected peers and other group members').action(run(peers))
  program
    .command('connect <address>')
    .description(
      'connect to a node by HOST:PORT or by its full address, which the "id" command prints on that node'
    )
    .action(run(connect))
  program
    .command('disconnect <peer>')
    .description('disconnect a peer, and do not reconnect to it automatically')
    .action(run(disconnect))
  program
    .command('browse <target>')
    .description(
      'list shared files by peer or folder; takes PEER, PEER/PATH, a name or a search result number'
    )
    .option('--offline', 'show the kept file list of an offline group member (the default in a terminal)')
    .action(run(browse))
}

async function peers({ client, out, proc }: Context) {
  const node = await client()
  const list = await node.request('GET /peers')
  const members = await otherMembers(node, list.peers)
  const now = Date.now()
  const others = table(
    members ?? [],
    [
      { title: 'MEMBER', cellText: member => peerName(member), cut: 'middle' },
      { title: 'PEER ID', cellText: member => member.peerId, spare: true },
      { title: 'STATE', cellText: member => presenceText(member, now), cut: 'end' }
    ],
    proc.stdout
  )
  out.result(
    { ...list, ...(members && { members }) },
    () =>
      table(
        list.peers,
        [
          { title: 'PEER', cellText: peer => peerName(peer), cut: 'middle' },
          { title: 'PEER ID', cellText: peer => peer.peerId, spare: true },
          { title: 'ROLE', cellText: peer => (peer.neighbour ? t`neighbour` : t`contact`) },
          { title: 'PATH', cellText: peer => t(peer.path) },
          {
            title: 'RTT',
            cellText: ({ rttMs }) => (rttMs === null ? '' : formatDuration(rttMs)),
            right: true
          },
          { title: 'AGE', cellText: ({ since }) => formatDuration(Math.max(0, now - since)), right: true },
          {
            title: 'ADDRESS',
            cellText: peer => (proc.stdout.isTTY ? withHostPorts(addressText(peer)) : addressText(peer)),
            cut: 'middle'
          }
        ],
        proc.stdout
      ) + (members?.length ? `${list.peers.length > 0 ? '\n' : ''}${others}` : '')
  )
  if (list.peers.length === 0)
    out.wrappedNote(
      members
        ? t`no member is connected; see: p2pnode doctor`
        : t`no peers yet; connect to one with: p2pnode connect HOST:PORT`
    )
}

/** Returns the group's devices that are not connected; undefined in the open network. */
async function otherMembers(
  node: ApiClient,
  connected: readonly Peer[]
): Promise<GroupMember['devices'] | undefined> {
  const { group, peerId: self } = await node.request('GET /status')
  if (!group) return undefined
  const listed = new Set([self, ...connected.map(({ peerId }) => peerId)])
  const { members } = await node.request('GET /group/members')
  return members.flatMap(({ isRemoved, devices }) =>
    isRemoved ? [] : devices.filter(({ peerId, isHidden }) => !isHidden && !listed.has(peerId))
  )
}

/** Formats a peer's address without the PeerId, which has its own column. */
function addressText({ direction, address, peerId }: Peer): string {
  const id = `/p2p/${peerId}`
  const endpoint = address.endsWith(id) ? address.slice(0, -id.length) : address
  return direction === 'inbound' ? t`from ${endpoint}` : t`to ${endpoint}`
}

async function connect({ client, out, signal }: Context, address: string) {
  const body = { address: await parseHostAddress('address', address, signal) }
  const contact = await (await client()).request('POST /peers', { body })
  out.result(contact, () => `connected to ${escapeForTerminal(contact.peerId)}\n`)
}

async function disconnect({ client, out }: Context, peer: string) {
  const contact = await (await client()).request('DELETE /peers/:peer', { params: { peer } })
  const id = escapeForTerminal(contact.peerId)
  out.result(contact, () => `disconnected from ${id}\n`)
  out.note('the peer stays disconnected until this node restarts, or until you connect again:')
  out.note(`  p2pnode connect /p2p/${id}`)
}
