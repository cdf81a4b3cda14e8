/**
 * Compares the records that the simulator assumes a node publishes with the records that a real publisher
 * sends to holders.
 */
import assert from 'node:assert/strict'
import { seededRandom } from '../../../src/base/random.ts'
import { IndexPublisher } from '../../../src/search/word-index/index.ts'
import { PublishedRecords } from '../../../src/sim/published-records.ts'
import { wordFromId } from '../../../src/sim/simulated-file-names.ts'
import { World } from '../../../src/sim/world.ts'

/**
 * Compares only the largest libraries, because only they approach a limit. Returns the highest number of
 * distinct words among them.
 */
export function comparePublished(options: { nodes: number; filesPerNode: number; compared: number }): number {
  const { nodes, filesPerNode, compared } = options
  const world = new World({ nodes, seed: 2, filesPerNode })
  const { library } = world
  const published = new PublishedRecords(library)
  const bySize = Array.from({ length: nodes }, (_, node) => node).sort(
    (a, b) => library.filesOf(b).length - library.filesOf(a).length
  )
  let mostWords = 0
  for (const node of bySize.slice(0, compared)) {
    const chosen = chosenBy(world, node)
    const words = new Set<number>()
    for (const file of library.filesOf(node)) {
      for (const word of library.wordsOf(file)) {
        words.add(word)
        assert.equal(
          published.has(node, word, file),
          chosen.has(`${word} ${file}`),
          `${node} ${word} ${file}`
        )
      }
    }
    mostWords = Math.max(mostWords, words.size)
  }
  return mostWords
}

/** Returns the word-file pairs that a real publisher sends for `node`. */
function chosenBy({ library, index }: World, node: number): Set<string> {
  const files = [...library.filesOf(node)]
  const numbers = new Map(
    files.flatMap(file => Array.from(library.wordsOf(file), word => [wordFromId(word), word] as const))
  )
  const publisher = new IndexPublisher<number, number, number>(
    {
      keyOf: words => index.keySpace.keyOf(words.map(text => numbers.get(text) as number)),
      wordsOf: file => Array.from(library.wordsOf(file), wordFromId),
      idOf: String,
      modifiedTimeOf: () => 0,
      sizeOf: () => 100,
      space: index.keySpace,
      random: seededRandom(1)
    },
    0
  )
  publisher.applyChanges(files, [], 0)
  const chosen = new Set<string>()
  for (let now = 0; ; now += 10_000) {
    const commands = publisher.tick(now, { isIndexed: true, refreshMs: Number.MAX_SAFE_INTEGER })
    if (commands.length === 0) return chosen
    for (const command of commands) {
      const stores = command.kind === 'locate' ? publisher.onServersLocated(command.key, [1], now) : []
      for (const store of stores) {
        if (store.kind !== 'store') continue
        for (const file of store.items) chosen.add(`${numbers.get(store.words[0] ?? '')} ${file}`)
        const verdicts = store.items.map(() => 'stored' as const)
        publisher.onStored(store.key, store.to, { verdicts, closer: [] }, now)
      }
    }
  }
}
