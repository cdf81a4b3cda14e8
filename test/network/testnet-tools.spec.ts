import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, line, random, Testnet } from '../../src/testnet/index.ts'

const time = 'virtual'

describe('The tools of a test network', () => {
  afterEach(() => Testnet.stopAll())

  it('list the strikes of all nodes or of one, also after a restart', async () => {
    await using net = await Testnet.start({ nodes: 3, topology: line, time })
    assert.deepEqual(net.strikes(), [])

    {
      using _liar = net.intercept({ from: 0, type: 'query' }, query => ({
        ...query,
        hops: 0,
        text: 'a b c d e f g h i j k l m n o p q r s t u v w x y z'
      }))
      await net.node(0).search({ text: 'notes', strategy: 'flood', ttl: 1 })
    }
    await net.restart(1)

    const strike = { node: 1, peerId: net.node(0).peerId, peerIndex: 0, reason: 'malformed' }
    assert.deepEqual(net.strikes(), [strike])
    assert.deepEqual(net.strikes(1), [strike])
    assert.deepEqual(net.strikes('1' as never), [strike])
    assert.deepEqual(net.strikes(0), [])
    assert.throws(() => net.strikes(3), RangeError)
  })

  it('refuse to list the strikes of processes', async () => {
    await using net = await Testnet.start({ nodes: 0, isolation: 'process' })

    assert.throws(() => net.strikes(), /strikes needs nodes in this process/)
  })

  it('derive bytes from the seed, and from the label or the number of the call', async () => {
    await using net = await Testnet.start({ nodes: 0, seed: 5 })
    await using same = await Testnet.start({ nodes: 0, seed: 5 })
    await using other = await Testnet.start({ nodes: 0, seed: 6 })

    const film = net.randomBytes(100, 'film')
    const first = net.randomBytes(100)
    const second = net.randomBytes(100)

    assert.equal(film.length, 100)
    assert.deepEqual(
      [same.randomBytes(100), same.randomBytes(100), same.randomBytes(100, 'film')],
      [first, second, film]
    )

    const all = [
      film,
      first,
      second,
      net.randomBytes(100, '0'),
      other.randomBytes(100, 'film'),
      other.randomBytes(100)
    ]
    assert.equal(new Set(all.map(bytes => bytes.toString('hex'))).size, all.length)
  })

  it('take a seed as digits, and build the same network as for the number', async () => {
    const describeNetwork = async (seed: number | string) => {
      await using net = await Testnet.start({ nodes: 4, topology: random(1), time, seed })
      return [net.edges, net.nodes.map(({ peerId }) => peerId), net.randomBytes(8), Math.random()]
    }

    assert.deepEqual(await describeNetwork('5'), await describeNetwork(5))
    for (const seed of ['five', '', Number.NaN])
      await assert.rejects(describeNetwork(seed), /"seed" must be a number/)
  })

  it('draw the messages of an added protocol on request', async () => {
    const protocol = '/example/echo/1.0.0'
    await using net = await Testnet.start({ nodes: 2, time })
    await net.node(1).libp2p.handle(protocol, stream => stream.close())
    const stream = await net.node(0).libp2p.dialProtocol(net.node(1).libp2p.peerId, protocol)
    stream.send(Uint8Array.of(42))
    await net.sleep(100)

    const arrow = `  node0->>node1: ${protocol}`
    const lines = net.diagram({ protocols: [protocol] }).split('\n')
    assert.ok(lines.includes(arrow))
    assert.equal(lines.filter(each => each !== arrow).join('\n'), net.diagram())
    assert.deepEqual(
      net
        .diagram({ protocols: [protocol], types: [] })
        .split('\n')
        .slice(3),
      [arrow]
    )
  })

  it('warn of an unknown type of intercepted message', async () => {
    await using net = await Testnet.start({ nodes: 0 })
    const warning = once(process, 'warning', { signal: AbortSignal.timeout(5_000) })

    net.intercept({ type: 'query' }, () => 'drop')
    net.intercept({ type: 'qeury' as 'query' }, () => 'drop')

    assert.match((await warning)[0].message, /unknown type "qeury"; did you mean "query"/)
  })

  it('share a folder, whose link can be used at once', async () => {
    await using net = await Testnet.start({ nodes: 2, time })

    const { cid, link, ...folder } = await net.shareFolder(0, 'Course', {
      'a.txt': 'one',
      'week/b.bin': Uint8Array.of(1, 2)
    })
    assert.deepEqual(folder, { name: 'Course', path: join(net.node(0).folder, 'files', 'Course'), size: 5 })
    assert.ok(link.includes(cid))

    const { path } = await net.node(1).follow({ target: link })
    await eventually(async () => assert.deepEqual([...(await readFile(join(path, 'week/b.bin')))], [1, 2]))
    assert.equal((await net.shareFolder(0, 'Empty', {})).size, 0)
    await assert.rejects(net.shareFolder(0, 'Course', { 'c.txt': 'three' }), { code: 'EEXIST' })
    for (const files of [new Map(), ['a.txt'], { '../a.txt': '' }, { week: { 'a.txt': '' } }, undefined])
      await assert.rejects(net.shareFolder(0, 'Wrong', files as never), /shareFolder needs files like/)
  })
})
