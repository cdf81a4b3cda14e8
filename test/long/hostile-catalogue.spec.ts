/**
 * Tests the catalog exchange under attack, with forged or invalid heads, pages and announcements.
 */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { RecordEnvelope } from '@libp2p/peer-record'
import { eventually } from '../../src/testnet/index.ts'
import { decodeCatalogMessage } from '../../src/wire/catalog-message.ts'
import * as pb from '../../src/wire/generated/catalog.js'
import { decodeHead } from '../../src/wire/head.ts'
import { BAD_PAGES, BAD_REQUESTS, multihash, PAGE, REFUSED } from '../network/hostile-catalogue-cases.ts'
import { CATALOG, type Counts, Siege } from '../network/siege.ts'
import { type Bytes, HostileProvider, pageOf, rawEntry, utf8 } from '../support/hostile-catalogue.ts'

describe('the catalog, when hostile providers send entries and heads (signed catalog summaries),', () => {
  let siege: Siege
  before(async () => {
    siege = await Siege.start()
  })
  after(async () => await siege[Symbol.asyncDispose]())
  afterEach(async () => {
    await eventually(assertOnlyRealEntries)
    await siege.endAttack()
  })

  async function provider(): Promise<HostileProvider> {
    return await HostileProvider.on(await siege.attacker())
  }

  /** Asserts that both real nodes' catalogs contain only the two real entries. */
  async function assertOnlyRealEntries(): Promise<void> {
    assert.equal((await siege.node.status()).catalogue.entries, 2)
    assert.equal((await siege.honest.status()).catalogue.entries, 2)
  }

  for (const { name, counts, say } of REFUSED) {
    it(`rejects an announcement with ${name}, and does not forward it`, async () => {
      const hostile = await provider()
      const heads = (await siege.counts('catalogue')).heads
      await siege.expectCounts('catalogue', counts, () => say(hostile, siege))
      assert.equal((await siege.counts('catalogue')).heads, heads)
      await assertOnlyRealEntries()
      // The announcement was not forwarded: the honest neighbour can be reached only through the node.
      const counterNames = Object.keys(await siege.counts('catalogue', siege.honest))
      assert.deepEqual(
        counterNames.filter(key => key.startsWith('announcement-')),
        []
      )
    })
  }

  for (const { name, counts, strikes = 0, pages = [PAGE], spoiled, ...answers } of BAD_PAGES) {
    it(`accepts no entries from a provider with ${name}`, async () => {
      const hostile = await provider()
      const { envelope } = await hostile.signStatement(pages, spoiled)
      Object.assign(hostile, answers)
      const linkCountsBefore = await siege.counts('links')
      await siege.expectCounts('catalogue', counts, () => hostile.push([envelope]))
      assert.equal(
        ((await siege.counts('links'))['strike-malformed'] ?? 0) -
          (linkCountsBefore['strike-malformed'] ?? 0),
        strikes
      )
      await assertOnlyRealEntries()
      await hostile.withdraw()
    })
  }

  for (const { name, bytes, strikes, end } of BAD_REQUESTS) {
    it(`${strikes > 0 ? 'resets a stream and records a protocol violation for' : 'answers "unknown" to'} ${name}`, async () => {
      const host = await siege.attacker()
      const stream = await host.open(CATALOG)
      await siege.expectCounts('links', { 'strike-malformed': strikes }, async () => {
        stream.send(bytes())
        await stream.close()
        assert.equal(await stream.ended, end)
      })
      if (end === 'closed')
        assert.deepEqual(decodeCatalogMessage((await stream.frame())!), { type: 'unknown' })
    })
  }

  it('does not bring back withdrawn entries when a provider resends a catalog head with an old sequence number', async () => {
    const hostile = await provider()
    const old = await hostile.signStatement([PAGE])
    await hostile.announce(old)
    await eventually(async () => (await siege.node.status()).catalogue.entries === 4)
    await hostile.withdraw()
    assert.equal((await siege.node.status()).catalogue.entries, 2)
    const again = {
      ...old,
      envelope: await sealed(hostile, pb.Head.encode({ ...old.head, nickname: utf8('again') }))
    }
    await siege.expectCounts('catalogue', { 'head-old-seq': 2 }, async () => {
      await hostile.announce(again)
      await hostile.push([again.envelope])
    })
    await assertOnlyRealEntries()
  })

  it('keeps the first of two catalog heads with the same sequence number', async () => {
    const hostile = await provider()
    const first = await hostile.signStatement([PAGE])
    await hostile.push([first.envelope])
    await eventually(async () => (await siege.node.status()).catalogue.entries === 4)
    const other = pageOf([rawEntry('bait/other.txt')])
    const second = await hostile.signStatement([other], { seq: first.head.seq })
    await siege.expectCounts('catalogue', { 'head-old-seq': 1 }, () => hostile.push([second.envelope]))
    assert.equal((await siege.node.status()).catalogue.entries, 4)
    await hostile.withdraw()
  })

  it("discards announced changes that contradict the signed catalog head, and fetches the provider's catalog pages instead", async () => {
    const hostile = await provider()
    const base = await hostile.signStatement([PAGE])
    await hostile.push([base.envelope])
    await eventually(async () => (await siege.node.status()).catalogue.entries === 4)
    const truth = await hostile.signStatement([pageOf([rawEntry('bait/three.txt')])])
    await siege.expectCounts('catalogue', { 'delta-misfit': 1 }, () =>
      hostile.announce(truth, { baseSeq: base.head.seq, added: [rawEntry('bait/lie.txt')] })
    )
    await eventually(async () => (await siege.node.status()).catalogue.entries === 3)
    assert.equal((await siege.node.search({ text: 'lie', ttl: 1 })).hits.length, 0)
    assert.equal((await siege.node.search({ text: 'three', ttl: 1 })).hits.length, 1)
    await hostile.withdraw()
  })

  it("ignores replays of the node's own catalog heads", async () => {
    const hostile = await provider()
    const old = await fetchHead(hostile, siege.node.peerId)
    const more = join(siege.node.folder, 'more.txt')
    await writeFile(more, 'more')
    await siege.node.share(more)
    await eventually(async () => (await siege.honest.status()).catalogue.entries === 3)
    const current = await fetchHead(hostile, siege.node.peerId)
    assert.ok(current.seq > old.seq)
    await siege.expectCounts('catalogue', { 'head-own': 2 }, async () => {
      await hostile.push([old.envelope, current.envelope])
    })
    assert.deepEqual(await fetchHead(hostile, siege.node.peerId), current)
    assert.equal((await siege.node.status()).catalogue.entries, 3)
    await siege.node.unshare(more)
    await eventually(async () => (await siege.honest.status()).catalogue.entries === 2)
  })

  it("keeps the honest neighbour's entries when an attacker replays that neighbour's old catalog head", async () => {
    const hostile = await provider()
    const old = await fetchHead(hostile, siege.honest.peerId)
    const more = join(siege.honest.folder, 'more.txt')
    await writeFile(more, 'more')
    await siege.honest.share(more)
    await eventually(async () => (await siege.node.status()).catalogue.entries === 3)
    await siege.expectCounts('catalogue', { 'head-old-seq': 1 }, () => hostile.push([old.envelope]))
    assert.equal((await siege.node.status()).catalogue.entries, 3)
    await siege.honest.unshare(more)
    await eventually(async () => (await siege.node.status()).catalogue.entries === 2)
  })

  it('stores one catalog head and one set of entries for a provider that announces continuously', async () => {
    const hostile = await provider()
    const before = await siege.counts('catalogue')
    await siege.expectCounts('catalogue', { heads: 1 }, async () => {
      // The rate limit is a burst of 500, then 50/s. 1,500 exceed it even if this machine sends them slowly.
      for (let i = 0; i < 1_500; i++) {
        const added = [rawEntry(`bait/${'x'.repeat(200)}${i}`)]
        await hostile.announce(await hostile.signStatement([pageOf(added)]), { baseSeq: 1, added })
      }
    })
    await siege.assertUnharmed()
    const grown = (key: string, now: Counts): number => (now[key] ?? 0) - (before[key] ?? 0)
    await eventually(async () => grown('announcement-over-rate', await siege.counts('catalogue')) > 50)
    const now = await siege.counts('catalogue')
    assert.equal(grown('heads', now), 1)
    assert.ok(grown('entries', now) <= 1)
    // Forwarding to other peers is limited too.
    assert.ok(
      grown('announcement-over-budget', now) + grown('announcement-over-neighbour-share', now) > 0,
      JSON.stringify(now)
    )
    await hostile.withdraw()
  })

  it('pulls catalog pages from an honest provider while many other providers stall', async () => {
    const host = await siege.attacker()
    const stalling = await HostileProvider.on(host)
    stalling.onList = () => new Promise(() => {})
    stalling.onPages = stalling.onList
    const crowd = []
    for (let i = 0; i < 40; i++) {
      const key = await generateKeyPair('Ed25519')
      const head = { provider: multihash(peerIdFromPrivateKey(key).toString()), key }
      crowd.push((await stalling.signStatement([PAGE], head)).envelope)
    }
    await stalling.push(crowd, 0)
    await eventually(() => stalling.requestCount > 0)
    const honest = await provider()
    const { envelope } = await honest.signStatement([pageOf([rawEntry('fine/one.txt')])])
    // A stalled pull times out only after a minute, which is longer than this test waits.
    await honest.push([envelope])
    await eventually(async () => (await siege.node.search({ text: 'fine', ttl: 1 })).hits.length === 1)
    await honest.withdraw()
  })

  it('resets excess streams from a peer that requests catalog pages and never reads, and recovers afterwards', async () => {
    const host = await siege.attacker()
    const streams = []
    const { hashes } = await fetchHead(await HostileProvider.on(host), siege.node.peerId)
    for (let i = 0; i < 32; i++) {
      const stream = await host.open(CATALOG)
      stream.stopReading()
      stream.sendFrame(
        pb.CatalogMessage.encode({ getPages: { single: [], provider: multihash(siege.node.peerId), hashes } })
      )
      streams.push(stream)
    }
    await siege.assertUnharmed()
    const extra = await host.open(CATALOG)
    assert.equal(await extra.ended, 'reset')
    for (const stream of streams) stream.reset()
    await eventually(async () => {
      const one = await host.open(CATALOG)
      one.sendFrame(
        pb.CatalogMessage.encode({
          getPages: { single: [], provider: multihash(siege.node.peerId), hashes }
        })
      )
      await one.close()
      assert.equal(decodeCatalogMessage((await one.frame())!).type, 'page')
    })
  })
})

/** Seals an arbitrary payload in a head envelope signed by the hostile host. */
async function sealed({ host }: HostileProvider, payload: Uint8Array): Promise<Bytes> {
  return Uint8Array.from(await host.seal(payload, { domain: 'p2pnode-head', type: '/p2pnode/head/1' }))
}

/**
 * Requests a provider's page list from the node, and returns the head's sequence number and envelope, and the
 * page hashes.
 */
async function fetchHead(
  { host }: HostileProvider,
  provider: string
): Promise<{ seq: number; envelope: Bytes; hashes: Bytes }> {
  const stream = await host.open(CATALOG)
  stream.sendFrame(pb.CatalogMessage.encode({ getPageList: { provider: multihash(provider) } }))
  await stream.close()
  const { pageList } = pb.CatalogMessage.decode((await stream.frame())!)
  assert.ok(pageList !== undefined)
  const { payload } = await RecordEnvelope.openAndCertify(pageList.envelope, 'p2pnode-head')
  const { envelope, hashes } = pageList
  return {
    seq: decodeHead(payload).seq,
    envelope: Uint8Array.from(envelope),
    hashes: Uint8Array.from(hashes)
  }
}
