/**
 * config show, set and unset: the settings of a node, and where each one comes from.
 */

import type { Command } from 'commander'
import { checkFormatVersion } from '../../adapters/system/data-format.ts'
import { nodeTooOldError } from '../../client/older-node.ts'
import { type DaemonOptions, nicknameOf, settingsOf } from '../../daemon/core/options.ts'
import type { SavedSettings } from '../../daemon/core/saved-settings.ts'
import {
  formatHostPort,
  type NamedSetting,
  SETTING_ROWS,
  type SettingKey
} from '../../daemon/core/settings.ts'
import type { SettingValue, SettingView } from '../../node/api/api.ts'
import type { ActionRunner, Context } from '../context.ts'
import { defaultDataFolder, parsePathInput } from '../input/paths.ts'
import {
  addStartOptions,
  daemonOptions,
  explicitSetting,
  type StartFlags,
  settingFromEnvOrConfig
} from '../input/start-options.ts'
import { t } from '../language/language.ts'
import { runningNode } from '../node-process.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import { formatPairs, table } from '../render/table.ts'

/** Formatters for the settings that are shown by their effective value instead of their raw value. */
const EFFECTS: Partial<Record<SettingKey, (options: DaemonOptions) => unknown>> = {
  listen: ({ listen }) => listen ?? 'TCP 4801, or a free port',
  interface: options => options.interface ?? 'all adapters',
  pledgeFor: ({ pledge }) => pledge && (pledge.forAll ? 'all' : ['lan', ...pledge.peers]),
  replicaTimes: ({ replicaTimes = {} }) => Object.entries(replicaTimes).map(pair => pair.join('=')),
  name: ({ name }) => nicknameOf(name),
  api: ({ api }) => formatHostPort(api)
}

export function addConfigCommand(program: Command, run: ActionRunner): void {
  const config = program.command('config').description('show, save or reset the settings of a node')
  addStartOptions(
    config
      .command('show', { isDefault: true })
      .description('show the settings that a node would start with')
      .option('--origin', 'show where each value comes from')
  ).action(run(show))
  const saved = SETTING_ROWS.flatMap(({ name, savedAs }) => (savedAs === undefined ? [] : name))
  config
    .command('set <name> <value...>')
    .description(`save a setting: ${saved.join(', ')}`)
    .action(run(set))
  config
    .command('unset <name>')
    .description('reset a saved setting to its default')
    .action(run((context: Context, name: string) => set(context, name, null)))
}

async function set(context: Context, name: string, words: string[] | null): Promise<void> {
  const { out, proc } = context
  const isPath = SETTING_ROWS.some(row => row.name === name && row.isPath)
  const text = words?.join(' ') ?? null
  const value = isPath && text !== null ? parsePathInput(name, text, proc) : text
  const node = await runningNode(context)
  // Fetches the running node's settings to detect a release that lacks this setting. The API description does
  // not list settings.
  const known = (await node?.request('GET /settings'))?.settings
  const isSaved = SETTING_ROWS.some(row => row.name === name && row.savedAs !== undefined)
  if (isSaved && known?.every(each => each.name !== name)) throw nodeTooOldError(`the setting ${name}`)
  const setting =
    (await node?.request('PUT /settings/:name', { params: { name }, body: { value } })) ??
    (await setOffline(context, name, value))
  out.result(
    setting,
    () => `${setting.name}: ${escapeForTerminal([setting.value ?? 'none'].flat().join(', '))}\n`
  )
  if (setting.needsRestart) out.note(t`saved; to apply it now: p2pnode restart`)
}

async function setOffline(
  { dataFolder, proc }: Context,
  typed: string,
  value: SettingValue
): Promise<SettingView> {
  const settings = await openSaved(daemonOptions({}, dataFolder, proc))
  const name = await settings.set(typed, value)
  return settings.list().find(each => each.name === name) as SettingView
}

async function openSaved(options: DaemonOptions): Promise<SavedSettings> {
  const { SavedSettings } = await import('../../daemon/core/saved-settings.ts')
  await checkFormatVersion(options.data)
  return await SavedSettings.open(options)
}

async function show(
  { proc, out, dataFolder }: Context,
  flags: StartFlags & { data?: string; origin?: boolean }
) {
  const given = daemonOptions(flags, dataFolder, proc)
  const saved = await openSaved(given)
  const options = { ...given, ...saved.options() }
  for (const warning of saved.warnings()) out.warn(warning)
  const rows = [
    { name: 'data', value: dataFolder, origin: originOfData({ proc, dataFolder }) },
    ...SETTING_ROWS.map(row => ({
      name: row.name,
      value: displayValue(row, options) ?? null,
      origin: explicitSetting(row, flags, proc)?.field ?? (saved.isInEffect(row) ? 'config set' : 'default')
    }))
  ]
  const isListed = ({ name, origin }: (typeof rows)[number]): boolean =>
    origin !== 'default' || SETTING_ROWS.find(row => row.name === name)?.help !== ''
  const text = (value: unknown): string => escapeForTerminal([value].flat().join(', ') || 'none')
  out.result({ settings: rows }, () =>
    flags.origin === true
      ? table(rows.filter(isListed), [
          { title: 'SETTING', cellText: ({ name }) => name },
          { title: 'VALUE', cellText: ({ value }) => text(value) },
          { title: 'FROM', cellText: ({ origin }) => origin }
        ])
      : formatPairs(rows.filter(isListed).map(({ name, value }) => [name, text(value)]))
  )
}

function displayValue({ key, isSecret }: NamedSetting, options: DaemonOptions): unknown {
  if (isSecret) return settingsOf(options)[key] && '[hidden]'
  const effect = EFFECTS[key]
  return effect === undefined ? settingsOf(options)[key] : effect(options)
}

function originOfData({ proc, dataFolder }: Pick<Context, 'proc' | 'dataFolder'>): string {
  const found = settingFromEnvOrConfig('P2PNODE_DATA', proc)
  if (found !== undefined && parsePathInput(found.field, String(found.value), proc) === dataFolder)
    return found.field
  return dataFolder === defaultDataFolder(proc) ? 'default' : '--data'
}
