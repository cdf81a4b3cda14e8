/**
 * Measures the program's fixed overhead: `npm run bench -- program [--runs 15] [--files 100000]`. Covers
 * short commands, startup, an idle node and its API. Reads /proc, so it needs Linux.
 */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises'
import { Agent, get, type IncomingMessage } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { finished } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs, promisify } from 'node:util'
import { type ApiAccess, readApiFile } from '../src/adapters/http/index.ts'
import { eventually, type ProcessNode } from '../src/testnet/index.ts'
import { BIN } from '../src/testnet/program-run.ts'
import { describeMachine } from './machine.ts'
import { Meter } from './meter.ts'
import { hashedCid, startIsolatedNode } from './transfer/nodes.ts'
import { noiseFile, noiseFolder } from './transfer/noise.ts'
import { interleaved, median } from './transfer/peers.ts'

const IDLE_MS = 20_000
const STREAMS = 200

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { runs: { type: 'string', default: '15' }, files: { type: 'string', default: '100000' } }
  })
  console.log(describeMachine())
  await using stack = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'p2pnode-bench-'))
  stack.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
  const node = stack.use(await startIsolatedNode(folder, 'idle', {}))
  const data = join(node.folder, 'data')
  await measureCommands(data, Number(values.runs))
  const api = (await readApiFile(data)) as ApiAccess
  await measureIdle(node, api)
  await streamWhileHashing(node, api, folder)
  if (values.files !== '0') await measureRestart(folder, Number(values.files))
}

async function measureCommands(data: string, runs: number): Promise<void> {
  const lines = {
    'node -e 0': ['-e', '0'],
    '--version': [BIN, '--version'],
    status: [BIN, 'status', '--data', data]
  }
  const samples = await interleaved(Object.keys(lines) as Array<keyof typeof lines>, runs, async name => {
    const start = performance.now()
    await promisify(execFile)(process.execPath, lines[name])
    return performance.now() - start
  })
  const baseline = median(samples.get('node -e 0') ?? [])
  for (const [name, times] of samples)
    console.log(`${name}: ${median(times).toFixed(0)} ms, ${(median(times) / baseline).toFixed(2)} times`)
}

/**
 * Measures an idle node with open event streams. An open web page holds one stream, and sends no requests
 * while idle.
 */
async function measureIdle(node: ProcessNode, { url, token }: ApiAccess): Promise<void> {
  await sleep(IDLE_MS)
  const agent = new Agent()
  let open = 0
  for (const streams of [0, 1, STREAMS]) {
    for (; open < streams; open++)
      (await httpGet(`${url}/api/v1/events`, token, agent)).on('error', () => undefined)
    const meter = await Meter.start(node)
    await sleep(IDLE_MS)
    const { cpuSeconds, peakMiB } = await meter.read()
    const percent = (100_000 * cpuSeconds) / IDLE_MS
    console.log(
      `idle with ${streams} event streams: ${((peakMiB * 2 ** 20) / 1e6).toFixed(0)} MB, ${percent.toFixed(2)} % of a core`
    )
  }
  agent.destroy()
}

async function streamWhileHashing(
  node: ProcessNode,
  { url, token }: ApiAccess,
  folder: string
): Promise<void> {
  await node.share((await noiseFile(join(folder, 'film'), 256)).path)
  const film = `${url}/api/v1/content/${await hashedCid(node)}`
  const stream = async (): Promise<number> => {
    const samples = await interleaved([film], 7, async () => {
      const start = performance.now()
      await finished(await httpGet(film, token, new Agent()))
      return performance.now() - start
    })
    return median(samples.get(film) ?? [])
  }
  // The first streams warm up the compiler.
  await stream()
  const atRest = await stream()
  // A sparse file, too large to be hashed before the measurement ends.
  const large = join(folder, 'sparse')
  await writeFile(large, '')
  await truncate(large, 64 * 2 ** 30)
  await node.share(large)
  await sleep(1_000)
  console.log(
    `a stream while a share is hashed: ${(atRest / (await stream())).toFixed(2)} of its speed at rest`
  )
  await node.unshare(large)
}

async function httpGet(url: string, token: string, agent: Agent): Promise<IncomingMessage> {
  const request = get(url, { agent, headers: { authorization: `Bearer ${token}` } })
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  if (response.statusCode !== 200) throw new Error(`${url} answered ${response.statusCode}`)
  return response.resume()
}

async function measureRestart(folder: string, files: number): Promise<void> {
  const share = join(folder, 'share')
  for (let i = 0; i < files; i += 1_000)
    await noiseFolder(join(share, `${i}`), Math.min(1_000, files - i), 16)
  const times: number[] = []
  for (let run = 0; run <= 5; run++) {
    const start = performance.now()
    await using node = await startIsolatedNode(folder, 'large', { shares: [share] })
    if (run > 0) times.push(performance.now() - start)
    else {
      await hashedCid(node)
      await eventually(async () => (await node.stats()).catalogue?.['own-waiting'] === 0, { within: 600_000 })
    }
    await node.stop()
  }
  console.log(`ready with ${files} shared files: ${median(times).toFixed(0)} ms`)
}
