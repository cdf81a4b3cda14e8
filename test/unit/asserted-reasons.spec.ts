/**
 * Every reason code must be the expected value of an assertion, written as a literal in the `assert` call.
 */
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { transformSync } from 'esbuild'
import { REASONS, type Reason } from '../../src/base/reasons.ts'

/** Reasons that no test can provoke, each with its cause. */
const EXEMPT: Partial<Record<Reason, string>> = {}
const MAX_EXEMPT = 5

const TESTS = join(import.meta.dirname, '..')
/** These tests construct the errors that they check. */
const SAMPLE_TESTS = /^unit\/(page\/|cli\/|base\/reasons|node\/node\.|node\/download\/download-item)/
const POSITIVE_ASSERTION = /^assert\.(equal|deepEqual|partialDeepStrictEqual|rejects|throws)$/
/** Matches one token of minified code: a string, a regular expression, a dotted name, or one character. */
const TOKEN =
  /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|(?<=[(,:=[!&|?>]|return)\/(?:\\.|\[(?:\\.|[^\]\\])*\]|[^/\\[])+\/|[\w.$]+|./g

/** Returns the tokens of each argument of the call whose opening parenthesis is at `open`. */
function argumentsAt(tokens: string[], open: number): string[][] {
  const found: string[][] = [[]]
  let depth = 0
  for (const token of tokens.slice(open + 1)) {
    if ('([{'.includes(token)) depth++
    if (')]}'.includes(token) && depth-- === 0) break
    if (token === ',' && depth === 0) found.push([])
    else found.at(-1)?.push(token)
  }
  return found
}

function assertedIn(source: string): Reason[] {
  if (source.includes('/fake-node.ts') || !REASONS.some(reason => source.includes(`'${reason}'`))) return []
  const { code } = transformSync(source, {
    loader: 'ts',
    minifyWhitespace: true,
    supported: { 'template-literal': false }
  })
  const tokens: string[] = code.match(TOKEN) ?? []
  return tokens.flatMap((token, at) => {
    if (!POSITIVE_ASSERTION.test(token)) return []
    const [actual = '', expected = ''] = argumentsAt(tokens, at + 1).map(each => each.join(''))
    const values = /\breason/.test(actual) ? expected : expected.match(/\breason:[^,}]+/g)?.join()
    return REASONS.filter(reason => values?.includes(`"${reason}"`) && !actual.includes(`"${reason}"`))
  })
}

describe('the scan of the test suite for asserted error reason codes @slow', () => {
  it('finds an assertion for every reason that is not exempt @slow', () => {
    const asserted = globSync('**/*.spec.ts', { cwd: TESTS })
      .filter(path => !SAMPLE_TESTS.test(path.replaceAll(sep, '/')))
      .flatMap(path => assertedIn(readFileSync(join(TESTS, path), 'utf8')))
    assert.deepEqual(REASONS.filter(reason => !asserted.includes(reason)).sort(), Object.keys(EXEMPT).sort())
    assert.ok(Object.keys(EXEMPT).length <= MAX_EXEMPT)
  })

  it('ignores comments, sample data, other fields and negative assertions', () => {
    const source = `
      // assert.equal(error.reason, 'wrong-code')
      const sample = { reason: 'code-used' }
      assert.equal(follow.obstacle, 'not-shared')
      assert.notEqual(error.reason, 'code-busy')
      assert.equal(reasonOf({ reason: 'disk-low' }), 'disk-low')
      assert.rejects(get(')', /["(]/), { reason: 'code-expired' })
      assert.equal(error.reason, 'disk-full')`
    assert.deepEqual(assertedIn(source), ['code-expired', 'disk-full'])
  })
})
