/**
 * One file between two whole nodes on loopback, in the open network and in a group.
 */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { hashedCid, knows, quietNode } from './nodes.ts'
import { noiseFile } from './noise.ts'
import { median } from './peers.ts'
import type { Scenario } from './scenario.ts'

export const group: Scenario = async ({ folder, sizeMiB = 1024, runs }) => {
  const file = await noiseFile(join(folder, 'source'), sizeMiB)
  await using nodes = new AsyncDisposableStack()
  const pairs = []
  for (const network of ['open', 'group']) {
    const seeder = nodes.use(await quietNode(folder, `${network}-seeder`, { shares: [file.path] }))
    const getter = nodes.use(await quietNode(folder, `${network}-getter`, {}))
    if (network === 'group') {
      await seeder.group.create('bench')
      await getter.group.join((await seeder.group.invite('getter')).link)
    } else await getter.connect(seeder.address)
    const target = await hashedCid(seeder)
    await knows(getter, 1)
    pairs.push({ network, getter, target, seconds: [] as number[] })
  }
  for (let run = 0; run < runs; run++)
    for (const { getter, target, seconds } of run % 2 === 0 ? pairs : pairs.toReversed()) {
      const start = performance.now()
      const { id, path } = await getter.get({ target })
      seconds.push((performance.now() - start) / 1_000)
      await getter.cancel(id)
      await rm(path)
    }
  for (const { network, seconds } of pairs) {
    const speed = (file.size / 1e6 / median(seconds)).toFixed(1)
    console.log(`${network}: ${speed} MB/s (runs: ${seconds.map(each => each.toFixed(2)).join(' ')})`)
  }
  const [open = 0, inGroup = 0] = pairs.map(({ seconds }) => median(seconds))
  console.log(`ratio ${(open / inGroup).toFixed(2)} (group / open, in speed)`)
}
