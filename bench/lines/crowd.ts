/**
 * One source and a crowd of downloaders that start at the same moment, every uplink at 2 MB/s.
 */
import { once } from 'node:events'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { type Lan, type LanHost, type ProcessNode, ProgramRun } from '../../src/testnet/index.ts'
import { writeNoise } from '../../test/support/noise-file.ts'
import {
  counter,
  linkOf,
  PAYLOAD,
  printTable,
  runOn,
  scratch,
  shapedLan,
  spawnOn,
  startNodes,
  timed,
  UPLINK_KBIT
} from './lab.ts'

const BYTES = 48e6
const IDEAL_S = BYTES / ((UPLINK_KBIT * 1_000 * PAYLOAD) / 8)
/** Number of files. `send` is one file, handed out with `send --keep`. */
const CONTENTS: Record<string, number> = { file: 1, photos: 200, 'large-photos': 12, send: 1 }
const SCRIPT = join(import.meta.dirname, 'crowd.py')

/** Prepares a crowd. @returns what starts all downloads; each resolves with the path of its result */
type Crowd = (
  lan: Lan,
  path: string,
  folder: string,
  stack: AsyncDisposableStack
) => Promise<() => Array<Promise<string>>>

export async function crowd(contents: string[], downloaders: number, runs: number): Promise<void> {
  const row = printTable([
    `${downloaders} downloaders`,
    'program',
    'last one, times the ideal: median',
    'all runs',
    'copies from the source',
    'failed'
  ])
  for (const content of contents) {
    const programs: Record<string, Crowd> =
      content === 'send' ? { p2pnode: sending } : { p2pnode: sharing, libtorrent }
    const results = new Map(
      Object.keys(programs).map(name => [name, [] as Array<Awaited<ReturnType<typeof measure>>>])
    )
    // Every receiver of a send gets its own copy from the sender, so more runs would tell nothing new.
    for (let run = 0; run < (content === 'send' ? 1 : runs); run++)
      for (const [name, program] of Object.entries(programs))
        results.get(name)?.push(await measure(program, CONTENTS[content] ?? 1, downloaders))
    for (const [name, all] of results) {
      const median = all.toSorted((a, b) => a.ratio - b.ratio)[Math.floor(all.length / 2)]
      const failed = all.reduce((sum, each) => sum + each.failed, 0)
      row(
        content,
        name,
        median?.ratio.toFixed(2) ?? '',
        all.map(({ ratio }) => ratio.toFixed(2)).join(', '),
        median?.copies.toFixed(1) ?? '',
        failed
      )
    }
  }
}

async function measure(
  program: Crowd,
  files: number,
  downloaders: number
): Promise<{ ratio: number; copies: number; failed: number }> {
  await using stack = new AsyncDisposableStack()
  const folder = stack.use(await scratch()).path
  const lan = stack.use(await shapedLan(1 + downloaders))
  const source = lan.hosts[0] as LanHost
  const path = join(folder, 'content')
  if (files === 1) await writeNoise(path, BYTES)
  else {
    await mkdir(path)
    for (let i = 0; i < files; i++) await writeNoise(join(path, `img${i}.jpg`), BYTES / files, i)
  }
  const start = await program(lan, path, folder, stack)
  await wait(3_000)
  const before = await counter(source, 'tx')
  let outcomes: Array<PromiseSettledResult<string>> = []
  const seconds = await timed(async () => {
    outcomes = await Promise.allSettled(start())
  })
  const copies = (((await counter(source, 'tx')) - before) * PAYLOAD) / BYTES
  for (const outcome of outcomes)
    if (outcome.status === 'fulfilled') await runOn(source, 'diff', '-r', '-x', '.*', path, outcome.value)
    else console.error(String(outcome.reason))
  return {
    ratio: seconds / IDEAL_S,
    copies,
    failed: outcomes.filter(({ status }) => status === 'rejected').length
  }
}

const sharing: Crowd = async (lan, path, folder, stack) => {
  const [source, ...others] = (await startNodes(lan, folder, stack)) as [ProcessNode, ...ProcessNode[]]
  await source.share(path)
  const target = await linkOf(source, path)
  return () => others.map(async node => (await node.get({ target })).path)
}

const sending: Crowd = async (lan, path, folder, stack) => {
  const [source, ...others] = (await startNodes(lan, folder, stack)) as [ProcessNode, ...ProcessNode[]]
  const words = ['send', '--keep', path, '--json', '--data', join(source.folder, 'data')]
  const send = stack.use(
    new ProgramRun(words, { prefix: ['ip', 'netns', 'exec', (lan.hosts[0] as LanHost).namespace] })
  )
  const { code } = await send.line<{ code: string }>(({ type }) => type === 'code', 30_000)
  return () => others.map(async node => (await node.get({ target: code })).path)
}

const libtorrent: Crowd = async ({ hosts }, path, folder, stack) => {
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
  return () =>
    members.map(async ({ child, result }) => {
      child.stdin.write('\n')
      await once(child.stdout, 'data')
      return result
    })
}
