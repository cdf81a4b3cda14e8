/**
 * Measures whether a search inside documents ranks the intended document first, beside one central SQLite FTS5
 * index ranked by BM25, and beside Recoll. The documents are the installed manual pages. A query has one to
 * three words from a page's title line, which names the function or command and describes it.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { globSync, lstatSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as wait } from 'node:timers/promises'
import { promisify } from 'node:util'
import { gunzipSync } from 'node:zlib'
import { sample, seededRandom } from '../src/base/random.ts'
import { eventually, star, type TestNode, Testnet } from '../src/testnet/index.ts'
import { printTable, scratch } from './lines/lab.ts'

const MANUAL_PAGES = '/usr/share/man/man[1-8]/*.[1-8].gz'
/** Some programs have a page for each of thousands of subcommands. */
const MAX_FAMILY = 200
/** Any order is right for a query with fewer matches. */
const MIN_MATCHES = 11
/** Keeps the searches within the CPU budgets of the providers, ms. */
const PAUSE_MS = 300
const SETUPS = [
  { title: 'one provider', providers: 1 },
  { title: 'meaningless names', providers: 1, hidesNames: true },
  { title: 'restricted share', providers: 1, isRestricted: true },
  { title: 'five providers', providers: 5 },
  { title: 'five, meaningless names', providers: 5, hidesNames: true }
]

interface Document {
  name: string
  text: string
  /** The words of the title line, before and after its dash. */
  subject: string[]
  description: string[]
}

interface Query {
  text: string
  /** The index of the intended document. */
  target: number
}

/** Returns the indexes of the first ten documents. */
type Search = (text: string) => number[] | Promise<number[]>

const run = async (command: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(command, args, { maxBuffer: 2 ** 26 })).stdout
const wordsOf = (text: string): string[] => text.toLowerCase().match(/[a-z\d]{3,}/g) ?? []

export async function measureTextRanking(documentCount: number, queryCount: number): Promise<void> {
  const documents = await manualPages(documentCount)
  const central = centralIndex(documents)
  const queries = queriesFor(documents, queryCount, text => central(text, MIN_MATCHES).length === MIN_MATCHES)
  console.log(`${documents.length} manual pages; queries with more than ten matches.\n`)

  const kinds = Object.entries(queries).map(([kind, { length }]) => `${kind} (${length})`)
  const row = printTable(['in the first ten / first', ...kinds])
  const measure = async (title: string, search: Search): Promise<void> => {
    const cells: string[] = []
    for (const chosen of Object.values(queries)) cells.push(await successOf(search, chosen))
    row(title, ...cells)
  }

  await measure('FTS5, BM25', text => central(text, 10))
  await withRecoll(documents, search => measure('Recoll', search))
  for (const setup of SETUPS) await withNodes(documents, setup, search => measure(setup.title, search))
}

async function successOf(search: Search, queries: readonly Query[]): Promise<string> {
  const places: number[] = []
  for (const { text, target } of queries) places.push((await search(text)).indexOf(target))

  const counts = [places.filter(place => place >= 0).length, places.filter(place => place === 0).length]
  return counts.map(count => `${Math.round((100 * count) / queries.length)} %`).join(' / ')
}

async function manualPages(count: number): Promise<Document[]> {
  const files = globSync(MANUAL_PAGES).filter(path => lstatSync(path).isFile())
  const families = Map.groupBy(files.sort(), path => basename(path).split(/[-_.]/)[0])
  const paths = [...families.values()].flatMap(family => family.slice(0, MAX_FAMILY))
  const documents = new Map<string, Document>()

  for (const path of sample(paths, paths.length, seededRandom(1))) {
    if (documents.size === count) break
    if (gunzipSync(readFileSync(path)).includes('.so man')) continue

    const text = await run('man', '--no-hyphenation', '--no-justification', '-E', 'ascii', '-l', path)
    const [, subject, description] = /^NAME\n\s*(\S+).*? --? (.*?)\n\n/ms.exec(text) ?? []
    if (subject === undefined || description === undefined || documents.has(description)) continue

    const name = basename(path, '.gz')
    documents.set(description, { name, text, subject: wordsOf(subject), description: wordsOf(description) })
  }
  assert.ok(documents.size > 0, 'no manual pages are installed; try man-db and manpages-dev')
  return [...documents.values()]
}

function queriesFor(
  documents: Document[],
  count: number,
  hasManyMatches: (text: string) => boolean
): Record<string, Query[]> {
  const random = seededRandom(2)
  const described = (length: number) => (document: Document) =>
    document.description.length < length ? [] : sample(document.description, length, random)
  const kinds = {
    name: ({ subject }: Document) => subject.slice(0, 3),
    '1 word': described(1),
    '2 words': described(2),
    '3 words': described(3)
  }

  return Object.fromEntries(
    Object.entries(kinds).map(([kind, wordsFor]) => {
      const all = documents.map((document, target) => ({ text: wordsFor(document).join(' '), target }))
      return [
        kind,
        sample(
          all.filter(({ text }) => text !== '' && hasManyMatches(text)),
          count,
          random
        )
      ]
    })
  )
}

function centralIndex(documents: readonly Document[]): (text: string, limit: number) => number[] {
  const database = new DatabaseSync(':memory:')
  database.exec('create virtual table documents using fts5 (text)')
  const insert = database.prepare('insert into documents (rowid, text) values (?, ?)')
  for (const [i, { text }] of documents.entries()) insert.run(BigInt(i), text)

  const select = database.prepare('select rowid from documents where documents match ? order by rank limit ?')
  return (text, limit) => select.all(text.replace(/\w+/g, '"$&"'), limit).map(({ rowid }) => Number(rowid))
}

async function withRecoll(
  documents: readonly Document[],
  use: (search: Search) => Promise<void>
): Promise<void> {
  await using config = await scratch()
  await using folder = await scratch()
  for (const [i, { text }] of documents.entries()) writeFileSync(join(folder.path, `${i}.txt`), text)
  writeFileSync(join(config.path, 'recoll.conf'), `topdirs = ${folder.path}\nnoaspell = 1\nloglevel = 0\n`)
  await run('recollindex', '-c', config.path, '-z')

  await use(async text => {
    const urls = await run('recollq', '-c', config.path, '-b', '-n', '10', text)
    return Array.from(urls.matchAll(/(\d+)\.txt$/gm), ([, index]) => Number(index))
  })
}

async function withNodes(
  documents: readonly Document[],
  { providers: count, hidesNames, isRestricted }: (typeof SETUPS)[number],
  use: (search: Search) => Promise<void>
): Promise<void> {
  await using net = await Testnet.start({ nodes: count + 1, topology: star, isolation: 'process' })
  const [requester, ...providers] = net.nodes as [TestNode, ...TestNode[]]
  const names = documents.map(({ name }, i) => `${hidesNames ? `scan${i}` : name}.txt`)

  for (const [p, provider] of providers.entries()) {
    const folder = join(provider.folder, 'manual')
    mkdirSync(folder, { recursive: true })
    for (const [i, { text }] of documents.entries())
      if (i % count === p) writeFileSync(join(folder, names[i] as string), text)
    await provider.share(folder, {
      text: true,
      ...(isRestricted && { to: [requester.peerId] })
    })
  }

  const search = (text: string, limit: number) =>
    requester.search({ text: `text:${text}`, limit, network: true })
  await eventually(
    async () => {
      const { hits, done } = await wait(1_000, await search('the', 50))
      assert.equal(new Set(hits.map(({ providers }) => providers[0]?.peerId)).size, count)
      assert.ok(done.gaps.every(({ reason }) => reason === 'more'))
    },
    { within: 120_000 }
  )

  await use(async text => {
    const { hits } = await wait(PAUSE_MS, await search(text, 10))
    return hits.slice(0, 10).map(({ name }) => names.indexOf(name))
  })
}
