import assert from 'node:assert/strict'
import {
  type AnnounceRoundOutcome,
  AnnounceSchedule
} from '../../../../src/adapters/libp2p/rendezvous/announce-schedule.ts'
import { PublicAddressMonitor } from '../../../../src/adapters/libp2p/rendezvous/public-address-monitor.ts'

const nodes = [1, 2, 3, 4].map(port => ({ host: '192.0.2.1', port }))
/**
 * Builds the replies of DHT nodes that observe these ports. A port of 0 means that the node does not reply.
 */
const pongs = (ports: readonly number[], host = '203.0.113.1') =>
  ports.flatMap((port, i) => (port === 0 ? [] : { from: nodes[i]!, to: { host, port } }))

describe('PublicAddressMonitor', () => {
  const started = (beatMs?: number) => {
    const watch = new PublicAddressMonitor(beatMs)
    watch.nodesToPing(nodes)
    assert.equal(watch.classify(pongs([7, 8, 9]), 0), 'unchanged')
    return watch
  }

  for (const [what, replies, verdict] of [
    ['random but stable ports', pongs([7, 8, 9]), 'unchanged'],
    ['one node that disagrees', pongs([7, 8, 1]), 'unchanged'],
    ['two silent nodes', pongs([0, 0, 9]), 'unchanged'],
    ['new ports', pongs([1, 1, 9]), 'moved'],
    ['a new IP address', pongs([7, 8, 9], '203.0.113.2'), 'moved'],
    ['no reply', [], 'silent'],
    ['no reply that can be compared', pongs([0, 0, 0, 7]), 'silent']
  ] as const)
    it(`reports the status ${verdict} when its pings yield ${what}`, () =>
      assert.equal(started().classify(replies, 15_000), verdict))

  it('detects that the machine was suspended, even if its address is unchanged', () => {
    assert.equal(started().classify(pongs([7, 8, 9]), 3_600_000), 'suspended')
  })

  it('replaces a DHT node that does not respond to pings', () => {
    const watch = started()
    watch.classify(pongs([7, 0, 9]), 15_000)
    assert.deepEqual(watch.nodesToPing(nodes), [nodes[0], nodes[2], nodes[3]])
  })

  it('pings more often behind a NAT that expires mappings quickly, until the node leaves that network', () => {
    const next = (beatMs: number, at: number, host?: string) => {
      const watch = started(beatMs)
      watch.classify(pongs([1, 1, 1], host), at)
      return watch.intervalMs
    }
    assert.equal(next(15_000, 15_000), 7_500)
    assert.equal(next(3_000, 3_000), 3_000)
    assert.equal(next(15_000, 60_000), 15_000)
    assert.equal(next(3_000, 3_000, '203.0.113.2'), 15_000)
  })
})

describe('AnnounceSchedule', () => {
  const seconds = (pace: AnnounceSchedule, outcome: AnnounceRoundOutcome, length: number) =>
    Array.from({ length }, () => pace.nextDelayMs(outcome) / 1_000)

  it('announces at short intervals after a start or restart, and then only at the renewal interval', () => {
    const pace = new AnnounceSchedule()
    assert.deepEqual(seconds(pace, 'settled', 6), [1, 2, 4, 8, 600, 600])
    pace.restart()
    assert.deepEqual(seconds(pace, 'settled', 2), [1, 2])
  })

  it('keeps retrying with backoff while a member is not connected', () => {
    assert.deepEqual(seconds(new AnnounceSchedule(), 'seeking', 10), [1, 2, 4, 8, 16, 32, 64, 128, 256, 300])
  })

  it('retries often during an outage, and resets the backoff afterwards', () => {
    const pace = new AnnounceSchedule()
    seconds(pace, 'settled', 6)
    assert.deepEqual(seconds(pace, 'failed', 6), [1, 2, 4, 8, 15, 15])
    assert.deepEqual(seconds(pace, 'settled', 2), [1, 2])
  })
})
