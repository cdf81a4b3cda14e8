/**
 * The menu of the console, and how a typed line is understood: a number of the menu, a word of either language, a command
 * of the shell, or the beginning of a word of the user's own language.
 */
import { parseText } from '../../typed/parse-target.ts'
import type { Language } from '../language/language.ts'
import { pad } from '../render/table.ts'

/** What stands behind a command: asked for when it is left out. */
export type ArgumentKind = 'numbers' | 'path' | 'words' | 'row'

/** A command in one language. */
interface Words {
  /** The one that the menu shows comes first. */
  words: readonly [string, ...string[]]
  /** What stands behind it, as the menu shows it. */
  takes?: string
  about: string
}

interface Item extends Readonly<Record<Language, Words>> {
  /** `names` may be left out; a command without any stands alone. */
  takes?: ArgumentKind | 'names'
  /** What the shell calls it; its name here, where that is the same. */
  shell?: readonly string[]
}

/** In the order of the menu. Numbers count from 1; the last one, `quit`, is 0. */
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
} satisfies Record<string, Item>

export type CommandId = keyof typeof MENU
export const COMMANDS = Object.keys(MENU) as CommandId[]
const ITEMS: Readonly<Record<CommandId, Item>> = MENU

export type Choice =
  | { kind: 'nothing' }
  | { kind: 'command'; command: CommandId; rest: string }
  | { kind: 'shell'; args: string[] }
  | { kind: 'ambiguous'; word: string; words: string[] }
  | { kind: 'unknown'; word: string }

/**
 * @param language - the user's own; of the other one only whole words count
 * @param shell - other commands that the shell knows
 */
export function parseLine(line: string, language: Language, shell: readonly string[] = []): Choice {
  // Advice for the shell may be typed here as it stands.
  const typed = line.trim().replace(/^p2pnode\s+/, '')
  const [, word = '', rest = ''] = /^(\S*)\s*([\s\S]*)$/.exec(typed) ?? []
  if (word === '') return { kind: 'nothing' }
  const whole = byNumber(word) ?? byWord(word)
  if (whole !== undefined) return { kind: 'command', command: whole, rest }
  if (shell.includes(word)) return { kind: 'shell', args: partsOf(typed) }
  const begun = commandsStartingWith(word, language)
  if (begun.length === 0) return pasted(line) ?? { kind: 'unknown', word }
  const [{ command }] = begun as [Begun]
  if (begun.length === 1) return { kind: 'command', command, rest }
  return { kind: 'ambiguous', word, words: begun.map(({ word }) => word) }
}

/** A code, link or invitation that was pasted without a command. */
function pasted(line: string): Choice | undefined {
  const { kind } = parseText(line)
  if (kind === 'invitation') return { kind: 'shell', args: ['group', 'join', '--', line] }
  return ['code', 'link', 'encrypted'].includes(kind)
    ? { kind: 'command', command: 'get', rest: line }
    : undefined
}

/** A command of the menu as the shell takes it. `rest`: all that was typed behind it. */
export function shellArgs(command: CommandId, rest: string): string[] {
  const { shell = [command], takes } = ITEMS[command]
  if (rest === '') return [...shell]
  if (takes === 'numbers') {
    const { values, name } = numbersOf(rest)
    return [...shell, ...values, ...(name === undefined ? [] : ['--as', name])]
  }
  // A path, a query or a link needs no quotes here, unless there are flags beside it.
  const isOne = takes !== undefined && takes !== 'names' && !/(^|\s)--\w/.test(rest)
  if (!isOne || (takes === 'row' && /^["'“].*["'”]\s+-\w/.test(rest))) return [...shell, ...partsOf(rest)]
  // In a query, quotes mark a phrase. A path loses them later, unless a file has them in its name.
  const [only, another] = partsOf(rest)
  return [...shell, '--', takes === 'row' && another === undefined ? (only ?? rest) : rest]
}

export function argumentKindOf(command: CommandId): Item['takes'] {
  return ITEMS[command].takes
}

/** The menu, a line for each command. */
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

interface Begun {
  command: CommandId
  /** The one that begins so. */
  word: string
}

/** Commands of which a word begins with `start`, with that word. */
export function commandsStartingWith(start: string, language: Language): Begun[] {
  const folded = fold(start)
  return COMMANDS.flatMap(command => {
    const word = ITEMS[command][language].words.find(word => fold(word).startsWith(folded))
    return word === undefined ? [] : [{ command, word }]
  })
}

/** Lower case and without accents: what some keyboards cannot write. */
export function fold(word: string): string {
  return word.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase()
}

/** Words parted by spaces; quotes hold together what has spaces inside. */
function partsOf(text: string): string[] {
  return [...text.matchAll(/["“]([^"”]*)["”]|'([^']*)'|\S+/g)].map(
    ([all, double, single]) => double ?? single ?? all
  )
}

/** Numbers and, behind `as` or `como`, what they are called: `12 -3.5 as rain`. */
function numbersOf(text: string): { values: string[]; name?: string } {
  const parts = partsOf(text)
  const at = parts.findIndex(part => /^(--as|as|como)$/i.test(part))
  return at === -1 ? { values: parts } : { values: parts.slice(0, at), name: parts.slice(at + 1).join(' ') }
}

/** The number of a command in the menu. */
function numberOf(command: CommandId): number {
  return command === 'quit' ? 0 : COMMANDS.indexOf(command) + 1
}

function byNumber(word: string): CommandId | undefined {
  return /^\d+$/.test(word) ? COMMANDS.find(command => numberOf(command) === Number(word)) : undefined
}

function byWord(word: string): CommandId | undefined {
  const folded = fold(word)
  return COMMANDS.find(id =>
    [...ITEMS[id].en.words, ...ITEMS[id].es.words].some(other => fold(other) === folded)
  )
}
