import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { OfferList } from '../../src/node/api/api.ts'
import { BIN, eventually, type ProcessNode, ProgramRun, Testnet } from '../../src/testnet/index.ts'
import {
  findsAndFetches,
  HomeNodes,
  ifRouters,
  skipWithoutRouters,
  waitUntilReachable
} from '../network/home-nodes.ts'

const MB = 1_000_000
const LOOPBACK = ['--no-lan', '--listen', '127.0.0.1:0']

async function pathTo(node: ProcessNode, other: ProcessNode): Promise<string | undefined> {
  return (await node.peers()).find(({ peerId }) => peerId === other.peerId)?.path
}

describe(`a group of nodes behind separate NAT routers${ifRouters}`, () => {
  skipWithoutRouters()

  it('admits an invited node while the founder is offline, rejects non-members and disconnects a removed member', async () => {
    await using net = await HomeNodes.create({
      homes: ['plain', 'plain', 'random-ports', 'plain'],
      servers: 1
    })
    const server = await net.start({ server: 0 }, 'server', undefined, { relay: 100 * MB })
    let founder = await net.start({ home: 0 }, 'founder')
    const [ben, cy, dee] = [
      await net.start({ home: 1 }, 'ben'),
      await net.start({ home: 2 }, 'cy'),
      await net.start({ home: 3 }, 'dee')
    ]
    await founder.group.create('family')
    const invite = async (label: string): Promise<string> => (await founder.group.invite(label)).link
    assert.equal((await server.group.join(await invite('server'))).isReached, false)
    await founder.connect(server.address)
    assert.ok((await ben.group.join(await invite('ben'))).isReached)
    assert.ok((await cy.group.join(await invite('cy'))).isReached)
    const link = await invite('dee')
    await founder.stop()
    for (const node of [ben, cy]) await waitUntilReachable(node)
    const overRelay = `${server.address}/p2p-circuit/p2p/${ben.peerId}`
    await assert.rejects(dee.connect(server.address), /private group/)
    await assert.rejects(dee.connect(overRelay))
    assert.deepEqual(await dee.peers(), [])

    assert.ok((await dee.group.join(link)).isReached)
    console.log(`      300 MB in ${(await findsAndFetches(dee, ben, 300 * MB)).toFixed(1)} s`)
    assert.equal(await pathTo(dee, ben), 'direct')
    // This exceeds the relay's quota per address in the open network.
    await findsAndFetches(dee, cy, 75 * MB)
    assert.equal(await pathTo(dee, cy), 'relayed')

    founder = await net.start({ home: 0 }, 'founder')
    await eventually(async () => (await founder.status()).neighbours > 0, { within: 30_000 })
    assert.equal(await pathTo(dee, ben), 'direct')
    const start = performance.now()
    await founder.group.remove('dee')
    await eventually(async () => {
      for (const node of [server, founder, ben, cy]) assert.equal(await pathTo(node, dee), undefined)
      assert.ok((await dee.status()).group?.isRemoved)
    })
    console.log(`      cut off after ${Math.round(performance.now() - start)} ms`)
  })

  it("sends a file to a member's device through a relay", async () => {
    await using net = await HomeNodes.create({ homes: ['random-ports', 'random-ports'], servers: 1 })
    const server = await net.start({ server: 0 }, 'server', undefined, { relay: 100 * MB })
    const [ana, ben] = [await net.start({ home: 0 }, 'ana'), await net.start({ home: 1 }, 'ben')]
    await server.group.create('family')
    for (const [label, node] of Object.entries({ ana, ben }))
      await node.group.join((await server.group.invite(label)).link)
    for (const node of [ana, ben]) await waitUntilReachable(node)
    const [file, bytes] = [join(ana.folder, 'film.mp4'), Buffer.alloc(3 * MB, 'film')]
    await writeFile(file, bytes)
    const sent = ana.cli('send', file, '--to', 'ben')
    const waiting = async (): Promise<string> =>
      ((await ben.cli('offers')).objects[0] as OfferList).offers[0]?.id ?? ''
    await eventually(async () => (await waiting()) !== '', { within: 30_000 })
    const { objects } = await ben.cli('offers', 'accept', await waiting())
    assert.equal((await sent).objects.at(-1)?.type, 'done')
    assert.ok(bytes.equals(await readFile(String(objects[0]?.path))))
    assert.equal(await pathTo(ben, ana), 'relayed')
  })

  it('finds members by LAN discovery alone', async () => {
    await using net = await HomeNodes.create({ homes: ['plain'], servers: 0 })
    const first = await net.start({ home: 0 }, 'founder')
    await first.group.create('family')
    const links = [await first.group.invite('a'), await first.group.invite('b')]
    await first.stop()
    const [a, b, outsider] = [
      await net.start({ home: 0 }, 'a', undefined, { listen: ['/ip4/0.0.0.0/tcp/5001'] }),
      await net.start({ home: 0 }, 'b', undefined, { listen: ['/ip4/0.0.0.0/tcp/5002'] }),
      await net.start({ home: 0 }, 'outsider')
    ]
    await a.group.join(links[0]!.link)
    await b.group.join(links[1]!.link)
    await findsAndFetches(b, a, MB)
    assert.deepEqual(await outsider.peers(), [])
  })
})

describe('a group on the command line', () => {
  it('joins with an invitation link from stdin, and sends files by transfer code inside and outside the group', async () => {
    await using net = await Testnet.start({ nodes: 3, topology: () => [], isolation: 'process' })
    const [founder, member, outsider] = net.nodes as [ProcessNode, ProcessNode, ProcessNode]
    assert.equal((await founder.cli('group', 'create', 'family')).code, 0)
    const input = String((await founder.cli('group', 'invite', 'ana')).objects[0]?.link)
    const joined = execFileSync(process.execPath, [BIN, 'group', 'join', '-', '--data', member.data], {
      input,
      stdio: 'pipe'
    })
    assert.equal(String(joined), 'joined the group family\n')
    const outside = ['--outside', ...LOOPBACK, '--bootstrap', outsider.address]
    const cases: Array<[ProcessNode, string[], ProcessNode, string[]]> = [
      [founder, [], member, []],
      [founder, outside, outsider, []],
      [outsider, [], member, outside]
    ]
    for (const [index, [from, sendFlags, to, getFlags]] of cases.entries()) {
      const path = join(from.folder, `note${index}.txt`)
      await writeFile(path, `note ${index}`)
      await using sending = new ProgramRun(['send', path, '--json', '--data', from.data, ...sendFlags], {})
      const { code } = await sending.line<{ code: string }>(({ type }) => type === 'code', 30_000)
      const { objects, stderr } = await to.cli('get', code, ...getFlags)
      assert.equal(
        objects.at(-1)?.path,
        join(to.folder, 'downloads', `note${index}.txt`),
        stderr + JSON.stringify(objects)
      )
      await sending.line(({ type }) => type === 'done', 30_000)
    }
    const shared = join(member.folder, 'shared')
    await mkdir(shared)
    await member.share(shared)
    const refused = await member.cli(
      'get',
      '4821-apricot-fox-violin',
      ...outside,
      '-o',
      join(shared, 'new', 'file')
    )
    assert.match(JSON.stringify(refused.objects), /others would see/)

    await member.stop()
    await writeFile(join(member.data, 'group.json'), '{')
    const send = spawnSync(process.execPath, [BIN, 'send', shared, '--data', member.data, ...LOOPBACK])
    assert.match(String(send.stderr), /group file .* is damaged/)
    assert.equal((await member.cli('group', 'leave', '--force')).code, 0)
    assert.deepEqual(await (await net.restart(1)).shares(), [])
  })

  it('leaves the node fully in or fully out of the group after kill -9 during create or leave', async () => {
    await using net = await Testnet.start({ nodes: 1, isolation: 'process' })
    const path = join(net.node(0).folder, 'private.txt')
    await writeFile(path, 'private')
    const { peerId } = net.node(0)
    const outcomes: string[] = []
    for (const delayMs of [0, 10, 20, 30, 40, 55, 70, 90, 120, 160, 220, 300]) {
      let node = net.node(0)
      const wasInGroup = (await node.status()).group !== null
      if ((await node.shares()).length === 0) await node.share(path)
      const switching = (wasInGroup ? node.group.leave() : node.group.create('family')).catch(() => undefined)
      await wait(delayMs)
      await node.kill()
      await switching
      node = await net.restart(0)
      const isInGroup = (await node.status()).group !== null
      assert.equal(node.peerId, peerId)
      assert.equal((await readFile(join(node.folder, 'data', 'key'), 'latin1')).includes('group'), isInGroup)
      assert.equal((await node.shares()).length, wasInGroup && !isInGroup ? 0 : 1)
      outcomes.push(wasInGroup === isInGroup ? 'stayed' : isInGroup ? 'entered' : 'left')
    }
    console.log(`      ${outcomes.join(' ')}`)
  })
})
