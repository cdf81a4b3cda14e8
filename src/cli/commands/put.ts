/**
 * put: shares something, and has other nodes keep copies, so that it stays when this node goes.
 */
import type { Command } from 'commander'
import { formatBytes } from '../../base/format-bytes.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT } from '../../client/exit-codes.ts'
import type { PutEvent, Replica } from '../../node/api/api.ts'
import { MAX_COPIES } from '../../wire/limits.ts'
import type { Context, Runner } from '../context.ts'
import { typedPath } from '../input/paths.ts'
import { parseWhole } from '../input/values.ts'
import { peerName } from '../render/peer-name.ts'
import { openProgressOf, type Progress, SILENT } from '../render/progress.ts'
import { safe } from '../render/safe-text.ts'
import { count } from '../render/units.ts'

export function addPutCommand(program: Command, run: Runner): void {
  program
    .command('put <path>')
    .description('share a file or folder, and have other nodes keep copies')
    .option('--replicas <n>', 'copies at other nodes', '3')
    .option('--encrypt', 'encrypt the copies; the link holds the only key, so keep it')
    .addHelpText(
      'after',
      `
Copies go to nodes that offer room (start --pledge). Their owners can read them,
unless you use --encrypt. Copies expire after this node is away for 90 days.`
    )
    .action(run(put, { stream: true }))
}

async function put(
  { client, out, world }: Context,
  typed: string,
  flags: { replicas: string; encrypt?: boolean }
) {
  const path = typedPath('path', typed, world)
  const replicas = parseWhole('--replicas', flags.replicas, { min: 1, max: MAX_COPIES })
  const body = { path, replicas, ...(flags.encrypt === true ? { encrypt: true } : {}) }
  const node = await client()
  const progress: Progress<Shown> =
    out.json || out.quiet ? SILENT : await openProgressOf<Shown>(world.stderr, ({ text }) => text)
  try {
    for await (const event of node.events<PutEvent>('POST', '/replicas', { body })) {
      out.event(event)
      if (event.type === 'progress') {
        progress.show(shownOf(event))
        continue
      }
      progress.stop()
      if (!out.json) world.stdout.write(`${event.link}\n`)
      out.note(placesText(event))
      out.note(
        flags.encrypt === true
          ? 'keep the link: without it nobody can read the copies'
          : 'whoever holds a copy can read it; --encrypt prevents that'
      )
      out.note('copies expire after this node is away for 90 days')
      return event.copies < event.wanted ? EXIT.partlyDone : EXIT.done
    }
  } finally {
    progress.stop()
  }
  throw new CliError('not-running', 'the node stopped; it resumes copying when it starts again')
}

interface Shown {
  name: string
  size: number
  bytesDone: number
  state: string
  text: string
}

function shownOf({ name, size, wanted, copies, holders, state }: Replica): Shown {
  const bytesDone = holders.reduce((sum, { bytes }) => sum + bytes, 0)
  const text = `${copies} of ${wanted} copies, ${formatBytes(bytesDone)} of ${formatBytes(size * wanted)}`
  return { name, size: size * wanted, bytesDone, state, text }
}

function placesText({ name, wanted, copies, holders }: Replica): string {
  const names = holders.filter(({ state }) => state === 'here').map(peerName)
  const where = names.length === 0 ? '' : `: ${names.map(safe).join(', ')}`
  const done = `${safe(name)} has ${count(copies, 'copy', 'copies')} elsewhere${where}`
  if (copies >= wanted) return done
  return `${done}\n${wanted - copies} more are wanted, and no other connected node has room; they are made as soon as one has (see: p2pnode replicas)`
}
