/**
 * Nodes that run for weeks: files that change, searches, and no byte more after an hour than after ten minutes.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, Testnet } from '../../src/testnet/index.ts'
import type { ProcessNode } from '../../src/testnet/process-node.ts'
import { IS_SOAK } from './soak.ts'

const MINUTES = IS_SOAK ? 60 : 25
/** Until compiled code, caches and tables have their size. */
const WARM_UP_MINUTES = 10
const NODES = 4
const FILES = 50
/**
 * What readings differ by from minute to minute, searches and pulls that are under way, and the lists in which V8 keeps what its
 * compiled code depends on: 0.7 MiB in an hour. A signal or a head that stays would be several times that.
 */
const MOST_GROWTH_BYTES = 1024 * 1024

interface Reading {
  heapBytes: number
  handles: number
}

function readings({ run }: ProcessNode): Reading[] {
  const lines = run.stderr.split('\n').filter(line => line.startsWith('{"type":"heap"'))
  return lines.map(line => JSON.parse(line) as Reading)
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN
}

describe(`${NODES} nodes with a changed file a second and a search every five, for ${MINUTES} minutes`, () => {
  const options = process.env.NODE_OPTIONS
  before(() => {
    process.env.NODE_OPTIONS = `${options ?? ''} --import=${import.meta.resolve('../support/heap-reporter.js')}`
  })
  after(() => {
    if (options === undefined) delete process.env.NODE_OPTIONS
    else process.env.NODE_OPTIONS = options
  })

  it('hold no more memory and no more handles than after the first ten', async function () {
    this.timeout((MINUTES + 5) * 60_000)
    const start = { nodes: NODES, isolation: 'process', node: { dht: true } } as const
    await using net = await Testnet.start(start, async net => {
      for (const node of net.nodes) {
        await mkdir(join(node.folder, 'shared'))
        await node.share(join(node.folder, 'shared'))
      }
    })
    const nodes = net.nodes as ProcessNode[]
    const change = (tick: number): Promise<void> => {
      const node = net.node(tick % NODES)
      const name = `word${tick % FILES} of node ${node.index}.txt`
      return writeFile(join(node.folder, 'shared', name), randomBytes(2_000))
    }
    let found = 0
    const end = Date.now() + MINUTES * 60_000
    for (let tick = 0; Date.now() < end; tick++) {
      await Promise.all([change(tick), sleep(1_000)])
      if (tick % 5 === 0) found += (await net.node(tick % NODES).search(`word${tick % FILES}`)).hits.length
      if (tick % 60 !== 59) continue
      for (const [i, node] of nodes.entries()) {
        const count = readings(node).length
        process.kill(node.pid, 'SIGUSR2')
        await eventually(() => readings(node).length > count, {
          within: 30_000,
          what: `the heap of node ${i}`
        })
      }
      const last = nodes.map(node => readings(node).at(-1) as Reading)
      const heaps = last.map(({ heapBytes }) => (heapBytes / 2 ** 20).toFixed(2))
      console.log(
        `      ${(tick + 1) / 60} min: ${heaps.join(' ')} MiB, ${last.map(({ handles }) => handles).join(' ')} handles`
      )
    }
    assert.ok(found > 0, 'no search found anything')
    for (const [i, node] of nodes.entries()) {
      const warm = readings(node).slice(WARM_UP_MINUTES)
      const [early, late] = [warm.slice(0, 5), warm.slice(-5)]
      const grown = median(late.map(it => it.heapBytes)) - median(early.map(it => it.heapBytes))
      assert.ok(grown <= MOST_GROWTH_BYTES, `the heap of node ${i} grew by ${grown} bytes`)
      const more = median(late.map(it => it.handles)) - median(early.map(it => it.handles))
      assert.ok(more <= 1, `node ${i} has ${more} handles more`)
    }
  })
})
