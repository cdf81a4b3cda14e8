/**
 * The commands for this node's values (`value add`, `ls`, `rm`) and for network-wide aggregates (`sum`,
 * `count`, `mean`, `min`, `max`).
 */
import type { Command } from 'commander'
import type { ApiClient } from '../../client/client.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT_CODES } from '../../client/exit-codes.ts'
import type { AggregateAnswer, AggregateOperation, NamedValue } from '../../node/api/api.ts'
import { MAX_AGGREGATE_WAIT_MS } from '../../wire/limits.ts'
import type { ActionRunner, Context } from '../context.ts'
import { readNumberFile } from '../input/number-file.ts'
import { parsePathInput } from '../input/paths.ts'
import { collectRepeatedFlag, parseDurationMs } from '../input/values.ts'
import { t } from '../language/language.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import { formatPairs, table } from '../render/table.ts'
import { formatCount, formatDuration } from '../render/units.ts'

interface NameFlags {
  as?: string
}

interface AggregateFlags {
  audit?: boolean
  timeout?: string
}

interface ValueList {
  values: NamedValue[]
}

const OPERATIONS: Readonly<Record<AggregateOperation, string>> = {
  sum: 'sum the values across all nodes',
  count: 'count the values across all nodes; use `count nodes` for the number of nodes',
  mean: 'compute the mean value across all nodes',
  min: 'find the minimum value across all nodes',
  max: 'find the maximum value across all nodes'
}
const HELP = `
  Specify a name to use the values stored with --as NAME; otherwise, unnamed values are used.
  Built-in names: nodes, files, bytes.
  Exit status 9: the result may omit some nodes; the failed links are listed.`

export function addValueCommands(program: Command, run: ActionRunner): void {
  const value = program
    .command('value')
    .description("manage this node's values, used by the sum, count, mean, min and max commands")
  value
    .command('add [values...]')
    .description('add values, separated by spaces (for example: 12 -3.5)')
    .option('--as <name>', 'store the values under this name')
    .option(
      '--file <file>',
      'a text file of numbers separated by line breaks, spaces, semicolons or dashes (repeatable)',
      collectRepeatedFlag
    )
    .action(run(add))
  value
    .command('ls', { isDefault: true })
    .alias('list')
    .description('list the values')
    .option('--as <name>', 'list only the values with this name')
    .action(run(list))
  value
    .command('rm [values...]')
    .description('remove one occurrence of each value')
    .option('--as <name>', 'the name that the values are stored under')
    .option('--all', 'remove all values stored under the --as name, or all unnamed values if --as is omitted')
    .action(run(remove))
  for (const [operation, description] of Object.entries(OPERATIONS)) {
    program
      .command(`${operation} [names...]`)
      .description(description)
      .option('--audit', 'show the values of each node')
      .option('--timeout <t>', 'time limit, such as 10s or 1m (default: 10s)')
      .addHelpText('after', HELP)
      .action(run(aggregateAction(operation as AggregateOperation)))
  }
}

async function add(
  { client, out, proc }: Context,
  given: string[],
  { as: name, file }: NameFlags & { file?: string[] }
) {
  const fault =
    file === undefined && given.length === 0
      ? "missing required argument 'values'"
      : file !== undefined && given.length > 0 && 'specify either numbers or --file'
  if (fault) throw new CliError('usage', `${fault}\nhelp: p2pnode value add --help`, { field: 'values' })
  const values =
    file === undefined
      ? given
      : (await Promise.all(file.map(path => readNumberFile(parsePathInput('--file', path, proc))))).flat()
  const body = { values, name }
  const added = await (await client()).request('POST /values', { body })
  out.result(added, () => valueTable(added))
}

async function list({ client, out }: Context, { as: name }: NameFlags) {
  const all = await (await client()).request('GET /values', { query: { name } })
  out.result(all, () => valueTable(all))
  if (all.values.length === 0) out.note(t`no values; add some with: p2pnode value add 12 -3.5`)
}

async function remove(
  { client, out }: Context,
  values: string[],
  { as: name, all = false }: NameFlags & { all?: boolean }
) {
  if (all === values.length > 0) {
    throw new CliError('usage', 'specify either the values to remove or --all', { field: 'values' })
  }
  const body = { values: all ? ('all' as const) : values, name }
  const removed = await (await client()).request('DELETE /values', { body })
  out.result(removed, () => valueTable(removed))
  out.note(`removed ${formatCount(removed.values.length, 'value')}`)
}

const aggregateAction =
  (op: AggregateOperation) =>
  async ({ client, out }: Context, names: string[], { audit = false, timeout }: AggregateFlags) => {
    const timeoutMs =
      timeout === undefined ? undefined : parseDurationMs('--timeout', timeout, MAX_AGGREGATE_WAIT_MS)
    const answers = await queryAggregates(await client(), op, names, { audit, timeoutMs })
    if (answers.length > 1 && !out.json) {
      out.result(answers, () => formatPairs(answers.map(({ name, value }) => [name, value ?? t`none`])))
    }
    for (const answer of answers) {
      if (answers.length === 1 || out.json) out.result(answer, () => `${answer.value ?? t`none`}\n`)
      if (!out.json && audit) out.result(answer, () => auditTable(answer))
      for (const line of remarks(answer)) out.note(line)
    }
    return answers.every(({ complete }) => complete) ? EXIT_CODES.done : EXIT_CODES.partlyDone
  }

/** Runs one aggregate query per name, concurrently. Without names, queries the unnamed values. */
async function queryAggregates(
  node: ApiClient,
  op: AggregateOperation,
  names: readonly string[],
  { audit, timeoutMs }: { audit: boolean; timeoutMs: number | undefined }
): Promise<AggregateAnswer[]> {
  const query = { op, audit: audit ? true : undefined, timeoutMs }
  const queriedNames = names.length === 0 ? [undefined] : names
  return await Promise.all(
    queriedNames.map(name => node.request('GET /aggregate', { query: { ...query, name } }))
  )
}

/**
 * Returns sanitised lines that report how many nodes an answer covers and which connections between nodes
 * failed.
 */
function remarks(answer: AggregateAnswer): string[] {
  const { nodes, trusted, exact, complete, failedLinks, moreFailedLinks, elapsedMs, ageMs } = answer
  const parts = [
    t`${formatCount(nodes, 'node')} in ${formatDuration(elapsedMs)}`,
    ...(ageMs >= 100 ? [t`${formatDuration(ageMs)} ago`] : []),
    ...(trusted > 0
      ? [t`${formatCount(trusted, 'node')} counted only through subtotals from other nodes`]
      : []),
    ...(exact ? [] : [t`rounded`])
  ]
  if (complete) return [parts.join(', ')]
  return [
    t`${parts.join(', ')}; incomplete: ${formatCount(failedLinks.length + moreFailedLinks, 'link')} failed`,
    ...failedLinks.map(
      ({ from, to, reason }) => `  ${escapeForTerminal(t`${t(reason)}: ${to}, asked by ${from}`)}`
    ),
    ...(moreFailedLinks > 0 ? [t`  and ${moreFailedLinks} more`] : [])
  ]
}

function auditTable({ op, contributions = [] }: AggregateAnswer): string {
  return table(contributions, [
    { title: 'PEER ID', cellText: contribution => contribution.peerId },
    { title: 'VALUES', cellText: contribution => String(contribution.values), right: true },
    { title: op.toUpperCase(), cellText: contribution => contribution.value ?? t`none`, right: true }
  ])
}

function valueTable({ values }: ValueList): string {
  return table(values, [
    { title: 'NAME', cellText: value => value.name },
    { title: 'VALUE', cellText: ({ value }) => value, right: true }
  ])
}
