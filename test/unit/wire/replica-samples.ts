/**
 * One small sample of each replica protocol message type, and a generator of arbitrary valid messages.
 */
import * as fc from 'fast-check'
import type { ReplicaMessage, ReplicaOrder } from '../../../src/wire/replica-message.ts'
import { anyEntry } from './arbitraries.ts'
import { CID_TEXT, PEER } from './samples.ts'

const KEY = { cid: CID_TEXT, author: PEER }
const HOLDER = { peer: PEER, addresses: ['/ip4/10.0.0.1/tcp/4801'] }

export const ORDER: ReplicaOrder = {
  ...KEY,
  name: 'ñ.txt',
  size: 300,
  copies: 3,
  salt: new Uint8Array(16).fill(7)
}

export const REPLICAS: ReplicaMessage[] = [
  { type: 'offer', order: new Uint8Array([1, 2]), holders: [HOLDER] },
  { type: 'keep', items: [{ ...KEY, renew: true, holders: [HOLDER] }] },
  { type: 'drop', items: [KEY] },
  { type: 'list', after: CID_TEXT },
  { type: 'listed', items: [{ cid: CID_TEXT, envelope: new Uint8Array([1, 2]), revoked: true }] },
  { type: 'accepted', leaseS: 86_400 },
  { type: 'refused', reason: 'dropped' },
  { type: 'kept', items: [{ state: 'coming', bytes: 300 }] }
]

const anyCid = anyEntry.map(({ cid }) => cid)
const anyHolders = fc.array(
  fc.record({
    peer: fc.constant(PEER),
    addresses: fc.array(fc.constantFrom('/ip4/10.0.0.1/tcp/4801', '/dns/a.example/tcp/1'), { maxLength: 3 })
  }),
  { maxLength: 16 }
)

export const anyReplicaMessage: fc.Arbitrary<ReplicaMessage> = fc.oneof(
  fc.record({
    type: fc.constant('offer' as const),
    order: fc.uint8Array({ minLength: 1, maxLength: 2_048 }),
    holders: anyHolders
  }),
  fc.record({
    type: fc.constant('keep' as const),
    items: fc.array(
      fc.record({ cid: anyCid, author: fc.constant(PEER), renew: fc.boolean(), holders: anyHolders }),
      { maxLength: 8 }
    )
  }),
  fc.record({
    type: fc.constant('drop' as const),
    items: fc.array(fc.record({ cid: anyCid, author: fc.constant(PEER) }), { maxLength: 100 })
  }),
  fc.record({ type: fc.constant('accepted' as const), leaseS: fc.integer({ min: 1, max: 604_800 }) }),
  fc.record({
    type: fc.constant('refused' as const),
    reason: fc.constantFrom('full' as const, 'unwilling' as const, 'too-many' as const, 'busy' as const)
  }),
  fc.record({
    type: fc.constant('kept' as const),
    items: fc.array(
      fc.record({
        state: fc.constantFrom('here' as const, 'coming' as const, 'gone' as const),
        bytes: fc.maxSafeNat()
      }),
      { maxLength: 100 }
    )
  })
)
