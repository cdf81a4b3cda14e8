import { runGroupHistory } from './model/groups-law.ts'

const LONG_RUN_MS = 10 * 60_000

describe('Random histories of a computer in several groups', () => {
  it('give each group its own files, and no others', async () => {
    await runGroupHistory(1, 1)
  }).timeout(180_000)

  it('do so for ten minutes @long', async () => {
    const end = performance.now() + LONG_RUN_MS
    for (let seed = 2; performance.now() < end; seed++) await runGroupHistory(seed, 2)
  }).timeout(2 * LONG_RUN_MS)
})
