/**
 * The raw entries of a config file, before their names and values are interpreted.
 */
import { CliError } from '../../client/errors.ts'

export interface ConfigValue {
  /** The value without its quotes and trailing comment. */
  text: string
  quote?: '"' | "'" | undefined
  /** The value including what looked like a trailing comment, because a path may contain ` #`. */
  withComment?: string | undefined
}

export interface ConfigEntry {
  /** The INI section or YAML map that contains the entry; empty at the top level. */
  section: string
  name: string
  values: ConfigValue[]
  /** Whether the entry is written as a list, in which case commas inside a value are not separators. */
  isList: boolean
  line: number
}

/** Formats a line's location in the file, for error messages. */
export type LineLabeler = (line: number) => string

export function configError(message: string): CliError {
  return new CliError('usage', message, { field: 'config' })
}

export function ambiguousNameError(location: string, name: string, section: string): CliError {
  return configError(
    `${location}: ${name} is ambiguous under "${section}"; remove it, or move it to the top level or under "peer"`
  )
}

/**
 * Normalises a setting name: `uploadRate`, `upload_rate` and `P2PNODE_UPLOAD_RATE` all become `upload-rate`.
 */
export function normaliseSettingName(name: string): string {
  return name
    .trim()
    .replace(/([a-z])([A-Z])/g, '$1-$2')
    .toLowerCase()
    .replace(/[\s_.]+/g, '-')
    .replace(/^(--|p2pnode-)/, '')
}
