/**
 * What Tab offers: words of the menu, paths, rows of the last search, names of numbers.
 */
import { readdir } from 'node:fs/promises'
import { type PathContext, typedPath } from '../input/paths.ts'
import type { Language } from '../language/language.ts'
import { safe } from '../render/safe-text.ts'
import { type ArgumentKind, argumentKindOf, commandsStartingWith, parseLine } from './menu.ts'

/** More do not fit a screen. */
const MAX_OFFERS = 100

/** What may stand there, and the end of the line that each of them would replace. */
export type Completions = [offers: string[], replaced: string]

export interface CompletionSources {
  typist: PathContext
  /** Of the last search. */
  rows: readonly number[]
  /** Of numbers. Asked for only when they are wanted. */
  names(): Promise<readonly string[]>
}

/** @param needed - the line is the answer to a question for this; else it is a command */
export async function completionsFor(
  line: string,
  needed: ArgumentKind | undefined,
  language: Language,
  known: CompletionSources
): Promise<Completions> {
  if (needed !== undefined) return await offersOf(needed, line.trimStart(), known)
  const [, word = '', gap = '', rest = ''] = /^\s*(\S*)(\s*)([\s\S]*)$/.exec(line) ?? []
  if (gap === '' || word === '') return [wordOffers(word, language), word]
  const choice = parseLine(word, language)
  return choice.kind === 'command' ? await offersOf(argumentKindOf(choice.command), rest, known) : [[], rest]
}

function wordOffers(start: string, language: Language): string[] {
  return commandsStartingWith(start, language).map(({ command, word }) =>
    argumentKindOf(command) === undefined ? word : `${word} `
  )
}

async function offersOf(
  taken: ArgumentKind | 'names' | undefined,
  rest: string,
  known: CompletionSources
): Promise<Completions> {
  const last = /\S*$/.exec(rest)?.[0] ?? ''
  switch (taken) {
    case 'path':
      return await pathOffers(rest, known)
    case 'row':
      return [known.rows.map(String).filter(row => row.startsWith(rest)), rest]
    case 'names':
      return [offered(await known.names()).filter(name => name.startsWith(last)), last]
    default:
      return [[], last]
  }
}

async function pathOffers(text: string, { typist }: CompletionSources): Promise<Completions> {
  const [, folder = '', start = ''] = /^["']?(.*\/)?([^/]*)$/s.exec(text) ?? []
  try {
    const entries = await readdir(typedPath('path', folder || '.', typist), { withFileTypes: true })
    const names = entries
      .filter(({ name }) => name.startsWith(start) && name.startsWith('.') === start.startsWith('.'))
      .map(entry => (entry.isDirectory() ? `${entry.name}/` : entry.name))
    return [offered(names.sort()), start]
  } catch {
    // No such folder, or not for us: nothing to offer.
    return [[], start]
  }
}

/** Names that a terminal shows as they are; what must be escaped cannot be put into a line. */
function offered(names: readonly string[]): string[] {
  return [...new Set(names)].filter(name => safe(name) === name).slice(0, MAX_OFFERS)
}
