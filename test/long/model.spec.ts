import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { runEverydaySequence } from '../network/model/everyday.ts'
import { runSequence, STEP_NAMES, unavailableSteps } from '../network/model/sequences.ts'
import { itUnprivileged } from '../support/unprivileged.ts'
import { IS_SOAK } from './soak.ts'

const MINUTES = IS_SOAK ? 15 : 0

describe('nodes under random user actions and faults', function () {
  this.timeout((MINUTES + 60) * 60_000)

  itUnprivileged('never report false success and neither lose nor expose anything', async () => {
    const counts = new Map<string, number>()
    const skipped = await unavailableSteps()
    for (const [name, why] of skipped) console.log(`      skipped ${name}: ${why}`)
    const end = performance.now() + MINUTES * 60_000
    let seed = fc.readConfigureGlobal().seed!
    for (; performance.now() < end; seed++)
      await runSequence(seed, 40, { counts, isGroup: seed % 3 === 0, withFaults: true })
    // Run every step at least once. Only a group supports all steps.
    const only = [...STEP_NAMES.difference(skipped).difference(counts)]
    if (only.length > 0) await runSequence(seed, 'each', { counts, only, isGroup: true, withFaults: true })
    assert.deepEqual([...STEP_NAMES.difference(skipped).difference(counts)], [])
    console.log(`      ${[...counts].map(([name, count]) => `${count} ${name}`).join(', ')}`)
  })
})

describe('nodes under random everyday user actions', function () {
  this.timeout(20 * 60_000)

  it('never defer a change or ask for confirmation, and keep every copy of a followed folder identical to the original', async () => {
    const why = (await unavailableSteps()).get('fullDisk')
    if (why !== undefined) console.log(`      skipped remount: ${why}`)
    const end = performance.now() + (IS_SOAK ? 10 * 60_000 : 0)
    let [seed, steps] = [fc.readConfigureGlobal().seed!, 0]
    do steps += await runEverydaySequence(seed++, IS_SOAK ? 3 : 1)
    while (performance.now() < end)
    console.log(`      ${steps} steps`)
  })
})

describe('nodes under random faults and random changes to followed folders', () => {
  for (const isGroup of [false, true])
    for (const offset of IS_SOAK ? [0, 1, 2] : isGroup ? [] : [0])
      it(`deliver the changes to every follower and lose no edit ${isGroup ? 'in a group' : 'in the open network'}, run ${offset + 1}`, async () => {
        await runSequence(fc.readConfigureGlobal().seed! + offset, IS_SOAK ? 14 : 8, {
          isGroup,
          onlyFollows: true,
          withFaults: true
        })
      })
})

describe('nodes under random restores, device replacements and moves', () => {
  for (const isGroup of [false, true])
    it(`keep every file that no user deleted ${isGroup ? 'in an album' : 'in a followed folder'}`, async () => {
      await runSequence(fc.readConfigureGlobal().seed!, IS_SOAK ? 12 : 4, {
        isGroup,
        withFaults: true,
        only: ['mishap']
      })
    })
})

describe('nodes that save nearly equal folders, and follow folders into directories that the user made', () => {
  it("never mix two people's work, and keep the user's own files", async () => {
    const end = performance.now() + (IS_SOAK ? 10 * 60_000 : 0)
    let seed = fc.readConfigureGlobal().seed!
    do
      await runSequence(seed, 20, {
        isGroup: seed++ % 2 === 0,
        only: ['collectProjects', 'adoptDirectory', 'restart']
      })
    while (performance.now() < end)
  })
})
