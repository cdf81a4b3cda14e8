/**
 * The settings of `start` in a file: YAML, JSON, or `NAME = VALUE` lines.
 */
import { isIP } from 'node:net'
import { basename, dirname } from 'node:path'
import { readText } from '../../adapters/files/common/text-file.ts'
import { CliError } from '../../client/errors.ts'
import { SETTING_ROWS, type SettingRow } from '../../daemon/core/settings.ts'
import { badValue } from '../../node/api/errors.ts'
import { parseYesNo } from '../../node/api/typed-values.ts'
import { defaultDataFolder, defaultDownloadsFolder, typedPath } from '../input/paths.ts'
import { variableOf } from '../input/start-options.ts'
import type { ProcessContext, Setting } from '../process-context.ts'
import { pathsOf, textsOf, type ValueContext } from './config-values.ts'
import { canonicalName, isForThisNode, joinedAddress, SPLIT_ADDRESSES } from './course-names.ts'
import { type ConfigEntry, configError, type LineLabeler } from './entries.ts'
import { iniEntries } from './ini-entries.ts'
import { yamlEntries } from './yaml-entries.ts'

/** Enough for about 2,000 shared paths. */
const MAX_BYTES = 256 * 1024

type Kind = Pick<SettingRow, 'isList' | 'isPath'>

const NAMES = ['data', ...SETTING_ROWS.flatMap(({ name, help }) => (help === '' ? [] : name))]
const KINDS = new Map<string, Kind>([
  ['data', { isPath: true }],
  ...SETTING_ROWS.map(row => [row.name, row] as const),
  ...SPLIT_ADDRESSES.flatMap(({ host, port }) => [host, port].map(name => [name, {}] as const))
])
const SWITCHES = new Set(SETTING_ROWS.filter(row => row.default === true).map(({ name }) => name))

/** @returns the settings by their variable. @throws CliError with the file and the line that is wrong */
export async function readConfig(file: string, world: ProcessContext): Promise<Map<string, Setting>> {
  const path = typedPath('--config', file, world)
  const text = await readText(path, MAX_BYTES).catch(cause => {
    throw new CliError('usage', `${path} cannot be read: ${(cause as Error).message}`, {
      field: 'config',
      cause
    })
  })
  const place: LineLabeler = line => `${basename(path)}, line ${line}`
  const typist = { cwd: dirname(path), home: world.home, platform: world.platform }
  const settings = new Map<string, Setting>()
  const isNested = isYaml(path, text)
  const entries = isNested ? yamlEntries(text, place) : iniEntries(text, place)
  for (const { section, name, line } of entries)
    if (
      (isNested || !NAMES.includes(name)) &&
      KINDS.has(canonicalName(section, name)) &&
      !isForThisNode(section, canonicalName(section, name))
    )
      throw configError(
        `${place(line)}: ${name} is ambiguous under "${section}"; remove it, or move it to the top level or under "peer"`
      )
  // Several lines for shares are a list, whose items may contain commas.
  const isShareList =
    entries.filter(({ section, name }) => canonicalName(section, name) === 'share').length > 1
  for (const entry of entries) {
    const reader = { field: `${place(entry.line)}: ${entry.name}`, env: world.env, typist }
    const [name, values] = interpreted({ ...entry, isList: entry.isList || isShareList }, reader, place)
    add(settings, name, reader.field, values)
  }
  joinAddresses(settings, world)
  return new Map([...settings].map(([name, setting]) => [variableOf(name), setting]))
}

/** Without a telling extension, a file is YAML when it starts like JSON or has lists or maps of several lines. */
function isYaml(path: string, text: string): boolean {
  return /\.(ya?ml|json)$/i.test(path) || /^\s*\{/.test(text) || /^(?:---|[\w-]+:[ \t]*\n[ \t-])/m.test(text)
}

function interpreted(
  entry: ConfigEntry,
  reader: ValueContext,
  place: LineLabeler
): [name: string, values: string[]] {
  const { field } = reader
  const name = canonicalName(entry.section, entry.name)
  if (name.startsWith('no-') && SWITCHES.has(name.slice(3)))
    return [name.slice(3), textsOf(entry, reader).map(text => (parseYesNo(field, text) ? 'off' : 'on'))]
  const kind = KINDS.get(name)
  if (kind === undefined)
    throw configError(
      `${place(entry.line)}: unknown setting ${JSON.stringify(entry.name.slice(0, 80))}; valid settings: ${NAMES.join(', ')}, ip, port, api_port, directory, seed, superpeer`
    )
  if (kind.isPath) return [name, pathsOf(entry, reader, kind.isList === true)]
  const texts = textsOf(entry, reader)
  return [name, kind.isList ? texts.flatMap(items) : texts]
}

/** Of `a, b` and of `[a, b]`. The brackets of an IPv6 address stay. */
function items(text: string): string[] {
  const isBracketed = /^\[.*\]$/s.test(text) && isIP(text.slice(1, -1)) === 0
  return (isBracketed ? text.slice(1, -1) : text).split(',').flatMap(part => part.trim() || [])
}

function add(settings: Map<string, Setting>, name: string, field: string, values: readonly string[]): void {
  const [first] = values
  if (first === undefined) return
  const before = settings.get(name)
  if (KINDS.get(name)?.isList) {
    if (Array.isArray(before?.value)) before.value.push(...values)
    else settings.set(name, { field, value: [...values] })
    return
  }
  if (values.length > 1) throw configError(`${field} takes one value, not a list`)
  if (before !== undefined && before.value !== first)
    throw configError(`${field} is set twice, with different values; it was first set at ${before.field}`)
  settings.set(name, { field, value: first })
}

function joinAddresses(settings: Map<string, Setting>, world: ProcessContext): void {
  for (const { name, anyHost, ...halves } of SPLIT_ADDRESSES) {
    const [host, port] = [settings.get(halves.host), settings.get(halves.port)]
    settings.delete(halves.host)
    settings.delete(halves.port)
    if (port !== undefined && !(/^\d+$/.test(String(port.value)) && Number(port.value) <= 65_535))
      throw badValue(port.field, String(port.value), 'a port number', '5001')
    if (name === 'api' && host !== undefined && port === undefined)
      throw configError(`${host.field} requires api-port`)
    const field = (host ?? port)?.field
    if (field === undefined) continue
    add(settings, name, field, [joinedAddress(String(host?.value ?? anyHost), port?.value.toString())])
    if (name === 'listen') addCourseDefaults(settings, host, port, world)
  }
}

/** Several nodes on one machine need nothing but their `ip` and `port`, and those on loopback stay off the LAN. */
function addCourseDefaults(
  settings: Map<string, Setting>,
  host: Setting | undefined,
  port: Setting | undefined,
  world: ProcessContext
): void {
  const byDefault = (name: string, { field }: Setting, value: string): void => {
    if (!settings.has(name)) settings.set(name, { field, value })
  }
  if (host !== undefined && /^(127\.|localhost|::1$)/i.test(String(host.value))) byDefault('lan', host, 'off')
  if (port === undefined || world.home === '') return
  byDefault('data', port, `${defaultDataFolder(world)}-${Number(port.value)}`)
  byDefault('downloads', port, `${defaultDownloadsFolder(world)}-${Number(port.value)}`)
}
