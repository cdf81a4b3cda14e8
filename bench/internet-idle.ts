/**
 * Measures the traffic of idle Internet groups: `npm run bench -- internet-idle [--beside OTHER/bin/p2pnode]
 * [--settle 65] [--seconds 600]`. All groups run concurrently on one private DHT, each member in its own home
 * network. Needs Linux, root, `ip` and `nft`.
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { scratchFolder } from '../src/adapters/os/scratch-folder.ts'
import { eventually, Internet, startPrivateDht } from '../src/testnet/index.ts'
import type { LanHost } from '../src/testnet/namespaces.ts'
import { BIN, ProgramRun } from '../src/testnet/program-run.ts'
import { whyNoHomes } from '../test/network/internet-homes.ts'
import { describeMachine } from './machine.ts'

const DHT_NODES = 100
const START_MS = 120_000

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      beside: { type: 'string' },
      settle: { type: 'string', default: '65' },
      seconds: { type: 'string', default: '600' }
    }
  })
  if (whyNoHomes !== undefined) throw new Error(whyNoHomes)
  const programs = values.beside === undefined ? [BIN] : [BIN, values.beside]
  await using folder = await scratchFolder()
  await using internet = await Internet.create({
    homes: Array(4 * programs.length).fill('plain'),
    servers: 1
  })
  await using dht = await startPrivateDht(internet.servers[0], DHT_NODES)
  await using nodes = new AsyncDisposableStack()
  const vacant = [...internet.homes]

  const start = async (program: string): Promise<Member> => {
    const { namespace } = vacant.pop() as LanHost
    const run = (...args: string[]): ProgramRun =>
      nodes.use(
        new ProgramRun([...args, '--json', '--data', join(folder.path, namespace)], {
          program,
          prefix: ['ip', 'netns', 'exec', namespace],
          env: { P2PNODE_RENDEZVOUS: dht.address, P2PNODE_NO_PUBLIC_DHT: '1', HOME: folder.path }
        })
      )
    await run('start').line(() => true, START_MS)
    return {
      bytes: () => wanBytes(namespace.replace(/0$/, 'hub')),
      cli: async (...args) => {
        const command = run(...args)
        if ((await command.ended).code !== 0) throw new Error(`${command.lines.at(-1)} ${command.stderr}`)
        return command.lines.at(-1) ?? ''
      }
    }
  }

  const measure = async (program: string): Promise<string> => {
    const [lone, founder, second] = await Promise.all([start(program), start(program), start(program)])
    await Promise.all([lone, founder].map(({ cli }) => cli('group', 'create', 'idle', '--internet')))
    await admit(founder, second)
    if (--starting === 0) started.resolve()
    await started.promise
    console.error(`${program} is idle`)
    await wait(Number(values.settle) * 1_000)
    const rates = await Promise.all(
      [lone, founder, second].map(member => rateOf(member, Number(values.seconds)))
    )
    await waitUntilConnected(second)
    const seconds = await admit(lone, await start(program))
    return `| ${program} | ${rates[0]} | ${rates[1]}, ${rates[2]} | ${seconds.toFixed(1)} s |`
  }

  let starting = programs.length
  const started = Promise.withResolvers<void>()
  const rows = await Promise.all(programs.map(measure))
  console.log(`${describeMachine()}\n`)
  console.log('| program | lone member, bytes/s | two connected members, bytes/s | a later member joins in |')
  console.log(['| --- | --- | --- | --- |', ...rows].join('\n'))
}

interface Member {
  bytes(): number
  /** Runs a command and returns the last line of its output. */
  cli(...args: string[]): Promise<string>
}

/**
 * Invites `member` to the founder's group.
 * @returns the time from joining until the member is connected, in seconds
 */
async function admit(founder: Member, member: Member): Promise<number> {
  const { link } = JSON.parse(await founder.cli('group', 'invite', 'member'))
  const start = performance.now()
  await member.cli('group', 'join', link)
  await waitUntilConnected(member)
  return (performance.now() - start) / 1_000
}

async function waitUntilConnected({ cli }: Member): Promise<void> {
  await eventually(async () => (await cli('peers')).includes('/hyperdht'), { within: START_MS })
}

async function rateOf({ bytes }: Member, seconds: number): Promise<number> {
  const before = bytes()
  await wait(seconds * 1_000)
  return Math.round((bytes() - before) / seconds)
}

/**
 * Returns the bytes sent and received on a router's WAN interface, including Ethernet, IP and UDP headers.
 */
function wanBytes(router: string): number {
  const json = execFileSync('ip', ['-n', router, '-json', '-stats', 'link', 'show', 'wan'], {
    encoding: 'utf8'
  })
  const [{ stats64 }] = JSON.parse(json)
  return stats64.rx.bytes + stats64.tx.bytes
}
