/**
 * Tests aggregate queries on networks of real nodes: results are exact, count each node once, and cost two
 * messages per link.
 */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { SEARCH_PROTOCOL } from '../../src/adapters/libp2p/search/search-links.ts'
import { AGGREGATE_PROTOCOL } from '../../src/adapters/libp2p/values/aggregate-links.ts'
import { eventually, line, ring, type TestNode, Testnet } from '../../src/testnet/index.ts'
import { encodeSearchMessage } from '../../src/wire/search-message.ts'
import { HostileHost } from '../support/hostile-host.ts'
import { aggregateMessagesSent, assertSumsAsLinksAreAdded } from './aggregate-sums.ts'

/**
 * A query timeout in ms that exceeds the test timeout, so that an answer proves that the query did not wait
 * for it.
 */
const AMPLE_MS = 120_000

/** Node options for networks in which a hostile host connects over TCP. */
const onTcp = { listen: ['/ip4/127.0.0.1/tcp/0'] }

describe('an aggregate query to the whole network', () => {
  it('returns the exact sum whichever node starts it, and costs two messages per neighbour link, in increasingly connected topologies', () =>
    assertSumsAsLinksAreAdded(10, AMPLE_MS))
})

describe('an aggregate query to a ring of three nodes', () => {
  let net: Testnet

  before(async () => {
    net = await Testnet.start({ nodes: 3, topology: ring })
    const held = [[], ['0.25'], ['12', '-3.5']] as const
    for (const [i, values] of held.entries()) {
      if (values.length > 0) await net.node(i).addValues('kept', values)
    }
  })
  after(() => net[Symbol.asyncDispose]())

  it('returns the sum, count, mean, minimum and maximum, and counts every node', async () => {
    const expected = { sum: '8.75', count: '3', min: '-3.5', max: '12', mean: '2.9166666666666666666667' }
    for (const [op, value] of Object.entries(expected)) {
      const answer = await net.node(0).aggregate({ op: op as 'sum', name: 'kept' })
      assert.deepEqual([answer.op, answer.name, answer.nodes, answer.complete], [op, 'kept', 3, true])
      assert.deepEqual([answer.value, answer.exact], [value, op !== 'mean'])
    }
  })

  it("lists each node's partial result when the `audit` option is set", async () => {
    const { contributions } = await net.node(1).aggregate({ op: 'max', name: 'kept', audit: true })
    const byNode = contributions?.map(({ peerId, ...rest }) => ({
      node: net.nodes.find(node => node.peerId === peerId)?.index,
      ...rest
    }))
    assert.deepEqual(
      byNode?.sort((a, b) => (a.node ?? 0) - (b.node ?? 0)),
      [
        { node: 0, values: 0, value: null },
        { node: 1, values: 1, value: '0.25' },
        { node: 2, values: 2, value: '12' }
      ]
    )
  })

  it('returns 0 or null for a name that has no values', async () => {
    const query = async (op: 'sum' | 'count' | 'mean' | 'min') =>
      (await net.node(0).aggregate({ op, name: 'nothing' })).value
    assert.deepEqual(
      [await query('sum'), await query('count'), await query('mean'), await query('min')],
      ['0', '0', null, null]
    )
  })

  it('sums the publicly shared files and bytes, and counts nodes', async () => {
    const [open, closed] = [join(net.node(0).folder, 'open.txt'), join(net.node(1).folder, 'closed.txt')]
    await writeFile(open, 'twelve bytes')
    await writeFile(closed, 'for one only')
    await net.node(0).share(open)
    await net.node(1).share(closed, { to: [net.node(0).peerId] })
    for (const node of [net.node(0), net.node(1)]) {
      const isReady = async (): Promise<boolean> => (await node.shares()).every(share => share.files === 1)
      await eventually(isReady, { what: `the file of node ${node.index}` })
    }
    const query = async (op: 'sum' | 'count', name: string) =>
      (await net.node(2).aggregate({ op, name })).value
    assert.deepEqual(
      [await query('sum', 'files'), await query('sum', 'bytes'), await query('count', 'nodes')],
      ['1', '12', '3']
    )
    await assert.rejects(query('count', 'files'), /"sum files" for the total/)
  })

  it('sees a value that another node added a moment ago', async () => {
    const node = net.node(0)
    assert.equal((await node.aggregate({ op: 'sum', name: 'fresh' })).value, '0')
    await net.node(1).addValues('fresh', ['5'])
    assert.equal((await node.aggregate({ op: 'sum', name: 'fresh' })).value, '5')
    await node.addValues('fresh', ['7'])
    assert.equal((await node.aggregate({ op: 'sum', name: 'fresh' })).value, '12')
  })

  it('can run 50 times concurrently, with several names batched into each message', async () => {
    await Promise.all(net.nodes.map(node => node.addValues('many 7', [`${node.index}`])))
    const before = await aggregateMessagesSent(net)
    const answers = await Promise.all(
      Array.from({ length: 50 }, (_, i) => net.node(0).aggregate({ op: 'sum', name: `many ${i}` }))
    )
    assert.deepEqual(
      answers.map(({ value, complete }) => [value, complete]),
      Array.from({ length: 50 }, (_, i) => [i === 7 ? '3' : '0', true])
    )
    assert.equal((await aggregateMessagesSent(net)) - before, 2 * 3 * Math.ceil(50 / 8))
  })

  it("still includes a node's values after that node restarts", async () => {
    await net.node(2).stop()
    await net.restart(2)
    await net.linked()
    assert.deepEqual(await net.node(2).values('kept'), [
      { name: 'kept', value: '12' },
      { name: 'kept', value: '-3.5' }
    ])
    await net.node(1).removeValues('kept', ['0.250'])
    const { value, nodes } = await net.node(1).aggregate({ op: 'sum', name: 'kept' })
    assert.deepEqual([value, nodes], ['8.5', 3])
  })
})

describe('an aggregate query to a network with failures', () => {
  it('reports the failed link to a node that is killed during the query', async () => {
    await using net = await Testnet.start({ nodes: 4, topology: line, node: onTcp })
    await Promise.all(net.nodes.map(node => node.addValues(undefined, ['1'])))
    await using silent = await HostileHost.start()
    const { asked } = await silentNeighbour(silent, net.node(3))
    const query = net.node(0).aggregate({ op: 'sum', timeoutMs: AMPLE_MS })
    await asked
    await net.node(3).kill()
    const { value, nodes, complete, missing, failedLinks } = await query
    assert.deepEqual([value, nodes, complete, missing], ['3', 3, false, [net.node(3).peerId]])
    assert.deepEqual(failedLinks, [{ from: net.node(2).peerId, to: net.node(3).peerId, reason: 'gone' }])
    // An incomplete answer is not cached.
    await net.node(2).addValues(undefined, ['10'])
    assert.equal((await net.node(0).aggregate({ op: 'sum', timeoutMs: AMPLE_MS })).value, '13')
  })

  it('reports an unresponsive neighbour after the timeout', async () => {
    await using net = await Testnet.start({ nodes: 2, node: onTcp })
    await using silent = await HostileHost.start()
    await silentNeighbour(silent, net.node(1))
    await eventually(async () => (await net.node(1).status()).neighbours === 2)
    // On a busy machine node 1 may itself be late. An incomplete answer is not cached, so the query can be
    // retried.
    await eventually(async () => {
      const query = { op: 'count', name: 'nodes', timeoutMs: 3_000 } as const
      const { nodes, missing, failedLinks, elapsedMs } = await net.node(0).aggregate(query)
      assert.deepEqual([nodes, missing, failedLinks[0]?.reason], [2, [silent.peerId], 'silent'])
      assert.ok(elapsedMs >= 2_000, `${elapsedMs}`)
    })
  })

  it('immediately lists a node that has disabled aggregates as missing, and fails if that node starts the query', async () => {
    await using net = await Testnet.start({ nodes: 2 })
    const off = await net.add([0, 1], { aggregate: false })
    await eventually(async () => (await off.status()).neighbours === 2)
    await off.addValues(undefined, ['1'])
    const { nodes, complete, missing } = await net.node(0).aggregate({ op: 'sum', timeoutMs: AMPLE_MS })
    assert.deepEqual([nodes, complete, missing], [2, false, [off.peerId]])
    await assert.rejects(off.aggregate({ op: 'sum' }), /does not take part/)
  })
})

/**
 * Makes `host` a neighbour of `node` that reads aggregate queries and never responds. `asked` resolves when
 * it has received one.
 */
async function silentNeighbour(host: HostileHost, node: TestNode): Promise<{ asked: Promise<void> }> {
  const { promise: asked, resolve } = Promise.withResolvers<void>()
  await host.serve(SEARCH_PROTOCOL, async link => {
    await link.frame()
    link.sendFrame(encodeSearchMessage({ type: 'welcome', nickname: 'silent' }))
  })
  await host.serve(AGGREGATE_PROTOCOL, async stream => {
    await stream.frame()
    resolve()
  })
  await node.connect(host.address)
  return { asked }
}
