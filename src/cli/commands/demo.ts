/**
 * demo: runs a few real nodes, each in its own process, that share, search and download while the user
 * watches.
 */
import type { Command } from 'commander'
import type { ActionRunner, Context } from '../context.ts'
import { parseInteger } from '../input/values.ts'
import { programInvocation } from '../invocation.ts'

const DEFAULT_NODES = 5
/** Each node uses about 130 MB of memory. */
const MAX_NODES = 64

export function addDemoCommand(program: Command, run: ActionRunner): void {
  program
    .command('demo [nodes]')
    .description(`watch ${DEFAULT_NODES} (or N) nodes find and download files`)
    .action(run(demo, { stream: true }))
}

async function demo({ out, proc, signal }: Context, given: string | undefined) {
  const nodes = given === undefined ? DEFAULT_NODES : parseInteger('nodes', given, { min: 2, max: MAX_NODES })
  const { runDemo } = await import('../../testnet/demo.ts')
  await runDemo({
    nodes,
    json: out.json,
    out: (line: string) => void proc.stdout.write(`${line}\n`),
    signal
  })
  signal.throwIfAborted()
  if (!out.json)
    proc.stdout.write(`Next, start your own node and open its page: ${programInvocation(proc)} open\n`)
}
