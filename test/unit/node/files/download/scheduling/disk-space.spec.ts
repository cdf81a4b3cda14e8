import assert from 'node:assert/strict'
import { DiskSpace } from '../../../../../../src/node/files/download/scheduling/disk-space.ts'

describe('DiskSpace', () => {
  it('reuses a recent measurement, unless that measurement found the disk full', async () => {
    const readings = [0, 500, 900]
    const files = { diskOf: async () => ({ id: 1, freeBytes: readings.shift() }) }
    const disks = new DiskSpace({ files, clock: { steadyNow: () => 0 } } as never)
    for (const expected of [0, 500, 500]) {
      await disks.measure('files', { mayReuse: true })
      assert.equal(disks.freeBytes.get(1), expected)
    }
  })
})
