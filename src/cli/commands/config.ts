/**
 * config show: what a node would be started with, and who says so.
 */
import type { Command } from 'commander'
import { EXIT } from '../../client/exit-codes.ts'
import { type DaemonOptions, nicknameOf } from '../../daemon/options.ts'
import { hostPort } from '../../daemon/start-arguments.ts'
import type { Context, Runner } from '../context.ts'
import { defaultDataFolder, typedPath } from '../input/paths.ts'
import { daemonOptions, type StartFlags, settingOf } from '../input/start-options.ts'
import { safe } from '../render/safe-text.ts'
import { pairs, table } from '../render/table.ts'
import { addStartOptions } from './start.ts'

type Shown = string | number | boolean | string[] | null | undefined

const VALUES: Readonly<Record<string, (options: DaemonOptions) => Shown>> = {
  data: ({ data }) => data,
  bootstrap: ({ bootstrap }) => bootstrap,
  share: ({ shares }) => shares,
  listen: ({ listen }) => listen ?? 'TCP 4801, or a free port',
  announce: ({ announce }) => announce,
  relay: ({ relay }) => relay,
  pledge: ({ pledge }) => pledge?.size,
  'pledge-for': ({ pledge }) => pledge && (pledge.forAll ? 'all' : ['lan', ...pledge.peers]),
  'trust-lan': ({ trustLan }) => trustLan,
  'replica-times': ({ replicaTimes = {} }) => Object.entries(replicaTimes).map(pair => pair.join('=')),
  downloads: ({ downloads }) => downloads,
  reshare: ({ reshare }) => reshare,
  name: ({ name }) => nicknameOf(name),
  api: ({ api }) => hostPort(api),
  'api-cert': ({ api }) => api.tls?.cert,
  'api-key': ({ api }) => api.tls?.key,
  'api-origin': ({ api }) => api.origin,
  lan: ({ lan }) => lan,
  dht: ({ dht }) => dht,
  dial: ({ dial }) => dial,
  aggregate: ({ aggregate }) => aggregate,
  'upload-rate': ({ rates }) => rates.upload,
  'peer-upload-rate': ({ rates }) => rates.peerUpload,
  'download-rate': ({ rates }) => rates.download,
  'log-level': ({ logLevel }) => logLevel
}

export function addConfigCommand(program: Command, run: Runner): void {
  const config = program
    .command('config')
    .description('settings of a node: flags, variables and the file of --config')
  addStartOptions(
    config
      .command('show', { isDefault: true })
      .description('show the settings with which a node would start here')
      .option('--origin', 'say where each value comes from')
  ).action(run(show))
}

async function show(
  { world, out, dataFolder }: Context,
  flags: StartFlags & { data?: string; origin?: boolean }
) {
  const { settingNames, variableOf } = await import('../config-file.ts')
  const options = daemonOptions(flags, dataFolder, world)
  const rows = settingNames().map(name => {
    const value = VALUES[name]?.(options) ?? null
    return { name, value, origin: originOf(name, variableOf(name), flags, { world, dataFolder }) }
  })
  const text = (value: Shown): string => safe(value == null ? 'none' : [value].flat().join(', ') || 'none')
  out.result({ settings: rows }, () =>
    flags.origin === true
      ? table(rows, [
          { title: 'SETTING', of: ({ name }) => name },
          { title: 'VALUE', of: ({ value }) => text(value) },
          { title: 'FROM', of: ({ origin }) => origin }
        ])
      : pairs(rows.map(({ name, value }) => [name, text(value)]))
  )
  return EXIT.done
}

/** The flag, the variable, or the line of the file. */
function originOf(
  name: string,
  variable: string,
  flags: StartFlags,
  { world, dataFolder }: Pick<Context, 'world' | 'dataFolder'>
): string {
  const found = settingOf(variable, world)
  if (name === 'data') {
    if (found !== undefined && typedPath(found.field, String(found.value), world) === dataFolder)
      return found.field
    return dataFolder === defaultDataFolder(world) ? 'default' : '--data'
  }
  const flag = flags[name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase()) as keyof StartFlags]
  // commander has true for a `--no-` flag that is not there.
  if (flag !== undefined && flag !== true) return flag === false ? `--no-${name}` : `--${name}`
  const no = variable.replace('P2PNODE_', 'P2PNODE_NO_')
  return world.env[no] ? no : (found?.field ?? 'default')
}
