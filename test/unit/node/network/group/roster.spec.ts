import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import {
  internetConsent,
  stateAfterInvitation,
  supersedes
} from '../../../../../src/node/network/group/internet-option.ts'
import { MAX_HOPS, MAX_ROSTER_SIZE, Roster } from '../../../../../src/node/network/group/roster.ts'

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g']

/** A network of rosters whose links can be toggled. The envelope of a record is its signer's name. */
class Mesh {
  readonly rosters = new Map(NAMES.map(name => [name, new Roster(name)]))
  readonly #links = new Set<string>()
  now = 1_000_000

  constructor() {
    for (const [name, roster] of this.rosters) roster.put(name, record(name))
  }

  neighbours(name: string): string[] {
    return NAMES.filter(other => this.#links.has([name, other].sort().join()))
  }

  toggle(a: string, b: string): void {
    const link = [a, b].sort().join()
    if (!this.#links.delete(link)) return void this.#links.add(link)
    this.rosters.get(a)!.onDisconnected(b)
    this.rosters.get(b)!.onDisconnected(a)
  }

  /** Exchanges messages until no roster has anything left to send. */
  settle(): void {
    for (let round = 0, isQuiet = false; !isQuiet; round++) {
      assert.ok(round < 4 * MAX_HOPS, 'the exchange ends')
      isQuiet = true
      for (const [name, roster] of this.rosters) {
        const neighbours = this.neighbours(name)
        roster.update(
          { devices: new Set(NAMES), isMember: () => true, connected: neighbours, neighbours },
          this.now
        )
        for (const other of neighbours) {
          const { states, records } = roster.updatesFor(other, this.now)
          const receiver = this.rosters.get(other)!
          for (const signer of records.map(String)) receiver.put(signer, record(signer))
          roster.onRecordsRequested(other, receiver.onDeviceStates(name, states, this.now))
          if (states.length + records.length > 0) isQuiet = false
        }
      }
    }
  }

  component(name: string): string[] {
    const found = new Set([name])
    for (const each of found) for (const other of this.neighbours(each)) found.add(other)
    return [...found].sort()
  }
}

function record(name: string) {
  return { seq: 1, nickname: name, addresses: [], envelope: Buffer.from(name) }
}

describe('the roster of a group', () => {
  it('marks exactly the transitively connected devices as online, and knows their nicknames @slow', async () => {
    const link = fc.shuffledSubarray(NAMES, { minLength: 2, maxLength: 2 })
    await fc.assert(
      fc.property(fc.array(fc.array(link, { maxLength: 6 }), { maxLength: 8 }), steps => {
        const mesh = new Mesh()
        for (const changes of steps) {
          for (const [a, b] of changes) mesh.toggle(a!, b!)
          mesh.settle()
          for (const [name, roster] of mesh.rosters) {
            const online = NAMES.filter(other => roster.isOnline(other))
            assert.deepEqual(online, mesh.component(name))
            assert.deepEqual(
              online.map(other => roster.recordOf(other)?.nickname),
              online
            )
          }
        }
      }),
      { numRuns: 60 }
    )
  })

  it('sends a newly connected device the last-seen time of an offline device', () => {
    const mesh = new Mesh()
    mesh.toggle('a', 'b')
    mesh.settle()
    mesh.toggle('a', 'b')
    mesh.settle()
    const leftAt = mesh.now
    mesh.now += 3_600_000
    mesh.toggle('a', 'c')
    mesh.settle()
    assert.equal(mesh.rosters.get('c')!.lastSeenAt('b'), leftAt)
  })

  it('keeps the newest record of a device, and a bounded number of devices', () => {
    const roster = new Roster('a')
    assert.ok(roster.put('b', { ...record('new'), seq: 2 }))
    assert.equal(roster.put('b', record('old')), false)
    for (let i = 0; i < MAX_ROSTER_SIZE; i++) roster.put(`device ${i}`, record('x'))
    assert.deepEqual([roster.entries().length, roster.recordOf('b')?.nickname], [MAX_ROSTER_SIZE, 'new'])
  })
})

describe("a group's setting for finding members through an Internet DHT", () => {
  const rendezvous = { secret: new Uint8Array(32), nodes: ['dht.example.org:1'] }
  const on = { ...rendezvous, seq: 5, isOn: true }

  it('takes effect only if the user has consented to the DHT nodes that the setting names', () => {
    const answer = { isYes: true, nodes: rendezvous.nodes }
    assert.equal(internetConsent(on), 'asking')
    assert.equal(internetConsent({ ...on, answer }), 'on')
    assert.equal(internetConsent({ ...on, answer: { ...answer, isYes: false } }), 'declined')
    assert.equal(internetConsent({ ...on, nodes: [], answer }), 'asking')
    assert.equal(internetConsent({ ...on, isOn: false, answer }), undefined)
  })

  it('takes the value with the higher sequence number when two values conflict, and is off if the numbers are equal', () => {
    const off = { ...on, isOn: false }
    assert.deepEqual([supersedes(off, on), supersedes(on, off), supersedes(on, on)], [true, false, false])
    assert.deepEqual([supersedes({ ...on, seq: 6 }, off), supersedes({ ...off, seq: 4 }, on)], [true, false])
  })

  it("needs no separate consent if the user's invitation names the DHT, but does not inherit consent from an earlier membership", () => {
    const joined = stateAfterInvitation(rendezvous, undefined, false)
    assert.equal(internetConsent(joined), 'on')
    assert.ok(supersedes({ ...on, seq: 1, isOn: false }, joined))
    assert.equal(internetConsent(stateAfterInvitation(undefined, joined, true)), 'on')
    assert.equal(internetConsent(stateAfterInvitation(undefined, joined, false)), 'asking')
  })
})
