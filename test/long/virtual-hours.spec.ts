/**
 * Eight nodes live through hours of shares, downloads and faults in virtual time: four hours, or two days with `P2PNODE_SOAK=1`.
 */
import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { sample, seededRandom } from '../../src/base/random.ts'
import { tryOrUndefined } from '../../src/base/try-or-undefined.ts'
import { eventually, random as randomGraph, Testnet } from '../../src/testnet/index.ts'
import { VirtualTime } from '../../src/testnet/time/virtual-time.ts'

const SEED = Number(process.env.P2PNODE_FUZZ_SEED ?? 1)
const HOURS = process.env.P2PNODE_SOAK ? 48 : 4
const MINUTE_MS = 60_000
const ALL = [0, 1, 2, 3, 4, 5, 6, 7]
const SLOW_NODE = 7
const FOLDERS = [
  ['01 intro.mp3', '02 waltz.mp3', 'cover.jpg'],
  ['README.md', 'src/main.py', 'data/raw.bin'],
  ['notes.pdf']
]
/** The heap that a traced message takes according to heap snapshots, and the number of messages that a trace keeps. */
const TRACE = { messageBytes: 260, maxMessages: 100_000 }
/** What the network keeps on purpose each hour, according to heap snapshots: unshare rules, and a bounded cache of signed heads. */
const RETAINED_MIB_PER_HOUR = 0.05

setFlagsFromString('--expose-gc')
const gc = runInNewContext('gc')
/** Also drops the caches that V8 keeps while it has enough memory. */
const collectGarbage = () => gc({ type: 'major', execution: 'sync', flavor: 'last-resort' })

class Hour {
  readonly #net: Testnet
  readonly #number: number
  readonly #random
  readonly #folders: Array<{ owner: number; path: string; link: string; files: Map<string, Buffer> }> = []
  readonly #downloads: Array<{ index: number; id: string; files: Map<string, Buffer> }> = []
  readonly #stopped = new Set<number>()

  constructor(net: Testnet, number: number) {
    this.#net = net
    this.#number = number
    this.#random = seededRandom(SEED * 1_000 + number)
  }

  async live() {
    const start = performance.now()
    await this.#share()
    await this.#download()
    while (performance.now() - start < 35 * MINUTE_MS) {
      await this.#pick([
        this.#share,
        this.#download,
        this.#download,
        this.#cut,
        this.#restore,
        this.#stop,
        this.#restart
      ]).call(this)
      // Most pauses are short, so that faults interrupt running work.
      await this.#net.sleep(3 * MINUTE_MS * this.#random.next() ** 4)
    }

    for (const index of this.#stopped) await this.#net.restart(index)
    await this.#net.heal({ within: 10 * MINUTE_MS })
    await this.#verifyDownloads()
    await this.#untilCatalogsAgree()
    await this.#removeEverything()
    await this.#net.sleep(Math.max(10 * MINUTE_MS, start + 60 * MINUTE_MS - performance.now()))
    await this.#net.caughtUp(0)
  }

  #pick<T>(items: readonly T[]) {
    return sample(items, 1, this.#random)[0]!
  }

  get #running() {
    return ALL.filter(index => !this.#stopped.has(index))
  }

  async #share() {
    const node = this.#net.node(this.#pick(this.#running))
    const path = join(node.folder, `week ${this.#number}.${this.#folders.length}`)
    const files = new Map<string, Buffer>()
    for (const name of this.#pick(FOLDERS)) {
      files.set(name, Buffer.from(this.#random.bytes(100 + Math.floor(1_500_000 * this.#random.next() ** 5))))
      await mkdir(dirname(join(path, name)), { recursive: true })
      await writeFile(join(path, name), files.get(name)!)
    }

    await node.share(path)
    const { link } = await eventually(() => node.link(path))
    this.#folders.push({ owner: node.index, path, link, files })
  }

  /** Only starts a download. It must finish by itself, although the wait for it may time out or be killed. */
  async #download() {
    const { owner, link, files } = this.#pick(this.#folders)
    const index = this.#pick(this.#running.filter(each => each !== owner))
    if (this.#downloads.some(each => each.index === index && each.files === files)) return

    const id = await new Promise<string>((resolve, reject) => {
      this.#net
        .node(index)
        .get({ target: link }, { onProgress: download => resolve(download.id) })
        .catch(reject)
    })
    this.#downloads.push({ index, id, files })
  }

  async #cut() {
    const [a, b, ...rest] = sample(ALL, ALL.length, this.#random)
    if (this.#random.next() < 0.5) this.#net.cut(a!, b!)
    else this.#net.cut([a!, b!], rest)
  }

  async #restore() {
    const shuffled = sample(ALL, ALL.length, this.#random)
    this.#net.restore(shuffled.slice(0, 4), shuffled.slice(4))
  }

  async #stop() {
    if (this.#stopped.size >= 3) return
    const node = this.#net.node(this.#pick(this.#running))
    this.#stopped.add(node.index)
    await this.#pick([node.kill, node.kill, node.stop])()
  }

  async #restart() {
    const index = this.#pick(this.#stopped.size > 0 ? [...this.#stopped] : ALL)
    await this.#net.restart(index)
    this.#stopped.delete(index)
  }

  async #verifyDownloads() {
    for (const { index, id, files } of this.#downloads) {
      const { path } = await this.#settled(`node ${index} to finish a download`, async () => {
        const download = (await this.#net.node(index).downloads()).find(each => each.id === id)
        assert.equal(download?.state, 'done', JSON.stringify(download))
        return download
      })
      for (const [name, content] of files) assert.ok(content.equals(await readFile(join(path, name))), name)
    }
  }

  /** Every folder, shared or reshared, has one entry for itself and one for each file. */
  async #untilCatalogsAgree() {
    const entries = [...this.#folders, ...this.#downloads].reduce((sum, { files }) => sum + files.size + 1, 0)
    await this.#settled('equal catalogs', async () => {
      const statuses = await Promise.all(this.#net.nodes.map(node => node.status()))
      assert.deepEqual(
        statuses.map(({ catalogue }) => catalogue.entries),
        ALL.map(() => entries)
      )
    })
  }

  #settled<T>(what: string, check: () => Promise<T>) {
    return eventually(check, { within: 15 * MINUTE_MS, what: `${what} in hour ${this.#number}` })
  }

  async #removeEverything() {
    for (const node of this.#net.nodes) {
      for (const { id } of await node.shares()) await node.unshare(id)
      for (const { id } of await node.downloads()) await node.cancel(id)
      const downloads = join(node.folder, 'downloads')
      for (const name of await readdir(downloads).catch(() => []))
        await rm(join(downloads, name), { recursive: true })
    }
    for (const { path } of this.#folders) await rm(path, { recursive: true })
  }
}

/** Returns the pending timers, and the heap without compiled code and the trace. */
async function resourcesOf(net: Testnet) {
  const traced = tryOrUndefined(RangeError, () => net.trace().length) ?? TRACE.maxMessages

  // A periodic DHT query briefly holds many timers.
  let timers = Infinity
  for (let i = 0; i < 3; i++) {
    await net.sleep(40_000).then(collectGarbage)
    timers = Math.min(timers, VirtualTime.current!.pendingTimers)
  }

  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !/code|trusted/.test(space_name))
  const bytes = spaces.reduce((sum, space) => sum + space.space_used_size, 0) - traced * TRACE.messageBytes
  return { timers, heapMiB: bytes / 2 ** 20 }
}

describe(`Eight nodes during ${HOURS} virtual hours of faults (seed ${SEED})`, () => {
  afterEach(() => Testnet.stopAll())

  for (const isGroup of [false, true])
    it(`finish every download, agree on the catalog and leak nothing, ${isGroup ? 'in' : 'outside'} a group`, async () => {
      await using net = await Testnet.start({
        nodes: ALL.length,
        topology: isGroup ? () => [] : randomGraph(2),
        link: { delayMs: 20, rate: 1_000_000 },
        node: { dial: true, dht: true },
        seed: SEED,
        time: 'virtual'
      })
      for (const index of ALL.slice(0, SLOW_NODE))
        net.setLink(index, SLOW_NODE, { delayMs: 150, rate: 32_000 })
      if (isGroup) {
        await net.node(0).group.create('class')
        const { link } = await net.node(0).group.invite('students')
        for (const node of net.nodes.slice(1)) await node.group.join(link)
      }

      const samples = []
      for (let hour = 1; hour <= HOURS; hour++) {
        await new Hour(net, hour).live()
        samples.push(await resourcesOf(net))
      }

      // The first hours fill caches. The number of timers varies with the number of connections.
      const [early, last] = [samples[1]!, samples.at(-1)!]
      assert.ok(last.timers <= early.timers * 1.1, JSON.stringify(samples))
      assert.ok(
        last.heapMiB - (HOURS - 2) * RETAINED_MIB_PER_HOUR <= early.heapMiB * 1.05,
        JSON.stringify(samples)
      )
    }).timeout(HOURS * 8 * MINUTE_MS)
})
