/**
 * How soon twenty nodes find one another again: `npm run bench -- recovery [--only restart,address,relay,dials]`. One has a public
 * address, and the others are in homes. Needs what `homes` needs.
 *
 * After each event homes share a new file. "Found" is when the catalog of every node has all files, "fetched" when two homes have
 * then searched and fetched each other's.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs, promisify } from 'node:util'
import { eventually, type ProcessNode, type RouterKind, whyNoRouters } from '../src/testnet/index.ts'
import { HomeNodes, waitUntilReachable } from '../test/network/home-nodes.ts'
import { machine } from './machine.ts'
import { median } from './transfer/peers.ts'

const NODES = 20
const HOMES: RouterKind[] = Array.from({ length: NODES - 1 }, (_, i) =>
  i % 3 === 2 ? 'random-ports' : 'plain'
)
/** As people type it, without a PeerId: another node can take its place. */
const RELAY = '/ip4/11.1.0.1/tcp/4801'
/** Long enough for the pauses between dials to reach their longest. */
const RELAY_AWAY_MS = 35_000
const DIALS = 500

interface Times {
  found: number
  fetched: number
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { only: { type: 'string', default: 'restart,address,relay,dials' } }
  })
  const why = await whyNoRouters()
  if (why !== undefined) throw new Error(why)
  await using net = await HomeNodes.create({ homes: HOMES, servers: 2 })
  const town = new Town(net)
  for (let index = 0; index < NODES; index++) await waitUntilReachable(await town.launch(index))
  console.log(
    `${machine()}\n\n| event | found, s: median, most | fetched, s: median, most |\n| --- | --- | --- |`
  )
  const events: Record<string, [title: string, times: number, run: (i: number) => Promise<Times>]> = {
    restart: ['each node is killed and started again', NODES, i => town.restart(i)],
    address: ['a home gets another public address', 6, i => town.renumber(i + 1)],
    relay: ['another node replaces the relay', 1, () => town.replaceRelay('successor', RELAY_AWAY_MS)],
    dials: [`${DIALS} strangers dial the relay at once`, 1, () => town.storm()]
  }
  for (const [name, [title, count, run]] of Object.entries(events)) {
    if (!values.only.split(',').includes(name)) continue
    const all: Times[] = []
    for (let i = 0; i < count; i++) {
      all.push(await run(i))
      console.error(`${name} ${i + 1} of ${count}: ${JSON.stringify(all.at(-1))}`)
    }
    const cell = (key: keyof Times): string => {
      const seconds = all.map(times => times[key] / 1_000)
      return `${median(seconds).toFixed(1)}, ${Math.max(...seconds).toFixed(1)}`
    }
    console.log(`| ${title} | ${cell('found')} | ${cell('fetched')} |`)
  }
}

class Town {
  readonly #net: HomeNodes
  readonly #nodes: ProcessNode[] = []
  #rounds = 0
  #files = 0

  constructor(net: HomeNodes) {
    this.#net = net
  }

  async launch(index: number, name = `node${index}`): Promise<ProcessNode> {
    const place = index === 0 ? { server: 0 } : { home: index - 1 }
    const node = await this.#net.start(place, name, undefined, {
      bootstrap: index === 0 ? [] : [RELAY],
      reshare: false
    })
    this.#nodes[index] = node
    return node
  }

  async restart(index: number): Promise<Times> {
    if (index === 0) return await this.replaceRelay('node0', 0)
    await this.#nodes[index]?.kill()
    await this.launch(index)
    return await this.#recovers(index)
  }

  async renumber(index: number): Promise<Times> {
    // So that there is a path to break.
    await this.#recovers(index)
    await this.#net.internet.renumber(index - 1)
    return await this.#recovers(index)
  }

  /** Every home shares a file while it is away. */
  async replaceRelay(name: string, awayMs: number): Promise<Times> {
    await this.#nodes[0]?.kill()
    await this.#share(this.#nodes.slice(1))
    await sleep(awayMs)
    await this.launch(0, name)
    return await this.#recovers(0)
  }

  async storm(): Promise<Times> {
    const script = join(import.meta.dirname, 'recovery-dials.ts')
    const namespace = this.#net.internet.servers[1]?.namespace as string
    const { stdout } = await promisify(execFile)('ip', [
      'netns',
      'exec',
      namespace,
      process.execPath,
      script,
      RELAY,
      `${DIALS}`
    ])
    console.error(stdout.trim())
    return await this.#recovers(0)
  }

  /** A home, and the one that it exchanges files with. For the relay: two homes that need it. */
  #pair(index: number): [ProcessNode, ProcessNode] {
    const indexes = index === 0 ? [3, 6] : [index, 1 + ((index + 8) % HOMES.length)]
    return indexes.map(i => this.#nodes[i]) as [ProcessNode, ProcessNode]
  }

  /** @returns a word in the names of the new files */
  async #share(nodes: readonly ProcessNode[]): Promise<string> {
    const text = `round${++this.#rounds}x`
    for (const node of nodes) {
      const path = join(node.folder, `${text} of${node.index}x.txt`)
      await writeFile(path, path)
      await node.share(path)
      this.#files++
    }
    return text
  }

  async #recovers(index: number): Promise<Times> {
    const start = Date.now()
    const [one, other] = this.#pair(index)
    const text = await this.#share([one, other])
    for (const node of this.#nodes) {
      const knowsAll = async () => assert.equal((await node.status()).catalogue.entries, this.#files)
      await eventually(knowsAll, { within: 90_000, what: `all files at node ${node.index}` })
    }
    const found = Date.now() - start
    const fetch = async (to: ProcessNode, from: ProcessNode): Promise<void> => {
      const [hit] = (await to.search({ text: `${text} of${from.index}x`, limit: 1 })).hits
      await to.get({ target: hit?.cid as string, timeoutMs: 90_000 })
    }
    await Promise.all([fetch(one, other), fetch(other, one)])
    return { found, fetched: Date.now() - start }
  }
}
