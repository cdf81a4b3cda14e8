/**
 * Measures transfers of folders of small files, compared with libtorrent and with a copy on the same disk
 * followed by one sync.
 */
import { execFile } from 'node:child_process'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { printTable, timed } from '../lines/lab.ts'
import { type Cost, Meter, whyNoMeter } from '../meter.ts'
import { programs } from '../programs.ts'
import { hasLibtorrent, startTorrent } from './native-rivals.ts'
import { hashedCid, runGetCommand, startIsolatedNode } from './nodes.ts'
import { noiseFolder } from './noise.ts'
import { interleaved, median } from './peers.ts'
import type { Scenario } from './scenario.ts'

const run = promisify(execFile)
const COUNTS = [1_000, 10_000]
const FILE_BYTES = 4 * 1024

interface Sample {
  seconds: number
  getter?: Cost
  seed?: Cost
}

/** Copies the folder to `output`. */
type Variant = (output: string) => Promise<Sample>

export const small: Scenario = async ({ folder, runs, only, against }) => {
  const whyNot = whyNoMeter()
  if (whyNot !== undefined) {
    console.log(`skipped: ${whyNot}`)
    return
  }
  for (const count of only?.map(Number) ?? COUNTS)
    await measure(join(folder, `${count}`), count, runs, against)
}

async function measure(folder: string, count: number, runs: number, against?: string): Promise<void> {
  const source = join(folder, 'tree')
  await mkdir(folder)
  await noiseFolder(source, count, FILE_BYTES)
  await using stack = new AsyncDisposableStack()
  const variants = new Map<string, Variant>()
  for (const [name, program] of programs(against))
    variants.set(name, await startPair(join(folder, name), source, program, stack))
  variants.set('copy', async output => ({
    seconds: await timed(async () => {
      await run('cp', ['-r', source, output])
      await run('sync', ['-f', output])
    })
  }))
  if (await hasLibtorrent()) {
    const torrent = stack.use(await startTorrent({ path: source }))
    variants.set('libtorrent', async output => ({ seconds: await torrent.get(output) }))
    variants.set('libtorrent, then sync', async output => ({
      seconds: (await torrent.get(output)) + (await timed(() => run('sync', ['-f', output])))
    }))
  }
  let number = 0
  const samples = await interleaved([...variants.keys()], runs, async name => {
    const output = join(folder, `got${number++}`)
    const sample = await (variants.get(name) as Variant)(output)
    await rm(output, { recursive: true })
    return sample
  })
  const row = printTable([
    `${count} files`,
    'median, s',
    'all runs',
    'CPU, s: getter',
    'source',
    'peak memory of the getter, MiB'
  ])
  for (const [name, all] of samples) {
    const medianOf = (of: (sample: Sample) => number | undefined, digits = 2): string => {
      const values = all.flatMap(sample => of(sample) ?? [])
      return values.length === 0 ? '' : median(values).toFixed(digits)
    }
    row(
      name,
      medianOf(({ seconds }) => seconds),
      all.map(({ seconds }) => seconds.toFixed(2)).join(', '),
      medianOf(({ getter }) => getter?.cpuSeconds),
      medianOf(({ seed }) => seed?.cpuSeconds),
      medianOf(({ getter }) => getter?.peakMiB, 0)
    )
  }
}

async function startPair(
  folder: string,
  source: string,
  program: string,
  stack: AsyncDisposableStack
): Promise<Variant> {
  const seed = stack.use(await startIsolatedNode(folder, 'seed', { shares: [source], program }))
  const target = `p2p:${await hashedCid(seed)}?p=${encodeURIComponent(seed.address)}`
  const getter = stack.use(await startIsolatedNode(folder, 'getter', { bootstrap: [seed.address], program }))
  return async output => {
    const meters = { getter: await Meter.start(getter), seed: await Meter.start(seed) }
    const seconds = await timed(() => runGetCommand(getter, target, output))
    return { seconds, getter: await meters.getter.read(), seed: await meters.seed.read() }
  }
}
