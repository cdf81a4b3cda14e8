/**
 * Measures one source with many downloaders that start simultaneously. All hosts have the same uplink rate.
 */
import { once } from 'node:events'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { abortable } from '../../src/base/abort.ts'
import { type Lan, type LanHost, type ProcessNode, ProgramRun } from '../../src/testnet/index.ts'
import { writeNoise } from '../../test/support/noise-file.ts'
import { type Cost, costOf, Meter, privateMiB } from '../meter.ts'
import { programs } from '../programs.ts'
import { interleaved, median } from '../transfer/peers.ts'
import {
  interfaceBytes,
  linkOf,
  PAYLOAD_FRACTION,
  printTable,
  runOn,
  scratch,
  shapedLan,
  spawnOn,
  startNodes,
  timed
} from './lab.ts'

const BYTES = 48e6
/** The number of files for each kind of content. */
const CONTENTS: Record<string, number> = { file: 1, photos: 200, 'large-photos': 12 }
const SCRIPT = join(import.meta.dirname, 'crowd.py')

/** A download that has not finished after this long counts as failed. */
const TIMEOUT_MS = 400_000

/**
 * The downloads start once all downloaders together have used fewer than this many cores for `IDLE_S`
 * seconds.
 */
const IDLE_CORES = 0.75
const IDLE_S = 3
const MAX_SETTLE_S = 60

interface Prepared {
  /** The process ids of the downloaders. */
  pids: number[]
  /** Starts all downloads; each resolves with the path of its result. */
  start(): Array<Promise<string>>
}

type CrowdSetup = (lan: Lan, path: string, folder: string, stack: AsyncDisposableStack) => Promise<Prepared>

/** The result of one run. CPU time and memory are medians over the downloaders. */
interface Result extends Cost {
  privateMiB: number
  ratio: number
  copies: number
  failed: number
}

export interface CrowdOptions {
  contents: string[]
  /** The numbers of downloaders to measure. */
  sizes: number[]
  /** The rate of every uplink. */
  kbit: number
  runs: number
  against: string | undefined
  only: string[] | undefined
}

export async function crowd({ contents, sizes, kbit, runs, against, only }: CrowdOptions): Promise<void> {
  const row = printTable([
    'uplink, kbit/s',
    'downloaders',
    'content',
    'program',
    'last one, times the ideal: median',
    'all runs',
    'CPU of a downloader, s',
    'peak memory, MiB',
    'private memory at the end, MiB',
    'copies from the source',
    'failed'
  ])
  const sharers = new Map([...programs(against)].map(([name, program]) => [name, setUpShare(program)]))
  sharers.set('libtorrent', libtorrent)
  sharers.set('send', setUpSend)
  sharers.set('send-temporary', setUpTemporarySend)
  for (const size of sizes)
    for (const content of contents) {
      const names = [...sharers.keys()].filter(name => only?.includes(name) ?? true)
      const results = await interleaved(names, runs, name =>
        measure(sharers.get(name) as CrowdSetup, CONTENTS[content] ?? 1, size, kbit)
      )
      for (const [name, all] of results) {
        const medianOf = (key: keyof Result, digits: number): string =>
          all.some(each => Number.isFinite(each[key]))
            ? median(all.map(each => each[key])).toFixed(digits)
            : ''
        row(
          kbit,
          size,
          content,
          name,
          medianOf('ratio', 2),
          all.map(({ ratio }) => ratio.toFixed(2)).join(', '),
          medianOf('cpuSeconds', 2),
          medianOf('peakMiB', 0),
          medianOf('privateMiB', 0),
          medianOf('copies', 2),
          all.reduce((sum, each) => sum + each.failed, 0)
        )
      }
    }
}

async function measure(
  program: CrowdSetup,
  files: number,
  downloaders: number,
  kbit: number
): Promise<Result> {
  await using stack = new AsyncDisposableStack()
  const folder = stack.use(await scratch()).path
  const lan = stack.use(await shapedLan(1 + downloaders, kbit))
  const source = lan.hosts[0] as LanHost
  const path = join(folder, 'content')
  if (files === 1) await writeNoise(path, BYTES)
  else {
    await mkdir(path)
    for (let i = 0; i < files; i++) await writeNoise(join(path, `img${i}.jpg`), BYTES / files, i)
  }
  const { pids, start } = await program(lan, path, folder, stack)
  await untilIdle(pids)
  const before = await interfaceBytes(source, 'tx')
  const meters = await Promise.all(pids.map(pid => Meter.start({ pid })))
  let outcomes: Array<PromiseSettledResult<string>> = []
  const seconds = await timed(async () => {
    const limit = AbortSignal.timeout(TIMEOUT_MS)
    outcomes = await Promise.allSettled(start().map(download => abortable(download, limit)))
  })
  const costs = await Promise.all(meters.map(meter => meter.read()))
  const privateSizes = await Promise.all(pids.map(privateMiB))
  const copies = (((await interfaceBytes(source, 'tx')) - before) * PAYLOAD_FRACTION) / BYTES
  for (const outcome of outcomes)
    if (outcome.status === 'fulfilled') await runOn(source, 'diff', '-r', '-x', '.*', path, outcome.value)
    else console.error(String(outcome.reason))
  return {
    ratio: seconds / (BYTES / ((kbit * 1_000 * PAYLOAD_FRACTION) / 8)),
    cpuSeconds: median(costs.map(({ cpuSeconds }) => cpuSeconds)),
    peakMiB: median(costs.map(({ peakMiB }) => peakMiB)),
    privateMiB: median(privateSizes),
    copies,
    failed: outcomes.filter(({ status }) => status === 'rejected').length
  }
}

/**
 * Waits until the processes are idle. Thirty nodes on two cores keep dialling and identifying each other long
 * after each has a neighbour.
 */
async function untilIdle(pids: number[]): Promise<void> {
  const cpuSeconds = async (): Promise<number> =>
    (await Promise.all(pids.map(costOf))).reduce((sum, cost) => sum + cost.cpuSeconds, 0)
  for (let waitedS = 0; waitedS < MAX_SETTLE_S; waitedS += IDLE_S) {
    const before = await cpuSeconds()
    await wait(IDLE_S * 1_000)
    if ((await cpuSeconds()) - before < IDLE_S * IDLE_CORES) return
  }
}

function prepareDownloads(nodes: ProcessNode[], target: string): Prepared {
  return {
    pids: nodes.map(({ pid }) => pid),
    start: () => nodes.map(async node => (await node.get({ target })).path)
  }
}

const setUpShare =
  (program: string): CrowdSetup =>
  async (lan, path, folder, stack) => {
    const [source, ...others] = (await startNodes(lan, folder, stack, program)) as [
      ProcessNode,
      ...ProcessNode[]
    ]
    await source.share(path)
    return prepareDownloads(others, await linkOf(source, path))
  }

const setUpSend: CrowdSetup = async (lan, path, folder, stack) => {
  const [source, ...others] = (await startNodes(lan, folder, stack)) as [ProcessNode, ...ProcessNode[]]
  return prepareDownloads(others, await startSend(lan, path, join(source.folder, 'data'), stack))
}

/**
 * No node runs beforehand, so the time includes starting each `get`. Its CPU time and memory are not
 * measured.
 */
const setUpTemporarySend: CrowdSetup = async (lan, path, folder, stack) => {
  const code = await startSend(lan, path, join(folder, 'sender'), stack)
  const receive = async ({ namespace }: LanHost): Promise<string> => {
    const own = join(folder, namespace)
    const args = ['get', code, '-o', join(own, 'got/'), '--json', '--data', join(own, 'data')]
    const get = stack.use(new ProgramRun(args, { prefix: ['ip', 'netns', 'exec', namespace] }))
    return (await get.line<{ path: string }>(({ type }) => type === 'done', TIMEOUT_MS)).path
  }
  return { pids: [], start: () => lan.hosts.slice(1).map(receive) }
}

async function startSend(lan: Lan, path: string, data: string, stack: AsyncDisposableStack): Promise<string> {
  const prefix = ['ip', 'netns', 'exec', (lan.hosts[0] as LanHost).namespace]
  const send = stack.use(new ProgramRun(['send', '--keep', path, '--json', '--data', data], { prefix }))
  return (await send.line<{ code: string }>(({ type }) => type === 'code', 30_000)).code
}

const libtorrent: CrowdSetup = async ({ hosts }, path, folder, stack) => {
  const torrent = join(folder, 'content.torrent')
  const start = async (host: LanHost, ...args: string[]): Promise<ReturnType<typeof spawnOn>> => {
    const child = stack.use(spawnOn(host, '/usr/bin/python3', SCRIPT, ...args))
    await once(child.stdout, 'data', { signal: AbortSignal.timeout(60_000) })
    return child
  }
  await start(hosts[0] as LanHost, 'seed', path, torrent)
  const members = await Promise.all(
    hosts.slice(1).map(async host => {
      const peers = hosts.flatMap(other => (other === host ? [] : other.address))
      const target = join(folder, host.address)
      return { child: await start(host, 'get', target, torrent, ...peers), result: join(target, 'content') }
    })
  )
  return {
    pids: members.map(({ child }) => child.pid as number),
    start: () =>
      members.map(async ({ child, result }) => {
        child.stdin.write('\n')
        await once(child.stdout, 'data')
        return result
      })
  }
}
