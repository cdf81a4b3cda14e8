/**
 * Prints a history as a test. Functions cannot be printed with their closures, so the test refers to the
 * scenario as its caller did.
 */
import { readFileSync } from 'node:fs'
// A named import of `getCallSites` would fail on an old Node.js, before the version check can explain why.
import util from 'node:util'
import type { Step } from './history.ts'

const debug = util.debuglog('p2pnode')

/** A call whose first argument is a name or a simple call, such as `scenario` or `classroom(6)`. */
const NAMED_ARGUMENT = /^explore(?:<[^(]*>)?\(\s*([\w$.]+(?:\([^()]*\))?)\s*,/

/** Returns the source text of the first argument of the running `explore` call, unless it is written inline. */
export function scenarioNameOfCaller(): string | undefined {
  const [, , caller] = util.getCallSites(3, { sourceMap: true })
  if (caller === undefined) return undefined

  const { scriptName, lineNumber, columnNumber } = caller
  try {
    const source = readFileSync(scriptName.startsWith('file:') ? new URL(scriptName) : scriptName, 'utf8')
    const rest = source.split('\n').slice(lineNumber - 1)
    return NAMED_ARGUMENT.exec(rest.join('\n').slice(columnNumber - 1))?.[1]
  } catch (error) {
    debug('cannot read the caller of explore: %O', error)
    return undefined
  }
}

/** Returns an instruction, a blank line and the test. */
export function printTest(scenarioName: string | undefined, seed: number, history: readonly Step[]): string {
  const instruction =
    scenarioName === undefined
      ? 'To repeat it, move the first argument of explore into `const scenario`, and paste this test below it:'
      : `To repeat it, paste this test where \`${scenarioName}\` is in scope:`

  return [
    instruction,
    '',
    `it('passes the shrunk history of seed ${seed}', () =>`,
    `  explore(${scenarioName ?? 'scenario'}, {`,
    `    seeds: [${seed}],`,
    '    history: [',
    ...history.map(step => `      [${step.map(part => JSON.stringify(part)).join(', ')}],`),
    '    ]',
    '  }))',
    ''
  ].join('\n')
}
