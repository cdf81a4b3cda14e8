/**
 * Measures whether a search ranks the intended result first, compared with one central SQLite FTS5 index
 * ranked by BM25. The paths come from a real folder, and are spread over cached and uncached providers. The
 * search inside documents needs the packages `man-db`, `manpages-dev` and `recollcmd`.
 *
 *   npm run bench -- ranking [names] [text] [--from /usr] [--files 60000] [--documents 1500] [--queries 100]
 */
import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { sample, seededRandom } from '../src/base/random.ts'
import { eventually, star, type TestNode, Testnet } from '../src/testnet/index.ts'
import { printTable } from './lines/lab.ts'
import { describeMachine } from './machine.ts'
import { measureTextRanking } from './text-ranking.ts'
import { median } from './transfer/peers.ts'

const PROVIDERS = 5
const CACHED_PROVIDERS = 2
/** A name is common if more than this many paths contain all its words. */
const COMMON_MATCHES = 200
const MAX_WORDS = 8
/** Keeps the searches within the rate limits of the providers, ms. */
const PAUSE_MS = 100

interface Target {
  text: string
  /** The path of the intended file or folder. */
  path: string
}

const wordsOf = (name: string): string => (name.toLowerCase().match(/[a-z\d]+/g) ?? []).join(' ')
const isAt = (path: string, target: Target): boolean => `${path}/`.startsWith(`${target.path}/`)
const percent = (part: number, all: number): string => `${Math.round((100 * part) / all)} %`

export async function main(args: string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      from: { type: 'string', default: '/usr' },
      files: { type: 'string', default: '60000' },
      documents: { type: 'string', default: '1500' },
      queries: { type: 'string', default: '100' }
    }
  })
  const isChosen = (part: string): boolean => positionals.length === 0 || positionals.includes(part)

  console.log(describeMachine())
  if (isChosen('names')) await measureNameRanking(values.from, Number(values.files), Number(values.queries))
  if (isChosen('text')) await measureTextRanking(Number(values.documents), Number(values.queries))
}

async function measureNameRanking(root: string, fileCount: number, queryCount: number): Promise<void> {
  const random = seededRandom(1)
  const found = realPaths(root, fileCount)
  const each = Math.ceil(found.length / PROVIDERS)
  const paths = found.map((path, i) => `library${Math.floor(i / each)}/${path}`)
  const central = centralIndex(paths)
  console.log(`${paths.length} paths of ${root} at ${PROVIDERS} providers.\n`)

  const cachedEntries = CACHED_PROVIDERS * (each + 1)
  await using net = await Testnet.start({
    nodes: PROVIDERS + 1,
    topology: star,
    isolation: 'process',
    node: { cachedEntries }
  })
  const [requester, ...providers] = net.nodes as [TestNode, ...TestNode[]]
  for (const [i, provider] of providers.entries()) {
    for (const path of paths.slice(i * each, (i + 1) * each)) {
      mkdirSync(dirname(join(provider.folder, path)), { recursive: true })
      writeFileSync(join(provider.folder, path), path)
    }
    await provider.share(join(provider.folder, `library${i}`))
  }
  await eventually(
    async () => {
      const { coverage, gaps } = (await wait(1_000, await requester.search('size:>1GB'))).done
      // A share leaves out files that look like keys, so the providers' own counts are the measure.
      const shares = (await Promise.all(providers.map(provider => provider.shares()))).flat()
      assert.ok(shares.every(({ cid }) => cid !== null))
      assert.deepEqual([coverage.files, gaps], [shares.reduce((sum, { files }) => sum + files, 0), []])
    },
    { within: 10_000 + paths.length }
  )
  await wait(10_000)
  console.log(`The searcher has cached ${(await requester.status()).catalogue.entries} entries.\n`)

  const row = printTable([
    'query',
    'queries',
    'in the first ten',
    'first',
    'first with BM25',
    'median time',
    'suggested after a typo'
  ])
  for (const [kind, targets] of Object.entries(uniqueNames(paths))) {
    const byCount = Object.groupBy(targets, ({ text }) =>
      central(text, COMMON_MATCHES + 1, false).length > COMMON_MATCHES ? 'common' : 'rare'
    )
    for (const frequency of ['rare', 'common'] as const) {
      const chosen = sample(byCount[frequency] ?? [], queryCount, random)
      const counts = { ten: 0, first: 0, central: 0, typos: 0, suggested: 0 }
      const times: number[] = []
      for (const target of chosen) {
        const { hits, done } = await wait(
          PAUSE_MS,
          await requester.search({ text: target.text, network: true })
        )
        const rank = hits.findIndex(({ path }) => isAt(path, target))
        times.push(done.elapsedMs)
        counts.ten += Number(rank >= 0 && rank < 10)
        counts.first += Number(rank === 0)
        counts.central += Number(isAt(central(target.text, 1, true)[0] ?? '', target))
        const misspelt = withTypo(target.text, random.next)
        const after =
          misspelt && (await wait(PAUSE_MS, await requester.search({ text: misspelt, network: true }))).done
        // A typo that matches something else gets no suggestion.
        if (!after || after.hits > 0) continue
        counts.typos++
        counts.suggested += Number(after.suggestions?.[0] === target.text)
      }
      const shares = [counts.ten, counts.first, counts.central].map(count => percent(count, chosen.length))
      row(
        `${kind}, ${frequency} words`,
        `${chosen.length}`,
        ...shares,
        `${Math.round(median(times))} ms`,
        percent(counts.suggested, counts.typos)
      )
    }
  }
}

/**
 * Returns the file paths of randomly sampled folders, up to `count`. Omits hidden files and files that a
 * share ignores.
 */
function realPaths(root: string, count: number): string[] {
  const files = [...filesBelow(root, '')].filter(
    path =>
      /^[\w+@=, ./-]+$/.test(path) && !/(^|\/)(\.|node_modules\/|__pycache__\/)|\.(part|tmp|swp)$/.test(path)
  )
  const folders = sample([...Map.groupBy(files, path => dirname(path)).values()], count, seededRandom(1))
  return folders.flat().slice(0, count).sort()
}

/** Yields the files below `folder`. A recursive `readdirSync` would follow symlink cycles. */
function* filesBelow(root: string, folder: string): Generator<string> {
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    if (entry.isDirectory()) yield* filesBelow(root, join(folder, entry.name))
    else if (entry.isFile()) yield join(folder, entry.name)
  }
}

/** Builds the FTS5 index. @returns a function that finds the paths that contain all the words of a query */
function centralIndex(
  paths: readonly string[]
): (text: string, limit: number, isRanked: boolean) => string[] {
  const database = new DatabaseSync(':memory:')
  database.exec('create virtual table paths using fts5 (path); begin')
  const insert = database.prepare('insert into paths values (?)')
  for (const path of paths) insert.run(path)
  database.exec('commit')
  const [any, ranked] = ['', 'order by rank'].map(order =>
    database.prepare(`select path from paths where paths match ? ${order} limit ?`)
  )
  return (text, limit, isRanked) =>
    (isRanked ? ranked : any)?.all(text.replace(/\w+/g, '"$&"'), limit).map(({ path }) => path as string) ??
    []
}

/**
 * Returns the files and folders whose names are unique, as search targets. A file's query is its name without
 * the extension.
 */
function uniqueNames(paths: readonly string[]): Record<'file' | 'folder', Target[]> {
  const folders = new Set<string>()
  for (const path of paths)
    for (let folder = dirname(path); folder.includes('/'); folder = dirname(folder)) folders.add(folder)
  const targetOf = (path: string, name = path.slice(path.lastIndexOf('/') + 1)): Target => ({
    path,
    text: wordsOf(name)
  })
  const unique = (targets: Target[]): Target[] =>
    [...Map.groupBy(targets, ({ text }) => text).values()].flatMap(same =>
      same.length === 1 ? same.filter(({ text }) => text !== '' && text.split(' ').length <= MAX_WORDS) : []
    )
  return {
    file: unique(paths.map(path => targetOf(path, path.replace(/^.*\/|\.\w+$/g, '')))),
    folder: unique([...folders].map(path => targetOf(path)))
  }
}

/** Replaces one letter in a word of at least four letters. Returns undefined if there is no such word. */
function withTypo(text: string, random: () => number): string | undefined {
  const positions = [...text.matchAll(/[a-z]{4,}/g)].flatMap(({ 0: word, index }) =>
    [...word].map((_, i) => index + i)
  )
  const at = positions[Math.floor(random() * positions.length)]
  if (at === undefined) return undefined
  const letters = 'abcdefghijklmnopqrstuvwxyz'.replace(text.charAt(at), '')
  return text.slice(0, at) + letters.charAt(Math.floor(random() * letters.length)) + text.slice(at + 1)
}
