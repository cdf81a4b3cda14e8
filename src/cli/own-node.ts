/**
 * The node for a command that does not need one to run: that of the data folder, or one for as long as the command takes.
 */
import type { Command } from 'commander'
import type { ApiClient } from '../client/client.ts'
import { CliError } from '../client/errors.ts'
import { interruptible, stopInTime, survivingBugs } from './commands/start.ts'
import type { Context } from './context.ts'
import { daemonOptions, type StartFlags } from './input/start-options.ts'
import { collect } from './input/values.ts'
import { t } from './language/language.ts'

export type OwnNodeFlags = Pick<StartFlags, 'bootstrap' | 'lan' | 'listen' | 'relay'>

export interface CommandNode extends AsyncDisposable {
  client: ApiClient
  /** It ends with the command. */
  isOwn: boolean
}

export function addOwnNodeOptions(command: Command): Command {
  return command
    .option('--bootstrap <addr>', 'a node that both sides can reach: HOST:PORT (repeatable)', collect)
    .option('--listen <addr>', 'when no node runs: where to listen, as a multiaddr (repeatable)', collect)
    .option('--no-lan', 'when no node runs: do not look for nodes on the LAN')
    .option('--relay <size|off>', 'when no node runs: how much to pass on for others behind routers')
}

/** @throws CliError for a wrong flag, `interrupted`, and when no node can be started */
export async function nodeForCommand(context: Context, flags: OwnNodeFlags): Promise<CommandNode> {
  const { dataFolder, world, out, signal } = context
  const options = daemonOptions(flags, dataFolder, world)
  const client = await runningNode(context)
  if (client !== undefined) {
    if (flags.lan === false || flags.listen !== undefined || flags.relay !== undefined)
      out.note(t`a node is running already: --listen, --no-lan and --relay change nothing`)
    for (const address of flags.bootstrap === undefined ? [] : options.bootstrap)
      await client.ask('POST', '/peers', { body: { address } })
    return { client, isOwn: false, [Symbol.asyncDispose]: async () => undefined }
  }
  const { runDaemon } = await import('../daemon.ts')
  const logTo = { write: (line: string) => out.log(line) }
  const logLevel = out.verbose ? options.logLevel : 'error'
  const daemon = await interruptible(runDaemon({ ...options, logLevel, logTo }), signal)
  if (daemon === undefined) throw new CliError('interrupted', 'interrupted')
  const bugs = survivingBugs(out)
  return {
    client: await context.client(),
    isOwn: true,
    async [Symbol.asyncDispose]() {
      await stopInTime(daemon)
      bugs[Symbol.dispose]()
    }
  }
}

async function runningNode(context: Context): Promise<ApiClient | undefined> {
  try {
    const client = await context.client()
    // One that was killed has left its address.
    await client.ask('GET', '/status')
    return client
  } catch (error) {
    if (error instanceof CliError && error.code === 'not-running') return undefined
    throw error
  }
}
