/**
 * Measures one file's transfer end to end: the `p2pnode get` command, from one source and from four, compared
 * with native programs and a bare js-libp2p stream. The times of p2pnode and the bare stream include syncing
 * the file to disk; those of the native programs do not.
 */
import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { ProcessNode } from '../../src/testnet/index.ts'
import { sha256Of } from '../../test/support/noise-file.ts'
import { Meter } from '../meter.ts'
import { programs } from '../programs.ts'
import { startRivals } from './native-rivals.ts'
import { hashedCid, runGetCommand, startIsolatedNode, waitForProviders } from './nodes.ts'
import { type NoiseFile, noiseFile } from './noise.ts'
import { interleaved, median, transferBetween } from './peers.ts'
import type { Scenario } from './scenario.ts'

/** Downloads the file into a folder. @returns the elapsed time, in seconds */
type Variant = (target: string) => Promise<number>

export const native: Scenario = async ({ folder, sizeMiB = 1024, runs, window, only, against }) => {
  const file = await noiseFile(join(folder, 'source'), sizeMiB)
  await using stack = new AsyncDisposableStack()
  const swarms = new Map<string, Swarm>()
  for (const [name, program] of programs(against))
    swarms.set(name, await Swarm.start(join(folder, name), file, 1, stack, program))
  if (only?.includes('four') ?? true)
    swarms.set('four', await Swarm.start(join(folder, 'four'), file, 4, stack))
  const variants = new Map<string, Variant>(
    [...swarms].map(([name, swarm]) => [name, target => swarm.get(target)])
  )
  variants.set('bare', async () => (await transferBetween('bare', file, { window, folder })).seconds)
  for (const [name, rival] of await startRivals(file, folder, stack)) variants.set(name, rival.get)
  const names = [...variants.keys()].filter(name => only?.includes(name) ?? true)
  const samples = await interleaved(names, runs, async name => {
    const target = await mkdtemp(join(folder, 'get-'))
    // Flushes the previous run's pending disk writes, so that they do not slow this run.
    await promisify(execFile)('sync', ['-f', target])
    const seconds = await (variants.get(name) as Variant)(target)
    await rm(target, { recursive: true })
    return seconds
  })
  const ours = median(samples.get('p2pnode') ?? [])
  for (const [variant, list] of samples) {
    const seconds = median(list)
    const runsText = list.map(each => each.toFixed(2)).join(' ')
    console.log(
      `${variant}: ${seconds.toFixed(2)} s, ratio ${(seconds / ours).toFixed(2)} (runs: ${runsText})`
    )
  }
  for (const [name, swarm] of swarms) console.log(`${name}: ${swarm.costs()}`)
}

/** Some nodes that share the file, and one that fetches it. */
class Swarm {
  readonly #downloader: ProcessNode
  readonly #seeds: ProcessNode[]
  readonly #file: NoiseFile & { cid: string }
  readonly #costs: Array<{ getter: number; seeds: number; peakMiB: number }> = []
  #idleMiB: number | undefined

  private constructor(downloader: ProcessNode, seeds: ProcessNode[], file: NoiseFile & { cid: string }) {
    this.#downloader = downloader
    this.#seeds = seeds
    this.#file = file
  }

  static async start(
    folder: string,
    file: NoiseFile,
    count: number,
    stack: AsyncDisposableStack,
    program?: string
  ): Promise<Swarm> {
    const seeds: ProcessNode[] = []
    for (let i = 0; i < count; i++)
      seeds.push(stack.use(await startIsolatedNode(folder, `seed${i}`, { shares: [file.path], program })))
    const [cid = ''] = await Promise.all(seeds.map(hashedCid))
    const downloader = stack.use(
      await startIsolatedNode(folder, 'getter', { bootstrap: seeds.map(({ address }) => address), program })
    )
    await waitForProviders(downloader, count)
    return new Swarm(downloader, seeds, { ...file, cid })
  }

  async get(target: string): Promise<number> {
    const meter = await Meter.start(this.#downloader)
    const seedMeters = await Promise.all(this.#seeds.map(Meter.start))
    this.#idleMiB ??= meter.idleMiB
    const output = join(target, 'file')
    const start = performance.now()
    await runGetCommand(this.#downloader, this.#file.cid, output)
    const seconds = (performance.now() - start) / 1_000
    const { cpuSeconds, peakMiB } = await meter.read()
    const seeds = (await Promise.all(seedMeters.map(each => each.read()))).reduce(
      (sum, each) => sum + each.cpuSeconds,
      0
    )
    this.#costs.push({ getter: cpuSeconds, seeds, peakMiB })
    if ((await sha256Of(output)) !== this.#file.sha256) throw new Error('p2pnode got other bytes')
    return seconds
  }

  costs(): string {
    const of = (key: 'getter' | 'seeds'): number => median(this.#costs.map(cost => cost[key]))
    const overIdle = Math.max(...this.#costs.map(({ peakMiB }) => peakMiB)) - (this.#idleMiB ?? 0)
    return `CPU s: getter ${of('getter').toFixed(2)}, sources ${of('seeds').toFixed(2)}; getter at most ${overIdle.toFixed(0)} MiB over idle`
  }
}
