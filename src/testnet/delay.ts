/**
 * Delays the packets of one link of a bridge: with the kernel's `netem`, or with VDE's `wirefilter` where the
 * kernel has none.
 */

import { existsSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run, spawn } from '../adapters/os/programs.ts'
import { eventually } from './eventually.ts'

const START_TIMEOUT_MS = 20_000

/** @param link - a port of the bridge `br0` in `namespace` */
export async function delayLink(
  namespace: string,
  link: string,
  roundTripMs: number
): Promise<AsyncDisposable | undefined> {
  try {
    await run('tc', [
      '-n',
      namespace,
      'qdisc',
      'replace',
      'dev',
      link,
      'root',
      'netem',
      'delay',
      `${roundTripMs}ms`
    ])
    return undefined
  } catch {
    return await throughWirefilter(namespace, link, roundTripMs / 2)
  }
}

/**
 * Routes the link through `wirefilter`: link - dedicated bridge - tap - vde_switch - wirefilter - tap - br0.
 */
async function throughWirefilter(
  namespace: string,
  link: string,
  oneWayMs: number
): Promise<AsyncDisposable> {
  await run('sh', ['-c', 'command -v vde_switch && command -v wirefilter'])
  await using stack = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'p2pnode-delay-'))
  stack.defer(() => rm(folder, { recursive: true, force: true }))
  const ip = (...args: string[]) => run('ip', ['-n', namespace, ...args])
  const start = (...command: string[]): void => {
    // `vde_switch` and `wirefilter` exit when their stdin closes, so they also exit if this process is
    // killed.
    const child = spawn('ip', ['netns', 'exec', namespace, ...command], {
      stdio: ['pipe', 'ignore', 'ignore']
    })
    stack.defer(() => void child.kill('SIGKILL'))
  }
  const [bridge, near, far] = [`${link}br`, `${link}near`, `${link}far`]
  await ip('link', 'add', bridge, 'up', 'type', 'bridge')
  for (const [tap, master] of [
    [near, bridge],
    [far, 'br0']
  ] as const) {
    await ip('tuntap', 'add', tap, 'mode', 'tap')
    await ip('link', 'set', tap, 'master', master, 'up')
  }
  const socket = join(folder, 'switch')
  start('vde_switch', '--hub', '--tap', near, '--sock', socket)
  await eventually(() => existsSync(join(socket, 'ctl')), { within: START_TIMEOUT_MS, what: 'vde_switch' })
  start('wirefilter', '-v', `${socket}:tap://${far}`, '-d', `${oneWayMs}`)
  const isPlugged = async (): Promise<boolean> => (await ip('link', 'show', far)).stdout.includes('state UP')
  await eventually(isPlugged, { within: START_TIMEOUT_MS, what: 'wirefilter' })
  await ip('link', 'set', link, 'master', bridge)
  return stack.move()
}
