/**
 * simulate --replicas: simulates how long replicated files survive.
 */
import { setImmediate as rest } from 'node:timers/promises'
import type { MonthReport } from '../../sim/replicas/month.ts'
import { MAX_COPIES } from '../../wire/limits.ts'
import type { Context } from '../context.ts'
import { parseInteger } from '../input/values.ts'
import { table } from '../render/table.ts'

interface Flags {
  replicas: string
  nodes?: string
  seed?: string
}

const MAX_NODES = 100_000

export async function simulateReplicas({ out, proc, signal }: Context, flags: Flags): Promise<void> {
  const { MONTH_DEFAULTS, simulateReplicaMonth } = await import('../../sim/replicas/month.ts')
  const { nodes = String(MONTH_DEFAULTS.nodes), seed = String(MONTH_DEFAULTS.seed) } = flags
  const given = {
    ...MONTH_DEFAULTS,
    nodes: parseInteger('--nodes', nodes, { min: 2, max: MAX_NODES }),
    seed: parseInteger('--seed', seed, { min: 0, max: 2 ** 31 - 1 })
  }
  const numbers = flags.replicas.split(',')
  const wanted = numbers.map(text => parseInteger('--replicas', text.trim(), { min: 1, max: MAX_COPIES }))
  const rows: MonthReport[] = []
  for (const copies of wanted) {
    out.note(`${copies} copies of each file`)
    const days = simulateReplicaMonth({ ...given, copies })
    for (;;) {
      const day = days.next()
      if (day.done === true) {
        rows.push(day.value)
        break
      }
      await rest()
      signal.throwIfAborted()
    }
  }
  out.result({ ...given, months: rows }, () => render(rows, proc.stdout))
}

function render(rows: readonly MonthReport[], screen: Parameters<typeof table>[2]): string {
  const percent = (part: number): string => `${(100 * part).toFixed(2)} %`
  const files = (part: number): string => part.toFixed(2)
  return table(
    rows,
    [
      { title: 'ORDERED', of: ({ copies }) => String(copies), right: true },
      { title: 'ALIVE', of: ({ alive }) => percent(alive), right: true },
      { title: 'WITHOUT AUTHOR', of: each => percent(each.aliveWithoutAuthor), right: true },
      { title: 'REACHABLE', of: ({ reachable }) => percent(reachable), right: true },
      { title: 'COPIES', of: ({ held }) => held.toFixed(1), right: true },
      { title: 'REPAIRS A DAY', of: ({ repairs }) => files(repairs), right: true },
      { title: 'IN THE LAST WEEK', of: ({ lastRepairs }) => files(lastRepairs), right: true }
    ],
    screen
  )
}
