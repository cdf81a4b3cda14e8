import assert from 'node:assert/strict'
import { Testnet } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'

const MINUTE = 60_000

async function neighboursOf(net: Testnet, indexes: number[]): Promise<string[]> {
  const peers = await Promise.all(indexes.map(i => net.node(i).peers()))
  return peers.flat().flatMap(({ neighbour, peerId }) => (neighbour ? peerId : []))
}

describe('two halves without a bootstrap node', () => {
  const test = perTest()
  const cases = [
    { size: 7, minutes: 1 },
    { size: 7, minutes: 25 },
    { size: 7, minutes: 25, restart: true },
    { size: 14, minutes: 1 },
    { size: 14, minutes: 25 }
  ]

  for (const { size, minutes, restart } of cases)
    it(`of ${size} nodes rejoin after ${minutes} min${restart ? ', although all nodes restarted meanwhile' : ''}`, async () => {
      const net = test.use(
        await Testnet.start({
          nodes: 1,
          time: 'virtual',
          link: { delayMs: 20 },
          node: { dial: true, dht: true }
        })
      )
      const all: number[] = []
      while (all.length < 2 * size) {
        all.push((await net.add([0])).index)
        await net.sleep(2_000)
      }
      await net.node(0).stop()
      await net.sleep(MINUTE)
      const before = (await neighboursOf(net, all)).length

      const [odd, even] = [all.filter(i => i % 2 === 1), all.filter(i => i % 2 === 0)]
      net.cut(odd, even)
      await net.sleep(MINUTE)
      if (restart) for (const i of all) await net.restart(i)
      await net.sleep((minutes - 1) * MINUTE)
      await net.shareFile(1, 'minutes.txt')
      net.restore(odd, even)

      await net.sleep(90_000)
      const across = (await neighboursOf(net, odd)).filter(peer =>
        even.some(i => net.node(i).peerId === peer)
      )
      assert.ok(across.length >= 7, `${across.length} links`)
      assert.equal((await net.node(2).search('minutes')).hits.length, 1)

      await net.sleep(5 * MINUTE)
      const after = (await neighboursOf(net, all)).length
      console.log(`      ${across.length} links across; ${before} neighbours before, ${after} after`)
      assert.ok(after <= 1.25 * before, `${after} neighbours, ${before} before`)

      const since = performance.now()
      await net.sleep(2 * MINUTE)
      assert.deepEqual(
        net.trace({ since }).filter(({ type }) => type === 'hello'),
        []
      )
    })
})
