/**
 * Draws the decoys of this node's searches from the names that it knows, another one each time for the same peer.
 */
import type { PeerKey, Random } from '../../base/ports.ts'
import { SeenTable } from '../../base/seen-table.ts'
import { matches, type ParsedQuery, parseQuery } from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import { decoyText } from './decoy-text.ts'

/** So many names are enough to keep for a while, ms: reading them takes some milliseconds. */
const ENOUGH_NAMES = 128
const NAMES_MS = 10 * 60_000
/** How long and of how many peers the text of the last decoy is remembered. */
const LAST_MS = 60 * 60_000
const MAX_LAST = 1_024

export interface DecoysOptions {
  /** Names of files that are known: a few hundred will do. */
  names(): readonly string[]
  /** Whether a file that is known fits. */
  isKnown(decoy: ParsedQuery): boolean
  random: Random
}

export class Decoys {
  readonly #options: DecoysOptions
  readonly #last: SeenTable<PeerKey, string>
  #names: readonly string[] = []
  #namesUntil = Number.NEGATIVE_INFINITY

  constructor(options: DecoysOptions, now: number) {
    this.#options = options
    this.#last = new SeenTable({ lifetimeMs: LAST_MS, capacity: MAX_LAST }, now)
  }

  /**
   * One for `peer`, which gave hits for `query`. Undefined: too little is known to make one up.
   *
   * @param found - by this search so far: the decoy must not fit it
   */
  draw(peer: PeerKey, query: ParsedQuery, found: Iterable<Entry>, now: number): ParsedQuery | undefined {
    const { names, isKnown, random } = this.#options
    if (now >= this.#namesUntil) {
      this.#names = names()
      this.#namesUntil = now + (this.#names.length < ENOUGH_NAMES ? 0 : NAMES_MS)
    }
    const text = decoyText({
      names: this.#names,
      queryWords: query.wireWords,
      previous: this.#last.get(peer)?.split(' '),
      isKnown: drawn => {
        const decoy = parseQuery(drawn, now)
        return Iterator.from(found).some(entry => matches(decoy, entry)) || isKnown(decoy)
      },
      random
    })
    if (text === undefined) return undefined
    this.#last.set(peer, text, now)
    return parseQuery(text, now)
  }
}
