import assert from 'node:assert/strict'
import { DECOY_DELAY_MS } from '../../../../src/search/index.ts'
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

describe('SearchSession: a decoy (a query for a nonexistent file, to test a peer’s honesty)', () => {
  const withIndex = { ...initialState(), hasIndex: true }
  const decoysOf = ({ commands }: SessionStep) =>
    commands.flatMap(command =>
      command.kind === 'decoy' ? [{ peer: command.peer, way: command.way, stage: command.stage }] : []
    )
  const shownOf = ({ events }: SessionStep) =>
    events.flatMap(event => (event.type === 'hit' ? [event.cid] : []))
  const mallory = { peer: 'mallory', way: 'probe' as const, stage: 'neighbours' as const }
  const holder = { peer: 'stranger', way: 'index' as const, stage: 'index' as const }

  it('must be answered before an untested index server’s hits are shown and given their row numbers', () => {
    const search = session()
    search.begin(withIndex)
    assert.deepEqual(shownOf(search.onIndexHits([hitOf('x', 'stranger')], 10, 100)), [])
    assert.deepEqual(shownOf(search.hits([hitOf('a', 'ann')], 10, 120)), ['a'])
    assert.deepEqual(decoysOf(search.tick(100 + DECOY_DELAY_MS - 1)), [])
    assert.deepEqual(decoysOf(search.tick(100 + DECOY_DELAY_MS)), [holder])
    const [hit] = search.onDecoyResponse(holder, 0, 480).events
    assert.ok(hit?.type === 'hit')
    assert.deepEqual([hit.cid, hit.row, hit.stage, hit.elapsedMs], ['x', 2, 'index', 480])
  })

  it('goes to untested neighbours and index servers once no more hits can arrive, and a peer that claims the file has its hits dropped', () => {
    const search = session()
    search.begin(withIndex)
    search.hits([hitOf('x', 'mallory')], 100, 100)
    search.tick(200)
    search.onIndexHits([hitOf('y', 'stranger')], 100, 250)
    assert.deepEqual(decoysOf(search.onIndexEnded(3, 300)), [mallory, holder])
    assert.deepEqual(decoysOf(search.onDecoyResponse(mallory, 5, 350)), [])
    const end = done(search.onDecoyResponse(holder, 0, 400))
    assert.deepEqual(
      end?.stages.slice(1).map(({ hits, droppedHits }) => [hits, droppedHits]),
      [
        [0, { liar: 1 }],
        [1, undefined]
      ]
    )
  })

  it('keeps the search open for at most a second while its response is pending', () => {
    const search = session()
    search.begin(withIndex)
    search.onIndexHits([hitOf('x', 'stranger')], 10, 100)
    search.tick(200)
    search.onIndexEnded(3, 210)
    assert.equal(done(search.tick(1_209)), undefined)
    const end = search.tick(1_210)
    assert.deepEqual(shownOf(end), ['x'], 'shown last, as nobody vouches for it')
    assert.equal(done(end)?.hits, 1)
  })

  it('exposes fake hits, so that a search that has found only fake hits continues with a flood', () => {
    const search = session()
    search.begin(withIndex)
    for (let i = 0; i < 8; i++) search.hits(hitsFrom(5, `liar ${i}`), 10, 50)
    assert.deepEqual([search.hasEnoughResults, search.isClosing], [false, false])
    search.onIndexEnded(1, 100)
    const steps = [search.tick(200)]
    for (const step of steps) {
      for (const decoy of decoysOf(step)) steps.push(search.onDecoyResponse(decoy, 5, 250))
    }
    assert.deepEqual(steps.flatMap(shownOf), [])
    assert.deepEqual(
      steps.flatMap(queriesOf).map(({ ttl }) => ttl),
      [7]
    )
    assert.equal(search.fakeHitCount, 40)
  })

  it('is skipped if there are enough trusted hits', () => {
    const search = session()
    search.begin(initialState(hitsFrom(12, SELF)))
    search.hits([hitOf('x', 'mallory')], 10, 100)
    const end = search.tick(200)
    assert.deepEqual(decoysOf(end), [])
    assert.equal(shownOf(end).at(-1), 'x')
    assert.equal(done(end)?.hits, 13)
  })

  it('is not sent in a classic flood', () => {
    const search = session({ strategy: 'flood' })
    search.begin(initialState())
    assert.deepEqual(shownOf(search.hits([hitOf('x', 'mallory')], 10, 100)), ['x'])
    assert.deepEqual(decoysOf(search.ended(report, 9_000)), [])
  })

  it('is not sent in a search by cid', () => {
    const search = session({ isByCid: true })
    search.begin(withIndex)
    assert.deepEqual(shownOf(search.hits([hitOf('x', 'mallory')], 10, 100)), ['x'])
    assert.deepEqual(decoysOf(search.tick(1_000)), [])
  })

  it('is abandoned if it is unanswered at the search timeout, and the tested peer’s withheld hits are then shown', () => {
    const search = session({ timeoutMs: 900 })
    search.begin(withIndex)
    search.onIndexHits([hitOf('x', 'stranger')], 10, 100)
    assert.deepEqual(decoysOf(search.tick(100 + DECOY_DELAY_MS)), [holder])
    const end = search.tick(900)
    assert.deepEqual(shownOf(end), ['x'])
    assert.deepEqual(
      done(end)?.gaps,
      [{ reason: 'timeout', count: 0, peers: [] }],
      'the index has not answered'
    )
  })

  it('is abandoned if it cannot be sent, and the search then ends with the untested peer’s hits instead of flooding', () => {
    const search = session()
    search.begin(initialState())
    search.hits([hitOf('x', 'mallory')], 10, 100)
    assert.deepEqual(decoysOf(search.tick(200)), [mallory])
    const end = search.onDecoyResponse(mallory, null, 200)
    assert.deepEqual([queriesOf(end), shownOf(end), done(end)?.hits], [[], ['x'], 1])
  })
})

describe('SearchSession: dropped hits', () => {
  const stagesOf = (step: SessionStep) =>
    Object.fromEntries((done(step)?.stages ?? []).map(report => [report.stage, report]))

  it('reports the hits that it did not show, by reason', () => {
    const search = session({ limit: 4 })
    search.begin({ ...initialState([hitOf('a')]), hasIndex: true })
    search.hits([hitOf('a'), hitOf('b', 'bob')], 10, 5)
    search.stages.countDroppedHits('neighbours', 'hit-limit', 30)
    search.stages.countDroppedHits('neighbours', 'hit-limit', 20)
    search.stages.countDroppedHits('neighbours', 'not-matching', 0)
    search.tick(200)
    search.hits([hitOf('c', 'bob')], 10, 205)
    const { catalogue, neighbours, index } = stagesOf(
      search.onIndexHits([hitOf('d', 'holder'), hitOf('e', 'holder'), hitOf('b', 'bob')], 10, 210)
    )
    assert.equal(catalogue?.droppedHits, undefined)
    assert.deepEqual(neighbours?.droppedHits, { repeated: 1, 'hit-limit': 50 })
    assert.deepEqual(index?.droppedHits, { limit: 1, repeated: 1 })
  })

  it('counts catalog hits beyond the result limit as dropped', () => {
    const { catalogue } = stagesOf(session({ limit: 2 }).begin(initialState(hitsFrom(7, SELF))))
    assert.deepEqual(catalogue?.droppedHits, { limit: 5 })
  })

  it('counts a provider as dropped if its result already lists 32 providers, or if it denies having the file', () => {
    const search = session()
    search.begin({ ...initialState(), canConfirm: true })
    for (let i = 0; i < 32; i++) search.hits([hitOf('a', 'ann', { provider: `p${i}` })], 10, 5)
    search.hits([hitOf('a', 'ann', { provider: 'one more' })], 10, 6)
    for (const peer of ['p0', 'p1', 'p2']) search.onConfirmResponse({ cid: 'a', peer }, peer !== 'p1', 10)
    assert.deepEqual(stagesOf(search.tick(200)).neighbours?.droppedHits, { 'row-full': 1, denied: 1 })
  })

  it('counts hits beyond the result limit as dropped, even if they were first withheld while their sender’s honesty was tested', () => {
    const search = session({ limit: 2 })
    search.begin(initialState())
    search.hits(hitsFrom(5, 'stranger'), 10, 5)
    search.tick(200)
    const { neighbours } = stagesOf(
      search.onDecoyResponse({ peer: 'stranger', way: 'probe', stage: 'neighbours' }, 0, 300)
    )
    assert.deepEqual(neighbours?.droppedHits, { limit: 3 })
  })
})
