/**
 * receive: an upload page for a phone without p2pnode.
 */
import type { Command } from 'commander'
import { isLoopback } from '../../adapters/http/loopback.ts'
import { formatBytes } from '../../base/format-bytes.ts'
import { CliError } from '../../client/errors.ts'
import type { ReceiveEvent, Share } from '../../node/api/api.ts'
import { formatPathList } from '../../node/api/errors.ts'
import { isInside } from '../../node/paths.ts'
import type { ActionRunner, Context } from '../context.ts'
import { parsePathInput } from '../input/paths.ts'
import { t } from '../language/language.ts'
import { addCommandNodeOptions, type CommandNode, type CommandNodeFlags, withNode } from '../own-node.ts'
import { commandProgress } from '../render/progress.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import { formatPercent } from '../render/units.ts'
import { printUrlWithQrCode } from './send.ts'

/**
 * Flags that apply only to transfer codes. They are accepted so that `send` and `receive` can be given the
 * same flags.
 */
const CODE_FLAGS = ['outside', 'rendezvous']

interface UploadProgress {
  isPaused: boolean
  name: string
  size: number | null
  bytesDone: number
  state: string
}

export function addReceiveCommand(program: Command, run: ActionRunner): void {
  const command = program
    .command('receive [dir]')
    .description('receive files from a phone on this network (unencrypted)')
  addCommandNodeOptions(command)
  for (const option of command.options) if (CODE_FLAGS.includes(option.name())) option.hideHelp()
  command
    .addHelpText(
      'after',
      '\nFiles are saved in DIR, or in the downloads folder, and are not shared, unless DIR is in a share that includes received files. Press Ctrl-C to stop.'
    )
    .action(run(receive, { stream: true }))
}

async function receive(context: Context, dir: string | undefined, flags: CommandNodeFlags) {
  const { parseQueryOrTarget } = await import('../../typed/parse-target.ts')
  if (['code', 'link', 'encrypted', 'invitation'].includes(parseQueryOrTarget(dir ?? '').kind))
    throw new CliError(
      'usage',
      'the receive command takes a folder; to download files with a code or a link, use: p2pnode get',
      {
        field: 'dir'
      }
    )
  const body = dir === undefined ? {} : { folder: parsePathInput('dir', dir, context.proc) }
  if (flags.outside === true || flags.rendezvous !== undefined)
    context.out.note(t`the receive command does not use a code, so --outside and --rendezvous have no effect`)
  const totals = { files: 0, bytes: 0, refused: 0 }
  // Uploaded files are recorded as private in the data folder, so a node with a temporary data folder cannot
  // be used.
  await withNode(context, { ...flags, outside: false }, node => receiveUploads(context, node, body, totals))
  const done = { type: 'done', ...totals }
  context.out.event(done)
  context.out.note(t`files received: ${totals.files} (${formatBytes(totals.bytes)})`)
}

/** Receives uploads until Ctrl-C. Throws if Ctrl-C interrupts an upload. */
async function receiveUploads(
  context: Context,
  { client }: CommandNode,
  body: { folder?: string },
  totals: { files: number; bytes: number; refused: number }
): Promise<void> {
  const { out, proc, signal } = context
  using progress = await commandProgress({ out, proc }, progressText)
  const unfinished = new Set<string>()
  const { shares } = await client.request('GET /shares')
  try {
    for await (const event of client.events('POST /receives', { body })) {
      out.event(event)
      if (event.type === 'ready') await showReady(context, event, shares)
      else if (event.type === 'progress') {
        unfinished.add(event.name)
        const { name, size, bytes, paused } = event
        progress.show({ name, size, bytesDone: bytes, isPaused: paused === true, state: 'downloading' })
      } else if (event.type !== 'expired') {
        unfinished.delete(event.name)
        progress.stop()
        if (event.type === 'refused') {
          totals.refused++
          out.warn(t`${escapeForTerminal(event.name)} was not saved: ${escapeForTerminal(event.message)}`)
          continue
        }
        if (event.duplicate) {
          out.note(t`${escapeForTerminal(event.path)} already exists`)
          continue
        }
        totals.files++
        totals.bytes += event.size
        if (!out.json) proc.stdout.write(`${escapeForTerminal(event.path)}\n`)
      }
    }
  } catch (error) {
    if (!signal.aborted) throw error
    if (unfinished.size === 0) return
    const message = `interrupted during the upload of ${formatPathList([...unfinished])}; incomplete files are deleted`
    throw new CliError('interrupted', message)
  }
  throw new CliError('not-running', 'the node stopped, so the upload page is closed')
}

async function showReady(
  context: Context,
  { url, otherUrls, folder }: Extract<ReceiveEvent, { type: 'ready' }>,
  shares: readonly Share[]
) {
  const isShared = shares.some(({ path, includeReceived }) => includeReceived && isInside(path, folder))
  await printUrlWithQrCode(context, { url, otherUrls })
  if (isLoopback(new URL(url).hostname))
    context.out.warn(t`this node is not listening on a LAN address, so only this machine can open the page`)
  context.out.note(
    isShared
      ? t`files are saved in ${escapeForTerminal(folder)}, where received files are shared automatically; press Ctrl-C to stop`
      : t`files are saved in ${escapeForTerminal(folder)} and are not shared; press Ctrl-C to stop`
  )
}

function progressText({ size, bytesDone, isPaused }: UploadProgress): string {
  if (isPaused) return t`connection lost at ${formatBytes(bytesDone)}; waiting for the phone`
  if (size === null) return formatBytes(bytesDone)
  return `${formatPercent(bytesDone, size)}, ${t`${formatBytes(bytesDone)} of ${formatBytes(size)}`}`
}
