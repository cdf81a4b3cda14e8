/**
 * Measures a group member that stores the kept lists of several offline members: its memory and disk usage,
 * and the time of a search and a listing. Needs Linux.
 *
 *   npm run bench -- kept [--members 5] [--files 100000]
 */
import { readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { openClient } from '../src/client/client.ts'
import { eventually, type ProcessNode, Testnet } from '../src/testnet/index.ts'
import { printTable, timed } from './lines/lab.ts'
import { describeMachine } from './machine.ts'
import { Meter } from './meter.ts'
import { musicTree, RARE_WORD } from './music-tree.ts'
import { median } from './transfer/peers.ts'

/** Long enough for the maintenance thread to exit and the heap to shrink. */
const SETTLE_MS = 150_000
const POLL_MS = 5_000
const WITHIN = { within: 30 * 60_000 }

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { members: { type: 'string', default: '5' }, files: { type: 'string', default: '100000' } }
  })
  console.log(`${describeMachine()}\n`)
  const print = printTable(['measurement', 'result'])
  await using net = await Testnet.start({ nodes: 1, isolation: 'process' })
  const keeper = (): ProcessNode => net.node(0) as ProcessNode
  const { data } = keeper()
  const client = () => openClient(data, AbortSignal.timeout(WITHIN.within))
  const kept = async (): Promise<number> => (await keeper().stats()).catalogue?.['kept-entries'] ?? 0
  // Polls slowly, because frequent requests would grow the heap that is being measured.
  const untilKept = (entries: number): Promise<unknown> =>
    eventually(() => sleep(POLL_MS).then(async () => (await kept()) === entries), WITHIN)
  const received = async (): Promise<number> => (await keeper().stats()).exchange?.['bytes-in'] ?? 0
  const settledMiB = async (): Promise<number> => {
    await sleep(SETTLE_MS)
    return (await Meter.start(keeper())).idleMiB
  }
  await keeper().group.create('bench')
  const music = musicTree(net.folder, Number(values.files))
  const emptyMiB = await settledMiB()

  let [entries, changeBytes] = [0, 0]
  for (let i = 1; i <= Number(values.members); i++) {
    const member = await net.add([])
    await member.group.join((await keeper().group.invite(`member ${i}`)).link)
    await member.connect(keeper().address)
    await member.share(music)
    entries += Number(values.files) + i
    await untilKept(entries)
    const before = await received()
    writeFileSync(join(music, `new ${i}.txt`), `${i}`)
    entries++
    await untilKept(entries)
    changeBytes = Math.max(changeBytes, (await received()) - before)
    await member.stop()
  }
  print('entries', entries)
  print('received for one new file', `${Math.round(changeBytes / 1_000)} KB`)
  print('added memory, settled', `${Math.round((await settledMiB()) - emptyMiB)} MiB`)

  const node = await client()
  const place = net.node(1).peerId
  const cases: Record<string, () => Promise<unknown>> = {}
  for (const text of [RARE_WORD, 'track', 'artist 7', 'nocturen'])
    cases[`search for "${text}"`] = () =>
      node.request('GET /search', { query: { text, group: true, offline: true } })
  for (const path of ['', 'music', 'music/artist 7'])
    cases[`listing of "${path}"`] = () =>
      node.request('GET /listing', { query: { place, path, offline: true } })
  for (const [name, run] of Object.entries(cases)) {
    const seconds: number[] = []
    for (let i = 0; i < 3; i++) {
      seconds.push(await timed(run))
      // Waits for the cached listing to expire.
      await sleep(Math.max(2_500, 25_000 * (seconds.at(-1) as number)))
    }
    print(name, `${median(seconds).toFixed(2)} s`)
  }

  await keeper().stop()
  const names = readdirSync(data).filter(name => name.startsWith('kept'))
  print(
    'disk',
    `${Math.round(names.reduce((sum, name) => sum + statSync(join(data, name)).size, 0) / 1e6)} MB`
  )
  await net.restart(0)
  await (await net.restart(Number(values.members))).connect(keeper().address)
  print('added memory after a restart', `${Math.round((await settledMiB()) - emptyMiB)} MiB`)
  print('received after a restart of both', `${Math.round((await received()) / 1_000)} KB`)
}
