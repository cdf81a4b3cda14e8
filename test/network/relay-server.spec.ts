import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import type { Stream } from '@libp2p/interface'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { LocalNetworks } from '../../src/adapters/libp2p/access/local-networks.ts'
import { DialPolicy } from '../../src/adapters/libp2p/host/dial-policy.ts'
import { createHost, type Host, type RelayParts } from '../../src/adapters/libp2p/host/host.ts'
import { loadIdentity } from '../../src/adapters/libp2p/host/identity.ts'
import { Traffic } from '../../src/adapters/libp2p/host/traffic.ts'
import { RelayServer } from '../../src/adapters/libp2p/reach/relay-server.ts'
import { openDataFolder } from '../../src/adapters/system/data-folder.ts'
import { directTls } from '../../src/adapters/tls/index.ts'
import { MAX_CIRCUITS_FROM_PEER } from '../../src/reach/relay-circuits.ts'
import { RelayQuota } from '../../src/reach/relay-quota.ts'
import { eventually } from '../../src/testnet/eventually.ts'

const policy = new DialPolicy({ dial: true })
const CLIENT: RelayParts = {
  transport: circuitRelayTransport({ reservationCompletionTimeout: 30_000 }),
  service: () => ({}),
  gater: () => ({}),
  addresses: () => []
}

async function startHost(
  resources: AsyncDisposableStack,
  reach: RelayParts,
  ...listen: string[]
): Promise<Host> {
  const path = await mkdtemp(join(tmpdir(), 'p2pnode-relay-'))
  resources.defer(() => rm(path, { recursive: true }))
  const folder = await openDataFolder(path)
  resources.defer(() => folder.close())
  const host = await createHost({
    traffic: new Traffic(),
    tls: directTls(),
    privateKey: await loadIdentity(join(path, 'key')),
    datastore: folder.datastore,
    listen: ['/ip4/127.0.0.1/tcp/0', ...listen],
    strictListen: false,
    dht: false,
    policy,
    reach,
    userAgent: 'test'
  })
  await host.start()
  resources.use(policy.allowRelay(host.peerId.toString()))
  resources.defer(async () => await host.stop())
  return host
}

it('a relay limits the circuits of one peer, even when all are requested at once, and idle ones make room', async () => {
  await using resources = new AsyncDisposableStack()
  let now = 0
  const clock = { now: () => now }
  const server = new RelayServer({ quota: new RelayQuota(2 ** 30, 0), clock, isOurs: () => true })
  const relay = await startHost(resources, {
    ...CLIENT,
    service: server.service,
    gater: () => server.gater()
  })
  await server.turn('on')
  resources.defer(() => server.turn('off'))
  const place = `${relay.getMultiaddrs()[0]}/p2p-circuit`
  const called = await startHost(resources, CLIENT, place)
  const caller = await startHost(resources, CLIENT)
  await caller.dial(relay.getMultiaddrs())
  const others: Host[] = []
  // One at a time: on a busy machine, simultaneous reservations time out.
  while (others.length <= MAX_CIRCUITS_FROM_PEER) others.push(await startHost(resources, CLIENT, place))
  const dial = ({ peerId }: Host) =>
    caller.dial(multiaddr(`${place}/p2p/${peerId}`), { signal: AbortSignal.timeout(30_000) })
  const calls = await Promise.allSettled(others.map(dial))
  const refusals = calls.flatMap(call => (call.status === 'rejected' ? String(call.reason) : []))
  assert.equal(refusals.length, 1, refusals.join('\n'))
  // Fresh connections talk for a moment, and are idle only after that.
  const dialLater = async (): Promise<void> => {
    now += 60_000
    await dial(called)
  }
  await eventually(dialLater)
  // The circuits, and the connection with the relay.
  await eventually(() => caller.getConnections().length === MAX_CIRCUITS_FROM_PEER + 1)
})

it('two that call one peer at the same moment have each its own limits', async () => {
  await using resources = new AsyncDisposableStack()
  const clock = { now: () => 0 }
  const quota = new RelayQuota(2 ** 30, 0)
  // All who come from there have used up their day.
  quota.spend(['127.0.0.1'], 2 ** 26, 0)
  const server = new RelayServer({ quota, clock, isOurs: () => true })
  const parts = { ...CLIENT, service: server.service, gater: () => server.gater() }
  const relay = await startHost(resources, parts, '/ip6/::1/tcp/0')
  await server.turn('on')
  resources.defer(() => server.turn('off'))
  const place = (ip: string): Multiaddr =>
    relay.getMultiaddrs().find(address => address.toString().startsWith(ip)) as Multiaddr
  const called = await startHost(resources, CLIENT, `${place('/ip6')}/p2p-circuit`)
  const [rich, poor] = [await startHost(resources, CLIENT), await startHost(resources, CLIENT)]
  await Promise.all([rich.dial(place('/ip6')), poor.dial(place('/ip4'))])
  const calls = [rich, poor].map((caller, i) =>
    caller.dial(multiaddr(`${place(i === 0 ? '/ip6' : '/ip4')}/p2p-circuit/p2p/${called.peerId}`))
  )
  const bytes = (await Promise.all(calls)).map(({ limits }) => Number(limits?.bytes))
  assert.ok((bytes[0] as number) > 2 ** 25, `${bytes[0]} bytes`)
  assert.ok((bytes[1] as number) <= 2 ** 17, `${bytes[1]} bytes`)
})

it('a relay cannot read what it forwards, and does not make a peer local', async () => {
  await using resources = new AsyncDisposableStack()
  const server = new RelayServer({
    quota: new RelayQuota(2 ** 30, 0),
    clock: { now: () => 0 },
    isOurs: () => true
  })
  const relay = await startHost(resources, {
    ...CLIENT,
    service: server.service,
    gater: () => server.gater()
  })
  await server.turn('on')
  resources.defer(() => server.turn('off'))
  const place = `${relay.getMultiaddrs()[0]}/p2p-circuit`
  const [called, caller] = [await startHost(resources, CLIENT, place), await startHost(resources, CLIENT)]
  const connection = await caller.dial(multiaddr(`${place}/p2p/${called.peerId}`))
  const seen = { relay: '', called: '' }
  const record = (who: keyof typeof seen) => (stream: Stream) =>
    stream.addEventListener('message', ({ data }) => {
      seen[who] += Buffer.from(data.subarray()).toString('latin1')
    })
  relay
    .getConnections()
    .flatMap(({ streams }) => streams)
    .forEach(record('relay'))
  const options = { runOnLimitedConnection: true }
  await called.handle('/test', record('called'), options)
  const text = 'passport '.repeat(1_000)
  const stream = await connection.newStream('/test', options)
  stream.send(Buffer.from(text))
  await eventually(() => seen.called === text, { within: 30_000 })
  assert.ok(seen.relay.length >= text.length && !seen.relay.includes('passport'))
  const networks = new LocalNetworks({ connections: () => [], mayProbe: false, onError: assert.ifError })
  assert.deepEqual(
    called.getConnections(caller.peerId).map(each => networks.originOf(each).networks),
    [[]]
  )
})
