/**
 * Removes command-line advice from the node's messages, because the web interface has buttons instead. Pure.
 */

import { COMMAND_NAME_PATTERN } from '../../base/command-names.ts'

/** Matches a command or a flag, but not a path that contains the program's name. */
export const CLI_COMMAND_PATTERN = new RegExp(
  `(?<=^|[ (\`])(p2pnode ${COMMAND_NAME_PATTERN}|--[a-z]{2}|-o\\b)`
)

/** Removes the clauses that name a command or a flag. The result is empty if the message says nothing else. */
export function withoutCliCommands(message: string): string {
  if (!CLI_COMMAND_PATTERN.test(message)) return message
  const clauses = message
    .replace(/ \((?:[^()]|\([^()]*\))*\)/g, aside => (CLI_COMMAND_PATTERN.test(aside) ? '' : aside))
    .split(/(?=; |\. [A-Z])/)
  const kept = clauses.map((clause, i) => {
    const at = clause.search(CLI_COMMAND_PATTERN)
    if (at < 0) return clause
    // The message's first clause states the cause, so the text before its CLI command is kept. A later clause keeps only the X of
    // "X, or COMMAND".
    const ends = i === 0 ? [/^.*(?=, (?:or|and) )/s, /^.*(?=[:,] )/s] : [/^.*(?=, or )/s]
    return ends.map(end => end.exec(clause.slice(0, at))?.[0]).find(Boolean) ?? ''
  })
  return kept.join('').replace(/^[;.] /, '')
}
