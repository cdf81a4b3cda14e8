/**
 * Tests the catalog database on a real full disk.
 */
import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import { SqliteEntryStore } from '../../src/adapters/sqlite/index.ts'
import { allMatches } from '../contract/entry-store.ts'
import { SmallDisk, smallDiskSkipReason } from '../network/torture-disk.ts'
import { entries, peer } from '../unit/catalog/fixtures.ts'

const ANA = peer('ana')

describe('The catalog on a full disk', () => {
  it('keeps both stored and unwritten entries searchable, and writes the unwritten ones once space is free', async function () {
    const why = await smallDiskSkipReason()
    if (why !== undefined) {
      ;(this.test as { title: string }).title += ` [skipped: ${why}]`
      this.skip()
    }
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-test-'))
    try {
      await using disk = await SmallDisk.mount(folder, 0)
      const path = join(folder, 'catalog.db')
      const errors: unknown[] = []
      const store = new SqliteEntryStore(path, { onProblem: error => errors.push(error) })
      store.putPage(ANA, 'before', entries(100, 'before'))
      await disk.fill()
      for (let page = 0; page < 40; page++) store.putPage(ANA, `page ${page}`, entries(100, `late${page}`))
      assert.match(String(errors[0]), /full/)
      assert.equal(store.problem, errors[0])
      const found = (text: string): number => allMatches(store, text).length
      assert.equal(store.count(), 4_100)
      assert.equal(found('before'), 100)
      assert.equal(found('late39'), 100)

      await disk.heal()
      const later = performance.now() + 60_000
      const clock = mock.method(performance, 'now', () => later)
      store.putPage(ANA, 'after', entries(100, 'after'))
      clock.mock.restore()
      assert.equal(store.problem, undefined)
      assert.equal(store.count(), 4_200)
      assert.equal(store.page(ANA, 'page 39')?.length, 100)
      await store.close()
    } finally {
      await rm(folder, { recursive: true, force: true })
    }
  })
})
