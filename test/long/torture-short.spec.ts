import assert from 'node:assert/strict'
import { torture } from '../network/torture.ts'
import { smallDiskSkipReason } from '../network/torture-disk.ts'

/**
 * Seeds that together cover every kind of source and disk fault; torture.spec.ts uses other seeds. The seeds
 * of a row run concurrently, because they mostly wait.
 */
const SEEDS = [
  [3, 5, 6, 10],
  [4, 11, 13, 18]
]

describe('a transfer under random faults', () => {
  let diskSkipReason: string | undefined
  const diskFaults = new Set<string>()

  before(async () => {
    diskSkipReason = await smallDiskSkipReason()
  })

  for (const seeds of SEEDS) {
    it(`ends with the correct file (seeds ${seeds.join(', ')})`, async () => {
      const runs = await Promise.allSettled(seeds.map(seed => torture(seed, diskSkipReason === undefined)))
      const failures = runs.flatMap(run => (run.status === 'rejected' ? [String(run.reason)] : []))
      assert.deepEqual(failures, [])
      for (const run of runs) if (run.status === 'fulfilled') diskFaults.add(run.value.disk)
    })
  }

  it('encounters both full and read-only disks across the tested seeds', function () {
    if (diskSkipReason === undefined)
      return assert.deepEqual([...diskFaults].sort(), ['full', 'full-before', 'none', 'read-only'])
    ;(this.test as { title: string }).title += ` [skipped: ${diskSkipReason}]`
    this.skip()
  })
})
