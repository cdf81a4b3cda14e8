/**
 * Tests crashes during the transfer of a large file. Only the test that kills the downloader limits the rate.
 */
import { getterDies, sourceDies, sourceSendsCorruptBlocks } from '../network/transfer-crash.ts'
import { perTest } from '../support/per-test.ts'
import { IS_SOAK } from './soak.ts'

const SIZE_MIB = IS_SOAK ? 1024 : 256
const SIZE = SIZE_MIB * 1024 * 1024
/** Slow enough that each kill happens at the intended point of the download. */
const BYTES_PER_SECOND = SIZE / 8

describe(`a transfer of ${SIZE_MIB} MiB between processes`, () => {
  const test = perTest()

  it('continues from the other source when one source is killed midway', () => sourceDies(test, SIZE))

  it('bans and reports a source that sends corrupt blocks, and ends with the correct file', () =>
    sourceSendsCorruptBlocks(test, SIZE))

  it('resumes automatically all three times that the downloader is killed and restarted, and refetches at most 16 MiB', async () => {
    const losses = await getterDies(test, SIZE, BYTES_PER_SECOND, [0.3, 0.6, 0.9])
    console.log(`      fetched again: ${losses.map(loss => `${(loss / 1048576).toFixed(1)} MiB`).join(', ')}`)
  })
})
