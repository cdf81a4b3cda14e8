import assert from 'node:assert/strict'
import type { PublishedHead } from '../../../src/catalog/own-catalog.ts'
import { decodeAnnouncement } from '../../../src/wire/announcement.ts'
import { MAX_CLOCK_AHEAD_MS, MAX_HEAD_HOPS, MAX_HEAD_TTL_S } from '../../../src/wire/limits.ts'
import { entries, entry, peer, publishAll } from './fixtures.ts'
import {
  ANA_UPDATED,
  announce,
  DAY_MS,
  known,
  NEIGHBOUR,
  NOW,
  provider,
  publishedProvider,
  pull,
  TTL_S
} from './known-providers.ts'

describe('RemoteCatalogs, which caches the catalog pages and signed summaries (heads) of peers,', () => {
  it('marks the catalog pages of a new head for pulling, and stores their entries once they arrive', async () => {
    const { store, catalogue } = known()
    const ana = await publishedProvider('ana', 600)
    const signed = ana.currentHead as PublishedHead['signed']
    assert.equal(catalogue.onHead(signed, 0, peer('ana'), NOW).kind, 'learned')
    assert.deepEqual(
      [...catalogue.pendingPulls()],
      [{ provider: peer('ana'), seq: NOW, senders: [peer('ana')] }]
    )
    assert.equal(catalogue.isComplete(), false)
    assert.ok(pull(catalogue, ana) > 1)
    assert.equal(store.count(peer('ana')), 600)
    assert.equal(catalogue.isComplete(), true)
    assert.deepEqual([...catalogue.pendingPulls()], [])
  })

  it('serves the pages of other providers byte for byte @slow', async () => {
    const { catalogue } = known()
    const ana = await publishedProvider('ana', 600)
    catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
    assert.equal(catalogue.pageList(peer('ana')), undefined)
    pull(catalogue, ana)
    const list = catalogue.pageList(peer('ana'))
    assert.deepEqual(list, ana.pageList())
    for (const hash of list?.hashes ?? []) {
      assert.deepEqual(catalogue.pageBytes(peer('ana'), hash), ana.pageBytes(hash))
    }
  })

  it('applies a delta without pulling anything @slow', async () => {
    const { store, catalogue } = known()
    const ana = await publishedProvider('ana', 600)
    catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
    pull(catalogue, ana)
    ana.change([entry('new')], entries(2, 'ana'))
    const verdict = announce(catalogue, await publishAll(ana, NOW + 1))
    assert.deepEqual(verdict, { ...ANA_UPDATED, changed: true })
    assert.equal(store.count(peer('ana')), 599)
    assert.deepEqual(catalogue.pageList(peer('ana')), ana.pageList())
  })

  it('applies a catalog delta even if the provider has already sent the resulting head', async () => {
    const { store, catalogue } = known()
    const ana = await publishedProvider('ana', 3)
    catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
    pull(catalogue, ana)
    ana.change([entry('new')], [])
    const published = await publishAll(ana, NOW + 1)
    catalogue.onHead(published.signed, 0, peer('ana'), NOW + 1)
    const verdict = announce(catalogue, published)
    const { provider } = published.signed.head
    assert.deepEqual(verdict, { kind: 'known', provider, changed: true, complete: true, newSender: true })
    assert.equal(store.count(peer('ana')), 4)
  })

  it('pulls only the pages that differ when it missed a delta @slow', async () => {
    const { store, catalogue } = known()
    const ana = await publishedProvider('ana', 2_000)
    catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
    pull(catalogue, ana)
    ana.change([entry('missed')], [])
    await publishAll(ana, NOW + 1)
    ana.change([], [entry('missed')])
    ana.change([entry('new')], [])
    const verdict = announce(catalogue, await publishAll(ana, NOW + 2))
    assert.deepEqual([verdict.kind, catalogue.isComplete()], ['learned', false])
    assert.equal(store.count(peer('ana')), 2_000)
    assert.ok(pull(catalogue, ana) <= 2)
    assert.equal(store.count(peer('ana')), 2_001)
  })

  it('rejects a delta whose resulting pages do not match the head', async () => {
    const { store, catalogue } = known()
    const ana = await publishedProvider('ana', 3)
    catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
    pull(catalogue, ana)
    ana.change([entry('new')], [])
    const { signed, announcement } = await publishAll(ana, NOW + 1)
    const forged = { ...decodeAnnouncement(announcement), added: [entry('forged')] }
    assert.equal(catalogue.onAnnouncement(signed, forged, NEIGHBOUR, NOW).kind, 'learned')
    assert.equal(catalogue.isComplete(), false)
    assert.equal(store.count(), 3)
    assert.equal(catalogue.stats().counts['delta-misfit'], 1)
  })

  it('reports no change when a provider only refreshes its head', async () => {
    const { catalogue } = known()
    const ana = await publishedProvider('ana', 3)
    catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
    pull(catalogue, ana)
    const { signed } = await ana.publish(NOW + 1)
    const verdict = catalogue.onHead(signed, 0, peer('ana'), NOW + 1)
    assert.deepEqual(verdict, { ...ANA_UPDATED, changed: false })
  })

  it('drops the entries of a provider that announces its departure, and refuses an older head even after that announcement has expired', async () => {
    const { store, catalogue } = known()
    const ana = await publishedProvider('ana', 3)
    const old = ana.currentHead as PublishedHead['signed']
    catalogue.onHead(old, 0, peer('ana'), NOW)
    pull(catalogue, ana)
    const verdict = announce(catalogue, await ana.publishGoodbye(NOW + 1))
    assert.deepEqual(verdict, { ...ANA_UPDATED, changed: true })
    assert.equal(store.count(), 0)
    assert.deepEqual(catalogue.onHead(old, 0, peer('ana'), NOW), { kind: 'refused', reason: 'old-seq' })
    catalogue.expire(NOW + 2 * TTL_S * 1_000)
    assert.equal(catalogue.stats().heads, 0)
    assert.deepEqual(catalogue.onHead(old, 0, peer('ana'), NOW), { kind: 'refused', reason: 'old-seq' })
  })

  it('forgets a provider whose head was not renewed in time', async () => {
    const { store, catalogue } = known()
    const ana = await publishedProvider('ana', 3)
    catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
    pull(catalogue, ana)
    assert.deepEqual(catalogue.expire(NOW + TTL_S * 1_000 - 1), [])
    assert.deepEqual(catalogue.expire(NOW + TTL_S * 1_000), [peer('ana')])
    assert.equal(store.count(), 0)
  })

  it('does not expire providers early when the clock steps forward and back', async () => {
    const { store, catalogue } = known()
    const ana = await publishedProvider('ana', 3)
    catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
    pull(catalogue, ana)
    const lifeMs = TTL_S * 1_000
    catalogue.onClockStep(10 * lifeMs)
    assert.deepEqual(catalogue.expire(NOW + 11 * lifeMs - 1), [])
    // The head may be stale by now, so it is not sent to new neighbours.
    assert.deepEqual(catalogue.headNotices(peer('bob'), 0, NOW + 10 * lifeMs).heads, [])
    catalogue.onClockStep(-10 * lifeMs)
    assert.deepEqual(catalogue.expire(NOW + lifeMs - 1), [])
    assert.equal(store.count(), 3)
    assert.deepEqual(catalogue.expire(NOW + lifeMs), [peer('ana')])
  })

  it('reports whether any provider has created a head recently, according to the local clock', async () => {
    const { catalogue } = known()
    assert.equal(catalogue.hasRecentHead(NOW), false)
    catalogue.onHead(
      (await publishedProvider('ana', 3)).currentHead as PublishedHead['signed'],
      0,
      peer('ana'),
      NOW
    )
    assert.equal(catalogue.hasRecentHead(NOW + 1_000), true)
    assert.equal(catalogue.hasRecentHead(NOW + MAX_HEAD_TTL_S * 1_000), false)
  })

  it('pulls all pages again after the store has lost them @slow', async () => {
    const { store, catalogue } = known()
    const [ana, eve] = [await publishedProvider('ana', 600), await publishedProvider('eve', 0)]
    for (const own of [ana, eve]) {
      const signed = own.currentHead as PublishedHead['signed']
      catalogue.onHead(signed, 0, signed.head.provider, NOW)
      pull(catalogue, own)
    }
    for (const provider of [peer('ana'), peer('eve')]) store.dropProvider(provider)
    catalogue.reset()
    assert.deepEqual(
      [...catalogue.pendingPulls()].map(({ provider }) => provider),
      [peer('ana')]
    )
    assert.equal(catalogue.stats().entries, 0)
    pull(catalogue, ana)
    assert.deepEqual([store.count(), catalogue.isComplete()], [600, true])
  })

  describe('when it validates received heads and pages', () => {
    const cases: Array<{
      name: string
      reason: string
      hops?: number
      seq?: number
      self?: string
      ttlS?: number
    }> = [
      { name: "refuses this node's own head", reason: 'own', self: 'self' },
      { name: 'refuses a head dated in the future', reason: 'future-seq', seq: NOW + MAX_CLOCK_AHEAD_MS + 1 },
      { name: 'refuses a head with a TTL of zero', reason: 'bad-ttl', ttlS: 0 },
      {
        name: 'refuses a forwarded head that is implausibly old',
        reason: 'too-old',
        hops: 1,
        seq: NOW - 8 * DAY_MS
      },
      { name: 'refuses a head that has reached the hop limit', reason: 'too-far', hops: MAX_HEAD_HOPS }
    ]
    for (const { name, reason, hops = 0, seq = NOW, self = 'ana', ttlS = TTL_S } of cases) {
      it(name, async () => {
        const { catalogue } = known()
        const { signed } = await publishAll(provider(self, ttlS), seq)
        assert.deepEqual(catalogue.onHead(signed, hops, NEIGHBOUR, NOW), { kind: 'refused', reason })
        assert.equal(catalogue.stats().counts[`head-${reason}`], 1)
      })
    }

    it('accepts an implausibly old head directly from its provider, whose clock may be wrong', async () => {
      const { catalogue } = known()
      const { signed } = await publishAll(provider('ana'), NOW - 8 * DAY_MS)
      assert.equal(catalogue.onHead(signed, 0, peer('ana'), NOW).kind, 'learned')
      assert.equal(catalogue.onHead(signed, 1, NEIGHBOUR, NOW).kind, 'known')
    })

    it('refuses a head that differs from the cached head but has the same sequence number', async () => {
      const { catalogue } = known()
      const ana = provider('ana')
      const other = provider('ana')
      other.change([entry('x')], [])
      catalogue.onHead((await publishAll(ana, NOW)).signed, 0, peer('ana'), NOW)
      const verdict = catalogue.onHead((await publishAll(other, NOW)).signed, 0, peer('ana'), NOW)
      assert.deepEqual(verdict, { kind: 'refused', reason: 'old-seq' })
    })

    it('refuses further providers from a neighbour that has filled a quarter of the provider table', async () => {
      const { catalogue } = known({ maxHeads: 8 })
      const reasons: string[] = []
      for (const name of ['a', 'b', 'c']) {
        const verdict = catalogue.onHead((await publishAll(provider(name), NOW)).signed, 1, NEIGHBOUR, NOW)
        reasons.push(verdict.kind === 'refused' ? verdict.reason : verdict.kind)
      }
      assert.deepEqual(reasons, ['learned', 'learned', 'teller-share'])
    })

    it('admits a provider to a full provider table only by evicting a provider that is more hops away', async () => {
      const { catalogue } = known({ maxHeads: 4 })
      const receiveHead = async (name: string, hops: number) =>
        catalogue.onHead((await publishAll(provider(name), NOW)).signed, hops, peer(`teller of ${name}`), NOW)
          .kind
      for (const [i, name] of ['a', 'b', 'c', 'd'].entries()) await receiveHead(name, i + 1)
      assert.equal(await receiveHead('e', 4), 'refused')
      assert.equal(await receiveHead('f', 1), 'learned')
      assert.deepEqual([catalogue.head(peer('d')), catalogue.stats().heads], [undefined, 4])
    })

    it("rejects unrequested pages, and page lists that do not match the provider's head", async () => {
      const { store, catalogue } = known()
      const ana = await publishedProvider('ana', 3)
      const [hash] = ana.pageList()?.hashes ?? []
      const page = ana.pageBytes(hash as string) as Uint8Array
      catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
      assert.deepEqual(catalogue.onPage(peer('ana'), page), { kind: 'reject', reason: 'unasked' })
      const wrong = catalogue.onPageList(peer('ana'), NOW, ['00'.repeat(32)])
      assert.deepEqual(wrong, { kind: 'reject', reason: 'wrong-root' })
      const other = catalogue.onPageList(peer('ana'), NOW - 1, [hash as string])
      assert.deepEqual(other, { kind: 'reject', reason: 'other-head' })
      assert.equal(store.count(), 0)
    })
  })
})
