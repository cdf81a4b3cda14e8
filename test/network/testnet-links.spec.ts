import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { eventually, line, Testnet, type TracedMessage } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'

const MIB = 1024 * 1024
const sum = (messages: TracedMessage[]) => messages.reduce((total, { bytes }) => total + bytes, 0)

describe('the simulated network links of a Testnet', () => {
  const test = perTest()

  it('delay each hop, in both directions', async () => {
    const net = test.use(await Testnet.start({ nodes: 3, topology: line, link: { delayMs: 10 } }))
    net.setLink(2, 1, { delayMs: 150 })
    const { cid } = await net.shareFile(2, 'far.txt')
    await net.known(cid, { nodes: [2] })
    const since = performance.now()
    await net.node(0).search({ text: 'far', strategy: 'flood', ttl: 2 })
    const arrival = async (type: string, from: number, to: number) =>
      (
        await eventually(
          () =>
            net.trace({ since }).find(m => m.type === type && m.from === from && m.to === to) ?? assert.fail()
        )
      ).at
    const times = [
      since,
      await arrival('query', 0, 1),
      await arrival('query', 1, 2),
      await arrival('hits', 2, 1)
    ]
    for (const [hop, delayMs] of [10, 150, 150].entries()) assert.ok(times[hop + 1]! - times[hop]! >= delayMs)
  })

  it('apply a new rate to a running download, and trace every byte of it', async () => {
    const net = test.use(await Testnet.start({ nodes: 2 }))
    const film = randomBytes(3 * MIB)
    const { cid } = await net.shareFile(0, 'film.bin', film)
    await net.known(cid)
    net.setLink(0, 1, { rate: 8_000 })
    const downloading = net.node(1).get({ target: cid })
    await eventually(() => net.trace().some(({ type }) => type === 'get-blocks'))
    net.setLink(0, 1, {})
    assert.ok(film.equals(await readFile((await downloading).path)))

    const trace = net.trace()
    const blocks = trace.filter(({ type }) => type === 'block')
    assert.deepEqual(
      blocks.map(({ from, to, protocol }) => [from, to, protocol]),
      Array(3).fill([0, 1, '/p2pnode/file/1.0.0'])
    )
    assert.ok(!trace.some(({ type }) => type === 'malformed'))
    const files = trace.filter(({ protocol, to }) => protocol === '/p2pnode/file/1.0.0' && to === 1)
    assert.equal(sum(files), (await net.node(0).stats()).traffic?.['sent /p2pnode/file/1.0.0'])
  })

  it('buffer all traffic while they are cut, and resume on the same connection after a short outage', async () => {
    const net = test.use(await Testnet.start({ nodes: 3 }))
    const since = performance.now()
    net.cut(0, 1)
    const { cid } = await net.shareFile(0, 'detour.txt')
    await net.known(cid)
    await net.linked()
    const direct = () => net.trace({ since }).filter(({ from, to }) => from + to === 1)
    assert.deepEqual(direct(), [])

    net.cut(0, 2)
    net.restore(1, 0)
    const restoredAt = performance.now()
    await net.node(1).get({ target: cid })
    assert.ok(net.trace({ since: restoredAt }).every(({ from, to }) => from === 1 || to === 1))
    assert.ok(direct().length > 0)
    assert.ok(!direct().some(({ type }) => type === 'hello'))
  })

  it("hide a node's crash from a peer until the cut link between the two is restored", async () => {
    const net = test.use(await Testnet.start({ nodes: 3 }))
    const names = async (index: number) =>
      (await net.node(index).peers()).map(({ nickname }) => nickname).sort()
    net.cut(0, 1)
    await net.node(0).kill()
    await eventually(async () => assert.deepEqual(await names(2), ['node1']))
    assert.deepEqual(await names(1), ['node0', 'node2'])
    await net.heal()
    await eventually(async () => assert.deepEqual(await names(1), ['node2']))
  })

  it('continue to delay and trace messages when a node restarts or joins a group', async () => {
    const net = test.use(await Testnet.start({ nodes: 2, node: { dial: true } }))
    net.setLink(0, 1, { delayMs: 20 })
    await net.restart(1)
    await net.node(0).group.create('family')
    const { link } = await net.node(0).group.invite('ben')
    const since = performance.now()
    await net.node(1).group.join(link)
    const arrival = (type: string) =>
      eventually(() => net.trace({ since }).find(m => m.type === type) ?? assert.fail())
    const welcome = await arrival('welcome')
    assert.ok(welcome.at - (await arrival('hello')).at >= 20)
    assert.ok(!net.trace().some(({ type }) => type === 'malformed'))
  })

  it('refuse invalid conditions, and nodes that use sockets', async () => {
    for (const [options, message] of [
      [{ link: { rate: '1Mbit' } }, /rate must be a number of bytes per second.*'1Mbit'/],
      [{ link: { rate: 0 } }, /rate must be/],
      [{ link: { delayMs: -1 } }, /delayMs must be/],
      [{ link: { delay: 50 } }, /options of a link are { delayMs, jitterMs, rate }/],
      [{ link: { jitterMs: -1 } }, /jitterMs must be/],
      [{ link: null }, /options of a link are/],
      [{ link: {}, isolation: 'process' }, /link needs in-memory nodes/],
      [{ link: {}, node: { listen: '127.0.0.1:0' } }, /link needs in-memory nodes/]
    ] as [object, RegExp][])
      await assert.rejects(Testnet.start({ nodes: 1, ...options }), message)
    const net = test.use(await Testnet.start({ nodes: 1 }))
    assert.throws(() => net.cut(0, 0), /two different nodes/)
    assert.throws(() => net.setLink(0, 1, {}), /no node 1/)
    await net.add([], { listen: '127.0.0.1:0' })
    assert.throws(() => net.cut(0, 1), /cut needs in-memory nodes/)
    assert.throws(() => net.trace({ since: Date.now() }), /earlier value of performance.now/)
    assert.throws(() => net.trace({ type: 'query' } as object), /options of trace are { since }/)
    await assert.rejects(net.heal(0 as never), /call restore/)
    await net[Symbol.asyncDispose]()
    await assert.rejects(net.heal(), /has been stopped/)
  })

  it('are restored by heal() even if partition() was not awaited', async () => {
    const net = test.use(await Testnet.start({ nodes: 3 }))
    await Promise.all([net.partition([0], [1, 2]), net.heal()])
    await net.node(0).connect(net.node(1).address)
    await net.node(0).connect(net.node(2).address)
  })
})
