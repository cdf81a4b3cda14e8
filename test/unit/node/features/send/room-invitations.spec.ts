import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { SendEvent } from '../../../../../src/node/api/api.ts'
import { groupLabelSchema } from '../../../../../src/node/api/group-shapes.ts'
import {
  RoomInvitations,
  type RoomPorts,
  roomLabel
} from '../../../../../src/node/features/send/room-invitations.ts'
import { ManualClock } from '../../../../support/manual-clock.ts'

const PEERS = Array.from({ length: 100 }, (_, i) => `peer${i}`)

/** Opens a room whose send reports that all of `PEERS` have received their files. */
function openRoom(invite: RoomPorts['invite'] = async label => label) {
  const clock = new ManualClock()
  const membership = {
    state: { devices: [] },
    removedInvitations: new Set()
  } as unknown as RoomPorts['membership']
  const room = new RoomInvitations({
    membership,
    invite,
    store: async (_name, link) => link,
    clock,
    onError() {}
  })
  async function* send(_path: string, signal: AbortSignal): AsyncGenerator<SendEvent> {
    yield { type: 'code', code: 'code', command: '' }
    yield { type: 'progress', receivers: PEERS.map(peerId => ({ peerId, hasAll: true })) } as SendEvent
    if (!signal.aborted) await once(signal, 'abort')
  }
  const last = Array.fromAsync(room.run(send, new AbortController().signal)).then(events => events.at(-1))
  return { room, clock, last }
}

describe('the invitations of a room', () => {
  it('end after 30 minutes @slow', async () => {
    const { room, clock, last } = openRoom()

    await clock.advance(30 * 60_000 - 1_000)
    assert.equal(await room.fileFor('peer1', 'ana'), 'ana~eer1\n(room code)\n')
    await clock.advance(2_000)

    assert.partialDeepStrictEqual(await last, { reason: 'expired' })
    assert.equal(await room.fileFor('peer1', 'ana'), undefined)
  })

  it('end after 100 devices', async () => {
    const { room, clock, last } = openRoom()

    const files = await Promise.all([...PEERS, 'late'].map(peer => room.fileFor(peer, 'ana')))
    await clock.advance(1_000)

    assert.equal(files.indexOf(undefined), 100)
    assert.partialDeepStrictEqual(await last, { reason: 'full' })
  })

  it('refuse a 101st device while the others are still fetching theirs', async () => {
    const { room } = openRoom()

    const files = await Promise.all(
      [...PEERS, 'late', 'peer0'].map(peer => room.fileFor(`other ${peer}`, 'ana'))
    )

    assert.deepEqual(files.slice(100), [undefined, files[0]])
  })

  it('end with the error of an invitation that cannot be created', async () => {
    const { room, last } = openRoom(() => Promise.reject(new Error('the disk is full')))

    await Promise.all([assert.rejects(last, /disk is full/), room.fileFor('peer1', 'ana')])
  })

  it('have valid and distinct labels, whatever the devices are called', () => {
    for (const name of [undefined, ' ', 'a\nb', 'x'.repeat(64), `${'x'.repeat(51)}😀`]) {
      const first = roomLabel('peer7f3k', name, new Set())
      const label = roomLabel('peer7f3k', name, new Set([first]))
      assert.deepEqual(groupLabelSchema.parse({ label }), { label: `${first} (2)` })
    }
  })
})
