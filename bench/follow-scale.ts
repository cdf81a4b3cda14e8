/**
 * Measures the cost of one change for the author and a follower as the folder grows. Needs Linux, root and
 * iproute2.
 *
 *   npm run bench -- follow-scale [--files 1000,100000] [--layouts nested,flat] [--edits 20]
 */
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { eventually, Lan, type ProcessNode } from '../src/testnet/index.ts'
import { linkOf, printTable, scratch, startNodes, timed } from './lines/lab.ts'
import { describeMachine } from './machine.ts'

const LONG = { within: 1_800_000 }
const MS_PER_TICK = 10
/** The nodes count as idle if together they use at most this much CPU time in two seconds, in ms. */
const IDLE_MS = 100

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      files: { type: 'string', default: '1000,100000' },
      layouts: { type: 'string', default: 'nested,flat' },
      edits: { type: 'string', default: '20' }
    }
  })
  console.log(`${describeMachine()}\nCPU and growth of the data folder: author / follower.\n`)
  const row = printTable([
    'layout',
    'files',
    'first sync',
    'CPU per change',
    "follower's peak memory",
    'growth'
  ])
  for (const layout of values.layouts.split(','))
    for (const files of values.files.split(','))
      row(layout, files, ...(await measure(layout === 'flat', Number(files), Number(values.edits))))
}

async function measure(isFlat: boolean, files: number, edits: number): Promise<string[]> {
  await using stack = new AsyncDisposableStack()
  const folder = stack.use(await scratch()).path
  const original = join(folder, 'original')
  const nameOf = (i: number): string =>
    isFlat ? `${i}.bin` : join(`${Math.floor(i / 10_000)}`, `${Math.floor(i / 100)}`, `${i}.bin`)
  for (let i = 0; i < files; i++) {
    if (i % 100 === 0) mkdirSync(dirname(join(original, nameOf(i))), { recursive: true })
    writeFileSync(join(original, nameOf(i)), randomBytes(100))
  }
  const nodes = await startNodes(stack.use(await Lan.create({ hosts: 2 })), folder, stack)
  const [author, follower] = nodes as [ProcessNode, ProcessNode]
  const cpu = (): number[] => nodes.map(({ pid }) => cpuMsOf(pid))
  const stored = (): number[] => nodes.map((_, index) => bytesIn(join(folder, `node${index}`, 'data')))
  const untilIdle = async (): Promise<void> => {
    const total = (): number => cpu().reduce((sum, ms) => sum + ms)
    for (let before = -Infinity; total() - before > IDLE_MS; await sleep(2_000)) before = total()
  }
  await author.share(original)
  await eventually(async () => (await author.shares())[0]?.state === 'ready', { ...LONG, what: 'the scan' })
  const target = await linkOf(author, original)
  let copy = ''
  const firstSync = await timed(async () => {
    copy = (await follower.follow({ target })).path
    await eventually(async () => (await follower.follows())[0]?.state === 'up-to-date', {
      ...LONG,
      what: 'the first sync'
    })
  })
  const edit = async (i: number): Promise<void> => {
    const [name, bytes] = [nameOf((i * 7_919) % files), randomBytes(100)]
    writeFileSync(join(original, name), bytes)
    while (!existsSync(join(copy, name)) || !readFileSync(join(copy, name)).equals(bytes)) await sleep(20)
  }
  await edit(0)
  await untilIdle()
  const [cpuBefore, storedBefore] = [cpu(), stored()]
  for (let i = 1; i <= edits; i++) await edit(i)
  await untilIdle()
  const perChange = cpu().map((ms, i) => Math.round((ms - (cpuBefore[i] ?? 0)) / edits))
  const peakKiB = Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${follower.pid}/status`, 'utf8'))?.[1])
  const growth = stored().map((bytes, i) => Math.round((bytes - (storedBefore[i] ?? 0)) / 1_000))
  return [
    `${firstSync.toFixed(1)} s`,
    `${perChange.join(' / ')} ms`,
    `${Math.round(peakKiB * 1.024e-3)} MB`,
    `${growth.join(' / ')} KB`
  ]
}

function cpuMsOf(pid: number): number {
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11) ?? []
  return (Number(user) + Number(system)) * MS_PER_TICK
}

/** Returns the size of a data folder without its logs. Databases count at their size after a checkpoint. */
function bytesIn(data: string): number {
  const sizeOf = (name: string): number => {
    const path = join(data, name)
    if (/-(wal|shm)$|\.log$/.test(name)) return 0
    return Math.max(
      statSync(path, { throwIfNoEntry: false })?.size ?? 0,
      existsSync(`${path}-wal`) ? checkpointedSize(`${path}-wal`) : 0
    )
  }
  return readdirSync(data, { recursive: true, encoding: 'utf8' }).reduce((sum, name) => sum + sizeOf(name), 0)
}

/**
 * Returns a database's size after a checkpoint, from the page counts in the commit frames of its write-ahead
 * log.
 */
function checkpointedSize(wal: string): number {
  const [header, frameHeader] = [32, 24]
  const log = readFileSync(wal)
  const page = log.length > header ? log.readUInt32BE(8) : 0
  let pages = 0
  for (let at = header; at + frameHeader <= log.length; at += frameHeader + page)
    pages = Math.max(pages, log.readUInt32BE(at + 4))
  return pages * page
}
