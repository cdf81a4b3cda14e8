/**
 * The flags of `start` in a file: YAML, or lines `name = value` below sections, as many course projects have it.
 */

import { basename, dirname } from 'node:path'
import { Command } from 'commander'
import { isAlias, isMap, isScalar, isSeq, LineCounter, type Node, parseDocument } from 'yaml'
import { CliError } from '../client/errors.ts'
import { addStartOptions } from './commands/start.ts'
import { typedPath } from './input/paths.ts'
import { readText } from './input/text-file.ts'
import type { Setting, World } from './world.ts'

/** What is in a file, before anybody knows whether it makes sense. */
interface Line {
  name: string
  value: string | string[]
  line: number
}

/** A relative one begins at the folder of the file: a service is started who knows where. */
const PATHS = new Set(['data', 'downloads', 'share', 'api-cert', 'api-key'])
/** Without quotes these mean "no value" (YAML 1.2, section 10.3.2), so `~` is not the home folder. */
const YAML_NULL = /^(?:~|null|Null|NULL|)$/

/** Names in a file: the flags of `start`, those with `no-` without it, and `data`. */
export function settingNames(): string[] {
  const flags = addStartOptions(new Command()).options.map(({ long }) => long?.replace(/^--(no-)?/, '') ?? '')
  return ['data', ...flags]
}

export function variableOf(name: string): string {
  return `P2PNODE_${name.toUpperCase().replaceAll('-', '_')}`
}

/** @throws CliError with the file and the line that is wrong */
export async function readConfig(file: string, world: World): Promise<Map<string, Setting>> {
  const path = typedPath('--config', file, world)
  const text = await readText(path).catch(cause => {
    throw new CliError('usage', `${path} cannot be read: ${(cause as Error).message}`, {
      field: 'config',
      cause
    })
  })
  const place = (line: number): string => `${basename(path)}, line ${line}`
  const lines = /\.(ya?ml|json)$/i.test(path) ? yamlLines(text, place) : sectionLines(text, place)
  const names = settingNames()
  const settings = new Map<string, Setting>()
  for (const { name, value, line } of lines) {
    if (!names.includes(name))
      throw wrong(
        `${place(line)}: there is no setting ${JSON.stringify(name)}; there are ${names.join(', ')}`
      )
    const field = `${place(line)}: ${name}`
    const home = { cwd: dirname(path), home: world.home, platform: world.platform }
    const whole = (one: string): string => (PATHS.has(name) ? typedPath(field, one, home) : one)
    const before = settings.get(variableOf(name))?.value ?? []
    const all = [before, value].flat().map(whole)
    // A single text is split at its commas later, which must not happen to a path in a list.
    const isList = all.length > 1 || (name === 'share' && Array.isArray(value))
    if (all.length > 0) settings.set(variableOf(name), { field, value: isList ? all : (all[0] as string) })
  }
  return settings
}

function yamlLines(text: string, place: (line: number) => string): Line[] {
  const counter = new LineCounter()
  const lineOf = (node: Node | null | undefined): number => counter.linePos(node?.range?.[0] ?? 0).line
  // Every value is text, as on a command line: what it means is decided there.
  const document = parseDocument(text, { schema: 'failsafe', lineCounter: counter, prettyErrors: false })
  const [error] = document.errors
  if (error !== undefined) throw wrong(`${place(counter.linePos(error.pos[0]).line)}: ${error.message}`)
  if (document.contents === null) return []
  if (!isMap<Node, Node | null>(document.contents))
    throw wrong(`${place(1)}: expected lines such as name: ana`)
  const textOf = (node: Node | null | undefined): string | string[] => {
    const found = isAlias(node) ? node.resolve(document) : node
    if (found == null) return []
    if (isScalar(found)) {
      const text = String(found.value ?? '')
      return found.type === 'PLAIN' && YAML_NULL.test(text) ? [] : text
    }
    if (isSeq<Node>(found)) return found.items.flatMap(textOf)
    throw wrong(`${place(lineOf(found))}: expected a text, or a list of them`)
  }
  return document.contents.items.map(({ key, value }) => ({
    name: String(textOf(key)),
    value: textOf(value),
    line: lineOf(key)
  }))
}

/** Sections are for people: a name means the same in each. */
function sectionLines(text: string, place: (line: number) => string): Line[] {
  return text.split('\n').flatMap((raw, i) => {
    const line = raw.trim()
    if (line === '' || /^[#;]/.test(line) || /^\[[^\]]*\]$/.test(line)) return []
    const [, name, value] = /^([\w-]+)\s*=\s*(.*)$/.exec(line) ?? []
    if (name === undefined || value === undefined)
      throw wrong(
        `${place(i + 1)}: expected NAME = VALUE or [SECTION], got ${JSON.stringify(line.slice(0, 80))}`
      )
    return [{ name: name.toLowerCase().replaceAll('_', '-'), value, line: i + 1 }]
  })
}

function wrong(message: string): CliError {
  return new CliError('usage', message, { field: 'config' })
}
