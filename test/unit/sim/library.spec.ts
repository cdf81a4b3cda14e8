import assert from 'node:assert/strict'
import { seededRandom } from '../../../src/base/random.ts'
import { wordsOf } from '../../../src/catalog/index.ts'
import { SimLibrary, VOCABULARY_SIZE, WORDS_PER_FILE } from '../../../src/sim/library.ts'
import { QueryMatches } from '../../../src/sim/query-matches.ts'
import { wordFromId } from '../../../src/sim/simulated-file-names.ts'
import { QUERY_CLASSES, sampleQueries } from '../../../src/sim/workload.ts'
import { World } from '../../../src/sim/world.ts'

describe('the virtual library', () => {
  const nodes = 2_000
  const library = new SimLibrary({ nodes, filesPerNode: 30, random: seededRandom(5) })
  const copies = Array.from({ length: library.files }, (_, file) => library.providersOf(file).length)
  const librarySizes = Array.from({ length: nodes }, (_, node) => library.filesOf(node).length)

  it('has about 70 % of its files on a single node, and none on more than 5 % of the nodes', () => {
    const singletons = copies.filter(count => count === 1).length / library.files
    assert.ok(singletons > 0.65 && singletons < 0.75, `${singletons}`)
    assert.ok(Math.max(...copies) <= nodes / 20)
  })

  it('is spread over three quarters of the nodes, with 30 files per node on average', () => {
    const mean = librarySizes.reduce((sum, size) => sum + size, 0) / nodes
    assert.ok(mean >= 30 && mean < 31, `${mean}`)
    const freeRiders = librarySizes.filter(size => size === 0).length / nodes
    assert.ok(freeRiders > 0.22 && freeRiders < 0.3, `${freeRiders}`)
    // Sizes are log-normal, so the largest library is far above the mean.
    assert.ok(Math.max(...librarySizes) > 300)
  })

  it('names each file with five distinct words, and reuses common words often', () => {
    const uses = new Map<number, number>()
    for (let file = 0; file < library.files; file++) {
      const words = [...library.wordsOf(file)]
      assert.equal(new Set(words).size, WORDS_PER_FILE)
      for (const word of words) uses.set(word, (uses.get(word) ?? 0) + 1)
    }
    // Under the Zipf-Mandelbrot distribution, each top-ranked word makes up 1 in 424 of all words.
    const first = (uses.get(0) ?? 0) / (library.files * WORDS_PER_FILE)
    assert.ok(first > 1 / 600 && first < 1 / 300, `${first}`)
  })

  it('has distinct words that tokenising leaves intact @slow', () => {
    const words = new Set(Array.from({ length: VOCABULARY_SIZE }, (_, number) => wordFromId(number)))
    assert.equal(words.size, VOCABULARY_SIZE)
    assert.deepEqual(wordsOf(`${wordFromId(3)} ${wordFromId(199_999)}`), [wordFromId(3), wordFromId(199_999)])
  })
})

describe('virtual queries', () => {
  const world = new World({ nodes: 1_000, seed: 3, droppers: 0.1, spammers: 0.1 })

  it('are identical for the same seed, and differ for another @slow', () => {
    const again = new World({ nodes: 1_000, seed: 3, droppers: 0.1, spammers: 0.1 })
    const other = new World({ nodes: 1_000, seed: 4, droppers: 0.1, spammers: 0.1 })
    for (const name of QUERY_CLASSES) {
      assert.deepEqual(sampleQueries(world, name, 5), sampleQueries(again, name, 5))
      assert.notDeepEqual(sampleQueries(world, name, 5), sampleQueries(other, name, 5))
    }
  })

  it('target either a file shared by another honest node, or nothing', () => {
    for (const name of QUERY_CLASSES) {
      const queries = sampleQueries(world, name, 40)
      assert.equal(queries.length, 40)
      for (const { requester, target, words } of queries) {
        assert.ok(world.isHonest(requester))
        assert.ok(words.length === 2 || words.length === 3)
        const { files } = new QueryMatches(world, words)
        if (target === undefined) {
          assert.deepEqual(files, [])
          continue
        }
        const holders = [...world.library.providersOf(target)]
        assert.ok(files.includes(target))
        assert.ok(!holders.includes(requester))
        assert.ok(holders.some(holder => world.isHonest(holder)))
        if (name === 'singleton') assert.equal(holders.length, 1)
        if (name === 'rare') assert.ok(holders.length >= 2 && holders.length <= 9)
        if (name === 'popular') assert.ok(holders.length >= 20)
      }
    }
  })
})
