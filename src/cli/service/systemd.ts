/**
 * The node as a systemd user service: systemd.service(5), systemd.syntax(7), systemctl(1).
 */
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { writeAtomically } from '../../adapters/os/atomic-write.ts'
import { HEAP_FLAG, MALLOC_ENV, run } from '../../adapters/os/programs.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT_CODES } from '../../client/exit-codes.ts'
import {
  commandLineFor,
  PROGRAM_PATH,
  portableLauncherPath,
  programInvocation,
  shellPathFolders
} from '../invocation.ts'
import type { ProcessContext } from '../process-context.ts'
import {
  ignoreMissingFile,
  type LoginEntry,
  SERVICE_FLAG,
  type ServiceContext,
  type ServiceManager
} from './manager.ts'
import type { EnvVariables } from './network-variables.ts'

const UNIT = 'p2pnode.service'
const LOG = `journalctl --user -u ${UNIT}`

export function systemd(context: ServiceContext): ServiceManager {
  const location = unitPath(context.proc)
  const variablesFile = variablesPath(context.proc)
  const properties = async (): Promise<Record<string, string>> => {
    const text = await systemctl(
      context,
      'show',
      UNIT,
      '--property=LoadState,ActiveState,UnitFileState,Result'
    )
    return Object.fromEntries(text.split('\n').map(line => line.split('=', 2)))
  }
  return {
    location,
    logLocation: () => LOG,
    logHint: () => `for details, run: ${LOG} -n 20`,
    async read() {
      const text = await readFile(location, 'utf8').catch(ignoreMissingFile)
      return text === undefined ? undefined : parseUnitFile(text)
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
    envVariables: async () =>
      parseVariables((await readFile(variablesFile, 'utf8').catch(ignoreMissingFile)) ?? ''),
    async write(args, variables) {
      await mkdir(dirname(location), { recursive: true })
      if (Object.keys(variables).length === 0) await rm(variablesFile, { force: true })
      else await writeAtomically(variablesFile, variablesText(variables), { durable: true })
      await writeFile(location, unitText(context.proc, args))
      await systemctl(context, 'daemon-reload')
    },
    enable: async () => void (await systemctl(context, 'enable', UNIT)),
    start: async () => void (await systemctl(context, 'restart', UNIT)),
    async stop() {
      if ((await properties()).ActiveState !== 'inactive') await systemctl(context, 'stop', UNIT)
    },
    async remove() {
      if ((await properties()).LoadState !== 'not-found') await systemctl(context, 'disable', UNIT)
      for (const path of [location, variablesFile]) await rm(path, { force: true })
      await systemctl(context, 'daemon-reload')
    }
  }
}

/** @throws CliError `no-systemd`, with a suggested alternative, if systemd user services are unavailable */
async function systemctl({ proc, dataFolder, signal }: ServiceContext, ...args: string[]): Promise<string> {
  try {
    const env = { ...proc.env, LC_ALL: 'C' }
    return (await run('systemctl', ['--user', ...args], { env, signal })).stdout
  } catch (cause) {
    signal.throwIfAborted()
    const { stderr, message, code } = cause as Error & { stderr?: string; code?: string | number }
    const reason = stderr?.trim() || message
    if (code !== 'ENOENT' && !/Failed to connect to|not been booted with systemd/.test(reason))
      throw new CliError('unexpected', `systemctl ${args.join(' ')}: ${reason}`, { cause })
    const detail = code === 'ENOENT' ? 'systemctl is not installed' : reason
    const instead = commandLineFor(proc, dataFolder, 'start --background')
    const advice = `systemd user services are not available: ${detail}\nto run a node without a terminal: ${instead}`
    throw new CliError('no-systemd', advice, { cause })
  }
}

/** Returns the path of the user unit file: systemd.unit(5). */
export function unitPath({ env, home }: Pick<ProcessContext, 'env' | 'home'>): string {
  const config = env.XDG_CONFIG_HOME?.startsWith('/') ? env.XDG_CONFIG_HOME : join(home, '.config')
  return join(config, 'systemd', 'user', UNIT)
}

/**
 * Returns the path of the environment file. It is separate because systemd treats the content of a unit as
 * public.
 */
function variablesPath(proc: ProcessContext): string {
  return join(dirname(unitPath(proc)), 'p2pnode.env')
}

/** Serialises variables in the `EnvironmentFile` format: systemd.exec(5). */
function variablesText(variables: EnvVariables): string {
  return Object.entries(variables)
    .map(([name, value]) => `${name}="${value.replace(/["\\`$]/g, '\\$&')}"\n`)
    .join('')
}

function parseVariables(text: string): EnvVariables {
  const pairs = text.matchAll(/^(\w+)="((?:[^"\\]|\\.)*)"$/gm)
  return Object.fromEntries(pairs.map(([, name, value = '']) => [name, value.replace(/\\(.)/g, '$1')]))
}

/**
 * Renders the unit file. The command is resolved at every start through the installing user's PATH, because
 * an upgrade may move p2pnode or Node. The current Node comes first; if it is removed, any other works,
 * because bin/p2pnode finds a newer one.
 */
export function unitText(proc: ProcessContext, args: readonly string[], node = process.execPath): string {
  const program =
    portableLauncherPath() === undefined && programInvocation(proc) === 'p2pnode' ? 'p2pnode' : PROGRAM_PATH
  const path = [dirname(node), ...shellPathFolders(proc.env)].join(':')
  // Escapes `$`, which starts a variable in a command line.
  const command = [program, 'start', SERVICE_FLAG, ...args].map(word => quoted(word).replaceAll('$', '$$$$'))
  // EnvironmentFile takes a glob pattern without quotes.
  const variables = variablesPath(proc)
    .replace(/[\\*?[]/g, '\\$&')
    .replaceAll('%', '%%')
  return `[Unit]
Description=p2pnode: share, find and fetch files with nobody in the middle

[Service]
Environment=${quoted(`PATH=${path}`)}
Environment=NODE_OPTIONS=${HEAP_FLAG}
Environment=MALLOC_ARENA_MAX=${MALLOC_ENV.MALLOC_ARENA_MAX}
EnvironmentFile=-${variables}
ExecStart=/usr/bin/env ${command.join(' ')}
Restart=on-failure
RestartSec=10
# Keep the node running if the kernel kills its picture decoder.
OOMPolicy=continue
# Do not retry after an invalid flag, or when another node uses the data folder.
RestartPreventExitStatus=${EXIT_CODES.usage}

[Install]
WantedBy=default.target
`
}

/** Parses a unit file written by `unitText`. */
export function parseUnitFile(text: string): LoginEntry {
  const [line = ''] = /^ExecStart=.*$/m.exec(text) ?? []
  const [program, _start, ...words] = [...line.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map(([, word = '']) =>
    word.replace(/\\x\w\w|\\.|%%|\$\$/g, found =>
      found.length > 2 ? String.fromCharCode(Number.parseInt(found.slice(2), 16)) : found.slice(1)
    )
  )
  const args = words.filter(word => word !== SERVICE_FLAG)
  const isOutdated = !words.includes(SERVICE_FLAG) && args.some(word => /^--(listen|config)\b/.test(word))

  return {
    program: program === 'p2pnode' ? undefined : program,
    node: undefined,
    args,
    ...(isOutdated && { isOutdated })
  }
}

/** Quotes one word for a unit file. `%` is escaped because it starts a specifier even inside quotes. */
function quoted(word: string): string {
  const escaped = word
    .replace(/["\\]/g, char => `\\${char}`)
    .replace(/\p{Cc}/gu, char => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`)
    .replaceAll('%', '%%')
  return `"${escaped}"`
}
