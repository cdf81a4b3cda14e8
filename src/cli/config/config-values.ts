/**
 * Interprets config file values: comments, "none", environment variables and paths.
 */
import { existsSync } from 'node:fs'
import { splitPaths } from '../input/path-list.ts'
import { type PathContext, parsePathInput } from '../input/paths.ts'
import type { ProcessContext } from '../process-context.ts'
import { type ConfigEntry, type ConfigValue, configError } from './entries.ts'

/**
 * `${NAME}`, `${NAME:-default}`, `$NAME`, `$env:NAME` and `%NAME%`. Without braces, only upper case names
 * count.
 */
const VARIABLE = /\$\{(\w+)(?::-([^{}]*))?\}|\$env:(\w+)|\$([A-Z_][A-Z0-9_]*)\b|%([A-Z_][A-Z0-9_]*)%/g
const NONE = /^(?:null|nil|none)$/i

export interface ConfigValueContext {
  /** The file, line and setting name, for error messages. */
  field: string
  env: ProcessContext['env']
  /** Receives each variable that is expanded. */
  variables: Record<string, string>
  /**
   * The base for resolving paths. Relative paths start at the config file's folder, because a service may be
   * started anywhere.
   */
  pathContext: PathContext
}

/** What `none` does to a setting. */
export type MeaningOfNone = 'off' | 'refused' | 'default'

/** Returns an entry's values with their variables expanded, and without those that keep the default. */
export function expandedValuesOf(
  { values }: ConfigEntry,
  context: ConfigValueContext,
  none: MeaningOfNone = 'default'
): string[] {
  return values.flatMap(value => {
    const text = expandVariables(value, context)
    const isNone = text.toLowerCase() === 'none'

    if (isNone && none === 'off') return 'off'
    if (isNone && none === 'refused')
      throw configError(`${context.field} cannot be "none"; give a value, or remove it to use the default`)

    return text === '' || isUnset(value) ? [] : text
  })
}

/**
 * Resolves an entry's values to absolute paths. An existing file with exactly the written name overrides any
 * other interpretation.
 */
export function pathsOf(
  { values, isList }: ConfigEntry,
  context: ConfigValueContext,
  maySplit: boolean
): string[] {
  const { field, pathContext } = context
  const exists = (path: string): boolean =>
    path.trim() !== '' && existsSync(parsePathInput(field, path, pathContext))
  return values.flatMap(value => {
    // An unambiguous path is not checked on disk, because the disk may be unresponsive.
    const isPlain = value.withComment === undefined && /^[^$%,]*[/\\][^$%,]*$/.test(value.text)
    const literal = isPlain
      ? undefined
      : [value.withComment, value.text].find(path => path !== undefined && exists(path))
    if (literal === undefined && (value.text === '' || isUnset(value))) return []
    const text = literal ?? expandVariables(value, context)
    if (literal === undefined && /\p{Cc}/u.test(text))
      throw configError(
        `${field}: ${JSON.stringify(text)} contains a control character; put Windows paths in single quotes`
      )
    const parts =
      maySplit && !isList && value.quote === undefined ? splitPaths(field, text, pathContext) : [text]
    return parts.map(part => parsePathInput(field, part, pathContext))
  })
}

function isUnset({ text, quote }: ConfigValue): boolean {
  return quote === undefined && NONE.test(text)
}

function expandVariables(
  { text, quote }: ConfigValue,
  { field, env, variables }: ConfigValueContext
): string {
  if (quote === "'") return text
  return text.replace(VARIABLE, (all, braced, fallback, powerShell, bare, windows) => {
    const name: string = braced ?? powerShell ?? bare ?? windows
    variables[name] = env[name] ?? ''

    const value = env[name] || fallback
    if (value !== undefined) return value
    throw configError(
      `${field}: the variable ${all} is not set; write the value in single quotes if it is not a variable`
    )
  })
}
