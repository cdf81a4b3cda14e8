/**
 * What a node reports about its network: copies of its key, lost addresses and peers behind routers.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cp } from 'node:fs/promises'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import type { Status } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import type { ProcessNode } from '../../src/testnet/process-node.ts'
import { ifLan, LanNodes, skipWithoutLan } from './lan-nodes.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'

const { signal } = new AbortController()
const reasons = ({ warningDetails }: Status) => warningDetails.map(({ reason }) => reason)
const withoutPeerId = ({ addresses }: Status): string => addresses[0]?.replace(/\/p2p\/.*/, '') ?? ''

describe('A node that meets its own key', function () {
  this.timeout(60_000)

  it('warns after dialling a copy of itself, until the copy stops @long', async () => {
    await using nodes = await LocalNodes.onLoopback()
    await (await nodes.start('ana')).stop()
    await cp(nodes.path('ana/data'), nodes.path('copy/data'), { recursive: true })
    const [{ node }, copy] = await Promise.all([nodes.start('ana'), nodes.start('copy')])

    await assert.rejects(node.connect(withoutPeerId(copy.node.status()), { signal }), /same identity/)
    assert.deepEqual(reasons(node.status()), ['duplicate-identity'])

    await copy.stop()
    await eventually(() => assert.deepEqual(reasons(node.status()), []), WITHIN)
  })

  it('does not warn after dialling itself, even through a forwarded port', async () => {
    await using nodes = await LocalNodes.onLoopback()
    const { node } = await nodes.start('ana')
    const own = withoutPeerId(node.status())
    await using proxy = createServer(socket =>
      pipeline(socket, connect(Number(own.split('/').at(-1)), '127.0.0.1'), socket, () => socket.destroy())
    )
    await once(proxy.listen(0, '127.0.0.1'), 'listening')

    for (const address of [own, `/ip4/127.0.0.1/tcp/${(proxy.address() as AddressInfo).port}`])
      await assert.rejects(node.connect(address, { signal }), /belongs to this node/)
    assert.deepEqual(reasons(node.status()), [])
  })
})

describe(`A node on real adapters${ifLan}`, function () {
  this.timeout(120_000)
  skipWithoutLan()

  const ip = (net: LanNodes, index: number, line: string): string =>
    `${execFileSync('ip', ['-n', net.lan.hosts[index]?.namespace ?? '', ...line.split(' ')])}`
  const doctor = async (node: ProcessNode) => JSON.stringify((await node.cli('doctor', '--json')).objects)
  const adapterOf = (net: LanNodes, index: number): string =>
    ip(net, index, '-o -4 address show scope global').split(/\s+/)[1] ?? ''

  it('discovers a copy of itself, and does not blame the firewall @long', async () => {
    await using net = await LanNodes.create({ hosts: 2 })
    const [first, second] = await Promise.all([net.start(0), net.start(1)])
    await second.stop()
    await cp(join(first.data, 'key'), join(second.data, 'key'))
    const nodes = [first, await net.start(1)]

    for (const node of nodes) {
      await eventually(
        async () => assert.deepEqual(reasons(await node.status()), ['duplicate-identity']),
        WITHIN
      )
      assert.doesNotMatch(await doctor(node), /port 5353/)
    }
  })

  it('warns of a listen address that is gone, and advertises it again when it returns', async () => {
    await using net = await LanNodes.create({ hosts: 1 })
    const change = (verb: string) => ip(net, 0, `address ${verb} 172.20.0.5/24 dev ${adapterOf(net, 0)}`)
    change('add')
    const node = await net.start(0, { listen: ['/ip4/172.20.0.5/tcp/4801'] })
    const seen = async () => {
      const status = await node.status()
      return [withoutPeerId(status), reasons(status)]
    }

    change('delete')
    await eventually(async () => assert.deepEqual(await seen(), ['', ['address-gone']]), WITHIN)
    assert.partialDeepStrictEqual((await node.status()).warningDetails, [{ reason: 'address-gone' }])
    assert.match(await doctor(node), /no longer has the listen/)

    change('add')
    await eventually(async () => assert.deepEqual(await seen(), ['/ip4/172.20.0.5/tcp/4801', []]), WITHIN)
  })

  for (const flag of ['--listen', '--api'])
    it(`is retried as a service if the name for ${flag} does not resolve yet`, async () => {
      await using net = await LanNodes.create({ hosts: 1 })
      await using folders = await LocalNodes.inMemory()
      const { status, stderr } = spawnSync(
        'ip',
        [
          'netns',
          'exec',
          net.lan.hosts[0]?.namespace ?? '',
          process.execPath,
          'bin/p2pnode',
          'start',
          '--as-service',
          `${flag}=nas.invalid:4801`,
          `--data=${folders.path('data')}`,
          `--downloads=${folders.path('got')}`
        ],
        { encoding: 'utf8', timeout: 100_000 }
      )

      assert.match(stderr, /cannot be resolved.*the service will retry/s)
      assert.equal(status, 4)
    })

  it('does not call a peer in a routed subnet "this LAN only"', async () => {
    await using net = await LanNodes.create({ hosts: 2 })
    for (const i of [0, 1]) {
      ip(net, i, `address add 172.20.${i}.5/24 dev ${adapterOf(net, i)}`)
      ip(net, i, `route add 172.20.${1 - i}.0/24 dev ${adapterOf(net, i)} src 172.20.${i}.5`)
    }
    const [ana, ben] = await Promise.all([net.start(0, { lan: false }), net.start(1, { lan: false })])
    assert.equal((await ana.status()).reach.detail, 'from this LAN only')

    await ben.connect('/ip4/172.20.0.5/tcp/4801')
    const { reach } = await ana.status()
    assert.partialDeepStrictEqual(reach, { by: 'lan', hasRoutedPeers: true })
    assert.match(reach.detail, /other private networks/)
  })
})
