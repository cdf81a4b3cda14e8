import assert from 'node:assert/strict'
import { Command } from 'commander'
import { addSearchCommands } from '../../../src/cli/commands/search.ts'
import { hasJsonFlag, normaliseArgv, queryText } from '../../../src/cli/input/argv.ts'

describe('normaliseArgv', () => {
  const cases: [name: string, given: string, expected: string][] = [
    ['defaults to the `start` command if there are no arguments', '', 'start'],
    [
      'defaults to the `start` command if the first argument is a long flag',
      '--bootstrap X',
      'start --bootstrap X'
    ],
    [
      'appends the `start` command if the arguments are only global flags',
      '--data D --json',
      '--data D --json start'
    ],
    [
      'inserts the `start` command between the global flags and a flag that belongs to `start`',
      '--json --share P',
      '--json start --share P'
    ],
    ['keeps an explicit command', '--data D peers --json', '--data D peers --json'],
    ['does not treat the value of --data as a command', '--data=search peers', '--data=search peers'],
    ['keeps --help unchanged', '--help', '--help'],
    [
      'treats an excluded word such as -bar as part of the search query, not as a flag',
      'search foo -bar --limit 3',
      'search --limit 3 -- foo -bar'
    ],
    [
      'accepts search flags at any position',
      'search --ttl 2 foo --json -h',
      'search --ttl 2 --json -- foo -h'
    ],
    ['accepts the form --flag=value', 'search a --limit=3 b', 'search --limit=3 -- a b'],
    ['treats all arguments after -- as search words', 'search a -- --limit 3', 'search -- a --limit 3'],
    ['keeps a search without words unchanged', 'search --explain', 'search --explain'],
    ['treats a negative number as a value', 'value add 12 -3.5 --as t', 'value add --as t -- 12 -3.5'],
    ['treats non-numeric arguments with a dash as flags', 'value rm -x -.5 -h', 'value rm -x -h -- -.5'],
    ['accepts common flags before a search', '--data D search -x a', '--data D search -- -x a']
  ]
  const split = (line: string) => line.split(' ').filter(word => word !== '')
  for (const [name, given, expected] of cases) {
    it(name, () => assert.deepEqual(normaliseArgv(split(given)), split(expected)))
  }

  it('never treats the value of a search flag as a search word', () => {
    const program = new Command()
    addSearchCommands(program, () => async () => {})
    const options = program.commands.flatMap(command => command.options)
    assert.ok(options.length > 5)
    for (const { long, required } of options) {
      const flags = required ? [`${long}`, 'value'] : [`${long}`]
      assert.deepEqual(normaliseArgv(['search', 'a', ...flags, 'b']), ['search', ...flags, '--', 'a', 'b'])
    }
  })
})

describe('queryText', () => {
  const cases: [name: string, words: string[], expected: string][] = [
    ['joins words', ['summer', '-winter', 'ext:jpg'], 'summer -winter ext:jpg'],
    [
      'turns an argument with spaces into a phrase',
      ['foo', '-bar', 'exact phrase'],
      'foo -bar "exact phrase"'
    ],
    ['keeps the spaces in a filter', ['foo', 'size:>1 MB', 'EXT:jpg, png'], 'foo size:>1 MB EXT:jpg, png'],
    ['excludes a phrase', ['foo', '-not this'], 'foo -"not this"'],
    ['keeps literal quotes', ['foo', '"exact phrase"'], 'foo "exact phrase"'],
    ['uses a single argument verbatim', ['three words -here'], 'three words -here']
  ]
  for (const [name, words, expected] of cases) {
    it(name, () => assert.equal(queryText(words), expected))
  }
})

describe('hasJsonFlag', () => {
  it('detects --json only before the -- separator', () => {
    assert.ok(hasJsonFlag(['serch', '--json']))
    assert.ok(!hasJsonFlag(['search', '--', '--json']))
  })
})
