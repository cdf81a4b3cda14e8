/**
 * Starts the node at login through the user's Run registry key on Windows. A command there has at most 260
 * characters, so it is `service run`, and the node's flags are in a file. Nothing restarts the node after a
 * crash.
 */

import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { run } from '../../adapters/os/programs.ts'
import { openClient } from '../../client/client.ts'
import { CliError } from '../../client/errors.ts'
import { PROGRAM_PATH } from '../invocation.ts'
import { logPath, runningNode, spawnNode, stopNode } from '../node-process.ts'
import type { ProcessContext } from '../process-context.ts'
import {
  dataFolderOf,
  ignoreMissingFile,
  type LoginEntry,
  type ServiceContext,
  type ServiceManager
} from './manager.ts'
import type { EnvVariables } from './network-variables.ts'

const KEY = 'HKCU\\Software\\Microsoft\\Windows\\CurrentVersion\\Run'
/** Where Task Manager and Settings record the entries that the user has disabled. */
const APPROVAL_KEY = 'HKCU\\Software\\Microsoft\\Windows\\CurrentVersion\\Explorer\\StartupApproved\\Run'
const NAME = 'p2pnode'
const MAX_COMMAND_LENGTH = 260

/** The autostart entry as stored in service.json, which inherits the permissions of the user's profile. */
interface StoredEntry extends LoginEntry {
  variables?: EnvVariables
}

/** Returns the folder for the stored autostart entry and the menu icon. Uninstalling removes it. */
export function serviceFolder({ env, home }: Pick<ProcessContext, 'env' | 'home'>): string {
  return join(env.LOCALAPPDATA ?? join(home, 'AppData', 'Local'), 'p2pnode-service')
}

/** @throws CliError if the command is too long for the Run key */
export function runKeyCommand(node = process.execPath, program = PROGRAM_PATH): string {
  const command = `"${node}" "${program}" service run`
  if (command.length <= MAX_COMMAND_LENGTH) return command
  const message = `the path ${program} is too long for Windows to start p2pnode at login; move the program to a shorter path`
  throw new CliError('too-large', message)
}

/** @param approval - the output of `reg query`; the first byte of a disabled entry's value is odd */
export function isDisabled(approval = ''): boolean {
  return /REG_BINARY\s+[\da-f][13579bdf]/i.test(approval)
}

export function windowsRunKeyManager({ proc, dataFolder, signal }: ServiceContext): ServiceManager {
  const folder = serviceFolder(proc)
  const file = join(folder, 'service.json')

  const reg = (verb: string, key: string, ...args: string[]) =>
    run('reg', [verb, key, '/v', NAME, ...args], { env: proc.env, signal, windowsHide: true })
  const query = (key: string): Promise<string | undefined> =>
    reg('query', key).then(
      ({ stdout }) => stdout,
      error => (error.code === 1 ? undefined : Promise.reject(error))
    )
  const clear = async (key: string): Promise<void> => {
    if ((await query(key)) !== undefined) await reg('delete', key, '/f')
  }

  const read = async (): Promise<StoredEntry | undefined> => {
    const text = await readFile(file, 'utf8').catch(ignoreMissingFile)
    try {
      return text === undefined ? undefined : (JSON.parse(text) as StoredEntry)
    } catch (cause) {
      throw new CliError('disk', `${file} is damaged; delete it, and run: p2pnode service install`, { cause })
    }
  }

  const running = async () => {
    const entry = await read()
    const data = entry && dataFolderOf(entry)
    return data === undefined ? undefined : await runningNode({ client: () => openClient(data, signal) })
  }

  return {
    location: `${KEY}\\${NAME}`,
    logLocation: logPath,
    logHint: data => `see its log: ${logPath(data)}`,
    read,
    envVariables: async () => (await read())?.variables ?? {},
    async state() {
      const installed = (await read()) !== undefined
      const enabled = installed && (await query(KEY)) !== undefined && !isDisabled(await query(APPROVAL_KEY))
      return { installed, enabled, running: (await running()) !== undefined, hasFailed: false }
    },
    async write(args, variables) {
      const command = runKeyCommand()
      const entry: StoredEntry = { node: process.execPath, program: PROGRAM_PATH, args: [...args], variables }

      await mkdir(folder, { recursive: true })
      await writeFile(file, JSON.stringify(entry))
      await reg('add', KEY, '/t', 'REG_SZ', '/d', command, '/f')
    },
    enable: () => clear(APPROVAL_KEY),
    async start() {
      const entry = await read()
      if (entry === undefined) throw new CliError('not-found', 'the service is not installed')

      await this.stop()
      await spawnNode({ dataFolder: dataFolderOf(entry) ?? dataFolder, signal }, entry.args, entry.variables)
    },
    async stop() {
      const node = await running()
      if (node !== undefined) await stopNode(node, signal)
    },
    async remove() {
      for (const key of [KEY, APPROVAL_KEY]) await clear(key)
      await rm(folder, { recursive: true, force: true })
    }
  }
}
