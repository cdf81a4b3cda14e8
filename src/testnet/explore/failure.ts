/**
 * Decides whether two runs have failed in the same way. Pure.
 */
import { fileURLToPath } from 'node:url'
import { inspect } from 'node:util'

export interface Failure {
  /** What was running, such as `the check` or `the step ["kill",2]`. */
  stage: string
  error: unknown
}

const TESTNET_URL = new URL('..', import.meta.url)
const EXPLORE_URL = new URL('.', import.meta.url)
/** Enough to tell apart the callers of an assertion helper, and few enough to survive a truncated stack. */
const COMPARED_FRAMES = 3
const COMPARED_CAUSES = 4

/**
 * Compares the stage, and the class, code and source position of the error and its causes. Messages do not
 * count, because they contain cids, paths and times that change with the history.
 */
export function isSameFailure(a: Failure, b: Failure): boolean {
  return a.stage === b.stage && signatureOf(a.error) === signatureOf(b.error)
}

function signatureOf(error: unknown, depth = 0): string {
  if (!Error.isError(error)) return inspect(error)

  const code = 'code' in error ? error.code : undefined
  const hasCause = Error.isError(error.cause) && depth < COMPARED_CAUSES
  const cause = hasCause ? signatureOf(error.cause, depth + 1) : ''
  return [error.name, code, ...positionsOf(error), cause].join(' ')
}

/**
 * Skips the frames of Node.js and the test network, which depend on when a wait happened to end, and those
 * from `explore` outwards, which differ while it shrinks.
 */
function positionsOf({ stack = '', message }: Error): string[] {
  const frames = stack.replace(message, '').matchAll(/^\s+at (?:.*? \(|async )?(.+:\d+:\d+)\)?$/gm)
  const positions = Array.from(frames, ([, position = '']) => position)
  const isIn = (folder: URL, position: string): boolean =>
    [folder.href, fileURLToPath(folder)].some(prefix => position.startsWith(prefix))

  const end = positions.findIndex(position => isIn(EXPLORE_URL, position))
  return positions
    .slice(0, end === -1 ? undefined : end)
    .filter(position => !position.startsWith('node:') && !isIn(TESTNET_URL, position))
    .slice(0, COMPARED_FRAMES)
}
