import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readFile, rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { loadHyperDht } from '../../src/adapters/libp2p/rendezvous/hyperdht.ts'
import type { RunningNode } from '../../src/daemon.ts'
import type { GetRequest, SendRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { ifDht, useDht } from './internet-nodes.ts'
import { LocalNodes } from './local-nodes.ts'
import { send as sendPaths } from './send-nodes.ts'

const signal = new AbortController().signal

function send(node: RunningNode, request: SendRequest) {
  return sendPaths(node, request.paths, false, request)
}

async function download({ node }: RunningNode, target: string, more: Partial<GetRequest> = {}) {
  return (await Array.fromAsync(node.get({ target, ...more }, { signal }))).at(-1)!
}

describe(`a transfer code for sending over the Internet${ifDht}`, () => {
  const dht = useDht()

  it('delivers a folder between two groups, under identities that neither node uses otherwise', async () => {
    await using net = await LocalNodes.inMemory()
    const [ana, ben] = [await dht.start(net, 'ana'), await dht.start(net, 'ben')]
    await ana.node.group.create('family')
    await ben.node.group.create('team')
    const shared = dirname(await net.write('shared/public.txt', 'public'))
    await ben.node.share(shared)
    const content = randomBytes(3_000_000)
    const folder = dirname(await net.write('photos/lake.jpg', content))
    const sent = await send(ana, { paths: [folder], internet: true })
    assert.match(sent.code, /^\d{4}(-[a-z]+){4}$/)
    assert.deepEqual(sent.first.rendezvous, [dht.address])

    const done = await download(ben, `here it is: ${sent.first.command}, thanks`)
    assert.deepEqual(await readFile(join(done.path, 'lake.jpg')), content)
    const [receiver] = (await sent.ended).receivers
    assert.deepEqual([receiver?.hasAll, receiver?.nickname], [true, null])
    assert.notEqual(receiver?.peerId, ben.peerId)
    assert.notEqual(done.sources[0]?.peerId, ana.peerId)
    assert.deepEqual([ana.node.peers(), ben.node.peers()], [[], []])

    await rename(join(done.path, 'lake.jpg'), join(shared, 'lake.jpg'))
    await ben.node.scan(undefined, { signal })
    await eventually(async () => assert.match(JSON.stringify(ben.node.shares()), /received-privately/))
    assert.ok(ben.node.entries().every(({ name }) => name !== 'lake.jpg'))
  })

  it('resumes its download after the receiver restarts, using the DHT that the `get` request specified', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await dht.start(net, 'ana')
    const slow = await dht.start(net, 'ben', { rendezvous: [], rates: { download: 500_000 } })
    const content = randomBytes(6_000_000)
    const sent = await send(ana, { paths: [await net.write('film.mov', content)], internet: true })
    for await (const event of slow.node.get({ target: sent.code, rendezvous: [dht.address] }, { signal }))
      if (event.bytesDone > 0) break
    await slow.stop()
    const ben = await dht.start(net, 'ben', { rendezvous: [] })
    assert.equal((await sent.ended).receivers.length, 1)
    assert.deepEqual(await readFile(ben.node.downloads()[0]!.path), content)
  })

  it('distinguishes a wrong secret from an unknown code', async () => {
    await using net = await LocalNodes.inMemory()
    const [ana, ben] = [await dht.start(net, 'ana'), await dht.start(net, 'ben')]
    const sent = await send(ana, { paths: [await net.write('a.txt', 'a')], internet: true })
    const wrong = sent.code.replace(/[a-z]+$/, last => (last === 'fox' ? 'violin' : 'fox'))
    await Promise.all([
      assert.rejects(download(ben, wrong), { reason: 'wrong-code' }),
      assert.rejects(download(ben, '0000-fox-fox-fox-fox', { timeoutMs: 500 }), { reason: 'unknown-code' })
    ])
    assert.equal(await readFile((await download(ben, sent.code)).path, 'utf8'), 'a')
  })

  it('fails with the cause when the DHT cannot be used, and never falls back to the public DHT', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await dht.start(net, 'ana', { rendezvous: [] })
    const request = { paths: [await net.write('a.txt', 'a')], internet: true }
    await using silent = createSocket('udp4').bind(0, '127.0.0.1')
    await once(silent, 'listening')
    await Promise.all([
      assert.rejects(send(ana, request), /P2PNODE_NO_PUBLIC_DHT/),
      assert.rejects(send(ana, { ...request, web: true }), { field: 'web' }),
      assert.rejects(send(ana, { ...request, rendezvous: [`127.0.0.1:${silent.address().port}`] }), {
        reason: 'udp-blocked'
      }),
      assert.rejects(download(ana, '0000-fox-fox-fox-fox', { rendezvous: ['127.0.0.1:9'] }), {
        reason: 'rendezvous-unreachable',
        message: /127.0.0.1:9 cannot be reached: no DHT node is running there/
      })
    ])
    assert.throws(() => loadHyperDht(join(net.folder, 'program.js')), { reason: 'rendezvous-not-installed' })
  })

  it('is not needed to send from a group to a non-member on the local network, and `send` marks an ordinary code as local-only', async () => {
    await using net = await LocalNodes.inMemory()
    const ben = await net.start('ben', [], { dial: true })
    const ana = await net.start('ana', [], { bootstrap: ben.node.status().addresses, dial: true })
    await ana.node.group.create('family')
    const paths = [await net.write('a.txt', 'a')]
    const sent = await send(ana, { paths, outside: true })
    assert.notEqual((await download(ben, sent.code)).sources[0]?.peerId, ana.peerId)
    await sent.ended
    assert.equal((await send(ben, { paths })).first.isLocalOnly, true)
  })
})
