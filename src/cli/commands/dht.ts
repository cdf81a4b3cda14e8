/**
 * dht, ring: show the positions of this node and its peers in the DHT key space.
 */

import type { Command } from 'commander'
import type { ApiClient } from '../../client/client.ts'
import { fetchNicknames } from '../../client/client.ts'
import { EXIT_CODES } from '../../client/exit-codes.ts'
import type { DhtPeer } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import type { ActionRunner, Context } from '../context.ts'
import { table } from '../render/table.ts'

/** The number of digits shown of each DHT id. */
const ID_DIGITS = 16

export function addDhtCommands(program: Command, run: ActionRunner): void {
  const dht = program.command('dht').description('inspect the distributed hash table')
  dht
    .command('table', { isDefault: true })
    .description('show the routing table of this node, nearest peers first')
    .action(run(showTable))
  dht
    .command('closest <key>')
    .description('look up the peers closest to a PeerId, a cid or any text')
    .action(
      run((context, key: string) =>
        queryPeers(context, node => node.request('GET /dht/closest', { query: { key } }))
      )
    )
  dht
    .command('providers <cid>')
    .description('look up the providers of a cid')
    .action(
      run((context, cid: string) =>
        queryPeers(context, node => node.request('GET /dht/providers', { query: { cid } }))
      )
    )
  program
    .command('ring')
    .description('list reachable peers in id order, with predecessor and successor')
    .action(run(ring))
}

async function showTable(context: Context) {
  const found = await (await context.client()).request('GET /dht/table')
  context.out.note(`this node: ${found.id.slice(0, ID_DIGITS)}…, ${found.mode}`)
  return await show(context, found, found.peers)
}

async function queryPeers(context: Context, request: (node: ApiClient) => Promise<{ peers: DhtPeer[] }>) {
  const found = await request(await context.client())
  await show(context, found, found.peers)
  return found.peers.length === 0 ? EXIT_CODES.nothingFound : EXIT_CODES.done
}

async function ring(context: Context) {
  const found = await (await context.client()).request('GET /dht/ring')
  const { predecessor, successor } = found
  return await show(context, found, found.peers, ({ peerId }) =>
    [peerId === successor?.peerId && 'successor', peerId === predecessor?.peerId && 'predecessor']
      .filter(Boolean)
      .join(', ')
  )
}

async function show(
  { client, out }: Context,
  all: object,
  peers: readonly DhtPeer[],
  role?: (peer: DhtPeer) => string
) {
  const names = out.json ? new Map<string, string | null>() : await fetchNicknames(await client())
  out.result(all, () =>
    table(peers, [
      { title: 'ID', cellText: ({ id }) => id.slice(0, ID_DIGITS) },
      { title: 'SAME BITS', cellText: ({ sharedBits }) => String(sharedBits), right: true },
      { title: 'PEER', cellText: ({ peerId }) => peerName({ peerId, nickname: names.get(peerId) ?? null }) },
      ...(role === undefined ? [] : [{ title: 'ROLE', cellText: role }]),
      { title: 'PEER ID', cellText: ({ peerId }) => peerId }
    ])
  )
  if (peers.length === 0) out.note('no peers are known yet')
}
