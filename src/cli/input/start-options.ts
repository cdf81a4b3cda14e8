/**
 * Builds a node's options from flags, environment variables and a config file. A flag overrides a P2PNODE_*
 * variable, which overrides the --config file.
 */
import { basename } from 'node:path'
import { type Command, Option } from 'commander'
import { groupNodeNames, nodeOfFolder } from '../../adapters/system/group-node-folders.ts'
import { CliError } from '../../client/errors.ts'
import { type ConfigSource, type DaemonOptions, optionsOf } from '../../daemon/core/options.ts'
import {
  envVariableOf,
  type NamedSetting,
  SETTING_ROWS,
  type SettingKey,
  type Settings,
  settingsFrom
} from '../../daemon/core/settings.ts'
import { parseYesNo } from '../../node/api/typed-values.ts'
import type { ConfigFile, ProcessContext, Setting } from '../process-context.ts'
import { splitPaths } from './path-list.ts'
import { defaultDownloadsFolder, parsePathInput } from './paths.ts'
import { collectRepeatedFlag } from './values.ts'

/** The flags as parsed by commander. A `--no-x` flag yields `x: true` unless it is given. */
export type StartFlags = { [Key in SettingKey]?: string | string[] | boolean } & {
  sharesFromFile?: boolean
  defaultDownloads?: string
  yes?: boolean
}

export const ENV_VARIABLES_HELP =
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
    command.addOption(isList ? option.argParser(collectRepeatedFlag) : option)
  }
  // These carry a variable's or a file's value to a node in the background.
  for (const flag of ['--default-downloads <dir>', '--port-mapping'])
    command.addOption(new Option(flag).hideHelp())
  return command.addHelpText('after', `\n${ENV_VARIABLES_HELP}`)
}

/** @throws NodeError `bad-input` that names the flag, the variable or the line */
export function daemonOptions(flags: StartFlags, dataFolder: string, proc: ProcessContext): DaemonOptions {
  if (proc.config !== undefined) refuseGroupSections(proc.config, dataFolder)

  const fixedBy: DaemonOptions['fixedBy'] = {}
  const settings = settingsFrom(row => {
    const given = explicitSetting(row, flags, proc)
    if (given !== undefined) fixedBy[row.key] = given.field
    return given && parseSetting(row, given, proc)
  })

  const isFromFile = proc.config !== undefined && flags.share === undefined && !proc.env.P2PNODE_SHARE
  return {
    ...optionsOf(settings),
    fixedBy,
    data: dataFolder,
    downloads: settings.downloads ?? flags.defaultDownloads ?? defaultDownloadsFolder(proc),
    ...(proc.config?.canBeReread && { config: configSource(proc.config, settings, fixedBy) }),
    ...((isFromFile || flags.sharesFromFile) && { sharesFromFile: true }),
    ...(flags.yes && { protectedHome: '' })
  }
}

function configSource(
  file: ConfigFile,
  settings: Settings,
  fixedBy: Partial<Record<SettingKey, string>>
): ConfigSource {
  const overridden = SETTING_ROWS.filter(
    ({ key, name }) => key in fixedBy && fixedBy[key] !== file.settings.get(envVariableOf(name))?.field
  )

  return {
    path: file.path,
    variables: file.variables,
    overrides: Object.fromEntries(overridden.map(({ key }) => [key, settings[key]])),
    shareLines: new Map(file.shares.map(({ path, line }) => [path, line]))
  }
}

/** Refuses a share in a section that would describe the node, such as `[general]`, if a group has that name. */
function refuseGroupSections({ path, shares }: ConfigFile, dataFolder: string): void {
  const groups = groupNodeNames(nodeOfFolder(dataFolder).mainFolder)
  const share = shares.find(({ section }) => groups.includes(section))

  if (share !== undefined) throw ambiguousShareError(`${basename(path)}, line ${share.line}`, share.section)
}

/** Refuses a share that may be meant for a group, which would reach the main node's network instead. */
export function ambiguousShareError(location: string, section: string): CliError {
  return new CliError(
    'usage',
    `${location}: share is ambiguous under "${section}", because a config file shares only in the main node's network; move it to the top level, or remove it and run: p2pnode share PATH --group NAME`,
    { field: 'config' }
  )
}

/** Returns a setting's raw value and its source, or undefined if the default applies. */
export function explicitSetting(
  row: NamedSetting,
  flags: StartFlags,
  proc: ProcessContext
): Setting | undefined {
  const { key, name, argument } = row
  const flag = flags[key]
  if (flag === false) return { field: `--no-${name}`, value: 'off' }
  if (flag === true && row.default === undefined) return { field: `--${name}`, value: 'on' }
  if (flag !== undefined && flag !== true) return { field: `--${name}`, value: flag }
  const negatedVariable = envVariableOf(`no-${name}`)
  const isDisabled =
    argument === undefined ? parseYesNo(negatedVariable, proc.env[negatedVariable]) : undefined
  // A switch without a default publishes when it is on, which a double negative must not do.
  const isEnabled = isDisabled === false && row.default === true && !proc.env[envVariableOf(name)]
  if (isDisabled === true || isEnabled) return { field: negatedVariable, value: isDisabled ? 'off' : 'on' }
  return settingFromEnvOrConfig(envVariableOf(name), proc)
}

/** Returns a setting's flag syntax: `--name <nick>`, or `--no-lan` for a switch. */
export function flagOf({ name, argument }: NamedSetting): string {
  return argument === undefined ? `--no-${name}` : `--${name} ${argument}`
}

/**
 * Returns a setting from its environment variable, or else from the config file. An empty variable counts as
 * unset.
 */
export function settingFromEnvOrConfig(
  variable: string,
  { env, config }: Pick<ProcessContext, 'env' | 'config'>
): Setting | undefined {
  return env[variable] ? { field: variable, value: env[variable] } : config?.settings.get(variable)
}

function parseSetting(
  { parse, isList, isPath }: NamedSetting,
  { field, value }: Setting,
  proc: ProcessContext
): unknown {
  const parseOne = (text: string): unknown => parse(field, isPath ? parsePathInput(field, text, proc) : text)
  if (!isList) return parseOne(String(value))
  if (Array.isArray(value)) return value.map(parseOne)
  const parts = isPath ? splitPaths(field, value, proc) : value.split(',').map(part => part.trim())
  const values = parts.filter(part => part !== '').map(parseOne)
  return values.length === 0 ? undefined : values
}
