/**
 * A running node that is older than this program, and its replacement.
 */
import { readApiFile } from '../adapters/http/api-file.ts'
import { isOlder, packageVersion } from '../adapters/system/version.ts'
import { CliError } from '../client/errors.ts'
import type { Context } from './context.ts'
import { commandFor } from './invocation.ts'
import { runningNode, spawnNode, stopNode } from './node-process.ts'
import { safe } from './render/safe-text.ts'
import { LoginService } from './service/login-service.ts'

export interface OlderNode {
  /** Says which versions these are. */
  summary: string
  /** Says what a restart would lose, if anything. */
  caveat: string | undefined
}

/** Undefined if no node is running, it is not older, or it ends with a command. */
export async function olderNode(context: Context): Promise<OlderNode | undefined> {
  const version = (await (await runningNode(context))?.ask('GET /status'))?.version
  if (version === undefined || !isOlder(version)) return undefined
  if ((await readApiFile(context.dataFolder))?.temporary) return undefined
  return {
    summary: `the running node is version ${safe(version)}, and this program is version ${packageVersion()}`,
    caveat: (await howItRuns(context)).args
      ? undefined
      : 'that version does not record its flags, so a restart uses only the saved settings, without flags such as --no-reshare'
  }
}

export async function warnOfOlderNode(context: Context): Promise<void> {
  const older = context.out.json ? undefined : await olderNode(context)
  if (older === undefined) return
  const command = commandFor(
    context.world,
    context.dataFolder,
    `restart --upgrade${older.caveat ? ' --yes' : ''}`
  )
  const lines = [older.summary, older.caveat ?? [], `to restart the node with this version: ${command}`]
  context.out.warn(lines.flat().join('\n'))
}

/** Stops the running node, and starts this program in its place. @param isConfirmed - also if its flags are unknown */
export async function upgradeNode(context: Context, isConfirmed: boolean): Promise<void> {
  const { dataFolder, signal } = context
  const node = await context.client()
  const { version } = await node.ask('GET /status')
  if (isOlder(packageVersion(), version))
    throw new CliError('conflict', `the running node is version ${version}, which is newer than this program`)
  if ((await readApiFile(dataFolder))?.temporary)
    throw new CliError(
      'conflict',
      'the running node was started by a send or get command, and stops when that command ends'
    )
  const service = new LoginService(context)
  const { args, isService } = await howItRuns(context)
  if (args === undefined && !isConfirmed)
    throw new CliError(
      'conflict',
      `version ${version} does not record its flags; add --yes to use only the saved settings, or stop the node and start it with its flags`
    )
  const entry = await service.ownEntry()
  if (entry !== undefined) await service.install(entry.args)
  await stopNode(node, signal)
  await (isService ? service.start() : spawnNode(context, args ?? [`--data=${dataFolder}`]))
}

async function howItRuns(context: Context): Promise<{ args: string[] | undefined; isService: boolean }> {
  const service = new LoginService(context)
  const entry = await service.ownEntry()
  // On Windows the service is an ordinary background node.
  const isService =
    entry !== undefined && context.world.platform !== 'win32' && (await service.manager.state()).running
  return { args: isService ? entry.args : (await readApiFile(context.dataFolder))?.args, isService }
}
