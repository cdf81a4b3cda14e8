/**
 * Generates the queries: two or three words from the name of a file that exists once, a few times or often,
 * or words that occur together in no name.
 */
import type { Random } from '../base/ports.ts'
import { sample, seededRandom } from '../base/random.ts'
import { WORDS_PER_FILE } from './library.ts'
import type { World } from './world.ts'

export const QUERY_CLASSES = ['singleton', 'rare', 'popular', 'none'] as const
export type QueryClass = (typeof QUERY_CLASSES)[number]

export interface SimQuery {
  class: QueryClass
  requester: number
  words: number[]
  /** The file that the user is searching for. Undefined for the class `none`. */
  target: number | undefined
}

const MAX_RARE_COPIES = 9
/** The minimum number of copies of a popular file: this fraction of the nodes, clamped to `min` and `max`. */
const POPULAR = { share: 1 / 50, min: 10, max: 100 }
const SPARE_TRIES = 1_000

/**
 * Draws `count` queries of one class, or fewer if the network lacks such files. The same virtual network
 * gives the same queries.
 */
export function sampleQueries(world: World, queryClass: QueryClass, count: number): SimQuery[] {
  const random = seededRandom(world.saltedSeed('queries') + QUERY_CLASSES.indexOf(queryClass))
  const targets = queryClass === 'none' ? [] : targetsOf(world, queryClass)
  const queries: SimQuery[] = []
  for (let tries = 0; queries.length < count && tries < 2 * count + SPARE_TRIES; tries++) {
    const query =
      queryClass === 'none' ? withoutTarget(world, random) : withTarget(world, queryClass, targets, random)
    if (query !== undefined) queries.push(query)
  }
  return queries
}

function targetsOf({ library, options }: World, queryClass: QueryClass): number[] {
  const popular = Math.max(POPULAR.min, Math.min(POPULAR.max, Math.floor(options.nodes * POPULAR.share)))
  const [min, max] =
    queryClass === 'singleton'
      ? [1, 1]
      : queryClass === 'rare'
        ? [2, MAX_RARE_COPIES]
        : [popular, Number.POSITIVE_INFINITY]
  const targets: number[] = []
  for (let file = 0; file < library.files; file++) {
    const copies = library.providersOf(file).length
    if (copies >= min && copies <= max) targets.push(file)
  }
  return targets
}

/**
 * Draws a query by an honest node for a target that another honest node has. Returns undefined if the draw is
 * unsuitable.
 */
function withTarget(
  world: World,
  queryClass: QueryClass,
  targets: readonly number[],
  random: Random
): SimQuery | undefined {
  const target = targets[Math.floor(random.next() * targets.length)]
  const requester = Math.floor(random.next() * world.options.nodes)
  const count = random.next() < 0.5 ? 2 : 3
  if (target === undefined || !world.isHonest(requester)) return undefined
  const holders = world.library.providersOf(target)
  if (holders.includes(requester) || !holders.some(holder => world.isHonest(holder))) return undefined
  return {
    class: queryClass,
    requester,
    words: sample([...world.library.wordsOf(target)], count, random),
    target
  }
}

function withoutTarget(world: World, random: Random): SimQuery | undefined {
  const { library, options } = world
  const requester = Math.floor(random.next() * options.nodes)
  const drawWord = (): number => {
    const file = Math.floor(random.next() * library.files)
    return library.wordsOf(file)[Math.floor(random.next() * WORDS_PER_FILE)] as number
  }
  const words = [drawWord(), drawWord()]
  const hasMatches = words[0] === words[1] || library.filesWithAll(words).length > 0
  if (hasMatches || !world.isHonest(requester)) return undefined
  return { class: 'none', requester, words, target: undefined }
}
