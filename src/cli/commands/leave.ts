/**
 * leave: gives others what would go with this node, then stops it.
 */
import type { Command } from 'commander'
import { formatBytes } from '../../base/format-bytes.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT } from '../../client/exit-codes.ts'
import type { HandOverEvent, HandOverRequest } from '../../node/api/api.ts'
import type { Context, Runner } from '../context.ts'
import { parseDurationMs } from '../input/values.ts'
import { openProgressOf, type Progress, SILENT } from '../render/progress.ts'
import { safe } from '../render/safe-text.ts'
import { count, formatDuration } from '../render/units.ts'
import { untilGone } from './node.ts'

const MAX_WITHIN_MS = 7 * 24 * 3_600_000

interface LeaveFlags {
  allShares?: boolean
  now?: boolean
  within?: string
}

export function addLeaveCommand(program: Command, run: Runner): void {
  program
    .command('leave')
    .description('hand over what you have put, then stop the node for good')
    .option('--all-shares', 'also every shared file that no other known node has')
    .option('--within <time>', 'stop after this time at the latest, such as 10m; the rarest files go first')
    .option('--now', 'hand over nothing, as stop does')
    .addHelpText(
      'after',
      '\nCtrl-C cancels, and the node keeps running. Finished copies stay where they are.'
    )
    .action(run(leave))
}

async function leave(context: Context, flags: LeaveFlags) {
  const { client, out, signal } = context
  const withinMs =
    flags.within === undefined ? undefined : parseDurationMs('--within', flags.within, MAX_WITHIN_MS)
  const missing =
    flags.now === true ? [] : await handOver(context, { allShares: flags.allShares === true, withinMs })
  if (missing.length > 0 && withinMs === undefined) {
    const message = `no other node has room for ${missing.join(', ')}\nthe node keeps running; to stop it anyway: p2pnode leave --now`
    throw new CliError('no-room', message)
  }
  const node = await client()
  await node.ask('POST', '/leave')
  await untilGone(node, signal)
  if (missing.length > 0) out.note(`not handed over: ${missing.map(safe).join(', ')}`)
  out.result(
    { left: true, ...(missing.length > 0 && { missing }) },
    () => 'the node has left the network and stopped\n'
  )
  return missing.length > 0 ? EXIT.partlyDone : EXIT.done
}

/** @returns names of files that no other node has got */
async function handOver({ client, out, world }: Context, body: HandOverRequest): Promise<string[]> {
  const node = await client()
  const progress: Progress<Shown> =
    out.json || out.quiet ? SILENT : await openProgressOf<Shown>(world.stderr, ({ text }) => text)
  let last: HandOverEvent | undefined
  try {
    for await (const event of node.events<HandOverEvent>('POST', '/hand-over', { body })) {
      if (last === undefined && event.files > 0)
        out.note(`to hand over: ${count(event.files, 'file')}, ${formatBytes(event.bytes - event.bytesDone)}`)
      last = event
      progress.show(shownOf(event))
    }
  } catch (error) {
    // A node of version 0.1.0 has no such route, and nothing that was put.
    if (body.allShares === true || !(error instanceof CliError) || error.code !== 'not-found') throw error
  } finally {
    progress.stop()
  }
  return last?.missing ?? []
}

interface Shown {
  name: string
  size: number
  bytesDone: number
  state: string
  text: string
}

function shownOf({ files, filesDone, bytes, bytesDone, etaS, type }: HandOverEvent): Shown {
  const left = etaS === null ? '' : `, ${formatDuration(etaS * 1_000)} left`
  const text = `${filesDone} of ${count(files, 'file')}, ${formatBytes(bytesDone)} of ${formatBytes(bytes)}${left}`
  return { name: 'handing over', size: bytes, bytesDone, state: type, text }
}
