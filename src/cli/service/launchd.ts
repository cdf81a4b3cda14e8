/**
 * A LaunchAgent on macOS: launchd.plist(5), launchctl(1).
 */
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { HEAP_FLAG, run } from '../../adapters/os/programs.ts'
import { CliError } from '../../client/errors.ts'
import { PROGRAM } from '../invocation.ts'
import { logPath } from '../node-process.ts'
import { ifMissing, type Manager, type Place } from './manager.ts'
import { plistStrings, plistText } from './plist.ts'

const LABEL = 'p2pnode'
/** launchctl's exit code for a job that is not loaded. */
const NOT_LOADED = 113
const POLL_MS = 200

export function launchd({ world, dataFolder, signal }: Place): Manager {
  const location = join(world.home, 'Library', 'LaunchAgents', `${LABEL}.plist`)
  const domain = `gui/${process.getuid?.()}`
  const job = `${domain}/${LABEL}`
  /** Undefined if the job is not loaded. */
  const launchctl = async (...args: string[]): Promise<string | undefined> => {
    try {
      return (await run('launchctl', args, { env: { ...world.env }, signal })).stdout
    } catch (cause) {
      signal.throwIfAborted()
      const { stderr, message, code } = cause as Error & { stderr?: string; code?: unknown }
      if (code === NOT_LOADED) return undefined
      throw new CliError('unexpected', `launchctl ${args[0]}: ${stderr?.trim() || message}`, { cause })
    }
  }
  const read: Manager['read'] = async () => {
    const text = await readFile(location, 'utf8').catch(ifMissing)
    if (text === undefined) return undefined
    const [node, _heap, program, _start, _log, ...args] = plistStrings(text, 'ProgramArguments')
    return { node, program, args }
  }
  const stop = async (): Promise<void> => {
    if ((await launchctl('print', job)) === undefined) return
    await launchctl('bootout', job)
    // bootout returns before the job has gone. launchd kills a job that takes more than 20 s.
    while ((await launchctl('print', job)) !== undefined) await delay(POLL_MS, undefined, { signal })
  }
  return {
    location,
    logOf: logPath,
    whereToLook: data => `see its log: ${logPath(data)}`,
    read,
    stop,
    async state() {
      const installed = (await read()) !== undefined
      const text = (await launchctl('print', job)) ?? ''
      const running = /^\s*state = running$/m.test(text)
      const hasFailed = !running && /^\s*last exit code = [1-9]/m.test(text)
      return { installed, enabled: installed, running, hasFailed }
    },
    async write(args) {
      const log = `--log-file=${logPath(dataFolder)}`
      const agent = {
        Label: LABEL,
        ProgramArguments: [process.execPath, HEAP_FLAG, PROGRAM, 'start', log, ...args],
        RunAtLoad: true,
        // After a crash, but not after `p2pnode stop`.
        KeepAlive: { SuccessfulExit: false },
        // Otherwise launchd throttles the node's CPU and disk use.
        ProcessType: 'Interactive'
      }
      await mkdir(dirname(location), { recursive: true })
      await writeFile(location, plistText(agent))
    },
    async start() {
      await stop()
      await launchctl('bootstrap', domain, location)
    },
    remove: () => rm(location, { force: true })
  }
}
