import assert from 'node:assert/strict'
import {
  MAX_PUBLISHED_ITEMS,
  MAX_PUBLISHED_KEYS,
  MAX_PUBLISHED_WORD_PAIRS,
  MAX_REMEMBERED_SERVERS
} from '../../../../src/search/word-index/index.ts'
import {
  type Command,
  type Item,
  item,
  MINUTE,
  PUBLISH_CONDITIONS,
  PublisherHarness,
  REFRESH
} from './publisher-harness.ts'

describe('IndexPublisher', () => {
  it('publishes every word of a file to five index servers', () => {
    const harness = new PublisherHarness()
    harness.servers = [1, 2, 3, 4, 5, 6, 7]
    harness.add(item('blue', 'whale'))
    harness.run(5_000)
    assert.deepEqual(harness.words().sort(), ['blue', 'whale'])
    assert.equal(harness.stores.length, 10)
    assert.equal(harness.stores[0]?.lifeMs, 2 * REFRESH)
  })

  it('publishes nothing while the network needs no index', () => {
    const harness = new PublisherHarness()
    harness.add(item('blue'))
    harness.run(MINUTE, { ...PUBLISH_CONDITIONS, isIndexed: false })
    assert.deepEqual(harness.located, [])
  })

  it('publishes the rarest word of every file first', () => {
    const harness = new PublisherHarness()
    harness.add(...Array.from({ length: 30 }, (_, i) => item('holiday', `place${i}`)))
    harness.run(MINUTE)
    assert.equal(harness.words().length, 31)
    assert.equal(harness.words().at(-1), 'holiday')
  })

  it('publishes the twelve rarest words of a file', () => {
    const harness = new PublisherHarness()
    const rare = Array.from({ length: 12 }, (_, i) => `rare${i}`)
    harness.add(item('usual', ...rare), item('usual'))
    harness.run(MINUTE)
    assert.deepEqual(harness.stores.find(({ words }) => words === 'usual')?.items, ['usual'])
    assert.equal(harness.words().length, 13)
  })

  it('publishes five words per second, with a burst of ten', () => {
    const harness = new PublisherHarness()
    harness.add(
      item(...Array.from({ length: 12 }, (_, i) => `a${i}`)),
      item('b1', 'b2', 'b3', 'b4', 'b5', 'b6')
    )
    harness.run(1_000)
    assert.equal(harness.words().length, 10)
    harness.run(1_000)
    assert.equal(harness.words().length, 15)
  })

  it('spreads the republishing of its words over each refresh period, and reuses their index servers without a new lookup', () => {
    const harness = new PublisherHarness()
    harness.add(...Array.from({ length: 50 }, (_, i) => item(`word${i}`)))
    harness.run(MINUTE)
    harness.run(REFRESH)
    assert.equal(harness.located.length, 50)
    assert.equal(harness.words().length, 100)
    const again = harness.stores.filter(({ to, at }) => to === 1 && at > MINUTE).map(({ at }) => at)
    assert.ok(Math.max(...again) - Math.min(...again) > REFRESH / 4)
    harness.run(REFRESH)
    assert.equal(harness.words().length, 150)
  })

  it('republishes every record before it expires', () => {
    const harness = new PublisherHarness()
    harness.add(...Array.from({ length: 200 }, (_, i) => item(`word${i}`)))
    harness.run(4 * REFRESH)
    const last = new Map<string, { at: number; lifeMs: number }>()
    for (const { words, to, at, lifeMs } of harness.stores.filter(store => store.to === 1)) {
      const before = last.get(words)
      assert.ok(before === undefined || at < before.at + before.lifeMs, `${words} to ${to}`)
      last.set(words, { at, lifeMs })
    }
  })

  it('looks up a word’s index servers again soon if an index server names a closer server', () => {
    const harness = new PublisherHarness()
    harness.servers = [1, 2, 3, 4, 9]
    harness.closer = [5, 9, 3, 12]
    harness.add(item('blue'))
    harness.run(5_000)
    harness.servers = [1, 2, 3, 4, 5]
    harness.run(10_000)
    assert.equal(harness.located.length, 2)
    assert.deepEqual(new Set(harness.stores.slice(-5).map(({ to }) => to)), new Set([1, 2, 3, 4, 5]))
    harness.run(2 * REFRESH)
    assert.equal(harness.located.length, 2, 'nothing nearer is named any more')
  })

  it('backs off its lookups if a server reported as closer to the key is never found', () => {
    const harness = new PublisherHarness()
    harness.servers = [1, 2, 3, 4, 9]
    harness.closer = [5]
    harness.add(item('blue'))
    harness.run(REFRESH)
    const first = harness.located.length
    assert.ok(first >= 7 && first <= 9, `${first}`)
    harness.run(4 * REFRESH)
    assert.ok(harness.located.length <= first + 5, `${harness.located.length}`)
  })

  it('looks up a word’s index servers again soon if there are fewer than five', () => {
    const harness = new PublisherHarness()
    harness.servers = [1, 2]
    harness.add(item('blue'))
    harness.run(5_000)
    harness.servers = [1, 2, 3, 4, 5]
    harness.run(10_000)
    assert.deepEqual(new Set(harness.stores.map(({ to }) => to)), new Set([1, 2, 3, 4, 5]))
  })

  it('looks up a replacement soon if an index server fails', () => {
    const harness = new PublisherHarness()
    harness.add(item('blue'))
    harness.run(5_000)
    harness.verdict = (_words, to) => (to === 4 ? 'failed' : 'stored')
    harness.servers = [1, 2, 3, 5, 6]
    harness.run(REFRESH + 11_000)
    assert.equal(harness.located.length, 2)
    assert.ok(harness.stores.some(({ to }) => to === 6))
  })

  it('replaces a failed index server within seconds, even if its lookups had backed off during an earlier shortage of servers', () => {
    const harness = new PublisherHarness()
    harness.servers = [1, 2]
    harness.add(item('blue'))
    harness.run(REFRESH)
    harness.servers = [1, 2, 3, 4, 5]
    harness.run(3 * REFRESH)
    harness.verdict = (_words, to) => (to === 4 ? 'failed' : 'stored')
    harness.servers = [1, 2, 3, 5, 6]
    harness.run(2 * REFRESH)
    const lostAt = harness.stores.findLast(({ to }) => to === 4)?.at ?? 0
    const foundAt = harness.stores.find(({ to }) => to === 6)?.at ?? Infinity
    assert.ok(foundAt - lostAt <= 11_000, `${foundAt - lostAt} ms`)
  })

  it('keeps an index server that declines a request, and retries it soon', () => {
    const harness = new PublisherHarness()
    harness.verdict = (_words, to) => (to === 2 ? 'declined' : 'stored')
    harness.add(item('a'))
    harness.run(5_000)
    harness.verdict = () => 'stored'
    harness.run(MINUTE)
    const stores = harness.stores.filter(({ to }) => to === 2)
    assert.equal(stores.length, 2)
    assert.ok((stores[1]?.at ?? 0) <= 15_000)
  })

  it('retries soon if no index server was found', () => {
    const harness = new PublisherHarness()
    harness.servers = []
    harness.add(item('blue'))
    harness.run(5_000)
    harness.servers = [1, 2, 3, 4, 5]
    harness.run(5_000)
    assert.equal(harness.stores.length, 0)
    harness.run(10_000)
    assert.equal(harness.stores.length, 5)
  })

  it('republishes a quarter as often if all index servers respond that the file has `enough` providers', () => {
    const harness = new PublisherHarness()
    harness.verdict = words => (words.includes('popular') ? 'enough' : 'stored')
    harness.add(item('popular', 'singular'))
    harness.run(8 * REFRESH + MINUTE)
    const count = (word: string) => harness.words().filter(words => words === word).length
    assert.equal(count('popular'), 3)
    assert.ok(count('singular') >= 8)
  })

  it('publishes under a two-word key if both words are at their record limit', () => {
    const harness = new PublisherHarness()
    harness.verdict = words => (words.length === 1 && words[0] !== 'rare' ? 'full' : 'stored')
    harness.add(item('live', 'concert', 'rare'), item('live'))
    harness.run(MINUTE)
    assert.deepEqual(
      harness.words().filter(words => words.includes('+')),
      ['concert+live']
    )
    assert.deepEqual(harness.stores.find(({ words }) => words === 'concert+live')?.items, [
      'live concert rare'
    ])
    assert.equal(harness.publisher.sizes.pairs, 1)
  })

  it('withdraws a removed file from its one-word and two-word keys', () => {
    const harness = new PublisherHarness()
    harness.verdict = words => (words.length === 1 ? 'full' : 'stored')
    const removed = item('live', 'concert')
    harness.add(removed, item('live', 'show'))
    harness.run(MINUTE)
    harness.remove(removed)
    harness.run(MINUTE)
    const words = new Set(harness.withdrawn.map(each => each.words))
    assert.deepEqual(words, new Set(['live', 'concert', 'concert+live']))
    assert.ok(harness.withdrawn.every(({ items }) => items.join() === 'live concert'))
    assert.equal(harness.withdrawn.length, 15)
    assert.equal(harness.publisher.sizes.items, 1)
    const before = harness.stores.length
    harness.run(2 * REFRESH)
    assert.ok(harness.stores.slice(before).every(({ items }) => !items.includes('live concert')))
  })

  it('also withdraws records from servers closer to the key, to which records may have been handed over', () => {
    const harness = new PublisherHarness()
    const removed = item('blue')
    harness.add(removed)
    harness.run(5_000)
    harness.servers = [0, 1, 2, 3, 4]
    harness.remove(removed)
    harness.run(5_000)
    assert.deepEqual(harness.withdrawn.map(({ to }) => to).sort(), [0, 1, 2, 3, 4, 5])
    assert.equal(harness.publisher.sizes.words, 0)
  })

  it('also withdraws records from former index servers, until their records have expired', () => {
    const harness = new PublisherHarness()
    const removed = item('blue')
    harness.add(removed)
    harness.run(5_000)
    harness.servers = [-5, -4, -3, -2, -1]
    harness.closer = [-5]
    harness.run(REFRESH + MINUTE)
    harness.closer = []
    harness.remove(removed)
    harness.run(5_000)
    assert.deepEqual(
      harness.withdrawn.map(({ to }) => to).sort((a, b) => a - b),
      [-5, -4, -3, -2, -1, 1, 2, 3, 4, 5]
    )
    harness.withdrawn.length = 0
    harness.add(removed)
    harness.run(3 * REFRESH)
    harness.remove(removed)
    harness.run(5_000)
    assert.deepEqual(
      harness.withdrawn.map(({ to }) => to).sort((a, b) => a - b),
      [-5, -4, -3, -2, -1]
    )
  })

  it('withdraws records from at most the last fifteen index servers, however often they change', () => {
    const harness = new PublisherHarness()
    const removed = item('blue')
    harness.closer = [1]
    harness.add(removed)
    // All servers but one change with each lookup: after 10 s, then 20 s, and so on.
    for (const [i, pauseMs] of [5_000, 10_000, 20_000, 40_000].entries()) {
      harness.servers = [0, ...[1, 2, 3, 4].map(peer => 100 * (5 - i) + peer)]
      harness.run(pauseMs)
    }
    assert.equal(new Set(harness.stores.map(({ to }) => to)).size, 1 + 16)
    harness.remove(removed)
    harness.run(5_000)
    assert.equal(harness.withdrawn.length, MAX_REMEMBERED_SERVERS)
    assert.ok(harness.withdrawn.some(({ to }) => to === 0))
    assert.ok(harness.withdrawn.every(({ to }) => to !== 501 && to !== 502))
  })

  it('withdraws records even if the network no longer needs an index', () => {
    const harness = new PublisherHarness()
    const removed = item('blue')
    harness.add(removed, { ...item('blue'), id: 'other' })
    harness.run(5_000)
    const storeCount = harness.stores.length
    harness.remove(removed)
    harness.run(5_000, { ...PUBLISH_CONDITIONS, isIndexed: false })
    assert.equal(harness.withdrawn.length, 5)
    assert.equal(harness.stores.length, storeCount)
  })

  it('sends no withdrawal for a file that is removed before being published, or is removed and immediately added again', () => {
    const harness = new PublisherHarness()
    const toggled = item('blue')
    harness.add(toggled)
    harness.remove(toggled)
    harness.run(5_000)
    assert.equal(harness.located.length, 0)
    harness.add(toggled)
    harness.run(5_000)
    harness.remove(toggled)
    harness.add(toggled)
    harness.run(5_000)
    assert.deepEqual(harness.withdrawn, [])
  })

  it('promptly publishes a new file under an already published word', () => {
    const harness = new PublisherHarness()
    harness.add(item('blue', 'one'))
    harness.run(MINUTE)
    harness.add(item('blue', 'two'))
    harness.run(2_000)
    assert.deepEqual(harness.stores.findLast(({ words }) => words === 'blue')?.items, [
      'blue one',
      'blue two'
    ])
  })

  it('promptly publishes a file that was added while its word’s request was in flight', () => {
    const harness = new PublisherHarness()
    const { publisher } = harness
    harness.add(item('blue', 'one'))
    const [locate] = publisher.tick(0, PUBLISH_CONDITIONS) as [Command]
    assert.equal(locate.kind, 'locate')
    const key = locate.key
    publisher.onServersLocated(key, [1], 0)
    harness.add(item(key, 'three'))
    publisher.onStored(key, 1, { verdicts: ['stored'], closer: [] }, 10)
    harness.now = 1_000
    harness.run(2_000)
    assert.ok(harness.stores.find(({ words }) => words === key)?.items.includes(`${key} three`))
  })

  it('sends as many records in one request as fit into a frame', () => {
    const harness = new PublisherHarness()
    harness.servers = [1]
    harness.add(...Array.from({ length: 150 }, (_, i) => ({ ...item('blue'), id: `${i}` })))
    harness.run(5_000)
    assert.deepEqual(
      harness.stores.map(({ items }) => items.length),
      [64, 64, 22]
    )
    const long = new PublisherHarness()
    long.servers = [1]
    long.add(...Array.from({ length: 30 }, (_, i) => ({ ...item('blue'), id: `${i}`, bytes: 5_000 })))
    long.run(5_000)
    assert.deepEqual(
      long.stores.map(({ items }) => items.length),
      [11, 11, 8]
    )
  })

  it('limits the number of published words and files', () => {
    const harness = new PublisherHarness()
    harness.add(
      ...Array.from({ length: 3_000 }, (_, i) => item(...['a', 'b', 'c', 'd'].map(word => `${word}${i}`)))
    )
    const { words, items } = harness.publisher.sizes
    assert.deepEqual([words, items], [MAX_PUBLISHED_KEYS, 2_000])
  })

  it('limits the number of two-word keys, and frees capacity when files are removed @slow', () => {
    const harness = new PublisherHarness()
    harness.verdict = words => (words.length === 1 ? 'full' : 'stored')
    // The 12 words of a file form 66 pairs.
    const files = Array.from({ length: 17 }, (_, i) =>
      item(...Array.from({ length: 12 }, (_, j) => `w${i}.${j}`))
    )
    harness.add(...files)
    harness.run(10 * MINUTE)
    assert.deepEqual(harness.publisher.sizes, {
      words: 204,
      pairs: MAX_PUBLISHED_WORD_PAIRS,
      items: 17,
      full: 204
    })
    harness.remove(...files.slice(0, 2))
    harness.run(2 * REFRESH)
    assert.equal(harness.publisher.sizes.pairs, 15 * 66)
  })

  it('publishes the newest files if there are too many, and withdraws the oldest @slow', () => {
    const harness = new PublisherHarness()
    const file = (id: string, modified: number): Item => ({ id, words: [id], modified })
    harness.add(...Array.from({ length: MAX_PUBLISHED_ITEMS }, (_, i) => file(`old ${i}`, 1_000 + i)))
    harness.run(20 * MINUTE)
    harness.add(file('new', 9_000), file('ancient', 1))
    harness.run(MINUTE)
    assert.equal(harness.publisher.sizes.items, MAX_PUBLISHED_ITEMS)
    assert.deepEqual([...new Set(harness.withdrawn.map(({ words }) => words))], ['old 0'])
    assert.ok(harness.words().includes('new'))
    assert.ok(!harness.words().includes('ancient'))
  })

  it('limits the number of files per word', () => {
    const harness = new PublisherHarness()
    harness.servers = [1]
    harness.add(...Array.from({ length: 500 }, (_, i) => ({ ...item('common'), id: `${i}` })))
    harness.run(5_000)
    assert.equal(harness.stores.flatMap(each => each.items).length, 200)
  })
})
