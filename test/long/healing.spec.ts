import assert from 'node:assert/strict'
import type { Testnet } from '../../src/testnet/index.ts'
import { neighboursOf, selfOrganising } from '../network/self-organising.ts'
import { perTest } from '../support/per-test.ts'

const MINUTE = 60_000

const linksOf = async (net: Testnet, indexes: number[]): Promise<number[]> =>
  (await Promise.all(indexes.map(index => neighboursOf(net, index)))).flat()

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
      const net = test.use(await selfOrganising({ nodes: 2 * size + 1 }))
      const all = net.nodes.slice(1).map(({ index }) => index)
      await net.node(0).stop()
      await net.sleep(MINUTE)
      const before = (await linksOf(net, all)).length

      const [odd, even] = [all.filter(i => i % 2 === 1), all.filter(i => i % 2 === 0)]
      net.cut(odd, even)
      await net.sleep(MINUTE)
      if (restart) for (const i of all) await net.restart(i)
      await net.sleep((minutes - 1) * MINUTE)
      await net.shareFile(1, 'minutes.txt')
      net.restore(odd, even)

      await net.sleep(90_000)
      const across = (await linksOf(net, odd)).filter(index => even.includes(index))
      assert.ok(across.length >= 7, `${across.length} links`)
      assert.equal((await net.node(2).search('minutes')).hits.length, 1)

      await net.sleep(5 * MINUTE)
      const after = (await linksOf(net, all)).length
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
