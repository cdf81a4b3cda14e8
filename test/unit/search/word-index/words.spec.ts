import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import * as fc from 'fast-check'
import { matches, parseQuery } from '../../../../src/catalog/index.ts'
import {
  indexWords,
  lookupWords,
  needsWordIndex,
  peerPosition,
  rarestFirst,
  refreshIntervalMs,
  SessionLengthEstimator,
  wordKey,
  XorSpace
} from '../../../../src/search/word-index/index.ts'
import { peerToBytes } from '../../../../src/wire/ids.ts'
import { PEER, peerOf } from '../../wire/samples.ts'

const MINUTE = 60_000
const HOUR = 60 * MINUTE
const never = () => 0

describe('indexWords', () => {
  it('returns distinct words of at least two characters, without stop words', () => {
    assert.deepEqual(indexWords('Music/The Best of É/the-best_of 7.mp3'), ['music', 'best'])
  })

  /** A file name in each of ten scripts, and one of its words as a user would type it. */
  const scripts: Array<[script: string, name: string, typed: string]> = [
    ['Latin', 'Ärger im Büro.pdf', 'arger'],
    ['Greek', 'Αθήνα χάρτης.png', 'αθηνα'],
    ['Cyrillic', 'Ёлка зимой.jpg', 'елка'],
    ['Arabic', 'كتاب قديم.pdf', 'كتاب'],
    ['Hebrew', 'שָׁלוֹם עולם.txt', 'שלום'],
    ['Devanagari', 'हिन्दी गाना.mp3', 'हिन्दी'],
    ['Thai', 'ภาษาไทย เพลง.mp3', 'ภาษาไทย'],
    ['Georgian', 'საქართველო რუკა.png', 'საქართველო'],
    ['Han', '東京の地図.png', '東京'],
    ['Hangul', '한국어 노래.mp3', '한국']
  ]
  for (const [script, name, typed] of scripts) {
    it(`indexes a file name in ${script} under the word that a matching query looks up`, () => {
      const query = parseQuery(typed, 0)
      const [word = ''] = lookupWords(query, never)
      assert.ok(indexWords(`share/${name}`).includes(word), `${word} of ${typed}`)
      const entry = { cid: 'c', name, path: `share/${name}`, size: 1, mime: '', modified: 0 }
      assert.ok(matches(query, entry))
    })
  }

  it('omits words that are too long for a query', () => {
    assert.deepEqual(indexWords(`share/${'a'.repeat(129)} ${'b'.repeat(128)}`), ['share', 'b'.repeat(128)])
  })

  it('indexes any path under every word that a matching query looks up', async () => {
    const names = fc
      .string({ unit: 'grapheme', minLength: 1, maxLength: 20 })
      .filter(name => !/[/\0]/.test(name))
    await fc.assert(
      fc.property(names, name => {
        const path = `share/${name}`
        for (const word of indexWords(path)) {
          const query = parseQuery(word, 0)
          const entry = { cid: 'c', name, path, size: 1, mime: '', modified: 0 }
          if (matches(query, entry)) {
            for (const found of lookupWords(query, never)) assert.ok(indexWords(path).includes(found))
          }
        }
      })
    )
  })
})

describe('lookupWords', () => {
  it('returns the words of a query, rarest first', () => {
    const frequency = (word: string) => ({ live: 50, concert: 3, dublin: 3 })[word] ?? 0
    const query = parseQuery('live concert dublin -bootleg ext:flac', 0)
    assert.deepEqual(lookupWords(query, frequency), ['concert', 'dublin', 'live'])
  })

  for (const text of ['the of and', 'mime:video', 'x', '"to the"', 'mp3']) {
    it(`returns nothing for ${text}, which has no indexable word`, () => {
      assert.deepEqual(lookupWords(parseQuery(text, 0), never), [])
    })
  }
})

describe('rarestFirst', () => {
  it('breaks ties by longer word, then alphabetically', () => {
    assert.deepEqual(rarestFirst(['bb', 'aaa', 'cc', 'aa'], never), ['aaa', 'aa', 'bb', 'cc'])
  })
})

describe('index keys', () => {
  it('are hashes of words, and a two-word key does not depend on word order', () => {
    assert.equal(wordKey(['whale']), hash('sha256', 'p2pnode/1/whale'))
    assert.equal(wordKey(['whale', 'blue']), hash('sha256', 'p2pnode/1/blue whale'))
    assert.equal(wordKey(['blue', 'whale']), wordKey(['whale', 'blue']))
  })

  it('share one XOR space with PeerId hashes', () => {
    const peers = Array.from({ length: 50 }, (_, i) => peerOf(new Uint8Array(32).fill(i)))
    const space = new XorSpace(PEER)
    const key = wordKey(['whale'])
    const distance = (peer: string): bigint =>
      BigInt(`0x${key}`) ^ BigInt(`0x${Buffer.from(peerPosition(peer)).toString('hex')}`)
    const expected = [...peers].sort((a, b) => (distance(a) < distance(b) ? -1 : 1))
    assert.deepEqual(
      [...peers].sort((a, b) => space.compare(key, a, b)),
      expected
    )
    assert.equal(space.selfKey, hash('sha256', peerToBytes(PEER)))
    assert.equal(space.commonPrefixBits(PEER), 256)
    for (const peer of peers.filter(other => other !== PEER)) {
      const shared =
        256 -
        (BigInt(`0x${space.selfKey}`) ^ BigInt(`0x${hash('sha256', peerToBytes(peer))}`)).toString(2).length
      assert.equal(space.commonPrefixBits(peer), shared)
    }
  })
})

describe('needsWordIndex', () => {
  it('returns true from 512 known peers upwards, unless the caller passes another threshold', () => {
    assert.deepEqual([needsWordIndex(511), needsWordIndex(512), needsWordIndex(3, 3)], [false, true, true])
  })
})

describe('the republish interval', () => {
  it('is half the median peer session length, clamped between ten minutes and an hour', () => {
    assert.equal(refreshIntervalMs(50 * MINUTE), 25 * MINUTE)
    assert.equal(refreshIntervalMs(1), 10 * MINUTE)
    assert.equal(refreshIntervalMs(50 * HOUR), HOUR)
  })

  it('uses a median peer session length that starts at one hour, and then reflects ended sessions and long ongoing sessions', () => {
    const sessions = new SessionLengthEstimator()
    assert.equal(sessions.medianMs(), HOUR)
    for (let i = 0; i < 9; i++) sessions.add(10 * MINUTE)
    assert.equal(sessions.medianMs(), 10 * MINUTE)
    assert.equal(sessions.medianMs(Array(20).fill(5 * HOUR)), 5 * HOUR)
    assert.equal(sessions.medianMs(Array(20).fill(5 * MINUTE)), 10 * MINUTE)
  })

  it('learns from the last 64 peer sessions only', () => {
    const sessions = new SessionLengthEstimator()
    for (let i = 0; i < 200; i++) sessions.add(10 * MINUTE)
    for (let i = 0; i < 31; i++) sessions.add(3 * HOUR)
    assert.equal(sessions.medianMs(), 10 * MINUTE)
    sessions.add(3 * HOUR)
    assert.equal(sessions.medianMs(), 3 * HOUR)
  })
})
