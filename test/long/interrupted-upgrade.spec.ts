/**
 * Interrupts the first start on a data folder from each release, by SIGKILL and by a full disk.
 */
import assert from 'node:assert/strict'
import { watch } from 'node:fs'
import { cp, rm, stat, truncate } from 'node:fs/promises'
import { eventually } from '../../src/testnet/index.ts'
import { SmallDisk, smallDiskSkipReason } from '../network/torture-disk.ts'
import { offeredBy } from '../support/offered.ts'
import { RELEASES, upgradeFixture, WITHIN } from '../support/old-upgrade.ts'
import { requires } from '../support/platform.ts'

/**
 * The number of changes in the data folder after which each start is killed. Each start continues the upgrade
 * of the previous start.
 */
const KILLED_AFTER = [1, 4, 8, 16, 32]
/** The steps in which free space is added until the node starts, in KiB. */
const FREE_SPACE_STEPS_KIB = [0, 32, 64, 128, 256, 512, 1_024, 2_048]

for (const [release, fixture, [first]] of RELEASES)
  describe(`A data folder of ${release}`, function () {
    requires(this, 'POSIX paths')
    this.timeout(180_000)
    const { expected, pathOf, use, start, startAndVerify, assertUndamaged } = upgradeFixture(fixture)

    it('shares the same files after the upgrade was killed repeatedly', async () => {
      const data = pathOf(first)
      for (let changes of KILLED_AFTER) {
        const { promise: isDue, resolve } = Promise.withResolvers<void>()
        const watcher = watch(data, () => --changes <= 0 && resolve())
        const run = start(first)
        await Promise.race([isDue, run.line(({ type }) => type === 'ready', WITHIN.within)]).finally(() =>
          watcher.close()
        )
        await run.end('SIGKILL')
      }
      await assertUndamaged(await startAndVerify(first), data)
    })

    it('exposes no previously unshared file if the disk is full during the upgrade, and shares all its earlier files once space is freed', async function () {
      const why = await smallDiskSkipReason()
      if (why !== undefined) {
        ;(this.test as Mocha.Test).title += ` [skipped: ${why}]`
        this.skip()
      }
      const disk = use(await SmallDisk.mount(pathOf('disk'), 0))
      const [data, ballast] = [pathOf('disk/data'), pathOf('disk/ballast')]
      await cp(pathOf(first), data, { recursive: true })
      await disk.fill()
      for (const kib of FREE_SPACE_STEPS_KIB) {
        await truncate(ballast, (await stat(ballast)).size - kib * 1_024)
        const run = start(first, data)
        const [ready] = await Promise.allSettled([run.line(({ type }) => type === 'ready', WITHIN.within)])
        if (ready.status === 'fulfilled') {
          const { files } = await eventually(() => offeredBy(data), WITHIN)
          assert.partialDeepStrictEqual(expected[first]?.files, files)
          await run.end('SIGKILL')
          break
        }
        assert.equal((await run.ended).code, 6)
      }
      await rm(ballast)
      await assertUndamaged(await startAndVerify(first, data), data)
    })
  })
