/**
 * A seeded schedule of faults for nodes that choose their own neighbours, with an oracle that knows what each
 * of them should find.
 *
 * The bootstrap node dies first. Two nodes have wrong clocks, two are undialable, one has a slow line, and
 * one drops or corrupts a tenth of its messages. Each round has churn (stops, kills, pauses, and cuts in one
 * or both directions), then a split into halves, and ends by removing all files.
 */
import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Random } from '../../src/base/ports.ts'
import { sample, seededRandom } from '../../src/base/random.ts'
import { eventually, type Testnet } from '../../src/testnet/index.ts'
import { neighboursOf, selfOrganising } from './self-organising.ts'

const SECOND = 1_000
const MINUTE = 60 * SECOND
const HOUR = 60 * MINUTE
/** Each half then has more than the six neighbours below which a node dials anyone. */
const NODES = Array.from({ length: 16 }, (_, i) => i + 1)
const CHURN_MS = 4 * MINUTE
/** The oracle excuses this long after a node or a link has changed, and after a share has. */
const GRACE = { networkMs: 90 * SECOND, shareMs: 15 * SECOND }
const FOLDERS = [
  ['01 intro.mp3', '02 waltz.mp3', 'cover.jpg'],
  ['README.md', 'src/main.py', 'data/raw.bin'],
  ['notes.pdf']
]

/** A node that is `deaf` or `mute` is cut off in one direction. */
const UNPLUGGINGS = ['unplug', 'deaf', 'mute'] as const
type Unplugging = (typeof UNPLUGGINGS)[number]

interface Folder {
  owner: number
  path: string
  link: string
  /** The cid of the folder's file `exam.txt`, which no other folder has. */
  exam: string
  files: Map<string, Buffer>
  changedAt: number
  isWithdrawn: boolean
}

export class FaultSchedule implements AsyncDisposable {
  readonly net: Testnet
  /**
   * How many files the oracle expected searches to find, how many it expected to be absent, and the verified
   * downloads.
   */
  readonly checked = { due: 0, withdrawn: 0, downloads: 0 }
  readonly #random: Random
  readonly #roles: Roles
  readonly #away = new Map<number, 'stop' | 'kill' | 'pause' | Unplugging>()
  readonly #pauses = new Map<number, Disposable>()
  readonly #changedAt = new Map<number, number>()
  #side: number[] = []
  #folders: Folder[] = []
  #downloads: Array<{ index: number; id: string; folder: Folder }> = []
  #shareCount = 0
  #splitCount = 0

  private constructor(net: Testnet, random: Random, roles: Roles) {
    this.net = net
    this.#random = random
    this.#roles = roles
  }

  static async start(seed: number, isGroup: boolean): Promise<FaultSchedule> {
    const random = seededRandom(seed)
    const roles = drawRoles(random)
    const node = (index: number) => {
      const skewMs = roles.skews.get(index)
      return {
        ...(skewMs !== undefined && { clock: { now: () => Date.now() + skewMs } }),
        ...(isGroup && { bootstrap: [] })
      }
    }

    let invitation: string | undefined
    const options = {
      nodes: NODES.length + 1,
      seed,
      link: { delayMs: 20, jitterMs: 30, rate: 1_000_000 },
      node
    }
    const net = await selfOrganising(options, async (net, index) => {
      if (roles.undialable.includes(index)) net.refuseInbound(index)
      if (!isGroup) return
      if (invitation === undefined) await net.node(0).group.create('class')
      invitation ??= (await net.node(0).group.invite('students')).link
      await net.node(index).group.join(invitation)
    })

    for (const index of NODES.filter(each => each !== roles.slow))
      net.setLink(index, roles.slow, { delayMs: 150, rate: 32_000 })
    await net.sleep(30 * SECOND)

    // If the first node to join is undialable, it learns of the others only from its next periodic DHT query.
    for (const index of NODES) {
      const hasOtherNeighbour = async () => (await neighboursOf(net, index)).some(each => each !== 0)
      await eventually(hasOtherNeighbour, { within: 6 * MINUTE, what: `node ${index} to find a second peer` })
    }
    await net.node(0).kill()
    return new FaultSchedule(net, random, roles)
  }

  async runRound(): Promise<void> {
    for (const owner of [...this.#roles.skews.keys(), this.#roles.faulty]) await this.#share(owner)
    await this.#churn()
    await this.#split()

    await this.#verifyDownloads()
    await this.#untilCatalogsAgree()
    for (const index of [...this.#roles.skews.keys(), this.#pick(NODES)])
      await this.#checkSearch(index, 'auto')
    await this.#removeEverything()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.net[Symbol.asyncDispose]()
  }

  async #churn(): Promise<void> {
    const noise = seededRandom(this.#random.next() * 2 ** 32)
    using _faults = this.net.intercept({ from: this.#roles.faulty }, message => {
      if (noise.next() > 0.1) return undefined
      return message.type === 'block' ? { ...message, data: new Uint8Array(message.data.length) } : 'drop'
    })

    const actions = [this.#share, this.#withdraw, this.#download, this.#download, this.#leave, this.#comeBack]
    for (const end = performance.now() + CHURN_MS; performance.now() < end; ) {
      await this.#pick(actions).call(this)
      // Most pauses are short, so that faults interrupt running work.
      await this.net.sleep(30 * SECOND * this.#random.next() ** 3)
      await this.#checkSearch(this.#pick(this.#online), this.#pick(['auto', 'flood'] as const))
    }
    while (this.#away.size > 0) await this.#comeBack()
  }

  /**
   * Nobody searches or downloads across the cut, because that would dial the other half and hide a failure to
   * heal.
   */
  async #split(): Promise<void> {
    await this.#verifyDownloads()
    await this.net.sleep(GRACE.networkMs)
    await this.#assertConnected()

    this.#side = sample(NODES, NODES.length / 2, this.#random)
    const rest = NODES.filter(index => !this.#side.includes(index))
    this.net.cut(this.#side, rest)
    await this.#share(this.#pick(this.#side))
    await this.#share(this.#pick(rest))
    await this.#withdraw()
    // After a short cut, dials that were already pending may join the halves, so the first cut outlasts them.
    const cutMs = this.#pick([70 * SECOND, 70 * SECOND, 3 * MINUTE])
    await this.net.sleep(this.#splitCount++ === 0 ? 12 * MINUTE : cutMs)

    this.net.restore(this.#side, rest)
    await this.net.sleep(GRACE.networkMs)
    await this.#assertConnected()
    let across = 0
    for (const index of this.#side)
      across += (await neighboursOf(this.net, index)).filter(each => rest.includes(each)).length
    assert.ok(across >= 7, `only ${across} links join the halves`)
  }

  get #online(): number[] {
    return NODES.filter(index => !this.#away.has(index))
  }

  #pick<T>(items: readonly T[]): T {
    return sample(items, 1, this.#random)[0] as T
  }

  async #share(owner = this.#pick(this.#online)): Promise<void> {
    const node = this.net.node(owner)
    const path = join(node.folder, `week ${this.#shareCount++}`)
    const files = new Map([['exam.txt', Buffer.from(`exam ${this.#shareCount}`)]])
    const maxBytes = owner === this.#roles.slow ? 100_000 : 1_500_000
    for (const name of this.#pick(FOLDERS))
      files.set(name, Buffer.from(this.#random.bytes(100 + Math.floor(maxBytes * this.#random.next() ** 5))))
    for (const [name, content] of files) {
      await mkdir(dirname(join(path, name)), { recursive: true })
      await writeFile(join(path, name), content)
    }

    await node.share(path)
    const { link } = await eventually(() => node.link(path))
    const { cid: exam } = await node.link(join(path, 'exam.txt'))
    this.#folders.push({ owner, path, link, exam, files, changedAt: performance.now(), isWithdrawn: false })
  }

  /** Spares folders that somebody is downloading, so that every download can finish. */
  async #withdraw(): Promise<void> {
    const unused = this.#folders.filter(each => !this.#downloads.some(({ folder }) => folder === each))
    const folder = this.#pick(
      unused.filter(({ owner, isWithdrawn }) => !isWithdrawn && !this.#away.has(owner))
    )
    if (folder === undefined || this.#roles.skews.has(folder.owner)) return

    await this.net.node(folder.owner).unshare(folder.path)
    Object.assign(folder, { isWithdrawn: true, changedAt: performance.now() })
  }

  /** Only starts a download. It must finish by itself, although the wait for it may time out or be killed. */
  async #download(): Promise<void> {
    const { undialable, faulty } = this.#roles
    // In memory, there is no relay through which an undialable owner could be asked to dial back. A liar is
    // rightly banned.
    const folder = this.#pick(
      this.#folders.filter(({ isWithdrawn, owner }) => !isWithdrawn && !undialable.includes(owner))
    )
    if (folder === undefined) return
    const index = this.#pick(this.#online.filter(each => each !== folder.owner && each !== faulty))
    if (this.#downloads.some(each => each.index === index && each.folder === folder)) return

    const id = await new Promise<string>((resolve, reject) => {
      const onProgress = (download: { id: string }): void => resolve(download.id)
      this.net.node(index).get({ target: folder.link }, { onProgress }).catch(reject)
    })
    this.#downloads.push({ index, id, folder })
  }

  async #leave(): Promise<void> {
    if (this.#away.size >= 4) return
    const index = this.#pick(this.#online)
    const how = this.#pick(['stop', 'kill', 'pause', ...UNPLUGGINGS] as const)
    this.#away.set(index, how)

    if (how === 'stop' || how === 'kill') await this.net.node(index)[how]()
    else if (how === 'pause') this.#pauses.set(index, this.net.pause(index))
    else this.#cutOff(index, how)
  }

  #cutOff(index: number, how: Unplugging): void {
    const others = NODES.filter(each => each !== index)
    if (how !== 'deaf') this.net.cut(index, others, { oneWay: true })
    if (how !== 'mute') this.net.cut(others, index, { oneWay: true })
  }

  async #comeBack(): Promise<void> {
    const index = this.#pick([...this.#away.keys()])
    if (index === undefined) return

    const how = this.#away.get(index)
    this.#away.delete(index)
    if (how === 'stop' || how === 'kill') await this.net.restart(index)
    else if (how === 'pause') this.#pauses.get(index)?.[Symbol.dispose]()
    else {
      this.net.restore(
        index,
        NODES.filter(each => each !== index)
      )
      for (const [each, still] of this.#away)
        if (UNPLUGGINGS.includes(still as Unplugging)) this.#cutOff(each, still as Unplugging)
    }
    this.#changedAt.set(index, performance.now())
  }

  async #assertConnected(): Promise<void> {
    const reached = new Set([NODES[0] as number])
    for (const index of reached) for (const each of await neighboursOf(this.net, index)) reached.add(each)
    assert.equal(reached.size, NODES.length, `the overlay is split: one part is ${[...reached]}`)
  }

  async #checkSearch(index: number, strategy: 'auto' | 'flood'): Promise<void> {
    const { faulty } = this.#roles
    const now = performance.now()
    const isSettled = (each: number): boolean =>
      !this.#away.has(each) && now - (this.#changedAt.get(each) ?? -Infinity) >= GRACE.networkMs
    if (index === faulty || !isSettled(index)) return

    const neighbours = await neighboursOf(this.net, index)
    const { hits, done } = await this.net.node(index).search({ text: 'exam', strategy, limit: 200 })
    for (const { owner, exam, path, changedAt, isWithdrawn } of this.#folders) {
      if (owner === faulty || !isSettled(owner) || now - changedAt < GRACE.shareMs) continue

      const { peerId } = this.net.node(owner)
      const providers = hits.find(({ cid }) => cid === exam)?.providers ?? []
      const isFound = providers.some(provider => provider.peerId === peerId && !provider.denied)
      const subject = `${strategy} search of node ${index} for ${path}, with gaps ${JSON.stringify(done.gaps)}`
      if (isWithdrawn) {
        assert.ok(!isFound, `a withdrawn file was found: ${subject}`)
        this.checked.withdrawn++
        continue
      }

      // Only its neighbours know that a node exists whose clock is ahead of everyone's.
      if (this.#skewOf(owner) > 0 && owner !== index && !neighbours.includes(owner)) continue
      // A flood may be lost at the faulty peer, or outrun the slow one.
      const isExcused = strategy === 'flood' || this.#skewOf(index) < 0
      assert.ok(isFound || done.gaps.length > 0, `full coverage was claimed falsely: ${subject}`)
      assert.ok(isFound || isExcused, `a file was missed: ${subject}`)
      this.checked.due++
    }
  }

  #skewOf(index: number): number {
    return this.#roles.skews.get(index) ?? 0
  }

  async #verifyDownloads(): Promise<void> {
    for (const { index, id, folder } of this.#downloads) {
      const isDone = async () => {
        const download = (await this.net.node(index).downloads()).find(each => each.id === id)
        // The faulty peer may be the only source, and is banned for its corrupt blocks.
        if (download?.state === 'failed' && folder.owner === this.#roles.faulty) return download
        assert.equal(download?.state, 'done', JSON.stringify(download))
        return download
      }
      const what = `node ${index} to download from node ${folder.owner}`
      const { path, state } = await eventually(isDone, { within: 15 * MINUTE, what })
      if (state !== 'done') continue

      for (const [name, content] of folder.files)
        assert.ok(content.equals(await readFile(join(path, name))), name)
      this.checked.downloads++
    }
  }

  /** A node caches the entries of every provider whose clock is not ahead of its own. */
  async #untilCatalogsAgree(): Promise<void> {
    const areEqual = async (): Promise<void> => {
      const own = new Map<number, number>()
      for (const index of NODES) {
        const shared = this.#folders.filter(({ owner, isWithdrawn }) => owner === index && !isWithdrawn)
        const downloads = (await this.net.node(index).downloads()).filter(({ state }) => state === 'done')
        const saved = this.#downloads.filter(({ id }) => downloads.some(each => each.id === id))
        const folders = [...shared, ...saved.map(({ folder }) => folder)]
        own.set(
          index,
          folders.reduce((sum, { files }) => sum + files.size + 1, 0)
        )
      }

      for (const index of NODES) {
        const cached = NODES.filter(each => this.#skewOf(each) <= this.#skewOf(index))
        const expected = cached.reduce((sum, each) => sum + (own.get(each) ?? 0), 0)
        assert.equal((await this.net.node(index).status()).catalogue.entries, expected, `node ${index}`)
      }
    }
    await eventually(areEqual, { within: 5 * MINUTE, what: 'the catalogs to agree' })
  }

  async #removeEverything(): Promise<void> {
    for (const node of NODES.map(index => this.net.node(index))) {
      for (const { id } of await node.shares()) await node.unshare(id)
      for (const { id } of await node.downloads()) await node.cancel(id)
      const downloads = join(node.folder, 'downloads')
      for (const name of await readdir(downloads).catch(() => []))
        await rm(join(downloads, name), { recursive: true })
    }
    for (const { path } of this.#folders) await rm(path, { recursive: true })

    this.#folders = []
    this.#downloads = []
    await this.net.caughtUp(0, 5 * MINUTE)
  }
}

interface Roles {
  /** How far the wrong clocks are ahead, in ms. */
  skews: Map<number, number>
  undialable: number[]
  slow: number
  faulty: number
}

function drawRoles(random: Random): Roles {
  const [ahead = 0, behind = 0, slow = 0, faulty = 0, ...undialable] = sample(NODES, 6, random)
  const [first = 0, second = 0] = sample([HOUR, 24 * HOUR], 2, random)
  const skews = new Map([
    [ahead, first],
    [behind, -second]
  ])
  return { skews, undialable, slow, faulty }
}
