/**
 * Measures sharing a library of small files, restarting with it and unsharing it, while a second node
 * searches it. For comparison, Syncthing scans the smallest library. Needs Linux, root and Debian's
 * syncthing.
 *
 *   npm run bench -- share [--files 100000,1000000] [--trees FOLDER] [--runs 3] [--against CHECKOUT]
 *     [--only p2pnode,syncthing]
 *
 * `--trees` keeps the generated libraries for later runs. A million files take 4.5 GB. `--photos 500` adds
 * that many files of 4 MB.
 */
import { mkdir, mkdtempDisposable, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { openClient } from '../src/client/client.ts'
import { eventually, Lan, type ProcessNode } from '../src/testnet/index.ts'
import { writeNoise } from '../test/support/noise-file.ts'
import { printTable, scratch } from './lines/lab.ts'
import { describeMachine } from './machine.ts'
import { type Cost, costOf, Meter } from './meter.ts'
import { ARTIST_FILES, BOX_SET, musicTree, RARE_WORD } from './music-tree.ts'
import { programs } from './programs.ts'
import { formatP50P99, ms } from './search-stats.ts'
import { startSyncthing } from './syncthing.ts'
import { startIsolatedNode } from './transfer/nodes.ts'

const POLL_MS = 250
/**
 * The interval between searches, which avoids the rate limits, and between API calls. Syncthing scans without
 * this load.
 */
const PAUSE_MS = 1_000
const FIRST_FETCH_MS = 600_000
const PHOTO_BYTES = 4e6
const STARTS = ['first start', 'restart']
const QUERIES = {
  'a rare word': RARE_WORD,
  'a prefix of every name': 'tra*',
  'a prefix of many words': 'w10*'
}

type Report = (step: string, tookMs: number, cost?: Cost, remark?: string) => void

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      files: { type: 'string', default: '100000' },
      photos: { type: 'string', default: '0' },
      trees: { type: 'string' },
      runs: { type: 'string', default: '3' },
      against: { type: 'string' },
      only: { type: 'string' }
    }
  })
  await using top = await scratch()
  const sizes = values.files.split(',').map(Number)
  const photos = Number(values.photos)
  const paths = programs(values.against)
  console.log(`${describeMachine()}\n`)
  const row = printTable(['files', 'program', 'step', 'time, s', 'CPU, s', 'peak memory, MiB', 'answers'])
  for (const files of sizes) {
    const share = musicTree(values.trees ?? top.path, files)
    await using album = await mkdtempDisposable(join(share, 'photos-'))
    for (let i = 0; i < photos; i++) await writeNoise(join(album.path, `${i}.jpg`), PHOTO_BYTES, i)

    const all = [...paths.keys(), ...(files === Math.min(...sizes) ? ['syncthing'] : [])]
    for (let run = 0; run < Number(values.runs); run++)
      for (const name of all.filter(each => values.only?.split(',').includes(each) ?? true)) {
        const report: Report = (step, tookMs, cost, remark = '') =>
          row(
            String(files),
            name,
            step,
            (tookMs / 1_000).toFixed(2),
            cost?.cpuSeconds.toFixed(1) ?? '',
            cost?.peakMiB.toFixed(0) ?? '',
            remark
          )
        const folder = join(top.path, name)
        await mkdir(folder)
        if (name === 'syncthing') await measureSyncthing(folder, share, report)
        else await measureNode(paths.get(name), folder, { share, files: files + photos }, report)
        await rm(folder, { recursive: true })
      }
  }
}

async function measureSyncthing(folder: string, share: string, report: Report): Promise<void> {
  await using lan = await Lan.create({ hosts: 1 })
  for (const start of STARTS) {
    await using stack = new AsyncDisposableStack()
    const began = performance.now()
    const { pid } = await startSyncthing(lan, folder, share, stack)
    report(start, performance.now() - began, await costOf(pid))
  }
}

async function measureNode(
  program: string | undefined,
  folder: string,
  { share, files }: { share: string; files: number },
  report: Report
): Promise<void> {
  for (const start of STARTS) {
    await using stack = new AsyncDisposableStack()
    let began = performance.now()
    const owner = await startIsolatedNode(folder, 'owner', { shares: [share], program })
    stack.defer(() => owner.stop())
    await using requester = await startIsolatedNode(folder, start, { bootstrap: [owner.address], program })
    const measure = async (
      step: string,
      work: Promise<unknown>,
      cost: () => Promise<Cost>
    ): Promise<void> => {
      const [endedAt, api, searches] = await Promise.all([
        work.then(() => performance.now()),
        timesDuring(work, PAUSE_MS, () => owner.status()),
        timesDuring(work, PAUSE_MS, () => requester.search({ text: RARE_WORD }))
      ])
      report(
        step,
        endedAt - began,
        await cost(),
        `p50 / p99 / longest: API ${api}, search by a peer ${searches}`
      )
    }
    const fetching = start === 'restart' && measureFirstFetch(requester, owner, report)
    await Promise.all([measure(start, waitUntilSettled(owner), () => costOf(owner.pid)), fetching])
    const [{ hashed = 0, errors = [] } = {}] = await owner.shares()
    if (hashed !== files || errors.length > 0)
      throw new Error(`${hashed} files are shared: ${errors[0]?.message}`)
    await measureRequests(requester, owner, report)
    if (start !== STARTS.at(-1)) continue
    const meter = await Meter.start(owner)
    began = performance.now()
    await measure(
      'unshare',
      owner.unshare(share).then(() => waitUntilSettled(owner)),
      () => meter.read()
    )
  }
}

/** Resolves when the shares are hashed, and peers can pull all their entries. */
async function waitUntilSettled(node: ProcessNode): Promise<void> {
  while ((await node.shares()).some(({ state }) => state !== 'ready')) await wait(POLL_MS)
  while ((await node.stats()).catalogue?.['own-waiting'] !== 0) await wait(POLL_MS)
}

async function timesDuring(
  work: Promise<unknown>,
  pauseMs: number,
  request: () => Promise<unknown>
): Promise<string> {
  const times: number[] = []
  const ended = work.then(() => true)
  do times.push((await timed(request))[0])
  while (!(await Promise.race([ended, wait(pauseMs, false)])))
  return `${formatP50P99(times)} / ${ms(Math.max(...times))}`
}

async function measureFirstFetch(requester: ProcessNode, owner: ProcessNode, report: Report): Promise<void> {
  const [tookMs] = await timed(() =>
    eventually(
      async () => {
        const [hit] = (await requester.search({ text: RARE_WORD })).hits
        return hit !== undefined && (await requester.get({ target: hit.cid }))
      },
      { within: FIRST_FETCH_MS }
    )
  )
  report(
    'find and fetch after the restart',
    tookMs,
    undefined,
    `the share is ${(await owner.shares())[0]?.state}`
  )
}

async function measureRequests(requester: ProcessNode, owner: ProcessNode, report: Report): Promise<void> {
  for (const [name, text] of Object.entries(QUERIES)) {
    await wait(PAUSE_MS)
    const [tookMs, { done }] = await timed(() => requester.search({ text }))
    report(`find ${name}`, tookMs, undefined, `hits: ${done.hits}`)
  }
  const traffic = async (): Promise<number> => {
    const { traffic } = await requester.stats()
    return (traffic?.['sent wire'] ?? 0) + (traffic?.['received wire'] ?? 0)
  }
  const client = await openClient(requester.data, new AbortController().signal)
  const query = { place: owner.peerId, path: `music/${BOX_SET}`, limit: ARTIST_FILES }
  const before = await traffic()
  const [tookMs, { items }] = await timed(() => client.request('GET /listing', { query }))
  report('list a folder', tookMs, undefined, `${items.length} files, ${(await traffic()) - before} bytes`)
}

async function timed<Result>(work: () => Promise<Result>): Promise<[number, Result]> {
  const began = performance.now()
  const result = await work()
  return [performance.now() - began, result]
}
