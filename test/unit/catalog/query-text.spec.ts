import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { QueryError, type QueryFault } from '../../../src/catalog/errors.ts'
import { matches, parseQuery, wordCount } from '../../../src/catalog/query-text.ts'
import { entry } from './fixtures.ts'

const NOW = Date.UTC(2026, 5, 1)
const DAY_MS = 86_400_000

describe('parseQuery and matches', () => {
  const song = entry('Music/Summer Tour/Live at the Beach.flac', {
    size: 30_000_000,
    mime: 'audio/flac',
    modified: NOW - 3 * DAY_MS
  })
  const cases: Array<{ text: string; matches: boolean }> = [
    { text: 'beach', matches: true },
    { text: 'BEACH tour', matches: true },
    { text: 'beach winter', matches: false },
    { text: 'bea', matches: false },
    { text: '"summer tour"', matches: true },
    { text: '“summer tour”', matches: true },
    { text: '"tour summer"', matches: false },
    { text: '"the beach', matches: true },
    { text: 'beach -winter', matches: true },
    { text: 'beach -live', matches: false },
    { text: 'beach -"live at"', matches: false },
    { text: 'beach -"live the"', matches: true },
    { text: 'mime:audio', matches: true },
    { text: 'mime:AUDIO/flac', matches: true },
    { text: 'mime:audio/*', matches: true },
    { text: 'mime:aud', matches: false },
    { text: 'mime:video mime:audio', matches: true },
    { text: 'ext:flac', matches: true },
    { text: 'ext:.FLAC', matches: true },
    { text: 'ext:lac', matches: false },
    { text: 'ext:mp3 ext:flac', matches: true },
    { text: 'size:>29MB size:<31MB', matches: true },
    { text: 'size:>30MB', matches: false },
    { text: 'size:>=30MB', matches: true },
    { text: 'size:<30mb', matches: false },
    { text: 'size:<28.7MiB', matches: true },
    { text: 'size:>29 MB size: < 31 mb', matches: true },
    { text: 'size:>30 MB', matches: false },
    { text: 'SIZE:>29MB EXT:FLAC', matches: true },
    { text: 'size:>=30000000 bytes', matches: true },
    { text: 'ext:mp3,flac', matches: true },
    { text: 'ext:mp3, flac beach', matches: true },
    { text: 'ext:mp3,ogg', matches: false },
    { text: 'ext:*.flac', matches: true },
    { text: 'ext: flac', matches: true },
    { text: 'mime:video,audio', matches: true },
    { text: 'newer:7 days', matches: true },
    { text: 'newer:2 d', matches: false },
    { text: 'bea*', matches: true },
    { text: 'BEA* summ*', matches: true },
    { text: 'bex*', matches: false },
    { text: 'be*', matches: false },
    { text: 'beach -summ*', matches: false },
    { text: 'beach -wint*', matches: true },
    { text: 'beach –summer', matches: false },
    { text: 'beach −winter', matches: true },
    { text: 'size：＞1MB\u3000ext：ｆｌａｃ', matches: true },
    { text: 'size：＞30MB', matches: false },
    { text: '\u202abeach\u202c ext:flac\u200b', matches: true },
    { text: '\u200bext:mp3', matches: false },
    { text: 'newer:7d', matches: true },
    { text: 'newer:2d', matches: false },
    { text: `cid:${song.cid}`, matches: true },
    { text: `cid:${entry('other').cid}`, matches: false },
    { text: 'music: beach', matches: true }
  ]
  for (const { text, matches: expected } of cases) {
    it(`${text} ${expected ? 'finds' : 'does not find'} the song`, () => {
      assert.equal(matches(parseQuery(text, NOW), song), expected)
    })
  }

  it('converts a CIDv0 to CIDv1', () => {
    const query = parseQuery('cid:QmdfTbBqBPQ7VNxZEYEj14VmRuZBkqFbiwReogJgS1zR1n', NOW)
    assert.deepEqual(query.cids, ['bafybeihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku'])
  })

  it('deduplicates words', () => {
    assert.deepEqual(parseQuery('a b a "b a"', NOW).words, ['a', 'b'])
  })
})

describe('parseQuery', () => {
  const refused: Array<{ text: string; fault: Partial<QueryFault> }> = [
    { text: '', fault: { code: 'empty' } },
    { text: ' - "" !', fault: { code: 'empty' } },
    { text: '-live', fault: { code: 'empty' } },
    { text: 'ä'.repeat(513), fault: { code: 'too-long', bytes: 1_026, limit: 1_024 } },
    {
      text: 'x size:10MB',
      fault: { code: 'bad-filter', field: 'size', value: 'size:10MB', example: 'size:>10MB' }
    },
    { text: 'x size:>10XB', fault: { code: 'bad-filter', field: 'size' } },
    { text: 'x newer:soon', fault: { code: 'bad-filter', field: 'newer', example: 'newer:7d' } },
    { text: 'x mime:!', fault: { code: 'bad-filter', field: 'mime' } },
    { text: 'x ext:jpg,.', fault: { code: 'bad-filter', field: 'ext', value: 'ext:jpg,.' } },
    { text: 'x ext:', fault: { code: 'bad-filter', field: 'ext', value: 'ext:' } },
    { text: 'cid:bafynot', fault: { code: 'bad-filter', field: 'cid' } },
    { text: 'x -ext:pdf', fault: { code: 'bad-filter', field: 'ext', value: '-ext:pdf' } }
  ]
  for (const { text, fault } of refused) {
    it(`refuses ${JSON.stringify(text.slice(0, 20))} as ${fault.code}`, () => {
      assert.throws(
        () => parseQuery(text, NOW),
        (error: unknown) => {
          assert.ok(error instanceof QueryError)
          assert.deepEqual({ ...error.fault, ...fault }, error.fault)
          return true
        }
      )
    })
  }

  it('accepts up to 1,024 bytes, with no limit on the number of words', () => {
    assert.equal(parseQuery(Array.from({ length: 256 }, (_, i) => 100 + i).join(' '), NOW).words.length, 256)
  })

  it('accepts a long Chinese name, and splits it into bigrams', () => {
    assert.equal(parseQuery('中华人民共和国国歌全文', NOW).words.length, 10)
  })

  it('throws only QueryError @slow', async () => {
    const text = fc.oneof(
      fc.string({ unit: 'binary' }),
      fc
        .array(fc.constantFrom('-', '"', 'size:', '>', 'newer:', '1', 'd', 'cid:', 'x', ' '))
        .map(parts => parts.join(''))
    )
    await fc.assert(
      fc.property(text, given => {
        try {
          parseQuery(given, NOW)
        } catch (error) {
          assert.ok(error instanceof QueryError)
        }
      })
    )
  })
})

/** SPEC.md, section 4, Counting words: a wrong count costs the requester a strike. */
describe('wordCount', () => {
  for (const [text, words] of [
    ['"summer tour" -live x.y.z ext:pdf 東京タワー', 7],
    ['beach Beach BEACH', 3],
    ['東京tower2024', 2],
    ["don't size:>10MB -mime:video", 2],
    ['', 0]
  ] as const)
    it(`counts ${words} words in ${text === '' ? 'an empty query' : text}`, () =>
      assert.equal(wordCount(text), words))
})
