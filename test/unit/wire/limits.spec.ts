import assert from 'node:assert/strict'
import type { WireError } from '../../../src/wire/errors.ts'
import { decodeSearchMessage, encodeSearchMessage } from '../../../src/wire/search-message.ts'
import { fault } from './faults.ts'
import { REFUSED } from './refused.ts'
import { id, inPath, inSearch, wireHit } from './spoiled.ts'

describe('decoders', () => {
  for (const [name, code, field, decode] of REFUSED) {
    it(`refuse ${name}`, () => assert.throws(decode, fault(code, field)))
  }

  it('name the limit that was passed', () => {
    const isFault = (error: WireError) => {
      assert.deepEqual(error.fault, { code: 'too-many', field: 'hits', limit: 50 })
      return true
    }
    assert.throws(() => inSearch({ hits: { id, hits: Array(51).fill(wireHit) } }), isFault)
  })

  it('take a backslash for a character', () => {
    assert.equal(inPath('a\\..\\b').added[0]?.name, 'a\\..\\b')
  })

  it('skip fields that they do not know', () => {
    const ping = encodeSearchMessage({ type: 'ping', nonce: 7 })
    assert.deepEqual(decodeSearchMessage(Uint8Array.of(...ping, 122, 1, 0)), { type: 'ping', nonce: 7 })
  })
})
