import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { eventually, ring, Testnet } from '../../src/testnet/index.ts'

async function durationOf(work: () => Promise<unknown>) {
  const start = performance.now()
  await work()
  return performance.now() - start
}

describe('A test network in virtual time', () => {
  afterEach(() => Testnet.stopAll())

  it('takes the time that its links need for a flood and a download', async () => {
    const link = { delayMs: 50, rate: 125_000 }
    await using net = await Testnet.start({ nodes: 6, topology: ring, link, time: 'virtual' })
    const { cid } = await net.shareFile(3, 'far.bin', randomBytes(1_000_000))
    await net.known(cid)

    const floodMs = await durationOf(() => net.node(0).search({ text: 'far', strategy: 'flood', ttl: 3 }))
    const downloadMs = await durationOf(() => net.node(2).get({ target: cid }))
    assert.ok(floodMs >= 300 && floodMs < 330, `${floodMs} ms`)
    assert.ok(downloadMs >= 8_000 && downloadMs < 9_000, `${downloadMs} ms`)
  })

  it('notices each edit of a shared file, however far the clock is ahead of file times', async () => {
    await using net = await Testnet.start({ nodes: 2, time: 'virtual' })
    let { cid, path } = await net.shareFile(0, 'exam.txt', 'day 0'.repeat(10_000))
    for (const day of [1, 2, 3]) {
      const text = `day ${day}`.repeat(10_000)
      await writeFile(path, text)
      await net.sleep(30_000)

      const [hit] = (await net.node(1).search({ text: 'exam', from: net.node(0).peerId })).hits
      assert.notEqual(hit!.cid, cid)
      cid = hit!.cid
      assert.equal(await readFile((await net.node(1).get({ target: cid })).path, 'utf8'), text)
    }
  })

  it('derives PeerIds from the seed, unlike a network in real time', async () => {
    const ids = async (seed: number, time: 'real' | 'virtual') => {
      await using net = await Testnet.start({ nodes: 2, seed, time })
      return net.nodes.map(({ peerId }) => peerId)
    }
    const first = await ids(7, 'virtual')
    assert.deepEqual(await ids(7, 'virtual'), first)
    assert.equal(new Set([...first, ...(await ids(8, 'virtual')), ...(await ids(7, 'real'))]).size, 6)
  })

  it('refuses sockets, processes and a second network, and leaves time real', async () => {
    const real = setTimeout
    for (const options of [
      { isolation: 'process' as const },
      { node: { listen: '127.0.0.1:0' } },
      { node: { lan: true } }
    ])
      await assert.rejects(Testnet.start({ nodes: 1, time: 'virtual', ...options }), /needs real time/)

    for (const [first, second] of [
      ['real', 'virtual'],
      ['virtual', 'real']
    ] as const) {
      await using _net = await Testnet.start({ nodes: 1, time: first })
      assert.equal(setTimeout === real, first === 'real')
      await assert.rejects(Testnet.start({ nodes: 1, time: second }), /another network is still open/)
    }
    assert.equal(setTimeout, real)
  })

  it('is ended by `stopAll`, with its pending waits, even while it starts', async () => {
    const real = Date
    const starting = assert.rejects(Testnet.start({ nodes: 20, time: 'virtual' }), /has been stopped/)
    await Testnet.stopAll()
    await starting

    const net = await Testnet.start({ nodes: 1, time: 'virtual' })
    const waits = [net.sleep(Infinity), eventually(() => false, { within: 1e9 })].map(wait =>
      assert.rejects(wait)
    )
    await Testnet.stopAll()
    await Promise.all(waits)
    assert.equal(Date, real)
  })
})
