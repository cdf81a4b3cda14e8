/**
 * Reads a config file in YAML or JSON. Every value is text, as on a command line.
 */
import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseDocument,
  type Scalar,
  type YAMLMap
} from 'yaml'
import {
  type ConfigEntry,
  type ConfigValue,
  configError,
  type LineLabeler,
  normaliseSettingName
} from './entries.ts'

/** Allows a list to contain aliases of lists, but no deeper nesting. */
const MAX_LIST_DEPTH = 2
const MAX_ALIASES = 100
/** The maximum bracket depth, limited because the parser is recursive. */
const MAX_NESTING = 64
const QUOTES: Partial<Record<Scalar.Type, ConfigValue['quote']>> = { QUOTE_DOUBLE: '"', QUOTE_SINGLE: "'" }
/** Null values as in YAML 1.2, section 10.3.2. An unquoted `~` is therefore not the home folder. */
const NULL = /^(?:~|null|Null|NULL|)$/
const JSON_COMMENT = /^[ \t]*\/[/*]/m
const NO_COMMENTS = 'JSON does not allow comments that start with // or /*'

export function yamlEntries(text: string, labelLine: LineLabeler): ConfigEntry[] {
  checkNesting(text, labelLine)
  const counter = new LineCounter()
  const lineOf = (node: Node | null): number => counter.linePos(node?.range?.[0] ?? 0).line
  const options = { schema: 'failsafe', lineCounter: counter, prettyErrors: false, uniqueKeys: false }
  const document = parseDocument(text, options)
  const { contents } = document
  const [error] = document.errors

  const commentAt = text.search(JSON_COMMENT)
  if (commentAt >= 0 && (error !== undefined || !isMap(contents)))
    throw configError(`${labelLine(counter.linePos(commentAt).line)}: ${NO_COMMENTS}`)
  if (error !== undefined)
    throw configError(`${labelLine(counter.linePos(error.pos[0]).line)}: ${explainError(error)}`)
  if (contents === null || (isScalar(contents) && contents.value === '')) return []
  if (!isMap<Node, Node | null>(contents))
    throw configError(`${labelLine(1)}: expected lines such as "name: ana"`)

  let aliases = 0
  const resolveAlias = (node: Node | null): Node | null => {
    if (!isAlias(node)) return node
    if (++aliases > MAX_ALIASES)
      throw configError(`${labelLine(lineOf(node))}: the file has more than ${MAX_ALIASES} aliases`)
    const found = node.resolve(document)
    if (found === undefined)
      throw configError(
        `${labelLine(lineOf(node))}: the YAML alias *${node.source} is not defined; if you meant literal text, put it in quotes`
      )
    return found
  }
  const valuesOf = (node: Node | null, depth: number): ConfigValue[] => {
    if (node === null) return []
    if (isScalar(node)) return scalarValues(node)
    if (!isSeq<Node>(node))
      throw configError(`${labelLine(lineOf(node))}: expected a string or a list of strings`)
    if (depth >= MAX_LIST_DEPTH)
      throw configError(`${labelLine(lineOf(node))}: lists are nested too deeply, or contain themselves`)
    return node.items.flatMap(item => valuesOf(resolveAlias(item), depth + 1))
  }
  const entriesOf = (map: YAMLMap<Node, Node | null>, section: string): ConfigEntry[] =>
    map.items.flatMap(({ key, value }) => {
      if (!isScalar(key)) throw configError(`${labelLine(lineOf(key))}: expected the name of a setting`)
      if (JSON_COMMENT.test(String(key.value))) throw configError(`${labelLine(lineOf(key))}: ${NO_COMMENTS}`)
      const name = normaliseSettingName(String(key.value))
      const node = resolveAlias(value)
      if (section === '' && name !== '' && isMap<Node, Node | null>(node)) return entriesOf(node, name)
      return { section, name, values: valuesOf(node, 0), isList: isSeq(node), line: lineOf(key) }
    })
  return entriesOf(contents, '')
}

function scalarValues({ value, type, comment }: Scalar): ConfigValue[] {
  const text = String(value ?? '')
  if (type !== 'PLAIN')
    return [{ text: type?.startsWith('BLOCK') ? text.trim() : text, quote: (type && QUOTES[type]) ?? '"' }]
  return NULL.test(text) ? [] : [{ text, withComment: comment == null ? undefined : `${text} #${comment}` }]
}

function explainError({ code, message }: { code: string; message: string }): string {
  if (code === 'BAD_DQ_ESCAPE') return `${message}; put Windows paths in single quotes`
  if (code === 'MULTILINE_IMPLICIT_KEY') return 'expected NAME: VALUE, with an ordinary space after the colon'
  if (code === 'MULTIPLE_DOCS') return 'a second YAML document starts here; a config file describes one node'
  if (code === 'RESOURCE_EXHAUSTION') return 'the file is nested too deeply'
  return message
}

function checkNesting(text: string, labelLine: LineLabeler): void {
  let depth = 0
  for (const { 0: bracket, index } of text.matchAll(/[[\]{}]/g)) {
    depth = '[{'.includes(bracket) ? depth + 1 : Math.max(0, depth - 1)
    if (depth > MAX_NESTING)
      throw configError(
        `${labelLine(text.slice(0, index).split('\n').length)}: the file is nested too deeply`
      )
  }
}
