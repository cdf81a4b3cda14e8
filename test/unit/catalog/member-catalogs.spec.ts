import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { MemberCatalogs, type MemberCatalogsInit, OwnCatalog } from '../../../src/catalog/index.ts'
import { MEMBER_CATALOG_TTL_MS } from '../../../src/catalog/member-catalogs.ts'
import type { Entry } from '../../../src/wire/entry.ts'
import type { SignedHead } from '../../../src/wire/head.ts'
import { MemoryEntryStore } from '../../support/memory-entry-store.ts'
import { MemoryPages } from '../../support/memory-pages.ts'
import { entries, fakeSigner, peer } from './fixtures.ts'
import { DAY_MS, NOW } from './known-providers.ts'

const [SELF, ANA, BEN] = [peer('self'), peer('ana'), peer('ben')]

interface List {
  signed: SignedHead
  pages: Map<string, Uint8Array>
  own: OwnCatalog
}

async function listOf(self: string, all: Entry[], now: number, isKept = true): Promise<List> {
  const pages = new MemoryPages()
  pages.change(all, [])
  const own = new OwnCatalog({
    self,
    nickname: '',
    pages,
    signer: fakeSigner(self),
    ttlS: 600,
    lastSeq: 0,
    isKept
  })
  const { signed } = await own.publish(now)
  return { signed, own, pages: new Map(own.pageList()!.hashes.map(hash => [hash, own.pageBytes(hash)!])) }
}

function keeper(init: Partial<MemberCatalogsInit> = {}) {
  const store = new MemoryEntryStore()
  const open = () =>
    new MemberCatalogs({ self: SELF, store, isMember: () => true, hasSpace: () => true, ...init })
  let catalog = open()
  return {
    store,
    get catalog() {
      return catalog
    },
    /** @param maxPages - the maximum number of pages to deliver */
    offer({ signed, pages }: Omit<List, 'own'>, now = NOW, maxPages = Infinity) {
      const { provider, seq } = signed.head
      catalog.onHead(signed, BEN, now)
      const verdict = catalog.onPageList(provider, seq, [...pages.keys()])
      for (const hash of verdict.kind === 'pull' ? verdict.missing.slice(0, maxPages) : [])
        catalog.onPage(provider, pages.get(hash)!)
    },
    restart(now = NOW) {
      const heads = catalog.heads()
      catalog = open()
      for (const head of heads) catalog.onHead(head, undefined, now)
    },
    shown: (provider = ANA) =>
      catalog.hasConsistentPages(provider) ? store.pageSummaries(provider).map(({ hash }) => hash) : []
  }
}

describe('MemberCatalogs, which stores the catalogs of offline members', () => {
  it("exposes only the pages of a member's newest catalog, whatever order the catalogs arrive in, and even after a restart @slow", async () => {
    const lists = await Promise.all(
      [300, 520, 290, 0].map((count, i) => listOf(ANA, entries(count), NOW + 10 * i))
    )
    const goodbye = async (list: List, keeps: boolean) => {
      const { seq } = list.signed.head
      return { ...(await list.own.publishGoodbye(seq + 1, keeps ? seq : undefined)), pages: new Map() }
    }
    const offers = [...lists, await goodbye(lists[1]!, true), await goodbye(lists[2]!, false)]
    const step = fc.tuple(fc.constantFrom(...offers), fc.constantFrom(0, 1, Infinity), fc.boolean())
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 6 }), steps => {
        const node = keeper()
        const later = NOW + 31 * DAY_MS
        let newest = offers[0]!.signed.head
        for (const [offer, maxPages, restarts] of steps) {
          node.offer(offer, later, maxPages)
          if (offer.signed.head.seq > newest.seq) newest = offer.signed.head
          const valid = lists.find(({ signed }) => signed.head.seq === (newest.keepsSeq ?? newest.seq))
          if (restarts) node.restart(later)
          for (const hash of node.shown()) assert.ok(valid?.pages.has(hash))
          if (offer === valid && maxPages === Infinity) assert.equal(node.shown().length, valid.pages.size)
        }
      }),
      { numRuns: 60 }
    )
  })

  it('does not retain an expired catalog, one that may not be kept, or that of a former member', async () => {
    const members = new Set([ANA])
    const node = keeper({ isMember: each => members.has(each) })
    node.offer(await listOf(ANA, entries(3), NOW, false))
    assert.equal(node.store.count(), 0)
    const list = await listOf(ANA, entries(3), NOW + 1)
    node.offer(list)
    members.clear()
    assert.deepEqual([node.shown(), node.catalog.headNotices(BEN, 0)], [[], []])
    node.catalog.sweep([ANA], NOW)
    assert.equal(node.store.count(), 0)
    members.add(ANA)
    node.offer(list)
    node.catalog.sweep([ANA], NOW + MEMBER_CATALOG_TTL_MS)
    assert.equal(node.store.count(), 3)
    node.catalog.sweep([ANA], NOW + MEMBER_CATALOG_TTL_MS + 1)
    assert.deepEqual(
      [node.store.count(), node.catalog.stateOf(ANA, NOW + MEMBER_CATALOG_TTL_MS + 1)],
      [0, undefined]
    )
  })

  it('reports which catalogs are incomplete or exceed the storage limit', async () => {
    let hasRoom = true
    const node = keeper({ limits: { memberEntries: 400, entries: 500 }, hasSpace: () => hasRoom })
    const stateAfter = async (name: string, count: number, maxPages?: number) => {
      node.offer(await listOf(peer(name), entries(count), NOW), NOW, maxPages)
      return node.catalog.stateOf(peer(name), NOW)
    }
    assert.equal(await stateAfter('large', 401), 'no-room')
    assert.equal(await stateAfter('slow', 400, 1), 'partial')
    assert.equal(await stateAfter('late', 101), 'no-room')
    assert.equal(await stateAfter('small', 10), 'whole')
    hasRoom = false
    assert.equal(await stateAfter('full disk', 10), 'no-room')
  })

  it('drops a catalog that has more entries than its signed summary declares', async () => {
    const node = keeper()
    const { signed, pages } = await listOf(ANA, entries(300), NOW)
    node.offer({ pages, signed: { ...signed, head: { ...signed.head, files: 200 } } })
    assert.deepEqual([node.store.count(), [...node.catalog.pendingPulls()]], [0, []])
  })
})
