/**
 * simulate --replicas: simulates how long replicated files survive.
 */
import { setImmediate as rest } from 'node:timers/promises'
import type { ReplicaMonthReport } from '../../sim/replicas/month.ts'
import { MAX_REPLICAS } from '../../wire/limits.ts'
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
  const { REPLICA_MONTH_DEFAULTS, simulateReplicaMonth } = await import('../../sim/replicas/month.ts')
  const { nodes = String(REPLICA_MONTH_DEFAULTS.nodes), seed = String(REPLICA_MONTH_DEFAULTS.seed) } = flags
  const given = {
    ...REPLICA_MONTH_DEFAULTS,
    nodes: parseInteger('--nodes', nodes, { min: 2, max: MAX_NODES }),
    seed: parseInteger('--seed', seed, { min: 0, max: 2 ** 31 - 1 })
  }
  const numbers = flags.replicas.split(',')
  const wanted = numbers.map(text => parseInteger('--replicas', text.trim(), { min: 1, max: MAX_REPLICAS }))
  const rows: ReplicaMonthReport[] = []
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

function render(rows: readonly ReplicaMonthReport[], screen: Parameters<typeof table>[2]): string {
  const percent = (part: number): string => `${(100 * part).toFixed(2)} %`
  const files = (part: number): string => part.toFixed(2)
  return table(
    rows,
    [
      { title: 'ORDERED', cellText: ({ copies }) => String(copies), right: true },
      { title: 'ALIVE', cellText: ({ alive }) => percent(alive), right: true },
      { title: 'WITHOUT AUTHOR', cellText: each => percent(each.aliveWithoutAuthor), right: true },
      { title: 'REACHABLE', cellText: ({ reachable }) => percent(reachable), right: true },
      { title: 'COPIES', cellText: ({ held }) => held.toFixed(1), right: true },
      { title: 'REPAIRS A DAY', cellText: ({ repairs }) => files(repairs), right: true },
      { title: 'IN THE LAST WEEK', cellText: ({ lastRepairs }) => files(lastRepairs), right: true }
    ],
    screen
  )
}
