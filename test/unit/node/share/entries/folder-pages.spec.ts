import assert from 'node:assert/strict'
import fc from 'fast-check'
import { folderPage, type ListedShare } from '../../../../../src/node/share/entries/folder-pages.ts'
import { FolderTree } from '../../../../../src/node/share/entries/folder-tree.ts'
import { decodeLibraryMessage, encodeLibraryMessage } from '../../../../../src/wire/library-message.ts'
import {
  comparePositions,
  type FolderRequest,
  type Item,
  isFolder
} from '../../../../../src/wire/list-message.ts'

const cid = 'bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku'

function shareOf(name: string, id: string, paths: string[]): ListedShare {
  const files = new Map(
    paths.map((path, i) => [path, { cid, name: '', path, size: 2, mime: '', modified: i }])
  )
  const tree = new FolderTree()
  for (const file of files) tree.set(...file)
  return { id, name, tree, folders: new Map(), fileAt: path => files.get(path), listing: 'whole' }
}

function readAll(shares: ListedShare[], request: FolderRequest): Item[] {
  const bytes = encodeLibraryMessage({ type: 'listed', ...folderPage(shares, request) })
  const page = decodeLibraryMessage(bytes)
  assert.ok(page.type === 'listed')
  return [...page.items, ...(page.more ? readAll(shares, { ...request, after: page.items.at(-1) }) : [])]
}

describe('folderPage', () => {
  it('lists every file once in path order, and continues after any item', () => {
    const name = fc.constantFrom('a', 'a b', 'a.b', 'a0', 'é')
    const path = fc.array(name, { minLength: 1, maxLength: 3 }).map(parts => `${parts.join('/')}.txt`)
    const property = fc.property(fc.array(fc.tuple(name, fc.uniqueArray(path)), { maxLength: 4 }), drawn => {
      const shares = drawn.map(([name, paths], i) => shareOf(name, String(i), paths))
      const { items } = folderPage(shares, { path: '', depth: 'all' })
      assert.deepEqual(items, items.toSorted(comparePositions))
      assert.deepEqual(
        items.flatMap(item => (isFolder(item) ? [] : item.path)),
        drawn.flatMap(([name, paths]) => paths.map(path => `${name}/${path}`)).sort()
      )
      for (const [i, after] of items.entries())
        assert.deepEqual(folderPage(shares, { path: '', depth: 'all', after }).items, items.slice(i + 1))
    })
    fc.assert(property, { seed: 1, numRuns: 30 })
  })

  it('looks at no more files than a page holds', () => {
    const share = shareOf(
      'Flat',
      '1',
      Array.from({ length: 5_000 }, (_, i) => `${i}.txt`)
    )
    let looks = 0
    const counted = { ...share, fileAt: (path: string) => (++looks ? share.fileAt(path) : undefined) }
    assert.equal(readAll([counted], { path: 'Flat', depth: 'children' }).length, 5_001)
    assert.ok(looks < 5_050, `${looks} looks`)
  })

  it('splits a list of long paths into pages that fit a frame', () => {
    const deep = `${'é'.repeat(120)}/`.repeat(16)
    const share = shareOf(
      'Deep',
      '1',
      Array.from({ length: 200 }, (_, i) => deep + i)
    )
    assert.equal(readAll([share], { path: '', depth: 'all' }).length, 217)
  })

  it('keeps the totals and names of a folder current', () => {
    const share = shareOf(
      'Music',
      '1',
      Array.from({ length: 300 }, (_, i) => `a/${i}`)
    )
    const summary = () => {
      const { items } = folderPage([share], { path: 'Music', depth: 'all' })
      return [items.length, items[0]?.files, items[0]?.size, items[0]?.modified]
    }
    assert.deepEqual(summary(), [302, 300, 600, 299])
    share.tree.delete('a/299')
    assert.deepEqual(summary(), [301, 299, 598, 298])
  })

  it('lists neither blocked files nor those of an unlisted share', () => {
    const share = shareOf('Trip', '1', ['a.jpg'])
    const unlisted = [{ ...share, isUnlisted: true }]
    assert.equal(folderPage([share], { path: '', depth: 'all' }, () => true).items.length, 1)
    assert.equal(folderPage(unlisted, { path: '', depth: 'all' }).items.length, 1)
    assert.deepEqual(folderPage(unlisted, { path: 'Trip/a.jpg', depth: 'item' }).items, [])
  })
})
