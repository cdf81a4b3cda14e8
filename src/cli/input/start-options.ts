/**
 * From flags, variables and a config file to the options of a node. A flag overrides a P2PNODE_* variable, which overrides
 * the file of --config.
 */
import { type Command, Option } from 'commander'
import { type DaemonOptions, optionsOf } from '../../daemon/core/options.ts'
import { type NamedSetting, SETTING_ROWS, type SettingKey, settingsFrom } from '../../daemon/core/settings.ts'
import { parseYesNo } from '../../node/api/typed-values.ts'
import type { ProcessContext, Setting } from '../process-context.ts'
import { splitPaths } from './path-list.ts'
import { defaultDownloadsFolder, typedPath } from './paths.ts'
import { collect } from './values.ts'

/** As commander gives them. A `--no-x` flag is `x: true` until it is used. */
export type StartFlags = { [Key in SettingKey]?: string | string[] | boolean } & {
  sharesFromFile?: boolean
  defaultDownloads?: string
  yes?: boolean
}

export const VARIABLES_HELP =
  'Each flag also has an environment variable:\n  P2PNODE_NAME=ana, P2PNODE_BOOTSTRAP=A,B, P2PNODE_NO_LAN=1'

export function addStartOptions(command: Command): Command {
  for (const row of SETTING_ROWS) {
    const { help, isList, defaultText } = row
    const remarks = [isList && 'repeatable', defaultText && `default: ${defaultText}`]
      .filter(Boolean)
      .join('; ')
    const option = new Option(flagOf(row), remarks === '' ? help : `${help} (${remarks})`).hideHelp(
      help === ''
    )
    command.addOption(isList ? option.argParser(collect) : option)
  }
  command.addOption(new Option('--default-downloads <dir>').hideHelp())
  return command.addHelpText('after', `\n${VARIABLES_HELP}`)
}

/** @throws NodeError `bad-input` that names the flag, the variable or the line */
export function daemonOptions(flags: StartFlags, dataFolder: string, world: ProcessContext): DaemonOptions {
  const fixedBy: DaemonOptions['fixedBy'] = {}
  const settings = settingsFrom(row => {
    const given = givenSetting(row, flags, world)
    if (given !== undefined) fixedBy[row.key] = given.field
    return given && parsed(row, given, world)
  })
  const isFromFile = world.config !== undefined && flags.share === undefined && !world.env.P2PNODE_SHARE
  return {
    ...optionsOf(settings),
    fixedBy,
    data: dataFolder,
    downloads: settings.downloads ?? flags.defaultDownloads ?? defaultDownloadsFolder(world),
    ...((isFromFile || flags.sharesFromFile) && { sharesFromFile: true }),
    ...(flags.yes && { protectedHome: '' })
  }
}

/** The text of a setting, and where it comes from; undefined when it has its default. */
export function givenSetting(
  row: NamedSetting,
  flags: StartFlags,
  world: ProcessContext
): Setting | undefined {
  const { key, name, argument } = row
  const flag = flags[key]
  if (flag === false) return { field: `--no-${name}`, value: 'off' }
  if (flag !== undefined && flag !== true) return { field: `--${name}`, value: flag }
  const no = variableOf(`no-${name}`)
  const isDenied = argument === undefined ? parseYesNo(no, world.env[no]) : undefined
  if (isDenied === true || (isDenied === false && !world.env[variableOf(name)]))
    return { field: no, value: isDenied ? 'off' : 'on' }
  return settingOf(variableOf(name), world)
}

/** `--name <nick>`, or `--no-lan` for a switch. */
export function flagOf({ name, argument }: NamedSetting): string {
  return argument === undefined ? `--no-${name}` : `--${name} ${argument}`
}

export function variableOf(name: string): string {
  return `P2PNODE_${name.toUpperCase().replaceAll('-', '_')}`
}

/** The value of a variable, or else of the config file. An empty variable counts as unset. */
export function settingOf(
  variable: string,
  { env, config }: Pick<ProcessContext, 'env' | 'config'>
): Setting | undefined {
  return env[variable] ? { field: variable, value: env[variable] } : config?.get(variable)
}

function parsed(
  { parse, isList, isPath }: NamedSetting,
  { field, value }: Setting,
  world: ProcessContext
): unknown {
  const one = (text: string): unknown => parse(field, isPath ? typedPath(field, text, world) : text)
  if (!isList) return one(String(value))
  if (Array.isArray(value)) return value.map(one)
  const parts = isPath ? splitPaths(field, value, world) : value.split(',').map(part => part.trim())
  const values = parts.filter(part => part !== '').map(one)
  return values.length === 0 ? undefined : values
}
