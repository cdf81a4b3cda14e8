/**
 * The node as a LaunchAgent on macOS: launchd.plist(5).
 */
import { mkdir, mkdtempDisposable, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { writeAtomically } from '../../adapters/os/atomic-write.ts'
import { HEAP_FLAG } from '../../adapters/os/programs.ts'
import { PROGRAM_PATH } from '../invocation.ts'
import { logPath } from '../node-process.ts'
import { BUNDLE_IDS } from './app-bundle.ts'
import { LaunchdJob, POLL_MS } from './launchd-job.ts'
import { ignoreMissingFile, type ServiceContext, type ServiceManager } from './manager.ts'
import { type EnvVariables, networkEnvVariables } from './network-variables.ts'
import { plistDictionary, plistStrings, plistText } from './plist.ts'
import { stableNodePath } from './stable-paths.ts'

/** bin/p2pnode recognises the service by this label. */
const LABEL = 'p2pnode'
const START_WITHIN_MS = 30_000

export function launchd(context: ServiceContext): ServiceManager {
  const location = join(context.proc.home, 'Library', 'LaunchAgents', `${LABEL}.plist`)
  const job = new LaunchdJob(context, LABEL)
  const read: ServiceManager['read'] = async () => {
    const text = await readFile(location, 'utf8').catch(ignoreMissingFile)
    if (text === undefined) return undefined
    const [node, _heap, program, _start, _log, ...args] = plistStrings(text, 'ProgramArguments')
    return { node, program, args }
  }
  return {
    location,
    logLocation: logPath,
    logHint: data => `see its log: ${logPath(data)}`,
    read,
    async state() {
      const installed = (await read()) !== undefined
      return { installed, enabled: installed && !(await job.isDisabled()), ...(await job.state()) }
    },
    envVariables: async () =>
      plistDictionary(
        (await readFile(location, 'utf8').catch(ignoreMissingFile)) ?? '',
        'EnvironmentVariables'
      ),
    write: (args, variables) => writeAgent(location, LABEL, context, args, variables),
    enable: () => job.enable(),
    start: () => job.load(location),
    stop: () => job.unload(),
    remove: () => rm(location, { force: true })
  }
}

/**
 * Starts a node as an agent that lasts until logout, and waits until it is ready or has exited. A detached
 * child process could lose LAN access when the p2pnode application exits, and if the application kept running
 * instead, it could not be opened a second time.
 */
export async function startSessionAgent(
  context: ServiceContext,
  args: readonly string[],
  isReady: () => Promise<unknown>
): Promise<void> {
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(START_WITHIN_MS)])
  const { hash } = await import('node:crypto')
  const label = `${LABEL}.${hash('sha256', context.dataFolder).slice(0, 8)}`
  const job = new LaunchdJob({ ...context, signal }, label)
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'p2pnode-agent-'))
  const plist = join(temporary.path, `${label}.plist`)
  // An application opened from Finder has none of the terminal's environment variables.
  const variables = { ...(await launchd(context).envVariables()), ...networkEnvVariables(context.proc) }
  await writeAgent(plist, label, context, args, variables)
  if (!(await job.state()).running) await job.load(plist)
  while (!(await isReady()) && !(await job.state()).hasExited) await delay(POLL_MS, undefined, { signal })
}

async function writeAgent(
  path: string,
  label: string,
  { dataFolder }: ServiceContext,
  args: readonly string[],
  variables: EnvVariables
): Promise<void> {
  const agent = {
    Label: label,
    ProgramArguments: [
      stableNodePath(),
      HEAP_FLAG,
      PROGRAM_PATH,
      'start',
      `--log-file=${logPath(dataFolder)}`,
      ...args
    ],
    EnvironmentVariables: variables,
    // The node uses the macOS Local Network permission that was granted to these applications.
    AssociatedBundleIdentifiers: Object.values(BUNDLE_IDS),
    RunAtLoad: true,
    // The service restarts after a crash, but not after `p2pnode stop`.
    KeepAlive: label === LABEL && { SuccessfulExit: false },
    // Otherwise launchd throttles the node's CPU and disk use.
    ProcessType: 'Interactive'
  }
  // The node opens its log before it creates the data folder.
  await mkdir(dataFolder, { recursive: true, mode: 0o700 })
  await mkdir(dirname(path), { recursive: true })
  await writeAtomically(path, plistText(agent), { durable: true })
}
