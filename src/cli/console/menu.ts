/**
 * The console's menu and line parser. A line starts with a menu number, a menu word in either language, a CLI
 * command, or a prefix of a menu word in the user's language.
 */
import { parseQueryOrTarget } from '../../typed/parse-target.ts'
import { foldCaseAndAccents } from '../input/values.ts'
import type { Language } from '../language/language.ts'
import { pad } from '../render/table.ts'

/** The kind of argument that a command requires. The console prompts for it if it is omitted. */
export type ArgumentKind = 'numbers' | 'path' | 'words' | 'row'

/** The UI strings of a command in one language. */
interface CommandStrings {
  /** The words that invoke the command. The menu shows the first. */
  words: readonly [string, ...string[]]
  /** The argument placeholder shown in the menu. */
  takes?: string
  about: string
}

interface MenuItem extends Readonly<Record<Language, CommandStrings>> {
  /** The kind of argument. A `names` argument is optional. Undefined if the command takes no argument. */
  takes?: ArgumentKind | 'names'
  /** The equivalent CLI command. Defaults to the item's key. */
  shell?: readonly string[]
}

/** The commands in menu order. They are numbered from 1, except that the last, `quit`, is 0. */
export const MENU = {
  add: {
    takes: 'numbers',
    shell: ['value', 'add'],
    en: { words: ['add'], takes: '12 -3.5 [as rain]', about: 'add values to this node' },
    es: {
      words: ['añadir', 'agregar'],
      takes: '12 -3.5 [como lluvia]',
      about: 'añadir números a este nodo'
    }
  },
  values: {
    shell: ['value', 'ls'],
    en: { words: ['values'], about: 'list the values on this node' },
    es: { words: ['valores'], about: 'ver los números de este nodo' }
  },
  sum: {
    takes: 'names',
    en: { words: ['sum', 'total'], takes: '[rain]', about: 'sum of values across all nodes' },
    es: { words: ['suma', 'sumar'], takes: '[lluvia]', about: 'sumar los números de todos los nodos' }
  },
  count: {
    takes: 'names',
    en: { words: ['count'], takes: '[rain]', about: 'count values, or nodes with "count nodes"' },
    es: {
      words: ['cuenta', 'contar'],
      takes: '[lluvia]',
      about: 'contar números; cuenta nodes cuenta nodos'
    }
  },
  mean: {
    takes: 'names',
    en: { words: ['mean', 'average'], takes: '[rain]', about: 'mean value across all nodes' },
    es: { words: ['media', 'promedio'], takes: '[lluvia]', about: 'media de los números de todos los nodos' }
  },
  min: {
    takes: 'names',
    en: { words: ['min', 'minimum'], takes: '[rain]', about: 'minimum value across all nodes' },
    es: { words: ['mínimo', 'menor'], takes: '[lluvia]', about: 'el número menor de todos los nodos' }
  },
  max: {
    takes: 'names',
    en: { words: ['max', 'maximum'], takes: '[rain]', about: 'maximum value across all nodes' },
    es: { words: ['máximo', 'mayor'], takes: '[lluvia]', about: 'el número mayor de todos los nodos' }
  },
  share: {
    takes: 'path',
    shell: ['share', '--wait'],
    en: { words: ['share'], takes: 'PATH', about: 'share a folder or file in place' },
    es: { words: ['compartir'], takes: 'RUTA', about: 'compartir carpetas o archivos sin moverlos' }
  },
  search: {
    takes: 'words',
    en: { words: ['search', 'find'], takes: 'WORDS', about: 'search the network for files' },
    es: { words: ['buscar'], takes: 'PALABRAS', about: 'encontrar archivos en toda la red' }
  },
  get: {
    takes: 'row',
    en: { words: ['get', 'fetch'], takes: 'ROW', about: 'download a result of the last search' },
    es: { words: ['bajar', 'traer'], takes: 'FILA', about: 'descargar una fila de la última búsqueda' }
  },
  peers: {
    en: { words: ['peers'], about: 'list connected nodes' },
    es: { words: ['pares', 'conexiones'], about: 'ver los nodos conectados' }
  },
  downloads: {
    en: { words: ['downloads'], about: 'list downloads' },
    es: { words: ['descargas'], about: 'ver las descargas' }
  },
  status: {
    en: { words: ['status'], about: 'show a summary of this node' },
    es: { words: ['estado'], about: 'resumen del nodo' }
  },
  help: {
    en: { words: ['help', 'menu', '?'], about: 'show this menu (--all: every command)' },
    es: { words: ['ayuda', 'menú'], about: 'este menú; help --all: todas las órdenes' }
  },
  quit: {
    en: { words: ['quit', 'exit', 'bye', 'q'], about: 'exit the console' },
    es: { words: ['salir', 'adiós', 'fin'], about: 'salir de la consola' }
  }
} satisfies Record<string, MenuItem>

export type CommandId = keyof typeof MENU
export const COMMANDS = Object.keys(MENU) as CommandId[]
const ITEMS: Readonly<Record<CommandId, MenuItem>> = MENU

export type ParsedLine =
  | { kind: 'nothing' }
  | { kind: 'command'; command: CommandId; rest: string }
  | { kind: 'shell'; args: string[] }
  | { kind: 'ambiguous'; word: string; words: string[] }
  | { kind: 'unknown'; word: string }

/**
 * Parses a line typed at the console.
 *
 * @param language - the user's language; words of the other language match only in full
 * @param shell - the names of other CLI commands
 */
export function parseLine(line: string, language: Language, shell: readonly string[] = []): ParsedLine {
  // Strips a leading `p2pnode`, so that suggested shell commands can be entered verbatim.
  const typed = line.trim().replace(/^p2pnode\s+/, '')
  const [, word = '', rest = ''] = /^(\S*)\s*([\s\S]*)$/.exec(typed) ?? []
  if (word === '') return { kind: 'nothing' }
  const exact = byNumber(word) ?? byWord(word)
  if (exact !== undefined) return { kind: 'command', command: exact, rest }
  if (shell.includes(word)) return { kind: 'shell', args: partsOf(typed) }
  const matches = commandsStartingWith(word, language)
  if (matches.length === 0) return parsePasted(line) ?? { kind: 'unknown', word }
  const [{ command }] = matches as [PrefixMatch]
  if (matches.length === 1) return { kind: 'command', command, rest }
  return { kind: 'ambiguous', word, words: matches.map(({ word }) => word) }
}

/** Recognises a transfer code, share link or invitation that was pasted without a command. */
function parsePasted(line: string): ParsedLine | undefined {
  const { kind } = parseQueryOrTarget(line)
  if (kind === 'invitation') return { kind: 'shell', args: ['group', 'join', '--', line] }
  return ['code', 'link', 'encrypted'].includes(kind)
    ? { kind: 'command', command: 'get', rest: line }
    : undefined
}

/** Converts a menu command to CLI arguments. `rest` is all the text typed after the command. */
export function shellArgs(command: CommandId, rest: string): string[] {
  const { shell = [command], takes } = ITEMS[command]
  if (rest === '') return [...shell]
  if (takes === 'numbers') {
    const { values, name } = numbersOf(rest)
    return [...shell, ...values, ...(name === undefined ? [] : ['--as', name])]
  }
  // A path, query or link needs no quotes in the console, unless the line also has flags.
  const isSingleArgument = takes !== undefined && takes !== 'names' && !/(^|\s)--\w/.test(rest)
  if (!isSingleArgument || (takes === 'row' && /^["'“].*["'”]\s+-\w/.test(rest)))
    return [...shell, ...partsOf(rest)]
  // In a query, quotes mark a phrase. A path's quotes are stripped later, unless they are part of a file's
  // name.
  const [only, another] = partsOf(rest)
  return [...shell, '--', takes === 'row' && another === undefined ? (only ?? rest) : rest]
}

export function argumentKindOf(command: CommandId): MenuItem['takes'] {
  return ITEMS[command].takes
}

/** Renders the menu, one line per command. */
export function menuText(language: Language): string {
  const rows = COMMANDS.map(id => {
    const { words, takes = '', about } = ITEMS[id][language]
    return { number: String(numberOf(id)), usage: `${words[0]} ${takes}`, about }
  })
  const widest = Math.max(...rows.map(({ usage }) => usage.length))
  return rows
    .map(({ number, usage, about }) => `${pad(number, 4, true)}  ${pad(usage, widest)}  ${about}`)
    .join('\n')
}

interface PrefixMatch {
  command: CommandId
  /** The command's word that matches the prefix. */
  word: string
}

/** Returns the commands that have a word beginning with `start`, each with the matching word. */
export function commandsStartingWith(start: string, language: Language): PrefixMatch[] {
  const folded = foldCaseAndAccents(start)
  return COMMANDS.flatMap(command => {
    const word = ITEMS[command][language].words.find(word => foldCaseAndAccents(word).startsWith(folded))
    return word === undefined ? [] : [{ command, word }]
  })
}

/** Splits text at whitespace, keeping quoted text together. */
function partsOf(text: string): string[] {
  return [...text.matchAll(/["“]([^"”]*)["”]|'([^']*)'|\S+/g)].map(
    ([all, double, single]) => double ?? single ?? all
  )
}

/** Parses numbers and an optional name after `as` or `como`, e.g. `12 -3.5 as rain`. */
function numbersOf(text: string): { values: string[]; name?: string } {
  const parts = partsOf(text)
  const at = parts.findIndex(part => /^(--as|as|como)$/i.test(part))
  return at === -1 ? { values: parts } : { values: parts.slice(0, at), name: parts.slice(at + 1).join(' ') }
}

/** Returns a command's menu number. */
function numberOf(command: CommandId): number {
  return command === 'quit' ? 0 : COMMANDS.indexOf(command) + 1
}

function byNumber(word: string): CommandId | undefined {
  return /^\d+$/.test(word) ? COMMANDS.find(command => numberOf(command) === Number(word)) : undefined
}

function byWord(word: string): CommandId | undefined {
  const folded = foldCaseAndAccents(word)
  return COMMANDS.find(id =>
    [...ITEMS[id].en.words, ...ITEMS[id].es.words].some(other => foldCaseAndAccents(other) === folded)
  )
}
