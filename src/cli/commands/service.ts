/**
 * service: the node as a service of its user, which systemd starts at login and after a crash.
 */

import { existsSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Command } from 'commander'
import { run as runProgram } from '../../adapters/os/programs.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT } from '../../client/exit-codes.ts'
import { startArguments } from '../../daemon/start-arguments.ts'
import type { Context, Runner } from '../context.ts'
import { addStartOptions, daemonOptions, type StartFlags } from '../input/start-options.ts'
import { commandFor } from '../invocation.ts'
import { type ReadyNode, readyText } from '../render/ready-text.ts'
import { safe } from '../render/safe-text.ts'
import { pairs } from '../render/table.ts'
import { remarkOnSecrets } from '../secret-remark.ts'
import { UNIT, unitPath, unitText } from '../systemd-unit.ts'
import { readyNode, startWarnings } from './background.ts'
import { explainLan } from './lan.ts'

const LOOK_EVERY_MS = 200
const LOG = `journalctl --user -u ${UNIT}`

export function addServiceCommands(program: Command, run: Runner): void {
  const service = program.command('service').description('run the node as a systemd user service')
  addStartOptions(
    service.command('install').description('start the node now and at every login, with these options')
  )
    .option('--yes', 'allow --share to include your entire home folder')
    .action(run(install))
  service.command('remove').description('stop the node, and no longer start it at login').action(run(remove))
  service
    .command('status', { isDefault: true })
    .description('show whether the service is installed and running (the default)')
    .action(run(status))
}

async function install(context: Context, flags: StartFlags) {
  const { dataFolder, out, signal, world } = context
  const options = daemonOptions(flags, dataFolder, world)
  if (options.join !== undefined)
    throw new CliError(
      'usage',
      'a service does not store an invitation; save it in a file, and use --join-file',
      { field: 'join' }
    )
  const startedAt = Date.now()
  const { ActiveState } = await stateOf(context)
  if (ActiveState !== 'active' && (await runningNode(context)) !== undefined) {
    const stop = commandFor(world, dataFolder, 'stop')
    throw new CliError(
      'conflict',
      `a node is already running with the data folder ${dataFolder}\nstop it with: ${stop}`
    )
  }
  const path = unitPath(world)
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, unitText(world, startArguments(options)))
  await systemctl(context, 'daemon-reload')
  await systemctl(context, 'enable', UNIT)
  await systemctl(context, 'restart', UNIT)
  const undo = `to remove the service: ${commandFor(world, dataFolder, 'service remove')}`
  let node: ReadyNode | undefined
  while (node === undefined) {
    if ((await stateOf(context)).Result !== 'success')
      throw new CliError('unexpected', `the node did not start; see why with: ${LOG} -n 20\n${undo}`)
    await delay(LOOK_EVERY_MS, undefined, { signal })
    node = await runningNode(context)
  }
  const ready = { ...node, log: LOG }
  out.result({ ...node.ready, unit: path }, () => readyText(ready, options, world))
  await remarkOnSecrets(context, options.shares)
  for (const warning of await startWarnings(context)) out.warn(safe(warning))
  await explainLan(context, startedAt)
  out.note(`it runs while you are logged in; to keep it running always: loginctl enable-linger\n${undo}`)
  return EXIT.done
}

async function runningNode(context: Context): Promise<ReadyNode | undefined> {
  try {
    return await readyNode(context)
  } catch (error) {
    if (error instanceof CliError && error.code === 'not-running') return undefined
    throw error
  }
}

async function remove(context: Context) {
  const path = unitPath(context.world)
  const { LoadState } = await stateOf(context)
  if (LoadState !== 'not-found') await systemctl(context, 'disable', '--now', UNIT)
  const wasThere = existsSync(path)
  await rm(path, { force: true })
  await systemctl(context, 'daemon-reload')
  context.out.result({ removed: wasThere }, () =>
    wasThere
      ? 'the service was stopped and removed; data and downloads stay\n'
      : 'the service is not installed\n'
  )
  return EXIT.done
}

async function status(context: Context) {
  const { LoadState, ActiveState, UnitFileState } = await stateOf(context)
  const installed = LoadState !== 'not-found'
  const running = ActiveState === 'active'
  const path = unitPath(context.world)
  context.out.result({ installed, enabled: UnitFileState === 'enabled', running, unit: path }, () =>
    pairs([
      ['service', !installed ? 'not installed' : running ? 'running' : `not running (${ActiveState})`],
      ...(installed ? [['unit', path] as const, ['log', LOG] as const] : [])
    ])
  )
  return running ? EXIT.done : EXIT.notRunning
}

/** Properties of the unit, by the names that systemctl(1) has for them. */
async function stateOf(context: Context): Promise<Record<string, string>> {
  const names = ['LoadState', 'ActiveState', 'UnitFileState', 'Result']
  const text = await systemctl(context, 'show', UNIT, `--property=${names.join(',')}`)
  return Object.fromEntries(text.split('\n').map(line => line.split('=', 2)))
}

/** @throws CliError `no-systemd` when no systemd runs services for this user, with what to do instead */
async function systemctl({ world, dataFolder, signal }: Context, ...args: string[]): Promise<string> {
  try {
    const env = { ...world.env, LC_ALL: 'C' }
    return (await runProgram('systemctl', ['--user', ...args], { env, signal })).stdout
  } catch (cause) {
    signal.throwIfAborted()
    const { stderr, message, code } = cause as Error & { stderr?: string; code?: string | number }
    const reason = stderr?.trim() || message
    if (code !== 'ENOENT' && !/Failed to connect to|not been booted with systemd/.test(reason))
      throw new CliError('unexpected', `systemctl ${args.join(' ')}: ${reason}`, { cause })
    const why = code === 'ENOENT' ? 'systemctl is not installed' : reason
    const instead = commandFor(world, dataFolder, 'start --background')
    const advice = `systemd user services are not available: ${why}\nto run a node without a terminal: ${instead}`
    throw new CliError('no-systemd', advice, { cause })
  }
}
