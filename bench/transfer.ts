/**
 * Measures disk-to-disk transfers between local processes, with every block verified. When variants are
 * compared, their runs are interleaved and medians are printed.
 *
 *   npm run bench -- transfer [--scenario single,native,small] [--size MIB] [--runs 5]
 *                             [--window MIB] [--only ours,stock,bare] [--against CHECKOUT]
 */

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { describeMachine } from './machine.ts'
import { native } from './transfer/native.ts'
import type { Scenario } from './transfer/scenario.ts'
import { single } from './transfer/single.ts'
import { small } from './transfer/small.ts'

const SCENARIOS: Record<string, Scenario> = { single, native, small }

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      scenario: { type: 'string', default: Object.keys(SCENARIOS).join() },
      size: { type: 'string' },
      runs: { type: 'string', default: '5' },
      window: { type: 'string', default: '2' },
      only: { type: 'string' },
      against: { type: 'string' }
    }
  })
  console.log(describeMachine())
  for (const name of values.scenario.split(',')) {
    const scenario = SCENARIOS[name]
    if (scenario === undefined) throw new Error(`there is no ${name}, only ${Object.keys(SCENARIOS)}`)
    console.log(`\n${name}`)
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-bench-'))
    try {
      await scenario({
        folder,
        sizeMiB: values.size === undefined ? undefined : Number(values.size),
        runs: Number(values.runs),
        window: values.window,
        only: values.only?.split(','),
        against: values.against
      })
    } finally {
      await rm(folder, { recursive: true, force: true, maxRetries: 5 })
    }
  }
}
