/**
 * Exit codes, and the table that maps error codes to them.
 */

export const EXIT_CODES = {
  done: 0,
  unexpected: 1,
  usage: 2,
  nothingFound: 3,
  noSource: 4,
  badContent: 5,
  disk: 6,
  notRunning: 7,
  notAuthorised: 8,
  partlyDone: 9,
  interrupted: 130
} as const

/** The exit code for each error code of the node or the CLI. An unlisted code maps to `unexpected`. */
const EXIT_BY_CODE: Readonly<Record<string, number>> = {
  usage: EXIT_CODES.usage,
  'bad-input': EXIT_CODES.usage,
  'not-found': EXIT_CODES.usage,
  'method-not-allowed': EXIT_CODES.usage,
  conflict: EXIT_CODES.usage,
  'too-large': EXIT_CODES.usage,
  'no-source': EXIT_CODES.noSource,
  busy: EXIT_CODES.noSource,
  unreachable: EXIT_CODES.noSource,
  'bad-content': EXIT_CODES.badContent,
  disk: EXIT_CODES.disk,
  'not-running': EXIT_CODES.notRunning,
  stopping: EXIT_CODES.notRunning,
  'not-authorised': EXIT_CODES.notAuthorised,
  forbidden: EXIT_CODES.notAuthorised,
  incomplete: EXIT_CODES.partlyDone,
  'no-room': EXIT_CODES.partlyDone,
  interrupted: EXIT_CODES.interrupted
}

export function exitCodeOf(code: string): number {
  return EXIT_BY_CODE[code] ?? EXIT_CODES.unexpected
}
