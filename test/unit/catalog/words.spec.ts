import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { matches, parseQuery } from '../../../src/catalog/query-text.ts'
import { protocolTokensOf } from '../../../src/catalog/wire-words.ts'
import { queryWordsOf, wordsOf } from '../../../src/catalog/words.ts'
import { entry } from './fixtures.ts'

const finds = (query: string, name: string): boolean => matches(parseQuery(query, 0), entry(`share/${name}`))

describe('a query', () => {
  /**
   * Realistic file names, with queries that must match them (`found`) and queries that must not (`missed`).
   */
  const names: Array<{ script: string; name: string; found: string[]; missed?: string[] }> = [
    {
      script: 'Latin',
      name: 'Ärger im Büro – Straße №5.pdf',
      found: ['arger', 'BÜRO', 'strasse', 'Ärger im Büro – Straße №5'],
      missed: ['arge', 'strand']
    },
    { script: 'Greek', name: 'Αθήνα ΟΔΟΣ χάρτης.png', found: ['αθηνα', 'οδός', 'ΧΑΡΤΗΣ'], missed: ['αθη'] },
    { script: 'Cyrillic', name: 'Ёлка зимой п’ять.jpg', found: ['елка', 'ЗИМОЙ', "п'ять", 'пять'] },
    {
      script: 'Arabic',
      name: 'كتاب قديم رقم ١٢٣ كـــبير مكتبة.pdf',
      found: ['کتاب', 'كتاب', 'قدیم', '123', '۱۲۳', 'كبير', 'مکتبه'],
      missed: ['12', 'كتب']
    },
    {
      script: 'Persian',
      name: 'می\u200cخواهم کتاب فارسی ۱۴۰۲.pdf',
      found: ['می خواهم', 'میخواهم', 'می\u200cخواهم', 'خواهم', 'كتاب', 'فارسي', '1402']
    },
    { script: 'Hebrew', name: 'שָׁלוֹם צה״ל.txt', found: ['שלום', 'צהל', 'צה"ל', 'צה״ל'] },
    {
      script: 'Devanagari',
      name: 'हिन्दी गाना १२.mp3',
      found: ['हिन्दी', 'गाना', '12', 'हिन्\u200dदी'],
      missed: ['हिन्']
    },
    {
      script: 'Thai',
      name: 'เพลงภาษาไทยเพราะๆ๒.mp3',
      found: ['ภาษา', 'ไทย', 'เพลง', 'ภาษาไทย', 'เพลง ไทย', 'เพลงภาษาไทยเพราะๆ'],
      missed: ['ลาว', 'อาหาร']
    },
    { script: 'Khmer', name: 'ភាសាខ្មែរ.pdf', found: ['ភាសា', 'ខ្មែរ'], missed: ['សៀវភៅ'] },
    { script: 'Georgian', name: 'საქართველო რუკა.png', found: ['საქართველო', 'ᲠᲣᲙᲐ'] },
    { script: 'Han', name: '我的茶.txt', found: ['茶', '我', '的茶', '我的茶'], missed: ['山', '茶的'] },
    {
      script: 'Japanese',
      name: '猫の写真 ｶﾞﾝﾀﾞﾑ.jpg',
      found: ['猫', '写真', 'ガンダム', 'ガ'],
      missed: ['犬', 'カ']
    },
    { script: 'Hangul', name: '한국어 노래.mp3', found: ['한국', '노래', '어'], missed: ['국노'] },
    {
      script: 'emoji',
      name: '❤️Summer ☀️ party👩\u200d👩\u200d👧 1️⃣.jpg',
      found: [
        'summer',
        'party',
        '1',
        'summer ☀️ party',
        '❤️Summer',
        'summer ❤️',
        'Summer ☀️ party👩\u200d👩\u200d👧 1️⃣'
      ]
    },
    {
      script: 'invisible characters',
      name: 'Sum\u00admer\u200b holi\u200bday \u200fplan\ufeff.txt',
      found: ['summer', 'holiday', 'plan', 'sum mer', 'Sum\u00admer']
    },
    {
      script: 'punctuation',
      name: "AC-DC – Don't Stop (Wu-Tang R.E.M. Mix) Acme™.mp3",
      found: [
        'acdc',
        'AC/DC',
        'dont',
        "don't",
        'Don’t',
        'don´t stop',
        'wutang',
        'wu-tang',
        'wu tang',
        'rem',
        'R.E.M.',
        'acme'
      ],
      missed: ['dcdont', 'stopwu']
    },
    {
      script: 'a folder',
      name: 'AC/DC/Thunder.mp3',
      found: ['acdc', 'AC/DC thunder', 'ac dc'],
      missed: ['dcthunder']
    },
    {
      script: 'names without punctuation',
      name: 'ACDC Dont Stop Wutang.mp3',
      found: ['AC/DC', "Don't stop", 'wu-tang', "AC/DC - Don't Stop (Wu-Tang)"],
      missed: ['wu tang', '"don\'t stop"']
    }
  ]
  for (const { script, name, found, missed = [] } of names) {
    it(`matches a file name by the words in that name: ${script}`, () => {
      assert.deepEqual(
        [...found, ...missed].filter(query => finds(query, name)),
        found
      )
    })
  }

  it('matches the camel-case and numeric parts of words', () => {
    const name = 'SummerPlan HTMLPage S01E02 track07 1080p a.mp3'
    const found = [
      'summer',
      'plan',
      'summerplan',
      'html',
      'page',
      'S01',
      'e02',
      's01e02',
      'track',
      '07',
      '1080'
    ]
    const missed = ['mp', '3', 'lan']
    assert.deepEqual(
      [...found, ...missed].filter(query => finds(query, name)),
      found
    )
  })

  it('does not split a hash into parts', () => {
    const hash = '3f12ab45cd67ef89'.repeat(3)
    assert.deepEqual(wordsOf(hash), [hash])
  })

  it('matches a file name if the query is any token that the wire protocol extracts from that name', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'grapheme', maxLength: 20 }), name => {
        for (const word of protocolTokensOf(name)) {
          if (queryWordsOf(word).length > 0) assert.ok(finds(word, name.replaceAll('\0', '')), word)
        }
      })
    )
  })
})

describe('wordsOf', () => {
  it('returns the same words as queryWordsOf for plain text', () => {
    assert.deepEqual(
      wordsOf('Music/Summer Tour/Live at the Beach 2.mp3'),
      queryWordsOf('music summer tour live at the beach 2 mp3')
    )
  })
})
