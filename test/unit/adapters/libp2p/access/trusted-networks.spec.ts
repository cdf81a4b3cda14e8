/**
 * LAN trust on macOS and Linux, with the routing table, the ARP table and the interfaces supplied by the test.
 */

import assert from 'node:assert/strict'
import childProcess from 'node:child_process'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { mock } from 'node:test'
import type { Connection, Libp2p } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import { AccessEnforcer } from '../../../../../src/adapters/libp2p/access/access-enforcer.ts'
import { LocalNetworks } from '../../../../../src/adapters/libp2p/access/local-networks.ts'
import { interfaceAddresses } from '../../../../../src/adapters/libp2p/host/addresses.ts'
import { Machine } from '../../../../../src/adapters/libp2p/host/machine.ts'
import { seededRandom } from '../../../../../src/base/random.ts'
import { AccessPolicy } from '../../../../../src/node/network/peers/access.ts'
import { Blocklist } from '../../../../../src/node/network/peers/blocklist.ts'
import { LanTrust, type SavedTrust } from '../../../../../src/node/network/peers/lan-trust.ts'
import { OutdatedPeers } from '../../../../../src/node/network/peers/outdated-peers.ts'
import { systemClock } from '../../../../../src/node/timing/system-clock.ts'
import { joinedNetworks } from '../../../../support/access.ts'
import { pretendSystem, replaceBuiltin, stopPretending } from '../../../../support/pretend.ts'

const SUBNET = '192.168.1.0/24'
const [HOME, CAFE] = ['02:00:00:00:00:0a', '02:00:00:00:00:0b']
const EN0 = {
  address: '192.168.1.5',
  cidr: '192.168.1.5/24',
  family: 'IPv4',
  mac: '02:00:00:00:00:05',
  internal: false
}
const { execFile } = childProcess

const { networkInterfaces } = os
let skewMs = 0

function listInterfaces(list: () => object): void {
  Object.assign(os, { networkInterfaces: list })
  syncBuiltinESMExports()
}

/** Expires the interface list, which is cached for half a second, and reads it again. */
function rereadInterfaces(): void {
  skewMs += 501
  interfaceAddresses()
}

class Laptop {
  hasGateway = true
  /** Whether a VPN has added a preferred default route through its own gateway. */
  hasVpn = false
  /** The router's MAC address. Undefined if the ARP table is hidden. */
  router: string | undefined
  isOnline = true
  machine = new Machine()
  processes = 0
  saved: SavedTrust | undefined
  lan!: LanTrust
  watch!: AccessEnforcer
  #access!: AccessPolicy
  #connections: Connection[] = []
  readonly #host = Object.assign(new EventTarget(), { getConnections: () => this.#connections })

  constructor(setup: { router?: string; savedGateway?: string | null; hasGateway?: boolean }) {
    this.router = setup.router
    this.hasGateway = setup.hasGateway ?? true
    if (setup.savedGateway !== undefined)
      this.saved = { isDecided: true, networks: [{ subnet: SUBNET, gateway: setup.savedGateway, since: 1 }] }
    listInterfaces(() => (this.isOnline ? { en0: [EN0] } : {}))
    rereadInterfaces()
    Object.assign(childProcess, {
      execFile: (path: string, _args: unknown, _options: unknown, done: (...result: unknown[]) => void) => {
        this.processes++
        const vpn = this.hasVpn ? 'default 10.8.0.1 UGScg utun3\n' : ''
        const route = vpn + (this.hasGateway ? 'default 192.168.1.1 UGScg en0\n' : '')
        const arp = this.router ? `? (192.168.1.1) at ${this.router} on en0 ifscope [ethernet]\n` : ''
        done(null, { stdout: path.endsWith('netstat') ? route : arp })
      }
    })
  }

  async start(configured: string[] = []): Promise<this> {
    await this.watch?.stop()
    const networks = new LocalNetworks({
      machine: this.machine,
      connections: () => this.#connections,
      mayProbe: false,
      onError: assert.ifError
    })
    this.lan = new LanTrust({
      store: {
        load: async () => this.saved,
        save: async trust => {
          this.saved = trust
        }
      },
      networks,
      configured,
      mayBeHome: () => true,
      clock: systemClock,
      onGranted: () => {},
      onError: assert.ifError
    })
    this.#access = new AccessPolicy({
      joined: joinedNetworks(),
      hasStrangers: true,
      outdated: new OutdatedPeers(() => 0),
      blocks: new Blocklist({ load: async () => [], save: async () => {} }),
      lan: this.lan,
      locationsOf: () => this.#connections.map(connection => networks.locationOf(connection)),
      runsP2pnode: () => true,
      now: () => 0
    })
    this.watch = new AccessEnforcer({
      host: () => this.#host as unknown as Libp2p,
      access: this.#access,
      networks
    })
    await this.lan.start()
    await this.watch.start()
    await this.lan.markLanInUse()
    this.connect()
    await this.pass(0)
    return this
  }

  /** Replaces the connection of the only peer. */
  connect(): void {
    const detail = { remoteAddr: multiaddr('/ip4/192.168.1.9/tcp/4801'), timeline: { open: Date.now() } }
    this.#connections = [detail as Connection]
    this.#host.dispatchEvent(new CustomEvent('connection:open', { detail }))
  }

  /** Passes a new connection through the gater. Resolves with whether the gater has denied it. */
  async arrive(): Promise<boolean> {
    const deny = this.watch.gater().denyInboundEncryptedConnection as (
      ...facts: unknown[]
    ) => Promise<boolean>
    return await deny(undefined, { remoteAddr: multiaddr('/ip4/192.168.1.9/tcp/1') })
  }

  async pass(seconds: number): Promise<void> {
    for (let left = seconds; left >= 0; left -= 5) {
      if (left > 0) mock.timers.tick(5_000)
      await new Promise(setImmediate)
    }
  }

  sleep(): void {
    // The wall clock advances during sleep, but timers do not.
    const { now } = Date
    replaceBuiltin(Date, 'now', () => now() + 3_600_000)
  }

  get trustsPeer(): boolean {
    return this.#access.allows('lan', 'peer')
  }

  async warnings(): Promise<string> {
    return (await this.lan.view()).warnings.join('\n')
  }
}

function runOn(system: NodeJS.Platform): void {
  beforeEach(() => {
    pretendSystem(system)
    mock.timers.enable({ apis: ['Date', 'setInterval'], now: 1e12 })
    const now = performance.now.bind(performance)
    mock.method(performance, 'now', () => now() + skewMs)
  })
  afterEach(() => {
    Object.assign(childProcess, { execFile })
    listInterfaces(networkInterfaces)
    rereadInterfaces()
    stopPretending()
  })
}

describe('LAN trust on Linux', () => {
  runOn('linux')

  it('is decided for each connection by the router that is there when it opens, in any history of moves', async () => {
    const random = seededRandom(1)
    const laptop = new Laptop({ router: HOME })
    laptop.machine = new Machine([], {
      ...laptop.machine.hardware,
      defaultGateways: async () => ['192.168.1.1'],
      readArpTable: async () => new Map([['192.168.1.1', laptop.router as string]])
    })
    await laptop.start()

    for (let step = 0; step < 200; step++) {
      laptop.router = random.next() < 0.5 ? HOME : CAFE
      await laptop.pass(random.next() < 0.5 ? 0 : 5)
      await laptop.arrive()
      laptop.connect()
      assert.equal(laptop.trustsPeer, laptop.router === HOME, `step ${step}`)
      await laptop.pass(0)
    }
  })
})

describe('LAN trust on macOS', () => {
  runOn('darwin')

  describe('with --trust-lan', () => {
    it('warns if the given subnet matches no local network, without suggesting the `lan trust` command', async () => {
      const laptop = await new Laptop({ router: HOME }).start(['192.168.77.0/24'])
      assert.equal(laptop.trustsPeer, false)
      const warnings = await laptop.warnings()
      assert.match(warnings, /--trust-lan 192\.168\.77\.0\/24 has no effect.*--network host/)
      assert.doesNotMatch(warnings, /lan trust/)
    })

    it('accepts the value `any`, a wider or narrower subnet, and the IPv6 prefix of an interface', async () => {
      const laptop = new Laptop({ router: HOME })
      listInterfaces(() => ({
        en0: [EN0, { ...EN0, address: 'fd00::5', cidr: 'fd00::5/64', family: 'IPv6' }]
      }))
      rereadInterfaces()
      await laptop.start(['any', '192.168.0.0/16', '192.168.1.64/26', 'fd00::/64'])
      assert.equal(await laptop.warnings(), '')
    })
  })

  describe('when the ARP table is hidden', () => {
    const endings: Record<string, (laptop: Laptop) => Promise<unknown>> = {
      'the machine leaves the network': async laptop => {
        for (const isOnline of [false, true]) {
          laptop.isOnline = isOnline
          rereadInterfaces()
          await laptop.pass(5)
        }
      },
      'the machine sleeps': async laptop => laptop.sleep(),
      'the node restarts': laptop => laptop.start()
    }
    for (const [event, happen] of Object.entries(endings))
      it(`is granted temporarily with a warning, and is withdrawn when ${event}`, async () => {
        const laptop = await new Laptop({}).start()
        await laptop.pass(120)
        assert.equal(laptop.trustsPeer, true)
        assert.match(await laptop.warnings(), /is trusted only until.*--trust-lan 192\.168\.1\.0\/24/)
        assert.partialDeepStrictEqual(laptop.lan.warnings(), [{ reason: 'temporary-trust' }])
        assert.deepEqual(laptop.saved, { isDecided: true, networks: [] })
        await happen(laptop)
        assert.equal(laptop.trustsPeer, false)
        await laptop.pass(10)
        assert.equal(laptop.trustsPeer, false)
        assert.match(await laptop.warnings(), /is not trusted.*p2pnode lan trust/)
        assert.partialDeepStrictEqual(laptop.lan.warnings(), [{ reason: 'untrusted-network' }])
        await laptop.lan.trust()
        assert.equal(laptop.trustsPeer, true)
      })

    for (const savedGateway of [HOME, null])
      it(`neither applies nor deletes the saved record of a trusted network (saved router MAC address: ${savedGateway})`, async () => {
        const laptop = await new Laptop({ savedGateway }).start()
        assert.equal(laptop.trustsPeer, false)
        assert.match(await laptop.warnings(), /router's MAC address/)
        await laptop.lan.trust()
        assert.equal(laptop.trustsPeer, true)
        assert.deepEqual(laptop.saved?.networks, [{ subnet: SUBNET, gateway: savedGateway, since: 1 }])
        await laptop.lan.forget(undefined, async () => false)
        assert.deepEqual([laptop.trustsPeer, laptop.saved?.networks], [false, []])
      })

    it("does not accept a placeholder MAC address as the router's", async () => {
      const laptop = await new Laptop({ router: '2:0:0:0:0:0' }).start()
      assert.deepEqual(laptop.saved?.networks, [])
    })

    it('becomes permanent once the router is identified', async () => {
      const laptop = await new Laptop({}).start()
      laptop.router = HOME
      await laptop.pass(30)
      assert.deepEqual(laptop.saved?.networks, [
        { subnet: SUBNET, gateway: HOME, since: 1e12, isInherited: false }
      ])
      assert.equal(await laptop.warnings(), '')
    })

    it('honours --trust-lan without a warning', async () => {
      const laptop = await new Laptop({}).start([SUBNET])
      laptop.sleep()
      assert.deepEqual([laptop.trustsPeer, await laptop.warnings()], [true, ''])
    })
  })

  it('is granted to a network without a router, and after sleep only once a network with a router has become home', async () => {
    const laptop = await new Laptop({ hasGateway: false }).start()
    await laptop.start()
    assert.deepEqual([laptop.trustsPeer, await laptop.warnings()], [true, ''])
    laptop.sleep()
    laptop.hasGateway = true
    assert.equal(laptop.trustsPeer, false)
    await laptop.pass(5)
    assert.equal(laptop.trustsPeer, true)

    laptop.sleep()
    laptop.hasGateway = false
    await laptop.pass(5)
    assert.equal(laptop.trustsPeer, false)
  })

  it('is granted to the first router, and to no cafe, although a VPN has the preferred default route', async () => {
    const laptop = await Object.assign(new Laptop({ router: HOME }), { hasVpn: true }).start()
    assert.equal(laptop.trustsPeer, true)

    laptop.sleep()
    laptop.router = CAFE
    await laptop.pass(5)

    assert.equal(laptop.trustsPeer, false)
  })

  for (const seen of [HOME, undefined])
    it(`is not extended to a cafe by \`lan trust\` at home behind a VPN (router MAC address: ${seen})`, async () => {
      const laptop = await new Laptop({ savedGateway: HOME, hasGateway: false }).start()
      const isTrustedBehind = async (router: string | undefined) => {
        laptop.router = router
        laptop.sleep()
        await laptop.pass(5)
        return laptop.trustsPeer
      }
      laptop.router = seen

      await laptop.lan.trust()

      assert.equal(laptop.trustsPeer, true)
      assert.deepEqual(laptop.saved?.networks, [{ subnet: SUBNET, gateway: HOME, since: 1 }])
      assert.deepEqual([await isTrustedBehind(CAFE), await isTrustedBehind(HOME)], [false, true])
    })

  it('spawns few processes while the network is unchanged', async () => {
    const laptop = await new Laptop({ router: HOME }).start()
    await laptop.pass(3_600)
    assert.equal(laptop.trustsPeer, true)
    assert.ok(laptop.processes <= 30, `${laptop.processes} processes`)
  })

  for (const router of [HOME, CAFE])
    it(`is withheld from a new connection until a stale ARP table has been read again (router MAC address: ${router})`, async () => {
      const laptop = await new Laptop({ router: HOME }).start()
      await laptop.pass(1_000)
      laptop.router = router
      laptop.connect()
      assert.equal(laptop.trustsPeer, false)
      await laptop.pass(0)
      assert.equal(laptop.trustsPeer, router === HOME)
    })

  it('makes concurrent inbound connections wait for a single read of the route and ARP tables', async () => {
    const laptop = await new Laptop({ router: HOME }).start()
    await laptop.pass(1_000)
    const before = laptop.processes
    assert.deepEqual(await Promise.all([laptop.arrive(), laptop.arrive()]), [false, false])
    laptop.connect()
    assert.deepEqual([laptop.trustsPeer, laptop.processes - before], [true, 2])
  })

  it('rereads the route and ARP tables after sleep', async () => {
    const laptop = await new Laptop({ router: HOME }).start()
    await laptop.pass(1_000)
    laptop.sleep()
    assert.equal(laptop.trustsPeer, false)
    await laptop.pass(5)
    assert.equal(laptop.trustsPeer, true)
  })
})
