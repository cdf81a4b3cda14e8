/**
 * How far away a provider is, as real catalogues learn it: the topic brings its heads without saying so, neighbours say so in
 * their own time, and pages come when they come.
 */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { KnownCatalog, type PublishedHead } from '../../../src/catalog/index.ts'
import { decodeAnnouncement } from '../../../src/wire/announcement.ts'
import type { SignedHead } from '../../../src/wire/head.ts'
import { MemoryEntryStore } from '../../support/memory-entry-store.ts'
import { entry, ownCatalog, peer, publishAll } from './fixtures.ts'

const NOW = 1_750_000_000_000
/** The provider. The others are 1, 2 … */
const ANA = 0
const PROVIDER = peer('ana')

interface Node {
  catalogue: KnownCatalog
  /** Version up to which each neighbour was told. */
  told: Map<number, number>
  /** `seq` of what the topic brought. */
  seen: Set<number>
}

class Neighbourhood {
  readonly #links: ReadonlyArray<readonly [number, number]>
  readonly #hasLibrary: boolean
  readonly #ana = ownCatalog('ana')
  readonly #heads = new Map<string, SignedHead>()
  readonly #nodes = new Map<number, Node>()
  /** Neighbours that ana told a head, and the `seq` of the last one that they have from her or from the topic. */
  readonly #toldByAna = new Map<number, number>()
  #onTopic: Array<{ from: number; to: number; published: PublishedHead }> = []
  #published = 0

  constructor(links: ReadonlyArray<readonly [number, number]>, hasLibrary: boolean) {
    this.#hasLibrary = hasLibrary
    this.#links = links
    for (const node of new Set(links.flat())) {
      if (node === ANA) continue
      const catalogue = new KnownCatalog({ self: this.#key(node), store: new MemoryEntryStore(), now: NOW })
      this.#nodes.set(node, { catalogue, told: new Map(), seen: new Set() })
    }
  }

  neighboursOf(node: number): number[] {
    return this.#links.flatMap(([a, b]) => (a === node ? [b] : b === node ? [a] : []))
  }

  hops(): Map<number, number | undefined> {
    return new Map([...this.#nodes].map(([node, { catalogue }]) => [node, catalogue.hops(PROVIDER)]))
  }

  get isCachedByAll(): boolean {
    return this.#nodes.values().every(({ catalogue }) => catalogue.hasAllOf(PROVIDER))
  }

  async publish(): Promise<void> {
    this.#ana.change([entry(`file ${this.#published}`)], [])
    const published = await publishAll(this.#ana, NOW + this.#published++)
    const { envelope, head } = published.signed
    this.#heads.set(Buffer.from(envelope).toString('hex'), published.signed)
    this.#spread(ANA, published)
    for (const neighbour of this.#toldByAna.keys()) this.#toldByAna.set(neighbour, head.seq)
  }

  /** One message of the topic arrives. */
  deliver(index: number): void {
    const [message] = this.#onTopic.splice(index % Math.max(1, this.#onTopic.length), 1)
    if (message === undefined) return
    const { from, to, published } = message
    const { catalogue, seen } = this.#nodes.get(to) as Node
    if (seen.has(published.signed.head.seq)) return
    seen.add(published.signed.head.seq)
    const announcement = decodeAnnouncement(published.announcement)
    const verdict = catalogue.onAnnouncement(published.signed, announcement, this.#key(from), NOW)
    if (verdict.kind === 'refused') return
    catalogue.onForwarded(PROVIDER)
    this.#spread(to, published)
  }

  /** A node tells a neighbour what is new; says whether there was anything. */
  tell(from: number, to: number): boolean {
    const receiver = this.#nodes.get(to)?.catalogue
    if (receiver === undefined) return false
    if (from === ANA) {
      const { current } = this.#ana
      if (current == null || current.head.seq <= (this.#toldByAna.get(to) ?? 0)) return false
      this.#toldByAna.set(to, current.head.seq)
      receiver.onHead(current, 0, PROVIDER, NOW)
      return true
    }
    const { catalogue, told } = this.#nodes.get(from) as Node
    const before = told.get(to) ?? 0
    const { heads, version } = catalogue.notices(this.#key(to), before, NOW, {
      hasForwarded: before > 0,
      hasLibrary: this.#hasLibrary
    })
    told.set(to, version)
    for (const { envelope, hops, noPages } of heads) {
      const signed = this.#heads.get(Buffer.from(envelope).toString('hex')) as SignedHead
      receiver.onHead(signed, hops, this.#key(from), NOW, noPages)
    }
    return heads.length > 0
  }

  /** A node has pulled what it wants; says whether it wanted anything. */
  pull(node: number): boolean {
    const catalogue = this.#nodes.get(node)?.catalogue
    const [wanted] = catalogue?.wanted() ?? []
    if (catalogue === undefined || wanted?.seq !== this.#ana.current?.head.seq) return false
    const verdict = catalogue.onPageList(PROVIDER, wanted?.seq ?? 0, this.#ana.pageList()?.hashes ?? [])
    if (verdict.kind !== 'pull') return verdict.kind === 'complete'
    for (const hash of verdict.missing) catalogue.onPage(PROVIDER, this.#ana.pageBytes(hash) as Uint8Array)
    return true
  }

  rest(): void {
    for (let hasNews = true; hasNews; ) {
      hasNews = this.#onTopic.length > 0
      while (this.#onTopic.length > 0) this.deliver(0)
      for (const [a, b] of this.#links) {
        hasNews = this.tell(a, b) || hasNews
        hasNews = this.tell(b, a) || hasNews
      }
      for (const node of this.#nodes.keys()) hasNews = this.pull(node) || hasNews
    }
  }

  #spread(from: number, published: PublishedHead): void {
    for (const to of this.neighboursOf(from)) if (to !== ANA) this.#onTopic.push({ from, to, published })
  }

  #key(node: number): string {
    return node === ANA ? PROVIDER : peer(`node ${node}`)
  }
}

/** Links on the shortest way from ana. */
function distances(net: Neighbourhood): Map<number, number> {
  const found = new Map([[ANA, 0]])
  for (const [node, hops] of found) {
    for (const next of net.neighboursOf(node)) if (!found.has(next)) found.set(next, hops + 1)
  }
  found.delete(ANA)
  return found
}

describe('the distance of a provider', () => {
  const NODES = 7
  /** Every node is linked to an earlier one, and a few more links. */
  const topologies = fc
    .tuple(
      fc.tuple(...Array.from({ length: NODES - 1 }, (_, i) => fc.nat(i))),
      fc.array(fc.tuple(fc.nat(NODES - 1), fc.nat(NODES - 1)), { maxLength: 6 })
    )
    .map(([parents, more]) => {
      const links = [...parents.map((parent, i) => [parent, i + 1] as const), ...more]
      const ordered = links
        .filter(([a, b]) => a !== b)
        .map(([a, b]) => [Math.min(a, b), Math.max(a, b)] as const)
      return [...new Map(ordered.map(link => [link.join(), link])).values()]
    })
  const events = fc.array(
    fc.record({
      kind: fc.constantFrom('publish', 'deliver', 'deliver', 'tell', 'tell', 'pull'),
      which: fc.nat(1_000)
    }),
    { maxLength: 60 }
  )

  it('is known to all in the end, in whatever order heads, distances and pages come @slow', async () => {
    await fc.assert(
      fc.asyncProperty(topologies, events, fc.boolean(), async (links, order, hasLibrary) => {
        const net = new Neighbourhood(links, hasLibrary)
        await net.publish()
        for (const { kind, which } of order) {
          const [a, b] = links[which % links.length] as readonly [number, number]
          if (kind === 'publish') await net.publish()
          else if (kind === 'deliver') net.deliver(which)
          else if (kind === 'tell') net.tell(...((which % 2 === 0 ? [a, b] : [b, a]) as [number, number]))
          else net.pull(b)
        }
        net.rest()
        assert.deepEqual(new Map([...net.hops()].sort()), new Map([...distances(net)].sort()))
        assert.ok(net.isCachedByAll)
      }),
      { numRuns: 500 }
    )
  })
})
