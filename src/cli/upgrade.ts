/**
 * Detects and replaces a running node that is older than this program, or whose installation was moved or
 * deleted.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Command } from 'commander'
import { readApiFile } from '../adapters/http/api-file.ts'
import { isOlderVersion, packageVersion } from '../adapters/system/version.ts'
import type { ApiClient } from '../client/client.ts'
import { CliError } from '../client/errors.ts'
import type { Status } from '../node/api/api.ts'
import type { Context } from './context.ts'
import { addStartOptions, daemonOptions, type StartFlags } from './input/start-options.ts'
import { commandLineFor } from './invocation.ts'
import { runningNode, spawnNode, stopNode } from './node-process.ts'
import { escapeForTerminal } from './render/safe-text.ts'
import { LoginService } from './service/login-service.ts'
import type { EnvVariables } from './service/network-variables.ts'

const UNKNOWN_FLAGS =
  'the older version does not record all its flags; a restart keeps the node name, folders and limits, but can lose flags such as --listen, --no-lan and --no-reshare'

export interface OlderNode {
  /** A message that explains why the node needs a restart. */
  summary: string
  /** A message about what a restart would lose, if anything. */
  caveat: string | undefined
  /** Whether the node's program was moved, deleted or replaced, so that the node cannot restart itself. */
  isOrphan: boolean
}

/**
 * Describes the running node if it needs a restart. Undefined if no node is running, it is up to date, or it
 * is temporary.
 */
export async function findOlderNode(context: Context): Promise<OlderNode | undefined> {
  const version = (await (await runningNode(context))?.request('GET /status'))?.version
  const { temporary, program } = (await readApiFile(context.dataFolder)) ?? {}
  if (version === undefined || temporary || isOlderVersion(packageVersion(), version)) return undefined
  const isOrphan =
    program !== undefined &&
    (!existsSync(join(program, 'package.json')) || packageVersion(program) !== version)
  if (!isOrphan && !isOlderVersion(version)) return undefined
  return {
    summary: isOlderVersion(version)
      ? `the running node is version ${escapeForTerminal(version)}, and this program is version ${packageVersion()}`
      : `the node was started from ${escapeForTerminal(program ?? '')}, which has been moved or replaced; the node needs a restart`,
    caveat: (await launchDetails(context)).args ? undefined : UNKNOWN_FLAGS,
    isOrphan
  }
}

export async function warnOfOlderNode(context: Context): Promise<void> {
  const older = context.out.json ? undefined : await findOlderNode(context)
  if (older === undefined) return
  const command = commandLineFor(
    context.proc,
    context.dataFolder,
    `restart --upgrade${older.caveat ? ' --yes' : ''}`
  )
  const lines = [older.summary, older.caveat ?? [], `to restart the node with this program: ${command}`]
  context.out.warn(lines.flat().join('\n'))
}

/**
 * Stops the running node and starts this program instead.
 *
 * @param isConfirmed - whether to proceed even if the running node's flags are unknown
 */
export async function upgradeNode(context: Context, isConfirmed: boolean): Promise<void> {
  const { dataFolder, signal } = context
  const node = await context.client()
  const { version } = await node.request('GET /status')
  if (isOlderVersion(packageVersion(), version))
    throw new CliError('conflict', `the running node is version ${version}, which is newer than this program`)
  if ((await readApiFile(dataFolder))?.temporary)
    throw new CliError(
      'conflict',
      'the running node was started by a send or get command, and stops when that command ends'
    )
  const service = new LoginService(context)
  const { args, isService } = await launchDetails(context)
  if (args === undefined && !isConfirmed)
    throw new CliError(
      'conflict',
      `the running node is version ${version}: ${UNKNOWN_FLAGS}; add --yes to accept this, or stop the node and start it with its original flags`
    )

  const flags = args ?? [`--data=${dataFolder}`, ...(await reportedFlags(node))]
  const recorded = isService ? undefined : (await readApiFile(dataFolder))?.variables
  const variables = { ...(await service.nodeEnvVariables()), ...recorded }
  await checkConfig(context, flags, variables)

  const entry = await service.entryForDataFolder()
  if (entry !== undefined) await service.install(entry.args)
  await stopNode(node, signal)
  await (isService ? service.start() : spawnNode(context, flags, variables))
}

/** @throws if the config file that `args` name is invalid, so that the node would not start again */
async function checkConfig(
  { proc, dataFolder }: Context,
  args: readonly string[],
  variables: EnvVariables
): Promise<void> {
  const command = addStartOptions(new Command().option('--config <file>'))
  command.parseOptions([...args])
  const flags = command.opts<StartFlags & { config?: string }>()
  if (flags.config === undefined) return

  const { readConfig } = await import('./config/config-file.ts')
  const nodeProc = { ...proc, env: { ...proc.env, ...variables } }
  daemonOptions(flags, dataFolder, { ...nodeProc, config: await readConfig(flags.config, nodeProc) })
}

/**
 * Reconstructs the node's flags from its settings. Version 0.2.0 reports every setting that can be saved,
 * even if a flag set it.
 */
async function reportedFlags(node: ApiClient): Promise<string[]> {
  if (!(await node.supports('GET /settings'))) return flagsInStatus(await node.request('GET /status'))
  const { settings } = await node.request('GET /settings')
  return settings.flatMap(({ name, kind, value, fixedBy }) => {
    if (fixedBy === null || value === null) return []
    if (kind === 'switch') return value === 'off' ? `--no-${name}` : []
    return [value].flat().map(each => `--${name}=${each}`)
  })
}

/**
 * Reconstructs a running node's `start` flags from its status response, because p2pnode 0.1.0 reports its
 * settings nowhere else.
 */
function flagsInStatus({ nickname, downloads, rates }: Status): string[] {
  return Object.entries({
    name: nickname,
    downloads,
    'upload-rate': rates.upload,
    'peer-upload-rate': rates.peerUpload,
    'download-rate': rates.download
  }).flatMap(([name, value]) => (value == null ? [] : `--${name}=${value}`))
}

async function launchDetails(context: Context): Promise<{ args: string[] | undefined; isService: boolean }> {
  const service = new LoginService(context)
  const entry = await service.entryForDataFolder()
  // On Windows, a node that starts at login is an ordinary background process, which no service manager
  // controls.
  const isService =
    entry !== undefined && context.proc.platform !== 'win32' && (await service.manager.state()).running
  return { args: isService ? entry.args : (await readApiFile(context.dataFolder))?.args, isService }
}
