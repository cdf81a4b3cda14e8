/**
 * Hosts on loopback for tests of the libp2p libraries: one as a node configures it, and one with the
 * libraries' defaults.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { identify } from '@libp2p/identify'
import type { Libp2p, ServiceMap } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import type { Datastore } from 'interface-datastore'
import { createLibp2p, type Libp2pOptions } from 'libp2p'
import { DialPolicy } from '../../src/adapters/libp2p/host/dial-policy.ts'
import { createHost, type Host } from '../../src/adapters/libp2p/host/host.ts'
import { TrafficMeter } from '../../src/adapters/libp2p/host/traffic-meter.ts'
import { openDataFolder } from '../../src/adapters/system/data-folder.ts'

const LOOPBACK = '/ip4/127.0.0.1/tcp/0'

export async function openDatastore(resources: AsyncDisposableStack): Promise<Datastore> {
  const path = await mkdtemp(join(tmpdir(), 'p2pnode-stock-'))
  resources.defer(() => rm(path, { recursive: true }))
  const folder = await openDataFolder(path)
  resources.defer(() => folder.close())
  return folder.datastore
}

export async function storedKeys(datastore: Datastore, prefix: string): Promise<string[]> {
  return await Array.fromAsync(datastore.queryKeys({ prefix }), String)
}

export async function startNodeHost(
  resources: AsyncDisposableStack,
  datastore: Datastore,
  traffic = new TrafficMeter()
): Promise<Host> {
  const host = await createHost({
    traffic,
    privateKey: await generateKeyPair('Ed25519'),
    datastore,
    listen: [LOOPBACK],
    strictListen: true,
    dht: true,
    policy: new DialPolicy({ dial: true, access: undefined }),
    userAgent: 'test'
  })
  await host.start()
  resources.defer(async () => await host.stop())
  return host
}

export async function startStockHost<Services extends ServiceMap>(
  resources: AsyncDisposableStack,
  options: Libp2pOptions<Services> = {}
): Promise<Libp2p<Services>> {
  const host = await createLibp2p({
    addresses: { listen: [LOOPBACK] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    ...options,
    services: { identify: identify(), ping: ping(), ...options.services }
  } as Libp2pOptions<Services>)
  resources.defer(async () => await host.stop())
  return host
}
