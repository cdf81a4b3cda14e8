/**
 * The simulated shared files: their words, and the nodes that have them. Only numbers are stored; names are
 * generated on demand.
 *
 * The probability that a file has r copies falls as r^-2.3, so about 70 % of the files exist once, and at
 * most 5 % of the nodes have any one file. A quarter of the nodes share nothing; the library sizes of the
 * others are log-normal. A name has five words, whose frequencies follow the Zipf-Mandelbrot law.
 *
 * For heavy-tailed libraries only a uniform sample is stored, from which query targets are drawn. The other
 * files that match a query are generated on demand, each with a single copy.
 */
import { binarySearchFirst } from '../base/binary-search-first.ts'
import type { Random } from '../base/ports.ts'
import { seededRandom } from '../base/random.ts'
import { boxMuller, hash32 } from './hashed-random.ts'
import type { WorldOptions } from './options.ts'
import { PackedLists } from './packed-lists.ts'

export interface SimLibraryOptions extends Pick<WorldOptions, 'nodes' | 'filesPerNode'> {
  random: Random
}

export const VOCABULARY_SIZE = 200_000
export const WORDS_PER_FILE = 5
const COPIES_EXPONENT = 2.3
/** The maximum fraction of the nodes that have the same file. */
const MAX_COPY_FRACTION = 0.05
const FREE_RIDERS = 0.25
/** The standard deviation of the logarithm of a library's size. */
const LIBRARY_SIZE_SPREAD = 1.2
/** The probability of the word with 0-based rank i is proportional to 1 / (i + WORD_OFFSET). */
const WORD_OFFSET = 51
/**
 * The log-normal parameters of heavy-tailed libraries. They are assumptions, because no measured distribution
 * is published.
 */
const HEAVY = { median: 3_000, spread: 2, most: 1_000_000 }
/** The average number of files per node that are stored as the sample of a heavy-tailed library. */
const SAMPLE_PER_NODE = 30

export class SimLibrary {
  readonly nodes: number
  /**
   * The number of distinct files that the simulator holds in memory, excluding those generated for queries.
   */
  readonly files: number
  /** The sampling factor: how many file copies in the simulated network each copy in memory represents. */
  readonly scale: number
  /** The maximum number of copies of one file. */
  readonly maxCopies: number
  readonly #words: Uint32Array
  readonly #providers: PackedLists
  readonly #filesOfNode: PackedLists
  readonly #filesOfWord: PackedLists
  readonly #cumulativeWordWeights = cumulativeSums(VOCABULARY_SIZE, i => 1 / (i + WORD_OFFSET))
  readonly #cumulativeSizes: Float64Array
  readonly #isHeavy: boolean
  readonly #seed: number
  /**
   * The files generated for queries, numbered from `files` upwards. `#generatedFor` maps a query's words to
   * their numbers.
   */
  readonly #generated: Array<{ words: Uint32Array; providers: Uint32Array }> = []
  readonly #generatedFor = new Map<string, number[]>()

  constructor(options: SimLibraryOptions) {
    const { nodes, filesPerNode, random } = options
    this.nodes = nodes
    this.maxCopies = Math.max(2, Math.floor(nodes * MAX_COPY_FRACTION))
    this.#isHeavy = filesPerNode === 'heavy'
    this.#cumulativeSizes = cumulativeSums(nodes, () =>
      this.#isHeavy ? drawHeavyLibrarySize(random) : drawLibrarySize(random)
    )
    const stored = nodes * (filesPerNode === 'heavy' ? SAMPLE_PER_NODE : filesPerNode)
    const total = this.#cumulativeSizes.at(-1) as number
    const copies = assignCopies(
      this.#isHeavy ? Math.min(total, stored) : stored,
      this.#cumulativeSizes,
      this.maxCopies,
      random
    )
    this.scale = this.#isHeavy ? Math.max(1, total / stored) : 1
    this.files = copies.files
    this.#providers = new PackedLists(copies.file, copies.node, copies.files)
    this.#filesOfNode = new PackedLists(copies.node, copies.file, options.nodes)
    this.#words = drawWords(copies.files, this.#cumulativeWordWeights, random)
    const fileOfWord = Uint32Array.from(this.#words, (_, i) => Math.floor(i / WORDS_PER_FILE))
    this.#filesOfWord = new PackedLists(this.#words, fileOfWord, VOCABULARY_SIZE)
    this.#seed = this.#words[0] ?? 0
  }

  wordsOf(file: number): Uint32Array {
    return (
      this.#generated[file - this.files]?.words ??
      this.#words.subarray(file * WORDS_PER_FILE, (file + 1) * WORDS_PER_FILE)
    )
  }

  /** Returns the nodes that have a file. */
  providersOf(file: number): Uint32Array {
    if (file >= this.files) return this.#generated[file - this.files]!.providers
    return this.#providers.get(file)
  }

  /** Returns the number of files that a node shares, including those outside the stored sample. */
  fileCountOf(node: number): number {
    const stored = this.filesOf(node).length
    return this.#isHeavy
      ? Math.max(stored, (this.#cumulativeSizes[node] as number) - (this.#cumulativeSizes[node - 1] ?? 0))
      : stored
  }

  /** Returns the fraction of all file names that contain a word. */
  wordProbability(word: number): number {
    return WORDS_PER_FILE / (word + WORD_OFFSET) / (this.#cumulativeWordWeights.at(-1) as number)
  }

  /** Returns those of a node's files that the simulator holds in memory. */
  filesOf(node: number): Uint32Array {
    return this.#filesOfNode.get(node)
  }

  filesWith(word: number): Uint32Array {
    return this.#filesOfWord.get(word)
  }

  /** Returns the files whose names contain all the words. */
  filesWithAll(words: readonly number[]): number[] {
    const rarest = words.reduce((a, b) => (this.filesWith(b).length < this.filesWith(a).length ? b : a))
    const found: number[] = []
    for (const file of this.filesWith(rarest)) {
      const has = this.wordsOf(file)
      if (words.every(word => has.includes(word))) found.push(file)
    }
    return this.scale === 1 ? found : [...found, ...this.#generateFiles(words)]
  }

  #generateFiles(words: readonly number[]): number[] {
    const key = String(words)
    const known = this.#generatedFor.get(key)
    if (known !== undefined) return known
    const random = seededRandom(words.reduce((seed, word) => hash32(seed, word, 0), this.#seed))
    const unstored = (this.#cumulativeSizes.at(-1) as number) * (1 - 1 / this.scale)
    // Each further query word has one fewer word position available in the file name.
    const expected = words.reduce(
      (count, word, i) => count * this.wordProbability(word) * (1 - i / WORDS_PER_FILE),
      unstored
    )
    const files: number[] = []
    // Draw a Poisson-distributed number of files with mean `expected`, by summing exponentially distributed
    // gaps.
    const gap = (): number => -Math.log(1 - random.next())
    for (let at = gap(); at < expected; at += gap()) {
      const others = drawWords(1, this.#cumulativeWordWeights, random).filter(word => !words.includes(word))
      files.push(this.files + this.#generated.length)
      this.#generated.push({
        words: Uint32Array.from([...words, ...others].slice(0, WORDS_PER_FILE)),
        providers: Uint32Array.of(drawFrom(this.#cumulativeSizes, random))
      })
    }
    this.#generatedFor.set(key, files)
    return files
  }
}

/**
 * Assigns copies of successive files to nodes until there are `wanted` copies. `file[i]` has a copy at
 * `node[i]`.
 */
function assignCopies(wanted: number, cumulativeSizes: Float64Array, maxCopies: number, random: Random) {
  const file = new Uint32Array(wanted + maxCopies)
  const node = new Uint32Array(wanted + maxCopies)
  const copiesUpTo = cumulativeSums(maxCopies, i => (i + 1) ** -COPIES_EXPONENT)
  let files = 0
  let length = 0
  while (length < wanted) {
    const copies = drawFrom(copiesUpTo, random) + 1
    const providers = new Set<number>()
    // The largest libraries are drawn repeatedly, so a popular file may end up with fewer copies than
    // intended.
    for (let tries = 0; providers.size < copies && tries < 4 * copies; tries++) {
      providers.add(drawFrom(cumulativeSizes, random))
    }
    for (const provider of providers) {
      file[length] = files
      node[length++] = provider
    }
    files++
  }
  return { files, file: file.slice(0, length), node: node.slice(0, length) }
}

function drawLibrarySize(random: Random): number {
  const size = Math.exp(LIBRARY_SIZE_SPREAD * boxMuller(1 - random.next(), random.next()))
  return random.next() < FREE_RIDERS ? 0 : size
}

function drawHeavyLibrarySize(random: Random): number {
  const size = HEAVY.median * Math.exp(HEAVY.spread * boxMuller(1 - random.next(), random.next()))
  return random.next() < FREE_RIDERS ? 0 : Math.min(HEAVY.most, Math.ceil(size))
}

function drawWords(files: number, upTo: Float64Array, random: Random): Uint32Array {
  const words = new Uint32Array(files * WORDS_PER_FILE)
  for (let start = 0; start < words.length; start += WORDS_PER_FILE) {
    for (let i = start; i < start + WORDS_PER_FILE;) {
      const word = drawFrom(upTo, random)
      if (words.subarray(start, i).includes(word)) continue
      words[i++] = word
    }
  }
  return words
}

/** Returns the cumulative sums of `weight(0)`, `weight(1)` and so on. */
function cumulativeSums(count: number, weight: (i: number) => number): Float64Array {
  const upTo = new Float64Array(count)
  let sum = 0
  for (let i = 0; i < count; i++) {
    sum += weight(i)
    upTo[i] = sum
  }
  return upTo
}

/** Draws a random index, given the cumulative weights in `upTo`. */
function drawFrom(upTo: Float64Array, random: Random): number {
  const last = upTo.length - 1
  const point = random.next() * (upTo[last] as number)
  return binarySearchFirst(last, i => (upTo[i] as number) > point)
}
