/**
 * Tab completion in the console: menu commands, paths, result numbers of the last search and value names.
 */
import { readdir } from 'node:fs/promises'
import { compareNames } from '../../base/hit-folders.ts'
import { type PathContext, parsePathInput } from '../input/paths.ts'
import type { Language } from '../language/language.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import { type ArgumentKind, argumentKindOf, commandsStartingWith, parseLine } from './menu.ts'

/** The maximum number of completions; more would not fit on a screen. */
const MAX_CANDIDATES = 100

/** The completion candidates, and the end of the line that each would replace. */
export type Completions = [offers: string[], replaced: string]

export interface CompletionSources {
  pathContext: PathContext
  /** The row numbers of the last search. */
  rows: readonly number[]
  /** Returns the names of the values that can be aggregated. Called only when a name is being completed. */
  valueNames(): Promise<readonly string[]>
}

/**
 * Returns the completions for a line.
 *
 * @param needed - the kind of argument being prompted for; undefined if the line is a command
 */
export async function completionsFor(
  line: string,
  needed: ArgumentKind | undefined,
  language: Language,
  sources: CompletionSources
): Promise<Completions> {
  if (needed !== undefined) return await completeArgument(needed, line.trimStart(), sources)
  const [, word = '', gap = '', rest = ''] = /^\s*(\S*)(\s*)([\s\S]*)$/.exec(line) ?? []
  if (gap === '' || word === '') return [completeCommand(word, language), word]
  const choice = parseLine(word, language)
  return choice.kind === 'command'
    ? await completeArgument(argumentKindOf(choice.command), rest, sources)
    : [[], rest]
}

function completeCommand(start: string, language: Language): string[] {
  return commandsStartingWith(start, language).map(({ command, word }) =>
    argumentKindOf(command) === undefined ? word : `${word} `
  )
}

async function completeArgument(
  kind: ArgumentKind | 'names' | undefined,
  rest: string,
  sources: CompletionSources
): Promise<Completions> {
  const last = /\S*$/.exec(rest)?.[0] ?? ''
  switch (kind) {
    case 'path':
      return await completePath(rest, sources)
    case 'row':
      return [sources.rows.map(String).filter(row => row.startsWith(rest)), rest]
    case 'names':
      return [usableCandidates(await sources.valueNames()).filter(name => name.startsWith(last)), last]
    default:
      return [[], last]
  }
}

async function completePath(text: string, { pathContext }: CompletionSources): Promise<Completions> {
  const [, folder = '', start = ''] = /^["']?(.*\/)?([^/]*)$/s.exec(text) ?? []
  try {
    const entries = await readdir(parsePathInput('path', folder || '.', pathContext), { withFileTypes: true })
    const names = entries
      .filter(({ name }) => name.startsWith(start) && name.startsWith('.') === start.startsWith('.'))
      .map(entry => (entry.isDirectory() ? `${entry.name}/` : entry.name))
    return [usableCandidates(names.sort(compareNames)), start]
  } catch {
    // The folder is missing or unreadable, so there are no completions.
    return [[], start]
  }
}

/**
 * Deduplicates and limits the candidates. Names that need escaping are dropped, because they cannot be
 * inserted into the line.
 */
function usableCandidates(names: readonly string[]): string[] {
  return [...new Set(names)].filter(name => escapeForTerminal(name) === name).slice(0, MAX_CANDIDATES)
}
