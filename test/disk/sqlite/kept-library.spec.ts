import assert from 'node:assert/strict'
import { SqliteEntryStore } from '../../../src/adapters/sqlite/index.ts'
import { OfflineMemberLibrary } from '../../../src/node/network/library/offline-member-library.ts'
import type { FolderPageItem } from '../../../src/wire/list-message.ts'
import { entry, peer } from '../../unit/catalog/fixtures.ts'
import { temporaryFolder } from '../files/temporary.ts'

const [ANA, BEN] = [peer('ana'), peer('ben')]
const FLAT = Array.from({ length: 1_100 }, (_, i) => `Music/flat/${i}`)
/** Names that sort just before and after the paths inside `a`. */
const NEAR = [
  'Music/a',
  'Music/a b/x',
  'Music/a.txt',
  'Music/a/x',
  'Music/a/y/z',
  'Music/a0',
  'Music/😀/x',
  'notes'
]

describe('The stored catalog of an offline group member', () => {
  it("can be browsed by folder after the database is reopened, and shows neither withdrawn files nor other members' files @slow", async () => {
    await using folder = await temporaryFolder()
    const open = () => new SqliteEntryStore(folder.join('kept.db'), { isPersistent: true, tidy: false })
    const first = open()
    first.putPage(ANA, 'near', [
      ...NEAR.map(path => entry(path, { size: 1 })),
      entry('Music', { mime: 'inode/directory' })
    ])
    first.putPage(
      ANA,
      'flat',
      FLAT.map(path => entry(path, { size: 2 }))
    )
    first.putPage(ANA, 'gone', [entry('Music/a/withdrawn')])
    first.putPage(BEN, 'other', [entry('Music/a/of Ben')])
    first.dropPage(ANA, 'gone')
    await first.close()
    const store = open()
    await using _closing = { [Symbol.asyncDispose]: () => store.close() }
    const catalog = {
      providers: () => [ANA, BEN],
      hasConsistentPages: () => true,
      head: () => undefined,
      stateOf: () => 'whole' as const
    }
    const library = new OfflineMemberLibrary({ catalog, store, isOffline: () => true, clock: Date })
    const children = (path: string) =>
      library
        .list(ANA, { path, depth: 'children' })
        .items.map(({ path, files, size }) => `${path} ${files} ${size}`)

    assert.deepEqual(children(''), ['Music 1107 2207', 'notes 1 1'])
    assert.deepEqual(children('Music').slice(1), [
      'Music/a 1 1',
      'Music/a b 1 1',
      'Music/a.txt 1 1',
      'Music/a 2 2',
      'Music/a0 1 1',
      'Music/flat 1100 2200',
      'Music/😀 1 1'
    ])
    assert.equal(children('Music/flat').length, 1 + FLAT.length)
    const all: FolderPageItem[] = []
    for (let more = true; more;) {
      const page = library.list(ANA, { path: '', depth: 'all', after: all.at(-1) })
      all.push(...page.items)
      more = page.more
    }
    assert.deepEqual(all.map(({ path }) => path).sort(), ['Music', ...NEAR, ...FLAT].sort())
    assert.equal(library.fileCountOf(ANA), NEAR.length + FLAT.length)
  })
})
