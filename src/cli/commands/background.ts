/**
 * start --background: a node that outlives the terminal in which it was started.
 */

import { readFileSync } from 'node:fs'
import { mkdir, open } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { readApiFile } from '../../adapters/http/api-file.ts'
import { HEAP_FLAG, spawn } from '../../adapters/os/programs.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT } from '../../client/exit-codes.ts'
import { startArguments, startVariables } from '../../daemon/start-arguments.ts'
import type { DaemonOptions } from '../../daemon.ts'
import { inData } from '../../node/stored-state.ts'
import type { Context } from '../context.ts'
import { PROGRAM } from '../invocation.ts'
import { type ReadyNode, readyText } from '../render/ready-text.ts'
import { safe } from '../render/safe-text.ts'
import { ifAvailable } from '../still-public.ts'
import { explainLan } from './lan.ts'

const LOOK_EVERY_MS = 100
const LOG_FILE = 'node.log'

/** Starts a node in a process of its own, and waits until it is ready. */
export async function startInBackground(context: Context, options: DaemonOptions): Promise<number> {
  const { out, world, signal, dataFolder } = context
  const startedAt = Date.now()
  const path = inData(dataFolder, LOG_FILE)
  await using log = await openLog(dataFolder, path)
  const { size } = await log.stat()
  const args = ['start', `--log-file=${path}`, ...startArguments(options)]
  const node = spawn(process.execPath, [HEAP_FLAG, PROGRAM, ...args], {
    cwd: dataFolder,
    detached: true,
    env: { ...process.env, ...startVariables(options) },
    // What ends the program itself, such as a lack of memory, is in the log, too.
    stdio: ['ignore', 'ignore', log.fd],
    windowsHide: true,
    signal
  })
  let failure: Error | undefined
  node.once('error', error => {
    failure = error
  })
  while ((await readApiFile(dataFolder).catch(() => undefined))?.pid !== node.pid) {
    if (failure !== undefined) throw failure
    if (node.exitCode !== null || node.signalCode !== null) throw complaint(path, size, node.exitCode)
    await delay(LOOK_EVERY_MS)
  }
  node.unref()
  const { ready, shares, group } = await readyNode(context)
  const { SavedSettings } = await import('../../daemon/saved-settings.ts')
  const withSaved = { ...options, ...(await SavedSettings.open(options)).options() }
  const warnings = await startWarnings(context)
  out.result({ type: 'ready', ...ready, log: path, ...(warnings.length > 0 && { warnings }) }, () =>
    readyText({ ready, shares, group, log: path }, withSaved, world)
  )
  for (const warning of warnings) out.warn(safe(warning))
  await explainLan(context, startedAt)
  out.event({ type: 'done' })
  return EXIT.done
}

/** What a node in another process would print when it is ready. */
export async function readyNode({ client, dataFolder }: Context): Promise<ReadyNode> {
  const node = await client()
  const { peerId, nickname, addresses, group } = await node.ask('GET /status')
  const { shares } = await node.ask('GET /shares')
  return { ready: { peerId, nickname, addresses, api: node.url, data: dataFolder }, shares, group }
}

/** The warnings of a node that logs elsewhere, except those that `explainLan` prints. */
export async function startWarnings({ client }: Context): Promise<string[]> {
  const node = await client()
  const { warnings } = await node.ask('GET /status')
  const lan = await ifAvailable(node.ask('GET /lan'))
  return warnings.filter(warning => lan?.warnings.includes(warning) !== true)
}

async function openLog(dataFolder: string, path: string) {
  try {
    await mkdir(dataFolder, { recursive: true, mode: 0o700 })
    return await open(path, 'a', 0o600)
  } catch (cause) {
    const message = `the data folder ${dataFolder} cannot be used: ${(cause as Error).message}`
    throw new CliError('disk', message, { cause })
  }
}

/** Why a node did not start: what it has written to its log since that had the size `from`. */
function complaint(path: string, from: number, code: number | null): CliError {
  const said = readFileSync(path).subarray(from).toString()
  const [, reason = ''] = /^p2pnode: ([\s\S]+)$/m.exec(said.replace(/^[\d-]{10} [\d:]{8} /gm, '')) ?? []
  const kind = { [EXIT.usage]: 'conflict', [EXIT.disk]: 'disk' }[code ?? EXIT.unexpected] ?? 'unexpected'
  return new CliError(kind, reason.trim() || `the node exited at startup; see its log: ${path}`)
}
