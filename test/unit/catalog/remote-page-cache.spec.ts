import assert from 'node:assert/strict'
import {
  CACHE_LIMITS,
  type CacheLimits,
  estimateEntryBytes,
  PAGE_OVERHEAD_BYTES
} from '../../../src/catalog/cache-size.ts'
import { RemotePageCache } from '../../../src/catalog/remote-page-cache.ts'
import type { Entry } from '../../../src/wire/entry.ts'
import type { Head } from '../../../src/wire/head.ts'
import { MAX_PAGES } from '../../../src/wire/limits.ts'
import { encodePage, pageHash } from '../../../src/wire/page.ts'
import { MemoryEntryStore } from '../../support/memory-entry-store.ts'
import { entries, headOver, peer } from './fixtures.ts'

const ANA = peer('ana')

function foreign(limits: Partial<CacheLimits> = {}) {
  const store = new MemoryEntryStore()
  const pages = new RemotePageCache({
    store,
    limits: { ...CACHE_LIMITS, ...limits },
    distanceOf: () => 1,
    onUncached: () => {}
  })
  return { store, pages }
}

const hashesOf = (sets: Entry[][]): string[] => sets.map(set => pageHash(encodePage(set)))

/** Builds a head for pages with these entries. */
function headOf(name: string, seq: number, sets: Entry[][], claims: Partial<Head> = {}): Head {
  return { ...headOver(name, hashesOf(sets), seq), files: sets.flat().length, ...claims }
}

/**
 * Delivers a head, its page list and the pages in `arriving`. Returns the last verdict that is not a
 * rejection.
 */
function deliver(pages: RemotePageCache, head: Head, sets: Entry[][], arriving = sets) {
  pages.onHead(head)
  return [
    pages.onPageList(head.provider, head.seq, hashesOf(sets)),
    ...arriving.map(set => pages.onPage(head.provider, encodePage(set)))
  ].findLast(({ kind }) => kind !== 'reject')
}

describe('RemotePageCache', () => {
  const MALFORMED = { kind: 'uncached', reason: 'malformed' }
  const NO_ROOM = { kind: 'uncached', reason: 'no-room' }

  it('discards a page list that names a page twice', () => {
    const { pages } = foreign()
    const [hash = ''] = hashesOf([entries(1)])
    const hashes = Array.from({ length: MAX_PAGES }, () => hash)
    pages.onHead(headOver('ana', hashes, 1))
    assert.deepEqual(pages.onPageList(ANA, 1, hashes), MALFORMED)
    assert.deepEqual(pages.onPage(ANA, encodePage(entries(1))), { kind: 'reject', reason: 'unasked' })
    assert.deepEqual([pages.providersToPull(), pages.isComplete(ANA)], [[], false])
  })

  it("retains a provider's old entries until all pages of the new catalog arrive, and serves no page list meanwhile", () => {
    const { store, pages } = foreign()
    const [old, first, second] = [entries(1, 'old'), entries(2, 'first'), entries(3, 'second')]
    deliver(pages, headOf('ana', 1, [old]), [old])
    deliver(pages, headOf('ana', 2, [first, second]), [first, second], [first])
    assert.deepEqual([store.count(), pages.pageHashesOf(ANA), pages.providersToPull()], [3, undefined, [ANA]])
    pages.onPage(ANA, encodePage(second))
    assert.deepEqual([store.count(), pages.pageHashesOf(ANA)?.length, pages.providersToPull()], [5, 2, []])
  })

  it('counts the per-page overhead towards the byte limit', () => {
    const all = entries(20)
    const isCached = (sets: Entry[][]): boolean => {
      const { pages } = foreign({ maxBytes: estimateEntryBytes(all) + 10 * PAGE_OVERHEAD_BYTES })
      deliver(pages, headOf('ana', 1, sets), sets)
      return pages.isComplete(ANA)
    }
    assert.deepEqual([isCached([all]), isCached(all.map(one => [one]))], [true, false])
  })

  it('drops a catalog whose entries exceed the byte limit, and does not pull the pages of its next version', () => {
    const { store, pages } = foreign({ maxBytes: 10_000 })
    const sets = [entries(10), entries(10, `${'a'.repeat(100)}/`.repeat(20))]
    assert.deepEqual(deliver(pages, headOf('ana', 1, sets), sets), NO_ROOM)
    pages.onHead(headOf('ana', 2, sets))
    assert.deepEqual([store.count(), pages.providersToPull()], [0, []])
  })

  it('drops a catalog that outgrows the per-provider entry limit, and pulls it again when it shrinks', () => {
    const { store, pages } = foreign({ maxProviderEntries: 10 })
    const [few, more] = [entries(10), entries(1, 'more')]
    deliver(pages, headOf('ana', 1, [few]), [few])
    assert.deepEqual(pages.onHead(headOf('ana', 2, [few, more])), { changed: true })
    assert.deepEqual([store.count(), pages.providersToPull()], [0, []])
    deliver(pages, headOf('ana', 3, [few]), [few], [])
    assert.equal(pages.isComplete(ANA), false)
    assert.deepEqual(pages.onPageList(ANA, 3, hashesOf([few])), { kind: 'pull', missing: hashesOf([few]) })
  })

  describe('with a catalog head (signed summary) that misstates its file count', () => {
    const sets = [entries(5, 'first'), entries(5, 'second')]

    for (const files of [1, 9, 11]) {
      it(`discards ten entries if the head declares ${files}`, () => {
        const { store, pages } = foreign()
        assert.deepEqual(deliver(pages, headOf('ana', 1, sets, { files }), sets), MALFORMED)
        assert.deepEqual([store.count(), pages.providersToPull()], [0, []])
      })
    }

    it('drops cached pages when a later head understates their file count', () => {
      const { store, pages } = foreign()
      deliver(pages, headOf('ana', 1, sets), sets)
      assert.deepEqual(pages.onHead(headOf('ana', 2, sets, { files: 2 })), { changed: true })
      assert.deepEqual([store.count(), pages.isComplete(ANA)], [0, false])
    })

    it('counts old pages against the entry limit until the pages of a newer, smaller catalog replace them', () => {
      const { store, pages } = foreign({ maxEntries: 15 })
      const one = [entries(1)]
      deliver(pages, headOf('ana', 1, sets), sets)
      for (const seq of [2, 3]) deliver(pages, headOf('ana', seq, one), one, [])
      assert.deepEqual(deliver(pages, headOf('bob', 1, sets), sets), NO_ROOM)
      pages.onPage(ANA, encodePage(entries(1)))
      deliver(pages, headOf('bob', 2, sets), sets)
      assert.equal(store.count(), 11)
    })
  })
})
