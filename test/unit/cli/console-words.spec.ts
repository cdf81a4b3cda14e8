import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { type CompletionSources, completionsFor } from '../../../src/cli/console/complete.ts'
import { COMMANDS, MENU, menuText, parseLine, shellArgs } from '../../../src/cli/console/menu.ts'
import { foldCaseAndAccents } from '../../../src/cli/input/values.ts'
import { inLanguage, LANGUAGES, languageOf, t } from '../../../src/cli/language/language.ts'
import { SPANISH } from '../../../src/cli/language/spanish.ts'
import { IS_WINDOWS } from '../../support/platform.ts'

const CLI = join(import.meta.dirname, '../../../src/cli')

/** Returns the template literals tagged with `t`, with `{}` for each substitution. */
function taggedTexts(source: string): string[] {
  return [...source.matchAll(/\bt`/g)].map(({ index }) => templateAt(source, index + 2).text)
}

function templateAt(source: string, start: number): { text: string; end: number } {
  let text = ''
  for (let at = start; ; at++) {
    if (source[at] === '`') return { text, end: at }
    if (!source.startsWith('${', at)) {
      text += source[at]
      continue
    }
    text += '{}'
    for (let depth = 1, i = at + 2; depth > 0; i++) {
      if (source[i] === '`') i = templateAt(source, i + 1).end
      else if (source[i] === '{') depth++
      else if (source[i] === '}') depth--
      at = i
    }
  }
}

describe('a console input line', () => {
  const command = (command: string, rest = '') => ({ kind: 'command', command, rest })
  const cases: { line: string; spanish?: boolean; expect: object }[] = [
    { line: '', expect: { kind: 'nothing' } },
    { line: ' \t ', expect: { kind: 'nothing' } },
    { line: 'sum', expect: command('sum') },
    { line: '  SUM   rain ', expect: command('sum', 'rain') },
    { line: '3', expect: command('sum') },
    { line: '03 rain', expect: command('sum', 'rain') },
    { line: '0', expect: command('quit') },
    { line: '99', expect: { kind: 'unknown', word: '99' } },
    { line: '-1', expect: { kind: 'unknown', word: '-1' } },
    { line: 'sta', expect: command('status') },
    { line: 'mi', expect: command('min') },
    { line: 'm', expect: { kind: 'ambiguous', word: 'm', words: ['mean', 'min', 'max', 'menu'] } },
    { line: 'suma', expect: command('sum') },
    { line: 'desc', expect: { kind: 'unknown', word: 'desc' } },
    { line: 'desc', spanish: true, expect: command('downloads') },
    { line: 'MÍNIMO', spanish: true, expect: command('min') },
    { line: 'minimo', spanish: true, expect: command('min') },
    { line: 'anadir 3', spanish: true, expect: command('add', '3') },
    { line: 'download', spanish: true, expect: { kind: 'unknown', word: 'download' } },
    { line: 'downloads', spanish: true, expect: command('downloads') },
    { line: 'p2pnode get 1', expect: command('get', '1') },
    { line: 'value add 5', expect: { kind: 'shell', args: ['value', 'add', '5'] } },
    { line: 'val', expect: command('values') },
    { line: 'link "my files"', spanish: true, expect: { kind: 'shell', args: ['link', 'my files'] } }
  ]
  const shell = ['value', 'link']
  for (const { line, spanish = false, expect } of cases) {
    it(`${JSON.stringify(line)} is parsed${spanish ? ' in Spanish' : ''} as ${JSON.stringify(expect)}`, () => {
      assert.deepEqual(parseLine(line, spanish ? 'es' : 'en', shell), expect)
    })
  }

  it('is parsed without throwing for any input', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), line => {
        assert.ok(['nothing', 'command', 'ambiguous', 'unknown'].includes(parseLine(line, 'es').kind))
      })
    )
  })

  it('is translated into CLI arguments', () => {
    const cases = [
      [shellArgs('add', '12 -3.5'), 'value add 12 -3.5'],
      [shellArgs('add', '12 as rain'), 'value add 12 --as rain'],
      [shellArgs('add', '12 --as heavy rain'), 'value add 12 --as heavy rain'],
      [shellArgs('add', '12 Como "lluvia fina"'), 'value add 12 --as lluvia fina'],
      [shellArgs('sum', `a "b c" 'd e' f"g`), 'sum a b c d e f"g'],
      [shellArgs('share', '~/my files'), 'share --wait -- ~/my files'],
      [shellArgs('share', '"my files" --to lan'), 'share --wait my files --to lan'],
      [shellArgs('search', 'summer -winter'), 'search -- summer -winter'],
      [shellArgs('get', '"name with spaces"'), 'get -- name with spaces'],
      [shellArgs('get', '“name with spaces”'), 'get -- name with spaces'],
      [shellArgs('get', `"Ana's notes" -o "my files"`), "get Ana's notes -o my files"],
      [shellArgs('get', "Ana's and Ben's"), "get -- Ana's and Ben's"],
      [shellArgs('search', '"summer holiday"'), 'search -- "summer holiday"'],
      [shellArgs('values', ''), 'value ls']
    ] as const
    for (const [args, expected] of cases) assert.equal(args.join(' '), expected)
    assert.deepEqual(shellArgs('share', '~/my files').at(-1), '~/my files')
  })
})

describe('console localisation', () => {
  const locales: [Record<string, string>, string][] = [
    [{}, 'en'],
    [{ LANG: 'es_AR.UTF-8' }, 'es'],
    [{ LANG: 'es' }, 'es'],
    [{ LANG: 'est_EE.UTF-8' }, 'en'],
    [{ LANG: 'de_DE.UTF-8' }, 'en'],
    [{ LANG: 'es_ES.UTF-8', LC_ALL: 'C' }, 'en'],
    [{ LANG: 'C', LC_MESSAGES: 'es_ES@euro' }, 'es'],
    [{ LANG: 'es_ES.UTF-8', LC_ALL: '' }, 'es'],
    [{ LANG: 'es_ES.UTF-8', P2PNODE_LANG: 'en' }, 'en']
  ]
  for (const [env, language] of locales) {
    it(`selects ${language} for the environment ${JSON.stringify(env)}`, () =>
      assert.equal(languageOf(undefined, env), language))
  }

  it('prefers --lang to the locale, and refuses unsupported languages', () => {
    assert.equal(languageOf('en', { LC_ALL: 'es_ES' }), 'en')
    assert.throws(() => languageOf('fr', {}), /--lang must be one of en, es, got "fr"/)
    assert.throws(() => languageOf(undefined, { P2PNODE_LANG: 'fr' }), /P2PNODE_LANG/)
  })

  it('has a Spanish translation for every string tagged with `t`, and no unused translations', () => {
    const sources = readdirSync(CLI, { recursive: true, encoding: 'utf8' })
      .filter(path => path.endsWith('.ts') && !path.endsWith('spanish.ts'))
      .concat('../node/network/peers/boundary-text.ts')
      .map(path => readFileSync(join(CLI, path), 'utf8'))
    const tagged = sources.flatMap(taggedTexts)
    assert.ok(tagged.includes('Connected to {}, which has {}.'))
    for (const text of tagged) assert.ok(text in SPANISH, text)
    const codes = ['client/exit-codes.ts', 'node/api/shapes.ts'].map(path => join(CLI, '..', path))
    const all = [...sources, ...codes.map(path => readFileSync(path, 'utf8'))].join('')
    for (const [english, spanish] of Object.entries(SPANISH)) {
      assert.equal(spanish.split('{}').length, english.split('{}').length, english)
      const word = english.replace('{} ', '').replace(/s$/, '')
      if (!tagged.includes(english)) assert.match(all, new RegExp(`\\b${word}`), english)
    }
  })

  it('applies the language passed to inLanguage only within the async context of that call', async () => {
    const later = inLanguage('es', async () => {
      await Promise.resolve()
      return t`${1} of ${2}`
    })
    assert.equal(t`${1} of ${2}`, '1 of 2')
    assert.equal(await later, '1 de 2')
  })

  it('never uses one word for two different commands, even across languages', () => {
    const meanings = new Map<string, string>()
    for (const language of LANGUAGES) {
      for (const id of COMMANDS) {
        for (const word of MENU[id][language].words) {
          const before = meanings.get(foldCaseAndAccents(word)) ?? id
          assert.equal(id, before, word)
          meanings.set(foldCaseAndAccents(word), id)
        }
      }
    }
  })

  it('fits the menu of each language into a terminal of 80 columns and 24 lines', () => {
    for (const language of LANGUAGES) {
      const lines = menuText(language).split('\n')
      assert.equal(lines.length, COMMANDS.length)
      for (const line of lines) assert.ok([...line].length < 80, line)
      assert.ok(lines.length < 20)
    }
  })
})

describe('completion in the console', () => {
  let folder: string
  let known: CompletionSources

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-complete-'))
    await mkdir(join(folder, 'my files'))
    for (const name of [
      'mine.txt',
      '.hidden',
      IS_WINDOWS ? 'ugly\u202e.txt' : 'ugly\x1b[2J.txt',
      'my files/one',
      'my files/on\u202etwo'
    ])
      await writeFile(join(folder, name), '')
    known = {
      pathContext: { cwd: folder, home: folder, platform: 'linux' },
      rows: [1, 2, 10],
      valueNames: async () => ['nodes', 'rain', 'ra\x1b']
    }
  })

  after(() => rm(folder, { recursive: true }))

  const cases: { line: string; needed?: 'path' | 'row' | 'numbers'; spanish?: boolean; offers: string[] }[] =
    [
      { line: 'sta', offers: ['status'] },
      { line: 'ad', offers: ['add '] },
      { line: 'm', offers: ['mean ', 'min ', 'max ', 'menu'] },
      { line: 'mi', spanish: true, offers: ['mínimo '] },
      { line: 'nothing', offers: [] },
      { line: 'get ', offers: ['1', '2', '10'] },
      { line: '10 1', offers: ['1', '10'] },
      { line: 'sum ', offers: ['nodes', 'rain'] },
      { line: 'sum nodes r', offers: ['rain'] },
      { line: 'peers x', offers: [] },
      { line: 'add 1', offers: [] },
      { line: 'share ', offers: ['mine.txt', 'my files/'] },
      { line: 'share my', offers: ['my files/'] },
      { line: 'share my files/', offers: ['one'] },
      { line: 'share "~/my files/o', offers: ['one'] },
      { line: 'share .', offers: ['.hidden'] },
      { line: 'share no/such/', offers: [] },
      { line: 'compartir mi', spanish: true, offers: ['mine.txt'] },
      { line: 'my files/o', needed: 'path', offers: ['one'] },
      { line: '2', needed: 'row', offers: ['2'] },
      { line: '2', needed: 'numbers', offers: [] }
    ]
  for (const { line, needed, spanish = false, offers } of cases) {
    const where = needed === undefined ? '' : ` as ${needed}`
    it(`offers ${JSON.stringify(offers)} for ${JSON.stringify(line)}${where}${spanish ? ' in Spanish' : ''}`, async () => {
      const [offered, replaced] = await completionsFor(line, needed, spanish ? 'es' : 'en', known)
      assert.deepEqual(offered, offers)
      assert.ok(line.endsWith(replaced))
    })
  }
})
