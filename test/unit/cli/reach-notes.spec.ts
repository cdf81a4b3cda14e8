import assert from 'node:assert/strict'
import type { Status } from '../../../src/node/api/api.ts'
import { PEER } from '../../support/api-samples.ts'
import { startCliNode } from '../../support/cli-node.ts'

const unreachedBootstrap = ['/ip4/11.1.0.1/tcp/4801']
const LAN = `/ip4/192.168.1.20/tcp/4801/p2p/${PEER}`

describe('the reachability warning that the `link` command prints with a share link', () => {
  const cases: Array<[what: string, reach: Partial<Status['reach']>, addresses: string[], note: RegExp]> = [
    [
      'suggests `send --internet` if the link works only on the LAN',
      { advice: 'x' },
      [LAN],
      /only nodes on this LAN.*send --internet/
    ],
    [
      'reports a link that works only on this machine',
      { advice: 'x' },
      [`/ip4/127.0.0.1/tcp/4801/p2p/${PEER}`],
      /only nodes on this machine .*to reach other nodes, x/
    ],
    ['is omitted in a group that uses a DHT', { by: 'rendezvous' }, [LAN], /^$/],
    [
      'is printed if a bootstrap address is unreachable',
      { advice: 'x', unreachedBootstrap },
      [LAN],
      /only nodes on this LAN/
    ],
    [
      'is printed if the link omits the relay address',
      { by: 'relay', unreachedBootstrap },
      [LAN],
      /only LAN addresses/
    ],
    [
      'is omitted for a node with a public address',
      { by: 'address', unreachedBootstrap },
      [LAN, `/ip4/11.2.0.1/tcp/1/p2p/${PEER}`],
      /^$/
    ]
  ]
  for (const [what, reach, addresses, note] of cases) {
    it(what, async () => {
      await using cli = await startCliNode()
      const status = cli.node.status()
      Object.assign(cli.node, {
        peers: () => [],
        status: () => ({ ...status, addresses, reach: { ...status.reach, ...reach } })
      })
      assert.match((await cli.command('link music')).err, note)
    })
  }
})
