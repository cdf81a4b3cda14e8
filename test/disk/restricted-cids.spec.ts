import assert from 'node:assert/strict'
import { mkdir, readdir, rmdir } from 'node:fs/promises'
import { legacyCidList } from '../../src/adapters/files/download/restricted-cid-store.ts'
import { SqliteRestrictedCidStore } from '../../src/adapters/sqlite/restricted-cid-store.ts'
import { RestrictedCids } from '../../src/node/network/restricted/restricted-cids.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { unpackFixture } from '../support/old-data.ts'
import { type TemporaryFolder, temporaryFolder } from './files/temporary.ts'
import { cidOf } from './share-fixture.ts'

async function open(
  folder: TemporaryFolder,
  errors: unknown[] = []
): Promise<RestrictedCids & AsyncDisposable> {
  const cids = new RestrictedCids({
    store: new SqliteRestrictedCidStore(folder.join('ben/restricted.db'), path => errors.push(path)),
    legacyList: legacyCidList(folder.join('ben/restricted.json')),
    clock: systemClock,
    catalog: { byCid: () => [] },
    onError: error => errors.push(error)
  })
  await cids.start()
  return Object.assign(cids, { [Symbol.asyncDispose]: () => cids.stop() })
}

describe('The cids of files that peers share with a restricted audience', function () {
  this.timeout(60_000)

  it('are all remembered after a restart, with each of their providers', async () => {
    await using folder = await temporaryFolder()
    await using before = await open(folder)
    await before.add(
      ['ana'],
      Array.from({ length: 100_001 }, (_, i) => ({ cid: `cid${i}`, name: 'name' }))
    )
    await before.add(['eva'], [{ cid: 'cid0' }])
    await before.stop()
    await using after = await open(folder)
    assert.deepEqual(after.get('cid0'), { cid: 'cid0', name: 'name', peers: ['ana', 'eva'] })
    assert.deepEqual([after.get('cid100000')?.peers, after.get('other')], [['ana'], undefined])
  })

  it('are imported from the list and journal of version 0.3.0, which are deleted only once the import is saved', async () => {
    await using folder = await temporaryFolder()
    await unpackFixture('restricted-list', folder.path)
    const names = ['will', ...Array.from({ length: 150 }, (_, i) => `scan ${i + 1}`)]
    const filesAfterRun = async (): Promise<string[]> => {
      await using cids = await open(folder)
      assert.deepEqual(
        names.map(name => cids.get(cidOf(name))?.name),
        names
      )
      await cids.stop()
      return await readdir(folder.join('ben'))
    }
    await mkdir(folder.join('ben/restricted.db'))
    assert.ok((await filesAfterRun()).includes('restricted.json.journal'))
    await rmdir(folder.join('ben/restricted.db'))
    for (const run of ['import', 'restart']) assert.deepEqual(await filesAfterRun(), ['restricted.db'], run)
  })

  it('are stored in a new database if the old one is corrupt, and the corruption is reported', async () => {
    await using folder = await temporaryFolder()
    await folder.write('ben/restricted.db', 'damaged'.repeat(100))
    const errors: unknown[] = []
    await using cids = await open(folder, errors)
    await cids.add(['ana'], [{ cid: 'cid' }])
    assert.deepEqual(
      [cids.get('cid')?.peers, errors],
      [['ana'], [folder.join('ben/restricted.db.corrupt-1')]]
    )
  })
})
