/**
 * Who shares what: files with their words, and the nodes that have copies. Numbers only; names are made when asked for.
 *
 * Copies of a file fall as r^-2.3, so about 70 % of the files exist once, and at most 5 % of the nodes have one. A quarter
 * of the nodes shares nothing, the others' collections are log-normal. A name has five words, and how often a word occurs
 * follows Zipf and Mandelbrot.
 *
 * Of heavy-tailed libraries only a uniform sample is stored, from which the targets of queries are drawn. The other files that
 * match a query are generated when it is asked, as single copies.
 */
import { firstIndex } from '../base/first-index.ts'
import type { Random } from '../base/ports.ts'
import { seededRandom } from '../base/random.ts'
import { hash32, normalOf } from './hashed-random.ts'
import type { WorldOptions } from './options.ts'
import { PackedLists } from './packed-lists.ts'

export interface SimLibraryOptions extends Pick<WorldOptions, 'nodes' | 'filesPerNode'> {
  random: Random
}

export const WORDS = 200_000
export const WORDS_PER_FILE = 5
const COPIES_EXPONENT = 2.3
/** Part of the nodes that may have a copy of one file. */
const MOST_COPIES = 0.05
const FREE_RIDERS = 0.25
/** Deviation of the logarithm of a collection's size. */
const COLLECTION_SPREAD = 1.2
/** Chance of the word of rank i, counted from 0, is as 1 / (i + this). */
const WORD_OFFSET = 51
/** Heavy-tailed libraries are log-normal, too. These figures are assumptions: no measured distribution is published. */
const HEAVY = { median: 3_000, spread: 2, most: 1_000_000 }
/** Of these, the copies that are stored for each node, on average. */
const SAMPLE_PER_NODE = 30

export class SimLibrary {
  readonly nodes: number
  /** Those that are stored. */
  readonly files: number
  /** Copies in the network for each one that is stored. */
  readonly scale: number
  /** Most copies that a file may have. */
  readonly mostCopies: number
  readonly #words: Uint32Array
  readonly #holders: PackedLists
  readonly #filesOfNode: PackedLists
  readonly #filesOfWord: PackedLists
  readonly #wordUpTo = sums(WORDS, i => 1 / (i + WORD_OFFSET))
  readonly #shareUpTo: Float64Array
  readonly #isHeavy: boolean
  readonly #seed: number
  /** Files that were generated for queries, numbered from `files` on; and their numbers, by the words of the query. */
  readonly #generated: Array<{ words: Uint32Array; holders: Uint32Array }> = []
  readonly #generatedFor = new Map<string, number[]>()

  constructor(options: SimLibraryOptions) {
    const { nodes, filesPerNode, random } = options
    this.nodes = nodes
    this.mostCopies = Math.max(2, Math.floor(nodes * MOST_COPIES))
    this.#isHeavy = filesPerNode === 'heavy'
    this.#shareUpTo = sums(nodes, () => (this.#isHeavy ? heavyCollection(random) : collection(random)))
    const stored = nodes * (filesPerNode === 'heavy' ? SAMPLE_PER_NODE : filesPerNode)
    const total = this.#shareUpTo.at(-1) as number
    const copies = placeCopies(
      this.#isHeavy ? Math.min(total, stored) : stored,
      this.#shareUpTo,
      this.mostCopies,
      random
    )
    this.scale = this.#isHeavy ? Math.max(1, total / stored) : 1
    this.files = copies.files
    this.#holders = new PackedLists(copies.file, copies.node, copies.files)
    this.#filesOfNode = new PackedLists(copies.node, copies.file, options.nodes)
    this.#words = drawWords(copies.files, this.#wordUpTo, random)
    const fileOfWord = Uint32Array.from(this.#words, (_, i) => Math.floor(i / WORDS_PER_FILE))
    this.#filesOfWord = new PackedLists(this.#words, fileOfWord, WORDS)
    this.#seed = this.#words[0] ?? 0
  }

  wordsOf(file: number): Uint32Array {
    return (
      this.#generated[file - this.files]?.words ??
      this.#words.subarray(file * WORDS_PER_FILE, (file + 1) * WORDS_PER_FILE)
    )
  }

  /** Nodes that have a copy. */
  holdersOf(file: number): Uint32Array {
    if (file >= this.files) return this.#generated[file - this.files]!.holders
    return this.#holders.of(file)
  }

  /** All files of a node, stored or not. */
  sizeOf(node: number): number {
    const stored = this.filesOf(node).length
    return this.#isHeavy
      ? Math.max(stored, (this.#shareUpTo[node] as number) - (this.#shareUpTo[node - 1] ?? 0))
      : stored
  }

  /** The share of all names that have a word. */
  chanceOf(word: number): number {
    return WORDS_PER_FILE / (word + WORD_OFFSET) / (this.#wordUpTo.at(-1) as number)
  }

  /** Those that are stored. */
  filesOf(node: number): Uint32Array {
    return this.#filesOfNode.of(node)
  }

  filesWith(word: number): Uint32Array {
    return this.#filesOfWord.of(word)
  }

  /** Files that have all the words. */
  filesWithAll(words: readonly number[]): number[] {
    const rarest = words.reduce((a, b) => (this.filesWith(b).length < this.filesWith(a).length ? b : a))
    const found: number[] = []
    for (const file of this.filesWith(rarest)) {
      const has = this.wordsOf(file)
      if (words.every(word => has.includes(word))) found.push(file)
    }
    return this.scale === 1 ? found : [...found, ...this.#generate(words)]
  }

  #generate(words: readonly number[]): number[] {
    const key = String(words)
    const known = this.#generatedFor.get(key)
    if (known !== undefined) return known
    const random = seededRandom(words.reduce((seed, word) => hash32(seed, word, 0), this.#seed))
    const unstored = (this.#shareUpTo.at(-1) as number) * (1 - 1 / this.scale)
    // Each further word has one place less in the name.
    const expected = words.reduce(
      (count, word, i) => count * this.chanceOf(word) * (1 - i / WORDS_PER_FILE),
      unstored
    )
    const files: number[] = []
    // A Poisson process of rate 1, run for the expected count.
    const gap = (): number => -Math.log(1 - random.next())
    for (let at = gap(); at < expected; at += gap()) {
      const others = drawWords(1, this.#wordUpTo, random).filter(word => !words.includes(word))
      files.push(this.files + this.#generated.length)
      this.#generated.push({
        words: Uint32Array.from([...words, ...others].slice(0, WORDS_PER_FILE)),
        holders: Uint32Array.of(drawFrom(this.#shareUpTo, random))
      })
    }
    this.#generatedFor.set(key, files)
    return files
  }
}

/** Places copies of one file after the other until there are enough. `file[i]` has a copy at `node[i]`. */
function placeCopies(wanted: number, shareUpTo: Float64Array, mostCopies: number, random: Random) {
  const file = new Uint32Array(wanted + mostCopies)
  const node = new Uint32Array(wanted + mostCopies)
  const copiesUpTo = sums(mostCopies, i => (i + 1) ** -COPIES_EXPONENT)
  let files = 0
  let length = 0
  while (length < wanted) {
    const copies = drawFrom(copiesUpTo, random) + 1
    const holders = new Set<number>()
    // The largest collections are drawn again and again, so a popular file may end with fewer copies than it should.
    for (let tries = 0; holders.size < copies && tries < 4 * copies; tries++) {
      holders.add(drawFrom(shareUpTo, random))
    }
    for (const holder of holders) {
      file[length] = files
      node[length++] = holder
    }
    files++
  }
  return { files, file: file.slice(0, length), node: node.slice(0, length) }
}

function collection(random: Random): number {
  const size = Math.exp(COLLECTION_SPREAD * normalOf(1 - random.next(), random.next()))
  return random.next() < FREE_RIDERS ? 0 : size
}

function heavyCollection(random: Random): number {
  const size = HEAVY.median * Math.exp(HEAVY.spread * normalOf(1 - random.next(), random.next()))
  return random.next() < FREE_RIDERS ? 0 : Math.min(HEAVY.most, Math.ceil(size))
}

function drawWords(files: number, upTo: Float64Array, random: Random): Uint32Array {
  const words = new Uint32Array(files * WORDS_PER_FILE)
  for (let start = 0; start < words.length; start += WORDS_PER_FILE) {
    for (let i = start; i < start + WORDS_PER_FILE; ) {
      const word = drawFrom(upTo, random)
      if (words.subarray(start, i).includes(word)) continue
      words[i++] = word
    }
  }
  return words
}

/** Running sums of `weight(0)`, `weight(1)` and so on. */
function sums(count: number, weight: (i: number) => number): Float64Array {
  const upTo = new Float64Array(count)
  let sum = 0
  for (let i = 0; i < count; i++) {
    sum += weight(i)
    upTo[i] = sum
  }
  return upTo
}

/** An index, with the chances of which `upTo` holds the running sums. */
function drawFrom(upTo: Float64Array, random: Random): number {
  const last = upTo.length - 1
  const point = random.next() * (upTo[last] as number)
  return firstIndex(last, i => (upTo[i] as number) > point)
}
