/**
 * start: the node itself, until a signal, `stop` or `leave`.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { type Command, Option } from 'commander'
import { isLoopback } from '../../adapters/http/loopback.ts'
import { aborted } from '../../base/abort.ts'
import { EXIT } from '../../client/exit-codes.ts'
import type { DaemonOptions, RunningDaemon } from '../../daemon.ts'
import { boundedLog } from '../bounded-log.ts'
import type { Context, Runner } from '../context.ts'
import { daemonOptions, type StartFlags } from '../input/start-options.ts'
import { collect } from '../input/values.ts'
import { eventLine } from '../render/event-line.ts'
import { readyText } from '../render/ready-text.ts'
import { remarkOnSecrets } from '../secret-remark.ts'
import { startInBackground } from './background.ts'

/** How long goodbye may take before the process ends anyway, ms: 5 s less the end of the process itself. */
const STOP_WITHIN_MS = 4_500

/** Events that people are told while a node runs; the rest is seen with `p2pnode events`. */
const TOLD = new Set([
  'neighbour:joined',
  'neighbour:left',
  'share:removed',
  'share:withheld',
  'node:leaving'
])

interface RunFlags extends StartFlags {
  background?: boolean
  logFile?: string
}

export function addStartCommand(program: Command, run: Runner): void {
  const command = program
    .command('start')
    .description('run a node until Ctrl-C (the default command)')
    .option('--background', 'keep running after the terminal is closed, until: p2pnode stop')
    .option('--yes', 'allow --share to include your entire home folder')
    // What --background gives to the node that it starts.
    .addOption(new Option('--log-file <file>').hideHelp())
    .addOption(new Option('--shares-from-file').hideHelp())
  addStartOptions(command).action(run(start, { stream: true }))
}

/** The flags that say what kind of node it is. */
export function addStartOptions(command: Command): Command {
  return (
    command
      .option(
        '--bootstrap <addr>',
        'a node to join: HOST:PORT, or an address as id prints it (repeatable)',
        collect
      )
      .option('--share <path>', 'a folder or file to share with everyone (repeatable)', collect)
      .option(
        '--listen <addr>',
        'where to listen, as a multiaddr (repeatable); replaces the defaults',
        collect
      )
      .option(
        '--announce <addr>',
        'another address of this node, such as that of a forwarded port (repeatable)',
        collect
      )
      .option('--relay <size|off>', 'how much to pass on each day for others behind routers (1GiB)')
      .option('--pledge <size>', 'room on this disk for files that others want to keep: 10GB (none)')
      .option('--pledge-for <who>', 'for whom: lan, all, or the PeerId of a node (repeatable; lan)', collect)
      .option(
        '--trust-lan <subnet|any>',
        'trust this local network for this run; for servers and containers (repeatable)',
        collect
      )
      // Pairs such as pollMs=500, for tests and lessons: nobody waits a day to see a copy move.
      .addOption(new Option('--replica-times <times>').hideHelp())
      .option('--downloads <dir>', 'where downloads go (p2pnode in your downloads folder)')
      .option('--no-reshare', 'do not share downloaded files')
      .option('--name <nick>', 'nickname (the name of this machine)')
      .option('--api <host:port>', 'where local control listens (127.0.0.1:4800, or a free port near it)')
      .option('--api-cert <file>', 'TLS certificate of the API (PEM)')
      .option('--api-key <file>', 'private key of that certificate (PEM)')
      .option('--api-origin <url>', 'https:// address of a proxy in front of the API')
      .option('--no-lan', 'do not look for nodes on the LAN')
      .option('--no-dht', 'take no part in the DHT')
      .option('--no-dial', 'connect only to nodes that you name (--bootstrap, connect, a link)')
      .option('--aggregate <on|off>', 'take part in questions to the whole network (on)')
      .option('--upload-rate <rate>', 'upload limit for all peers together, per second: 500KB, 2MiB')
      .option('--peer-upload-rate <rate>', 'upload limit for each peer')
      .option('--download-rate <rate>', 'download limit')
      .option('--log-level <level>', 'silent, fatal, error, warn, info, debug or trace (info)')
      .addHelpText(
        'after',
        '\nEach flag is a variable, too:\n  P2PNODE_NAME=ana, P2PNODE_BOOTSTRAP=A,B, P2PNODE_NO_LAN=1'
      )
  )
}

async function start(context: Context, flags: RunFlags) {
  const { world, dataFolder } = context
  const options = daemonOptions(flags, dataFolder, world)
  await remarkOnSecrets(context, options.shares)
  if (flags.background === true) return await startInBackground(context, options)
  if (flags.logFile !== undefined) world.stdout = world.stderr = boundedLog(flags.logFile)
  // Loaded only here: the commands that ask a running node need none of it.
  const { runDaemon } = await import('../../daemon.ts')
  return await runNode(context, options, runDaemon, flags)
}

/** Runs a node until it is told to end, by a signal or by `leave`. */
export async function runNode(
  context: Context,
  options: DaemonOptions,
  runDaemon: (options: DaemonOptions) => Promise<RunningDaemon>,
  flags: StartFlags = {}
): Promise<number> {
  const { out, signal, world, configFile } = context
  world.outlivesOutput = true
  const logTo = { write: (line: string) => out.log(line) }
  const daemon = await interruptible(runDaemon({ protectedHome: world.home, ...options, logTo }), signal)
  if (daemon === undefined) return EXIT.done
  using _config =
    configFile === undefined
      ? undefined
      : (await import('../config-reload.ts')).followConfig(configFile, context, flags, daemon)

  out.result({ type: 'ready', ...daemon.ready }, () =>
    readyText({ ready: daemon.ready, shares: daemon.node.shares() }, options, world)
  )
  if (!isLoopback(options.api.host.toLowerCase()) && options.api.tls === undefined)
    out.note(
      'warning: the API sends its token unencrypted: anybody who reads it can control this node; --api-cert encrypts'
    )
  using _bugs = survivingBugs(out)
  const over = new AbortController()
  const told = tellEvents(context, daemon, over.signal)
  await Promise.race([daemon.closed, aborted(signal)])
  await stopInTime(daemon)
  over.abort()
  await told
  out.event({ type: 'done' })
  return EXIT.done
}

/** What nobody caught is a bug of ours or of a library. It is told, and does not cost all others their node. */
export function survivingBugs(out: Context['out']): Disposable {
  const onBug = (error: unknown): void =>
    out.note(`a bug, please report it: ${error instanceof Error ? error.stack : error}`)
  process.on('unhandledRejection', onBug).on('uncaughtException', onBug)
  return {
    [Symbol.dispose]: () => void process.off('unhandledRejection', onBug).off('uncaughtException', onBug)
  }
}

/** A signal while the node is starting: it is stopped as soon as it stands, or left behind when that takes too long. */
export async function interruptible(
  starting: Promise<RunningDaemon>,
  signal: AbortSignal
): Promise<RunningDaemon | undefined> {
  const running = await Promise.race([starting, aborted(signal)])
  if (running !== undefined && !signal.aborted) return running
  const late = starting.then(stopInTime, () => undefined)
  await Promise.race([late, delay(STOP_WITHIN_MS, undefined, { ref: false })])
  return undefined
}

export async function stopInTime(daemon: RunningDaemon): Promise<void> {
  await Promise.race([daemon.stop(), delay(STOP_WITHIN_MS, undefined, { ref: false })])
}

async function tellEvents(
  { out, world }: Context,
  { node }: RunningDaemon,
  signal: AbortSignal
): Promise<void> {
  try {
    // From the first on: a neighbour may have come before the node was ready.
    for await (const { at, event } of node.events({ signal, sinceId: 0 })) {
      if (signal.aborted) return
      const told: { type: string; at: number } = { ...event, at }
      out.event(told)
      if (!out.json && !out.quiet && TOLD.has(event.type)) world.stdout.write(`${eventLine(event)}\n`)
    }
  } catch (error) {
    // The stream ends with the node; how it ends says nothing new.
    if (!signal.aborted) out.note(`cannot follow events any more: ${(error as Error).message}`)
  }
}
