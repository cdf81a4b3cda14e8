import assert from 'node:assert/strict'
import { torture } from '../network/torture.ts'
import { whyNoDisks } from '../network/torture-disk.ts'

/**
 * They meet every kind of source and of trouble with the disk; torture.spec.ts has others. Those of a line run at once: they mostly wait.
 */
const SEEDS = [
  [3, 5, 6, 10],
  [4, 11, 13, 18]
]

describe('a tortured transfer', () => {
  let whyNot: string | undefined
  const diskFaults = new Set<string>()

  before(async () => {
    whyNot = await whyNoDisks()
  })

  for (const seeds of SEEDS) {
    it(`ends with the right file whatever happens to it (seeds ${seeds.join(', ')})`, async () => {
      const runs = await Promise.allSettled(seeds.map(seed => torture(seed, whyNot === undefined)))
      const failures = runs.flatMap(run => (run.status === 'rejected' ? [String(run.reason)] : []))
      assert.deepEqual(failures, [])
      for (const run of runs) if (run.status === 'fulfilled') diskFaults.add(run.value.disk)
    })
  }

  it('also met full disks and read-only ones', function () {
    if (whyNot === undefined)
      return assert.deepEqual([...diskFaults].sort(), ['full', 'full-before', 'none', 'read-only'])
    ;(this.test as { title: string }).title += ` [skipped: ${whyNot}]`
    this.skip()
  })
})
