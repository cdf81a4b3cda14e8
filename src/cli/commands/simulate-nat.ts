/**
 * simulate --nat: parses the flag, and renders the tables of downloads and of the load on public nodes.
 */
import { badInputError, badValueError } from '../../node/api/errors.ts'
import type { NatReport, SimReport } from '../../sim/index.ts'
import { parsePercent } from '../input/values.ts'
import type { OutputStream } from '../process-context.ts'
import { table } from '../render/table.ts'

/** @returns the fraction of nodes that are behind NAT; undefined without the flag */
export function parseNatFraction(flags: {
  nat?: string
  topology?: string
  replicas?: string
}): number | undefined {
  const { nat, topology = 'random', replicas } = flags
  if (nat === undefined) return undefined
  if (replicas !== undefined) {
    throw badInputError('nat', '--nat cannot be combined with --replicas, which does not model connections')
  }
  if (topology !== 'random') {
    throw badInputError(
      'nat',
      `--nat cannot be combined with --topology ${topology}: nodes behind NAT link to random public nodes`
    )
  }
  if (!(Number.parseFloat(nat) < 100)) {
    throw badValueError('--nat', nat, 'a percentage below 100%, because a network needs public nodes', '80%')
  }
  return parsePercent('--nat', nat)
}

export function renderNatReport({ strategies }: SimReport, nat: NatReport, screen: OutputStream): string {
  const percent = (part: number): string => `${(100 * part).toFixed(1)} %`
  const count = (value: number): string => value.toLocaleString('en')
  const rows = strategies.flatMap(({ strategy, classes }) =>
    classes
      .flatMap(({ class: name, queries, fetch }) =>
        fetch ? [{ ...fetch, queries: `${queries} ${name}` }] : []
      )
      .map((row, i) => ({ ...row, strategy: i === 0 ? strategy : '' }))
  )
  const fetches = table(
    rows,
    [
      { title: 'STRATEGY', cellText: ({ strategy }) => strategy },
      { title: 'QUERIES', cellText: ({ queries }) => queries },
      { title: 'FETCHABLE', cellText: ({ fetchable }) => percent(fetchable), right: true },
      {
        title: '95 % CERTAIN',
        cellText: ({ fetchableInterval: [low, high] }) => `${(100 * low).toFixed(1)}-${percent(high)}`,
        right: true,
        spare: true
      },
      { title: 'DIRECT', cellText: ({ direct }) => percent(direct), right: true },
      { title: 'RELAYED', cellText: ({ relayed }) => percent(relayed), right: true },
      { title: 'UNREACHABLE', cellText: ({ none }) => percent(none), right: true }
    ],
    screen
  )
  const loads = table(
    [
      { name: 'neighbours', ...nat.neighbours },
      { name: 'reservations', ...nat.reservations },
      { name: 'index records', ...nat.records }
    ],
    [
      { title: 'PER PUBLIC NODE', cellText: ({ name }) => name },
      { title: 'MEAN', cellText: ({ mean }) => count(mean), right: true },
      { title: 'MAXIMUM', cellText: ({ max }) => count(max), right: true }
    ],
    screen
  )
  const { mapping, punchable, symmetric } = nat.routers
  const roundedPercent = (part: number): string => `${Math.round(100 * part)} %`
  const totals = [
    `public nodes: ${count(nat.publicNodes)}, of which ${count(nat.fullServers)} have a full index`,
    `behind NAT: ${count(nat.guests)}, of which ${count(nat.guestsWithoutNeighbour)} have no neighbour and ${count(nat.guestsWithoutReservation)} no reservation`,
    `assumed routers: ${roundedPercent(mapping)} port mapping, ${roundedPercent(punchable)} hole punching, ${roundedPercent(symmetric)} symmetric NAT`
  ]
  return [fetches, loads, `${totals.join('\n')}\n`].join('\n')
}
