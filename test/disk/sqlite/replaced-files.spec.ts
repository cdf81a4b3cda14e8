/**
 * Databases whose files another program deletes or replaces while they are open.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import {
  SqliteDownloadedFileIndex,
  SqliteEntryStore,
  SqlitePublishedPathStore
} from '../../../src/adapters/sqlite/index.ts'
import { SqliteRestrictedCidStore } from '../../../src/adapters/sqlite/restricted-cid-store.ts'
import { createPrivacyLedgerStore } from '../../../src/daemon/core/privacy-ledger-store.ts'
import { requires } from '../../support/platform.ts'
import { entry } from '../../unit/catalog/fixtures.ts'
import { temporaryFolder } from '../files/temporary.ts'
import { openIndex, rowOf, sectionOf } from '../index-fixture.ts'

interface Store {
  add(name: string): unknown
  has(name: string): boolean
  close(): unknown
}

const SECTION = sectionOf('Photos')

const STORES: Record<string, (path: string, onCorrupt: () => void) => Store> = {
  'files.db'(path, onCorrupt) {
    const index = openIndex(path, { onCorrupt })
    return {
      add: name => index.write(SECTION, [rowOf(SECTION, name)], []),
      has: name => index.row(SECTION.id, name) !== undefined,
      close: () => index.close()
    }
  },
  'others.db'(path, onCorrupt) {
    const store = new SqliteEntryStore(path, { onCorrupt, tidy: false })
    return {
      add: name => store.putPage('ana', name, [entry(name)]),
      has: name => store.page('ana', name) !== undefined,
      close: () => store.close()
    }
  },
  'published.db'(path, onCorrupt) {
    const store = new SqlitePublishedPathStore(path, { onCorrupt })
    return {
      add: name => store.update('share', new Map([[name, 'cid']])),
      has: name => store.cidAt('share', name) !== undefined,
      close: () => store.close()
    }
  },
  'placed.db'(path, onCorrupt) {
    const store = new SqliteDownloadedFileIndex(path, onCorrupt)
    return {
      add: id => store.create({ id, target: id, root: id, isFolder: true }),
      has: id => store.localCopy(id) !== undefined,
      close: () => store.close()
    }
  },
  'restricted.db'(path, onCorrupt) {
    const store = new SqliteRestrictedCidStore(path, onCorrupt)
    return {
      add: cid => store.put([{ cid, name: cid, peers: [] }]),
      has: cid => store.get(cid) !== undefined,
      close: () => store.close()
    }
  },
  'private.db'(path, onCorrupt) {
    const store = createPrivacyLedgerStore(join(path, '..'), () => {
      assert.equal(store.gap, 'damaged')
      onCorrupt()
    })
    return {
      add(cid) {
        store.putFile({ inode: '1', born: '1', cid, at: 1 })
        return store.flush()
      },
      has: cid => store.earliestArrivalsOf(cid).length > 0,
      close: () => store.close()
    }
  }
}

/**
 * Shell commands that damage a database. The database is `$0`, and the folder `old` has an earlier copy of
 * its files.
 */
const CORRUPTIONS = {
  deleted: 'rm "$0"*',
  'deleted without its log': 'rm "$0"',
  'missing its write-ahead log': 'rm "$0-wal"',
  'replaced by an older copy': 'mv old/* .',
  'overwritten with an older copy': 'cp old/* .'
}

function shell(folder: string, command: string, name: string): void {
  execFileSync('sh', ['-c', command, name], { cwd: folder })
}

describe('The corruption check of an open SQLite store', function () {
  requires(this, 'a POSIX shell')

  for (const [name, open] of Object.entries(STORES)) {
    for (const [harm, command] of Object.entries(CORRUPTIONS))
      it(`reports damage when ${name} is ${harm}, after which the store still accepts writes`, async () => {
        await using folder = await temporaryFolder()
        let damages = 0
        const store = open(folder.join(name), () => damages++)
        await using _closed = { [Symbol.asyncDispose]: async () => void (await store.close()) }
        await store.add('first')
        shell(folder.path, 'mkdir old; cp "$0"* old', name)
        await store.add('second')
        shell(folder.path, command, name)
        await nextTurn()
        const isRescued = !['files.db', 'others.db'].includes(name) && !command.startsWith('cp')
        assert.deepEqual([store.has('first'), store.has('second'), damages], [isRescued, isRescued, 1])
        await store.add('third')
        assert.deepEqual([store.has('third'), existsSync(folder.join(name)), damages], [true, true, 1])
      })

    it(`reports no damage when ${name} is backed up or its permissions change`, async () => {
      await using folder = await temporaryFolder()
      const store = open(folder.join(name), assert.fail)
      await using _closed = { [Symbol.asyncDispose]: async () => void (await store.close()) }
      for (let i = 0; i < 20; i++) await store.add(`file ${i}`)
      shell(folder.path, 'mkdir old; cp "$0"* old; chmod -R g+r .', name)
      await store.add('last')
      assert.ok(store.has('file 0'))
    })
  }

  it('reports damage when others.db is overwritten with a larger backup made before the store was reopened', async () => {
    await using folder = await temporaryFolder()
    let damages = 0
    for (const count of [5, 1]) {
      const store = STORES['others.db']!(folder.join('others.db'), () => damages++)
      for (let i = 0; i < count; i++) store.add(`file ${i}`)
      shell(folder.path, count > 1 ? 'mkdir old; cp "$0"* old' : 'cp old/* .', 'others.db')
      store.has('file 0')
      await store.close()
    }
    assert.equal(damages, 1)
  })

  it('reports damage when files.db is deleted during a write by the worker thread, and that write still succeeds', async () => {
    await using folder = await temporaryFolder()
    let damages = 0
    await using index = openIndex(folder.join('files.db'), { onCorrupt: () => damages++, onError: () => {} })
    await index.write(SECTION, [rowOf(SECTION, 'first')], [])
    const rows = Array.from({ length: 300 }, (_, i) => rowOf(SECTION, `new ${i}`))
    const written = index.write(SECTION, rows, [])
    shell(folder.path, CORRUPTIONS.deleted, 'files.db')
    await written
    assert.deepEqual([index.section(SECTION.id)?.files, damages], [300, 1])
  })
})
