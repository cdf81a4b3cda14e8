/**
 * The contract that every `EntryStore` implementation must satisfy.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { SqliteEntryStore } from '../../src/adapters/sqlite/index.ts'
import { CombinedEntries } from '../../src/catalog/combined-entries.ts'
import type { EntryStore, ProviderEntry, SearchRange } from '../../src/catalog/ports.ts'
import { matches, parseQuery } from '../../src/catalog/query-text.ts'
import type { Entry } from '../../src/wire/entry.ts'
import { pageKey } from '../../src/wire/page.ts'
import { MemoryEntryStore } from '../support/memory-entry-store.ts'
import { cidOf, entries, entry } from '../unit/catalog/fixtures.ts'
import { allMatches, fullPageOf, searchSteps } from './entry-store.ts'

const NOW = 1_750_000_000_000

/** Registers the contract tests for one implementation. `open` must return an empty store. */
export function entryStoreContract(
  name: string,
  open: () => EntryStore,
  close = async (): Promise<void> => {}
): void {
  describe(`${name} as an EntryStore`, () => {
    afterEach(close)

    const find = (store: EntryStore, text: string): string[] =>
      allMatches(store, text).map(match => `${match.provider}:${match.entry.path}`)

    it('finds an entry as soon as its catalog page is stored, and not after the page is dropped', () => {
      const store = open()
      store.putPage('ana', '01', [entry('docs/red apple.txt'), entry('docs/green pear.txt')])
      assert.deepEqual(find(store, 'apple'), ['ana:docs/red apple.txt'])
      store.dropPage('ana', '01')
      assert.deepEqual(find(store, 'apple'), [])
      assert.equal(store.count(), 0)
    })

    it('stores the same catalog page separately for two providers', () => {
      const store = open()
      store.putPage('ana', '01', [entry('apple')])
      store.putPage('bob', '01', [entry('apple')])
      store.dropPage('ana', '01')
      assert.deepEqual(find(store, 'apple'), ['bob:apple'])
      assert.deepEqual(
        store.pageSummaries('ana').map(({ hash }) => hash),
        []
      )
      assert.deepEqual(
        store.pageSummaries('bob').map(({ hash }) => hash),
        ['01']
      )
    })

    it('does not duplicate entries when a catalog page is stored again', () => {
      const store = open()
      store.putPage('ana', '01', [entry('apple')])
      store.putPage('ana', '01', [entry('apple')])
      assert.deepEqual(find(store, 'apple'), ['ana:apple'])
      assert.equal(store.count('ana'), 1)
    })

    it('finds entries by a size or age filter alone, even if thousands of other entries were stored later @slow', () => {
      const store = open()
      const old = { size: 10, modified: NOW - 2 * 86_400_000 }
      store.putPage('ana', '01', [
        entry('large film', { ...old, size: 2 ** 31 }),
        entry('note', { ...old, size: 1 })
      ])
      store.putPage('ana', '02', [entry('new letter', { size: 10, modified: NOW - 1_000 })])
      for (let page = 0; page < 20; page++)
        store.putPage(
          'bob',
          `${page}`,
          Array.from({ length: 256 }, (_, i) => entry(`${page} ${i}`, old))
        )
      assert.deepEqual(find(store, 'size:>1GB'), ['ana:large film'])
      assert.deepEqual(find(store, 'size:<5'), ['ana:note'])
      assert.deepEqual(find(store, 'newer:1d'), ['ana:new letter'])
      assert.deepEqual(find(store, 'newer:1d size:>1GB'), [])
      assert.deepEqual(find(store, 'newer:7d size:>1GB'), ['ana:large film'])
    })

    it('finds the few large or recent entries among thousands that match the same word @slow', () => {
      const store = open()
      const days = (count: number) => NOW - count * 86_400_000
      store.putPage('ana', 'large', [entry('img large', { size: 2_000_000, modified: days(9) })])
      store.putPage('ana', 'new', [entry('img new', { size: 10, modified: days(1) })])
      store.batch(() => {
        for (let page = 0; page < 48; page++)
          store.putPage('ana', `${page}`, fullPageOf('img', page, { size: 10, modified: days(9) }))
      })
      assert.deepEqual(find(store, 'img size:>1MB'), ['ana:img large'])
      assert.deepEqual(find(store, 'img newer:2d'), ['ana:img new'])
      assert.deepEqual(find(store, 'img newer:2d size:>1MB'), [])
    })

    it('returns a cursor only if there are more matches', () => {
      const store = open()
      store.putPage('bob', '01', [entry('apple 1'), entry('apple 2')])
      store.putPage('cho', '02', [entry('apple 3')])
      const counts = (text: string, limit: number) =>
        Array.from(searchSteps(store, text, { limit }), paths => paths.length)
      assert.deepEqual(counts('apple', 2), [2, 1])
      assert.deepEqual(counts('apple', 3), [3])
      assert.deepEqual(counts('size:>=0', 3), [3])
      assert.deepEqual(counts('pear', 1), [0])
    })

    it('splits a phrase search into several calls when more than 5,000 entries contain the words, and finds every match @slow', () => {
      const store = open()
      store.putPage('ana', 'first', [entry('red apple 1')])
      store.batch(() => {
        for (let page = 0; page < 24; page++) store.putPage('ana', `${page}`, fullPageOf('apple red', page))
      })
      store.putPage('ana', 'last', [entry('red apple 2')])
      assert.deepEqual(
        [...searchSteps(store, '"red apple"', { limit: 10 })],
        [['red apple 2'], [], [], ['red apple 1']]
      )
    })

    it('returns each of more than 2,000 entries with the same cid once @slow', () => {
      const store = open()
      const [cid, other] = [cidOf('empty'), cidOf('other')]
      const pages = Array.from({ length: 18 }, (_, i) => fullPageOf('copy', i, { cid: i % 2 ? cid : other }))
      for (const [i, page] of pages.entries()) store.putPage(i < 2 ? 'ana' : 'bob', `${i}`, page)
      const found = (text: string, range: SearchRange) => [...searchSteps(store, text, range)].flat().sort()
      const paths = (of: Entry[]) => of.map(({ path }) => path).sort()
      const sameCid = pages.flat().filter(each => each.cid === cid)
      assert.deepEqual(found(`cid:${cid}`, { limit: 700 }), paths(sameCid))
      assert.deepEqual(found(`cid:${cid}`, { limit: 9_000, provider: 'ana' }), paths(sameCid.slice(0, 256)))
      assert.deepEqual(found(`cid:${cid} cid:${other}`, { limit: 9_000 }), paths(pages.flat()))
    })

    it('returns each unchanged match once, however the catalog pages change between two calls of a paginated search @slow', () => {
      const store = open()
      const [kept, removed] = [entries(20, 'apple'), entries(10, 'old apple')]
      store.putPage('ana', '0', kept.slice(0, 10))
      store.putPage('ana', 'old', removed)
      store.putPage('bob', '0', kept.slice(10))
      const seen: string[] = []
      let page = 0
      for (const paths of searchSteps(store, 'apple', { limit: 3 })) {
        seen.push(...paths)
        store.dropPage('ana', 'old')
        for (const provider of ['ana', 'bob']) {
          const moved = store.page(provider, `${page}`) as Entry[]
          store.putPage(provider, `${page + 1}`, [entry(`new apple ${page}`), ...moved])
          store.dropPage(provider, `${page}`)
        }
        page++
      }
      assert.deepEqual(
        seen.filter(path => path.startsWith('apple')).sort(),
        kept.map(({ path }) => path).sort()
      )
    })

    it('returns the matches that are moved or added between two calls of a paginated search', () => {
      const store = open()
      store.putPage('ana', 'before', entries(10, 'here apple'))
      store.putPage('ana', 'kept', entries(4, 'apple'))
      const { cursor } = store.search(parseQuery('apple', NOW), { limit: 2 })
      store.dropPage('ana', 'before')
      store.putPage('ana', 'after', entries(10, 'there apple'))
      const rest = [...searchSteps(store, 'apple', { limit: 3, cursor })].flat()
      assert.deepEqual(
        [rest.length, new Set(rest).size, rest.filter(path => path.startsWith('there')).length],
        [12, 12, 10]
      )
    })

    it('restarts the search if the cursor is malformed or belongs to another store', () => {
      const [store, other] = [open(), open()]
      for (const each of [store, other]) each.putPage('ana', '01', entries(3, 'apple'))
      const foreign = other.search(parseQuery('apple', NOW), { limit: 2 }).cursor
      for (const cursor of [foreign, 'x', ':', 'a:-1'])
        assert.equal([...searchSteps(store, 'apple', { limit: 9, cursor })].flat().length, 3, cursor)
    })

    it('returns a catalog page exactly as it was stored', () => {
      const store = open()
      const page = [entry('b', { mime: 'video/mp4' }), entry('x/a', { size: 0 })]
      store.putPage('ana', '01', page)
      assert.deepEqual(store.page('ana', '01'), page)
      assert.equal(store.page('ana', '02'), undefined)
      assert.equal(store.page('bob', '01'), undefined)
    })

    it('drops all catalog pages of a provider and nothing else', () => {
      const store = open()
      store.putPage('ana', '01', [entry('apple 1')])
      store.putPage('ana', '02', [entry('apple 2')])
      store.putPage('bob', '03', [entry('apple 3')])
      store.dropProvider('ana')
      assert.deepEqual(find(store, 'apple'), ['bob:apple 3'])
      assert.deepEqual([store.count('ana'), store.count('bob'), store.count()], [0, 1, 1])
    })

    it('ignores the removal of an unknown catalog page or provider', () => {
      const store = open()
      store.dropPage('ana', '01')
      store.dropProvider('ana')
      assert.equal(store.count(), 0)
    })

    it('returns the most recently stored entries first, up to the limit', () => {
      const store = open()
      store.putPage('ana', '01', [
        entry('apple 1', { modified: 100 }),
        entry('apple 2', { modified: 300 }),
        entry('apple 3', { modified: 200 })
      ])
      assert.deepEqual([...searchSteps(store, 'apple', { limit: 2 })], [['apple 3', 'apple 2'], ['apple 1']])
    })

    it('finds every provider of a cid', () => {
      const store = open()
      const cid = cidOf('same')
      store.putPage('ana', '01', [entry('a', { cid }), entry('other')])
      store.putPage('bob', '02', [entry('b', { cid }), entry('c', { cid })])
      const matched = store.byCid(cid).map(match => `${match.provider}:${match.entry.path}`)
      assert.deepEqual(matched.sort(), ['ana:a', 'bob:b', 'bob:c'])
      assert.deepEqual(store.byCid(cidOf('unknown')), [])
    })

    it('returns all of 256 entries that have the same cid, and at least one entry per provider if thousands have that cid @slow', () => {
      const store = open()
      const cid = cidOf('empty')
      store.putPage('bob', 'first', fullPageOf('a', 0, { cid }))
      assert.equal(store.byCid(cid).length, 256)
      store.batch(() => {
        for (const [i, copy] of entries(2_100, 'b').entries())
          store.putPage('bob', `${i}`, [{ ...copy, cid }])
      })
      for (const provider of ['cho', 'gone']) store.putPage(provider, '01', [entry('z', { cid })])
      store.dropProvider('gone')
      assert.deepEqual(new Set(store.byCid(cid).map(({ provider }) => provider)), new Set(['bob', 'cho']))
    })

    it('supports queries that have filters but no words', () => {
      const store = open()
      store.putPage('ana', '01', [entry('a.pdf', { size: 5 }), entry('b.tar.gz', { size: 50 })])
      assert.deepEqual(find(store, 'ext:pdf'), ['ana:a.pdf'])
      assert.deepEqual(find(store, 'ext:tar.gz'), ['ana:b.tar.gz'])
      assert.deepEqual(find(store, 'size:>10'), ['ana:b.tar.gz'])
      assert.deepEqual(find(store, `cid:${cidOf('a.pdf')}`), ['ana:a.pdf'])
    })

    it('counts an entry once if it is in two catalog pages, and keeps it when the first page is dropped', () => {
      const store = open()
      const [stays, moves] = [entry('red apple'), entry('green apple')]
      store.putPage('ana', '01', [stays, moves])
      store.putPage('ana', '02', [moves, entry('apple tree')])
      assert.deepEqual(find(store, 'green'), ['ana:green apple'])
      assert.equal(store.count('ana'), 3)
      assert.deepEqual(store.page('ana', '01'), [stays, moves])
      store.dropPage('ana', '01')
      assert.deepEqual(find(store, 'apple').sort(), ['ana:apple tree', 'ana:green apple'])
      assert.deepEqual([store.count('ana'), store.count()], [2, 2])
    })

    it('deduplicates entries that were read from one catalog page and stored in another', () => {
      const store = open()
      store.putPage('ana', '01', [entry('red apple'), entry('green apple')])
      store.putPage('ana', '02', (store.page('ana', '01') as Entry[]).slice(1))
      assert.equal(store.count('ana'), 2)
      store.dropPage('ana', '01')
      assert.deepEqual(find(store, 'apple'), ['ana:green apple'])
    })

    it('replaces the entries of a catalog page that is stored again, and keeps the entries common to the old and new page', () => {
      const store = open()
      const [a, b, c] = [entry('apple a'), entry('apple b'), entry('apple c')]
      store.putPage('ana', '01', [a, b])
      store.putPage('ana', '01', [b, c])
      assert.deepEqual(find(store, 'apple').sort(), ['ana:apple b', 'ana:apple c'])
      assert.equal(store.count(), 2)
    })

    it('restricts a search to one provider, even if another has thousands of newer matches @slow', () => {
      const store = open()
      store.putPage('ana', '01', [entry('apple of ana', { modified: 1 })])
      for (let page = 0; page < 10; page++) {
        const many = Array.from({ length: 256 }, (_, i) => entry(`apple ${page} ${i}`, { modified: 5 }))
        store.putPage('bob', `${page}`, many)
      }
      assert.deepEqual([...searchSteps(store, 'apple', { limit: 10, provider: 'ana' })], [['apple of ana']])
      assert.deepEqual([...searchSteps(store, 'apple', { limit: 10, provider: 'cho' })], [[]])
    })

    it('returns the metadata of catalog pages without their entries', () => {
      const store = open()
      const [a, b] = [entry('a', { size: 5 }), entry('b', { size: 7 })]
      store.putPage('ana', '01', [a, b])
      assert.deepEqual(store.pageSummaries('ana'), [
        { hash: '01', count: 2, bytes: 12, firstKey: pageKey(a) }
      ])
      assert.deepEqual(store.pageSummaries('bob'), [])
      assert.deepEqual([store.hasPage('ana', '01'), store.hasPage('ana', '02')], [true, false])
    })

    it("lets a batch() callback read its own writes, and returns the callback's result", () => {
      const store = open()
      const apple = entry('apple')
      const result = store.batch(() => {
        store.putPage('ana', '01', [apple])
        store.putPage('ana', '02', [apple])
        store.dropPage('ana', '01')
        return find(store, 'apple')
      })
      assert.deepEqual(result, ['ana:apple'])
      assert.equal(store.count(), 1)
    })

    it('filters by media type', () => {
      const store = open()
      const film = entry('apple film', { mime: 'video/mp4' })
      store.putPage('ana', '01', [entry('apple text'), film, entry('apple odd', { mime: 'a b; c="d"' })])
      for (const text of ['mime:video', 'apple mime:video/mp4', 'mime:image mime:video/*'])
        assert.deepEqual(find(store, text), ['ana:apple film'], text)
    })

    it('agrees with the reference matcher after any sequence of stored and dropped catalog pages @slow', async () => {
      const word = fc.constantFrom('red', 'green', 'Äpple', '東京塔', 'x_y')
      const path = fc.array(word, { minLength: 1, maxLength: 4 }).map(words => words.join(' '))
      const step = fc.record({
        provider: fc.constantFrom('ana', 'bob'),
        hash: fc.constantFrom('01', '02', '03'),
        paths: fc.option(fc.uniqueArray(path, { minLength: 1, maxLength: 4 }))
      })
      const text = fc.constantFrom(
        'red',
        'green red',
        '"red green"',
        'apple -red',
        '東京',
        'y size:<12',
        'red mime:text',
        '東京 -red -green',
        'size:>14 mime:video',
        'red ext:txt',
        '"東京塔 red"'
      )
      await fc.assert(
        fc.property(fc.array(step, { maxLength: 20 }), text, (steps, text) => {
          const store = open()
          const model = new Map<string, { provider: string; entries: Entry[] }>()
          for (const { provider, hash, paths } of steps) {
            // The hash prefix keeps two pages of one provider from sharing an entry.
            const entries = (paths ?? []).map(path => entry(`${hash} ${path}`, { size: path.length }))
            if (paths == null) store.dropPage(provider, hash)
            else store.putPage(provider, hash, entries)
            model.set(`${provider} ${hash}`, { provider, entries })
          }
          const query = parseQuery(text, NOW)
          const all: ProviderEntry[] = [...model.values()].flatMap(({ provider, entries }) =>
            entries.map(entry => ({ provider, entry }))
          )
          const expected = all.filter(({ entry }) => matches(query, entry))
          assert.deepEqual(
            find(store, text).sort(),
            expected.map(o => `${o.provider}:${o.entry.path}`).sort()
          )
          assert.equal(store.count(), all.length)
        }),
        { numRuns: 200 }
      )
    })
  })
}

entryStoreContract('MemoryEntryStore', () => new MemoryEntryStore())
entryStoreContract('CombinedEntries', () => {
  const [own, others] = [new MemoryEntryStore(), new MemoryEntryStore()]
  const storeOf = (provider: string): EntryStore => (provider === 'ana' ? own : others)
  const all = new CombinedEntries({ isBlocked: () => false, self: 'ana', own, others })
  return {
    putPage: (provider, ...page) => storeOf(provider).putPage(provider, ...page),
    dropPage: (provider, hash) => storeOf(provider).dropPage(provider, hash),
    dropProvider: provider => storeOf(provider).dropProvider(provider),
    hasPage: (provider, hash) => storeOf(provider).hasPage(provider, hash),
    pageSummaries: provider => storeOf(provider).pageSummaries(provider),
    page: (provider, hash) => storeOf(provider).page(provider, hash),
    batch: run => run(),
    search: (...query) => all.search(...query),
    byCid: cid => all.byCid(cid),
    count: provider => all.count(provider)
  }
})

const opened: SqliteEntryStore[] = []
let folder: string | undefined
entryStoreContract(
  'SqliteEntryStore',
  () => {
    folder ??= mkdtempSync(join(tmpdir(), 'p2pnode-store-'))
    const store = new SqliteEntryStore(join(folder, `${opened.length}.db`), { tidy: false })
    opened.push(store)
    return store
  },
  async () => {
    for (const store of opened.splice(0)) await store.close()
    if (folder !== undefined) rmSync(folder, { recursive: true })
    folder = undefined
  }
)
entryStoreContract(
  'SqliteEntryStore in memory',
  () => {
    const store = new SqliteEntryStore(undefined)
    opened.push(store)
    return store
  },
  async () => {
    for (const store of opened.splice(0)) await store.close()
  }
)
