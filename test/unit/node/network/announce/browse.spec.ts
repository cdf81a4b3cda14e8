import assert from 'node:assert/strict'
import { type CatalogLinks, HeadVerifier, RemoteCatalogs } from '../../../../../src/catalog/index.ts'
import {
  browse,
  type PageReader,
  readPages,
  sortByPath
} from '../../../../../src/node/network/announce/browse.ts'
import { CatalogResponder } from '../../../../../src/node/network/announce/catalog-responder.ts'
import { completeClock } from '../../../../../src/node/timing/system-clock.ts'
import type { CatalogMessage } from '../../../../../src/wire/catalog-message.ts'
import { encodePage, pageHash } from '../../../../../src/wire/page.ts'
import { MemoryEntryStore } from '../../../../support/memory-entry-store.ts'
import type { TestCatalog } from '../../../catalog/fixtures.ts'
import { entries, entry, fakeSigner, ownCatalog, peer, publishAll } from '../../../catalog/fixtures.ts'

const NOW = 1_750_000_000_000
const [SELF, ANA] = [peer('self'), peer('ana')]

/**
 * Sets up ana's catalog with `count` entries, and links that serve it. `change` updates the catalog and
 * expires the old pages.
 */
async function servedCatalog(count: number) {
  let now = NOW
  const own = ownCatalog('ana')
  own.change(entries(count, 'ana'), [])
  await publishAll(own, now)
  const known = new RemoteCatalogs({ self: ANA, store: new MemoryEntryStore(), now })
  const responder = new CatalogResponder({ self: ANA, own, known, clock: completeClock({ now: () => now }) })
  const requests: CatalogMessage['type'][] = []
  const links: CatalogLinks = {
    neighbours: () => [ANA],
    servesLibraryProtocol: () => true,
    push: async () => {},
    request: (_to, message, signal) => {
      requests.push(message.type)
      return responder.respond(SELF, message, signal)
    },
    serve: () => {}
  }
  const change = async (...[added, removed]: Parameters<TestCatalog['change']>): Promise<void> => {
    own.change(added, removed)
    // The pages of superseded heads are dropped once they are a minute old.
    for (let i = 0; i < 3; i++) {
      now += 60_000
      await publishAll(own, now)
    }
  }
  return { own, links, requests, change }
}

function browsing(links: CatalogLinks): AsyncGenerator<{ path: string }> {
  const opener = new HeadVerifier(fakeSigner(SELF))
  return browse(ANA, { links, opener }, AbortSignal.timeout(30_000))
}

const paths = (count: number): string[] => entries(count, 'ana').map(({ path }) => path)

describe('browse', () => {
  it('lists all catalog pages of a peer @slow', async () => {
    const { links } = await servedCatalog(3_000)
    const seen = await Array.fromAsync(browsing(links), ({ path }) => path)
    assert.deepEqual(seen.sort(), paths(3_000).sort())
  })

  it("resumes after the last entry read when the peer's catalog pages change during the browse @slow", async () => {
    const { links, requests, change } = await servedCatalog(6_000)
    const seen: string[] = []
    let changes = 0
    for await (const { path } of browsing(links)) {
      seen.push(path)
      if (seen.length % 2_000 === 0 && changes++ < 2)
        await change(
          entries(400, `new ${changes}`),
          [...entries(6_000, 'ana')].filter((_, i) => i % 500 === changes)
        )
    }
    assert.equal(new Set(seen).size, seen.length)
    const stayed = entries(6_000, 'ana').filter((_, i) => i % 500 !== 1 && i % 500 !== 2)
    const seenPaths = new Set(seen)
    const missing = stayed.filter(({ path }) => !seenPaths.has(path))
    assert.deepEqual(missing, [])
    assert.ok(requests.filter(type => type === 'get-page-list').length > 1)
  })

  it('fails after 20 attempts if a peer never sends the catalog pages that it lists @slow', async () => {
    const { links, requests } = await servedCatalog(600)
    const honest = links.request
    links.request = async function* (to, message, signal) {
      for await (const response of honest(to, message, signal)) if (response.type !== 'page') yield response
    }
    await assert.rejects(Array.fromAsync(browsing(links)), /an incomplete file list/)
    assert.equal(requests.filter(type => type === 'get-page-list').length, 20)
  })

  it('rejects a catalog page that is not in the peer’s page list', async () => {
    const { links, own } = await servedCatalog(3)
    const honest = links.request
    const other = ownCatalog('ana')
    other.change([entry('forged')], [])
    await publishAll(other, NOW)
    const forged = other.pageBytes(other.pageList()?.hashes[0] as string) as Uint8Array
    assert.notEqual(pageHash(forged), own.pageList()?.hashes[0])
    links.request = async function* (to, message, signal) {
      for await (const response of honest(to, message, signal))
        yield response.type === 'page' ? { ...response, bytes: forged } : response
    }
    await assert.rejects(Array.fromAsync(browsing(links)), /an incomplete file list/)
  })

  it('sorts entries by path, in batches if the list is very long', async () => {
    const paths = async (batchSize?: number): Promise<string[]> => {
      const found = async function* () {
        for (const path of ['b/2', 'a', 'b/1', 'c', 'B']) yield entry(path)
      }
      return (await Array.fromAsync(sortByPath(found(), batchSize))).map(({ path }) => path)
    }
    assert.deepEqual(await paths(), ['B', 'a', 'b/1', 'b/2', 'c'])
    assert.deepEqual(await paths(3), ['a', 'b/1', 'b/2', 'B', 'c'])
  })
})

describe('readPages', () => {
  const read = (links: CatalogLinks, reader: PageReader) =>
    readPages(ANA, reader, { links, opener: new HeadVerifier(fakeSigner(SELF)) }, AbortSignal.timeout(30_000))

  it('reads from a peer only the catalog pages that the selectPages callback returns', async () => {
    const { links, own } = await servedCatalog(600)
    const chosen = own.pageList()?.hashes.slice(1) ?? []
    const pages: string[][] = []
    const result = await read(links, {
      selectPages: hashes => hashes.slice(1),
      onPage: (hash, entries) => pages.push([hash, pageHash(encodePage(entries))])
    })
    assert.deepEqual([result.head?.files, result.isWhole], [600, true])
    assert.deepEqual(
      pages,
      chosen.map(hash => [hash, hash])
    )
  })

  it('marks its result as incomplete if the peer does not have a requested catalog page', async () => {
    const { links } = await servedCatalog(3)
    const { isWhole } = await read(links, {
      selectPages: () => ['00'.repeat(32)],
      onPage: () => assert.fail()
    })
    assert.equal(isWhole, false)
  })
})
