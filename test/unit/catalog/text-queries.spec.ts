import assert from 'node:assert/strict'
import { insideQueryText, parseQuery, withoutTextFilter } from '../../../src/catalog/index.ts'
import { queryText } from '../../../src/cli/input/argv.ts'
import { parseSearchText } from '../../../src/node/network/search/search-request.ts'

const parse = (text: string) => parseQuery(text, 0)

describe('A query with text:', () => {
  it('matches the words before it in the path, those after it in the text, and filters anywhere', () => {
    const { words, exts, inside } = parse('Lectures TEXT:"Finger table" ext:pdf -pastry to be or to be')
    assert.deepEqual(
      [words, exts, inside?.words.join(' '), inside?.phrases, inside?.excluded],
      [['lectures'], ['pdf'], 'finger table to be or to be', [['finger', 'table']], [['pastry']]]
    )
  })

  for (const name of ['Text: An Introduction', '"text:book"', 'context:switch', 'text:'])
    it(`is not ${name}`, () => assert.equal(parse(name).inside, undefined))

  for (const [text, message] of [
    ['text:a b c d e f g h -i', /at most 8 words/],
    ['text:a a a a a a a a a', /at most 8 words/],
    [`text:${'分布'.repeat(17)}`, /32 pairs/],
    ['text:分', /two adjacent/],
    ['text:conf*', /five letters/],
    ['text:config* replic*', /one prefix/],
    ['notes -text:chord', /not supported/],
    ['notes text:-chord', /needs a word/]
  ] as const)
    it(`is refused as ${text}`, () => assert.throws(() => parse(text), message))

  it('takes eight words, or 32 pairs', () => {
    assert.equal(parse('text:a b c d e f g confi*').inside?.words.length, 8)
    assert.equal(parse(`text:${'分布'.repeat(16)}式`).inside?.words.length, 32)
  })

  it('keeps a phrase whose quotes the shell has removed', () => {
    assert.equal(queryText(['text:finger table', 'ext:pdf']), 'text:"finger table" ext:pdf')
  })

  it('does not disguise a code', () => {
    for (const text of ['text:4821-apricot-fox-violin', 'notes ext:pdf text:4821 apricot fox violin size:>1'])
      assert.throws(() => parseSearchText(text, 0), { reason: 'misplaced-secret' })
  })

  it('is derived from the words of a search by name', () => {
    assert.equal(insideQueryText(parse('ext:pdf finger -pastry table')), 'text:finger -pastry table ext:pdf')
    assert.equal(insideQueryText(parse('text: zebra')), 'text:zebra')
    assert.equal(insideQueryText(parse('ext:pdf')), undefined)
  })

  it('stays a name in a search that an earlier release has saved', () => {
    const { words, excluded, inside } = parse(withoutTextFilter('text:book -text:old'))
    assert.deepEqual([words, excluded, inside], [['text', 'book'], [['text', 'old']], undefined])
  })
})
