/**
 * The matches of one query in the entire network, computed once. Every queried node reads its own matches
 * from here, so this one shared store backs the catalogs of all virtual nodes.
 */
import type { EntryStore, ProviderEntry } from '../catalog/index.ts'
import type { Entry } from '../wire/entry.ts'
import type { KnownProviders } from './known-providers.ts'
import type { SimLibrary } from './library.ts'
import { type SimulatedFileNames, wordFromId } from './simulated-file-names.ts'

/** The parts of a `World` that determine a query's matches. */
interface MatchesWorld {
  readonly library: SimLibrary
  readonly names: SimulatedFileNames
  readonly known: KnownProviders
}

export class QueryMatches {
  readonly #world: MatchesWorld
  /** The numbers of the words that a matching name must all contain. */
  readonly words: readonly number[]
  /** The matching files, newest first. */
  readonly files: readonly number[]
  /** The matching files of each node. */
  readonly #byNode = new Map<number, number[]>()
  readonly #entries = new Map<number, Entry>()
  readonly #fileByCid = new Map<string, number>()

  /** @param isDecoy - the query is a decoy, so no file matches */
  constructor(world: MatchesWorld, words: readonly number[], isDecoy = false) {
    this.#world = world
    this.words = words
    const files = isDecoy ? [] : world.library.filesWithAll(words)
    for (const file of files) {
      const entry = world.names.entryOf(file, world.library.wordsOf(file))
      this.#entries.set(file, entry)
      this.#fileByCid.set(entry.cid, file)
      for (const holder of world.library.providersOf(file)) {
        const has = this.#byNode.get(holder)
        if (has === undefined) this.#byNode.set(holder, [file])
        else has.push(file)
      }
    }
    this.files = files.sort((a, b) => this.entryOf(b).modified - this.entryOf(a).modified)
  }

  /** Returns the entry of a matching file. */
  entryOf(file: number): Entry {
    return this.#entries.get(file) as Entry
  }

  fileOf(cid: string): number | undefined {
    return this.#fileByCid.get(cid)
  }

  /** Returns the matching files that `node` shares. */
  filesSharedBy(node: number): readonly number[] {
    return this.#byNode.get(node) ?? []
  }

  /** Returns a store that searches the own and cached entries of `node`. */
  storeOf(node: number): Pick<EntryStore, 'search' | 'count'> {
    const { known, library, names } = this.#world
    return {
      count: () => library.fileCountOf(node),
      search: (_query, { limit, provider, cursor = '0' }) => {
        const files = provider === undefined ? this.files : this.filesSharedBy(node)
        const matches: ProviderEntry[] = []
        for (let i = Number(cursor); i < files.length; i++) {
          if (matches.length >= limit) return { matches, cursor: String(i) }
          const file = files[i] as number
          for (const holder of provider === undefined ? library.providersOf(file) : [node])
            if (holder === node || known.isKnown(node, holder))
              matches.push({ provider: names.peerOf(holder), entry: this.entryOf(file) })
        }
        return { matches }
      }
    }
  }
}

/** Returns the query text for these word numbers. */
export function queryText(words: readonly number[]): string {
  return words.map(wordFromId).join(' ')
}
