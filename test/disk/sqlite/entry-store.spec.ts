import assert from 'node:assert/strict'
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { mock } from 'node:test'
import { entryDatabase } from '../../../src/adapters/sqlite/entry-database.ts'
import { SqliteEntryStore, type SqliteEntryStoreOptions } from '../../../src/adapters/sqlite/index.ts'
import { DatabaseMaintenance } from '../../../src/adapters/sqlite/maintenance.ts'
import { prepareStatements } from '../../../src/adapters/sqlite/statements.ts'
import { CombinedEntries, matchingEntries, parseQuery } from '../../../src/catalog/index.ts'
import { eventually } from '../../../src/testnet/eventually.ts'
import { allMatches, fullPageOf, searchSteps } from '../../contract/entry-store.ts'
import { MemoryEntryStore } from '../../support/memory-entry-store.ts'
import { entries, entry } from '../../unit/catalog/fixtures.ts'

const NOW = 1_750_000_000_000

describe('SqliteEntryStore', () => {
  let folder: string
  let path: string
  let stores: SqliteEntryStore[]

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'p2pnode-sqlite-'))
    path = join(folder, 'others.db')
    stores = []
  })

  afterEach(async () => {
    for (const store of stores) await store.close()
    rmSync(folder, { recursive: true, force: true })
  })

  function open(options: SqliteEntryStoreOptions = {}): SqliteEntryStore {
    // Without the maintenance thread there is no other writer to wait for.
    const store = new SqliteEntryStore(path, { tidy: false, ...(!options.tidy && { busyMs: 0 }), ...options })
    stores.push(store)
    return store
  }

  const find = (store: SqliteEntryStore, text: string): string[] =>
    allMatches(store, text).map(match => match.entry.path)

  const rows = (sql: string): number => {
    using database = new DatabaseSync(path)
    const row = database.prepare(sql).get() as { n: number }
    return row.n
  }

  it('ignores a cursor from before a restart', async () => {
    const first = open()
    first.putPage('ana', '01', entries(3, 'apple'))
    const { cursor } = first.search(parseQuery('apple', NOW), { limit: 2 })
    await first.close()
    const again = open()
    again.putPage('ana', '01', entries(3, 'apple'))
    assert.equal([...searchSteps(again, 'apple', { limit: 9, cursor })].flat().length, 3)
  })

  it('flags a search across several stores as failed if its database is unreadable, while the other stores still return matches', () => {
    const [own, others] = [open(), new MemoryEntryStore()]
    own.putPage('ana', '01', entries(250, 'apple'))
    others.putPage('bob', '01', [entry('apple')])
    damageRows()
    const all = new CombinedEntries({ isBlocked: () => false, self: 'ana', own, others })
    assert.deepEqual(matchingEntries(all, parseQuery('apple', NOW), { limit: 9 }), {
      matches: [{ provider: 'bob', entry: entry('apple') }],
      isFailed: true
    })
  })

  it('counts an entry that is in two catalog pages once, even after falling back to memory', () => {
    const store = open()
    const page = entries(3, 'apple')
    store.putPage('ana', 'waiting 1', page)
    store.putPage('ana', '01', page.slice(1))
    assert.equal(store.count('ana'), 3)
    const blocker = lock()
    store.putPage('bob', '01', [entry('pear')])
    blocker.close()
    assert.ok(store.problem)
    assert.equal(store.count('ana'), 3)
    store.dropPage('ana', 'waiting 1')
    assert.equal(store.count('ana'), 2)
  })

  it('deletes its file on close, and any leftover file on open', async () => {
    const first = open()
    first.putPage('ana', '01', [entry('apple')])
    await first.close()
    assert.equal(existsSync(path), false)
    writeFileSync(path, 'this is no database '.repeat(500))
    assert.equal(open({ onCorrupt: aside => assert.fail(aside) }).count(), 0)
  })

  it('deletes the entries of dropped catalog pages during maintenance, but never an entry that moved to another page', () => {
    const store = open()
    const moves = entry('moving apple')
    store.putPage('ana', '01', [...entries(200, 'apple'), moves])
    store.putPage('ana', '02', [moves])
    store.dropPage('ana', '01')
    assert.equal(rows('select count(*) as n from entry'), 201)
    assert.equal(rows('select sum(count) as n from page where gone = 1'), 200)
    const database = entryDatabase(path, {}).connection
    const swept: number[] = []
    const maintenance = new DatabaseMaintenance(database, page => swept.push(page))
    while (maintenance.purgeDroppedPages() || maintenance.mergeFtsIndex()) {
      // Each call processes one slice.
    }
    maintenance.checkpoint()
    database.close()
    assert.deepEqual(swept, [1])
    assert.equal(rows('select count(*) as n from entry'), 1)
    assert.deepEqual(find(store, 'apple'), ['moving apple'])
  })

  it('deletes dropped entries in its own maintenance thread', async () => {
    const store = open({ tidy: true })
    store.putPage('ana', '01', entries(300, 'apple'))
    store.dropPage('ana', '01')
    const isEmpty = async (): Promise<boolean> => rows('select count(*) as n from entry') === 0
    await eventually(isEmpty, { what: 'entries of the dropped page are deleted' })
  })

  it('keeps its write-ahead log small under continuous writes, even without the maintenance thread', () => {
    const store = open()
    const pages = Array.from({ length: 8 }, (_, i) => entries(250, `page${i}`))
    // Writes four times the log's size limit.
    for (let i = 0; i < 60; i++)
      store.putPage(
        'ana',
        `${i % 8}`,
        pages[i % 8]!.map(each => ({ ...each }))
      )
    const mib = statSync(`${path}-wal`).size / 1024 ** 2
    assert.ok(mib < 24, `${mib} MiB`)
  })

  it('works on a network disk, where connections share no memory', async () => {
    const store = open({ onNetwork: true, tidy: true, onProblem: error => assert.fail(error as Error) })
    store.putPage('ana', '01', entries(3, 'before'))
    store.putPage('ana', '02', entries(300, 'after'))
    store.dropPage('ana', '02')
    store.putPage('ana', '03', entries(4, 'last'))
    await eventually(() => assert.equal(rows("select count(*) n from page where hash = '02'"), 0))
    assert.equal(find(store, 'before').length, 3)
    assert.equal(store.count('ana'), 7)
    assert.equal(existsSync(`${path}-shm`), false)
  })

  it('rebuilds its database on detecting corruption during a batch of writes, and keeps the entries of that batch', () => {
    const reported: string[] = []
    const store = open({ onCorrupt: aside => reported.push(aside) })
    for (let page = 0; page < 20; page++) store.putPage('ana', `${page}`, entries(250, `apple ${page}`))
    damageRows()
    store.batch(() => {
      store.putPage('ana', 'new', [entry('green pear')])
      for (let page = 0; page < 20; page++) store.page('ana', `${page}`)
      store.putPage('ana', 'newer', [entry('yellow pear')])
    })
    assert.deepEqual(reported, [`${path}.corrupt-1`])
    assert.deepEqual(find(store, 'pear').sort(), ['green pear', 'yellow pear'])
    store.putPage('ana', 'last', [entry('red apple')])
    assert.deepEqual(find(store, 'apple'), ['red apple'])
    assert.equal(rows('select count(*) as n from entry'), 3)
  })

  it('caps the total size of a catalog page at MAX_SAFE_INTEGER, and keeps such huge entries after a write error', () => {
    const store = open()
    const size = Number.MAX_SAFE_INTEGER
    store.putPage('ana', '01', [entry('one', { size }), entry('two', { size })])
    assert.equal(store.pageSummaries('ana')[0]?.bytes, size)
    const blocker = lock()
    store.putPage('ana', '02', [entry('three', { size })])
    blocker.close()
    assert.equal(store.count('ana'), 3)
  })

  it('finds all of the thousands of entries that match both the words and the size @slow', () => {
    const store = open()
    store.batch(() => {
      for (let page = 0; page < 50; page++)
        store.putPage('ana', `${page}`, fullPageOf('img', page, { size: page < 8 ? 2_000_000 : 10 }))
    })
    assert.equal(find(store, 'img size:>1MB').length, 8 * 256)
    assert.deepEqual(find(store, 'img 49 7'), ['img 49 7', 'img 7 49'])
  })

  it('uses an index for every candidate lookup, never a full table scan', () => {
    open()
    const database = entryDatabase(path, {}).connection
    const { ids, idsByCid, idsByWords, fitting } = prepareStatements(database)
    const lookups = [ids, idsByCid, idsByWords, fitting].map(({ sourceSQL }) =>
      database
        .prepare(`explain query plan ${sourceSQL}`)
        .all()
        .map(({ detail }) => detail as string)
        .find(detail => / (e|entry|entry_words)( |$)/.test(detail))
    )
    assert.deepEqual(lookups.slice(0, 2), [
      'SEARCH entry USING INTEGER PRIMARY KEY (rowid<?)',
      'SEARCH entry USING COVERING INDEX entry_by_entry (cid=?)'
    ])
    // The full-text index applies both the words and the bound.
    assert.match(lookups[2] ?? '', /INDEX \d+:M1<$/)
    assert.equal(lookups[3], 'SEARCH e USING INTEGER PRIMARY KEY (rowid=?)')
    database.close()
  })

  it('deletes providers that have no catalog pages left', () => {
    const store = open()
    for (let i = 0; i < 1_500; i++) {
      store.putPage(`peer ${i}`, '01', [])
      if (i % 2 === 0) store.dropPage(`peer ${i}`, '01')
    }
    assert.equal(rows('select count(*) as n from provider'), 1_000)
  })

  it('starts in memory if its file cannot be opened', () => {
    mkdirSync(`${path}-journal`)
    const store = open()
    store.putPage('ana', '01', [entry('apple')])
    assert.deepEqual(
      [find(store, 'apple'), store.problem?.message],
      [['apple'], 'unable to open database file']
    )
  })

  it('falls back to memory when a write fails, and can still find and drop the entries', () => {
    const errors: unknown[] = []
    const store = open({ onProblem: error => errors.push(error) })
    const apple = entry('red apple')
    store.putPage('ana', '01', [apple, entry('old apple')])
    const blocker = lock()
    store.batch(() => {
      store.putPage('ana', '02', [entry('new apple')])
      store.dropPage('ana', '01')
    })
    assert.equal(errors.length, 1)
    assert.deepEqual(find(store, 'apple'), ['new apple'])
    assert.deepEqual([store.count(), store.pageSummaries('ana').map(({ hash }) => hash)], [1, ['02']])
    store.dropPage('ana', '02')
    assert.equal(store.count(), 0)
    assert.equal(errors.length, 1)
    blocker.close()
    assert.equal(store.pageSummaries('ana').length, 0)
  })

  it('switches from memory back to disk a minute after a write error, with all entries stored meanwhile', () => {
    const store = open()
    store.putPage('ana', '01', [entry('red apple')])
    const blocker = lock()
    store.putPage('ana', '02', [entry('new apple')])
    blocker.close()
    // The in-memory database must not create a file, despite its `file:` name.
    assert.deepEqual(
      readdirSync('.').filter(name => name.startsWith('file:')),
      []
    )
    const later = performance.now() + 60_000
    const clock = mock.method(performance, 'now', () => later)
    store.putPage('ana', '03', [entry('green apple')])
    clock.mock.restore()
    assert.equal(rows('select count(*) n from entry'), 3)
    store.dropPage('ana', '01')
    assert.deepEqual(find(store, 'apple').sort(), ['green apple', 'new apple'])
  })

  /** Overwrites the database pages of the entry table while the file is open. */
  function damageRows(): void {
    const database = new DatabaseSync(path)
    // Empties the log, which also makes the store drop its cache.
    database.exec('pragma wal_checkpoint(truncate)')
    const found = database.prepare("select pageno from dbstat where name = 'entry' and pagetype = 'leaf'")
    const numbers = found.all().map(row => row.pageno as number)
    database.close()
    const file = openSync(path, 'r+')
    for (const number of numbers) writeSync(file, Buffer.alloc(4_096, 0xff), 0, 4_096, (number - 1) * 4_096)
    closeSync(file)
  }

  /**
   * Takes the write lock until the returned connection is closed. The store cannot distinguish this from a
   * disk that rejects writes.
   */
  function lock(): DatabaseSync {
    const blocker = new DatabaseSync(path)
    blocker.exec('begin immediate')
    return blocker
  }
})
