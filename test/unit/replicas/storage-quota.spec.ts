import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { checkCapacity, type StorageClaim, totalClaimedBytes } from '../../../src/replicas/index.ts'

const PLEDGE = { size: 1_000, forAll: true }
const anyOffer = fc.record({
  author: fc.constantFrom('ann', 'bob', 'eve'),
  size: fc.nat(400),
  group: fc.constantFrom('1.2.3', '4.5.6', '7.8.9'),
  isKnown: fc.boolean()
})

/** Processes the offers in order, and returns the accepted claims. */
function acceptedClaims(
  offers: readonly (StorageClaim & { isKnown: boolean })[],
  freeBytes = 1e9
): (StorageClaim & { isKnown: boolean })[] {
  const claims: (StorageClaim & { isKnown: boolean })[] = []
  for (const offer of offers) {
    const { isKnown } = offer
    const claim = isKnown ? { ...offer, group: undefined } : offer
    if (checkCapacity(claim, claims, PLEDGE, freeBytes) === 'accept') claims.push(claim)
  }
  return claims
}

describe('a storage pledge (disk space offered for other peers’ replicas)', () => {
  it('is never exceeded, and allots at most a tenth of its space to an unknown peer or that peer’s network', async () => {
    await fc.assert(
      fc.property(fc.array(anyOffer, { maxLength: 60 }), offers => {
        const claims = acceptedClaims(offers)
        assert.ok(totalClaimedBytes(claims) <= PLEDGE.size)
        const untrusted = claims.filter(({ isKnown }) => !isKnown)
        for (const key of [({ author }: StorageClaim) => author, ({ group }: StorageClaim) => group])
          for (const part of Map.groupBy(untrusted, key).values())
            assert.ok(totalClaimedBytes(part) <= PLEDGE.size / 10)
      })
    )
  })

  it('accepts only known peers, unless it is open to all', () => {
    const offer = { author: 'eve', size: 10, group: '1.2.3' }
    const closed = { size: 1_000, forAll: false }
    assert.equal(checkCapacity({ ...offer, isKnown: false }, [], closed, 1_000), 'unwilling')
    assert.equal(checkCapacity({ ...offer, isKnown: true }, [], closed, 1_000), 'accept')
  })

  it('refuses replica offers that exceed the free disk space', () => {
    const offer = { author: 'ann', size: 10, group: undefined, isKnown: true }
    assert.equal(checkCapacity(offer, [], PLEDGE, 9), 'full')
  })
})
