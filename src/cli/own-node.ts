/**
 * The node for a command that does not need one to run: that of the data folder, or one for as long as the command takes.
 */

import { existsSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import type { Command } from 'commander'
import { readApiFile } from '../adapters/http/api-file.ts'
import { scratchFolder } from '../adapters/system/scratch-folder.ts'
import { type ApiClient, openClient } from '../client/client.ts'
import { CliError, errorReport } from '../client/errors.ts'
import { type DaemonOptions, secondNodeListen, TEMPORARY } from '../daemon/core/options.ts'
import { inData } from '../node/stored-state.ts'
import { interruptible, logUncaughtErrors, stopWithTimeout } from './commands/start.ts'
import type { Context } from './context.ts'
import { enclosingShare } from './enclosing-share.ts'
import { daemonOptions, type StartFlags } from './input/start-options.ts'
import { collect } from './input/values.ts'
import { t } from './language/language.ts'
import { isStopped, runningNode } from './node-process.ts'

/** How long another process may hold the data folder without answering, while its node starts or stops, ms. */
const HANDOVER_MS = 10_000
const RETRY_MS = 100

export type OwnNodeFlags = Pick<StartFlags, 'bootstrap' | 'lan' | 'listen' | 'relay' | 'rendezvous'> & {
  outside?: boolean | undefined
  /** The code is one for the Internet, which works in a group too. */
  isInternet?: boolean
}

/** A data folder, and how to run a node on it. */
interface Place {
  context: Context
  overrides: Partial<DaemonOptions>
}

export interface CommandNode extends AsyncDisposable {
  client: ApiClient
  /** The node ends with this command, with another command, or when the user stops it. */
  owner: 'this-command' | 'other-command' | 'user'
}

export function addOwnNodeOptions(command: Command): Command {
  return command
    .option(
      '--bootstrap <addr>',
      'a node that both sender and receiver can reach: HOST:PORT (repeatable)',
      collect
    )
    .option(
      '--listen <addr>',
      'if no node is running, the address to listen on: HOST:PORT or a multiaddr (repeatable)',
      collect
    )
    .option(
      '--outside',
      'in a group: transfer files to or from a non-member by code, using a temporary node in the open network'
    )
    .option(
      '--rendezvous <host:port>',
      'for an Internet code: the address of a private DHT to use instead of the public one (repeatable)',
      collect
    )
    .option('--no-lan', 'if no node is running, do not discover nodes on the LAN')
    .option(
      '--relay <size|off>',
      'if no node is running, the daily limit on traffic relayed for peers behind NAT, such as 1GiB; "off" disables relaying'
    )
}

/**
 * Runs `work` on the node of the data folder. When that node ends with another command, this command takes over the data
 * folder and runs `work` again, so `work` must be able to resume.
 *
 * @param saves - where `work` saves files; without `output`, in the downloads folder
 * @throws CliError for a wrong flag, `interrupted`, and when no node can be started
 */
export async function withNode<T>(
  context: Context,
  flags: OwnNodeFlags,
  work: (node: CommandNode) => Promise<T>,
  saves?: { output?: string | undefined }
): Promise<T> {
  const place = flags.outside === true ? await outsidePlace(context, flags, saves) : undefined
  for (;;) {
    await using node = await nodeOfDataFolder(place?.context ?? context, flags, place?.overrides)
    try {
      if (node.owner !== 'this-command') await applyFlags(context, flags, node.client)
      return await work(node)
    } catch (error) {
      if (flags.outside !== true && flags.isInternet !== true && errorReport(error).code === 'no-source')
        await noteOnlyMembers(context, node.client)
      if (node.owner !== 'other-command' || !isStopped(error)) throw error
      await wait(RETRY_MS, undefined, { signal: context.signal })
    }
  }
}

/** A node that lasts as long as this command needs it: a code cannot move to another node. @throws as `withNode` */
export async function nodeForSend(context: Context, flags: OwnNodeFlags): Promise<CommandNode> {
  const place = flags.outside === true ? await outsidePlace(context, flags) : undefined
  if (place !== undefined) {
    const folder = await scratchFolder()
    const options = daemonOptions(flags, context.dataFolder, context.world)
    return await start(context, { ...options, ...place.overrides, data: folder.path }, folder)
  }
  const node = await nodeOfDataFolder(context, flags)
  // A throwaway identity has no ticket.
  if (node.owner === 'other-command' && !(await isInGroup(context, node.client)))
    return await startBeside(context, flags, node.client)
  if (node.owner !== 'this-command') await applyFlags(context, flags, node.client)
  return node
}

/** The DHT that this command names. It also applies when a running node does the work. */
export function rendezvousOf({ dataFolder, world }: Context, flags: OwnNodeFlags): { rendezvous?: string[] } {
  const { rendezvous } = daemonOptions(flags, dataFolder, world)
  return rendezvous.length === 0 ? {} : { rendezvous }
}

export async function noteOnlyMembers(context: Context, client: ApiClient): Promise<void> {
  if (await isInGroup(context, client))
    context.out.note(
      t`this node is in a group and reaches only members; to reach anyone else, add --outside or use a code created with --internet`
    )
}

async function isInGroup({ dataFolder }: Context, client: ApiClient): Promise<boolean> {
  try {
    return Boolean((await client.ask('GET /status')).group)
  } catch (error) {
    if (!isStopped(error)) throw error
    return existsSync(inData(dataFolder, 'group.json'))
  }
}

/**
 * A node in the open network, with its own identity and no shares. Its data folder lasts, so that a download can resume.
 * Undefined when the user's node is in the open network anyway.
 */
async function outsidePlace(
  context: Context,
  flags: OwnNodeFlags,
  saves?: { output?: string | undefined }
): Promise<Place | undefined> {
  const { dataFolder, world, signal } = context
  await using main = await nodeOfDataFolder(context, flags)
  const { group, downloads, nickname, addresses } = await main.client.ask('GET /status')
  if (!group) return undefined
  if (saves !== undefined) await refuseShared(main.client, saves.output ?? downloads)
  const data = inData(dataFolder, 'outside')
  const { listen } = daemonOptions(flags, dataFolder, world)
  return {
    context: { ...context, dataFolder: data, client: () => openClient(data, signal, world.terminal) },
    overrides: {
      ...TEMPORARY,
      ...besideOptions(listen, main.owner === 'this-command' ? [] : addresses),
      mainData: dataFolder,
      downloads,
      name: nickname
    }
  }
}

/** The user's node learns that these files are private only when they are complete. */
async function refuseShared(main: ApiClient, output: string): Promise<void> {
  const share = await enclosingShare(main, output)
  if (share === undefined) return
  const message = t`${output} is inside the share ${share.path}, where members would see the received files; choose another folder with --output`
  throw new CliError('bad-input', message, { field: 'output' })
}

/** @param taken - addresses of the node that is running already */
function besideOptions(listen: string[] | undefined, taken: readonly string[]): Partial<DaemonOptions> {
  return {
    listen: secondNodeListen(listen, taken),
    announce: [],
    api: { host: '127.0.0.1', port: 0, explicit: true }
  }
}

/** The running node, or else an ordinary one with all its shares and values, which ends with the command. */
export async function fullNode(context: Context, flags: StartFlags): Promise<CommandNode> {
  const node = await nodeOfDataFolder(context, flags, {})
  if (node.owner === 'user') await applyFlags(context, flags, node.client)
  return node
}

async function nodeOfDataFolder(
  context: Context,
  flags: StartFlags,
  overrides: Partial<DaemonOptions> = TEMPORARY
): Promise<CommandNode> {
  const { dataFolder, world, signal } = context
  const options = { protectedHome: world.home, ...daemonOptions(flags, dataFolder, world), ...overrides }
  for (let waitedMs = 0; ; waitedMs += RETRY_MS) {
    const client = await runningNode(context)
    const access = client && (await readApiFile(dataFolder))
    if (client !== undefined && access !== undefined)
      return {
        client,
        owner: access.temporary ? 'other-command' : 'user',
        [Symbol.asyncDispose]: async () => undefined
      }
    try {
      return await start(context, options)
    } catch (error) {
      if (errorReport(error).code !== 'conflict' || waitedMs >= HANDOVER_MS) throw error
      await wait(RETRY_MS, undefined, { signal })
    }
  }
}

async function applyFlags(
  { dataFolder, world, out }: Context,
  flags: OwnNodeFlags,
  client: ApiClient
): Promise<void> {
  if (flags.lan === false || flags.listen !== undefined || flags.relay !== undefined)
    out.note(t`a node is already running, so --listen, --no-lan and --relay have no effect`)
  if (flags.bootstrap === undefined) return
  const { peerId } = await client.ask('GET /status')
  for (const address of daemonOptions(flags, dataFolder, world).bootstrap)
    if (!address.endsWith(peerId)) await client.ask('POST /peers', { body: { address } })
}

/** @param scratch - is deleted after the node has stopped, or has failed to start */
async function start(
  { out, signal }: Context,
  options: DaemonOptions,
  scratch?: AsyncDisposable
): Promise<CommandNode> {
  await using starting = new AsyncDisposableStack()
  starting.use(scratch)
  const { runDaemon } = await import('../daemon.ts')
  const logTo = { write: (line: string) => out.log(line) }
  const logLevel = out.verbose ? options.logLevel : 'error'
  const daemon = await interruptible(runDaemon({ ...options, logLevel, logTo }), signal)
  if (daemon === undefined) throw new CliError('interrupted', 'interrupted')
  starting.use(logUncaughtErrors(out))
  starting.defer(async () => void (await stopWithTimeout(daemon)))
  const client = await openClient(options.data, signal)
  const started = starting.move()
  return { client, owner: 'this-command', [Symbol.asyncDispose]: () => started.disposeAsync() }
}

/** Starts a second node with a throwaway identity, in the same network as the `first`. */
async function startBeside(context: Context, flags: OwnNodeFlags, first: ApiClient): Promise<CommandNode> {
  const { dataFolder, world } = context
  const options = daemonOptions(flags, dataFolder, world)
  const { own, dialed } = await addressesOf(first)
  const folder = await scratchFolder()
  const beside: DaemonOptions = {
    ...options,
    ...TEMPORARY,
    data: folder.path,
    mainData: dataFolder,
    bootstrap: [...new Set([...options.bootstrap, ...own.slice(0, 1), ...dialed])],
    ...besideOptions(options.listen, own)
  }
  return await start(context, beside, folder)
}

/** Where a node listens, and the peers that it has dialed. None when it has just stopped. */
async function addressesOf(node: ApiClient): Promise<{ own: string[]; dialed: string[] }> {
  try {
    const { addresses } = await node.ask('GET /status')
    const { peers } = await node.ask('GET /peers')
    const dialed = peers.filter(({ direction, path }) => direction === 'outbound' && path !== 'relayed')
    return { own: addresses, dialed: dialed.map(({ address }) => address) }
  } catch (error) {
    if (!isStopped(error)) throw error
    return { own: [], dialed: [] }
  }
}
