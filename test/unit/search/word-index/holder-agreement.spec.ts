import assert from 'node:assert/strict'
import { HolderAgreement } from '../../../../src/search/word-index/index.ts'

describe('HolderAgreement', () => {
  it('counts a result once, when a second holder returns it', () => {
    const agreement = new HolderAgreement<string>()
    assert.equal(agreement.note('ana', ['a', 'b']), 0)
    assert.equal(agreement.note('bob', ['b', 'c']), 1)
    assert.equal(agreement.note('eve', ['b', 'c', 'a']), 2)
    assert.equal(agreement.note('ana', ['d']), 0)
  })

  it('does not count a result that the same holder returns twice', () => {
    const agreement = new HolderAgreement<string>()
    assert.equal(agreement.note('eve', ['a', 'a']), 0)
    assert.equal(agreement.note('eve', ['a']), 0)
    assert.equal(agreement.note('ana', ['a', 'a']), 1)
  })

  it('ignores results from liars, even if they are exposed later', () => {
    const liars = new Set(['mallory'])
    const agreement = new HolderAgreement<string>(peer => liars.has(peer))
    assert.equal(agreement.note('ann', ['a']), 0)
    assert.equal(agreement.note('mallory', ['a']), 0)
    assert.equal(agreement.note('bob', ['b']), 0)
    liars.add('bob')
    assert.equal(agreement.note('cid', ['a', 'b']), 1)
    assert.equal(agreement.note('dan', ['b']), 1)
  })
})
