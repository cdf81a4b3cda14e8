/**
 * What ten times the work costs: `npm run bench -- scaling [puts] [sends] [downloads]`. Each size runs on two fresh processes.
 */
import assert from 'node:assert/strict'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { openClient } from '../src/client/client.ts'
import { eventually, type ProcessNode, Testnet } from '../src/testnet/index.ts'
import { machine } from './machine.ts'
import { Meter, whyNoMeter } from './meter.ts'
import { hashedCid } from './transfer/nodes.ts'

interface Setting {
  from: ProcessNode
  to: ProcessNode
  folder: string
  paths: string[]
}

/** `prepare` is not measured; the function that it returns is. */
interface Workload {
  count: number
  prepare(setting: Setting): Promise<() => Promise<unknown>>
}

const WORKLOADS: Record<string, Workload> = {
  puts: {
    count: 100,
    prepare:
      async ({ from, paths }) =>
      () =>
        Promise.all(
          paths.map(async path => assert.equal((await from.put({ path, replicas: 1 })).state, 'safe'))
        )
  },
  sends: {
    count: 2_000,
    prepare:
      async ({ from, to, paths }) =>
      async () => {
        const client = await openClient(join(from.folder, 'data'), new AbortController().signal)
        for await (const event of client.events('POST /sends', { body: { paths } }))
          if (event.type === 'code') await to.get({ target: event.code })
      }
  },
  downloads: {
    count: 100,
    async prepare({ from, to, folder, paths }) {
      await from.share(folder)
      await hashedCid(from)
      await eventually(async () => (await to.status()).catalogue.entries > paths.length, { within: 60_000 })
      const links: string[] = []
      for (const path of paths) links.push((await from.link(path)).link)
      return async () => {
        for (const target of links) await to.get({ target })
        await eventually(async () => (await to.status()).shares.files === paths.length, { within: 60_000 })
      }
    }
  }
}

export async function main(names: string[]): Promise<void> {
  const whyNot = whyNoMeter()
  console.log(whyNot === undefined ? machine() : `skipped: ${whyNot}`)
  for (const [name, workload] of whyNot === undefined ? Object.entries(WORKLOADS) : []) {
    if (names.length > 0 && !names.includes(name)) continue
    const small = await measure(workload, workload.count)
    const large = await measure(workload, 10 * workload.count)
    console.log(`${name}: ${workload.count} and ${10 * workload.count}`)
    for (const [figure, before] of small) {
      const after = large.get(figure) as number
      console.log(
        `  ${figure}: ${before.toFixed(2)} and ${after.toFixed(2)}, ratio ${(after / before).toFixed(1)}`
      )
    }
  }
}

/** Sums over both nodes. */
async function measure({ prepare }: Workload, count: number): Promise<Map<string, number>> {
  const pledge = { size: 1e9, forAll: true, peers: [] }
  await using net = await Testnet.start({ nodes: 2, isolation: 'process', node: { pledge } })
  const [from, to] = net.nodes as [ProcessNode, ProcessNode]
  const folder = join(net.folder, 'files')
  await mkdir(folder)
  const paths = Array.from({ length: count }, (_, i) => join(folder, `photo ${i}.jpg`))
  for (const path of paths) await writeFile(path, path)
  const work = await prepare({ from, to, folder, paths })
  const written = async (): Promise<number> => (await bytesWritten(from)) + (await bytesWritten(to))
  const [first, second, before] = [await Meter.start(from), await Meter.start(to), await written()]
  await work()
  return new Map([
    ['CPU seconds', (await first.read()).cpuSeconds + (await second.read()).cpuSeconds],
    ['MB written', ((await written()) - before) / 1e6]
  ])
}

/** To files and sockets, whether or not the page cache absorbs them. */
async function bytesWritten({ pid }: ProcessNode): Promise<number> {
  return Number(/wchar: (\d+)/.exec(await readFile(`/proc/${pid}/io`, 'utf8'))?.[1])
}
