/**
 * Measures a group folder that members in network namespaces fill: the time until every member has every
 * file, and until a new photo reaches every member. Needs Linux, root and iproute2.
 *
 *   npm run bench -- group-folder [--members 10] [--files 500] [--runs 3]
 */
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { eventually, Lan, type ProcessNode } from '../src/testnet/index.ts'
import { printTable, runOn, scratch, startNodes, timed } from './lines/lab.ts'
import { describeMachine } from './machine.ts'
import { median } from './transfer/peers.ts'

const FILE_BYTES = 50_000
const SETTLE_MS = 10_000
const WITHIN = { within: 30 * 60_000 }

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      members: { type: 'string', default: '10' },
      files: { type: 'string', default: '500' },
      runs: { type: 'string', default: '3' }
    }
  })
  console.log(`${describeMachine()}\n`)
  await using stack = new AsyncDisposableStack()
  const folder = stack.use(await scratch()).path
  const lan = stack.use(await Lan.create({ hosts: Number(values.members) }))
  const nodes = await startNodes(lan, folder, stack)
  const [founder, ...others] = nodes as [ProcessNode, ...ProcessNode[]]
  await founder.group.create('bench')
  for (const node of others) await node.group.join((await founder.group.invite(`${node.index}`)).link)
  const { id } = await founder.groupFolders.create('album')
  const own = await Promise.all(
    nodes.map(async node => (await eventually(() => node.groupFolders.join(id), WITHIN)).own?.path as string)
  )
  /** Returns the paths of the other members' local copies of one member's subfolder. */
  const copiesOf = async ({ peerId }: ProcessNode): Promise<string[]> =>
    (await Promise.all(nodes.map(node => node.groupFolders.list()))).flatMap(([album]) =>
      (album?.members ?? []).flatMap(member => (member.peerId === peerId ? (member.path ?? []) : []))
    )
  for (const node of nodes)
    await eventually(async () => (await copiesOf(node)).length === others.length, WITHIN)
  const copies = await Promise.all(nodes.map(copiesOf))
  const names = Array.from({ length: Number(values.files) }, (_, i) => `${i}.jpg`)

  const converging = await timed(async () => {
    for (const path of own) for (const name of names) writeFileSync(join(path, name), randomBytes(FILE_BYTES))
    for (const copy of copies.flat()) for (const name of names) await untilExists(join(copy, name))
    for (const node of nodes)
      while ((await node.follows()).some(({ state }) => state !== 'up-to-date')) await sleep(500)
  })
  const seconds: number[] = []
  for (let run = 0; run <= Number(values.runs); run++) {
    const [author, name, bytes] = [run % nodes.length, `new ${run}.jpg`, randomBytes(FILE_BYTES)]
    writeFileSync(join(own[author] as string, name), bytes)
    const paths = (copies[author] as string[]).map(copy => join(copy, name))
    seconds.push(await timed(() => Promise.all(paths.map(untilExists))))
    if (!paths.every(path => readFileSync(path).equals(bytes))) throw new Error('a copy differs')
    await sleep(SETTLE_MS)
  }
  for (const [i, path] of own.entries())
    for (const copy of copies[i] as string[]) await runOn(lan.hosts[0]!, 'diff', '-r', '-x', '.*', path, copy)
  const [next = 0, ...later] = seconds
  const cells = [converging, next, median(later), Math.max(...later)].map(each => `${each.toFixed(1)} s`)
  printTable(['all have all files', 'next photo', 'later photos, median', 'longest'])(...cells)
}

async function untilExists(path: string): Promise<void> {
  for (const end = performance.now() + WITHIN.within; !existsSync(path); await sleep(50))
    if (performance.now() > end) throw new Error(`${path} did not arrive`)
}
