import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { MAX_FAILED_SERVERS, PEERS_PER_BUCKET, ServerTable } from '../../../../src/search/word-index/index.ts'
import { sharedBits, sortedBy, space } from './virtual-servers.ts'

const table = (self = 0): ServerTable<number, number> =>
  new ServerTable({ self, space, commonPrefixBits: sharedBits(self) })
const knows = (known: ServerTable<number, number>, peer: number) => [...known.peers()].includes(peer)
const proven = { isProven: true }
const referred = { isProven: false }
/** Returns peer ids whose top bit is set, which fall in the farthest bucket from id 0. */
const far = (count: number, from = 0): number[] =>
  Array.from({ length: count }, (_, i) => (0x8000_0000 + from + i) >>> 0)

describe('ServerTable (a referred peer is known only from other servers’ responses)', () => {
  it('returns the closest peers, closest first', async () => {
    const peerIds = fc.uniqueArray(fc.nat({ max: 0xffff_ffff }), { maxLength: 60 })
    await fc.assert(
      fc.property(
        peerIds,
        fc.nat({ max: 0xffff_ffff }),
        fc.integer({ min: 1, max: 10 }),
        (peers, key, count) => {
          const known = table(-1 >>> 0)
          for (const peer of peers) known.add(peer, proven)
          const others = peers.filter(peer => peer !== -1 >>> 0)
          assert.deepEqual(known.nearest(key, count), sortedBy(key, others).slice(0, count))
        }
      )
    )
  })

  it('does not add its own node', () => {
    const known = table(7)
    known.add(7, proven)
    assert.equal(known.size, 0)
  })

  it('keeps the oldest peers when a bucket is full', () => {
    const known = table()
    for (const peer of far(PEERS_PER_BUCKET)) known.add(peer, proven)
    known.add(0xffff_ffff, proven)
    assert.equal(knows(known, 0xffff_ffff), false)
    known.add(0x4000_0000, proven)
    assert.equal(known.size, PEERS_PER_BUCKET + 1)
  })

  it('replaces a referred peer with a directly contacted peer when a bucket is full', () => {
    const known = table()
    for (const peer of far(PEERS_PER_BUCKET)) known.add(peer, referred)
    known.add(0xffff_ffff, referred)
    assert.equal(knows(known, 0xffff_ffff), false)
    known.add(0xffff_ffff, proven)
    assert.equal(knows(known, 0xffff_ffff), true)
    assert.equal(known.size, PEERS_PER_BUCKET)
  })

  it('removes a referred peer after one failure, and a directly contacted peer after two in a row', () => {
    const known = table()
    known.add(1, referred)
    known.add(2, proven)
    known.onFailed(1)
    known.onFailed(2)
    assert.deepEqual([knows(known, 1), knows(known, 2)], [false, true])
    known.add(2, proven)
    known.onFailed(2)
    assert.equal(knows(known, 2), true)
    known.onFailed(2)
    assert.equal(knows(known, 2), false)
    known.onFailed(3)
  })

  it('adds a recently failed peer again after direct contact with it, but not when another server refers to it', () => {
    const known = table()
    known.onFailed(5)
    known.add(5, referred)
    assert.deepEqual([knows(known, 5), known.hasFailedRecently(5)], [false, true])
    known.add(5, proven)
    assert.deepEqual([knows(known, 5), known.hasFailedRecently(5)], [true, false])
  })

  it('remembers the last 512 failed peers', () => {
    const known = table()
    for (let peer = 1; peer <= MAX_FAILED_SERVERS; peer++) known.onFailed(peer)
    assert.ok(known.hasFailedRecently(1))
    known.onFailed(MAX_FAILED_SERVERS + 1)
    assert.deepEqual(
      [1, 2, MAX_FAILED_SERVERS + 1].map(peer => known.hasFailedRecently(peer)),
      [false, true, true]
    )
    known.add(1, referred)
    assert.ok(knows(known, 1))
  })

  it('replaces a failed peer in a full bucket with a directly contacted peer, but never with a referred peer', () => {
    const known = table()
    for (const peer of far(PEERS_PER_BUCKET)) known.add(peer, proven)
    const [silent] = far(1, 7) as [number]
    known.onFailed(silent)
    known.add(0xffff_ffff, referred)
    assert.deepEqual([knows(known, silent), knows(known, 0xffff_ffff)], [true, false])
    known.add(0xffff_ffff, proven)
    assert.deepEqual([knows(known, silent), knows(known, 0xffff_ffff)], [false, true])
  })

  it('stays bounded however many peers are referred', () => {
    const known = table()
    for (let i = 1; i < 20_000; i++) known.add((i * 2_654_435_761) >>> 0, referred)
    assert.ok(known.size <= 32 * PEERS_PER_BUCKET)
    known.remove([...known.peers()][0] as number)
  })
})
