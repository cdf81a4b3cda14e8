/**
 * Measures the CPU time of queuing an offline member's folders while another member is online, and of waiting
 * for that member.
 *
 *   npm run bench -- queue [--folders 500,5000] [--wait 20]
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { createNode } from '../src/daemon.ts'
import { eventually } from '../src/testnet/index.ts'
import { printTable } from './lines/lab.ts'
import { describeMachine } from './machine.ts'

const BATCH = 100
/** Long enough for the garbage collection that follows a busy period. */
const SETTLE_MS = 20_000
const WITHIN = { within: 300_000 }

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { folders: { type: 'string', default: '500,5000' }, wait: { type: 'string', default: '20' } }
  })
  console.log(`${describeMachine()}\nCPU time includes both online members.\n`)

  const row = printTable(['folders', 'CPU to add', 'idle, of a core', 'waiting, of a core'])
  for (const count of values.folders.split(','))
    row(count, ...(await measure(Number(count), Number(values.wait) * 1_000)))
}

async function measure(count: number, waitMs: number): Promise<string[]> {
  await using cleanUp = new AsyncDisposableStack()
  const root = cleanUp.adopt(mkdtempSync(join(tmpdir(), 'p2pnode-queue-')), path =>
    rmSync(path, { recursive: true })
  )
  const { signal } = new AbortController()
  const start = async (name: string) => {
    const folders = { data: join(root, name, 'data'), downloads: join(root, name, 'downloads') }
    const running = await createNode({
      name,
      ...folders,
      listen: ['/ip4/127.0.0.1/tcp/0'],
      lan: false,
      portMapping: false
    })
    return cleanUp.adopt(running, () => running.stop())
  }

  const albums = Array.from({ length: count }, (_, i) => `Music/Artist ${i >> 3}/Album ${i % 100}`)
  for (const album of albums) {
    mkdirSync(join(root, album), { recursive: true })
    for (const track of ['1.mp3', '2.mp3']) writeFileSync(join(root, album, track), album + track)
  }

  const [me, other, owner] = await Promise.all([start('me'), start('other'), start('owner')])
  await me.node.group.create('club')
  for (const { node } of [other, owner]) {
    await node.group.join((await me.node.group.invite(node.status().nickname)).link)
    await eventually(() => node.connect(me.node.status().addresses[0] as string, { signal }), WITHIN)
  }
  await owner.node.share(join(root, 'Music'))
  await eventually(() => me.node.stats().catalogue?.['kept-entries'] === 2 * count + 1, WITHIN)
  await owner.node.leave({ keep: true })
  await owner.stop()

  const load = async (): Promise<string> => {
    await wait(SETTLE_MS)
    return `${((100 * (await cpuMsOf(() => wait(waitMs)))) / waitMs).toFixed(1)} %`
  }
  const idle = await load()
  const items = albums.map((album, i) => ({ target: `${owner.peerId}/${album}`, parents: i % 2 === 0 }))
  const addMs = await cpuMsOf(async () => {
    for (let i = 0; i < count; i += BATCH) await me.node.getBatch(items.slice(i, i + BATCH), { signal })
  })
  if (me.node.downloads().length !== count) throw new Error('some folders were not queued')
  return [`${(addMs / 1_000).toFixed(1)} s`, idle, await load()]
}

async function cpuMsOf(work: () => Promise<void>): Promise<number> {
  const before = process.cpuUsage()
  await work()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1_000
}
