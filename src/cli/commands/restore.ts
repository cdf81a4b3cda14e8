/**
 * replicas --restore: downloads everything that this node has stored on other nodes with `put`.
 */
import { formatBytes } from '../../base/format-bytes.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT_CODES } from '../../client/exit-codes.ts'
import type { RestoreEvent } from '../../node/api/api.ts'
import type { Context } from '../context.ts'
import { parsePathInput } from '../input/paths.ts'
import { finishedDownloadNotes } from '../render/finished-download-notes.ts'
import { commandProgress } from '../render/progress.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import { explainSlowStart } from '../render/slow-start.ts'
import { formatCount } from '../render/units.ts'

type RestoreEventOf<Type> = Extract<RestoreEvent, { type: Type }>

export async function restore(context: Context, typed: string): Promise<number> {
  const { client, out, proc } = context
  out.streaming = true
  const body = { folder: parsePathInput('--restore', typed, proc) }
  const events = (await client()).events('POST /replicas/restore', { body })
  using progress = await commandProgress({ out, proc }, progressText)
  for await (const event of explainSlowStart(events, () =>
    out.note('requesting the list of copies from each node that stores your files')
  )) {
    out.event(event)
    if (event.type === 'progress') {
      progress.show(event)
      continue
    }
    progress.stop()
    if (event.type === 'done') return printSummary(context, event)
    if (!out.json) report(context, event)
  }
  throw new CliError('not-running', 'the node stopped; run the same command again to resume')
}

function progressText({ state, bytesDone, size }: RestoreEventOf<'progress'>): string {
  return `${state}, ${formatBytes(bytesDone)} of ${formatBytes(size)}`
}

function report({ out, proc }: Context, event: RestoreEventOf<'restored' | 'failed'>): void {
  if (event.type === 'failed') {
    proc.stderr.write(
      out.rewriteCommandHints(
        `not restored: ${escapeForTerminal(event.name)} (${event.cid}): ${escapeForTerminal(event.reason)}\n`
      )
    )
    return
  }
  proc.stdout.write(`${escapeForTerminal(event.path)}\n`)
  for (const note of finishedDownloadNotes(event)) out.note(note)
}

function printSummary({ out }: Context, { restored, failed, unlisted }: RestoreEventOf<'done'>): number {
  for (const peer of unlisted)
    out.note(`${peer} did not send its list of copies, so some files may be missing`)
  if (restored + failed === 0) {
    out.note(
      "nothing to restore: no connected peer lists copies for this node's identity; to connect to a peer that stores your copies: p2pnode connect ADDRESS"
    )
    return EXIT_CODES.nothingFound
  }
  if (restored > 0)
    out.note(
      'restored files are reshared like other downloads, unless their put was encrypted; see: p2pnode shares'
    )
  out.note(`restored ${restored} of ${formatCount(restored + failed, 'put')}`)
  return failed > 0 ? EXIT_CODES.partlyDone : EXIT_CODES.done
}
