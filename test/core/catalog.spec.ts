import assert from 'node:assert/strict'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { ANNOUNCE_TOPIC } from '../../src/adapters/libp2p/announce/announce-topic.ts'
import { CATALOG_PROTOCOL } from '../../src/adapters/libp2p/announce/catalog-exchange.ts'
import { EnvelopeSigner } from '../../src/adapters/libp2p/announce/envelope.ts'
import { FrameStream } from '../../src/adapters/libp2p/streams.ts'
import { eventually } from '../../src/testnet/eventually.ts'
import { encodeAnnouncement } from '../../src/wire/announcement.ts'
import { encodeHead, type Head } from '../../src/wire/head.ts'
import { pagesRoot } from '../../src/wire/page.ts'
import { areMutuallySubscribed, connect, startBareHost, startCatalogNode } from '../network/catalog-hosts.ts'
import { entries, entry } from '../unit/catalog/fixtures.ts'

describe('catalog synchronisation between real nodes', () => {
  it('propagates a shared file and its removal, and drops all entries of a provider that leaves', async () => {
    await using ana = await startCatalogNode('ana')
    await using bob = await startCatalogNode('bob')
    await connect(ana, bob)
    await eventually(() => areMutuallySubscribed(ana, bob))

    ana.pages.change([entry('docs/red apple.txt'), entry('docs/pear.txt')], [])
    await eventually(() => assert.deepEqual(bob.find('apple'), [`${ana.id}/docs/red apple.txt`]))
    ana.pages.change([], [entry('docs/red apple.txt')])
    await eventually(() => assert.deepEqual(bob.find('apple'), []))
    assert.deepEqual(bob.find('pear'), [`${ana.id}/docs/pear.txt`])
    await ana.sync.leave()
    await eventually(() => assert.deepEqual(bob.find('pear'), []))
    assert.equal(bob.sync.stats()['delta-applied'], 2)
  })

  it('sends a late joiner all entries, including those of a provider two hops away', async () => {
    await using ana = await startCatalogNode('ana')
    await using bob = await startCatalogNode('bob')
    await using cleo = await startCatalogNode('cleo')
    await connect(ana, bob)
    ana.pages.change(entries(2_000, 'ana/file'), [])
    bob.pages.change(entries(300, 'bob/file'), [])
    await eventually(() => assert.equal(bob.store.count(), 2_000))

    await connect(cleo, bob)
    await eventually(() => assert.equal(cleo.store.count(), 2_300))
    assert.equal(cleo.sync.status().complete, true)
    assert.equal(cleo.sync.nickname(ana.id), 'ana')
    assert.equal(cleo.find('999').length, 1)

    const removed = entry('ana/file 999.txt')
    ana.pages.change([], [removed])
    await eventually(() => assert.deepEqual(cleo.find('999'), []))
    await eventually(() =>
      assert.deepEqual(bob.store.pagesOf(ana.id).sort(), cleo.store.pagesOf(ana.id).sort())
    )
  })

  it('tells a late joiner about a provider whose catalog is too large to cache, without transferring its entries', async () => {
    await using ana = await startCatalogNode('ana')
    await using bob = await startCatalogNode('bob', { maxProviderEntries: 10 })
    await using cleo = await startCatalogNode('cleo')
    await connect(ana, bob)
    ana.pages.change(entries(11, 'ana/file'), [])
    await eventually(() => assert.equal(bob.sync.fileCountOf(ana.id), 11))

    await connect(cleo, bob)
    await eventually(() => assert.equal(cleo.sync.census().isJoining, false))
    assert.deepEqual(
      cleo.sync
        .census()
        .providers.map(({ peer, files, hops, via, cacheStamp }) => [peer, files, hops, via, cacheStamp]),
      [[ana.id, 11, 2, bob.id, undefined]]
    )
    for (const node of [bob, cleo])
      assert.deepEqual(node.sync.status(), { providers: 0, entries: 0, complete: false, partial: 1 })

    await connect(cleo, ana)
    await eventually(() => assert.equal(cleo.store.count(ana.id), 11))
  })

  it('lets a node browse all entries of a peer, page by page', async () => {
    await using ana = await startCatalogNode('ana')
    await using bob = await startCatalogNode('bob')
    const all = entries(600, 'ana/file')
    ana.pages.change(all, [])
    await connect(bob, ana)
    const signal = AbortSignal.timeout(30_000)
    await eventually(() => bob.sync.fileCountOf(ana.id) === 600)
    const seen: string[] = []
    for await (const { path } of bob.sync.browse(ana.id, { signal })) seen.push(path)
    assert.deepEqual(seen.sort(), all.map(({ path }) => path).sort())
  })

  it('throws when a node browses a peer that is not connected', async () => {
    await using bob = await startCatalogNode('bob')
    const peer = peerIdFromPrivateKey(await generateKeyPair('Ed25519')).toString()
    const browsing = bob.sync.browse(peer, { signal: AbortSignal.timeout(30_000) })[Symbol.asyncIterator]()
    await assert.rejects(browsing.next(), { name: 'NodeError', message: `${peer} cannot be reached` })
  })

  it("rejects a hostile host's invalid announcements, and still accepts announcements from other peers", async () => {
    await using bob = await startCatalogNode('bob')
    await using ana = await startCatalogNode('ana')
    const key = await generateKeyPair('Ed25519')
    const evil = await startBareHost(key)
    await evil.dial(bob.host.getMultiaddrs())
    evil.services.pubsub.subscribe(ANNOUNCE_TOPIC)
    await eventually(() => evil.services.pubsub.getSubscribers(ANNOUNCE_TOPIC).length === 1)

    const own: Head = {
      provider: evil.peerId.toString(),
      nickname: 'evil',
      seq: Date.now(),
      ttlS: 600,
      files: 0,
      bytes: 0,
      pledgeFree: 0,
      pageCount: 0,
      pagesRoot: pagesRoot([])
    }
    const announce = async (head: Head): Promise<void> => {
      const envelope = await new EnvelopeSigner(key).sign(encodeHead(head))
      await evil.services.pubsub.publish(
        ANNOUNCE_TOPIC,
        encodeAnnouncement({ head: envelope, baseSeq: 0, added: [], removed: [] })
      )
    }
    await evil.services.pubsub.publish(ANNOUNCE_TOPIC, new Uint8Array([1, 2, 3]))
    await evil.services.pubsub.publish(ANNOUNCE_TOPIC, new Uint8Array(64 * 1024 + 1))
    await announce({ ...own, provider: ana.id })
    await announce({ ...own, seq: Date.now() + 3_600_000 })
    await announce(own)
    await eventually(() => bob.sync.nickname(own.provider) === 'evil')
    await announce({ ...own, seq: own.seq - 1 })
    await eventually(() => {
      const stats = bob.sync.stats()
      assert.equal(stats['announcement-malformed'], 1)
      assert.equal(stats['announcement-not-the-provider'], 1)
      assert.equal(stats['head-future-seq'], 1)
      assert.equal(stats['head-old-seq'], 1)
    })

    await connect(ana, bob)
    ana.pages.change([entry('apple')], [])
    await eventually(() => assert.equal(bob.find('apple').length, 1))
    await evil.stop()
  })

  it('records a protocol violation by a host that sends garbage or an oversized frame', async () => {
    await using bob = await startCatalogNode('bob')
    const evil = await startBareHost(await generateKeyPair('Ed25519'))
    const frames: Uint8Array[] = [new Uint8Array([9, 9, 9]), new Uint8Array(256 * 1024 + 1)]
    for (const [i, bytes] of frames.entries()) {
      const stream = await evil.dialProtocol(bob.host.getMultiaddrs(), CATALOG_PROTOCOL)
      const sending = new FrameStream(stream, { maxFrameBytes: 1_024 })
      await assert.rejects(async () => {
        await sending.write(bytes)
        await sending.read()
      })
      await eventually(() => assert.equal(bob.strikes.length, i + 1))
    }
    await evil.stop()
  })
})
