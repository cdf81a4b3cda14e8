/**
 * Compares p2pnode with Syncthing, with one author and five followers in network namespaces: the time of the
 * first sync, and the time until every follower has applied a change. A second table is for a folder that
 * changes all the time. Needs Linux, root, and Debian's iproute2 and syncthing.
 *
 *   npm run bench -- follow [--programs p2pnode,restricted,syncthing] [--files 10000] [--followers 5]
 *     [--runs 3] [--only quiet,busy] [--against CHECKOUT]
 */
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { eventually, Lan, type ProcessNode } from '../src/testnet/index.ts'
import { ACTIVITIES, measureBusyFolder, type Start } from './follow-busy.ts'
import { interfaceBytes, linkOf, printTable, runOn, scratch, startNodes, timed } from './lines/lab.ts'
import { describeMachine } from './machine.ts'
import { programs } from './programs.ts'
import { startSyncthing } from './syncthing.ts'
import { median } from './transfer/peers.ts'

const FOLDERS = 100
const FILE_BYTES = 4_000
/**
 * Traffic is counted for this long after a change is applied, to include the followers' announcements of
 * their local copies.
 */
const SETTLE_MS = 8_000
const QUIET_BYTES = 20_000

/** Changes the folder, and returns a function that checks whether a local copy has that change. */
type Change = (folder: string) => (copy: string) => boolean

const has = (path: string, bytes: Buffer): boolean => existsSync(path) && readFileSync(path).equals(bytes)
const writeChange =
  (name: string): Change =>
  folder => {
    const bytes = randomBytes(FILE_BYTES)
    writeFileSync(join(folder, name), bytes)
    return copy => has(join(copy, name), bytes)
  }
const CHANGES: Record<string, Change> = {
  added: writeChange('new.bin'),
  changed: writeChange('0.bin'),
  renamed: folder => {
    renameSync(join(folder, '1.bin'), join(folder, 'renamed.bin'))
    return copy => existsSync(join(copy, 'renamed.bin')) && !existsSync(join(copy, '1.bin'))
  },
  deleted: folder => {
    rmSync(join(folder, '2.bin'))
    return copy => !existsSync(join(copy, '2.bin'))
  }
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      programs: { type: 'string', default: 'p2pnode,restricted,syncthing' },
      files: { type: 'string', default: '10000' },
      followers: { type: 'string', default: '5' },
      runs: { type: 'string', default: '3' },
      only: { type: 'string', default: 'quiet,busy' },
      against: { type: 'string' }
    }
  })
  const versions = [...programs(values.against)]
  const starts: Record<string, Start> = {
    ...Object.fromEntries(versions.map(([name, program]) => [name, startP2pnode(false, program)])),
    restricted: startP2pnode(true),
    syncthing: async (...args) => (await startSyncthing(...args)).startOthers
  }
  const chosen = [...values.programs.split(','), ...versions.slice(1).map(([commit]) => commit)].map(name => {
    const start = starts[name]
    if (start === undefined) throw new Error(`no program ${name}; choose from ${Object.keys(starts)}`)
    return { name, start }
  })
  console.log(describeMachine())

  if (values.only.includes('quiet')) {
    console.log('\nChanges: median (longest) time, and the largest traffic per follower.\n')
    const row = printTable(['program', 'first sync', 'next change', ...Object.keys(CHANGES)])
    for (const { name, start } of chosen)
      row(
        name,
        ...(await measure(start, Number(values.files), Number(values.followers), Number(values.runs)))
      )
  }

  if (values.only.includes('busy')) {
    console.log('\n100 changes in 20 s: how many have arrived after 10 s and 20 s; the time for the rest.\n')
    const row = printTable(['program', ...Object.keys(ACTIVITIES)])
    for (const { name, start } of chosen) row(name, ...(await measureBusyFolder(start)))
  }
}

async function measure(start: Start, files: number, followers: number, runs: number): Promise<string[]> {
  await using stack = new AsyncDisposableStack()
  const folder = stack.use(await scratch()).path
  const lan = stack.use(await Lan.create({ hosts: followers + 1 }))
  const original = join(folder, 'original')
  for (let i = 0; i < files; i++) {
    mkdirSync(join(original, `${i % FOLDERS}`), { recursive: true })
    writeFileSync(join(original, `${i % FOLDERS}`, `${Math.floor(i / FOLDERS)}.bin`), randomBytes(FILE_BYTES))
  }
  const traffic = async (): Promise<number> =>
    (await Promise.all(lan.hosts.map(host => interfaceBytes(host, 'tx')))).reduce((sum, bytes) => sum + bytes)
  const untilQuiet = async (): Promise<void> => {
    for (let before = -Infinity; (await traffic()) - before > QUIET_BYTES; await sleep(3_000))
      before = await traffic()
  }
  const follow = await start(lan, folder, original, stack)
  await untilQuiet()
  let copies: string[] = []
  const firstSync = await timed(async () => {
    copies = await follow()
    for (const copy of copies)
      for (let i = 0; i < FOLDERS; i++) {
        const path = join(copy, `${i}`)
        const count = (): number =>
          existsSync(path) ? readdirSync(path).filter(name => /^\d+\.bin$/.test(name)).length : 0
        await until(() => count() === files / FOLDERS)
      }
  })
  // The followers are still busy announcing their local copies.
  const hasNextChange = writeChange('next.bin')(original)
  const next = await timed(() => until(() => copies.every(hasNextChange)))
  await sleep(SETTLE_MS)
  const cells = [firstSync, next].map(seconds => `${seconds.toFixed(1)} s`)
  for (const [kind, change] of Object.values(CHANGES).entries()) {
    const [seconds, bytes]: [number[], number[]] = [[], []]
    for (let run = 0; run < runs; run++) {
      await untilQuiet()
      const [before, inside] = [await traffic(), `${kind * runs + run}`]
      const hasChange = change(join(original, inside))
      seconds.push(await timed(() => until(() => copies.every(copy => hasChange(join(copy, inside))))))
      await sleep(SETTLE_MS)
      bytes.push(((await traffic()) - before) / followers)
    }
    cells.push(
      `${median(seconds).toFixed(1)} (${Math.max(...seconds).toFixed(1)}) s, ${Math.round(Math.max(...bytes) / 1_000)} KB`
    )
  }
  for (const copy of copies) await runOn(lan.hosts[0]!, 'diff', '-r', '-x', '.*', original, copy)
  return cells
}

async function until(isDone: () => boolean): Promise<void> {
  for (const end = performance.now() + 600_000; !isDone(); await sleep(50))
    if (performance.now() > end) throw new Error('a copy did not converge within ten minutes')
}

function startP2pnode(isRestricted: boolean, program?: string): Start {
  return async (lan, folder, original, stack) => {
    const nodes = await startNodes(lan, folder, stack, program)
    const [author, ...followers] = nodes as [ProcessNode, ...ProcessNode[]]
    await author.share(original, { to: isRestricted ? followers.map(({ peerId }) => peerId) : 'all' })
    await eventually(async () => (await author.shares())[0]?.state === 'ready', {
      within: 300_000,
      what: 'the scan'
    })
    const target = await linkOf(author, original)
    return () => Promise.all(followers.map(async node => (await node.follow({ target })).path))
  }
}
