/**
 * Measures a test network beside bare libp2p hosts on the same `random(3)` graph, each in its own process:
 * `npm run bench -- testnet [NODES...] [--files K] [--time real|virtual] [--no-bare]`.
 *
 * K nodes (by default all) share a file at once. When every node knows every file, one floods a query and one
 * downloads.
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { describeMachine } from './machine.ts'
import type { Cost, Scenario } from './testnet/scenario.ts'

export async function main(args: string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      files: { type: 'string' },
      time: { type: 'string', default: 'real' },
      'no-bare': { type: 'boolean' }
    }
  })
  const { time } = values
  if (time !== 'real' && time !== 'virtual') throw new RangeError('--time must be real or virtual')

  console.log(describeMachine())
  let first: { nodes: number; cost: Cost } | undefined
  for (const nodes of positionals.length > 0 ? positionals.map(Number) : [100]) {
    const files = Number(values.files ?? nodes)
    if (![nodes, files].every(Number.isInteger) || nodes < 2 || files < 1 || files > nodes)
      throw new RangeError('NODES must be at least 2, and --files between 1 and NODES')

    console.log(`\n${nodes} nodes, ${files} with a file, ${time} time`)
    const cost = measure('p2pnode', { nodes, files, time })
    if (!values['no-bare']) compare('bare libp2p', cost, measure('libp2p', { nodes, files, time: 'real' }))
    if (first !== undefined) compare(`${first.nodes} nodes`, cost, first.cost)
    first ??= { nodes, cost }
  }
}

function measure(program: 'p2pnode' | 'libp2p', scenario: Scenario): Cost {
  const script = join(import.meta.dirname, 'testnet', `${program}.ts`)
  const output = execFileSync(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', script, JSON.stringify(scenario)],
    {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit']
    }
  )
  const cost = JSON.parse(output) as Cost

  const phases = cost.phases.map(({ name, cpuS }) => `${name} ${cpuS.toFixed(1)}`).join(', ')
  console.log(
    `  ${program}: ${cost.cpuS.toFixed(1)} s of CPU (${phases}), ${cost.elapsedS.toFixed(1)} s elapsed, peak ${Math.round(cost.peakMiB)} MiB`
  )
  return cost
}

function compare(name: string, cost: Cost, base: Cost): void {
  console.log(
    `  ratio to ${name}: CPU ${(cost.cpuS / base.cpuS).toFixed(2)}, memory ${(cost.peakMiB / base.peakMiB).toFixed(2)}`
  )
}
