/**
 * Nodes that hold replicas for each other while they are killed one by one.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { sample, seededRandom } from '../../src/base/random.ts'
import { eventually, type TestNode, Testnet } from '../../src/testnet/index.ts'
import { sha256Of, writeNoise } from '../support/noise-file.ts'

export interface Churn {
  nodes: number
  files: number
  /** The number of replicas of each file, in addition to the author's original. */
  copies: number
  /** The size of each file, in bytes. */
  size: number
  /** The number of nodes that survive to the end. */
  left: number
  isolation: 'memory' | 'process'
  seed: number
  /**
   * The interval between kills, in ms. If undefined, each kill waits until all files are fully replicated
   * again.
   */
  killEveryMs?: number
}

const TIMES = { pollMs: 400, repairAfterMs: 2_000, checkMs: 1_000, reserveMs: 20_000 }
const PLEDGE = { size: 1_000_000_000, forAll: false, peers: [] }
/** The time allowed to detect a dead node and re-replicate its files on a busy machine, in ms. */
const REPAIR_WITHIN_MS = 90_000

/**
 * Asserts that all files survive the churn.
 *
 * @returns the number of bytes sent for repairs
 */
export async function survivesChurn(churn: Churn): Promise<number> {
  const { nodes, files, copies, size, left, isolation, seed } = churn
  const random = seededRandom(seed)
  // Twelve processes on two cores may be unresponsive for seconds.
  const replicaTimes =
    isolation === 'process' ? { ...TIMES, pollMs: 1_000, repairAfterMs: 8_000, checkMs: 3_600_000 } : TIMES
  const node = { pledge: PLEDGE, replicaTimes, dial: true }
  await using net = await Testnet.start({ nodes, isolation, node })
  const known = new Map<string, string>()
  const alive = new Set(net.nodes)
  const untilReplicated = async (when: string): Promise<void> => {
    const isReplicated = async (): Promise<boolean> => {
      const holders = await holdersByCid(alive)
      return [...known.keys()].every(cid => (holders.get(cid)?.size ?? 0) >= Math.min(copies, alive.size))
    }
    await eventually(isReplicated, {
      within: REPAIR_WITHIN_MS,
      what: `all files whole ${when} (seed ${seed})`
    })
  }
  await Promise.all(
    Array.from({ length: files }, async (_, i) => {
      const author = net.node(i % nodes)
      const path = join(author.folder, `file ${i}.bin`)
      const hash = await writeNoise(path, size, seed + i)
      known.set((await author.put({ path, replicas: copies })).cid, hash)
    })
  )
  // On a busy machine, some nodes are not ready to accept replicas at first.
  await untilReplicated('at first')
  let sent = 0
  let before = await sentBy(alive)
  for (const victim of sample(net.nodes, nodes - left, random)) {
    await victim.kill()
    alive.delete(victim)
    if (churn.killEveryMs !== undefined) await sleep(churn.killEveryMs)
    else await untilReplicated(`with ${alive.size} nodes`)
    const now = await sentBy(alive)
    for (const [node, bytes] of now) sent += bytes - (before.get(node) ?? 0)
    before = now
  }
  await untilReplicated('at the end')
  const reader = [...alive][0] as TestNode
  for (const [cid, hash] of known)
    assert.equal(await sha256Of((await reader.get({ target: cid })).path), hash)
  return sent
}

/** Returns, by cid, the nodes that have the complete file, as its author or as a holder. */
async function holdersByCid(nodes: ReadonlySet<TestNode>): Promise<Map<string, Set<string>>> {
  const found = new Map<string, Set<string>>()
  for (const node of nodes) {
    const { replicas } = await node.replicas()
    for (const { cid, isOwn, copies, holders } of replicas) {
      const isComplete = isOwn || copies > holders.filter(({ state }) => state === 'here').length
      if (isComplete) found.set(cid, (found.get(cid) ?? new Set()).add(node.peerId))
    }
  }
  return found
}

async function sentBy(nodes: ReadonlySet<TestNode>): Promise<Map<TestNode, number>> {
  const sent = new Map<TestNode, number>()
  for (const node of nodes) sent.set(node, (await node.stats()).traffic?.['sent /p2pnode/file/1.0.0'] ?? 0)
  return sent
}
