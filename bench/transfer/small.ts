/**
 * Folders of small files, against libtorrent, and against copying them on the same disk with one sync at the end.
 */
import { execFile } from 'node:child_process'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { hasLibtorrent, startTorrent } from './native-rivals.ts'
import { hashedCid, Meter, quietNode, typedGet, whyNoMeter } from './nodes.ts'
import { noiseFolder } from './noise.ts'
import { interleaved, median } from './peers.ts'
import type { Scenario } from './scenario.ts'

const run = promisify(execFile)
const COUNTS = [1_000, 10_000]
const FILE_BYTES = 4 * 1024

export const small: Scenario = async ({ folder, runs, only }) => {
  const whyNot = whyNoMeter()
  if (whyNot !== undefined) {
    console.log(`skipped: ${whyNot}`)
    return
  }
  for (const count of only?.map(Number) ?? COUNTS) await measure(join(folder, `${count}`), count, runs)
}

async function measure(folder: string, count: number, runs: number): Promise<void> {
  const source = join(folder, 'tree')
  await mkdir(folder)
  await noiseFolder(source, count, FILE_BYTES)
  await using seed = await quietNode(folder, 'seed', { shares: [source] })
  const target = `p2p:${await hashedCid(seed)}?p=${encodeURIComponent(seed.address)}`
  await using getter = await quietNode(folder, 'getter', { bootstrap: [seed.address] })
  const cpu: Record<'getter' | 'seeder', number[]> = { getter: [], seeder: [] }
  let number = 0
  await using torrent = (await hasLibtorrent()) ? await startTorrent({ path: source }) : undefined
  const samples = await interleaved(['get', 'copy', ...(torrent ? ['libtorrent'] : [])], runs, async way => {
    const output = join(folder, `got${number++}`)
    if (way === 'libtorrent' && torrent) return await torrent.get(output)
    const meters = { getter: await Meter.start(getter), seeder: await Meter.start(seed) }
    const start = performance.now()
    if (way === 'get') await typedGet(getter, target, output)
    else {
      await run('cp', ['-r', source, output])
      await run('sync', ['-f', output])
    }
    const seconds = (performance.now() - start) / 1000
    if (way === 'get')
      for (const who of ['getter', 'seeder'] as const) cpu[who].push((await meters[who].read()).cpuSeconds)
    await rm(output, { recursive: true })
    return seconds
  })
  const [got, copied] = [median(samples.get('get') ?? []), median(samples.get('copy') ?? [])]
  console.log(
    `${count} files: ${(got - copied).toFixed(2)} s more than a copy; ${((got / count) * 1000).toFixed(2)} ms each; ` +
      `CPU s: getter ${median(cpu.getter).toFixed(2)}, seeder ${median(cpu.seeder).toFixed(2)}`
  )
  for (const [way, seconds] of samples)
    console.log(
      `${way}: ${median(seconds).toFixed(2)} s (runs: ${seconds.map(each => each.toFixed(2)).join(' ')})`
    )
}
