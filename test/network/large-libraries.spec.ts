import assert from 'node:assert/strict'
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { seededRandom } from '../../src/base/random.ts'
import type { Audience, Gap } from '../../src/node/api/api.ts'
import {
  eventually,
  line,
  random,
  type TestNode,
  Testnet,
  type TestnetOptions
} from '../../src/testnet/index.ts'

/** The cache limit in entries. A larger library is not cached, like a real library of 30,000 entries. */
const CACHED = 20
const SOON = { within: 30_000 }

const start = (options: TestnetOptions) =>
  Testnet.start({ topology: line, ...options, node: { cachedEntries: CACHED, ...options.node } })
const names = (count: number, word: string) => Array.from({ length: count }, (_, i) => `${word} ${i}.txt`)
const reasonsOf = ({ gaps }: { gaps: Gap[] }) =>
  gaps.map(({ reason, peers }) => [reason, ...peers.map(({ nickname }) => nickname)])

async function write(node: TestNode, path: string): Promise<void> {
  await mkdir(dirname(join(node.folder, path)), { recursive: true })
  await writeFile(join(node.folder, path), `${path} of ${node.index}`)
}

async function share(
  node: TestNode,
  paths: readonly string[],
  folder = 'music',
  to: Audience = 'all'
): Promise<void> {
  for (const path of paths) await write(node, `${folder}/${path}`)
  const { id } = await node.share(join(node.folder, folder), { to })
  await eventually(
    async () => (await node.shares()).some(each => each.id === id && each.state === 'ready'),
    SOON
  )
}

/** Waits until a node knows of the given number of public files, without querying any peer. */
async function untilFilesKnown(node: TestNode, files: number): Promise<void> {
  await eventually(async () => {
    const { coverage, gaps } = (await node.search({ text: 'size:>1GB', strategy: 'index' })).done
    assert.deepEqual([coverage.files, gaps.filter(({ reason }) => reason !== 'horizon')], [files, []])
  }, SOON)
}

describe('A node whose catalog is too large for peers to cache', function () {
  this.timeout(90_000)

  describe('when it is three hops from a requester that opens no new connections', () => {
    const FILES = 325
    let net: Testnet
    let requester: TestNode
    let owner: TestNode

    before(async () => {
      net = await start({ nodes: 4 })
      requester = net.node(0)
      owner = net.node(3)
      const others = [
        'nocturne.txt',
        'live/encore.txt',
        'live/cover.jpg',
        'studio/cover.jpg',
        'banana-waffle.txt'
      ]
      await share(owner, [...others, ...names(FILES - others.length, 'waltz')])
      await share(owner, names(3, 'waltz secret'), 'private', [net.node(2).peerId])
      await untilFilesKnown(requester, FILES)
    })
    after(() => net[Symbol.asyncDispose]())

    it('lets a search cover all its public files, and omits its restricted files from the hits and the file count', async () => {
      const { hits, done } = await requester.search('nocturne')
      assert.deepEqual(
        hits.map(({ path }) => path),
        ['music/nocturne.txt']
      )
      assert.deepEqual(
        [done.truncated, done.coverage],
        [false, { providers: 1, covered: 1, files: FILES, filesCovered: FILES }]
      )
      assert.equal((await requester.status()).catalogue.partial, 1)
      assert.deepEqual((await requester.search('secret')).hits, [])
    })

    it('returns every match once, page by page or in a single result', async () => {
      const expected = names(FILES - 5, 'waltz').sort()
      let page = await requester.search({ text: 'waltz', limit: 100 })
      assert.deepEqual(
        [page.hits.length, page.done.truncated, reasonsOf(page.done)],
        [100, true, [['more', 'node3']]]
      )
      const hits = [...page.hits]
      while (page.done.next !== undefined) {
        page = await requester.search({ after: 'last' })
        hits.push(...page.hits)
      }
      assert.deepEqual([hits.map(({ name }) => name).sort(), page.done.gaps], [expected, []])
      assert.equal(new Set(hits.map(({ row }) => row)).size, hits.length)
      await assert.rejects(requester.search({ after: 'last' }), { reason: 'no-more-results' })
      const all = await requester.search({ text: 'waltz', all: true, from: 'node3' })
      assert.deepEqual(
        [all.hits.map(({ name }) => name).sort(), all.done.hits, all.done.gaps],
        [expected, expected.length, []]
      )
    })

    it('returns matching restricted files to a peer that they are shared with', async () => {
      const { hits, done } = await net.node(2).search({ text: 'waltz', all: true, limit: 90 })
      assert.deepEqual(
        [hits.length, hits.filter(({ restricted }) => restricted).length, done.gaps],
        [FILES - 2, 3, []]
      )
    })

    it('is not queried with search text that resembles a secret, unless the user allows it', async () => {
      const since = performance.now()
      const { hits, done } = await requester.search('banana-waffle')
      assert.deepEqual([hits, reasonsOf(done)], [[], [['withheld', 'node3']]])
      assert.deepEqual(
        net.trace({ since }).filter(({ type }) => type === 'query' || type === 'find'),
        []
      )
      assert.equal((await requester.search({ text: 'banana-waffle', network: true })).hits.length, 1)
      await assert.rejects(
        requester.search({ text: '4821-banana-waffle-tiger', network: true }),
        /looks like a code/
      )
    })

    it('lets a peer download by name, by cid and by a row number of an earlier result page', async () => {
      const neighbour = net.node(2)
      await assert.rejects(neighbour.get({ target: 'cover.jpg' }), /2 different files are named/)
      const { cid } = await owner.link(join(owner.folder, 'music', 'nocturne.txt'))
      assert.equal((await neighbour.get({ target: cid })).name, 'nocturne.txt')
      const named = await neighbour.get({ target: 'encore.txt' })
      assert.equal(await readFile(named.path, 'utf8'), 'music/live/encore.txt of 3')
      const first = await neighbour.search({ text: 'waltz', limit: 5 })
      const second = await neighbour.search({ after: 'last' })
      for (const { row, cid } of [first.hits[0]!, second.hits[0]!])
        assert.equal((await neighbour.get({ target: String(row) })).cid, cid)
    })

    it('responds to a query for the cid of a public subfolder', async () => {
      const { cid } = await owner.link(join(owner.folder, 'music', 'studio'))
      assert.deepEqual(
        (await requester.search(`cid:${cid}`)).hits.map(({ path }) => path),
        ['music/studio']
      )
    })
  })

  it("supplies matches for a neighbour's saved search, but supplies them to a more distant peer only if that search sets the `network` option", async () => {
    await using net = await start({ nodes: 3 })
    const [far, near, owner] = net.nodes as [TestNode, TestNode, TestNode]
    await share(owner, ['old sonata.txt', ...names(CACHED, 'waltz')])
    await untilFilesKnown(far, CACHED + 1)
    const since = performance.now()
    assert.deepEqual(reasonsOf(await far.addWant('sonata')), [['withheld', 'node2']])
    await near.addWant('sonata')
    const stateOf = async (node: TestNode) => (await node.wants()).map(({ count, gaps }) => [count, gaps])
    await eventually(async () => assert.deepEqual(await stateOf(near), [[1, []]]), SOON)
    await write(owner, 'music/new sonata.txt')
    await eventually(async () => assert.deepEqual(await stateOf(near), [[2, []]]), SOON)
    assert.deepEqual(
      net.trace({ since }).filter(({ type }) => type === 'query'),
      []
    )
    await far.addWant('sonata', { network: true })
    assert.equal((await far.wants())[0]?.count, 2)
    assert.equal((await (await net.restart(0)).wants())[0]?.network, true)
  })

  it("appears as busy in a peer's new saved search until that search has checked the files shared privately with the peer", async () => {
    await using net = await start({ nodes: 2 })
    await share(net.node(1), names(3, 'secret'), 'private', [net.node(0).peerId])
    await eventually(async () => (await net.node(0).search('secret')).hits.length === 3, SOON)
    const want = await net.node(0).addWant('secret')
    assert.deepEqual(
      reasonsOf(want).filter(([reason]) => reason === 'busy'),
      [['busy', 'node1']]
    )
    await eventually(
      async () =>
        assert.deepEqual(
          (await net.node(0).wants()).map(({ count, gaps }) => [count, gaps]),
          [[3, []]]
        ),
      SOON
    )
  })

  it("is listed as not searched while the requester's route to it is cut, and returns hits again once the route is restored", async () => {
    await using net = await start({ nodes: 3 })
    const requester = net.node(0)
    await net.shareFile(0, 'own waltz.txt')
    await share(net.node(2), names(CACHED + 1, 'waltz'))
    await untilFilesKnown(requester, CACHED + 2)
    net.cut(0, 1)
    const { hits, done } = await requester.search({ text: 'waltz', timeoutMs: 60_000 })
    assert.deepEqual([hits.length, done.truncated], [1, true])
    // Gossip can overtake the message that gives the provider's distance.
    assert.match(String(reasonsOf(done)), /^(unreachable|horizon),node2$/)
    net.restore(0, 1)
    await eventually(
      async () => assert.equal((await requester.search('waltz')).hits.length, CACHED + 2),
      SOON
    )
  })

  it('returns further result pages after it restarts, but not after the requester restarts', async () => {
    await using net = await start({ nodes: 2 })
    await share(net.node(1), names(300, 'waltz'))
    await untilFilesKnown(net.node(0), 300)
    const first = await net.node(0).search('waltz')
    await net.restart(1)
    await net.linked()
    await eventually(async () => {
      const rest = await net.node(0).search({ after: first.done.next, all: true })
      assert.equal(new Set([...first.hits, ...rest.hits].map(({ cid }) => cid)).size, 300)
      assert.equal(rest.hits.length, 250)
    }, SOON)
    await assert.rejects((await net.restart(0)).search({ after: first.done.next }), /expired/)
  })

  it('omits no file that moves to another share between two result pages, and contributes no further hits once the requester blocks it', async () => {
    await using net = await start({ nodes: 2 })
    const [requester, owner] = net.nodes as [TestNode, TestNode]
    await share(owner, names(500, 'old/waltz'))
    await share(owner, ['readme.txt'], 'other')
    await untilFilesKnown(requester, 501)
    const first = await requester.search('waltz')
    await rename(join(owner.folder, 'music', 'old'), join(owner.folder, 'other', 'new'))
    const isMoved = async (text: string, hits: number) =>
      (await owner.search({ text, all: true })).done.hits === hits
    await eventually(async () => (await isMoved('new waltz', 500)) && (await isMoved('old waltz', 0)), SOON)
    const rest = await requester.search({ after: first.done.next, all: true })
    assert.equal(new Set([...first.hits, ...rest.hits].map(({ cid }) => cid)).size, 500)
    await requester.block(owner.peerId)
    assert.deepEqual((await requester.search({ after: first.done.next })).hits, [])
  })

  it('is reached by a flooded query over five slow connections', async () => {
    await using net = await start({ nodes: 6 })
    await net.shareFile(5, 'distant.txt')
    for (let i = 0; i < 5; i++) net.setLink(i, i + 1, { delayMs: 200 })
    assert.equal((await net.node(0).search({ text: 'distant', strategy: 'flood' })).hits.length, 1)
  })

  for (const seed of [1, 2, 3])
    it(`returns each match once in a random network (seed ${seed})`, async () => {
      const chance = seededRandom(seed)
      const upTo = (most: number) => Math.floor(chance.next() * (most + 1))
      await using net = await start({ nodes: 5, seed, topology: random(2), link: { delayMs: upTo(20) } })
      const sizes = net.nodes.map(() => [0, 5, 15, 120][upTo(3)]!)
      for (const node of net.nodes)
        if (sizes[node.index]! > 0) await share(node, names(sizes[node.index]!, 'waltz'))
      const files = sizes.reduce((a, b) => a + b)
      for (const node of net.nodes.slice(0, 2)) {
        await untilFilesKnown(node, files)
        const { hits, done } = await node.search({ text: 'waltz', all: true, limit: 1 + upTo(80) })
        assert.deepEqual(
          [hits.length, done.hits, done.gaps, done.coverage.filesCovered],
          [files, files, [], files]
        )
      }
    })
})
