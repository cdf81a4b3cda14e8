/**
 * The nodes, seeded files and meters for one run of an everyday case.
 */
import { execFile } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import type * as Library from '../../src/index.ts'
import { eventually, type ProcessNode, startProcessNode } from '../../src/testnet/index.ts'
import { seededBytes } from '../../src/testnet/seeds.ts'
import { scratch, timed } from '../lines/lab.ts'
import { costOf, endedChildrenCpuSeconds } from '../meter.ts'

export const WITHIN = { within: 600_000 }
const FILE_BYTES = 5_000
/** A process is quiet once it uses at most `QUIET_CPU_S` in `QUIET_MS`. */
const QUIET_MS = 700
const QUIET_CPU_S = 0.025
/** Other programs run this often, because they can finish within a few clock ticks. */
const PEER_RUNS = 5
/** `fetch` waits five minutes for a response, which a larger batch can exceed on a slow machine. */
const BATCH_ITEMS = 1_000

/** In seconds. */
export interface Cost {
  cpu: number
  elapsed: number
}

export class Scene implements AsyncDisposable {
  readonly #stack: AsyncDisposableStack
  readonly #root: string
  readonly #program: string
  readonly #seed: string

  private constructor(stack: AsyncDisposableStack, root: string, program: string, seed: string) {
    this.#stack = stack
    this.#root = root
    this.#program = program
    this.#seed = seed
  }

  static async create(program: string, seed: string): Promise<Scene> {
    const stack = new AsyncDisposableStack()
    return new Scene(stack, stack.use(await scratch()).path, program, seed)
  }

  path(name: string): string {
    return join(this.#root, name)
  }

  /** Returns between a half and one and a half times `FILE_BYTES`, determined by the seed and the label. */
  bytes(label: string): Buffer {
    const bytes = seededBytes(this.#seed, label, 1.5 * FILE_BYTES)
    return bytes.subarray(bytes.readUInt16BE() % FILE_BYTES)
  }

  /** Writes files into a folder, and returns its path. */
  write(
    folder: string,
    count: number,
    nameOf: (index: number) => string,
    contentOf: (name: string) => Buffer | string = name => this.bytes(name)
  ): string {
    for (let i = 0; i < count; i++) {
      const name = join(folder, nameOf(i))
      mkdirSync(dirname(this.path(name)), { recursive: true })
      writeFileSync(this.path(name), contentOf(name))
    }
    return this.path(folder)
  }

  async start(name: string, ...bootstrap: string[]): Promise<ProcessNode> {
    const folder = this.path(name)
    mkdirSync(folder)
    const node = { name, bootstrap, lan: false, portMapping: false }
    return this.#stack.use(await startProcessNode({ index: 0, folder, program: this.#program, node }))
  }

  /** Starts an owner who shares these paths, and a second node that has its catalog. */
  async pair(...paths: string[]): Promise<[owner: ProcessNode, other: ProcessNode]> {
    const owner = await this.start('ana')
    await this.command(owner, 'share', '--wait', ...paths)

    const other = await this.start('ben', owner.address)
    await eventually(async () => (await other.status()).catalogue.providers > 0, WITHIN)
    return [owner, other]
  }

  /** Starts a node of the library in this process. */
  async embed(name: string, bootstrap: string[] = []): Promise<Library.NodeApi> {
    const library: typeof Library = await import(
      pathToFileURL(join(this.#program, '../../dist/index.js')).href
    )
    const folders = { data: this.path(`${name}/data`), downloads: this.path(`${name}/downloads`) }
    const local = { lan: false, portMapping: false, listen: '127.0.0.1:0' }
    return this.#stack.use(await library.createNode({ ...folders, ...local, bootstrap })).node
  }

  async command({ data }: ProcessNode, ...args: string[]): Promise<void> {
    await this.run(process.execPath, this.#program, ...args, '--data', data)
  }

  async run(program: string, ...args: string[]): Promise<void> {
    await promisify(execFile)(program, args, { cwd: this.#root, maxBuffer: Infinity, timeout: WITHIN.within })
  }

  /** Sends a request as the web page does. A buffer is an upload, and any other body is JSON. */
  async request({ api, data }: ProcessNode, route: string, body?: object): Promise<Response> {
    const [method, path] = route.split(' ')
    const { token } = JSON.parse(readFileSync(join(data, 'api.json'), 'utf8'))
    const [type, content] = Buffer.isBuffer(body) ? ['octet-stream', body] : ['json', JSON.stringify(body)]
    const headers = {
      authorization: `Bearer ${token}`,
      ...(body && { 'content-type': `application/${type}` })
    }

    const signal = AbortSignal.timeout(WITHIN.within)
    const response = await fetch(`${api}/api/v1${path}`, { method, headers, body: content as string, signal })
    if (!response.ok) throw new Error(`${route}: ${await response.text()}`)
    return response
  }

  /** Queues downloads as the web page does, and waits for them. */
  async getBatch(node: ProcessNode, targets: readonly string[]): Promise<void> {
    const stop = new AbortController()
    const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(WITHIN.within)])
    const counting = (async () => {
      const done = new Set<string>()
      for await (const { event } of node.events({ signal })) {
        if (event.type === 'download:updated' && event.download.state === 'done') done.add(event.download.id)
        if (done.size === targets.length) return
      }
      signal.throwIfAborted()
    })()

    const queuing = (async () => {
      for (let i = 0; i < targets.length; i += BATCH_ITEMS) {
        const items = targets.slice(i, i + BATCH_ITEMS).map(target => ({ target }))
        await this.request(node, 'POST /downloads/batch', { items })
      }
    })()

    await Promise.all([counting, queuing]).finally(() => stop.abort())
  }

  /**
   * Measures an action. The CPU time is that of one process until it is quiet again, and of the commands.
   * @param idleCores - the share of a core that the process keeps using afterwards
   */
  async cost({ pid }: { pid: number }, action: () => Promise<unknown>, idleCores = 0): Promise<Cost> {
    const before = (await cpuWhenQuiet(pid)) + (await endedChildrenCpuSeconds())
    const elapsed = await timed(action)
    return { cpu: (await cpuWhenQuiet(pid, idleCores)) + (await endedChildrenCpuSeconds()) - before, elapsed }
  }

  /** Measures the mean cost of another program. */
  async peerCost(command: (run: number) => [string, ...string[]]): Promise<Cost> {
    const before = await endedChildrenCpuSeconds()
    const elapsed = await timed(async () => {
      for (let run = 0; run < PEER_RUNS; run++) await this.run(...command(run))
    })
    return { cpu: ((await endedChildrenCpuSeconds()) - before) / PEER_RUNS, elapsed: elapsed / PEER_RUNS }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }
}

async function cpuWhenQuiet(pid: number, idleCores = 0): Promise<number> {
  const signal = AbortSignal.timeout(WITHIN.within)
  for (let before = (await costOf(pid)).cpuSeconds; ;) {
    await sleep(QUIET_MS, undefined, { signal })
    const { cpuSeconds } = await costOf(pid)
    if (cpuSeconds - before <= QUIET_CPU_S + (idleCores * QUIET_MS) / 1_000) return cpuSeconds
    before = cpuSeconds
  }
}
