import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import * as fc from 'fast-check'
import type { PublishedHead } from '../../../src/catalog/own-catalog.ts'
import type { SignedHead } from '../../../src/wire/head.ts'
import { MAX_PAGES } from '../../../src/wire/limits.ts'
import type { TestCatalog } from './fixtures.ts'
import { entries, headOver, peer, publishAll } from './fixtures.ts'
import {
  ANA_UPDATED,
  announce,
  known,
  NEIGHBOUR,
  NOW,
  provider,
  publishedProvider,
  pull,
  wantedOf
} from './known-providers.ts'

describe('RemoteCatalogs', () => {
  describe('with a full cache', () => {
    it('does not pull a catalog that is too large, and counts its provider as uncached', async () => {
      const { store, catalogue } = known({ maxProviderEntries: 50 })
      const [ana, eve] = [await publishedProvider('ana', 51), await publishedProvider('eve', 50)]
      for (const { currentHead } of [ana, eve]) catalogue.onHead(currentHead as SignedHead, 1, NEIGHBOUR, NOW)
      assert.deepEqual(wantedOf(catalogue), [peer('eve')])
      for (const own of [ana, eve]) pull(catalogue, own)
      assert.deepEqual([store.count(peer('ana')), store.count(peer('eve'))], [0, 50])
      assert.deepEqual([catalogue.isComplete(), catalogue.stats().partial], [false, 1])
    })

    it('requests a catalog that does not fit only if its provider is fewer hops away than a cached provider, or once space is freed', async () => {
      const { catalogue } = known({ maxEntries: 100 })
      const receiveHead = async (name: string, count: number, hops: number) => {
        const own = await publishedProvider(name, count)
        catalogue.onHead(own.currentHead as SignedHead, hops, NEIGHBOUR, NOW)
        return own
      }
      pull(catalogue, await receiveHead('cached', 80, 2))
      await receiveHead('near', 30, 1)
      await receiveHead('equal', 30, 2)
      await receiveHead('small', 20, 3)
      assert.deepEqual(wantedOf(catalogue), ['near', 'small'].map(peer))
      catalogue.drop(peer('cached'), NOW)
      assert.deepEqual(wantedOf(catalogue), ['near', 'equal', 'small'].map(peer))
    })

    it('evicts a cached catalog when an announced update makes it too large, and reports the catalog as changed and incomplete', async () => {
      const { store, catalogue } = known({ maxBytes: 800 })
      const ana = await publishedProvider('ana', 3)
      catalogue.onHead(ana.currentHead as SignedHead, 0, peer('ana'), NOW)
      pull(catalogue, ana)
      ana.change(entries(1, `${'a'.repeat(100)}/`.repeat(5)), [])
      const verdict = announce(catalogue, await publishAll(ana, NOW + 1))
      assert.deepEqual(verdict, { ...ANA_UPDATED, changed: true, complete: false })
      assert.equal(store.count(), 0)
    })

    it('evicts the catalog of the provider that is most hops away, and does not cache a new provider that is itself the farthest', async () => {
      const { store, catalogue } = known({ maxEntries: 800 })
      const add = async (name: string, hops: number) => {
        const own = await publishedProvider(name, 190)
        catalogue.onHead(own.currentHead as PublishedHead['signed'], hops, peer(`teller of ${name}`), NOW)
        pull(catalogue, own)
      }
      for (const [name, hops] of [
        ['a', 1],
        ['b', 5],
        ['c', 1],
        ['d', 1]
      ] as const)
        await add(name, hops)
      assert.equal(store.count(), 760)
      await add('e', 2)
      assert.deepEqual([store.count(peer('b')), store.count(peer('e'))], [0, 190])
      await add('f', 4)
      assert.deepEqual([store.count(peer('f')), store.count()], [0, 760])
    })

    it('still caches a real catalog after other providers send huge lists of catalog pages that they never deliver @slow', async () => {
      const { store, catalogue } = known({ maxBytes: 4_100_000 })
      const list = (name: string) => {
        const hashes = Array.from({ length: MAX_PAGES }, (_, i) =>
          createHash('sha256').update(`${name} ${i}`).digest('hex')
        )
        const head = headOver(name, hashes, NOW)
        catalogue.onHead({ head, envelope: new Uint8Array(330) }, 3, peer('teller'), NOW)
        return catalogue.onPageList(head.provider, NOW, hashes)
      }
      const kinds = Array.from({ length: 8 }, (_, i) => list(`empty ${i}`).kind)
      assert.equal(kinds.filter(kind => kind === 'pull').length > 0, true)
      assert.ok(catalogue.stats().partial >= 4)
      const ana = await publishedProvider('ana', 900)
      catalogue.onHead(ana.currentHead as PublishedHead['signed'], 0, peer('ana'), NOW)
      pull(catalogue, ana)
      assert.equal(store.count(peer('ana')), 900)
    })

    it('keeps its counts and limits consistent under any sequence of updates @slow', async () => {
      const step = fc.record({
        who: fc.constantFrom('a', 'b', 'c', 'd'),
        from: fc.nat(300),
        count: fc.integer({ min: 1, max: 300 }),
        add: fc.boolean(),
        how: fc.constantFrom('delta', 'push', 'goodbye', 'page list only', 'drop')
      })
      await fc.assert(
        fc.property(fc.array(step, { maxLength: 12 }), async steps => {
          const { store, catalogue } = known({ maxEntries: 700 })
          const owns = new Map(['a', 'b', 'c', 'd'].map(name => [name, provider(name)]))
          let now = NOW
          for (const { who, from, count, add, how } of steps) {
            const own = owns.get(who) as TestCatalog
            const some = entries(count, who, from)
            own.change(add ? some : [], add ? [] : some)
            const published = await (how === 'goodbye' ? own.publishGoodbye(++now) : publishAll(own, ++now))
            if (how === 'delta') announce(catalogue, published, now)
            else catalogue.onHead(published.signed, how === 'drop' ? 1 : 0, peer(who), now)
            if (how === 'push') pull(catalogue, own)
            if (how === 'page list only') catalogue.onPageList(peer(who), now, own.pageList()?.hashes ?? [])
            if (how === 'drop') catalogue.drop(peer(who), now)

            // Old pages stay until their replacements are complete.
            assert.ok(store.count() <= (catalogue.isComplete() ? 700 : 1_400))
            for (const { peer, files, cacheStamp } of catalogue.providersToSearch())
              if (cacheStamp !== undefined) assert.equal(store.count(peer), files)
            const list = catalogue.pageList(peer(who))
            if (list != null) assert.deepEqual(list, own.pageList())
            if (catalogue.hasAllPagesOf(peer(who))) {
              assert.deepEqual(store.pagesOf(peer(who)).sort(), list?.hashes.toSorted())
            }
          }
        }),
        { numRuns: 40 }
      )
    })
  })
})
