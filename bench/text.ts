/**
 * Measures the search inside documents beside Recoll, on the PDFs of the installed Debian packages, and on up
 * to 10,000 text files made from their pages. Needs the packages `recollcmd`, `poppler-utils` and `time`.
 *
 *   npm run bench -- text [--runs 3] [--documents 10000]
 */
import { execFile } from 'node:child_process'
import { copyFile, glob, mkdir, readdir, stat, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { parseArgs, promisify } from 'node:util'
import { seededRandom } from '../src/base/random.ts'
import { complete, eventually, type ProcessNode, Testnet } from '../src/testnet/index.ts'
import { printTable, scratch, timed } from './lines/lab.ts'
import { describeMachine } from './machine.ts'
import { type Cost, Meter } from './meter.ts'

const PDFS = '/usr/share/{doc,debian-reference,developers-reference}/**/*.pdf'
const PAGES_PER_DOCUMENT = 5
const QUERIES = [
  'package',
  'the',
  'source package',
  '"build dependencies"',
  'confi*',
  'kernel -linux',
  'zeppelin'
]
const HEAD = ['documents', 'program', 'time', 'CPU', 'peak memory', 'index', 'query: median', 'slowest']

interface Result extends Cost {
  seconds: number
  indexBytes: number
  queryMs: number[]
}

const run = async (command: string, ...args: string[]): Promise<{ stdout: string; stderr: string }> =>
  await promisify(execFile)(command, args, { maxBuffer: 2 ** 28 })

export async function main(args: string[]): Promise<void> {
  const options = {
    runs: { type: 'string', default: '3' },
    documents: { type: 'string', default: '10000' }
  } as const
  const { values } = parseArgs({ args, options })
  await using folder = await scratch()
  const pdfs = join(folder.path, 'pdfs')
  const pages = await collectPdfs(pdfs)

  console.log(`${describeMachine()}\n`)
  const print = printTable(HEAD)
  const ours: Result[] = []
  const theirs: Result[] = []
  for (let i = 0; i < Number(values.runs); i++) {
    ours.push(await measureNode(pdfs))
    theirs.push(await measureRecoll(pdfs))
  }
  const label = `${(await readdir(pdfs)).length} PDFs, ${pages.length} pages`
  print(label, 'p2pnode', ...cellsOf(ours))
  print('', 'Recoll', ...cellsOf(theirs))

  for (const count of [Number(values.documents) / 10, Number(values.documents)]) {
    const texts = join(folder.path, `texts-${count}`)
    await writeDocuments(texts, count, pages)
    print(`${count} text files`, 'p2pnode', ...cellsOf([await measureNode(texts)]))
  }
}

/** Copies the installed PDFs into a folder, and returns the text of their pages. */
async function collectPdfs(folder: string): Promise<string[]> {
  const pages: string[] = []
  await mkdir(folder)

  for await (const path of glob(PDFS)) {
    await copyFile(path, join(folder, basename(path)))
    pages.push(...(await run('pdftotext', path, '-')).stdout.split('\f').slice(0, -1))
  }
  if (pages.length === 0) throw new Error('no PDFs are installed; try debian-reference-en and maint-guide')
  return pages
}

async function writeDocuments(folder: string, count: number, pages: readonly string[]): Promise<void> {
  const random = seededRandom(count)
  await mkdir(folder)

  for (let i = 0; i < count; i++) {
    const chosen = Array.from(
      { length: PAGES_PER_DOCUMENT },
      () => pages[Math.floor(random.next() * pages.length)]
    )
    await writeFile(join(folder, `${i}.txt`), `${i}\n${chosen.join('\n')}`)
  }
}

/** Measures from `share` until the text is indexed. A second node times each query's first page. */
async function measureNode(folder: string): Promise<Result> {
  await using net = await Testnet.start({ nodes: 2, topology: complete, isolation: 'process' })
  const [provider, searcher] = [net.node(0) as ProcessNode, net.node(1)]

  const meter = await Meter.start(provider)
  const seconds = await timed(() => provider.share(folder, { text: true }))
  const cost = await meter.read()
  await eventually(async () => (await searcher.search('text:package')).hits.length > 0, { within: 60_000 })

  const queryMs = await timeQueries(query => searcher.search({ text: `text:${query}`, limit: 10 }))
  return { ...cost, seconds, queryMs, indexBytes: await bytesIn(join(provider.data, 'text')) }
}

/** Recoll's peak memory is that of its largest process, and each query starts `recollq`. */
async function measureRecoll(folder: string): Promise<Result> {
  await using config = await scratch()
  await writeFile(join(config.path, 'recoll.conf'), `topdirs = ${folder}\nnoaspell = 1\nloglevel = 0\n`)

  const { stderr } = await run('time', '-f', '%e %U %S %M', 'recollindex', '-c', config.path, '-z')
  const [seconds = 0, user = 0, system = 0, peakKiB = 0] = stderr.trim().split(/\s/).slice(-4).map(Number)

  const queryMs = await timeQueries(query => run('recollq', '-c', config.path, '-A', '-n', '10', query))
  const indexBytes = await bytesIn(join(config.path, 'xapiandb'))
  return { seconds, cpuSeconds: user + system, peakMiB: peakKiB / 1_024, indexBytes, queryMs }
}

async function timeQueries(search: (query: string) => Promise<unknown>): Promise<number[]> {
  const times: number[] = []
  for (const query of QUERIES) times.push(1_000 * (await timed(() => search(query))))
  return times
}

async function bytesIn(folder: string): Promise<number> {
  let bytes = 0
  for (const name of await readdir(folder)) bytes += (await stat(join(folder, name))).size
  return bytes
}

function cellsOf(results: readonly Result[]): string[] {
  const median = (all: number[]): number => all.toSorted((a, b) => a - b)[all.length >> 1] ?? 0
  const of = (pick: (result: Result) => number): number => median(results.map(pick))

  return [
    `${of(({ seconds }) => seconds).toFixed(1)} s`,
    `${of(({ cpuSeconds }) => cpuSeconds).toFixed(1)} s`,
    `${of(({ peakMiB }) => peakMiB).toFixed(0)} MiB`,
    `${(of(({ indexBytes }) => indexBytes) / 1e6).toFixed(1)} MB`,
    `${of(({ queryMs }) => median(queryMs)).toFixed(0)} ms`,
    `${of(({ queryMs }) => Math.max(...queryMs)).toFixed(0)} ms`
  ]
}
