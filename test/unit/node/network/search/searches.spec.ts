import assert from 'node:assert/strict'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { SearchRequest } from '../../../../../src/node/api/api.ts'
import { NodeError } from '../../../../../src/node/api/errors.ts'
import {
  MAX_RUNNING_SEARCHES,
  type SearchesOptions
} from '../../../../../src/node/network/search/searches.ts'
import type { IndexQueryRunner } from '../../../../../src/node/network/word-index/index-query-runner.ts'
import type { IndexHit } from '../../../../../src/wire/index-message.ts'
import { hitOf, line, peerId } from '../../../search/flood/virtual-network.ts'
import { VirtualSearches } from './virtual-searches.ts'

/** A word index without servers. `isNeeded` marks the network as large, so searches probe the neighbours. */
const NO_SERVERS: NonNullable<SearchesOptions['index']> = {
  isNeeded: true,
  canLookUp: () => false,
  localHits: () => [],
  lookUp: () => assert.fail('the index was asked'),
  request: () => assert.fail('a server was asked')
}

const filesOf = (...files: number[]) => files.map(file => hitOf(file).entry)
const THIRTY = filesOf(...Array.from({ length: 30 }, (_, i) => i))

describe('Searches', () => {
  const started = new AsyncDisposableStack()
  after(() => started.disposeAsync())

  /**
   * Returns a chain of nodes that know no heads.
   *
   * @param options - the options of the first node
   */
  function chainOf(
    count: number,
    options: Partial<SearchesOptions> = { index: NO_SERVERS }
  ): VirtualSearches {
    return started.use(
      new VirtualSearches(count, line(count), { optionsOf: node => (node === 0 ? options : {}) })
    )
  }

  it("sends no messages if this node's own files give enough hits", async () => {
    const net = chainOf(2)
    net.node(0).share(THIRTY)
    const searched = await net.search({ text: 'file' })
    assert.equal(searched.hits.length, 30)
    assert.deepEqual(searched.hits[0]?.providers, [
      { peerId: peerId(0), nickname: 'n0', how: 'own', confirmed: true }
    ])
    assert.equal(net.sent.length, 0)
  })

  it("returns a neighbour's own file as a confirmed hit", async () => {
    const net = chainOf(2)
    net.node(1).share(filesOf(7))
    const [hit] = (await net.search({ text: 'file 7' })).hits
    assert.equal(hit?.stage, 'neighbours')
    assert.deepEqual(hit?.providers, [
      { peerId: peerId(1), nickname: 'n1', how: 'known', confirmed: true, path: hit?.path }
    ])
  })

  it("returns a neighbour's cached entry for another provider as an unconfirmed hit", async () => {
    const net = chainOf(2)
    net.node(1).store.putPage(peerId(5), 'page', [hitOf(7).entry])
    const [hit] = (await net.search({ text: 'file 7' })).hits
    assert.deepEqual(hit?.providers, [
      { peerId: peerId(5), nickname: '', how: 'known', confirmed: false, path: hit?.path }
    ])
  })

  it('keeps trusting an honest neighbour across repeated searches', async () => {
    const net = chainOf(2)
    const name = 'blue whale song.txt'
    net.node(1).store.putPage(peerId(1), 'page', [{ ...hitOf(7).entry, name, path: name }])
    for (let i = 0; i < 5; i++) {
      const hits = (await net.search({ text: 'blue whale song' })).hits
      assert.equal(hits[0]?.name, name)
    }
  })

  it('finds a long title, and matches only names that contain all of its words', async () => {
    const net = chainOf(2)
    const title = 'The Lord of the Rings The Fellowship of the Ring Extended Edition 2001'
    const entries = [`${title}.mkv`, `${title.replace('Lord', 'Making')}.mkv`].map((name, i) => {
      return { ...hitOf(i).entry, name, path: name }
    })
    net.node(1).store.putPage(peerId(1), 'page', entries)
    const hits = (await net.search({ text: title })).hits
    assert.deepEqual(
      hits.map(({ name }) => name),
      [`${title}.mkv`]
    )
  })

  it('floods to distant nodes, and reports exact message counts', async () => {
    const net = chainOf(5)
    net.node(4).share(filesOf(7))
    const searched = await net.search({ text: 'file 7', strategy: 'flood' })
    assert.equal(searched.hits[0]?.stage, 'flood')
    const flood = searched.done.stages.at(-1)
    // 4 forwarded queries, 4 reports, and the hit on each of the 4 links.
    assert.deepEqual([flood?.messages, flood?.nodes, flood?.duplicates], [12, 4, 0])
    assert.equal(net.sent.length, 12)
    assert.equal(searched.done.truncated, false)
  })

  it("returns only each node's own files, not cached entries, with the strategy `flood`", async () => {
    const net = chainOf(2)
    net.node(0).share(filesOf(1))
    net.node(1).share(filesOf(2))
    net.node(0).store.putPage(peerId(9), 'page', [hitOf(3).entry])
    net.node(1).store.putPage(peerId(9), 'page', [hitOf(4).entry])
    const searched = await net.search({ text: 'file', strategy: 'flood', ttl: 1 })
    assert.deepEqual(
      searched.hits.map(({ name, stage }) => `${name} ${stage}`),
      ['file 1 0.txt catalogue', 'file 2 0.txt flood']
    )
  })

  it('floods if the query to its neighbours finds nothing', async () => {
    const net = chainOf(3)
    net.node(2).share(filesOf(7))
    const searched = await net.search({ text: 'file 7' })
    assert.deepEqual(
      searched.done.stages.map(({ stage, hits }) => [stage, hits]),
      [
        ['catalogue', 0],
        ['neighbours', 0],
        ['flood', 1]
      ]
    )
  })

  it('drops hits that do not match the query', async () => {
    const net = chainOf(2)
    net.node(1).share(filesOf(7))
    const [query] = (await net.search({ text: 'file' })).hits
    assert.equal(query?.name, 'file 7 0.txt')
    net.node(1).store.dropProvider(peerId(1))
    net.node(1).store.search = () => ({ matches: [{ provider: peerId(1), entry: hitOf(8).entry }] })
    assert.deepEqual((await net.search({ text: 'elephant', ttl: 1 })).hits, [])
    assert.equal(net.node(0).searches.stats()['hit-not-matching'], 1)
  })

  it('checks providers from the catalog cache while querying the neighbours, and marks a provider as `denied` if it lacks the file', async () => {
    const checked: string[] = []
    const providers = {
      has: async (peer: string) => {
        checked.push(peer)
        return checked.length === 2
      }
    }
    const net = chainOf(2, { index: NO_SERVERS, providers })
    for (const peer of [5, 6, 7]) net.node(0).store.putPage(peerId(peer), 'page', [hitOf(7).entry])
    const searched = await net.search({ text: 'file 7' })
    assert.equal(checked.length, 2)
    const unchecked = [5, 6, 7].map(peerId).find(peer => !checked.includes(peer))
    const last = searched.events.findLast(event => event.type === 'hit-updated')
    assert.deepEqual(
      last?.type === 'hit-updated' && last.providers.map(each => [each.peerId, each.confirmed, each.denied]),
      [
        [checked[1], true, undefined],
        [unchecked, false, undefined],
        [checked[0], false, true]
      ]
    )
  })

  it('checks no provider and ends immediately if it has only cached hits and no neighbours', async () => {
    const providers = { has: async () => assert.fail('somebody was asked') }
    const net = chainOf(1, { index: NO_SERVERS, providers })
    net.node(0).store.putPage(peerId(5), 'page', [hitOf(7).entry])
    const searched = await net.search({ text: 'file 7' })
    assert.deepEqual([searched.events.length, searched.done.elapsedMs], [2, 0])
  })

  it('cancels the flood and stops its timer when the caller stops iterating', async () => {
    const net = chainOf(4)
    net.node(0).share(filesOf(1))
    const search = net
      .node(0)
      .searches.search({ text: 'file', strategy: 'flood' }, { signal: new AbortController().signal })
    for await (const event of search) if (event.type === 'hit') break
    assert.equal(net.sent.at(-1)?.message.type, 'cancel')
    await net.advance(5_000)
    assert.equal(net.isTicking, false)
  })

  it('rejects with the abort reason of its signal', async () => {
    const net = chainOf(2)
    const control = new AbortController()
    const search = net.node(0).searches.search({ text: 'file' }, { signal: control.signal })
    const next = search[Symbol.asyncIterator]().next()
    control.abort(new Error('enough of it'))
    await assert.rejects(next, { message: 'enough of it' })
  })

  describe('with a word index', () => {
    it('reports `wholeWordsOnly` when a prefix search has to query a large network, but not when local hits suffice or the network is small', async () => {
      const net = chainOf(2, { index: fakeIndex([], 2).index })
      net.node(0).share(THIRTY)
      assert.equal((await net.search({ text: 'whal*' })).done.wholeWordsOnly, true)
      assert.equal((await net.search({ text: 'fil*' })).done.wholeWordsOnly, undefined)
      assert.equal((await chainOf(2, {}).search({ text: 'whal*' })).done.wholeWordsOnly, undefined)
    })

    const provider = (number: number) => ({ peer: peerId(number), nickname: `n${number}` })
    const hits = (file: number, ...providers: number[]): IndexHit[] => [
      { entry: hitOf(file).entry, providers: providers.map(provider) }
    ]
    /** Returns a fake index that delivers `responses` on the first tick and logs its calls in `done`. */
    function fakeIndex(
      responses: Array<{ from: number; hits: IndexHit[] }>,
      holders: number,
      held: IndexHit[] = []
    ) {
      const done: string[] = []
      const index: NonNullable<SearchesOptions['index']> = {
        isNeeded: true,
        canLookUp: (_query, always) => {
          done.push(always ? 'can, always' : 'can')
          return true
        },
        localHits: () => held,
        request: () => Promise.reject(new Error('nobody answers')),
        lookUp: (_query, handlers, signal) => {
          signal.addEventListener('abort', () => done.push('ended'))
          let hasBegun = false
          const tick = (): void => {
            if (hasBegun) return
            hasBegun = true
            for (const { from, hits: given } of responses) {
              handlers.onSent(50)
              done.push(`${handlers.onHits(peerId(from), given, 100)} of ${given.length} agreed`)
            }
            handlers.onDone(holders)
          }
          return { tick } as IndexQueryRunner
        }
      }
      return { index, done }
    }

    it('returns hits from index servers, and marks a provider as confirmed only if that provider sent the hit itself', async () => {
      const { index, done } = fakeIndex(
        [
          { from: 8, hits: hits(7, 9, 5) },
          { from: 9, hits: hits(7, 9, 0) }
        ],
        3
      )
      const net = chainOf(2, { index })
      const searched = await net.search({ text: 'file 7' })
      assert.deepEqual(
        searched.hits.map(({ stage, providers }) => [stage, providers]),
        [
          [
            'index',
            [
              { peerId: peerId(9), nickname: 'n9', how: 'index', confirmed: true },
              { peerId: peerId(5), nickname: 'n5', how: 'index', confirmed: false }
            ]
          ]
        ]
      )
      const stage = searched.done.stages.find(each => each.stage === 'index')
      assert.deepEqual([stage?.messages, stage?.bytes, stage?.hits], [4, 300, 1])
      assert.deepEqual(done, ['can', '0 of 1 agreed', '1 of 1 agreed', 'ended'])
    })

    it('drops and counts index hits that do not match the query', async () => {
      const { index, done } = fakeIndex([{ from: 8, hits: hits(8, 9) }], 3)
      const net = chainOf(1, { index })
      assert.deepEqual((await net.search({ text: 'elephant' })).hits, [])
      assert.deepEqual(done, ['can', '0 of 1 agreed', 'ended'])
      assert.equal(net.node(0).searches.stats()['index-hit-not-matching'], 1)
    })

    it('returns matches from the index records that this node stores, and attributes them to the local catalog stage of the search', async () => {
      const { index } = fakeIndex([], 3, hits(7, 9))
      const [hit] = (await chainOf(1, { index }).search({ text: 'file 7' })).hits
      assert.deepEqual([hit?.stage, hit?.providers[0]?.how], ['catalogue', 'index'])
    })

    it('skips the index with the strategy `flood`, and always uses it with the strategy `index`', async () => {
      const { index, done } = fakeIndex([], 0)
      const net = chainOf(2, { index })
      await net.search({ text: 'file', strategy: 'flood' })
      assert.deepEqual(done, [])
      await net.search({ text: 'file', strategy: 'index' })
      assert.deepEqual(done, ['can, always', 'ended'])
    })
  })

  const bad: Array<{ field: string; request: SearchRequest }> = [
    { field: 'text', request: { text: '  ' } },
    { field: 'text', request: { text: 'size:>big' } },
    { field: 'text', request: { text: 'half \ud83d' } },
    { field: 'ttl', request: { text: 'x', ttl: 8 } },
    { field: 'ttl', request: { text: 'x', ttl: 0 } },
    { field: 'limit', request: { text: 'x', limit: 0 } },
    { field: 'limit', request: { text: 'x', limit: 2.5 } },
    { field: 'timeoutMs', request: { text: 'x', timeoutMs: -1 } },
    { field: 'strategy', request: { text: 'x', strategy: 'magic' as never } }
  ]
  for (const { field, request } of bad) {
    it(`synchronously rejects ${JSON.stringify(request)} with an error for the field ${field}`, () => {
      const { signal } = new AbortController()
      assert.throws(
        () => chainOf(1).node(0).searches.search(request, { signal }),
        (err: NodeError) =>
          err instanceof NodeError && err.fault.code === 'bad-input' && err.fault.field === field
      )
    })
  }

  it('continues other searches when one search throws', async () => {
    const errors: unknown[] = []
    const failing = {
      isNeeded: true,
      canLookUp: ({ text }: { text: string }) => text === 'bad',
      localHits: () => [],
      lookUp: () => ({ tick: throwing }) as unknown as IndexQueryRunner,
      request: throwing
    }
    let isBroken = false
    function throwing(): never {
      if (isBroken) throw new Error('the disk is gone')
      return undefined as never
    }
    const net = chainOf(2, { index: failing, onError: error => errors.push(error) })
    net.node(1).share(filesOf(7))
    const bad = net.begin({ text: 'bad', timeoutMs: 1_000 })
    await nextTurn()
    isBroken = true
    await net.advance(500)
    assert.equal((await net.search({ text: 'file 7' })).hits.length, 1)
    assert.match(String(errors[0]), /the disk is gone/)
    isBroken = false
    assert.equal((await net.runUntil(bad)).hits.length, 0)
  })

  it('does not respond to a neighbour that has exhausted its CPU budget elsewhere, e.g. on index requests', async () => {
    const net = chainOf(2)
    net.node(1).share(filesOf(7))
    const searchOnce = () => net.search({ text: 'file 7', ttl: 1 })
    assert.equal((await searchOnce()).hits.length, 1)
    for (let i = 0; i < 20; i++) net.node(1).budget.recordUsage(peerId(0), 40, net.now)
    assert.equal((await searchOnce()).hits.length, 0)
  })

  it('limits the number of concurrent searches', async () => {
    const net = chainOf(2)
    const control = new AbortController()
    const search = () => net.node(0).searches.search({ text: 'file' }, { signal: control.signal })
    const running = Array.from({ length: MAX_RUNNING_SEARCHES }, () =>
      search()[Symbol.asyncIterator]().next()
    )
    await nextTurn()
    assert.throws(search, /64 searches are already running/)
    control.abort()
    await Promise.allSettled(running)
    assert.doesNotThrow(search)
  })
})
