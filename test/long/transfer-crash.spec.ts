/**
 * Crashes in the middle of a large file, at full speed but for the slow line.
 */
import { getterDies, sourceDies, sourceLies } from '../network/transfer-crash.ts'
import { perTest } from '../support/per-test.ts'
import { IS_SOAK } from './soak.ts'

const SIZE_MIB = IS_SOAK ? 1024 : 256
const SIZE = SIZE_MIB * 1024 * 1024
/** Slow enough that a kill finds the part of the file that it is meant for. */
const BYTES_PER_SECOND = SIZE / 8

describe(`a transfer of ${SIZE_MIB} MiB between processes`, () => {
  const test = perTest()

  it('goes on from the other source when one is killed in the middle', () => sourceDies(test, SIZE))

  it('bans a source whose blocks are wrong, names it, and ends with the right file', () =>
    sourceLies(test, SIZE))

  it('resumes by itself after each of three kill -9, and fetches at most 16 MiB again', async () => {
    const losses = await getterDies(test, SIZE, BYTES_PER_SECOND, [0.3, 0.6, 0.9])
    console.log(`      fetched again: ${losses.map(loss => `${(loss / 1048576).toFixed(1)} MiB`).join(', ')}`)
  })
})
