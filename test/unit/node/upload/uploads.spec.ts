import assert from 'node:assert/strict'
import { completeClock } from '../../../../src/node/timing/system-clock.ts'
import { Uploads } from '../../../../src/node/upload/uploads.ts'

const MIB = 1024 * 1024
const file = { root: 'bafy', name: 'a.txt' }

describe('Uploads', () => {
  let now = 0
  const clock = completeClock({ now: () => now })

  beforeEach(() => {
    now = 0
  })

  it('lets as much out as the rate says, whoever asks, first come first served', () => {
    const uploads = new Uploads({ clock, bytesPerSecond: MIB })
    const part = uploads.partBytes as number
    let sent = 0
    while (now < 10_000) {
      now += uploads.sendWaitMs(sent % 3 === 0 ? 'ann' : 'bob', part)
      sent += part
    }
    assert.ok(sent >= 10 * MIB && sent <= 10.6 * MIB, `${sent / MIB} MiB in 10 s`)
  })

  it('bounds each peer for itself', () => {
    const uploads = new Uploads({ clock, peerBytesPerSecond: MIB })
    assert.equal(uploads.sendWaitMs('ann', MIB / 2), 0)
    assert.equal(uploads.sendWaitMs('ann', MIB / 2), 500)
    assert.equal(uploads.sendWaitMs('bob', MIB / 2), 0)
  })

  it('sends whole blocks where nothing is limited, and small parts where the line is slow', () => {
    assert.equal(new Uploads({ clock }).partBytes, undefined)
    assert.equal(new Uploads({ clock, bytesPerSecond: 64 * 1024 }).partBytes, 8 * 1024)
    assert.equal(new Uploads({ clock, peerBytesPerSecond: 100 * MIB }).partBytes, 64 * 1024)
  })

  it('tells when something goes out after a pause, and not of each block', () => {
    const began: string[] = []
    const uploads = new Uploads({ clock, onBegan: ({ peerId }) => began.push(peerId) })
    for (const [at, peer] of [
      [0, 'ann'],
      [1_000, 'bob'],
      [2_500, 'ann'],
      [9_000, 'bob']
    ] as const) {
      now = at
      uploads.sent(peer, file, 1)
    }
    assert.deepEqual(began, ['ann', 'bob'])
  })

  it('lists what is sent and who waits for what, and forgets both', () => {
    const uploads = new Uploads({ clock, slots: 1 })
    uploads.ask('ann', file)
    uploads.sent('ann', file, 5)
    uploads.ask('bob', file)
    uploads.ask('cleo', { root: 'bafk', name: 'b.txt' })
    const lines = uploads.list().map(({ peerId, name, bytes, state, position }) => ({
      peerId,
      name,
      bytes,
      state,
      position
    }))
    assert.deepEqual(lines, [
      { peerId: 'ann', name: 'a.txt', bytes: 5, state: 'sending', position: null },
      { peerId: 'bob', name: 'a.txt', bytes: 0, state: 'waiting', position: 1 },
      { peerId: 'cleo', name: 'b.txt', bytes: 0, state: 'waiting', position: 2 }
    ])
    assert.deepEqual(uploads.fetchersOf('bafy'), ['ann'])
    now = 61_000
    assert.deepEqual(uploads.list(), [])
  })

  it('keeps telling what went out whole, and what the peer has by now', () => {
    const offered = new Set<string>()
    const uploads = new Uploads({ clock, offers: (peer, root) => offered.has(`${peer} ${root}`) })
    const states = () => uploads.list().map(({ peerId, state, sentAt }) => `${peerId} ${state} ${sentAt}`)
    const film = { ...file, size: 10 }
    for (const peer of ['ann', 'bob', 'cleo']) uploads.sent(peer, film, 6)
    now = 1_000
    uploads.sent('ann', film, 4)
    offered.add('bob bafy')
    assert.deepEqual(states(), ['bob arrived 0', 'cleo sending 0', 'ann sent 1000'])
    // Whoever deletes it later has got it all the same.
    offered.clear()
    now = 3_600_000
    assert.deepEqual(states(), ['bob arrived 0', 'ann sent 1000'])
  })

  it('gives the slot of a slow line to nobody else while a block is on its way', () => {
    const uploads = new Uploads({ clock, slots: 1 })
    uploads.ask('ann', file)
    uploads.work('ann', 'begins')
    for (; now < 30_000; now += 1_000) uploads.touch('ann')
    assert.equal(uploads.ask('bob', file).kind, 'busy')
    uploads.work('ann', 'ends')
    now += 11_000
    assert.equal(uploads.ask('bob', file).kind, 'go')
  })
})
