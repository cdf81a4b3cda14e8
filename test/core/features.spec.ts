import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parseOptions } from '../../src/daemon/core/library-options.ts'
import { TEMPORARY_NODE_OPTIONS } from '../../src/daemon/core/options.ts'
import { type RunningNode, startNode } from '../../src/daemon.ts'
import { METHODS, methodOf } from '../../src/node/api/methods.ts'
import { eventually } from '../../src/testnet/index.ts'
import { testApi } from '../../src/testnet/test-node.ts'
import { LocalNodes } from '../network/local-nodes.ts'

const SOON = { within: 30_000 }
const { signal } = new AbortController()

describe('A node assembled from features', () => {
  let nodes: LocalNodes
  const optionsOf = (name: string, neighbour?: RunningNode) =>
    parseOptions({
      data: join(nodes.folder, name, 'data'),
      downloads: join(nodes.folder, name, 'downloads'),
      listen: [`/memory/${randomUUID()}`],
      bootstrap: neighbour?.node.status().addresses ?? [],
      lan: false,
      dht: false,
      dial: false
    })
  const startCore = async (name: string, neighbour?: RunningNode) =>
    (
      await startNode(optionsOf(name, neighbour), (_base, shares, downloads) => ({
        list: [shares, downloads]
      }))
    ).running

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('discovers peers, announces files, floods queries and downloads with only the core, shares and downloads features', async () => {
    await using ana = await startCore('ana')
    await using ben = await startCore('ben', ana)
    await using cy = await startCore('cy', ben)
    await ana.node.share(await nodes.write('lake.jpg', 'a lake'))
    await eventually(async () => cy.node.status().catalogue.entries === 1, SOON)
    const { hits } = await testApi(cy.node).search({ text: 'lake', strategy: 'flood' })
    const { path } = await testApi(ben.node).get({ target: hits[0]!.cid })
    assert.equal(await readFile(path, 'utf8'), 'a lake')
    await assert.rejects(ben.node.replicas.list(), { code: 'conflict' })
  })

  it('implements every API method when it has all features', async () => {
    const { running, runs } = await startNode(optionsOf('ana'))
    await using _running = running
    const unsupplied = METHODS.filter(
      ({ name }) => !runs.components.features.some(({ api }) => methodOf(api, name))
    )
    assert.deepEqual(unsupplied, [])
  })

  it('lists its shares but neither scans nor serves them, if it was started only for a single transfer', async () => {
    const path = await nodes.write('lake.jpg', 'a lake')
    const full = await nodes.start('ana')
    await full.node.share(path)
    const [{ cid } = assert.fail()] = await full.node.scan(undefined, { signal })
    await full.stop()
    await using ana = (await startNode({ ...optionsOf('ana'), ...TEMPORARY_NODE_OPTIONS })).running
    assert.deepEqual(
      [ana.node.shares().map(({ name, state }) => [name, state]), ana.node.entries()],
      [[['lake.jpg', 'paused']], []]
    )
    await assert.rejects(ana.node.share(path), /is running only for a single transfer/)
    const ben = await nodes.start('ben', [ana])
    await assert.rejects(testApi(ben.node).get({ target: cid!, timeoutMs: 500 }), { code: 'no-source' })
  })
})
