/**
 * Compares the simulator's constructed placement of index records with the placement that results from churn
 * and republishing.
 *
 * Three statistics must agree: the probability that each of the closest servers has a record, the number of
 * holders per record, and the lookup success rate.
 */
import assert from 'node:assert/strict'
import { LOOKUP_CLOSEST_SERVERS, SERVERS_PER_KEY } from '../../../src/search/word-index/index.ts'
import { QueryMatches } from '../../../src/sim/query-matches.ts'
import { World } from '../../../src/sim/world.ts'
import { EvolvedRecords } from './evolved-records.ts'

const SESSION_MS = 3_600_000
/** The number of closest servers that are checked for each record. */
const CHECKED_SERVERS = 20
export interface RecordComparison {
  nodes: number
  /**
   * The number of words published at any time in the evolved network, and of records sampled in the
   * constructed one.
   */
  words: number
  records: number
  /**
   * The allowed difference between two fractions, doubled for the holder counts. Not all of the difference is
   * random: docs/teaching/simulator.md lists what the model omits.
   */
  tolerance: number
}

export function compareRecords({ nodes, words, records, tolerance }: RecordComparison): void {
  const constructed = summary(constructedHeld(nodes, records))
  const evolved = summary(evolvedHeld(nodes, words))
  for (const [statistic, part] of Object.entries(constructed)) {
    const other = evolved[statistic] as number
    const shown = `${statistic}: constructed ${share(part)}, evolved ${share(other)}`
    const allowed = statistic.endsWith('holders') ? 2 * tolerance : tolerance
    assert.ok(Math.abs(part - other) < allowed, shown)
  }
}

/** Returns, for each record in the constructed network, which of the closest servers have it. */
function constructedHeld(nodes: number, wanted: number): boolean[][] {
  const held: boolean[][] = []
  for (let seed = 1; held.length < wanted; seed++) {
    const enough = Math.min(wanted, held.length + 500)
    const world = new World({ nodes, seed, sessionMs: SESSION_MS })
    const { keySpace, records } = world.index
    for (let file = 0; file < world.library.files && held.length < enough; file++) {
      const [provider] = world.library.providersOf(file)
      if (provider === undefined || world.library.providersOf(file).length > 1) continue
      const words = [...world.library.wordsOf(file)]
      const [word = 0] = words
      const key = keySpace.keyOf([word])
      const matches = new QueryMatches(world, words)
      const near = Array.from({ length: nodes }, (_, node) => node)
        .filter(node => node !== provider)
        .sort((a, b) => keySpace.compare(key, a, b))
      held.push(
        near
          .slice(0, CHECKED_SERVERS)
          .map(node => records.find(node, matches, [word]).hits.some(({ item }) => item === file))
      )
    }
    world.clear()
  }
  return held
}

/** Returns the same samples as `constructedHeld`, by simulating the network over time. */
function evolvedHeld(nodes: number, words: number): boolean[][] {
  const { churn } = new World({ nodes, seed: 1, sessionMs: SESSION_MS }).index
  const index = new EvolvedRecords({ nodes, words, sessionMs: SESSION_MS, refreshMs: churn.refreshMs })
  index.advance(2 * SESSION_MS)
  const held: boolean[][] = []
  for (let i = 0; i < 30; i++) {
    index.advance(SESSION_MS / 15)
    held.push(...index.held(CHECKED_SERVERS))
  }
  return held
}

/** Returns the compared statistics, as fractions of all records. */
function summary(held: readonly boolean[][]): Record<string, number> {
  const part = (is: (has: boolean[]) => boolean): number => held.filter(is).length / held.length
  const ranks = Array.from({ length: CHECKED_SERVERS }, (_, rank) => [
    `rank ${rank}`,
    part(has => has[rank] === true)
  ])
  const counts = Array.from({ length: SERVERS_PER_KEY + 2 }, (_, count) => [
    `${count} holders`,
    part(has => has.filter(Boolean).length === count)
  ])
  const found = part(has => has.slice(0, LOOKUP_CLOSEST_SERVERS).includes(true))
  const mean = held.flat().filter(Boolean).length / held.length / SERVERS_PER_KEY
  return Object.fromEntries([...ranks, ...counts, ['found', found], ['holders, of five', mean]])
}

function share(value: number): string {
  return value.toFixed(3)
}
