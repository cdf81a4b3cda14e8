/**
 * Recognises the node's messages that advise a command, which a user of the web interface cannot follow.
 * Pure.
 */

import { COMMAND_NAME_PATTERN } from '../../base/command-names.ts'

/** Matches a command or a flag, but not a path that contains the program's name. */
export const CLI_COMMAND_PATTERN = new RegExp(
  `(?<=^|[ (\`])(p2pnode ${COMMAND_NAME_PATTERN}|--[a-z]{2}|-o\\b)`
)

/**
 * Returns the start of a message, which states its cause, without the clauses that advise a command. A
 * command or flag in the first clause is part of the cause, and stays.
 */
export function withoutAdvice(message: string): string {
  const command = message.search(CLI_COMMAND_PATTERN)
  if (command < 0) return message

  const before = message.slice(0, command)
  const ends = [Math.max(before.lastIndexOf('; '), before.lastIndexOf('. ')), before.search(/ \([^)]*$/)]

  return message.slice(0, ends.find(end => end > 0) ?? `${message}; `.indexOf('; '))
}
