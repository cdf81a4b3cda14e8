import assert from 'node:assert/strict'
import { rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { collectSearch } from '../../src/testnet/test-node.ts'
import { LocalNodes } from './local-nodes.ts'

const signal = new AbortController().signal

/** Returns `name state` for every device that a node lists. */
async function devices({ node }: RunningNode): Promise<string[]> {
  const all = (await node.group.members()).flatMap(member => member.devices)
  return all
    .map(({ nickname, isConnected, isOnline, lastSeenAt }) => {
      const offline = lastSeenAt === undefined ? 'unseen' : 'seen'
      return `${nickname} ${isConnected ? 'connected' : isOnline ? 'online' : offline}`
    })
    .sort()
}

function expectDevices(node: RunningNode, ...expected: string[]): Promise<void> {
  return eventually(async () => assert.deepEqual(await devices(node), expected))
}

async function expectRemovalError({ node }: RunningNode): Promise<void> {
  await eventually(async () => node.peers().length === 0)
  await assert.rejects(Array.fromAsync(node.browse('ana', { signal })), { reason: 'removed-from-group' })
}

describe('the members of a group', () => {
  it('are listed by name with their online status, whether or not they are connected', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const ana = await net.start('ana')
    await ana.node.group.create('family')
    const member = async (name: string) =>
      await net.start(name, [], { join: (await ana.node.group.invite(name)).link })
    const [ben, carla] = [await member('ben'), await member('carla')]
    await expectDevices(ben, 'ana connected', 'ben connected', 'carla online')
    assert.ok((await ben.node.group.members()).every(({ label }) => label === null))

    await carla.stop()
    await expectDevices(ben, 'ana connected', 'ben connected', 'carla seen')
    const { done } = await collectSearch(ben.node.search({ text: 'anything' }, { signal }))
    assert.deepEqual([done.offlineMembers, done.gaps], [[{ peerId: carla.peerId, nickname: 'carla' }], []])
    const dan = await member('dan')
    await expectDevices(dan, 'ana connected', 'ben online', 'carla seen', 'dan connected')
    await assert.rejects(Array.fromAsync(dan.node.browse('carla', { signal })), {
      reason: 'peer-unreachable',
      message: /carla cannot be reached/
    })

    await ana.stop()
    await dan.node.restart()
    await expectDevices(dan, 'ana seen', 'ben seen', 'carla seen', 'dan connected')
  })

  it('are marked from the time that they leave until they rejoin', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const ana = await net.start('ana')
    await ana.node.group.create('family')
    const { link } = await ana.node.group.invite('ben')
    const ben = await net.start('ben', [], { join: link })
    const hasLeft = async () => (await ana.node.group.members()).at(-1)?.devices[0]?.hasLeft === true
    await expectDevices(ana, 'ana connected', 'ben connected')

    await ben.node.group.leave()
    await eventually(hasLeft)
    await ana.node.restart()
    assert.ok(await hasLeft())

    await ben.node.group.join(link)
    await eventually(async () => !(await hasLeft()))
  })

  it('can join at startup with --join-file and restart with the same flag, but fail to start with an invitation to another group', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, outsider] = [await net.start('ana'), await net.start('outsider')]
    await ana.node.group.create('family')
    const joinFile = join(net.folder, 'invitation.txt')
    const save = (link: string) => writeFile(joinFile, Buffer.from(`\uFEFF${link}\r\n`, 'utf16le'))
    await assert.rejects(net.start('ben', [], { joinFile }), { reason: 'path-missing' })
    await assert.rejects(net.start('ben', [], { join: 'family' }), { reason: 'invalid-invitation' })
    await save((await ana.node.group.invite('ben')).link)
    const bootstrap = outsider.node.status().addresses
    let ben = await net.start('ben', [], { joinFile, bootstrap })
    await expectDevices(ben, 'ana connected', 'ben connected')
    await eventually(async () =>
      assert.match(
        JSON.stringify(await ben.node.doctor({ signal })),
        /it is in the open network, and this node is in a group/
      )
    )
    assert.deepEqual(outsider.node.peers(), [])

    await ana.node.group.remove('ben')
    await eventually(async () => ben.node.group.current()?.isRemoved === true)
    await expectRemovalError(ben)
    await assert.rejects(Array.fromAsync(ben.node.browse(ana.node.status().peerId, { signal })), {
      reason: 'removed-from-group'
    })
    assert.partialDeepStrictEqual(ben.node.status().warningDetails, [{ reason: 'removed-from-group' }])
    await ben.stop()
    await save((await ana.node.group.invite('ben again')).link)
    await (await net.start('ben', [], { joinFile })).stop()
    await (await net.start('ben', [], { joinFile })).stop()
    await rm(joinFile)
    ben = await net.start('ben', [], { joinFile })
    await expectDevices(ben, 'ana connected', 'ben connected')
    await ben.stop()
    await outsider.node.group.create('others')
    await assert.rejects(
      net.start('ben', [], { join: (await outsider.node.group.invite('ben')).link }),
      /another group, family/
    )
  })
})

describe('a peer known only from the catalog', () => {
  it('can be addressed by nickname, and is reported as unreachable if it cannot be dialled', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const hub = await net.start('hub')
    const [ana, ben] = [await net.start('ana', [hub]), await net.start('ben', [hub])]
    await ana.node.share(dirname(await net.write('project/plan.md', 'plan')))
    await eventually(async () => ben.node.status().catalogue.entries === 2)
    const browse = () => Array.fromAsync(ben.node.browse('ana', { signal }))
    await assert.rejects(browse(), /ana cannot be reached/)
    await assert.rejects(Array.fromAsync(ben.node.browse('zoe', { signal })), /no known peer is called zoe/)
  })
})
