/**
 * Generates file names like those of a file-sharing network. Each has five words, and word k has a frequency
 * proportional to 1 / k^0.9.
 */
import { hash } from 'node:crypto'
import type { Entry } from '../src/wire/entry.ts'
import { cidFromBytes } from '../src/wire/ids.ts'

const WORDS = 200_000
const WORDS_PER_NAME = 5
const EXTENSIONS = ['mp4', 'jpg', 'mp3', 'pdf', 'txt']
const MIMES = ['video/mp4', 'image/jpeg', 'audio/mpeg', 'application/pdf', 'text/plain']

/** The cumulative sums of 1 / k^0.9, for binary search. */
const sums = new Float64Array(WORDS)
for (let k = 0, sum = 0; k < WORDS; k++) {
  sum += 1 / (k + 1) ** 0.9
  sums[k] = sum
}

/** Returns the word of rank k. Lower ranks are more frequent. */
export function wordOfRank(k: number): string {
  return `w${k.toString(36)}`
}

export class Names {
  #state: number

  constructor(seed: number) {
    this.#state = seed >>> 0
  }

  /** Returns a random file name that ends in `number` and an extension. */
  next(number: number): string {
    const words = Array.from({ length: WORDS_PER_NAME }, () => wordOfRank(this.#zipf()))
    return `${words.join(' ')} ${number}.${EXTENSIONS[number % EXTENSIONS.length]}`
  }

  entry(number: number): Entry {
    const name = this.next(number)
    const digest = hash('sha256', `${number}`, 'buffer')
    return {
      cid: cidFromBytes(Buffer.concat([Uint8Array.of(1, 0x55, 0x12, 32), digest])),
      name,
      path: `share/${name}`,
      size: number,
      mime: MIMES[number % MIMES.length] as string,
      modified: 1_700_000_000_000 + number
    }
  }

  #zipf(): number {
    const wanted = this.#random() * (sums[WORDS - 1] as number)
    let low = 0
    let high = WORDS - 1
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((sums[middle] as number) < wanted) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Returns the next number of a mulberry32 generator, in [0, 1). */
  #random(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0
    let t = this.#state
    t = Math.imul(t ^ (t >>> 15), t | 1)
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61)
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32
  }
}
