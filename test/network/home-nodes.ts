/**
 * Nodes in homes behind routers, and on machines with public addresses.
 */
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { DaemonOptions } from '../../src/daemon.ts'
import {
  eventually,
  Internet,
  type InternetOptions,
  type LanHost,
  type ProcessNode,
  ProgramRun,
  startProcessNode,
  whyNoRouters
} from '../../src/testnet/index.ts'
import { sha256Of, writeNoise } from '../support/noise-file.ts'

/** Why there are no routers here; undefined when there are. */
const whyNone = await whyNoRouters()

/** For the title of what needs them. */
export const ifRouters = whyNone === undefined ? '' : ` (skipped: ${whyNone})`

/** Call it in `describe`: skips all of it where there are none. */
export function skipWithoutRouters(): void {
  before(function () {
    if (whyNone !== undefined) this.skip()
  })
}

type Place = ({ home: number } | { server: number }) & {
  clockAheadMs?: number
  hasWebRtc?: boolean
  prefix?: string[]
}

const SHIFTED_CLOCK = new URL('../support/shifted-clock.js', import.meta.url).href
const WITHOUT_WEBRTC = new URL('../support/without-webrtc.js', import.meta.url).href

let films = 0

/** Shares a new file at `from`; `to` finds it by its name and fetches it. @returns seconds of the download */
export async function findsAndFetches(to: ProcessNode, from: ProcessNode, bytes: number): Promise<number> {
  const name = `film${++films}x`
  const film = join(from.folder, `${name}.mov`)
  const sum = await writeNoise(film, bytes, films)
  await from.share(film)
  const found = async (): Promise<string> => {
    const [hit] = (await to.search({ text: name, timeoutMs: 1_000 })).hits
    assert.ok(hit)
    return hit.cid
  }
  const target = await eventually(found, { within: 60_000, what: name })
  const start = performance.now()
  const { path } = await to.get({ target, timeoutMs: 60_000 })
  const seconds = (performance.now() - start) / 1_000
  assert.equal(await sha256Of(path), sum)
  return seconds
}

/** Waits until others can reach a node, at its own address or over a relay. */
export async function isReachable(node: ProcessNode): Promise<void> {
  const isIt = async (): Promise<boolean> => (await node.status()).reach.by !== 'lan'
  await eventually(isIt, { within: 60_000, what: `node ${node.index} can be reached` })
}

export class HomeNodes implements AsyncDisposable {
  readonly internet: Internet
  readonly #folder: string
  readonly #nodes: ProcessNode[] = []
  readonly #prefixes = new Map<ProcessNode, string[]>()

  private constructor(internet: Internet, folder: string) {
    this.internet = internet
    this.#folder = folder
  }

  static async create(options: InternetOptions): Promise<HomeNodes> {
    return new HomeNodes(await Internet.create(options), await mkdtemp(join(tmpdir(), 'p2pnode-homes-')))
  }

  /** Starts a node there, or the one of that name again, that knows the address of `friend`. */
  async start(
    place: Place,
    name: string,
    friend?: ProcessNode,
    options: Partial<DaemonOptions> = {}
  ): Promise<ProcessNode> {
    const host = 'home' in place ? this.internet.homes[place.home] : this.internet.servers[place.server]
    const index = this.#nodes.length
    const folder = join(this.#folder, name)
    await mkdir(folder, { recursive: true })
    const prefix = ['ip', 'netns', 'exec', (host as LanHost).namespace, ...(place.prefix ?? [])]
    if (place.clockAheadMs !== undefined)
      prefix.push('env', `CLOCK_SHIFT_MS=${place.clockAheadMs}`, `NODE_OPTIONS=--import=${SHIFTED_CLOCK}`)
    else if (place.hasWebRtc === false) prefix.push('env', `NODE_OPTIONS=--import=${WITHOUT_WEBRTC}`)
    const node = await startProcessNode({
      index,
      folder,
      prefix,
      node: { name, bootstrap: friend === undefined ? [] : [friend.address], ...options }
    })
    this.#nodes.push(node)
    this.#prefixes.set(node, prefix)
    return node
  }

  /** Hands a file or folder from one to the other, with a code. @returns where it lies then */
  async send(from: ProcessNode, path: string, to: ProcessNode): Promise<string> {
    const words = ['send', path, '--json', '--data', join(from.folder, 'data')]
    await using sending = new ProgramRun(words, { prefix: this.#prefixes.get(from) ?? [] })
    const { code } = await sending.line<{ code: string }>(({ type }) => type === 'code', 30_000)
    const { objects, stderr } = await to.cli('get', code)
    const last = objects.at(-1)
    if (last?.type !== 'done') throw new Error(`nothing came: ${JSON.stringify(last)} ${stderr}`)
    await sending.line(({ type }) => type === 'done', 30_000)
    return String(last.path)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#nodes.map(node => node.kill()))
    await this.internet[Symbol.asyncDispose]()
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 })
  }
}
