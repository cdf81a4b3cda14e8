import assert from 'node:assert/strict'
import { checkSavingLaw } from '../network/model/saving-law.ts'

const FIRST_SEED = Number(process.env.P2PNODE_FUZZ_SEED ?? 4)
const HISTORIES = process.env.P2PNODE_SOAK ? 1_000 : 60

describe('The law of saving', () => {
  it(`holds for ${HISTORIES} random histories from seed ${FIRST_SEED}`, async () => {
    const steps = new Set<string>()
    for (let i = 0; i < HISTORIES; i++)
      for (const step of await checkSavingLaw(FIRST_SEED + i)) steps.add(step)

    for (const step of ['move', 'kill', 'wait', 'edit', 'cancel', 'unshare', 'restrict', 'follow'])
      assert.ok(steps.has(step), `no history had the step "${step}"`)
  }).timeout(HISTORIES * 30_000)
})
