/**
 * Reads the settings of `start` from a config file: YAML, JSON, or `NAME = VALUE` lines.
 */
import { isIP } from 'node:net'
import { basename, dirname } from 'node:path'
import { readText } from '../../adapters/files/common/text-file.ts'
import { CliError } from '../../client/errors.ts'
import { SETTING_ROWS, type SettingRow } from '../../daemon/core/settings.ts'
import { badValueError } from '../../node/api/errors.ts'
import { parseYesNo } from '../../node/api/typed-values.ts'
import { defaultDataFolder, defaultDownloadsFolder, parsePathInput } from '../input/paths.ts'
import { envVariableOf } from '../input/start-options.ts'
import type { ProcessContext, Setting } from '../process-context.ts'
import { type ConfigValueContext, expandedValuesOf, pathsOf } from './config-values.ts'
import { canonicalName, HOST_PORT_SETTINGS, isForThisNode, joinHostPort } from './course-names.ts'
import { type ConfigEntry, configError, type LineLabeler } from './entries.ts'
import { iniEntries } from './ini-entries.ts'
import { yamlEntries } from './yaml-entries.ts'

/** The size limit of a config file, enough for about 2,000 shared paths. */
const MAX_BYTES = 256 * 1024

type Kind = Pick<SettingRow, 'isList' | 'isPath'>

const NAMES = ['data', ...SETTING_ROWS.flatMap(({ name, help }) => (help === '' ? [] : name))]
const KINDS = new Map<string, Kind>([
  ['data', { isPath: true }],
  ...SETTING_ROWS.map(row => [row.name, row] as const),
  ...HOST_PORT_SETTINGS.flatMap(({ host, port }) => [host, port].map(name => [name, {}] as const))
])
const SWITCHES = new Set(SETTING_ROWS.filter(row => row.default === true).map(({ name }) => name))

/**
 * Returns the file's settings, keyed by environment variable name.
 *
 * @throws CliError that names the file and the invalid line
 */
export async function readConfig(file: string, proc: ProcessContext): Promise<Map<string, Setting>> {
  const path = parsePathInput('--config', file, proc)
  const text = await readText(path, MAX_BYTES).catch(cause => {
    throw new CliError('usage', `${path} cannot be read: ${(cause as Error).message}`, {
      field: 'config',
      cause
    })
  })
  const labelLine: LineLabeler = line => `${basename(path)}, line ${line}`
  const pathContext = { cwd: dirname(path), home: proc.home, platform: proc.platform }
  const settings = new Map<string, Setting>()
  const isNested = isYaml(path, text)
  const entries = isNested ? yamlEntries(text, labelLine) : iniEntries(text, labelLine)
  for (const { section, name, line } of entries)
    if (
      (isNested || !NAMES.includes(name)) &&
      KINDS.has(canonicalName(section, name)) &&
      !isForThisNode(section, canonicalName(section, name))
    )
      throw configError(
        `${labelLine(line)}: ${name} is ambiguous under "${section}"; remove it, or move it to the top level or under "peer"`
      )
  // Several `share` lines form a list, whose items may contain commas.
  const isShareList =
    entries.filter(({ section, name }) => canonicalName(section, name) === 'share').length > 1
  for (const entry of entries) {
    const valueContext = { field: `${labelLine(entry.line)}: ${entry.name}`, env: proc.env, pathContext }
    const [name, values] = interpretEntry(
      { ...entry, isList: entry.isList || isShareList },
      valueContext,
      labelLine
    )
    add(settings, name, valueContext.field, values)
  }
  joinAddresses(settings, proc)
  return new Map([...settings].map(([name, setting]) => [envVariableOf(name), setting]))
}

/**
 * Whether a file is YAML: it has a YAML or JSON extension, starts like JSON, or contains `---` or a
 * multi-line list or map.
 */
function isYaml(path: string, text: string): boolean {
  return /\.(ya?ml|json)$/i.test(path) || /^\s*\{/.test(text) || /^(?:---|[\w-]+:[ \t]*\n[ \t-])/m.test(text)
}

function interpretEntry(
  entry: ConfigEntry,
  valueContext: ConfigValueContext,
  labelLine: LineLabeler
): [name: string, values: string[]] {
  const { field } = valueContext
  const name = canonicalName(entry.section, entry.name)
  if (name.startsWith('no-') && SWITCHES.has(name.slice(3)))
    return [
      name.slice(3),
      expandedValuesOf(entry, valueContext).map(text => (parseYesNo(field, text) ? 'off' : 'on'))
    ]
  const kind = KINDS.get(name)
  if (kind === undefined)
    throw configError(
      `${labelLine(entry.line)}: unknown setting ${JSON.stringify(entry.name.slice(0, 80))}; valid settings: ${NAMES.join(', ')}, ip, port, api_port, directory, seed, superpeer`
    )
  if (kind.isPath) return [name, pathsOf(entry, valueContext, kind.isList === true)]
  const texts = expandedValuesOf(entry, valueContext)
  return [name, kind.isList ? texts.flatMap(splitItems) : texts]
}

/** Splits a list written as `a, b` or `[a, b]`. An IPv6 address keeps its brackets. */
function splitItems(text: string): string[] {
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

function joinAddresses(settings: Map<string, Setting>, proc: ProcessContext): void {
  for (const { name, anyHost, ...parts } of HOST_PORT_SETTINGS) {
    const [host, port] = [settings.get(parts.host), settings.get(parts.port)]
    settings.delete(parts.host)
    settings.delete(parts.port)
    if (port !== undefined && !(/^\d+$/.test(String(port.value)) && Number(port.value) <= 65_535))
      throw badValueError(port.field, String(port.value), 'a port number', '5001')
    if (name === 'api' && host !== undefined && port === undefined)
      throw configError(`${host.field} requires api-port`)
    const field = (host ?? port)?.field
    if (field === undefined) continue
    add(settings, name, field, [joinHostPort(String(host?.value ?? anyHost), port?.value.toString())])
    if (name === 'listen') addCourseDefaults(settings, host, port, proc)
  }
}

/**
 * Adds defaults so that several nodes on one machine need only `ip` and `port`, and nodes on loopback stay
 * off the LAN.
 */
function addCourseDefaults(
  settings: Map<string, Setting>,
  host: Setting | undefined,
  port: Setting | undefined,
  proc: ProcessContext
): void {
  const setDefault = (name: string, { field }: Setting, value: string): void => {
    if (!settings.has(name)) settings.set(name, { field, value })
  }
  if (host !== undefined && /^(127\.|localhost|::1$)/i.test(String(host.value)))
    setDefault('lan', host, 'off')
  if (port === undefined || proc.home === '') return
  setDefault('data', port, `${defaultDataFolder(proc)}-${Number(port.value)}`)
  setDefault('downloads', port, `${defaultDownloadsFolder(proc)}-${Number(port.value)}`)
}
