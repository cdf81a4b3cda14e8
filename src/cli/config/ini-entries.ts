/**
 * Reads `NAME = VALUE` lines below optional sections: INI, `.env`, Java properties and simple TOML.
 */
import {
  type ConfigEntry,
  type ConfigValue,
  configError,
  type LineLabeler,
  normaliseSettingName
} from './entries.ts'

const QUOTED = /\s*(?:"([^"]*)"|'([^']*)')\s*(?:,|$|(?=[#;\]]))/y

export function iniEntries(text: string, labelLine: LineLabeler): ConfigEntry[] {
  let section = ''
  return text.split('\n').flatMap((raw, i) => {
    const line = raw.trim()
    if (line === '' || /^(#|;|\/\/)/.test(line)) return []
    const header = /^\[([^\]]*)\]\s*(?:[#;].*)?$/.exec(line)
    if (header !== null) {
      section = normaliseSettingName(header[1] as string)
      return []
    }
    const [, name, value] = /^(?:export\s+)?([\w.-]+)\s*[=:](.*)$/s.exec(line) ?? []
    if (name === undefined || value === undefined)
      throw configError(
        `${labelLine(i + 1)}: expected NAME = VALUE or [SECTION], got ${JSON.stringify(line.slice(0, 80))}`
      )
    return { section, name: normaliseSettingName(name), line: i + 1, ...valuesOf(value, labelLine(i + 1)) }
  })
}

function valuesOf(raw: string, location: string): Pick<ConfigEntry, 'values' | 'isList'> {
  const text = raw.trim()
  const isBracketed = /^\[\s*(["']|\]|$)/.test(text)
  if (isBracketed || /^["']/.test(text)) {
    const { values, rest } = quotedValues(isBracketed ? text.slice(1) : text)
    const isComplete = isBracketed ? /^\]\s*([#;]|$)/.test(rest) : /^([#;]|$)/.test(rest)
    if (isComplete) return { values, isList: isBracketed || values.length > 1 }
    if (isBracketed) throw configError(`${location}: expected a list on one line, such as ["a", "b"]`)
    if (!text.includes(text[0] as string, 1)) throw configError(`${location}: the closing quote is missing`)
  }
  // The `#` in `team #1`, `C#` or `name=#ana` does not start a comment.
  const comment = raw.search(/\s(#(?!\d)|;|\/\/(\s|$))|;$/)
  const value = comment < 0 ? { text } : { text: raw.slice(0, comment).trim(), withComment: text }
  return { values: [value], isList: false }
}

function quotedValues(text: string): { values: ConfigValue[]; rest: string } {
  const values: ConfigValue[] = []
  let at = 0
  for (;;) {
    QUOTED.lastIndex = at
    const [all, double, single] = QUOTED.exec(text) ?? []
    if (all === undefined) return { values, rest: text.slice(at).trim() }
    values.push(double === undefined ? { text: single as string, quote: "'" } : { text: double, quote: '"' })
    at += all.length
  }
}
