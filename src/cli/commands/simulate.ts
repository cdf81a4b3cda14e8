/**
 * simulate: runs the node's real search code on thousands of virtual nodes and compares strategies. Needs no
 * running node or data.
 */

import { existsSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setImmediate as rest } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import type { Command } from 'commander'
import { abortable } from '../../base/abort.ts'
import { formatBytes } from '../../base/format-bytes.ts'
import { badInputError, badValueError } from '../../node/api/errors.ts'
import { parseChoice } from '../../node/api/typed-values.ts'
import type { Forward, QueryClassReport, SimReport, SimulationOptions } from '../../sim/index.ts'
import { TOPOLOGIES, WORLD_DEFAULTS } from '../../sim/options.ts'
import { ALL_STRATEGIES, type Strategy, strategyOf } from '../../sim/strategies.ts'
import type { ActionRunner, Context } from '../context.ts'
import { parsePathInput } from '../input/paths.ts'
import { parseDurationMs, parseInteger, parsePercent } from '../input/values.ts'
import type { OutputStream } from '../process-context.ts'
import { type Column, table } from '../render/table.ts'
import { parseNatFraction, renderNatReport } from './simulate-nat.ts'

interface SimulateFlags {
  nodes?: string
  seed?: string
  topology?: string
  churn?: string
  nat?: string
  strategies: string
  forward?: string
  queries?: string
  floodQueries?: string
  files?: string
  together?: string
  droppers?: string
  spammers?: string
  gang?: boolean
  replicas?: string
  out?: string
}

const MAX_NODES = 1_000_000
const MAX_QUERIES = 1_000_000
const MAX_SESSION_MS = 365 * 86_400_000
const MAX_TOGETHER = 100
const STRATEGY_NAMES = 'auto, wide, exhaustive, index, flood-1 to flood-7, or all'
/** The number that pino gives to the level `warn`. */
const LOG_LEVEL_WARN = 40
const DEFAULT_QUERIES = 100
/**
 * The interval between yields to the event loop, in ms, so that Ctrl-C is handled. A single query may take
 * longer.
 */
const YIELD_INTERVAL_MS = 50

export function addSimulateCommand(program: Command, run: ActionRunner): void {
  program
    .command('simulate')
    .description('compare search strategies in a network of virtual nodes')
    .option('--nodes <n>', `number of virtual nodes (default ${WORLD_DEFAULTS.nodes})`)
    .option('--seed <n>', 'random seed, for reproducible results (default 1)')
    .option('--topology <name>', `${TOPOLOGIES.join(', ')} (default ${WORLD_DEFAULTS.topology})`)
    .option('--churn <duration>', 'average time that a node stays online, such as 30m (default: forever)')
    .option(
      '--nat <percent>',
      'percentage of nodes behind NAT; also reports downloads and the load on public nodes'
    )
    .option('--strategies <list>', STRATEGY_NAMES, 'auto')
    .option('--forward <file>', 'module whose default export chooses the neighbours that get a flooded query')
    .option(
      '--queries <n>',
      `number of queries in each popularity class: singleton, rare, popular and none (default ${DEFAULT_QUERIES})`
    )
    .option(
      '--flood-queries <n>',
      'number of queries in each popularity class for the more expensive flood strategies (default: up to 20, or 2 with a high hop limit)'
    )
    .option(
      '--files <n>',
      `average number of files that a node shares (default ${WORLD_DEFAULTS.filesPerNode}), or "heavy" for libraries of up to a million files`
    )
    .option('--together <n>', 'number of concurrent searches, started one second apart (default 1)')
    .option('--droppers <percent>', 'percentage of nodes that accept requests but never respond')
    .option('--spammers <percent>', 'percentage of nodes that answer every query with fake results')
    .option('--gang', 'make spammers send the same fake results and vouch for one another')
    .option(
      '--replicas <list>',
      'simulate a month of replication instead of searches, with the given copy counts, such as 2,3,5'
    )
    .option('--out <dir>', 'write the results to this folder, as JSON and SVG')
    .action(run(simulateCommand))
}

async function simulateCommand(context: Context, flags: SimulateFlags) {
  const nat = parseNatFraction(flags)
  if (flags.replicas !== undefined) {
    if (flags.forward !== undefined)
      throw badInputError(
        'forward',
        '--forward cannot be combined with --replicas, which does not model searches'
      )
    const { simulateReplicas } = await import('./simulate-replicas.ts')
    return await simulateReplicas(context, { ...flags, replicas: flags.replicas })
  }
  const { out, proc, signal } = context
  const options = { ...optionsOf(flags), nat }
  const forward = flags.forward === undefined ? undefined : await loadForward(flags.forward, context)
  const strategies = options.strategies.map(strategy => ({ ...strategy, forward }))

  const report = await runSimulation({ ...options, strategies }, signal, text => out.note(text))
  if (flags.out !== undefined) {
    const folder = parsePathInput('--out', flags.out, proc)
    await mkdir(folder, { recursive: true })
    await writeFile(join(folder, 'simulation.json'), `${JSON.stringify(report, undefined, 2)}\n`)
    const { plot } = await import('../../sim/index.ts')
    await writeFile(join(folder, 'simulation.svg'), plot(report))
    out.note(`saved the results to ${join(folder, 'simulation.json')} and simulation.svg`)
  }
  out.result(report, () => {
    const searches = render(report, proc.stdout)
    return report.nat === undefined
      ? searches
      : `${searches}\n${renderNatReport(report, report.nat, proc.stdout)}`
  })
}

/** @throws NodeError `bad-input` if the file cannot be imported, or its default export is not a function */
async function loadForward(file: string, { out, proc, signal }: Context): Promise<Forward> {
  const path = parsePathInput('--forward', file, proc)
  if (!existsSync(path)) throw badInputError('forward', `--forward: ${path} does not exist`)

  const loading = import(pathToFileURL(path).href).catch((error: unknown) => {
    throw badInputError('forward', `--forward: cannot load ${path}: ${error}`)
  })
  const { default: forward }: { default?: Forward } = await abortable(loading, signal)
  if (typeof forward !== 'function')
    throw badInputError('forward', `--forward: the default export of ${path} must be a function`)

  const { guardForward } = await import('../../sim/index.ts')
  // A log line, as on a real node: `out.warn` prints nothing with --json.
  return guardForward(forward, msg =>
    out.log(`${JSON.stringify({ level: LOG_LEVEL_WARN, time: Date.now(), msg })}\n`)
  )
}

function optionsOf(flags: SimulateFlags): SimulationOptions {
  const integer = (
    field: string,
    value: string | undefined,
    fallback: number,
    min: number,
    max: number
  ): number => (value === undefined ? fallback : parseInteger(field, value, { min, max }))
  const percent = (field: string, value: string | undefined): number =>
    value === undefined ? 0 : parsePercent(field, value)
  const droppers = percent('--droppers', flags.droppers)
  const spammers = percent('--spammers', flags.spammers)
  if (flags.files === 'heavy' && flags.nat !== undefined)
    throw badValueError('--files', flags.files, 'a number when --nat is given', '1000')
  if (droppers + spammers > 0.9) {
    throw badValueError(
      '--spammers',
      flags.spammers ?? '0',
      'at most 90% for --droppers and --spammers combined',
      '10%'
    )
  }
  return {
    nodes: integer('--nodes', flags.nodes, WORLD_DEFAULTS.nodes, 2, MAX_NODES),
    seed: integer('--seed', flags.seed, WORLD_DEFAULTS.seed, 0, 2 ** 31 - 1),
    together: integer('--together', flags.together, 1, 1, MAX_TOGETHER),
    filesPerNode:
      flags.files === 'heavy'
        ? 'heavy'
        : integer('--files', flags.files, WORLD_DEFAULTS.filesPerNode, 1, 1_000),
    topology: parseChoice('--topology', flags.topology ?? WORLD_DEFAULTS.topology, TOPOLOGIES),
    sessionMs:
      flags.churn === undefined
        ? WORLD_DEFAULTS.sessionMs
        : parseDurationMs('--churn', flags.churn, MAX_SESSION_MS),
    strategies: strategiesOf(flags.strategies),
    queries: integer('--queries', flags.queries, DEFAULT_QUERIES, 1, MAX_QUERIES),
    floodQueries:
      flags.floodQueries === undefined
        ? undefined
        : integer('--flood-queries', flags.floodQueries, 1, 1, MAX_QUERIES),
    droppers,
    spammers,
    gang: flags.gang === true
  }
}

function strategiesOf(text: string): readonly Strategy[] {
  if (text === 'all') return ALL_STRATEGIES
  return text.split(',').map(name => {
    const strategy = strategyOf(name.trim())
    if (strategy === undefined) {
      throw badValueError('--strategies', text, STRATEGY_NAMES, 'auto,flood-4')
    }
    return strategy
  })
}

async function runSimulation(
  options: SimulationOptions,
  signal: AbortSignal,
  note: (text: string) => void
): Promise<SimReport> {
  const { simulate } = await import('../../sim/index.ts')
  const steps = simulate(options)
  let yieldedAt = performance.now()
  let lastNote = ''
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
    const { strategy, class: queryClass, of } = step.value
    const part = `${strategy}: ${of} queries of class ${queryClass}`
    if (part !== lastNote) note(part)
    lastNote = part
    if (performance.now() - yieldedAt < YIELD_INTERVAL_MS) continue
    await rest()
    signal.throwIfAborted()
    yieldedAt = performance.now()
  }
}

function render({ strategies, libraries }: SimReport, screen: OutputStream): string {
  const rows = strategies.flatMap(({ strategy, classes }) =>
    classes.map(report => ({ ...report, strategy: report === classes[0] ? strategy : '' }))
  )
  const columns: Column<QueryClassReport & { strategy: string }>[] = [
    { title: 'STRATEGY', cellText: ({ strategy }) => strategy },
    { title: 'QUERIES', cellText: ({ queries, class: name }) => `${queries} ${name}` },
    {
      title: 'SUCCESS',
      cellText: ({ success }) => percentText(success === null ? null : [success]),
      right: true
    },
    {
      title: '95 % CERTAIN',
      cellText: ({ successInterval }) => percentText(successInterval),
      right: true,
      spare: true
    },
    {
      title: 'TARGET FOUND',
      cellText: ({ targetFound }) => percentText(targetFound === null ? null : [targetFound]),
      right: true,
      spare: true
    },
    {
      title: 'WITHIN A PAGE',
      cellText: ({ withinPage: { targetFound } }) => percentText(targetFound === null ? null : [targetFound]),
      right: true,
      spare: true
    },
    { title: 'MESSAGES', cellText: ({ messages }) => messages.toLocaleString('en'), right: true },
    { title: 'BYTES', cellText: ({ bytes }) => formatBytes(bytes), right: true },
    { title: 'NEW LINKS', cellText: ({ dials }) => String(dials), right: true, spare: true },
    { title: 'FIRST HIT', cellText: ({ firstHitMs }) => msText(firstHitMs.p50), right: true },
    { title: 'P99', cellText: ({ firstHitMs }) => msText(firstHitMs.p99), right: true },
    { title: 'FAKES', cellText: ({ fakesShown }) => `${Math.round(100 * fakesShown)} %`, right: true }
  ]
  const [median, largest] = [libraries.median, libraries.largest].map(files => files.toLocaleString('en'))
  return `${table(rows, columns, screen)}\nfiles per sharing node: median ${median}, largest ${largest}\n`
}

/** Formats a fraction or a range of fractions as a percentage: `87.5 %`, `56.5-100.0 %`. */
function percentText(parts: readonly number[] | null): string {
  return parts === null ? '-' : `${parts.map(part => (100 * part).toFixed(1)).join('-')} %`
}

function msText(ms: number | null): string {
  return ms === null ? '-' : `${(ms / 1_000).toFixed(2)} s`
}
