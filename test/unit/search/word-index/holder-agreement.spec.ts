import assert from 'node:assert/strict'
import { ServerAgreement } from '../../../../src/search/word-index/index.ts'

describe('ServerAgreement', () => {
  it('counts a result once, when a second index server returns it', () => {
    const agreement = new ServerAgreement<string>()
    assert.equal(agreement.record('ana', ['a', 'b']), 0)
    assert.equal(agreement.record('bob', ['b', 'c']), 1)
    assert.equal(agreement.record('eve', ['b', 'c', 'a']), 2)
    assert.equal(agreement.record('ana', ['d']), 0)
  })

  it('does not count a result that the same index server returns twice', () => {
    const agreement = new ServerAgreement<string>()
    assert.equal(agreement.record('eve', ['a', 'a']), 0)
    assert.equal(agreement.record('eve', ['a']), 0)
    assert.equal(agreement.record('ana', ['a', 'a']), 1)
  })

  it('ignores results from index servers that return fake hits, even if those servers are exposed only later', () => {
    const liars = new Set(['mallory'])
    const agreement = new ServerAgreement<string>(peer => liars.has(peer))
    assert.equal(agreement.record('ann', ['a']), 0)
    assert.equal(agreement.record('mallory', ['a']), 0)
    assert.equal(agreement.record('bob', ['b']), 0)
    liars.add('bob')
    assert.equal(agreement.record('cid', ['a', 'b']), 1)
    assert.equal(agreement.record('dan', ['b']), 1)
  })
})
