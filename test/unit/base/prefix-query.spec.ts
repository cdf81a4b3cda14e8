import assert from 'node:assert/strict'
import { asPrefixQuery } from '../../../src/base/prefix-query.ts'

describe('asPrefixQuery', () => {
  it('appends * to search words, but not to quoted phrases, exclusions, filters or the short word "in"', () => {
    assert.equal(
      asPrefixQuery('holiday "on the ice" -rain ext:jpg in año'),
      'holiday* "on the ice" -rain ext:jpg in año*'
    )
    assert.equal(asPrefixQuery('holid* "a phrase"'), undefined)
  })
})
