import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { multiaddr } from '@multiformats/multiaddr'
import { Protocols } from '../../src/adapters/libp2p/protocols.ts'
import { eventually } from '../../src/testnet/index.ts'
import { HostileHost } from '../support/hostile-host.ts'
import { FAST, HOLDER, type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'
import { failsWith } from './transfer-outcomes.ts'

const SLOW = { rates: { upload: 20_000 } }

describe("a node's access control", () => {
  let net: LocalNodes

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
  })

  afterEach(async () => await net[Symbol.asyncDispose]())

  async function share(node: LocalNode, name: string, content?: Uint8Array) {
    const path = name.endsWith('/') ? net.path(name) : await net.write(name, content)
    assert.equal((await node.cli('share', path, '--wait')).code, 0)
    return await node.link(path)
  }

  async function found(node: LocalNode, text: string) {
    const searches = await Promise.all([node.search(text), node.search({ text, strategy: 'flood' })])
    return [...new Set(searches.flatMap(({ hits }) => hits.map(({ name }) => name)))].sort()
  }

  it("disconnects a blocked peer and hides that peer's catalog entries even when others forward them, also after a restart", async () => {
    const [hub, eve] = [await net.join('hub'), await net.join('eve')]
    let ana = await net.join('ana')
    await share(eve, 'spam one.txt')
    await eventually(async () => (await ana.status()).catalogue.entries === 1, WITHIN)
    for (const _ of [1, 2]) assert.match((await ana.cli('block', 'eve')).out, /blocked peer 12D3\w+ \(eve\)/)
    assert.deepEqual(
      (await ana.peers()).map(({ peerId }) => peerId),
      [hub.peerId]
    )
    assert.deepEqual(await found(ana, 'spam'), [])
    await ana.kill()
    ana = await net.join('ana', {}, [hub])
    await ana.addWant('spam')
    await assert.rejects(eve.connect(ana.address))
    for (const address of [eve.address, eve.address.replace(/\/p2p\/.*/, '')])
      await assert.rejects(ana.connect(address), /it is blocked/)
    await share(eve, 'spam two.txt')
    await eventually(async () => (await hub.status()).catalogue.entries === 2, WITHIN)
    assert.deepEqual(await found(ana, 'spam'), [])
    assert.equal((await ana.wants())[0]?.count, 0)
    assert.equal(JSON.parse((await ana.cli('blocks', '--json')).out).blocks.length, 1)
    assert.equal((await ana.cli('unblock', 'eve')).code, 0)
    assert.deepEqual(await found(ana, 'spam'), ['spam one.txt', 'spam two.txt'])
    await eve.connect(ana.address)
  })

  it('serves no protocol to a blocked subnet, and does not dial it', async () => {
    const ana = await net.join('ana', { ...HOLDER, dht: true })
    await using before = await HostileHost.start()
    const { remotePeer } = await before.connect(ana.address)
    const protocols = await eventually(async () => {
      const known = await before.host.peerStore.get(remotePeer)
      assert.ok(known.protocols.length > 10)
      return known.protocols
    }, WITHIN)
    assert.match((await ana.cli('block', '127.1.2.3/8')).out, /127.0.0.0\/8/)
    await eventually(() => !before.isConnected(), WITHIN)
    await using newcomer = await HostileHost.start()
    for (const protocol of protocols)
      await assert.rejects(newcomer.host.dialProtocol(multiaddr(ana.address), protocol), protocol)
    await assert.rejects(ana.connect(newcomer.address), /it is blocked/)
    assert.equal((await ana.cli('unblock', '127.0.0.0/8')).code, 0)
    await before.connect(ana.address)
  })

  it('resets and logs a stream on a connection whose peer is no longer admitted', async () => {
    await using server = await HostileHost.start()
    await using client = await HostileHost.start()
    const failures: string[] = []
    const protocols = new Protocols({
      onStrike: () => {},
      host: server.host,
      admits: () => false,
      onFailure: ({ protocol }) => failures.push(protocol)
    })
    await protocols.handle({ id: '/test', maxStreams: 1, maxFrameBytes: 9 }, frames => frames.close())
    await client.connect(server.address)
    assert.equal(
      await client.open('/test').then(
        ({ ended }) => ended,
        () => 'reset'
      ),
      'reset'
    )
    assert.deepEqual(failures, ['/test'])
  })

  it('neither shows, fetches, serves nor stores a blocked cid', async () => {
    const [ana, ben] = [await net.join('ana', HOLDER), await net.join('ben')]
    await net.write('album/good.txt')
    const bad = await net.write('album/bad.txt')
    const album = await share(ben, 'album/')
    const own = await share(ana, 'mistake.txt')
    for (const { link } of [await ben.link(bad), own]) assert.equal((await ana.cli('block', link)).code, 0)
    assert.deepEqual(await found(ana, 'txt'), ['good.txt'])
    assert.doesNotMatch((await ana.cli('browse', 'ben')).out, /bad.txt/)
    await assert.rejects(ana.get({ target: (await ben.link(bad)).link }), /bad.txt is blocked/)
    await assert.rejects(ana.get({ target: album.link }), /1 of 2 files.*bad.txt is blocked/)
    assert.equal((await ben.put({ path: bad, replicas: 1 })).state, 'short')
    await failsWith(() => ben.get({ target: own.link, timeoutMs: 100 }), /not shared with you/)
    await eventually(async () => (await found(ben, 'mistake')).length === 0, WITHIN)
    assert.equal((await ana.cli('unblock', own.link)).code, 0)
    assert.deepEqual(await found(ben, 'mistake'), ['mistake.txt'])
    await ben.get({ target: own.link })
  })

  it("refuses to store replicas of a blocked peer's files, even when an unblocked peer hands them over", async () => {
    const ben = await net.join('ben', { ...HOLDER, ...FAST })
    const eve = await net.join('eve')
    await eve.backUp(await net.write('spam.txt'))
    await eve.kill()
    const ana = await net.join('ana', HOLDER)
    await ana.api.access.block(eve.peerId)
    assert.deepEqual((await ben.handOver({})).missing, ['spam.txt'])
    assert.deepEqual(ana.held(), [])
  })

  for (const action of ['unshare', 'block the peer', 'block the cid'])
    it(`ends a running upload in the middle of a block: ${action}`, async () => {
      const [ana, ben] = [await net.join('ana', SLOW), await net.join('ben')]
      const { link } = await share(ana, 'film.bin', randomBytes(3_000_000))
      const getting = assert.rejects(ben.get({ target: link, timeoutMs: 1_000 }))
      await eventually(async () => (await ben.downloads())[0]?.sources[0]?.state === 'active', WITHIN)
      await (action === 'unshare'
        ? ana.cli(action, net.path('film.bin'))
        : ana.cli('block', action.endsWith('peer') ? 'ben' : link))
      await getting
      assert.equal((await ben.downloads())[0]?.bytesDone, 0)
    })

  it('ends a running download of a blocked cid', async () => {
    const [ana, ben] = [await net.join('ana', SLOW), await net.join('ben')]
    const { link } = await share(ana, 'film.bin', randomBytes(3_000_000))
    const getting = assert.rejects(ben.get({ target: link }), /is blocked/)
    await eventually(async () => (await ben.downloads())[0]?.sources[0]?.state === 'active', WITHIN)
    await ben.cli('block', link)
    await getting
  })

  it('makes `share --to lan` exit with 2 and list who would lose access when the file is already public and --yes is missing', async () => {
    const ana = await net.join('ana')
    await share(ana, 'tax.txt')
    const { code, err } = await ana.cli('share', net.path('tax.txt'), '--to', 'lan')
    assert.equal(code, 2)
    assert.match(err, /losing access: everyone else. Nothing was changed/)
  })

  it('refuses invalid targets, and does not start with a damaged block list', async () => {
    const ana = await net.join('ana')
    for (const target of ['nobody', '10.0.0.0/33', ' ', ana.peerId])
      assert.equal((await ana.cli('block', target)).code, 2, target)
    assert.match((await ana.cli('unblock', '10.0.0.1')).err, /10.0.0.1\S* is not blocked/)
    await ana.kill()
    await net.write('ana/data/blocks.json', '[{"ki')
    for (const _ of [1, 2]) await assert.rejects(net.join('ana'), /blocks.json is damaged/)
  })
})
