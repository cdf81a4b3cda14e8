import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { protocolTokensOf, wordRunsOf } from '../../../src/catalog/wire-words.ts'

describe('protocolTokensOf', () => {
  const cases: Array<{ name: string; text: string; words: string[] }> = [
    {
      name: 'splits at characters other than letters and digits',
      text: 'A_b-c.D2 (e)',
      words: ['a', 'b', 'c', 'd2', 'e']
    },
    { name: 'folds accents', text: 'Ärger À la CRÈME', words: ['arger', 'a', 'la', 'creme'] },
    {
      name: 'returns the same token for composed and decomposed Unicode letters',
      text: 'cafe\u0301 café',
      words: ['cafe', 'cafe']
    },
    {
      name: 'converts letters such as ß, Ł and Ø to ASCII',
      text: 'Straße Łódź Ørsted',
      words: ['strasse', 'lodz', 'orsted']
    },
    { name: 'folds a dotted capital I', text: 'İZMİR', words: ['izmir'] },
    {
      name: 'returns the same token for both lowercase forms of the Greek sigma',
      text: 'ΟΔΟΣ οδοσ',
      words: ['οδοσ', 'οδοσ']
    },
    { name: 'normalises full-width letters and ligatures', text: 'ＡＢＣ ﬁle', words: ['abc', 'file'] },
    { name: 'splits Chinese into bigrams', text: '東京大学', words: ['東京', '京大', '大学'] },
    { name: 'keeps a single Chinese character', text: '猫.jpg', words: ['猫', 'jpg'] },
    { name: 'keeps voicing marks of kana', text: 'ガンダム', words: ['ガン', 'ンダ', 'ダム'] },
    { name: 'returns the same tokens for half-width and full-width kana', text: 'ｶﾞﾝ', words: ['ガン'] },
    { name: 'splits Hangul into syllable bigrams', text: '한국어', words: ['한국', '국어'] },
    { name: 'separates Chinese from Latin script', text: '東京tower2', words: ['東京', 'tower2'] },
    { name: 'keeps vowel signs of Hindi', text: 'हिन्दी गीत', words: ['हिन्दी', 'गीत'] },
    { name: 'strips vowel marks from Hebrew and Arabic', text: 'שָׁלוֹם كِتَاب', words: ['שלום', 'كتاب'] },
    { name: 'finds no words in punctuation', text: ' -_./!? ', words: [] }
  ]
  for (const { name, text, words } of cases) {
    it(name, () => {
      assert.deepEqual(protocolTokensOf(text), words)
    })
  }

  it('treats consecutive Chinese characters as one unbroken sequence', () => {
    assert.deepEqual(wordRunsOf('東京大学 map'), ['東京大学', 'map'])
  })

  it('is idempotent on its own output @slow', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 20 }), text => {
        for (const word of protocolTokensOf(text)) assert.deepEqual(protocolTokensOf(word), [word])
      })
    )
  })
})
