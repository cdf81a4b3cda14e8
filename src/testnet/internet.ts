/**
 * Emulates the Internet on one Linux machine: homes behind routers, and servers with public addresses. Each
 * is in a network namespace with no route to the real network. Has the same requirements as `Lan`, plus `nft`
 * (Debian: nftables).
 */

import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { run, spawn } from '../adapters/os/programs.ts'
import { delayLink } from './delay.ts'
import { Lan, type LanHost, limitLinkRate, whyNoNamespaces } from './namespaces.ts'

/**
 * The behaviour of a home router, in addition to blocking unsolicited inbound connections:
 * - `plain`: preserves a connection's source port where possible;
 * - `answering`: like `plain`, but rejects unsolicited packets instead of dropping them;
 * - `random-ports`: assigns a random source port to each connection;
 * - `forwarding`: forwards TCP and UDP port 4801 to the first machine;
 * - `mapping`: opens the ports that its machines request through UPnP, NAT-PMP or PCP (`miniupnpd`).
 */
export type RouterKind = 'plain' | 'answering' | 'random-ports' | 'forwarding' | 'mapping'

export interface InternetOptions {
  /** The router kind of each home. Each router has one machine, 192.168.1.2, behind it. */
  homes: readonly RouterKind[]
  /** The number of machines with public addresses. */
  servers: number
}

/** Returns the reason why routers cannot be emulated on this machine, or undefined if they can. */
export async function whyNoRouters(): Promise<string | undefined> {
  const why = await whyNoNamespaces()
  return why ?? ((await isInstalled('nft')) ? undefined : 'routers need `nft` (Debian: nftables)')
}

/** Returns the reason why port mapping cannot be emulated on this machine, or undefined if it can. */
export async function whyNoMapping(): Promise<string | undefined> {
  const why = await whyNoRouters()
  if (why !== undefined) return why
  return (await isInstalled('miniupnpd'))
    ? undefined
    : 'port mapping needs `miniupnpd` (Debian: miniupnpd-nftables)'
}

/** Returns the reason why link delay cannot be emulated on this machine, or undefined if it can. */
export async function whyNoDelay(): Promise<string | undefined> {
  const why = await whyNoRouters()
  if (why !== undefined) return why
  await using internet = await Internet.create({ homes: ['plain'], servers: 0 })
  return await internet.delay(0, 1).then(
    () => undefined,
    () =>
      'simulating a delay needs the kernel module sch_netem, or `wirefilter` (Debian: vde-wirefilter, vde-switch)'
  )
}

async function isInstalled(command: string): Promise<boolean> {
  return await run('sh', ['-c', `command -v ${command}`]).then(
    () => true,
    () => false
  )
}

export class Internet implements AsyncDisposable {
  readonly servers: readonly LanHost[]
  readonly homes: readonly LanHost[]
  readonly #core: Lan
  readonly #lans: readonly Lan[]
  readonly #stack: AsyncDisposableStack
  /**
   * The last octet of the public address of each home network whose address has changed. The default is 1.
   */
  readonly #numbers = new Map<number, number>()

  private constructor(core: Lan, lans: readonly Lan[], stack: AsyncDisposableStack) {
    this.#core = core
    this.#lans = lans
    this.#stack = stack
    this.servers = core.hosts
    this.homes = lans.map(({ hosts }) => hosts[0] as LanHost)
  }

  static async create({ homes, servers }: InternetOptions): Promise<Internet> {
    await using stack = new AsyncDisposableStack()
    // Each server gets its own subnet, because hosts that share a subnet count as being on one LAN.
    const core = stack.use(
      await Lan.create({ hosts: servers, number: 100, addresses: host => [`11.1.${host}.1/32`] })
    )
    for (const host of core.hosts.keys()) await core.ip(host, 'route', 'add', 'default', 'dev', 'eth0')
    const lans: Lan[] = []
    for (const [i, kind] of homes.entries()) {
      const lan = stack.use(
        await Lan.create({ hosts: 1, number: 101 + i, addresses: host => [`192.168.1.${host + 2}/24`] })
      )
      lans.push(lan)
      await addRouter(core, lan, i, kind)
      if (kind === 'mapping') stack.use(await startMapper(lan.hub))
    }
    return new Internet(core, lans, stack.move())
  }

  /** Disconnects a home network from the Internet, or reconnects it. */
  async line(home: number, state: 'up' | 'down'): Promise<void> {
    await run('ip', ['-n', this.#core.hub, 'link', 'set', `home${home}`, state])
  }

  /** Gives a home a new public address, 11.2.HOME.2 and so on, as many ISPs do every night. */
  async renumber(home: number): Promise<void> {
    const wan = (...args: string[]): Promise<unknown> =>
      run('ip', ['-n', this.#hubOf(home), 'address', ...args, 'dev', 'wan'])
    const number = this.#numbers.get(home) ?? 1
    this.#numbers.set(home, number + 1)
    // Add before deleting, because an interface without an address loses its routes.
    await wan('add', `11.2.${home}.${number + 1}/32`)
    await wan('delete', `11.2.${home}.${number}/32`)
  }

  /** Changes how a router treats new connections. Open ones keep their ports. */
  async changeRouter(home: number, kind: Exclude<RouterKind, 'mapping'>): Promise<void> {
    await nft(this.#hubOf(home), `delete table inet filter\n${rules(kind)}`)
  }

  /**
   * Makes a router drop TCP packets to and from other homes: all of them, or only those for one port of its
   * own machine.
   */
  async dropTcpWithHomes(home: number, port?: number): Promise<void> {
    const ports = port ?? '1-65535'
    await nft(
      this.#hubOf(home),
      `table inet homes {
         chain forward {
           type filter hook forward priority -1
           ip daddr 11.2.0.0/16 tcp sport ${ports} drop
           ip saddr 11.2.0.0/16 tcp dport ${ports} drop
         }
       }`
    )
  }

  /** Sets the packet loss of a home's link in each direction, from 0 to 99 percent. */
  async lose(home: number, percent: number): Promise<void> {
    await nft(
      this.#hubOf(home),
      `table inet loss
       delete table inet loss
       table inet loss {
         chain in {
           type filter hook prerouting priority -400
           iifname "wan" numgen random mod 100 < ${percent} drop
         }
         chain out {
           type filter hook postrouting priority 400
           oifname "wan" numgen random mod 100 < ${percent} drop
         }
       }`
    )
  }

  /** Limits the uplink of a home, at its router. */
  async limit(home: number, kbit: number, queueMs = 300): Promise<void> {
    await limitLinkRate(this.#hubOf(home), 'wan', kbit, queueMs)
  }

  /** Adds `ms` to each round trip over a home network's Internet link. Call it at most once per home. */
  async delay(home: number, ms: number): Promise<void> {
    this.#stack.use(await delayLink(this.#core.hub, `home${home}`, ms))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  #hubOf(home: number): string {
    return (this.#lans[home] as Lan).hub
  }
}

/** Turns the namespace that contains a LAN's bridge into that LAN's router. */
async function addRouter(core: Lan, lan: Lan, home: number, kind: RouterKind): Promise<void> {
  const router = (...args: string[]): Promise<unknown> => run('ip', ['-n', lan.hub, ...args])
  await router(...['link', 'add', 'wan', 'type', 'veth', 'peer', 'name', `home${home}`, 'netns', core.hub])
  await run('ip', ['-n', core.hub, 'link', 'set', `home${home}`, 'master', 'br0', 'up'])
  await router('address', 'add', '192.168.1.1/24', 'dev', 'br0')
  await router('address', 'add', `11.2.${home}.1/32`, 'dev', 'wan')
  await router('link', 'set', 'lo', 'up')
  await router('link', 'set', 'wan', 'up')
  await router('route', 'add', 'default', 'dev', 'wan')
  await run('ip', ['netns', 'exec', lan.hub, 'sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward'])
  await nft(lan.hub, rules(kind))
  await lan.ip(0, 'route', 'add', 'default', 'via', '192.168.1.1')
}

/** Returns a router's nftables rules, including the empty chains that `miniupnpd` fills. */
function rules(kind: RouterKind): string {
  return `table inet filter {
    chain miniupnpd {
    }
    chain prerouting_miniupnpd {
    }
    chain postrouting_miniupnpd {
    }
    chain input {
      type filter hook input priority 0
      ${kind === 'answering' ? '' : 'iifname "wan" ct state != { established, related } drop'}
    }
    chain forward {
      type filter hook forward priority 0; policy drop
      ct state { established, related } accept
      iifname "br0" accept
      ct status dnat accept
      jump miniupnpd
    }
    chain prerouting {
      type nat hook prerouting priority dstnat
      ${kind === 'forwarding' ? 'iifname "wan" meta l4proto { tcp, udp } th dport 4801 dnat ip to 192.168.1.2:4801' : ''}
      jump prerouting_miniupnpd
    }
    chain postrouting {
      type nat hook postrouting priority srcnat
      jump postrouting_miniupnpd
      oifname "wan" masquerade ${kind === 'random-ports' ? 'random,fully-random' : ''}
    }
  }`
}

async function nft(namespace: string, text: string): Promise<void> {
  const running = run('ip', ['netns', 'exec', namespace, 'nft', '-f', '-'])
  running.child.stdin?.end(text)
  await running
}

/** Starts a router's port-mapping daemon. Disposing of the result stops it. */
async function startMapper(hub: string): Promise<AsyncDisposable> {
  const command = ['netns', 'exec', hub, 'miniupnpd', '-d', '-f', '/dev/null', '-P', `/run/${hub}.pid`]
  const daemon = spawn('ip', [...command, '-i', 'wan', '-a', 'br0', '-N', '-u', randomUUID()], {
    stdio: ['ignore', 'ignore', 'pipe']
  })
  const exited = once(daemon, 'exit')
  let output = ''
  for await (const part of daemon.stderr.iterator({ destroyOnReturn: false })) {
    output += part
    if (output.includes('traffic on port 5351')) break
  }
  if (daemon.exitCode !== null) throw new Error(`cannot map ports because miniupnpd exited: ${output}`)
  daemon.stderr.resume()
  return {
    [Symbol.asyncDispose]: async () => {
      daemon.kill('SIGTERM')
      await exited
    }
  }
}
