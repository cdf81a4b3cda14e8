import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type ProcessNode, whyNoMapping } from '../../src/testnet/index.ts'
import { HomeNodes, ifRouters, skipWithoutRouters } from '../network/home-nodes.ts'

const mappingSkipReason = await whyNoMapping()
const ifMapping = mappingSkipReason === undefined ? '' : ` (skipped: ${mappingSkipReason})`
const WITHIN = { within: 30_000 }

/** Shares a file of 3 MB. */
async function shareFilm(node: ProcessNode, name: string): Promise<Buffer> {
  const bytes = randomBytes(3_000_000)
  const path = join(node.folder, name)
  await writeFile(path, bytes)
  await node.share(path)
  return bytes
}

/**
 * Searches for `name` until the first provider's `confirmed` flag equals `isConfirmed`, and returns the
 * file's cid.
 */
async function finds(requester: ProcessNode, name: string, isConfirmed = true): Promise<string> {
  const isFound = async () => {
    const [hit] = (await requester.search(name)).hits
    assert.equal(hit?.providers[0]?.confirmed, isConfirmed)
    return hit?.cid as string
  }
  return await eventually(isFound, { ...WITHIN, what: name })
}

async function isRelayed(node: ProcessNode): Promise<void> {
  const hasRelay = async () => assert.equal((await node.status()).reach.by, 'relay')
  await eventually(hasRelay, { ...WITHIN, what: 'a relay' })
}

async function fetches(requester: ProcessNode, name: string, bytes: Buffer): Promise<void> {
  const cid = await finds(requester, name)
  const { path } = await requester.get({ target: cid, timeoutMs: 30_000 })
  assert.ok((await readFile(path)).equals(bytes))
}

describe(`nodes behind NAT routers${ifRouters}`, () => {
  skipWithoutRouters()

  it("find and download each other's files through a public node", async () => {
    await using net = await HomeNodes.create({ homes: ['plain', 'random-ports'], servers: 1 })
    const server = await net.start({ server: 0 }, 'server')
    const [ana, ben] = await Promise.all([
      net.start({ home: 0 }, 'ana', server),
      net.start({ home: 1 }, 'ben', server)
    ])
    await Promise.all([isRelayed(ana), isRelayed(ben)])
    assert.equal((await server.status()).reach.test?.succeeded, true)
    const [anaBytes, benBytes] = await Promise.all([
      shareFilm(ana, 'garden.mov'),
      shareFilm(ben, 'harbour.mov')
    ])
    await fetches(ben, 'garden', anaBytes)
    await fetches(ana, 'harbour', benBytes)
    assert.equal((await ana.peers()).find(({ peerId }) => peerId === ben.peerId)?.path, 'relayed')

    for (const [from, to] of [
      [ana, ben],
      [ben, ana]
    ] as const) {
      const folder = join(from.folder, 'letters')
      await mkdir(folder)
      await writeFile(join(folder, 'first.txt'), `of ${from.peerId}`)
      const path = await net.send(from, folder, to)
      assert.equal(await readFile(join(path, 'first.txt'), 'utf8'), `of ${from.peerId}`)
    }
  })

  it('connect directly to a downloader that has a public address, even after their relay has restarted', async () => {
    await using net = await HomeNodes.create({ homes: ['random-ports'], servers: 2 })
    const server = await net.start({ server: 0 }, 'server')
    const ana = await net.start({ home: 0 }, 'ana', server)
    const anaBytes = await shareFilm(ana, 'garden.mov')
    await isRelayed(ana)
    await server.kill()
    const hasNone = async () => assert.equal((await ana.status()).reach.by, 'lan')
    await eventually(hasNone, { ...WITHIN, what: 'the loss' })
    await net.start({ server: 0 }, 'server')
    await isRelayed(ana)
    const eve = await net.start({ server: 1 }, 'eve', server)
    await fetches(eve, 'garden', anaBytes)
    assert.equal((await eve.peers()).find(({ peerId }) => peerId === ana.peerId)?.path, 'direct')
  })

  it(`have a public address where the router maps ports${ifMapping}`, async function () {
    if (ifMapping !== '') this.skip()
    await using net = await HomeNodes.create({ homes: ['mapping', 'plain'], servers: 1 })
    const server = await net.start({ server: 0 }, 'server')
    const ana = await net.start({ home: 0 }, 'ana', server)
    const isPublic = async () => assert.equal((await ana.status()).reachability, 'public')
    await eventually(isPublic, { ...WITHIN, what: 'a mapped port' })
    const address = (await ana.status()).addresses.find(text => text.startsWith('/ip4/11.2.0.1/'))
    const ben = await net.start({ home: 1 }, 'ben', undefined, { bootstrap: [address as string] })
    await fetches(ben, 'garden', await shareFilm(ana, 'garden.mov'))
    assert.equal((await ben.peers()).find(({ peerId }) => peerId === ana.peerId)?.path, 'direct')
  })

  it('are reachable at a forwarded port once it is set in `announce`', async () => {
    await using net = await HomeNodes.create({ homes: ['forwarding', 'plain'], servers: 0 })
    const forwardedAddress = '/ip4/11.2.0.1/tcp/4801'
    const ana = await net.start({ home: 0 }, 'ana', undefined, { announce: [forwardedAddress] })
    const address = (await ana.status()).addresses.find(text => text.startsWith(forwardedAddress))
    const ben = await net.start({ home: 1 }, 'ben', undefined, { bootstrap: [address as string] })
    await fetches(ben, 'garden', await shareFilm(ana, 'garden.mov'))
    assert.equal((await ana.status()).reach.test?.succeeded, true)
  })

  it('do not report their announced address as reachable when a peer connects to them at a different address', async () => {
    await using net = await HomeNodes.create({ homes: ['forwarding', 'plain'], servers: 0 })
    const ana = await net.start({ home: 0 }, 'ana', undefined, { announce: ['/ip4/11.2.0.9/tcp/4801'] })
    const bootstrap = [`/ip4/11.2.0.1/tcp/4801/p2p/${ana.peerId}`]
    const ben = await net.start({ home: 1 }, 'ben', undefined, { bootstrap })
    await shareFilm(ana, 'garden.mov')
    await finds(ben, 'garden')
    assert.notEqual((await ana.status()).reach.test?.succeeded, true)
  })

  it('keep retrying a download until the source has a relay reservation', async () => {
    await using net = await HomeNodes.create({ homes: ['plain', 'plain'], servers: 1 })
    const server = await net.start({ server: 0 }, 'server')
    const [ana, ben] = await Promise.all([
      net.start({ home: 0 }, 'ana', server),
      net.start({ home: 1 }, 'ben', server)
    ])
    const anaBytes = await shareFilm(ana, 'garden.mov')
    await isRelayed(ana)
    const target = await finds(ben, 'garden')
    await ana.kill()
    const waiting = Promise.withResolvers<string>()
    const onProgress = (event: object) => 'waiting' in event && waiting.resolve(String(event.waiting))
    const getting = ben.get({ target, timeoutMs: 120_000 }, { onProgress })
    assert.match(
      await Promise.race([waiting.promise, getting.then(String)]),
      /cannot be reached through your relay/
    )
    await eventually(
      () => assert.rejects(ben.get({ target, timeoutMs: 3_000 }), { reason: 'not-at-relay' }),
      WITHIN
    )
    await net.start({ home: 0 }, 'ana', server)
    assert.ok((await readFile((await getting).path)).equals(anaBytes))
  })

  for (const [relay, message] of [
    [0, /ana has garden.mov, but that node and yours are both behind routers/],
    [2_000_000, /ana has garden.mov, but the relay between you has used up its daily quota/]
  ] as const) {
    it(`report why a download fails when the relay quota is ${relay} bytes, and can still search`, async () => {
      await using net = await HomeNodes.create({ homes: ['plain', 'random-ports'], servers: 1 })
      const server = await net.start({ server: 0 }, 'server', undefined, { relay })
      const ana = await net.start({ home: 0 }, 'ana', server)
      if (relay > 0) await isRelayed(ana)
      await shareFilm(ana, 'garden.mov')
      const ben = await net.start({ home: 1 }, 'ben', server)
      const { link } = await ben.link(await finds(ben, 'garden', relay > 1_000_000))
      await assert.rejects(ben.get({ target: link, timeoutMs: relay > 0 ? 60_000 : 3_000 }), {
        reason: relay > 0 ? 'relay-quota-used' : 'behind-routers',
        message
      })
      const { reach, warnings } = await server.status()
      if (relay > 0) assert.match(warnings.join(), /daily quota.*--relay SIZE/)
      else assert.match(reach.detail, /relaying is off/)
      await shareFilm(ana, 'harbour.mov')
      await finds(ben, 'harbour', relay > 0)
    })
  }
})
