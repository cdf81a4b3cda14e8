import assert from 'node:assert/strict'
import type { SearchRequest } from '../../../../src/node/api/api.ts'
import { NodeError } from '../../../../src/node/api/errors.ts'
import { MAX_RUNNING_SEARCHES, type SearchesOptions } from '../../../../src/node/search/searches.ts'
import type { IndexRun } from '../../../../src/node/word-index/index-run.ts'
import type { IndexHit } from '../../../../src/wire/index-message.ts'
import { hitOf, line, peerId } from '../../search/flood/virtual-network.ts'
import { VirtualSearches } from './virtual-searches.ts'

/** An index with nobody to ask. It makes a network large, where neighbours are probed. */
const NO_SERVERS: NonNullable<SearchesOptions['index']> = {
  isNeeded: true,
  canLookUp: () => false,
  known: () => [],
  lookUp: () => assert.fail('the index was asked'),
  ask: () => assert.fail('a server was asked')
}

const filesOf = (...files: number[]) => files.map(file => hitOf(file).entry)
const THIRTY = filesOf(...Array.from({ length: 30 }, (_, i) => i))

describe('Searches', () => {
  const started = new AsyncDisposableStack()
  after(() => started.disposeAsync())

  /** Nodes in a line that know no heads. @param options - of the first one */
  function rowOf(count: number, options: Partial<SearchesOptions> = { index: NO_SERVERS }): VirtualSearches {
    return started.use(
      new VirtualSearches(count, line(count), { optionsOf: node => (node === 0 ? options : {}) })
    )
  }

  it('finds own files without a message when that is enough', async () => {
    const row = rowOf(2)
    row.node(0).share(THIRTY)
    const searched = await row.search({ text: 'file' })
    assert.equal(searched.hits.length, 30)
    assert.deepEqual(searched.hits[0]?.providers, [
      { peerId: peerId(0), nickname: 'n0', how: 'own', confirmed: true }
    ])
    assert.equal(row.sent.length, 0)
  })

  it('finds a file of a neighbour, which confirms that it has it', async () => {
    const row = rowOf(2)
    row.node(1).share(filesOf(7))
    const [hit] = (await row.search({ text: 'file 7' })).hits
    assert.equal(hit?.stage, 'neighbours')
    assert.deepEqual(hit?.providers, [
      { peerId: peerId(1), nickname: 'n1', how: 'known', confirmed: true, path: hit?.path }
    ])
  })

  it('finds what a neighbour knows of others, unconfirmed', async () => {
    const row = rowOf(2)
    row.node(1).store.putPage(peerId(5), 'page', [hitOf(7).entry])
    const [hit] = (await row.search({ text: 'file 7' })).hits
    assert.deepEqual(hit?.providers, [
      { peerId: peerId(5), nickname: '', how: 'known', confirmed: false, path: hit?.path }
    ])
  })

  it('believes a neighbour that tells the truth', async () => {
    const row = rowOf(2)
    const name = 'blue whale song.txt'
    row.node(1).store.putPage(peerId(1), 'page', [{ ...hitOf(7).entry, name, path: name }])
    for (let i = 0; i < 5; i++) {
      const hits = (await row.search({ text: 'blue whale song' })).hits
      assert.equal(hits[0]?.name, name)
    }
  })

  it('finds a title of any length, and only names that have all of it', async () => {
    const row = rowOf(2)
    const title = 'The Lord of the Rings The Fellowship of the Ring Extended Edition 2001'
    const entries = [`${title}.mkv`, `${title.replace('Lord', 'Making')}.mkv`].map((name, i) => {
      return { ...hitOf(i).entry, name, path: name }
    })
    row.node(1).store.putPage(peerId(1), 'page', entries)
    const hits = (await row.search({ text: title })).hits
    assert.deepEqual(
      hits.map(({ name }) => name),
      [`${title}.mkv`]
    )
  })

  it('floods for what the neighbours do not know, and counts exactly', async () => {
    const row = rowOf(5)
    row.node(4).share(filesOf(7))
    const searched = await row.search({ text: 'file 7', strategy: 'flood' })
    assert.equal(searched.hits[0]?.stage, 'flood')
    const flood = searched.done.stages.at(-1)
    // 4 copies, 4 reports, and the hit on each of 4 links.
    assert.deepEqual([flood?.messages, flood?.nodes, flood?.duplicates], [12, 4, 0])
    assert.equal(row.sent.length, 12)
    assert.equal(searched.done.truncated, false)
  })

  it('shows own files only, and asks others for theirs, in a classic flood', async () => {
    const row = rowOf(2)
    row.node(0).share(filesOf(1))
    row.node(1).share(filesOf(2))
    row.node(0).store.putPage(peerId(9), 'page', [hitOf(3).entry])
    row.node(1).store.putPage(peerId(9), 'page', [hitOf(4).entry])
    const searched = await row.search({ text: 'file', strategy: 'flood', ttl: 1 })
    assert.deepEqual(
      searched.hits.map(({ name, stage }) => `${name} ${stage}`),
      ['file 1 0.txt catalogue', 'file 2 0.txt flood']
    )
  })

  it('floods after an empty probe', async () => {
    const row = rowOf(3)
    row.node(2).share(filesOf(7))
    const searched = await row.search({ text: 'file 7' })
    assert.deepEqual(
      searched.done.stages.map(({ stage, hits }) => [stage, hits]),
      [
        ['catalogue', 0],
        ['neighbours', 0],
        ['flood', 1]
      ]
    )
  })

  it('does not show hits that do not fit the query', async () => {
    const row = rowOf(2)
    row.node(1).share(filesOf(7))
    const [query] = (await row.search({ text: 'file' })).hits
    assert.equal(query?.name, 'file 7 0.txt')
    row.node(1).store.dropProvider(peerId(1))
    row.node(1).store.search = () => ({ offers: [{ provider: peerId(1), entry: hitOf(8).entry }] })
    assert.deepEqual((await row.search({ text: 'elephant', ttl: 1 })).hits, [])
    assert.equal(row.node(0).searches.stats()['hit-not-matching'], 1)
  })

  it('asks a provider of what it knows, while it asks the neighbours, and tells who denies', async () => {
    const asked: string[] = []
    const providers = {
      has: async (peer: string) => {
        asked.push(peer)
        return asked.length === 2
      }
    }
    const row = rowOf(2, { index: NO_SERVERS, providers })
    for (const peer of [5, 6, 7]) row.node(0).store.putPage(peerId(peer), 'page', [hitOf(7).entry])
    const searched = await row.search({ text: 'file 7' })
    assert.equal(asked.length, 2)
    const untold = [5, 6, 7].map(peerId).find(peer => !asked.includes(peer))
    const last = searched.events.findLast(event => event.type === 'hit-updated')
    assert.deepEqual(
      last?.type === 'hit-updated' && last.providers.map(each => [each.peerId, each.confirmed, each.denied]),
      [
        [asked[1], true, undefined],
        [untold, false, undefined],
        [asked[0], false, true]
      ]
    )
  })

  it('asks nobody when what it knows is all there is', async () => {
    const providers = { has: async () => assert.fail('somebody was asked') }
    const row = rowOf(1, { index: NO_SERVERS, providers })
    row.node(0).store.putPage(peerId(5), 'page', [hitOf(7).entry])
    const searched = await row.search({ text: 'file 7' })
    assert.deepEqual([searched.events.length, searched.done.elapsedMs], [2, 0])
  })

  it('cancels when nobody listens any more, and then nothing ticks', async () => {
    const row = rowOf(4)
    row.node(0).share(filesOf(1))
    const search = row
      .node(0)
      .searches.search({ text: 'file', strategy: 'flood' }, { signal: new AbortController().signal })
    for await (const event of search) if (event.type === 'hit') break
    assert.equal(row.sent.at(-1)?.message.type, 'cancel')
    await row.pass(5_000)
    assert.equal(row.isTicking, false)
  })

  it('ends with the reason of its signal', async () => {
    const row = rowOf(2)
    const control = new AbortController()
    const search = row.node(0).searches.search({ text: 'file' }, { signal: control.signal })
    const next = search[Symbol.asyncIterator]().next()
    control.abort(new Error('enough of it'))
    await assert.rejects(next, { message: 'enough of it' })
  })

  describe('with a word index', () => {
    it('says that parts of words were looked for nearby only, once others were asked', async () => {
      const row = rowOf(2, { index: fakeIndex([], 2).index })
      row.node(0).share(THIRTY)
      assert.equal((await row.search({ text: 'whal*' })).done.wholeWordsOnly, true)
      assert.equal((await row.search({ text: 'fil*' })).done.wholeWordsOnly, undefined)
      assert.equal((await rowOf(2, {}).search({ text: 'whal*' })).done.wholeWordsOnly, undefined)
    })

    const provider = (number: number) => ({ peer: peerId(number), nickname: `n${number}` })
    const hits = (file: number, ...providers: number[]): IndexHit[] => [
      { entry: hitOf(file).entry, providers: providers.map(provider) }
    ]
    /** Gives these answers at once; what it did is told in `done`. */
    function fakeIndex(
      answers: Array<{ from: number; hits: IndexHit[] }>,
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
        known: () => held,
        ask: () => Promise.reject(new Error('nobody answers')),
        lookUp: (_query, handlers, signal) => {
          signal.addEventListener('abort', () => done.push('ended'))
          let hasBegun = false
          const tick = (): void => {
            if (hasBegun) return
            hasBegun = true
            for (const { from, hits: given } of answers) {
              handlers.onSent(50)
              done.push(`${handlers.onHits(peerId(from), given, 100)} of ${given.length} agreed`)
            }
            handlers.onDone(holders)
          }
          return { tick } as IndexRun
        }
      }
      return { index, done }
    }

    it('finds what holders keep, confirmed only by a provider itself', async () => {
      const { index, done } = fakeIndex(
        [
          { from: 8, hits: hits(7, 9, 5) },
          { from: 9, hits: hits(7, 9, 0) }
        ],
        3
      )
      const row = rowOf(2, { index })
      const searched = await row.search({ text: 'file 7' })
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

    it('does not show what does not fit, and counts it', async () => {
      const { index, done } = fakeIndex([{ from: 8, hits: hits(8, 9) }], 3)
      const row = rowOf(1, { index })
      assert.deepEqual((await row.search({ text: 'elephant' })).hits, [])
      assert.deepEqual(done, ['can', '0 of 1 agreed', 'ended'])
      assert.equal(row.node(0).searches.stats()['index-hit-not-matching'], 1)
    })

    it('shows at once what this node keeps for others itself', async () => {
      const { index } = fakeIndex([], 3, hits(7, 9))
      const [hit] = (await rowOf(1, { index }).search({ text: 'file 7' })).hits
      assert.deepEqual([hit?.stage, hit?.providers[0]?.how], ['catalogue', 'index'])
    })

    it('does not ask it in a classic flood, and asks it in any network with the strategy index', async () => {
      const { index, done } = fakeIndex([], 0)
      const row = rowOf(2, { index })
      await row.search({ text: 'file', strategy: 'flood' })
      assert.deepEqual(done, [])
      await row.search({ text: 'file', strategy: 'index' })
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
    it(`refuses ${JSON.stringify(request)} at once and names ${field}`, () => {
      const { signal } = new AbortController()
      assert.throws(
        () => rowOf(1).node(0).searches.search(request, { signal }),
        (err: NodeError) =>
          err instanceof NodeError && err.fault.code === 'bad-input' && err.fault.field === field
      )
    })
  }

  it('goes on with the others when one search fails on the way', async () => {
    const errors: unknown[] = []
    const failing = {
      isNeeded: true,
      canLookUp: ({ text }: { text: string }) => text === 'bad',
      known: () => [],
      lookUp: () => ({ tick: throwing }) as unknown as IndexRun,
      ask: throwing
    }
    let isBroken = false
    function throwing(): never {
      if (isBroken) throw new Error('the disk is gone')
      return undefined as never
    }
    const row = rowOf(2, { index: failing, onError: error => errors.push(error) })
    row.node(1).share(filesOf(7))
    const bad = row.begin({ text: 'bad', timeoutMs: 1_000 })
    const good = row.search({ text: 'file 7' })
    isBroken = true
    assert.equal((await good).hits.length, 1)
    assert.match(String(errors[0]), /the disk is gone/)
    isBroken = false
    assert.equal((await row.until(bad)).hits.length, 0)
  })

  it('leaves a neighbour unanswered that used its time up elsewhere, such as at the index', async () => {
    const row = rowOf(2)
    row.node(1).share(filesOf(7))
    const ask = () => row.search({ text: 'file 7', ttl: 1 })
    assert.equal((await ask()).hits.length, 1)
    for (let i = 0; i < 20; i++) row.node(1).budget.spent(peerId(0), 40, row.now)
    assert.equal((await ask()).hits.length, 0)
  })

  it('runs a bounded number of searches at the same time', async () => {
    const row = rowOf(2)
    const control = new AbortController()
    const search = () => row.node(0).searches.search({ text: 'file' }, { signal: control.signal })
    const running = Array.from({ length: MAX_RUNNING_SEARCHES }, () =>
      search()[Symbol.asyncIterator]().next()
    )
    assert.throws(search, /64 searches are already running/)
    control.abort()
    await Promise.allSettled(running)
    assert.doesNotThrow(search)
  })
})
