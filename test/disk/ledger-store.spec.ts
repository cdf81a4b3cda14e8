/**
 * Tests `private.db` and the migration of a data folder to it: on a full disk, after a kill, and while
 * another node is running.
 */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, statSync } from 'node:fs'
import { open, readdir, readFile, rename, rm, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { LevelDatastore } from 'datastore-level'
import { Key } from 'interface-datastore'
import type { SqlitePrivacyLedgerStore } from '../../src/adapters/sqlite/index.ts'
import { openDataFolder } from '../../src/adapters/system/data-folder.ts'
import { createPrivacyLedgerStore } from '../../src/daemon/core/privacy-ledger-store.ts'
import type { PrivateFile } from '../../src/node/files/share/privacy/ports.ts'
import { SmallDisk, smallDiskSkipReason } from '../network/torture-disk.ts'
import { writeTree } from '../support/file-tree.ts'
import { type TemporaryFolder, temporaryFolder } from './files/temporary.ts'

const STORE = import.meta.resolve('../../src/daemon/core/privacy-ledger-store.ts')
const FOLDER = import.meta.resolve('../../src/adapters/system/data-folder.ts')
const KEY = new Key('/peers/ann')

const file = (cid: string): PrivateFile => ({ inode: '1', born: '1', cid, at: 1 })
const JOURNAL = `${JSON.stringify([
  ['1:1:removed', null],
  ['1:1:journaled', file('journaled')]
])}\n`
/** The privacy ledger's JSON files as version 0.4.0 leaves them after a crash. */
const JSON_LEDGER = {
  'private-files.json': JSON.stringify([file('listed'), file('removed')]),
  'private-files.json.journal': JOURNAL,
  'private-paths.json': JSON.stringify([
    { kind: 'download', download: 'd', path: '/got', expected: ['coming'], at: 1 }
  ]),
  'witnesses/private-files.json': '1',
  'witnesses/private-files.json.journal': String(JOURNAL.length),
  'witnesses/private-paths.json': '1'
}

describe('The database that records privately received files', () => {
  let folder: TemporaryFolder
  let data: string
  let store: SqlitePrivacyLedgerStore
  let setAsidePaths: string[]
  const cids = (): unknown[] => store.records().files.map(({ cid }) => cid)
  const jsonFiles = async (): Promise<string[]> =>
    (await readdir(data, { recursive: true })).filter(name => name.includes('private-')).sort()
  async function reopen(meanwhile?: () => Promise<unknown>): Promise<void> {
    await store.close()
    await meanwhile?.()
    store = createPrivacyLedgerStore(data, path => setAsidePaths.push(path))
    await store.open()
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

  it('imports and deletes the legacy JSON files, including their journal and their damage marker', async () => {
    await reopen(() => writeTree(data, { ...JSON_LEDGER, 'private-files.damaged': 'restored' }))
    assert.deepEqual(await jsonFiles(), [])
    await reopen()
    assertImported()
    assert.deepEqual([store.gap, store.hasPaths, setAsidePaths], ['restored', true, []])
  })

  const corruptions: Record<string, () => Promise<unknown>> = {
    'list is lost': () => rm(join(data, 'private-paths.json')),
    'list is truncated': () => truncate(join(data, 'private-paths.json'), 5),
    'list is an old copy': () =>
      writeTree(data, {
        'private-paths.json': '[]',
        'witnesses/private-paths.json.versions': 'later 4f53cda18c2baa0c'
      }),
    'journal is lost': () => rm(join(data, 'private-files.json.journal')),
    'journal is truncated': () => truncate(join(data, 'private-files.json.journal'), 5)
  }
  for (const [what, corrupt] of Object.entries(corruptions))
    it(`imports the readable legacy records, and marks itself as damaged, when a legacy JSON ${what}`, async () => {
      await reopen(() => writeTree(data, JSON_LEDGER).then(corrupt))
      await reopen()
      assert.deepEqual(
        [cids()[0], store.gap, setAsidePaths.length],
        ['listed', 'damaged', what.endsWith('lost') ? 0 : 1]
      )
    })

  it('is marked as damaged as soon as a query hits a corrupt page', async () => {
    await reopen(() => writeTree(data, JSON_LEDGER))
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
    await reopen(() => writeTree(data, JSON_LEDGER))
    await reopen(() => rename(join(data, 'private.db'), join(data, 'private.db-draft')))
    assertImported()
    assert.equal(store.gap, undefined)
  })

  it('keeps imported and new records in memory while the disk is full, and writes them once space is freed', async function () {
    if (await smallDiskSkipReason()) this.skip()
    await using disk = await SmallDisk.mount(data, 0)
    await using _closed = { [Symbol.asyncDispose]: () => store.close() }
    await writeTree(data, JSON_LEDGER)
    const before = await jsonFiles()
    await disk.fill()
    await reopen()
    assertImported()
    assert.deepEqual(await jsonFiles(), before)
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
    assert.deepEqual(await jsonFiles(), [])
  })

  it('imports the JSON files of the second node (used for transfers outside the group) once, and does not delete them', async () => {
    await reopen(() => writeTree(join(data, 'outside'), JSON_LEDGER))
    await store.importOutsideRecords(AbortSignal.timeout(30_000))
    const { revision } = store
    await reopen()
    await store.importOutsideRecords(AbortSignal.timeout(30_000))
    assert.deepEqual([cids(), store.revision], [['listed', 'journaled'], revision])
    assert.equal((await jsonFiles()).length, 6)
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

  it('completes an upgrade that was killed at any step @long', async function () {
    this.timeout(300_000)
    const program = `
      import fs from 'node:fs'
      import { syncBuiltinESMExports } from 'node:module'
      import { DatabaseSync } from 'node:sqlite'
      const [{ openDataFolder }, { createPrivacyLedgerStore }] = [await import('${FOLDER}'), await import('${STORE}')]
      let left = Number(process.argv[2])
      const steps = [[fs, 'rmSync'], [fs, 'writeFileSync'], [fs.promises, 'rename'], [DatabaseSync.prototype, 'exec']]
      for (const [object, name] of steps) {
        const original = object[name]
        object[name] = function (...values) {
          const isChange = name === 'exec' ? values[0] === 'commit' : name !== 'rmSync' || fs.existsSync(values[0])
          if (isChange && left-- === 0) process.kill(process.pid, 'SIGKILL')
          return original.apply(this, values)
        }
      }
      syncBuiltinESMExports()
      await openDataFolder(process.argv[1])
      await createPrivacyLedgerStore(process.argv[1], () => {}).open()`
    for (let step = 0, status: number | null = null; status !== 0; step++) {
      await store.close()
      data = folder.join(`data-${step}`)
      await writeTree(data, JSON_LEDGER)
      const old = new LevelDatastore(join(data, 'datastore'))
      await old.open()
      await old.put(KEY, new Uint8Array(1))
      await old.close()
      const run = spawnSync(process.execPath, ['--input-type=module', '-e', program, data, String(step)])
      assert.equal(String(run.stderr).replace(/.*(ExperimentalWarning|trace-warnings).*\n/g, ''), '')
      status = run.status
      assert.ok(status !== 0 || step > 10)
      // Old versions read only the JSON files.
      if (existsSync(join(data, 'private.db'))) assert.ok(statSync(join(data, 'datastore')).isFile())
      const upgraded = await openDataFolder(data)
      assert.ok(await upgraded.datastore.has(KEY).finally(upgraded.close))
      await reopen()
      assertImported()
      assert.deepEqual([store.gap, await jsonFiles()], [undefined, []], `step ${step}`)
    }
  })
})

describe('A data folder of format 4', () => {
  for (const name of ['datastore', 'group-datastore'])
    it(`is not upgraded while an older release has ${name} open, and cannot be opened by older releases after the upgrade`, async () => {
      await using folder = await temporaryFolder()
      await folder.write('format.json', '{"format":4}')
      if (name === 'group-datastore') await writeFile(folder.join('datastore'), '')
      const old = new LevelDatastore(folder.join(name))
      await old.open()
      await old.put(KEY, new Uint8Array(1))
      await assert.rejects(openDataFolder(folder.path), /another node/)
      assert.deepEqual(await readdir(folder.path), [...new Set(['datastore', 'format.json', name])])
      await old.close()

      const upgraded = await openDataFolder(folder.path)
      assert.ok(await upgraded.datastore.has(KEY).finally(upgraded.close))
      assert.equal(await readFile(folder.join('format.json'), 'utf8'), '{"format":6}\n')
      // Not a LevelDB error, which old versions would treat as damage and repair.
      for (const store of ['datastore', 'group-datastore'])
        await assert.rejects(new LevelDatastore(folder.join(store)).db.open(), ({ cause }: Error) =>
          /^EEXIST/.test((cause as Error).message)
        )
    })
})
