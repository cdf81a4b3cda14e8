import assert from 'node:assert/strict'
import { seededRandom } from '../../../src/base/random.ts'
import { Swarm } from '../../../src/swarm/index.ts'
import { BLOCK_BYTES } from '../../../src/wire/limits.ts'

const BLOCKS = 1_000
const PEERS = ['ann', 'bob', 'cid', 'dan']

/** Four sources and a disk in virtual time. `sendMs` and `writeMs`: what one block takes. */
function download(sendMs: (peer: string, now: number) => number, writeMs: (now: number) => number) {
  const swarm = new Swarm({ blocks: BLOCKS }, seededRandom(1))
  const sources = PEERS.map(peer => ({ peer, asked: [] as number[], sent: 0 }))
  const received: Array<[string, number]> = []
  for (const peer of PEERS) swarm.addSource(peer, 'all', 0)
  let now = 1
  for (; !swarm.isDone; now++) {
    const requests = swarm.tick(now).filter(action => action.kind === 'request')
    for (const source of sources) {
      const { peer, asked } = source
      asked.push(...(requests.find(request => request.peer === peer)?.blocks ?? []))
      const block = now % sendMs(peer, now) === 0 ? asked.shift() : undefined
      if (block === undefined) continue
      source.sent++
      swarm.onBytes(peer, BLOCK_BYTES, now)
      swarm.onReceived(peer, block, now)
      received.push([peer, block])
    }
    if (now % writeMs(now) === 0) for (const written of received.splice(0, 1)) swarm.onBlock(...written, now)
  }
  return { ms: now, sent: sources.map(({ sent }) => sent) }
}

describe('a download from several sources', () => {
  it('uses only the fastest one when that keeps the disk busy', () => {
    const { ms, sent } = download(
      peer => (peer === 'cid' ? 2 : 16),
      () => 4
    )
    assert.ok((sent[2] as number) > 0.9 * BLOCKS, `${sent}`)
    assert.ok(ms < 1.02 * 4 * BLOCKS, `${ms} ms`)
  })

  for (const sendMs of [10, 100, 1_000]) {
    it(`keeps the speed of all together when each takes ${sendMs} ms for a block`, () => {
      const { ms } = download(
        () => sendMs,
        () => 1
      )
      assert.ok(ms < (1.01 * BLOCKS * sendMs) / PEERS.length, `${ms} ms`)
    })
  }

  it('loses little when pauses of the disk make it try one source in vain', () => {
    const { ms } = download(
      () => 10,
      now => (now % 50 < 15 ? Number.POSITIVE_INFINITY : 1)
    )
    assert.ok(ms < (1.08 * BLOCKS * 10) / PEERS.length, `${ms} ms`)
  })

  it('returns to the others when the fastest one falls silent', () => {
    const fastMs = (now: number): number => (now < 1_000 ? 2 : Number.POSITIVE_INFINITY)
    const { ms } = download(
      (peer, now) => (peer === 'ann' ? fastMs(now) : 8),
      () => 4
    )
    assert.ok(ms < 1.2 * 4 * BLOCKS, `${ms} ms`)
  })
})
