import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'
import { traceOfOneRun } from './self-organising.ts'

interface Outage {
  begin(net: Testnet, provider: number): Promise<unknown>
  end(net: Testnet, provider: number): Promise<unknown>
}

const OUTAGE_MS = 12_000
const OUTAGES: Record<string, Outage> = {
  'a partition': { begin: net => net.partition([0]), end: net => net.heal() },
  'a restart of the provider': {
    begin: (net, provider) => net.node(provider).kill(),
    end: (net, provider) => net.restart(provider)
  }
}

describe('A test network whose nodes organise themselves', () => {
  afterEach(() => Testnet.stopAll())

  it('has one trace for each seed, through a cut, a flood and a download @long', async () => {
    const first = await traceOfOneRun(4, 1)

    assert.ok(first.some(line => /block|packed/.test(line)))
    assert.deepEqual(await traceOfOneRun(4, 1), first)
    assert.notDeepEqual(await traceOfOneRun(4, 2), first)
  })

  it('lets an undialable node dial, and accepts dials again after disposal', async () => {
    await using net = await Testnet.start({ nodes: 3, topology: () => [], time: 'virtual' })
    const home = net.node(0)
    {
      using _router = net.refuseInbound(0)
      await assert.rejects(net.node(1).connect(home.address))
      await home.connect(net.node(1).address)
    }
    await net.node(2).connect(home.address)

    assert.equal((await home.peers()).length, 2)
    assert.throws(() => net.refuseInbound(3), RangeError)
  })
})

describe('A download in a test network', () => {
  it('is joined by its cid after a restart, before any catalog has its name', async () => {
    await using net = await Testnet.start({ nodes: 2, link: { delayMs: 20, rate: 5e5 }, time: 'virtual' })
    const { cid } = await net.shareFile(0, 'film.bin', randomBytes(3 << 20))
    await net.known(cid)
    const killed = assert.rejects(net.node(1).get({ target: cid }))
    await net.sleep(3_000)

    const restarted = await net.restart(1)
    await Promise.all([killed, restarted.get({ target: cid })])
    assert.deepEqual(
      (await restarted.downloads()).map(({ name }) => name),
      ['film.bin']
    )
  })

  for (const [name, outage] of Object.entries(OUTAGES))
    for (const start of ['before it', 'during it', "after the downloader's own restart"])
      for (const provider of [0, 1])
        it(`from node ${provider} outlasts ${name}, if it starts ${start}${provider === 1 ? ' @long' : ''}`, async () => {
          await using net = await Testnet.start({ nodes: 2, link: { rate: 1e6 }, time: 'virtual' })
          const downloader = 1 - provider
          const { cid, size } = await net.shareFile(provider, 'film.bin', randomBytes(3 << 20))
          await net.known(cid)

          if (start !== 'before it') await outage.begin(net, provider)
          if (start.startsWith('after')) await net.restart(downloader)

          const interrupt = async (): Promise<void> => {
            if (start === 'before it') {
              await eventually(() => net.trace().some(({ type }) => type === 'block'))
              await outage.begin(net, provider)
            }
            await net.sleep(OUTAGE_MS)
            await outage.end(net, provider)
          }
          const [download] = await Promise.all([net.node(downloader).get({ target: cid }), interrupt()])

          assert.equal(download.bytesDone, size)
        })

  it('fails promptly if the topology does not link the provider', async () => {
    await using net = await Testnet.start({ nodes: 3, topology: line, time: 'virtual' })
    const { cid } = await net.shareFile(2, 'recipe.txt')
    await net.known(cid)

    const start = performance.now()
    await assert.rejects(net.node(0).get({ target: cid }), { reason: 'dialling-disabled' })

    assert.ok(performance.now() - start < 5_000)
  })
})
