import assert from 'node:assert/strict'
import { BLOCK_ENTRIES, EntrySieve, matches, parseQuery } from '../../../src/catalog/index.ts'
import { entries, entry } from './fixtures.ts'

describe('EntrySieve', () => {
  it('returns one block for each kind of query that matches one entry, and no removed entry', () => {
    const rare = entry('WuTang/Canción 東京都 SummerPlan.tar.gz')
    const sieve = new EntrySieve()
    for (const each of entries(5 * BLOCK_ENTRIES).with(100, rare)) sieve.add(each)
    for (const text of [
      'cancion',
      'can*',
      'canc*',
      'cancio*',
      'wu-tang',
      '東京',
      'plan -live',
      'ext:tar.gz ext:zip',
      `cid:${rare.cid}`
    ]) {
      const query = parseQuery(text, 0)
      const found = [...sieve.candidates(query)].map(group => group.filter(each => matches(query, each)))
      assert.deepEqual(found, [[rare]], text)
    }
    sieve.delete(rare)
    assert.equal([...sieve.candidates()].flat().length, 5 * BLOCK_ENTRIES - 1)
  })
})
