/**
 * Measures how soon twenty nodes reconnect after a disruption:
 * `npm run bench -- recovery [--only restart,address,relay,dials]`. One node has a public address, and the
 * others are in home networks. Has the same requirements as the `homes` benchmark.
 *
 * After each event, two home nodes each share a new file. "Found" is the time until every node's catalog has
 * all files. "Fetched" is the time until those two have also found and downloaded each other's file.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs, promisify } from 'node:util'
import { eventually, type ProcessNode, type RouterKind, whyNoRouters } from '../src/testnet/index.ts'
import { HomeNodes, waitUntilReachable } from '../test/network/home-nodes.ts'
import { describeMachine } from './machine.ts'
import { median } from './transfer/peers.ts'

const NODES = 20
const HOMES: RouterKind[] = Array.from({ length: NODES - 1 }, (_, i) =>
  i % 3 === 2 ? 'random-ports' : 'plain'
)
/** The relay's address as users type it, without a PeerId, so that another node can replace the relay. */
const RELAY = '/ip4/11.1.0.1/tcp/4801'
/** Long enough for the redial backoff to reach its maximum. */
const RELAY_DOWNTIME_MS = 35_000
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
  const network = new RecoveryNetwork(net)
  for (let index = 0; index < NODES; index++) await waitUntilReachable(await network.launch(index))
  console.log(
    `${describeMachine()}\n\n| event | found, s: median, most | fetched, s: median, most |\n| --- | --- | --- |`
  )
  const events: Record<string, [title: string, times: number, run: (i: number) => Promise<Times>]> = {
    restart: ['each node is killed and started again', NODES, i => network.restart(i)],
    address: ['a home gets another public address', 6, i => network.renumber(i + 1)],
    relay: ['another node replaces the relay', 1, () => network.replaceRelay('successor', RELAY_DOWNTIME_MS)],
    dials: [`${DIALS} strangers dial the relay at once`, 1, () => network.storm()]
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

class RecoveryNetwork {
  readonly #net: HomeNodes
  readonly #nodes: ProcessNode[] = []
  #rounds = 0
  #files = 0

  constructor(net: HomeNodes) {
    this.#net = net
  }

  async launch(index: number, name = `node${index}`): Promise<ProcessNode> {
    const location = index === 0 ? { server: 0 } : { home: index - 1 }
    const node = await this.#net.start(location, name, undefined, {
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
    return await this.#measureRecovery(index)
  }

  async renumber(index: number): Promise<Times> {
    // Connects the pair first, so that the address change breaks a connection.
    await this.#measureRecovery(index)
    await this.#net.internet.renumber(index - 1)
    return await this.#measureRecovery(index)
  }

  /**
   * Kills the relay and starts the node `name` at its address. Every home node shares a file while the relay
   * is down.
   */
  async replaceRelay(name: string, downtimeMs: number): Promise<Times> {
    await this.#nodes[0]?.kill()
    await this.#share(this.#nodes.slice(1))
    await sleep(downtimeMs)
    await this.launch(0, name)
    return await this.#measureRecovery(0)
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
    return await this.#measureRecovery(0)
  }

  /**
   * Returns the node at `index` and the node that it exchanges files with. For the relay, returns two nodes
   * that depend on it.
   */
  #pair(index: number): [ProcessNode, ProcessNode] {
    const indexes = index === 0 ? [3, 6] : [index, 1 + ((index + 8) % HOMES.length)]
    return indexes.map(i => this.#nodes[i]) as [ProcessNode, ProcessNode]
  }

  /** Shares a new file on each node. @returns a word that occurs in the names of the new files */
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

  async #measureRecovery(index: number): Promise<Times> {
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
