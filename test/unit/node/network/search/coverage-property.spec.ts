/**
 * Runs searches in random networks and compares the results with the files that the nodes share.
 * `P2PNODE_FUZZ_SEED` selects different networks, and `P2PNODE_SEARCH_RUNS` sets their number.
 */
import assert from 'node:assert/strict'
import { sample, seededRandom } from '../../../../../src/base/random.ts'
import type { Hit, SearchQuery } from '../../../../../src/node/api/api.ts'
import type { Entry } from '../../../../../src/wire/entry.ts'
import { MAX_HEAD_HOPS, MAX_QUERY_HOPS } from '../../../../../src/wire/limits.ts'
import { entries } from '../../../catalog/fixtures.ts'
import { type Edge, line, randomGraph, ring, star } from '../../../search/flood/virtual-network.ts'
import { type Searched, VirtualSearches } from './virtual-searches.ts'

const RUNS = Number(process.env.P2PNODE_SEARCH_RUNS ?? 30)
const FIRST_SEED = Number(process.env.P2PNODE_FUZZ_SEED ?? 1) * 100_000
/** Entries that several libraries have in common. */
const COMMON = entries(400, 'common/song')
const OTHERS = entries(20, 'share/other')
const MAX_PAGES = 500

/** A random network, and a search from its node 0. */
class Trial implements AsyncDisposable {
  readonly net: VirtualSearches
  readonly request: SearchQuery & { limit: number }
  readonly canDial: boolean
  /** The latest reported hit for each cid. */
  readonly rows = new Map<string, Hit>()
  readonly #random
  readonly #edges: Edge[]
  readonly #cached = new Set<number>()
  readonly #busy = new Set<object>()

  constructor(seed: number) {
    this.#random = seededRandom(seed)
    const count = 2 + this.#below(this.#pick([4, 12, 29]))
    const extra = Math.min(this.#below(2 * count), ((count - 1) * (count - 2)) / 2)
    const shapes = [line(count), ring(count), star(count), randomGraph(count, extra, this.#random)]
    const shift = this.#below(count)
    this.#edges = this.#pick(shapes).map(([a, b]) => [(a + shift) % count, (b + shift) % count])
    const slowest = this.#pick([5, 50, 250])
    const latencies = Array.from({ length: count * count }, () => 1 + this.#below(slowest))
    const latencyMs = (a: number, b: number): number => latencies[a * count + b] as number
    this.canDial = this.#pick([true, false])
    this.net = new VirtualSearches(count, this.#edges, { seed, latencyMs, canDial: this.canDial })

    const sizes = this.#pick([
      [0, 0, 0, 1],
      [0, 1, 3, 20],
      [0, 0, 1, 1, 5, 5, 50, 51, 200, 450]
    ])
    const undialable = this.#pick([0, 0, 0.3])
    for (const [number, node] of this.net.nodes.entries()) {
      node.isDialable = this.#random.next() >= undialable
      node.share(this.#library(number, this.#pick(sizes)))
    }
    let cacheCapacity = this.#pick([0, 30, 300, 10_000])
    for (const [number, { hops }] of this.net.routesFrom(0)) {
      const { files } = this.net.node(number).own
      if (hops > MAX_HEAD_HOPS || files > cacheCapacity) continue
      cacheCapacity -= files
      this.#cached.add(number)
    }
    this.net.gossip(number => this.#cached.has(number))
    const matches = this.matches().size
    const limit = Math.max(this.#pick([1, 7, 50, 1_000, matches]), Math.ceil(matches / 30), 1)
    this.request = { text: 'song', limit: Math.min(1_000, limit), all: this.#pick([true, false, false]) }
  }

  /** Returns the matching cids of `nodes`, by default of all nodes. */
  matches(nodes: Iterable<number> = this.net.nodes.keys()): Set<string> {
    const all = [...nodes].flatMap(number => this.net.node(number).entries)
    return new Set(all.filter(({ name }) => name.startsWith('song')).map(({ cid }) => cid))
  }

  get providers(): number[] {
    return [...this.net.nodes.keys()].filter(number => this.net.node(number).own.files > 0)
  }

  /** Working providers that a dial or a flood can reach. */
  get reachable(): number[] {
    const routes = this.net.routesFrom(0)
    return this.providers.filter(number => {
      const { isDialable, isFrozen, budget } = this.net.node(number)
      const isNear = (routes.get(number)?.hops ?? Number.POSITIVE_INFINITY) <= MAX_QUERY_HOPS
      return !isFrozen && !this.#busy.has(budget) && (isNear || (this.canDial && isDialable))
    })
  }

  /**
   * Injects one to four random failures.
   *
   * @param isSudden - whether the failures occur while the search runs, whose timeout may then be short
   */
  addFailures(isSudden: boolean): void {
    const { net } = this
    for (let left = 1 + this.#below(4); left > 0; left--) {
      const number = 1 + this.#below(net.nodes.length - 1)
      const node = net.node(number)
      const [a, b] = this.#pick(this.#edges)
      const fail = this.#pick<() => unknown>([
        () => net.kill(number),
        () => net.unlink(a, b),
        () => Object.assign(node, { isFrozen: true }),
        () => node.budget.recordUsage('somebody', 1_500, net.now),
        () => this.#busy.add(node.budget) && node.budget.recordUsage('somebody', 1_000_000, net.now),
        () => net.gossip(provider => this.#cached.has(provider) && provider !== number)
      ])
      if (isSudden) net.after(this.#below(this.#pick([20, 200, 2_000])), fail)
      else fail()
    }
    if (isSudden) this.request.timeoutMs = this.#pick([300, 3_000, 10_000])
  }

  /**
   * Follows `next` to the last page, and checks the invariants that hold in any network.
   *
   * @returns the last page, with the hits of all pages
   */
  async search(): Promise<Searched> {
    const hits: Searched['hits'] = []
    let request: SearchQuery = this.request
    for (let pages = 1; pages <= MAX_PAGES; pages++) {
      const page = await this.net.search(request)
      hits.push(...page.hits)
      for (const event of page.events) if (event.type !== 'done') this.rows.set(event.cid, event)
      assert.equal(page.done.hits, page.hits.length)
      if (!request.all) assert.ok(page.hits.length <= this.request.limit)
      this.#check({ ...page, hits })
      if (page.done.next === undefined) return { ...page, hits }
      request = { ...this.request, after: page.done.next }
    }
    assert.fail('the pages do not end')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.net[Symbol.asyncDispose]()
  }

  #check({ hits, done: { coverage, gaps, truncated, next } }: Searched): void {
    const { providers, net } = this
    const shown = new Set(hits.map(({ cid }) => cid))
    assert.equal(shown.size, hits.length, 'a match appears twice')
    assert.ok(shown.isSubsetOf(this.matches()))
    assert.ok(hits.every(({ row }, i) => row === i + 1))
    for (const { cid, providers: named } of next === undefined ? this.rows.values() : [])
      for (const { peerId, path = this.rows.get(cid)?.path } of named) {
        const shared = net.nodes.find(({ id }) => id === peerId)?.entries
        assert.ok(
          shared?.some(each => each.cid === cid && each.path === path),
          `${path} is not at its provider`
        )
      }
    assert.equal(truncated, gaps.length > 0)
    if (gaps.some(({ reason }) => reason === 'more')) assert.notEqual(next, undefined)

    const filesOf = (nodes: number[]): number =>
      nodes.reduce((sum, each) => sum + net.node(each).own.files, 0)
    assert.deepEqual([coverage.providers, coverage.files], [providers.length, filesOf(providers)])
    assert.ok(gaps.reduce((sum, { count }) => sum + count, 0) >= coverage.providers - coverage.covered)
    if (gaps.some(({ reason, count, peers }) => reason === 'more' || count > peers.length)) return
    const named = new Set(gaps.flatMap(({ peers }) => peers.map(({ peerId }) => peerId)))
    const covered = providers.filter(number => !named.has(net.node(number).id))
    assert.deepEqual([coverage.covered, coverage.filesCovered], [covered.length, filesOf(covered)])
    assert.equal(this.matches(covered).difference(shown).size, 0, 'matches of covered providers are missing')
  }

  #library(number: number, matches: number): Entry[] {
    const common = sample(COMMON, Math.floor(matches * this.#pick([0, 0.5, 1])), this.#random).map(entry => ({
      ...entry,
      path: `of${number}/${entry.path}`
    }))
    const own = entries(matches - common.length, `${this.#pick(['a', 'b'.repeat(250)])}/song ${number}`)
    const copies = own.slice(0, this.#pick([0, 3])).map(entry => ({ ...entry, path: `copy/${entry.name}` }))
    return [...copies, ...own, ...common, ...OTHERS.slice(0, this.#pick([0, 20]))]
  }

  #below(limit: number): number {
    return Math.floor(this.#random.next() * limit)
  }

  #pick<Choice>(choices: readonly Choice[]): Choice {
    return choices[this.#below(choices.length)] as Choice
  }
}

async function forEachTrial(firstSeed: number, check: (trial: Trial) => Promise<void>): Promise<void> {
  const failures: string[] = []
  for (let seed = firstSeed; seed < firstSeed + RUNS; seed++) {
    await using trial = new Trial(seed)
    await check(trial).catch((error: Error) => failures.push(`seed ${seed}: ${error.message}`))
  }
  assert.equal(failures.length, 0, failures.join('\n'))
}

describe('searches in random networks @slow', () => {
  it('return each reachable match exactly once with all its providers, and report only unreachable providers as not searched @long', () =>
    forEachTrial(FIRST_SEED, async trial => {
      const { hits, done } = await trial.search()
      const missed = trial.providers.length - trial.reachable.length
      const gaps = done.gaps.map(({ reason, count }) => [reason, count])
      assert.deepEqual(gaps, missed === 0 ? [] : [['horizon', missed]])
      assert.equal(hits.length, trial.matches(trial.reachable).size)
      for (const number of trial.reachable)
        for (const cid of trial.matches([number]))
          assert.ok(
            trial.rows.get(cid)?.providers.some(({ peerId }) => peerId === trial.net.node(number).id),
            `a row lacks provider ${number}`
          )
    }))

  it('reach every working provider even if other providers are dead, frozen or busy', () =>
    forEachTrial(FIRST_SEED + 30_000, async trial => {
      trial.addFailures(false)
      // The second search remembers which providers were absent in the first.
      for (const search of ['first', 'second']) {
        const { hits, done } = await trial.search()
        const missing = trial.matches(trial.reachable).difference(new Set(hits.map(({ cid }) => cid)))
        assert.equal(missing.size, 0, `the ${search} search has the gaps ${done.gaps.map(gap => gap.reason)}`)
      }
    }))

  it('report every provider that they miss because of failures during the search', () =>
    forEachTrial(FIRST_SEED + 60_000, async trial => {
      trial.addFailures(true)
      await trial.search()
    }))
})
