/**
 * What a config file says, before its names and values are interpreted.
 */
import { CliError } from '../../client/errors.ts'

export interface ConfigValue {
  /** Without quotes, and without the comment. */
  text: string
  quote?: '"' | "'" | undefined
  /** The same with what looked like a comment after it; a path may really contain ` #`. */
  withComment?: string | undefined
}

export interface ConfigEntry {
  /** The INI section or YAML map that contains it; empty at the top level. */
  section: string
  name: string
  values: ConfigValue[]
  /** Written as a list, so a comma in a value separates nothing. */
  isList: boolean
  line: number
}

/** Names a line of the file, for errors. */
export type LineLabeler = (line: number) => string

export function configError(message: string): CliError {
  return new CliError('usage', message, { field: 'config' })
}

/** `uploadRate`, `upload_rate` and `P2PNODE_UPLOAD_RATE` are all `upload-rate`. */
export function normalName(name: string): string {
  return name
    .trim()
    .replace(/([a-z])([A-Z])/g, '$1-$2')
    .toLowerCase()
    .replace(/[\s_.]+/g, '-')
    .replace(/^(--|p2pnode-)/, '')
}
