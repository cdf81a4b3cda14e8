/**
 * Real nodes in this process, driven through the library or the command line.
 */

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { closeSync, openSync, readdirSync, writeSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, relative, sep } from 'node:path'
import { newToken, startApi, writeApiFile } from '../../src/adapters/http/index.ts'
import { packageVersion } from '../../src/adapters/system/version.ts'
import { run } from '../../src/cli/main.ts'
import { createNode, type NodeOptions, type RunningNode } from '../../src/daemon.ts'
import type { NodeApi, PutEvent, PutRequest, Replica } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { lastOf, type TestApi, testApi } from '../../src/testnet/test-node.ts'
import { VirtualTime } from '../../src/testnet/time/virtual-time.ts'
import { aProcessContext } from '../support/cli-context.ts'

export const WITHIN = { within: 30_000 }
export const HOLDER = { pledge: { size: 100_000_000, forAll: false, peers: [] } }
export const FAST = { replicaTimes: { pollMs: 100, checkMs: 200 } }

export type PutDone = Extract<PutEvent, { type: 'done' }>

export interface LocalNode extends TestApi {
  api: NodeApi
  peerId: string
  address: string
  data: string
  cli(...words: string[]): Promise<{ code: number; out: string; err: string }>
  /** Like `cli`, with stdout and stderr on a terminal. */
  terminal(screen: { isTTY: boolean; columns: number }, ...words: string[]): ReturnType<LocalNode['cli']>
  /** Puts `path` with one replica, unless `request` specifies otherwise, and asserts that the put is safe. */
  backUp(path: string, request?: Partial<PutRequest>): Promise<PutDone>
  replica(cid: string): Promise<Replica | undefined>
  /** Returns the paths of the node's replica files whose names end with `suffix`. */
  held(suffix?: string): string[]
  kill(): Promise<void>
}

export class LocalNodes implements AsyncDisposable {
  readonly folder: string
  readonly #listen: () => string
  readonly #started: RunningNode[] = []
  readonly #joined = new Set<LocalNode>()
  #time: VirtualTime | undefined

  private constructor(folder: string, listen: () => string) {
    this.folder = folder
    this.#listen = listen
  }

  static async inMemory(): Promise<LocalNodes> {
    return new LocalNodes(await newFolder(), () => `/memory/${randomUUID()}`)
  }

  static async onLoopback(): Promise<LocalNodes> {
    return new LocalNodes(await newFolder(), () => '/ip4/127.0.0.1/tcp/0')
  }

  /** For a test that mostly waits, and uses neither the command line nor any other socket. */
  static async inVirtualTime(): Promise<LocalNodes> {
    const nodes = await LocalNodes.inMemory()
    nodes.#time = VirtualTime.start()
    return nodes
  }

  path(name: string): string {
    return join(this.folder, name)
  }

  async write(name: string, content: string | Uint8Array = name): Promise<string> {
    await mkdir(dirname(this.path(name)), { recursive: true })
    await writeFile(this.path(name), content)
    return this.path(name)
  }

  /** Returns the text of each file in a folder, keyed by relative path. */
  async read(name: string): Promise<Record<string, string>> {
    const texts: Record<string, string> = {}
    for (const entry of await readdir(this.path(name), { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name)
      if (entry.isFile())
        texts[relative(this.path(name), path).replaceAll(sep, '/')] = await readFile(path, 'utf8')
    }
    return texts
  }

  /**
   * Starts a node that bootstraps from `neighbours`. It reuses the data folder of any earlier node called
   * `name`.
   */
  async start(
    name: string,
    neighbours: RunningNode[] = [],
    options: Partial<NodeOptions> = {}
  ): Promise<RunningNode> {
    const running = await createNode({
      name,
      data: this.path(`${name}/data`),
      downloads: this.path(`${name}/downloads`),
      listen: [this.#listen()],
      bootstrap: neighbours.flatMap(({ node }) => node.status().addresses.slice(0, 1)),
      lan: false,
      dht: false,
      dial: false,
      ...options
    })
    this.#started.push(running)
    const isLinked = () => running.node.status().neighbours >= neighbours.length
    await eventually(isLinked, { ...WITHIN, what: `neighbours of ${name}` })
    return running
  }

  /**
   * Starts a node with a command line, and connects it to `peers`: by default, all running nodes that have
   * joined.
   */
  async join(
    name: string,
    options: Partial<NodeOptions> = {},
    peers: LocalNode[] = [...this.#joined]
  ): Promise<LocalNode> {
    const data = this.path(`${name}/data`)
    const running = await this.start(name, [], options)
    const { node: api, peerId } = running
    let server: ReturnType<typeof serve> | undefined
    const closed = running.closed.then(async () => {
      this.#joined.delete(node)
      await (await server)?.close()
    })
    const node: LocalNode = {
      ...testApi(api),
      api,
      peerId,
      data,
      address: api.status().addresses[0] as string,
      cli: (...words) => node.terminal({ isTTY: false, columns: 0 }, ...words),
      async terminal(screen, ...words) {
        server ??= serve(api, data)
        await server
        const environment = aProcessContext()
        if (screen.isTTY)
          for (const stream of [environment.stdout, environment.stderr]) Object.assign(stream, screen)
        return { code: await run(['--data', data, ...words], environment), ...environment.printed }
      },
      async backUp(path, request) {
        const done = await lastOf(
          api.replicas.put({ path, replicas: 1, ...request }, { signal: AbortSignal.timeout(50_000) })
        )
        assert.ok(done.type === 'done' && done.state === 'safe', JSON.stringify(done))
        return done
      },
      replica: async cid => (await api.replicas.list(cid)).replicas[0],
      held: (suffix = '') =>
        readdirSync(data, { recursive: true, withFileTypes: true })
          .filter(
            entry =>
              entry.isFile() &&
              entry.name.endsWith(suffix) &&
              entry.parentPath.startsWith(join(data, 'replicas', 'files'))
          )
          .map(entry => join(entry.parentPath, entry.name)),
      async kill() {
        await running.stop()
        await closed
      }
    }
    this.#joined.add(node)
    for (const peer of peers) {
      await node.connect(peer.address)
      await eventually(
        async () => (await peer.peers()).some(each => each.peerId === peerId && each.neighbour),
        WITHIN
      )
    }
    return node
  }

  /** Kills a node, and deletes everything but its key. */
  async loseDisk(node: LocalNode): Promise<void> {
    await node.kill()
    const key = await readFile(join(node.data, 'key'))
    await rm(dirname(node.data), { recursive: true })
    await mkdir(node.data, { recursive: true })
    await writeFile(join(node.data, 'key'), key, { mode: 0o600 })
  }

  /** Corrupts a file without changing its size or modification time, as a failing disk does. */
  rot(path: string | undefined, position = 0): void {
    assert.ok(path)
    execFileSync('touch', ['-r', path, this.path('time')])
    const file = openSync(path, 'r+')
    writeSync(file, '###', position)
    closeSync(file)
    execFileSync('touch', ['-r', this.path('time'), path])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _time = this.#time
    await Promise.all([...this.#joined].map(node => node.kill()))
    await Promise.all(this.#started.map(running => running.stop()))
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

/** Waits until a put is safe and every holder has been audited since this call. */
export async function nextAudit(author: LocalNode, cid: string): Promise<void> {
  const now = Date.now()
  await eventually(async () => {
    const replica = await author.replica(cid)
    assert.ok(
      replica?.state === 'safe' && replica.holders.every(({ checkedAt }) => (checkedAt ?? 0) > now),
      JSON.stringify(replica)
    )
  }, WITHIN)
}

async function newFolder(): Promise<string> {
  return realpath(await mkdtemp(join(tmpdir(), 'p2pnode-nodes-')))
}

async function serve(node: NodeApi, data: string): Promise<{ close(): Promise<void> }> {
  const token = newToken()
  const server = await startApi({ node, token, host: '127.0.0.1', port: 0, explicit: true })
  await writeApiFile(data, { url: server.url, token, pid: process.pid, version: packageVersion() })
  return {
    async close() {
      await server.close()
      await rm(join(data, 'api.json'))
    }
  }
}
