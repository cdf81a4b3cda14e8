/**
 * Recognises the node's messages that advise a command, which a user of the web interface cannot follow.
 * Pure.
 */

import { COMMAND_NAME_PATTERN } from '../../base/command-names.ts'

/** Matches a command or a flag, but not a path that contains the program's name. */
export const CLI_COMMAND_PATTERN = new RegExp(
  `(?<=^|[ (\`])(p2pnode ${COMMAND_NAME_PATTERN}|--[a-z]{2}|-o\\b)`
)
