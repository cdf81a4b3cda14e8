/**
 * Sharing many small files, and restarting with them, beside Syncthing. Needs Linux, root and Debian's syncthing.
 *
 *   npm run bench -- share [--files 100000] [--runs 3] [--against CHECKOUT] [--only p2pnode,syncthing]
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Lan } from '../src/testnet/index.ts'
import { printTable, scratch } from './lines/lab.ts'
import { machine } from './machine.ts'
import { type Cost, costOf } from './meter.ts'
import { Names } from './names.ts'
import { programs } from './programs.ts'
import { startSyncthing } from './syncthing.ts'
import { quietNode } from './transfer/nodes.ts'
import { interleaved, median } from './transfer/peers.ts'

const FILE_BYTES = 1_000
const FILES_PER_FOLDER = 1_000
const POLL_MS = 100
const STARTS = ['first start', 'restart'] as const

interface Sample extends Cost {
  seconds: number
}

/** Starts a program with its data in `folder`. Resolves with its process when all files are shared. */
type Start = (folder: string, stack: AsyncDisposableStack) => Promise<number>

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      files: { type: 'string', default: '100000' },
      runs: { type: 'string', default: '3' },
      against: { type: 'string' },
      only: { type: 'string' }
    }
  })
  await using top = await scratch()
  await using lan = await Lan.create({ hosts: 1 })
  const share = join(top.path, 'share')
  writeFiles(share, Number(values.files))
  const starts = new Map([...programs(values.against)].map(([name, path]) => [name, sharing(path, share)]))
  starts.set('syncthing', async (folder, stack) => (await startSyncthing(lan, folder, share, stack)).pid)
  const names = [...starts.keys()].filter(name => values.only?.split(',').includes(name) ?? true)
  const samples = await interleaved(names, Number(values.runs), name =>
    measure(starts.get(name) as Start, join(top.path, name))
  )
  console.log(`${machine()}\n`)
  const row = printTable([
    `${values.files} files`,
    'program',
    'ready, s',
    'all runs',
    'CPU, s',
    'peak memory, MiB'
  ])
  for (const [i, start] of STARTS.entries())
    for (const [name, runs] of samples) {
      const all = runs.map(run => run[i] as Sample)
      const middle = (key: keyof Sample): string => median(all.map(each => each[key])).toFixed(1)
      const each = all.map(({ seconds }) => seconds.toFixed(1)).join(', ')
      row(start, name, middle('seconds'), each, middle('cpuSeconds'), middle('peakMiB'))
    }
}

function writeFiles(share: string, count: number): void {
  const names = new Names(2)
  for (let i = 0; i < count; i++) {
    const folder = join(share, `folder ${Math.floor(i / FILES_PER_FOLDER)}`)
    if (i % FILES_PER_FOLDER === 0) mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, names.next(i)), String(i).padEnd(FILE_BYTES))
  }
}

/** Ready means that the share is hashed, and that peers can pull all its entries. */
function sharing(program: string, share: string): Start {
  return async (folder, stack) => {
    const node = await quietNode(folder, 'node', { shares: [share], program })
    stack.defer(() => node.stop())
    while ((await node.shares())[0]?.state !== 'ready') await wait(POLL_MS)
    while ((await node.stats()).catalogue?.['own-waiting'] !== 0) await wait(POLL_MS)
    return node.pid
  }
}

async function measure(start: Start, folder: string): Promise<Sample[]> {
  await mkdir(folder)
  const samples: Sample[] = []
  for (const _ of STARTS) {
    await using stack = new AsyncDisposableStack()
    const began = performance.now()
    const pid = await start(folder, stack)
    samples.push({ seconds: (performance.now() - began) / 1_000, ...(await costOf(pid)) })
  }
  await rm(folder, { recursive: true })
  return samples
}
