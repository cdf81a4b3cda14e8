import assert from 'node:assert/strict'
import { explore, type OnStart, Testnet } from '../../src/testnet/index.ts'

describe('an application on a test network', () => {
  afterEach(() => Testnet.stopAll())
  const start = (onStart: OnStart, nodes = 2) => Testnet.start({ nodes, time: 'virtual', onStart })

  it('starts with each run of a node, and is disposed of once however the run ends', async () => {
    const log: string[] = []
    await using net = await start(async ({ index }, { signal }) => {
      log.push(`+${index}`)
      const end = () => void log.push(`-${index}${signal.aborted ? '' : ' before the abort'}`)
      return index === 0 ? { [Symbol.dispose]: end } : { [Symbol.asyncDispose]: async () => end() }
    })

    await net.node(0).stop()
    await net.restart(0)
    await net.restart(1)
    await net.add([0])
    await net.node(2).api.leave()
    assert.equal(net.stateOf(2), 'stopped')
    await net[Symbol.asyncDispose]()
    assert.equal(log.join(' '), '+0 +1 -0 +0 -1 +1 +2 -2 -0 -1')
  })

  for (const end of ['stop', 'kill'] as const)
    it(`can${end === 'kill' ? 'not' : ''} send a last message at a ${end}`, async () => {
      await using net = await start(({ index, api }, { signal }) => {
        if (index !== 0) return

        const search = (text: string) => Array.fromAsync(api.search({ text, strategy: 'flood' }))
        const aborted = Promise.withResolvers<unknown>()
        signal.onabort = () => aborted.resolve(Promise.allSettled([search('abort')]))
        return {
          [Symbol.asyncDispose]: async () => void (await Promise.all([aborted.promise, search('bye')]))
        }
      })

      const since = performance.now()
      await net.node(0)[end]()
      await net.sleep(1_000)
      assert.equal(net.trace({ since }).filter(({ type }) => type === 'query').length, end === 'kill' ? 0 : 2)
    })

  it('may call leave from the work that its disposer waits for', async () => {
    const disposed = Promise.withResolvers<void>()
    await using _net = await start(({ api }) => {
      const work = new Promise(resolve => setTimeout(resolve, 100)).then(() => api.leave())
      return { [Symbol.asyncDispose]: () => work.then(disposed.resolve) }
    }, 1)
    await disposed.promise
  })

  it('is paused with its node', async () => {
    let ticks = 0
    await using net = await start(() => setInterval(() => ticks++, 100), 1)
    using _pause = net.pause(0)
    await net.sleep(1_000)
    assert.equal(ticks, 0)
  })

  it("fails the test with the node's index, from its start, its background work and its disposer", async () => {
    const broken = (index: number) => assert.ok(index === 0, 'broken')
    const expected = /the application of node 1 failed: broken/
    await assert.rejects(
      start(({ index }) => broken(index)),
      expected
    )

    const net = await start(({ index }) => ({ [Symbol.dispose]: () => broken(index) }))
    await assert.rejects(net[Symbol.asyncDispose](), expected)

    const onStart: OnStart = ({ index }, { fail }) => void Promise.try(broken, index).catch(fail)
    const scenario = { network: { nodes: 2, onStart }, check: () => false }
    await assert.rejects(explore(scenario, { seeds: [1], history: [] }), expected)
  })

  it('is refused with process isolation', async () => {
    const starting = Testnet.start({ nodes: 0, isolation: 'process', onStart: () => {} })
    await assert.rejects(starting, /onStart needs in-memory nodes/)
  })
})
