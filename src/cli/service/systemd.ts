/**
 * A user service of systemd: systemd.service(5), systemd.syntax(7), systemctl(1).
 */
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { writeAtomically } from '../../adapters/os/atomic-write.ts'
import { ALLOCATOR, HEAP_FLAG, run } from '../../adapters/os/programs.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT } from '../../client/exit-codes.ts'
import { archiveCommand, commandFor, invocation, PROGRAM, shellFolders } from '../invocation.ts'
import type { ProcessContext } from '../process-context.ts'
import { ignoreMissingFile, type LoginEntry, type ServiceContext, type ServiceManager } from './manager.ts'
import type { Variables } from './network-variables.ts'

const UNIT = 'p2pnode.service'
const LOG = `journalctl --user -u ${UNIT}`

export function systemd(place: ServiceContext): ServiceManager {
  const location = unitPath(place.world)
  const variablesFile = variablesPath(place.world)
  const properties = async (): Promise<Record<string, string>> => {
    const text = await systemctl(place, 'show', UNIT, '--property=LoadState,ActiveState,UnitFileState,Result')
    return Object.fromEntries(text.split('\n').map(line => line.split('=', 2)))
  }
  return {
    location,
    logOf: () => LOG,
    whereToLook: () => `for details, run: ${LOG} -n 20`,
    async read() {
      const text = await readFile(location, 'utf8').catch(ignoreMissingFile)
      return text === undefined ? undefined : unitEntry(text)
    },
    async state() {
      const { LoadState, ActiveState, UnitFileState, Result } = await properties()
      return {
        installed: LoadState !== 'not-found',
        enabled: UnitFileState === 'enabled',
        running: ActiveState === 'active',
        hasFailed: Result !== 'success'
      }
    },
    variables: async () =>
      parseVariables((await readFile(variablesFile, 'utf8').catch(ignoreMissingFile)) ?? ''),
    async write(args, variables) {
      await mkdir(dirname(location), { recursive: true })
      if (Object.keys(variables).length === 0) await rm(variablesFile, { force: true })
      else await writeAtomically(variablesFile, variablesText(variables), { durable: true })
      await writeFile(location, unitText(place.world, args))
      await systemctl(place, 'daemon-reload')
    },
    enable: async () => void (await systemctl(place, 'enable', UNIT)),
    start: async () => void (await systemctl(place, 'restart', UNIT)),
    async stop() {
      if ((await properties()).ActiveState !== 'inactive') await systemctl(place, 'stop', UNIT)
    },
    async remove() {
      if ((await properties()).LoadState !== 'not-found') await systemctl(place, 'disable', UNIT)
      for (const path of [location, variablesFile]) await rm(path, { force: true })
      await systemctl(place, 'daemon-reload')
    }
  }
}

/** @throws CliError `no-systemd` when no systemd runs services for this user, with what to do instead */
async function systemctl({ world, dataFolder, signal }: ServiceContext, ...args: string[]): Promise<string> {
  try {
    const env = { ...world.env, LC_ALL: 'C' }
    return (await run('systemctl', ['--user', ...args], { env, signal })).stdout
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

/** Where the systemd of a user looks for units: systemd.unit(5). */
export function unitPath({ env, home }: Pick<ProcessContext, 'env' | 'home'>): string {
  const config = env.XDG_CONFIG_HOME?.startsWith('/') ? env.XDG_CONFIG_HOME : join(home, '.config')
  return join(config, 'systemd', 'user', UNIT)
}

/** A separate file, because systemd treats the content of a unit as public. */
function variablesPath(world: ProcessContext): string {
  return join(dirname(unitPath(world)), 'p2pnode.env')
}

/** The format of `EnvironmentFile`: systemd.exec(5). */
function variablesText(variables: Variables): string {
  return Object.entries(variables)
    .map(([name, value]) => `${name}="${value.replace(/["\\`$]/g, '\\$&')}"\n`)
    .join('')
}

function parseVariables(text: string): Variables {
  const pairs = text.matchAll(/^(\w+)="((?:[^"\\]|\\.)*)"$/gm)
  return Object.fromEntries(pairs.map(([, name, value = '']) => [name, value.replace(/\\(.)/g, '$1')]))
}

/**
 * The command is found at every start, in the PATH of whoever installed it: an upgrade may move p2pnode, and Node. The
 * Node of today comes first, and when it has gone any other will do, because bin/p2pnode finds a newer one.
 */
export function unitText(world: ProcessContext, args: readonly string[], node = process.execPath): string {
  const program = archiveCommand() === undefined && invocation(world) === 'p2pnode' ? 'p2pnode' : PROGRAM
  const path = [dirname(node), ...shellFolders(world.env)].join(':')
  // In a command $ begins a variable.
  const command = [program, 'start', ...args].map(word => quoted(word).replaceAll('$', '$$$$'))
  // EnvironmentFile takes a glob pattern without quotes.
  const variables = variablesPath(world)
    .replace(/[\\*?[]/g, '\\$&')
    .replaceAll('%', '%%')
  return `[Unit]
Description=p2pnode: share, find and fetch files with nobody in the middle

[Service]
Environment=${quoted(`PATH=${path}`)}
Environment=NODE_OPTIONS=${HEAP_FLAG}
Environment=MALLOC_ARENA_MAX=${ALLOCATOR.MALLOC_ARENA_MAX}
EnvironmentFile=-${variables}
ExecStart=/usr/bin/env ${command.join(' ')}
Restart=on-failure
RestartSec=10
# Do not retry after an invalid flag, or when another node uses the data folder.
RestartPreventExitStatus=${EXIT.usage}

[Install]
WantedBy=default.target
`
}

/** The reverse of `unitText`. */
export function unitEntry(text: string): LoginEntry {
  const [line = ''] = /^ExecStart=.*$/m.exec(text) ?? []
  const [program, _start, ...args] = [...line.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map(([, word = '']) =>
    word.replace(/\\x\w\w|\\.|%%|\$\$/g, found =>
      found.length > 2 ? String.fromCharCode(Number.parseInt(found.slice(2), 16)) : found.slice(1)
    )
  )
  return { program: program === 'p2pnode' ? undefined : program, node: undefined, args }
}

/** One word; % begins a specifier in quotes, too. */
function quoted(word: string): string {
  const escaped = word
    .replace(/["\\]/g, char => `\\${char}`)
    .replace(/\p{Cc}/gu, char => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`)
    .replaceAll('%', '%%')
  return `"${escaped}"`
}
