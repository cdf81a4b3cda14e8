import assert from 'node:assert/strict'
import { asPrefixQuery } from '../../../src/base/prefix-query.ts'

describe('asPrefixQuery', () => {
  it('appends a wildcard to plain words only', () => {
    assert.equal(
      asPrefixQuery('holiday "on the ice" -rain ext:jpg in año'),
      'holiday* "on the ice" -rain ext:jpg in año*'
    )
    assert.equal(asPrefixQuery('holid* "a phrase"'), undefined)
  })
})
