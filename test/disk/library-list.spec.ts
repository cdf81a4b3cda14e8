import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { folderPage, type ListedShare } from '../../src/node/network/library/folder-pages.ts'
import { decodeLibraryMessage, encodeLibraryMessage } from '../../src/wire/library-message.ts'
import {
  comparePositions,
  type FolderPageItem,
  type FolderRequest,
  isFolder
} from '../../src/wire/list-message.ts'
import { openIndex, rowOf, sectionOf } from './index-fixture.ts'

let index: ReturnType<typeof openIndex>
let shares = 0

async function shareOf(name: string, paths: string[]): Promise<ListedShare> {
  const section = sectionOf(name, String(++shares).padStart(4, '0'))
  const { id } = section
  await index.write(
    section,
    paths.map((path, i) => rowOf(section, path, {}, i)),
    []
  )
  await index.buildFolders(section)
  return {
    id,
    name,
    folders: new Map(),
    fileAt: path => index.row(id, path)?.entry,
    folderAt: path => index.folder(id, path),
    namesIn: (path, from) => index.names(id, path, from),
    listing: 'whole'
  }
}

function readAll(shares: ListedShare[], request: FolderRequest): FolderPageItem[] {
  const bytes = encodeLibraryMessage({ type: 'listed', ...folderPage(shares, request) })
  const page = decodeLibraryMessage(bytes)
  assert.ok(page.type === 'listed')
  return [...page.items, ...(page.more ? readAll(shares, { ...request, after: page.items.at(-1) }) : [])]
}

describe('Listing the file index', () => {
  beforeEach(() => {
    index = openIndex()
  })
  afterEach(() => index.close())

  it('returns every file once, sorted by path, and can resume from any item of the listing', async () => {
    const name = fc.constantFrom('a', 'a b', 'a.b', 'a0', 'é', '\uff1a', '\u{1f600}', '\ud7ff')
    const path = fc.array(name, { minLength: 1, maxLength: 3 }).map(parts => `${parts.join('/')}.txt`)
    const property = fc.property(
      fc.array(fc.tuple(name, fc.uniqueArray(path)), { maxLength: 4 }),
      async drawn => {
        const shares = await Promise.all(drawn.map(([name, paths]) => shareOf(name, paths)))
        const { items } = folderPage(shares, { path: '', depth: 'all' })
        assert.deepEqual(items, items.toSorted(comparePositions))
        assert.deepEqual(
          items.flatMap(item => (isFolder(item) ? [] : item.path)),
          drawn.flatMap(([name, paths]) => paths.map(path => `${name}/${path}`)).sort()
        )
        for (const [i, after] of items.entries())
          assert.deepEqual(folderPage(shares, { path: '', depth: 'all', after }).items, items.slice(i + 1))
      }
    )
    await fc.assert(property, { seed: 1, numRuns: 30 })
  })

  it('looks up no more files per request than fit in a result page', async () => {
    const share = await shareOf(
      'Flat',
      Array.from({ length: 5_000 }, (_, i) => `${i}.txt`)
    )
    let lookups = 0
    const counted = { ...share, fileAt: (path: string) => (++lookups ? share.fileAt(path) : undefined) }
    assert.equal(readAll([counted], { path: 'Flat', depth: 'children' }).length, 5_001)
    assert.ok(lookups < 5_050, `${lookups} looks`)
  })

  it('splits a list of long paths into result pages that fit a frame', async () => {
    const deep = `${'é'.repeat(120)}/`.repeat(16)
    const share = await shareOf(
      'Deep',
      Array.from({ length: 200 }, (_, i) => deep + i)
    )
    assert.equal(readAll([share], { path: '', depth: 'all' }).length, 217)
  })

  it('updates the listing and totals of a folder when a file is removed', async () => {
    const share = await shareOf(
      'Music',
      Array.from({ length: 300 }, (_, i) => `a/${i}`)
    )
    const summary = () => {
      const { items } = folderPage([share], { path: 'Music', depth: 'all' })
      return [items.length, items[0]?.files, items[0]?.size, items[0]?.modified]
    }
    assert.deepEqual(summary(), [302, 300, 600, 299])
    await index.write(sectionOf('Music', share.id), [], ['a/299'])
    await index.buildFolders(sectionOf('Music', share.id))
    assert.deepEqual(summary(), [301, 299, 598, 298])
  })

  it('lists neither blocked files nor the files of an unlisted share', async () => {
    const share = await shareOf('Trip', ['a.jpg'])
    const unlisted = [{ ...share, isUnlisted: true }]
    assert.equal(
      folderPage([share], { path: '', depth: 'all' }, cid => cid === share.fileAt('a.jpg')?.cid).items.length,
      1
    )
    assert.equal(folderPage(unlisted, { path: '', depth: 'all' }).items.length, 1)
    assert.deepEqual(folderPage(unlisted, { path: 'Trip/a.jpg', depth: 'item' }).items, [])
  })
})
