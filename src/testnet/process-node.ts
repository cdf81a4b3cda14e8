/**
 * A test node as a process of its own: `bin/p2pnode`, asked over its HTTP API as the CLI asks it.
 */

import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { spawn } from '../adapters/os/programs.ts'
import { abortable } from '../base/abort.ts'
import { type ApiClient, openClient } from '../client/client.ts'
import { parseOptions } from '../daemon/library-options.ts'
import { SETTING_ROWS } from '../daemon/settings.ts'
import { startArguments, startVariables } from '../daemon/start-arguments.ts'
import type { StartOptions } from './memory-node.ts'
import { type Printed, ProgramRun, type RunOptions } from './program-run.ts'
import { collectGet, collectSearch, lastOf, type TestApi, type TestNode } from './test-node.ts'

/** From spawn to `ready`. Generous: a busy machine starts twenty at once. */
const START_TIMEOUT_MS = 180_000

/** Unsets the variables that configure the user's own node: a test node must not share its files or dial its peers. */
const WITHOUT_SETTINGS: Record<string, undefined> = Object.fromEntries(
  ['config', ...SETTING_ROWS.flatMap(({ name }) => (name === 'log-level' ? [] : [name, `no-${name}`]))].map(
    name => [`P2PNODE_${name.toUpperCase().replaceAll('-', '_')}`, undefined]
  )
)

export interface ProcessOptions extends StartOptions, Pick<RunOptions, 'program'> {
  /** Put before the command: `ip netns exec NAME`. The node then listens where it does by default. */
  prefix?: readonly string[]
  /** Ends the start early, and kills the process. */
  signal?: AbortSignal | undefined
}

export interface ProcessNode extends TestNode {
  readonly pid: number
  /** URL of its HTTP API, without a path. */
  readonly api: string
  /** Its data folder; `api.json` in it contains the token. */
  readonly data: string
  /** What `start` prints, and its end. */
  readonly run: ProgramRun
  /** Runs the CLI against this node, in the same namespace. */
  cli(...args: string[]): Promise<CliOutcome>
}

export interface CliOutcome {
  code: number
  /** Objects that it printed, with `--json`. */
  objects: Printed[]
  stderr: string
}

export async function startProcessNode(options: ProcessOptions): Promise<ProcessNode> {
  const { index, folder, prefix = [], program } = options
  const data = join(folder, 'data')
  await using starting = new AsyncDisposableStack()
  const args = ['start', '--json', ...argumentsOf(options)]
  const run = starting.use(
    new ProgramRun(args, {
      prefix,
      program,
      env: { ...WITHOUT_SETTINGS, ...startVariables({ join: options.node.join }) }
    })
  )
  const ready = await abortable(
    run.line<Ready>(({ type }) => type === 'ready', START_TIMEOUT_MS),
    options.signal
  )
  const ofNode = ['--data', data, '--json']
  const api = await remoteApi(run, data, prefix)
  starting.move()
  return {
    ...api,
    index,
    peerId: ready.peerId,
    address: ready.addresses.find(isForOthers) ?? ready.addresses[0] ?? '',
    folder,
    pid: run.pid,
    api: ready.api,
    data,
    run,
    cli: (...args) => runCli(prefix, [...args, ...ofNode], program),
    stop: async () => {
      // On Windows every signal is a hard kill.
      if (process.platform === 'win32') await runCli(prefix, ['stop', '--data', data])
      await run.end('SIGTERM')
    },
    kill: async () => void (await run.end('SIGKILL')),
    [Symbol.asyncDispose]: () => run[Symbol.asyncDispose]()
  }
}

/** Runs the CLI to its end. */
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
  const parsed = parseOptions({ ...node, data: join(folder, 'data'), downloads: join(folder, 'downloads') })
  const isDefault = parsed.listen === undefined && prefix.length > 0
  return startArguments({
    ...parsed,
    name: node.name ?? `node${index}`,
    api: { host: '127.0.0.1', port: 0, explicit: true },
    // No flag expresses an empty list, and without a flag the node listens on all interfaces.
    listen: parsed.listen?.length ? parsed.listen : isDefault ? undefined : ['/ip4/127.0.0.1/tcp/0']
  })
}

interface Ready {
  type: 'ready'
  peerId: string
  addresses: string[]
  api: string
}

/** Another machine can dial it. */
function isForOthers(address: string): boolean {
  return !/^\/(ip4\/127\.|ip6\/::1\/)/.test(address)
}

/** The API of the node that `run` has started with a data folder. */
export async function remoteApi(
  run: ProgramRun,
  data: string,
  prefix: readonly string[] = []
): Promise<TestApi> {
  const own = await openClient(data, new AbortController().signal)
  const client = prefix.length === 0 ? own : own.at(await relay(run, own.url, data, prefix))
  const clientFor = async (signal: AbortSignal | undefined): Promise<ApiClient> =>
    signal === undefined ? client : (await openClient(data, signal)).at(client.url)
  return {
    group: {
      create: (name, options) => client.ask('POST /group', { body: { name, ...options } }),
      setInternet: (on, options) => client.ask('PUT /group/internet', { body: { on, ...options } }),
      invite: label => client.ask('POST /group/invitations', { body: { label } }),
      preview: link => client.ask('POST /group/preview', { body: { link } }),
      join: (link, options) => client.ask('POST /group/join', { body: { link, ...options } }),
      members: async () => (await client.ask('GET /group/members')).members,
      remove: (label, options) =>
        client.ask('DELETE /group/members/:label', { params: { label }, query: { ...options } }),
      backup: (path, options) => client.ask('POST /group/backup', { body: { path, ...options } }),
      restore: (path, options) => client.ask('POST /group/restore', { body: { path, ...options } }),
      leave: options => client.ask('POST /group/leave', { body: { ...options } })
    },
    status: () => client.ask('GET /status'),
    groupFolders: {
      list: async () => (await client.ask('GET /group/folders')).folders,
      create: (name, options) => client.ask('POST /group/folders', { body: { name, ...options } }),
      join: (id, body = {}) => client.ask('POST /group/folders/:id/join', { params: { id }, body }),
      leave: id => client.ask('POST /group/folders/:id/leave', { params: { id } }),
      move: (id, paths) =>
        client.ask('POST /group/folders/:id/move', { params: { id }, body: { paths: paths && [...paths] } })
    },
    stats: () => client.ask('GET /stats'),
    peers: async () => (await client.ask('GET /peers')).peers,
    shares: async () => (await client.ask('GET /shares')).shares,
    share: (path, options = {}) => client.ask('POST /shares', { body: { path, ...options } }),
    unshare: async target => void (await client.ask('DELETE /shares/:id', { params: { id: target } })),
    link: target => client.ask('GET /link', { query: { target } }),
    search: request => {
      const query = typeof request === 'string' ? { text: request } : { ...request }
      return collectSearch(client.events('GET /search', { query }))
    },
    browse: async peer => (await client.ask('GET /browse/:peer', { params: { peer } })).entries,
    get: async (request, { onProgress, signal } = {}) =>
      await collectGet((await clientFor(signal)).events('POST /downloads', { body: request }), onProgress),
    pause: id => client.ask('POST /downloads/:id/pause', { params: { id } }),
    resume: id => client.ask('POST /downloads/:id/resume', { params: { id } }),
    cancel: id => client.ask('DELETE /downloads/:id', { params: { id } }),
    follow: body => client.ask('POST /follows', { body }),
    follows: async () => (await client.ask('GET /follows')).follows,
    unfollow: id => client.ask('DELETE /follows/:id', { params: { id } }),
    wants: async () => (await client.ask('GET /wants')).wants,
    addWant: (text, options = {}) => client.ask('POST /wants', { body: { text, ...options } }),
    downloads: async () => (await client.ask('GET /downloads')).downloads,
    uploads: async () => (await client.ask('GET /uploads')).uploads,
    values: async name => (await client.ask('GET /values', { query: { name } })).values,
    addValues: async (name, values) =>
      (await client.ask('POST /values', { body: { name, values: [...values] } })).values,
    removeValues: async (name, values) =>
      (
        await client.ask('DELETE /values', {
          body: { name, values: values === 'all' ? values : [...values] }
        })
      ).values,
    aggregate: request => client.ask('GET /aggregate', { query: { ...request } }),
    put: (request, onProgress) => lastOf(client.events('POST /replicas', { body: request }), onProgress),
    replicas: () => client.ask('GET /replicas'),
    handOver: (request, onProgress) =>
      lastOf(client.events('POST /hand-over', { body: request }), onProgress),
    connect: async address => void (await client.ask('POST /peers', { body: { address } })),
    disconnect: async peer => void (await client.ask('DELETE /peers/:peer', { params: { peer } })),
    block: async target => void (await client.ask('POST /blocks', { body: { target } })),
    unblock: async target => void (await client.ask('DELETE /blocks/:target', { params: { target } }))
  }
}

/** Connects whoever comes to a socket file, which all network namespaces see, with a port of the loopback that it sees itself. */
const RELAY = `
const { connect, createServer } = require('node:net')
const [file, port] = process.argv.slice(1)
createServer(from => {
  const to = connect(port, '127.0.0.1')
  for (const [one, other] of [[from, to], [to, from]]) one.pipe(other).on('error', () => one.destroy())
}).listen(file, () => console.log())
process.stdin.resume().on('end', () => process.exit())`

/** An address here that leads to one on the loopback of a network namespace, as long as the node runs. */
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
