import assert from 'node:assert/strict'
import { ring, Testnet } from '../../src/testnet/index.ts'
import { VirtualTime } from '../../src/testnet/time/virtual-time.ts'
import { perTest } from '../support/per-test.ts'

const NODES = 6
const LINK = { delayMs: 50, rate: 125_000 }
/**
 * Gossipsub fires two; the checks of connections, addresses and the data folder three; slower timers about
 * two.
 */
const MAX_TIMERS_PER_SECOND = 7.5

/** Lets the network settle, then counts all timers of the process for a minute. */
async function assertIdle(net: Testnet): Promise<void> {
  const time = VirtualTime.current ?? assert.fail('time is not virtual')
  await net.sleep(60_000)

  const before = time.firedTimers
  await net.sleep(60_000)
  const rate = (time.firedTimers - before) / NODES / 60
  assert.ok(rate <= MAX_TIMERS_PER_SECOND, `${rate} timers per node and second`)
}

describe('an idle node', () => {
  const test = perTest()

  it('fires few timers, also after a search and a download @long', async () => {
    const net = test.use(await Testnet.start({ nodes: NODES, topology: ring, link: LINK, time: 'virtual' }))
    await assertIdle(net)

    for (let i = 0; i < NODES; i++) {
      const { cid } = await net.shareFile(i, `note ${i}.txt`)
      await net.known(cid)
      const neighbour = net.node((i + 1) % NODES)
      await neighbour.search({ text: 'note', strategy: 'flood' })
      await neighbour.get({ target: cid })
    }
    await assertIdle(net)
  })
})
