/**
 * Measures searches of a library that is too large to cache, three hops away:
 * `npm run bench -- library [--files 100000] [--runs 5]`.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { SearchQuery } from '../src/node/api/api.ts'
import {
  eventually,
  line,
  type ProcessNode,
  type SearchOutcome,
  type TestNode,
  Testnet
} from '../src/testnet/index.ts'
import { describeMachine } from './machine.ts'
import { formatP50P99 } from './search-stats.ts'

const MATCHES = 500
/** Lets the rate limits of links and providers recover between two searches, ms. */
const PAUSE_MS = 1_000

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { files: { type: 'string', default: '100000' }, runs: { type: 'string', default: '5' } }
  })
  const [files, runs] = [Number(values.files), Number(values.runs)]
  console.log(`${describeMachine()}\n`)
  await using net = await Testnet.start({ nodes: 4, topology: line, isolation: 'process' })
  const [requester, neighbour, , owner] = net.nodes as [TestNode, ProcessNode, TestNode, TestNode]
  await owner.share(writeLibrary(join(owner.folder, 'music'), files))
  const isListed = async (node: TestNode): Promise<boolean> => {
    const { coverage, gaps } = (await node.search({ text: 'cid0', strategy: 'index' })).done
    return coverage.files === files && gaps.every(({ reason }) => reason === 'horizon')
  }
  await eventually(async () => await wait(PAUSE_MS, await isListed(requester)), {
    within: 60_000 + 3 * files
  })

  console.log('| search | hits | gaps | end, p50 / p99 |\n| - | - | - | - |')
  const measure = async (name: string, request: SearchQuery, times = runs): Promise<void> => {
    const outcomes: Array<SearchOutcome & { ms: number }> = []
    for (let i = 0; i < times; i++) {
      await wait(PAUSE_MS)
      const start = performance.now()
      outcomes.push({ ...(await requester.search(request)), ms: performance.now() - start })
    }
    const hits = Math.min(...outcomes.map(({ done }) => done.hits))
    const gaps = new Set(outcomes.flatMap(({ done }) => done.gaps.map(({ reason }) => reason)))
    console.log(
      `| ${name} | ${hits} | ${[...gaps].join(', ') || 'none'} | ${formatP50P99(outcomes.map(({ ms }) => ms))} |`
    )
  }
  await measure('a rare word', { text: 'nocturne' })
  await measure(`${MATCHES} matches`, { text: 'waltz', all: true })
  await measure('the first page of a word in every name', { text: 'track' })
  await measure('an exact name among a tenth of all files', { text: 'love song' })
  console.log(`| its first row | ${(await requester.search('love song')).hits[0]?.name} | | |`)
  await measure('a misspelt word', { text: 'nocturme' })
  await measure('a filter that nothing matches', { text: 'size:>1GB' })
  await measure('every file', { text: 'mp3', all: true }, 1)
  process.kill(neighbour.pid, 'SIGSTOP')
  try {
    await measure('a rare word, the neighbour frozen', { text: 'nocturne' }, 1)
  } finally {
    process.kill(neighbour.pid, 'SIGCONT')
  }

  const newcomer = await net.add([owner.index])
  await eventually(() => isListed(newcomer), { within: 30_000 })
  await wait(10 * PAUSE_MS)
  const { exchange } = await newcomer.stats()
  console.log(
    `\ncatalog traffic of a node that joins: ${(exchange?.['bytes-in'] ?? 0) + (exchange?.['bytes-out'] ?? 0)} bytes`
  )
}

function writeLibrary(root: string, files: number): string {
  for (let i = 0; i < files; i++) {
    const folder = join(root, `artist${Math.floor(i / 120)}`, `album${Math.floor(i / 12)}`)
    if (i % 12 === 0) mkdirSync(folder, { recursive: true })
    const kind = i === 7 ? ' nocturne' : i % Math.floor(files / MATCHES) === 0 ? ' waltz' : ''
    const name = i === 1 ? 'Love Song' : `track ${i}${kind}${i % 10 === 3 ? ' song of love' : ''}`
    writeFileSync(join(folder, `${name}.mp3`), String(i))
  }
  return root
}
