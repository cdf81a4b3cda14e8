/**
 * Home networks behind routers, a private DHT on the only public host, and commands that run in those
 * networks.
 */
import { execFileSync } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { DaemonOptions } from '../../src/daemon.ts'
import {
  type ProcessNode,
  ProgramRun,
  type RouterKind,
  startPrivateDht,
  whyNoDht,
  whyNoRouters
} from '../../src/testnet/index.ts'
import { HomeNodes } from './home-nodes.ts'

export const whyNoHomes = (await whyNoRouters()) ?? whyNoDht()

export async function internetHomes(...homes: RouterKind[]) {
  await using stack = new AsyncDisposableStack()
  const folder = stack.adopt(await mkdtemp(join(tmpdir(), 'p2pnode-internet-')), path =>
    rm(path, { recursive: true })
  )
  const net = stack.use(await HomeNodes.create({ homes, servers: 1 }))
  const dht = stack.use(await startPrivateDht(net.internet.servers[0]))
  const inRouter = (home: number, ...args: string[]): string =>
    execFileSync('ip', ['netns', 'exec', net.internet.homes[home]!.namespace.replace(/0$/, 'hub'), ...args], {
      encoding: 'utf8'
    })
  const started = stack.move()
  return {
    net,
    folder,
    dht: dht.address,
    start: (home: number, name: string, options: Partial<DaemonOptions> = {}): Promise<ProcessNode> =>
      net.start({ home }, name, undefined, { rendezvous: [dht.address], ...options }),
    /** Runs a command in a home network without a running node. */
    run: (home: number, ...args: string[]): ProgramRun =>
      started.use(
        new ProgramRun([...args, '--data', join(folder, `data${home}`)], {
          prefix: ['ip', 'netns', 'exec', net.internet.homes[home]!.namespace],
          env: { P2PNODE_RENDEZVOUS: dht.address, P2PNODE_DOWNLOADS: join(folder, `downloads${home}`) }
        })
      ),
    /** Runs a command against a running node. */
    runAt: (node: ProcessNode, ...args: string[]): ProgramRun =>
      started.use(
        new ProgramRun([...args, '--data', join(node.folder, 'data')], {
          prefix: ['nsenter', '--net', '--target', String(node.pid)]
        })
      ),
    /**
     * Adds a firewall rule for the packets that leave a home network.
     *
     * @returns a function that returns the number of packets matched
     */
    filter(home: number, match: string, verdict = 'accept'): () => number {
      const chain = 'add chain inet watch out { type filter hook forward priority -10; }'
      inRouter(
        home,
        'nft',
        `add table inet watch; ${chain}; add rule inet watch out oifname wan ${match} counter ${verdict}`
      )
      return () => Number(/packets (\d+)/.exec(inRouter(home, 'nft', 'list table inet watch'))?.[1])
    },
    [Symbol.asyncDispose]: () => started.disposeAsync()
  }
}

/** Returns the first transfer code that `send` prints. */
export async function codeOf(sending: ProgramRun): Promise<string> {
  return (await sending.line<{ code: string }>(({ type }) => type === 'code', 60_000)).code
}
