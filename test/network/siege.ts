/**
 * A real node under attack, with an honest neighbour that must stay unaffected.
 */
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Download } from '../../src/node/api/api.ts'
import { eventually, type TestNode, Testnet, type TestnetOptions } from '../../src/testnet/index.ts'
import { decodeSearchMessage, encodeSearchMessage } from '../../src/wire/search-message.ts'
import { garbage, HostileHost, type HostileOptions, type RawStream } from '../support/hostile-host.ts'

export const SEARCH = '/p2pnode/search/1.0.0'
export const CATALOG = '/p2pnode/catalog/1.0.0'
export const FILE = '/p2pnode/file/1.0.0'
export const TOPIC = '/p2pnode/announce/1'

const BESIEGED = 'besieged.bin'
const HONEST = 'honest.bin'
/** The file that each node shares. It is larger than one block, so that a download needs a real transfer. */
const CONTENT: Readonly<Record<string, Uint8Array>> = {
  [BESIEGED]: garbage(1_200_000),
  [HONEST]: garbage(1_100_000)
}

export type Counts = Record<string, number>

export class Siege implements AsyncDisposable {
  readonly #net: Testnet
  readonly #attackers: HostileHost[] = []
  readonly #faults: unknown[] = []
  readonly #onFault = (error: unknown): void => void this.#faults.push(error)
  #fetched = 0
  #endedAttacks = 0

  private constructor(net: Testnet) {
    this.#net = net
    process.on('unhandledRejection', this.#onFault)
    process.on('uncaughtExceptionMonitor', this.#onFault)
  }

  /** Starts two neighbours over TCP. Each shares one file, which is in the other's catalog. */
  static async start(node: TestnetOptions['node'] = {}): Promise<Siege> {
    const tcp = { listen: ['/ip4/127.0.0.1/tcp/0'], reshare: false }
    const net = await Testnet.start({ nodes: 2, node: { ...tcp, ...node } }, async net => {
      for (const [name, owner] of [[BESIEGED, net.node(1)] as const, [HONEST, net.node(0)] as const]) {
        await writeFile(join(owner.folder, name), CONTENT[name] as Uint8Array)
        await owner.share(join(owner.folder, name))
      }
      await net.caughtUp(2)
    })
    return new Siege(net)
  }

  /** The node under attack. It dialled the honest node, so it has an address to give as a referral. */
  get node(): TestNode {
    return this.#net.node(1)
  }

  get honest(): TestNode {
    return this.#net.node(0)
  }

  /** Starts a hostile host with a new identity, and connects it to the node. `endAttack` stops it. */
  async attacker(options: HostileOptions = {}): Promise<HostileHost> {
    const host = await this.unconnectedAttacker(options)
    await host.connect(this.node.address)
    return host
  }

  /** Starts a hostile host without connecting it. */
  async unconnectedAttacker(options: HostileOptions = {}): Promise<HostileHost> {
    const host = await HostileHost.start(options)
    this.#attackers.push(host)
    return host
  }

  /** Starts a hostile host that the node accepts as a neighbour. */
  async neighbour(options: HostileOptions = {}): Promise<{ host: HostileHost; link: RawStream }> {
    const host = await this.attacker(options)
    return { host, link: await this.link(host) }
  }

  /** Opens a search link: sends `hello` and waits for `welcome`. */
  async link(host: HostileHost): Promise<RawStream> {
    const link = await host.open(SEARCH)
    link.sendFrame(encodeSearchMessage({ type: 'hello', nickname: 'mallory' }))
    const response = await link.frame()
    assert.ok(response !== undefined, 'no answer to hello')
    assert.equal(decodeSearchMessage(response).type, 'welcome')
    return link
  }

  /** Returns the counters of one section of a node's `stats`. */
  async counts(part: string, of: TestNode = this.node): Promise<Counts> {
    return (await of.stats())[part] ?? {}
  }

  /**
   * Runs `attack`, and waits until the counters of `part` have grown by exactly the amounts in `expected`.
   */
  async expectCounts(part: string, expected: Counts, attack: () => Promise<unknown>): Promise<void> {
    const before = await this.counts(part)
    await attack()
    const grown = async (): Promise<Counts> => {
      const now = await this.counts(part)
      return Object.fromEntries(Object.keys(expected).map(key => [key, (now[key] ?? 0) - (before[key] ?? 0)]))
    }
    await eventually(async () => assert.deepEqual(await grown(), expected), {
      what: `${part} ${JSON.stringify(expected)}`
    })
  }

  async isNeighbour(host: HostileHost): Promise<boolean> {
    return (await this.node.peers()).some(({ peerId, neighbour }) => peerId === host.peerId && neighbour)
  }

  /**
   * Asserts that both nodes still work, and stops the attackers. Transfers are slow, so only every fourth
   * call tests them.
   */
  async endAttack(): Promise<void> {
    if (this.#endedAttacks++ % 4 === 0) await this.assertUnharmed()
    else
      await Promise.all([
        this.#findAtNeighbour(this.honest, BESIEGED),
        this.#findAtNeighbour(this.node, HONEST)
      ])
    assert.deepEqual(this.#faults.splice(0), [])
    await Promise.all(this.#attackers.splice(0).map(host => host[Symbol.asyncDispose]()))
  }

  /** Asserts that both nodes can search and download from each other, and that no error went unhandled. */
  async assertUnharmed(): Promise<void> {
    await Promise.all([
      this.#fetchFromNeighbour(this.honest, BESIEGED),
      this.#fetchFromNeighbour(this.node, HONEST)
    ])
    assert.deepEqual(this.#faults.splice(0), [])
  }

  /**
   * Returns the cid of `name`, found by a flood to the neighbours of `requester`: a hit from the cached
   * catalog would prove nothing. Retries, because on a busy machine a one-hop flood can time out before the
   * response arrives.
   */
  async #findAtNeighbour(requester: TestNode, name: string): Promise<string> {
    const owner = name === HONEST ? this.honest : this.node
    return await eventually(
      async () => {
        const text = name.replace('.bin', '')
        const { hits } = await requester.search({ text, strategy: 'flood', ttl: 1 })
        const hit = hits.find(found => found.name === name)
        assert.ok(hit !== undefined, `${name} was not found`)
        assert.deepEqual(
          hit.providers.map(({ peerId }) => peerId),
          [owner.peerId]
        )
        return hit.cid
      },
      { what: `${name} at the neighbour` }
    )
  }

  async #fetchFromNeighbour(requester: TestNode, name: string): Promise<void> {
    const target = await this.#findAtNeighbour(requester, name)
    const output = join(requester.folder, 'fetched', `${this.#fetched++} ${name}`)
    const states = new Set<string>()
    const onProgress = ({ sources }: Download): void => {
      for (const { state } of sources) states.add(state)
    }
    const { path } = await requester.get({ target, output }, { onProgress })
    assert.ok((await readFile(path)).equals(CONTENT[name] as Uint8Array), `${name} came out wrong`)
    assert.ok(!states.has('busy'), `the honest neighbour had to queue for ${name}`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#attackers.splice(0).map(host => host[Symbol.asyncDispose]()))
    await this.#net[Symbol.asyncDispose]()
    process.off('unhandledRejection', this.#onFault)
    process.off('uncaughtExceptionMonitor', this.#onFault)
    assert.deepEqual(this.#faults, [])
  }
}
