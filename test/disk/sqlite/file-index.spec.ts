import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import type { SqliteFileIndex } from '../../../src/adapters/sqlite/index.ts'
import { parseQuery } from '../../../src/catalog/index.ts'
import { FolderTree } from '../../../src/node/files/share/entries/folder-tree.ts'
import type { NewRow } from '../../../src/node/network/library/ports.ts'
import type { Entry } from '../../../src/wire/entry.ts'
import { MemoryPages } from '../../support/memory-pages.ts'
import { cidOf } from '../../unit/catalog/fixtures.ts'
import { temporaryFolder } from '../files/temporary.ts'
import { openIndex, rowOf, sectionOf } from '../index-fixture.ts'

const [a, b] = [sectionOf('a'), sectionOf('b')]

const range = (from: number, count: number): number[] => Array.from({ length: count }, (_, i) => from + i)

function entriesOf(index: SqliteFileIndex, section: string): Entry[] {
  return [...index.rowsBelow(section, '')].flat().flatMap(row => (row.withheld ? [] : row.entry))
}

async function assertPages(
  index: SqliteFileIndex,
  sections: string[],
  blocked: string[] = []
): Promise<void> {
  const expected = new MemoryPages()
  expected.change(
    sections.flatMap(id => entriesOf(index, id)).filter(({ cid }) => !blocked.includes(cid)),
    []
  )
  const pages = await index.updatePages({ sections, blocked, keep: [] })
  assert.deepEqual(pages, await expected.rebuildPages([]))
  for (const { hash } of pages) assert.ok(Buffer.from(index.page(hash)!).equals(expected.page(hash)!))
}

function search(index: SqliteFileIndex, text: string, sections: string[], limit = 7): string[] {
  const paths: string[] = []
  let cursor: string | undefined
  do {
    const end = paths.length + limit
    cursor = index.search({
      query: parseQuery(text, 0),
      cursor,
      usesTags: false,
      includes: id => sections.includes(id),
      visit: row => paths.length < end && paths.push(row.entry.path) > 0
    })
  } while (cursor !== undefined)
  return paths
}

describe('The file index', () => {
  it('builds the same catalog pages as a peer builds from the same entries, after any changes @slow', async () => {
    const step = fc.record({
      section: fc.constantFrom(a, b),
      from: fc.nat(600),
      count: fc.constantFrom(1, 30, 300, 700),
      kind: fc.constantFrom('add', 'add', 'equal', 'withhold', 'remove'),
      announced: fc.subarray(['a', 'b'], { minLength: 1 }),
      blocked: fc.subarray([cidOf('equal'), cidOf('d1/1')])
    })
    const property = fc.property(fc.array(step, { minLength: 3, maxLength: 6 }), async steps => {
      await using index = openIndex()
      for (const { section, from, count, kind, announced, blocked } of steps) {
        const paths = range(from, count).map(i => `d${i % 3}/${i}`)
        const more: Partial<NewRow> =
          kind === 'equal' ? { cid: cidOf('equal') } : kind === 'withhold' ? { withheld: 'private' } : {}
        if (kind === 'remove') await index.write(section, [], paths)
        else
          await index.write(
            section,
            paths.map(path => rowOf(section, path, more)),
            []
          )
        await assertPages(index, announced, blocked)
      }
    })
    await fc.assert(property, { seed: 1, numRuns: 12 })
  })

  it("retains an outdated catalog page only while updatePages() receives that page's hash in its `keep` option", async () => {
    await using index = openIndex()
    await index.write(a, [rowOf(a, '1')], [])
    const update = (keep: string[]) => index.updatePages({ sections: ['a'], blocked: [], keep })
    const { hash } = (await update([]))[0]!
    await index.write(a, [rowOf(a, '2')], [])
    await update([hash])
    await update([hash])
    assert.ok(index.page(hash))
    await update([])
    assert.equal(index.page(hash), undefined)
  })

  it('computes the same folder cids and DAG nodes as an in-memory tree, with and without shards @slow', async () => {
    await using index = openIndex()
    const paths = new Set<string>()
    const pathOf = (i: number): string => `in/${'n'.repeat(200)}${i}${i % 50 === 0 ? '/file' : ''}`
    const shardCounts = new Set<boolean>()
    for (const [added, removed] of [
      [range(0, 900), []],
      [range(900, 400), []],
      [range(1_300, 3), range(49, 3)],
      [[], range(100, 600)],
      [range(100, 600), []],
      [[], range(1, 1_302)]
    ] as Array<[number[], number[]]>) {
      await index.write(
        a,
        added.map(i => rowOf(a, pathOf(i))),
        removed.map(pathOf)
      )
      await index.buildFolders(a)
      for (const i of added) paths.add(pathOf(i))
      for (const i of removed) paths.delete(pathOf(i))
      const tree = new FolderTree()
      for (const path of paths) tree.set(path, { cid: cidOf(path), size: 2, modified: 0 })
      for (const _ of tree.build());
      assert.equal(index.section('a')?.cid, tree.cid)
      const cid = index.folder('a', 'in')?.cid as string
      const nodes = await index.directoryNodes([...index.foldersWithCid(cid)][0]!, cid)
      const hex = (all: Uint8Array[] = []) => all.map(each => Buffer.from(each).toString('hex'))
      assert.deepEqual(hex(nodes), hex(await tree.find(cid)?.innerNodes()))
      shardCounts.add(nodes!.length > 1)
    }
    assert.equal(shardCounts.size, 2)
  })

  it('finds each match once, the newest first, and only in the given index sections', async () => {
    await using index = openIndex()
    for (const section of [a, b])
      await index.write(
        section,
        range(0, 40).map(i => rowOf(section, `${i % 2 ? 'red' : 'blue'} ${i}`)),
        []
      )
    const red = range(0, 20).map(i => `red ${39 - 2 * i}`)
    assert.deepEqual(
      search(index, 'red', ['a']),
      red.map(name => `a/${name}`)
    )
    assert.equal(new Set(search(index, 'red', ['a', 'b'])).size, 40)
    assert.deepEqual([...index.rowsWithCid(cidOf('red 1'))].map(({ section }) => section).sort(), ['a', 'b'])
  })

  it('still returns a matching file that moves to an already searched share between two calls of a paginated search', async () => {
    await using index = openIndex()
    await index.write(a, [rowOf(a, 'song 1'), rowOf(a, 'song 2')], [])
    await index.write(b, [rowOf(b, 'other')], [])
    const paths: string[] = []
    const step = (cursor: string | undefined, limit: number) =>
      index.search({
        query: parseQuery('song', 0),
        cursor,
        usesTags: false,
        includes: () => true,
        visit: row => paths.length < limit && paths.push(row.entry.path) > 0
      })
    const cursor = step(undefined, 1)
    for (const i of range(0, 100)) await index.write(b, [rowOf(b, i === 0 ? 'song 1' : `${i}`)], [])
    await index.write(a, [], ['song 1'])
    assert.deepEqual([step(cursor, 9), paths], [undefined, ['a/song 2', 'b/song 1']])
  })

  it('hides a dropped index section immediately, and deletes its rows in the background', async () => {
    await using folder = await temporaryFolder()
    await using index = openIndex(folder.join('files.db'))
    const rows = range(0, 1_000).map(i => rowOf(a, `song ${i}`))
    await index.write(a, rows, [])
    await assertPages(index, ['a'])
    await index.drop('a')
    assert.deepEqual([search(index, 'song', ['a', '']), [...index.rowsWithCid(cidOf('song 1'))]], [[], []])
    await index.write(a, [rowOf(a, 'song')], [])
    await assertPages(index, ['a'])
    assert.equal(index.cidOf(rows[0]!.file), cidOf('song 0'))
  })
})
