/**
 * A test node in its own process: runs `bin/p2pnode` and controls it through the HTTP API, as the CLI does.
 */

import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { spawn } from '../adapters/os/programs.ts'
import { abortable } from '../base/abort.ts'
import { openClient } from '../client/client.ts'
import { parseOptions } from '../daemon/core/library-options.ts'
import { SETTING_ROWS } from '../daemon/core/settings.ts'
import { startArguments, startEnvVariables } from '../daemon/core/start-arguments.ts'
import type { StartOptions } from './memory-node.ts'
import { type Printed, ProgramRun, type RunOptions } from './program-run.ts'
import { remoteNode } from './remote-node.ts'
import { type TestApi, type TestNode, testApi } from './test-node.ts'

/**
 * The timeout from spawn to `ready`. Generous, because a busy machine may start twenty nodes concurrently.
 */
const START_TIMEOUT_MS = 180_000

/**
 * Unsets the variables that configure the user's own node: a test node must not share its files or dial its
 * peers.
 */
const WITHOUT_SETTINGS: Record<string, undefined> = Object.fromEntries(
  ['config', ...SETTING_ROWS.flatMap(({ name }) => (name === 'log-level' ? [] : [name, `no-${name}`]))].map(
    name => [`P2PNODE_${name.toUpperCase().replaceAll('-', '_')}`, undefined]
  )
)

export interface ProcessOptions extends StartOptions, Pick<RunOptions, 'program'> {
  /**
   * A command prefix, such as `ip netns exec NAME`. With a prefix, the node listens on its default addresses.
   */
  prefix?: readonly string[]
  /** Aborts the startup and kills the process. */
  signal?: AbortSignal | undefined
}

export interface ProcessNode extends TestNode {
  readonly pid: number
  /** The URL of the node's HTTP API, without a path. */
  readonly api: string
  /** The node's data folder, whose `api.json` contains the API token. */
  readonly data: string
  /** The `p2pnode start` process, with its output and exit status. */
  readonly run: ProgramRun
  /** Runs the CLI against this node, in the same namespace. */
  cli(...args: string[]): Promise<CliOutcome>
}

export interface CliOutcome {
  code: number
  /** The JSON objects that the command printed, if it was run with `--json`. */
  objects: Printed[]
  stderr: string
}

export async function startProcessNode(options: ProcessOptions): Promise<ProcessNode> {
  const { index, folder, prefix = [], program } = options
  if (options.node.libp2p !== undefined) refuseOutsideMemory('libp2p')
  const data = join(folder, 'data')
  await using starting = new AsyncDisposableStack()
  const args = ['start', '--json', ...argumentsOf(options)]
  const run = starting.use(
    new ProgramRun(args, {
      prefix,
      program,
      env: { ...WITHOUT_SETTINGS, ...startEnvVariables({ join: options.node.join }) }
    })
  )
  const ready = await abortable(
    run.line<Ready>(({ type }) => type === 'ready', START_TIMEOUT_MS),
    options.signal
  )
  const nodeFlags = ['--data', data, '--json']
  const api = await remoteApi(run, data, prefix)
  starting.move()
  const node: Omit<ProcessNode, 'libp2p'> = {
    ...api,
    add: async () => refuseOutsideMemory('add'),
    cat: () => refuseOutsideMemory('cat'),
    index,
    peerId: ready.peerId,
    address: ready.addresses.find(isNonLoopback) ?? ready.addresses[0] ?? '',
    folder,
    pid: run.pid,
    api: ready.api,
    data,
    run,
    cli: (...args) => runCli(prefix, [...args, ...nodeFlags], program),
    stop: async () => {
      // On Windows every signal is a hard kill.
      if (process.platform === 'win32') await runCli(prefix, ['stop', '--data', data])
      await run.end('SIGTERM')
    },
    kill: async () => void (await run.end('SIGKILL')),
    [Symbol.asyncDispose]: () => run[Symbol.asyncDispose]()
  }
  // The property is not enumerable, so the node can still be copied and printed.
  return Object.defineProperty(node, 'libp2p', { get: () => refuseOutsideMemory('libp2p') }) as ProcessNode
}

function refuseOutsideMemory(member: string): never {
  throw new Error(`${member} needs in-memory nodes: omit the option "isolation"`)
}

/** Runs the CLI and waits for it to exit. */
export async function runCli(
  prefix: readonly string[],
  args: readonly string[],
  program?: string
): Promise<CliOutcome> {
  await using run = new ProgramRun(args, { prefix, program })
  const { code } = await run.ended
  const objects = run.lines.filter(line => line.startsWith('{')).map(line => JSON.parse(line) as Printed)
  return { code: code ?? -1, objects, stderr: run.stderr }
}

function argumentsOf({ index, folder, node, prefix = [] }: ProcessOptions): string[] {
  if (node.forward !== undefined)
    throw new Error('forward needs in-memory nodes: omit the option "isolation"')

  const parsed = parseOptions({ ...node, data: join(folder, 'data'), downloads: join(folder, 'downloads') })
  const isDefault = parsed.listen === undefined && prefix.length > 0
  return startArguments({
    ...parsed,
    name: node.name ?? `node${index}`,
    api: { host: '127.0.0.1', port: 0, explicit: true },
    // Use loopback in place of an empty `listen` list: no CLI flag expresses an empty list, and without a
    // flag the node listens on all interfaces.
    listen: parsed.listen?.length ? parsed.listen : isDefault ? undefined : ['/ip4/127.0.0.1/tcp/0']
  })
}

interface Ready {
  type: 'ready'
  peerId: string
  addresses: string[]
  api: string
}

/** Whether another machine can dial the address, i.e. it is not a loopback address. */
function isNonLoopback(address: string): boolean {
  return !/^\/(ip4\/127\.|ip6\/::1\/)/.test(address)
}

/** Returns an API client for the node that `run` has started with the data folder `data`. */
export async function remoteApi(
  run: ProgramRun,
  data: string,
  prefix: readonly string[] = []
): Promise<TestApi> {
  const own = await openClient(data, new AbortController().signal)
  const client = prefix.length === 0 ? own : own.withUrl(await relay(run, own.url, data, prefix))
  const clientFor = async (signal: AbortSignal): Promise<typeof client> =>
    (await openClient(data, signal)).withUrl(client.url)

  return {
    ...testApi(remoteNode(client, clientFor)),
    async *events({ signal = new AbortController().signal, sinceId } = {}) {
      try {
        const events = (await clientFor(signal)).eventsWithIds('GET /events', { query: { since: sinceId } })
        for await (const {
          id = 0,
          event: { at, ...event }
        } of events)
          yield { id, at, event }
      } catch (error) {
        if (!signal.aborted) throw error
      }
    },
    browse: async peer => (await client.request('GET /browse/:peer', { params: { peer } })).entries
  }
}

/**
 * A script that forwards connections from a Unix socket, visible in all network namespaces, to a loopback
 * port in its own namespace.
 */
const RELAY = `
const { connect, createServer } = require('node:net')
const [file, port] = process.argv.slice(1)
createServer(from => {
  const to = connect(port, '127.0.0.1')
  for (const [one, other] of [[from, to], [to, from]]) one.pipe(other).on('error', () => one.destroy())
}).listen(file, () => console.log())
process.stdin.resume().on('end', () => process.exit())`

/**
 * Returns a local URL that forwards to a loopback URL inside a network namespace, for as long as the node
 * runs.
 */
async function relay(run: ProgramRun, url: string, data: string, prefix: readonly string[]): Promise<string> {
  const file = join(data, 'relay')
  await rm(file, { force: true })
  const [command = '', ...rest] = [...prefix, process.execPath, '-e', RELAY, file, new URL(url).port]
  const inside = spawn(command, rest, { stdio: ['pipe', 'pipe', 'ignore'] })
  await once(inside.stdout, 'data')
  const server = createServer(socket => {
    const through = connect(file)
    pipeline(socket, through, () => undefined)
    pipeline(through, socket, () => undefined)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  void run.ended.finally(() => {
    server.close()
    inside.stdin.end()
  })
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}
