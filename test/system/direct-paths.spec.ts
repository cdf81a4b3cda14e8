/**
 * Two home networks whose routers block inbound connections, and a public node that both know.
 */
import assert from 'node:assert/strict'
import {
  findsAndFetches,
  HomeNodes,
  ifRouters,
  skipWithoutRouters,
  waitUntilReachable
} from '../network/home-nodes.ts'

/** The relay's total traffic limit, which is less than one file. */
const RELAY_BYTES = 2_000_000
const FILE_BYTES = 3_000_000

describe(`two nodes behind separate NAT routers${ifRouters}`, function () {
  this.timeout(180_000)
  skipWithoutRouters()

  it('transfer files directly, even after a public address changes and after the relay that introduced them stops @long', async () => {
    await using net = await HomeNodes.create({ homes: ['plain', 'plain'], servers: 1 })
    const server = await net.start({ server: 0 }, 'server', undefined, { relay: RELAY_BYTES })
    const [ana, ben] = await Promise.all([
      net.start({ home: 0 }, 'ana', server),
      net.start({ home: 1 }, 'ben', server)
    ])
    await Promise.all([ana, ben].map(waitUntilReachable))
    await findsAndFetches(ben, ana, FILE_BYTES)
    const punched = (await ben.peers()).find(({ peerId }) => peerId === ana.peerId)
    assert.equal(punched?.path, 'direct')
    assert.match(punched.address, /^\/ip4\/11\.2\.0\.1\/tcp\/\d+\/punched\/p2p\//)
    await net.internet.renumber(0)
    await findsAndFetches(ana, ben, FILE_BYTES)
    assert.match((await ana.peers()).find(({ peerId }) => peerId === ben.peerId)?.address ?? '', /punched/)
    await server.kill()
    await findsAndFetches(ben, ana, FILE_BYTES)
    assert.deepEqual(await ana.run.end('SIGTERM'), { code: 0, signal: null })
  })
})
