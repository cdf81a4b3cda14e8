/**
 * Watches the `--config` file while a node runs. Applies the settings that can change live, and logs those
 * that need a restart.
 */
import { unwatchFile, watchFile } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import pino from 'pino'
import { SETTING_ROWS } from '../daemon/core/settings.ts'
import type { DaemonOptions, RunningDaemon } from '../daemon.ts'
import { readConfig } from './config/config-file.ts'
import type { Context } from './context.ts'
import { parsePathInput } from './input/paths.ts'
import { daemonOptions, envVariableOf, type StartFlags } from './input/start-options.ts'
import { warnOfSecrets } from './secret-warning.ts'

const POLL_MS = 1_000
const NEED_RESTART = ['data', ...SETTING_ROWS.filter(({ isLive }) => !isLive).map(({ name }) => name)]

export function watchConfig(
  file: string,
  context: Context,
  flags: StartFlags,
  daemon: RunningDaemon
): Disposable {
  const { proc, out, dataFolder } = context
  const path = parsePathInput('--config', file, proc)
  let applied = daemonOptions(flags, dataFolder, proc)
  const reload = async (): Promise<void> => {
    const config = await readConfig(file, proc)
    const options = daemonOptions(flags, dataFolder, { ...proc, config })
    await apply(options, applied, daemon, context)
    applied = options
    const isChanged = (variable: string): boolean =>
      !isDeepStrictEqual(config.get(variable)?.value, proc.config?.get(variable)?.value)
    const waiting = NEED_RESTART.filter(name => isChanged(envVariableOf(name)))
    log(
      out,
      'info',
      `reloaded ${path}${waiting.length > 0 ? `; restart the node to apply: ${waiting.join(', ')}` : ''}`
    )
  }
  let last = Promise.resolve()
  const onChange = (): void => {
    last = last
      .then(reload)
      .catch(error =>
        log(
          out,
          'warn',
          `the config file could not be reloaded, so the settings are unchanged: ${(error as Error).message}`
        )
      )
  }
  // Polls the path, because editors replace the file when they save.
  watchFile(path, { interval: POLL_MS, persistent: false }, onChange)
  return { [Symbol.dispose]: () => unwatchFile(path, onChange) }
}

async function apply(
  options: DaemonOptions,
  before: DaemonOptions,
  { applyLiveOptions, setShares }: RunningDaemon,
  context: Context
): Promise<void> {
  const { out } = context
  applyLiveOptions(options)
  await warnOfSecrets(
    context,
    options.shares.filter(path => !before.shares.includes(path))
  )
  await setShares(options.shares).catch(error => log(out, 'warn', (error as Error).message))
}

/**
 * Writes to the node's log regardless of its level, because the user has just edited the file and is waiting
 * for the result.
 */
function log(out: Context['out'], level: 'info' | 'warn', message: string): void {
  pino({}, { write: line => out.log(line) })[level](message)
}
