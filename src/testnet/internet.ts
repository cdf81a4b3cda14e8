/**
 * An Internet on one Linux machine: homes behind routers, and machines with public addresses. Each is in a network namespace,
 * and none has a way out of here. Needs what `Lan` needs, and `nft` (Debian: nftables).
 */

import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { run, spawn } from '../adapters/os/programs.ts'
import { delayLink } from './delay.ts'
import { Lan, type LanHost, limitLink, whyNoNamespaces } from './namespaces.ts'

/**
 * What a home's router does besides keeping out whoever was not called from inside:
 * - `plain`: a connection keeps its port where it can;
 * - `answering`: the same, but it refuses unsolicited packets instead of dropping them;
 * - `random-ports`: each gets another one;
 * - `forwarding`: it forwards TCP and UDP port 4801 to the first machine;
 * - `mapping`: it opens the ports that its machines ask for by UPnP, NAT-PMP or PCP (`miniupnpd`).
 */
export type RouterKind = 'plain' | 'answering' | 'random-ports' | 'forwarding' | 'mapping'

export interface InternetOptions {
  /** Each with a router of that kind and one machine, 192.168.1.2, behind it. */
  homes: readonly RouterKind[]
  /** Machines with public addresses. */
  servers: number
}

/** Why there are no routers here; undefined when there are. */
export async function whyNoRouters(): Promise<string | undefined> {
  const why = await whyNoNamespaces()
  return why ?? ((await isThere('nft')) ? undefined : 'routers need `nft` (Debian: nftables)')
}

/** Why no router here maps ports; undefined when one can. */
export async function whyNoMapping(): Promise<string | undefined> {
  const why = await whyNoRouters()
  if (why !== undefined) return why
  return (await isThere('miniupnpd'))
    ? undefined
    : 'port mapping needs `miniupnpd` (Debian: miniupnpd-nftables)'
}

/** Why no line here can be made slow; undefined when one can. */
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

async function isThere(command: string): Promise<boolean> {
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
  /** Last part of a home's public address, where it is no longer 1. */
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
    // A network for each: whoever shares one is on a LAN.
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

  /** Cuts a home off the Internet, or heals that. */
  async line(home: number, state: 'up' | 'down'): Promise<void> {
    await run('ip', ['-n', this.#core.hub, 'link', 'set', `home${home}`, state])
  }

  /** Gives a home another public address, 11.2.HOME.2 and so on, as many providers do every night. */
  async renumber(home: number): Promise<void> {
    const wan = (...args: string[]): Promise<unknown> =>
      run('ip', ['-n', this.#hubOf(home), 'address', ...args, 'dev', 'wan'])
    const number = this.#numbers.get(home) ?? 1
    this.#numbers.set(home, number + 1)
    // In this order, since a line without an address has no routes.
    await wan('add', `11.2.${home}.${number + 1}/32`)
    await wan('delete', `11.2.${home}.${number}/32`)
  }

  /** Changes how a router treats new connections. Open ones keep their ports. */
  async changeRouter(home: number, kind: Exclude<RouterKind, 'mapping'>): Promise<void> {
    await nft(this.#hubOf(home), `delete table inet filter\n${rules(kind)}`)
  }

  /** From now on a router drops TCP packets to and from other homes: all, or those of one port of its own machine. */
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

  /** From now on the line of a home loses so many packets, 0 to 99 of a hundred, each way. */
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
    await limitLink(this.#hubOf(home), 'wan', kbit, queueMs)
  }

  /** From now on each round trip over the line of a home takes so much longer. Once for each home. */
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

/** Makes the hub of a LAN its router. */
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

/** With the chains that `miniupnpd` fills. */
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

/** Starts the part of a router that opens ports. It ends with what is returned. */
async function startMapper(hub: string): Promise<AsyncDisposable> {
  const command = ['netns', 'exec', hub, 'miniupnpd', '-d', '-f', '/dev/null', '-P', `/run/${hub}.pid`]
  const daemon = spawn('ip', [...command, '-i', 'wan', '-a', 'br0', '-N', '-u', randomUUID()], {
    stdio: ['ignore', 'ignore', 'pipe']
  })
  const ended = once(daemon, 'exit')
  let said = ''
  for await (const part of daemon.stderr.iterator({ destroyOnReturn: false })) {
    said += part
    if (said.includes('traffic on port 5351')) break
  }
  if (daemon.exitCode !== null) throw new Error(`cannot map ports because miniupnpd exited: ${said}`)
  daemon.stderr.resume()
  return {
    [Symbol.asyncDispose]: async () => {
      daemon.kill('SIGTERM')
      await ended
    }
  }
}
