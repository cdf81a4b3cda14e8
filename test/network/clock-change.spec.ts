import assert from 'node:assert/strict'
import { randomBytes, randomUUID } from 'node:crypto'
import { readdir, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { cidText } from '../../src/content/index.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent } from './send-nodes.ts'

const SOON = { within: 20_000 }
const DAY_MS = 86_400_000
const { signal } = new AbortController()

/** Starts Ana and Ben. Ben is connected to Ana, and has an adjustable clock. */
async function startPair(nodes: LocalNodes, anaOptions = {}) {
  const clock = { shiftMs: 0, now: (): number => Date.now() + clock.shiftMs, timers: systemClock.timers }
  const listen = [`/memory/${randomUUID()}`]
  const startAna = () => nodes.start('ana', [], { listen, ...anaOptions })
  const ana = await startAna()
  const ben = await nodes.start('ben', [ana], { clock })
  const folder = dirname(await nodes.write('Trip/note', 'note'))
  await ana.node.share(folder)
  await ana.node.scan(undefined, { signal })
  return { ana, ben, clock, startAna, link: (await ana.node.link(folder)).plainLink }
}

describe('A node whose clock is changed', () => {
  it('warns that its clock is wrong when three neighbours agree on a different time', async () => {
    await using nodes = await LocalNodes.inMemory()
    const others = await Promise.all(['ana', 'cy', 'dan'].map(name => nodes.start(name)))
    const ben = await nodes.start('ben', others, { clock: { now: () => Date.now() - DAY_MS } })
    const note = await nodes.write('note', 'note')
    for (const { node } of others) await node.share(note)
    await eventually(
      () => assert.partialDeepStrictEqual(ben.node.status().warningDetails, [{ reason: 'wrong-clock' }]),
      SOON
    )
  })

  for (const [direction, shiftMs] of Object.entries({ back: -DAY_MS, forward: DAY_MS }))
    it(`redials its source and finishes a waiting download after the clock is set ${direction}`, async () => {
      await using nodes = await LocalNodes.inMemory()
      const { ana, ben, clock, startAna, link } = await startPair(nodes)
      await ana.stop()
      const interrupt = async () => {
        await eventually(() => assert.match(ben.node.downloads()[0]!.sources[0]!.state, /^left/), SOON)
        clock.shiftMs = shiftMs
        await startAna()
      }
      const [{ path }] = await Promise.all([getSent(ben, link, 50_000), interrupt()])
      assert.deepEqual(await readdir(path), ['note'])
    })

  it("starts a followed folder's update that is queued behind stalled downloads after the clock is set back", async () => {
    await using nodes = await LocalNodes.inMemory()
    const { ben, clock, link } = await startPair(nodes)
    const lost = Array.from({ length: 4 }, () => cidText('raw', randomBytes(32)))
    await Promise.all(lost.map(cid => assert.rejects(getSent(ben, cid, 100), /no source/)))
    clock.shiftMs = -DAY_MS
    await ben.node.follows.add({ target: link })
    await eventually(() => assert.equal(ben.node.follows.list()[0]!.state, 'up-to-date'), SOON)
  })

  it('stops showing a future "up to date as of" time for a followed folder after the clock is corrected', async () => {
    await using nodes = await LocalNodes.inMemory()
    const { ben, clock, link } = await startPair(nodes)
    const asOf = () => ben.node.follows.list()[0]!.asOf!
    clock.shiftMs = DAY_MS
    await ben.node.follows.add({ target: link })
    await eventually(() => asOf() > Date.now(), SOON)
    clock.shiftMs = 0
    await nodes.write('Trip/new', 'new')
    await eventually(() => asOf() <= Date.now(), SOON)
  })

  it('replaces the stalled update of a followed folder with a newer folder version after the clock is set back', async () => {
    await using nodes = await LocalNodes.inMemory()
    const { ana, ben, clock, link } = await startPair(nodes, { rates: { upload: 1e6 } })
    const film = await nodes.write('Trip/film', randomBytes(20e6))
    await ana.node.scan(undefined, { signal })
    const { path } = await ben.node.follows.add({ target: link })
    await eventually(() => ben.node.downloads()[0]!.bytesDone > 1e6, SOON)
    clock.shiftMs = -DAY_MS
    await rm(film)
    await eventually(() => assert.equal(ben.node.follows.list()[0]!.state, 'up-to-date'), SOON)
    assert.deepEqual(await readdir(path), ['note'])
  })
})
