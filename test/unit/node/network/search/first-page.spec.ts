import assert from 'node:assert/strict'
import { COLLECT_HITS_MS } from '../../../../../src/search/index.ts'
import { entries, entry } from '../../../catalog/fixtures.ts'
import { line, star } from '../../../search/flood/virtual-network.ts'
import { type Searched, VirtualSearches } from './virtual-searches.ts'

const LOVE_SONG = { text: 'love song' }
const EXACT = entry('best/Love Song.txt')

const scattered = (count: number, folder: string) => entries(count, `${folder}/song about love`)
const foldersOf = ({ hits }: Searched) => hits.map(({ path }) => path.split('/')[0])

describe('A search that builds its first result page', () => {
  for (const [name, edges] of Object.entries({ neighbour: star(3), 'flooded provider': line(3) }))
    it(`ranks an exact name match from a ${name} first, even if own and cached matches would fill the page`, async () => {
      await using net = new VirtualSearches(3, edges)
      net.node(0).share(scattered(100, 'own'))
      net.node(1).share(scattered(100, 'cached'))
      net.node(2).share([EXACT, ...scattered(3_000, 'large')])
      net.gossip(number => number === 1)
      const page = await net.search(LOVE_SONG)
      assert.deepEqual(foldersOf(page).slice(0, 5), ['best', 'cached', 'large', 'cached', 'large'])
      assert.ok(!foldersOf(page).includes('own'))
      assert.equal((await net.search({ ...LOVE_SONG, all: true })).hits.length, 3_201)
    })

  it('ranks a matching folder above hundreds of files with the same name', async () => {
    await using net = new VirtualSearches(2, line(2))
    net
      .node(1)
      .share([
        entry('album/Love Song/1.txt'),
        ...entries(300, 'file').map(({ name }) => entry(`${name}/Love Song.txt`))
      ])
    net.gossip()
    assert.equal(foldersOf(await net.search(LOVE_SONG))[0], 'album')
  })

  it('ranks the exact match first even if too many providers respond for the search to check them all for fake hits', async () => {
    await using net = new VirtualSearches(31, star(31))
    for (let i = 1; i <= 30; i++) net.node(i).share(i === 30 ? [EXACT] : scattered(5, `n${i}`))
    net.gossip()
    assert.equal(foldersOf(await net.search(LOVE_SONG))[0], 'best')
  })

  it('interleaves the hits of cached catalogs, however many matches each catalog has @slow', async () => {
    await using net = new VirtualSearches(3, star(3))
    net.node(1).share(scattered(5, 'small'))
    net.node(2).share(scattered(3_000, 'large'))
    net.gossip(() => true)
    assert.equal(
      foldersOf(await net.search(LOVE_SONG))
        .slice(0, 10)
        .filter(name => name === 'small').length,
      5
    )
  })

  it("lists every provider whose cached catalog contains a result, even if the search reads only part of each catalog's matches @slow", async () => {
    await using net = new VirtualSearches(3, star(3))
    net.node(1).share(scattered(3_000, 'same'))
    net.node(2).share(scattered(3_000, 'same').toReversed())
    net.gossip(() => true)
    const [best] = (await net.search(LOVE_SONG)).hits
    assert.equal(best?.providers.length, 2)
  })

  it("ranks an offline provider's files after similar files that can be downloaded", async () => {
    await using net = new VirtualSearches(3, star(3))
    net.node(1).share([EXACT, ...scattered(60, 'offline')])
    net.node(2).share(scattered(60, 'online'))
    net.gossip(number => number === 1)
    net.kill(1)
    assert.deepEqual([...new Set(foldersOf(await net.search(LOVE_SONG)))], ['best', 'online'])
  })

  it("waits only COLLECT_HITS_MS for a slow provider, and ranks that provider's late exact match first on the next page", async () => {
    await using net = new VirtualSearches(2, line(2), { latencyMs: () => 900 })
    net.node(0).share(scattered(200, 'own'))
    net.node(1).share([EXACT])
    net.gossip()
    const first = await net.search(LOVE_SONG)
    assert.deepEqual([first.hits.length, first.done.elapsedMs], [50, COLLECT_HITS_MS])
    assert.equal(foldersOf(await net.search({ after: first.done.next }))[0], 'best')
  })

  it('does not wait for a provider that failed to respond to the previous search', async () => {
    await using net = new VirtualSearches(2, line(2))
    net.node(0).share(scattered(200, 'own'))
    net.node(1).share([EXACT])
    net.gossip()
    net.node(1).isFrozen = true
    assert.equal((await net.search(LOVE_SONG)).done.elapsedMs, COLLECT_HITS_MS)
    await net.advance(COLLECT_HITS_MS)
    const { done } = await net.search(LOVE_SONG)
    assert.deepEqual([done.elapsedMs, done.gaps.map(({ reason }) => reason)], [0, ['more', 'unreachable']])
  })

  it("ranks an exact match from a provider's cached catalog first, even if that provider advertises media tags and does not respond", async () => {
    await using net = new VirtualSearches(2, line(2))
    net.node(0).share(scattered(200, 'own'))
    net.node(1).share([EXACT])
    net.gossip(() => true)
    Object.assign(net.node(0).heads.get(1) ?? {}, { hasTags: true })
    net.node(1).isFrozen = true
    assert.equal(foldersOf(await net.search(LOVE_SONG))[0], 'best')
  })

  for (const pauseMs of [3_000, 15_000])
    it(`returns all hits of a provider that pauses for ${pauseMs / 1_000} s between two result pages`, async () => {
      await using net = new VirtualSearches(2, line(2))
      net.node(1).share(scattered(600, 'large'))
      net.gossip()
      let page = await net.search({ ...LOVE_SONG, limit: 200 })
      const hits = [...page.hits]
      net.node(1).isFrozen = true
      net.after(pauseMs, () => Object.assign(net.node(1), { isFrozen: false }))
      for (; page.done.next !== undefined; hits.push(...page.hits))
        page = await net.search({ after: page.done.next })
      assert.deepEqual([hits.length, page.done.gaps], [600, []])
    })
})
