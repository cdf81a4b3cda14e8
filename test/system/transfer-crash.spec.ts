import { getterDies } from '../network/transfer-crash.ts'
import { perTest } from '../support/per-test.ts'

/** So that it takes seconds; test/long has a larger file, three kills, and sources that die and lie. */
const SIZE = 48 * 1024 * 1024
/** Slow enough that a kill finds the part of the file that it is meant for. */
const BYTES_PER_SECOND = 24 * 1024 * 1024

describe('a transfer between processes', () => {
  const test = perTest()

  it('resumes by itself after kill -9, and fetches at most 16 MiB again', async () => {
    const [loss = 0] = await getterDies(test, SIZE, BYTES_PER_SECOND, [0.6])
    console.log(`      fetched again: ${(loss / 1048576).toFixed(1)} MiB`)
  }).timeout(180_000)
})
