/**
 * Two nodes without bootstrap peers on an isolated LAN, built from network namespaces joined by a bridge.
 */

import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import type { NodeOptions } from '../../src/daemon.ts'
import {
  eventually,
  Lan,
  type LanOptions,
  type ProcessNode,
  startProcessNode,
  whyNoNamespaces
} from '../../src/testnet/index.ts'
import type { LanHost } from '../../src/testnet/namespaces.ts'
import type { CrowdCost } from './lan-crowd.ts'

/** The time allowed for two nodes to become neighbours once the network is up, in ms. */
const DISCOVERY_TIMEOUT_MS = 30_000

/** The reason why this machine cannot create network namespaces. Undefined if it can. */
const whyNoLan = await whyNoNamespaces()

/** A title suffix for tests that need a LAN: empty, or the reason for skipping them. */
export const ifLan = whyNoLan === undefined ? '' : ` (skipped: ${whyNoLan})`

/** Skips the enclosing `describe` if network namespaces are unavailable. */
export function skipWithoutLan(): void {
  before(function () {
    if (whyNoLan !== undefined) this.skip()
  })
}

/**
 * Measures the packets and peer store writes per node while `nodes` nodes on one machine run mDNS discovery
 * for `seconds`.
 */
export async function crowdCost(nodes: number, seconds: number): Promise<CrowdCost> {
  // Two measurements may run concurrently, so each gets its own LAN number.
  await using lan = await Lan.create({ hosts: 2, number: nodes })
  const [{ namespace }, other] = lan.hosts as [LanHost, LanHost]

  // Without multicast from another machine, the nodes would behave as if they were behind a firewall.
  const sendEmptyQueries = `const socket = require('dgram').createSocket('udp4')
    socket.bind(5353, '${other.address}', () => setInterval(() => socket.send(Buffer.alloc(12), 5353, '224.0.0.251'), 500))`
  using _querier = spawn('ip', ['netns', 'exec', other.namespace, process.execPath, '-e', sendEmptyQueries])

  const script = fileURLToPath(new URL('lan-crowd.ts', import.meta.url))
  const command = ['netns', 'exec', namespace, process.execPath, script, `${nodes}`, `${seconds}`]
  const { stdout } = await promisify(execFile)('ip', command)
  return JSON.parse(stdout) as CrowdCost
}

export class LanNodes {
  readonly lan: Lan
  readonly #folder: string
  readonly #nodes: ProcessNode[] = []

  private constructor(lan: Lan, folder: string) {
    this.lan = lan
    this.#folder = folder
  }

  static async create(options: Partial<LanOptions> = {}): Promise<LanNodes> {
    const lan = await Lan.create({ hosts: 2, ...options })
    return new LanNodes(lan, await mkdtemp(join(tmpdir(), 'p2pnode-lan-')))
  }

  /**
   * Starts a node on host `index` with default options and one shared file.
   *
   * @param hosts - the content of the node's /etc/hosts
   * @param api - the address of the node's API, instead of a loopback address
   */
  async start(
    index: number,
    options: Partial<NodeOptions> = {},
    hosts?: string,
    api?: string
  ): Promise<ProcessNode> {
    const { namespace } = this.lan.hosts[index] as { namespace: string }
    const own = join(this.#folder, `node${index}`)
    const shared = join(own, 'shared')
    await mkdir(shared, { recursive: true })
    await writeFile(join(shared, `letter ${index}.txt`), `A letter of node ${index}.\n`)
    const prefix = ['ip', 'netns', 'exec', namespace]
    if (hosts !== undefined) {
      await writeFile(join(own, 'hosts'), hosts)
      // `ip netns exec` gives the command its own mounts.
      prefix.push('sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"', join(own, 'hosts'))
    }
    if (api !== undefined)
      prefix.push('sh', '-c', 'case " $* " in *" start "*) exec "$@" --api "$0";; *) exec "$@";; esac', api)
    const node = await startProcessNode({
      index,
      folder: own,
      prefix,
      node: { shares: [shared], ...options }
    })
    this.#nodes.push(node)
    return node
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#nodes.map(node => node.kill()))
    await this.lan[Symbol.asyncDispose]()
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

/**
 * Returns the time at which `node` last reported the peer as a new neighbour, in ms since the epoch.
 * Undefined if the peer is not a neighbour now.
 */
export function joinedAt(node: ProcessNode, { peerId }: ProcessNode): number | undefined {
  const events = node.run.lines.map(line => JSON.parse(line) as { type: string; peerId?: string; at: number })
  const last = events.findLast(({ type, peerId: of }) => /^neighbour:/.test(type) && of === peerId)
  return last?.type === 'neighbour:joined' ? last.at : undefined
}

export async function untilNeighbours(a: ProcessNode, b: ProcessNode): Promise<void> {
  const areNeighbours = (): boolean => joinedAt(a, b) !== undefined && joinedAt(b, a) !== undefined
  await eventually(areNeighbours, { within: DISCOVERY_TIMEOUT_MS, what: 'neighbours' })
}

/** Asserts that `requester` finds and downloads the file of `owner`. */
export async function assertFindsFile(requester: ProcessNode, owner: ProcessNode): Promise<void> {
  const isFound = async () => {
    const [hit] = (await requester.search(`letter ${owner.index}`)).hits
    assert.equal(hit?.providers[0]?.peerId, owner.peerId)
    return hit
  }
  const hit = await eventually(isFound, { what: `the letter of node ${owner.index}` })
  const { path } = await requester.get({ target: hit?.cid as string })
  assert.equal(await readFile(path, 'utf8'), `A letter of node ${owner.index}.\n`)
}

/**
 * Starts two nodes on `net`, and asserts that they discover each other and download each other's files. The
 * second node must see the first at an address that matches `expectedAddress`.
 */
export async function assertDiscovery(net: LanNodes, expectedAddress: RegExp): Promise<void> {
  const first = await net.start(0)
  const second = await net.start(1)
  await untilNeighbours(first, second)
  const { address, path } = (await second.peers())[0] ?? {}
  assert.match(address ?? '', expectedAddress)
  assert.equal(path, 'lan')
  await Promise.all([assertFindsFile(first, second), assertFindsFile(second, first)])
}
