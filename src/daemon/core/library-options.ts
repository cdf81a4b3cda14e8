/**
 * The options of `createNode`. Each setting takes its parsed value, or the same text as its flag.
 */
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { resolve } from 'node:path'
import { badInputError, badValueError } from '../../node/api/errors.ts'
import {
  type GroupedOptions,
  nicknameOf,
  optionsOf,
  type ParsedOptions,
  type ProgrammaticOptions,
  settingsOf
} from './options.ts'
import { type NamedSetting, SETTING_ROWS, type Settings, settingsFrom } from './settings.ts'
import { warnOfUnknownOptions } from './unknown-options.ts'

/** The settings that `createNode` accepts unchanged. An embedded node has no HTTP API, and logs to `log`. */
type LibraryKey = Exclude<keyof Settings, `api${string}` | 'logLevel' | 'pledge' | 'downloads' | 'name'>

export type NodeOptions = ProgrammaticOptions & {
  [Key in LibraryKey]?: Readonly<Settings[Key]> | string | undefined
} & {
  /** The folder for downloads that specify no destination. */
  downloads: string
  /** The node's nickname; defaults to the host name. */
  name?: string | undefined
  /**
   * Paths to share at startup. Unless there are none, they replace those that earlier starts named. An alias of `share`.
   */
  shares?: readonly string[] | string | undefined
  rates?: GroupedOptions['rates'] | undefined
  pledge?: GroupedOptions['pledge'] | number | string
}

const OTHER_OPTIONS: Record<Exclude<keyof NodeOptions, keyof Settings>, true> = {
  data: true,
  mainData: true,
  sharesFromFile: true,
  protectedHome: true,
  temporary: true,
  fixedBy: true,
  memoryTransport: true,
  hardware: true,
  libp2p: true,
  clock: true,
  random: true,
  forward: true,
  log: true,
  shares: true,
  rates: true
}

/** @throws NodeError `bad-input` that names the option */
export function parseOptions(options: NodeOptions): ParsedOptions {
  warnOfUnknownOptions('p2pnode', options, [
    ...SETTING_ROWS.map(({ key }) => key),
    ...Object.keys(OTHER_OPTIONS)
  ])
  warnOfUnknownOptions('the option "libp2p"', options.libp2p ?? {}, ['services'])

  if (options.forward !== undefined && typeof options.forward !== 'function')
    throw badInputError('forward', 'forward must be a function, such as ({ neighbours }) => neighbours')
  if (typeof options.log === 'function' && !('debug' in options.log))
    throw badInputError('log', 'log must have the methods debug, info, warn and error, as console does')

  const { shares = [], share = [], rates, pledge, name, ...rest } = options
  const grouped = settingsOf({ rates, pledge: typeof pledge === 'object' ? pledge : undefined })
  const given: Record<string, unknown> = {
    ...rest,
    share: [shares, share].flat(),
    pledge: grouped.pledge ?? pledge
  }

  const settings = settingsFrom(row => parseSetting(row, given[row.key] ?? grouped[row.key]))
  const { api: _api, logLevel: _level, ...fromSettings } = optionsOf(settings)

  return {
    ...(rest as ProgrammaticOptions),
    ...fromSettings,
    name: name === undefined ? undefined : nicknameOf(name),
    data: absolute('data', options.data),
    downloads: absolute('downloads', options.downloads)
  }
}

function parseSetting({ key, parse, isList, isPath }: NamedSetting, value: unknown): unknown {
  const parseOne = (each: unknown): unknown => {
    if (isPath) return absolute(key, each)
    return typeof each === 'string' ? parse(key, each) : each
  }
  if (value == null) return undefined
  return isList ? [value].flat().map(parseOne) : parseOne(value)
}

/** Resolves a path against the working directory. `~` is the home folder, unless the literal path exists. */
function absolute(field: string, path: unknown): string {
  if (typeof path !== 'string') throw badInputError(field, `${field} must be a path, such as './${field}'`)
  if (path.trim() === '') throw badValueError(field, path, 'a path', `./${field}`)
  return resolve(!path.startsWith('~') || existsSync(path) ? path : path.replace(/^~(?=$|[/\\])/, homedir))
}
