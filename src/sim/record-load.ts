/**
 * The load on each index server when few nodes are servers: the records of every word, on the servers nearest
 * to it.
 *
 * Records under two-word keys are not counted, nor those left on servers that are no longer the nearest.
 */
import { INDEX_RECORD_LIMITS, MemoryRecordStore } from '../search/word-index/index.ts'
import type { Entry } from '../wire/entry.ts'
import { encodedPartSizes } from '../wire/index-message.ts'
import { type SimLibrary, VOCABULARY_SIZE } from './library.ts'
import type { WorldOptions } from './options.ts'
import type { SimulatedFileNames } from './simulated-file-names.ts'

/** The parts of a `World` that determine the servers' loads. */
export interface LoadWorld {
  readonly options: WorldOptions
  readonly library: SimLibrary
  readonly names: SimulatedFileNames
}

export interface ServerLoad {
  /** The number of records that the server stores. */
  records: number
  /** The fraction of the submitted records (after the per-word limits) that fit in the server's store. */
  accepted: number
  /** The number of distinct providers of the stored records. */
  providers: number
}

export const NO_LOAD: Readonly<ServerLoad> = { records: 0, accepted: 1, providers: 0 }

/** Computes the load of each server. @param holdersOf - returns the servers that store a word */
export function computeServerLoads(
  world: LoadWorld,
  holdersOf: (word: number) => number[]
): Map<number, ServerLoad> {
  const { library, names, options } = world
  const wordsAt = new Map<number, number[]>()
  for (let word = 0; word < VOCABULARY_SIZE; word++) {
    if (library.filesWith(word).length === 0) continue
    for (const server of holdersOf(word)) {
      if (wordsAt.get(server)?.push(word) === undefined) wordsAt.set(server, [word])
    }
  }
  const capacity = capacityFor(names.entryOf(0, library.wordsOf(0)))
  const countedAt = new Int32Array(options.nodes).fill(-1)
  const loads = new Map<number, ServerLoad>()
  for (const [server, words] of wordsAt) {
    const load = { ...NO_LOAD }
    let submitted = 0
    for (const word of words) {
      const limit = submitted + INDEX_RECORD_LIMITS.perKey
      for (const file of library.filesWith(word)) {
        if (submitted === limit) break
        const holders = library.providersOf(file)
        const count = Math.min(holders.length, INDEX_RECORD_LIMITS.providersPerCid, limit - submitted)
        for (let i = 0; i < count; i++) {
          const provider = holders[i] as number
          if (submitted++ >= capacity || countedAt[provider] === server) continue
          countedAt[provider] = server
          load.providers++
        }
      }
    }
    load.records = Math.min(submitted, capacity)
    load.accepted = load.records / submitted
    loads.set(server, load)
  }
  return loads
}

/**
 * Returns how many records of this size fit in an index server's store, under both its count and its byte
 * limit.
 */
function capacityFor(item: Entry): number {
  const store = new MemoryRecordStore<number, number, Entry>({
    idOf: ({ cid }) => cid,
    cidOf: ({ cid }) => cid,
    sizeOf: encodedPartSizes.entry,
    matches: () => true
  })
  store.put(0, { provider: 0, item, expiresAt: 0 })
  return Math.min(INDEX_RECORD_LIMITS.records, Math.ceil(INDEX_RECORD_LIMITS.bytes / store.bytes))
}
