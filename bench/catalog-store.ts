/**
 * The child process of the `catalog` benchmark. Fills a file index with synthetic rows, reopens it, queries
 * it, and prints one line of JSON.
 */

import { statSync } from 'node:fs'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { SqliteFileIndex } from '../src/adapters/sqlite/index.ts'
import { parseQuery } from '../src/catalog/index.ts'
import { Library } from '../src/node/network/library/library.ts'
import type { NewRow } from '../src/node/network/library/ports.ts'
import { PublicLibrary } from '../src/node/network/library/public-library.ts'
import { systemClock } from '../src/node/timing/system-clock.ts'
import { StoreSearch } from '../src/search/index.ts'
import { Names, wordOfRank } from './names.ts'
import { Times } from './times.ts'

interface QueryStats {
  p50: number
  p99: number
  cpuP99: number
  hits: number
}

const BATCH = 5_000
const QUERIES = 200

const [folder = '', count = '100000'] = process.argv.slice(2)
const entries = Number(count)
const path = join(folder, `files-${entries}.db`)
const self = '12D3KooWBench'
const section = { id: 'bench', name: 'share', root: '/share' }
const onError = (error: unknown): never => {
  throw error
}
const open = (): SqliteFileIndex => new SqliteFileIndex(path, { now: Date.now, onError, onCorrupt: onError })

const names = new Names(1)
function rowAt(i: number): NewRow {
  const { path, cid, mime, size, modified } = names.entry(i)
  const file = {
    absolute: `/${path}`,
    size,
    mtimeNs: BigInt(modified) * 1_000_000n,
    inode: BigInt(i),
    birthtimeNs: 0n
  }
  return { path: path.slice(path.indexOf('/') + 1), cid, mime, file, since: null, isMusic: false }
}

const filling = open()
const began = performance.now()
for (let i = 0; i < entries; i += BATCH)
  await filling.write(
    section,
    Array.from({ length: Math.min(BATCH, entries - i) }, (_, k) => rowAt(i + k)),
    []
  )
await filling.updatePages({ sections: [section.id], blocked: [], keep: [] })
const fillMs = performance.now() - began
await filling.close()

const reopening = performance.now()
const index = open()
const reopenMs = performance.now() - reopening
const library = new Library({
  now: Date.now,
  isStranger: () => false,
  self,
  index,
  isBlocked: () => false,
  onError
})
const store = new PublicLibrary({
  self,
  clock: systemClock,
  library,
  index,
  blockedCids: () => [],
  onChanged: () => {}
})
library.add({
  id: section.id,
  holdOptions: { audience: 'all' },
  isShown: true,
  listing: 'whole',
  listedShares: () => []
})

const queries = {
  rare: (i: number) => wordOfRank(20_000 + 97 * i),
  common: (i: number) => wordOfRank(50 + i),
  'very common': (i: number) => ['share', 'ext:mp4', wordOfRank(0), wordOfRank(1)][i % 4] as string,
  'two common': (i: number) => `${wordOfRank(i % 10)} ${wordOfRank(10 + (i % 7))}`,
  'common and large': (i: number) => `${wordOfRank(i % 10)} size:>${Math.floor(entries / 2)}`,
  'common and among the largest': (i: number) => `${wordOfRank(i % 10)} size:>${entries - 1_000}`
}
// Times the same steps as a real search: lookup, grouping by cid, and ranking.
const clock = { now: () => 1_750_000_000_000 }
const livePeers = () => new Set<string>()
const lookup = new StoreSearch({
  self,
  nickname: 'bench',
  store,
  nicknameOf: () => undefined,
  livePeers,
  clock
})
const times: Record<string, QueryStats> = {}
for (const [kind, text] of Object.entries(queries)) {
  const took = new Times()
  let hits = 0
  for (let i = 0; i < QUERIES; i++) {
    took.measure(() => {
      hits += lookup.find(parseQuery(text(i), clock.now()), false).hits.length
    })
  }
  times[kind] = { p50: took.wall(0.5), p99: took.wall(0.99), cpuP99: took.cpu(0.99), hits: hits / QUERIES }
}
global.gc?.()
console.log(
  JSON.stringify({
    entries,
    perSecond: Math.round((entries / fillMs) * 1_000),
    reopenMs,
    times,
    megabytes: statSync(path).size / 1e6,
    rss: process.memoryUsage.rss() / 1e6
  })
)
await index.close()
