/**
 * LANs on one Linux machine: network namespaces joined by bridges, each with its own addresses and multicast.
 * Needs root and `ip` (Debian: iproute2).
 */
import { run } from '../adapters/os/programs.ts'

/**
 * The name prefix of all namespaces created by this module. It is followed by the pid of the creating
 * process.
 */
const PREFIX = 'p2pn-'
/** Numbers the trial namespaces, because several checks may run at once. */
let probes = 0

/** Returns the reason why network namespaces cannot be used on this machine, or undefined if they can. */
export async function whyNoNamespaces(): Promise<string | undefined> {
  if (process.platform !== 'linux') return 'network namespaces need Linux'
  if (process.getuid?.() !== 0) return 'network namespaces need root'
  const name = `${PREFIX}${process.pid}-probe${++probes}`
  try {
    await run('ip', ['netns', 'add', name])
    await run('ip', ['netns', 'delete', name])
    return undefined
  } catch (err) {
    const { code, message } = err as NodeJS.ErrnoException
    return code === 'ENOENT'
      ? 'network namespaces need `ip` (Debian: iproute2)'
      : `cannot use network namespaces: ${message}`
  }
}

/** Deletes the namespaces left behind by exited processes, and kills any processes still running in them. */
async function removeLeftovers(): Promise<void> {
  const { stdout } = await run('ip', ['netns', 'list'])
  for (const [name, pid] of stdout.matchAll(new RegExp(`^${PREFIX}(\\d+)-\\S+`, 'gm'))) {
    if (isAlive(Number(pid))) continue
    const { stdout: pids } = await run('ip', ['netns', 'pids', name]).catch(() => ({ stdout: '' }))
    for (const leftoverPid of pids.split('\n').filter(text => text !== '')) killProcess(Number(leftoverPid))
    // Another process may have deleted the namespace already.
    await run('ip', ['netns', 'delete', name]).catch(() => undefined)
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

function killProcess(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL')
  } catch {
    // The process has already exited.
  }
}

/** Limits an interface's outbound rate with a token bucket. Needs `tc` (Debian: iproute2). */
export async function limitLinkRate(
  namespace: string,
  link: string,
  kbit: number,
  queueMs: number
): Promise<void> {
  // Limit segmentation offload, which would produce packets larger than the token bucket's burst.
  const [segments, burst] = kbit < 2_000 ? ['1', '3000'] : ['6', '32000']
  await run('ip', ['-n', namespace, 'link', 'set', link, 'gso_max_segs', segments])
  const bucket = ['tbf', 'rate', `${kbit}kbit`, 'burst', burst, 'latency', `${queueMs}ms`]
  await run('tc', ['-n', namespace, 'qdisc', 'replace', 'dev', link, 'root', ...bucket])
}

/** One machine of a LAN. */
export interface LanHost {
  /** The name of the host's network namespace, as used by `ip netns exec NAME …`. */
  namespace: string
  /** The host's first address on the LAN. Empty if it was given none. */
  address: string
}

export interface LanOptions {
  hosts: number
  /** Distinguishes the LANs of one process, 0 to 255. */
  number?: number
  /**
   * Returns a host's addresses in CIDR notation, e.g. `10.77.0.1/24`. Every host also has a link-local IPv6
   * address.
   */
  addresses?(host: number): readonly string[]
}

/** A bridge with hosts on it, by default 10.77.x.0/24, without a route to anywhere else. */
export class Lan implements AsyncDisposable {
  readonly hosts: LanHost[]
  /** The namespace of the bridge, `br0`. */
  readonly hub: string

  private constructor(hub: string, hosts: LanHost[]) {
    this.hub = hub
    this.hosts = hosts
  }

  static async create(options: LanOptions): Promise<Lan> {
    await removeLeftovers()
    const { number = 0, addresses = host => [`10.77.${number}.${host + 1}/24`] } = options
    const prefix = `${PREFIX}${process.pid}-${number}`
    const hub = `${prefix}-hub`
    const hosts = Array.from({ length: options.hosts }, (_, i) => ({
      namespace: `${prefix}-${i}`,
      address: addresses(i)[0]?.split('/')[0] ?? ''
    }))
    const lan = new Lan(hub, hosts)
    try {
      await run('ip', ['netns', 'add', hub])
      // Disable multicast snooping. Without an IGMP querier, the bridge would drop multicast after a few
      // minutes, unlike a real home LAN.
      await run('ip', ['-n', hub, 'link', 'add', 'br0', 'type', 'bridge', 'mcast_snooping', '0'])
      await run('ip', ['-n', hub, 'link', 'set', 'br0', 'up'])
      for (const [i, { namespace }] of hosts.entries()) {
        await lan.#attachHost(i, namespace)
        for (const address of addresses(i)) await lan.ip(i, 'address', 'add', address, 'dev', 'eth0')
        await lan.ip(i, 'link', 'set', 'eth0', 'up')
      }
    } catch (err) {
      await lan[Symbol.asyncDispose]()
      throw err
    }
    return lan
  }

  /** Disconnects one host from the bridge, or reconnects it. */
  async cable(host: number, state: 'up' | 'down'): Promise<void> {
    await run('ip', ['-n', this.hub, 'link', 'set', `port${host}`, state])
  }

  /** Limits the upload rate of one host. */
  async limit(host: number, kbit: number, queueMs = 50): Promise<void> {
    await limitLinkRate(this.hosts[host]?.namespace as string, 'eth0', kbit, queueMs)
  }

  /** Runs `ip` on one host; its interface to the LAN is `eth0`. */
  async ip(host: number, ...args: string[]): Promise<void> {
    await run('ip', ['-n', this.hosts[host]?.namespace as string, ...args])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of [...this.hosts.map(({ namespace }) => namespace), this.hub]) {
      // Deleting a namespace that was never created fails, but the remaining ones must still be deleted.
      await run('ip', ['netns', 'delete', name]).catch(() => undefined)
    }
  }

  async #attachHost(i: number, namespace: string): Promise<void> {
    await run('ip', ['netns', 'add', namespace])
    const cable = ['eth0', 'type', 'veth', 'peer', 'name', `port${i}`, 'netns', this.hub]
    await this.ip(i, 'link', 'add', ...cable)
    await run('ip', ['-n', this.hub, 'link', 'set', `port${i}`, 'master', 'br0', 'up'])
    await this.ip(i, 'link', 'set', 'lo', 'up')
  }
}
