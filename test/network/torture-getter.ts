/**
 * The downloader in a torture test. It runs in this process, or in a child process that can be killed.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { parsePastedLink } from '../../src/content/index.ts'
import type { Download } from '../../src/node/api/api.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import { type Getter, startGetter } from './transfer-hosts.ts'

export type Outcome = { type: 'done'; path: string } | { type: 'failed'; code: string } | { type: 'waiting' }

export interface TortureJob {
  data: string
  cid: string
  /** The sources' multiaddrs, with peer IDs. More may be added while the job runs. */
  addresses: string[]
  /** How long the download searches for a source before it fails, in ms. */
  patienceMs: number
  /** The time limit for the whole attempt, in ms. */
  untilMs: number
}

/** Downloads in this process until the file is complete, the download fails or the time limit is reached. */
export async function fetchInProcess(
  job: TortureJob,
  onProgress: (download: Download) => void = () => undefined
): Promise<{ outcome: Outcome; getter: Getter }> {
  const getter = await getterOf(job)
  return { getter, outcome: await fetchOn(getter, job, onProgress) }
}

export async function fetchOn(
  { downloads }: Getter,
  { cid, patienceMs, untilMs }: TortureJob,
  onProgress: (download: Download) => void = () => undefined
): Promise<Outcome> {
  try {
    const request = { target: cid, timeoutMs: patienceMs }
    for await (const event of downloads.get(
      { ...request, target: parsePastedLink(request.target) },
      { signal: AbortSignal.timeout(untilMs) }
    )) {
      onProgress(event)
      if (event.type === 'done') return { type: 'done', path: event.path }
    }
    return { type: 'waiting' }
  } catch (error) {
    if (error instanceof NodeError) return { type: 'failed', code: error.fault.code }
    if ((error as Error).name === 'TimeoutError') return { type: 'waiting' }
    throw error
  }
}

/** Downloads in a child process, which is killed once it has `atBytes` bytes unless it exits first. */
export async function fetchAndKill(job: TortureJob, atBytes: number): Promise<void> {
  const script = fileURLToPath(import.meta.url)
  const child = spawn(process.execPath, [...process.execArgv, script, JSON.stringify(job)], {
    stdio: ['ignore', 'pipe', 'inherit']
  })
  const ended = once(child, 'close')
  const killTimer = setTimeout(() => child.kill('SIGKILL'), job.untilMs + 10_000)
  for await (const line of child.stdout) {
    const bytesDone = Math.max(...String(line).trim().split('\n').map(Number))
    if (bytesDone >= atBytes) child.kill('SIGKILL')
  }
  await ended
  clearTimeout(killTimer)
}

async function getterOf({ data, addresses }: TortureJob): Promise<Getter> {
  const own: { getter?: Getter } = {}
  const finder = {
    knownProviders: async () => [],
    async *find() {
      for (const address of addresses) {
        const at = multiaddr(address)
        const peer = at.getComponents().find(({ name }) => name === 'p2p')?.value
        if (peer === undefined || own.getter === undefined) continue
        const { host } = own.getter
        await host.peerStore.merge(peerIdFromString(peer), { multiaddrs: [at] })
        yield peer
      }
    }
  }
  own.getter = await startGetter([], { data, finder, responseTimeoutMs: 2_000 })
  return own.getter
}

const [, script, json] = process.argv
if (script === fileURLToPath(import.meta.url) && json !== undefined) {
  const job = JSON.parse(json) as TortureJob
  const printProgress = ({ bytesDone }: Download): void => void process.stdout.write(`${bytesDone}\n`)
  const { getter } = await fetchInProcess(job, printProgress)
  await getter[Symbol.asyncDispose]()
}
