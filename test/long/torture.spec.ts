/**
 * Runs the fault injection of torture-short.spec.ts with more seeds, and with sources that are killed.
 */
import { torture } from '../network/torture.ts'
import { smallDiskSkipReason } from '../network/torture-disk.ts'
import { KINDS_WITH_PROCESSES } from '../network/torture-plan.ts'
import { IS_SOAK } from './soak.ts'

const FIRST_SEED = 1_000
const RUNS = IS_SOAK ? 200 : 6

describe(`${RUNS} transfers under random faults`, () => {
  it('end with the correct file, or fail with a clear error and can be resumed', async () => {
    const diskSkipReason = await smallDiskSkipReason()
    if (diskSkipReason !== undefined) console.log(`      without full and read-only disks: ${diskSkipReason}`)
    for (let seed = FIRST_SEED; seed < FIRST_SEED + RUNS; seed++)
      await torture(seed, diskSkipReason === undefined, KINDS_WITH_PROCESSES)
  })
})
