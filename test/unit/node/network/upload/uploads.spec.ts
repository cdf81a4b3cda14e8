import assert from 'node:assert/strict'
import { Uploads } from '../../../../../src/node/network/upload/uploads.ts'
import { completeClock } from '../../../../../src/node/timing/system-clock.ts'
import { IDLE_UPLOAD_PORTS } from '../../../../support/idle-ports.ts'

const MIB = 1024 * 1024
const file = { root: 'bafy', name: 'a.txt', size: 100 }

describe('Uploads', () => {
  let now = 0
  const clock = completeClock({ now: () => now })

  beforeEach(() => {
    now = 0
  })

  it('limits the total rate across all peers', () => {
    const uploads = new Uploads({ ...IDLE_UPLOAD_PORTS, clock, bytesPerSecond: MIB })
    const part = uploads.chunkBytes as number
    let sent = 0
    while (now < 10_000) {
      now += uploads.sendWaitMs(sent % 3 === 0 ? 'ann' : 'bob', part)
      sent += part
    }
    assert.ok(sent >= 10 * MIB && sent <= 10.6 * MIB, `${sent / MIB} MiB in 10 s`)
  })

  it('limits each peer separately', () => {
    const uploads = new Uploads({ ...IDLE_UPLOAD_PORTS, clock, peerBytesPerSecond: MIB })
    assert.equal(uploads.sendWaitMs('ann', MIB / 2), 0)
    assert.equal(uploads.sendWaitMs('ann', MIB / 2), 500)
    assert.equal(uploads.sendWaitMs('bob', MIB / 2), 0)
  })

  it('splits blocks into chunks only under a rate limit, and chooses smaller chunks for a lower limit', () => {
    assert.equal(new Uploads({ ...IDLE_UPLOAD_PORTS, clock }).chunkBytes, undefined)
    assert.equal(new Uploads({ ...IDLE_UPLOAD_PORTS, clock, bytesPerSecond: 64 * 1024 }).chunkBytes, 8 * 1024)
    assert.equal(
      new Uploads({ ...IDLE_UPLOAD_PORTS, clock, peerBytesPerSecond: 100 * MIB }).chunkBytes,
      64 * 1024
    )
  })

  it('calls onBegan for the first upload after an idle period, not for each block', () => {
    const began: string[] = []
    const uploads = new Uploads({ ...IDLE_UPLOAD_PORTS, clock, onBegan: ({ peerId }) => began.push(peerId) })
    for (const [at, peer] of [
      [0, 'ann'],
      [1_000, 'bob'],
      [2_500, 'ann'],
      [9_000, 'bob']
    ] as const) {
      now = at
      uploads.onSent(peer, file, 1)
    }
    assert.deepEqual(began, ['ann', 'bob'])
  })

  it('lists active and queued uploads, and removes them after a minute without activity', () => {
    const uploads = new Uploads({ ...IDLE_UPLOAD_PORTS, clock, slots: 1 })
    uploads.requestSlot('ann', file)
    uploads.onSent('ann', file, 5)
    uploads.requestSlot('bob', file)
    uploads.requestSlot('cleo', { root: 'bafk', name: 'b.txt' })
    const rows = uploads.list().map(({ peerId, name, bytes, state, position }) => ({
      peerId,
      name,
      bytes,
      state,
      position
    }))
    assert.deepEqual(rows, [
      { peerId: 'ann', name: 'a.txt', bytes: 5, state: 'sending', position: null },
      { peerId: 'bob', name: 'a.txt', bytes: 0, state: 'waiting', position: 1 },
      { peerId: 'cleo', name: 'b.txt', bytes: 0, state: 'waiting', position: 2 }
    ])
    assert.deepEqual(uploads.fetchersOf('bafy'), ['ann'])
    now = 61_000
    assert.deepEqual(uploads.list(), [])
  })

  it('still lists an upload an hour later if every byte was sent or the recipient began to share the file', () => {
    const offered = new Set<string>()
    const uploads = new Uploads({
      ...IDLE_UPLOAD_PORTS,
      clock,
      isProvider: (peer, root) => offered.has(`${peer} ${root}`)
    })
    const states = () => uploads.list().map(({ peerId, state, sentAt }) => `${peerId} ${state} ${sentAt}`)
    const film = { ...file, size: 10 }
    for (const peer of ['ann', 'bob', 'cleo']) uploads.onSent(peer, film, 6)
    now = 1_000
    uploads.onSent('ann', film, 4)
    offered.add('bob bafy')
    assert.deepEqual(states(), ['bob arrived 0', 'cleo sending 0', 'ann sent 1000'])
    // The upload stays `arrived` even if the peer deletes the file later.
    offered.clear()
    now = 3_600_000
    assert.deepEqual(states(), ['bob arrived 0', 'ann sent 1000'])
  })

  it('does not reassign the slot of a slow peer while a block is in flight', () => {
    const uploads = new Uploads({ ...IDLE_UPLOAD_PORTS, clock, slots: 1 })
    uploads.requestSlot('ann', file)
    uploads.trackSending('ann', 'begins')
    for (; now < 30_000; now += 1_000) uploads.touch('ann')
    assert.equal(uploads.requestSlot('bob', file).kind, 'busy')
    uploads.trackSending('ann', 'ends')
    now += 11_000
    assert.equal(uploads.requestSlot('bob', file).kind, 'go')
  })
})
