import assert from 'node:assert/strict'
import { SqliteRestrictedCidStore } from '../../src/adapters/sqlite/restricted-cid-store.ts'
import { RestrictedCids } from '../../src/node/network/restricted/restricted-cids.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { type TemporaryFolder, temporaryFolder } from './files/temporary.ts'

function open(folder: TemporaryFolder, errors: unknown[] = []): RestrictedCids & AsyncDisposable {
  const cids = new RestrictedCids({
    store: new SqliteRestrictedCidStore(folder.join('ben/restricted.db'), path => errors.push(path)),
    clock: systemClock,
    catalog: { byCid: () => [] },
    onError: error => errors.push(error)
  })
  return Object.assign(cids, { [Symbol.asyncDispose]: () => cids.stop() })
}

describe('The cids of files that peers share with a restricted audience', function () {
  this.timeout(60_000)

  it('are all remembered after a restart, with each of their providers', async () => {
    await using folder = await temporaryFolder()
    await using before = open(folder)
    await before.add(
      ['ana'],
      Array.from({ length: 100_001 }, (_, i) => ({ cid: `cid${i}`, name: 'name' }))
    )
    await before.add(['eva'], [{ cid: 'cid0' }])
    await before.stop()
    await using after = open(folder)
    assert.deepEqual(after.get('cid0'), { cid: 'cid0', name: 'name', peers: ['ana', 'eva'] })
    assert.deepEqual([after.get('cid100000')?.peers, after.get('other')], [['ana'], undefined])
  })

  it('are stored in a new database if the old one is corrupt, and the corruption is reported', async () => {
    await using folder = await temporaryFolder()
    await folder.write('ben/restricted.db', 'damaged'.repeat(100))
    const errors: unknown[] = []
    await using cids = open(folder, errors)
    await cids.add(['ana'], [{ cid: 'cid' }])
    assert.deepEqual(
      [cids.get('cid')?.peers, errors],
      [['ana'], [folder.join('ben/restricted.db.corrupt-1')]]
    )
  })
})
