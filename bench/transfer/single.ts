/**
 * Measures one file's disk-to-disk transfer between two processes on loopback. Compares p2pnode's protocol,
 * with every block verified, over its own TLS and over libp2p's, with a bare js-libp2p stream (stock TLS and
 * yamux) that only hashes and writes.
 */
import { join } from 'node:path'
import { type NoiseFile, noiseFile } from './noise.ts'
import { interleaved, median, type Sample, type TransferVariant, transferBetween } from './peers.ts'
import type { Scenario } from './scenario.ts'

export const single: Scenario = async ({ folder, sizeMiB = 1024, runs, window, only }) => {
  const file = await noiseFile(join(folder, 'source'), sizeMiB)
  const variants = (only as TransferVariant[] | undefined) ?? ['ours', 'stock', 'bare']
  const samples = await interleaved(variants, runs, variant =>
    transferBetween(variant, file, { window, folder })
  )
  for (const [variant, list] of samples) print(variant, list, file)
  const secondsOf = (variant: TransferVariant): number =>
    median((samples.get(variant) ?? []).map(({ seconds }) => seconds))
  for (const variant of variants.filter(variant => variant !== 'bare' && variants.includes('bare')))
    console.log(`ratio ${(secondsOf('bare') / secondsOf(variant)).toFixed(2)} (${variant} / bare, in speed)`)
}

function print(variant: TransferVariant, samples: Sample[], { size }: NoiseFile): void {
  const of = (key: keyof Omit<Sample, 'sha256'>): number => median(samples.map(sample => sample[key]))
  const seconds = of('seconds')
  console.log(
    `${variant}: ${seconds.toFixed(2)} s, ${(size / 1e6 / seconds).toFixed(1)} MB/s; ` +
      `getter ${of('cpuSeconds').toFixed(1)} CPU s, ${of('rssMiB').toFixed(0)} MiB, event loop p99 ${of('loopP99Ms').toFixed(0)} ms; ` +
      `seeder ${of('seedCpuSeconds').toFixed(1)} CPU s, ${of('seedRssMiB').toFixed(0)} MiB ` +
      `(runs: ${samples.map(sample => sample.seconds.toFixed(2)).join(' ')})`
  )
}
