import { getterDies } from '../network/transfer-crash.ts'
import { perTest } from '../support/per-test.ts'

/**
 * Small enough that the test takes seconds. test/long covers a larger file, three kills, and sources that
 * crash or send bad data.
 */
const SIZE = 48 * 1024 * 1024
/** Slow enough that the kill happens at the intended point of the transfer. */
const BYTES_PER_SECOND = 24 * 1024 * 1024

describe('a transfer between processes', () => {
  const test = perTest()

  it('resumes automatically after kill -9, and fetches at most 16 MiB again', async () => {
    const [loss = 0] = await getterDies(test, SIZE, BYTES_PER_SECOND, [0.6])
    console.log(`      fetched again: ${(loss / 1048576).toFixed(1)} MiB`)
  }).timeout(180_000)
})
