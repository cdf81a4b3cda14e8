/**
 * Ana's computer, which runs a node for each of her groups, and the founders of those groups.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { readApiFile } from '../../src/adapters/http/api-file.ts'
import { type ApiClient, openClient } from '../../src/client/client.ts'
import type { Audience, Share } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { type Daemon, startDaemon } from '../support/running-daemon.ts'
import { HOLDER, type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const PROGRAM = join(import.meta.dirname, '../../bin/p2pnode')
const LOOPBACK = ['--no-lan', '--no-port-mapping', '--listen', '/ip4/127.0.0.1/tcp/0', '--api', '127.0.0.1:0']

/** One of Ana's nodes, and the founder of its group. */
export class Membership {
  readonly name: string
  readonly founder: LocalNode
  readonly data: string
  readonly downloads: string
  client!: ApiClient
  peerId = ''

  constructor(name: string, founder: LocalNode, net: LocalNodes) {
    this.name = name
    this.founder = founder
    this.data = net.path(name === 'main' ? 'ana/data' : `ana/data/groups/${name}`)
    this.downloads = net.path(name === 'main' ? 'Downloads/p2pnode' : `Downloads/p2pnode-${name}`)
  }

  async open(): Promise<void> {
    await eventually(async () => {
      this.client = await openClient(this.data, new AbortController().signal)
      this.peerId = (await this.client.request('GET /status')).peerId
    }, WITHIN)
  }

  async connect(): Promise<void> {
    const body = { address: (await this.founder.status()).addresses[0] as string }
    await eventually(() => this.client.request('POST /peers', { body }), WITHIN)
  }

  share(
    path: string,
    options: { to?: Audience; withPrivate?: true; includeReceived?: true; text?: true } = {}
  ) {
    return this.client.request('POST /shares', { body: { path, ...options } })
  }

  async scan(): Promise<Share[]> {
    return (await this.client.request('POST /shares/scan', { body: {} })).shares
  }

  async confirm(): Promise<void> {
    await this.client.request('POST /shares/confirm', { body: {} })
  }

  /** Returns the paths that the founder can list at Ana's node, after a scan. */
  async listed(): Promise<string[]> {
    await this.scan()
    const entries = await eventually(async () => {
      await this.connect()
      return await this.founder.browse(this.peerId)
    }, WITHIN)
    return entries.map(({ path }) => path).sort()
  }

  /** Waits until the founder lists exactly these files below a share. */
  async expect(share: string, files: string[]): Promise<void> {
    await eventually(async () => {
      const paths = (await this.listed()).filter(path => path.startsWith(`${share}/`))
      assert.deepEqual(paths, files.map(file => `${share}/${file}`).sort())
    }, WITHIN)
  }

  /** Downloads a path from the founder. */
  async get(path: string, output?: string): Promise<void> {
    const body = { target: `${this.founder.peerId}/${path}`, ...(output && { output }) }
    const { id } = await eventually(() => this.client.request('POST /downloads', { body }), WITHIN)
    await eventually(async () => {
      const { downloads } = await this.client.request('GET /downloads', { query: {} })
      assert.equal(downloads.find(each => each.id === id)?.state, 'done')
    }, WITHIN)
  }
}

export class SeveralGroups implements AsyncDisposable {
  readonly net: LocalNodes
  readonly groups: Membership[] = []
  readonly #isKillable: boolean
  #daemon: Daemon | undefined
  #child: ChildProcess | undefined

  private constructor(net: LocalNodes, isKillable: boolean) {
    this.net = net
    this.#isKillable = isKillable
  }

  /** @param isKillable - runs Ana's nodes in a child process */
  static async start(isKillable = false): Promise<SeveralGroups> {
    const world = new SeveralGroups(await LocalNodes.onLoopback(), isKillable)
    await world.#start()
    return world
  }

  folder(name: string): string {
    mkdirSync(this.net.path(name), { recursive: true })
    return this.net.path(name)
  }

  /** Adds a group. Its node is called `main` if it is the first. */
  async add(title: string): Promise<Membership> {
    const founder = await this.net.join(`${title}-founder`, { ...HOLDER, dial: true }, [])
    await founder.group.create(title)

    const [main] = this.groups
    const group = new Membership(main ? title : 'main', founder, this.net)
    await main?.client.request('POST /groups', { body: { name: title } })
    await group.open()
    const { link } = await founder.group.invite('ana')
    await group.client.request('POST /group/join', { body: { link } })
    await group.open()

    this.groups.push(group)
    return group
  }

  /** @param running - the nodes that are expected to start */
  async restart(meanwhile: () => unknown = () => {}, running = this.groups): Promise<void> {
    await this.#stop()
    await meanwhile()
    await this.#start()
    for (const group of running) await group.open()
  }

  async #start(): Promise<void> {
    const [home, downloads] = [this.folder('ana'), this.net.path('Downloads/p2pnode')]
    if (!this.#isKillable) {
      this.#daemon = await startDaemon(home, { name: 'ana', downloads, portMapping: false })
      return
    }

    const data = join(home, 'data')
    rmSync(join(data, 'api.json'), { force: true })
    const words = [PROGRAM, 'start', '--data', data, '--downloads', downloads, ...LOOPBACK]
    this.#child = spawn(process.execPath, words, { stdio: 'ignore', env: { ...process.env, HOME: home } })
    await eventually(async () => (await readApiFile(data)) !== undefined, WITHIN)
  }

  async #stop(): Promise<void> {
    await this.#daemon?.stop()
    if (this.#child?.kill('SIGKILL')) await once(this.#child, 'exit')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stop()
    await this.net[Symbol.asyncDispose]()
  }
}
