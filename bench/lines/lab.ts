/**
 * Helpers for running programs and nodes on shaped links, and for measuring their traffic.
 */
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { eventually, Lan, type LanHost, type ProcessNode, startProcessNode } from '../../src/testnet/index.ts'

/** 2 MB/s of TCP payload. */
export const UPLINK_KBIT = 16_750
/** The fraction of an Ethernet frame that is TCP payload. */
export const PAYLOAD_FRACTION = 1448 / 1514

export async function runOn({ namespace }: LanHost, ...command: string[]): Promise<string> {
  return (await promisify(execFile)('ip', ['netns', 'exec', namespace, ...command])).stdout
}

export function spawnOn(
  { namespace }: LanHost,
  ...command: string[]
): ChildProcessWithoutNullStreams & AsyncDisposable {
  const child = spawn('ip', ['netns', 'exec', namespace, ...command])
  const exit = once(child, 'exit')
  child.stderr.on('data', text => process.stderr.write(text))
  return Object.assign(child, {
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL')
      await exit
    }
  })
}

/** Returns the bytes that a host has sent or received, including all headers. */
export async function interfaceBytes(host: LanHost, direction: 'tx' | 'rx'): Promise<number> {
  return Number(await runOn(host, 'cat', `/sys/class/net/eth0/statistics/${direction}_bytes`))
}

export async function timed(work: () => Promise<unknown>): Promise<number> {
  const start = performance.now()
  await work()
  return (performance.now() - start) / 1_000
}

export async function scratch(): Promise<{ path: string } & AsyncDisposable> {
  const path = await mkdtemp(join(tmpdir(), 'p2pnode-lines-'))
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true, maxRetries: 5 }) }
}

/** Creates hosts on one switch, each with a limited uplink and CUBIC, the usual congestion control. */
export async function shapedLan(hosts: number, kbit: number = UPLINK_KBIT): Promise<Lan> {
  const lan = await Lan.create({ hosts })
  for (const host of lan.hosts.keys()) {
    await lan.limit(host, kbit)
    await lan.ip(host, 'route', 'replace', '10.77.0.0/24', 'dev', 'eth0', 'congctl', 'cubic')
  }
  return lan
}

/** Starts one node on each host. Resolves when each has a neighbour. */
export async function startNodes(
  lan: Lan,
  folder: string,
  stack: AsyncDisposableStack,
  program?: string
): Promise<ProcessNode[]> {
  const nodes = await Promise.all(
    lan.hosts.map(async ({ namespace }, index) => {
      const own = join(folder, `node${index}`)
      await mkdir(own)
      return stack.use(
        await startProcessNode({
          index,
          folder: own,
          prefix: ['ip', 'netns', 'exec', namespace],
          program,
          node: {}
        })
      )
    })
  )
  for (const node of nodes)
    await eventually(async () => (await node.peers()).some(({ neighbour }) => neighbour), {
      within: 60_000,
      what: 'a neighbour'
    })
  return nodes
}

/** Waits until a shared path has a link other than `old`. */
export async function linkOf(node: ProcessNode, path: string, old?: string): Promise<string> {
  const fresh = async (): Promise<string> => {
    const { link } = await node.link(path)
    if (link === old) throw new Error('the change has not been noticed')
    return link
  }
  return await eventually(fresh, { within: 120_000, what: `a link to ${path}` })
}

export function printTable(head: readonly string[]): (...cells: Array<string | number>) => void {
  const row = (...cells: Array<string | number>): void => console.log(`| ${cells.join(' | ')} |`)
  row(...head)
  row(...head.map(() => '---'))
  return row
}
