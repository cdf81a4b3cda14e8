import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import fc from 'fast-check'
import type { OwnCatalog, Published } from '../../../src/catalog/own-catalog.ts'
import type { SignedHead } from '../../../src/wire/head.ts'
import { MAX_PAGES } from '../../../src/wire/limits.ts'
import { entries, headOver, peer, publishAll } from './fixtures.ts'
import { announce, known, NEIGHBOUR, NOW, offered, provider, pull } from './known-providers.ts'

describe('KnownCatalog', () => {
  describe('with a full cache', () => {
    it('keeps a quarter of the cache of one provider and calls it incomplete', async () => {
      const { store, catalogue } = known({ maxEntries: 2_000 })
      const ana = await offered('ana', 900)
      catalogue.onHead(ana.current as Published['signed'], 0, peer('ana'), NOW)
      pull(catalogue, ana)
      assert.ok(store.count() <= 500 && store.count() > 0)
      assert.equal(catalogue.isComplete(), false)
      assert.deepEqual([...catalogue.wanted()], [])
    })

    it('wants far providers only while it is less than half full @slow', async () => {
      const { catalogue } = known({ maxEntries: 1_600 })
      for (const name of ['a', 'b']) {
        const own = await offered(name, 400)
        catalogue.onHead(own.current as Published['signed'], 0, peer(name), NOW)
        pull(catalogue, own)
      }
      const tell = async (name: string, hops: number) =>
        catalogue.onHead(
          (await offered(name, 1)).current as Published['signed'],
          hops,
          peer(`t ${name}`),
          NOW
        )
      await tell('near', 1)
      await tell('far', 2)
      assert.deepEqual(
        [...catalogue.wanted()].map(({ provider }) => provider),
        [peer('near')]
      )
    })

    it('tells of a provider of which it has a part, once, and not of one of which it has nothing @slow', async () => {
      const { catalogue } = known({ maxEntries: 2_000 })
      const [ana, eve] = [await offered('ana', 600), await offered('eve', 600)]
      for (const { current } of [ana, eve]) catalogue.onHead(current as SignedHead, 1, NEIGHBOUR, NOW)
      catalogue.onPageList(peer('ana'), NOW, ana.pageList()?.hashes ?? [])
      catalogue.onPageList(peer('eve'), NOW, eve.pageList()?.hashes ?? [])
      const [first = ''] = ana.pageList()?.hashes ?? []
      catalogue.onPage(peer('ana'), ana.pageBytes(first) as Uint8Array)

      const keepPart = (name: string) => catalogue.keepPart(peer(name), [NEIGHBOUR])
      assert.deepEqual([keepPart('ana'), keepPart('eve')], ['partial', 'none'])
      const { heads, version } = catalogue.notices(peer('bob'), 0, NOW)
      assert.deepEqual(
        heads.map(({ envelope }) => envelope),
        [ana.current?.envelope]
      )
      catalogue.onHead(ana.current as SignedHead, 1, peer('cleo'), NOW)
      assert.ok([...catalogue.wanted()].some(({ provider }) => provider === peer('ana')))
      assert.equal(keepPart('ana'), 'unfinished')
      assert.equal(catalogue.keepPart(peer('ana'), [NEIGHBOUR, peer('cleo')]), 'partial')
      assert.deepEqual(catalogue.notices(peer('bob'), version, NOW).heads, [])
    })

    it('lets the farthest make room, and stops at a provider that is the farthest itself', async () => {
      const { store, catalogue } = known({ maxEntries: 800 })
      const add = async (name: string, hops: number) => {
        const own = await offered(name, 190)
        catalogue.onHead(own.current as Published['signed'], hops, peer(`teller of ${name}`), NOW)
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

    it('has no room for lists whose pages never come, and takes pages in their place @slow', async () => {
      const { store, catalogue } = known({ maxBytes: 4_000_000 })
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
      const ana = await offered('ana', 900)
      catalogue.onHead(ana.current as Published['signed'], 0, peer('ana'), NOW)
      pull(catalogue, ana)
      assert.equal(store.count(peer('ana')), 900)
    })

    it('counts what it holds whatever comes and goes @slow', async () => {
      const step = fc.record({
        who: fc.constantFrom('a', 'b', 'c', 'd'),
        from: fc.nat(300),
        count: fc.integer({ min: 1, max: 300 }),
        add: fc.boolean(),
        how: fc.constantFrom('delta', 'push', 'goodbye', 'page list only', 'drop')
      })
      await fc.assert(
        fc.asyncProperty(fc.array(step, { maxLength: 12 }), async steps => {
          const { store, catalogue } = known({ maxEntries: 700 })
          const owns = new Map(['a', 'b', 'c', 'd'].map(name => [name, provider(name)]))
          let now = NOW
          for (const { who, from, count, add, how } of steps) {
            const own = owns.get(who) as OwnCatalog
            const some = entries(count, who, from)
            own.change(add ? some : [], add ? [] : some)
            const published = await (how === 'goodbye' ? own.goodbye(++now) : publishAll(own, ++now))
            if (how === 'delta') announce(catalogue, published, now)
            else catalogue.onHead(published.signed, how === 'drop' ? 1 : 0, peer(who), now)
            if (how === 'push') pull(catalogue, own)
            if (how === 'page list only') catalogue.onPageList(peer(who), now, own.pageList()?.hashes ?? [])
            if (how === 'drop') catalogue.drop(peer(who), now)

            assert.ok(store.count() <= 700)
            assert.equal(catalogue.stats().entries, store.count())
            const list = catalogue.pageList(peer(who))
            if (list != null) assert.deepEqual(list, own.pageList())
            if (catalogue.hasAllOf(peer(who))) {
              assert.deepEqual(store.pagesOf(peer(who)).sort(), list?.hashes.toSorted())
            }
          }
        }),
        { numRuns: 40 }
      )
    })
  })
})
