import assert from 'node:assert/strict'
import type { Hit } from '../../../../src/search/index.ts'
import {
  done,
  hitOf,
  hitsFrom,
  initialState,
  queriesOf,
  report,
  SELF,
  type SessionStep,
  session
} from './session-fixture.ts'

describe('SearchSession: stages', () => {
  it('shows catalog hits immediately, then queries the neighbours with ttl 1', () => {
    const step = session().begin(initialState([hitOf('a', SELF), hitOf('b')]))
    assert.deepEqual(
      step.events.map(event => event.type === 'hit' && [event.row, event.cid, event.stage, event.elapsedMs]),
      [
        [1, 'a', 'catalogue', 0],
        [2, 'b', 'catalogue', 0]
      ]
    )
    assert.deepEqual(queriesOf(step), [{ ttl: 1, budget: 512, report: false, ownOnly: false }])
  })

  it('ends after the neighbour stage if there are hits', () => {
    const search = session()
    search.begin(initialState([hitOf('a')]))
    search.asked({ queries: 3, bytes: 90 })
    search.hits([hitOf('b', 'bob')], 100, 20)
    assert.equal(done(search.tick(199)), undefined)
    const end = done(search.tick(200))
    assert.deepEqual(end, {
      type: 'done',
      hits: 2,
      truncated: false,
      stages: [
        { stage: 'catalogue', messages: 0, bytes: 0, hits: 1, elapsedMs: 0 },
        { stage: 'neighbours', messages: 4, bytes: 190, hits: 1, elapsedMs: 200, peersByHop: [3] }
      ],
      elapsedMs: 200,
      coverage: { providers: 0, covered: 0, files: 0, filesCovered: 0 },
      gaps: [],
      wholeWordsOnly: true
    })
  })

  it('floods when nothing was found', () => {
    const search = session()
    search.begin(initialState())
    const flood = search.tick(200)
    assert.deepEqual(queriesOf(flood), [{ ttl: 7, budget: 512, report: true, ownOnly: false }])
    search.hits([hitOf('a', 'bob')], 100, 300)
    const end = done(search.ended(report, 400))
    assert.deepEqual(end?.stages.at(-1), {
      stage: 'flood',
      messages: 16,
      bytes: 800,
      hits: 1,
      elapsedMs: 200,
      nodes: 5,
      duplicates: 2,
      peersUntold: 5
    })
  })

  it('floods immediately with the requested ttl if the `wide` option is set, even if the catalog has hits', () => {
    const search = session({ wide: true, ttl: 3 })
    assert.deepEqual(queriesOf(search.begin(initialState(hitsFrom(40, SELF)))).at(-1), {
      ttl: 3,
      budget: 4_096,
      report: true,
      ownOnly: true
    })
  })

  it('does not flood with ttl 1, which the query to the neighbours already covered', () => {
    const search = session({ ttl: 1 })
    search.begin(initialState())
    assert.equal(done(search.tick(200))?.hits, 0)
  })

  it('floods immediately with the flood strategy', () => {
    const step = session({ strategy: 'flood', ttl: 4 }).begin(initialState([hitOf('a', SELF)]))
    assert.deepEqual(queriesOf(step), [{ ttl: 4, budget: 4_096, report: true, ownOnly: true }])
  })

  it('queries only the index with the index strategy, and does not flood', () => {
    const search = session({ strategy: 'index' })
    assert.deepEqual(search.begin({ ...initialState(), hasIndex: true }).commands, [{ kind: 'lookup' }])
    assert.deepEqual(
      done(search.onIndexEnded(0, 200))?.stages.map(({ stage }) => stage),
      ['catalogue', 'index']
    )
  })

  it('ends after the catalog stage if the strategy is `index` but there is no word index', () => {
    assert.equal(done(session({ strategy: 'index' }).begin(initialState()))?.stages.length, 1)
  })

  it('sends no query if there are no neighbours', () => {
    const step = session().begin(initialState([], 0))
    assert.deepEqual(step.commands, [])
    assert.deepEqual(done(step)?.hits, 0)
  })

  const deadlines = [
    { rtt: 1, ms: 200 },
    { rtt: 100, ms: 400 },
    { rtt: 5_000, ms: 1_000 },
    { rtt: null, ms: 1_000 }
  ]
  for (const { rtt, ms } of deadlines) {
    it(`waits ${ms} ms for the neighbours when the slowest round trip is ${rtt}`, () => {
      const search = session()
      search.begin(initialState([hitOf('a')], 3, rtt))
      assert.equal(done(search.tick(ms - 1)), undefined)
      assert.notEqual(done(search.tick(ms)), undefined)
    })
  }
})

describe('SearchSession with a word index', () => {
  const withIndex = (hits: Hit[] = [], neighbours = 3) => ({
    ...initialState(hits, neighbours),
    hasIndex: true
  })
  const looksUp = (step: SessionStep): boolean => step.commands.some(({ kind }) => kind === 'lookup')

  it('queries the index immediately, along with the neighbours, if the catalog has no hits', () => {
    const step = session().begin(withIndex())
    assert.deepEqual(
      step.commands.map(({ kind }) => kind),
      ['ask', 'lookup']
    )
  })

  it('queries the index after 150 ms if the catalog has hits', () => {
    const search = session()
    assert.equal(looksUp(search.begin(withIndex([hitOf('a')]))), false)
    assert.equal(looksUp(search.tick(149)), false)
    assert.equal(looksUp(search.tick(150)), true)
    assert.equal(looksUp(search.tick(151)), false)
  })

  it('queries the index immediately if there are no neighbours', () => {
    assert.equal(looksUp(session().begin(withIndex([hitOf('a')], 0))), true)
  })

  it('does not query the index if the neighbours returned enough hits', () => {
    const search = session()
    search.begin(withIndex(hitsFrom(10, SELF)))
    for (const from of ['a', 'b', 'c', 'd']) search.hits(hitsFrom(5, from), 10, 20)
    assert.equal(search.isDone, true)
    assert.equal(looksUp(search.tick(200)), false)
  })

  it('reports the hits and costs of the index lookup as a separate search stage', () => {
    const search = session()
    search.begin(withIndex())
    search.stages.addCost('index', 2, 100)
    search.hits([hitOf('a', 'ann')], 100, 10)
    const [hit] = search.onIndexHits([hitOf('b', 'holder')], 200, 20).events
    assert.equal(hit?.type === 'hit' && hit.stage, 'index')
    search.tick(200)
    const end = done(search.onIndexEnded(3, 300))
    assert.deepEqual(end?.stages.slice(1), [
      { stage: 'neighbours', messages: 1, bytes: 100, hits: 1, elapsedMs: 200 },
      { stage: 'index', messages: 3, bytes: 300, hits: 1, elapsedMs: 300 }
    ])
  })

  it('ends without a flood if two index servers respond that they have no hits', () => {
    const search = session()
    search.begin(withIndex())
    search.onIndexEnded(2, 100)
    const end = search.tick(200)
    assert.deepEqual(queriesOf(end), [])
    assert.equal(done(end)?.hits, 0)
  })

  it('accepts late hits from neighbours while the index lookup is still running', () => {
    const search = session()
    search.begin(withIndex())
    search.tick(200)
    const late = search.hits([hitOf('a', 'ann')], 100, 300)
    assert.equal(late.events[0]?.type, 'hit')
    const end = done(search.onIndexEnded(2, 400))
    assert.equal(end?.stages.find(({ stage }) => stage === 'neighbours')?.hits, 1)
    assert.deepEqual(search.hits([hitOf('b', 'bob')], 100, 2_000), { events: [], commands: [] })
  })

  for (const holders of [0, 1]) {
    it(`falls back to a flood if the index lookup ends with no hits and ${holders} of the two required server responses`, () => {
      const search = session()
      search.begin(withIndex())
      search.tick(200)
      assert.deepEqual(
        queriesOf(search.onIndexEnded(holders, 300)).map(({ ttl }) => ttl),
        [7]
      )
    })
  }

  it('also queries the index if the `wide` option is set', () => {
    const search = session({ wide: true })
    search.begin(withIndex(hitsFrom(40, SELF)))
    assert.equal(looksUp(search.tick(150)), true)
  })

  it('counts at most 5 hits per index server when deciding whether it has enough hits to end early', () => {
    const search = session({ limit: 50 })
    search.begin(withIndex())
    for (const from of ['a', 'b', 'c', 'd', 'e']) search.onIndexHits(hitsFrom(8, from), 10, 5)
    assert.equal(search.isDone, false)
    assert.equal(search.hasEnoughResults, false)
    search.onIndexHits(hitsFrom(5, 'ann'), 10, 6)
    assert.equal(search.isDone, true)
  })
})

describe('SearchSession: result rows', () => {
  it('gives each cid one row, and emits an update when its providers change', () => {
    const search = session()
    search.begin(initialState([hitOf('a', 'ann')]))
    const [updated] = search.hits([hitOf('a', 'bob')], 10, 5).events
    assert.ok(updated?.type === 'hit-updated')
    assert.equal(updated.row, 1)
    assert.equal(updated.stage, 'catalogue')
    assert.deepEqual(
      updated.providers.map(({ peerId }) => peerId),
      ['ann', 'bob']
    )
    assert.deepEqual(search.hits([hitOf('a', 'bob')], 10, 6).events, [])
  })

  it('shows confirmed providers first', () => {
    const search = session()
    search.begin(initialState([hitOf('a', 'ann')]))
    const [updated] = search.hits([hitOf('a', 'bob', { confirmed: true })], 10, 5).events
    assert.deepEqual(updated?.type === 'hit-updated' && updated.providers.map(({ peerId }) => peerId), [
      'bob',
      'ann'
    ])
  })

  it('ends at the result limit, and reports that there may be more hits', () => {
    const search = session({ limit: 3 })
    search.begin(initialState())
    const step = search.hits(hitsFrom(5, 'ann'), 10, 5)
    assert.equal(step.events.filter(({ type }) => type === 'hit').length, 3)
    assert.deepEqual([done(step)?.hits, done(step)?.truncated], [3, true])
    assert.equal(search.hasMore, true)
  })

  it('reports truncation if the catalog has more hits than were read', () => {
    const step = session().begin({ ...initialState(), hits: hitsFrom(60, 'ann'), cursor: 'rest' })
    const end = done(step)
    assert.equal(end?.truncated, true)
    assert.equal(end?.stages[0]?.truncated, true)
  })

  it('ends at its timeout', () => {
    const search = session({ strategy: 'flood', timeoutMs: 700 })
    search.begin(initialState())
    const step = search.tick(700)
    assert.equal(done(step)?.truncated, true)
    assert.deepEqual(search.tick(800), { events: [], commands: [] })
  })
})

describe('SearchSession: ending a search early', () => {
  it('ends immediately if at least 30 of this node’s own files match', () => {
    assert.equal(done(session().begin(initialState(hitsFrom(29, SELF)))), undefined)
    assert.equal(done(session().begin(initialState(hitsFrom(30, SELF))))?.hits, 30)
  })

  it('counts at most 5 hits per sender when deciding whether it has enough hits', () => {
    const peers = ['a', 'b', 'c', 'd', 'e', 'f']
    const search = session({ limit: 50 })
    search.begin(initialState())
    search.hits(hitsFrom(20, 'ann'), 10, 1)
    assert.equal(search.isDone, false)
    for (const peer of peers.slice(0, 4)) search.hits(hitsFrom(5, peer), 10, 2)
    assert.equal(search.isDone, false, '25 count')
    search.hits(hitsFrom(5, 'e'), 10, 3)
    assert.equal(search.isDone, true)
  })

  it('requires more hits before ending if the caller requests a higher result limit', () => {
    assert.equal(done(session({ limit: 100 }).begin(initialState(hitsFrom(60, SELF)))), undefined)
  })
})
