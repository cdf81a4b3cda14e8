/**
 * Tests TCP hole punching between two homes that share a relay, with different routers and after failures.
 * The homes run without WebRTC.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { DaemonOptions } from '../../src/daemon.ts'
import { eventually, type ProcessNode, type RouterKind, whyNoDelay } from '../../src/testnet/index.ts'
import {
  findsAndFetches,
  HomeNodes,
  ifRouters,
  skipWithoutRouters,
  waitUntilReachable
} from '../network/home-nodes.ts'
import { sha256Of, writeNoise } from '../support/noise-file.ts'

const delaySkipReason = await whyNoDelay()
const WITHIN = { within: 120_000 }
const PUNCHED = /^\/ip4\/11\.2\.\d\.\d\/tcp\/\d+\/punched\/p2p\/\w+$/
/** A relay whose total quota is too small for one file. */
const SMALL_RELAY = { relay: 2_000_000 }
const FILE_BYTES = 3_000_000

type Trio = Record<'server' | 'ana' | 'ben', ProcessNode>

function homes(...kinds: RouterKind[]): Promise<HomeNodes> {
  return HomeNodes.create({ homes: kinds, servers: 1 })
}

async function start(net: HomeNodes, relay: Partial<DaemonOptions> = {}): Promise<Trio> {
  const server = await net.start({ server: 0 }, 'server', undefined, relay)
  const [ana, ben] = await Promise.all([
    net.start({ home: 0, hasWebRtc: false }, 'ana', server),
    net.start({ home: 1, hasWebRtc: false }, 'ben', server)
  ])
  await Promise.all([ana, ben].map(waitUntilReachable))
  return { server, ana, ben }
}

async function addressOf(peer: ProcessNode, at: ProcessNode): Promise<string> {
  return (await at.peers()).find(({ peerId }) => peerId === peer.peerId)?.address ?? ''
}

async function connects(at: ProcessNode, peer: ProcessNode, form: RegExp): Promise<string> {
  return await eventually(async () => {
    const address = await addressOf(peer, at)
    assert.match(address, form)
    return address
  }, WITHIN)
}

async function shared(node: ProcessNode, bytes: number): Promise<{ target: string; sum: string }> {
  const film = join(node.folder, 'film.mov')
  const sum = await writeNoise(film, bytes, node.pid)
  await node.share(film)
  return { target: (await eventually(() => node.link(film), WITHIN)).link, sum }
}

describe(`TCP hole punching${ifRouters}`, () => {
  skipWithoutRouters()

  it('works without WebRTC when both sides dial simultaneously, and after one side is killed and restarted', async () => {
    await using net = await homes('plain', 'plain')
    const { server, ana, ben } = await start(net, SMALL_RELAY)
    const [ofAna, ofBen] = [await shared(ana, FILE_BYTES), await shared(ben, FILE_BYTES)]
    const got = await Promise.all([ben.get({ target: ofAna.target }), ana.get({ target: ofBen.target })])
    assert.deepEqual(await Promise.all(got.map(({ path }) => sha256Of(path))), [ofAna.sum, ofBen.sum])
    assert.match(await addressOf(ana, ben), PUNCHED)
    assert.match(await addressOf(ben, ana), PUNCHED)
    for (const node of [ana, ben]) assert.deepEqual((await node.status()).warnings, [])
    // Take the link down first, so that no packet notifies the peer of the kill.
    await net.internet.line(0, 'down')
    await ana.kill()
    await net.internet.renumber(0)
    await net.internet.line(0, 'up')
    const again = await net.start({ home: 0, hasWebRtc: false }, 'ana', server)
    await waitUntilReachable(again)
    await findsAndFetches(ben, again, FILE_BYTES)
    assert.match(await addressOf(again, ben), /11\.2\.0\.2.*punched/)
  })

  it('works in a group', async () => {
    await using net = await homes('plain', 'plain')
    const server = await net.start({ server: 0 }, 'server', undefined, SMALL_RELAY)
    await server.group.create('family')
    const member = async (name: string, home: number): Promise<ProcessNode> => {
      const node = await net.start({ home, hasWebRtc: false }, name)
      await node.group.join((await server.group.invite(name)).link)
      await waitUntilReachable(node)
      return node
    }
    const [ana, ben] = await Promise.all([member('ana', 0), member('ben', 1)])
    await findsAndFetches(ben, ana, FILE_BYTES)
    assert.match(await addressOf(ana, ben), PUNCHED)
  })

  it('works through routers that refuse unsolicited packets', async function () {
    if (delaySkipReason !== undefined) this.skip()
    await using net = await homes('answering', 'answering')
    await net.internet.delay(1, 40)
    const { ana, ben } = await start(net, SMALL_RELAY)
    await findsAndFetches(ben, ana, FILE_BYTES)
    assert.match(await addressOf(ana, ben), PUNCHED)
  })

  it("reports that a router's random ports force relaying, and switches to a direct connection when that router is replaced during a download", async () => {
    await using net = await homes('plain', 'random-ports')
    await net.internet.limit(0, 2_000)
    const { ana, ben } = await start(net)
    const { target, sum } = await shared(ana, 14_000_000)
    const getting = ben.get({ target })
    await eventually(async () => {
      assert.match(
        (await ben.status()).reach.detail,
        /ana is relayed because your router picks a random port/
      )
      assert.match((await ana.status()).reach.detail, /is relayed because its router picks a random port/)
    }, WITHIN)
    assert.match(JSON.stringify((await ben.cli('doctor')).objects), /picks a random port/)
    assert.match(await addressOf(ana, ben), /p2p-circuit/)
    await net.internet.changeRouter(1, 'plain')
    assert.equal(await sha256Of((await getting).path), sum)
    assert.match(await addressOf(ana, ben), PUNCHED)
    assert.doesNotMatch((await ben.status()).reach.detail, /random port/)
  })

  it('replaces a connection that stalls during a download', async () => {
    await using net = await homes('plain', 'plain')
    await net.internet.limit(0, 2_000)
    const { ana, ben } = await start(net)
    const { target, sum } = await shared(ana, 12_000_000)
    const getting = ben.get({ target })
    const first = await connects(ben, ana, PUNCHED)
    await eventually(async () => ((await ben.downloads())[0]?.bytesDone ?? 0) > 0, WITHIN)
    await net.internet.dropTcpWithHomes(0, Number(first.split('/')[4]))
    // Replacing a connection leaves no gap. Merely detecting it as dead would leave the peer disconnected for
    // a while.
    const hasChanged = async (): Promise<boolean> => (await addressOf(ana, ben)) !== first
    await eventually(hasChanged, WITHIN)
    assert.notEqual(await addressOf(ana, ben), '')
    assert.equal(await sha256Of((await getting).path), sum)
    assert.notEqual(await connects(ben, ana, PUNCHED), first)
  })

  it('delivers a download and a `send` transfer over a 128 kbit/s link', async function () {
    if (delaySkipReason !== undefined) this.skip()
    await using net = await homes('plain', 'plain')
    await net.internet.delay(1, 300)
    for (const home of [0, 1]) await net.internet.limit(home, 128)
    const { ana, ben } = await start(net)
    const letter = join(ana.folder, 'letter.bin')
    const sum = await writeNoise(letter, 150_000)
    // The direct path opens while the send is in progress over the relay.
    assert.equal(await sha256Of(await net.send(ana, letter, ben)), sum)
    assert.match(await addressOf(ana, ben), PUNCHED)
    await findsAndFetches(ben, ana, 100_000)
    assert.match(await addressOf(ana, ben), PUNCHED)
  })
})
