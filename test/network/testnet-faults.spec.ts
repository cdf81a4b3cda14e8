import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'
import { requires } from '../support/platform.ts'

const time = 'virtual'
const peerCounts = (net: Testnet) => Promise.all(net.nodes.map(async node => (await node.peers()).length))
const flood = (net: Testnet, from: number) => net.node(from).search({ text: 'song', strategy: 'flood' })

describe('The faults of a Testnet', () => {
  afterEach(() => Testnet.stopAll())

  it('include a cut in one direction, which both nodes notice and recover from', async () => {
    await using net = await Testnet.start({ nodes: 2, time })
    await net.sleep(5_000)
    net.cut(0, 1, { oneWay: true })
    const since = performance.now()
    await Promise.all([flood(net, 0), flood(net, 1)])

    assert.deepEqual([...new Set(net.trace({ since }).map(({ from, to }) => `${from}>${to}`))], ['1>0'])
    await assert.rejects(
      eventually(() => false, { within: 60_000 }),
      /cut links: 0>1/
    )
    assert.deepEqual(await peerCounts(net), [0, 0])
    await net.heal()
    assert.deepEqual(await peerCounts(net), [1, 1])
  })

  it('include jitter, which varies the delay within its bounds and keeps the order', async () => {
    await using net = await Testnet.start({ nodes: 2, time, link: { delayMs: 50, jitterMs: 40 } })
    const delays = new Set<number>()
    for (let i = 0; i < 10; i++) {
      await net.sleep(2_000)
      const since = performance.now()
      await flood(net, 0)
      delays.add((net.trace({ since }).find(({ type }) => type === 'query')?.at ?? 0) - since)
    }
    assert.ok(delays.size > 3 && [...delays].every(ms => ms >= 50 && ms <= 90), [...delays].join())

    const { cid } = await net.shareFile(0, 'film.bin', randomBytes(3_000_000))
    await net.known(cid)
    assert.equal((await net.node(1).get({ target: cid })).bytesDone, 3_000_000)
  })

  it('include a pause, during which a node sends nothing, not even for work that the test has started', async () => {
    await using net = await Testnet.start({ nodes: 3, topology: line, time, link: { rate: 200_000 } })
    const { cid } = await net.shareFile(0, 'song.bin', randomBytes(4_000_000))
    await net.known(cid)
    const downloading = net.node(1).get({ target: cid, timeoutMs: 600_000 })
    const searching = net.node(1).search({ text: 'missing', strategy: 'flood', timeoutMs: 5_000 })
    let hasEnded = false
    void searching.then(() => (hasEnded = true))

    const [first, second] = [net.pause(1), net.pause(1)]
    first[Symbol.dispose]()
    await net.sleep(1_000)
    const since = performance.now()
    await net.known((await net.shareFile(0, 'other.txt')).cid, { nodes: [0] })
    await assert.rejects(
      eventually(() => false, { within: 90_000 }),
      /paused nodes: 1/
    )

    assert.deepEqual([net.trace({ since }), hasEnded, await peerCounts(net)], [[], false, [0, 2, 0]])
    second[Symbol.dispose]()
    await net.linked()
    await searching
    assert.equal((await downloading).bytesDone, 4_000_000)
  })

  it('let a paused node be killed, restarted and disposed of', async () => {
    await using net = await Testnet.start({ nodes: 2, lans: [[0, 1]], time })
    net.pause(0)
    await net.sleep(60_000)
    await net.restart(0)
    await eventually(async () => assert.deepEqual(await peerCounts(net), [1, 1]))
    net.pause(1)
  })

  for (const end of ['kill', 'stop'] as const)
    it(`let a node ${end} while a paused node holds a lock of the peer store`, async () => {
      await using net = await Testnet.start({ nodes: 3, time: 'virtual', link: { delayMs: 20 } })
      await net.partition([0])
      using _paused = net.pause(1)

      const ended = net.node(2)[end]()
      assert.equal(await Promise.race([ended, net.sleep(90_000).then(() => 'hangs')]), undefined)
    })

  it('refuse a pause of an in-memory node in real time', async () => {
    await using net = await Testnet.start({ nodes: 1 })
    assert.throws(() => net.pause(0), /pause needs time: 'virtual'/)
  })

  it('pause a process with a signal', async function () {
    requires(this, 'a POSIX shell')
    await using net = await Testnet.start({ nodes: 1, isolation: 'process' })
    const state = () =>
      spawnSync('ps', [
        '-o',
        'state=',
        '-p',
        String((net.node(0) as never as { pid: number }).pid)
      ]).stdout.toString()

    const pause = net.pause(0)
    await eventually(() => state().startsWith('T'))
    pause[Symbol.dispose]()
    assert.equal((await net.node(0).status()).nickname, 'node0')
  })
})

describe('A Testnet that is too large for the open-file limit', function () {
  requires(this, 'a POSIX shell')

  it('says so at once, with the command that raises it', () => {
    const start = `(await import('${import.meta.resolve('../../src/testnet/index.ts')}')).Testnet.start({ nodes: 1000 })`
    const node = [process.execPath, '--conditions=p2pnode-source', '--input-type=module', '-e', start]
    const { stderr } = spawnSync('sh', ['-c', 'ulimit -n 1024 && exec "$@"', 'sh', ...node])
    assert.match(
      stderr.toString(),
      /1000 nodes need about \d+ open files, but the limit is 1024.*ulimit -n 8192/
    )
  })
})
