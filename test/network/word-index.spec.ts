/**
 * The word index among real nodes, in a line so long that neither the catalog nor a flood reaches from one
 * end to the other.
 */
import assert from 'node:assert/strict'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type TestNode, Testnet } from '../../src/testnet/index.ts'

const NODES = 14
/** The timeout for words to be published and found, in ms. */
const INDEX_TIMEOUT_MS = 40_000

/** A file name in each of ten scripts, and the query that a user would type to find it. */
const NAMES: Array<[name: string, typed: string]> = [
  ['Ärger im Büro.txt', 'buro'],
  ['Αθήνα χάρτης.txt', 'αθηνα'],
  ['Ёлка зимой.txt', 'елка'],
  ['كتاب قديم.txt', 'كتاب'],
  ['שָׁלוֹם עולם.txt', 'שלום'],
  ['हिन्दी गाना.txt', 'हिन्दी'],
  ['ภาษาไทย.txt', 'ภาษาไทย'],
  ['საქართველო.txt', 'საქართველო'],
  ['東京の地図.txt', '東京'],
  ['한국어 노래.txt', '한국']
]
/** Together with a second word, this makes a query of 128 bytes. */
const LONG_WORD = 'w'.repeat(123)

describe('the distributed word index of real nodes', function () {
  this.timeout(120_000)
  let net: Testnet
  const far = (): TestNode => net.node(NODES - 1)

  before(async () => {
    // The neighbour limits allow only the links of the line, because index dials also connect its two ends.
    const node = { dial: true, maxNeighbours: 1, smallNetwork: 0, reshare: false }
    net = await Testnet.start({ nodes: 1, node }, async started => {
      const folder = join(started.node(0).folder, 'things')
      await mkdir(folder)
      await writeFile(join(folder, 'zanzibar holiday.txt'), 'sunny')
      await writeFile(join(folder, `${LONG_WORD} blue.txt`), 'long')
      for (const [name] of NAMES) await writeFile(join(folder, name), name)
      for (let i = 1; i < NODES; i++) {
        await started.add([i - 1], { maxNeighbours: i < NODES - 1 ? 2 : 1 })
      }
      // Words stay with their first holders until the next refresh, so the provider must know every server by
      // then.
      const provider = started.node(0)
      await started.node(1).connect(provider.address)
      for (const { address } of started.nodes.slice(2)) await provider.connect(address)
      await eventually(async () => (await provider.stats()).index?.servers === NODES - 1, {
        within: INDEX_TIMEOUT_MS,
        what: 'the provider knows every server'
      })
      await provider.share(folder)
    })
  })
  after(async () => await net[Symbol.asyncDispose]())

  /** Searches only the index, and retries until there is a hit. */
  const findInIndex = (text: string, at: TestNode = far()) =>
    eventually(
      async () => {
        const { hits, done } = await at.search({ text, strategy: 'index' })
        const [hit] = hits
        assert.ok(hit !== undefined, `nothing is found for ${text}`)
        return { hit, done }
      },
      { within: INDEX_TIMEOUT_MS, what: `${text} in the index` }
    )

  async function joinAndSearch() {
    const isolated = await net.add([NODES - 1], { maxNeighbours: 0 })
    await findInIndex('zanzibar', isolated)
    // A holder has 300 ms to respond, and all nodes share one thread here.
    return await eventually(
      async () => {
        const result = await isolated.search('zanzibar')
        assert.equal(result.hits.length, 1)
        return { ...result, lonely: isolated, cached: (await isolated.status()).catalogue.entries }
      },
      { within: INDEX_TIMEOUT_MS, what: 'zanzibar is found by any means' }
    )
  }

  it('finds a file by one word for a node that has no neighbours and has received no catalog summary', async () => {
    await findInIndex('zanzibar')
    // The head can be published later than the words, and a node that receives it pulls the file list. In
    // that case, the test retries with a new node.
    let attempt = await joinAndSearch()
    for (let left = 3; left > 0 && attempt.cached > 0; left--) attempt = await joinAndSearch()
    const { lonely: isolated, hits, done, cached } = attempt
    assert.equal(cached, 0)
    assert.deepEqual(
      hits.map(({ name, providers }) => [name, providers.map(({ how }) => how)]),
      [['zanzibar holiday.txt', ['index']]]
    )
    // The holders only named the provider; the hit was confirmed with the provider itself.
    assert.deepEqual(
      hits[0]?.providers.map(({ peerId, nickname, confirmed }) => [peerId, nickname, confirmed]),
      [[net.node(0).peerId, 'node0', true]]
    )
    assert.equal(
      done.stages.some(({ stage }) => stage === 'flood'),
      false
    )
    const index = done.stages.find(({ stage }) => stage === 'index')
    // The node may have become a holder of the word, in which case it sends no request.
    const isHolder = ((await isolated.stats()).index?.records ?? 0) > 0
    if (hits[0]?.stage !== 'index') assert.ok(isHolder)
    else assert.ok(index !== undefined && index.messages >= 4 && index.bytes > 0 && index.hits === 1)
  })

  it("returns the provider's address, so that the file can be fetched", async () => {
    const { hit } = await findInIndex('holiday zanzibar')
    const { path } = await far().get({ target: hit.cid })
    assert.equal(await readFile(path, 'utf8'), 'sunny')
  })

  it('finds the provider of a share link, although neither the node nor a neighbour knows the cid', async () => {
    const { hit } = await findInIndex('zanzibar')
    const isolated = await net.add([NODES - 1], { maxNeighbours: 0 })
    // After this, the node knows index servers, but nothing about the linked file.
    await findInIndex('blue', isolated)
    const { path } = await isolated.get({ target: `p2p:${hit.cid}?name=zanzibar%20holiday.txt` })
    assert.equal(await readFile(path, 'utf8'), 'sunny')
  })

  it('finds names in ten scripts', async () => {
    for (const [name, typed] of NAMES) {
      const { hit } = await findInIndex(typed)
      assert.equal(hit.name, name.normalize('NFC'))
    }
  })

  it('returns only files that match every word and filter of the query', async () => {
    assert.equal((await far().search({ text: 'zanzibar ext:pdf', strategy: 'index' })).hits.length, 0)
    assert.equal((await far().search({ text: 'zanzibar winter', strategy: 'index' })).hits.length, 0)
    assert.equal((await findInIndex('zanzibar ext:txt size:<1kB')).hit.name, 'zanzibar holiday.txt')
  })

  it('finds a file by a query of 128 bytes, and by the first 128 bytes of a longer query', async () => {
    for (const text of [`${LONG_WORD} blue`, `${LONG_WORD} blue txt size:<1 kB`]) {
      const { hit } = await findInIndex(text)
      assert.equal(hit.name, `${LONG_WORD} blue.txt`)
    }
  })

  it('ends a search without flooding the query when the index servers have no matching records', async () => {
    const { hits, done } = await far().search('unheard-of')
    assert.deepEqual(hits, [])
    assert.deepEqual(
      done.stages.map(({ stage }) => stage),
      ['catalogue', 'neighbours', 'index']
    )
  })

  it('is not queried if the query has only stop words', async () => {
    const { done } = await far().search({ text: 'the of txt', strategy: 'index' })
    assert.deepEqual(
      done.stages.map(({ stage }) => stage),
      ['catalogue']
    )
  })

  it('still finds a file after two index servers have crashed', async () => {
    const holders: TestNode[] = []
    for (const node of net.nodes.slice(1, -1)) {
      if (((await node.stats()).index?.records ?? 0) > 0) holders.push(node)
    }
    assert.ok(holders.length >= 5, `${holders.length} holders`)
    await Promise.all(holders.slice(0, 2).map(node => node.kill()))
    assert.equal((await findInIndex('zanzibar')).hit.name, 'zanzibar holiday.txt')
  })

  it('drops files that are no longer shared', async () => {
    const [share] = await net.node(0).shares()
    await net.node(0).unshare(share?.path ?? '')
    await eventually(
      async () => {
        const { hits } = await far().search({ text: 'zanzibar', strategy: 'index' })
        assert.deepEqual(hits, [])
      },
      { within: INDEX_TIMEOUT_MS, what: 'nothing in the index' }
    )
  })
})
