/**
 * Tests `private.db` on a full disk, after a kill, and while another node is running.
 */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { open, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { SqlitePrivacyLedgerStore } from '../../src/adapters/sqlite/index.ts'
import { createPrivacyLedgerStore } from '../../src/daemon/core/privacy-ledger-store.ts'
import type { PrivateFile } from '../../src/node/files/share/privacy/ports.ts'
import { SmallDisk, smallDiskSkipReason } from '../network/torture-disk.ts'
import { type TemporaryFolder, temporaryFolder } from './files/temporary.ts'

const STORE = import.meta.resolve('../../src/daemon/core/privacy-ledger-store.ts')

const file = (cid: string): PrivateFile => ({ inode: '1', born: '1', cid, at: 1 })

describe('The database that records privately received files', () => {
  let folder: TemporaryFolder
  let data: string
  let store: SqlitePrivacyLedgerStore
  let setAsidePaths: string[]
  const cids = (): unknown[] => store.records().files.map(({ cid }) => cid)
  async function reopen(meanwhile?: () => Promise<unknown>): Promise<void> {
    await store.close()
    await meanwhile?.()
    store = createPrivacyLedgerStore(data, path => setAsidePaths.push(path))
    await store.open()
  }
  async function addRecords(): Promise<void> {
    await reopen()
    const paths = [{ kind: 'download' as const, download: 'd', path: '/got', expected: ['coming'], at: 1 }]
    store.importRecords({ files: [file('listed'), file('journaled')], paths })
    await store.flush()
  }
  function assertImported(): void {
    assert.deepEqual([cids(), store.downloadsOf('coming')], [['listed', 'journaled'], ['d']])
  }

  beforeEach(async () => {
    folder = await temporaryFolder()
    data = folder.join('data')
    setAsidePaths = []
    store = createPrivacyLedgerStore(data, () => {})
  })
  afterEach(async () => {
    await store.close()
    await folder[Symbol.asyncDispose]()
  })

  it('is not created until there is a record to store', async () => {
    await reopen()
    store.markPathsImported()
    assert.equal(store.hasRecordFor('1', 'a', '/a'), false)
    await reopen()
    assert.deepEqual([existsSync(join(data, 'private.db')), store.gap], [false, undefined])
  })

  it('is marked as damaged as soon as a query hits a corrupt page', async () => {
    await addRecords()
    await reopen(async () => {
      await using database = await open(join(data, 'private.db'), 'r+')
      await database.write('x'.repeat(3 * 4_096), 2 * 4_096)
    })
    const { revision, gap } = store
    assert.deepEqual([gap, store.filesWithInode('1'), store.gap], [undefined, [], 'damaged'])
    assert.notEqual(store.revision, revision)
    await reopen()
    assert.deepEqual([store.gap, setAsidePaths.length], ['damaged', 1])
  })

  it('survives a kill while it is being replaced by its in-memory copy', async () => {
    await addRecords()
    await reopen(() => rename(join(data, 'private.db'), join(data, 'private.db-draft')))
    assertImported()
    assert.equal(store.gap, undefined)
  })

  it('keeps new records in memory while the disk is full, and writes them once space is freed', async function () {
    if (await smallDiskSkipReason()) this.skip()
    await using disk = await SmallDisk.mount(data, 0)
    await using _closed = { [Symbol.asyncDispose]: () => store.close() }
    await addRecords()
    for (const cid of ['first', 'second']) {
      await disk.fill()
      // Writes more than fits in the write-ahead log.
      for (let i = 0; i < 1_000; i++) store.expectCids(cid, [String(i)])
      store.putFile(file(cid))
      await assert.rejects(store.flush(), { reason: 'disk-full' })
      assert.equal(cids().at(-1), cid)
      await rm(join(data, 'ballast'))
      await store.flush()
    }
    await reopen()
    assert.deepEqual([cids(), store.gap], [['listed', 'journaled', 'first', 'second'], undefined])
  })

  it('imports the records of the second node (used for transfers outside the group) while that node is writing', async () => {
    const program = `
      const store = (await import('${STORE}')).createPrivacyLedgerStore(process.argv[1], () => {})
      await store.open()
      for (let i = 0; i < 50; i++) {
        store.putFile({ inode: '1', born: '1', cid: String(i), at: 1 })
        await store.flush()
        console.log(i)
        await new Promise(resolve => setTimeout(resolve, 5))
      }
      process.stdin.resume()`
    await reopen()
    const outside = spawn(process.execPath, ['--input-type=module', '-e', program, join(data, 'outside')])
    const ended = once(outside, 'exit')
    await using running = new AsyncDisposableStack()
    running.defer(async () => {
      outside.kill()
      await ended
    })
    for await (const text of outside.stdout) {
      const last = String(text).trim().split('\n').at(-1)
      await store.importOutsideRecords(AbortSignal.timeout(30_000))
      assert.ok(cids().includes(last))
      if (last === '49') break
    }
    assert.equal(cids().length, 50)
  })
})
