/**
 * Checks the simulator's constructed steady state of the index against a step-by-step run of the real rules.
 */
import assert from 'node:assert/strict'
import { ServerTable } from '../../../src/search/word-index/index.ts'
import { commonPrefixBits } from '../../../src/sim/key-space.ts'
import { QueryMatches } from '../../../src/sim/query-matches.ts'
import { World } from '../../../src/sim/world.ts'
import { comparePublished } from './compare-published.ts'
import { compareRecords } from './compare-records.ts'

describe('contacts of a virtual node', () => {
  const world = new World({ nodes: 2_000, seed: 9, sessionMs: 3_600_000 })
  const { keySpace, contacts, churn } = world.index
  const known = (node: number): number[] =>
    Array.from({ length: 32 }, (_, bits) => contacts.bucket(node, bits)).flat()

  it('are ranked as a real routing table would rank them @slow', () => {
    for (let node = 0; node < 20; node++) {
      const table = new ServerTable<number, number>({
        self: node,
        space: keySpace,
        commonPrefixBits: peer => commonPrefixBits(keySpace.prefixOf(node), keySpace.prefixOf(peer))
      })
      for (const peer of known(node)) table.add(peer, { isProven: true })
      for (let word = 0; word < 20; word++) {
        const key = keySpace.keyOf([word])
        assert.deepEqual(
          contacts.nearest(node, key, 16),
          table.nearest(key, 16),
          `node ${node}, word ${word}`
        )
      }
    }
  })

  it('are about 12 % offline if peer sessions last an hour, and all online if there is no churn', () => {
    const all = Array.from({ length: 200 }, (_, node) => known(node)).flat()
    const dead = all.filter(peer => !churn.isAlive(peer)).length / all.length
    assert.ok(dead > 0.09 && dead < 0.15, `${dead}`)
    const still = new World({ nodes: 500, seed: 9 }).index
    assert.ok(still.contacts.nearest(3, still.keySpace.keyOf([1]), 64).every(peer => peer < 500))
  })
})

describe('the records that a virtual node publishes', () => {
  it('match those of a real publisher @slow', () => {
    comparePublished({ nodes: 60, filesPerNode: 15, compared: 2 })
  })
})

describe('index records', () => {
  it('are stored on the five servers closest to their word if there is no churn', () => {
    const world = new World({ nodes: 300, seed: 4 })
    const { keySpace, records } = world.index
    for (const file of [1, 50, 700]) {
      const words = [...world.library.wordsOf(file)]
      const matches = new QueryMatches(world, words)
      const [word = 0] = words
      const key = keySpace.keyOf([word])
      const near = Array.from({ length: 300 }, (_, node) => node).sort((a, b) => keySpace.compare(key, a, b))
      const provider = world.library.providersOf(file)[0] as number
      const has = near.slice(0, 12).map(node => {
        const { hits } = records.find(node, matches, [word])
        return hits.some(({ item, providers }) => item === file && providers.includes(provider))
      })
      const expected = near
        .slice(0, 12)
        .filter(node => node !== provider)
        .slice(0, 5)
      assert.deepEqual(
        near.slice(0, 12).filter((_, i) => has[i]),
        expected
      )
    }
  })

  it('are distributed as in a network after hours of churn and republishing @slow', () => {
    compareRecords({ nodes: 200, words: 80, records: 1_000, tolerance: 0.06 })
  })
})
