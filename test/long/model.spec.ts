import fc from 'fast-check'
import { runSequence, STEP_NAMES, unavailableSteps } from '../network/model/sequences.ts'
import { itUnprivileged } from '../support/unprivileged.ts'

const MINUTES = 15

describe(`${MINUTES} minutes of random user actions and faults`, function () {
  this.timeout(3 * MINUTES * 60_000)

  itUnprivileged('never report false success and neither lose nor expose anything', async () => {
    const counts = new Map<string, number>()
    const skipped = await unavailableSteps()
    for (const [name, why] of skipped) console.log(`      skipped ${name}: ${why}`)
    const end = performance.now() + MINUTES * 60_000
    // A slow machine continues until every step has been drawn.
    const isDone = () => performance.now() >= end && STEP_NAMES.difference(skipped).isSubsetOf(counts)
    for (let seed = fc.readConfigureGlobal().seed!; !isDone(); seed++)
      await runSequence(seed, 40, { counts, isGroup: seed % 3 === 0, withFaults: true })
    console.log(`      ${[...counts].map(([name, count]) => `${count} ${name}`).join(', ')}`)
  })
})

describe('random changes to followed folders', () => {
  for (const isGroup of [false, true])
    for (const offset of [0, 1, 2])
      it(`reach every follower and lose no edit ${isGroup ? 'in a group' : 'in the open network'}, run ${offset + 1}`, async () => {
        await runSequence(fc.readConfigureGlobal().seed! + offset, 14, {
          isGroup,
          onlyFollows: true,
          withFaults: true
        })
      })
})

describe('random restores, replaced devices and moves', () => {
  for (const isGroup of [false, true])
    it(`keep every file that nobody deleted ${isGroup ? 'in an album' : 'in a followed folder'}`, async () => {
      await runSequence(fc.readConfigureGlobal().seed!, 12, { isGroup, withFaults: true, only: ['mishap'] })
    })
})
