import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { line, Testnet } from '../../src/testnet/index.ts'

const start = (nodes: number, node = {}) =>
  Testnet.start({ nodes, node, topology: line, link: { delayMs: 10 }, time: 'virtual' })
const flood = (net: Testnet, text: string) => net.node(0).search({ text, strategy: 'flood', ttl: 2 })

describe('The messages of a test network', () => {
  it('are traced with their content, but without file data', async () => {
    await using net = await start(3)
    await net.sleep(5_000)
    const { cid } = await net.shareFile(2, 'notes.txt')
    await net.known(cid)
    await flood(net, 'notes')
    await net.node(1).get({ target: cid })

    const messages = net.trace().map(({ message }) => message)
    const published = messages.find(each => each?.type === 'publish')
    assert.deepEqual([published?.head.nickname, published?.added[0]?.cid], ['node2', cid])
    assert.deepEqual(
      messages.flatMap(each => (each?.type === 'query' && each.text === 'notes' ? each.ttl : [])),
      [2, 1]
    )
    const block = messages.find(each => each?.type === 'block')!
    assert.deepEqual([block.length, 'data' in block], [9, false])
  })

  it('belong to one operation if `since` precedes it, also on ideal links', async () => {
    await using net = await Testnet.start({ nodes: 2, time: 'virtual' })
    for (const text of ['first', 'second']) {
      const since = performance.now()
      await flood(net, text)
      assert.deepEqual(
        net.trace({ since }).flatMap(({ type }) => /query|report/.exec(type) ?? []),
        ['query', 'report']
      )
    }
  })

  it('are drawn as a sequence diagram', async () => {
    await using net = await start(3)
    await flood(net, 'earlier')
    const since = performance.now()
    await flood(net, 'missing')

    assert.deepEqual(
      net
        .diagram({ since, types: ['query'] })
        .replace(/query \w{4}/g, 'query ID')
        .split('\n  '),
      [
        'sequenceDiagram',
        'participant node0',
        'participant node1',
        'participant node2',
        'node0->>node1: query ID, ttl 2',
        'node1->>node2: query ID, ttl 1'
      ]
    )
    assert.match(net.diagram(), /hello.*report/s)
    assert.doesNotMatch(net.diagram(), /ping|control/)
  })

  it('can be dropped or replaced on one link, until the interceptor is disposed', async () => {
    await using net = await start(3)
    await net.known((await net.shareFile(2, 'notes.txt')).cid)
    const hitsWith = async (interceptor?: Disposable) => {
      using _interceptor = interceptor
      return (await flood(net, 'notes')).hits.length
    }

    assert.equal(await hitsWith(net.intercept({ from: 1, to: 2, type: 'query' }, () => 'drop')), 0)
    assert.equal(await hitsWith(net.intercept({ from: 1, to: 0, type: 'query' }, () => 'drop')), 1)
    assert.equal(await hitsWith(net.intercept({ type: 'query' }, query => ({ ...query, ttl: 1 }))), 0)
    assert.equal(await hitsWith(), 1)
  })

  it('include whole blocks, before an upload limit compresses and splits them', async () => {
    await using net = await start(2, { uploadRate: 100_000 })
    const { cid } = await net.shareFile(0, 'log.txt', 'line\n'.repeat(20_000))
    await net.known(cid)
    const sizes = new Set<number>()
    using _liar = net.intercept({ type: 'block' }, block => {
      sizes.add(block.data.length)
      return { ...block, data: block.data.fill(0) }
    })

    await assert.rejects(net.node(1).get({ target: cid }))
    assert.deepEqual([...sizes], [100_000])
  })

  it('pass unchanged through an interceptor that only watches, also in a group', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: () => [], time: 'virtual' })
    const types = new Set<string>()
    net.intercept({}, ({ type }) => void types.add(type))
    await net.node(0).group.create('class')
    await net.node(1).group.join((await net.node(0).group.invite('ben')).link)
    const text = 'x'.repeat(3 << 20)
    const { cid } = await net.shareFile(0, 'notes.txt', text)
    await net.known(cid)

    assert.equal(await readFile((await net.node(1).get({ target: cid })).path, 'utf8'), text)
    assert.ok(types.isSupersetOf(new Set(['hello', 'message', 'node', 'block'])), [...types].join())
  })

  for (const isolation of ['memory', 'process'] as const)
    it(`are complemented by the events of a node (${isolation})`, async () => {
      await using net = await Testnet.start({ nodes: 1, isolation })
      await net.shareFile(0, 'notes.txt')
      const stop = new AbortController()
      for await (const { id, at, event } of net.node(0).events({ sinceId: 0, signal: stop.signal }))
        if (event.type === 'share:added' && id > 0 && at > 0) stop.abort()
      assert.ok(stop.signal.aborted)
    })
})
