import assert from 'node:assert/strict'
import { seededRandom } from '../../../../../src/base/random.ts'
import { DialBook } from '../../../../../src/node/network/discovery/dial-book.ts'

const keysDue = (book: DialBook, now: number): string[] =>
  book
    .candidates()
    .filter(({ dialAt }) => dialAt <= now)
    .map(({ key }) => key)

describe('DialBook', () => {
  it('schedules new peers for immediate dialling, with user-specified addresses first', () => {
    const book = new DialBook(seededRandom(1))
    book.add({ peer: 'ann', source: 'referral' }, 0)
    book.add({ address: '/ip4/1.2.3.4/tcp/1', source: 'user' }, 0)
    book.add({ peer: 'bob', source: 'lan' }, 0)
    assert.deepEqual(keysDue(book, 0), ['/ip4/1.2.3.4/tcp/1', 'bob', 'ann'])
  })

  it('backs off after each failure, and never gives up on a user-specified peer', () => {
    const book = new DialBook(seededRandom(1))
    book.add({ peer: 'ann', source: 'user' }, 0)
    let now = 0
    let last = 0
    for (let i = 0; i < 50; i++) {
      book.onFailed('ann', now)
      const due = book.candidates()[0]?.dialAt as number
      const delay = due - now
      assert.ok(i > 3 || delay > last * 0.8, `try ${i}: ${delay} after ${last}`)
      assert.ok(delay <= 4_000 * 1.25)
      last = delay
      now = due
    }
    assert.deepEqual(keysDue(book, now), ['ann'])
  })

  for (const source of ['referral', 'lan'] as const) {
    it(`drops a peer discovered through ${source === 'lan' ? 'the LAN' : 'a referral'} after eight failed dials`, () => {
      const book = new DialBook(seededRandom(1))
      book.add({ peer: 'ann', source }, 0)
      const isGivenUp = Array.from({ length: 8 }, () => book.onFailed('ann', 0))
      assert.deepEqual(isGivenUp, [...Array(7).fill(false), true])
      assert.equal(book.candidates().length, 0)
    })
  }

  it('makes backed-off peers due immediately on retry(), e.g. after an address change', () => {
    const book = new DialBook(seededRandom(1))
    book.add({ peer: 'ann', source: 'neighbour' }, 0)
    for (let i = 0; i < 9; i++) book.onFailed('ann', 0)
    assert.deepEqual(keysDue(book, 2_000), [])
    book.resetBackoffs(2_000)
    assert.deepEqual(keysDue(book, 2_000), ['ann'])
  })

  it('redials soon after an established connection is lost', () => {
    const book = new DialBook(seededRandom(1))
    book.add({ peer: 'ann', source: 'neighbour' }, 0)
    for (let i = 0; i < 9; i++) book.onFailed('ann', 0)
    assert.deepEqual(keysDue(book, 2_000), [])
    book.onConnected('ann', 'ann', 2_000)
    book.onDisconnected('ann', 20_000)
    assert.deepEqual(keysDue(book, 21_000), ['ann'])
  })

  it('backs off from a peer that disconnects right after the handshake', () => {
    const book = new DialBook(seededRandom(1))
    book.add({ peer: 'ann', source: 'neighbour' }, 0)
    let now = 0
    for (let i = 0; i < 10; i++) {
      book.onConnected('ann', 'ann', now)
      book.onDisconnected('ann', now + 10)
      book.add({ peer: 'ann', source: 'lan', fresh: true }, now + 20)
      now = book.candidates()[0]?.dialAt as number
    }
    assert.ok(now > 100_000, `10 calls within ${now} ms`)
  })

  it('keeps at most 1,000 candidates, and never evicts a user-specified peer @slow', () => {
    const book = new DialBook(seededRandom(1))
    book.add({ peer: 'mine', source: 'user' }, 0)
    for (let i = 0; i < 5_000; i++) book.add({ peer: `peer${i}`, source: 'lan' }, 0)
    assert.equal(book.candidates().length, 1_000)
    assert.equal(keysDue(book, 0)[0], 'mine')
  })
})
