import assert from 'node:assert/strict'
import { MAX_LISTED_ROWS } from '../../../../../src/node/api/limits.ts'
import type { ResultRowStore, SavedResultRow } from '../../../../../src/node/network/node-ports.ts'
import { ListedRows } from '../../../../../src/node/network/search/listed-rows.ts'

const row = (name: string): SavedResultRow => ({ cid: `cid of ${name}`, name, size: 1 })

describe('ListedRows, which remembers the numbered results last shown in each terminal,', () => {
  let saved: SavedResultRow[]
  let rows: ListedRows
  const store: ResultRowStore = {
    load: async () => saved,
    save: async all => {
      saved = [...all]
    }
  }

  beforeEach(() => {
    saved = []
    rows = new ListedRows(store, assert.ifError)
  })

  const list = async (terminal: string | undefined, ...names: string[]): Promise<void> => {
    const listed = rows.beginList(terminal)
    for (const [i, name] of names.entries()) listed.set(i + 1, row(name))
    listed.saveSoon()
    await rows.flush()
  }
  const nameOf = async (number: number, terminal?: string): Promise<string> =>
    (await rows.get(number, terminal)).name

  it('refuses to continue an incomplete or interrupted search, instead of returning the continuation token of an earlier search', () => {
    const listed = new ListedRows({ load: async () => [], save: async () => {} }, assert.ifError)
    listed.beginList('one').recordSearch({ next: 'token' })
    listed.beginList('one', 'token').recordSearch()
    assert.equal(listed.continuationTokenOf('one'), 'token')
    listed.beginList('one').recordSearch({ truncated: true })
    assert.throws(() => listed.continuationTokenOf('one'), /was incomplete/)
    listed.beginList('one').recordSearch()
    assert.throws(() => listed.continuationTokenOf('one'), /was interrupted/)
  })

  it('keeps the rows of the last list when a search is refused or finds nothing', async () => {
    await list('one', 'a', 'b')
    await list('one')
    assert.equal(await nameOf(2, 'one'), 'b')
    rows = new ListedRows(store, assert.ifError)
    assert.equal(await nameOf(2, 'one'), 'b')
  })

  it("resolves a row number in the caller's own terminal, or in the most recent list if the caller names no terminal", async () => {
    await list('one', 'a')
    await list('two', 'b')
    assert.deepEqual([await nameOf(1, 'one'), await nameOf(1, 'two')], ['a', 'b'])
    assert.deepEqual([await nameOf(1), await nameOf(1, '')], ['b', 'b'])
    await list(undefined, 'c')
    assert.deepEqual([await nameOf(1, 'one'), await nameOf(1)], ['a', 'c'])
  })

  it('does not resolve a row number that only another terminal has listed', async () => {
    await list('one', 'a')
    const message = 'this terminal has no search results yet: run a search first, or use a cid'
    await assert.rejects(rows.get(1, 'two'), { message })
    rows = new ListedRows(store, assert.ifError)
    await assert.rejects(rows.get(1, 'two'), { message })
    assert.equal(await nameOf(1, 'one'), 'a')
  })

  it('lets every terminal use rows that an earlier release saved without a terminal id', async () => {
    saved = [row('old')]
    assert.deepEqual([await nameOf(1, 'one'), await nameOf(1)], ['old', 'old'])
  })

  it('resolves row numbers from a search that is still running, until the same terminal starts a newer list', async () => {
    const slow = rows.beginList('one')
    slow.set(1, row('slow'))
    assert.equal(await nameOf(1, 'one'), 'slow')
    await list('one', 'quick')
    slow.set(2, row('more'))
    slow.saveSoon()
    await rows.flush()
    assert.equal(await nameOf(1, 'one'), 'quick')
    assert.deepEqual(saved, [{ ...row('quick'), terminal: 'one' }])
  })

  it('saves only the newest result list if several lists are completed while a disk write is in progress', async () => {
    const disk = Promise.withResolvers<void>()
    const written: string[] = []
    const save = async (all: readonly SavedResultRow[]): Promise<void> => {
      await disk.promise
      written.push(...all.map(({ name }) => name))
    }
    rows = new ListedRows({ ...store, save }, assert.ifError)
    for (const name of ['a', 'b', 'c']) {
      const listed = rows.beginList()
      listed.set(1, row(name))
      listed.saveSoon()
      assert.equal(await nameOf(1), name)
    }
    disk.resolve()
    await rows.flush()
    assert.deepEqual(written, ['a', 'c'])
  })

  it('reports a failed save, and keeps the rows in memory', async () => {
    const full = new Error('the disk is full')
    const errors: unknown[] = []
    rows = new ListedRows({ ...store, save: () => Promise.reject(full) }, error => errors.push(error))
    await list('one', 'a')
    assert.deepEqual([await nameOf(1), errors], ['a', [full]])
  })

  it('rejects an out-of-range row number with an error that gives the valid range', async () => {
    await assert.rejects(rows.get(1), { message: /^there is no row 1: search first/ })
    await list('one', 'a')
    await assert.rejects(rows.get(0, 'one'), { message: 'there is no row 0: the last list ends at row 1' })
    const many = rows.beginList('one')
    for (let i = 1; i <= MAX_LISTED_ROWS + 1; i++) many.set(i, row(`${i}`))
    assert.equal(await nameOf(MAX_LISTED_ROWS, 'one'), `${MAX_LISTED_ROWS}`)
    await assert.rejects(
      rows.get(MAX_LISTED_ROWS + 1, 'one'),
      /only the first 10000 rows can be selected by number/
    )
  })
})
