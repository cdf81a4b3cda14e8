import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { text } from 'node:stream/consumers'
import { runInNewContext } from 'node:vm'
import { type Edge, eventually, line, Testnet } from '../../src/testnet/index.ts'
import { replaceProperty } from '../../src/testnet/time/replace-property.ts'

const time = 'virtual'

describe('A scripted test network', () => {
  afterEach(() => Testnet.stopAll())

  it('accepts edges in either direction, and refuses one to a missing node', async () => {
    await assert.rejects(Testnet.start({ nodes: 2, topology: () => [[0, 2]] }), /edge \[0, 2\] .* 0 to 1/)

    const topology = (): Edge[] => [
      [0, 1],
      [1, 2],
      [2, 0],
      [1, 0]
    ]
    await using net = await Testnet.start({ nodes: 3, topology, time })
    assert.deepEqual(net.edges.map(String), ['0,1', '1,2', '0,2'])
  })

  it('adds, rescans and reads content through its nodes', async () => {
    await using net = await Testnet.start({ nodes: 2, time })
    const { path } = await net.node(0).add('exam.txt', 'Monday')
    await writeFile(path, 'Tuesday')
    await net.node(0).scan()

    const entry = (await net.node(1).browse(net.node(0).peerId)).find(({ name }) => name === 'exam.txt')
    assert.equal(await text(net.node(1).cat(entry!.cid)), 'Tuesday')
  })

  it('starts nodes where a test runner has replaced the global Error classes, as Jest does', async () => {
    const classes = runInNewContext('({ Error, TypeError, RangeError, SyntaxError })')
    using replaced = new DisposableStack()
    for (const [name, value] of Object.entries(classes))
      replaced.use(replaceProperty(globalThis, name, value))

    await using net = await Testnet.start({ nodes: 2, time })
    const { cid } = await net.shareFile(0, 'danube.txt', 'a waltz')
    await net.known(cid)
    assert.equal(await text(net.node(1).cat(cid)), 'a waltz')
  })

  it('refuses a timeout that is not a number, instead of waiting forever', async () => {
    await assert.rejects(
      eventually(() => false, { within: '1s' as never }),
      /number of milliseconds/
    )
  })

  it('links a complete network of 15 nodes, also after a restart @long', async () => {
    await using net = await Testnet.start({ nodes: 15, time })
    await net.restart(0)
    await net.linked()
    for (const node of net.nodes) assert.equal((await node.status()).neighbours, 14)
  })

  it('adds nodes simultaneously, each with the options for its index', async () => {
    await using net = await Testnet.start({ nodes: 1, node: index => ({ name: `student${index}` }), time })
    const added = await Promise.all([net.add([0]), net.add([0]), net.add([0])])
    await net.linked()
    assert.deepEqual(
      added.map(({ index }) => index),
      [1, 2, 3]
    )
    assert.deepEqual((await net.node(0).peers()).map(({ nickname }) => nickname).sort(), [
      'student1',
      'student2',
      'student3'
    ])
  })

  for (const [options, expected] of [
    [{ topolgy: line }, /"topolgy"; did you mean "topology"/],
    [{ node: { dail: true } }, /"dail"; did you mean "dial"/]
  ] as Array<[object, RegExp]>)
    it(`warns of the misspelt option in ${Object.keys(options)}`, async () => {
      const warning = once(process, 'warning')
      await using _net = await Testnet.start({ nodes: 1, ...options })
      assert.match((await warning)[0].message, expected)
    })

  it('cuts between groups, and names the cuts and stopped nodes when a wait times out', async () => {
    await using net = await Testnet.start({ nodes: 4, time })
    const early = await net.shareFile(0, 'early.txt')
    await net.known(early.cid)
    net.cut([0, 1], [2])
    await net.node(3).kill()

    const { cid } = await net.shareFile(0, 'late.txt')
    const faults = /\(cut links: 0-2, 1-2; stopped nodes: 3\)$/
    await assert.rejects(net.known(cid), faults)
    await assert.rejects(
      eventually(() => false),
      faults
    )
    await assert.rejects(net.node(2).get({ target: early.cid }), faults)

    net.restore(2, [0, 1])
    await net.known(cid, { within: 120_000 })
  })

  it('kills a node so that it sends nothing more, and its peer sees the reset', async () => {
    await using net = await Testnet.start({ nodes: 2, link: { delayMs: 50, rate: 10_000 }, time })
    const { cid } = await net.shareFile(0, 'film.bin', randomBytes(500_000))
    await net.known(cid)
    const failed = assert.rejects(net.node(1).get({ target: cid }))
    await net.sleep(5_000)

    const since = performance.now()
    await Promise.all([net.node(0).kill(), net.sleep(100)])
    assert.deepEqual(await net.node(1).peers(), [])
    await failed
    assert.deepEqual(
      net.trace({ since: since + 60 }).filter(({ from }) => from === 0),
      []
    )
  })
})
