/**
 * Nodes that keep files for one another while they are killed, one after the other.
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
  /** Copies besides the author's. */
  copies: number
  /** Bytes of each file. */
  size: number
  /** Nodes that live to the end. */
  left: number
  isolation: 'memory' | 'process'
  seed: number
  /** From one kill to the next, ms. Without it the next one comes when all files are whole again. */
  killEveryMs?: number
}

const TIMES = { pollMs: 400, repairAfterMs: 2_000, checkMs: 1_000, reserveMs: 20_000 }
const PLEDGE = { size: 1_000_000_000, forAll: false, peers: [] }
/** For a dead node to be missed, and its files to be copied, on a busy machine. */
const REPAIR_WITHIN_MS = 90_000

/** @returns bytes that went over the line for repairs */
export async function survivesChurn(churn: Churn): Promise<number> {
  const { nodes, files, copies, size, left, isolation, seed } = churn
  const random = seededRandom(seed)
  // Twelve processes on two cores may be silent for seconds.
  const replicaTimes =
    isolation === 'process' ? { ...TIMES, pollMs: 1_000, repairAfterMs: 8_000, checkMs: 3_600_000 } : TIMES
  const node = { pledge: PLEDGE, replicaTimes, dial: true }
  await using net = await Testnet.start({ nodes, isolation, node })
  const known = new Map<string, string>()
  const alive = new Set(net.nodes)
  const untilWhole = async (when: string): Promise<void> => {
    const isWhole = async (): Promise<boolean> => {
      const holders = await copiesOf(alive)
      return [...known.keys()].every(cid => (holders.get(cid)?.size ?? 0) >= Math.min(copies, alive.size))
    }
    await eventually(isWhole, { within: REPAIR_WITHIN_MS, what: `all files whole ${when} (seed ${seed})` })
  }
  await Promise.all(
    Array.from({ length: files }, async (_, i) => {
      const author = net.node(i % nodes)
      const path = join(author.folder, `file ${i}.bin`)
      const hash = await writeNoise(path, size, seed + i)
      known.set((await author.put({ path, replicas: copies })).cid, hash)
    })
  )
  // On a busy machine some nodes are not ready to be asked at first.
  await untilWhole('at first')
  let sent = 0
  let before = await sentBy(alive)
  for (const victim of sample(net.nodes, nodes - left, random)) {
    await victim.kill()
    alive.delete(victim)
    if (churn.killEveryMs !== undefined) await sleep(churn.killEveryMs)
    else await untilWhole(`with ${alive.size} nodes`)
    const now = await sentBy(alive)
    for (const [node, bytes] of now) sent += bytes - (before.get(node) ?? 0)
    before = now
  }
  await untilWhole('at the end')
  const reader = [...alive][0] as TestNode
  for (const [cid, hash] of known)
    assert.equal(await sha256Of((await reader.get({ target: cid })).path), hash)
  return sent
}

/** Which of the nodes have each file: as its author, or as a holder. */
async function copiesOf(nodes: ReadonlySet<TestNode>): Promise<Map<string, Set<string>>> {
  const found = new Map<string, Set<string>>()
  for (const node of nodes) {
    const { replicas } = await node.replicas()
    for (const { cid, isOwn, copies, holders } of replicas) {
      const whole = isOwn || copies > holders.filter(({ state }) => state === 'here').length
      if (whole) found.set(cid, (found.get(cid) ?? new Set()).add(node.peerId))
    }
  }
  return found
}

async function sentBy(nodes: ReadonlySet<TestNode>): Promise<Map<TestNode, number>> {
  const sent = new Map<TestNode, number>()
  for (const node of nodes) sent.set(node, (await node.stats()).traffic?.['sent /p2pnode/file/1.0.0'] ?? 0)
  return sent
}
