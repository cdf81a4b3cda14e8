import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { eventually } from '../../src/testnet/index.ts'
import { ifLan, LanNodes, skipWithoutLan } from '../network/lan-nodes.ts'

const hasNft = spawnSync('nft', ['--version']).status === 0
const BLOCK = 'table inet block { chain out { type filter hook output priority 0; udp dport 5353 drop; }; }'

describe(`a node whose firewall blocks multicast DNS${ifLan || (hasNft ? '' : ' (skipped: needs `nft`)')}`, function () {
  this.timeout(120_000)
  skipWithoutLan()

  it('warns in its status until the block is lifted', async function () {
    if (!hasNft) this.skip()
    await using net = await LanNodes.create({ hosts: 1 })
    const { namespace, address } = net.lan.hosts[0] as { namespace: string; address: string }
    const nft = (rules: string): unknown => execFileSync('ip', ['netns', 'exec', namespace, 'nft', rules])
    nft(BLOCK)
    const node = await net.start(0)
    const warnings = async (): Promise<string> => JSON.stringify((await node.status()).warnings)
    await eventually(async () => (await warnings()).includes(`cannot send from ${address} (EPERM)`))
    assert.partialDeepStrictEqual((await node.status()).warningDetails, [{ reason: 'lan-blocked' }])
    nft('delete table inet block')
    await eventually(async () => assert.doesNotMatch(await warnings(), /LAN discovery/), { within: 70_000 })
  })
})
