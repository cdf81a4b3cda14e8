import assert from 'node:assert/strict'
import { random, Testnet } from '../../src/testnet/index.ts'
import { checkFloodLaw } from '../network/model/flood-law.ts'
import { IS_SOAK } from './soak.ts'

const HISTORIES = IS_SOAK ? 200 : 10

describe('An explicit flood', () => {
  it(`reaches the nodes that a breadth-first search finds, in ${HISTORIES} random networks`, async () => {
    let repeated = 0
    for (let i = 0; i < HISTORIES; i++) repeated += await checkFloodLaw(3 + i)

    assert.ok(repeated > 0, 'no flood was repeated')
  })

  it('reaches all of 300 real nodes', async () => {
    const link = { delayMs: 25 }
    await using net = await Testnet.start({ nodes: 300, topology: random(3), seed: 5, time: 'virtual', link })

    const { done } = await net.node(299).search({ text: 'nothing', strategy: 'flood' })
    const { firstRound, nodes } = done.stages.find(({ stage }) => stage === 'flood')!
    assert.deepEqual([firstRound!.nodes < 299, nodes, done.truncated], [true, 299, false])
  })
})
