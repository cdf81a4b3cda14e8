/**
 * Runs one transfer between two dedicated processes, and reports its time, CPU and memory usage.
 */
import { type ChildProcess, fork } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { sample, seededRandom } from '../../src/base/random.ts'
import { nextMessage, stopChild } from './children.ts'
import type { NoiseFile } from './noise.ts'
import type { Job, Report, TransferVariant } from './peer.ts'

export type { TransferVariant } from './peer.ts'

export interface Sample extends Report {
  seedCpuSeconds: number
  seedRssMiB: number
}

/**
 * @param options.window - the stream window of p2pnode's protocol, in MiB; a bare stream uses libp2p's
 * default
 */
export async function transferBetween(
  variant: TransferVariant,
  file: NoiseFile,
  options: { window: string; folder: string }
): Promise<Sample> {
  const target = await mkdtemp(join(options.folder, 'get-'))
  const window = variant === 'bare' ? 'default' : options.window
  const start = (role: string): ChildProcess =>
    fork(join(import.meta.dirname, 'peer.ts'), [role, variant, '127.0.0.1', window, file.path])
  const [seed, getter] = [start('seed'), start('get')]
  try {
    const { addresses, root } = await nextMessage<{ addresses: string[]; root: string }>(seed)
    const job: Job = { addresses, root, size: file.size, folder: target }
    getter.send(job)
    const report = await nextMessage<Report>(getter)
    if (report.sha256 !== file.sha256) throw new Error(`${variant} got other bytes`)
    seed.send('usage')
    const { cpuSeconds, rssMiB } = await nextMessage<Report>(seed)
    return { ...report, seedCpuSeconds: cpuSeconds, seedRssMiB: rssMiB }
  } finally {
    await Promise.all([seed, getter].map(stopChild))
    await rm(target, { recursive: true })
  }
}

/** Runs the variants in alternation, so that background load on the machine affects all of them alike. */
export async function interleaved<W extends string, S>(
  variants: readonly W[],
  runs: number,
  run: (variant: W) => Promise<S>
): Promise<Map<W, S[]>> {
  const samples = new Map<W, S[]>(variants.map(variant => [variant, []]))
  // In a fixed order, each variant would always inherit the cache and disk state of the same predecessor.
  const random = seededRandom(1)
  for (let i = 0; i < runs; i++)
    for (const variant of sample(variants, variants.length, random))
      samples.get(variant)?.push(await run(variant))
  return samples
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2
}
