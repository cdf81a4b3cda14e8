/** The `forward` option on real nodes. */
import assert from 'node:assert/strict'
import type { Forward } from '../../src/search/index.ts'
import { type Edge, Testnet } from '../../src/testnet/index.ts'

/** Node 1 connects node 0 to nodes 2 and 3. */
const fork = (): Edge[] => [
  [0, 1],
  [1, 2],
  [1, 3]
]

describe('the forward option', () => {
  let warnings: unknown[][]

  async function start(forward: Forward): Promise<Testnet> {
    warnings = []
    const warn = (...parts: unknown[]): void => void warnings.push(parts)
    const log = { debug: () => {}, info: () => {}, warn, error: warn }
    const net = await Testnet.start({
      nodes: 4,
      topology: fork,
      time: 'virtual',
      node: index => ({ forward, ...(index === 1 && { log }) })
    })
    for (const i of [1, 2, 3]) await net.known((await net.shareFile(i, `song ${i}.txt`, `take ${i}`)).cid)
    return net
  }
  const flood = (net: Testnet) => net.node(0).search({ text: 'song', strategy: 'flood', ttl: 3 })
  const queryCount = (net: Testnet): number => net.trace().filter(({ type }) => type === 'query').length

  afterEach(() => Testnet.stopAll())

  it('chooses at the origin and at each hop, and reports a skipped provider as a gap', async () => {
    const calls: unknown[] = []
    await using net: Testnet = await start(({ query: { text, ttl, hops }, from, neighbours }) => {
      calls.push({ text, ttl, hops, from, neighbours: new Set(neighbours) })
      return neighbours.filter(peer => peer !== net.node(3).peerId)
    })
    const { hits, done } = await flood(net)

    const [origin, hub, ...leaves] = net.nodes.map(({ peerId }) => peerId)
    assert.deepEqual(calls, [
      { text: 'song', ttl: 3, hops: 0, from: undefined, neighbours: new Set([hub]) },
      { text: 'song', ttl: 2, hops: 1, from: origin, neighbours: new Set(leaves) }
    ])
    assert.deepEqual(hits.map(({ name }) => name).sort(), ['song 1.txt', 'song 2.txt'])
    assert.deepEqual(
      done.gaps.flatMap(({ peers }) => peers.map(({ nickname }) => nickname)),
      ['node3']
    )
    assert.equal(done.truncated, true)
    assert.deepEqual(warnings, [])
  })

  it('does not query a skipped neighbour in another way', async () => {
    await using net = await start(() => [])
    const { hits, done } = await flood(net)

    assert.deepEqual([hits.length, queryCount(net), done.truncated], [0, 0, true])
    assert.deepEqual(done.gaps.flatMap(({ peers }) => peers.map(({ nickname }) => nickname)).sort(), [
      'node1',
      'node2',
      'node3'
    ])
  })

  const fail = (error: unknown): never => {
    throw error
  }
  const faults: Array<[string, (choice: Parameters<Forward>[0]) => unknown, RegExp[]]> = [
    ['throws', () => fail(new TypeError('oops')), [/threw an error.*: oops$/]],
    ['throws an unprintable value', () => fail(Object.create(null)), [/threw an error/]],
    ['is async and rejects', async () => fail(new Error('oops')), [/synchronous/, /oops$/]],
    ['returns no array', ({ neighbours }) => neighbours[0], [/an array/]],
    ['repeats neighbours', ({ neighbours }) => [...neighbours, ...neighbours], [/twice/]],
    ['names others', ({ neighbours, from }) => [...neighbours, from, 'stranger', 7], [/not in "neighbours"/]],
    [
      'changes its arguments',
      ({ query, neighbours, random }) => {
        Object.assign(query, { ttl: 99, text: 'other' })
        Object.assign(random, { next: undefined, bytes: undefined })
        return (neighbours as string[]).splice(0)
      },
      [/changed its arguments/]
    ]
  ]
  for (const [name, forward, expected] of faults) {
    it(`floods normally and warns once if it ${name}`, async () => {
      await using net = await start(forward as Forward)
      for (let i = 0; i < 2; i++) assert.equal((await flood(net)).hits.length, 3)

      assert.equal(queryCount(net), 6)
      assert.equal(warnings.length, expected.length)
      for (const [i, pattern] of expected.entries()) assert.match(warnings[i]?.[0] as string, pattern)
    })
  }

  it('must be a function', async () => {
    await assert.rejects(start('walk' as never), /forward must be a function/)
  })

  it('is refused by a process node', async () => {
    await assert.rejects(
      Testnet.start({ nodes: 1, isolation: 'process', node: { forward: () => [] } }),
      /forward needs in-memory nodes/
    )
  })
})
