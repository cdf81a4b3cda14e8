import assert from 'node:assert/strict'
import type { WireError } from '../../../src/wire/errors.ts'
import { decodeLibraryMessage } from '../../../src/wire/library-message.ts'
import { decodeSearchMessage, encodeSearchMessage } from '../../../src/wire/search-message.ts'
import { fault } from './faults.ts'
import { REFUSED } from './refused.ts'
import { id, inFound, inHead, inPath, inQuery, inSearch, wireHit, zeros } from './spoiled.ts'

describe('decoders', () => {
  for (const [name, code, field, decode] of REFUSED) {
    it(`refuse ${name}`, () => assert.throws(decode, fault(code, field)))
  }

  it('report the limit that was exceeded', () => {
    const isFault = (error: WireError) => {
      assert.deepEqual(error.fault, { code: 'too-many', field: 'hits', limit: 50 })
      return true
    }
    assert.throws(() => inSearch({ hits: { id, hits: Array(51).fill(wireHit) } }), isFault)
  })

  it('treat a backslash in a path as part of the file name, not as a separator', () => {
    assert.equal(inPath('a\\..\\b').added[0]?.name, 'a\\..\\b')
  })

  it('skip unknown fields', () => {
    const ping = encodeSearchMessage({ type: 'ping', nonce: 7 })
    assert.deepEqual(decodeSearchMessage(Uint8Array.of(...ping, 122, 1, 0)), { type: 'ping', nonce: 7 })
  })

  it('decode an unknown library message type as unsupported', () => {
    assert.deepEqual(decodeLibraryMessage(Uint8Array.of(122, 0)), { type: 'unsupported' })
  })

  it('decode an unknown value of the `listing` field as `partial`', () => {
    assert.equal(inHead({ listing: 9 }).listing, 'partial')
    assert.deepEqual(inFound({ listing: 9 }), { type: 'found', entries: [], listing: 'partial', files: 0 })
  })

  it('cap the waiting time of a query, and ignore its `receipts` field unless `ownOnly` is set', () => {
    const receipts = { wholeText: zeros(0), only: zeros(0), cursor: zeros(0) }
    assert.deepEqual(inQuery({ waitMs: 30_001, receipts }), { ...inQuery({}), waitMs: 30_000 })
  })
})
