import assert from 'node:assert/strict'
import type { Hit } from '../../../../src/search/index.ts'
import { done, hitOf, hitsFrom, initialState, SELF, type SessionStep, session } from './session-fixture.ts'

describe('SearchSession: confirming that providers have a file', () => {
  const canConfirm = (neighbours = 3) => ({ ...initialState([], neighbours), canConfirm: true })
  const claims = (cid: string, ...providers: string[]): Hit => {
    const [first = '', ...rest] = providers
    const claim = hitOf(cid, 'teller', { provider: first })
    for (const provider of rest) claim.providers.push(...hitOf(cid, 'teller', { provider }).providers)
    return claim
  }

  const confirmsOf = ({ commands }: SessionStep) =>
    commands.flatMap(command => {
      if (command.kind !== 'confirm') return []
      return [{ cid: command.cid, peer: command.peer }]
    })

  it('requests confirmation from three providers of each of the first ten results that a peer reported on other peers’ behalf', () => {
    const search = session()
    search.begin(canConfirm())
    const rows = Array.from({ length: 12 }, (_, i) => claims(`c${i}`, 'p1', 'p2', 'p3', 'p4'))
    const confirms = confirmsOf(search.hits(rows, 10, 5))
    assert.equal(confirms.length, 30)
    assert.deepEqual(confirms.slice(0, 3), [
      { cid: 'c0', peer: 'p1' },
      { cid: 'c0', peer: 'p2' },
      { cid: 'c0', peer: 'p3' }
    ])
    assert.deepEqual(confirmsOf(search.hits([claims('c1', 'p9')], 10, 6)), [])
  })

  it('requests no confirmation for this node’s own files, for already confirmed providers, with the strategy `flood`, or without `canConfirm`', () => {
    const known = session()
    const own = hitOf('a', SELF)
    own.providers.push(...hitOf('a', 'ann').providers)
    assert.deepEqual(confirmsOf(known.begin({ ...canConfirm(), hits: [own] })), [])
    assert.deepEqual(confirmsOf(known.hits([hitOf('b', 'bob', { confirmed: true })], 10, 5)), [])
    const flood = session({ strategy: 'flood' })
    flood.begin(canConfirm())
    assert.deepEqual(confirmsOf(flood.hits([claims('a', 'p1')], 10, 5)), [])
    const unable = session()
    unable.begin(initialState())
    assert.deepEqual(confirmsOf(unable.hits([claims('a', 'p1')], 10, 5)), [])
  })

  const known = (cid: string, ...providers: Array<[peer: string, isLive?: true]>): Hit => {
    const all = providers.map(([peer, confirmed = false]) => hitOf(cid, peer, { confirmed }))
    return { ...(all[0] as Hit), providers: all.flatMap(each => each.providers) }
  }

  it('asks up to three providers of each of the first ten catalog results, one at a time, until a provider confirms', () => {
    const search = session()
    const rows = Array.from({ length: 12 }, (_, i) => known(`c${i}`, ['p1'], ['p2'], ['p3'], ['p4']))
    const requests = confirmsOf(search.begin({ ...canConfirm(), hits: rows }))
    assert.deepEqual(
      requests,
      rows.slice(0, 10).map(({ entry }) => ({ cid: entry.cid, peer: 'p1' }))
    )
    const next = (cid: string, peer: string, has: boolean | null) =>
      confirmsOf(search.onConfirmResponse({ cid, peer }, has, 10)).map(request => request.peer)
    assert.deepEqual(next('c0', 'p1', true), [])
    assert.deepEqual(confirmsOf(search.hits([claims('c0', 'p9')], 10, 20)), [], 'somebody has it')
    assert.deepEqual(next('c1', 'p1', false), ['p2'])
    assert.deepEqual(next('c1', 'p2', null), ['p3'])
    assert.deepEqual(next('c1', 'p3', false), [], 'three of them are enough')
    assert.deepEqual(
      confirmsOf(search.hits([claims('c2', 'p9')], 10, 20)),
      [],
      'the first one may still answer'
    )
  })

  it('queries connected catalog providers first, and marks them as denied if they deny having the file', () => {
    const search = session()
    const hits = [known('a', ['p1'], ['p2'], ['live', true])]
    assert.deepEqual(confirmsOf(search.begin({ ...canConfirm(), hits })), [{ cid: 'a', peer: 'live' }])
    const [updated] = search.onConfirmResponse({ cid: 'a', peer: 'live' }, false, 10).events
    assert.deepEqual(updated?.type === 'hit-updated' && updated.providers.at(-1), {
      peerId: 'live',
      nickname: 'live',
      how: 'known',
      confirmed: false,
      denied: true
    })
  })

  it('never prolongs a search to wait for confirmations of catalog results, and requests none if there are already enough hits', () => {
    const search = session()
    search.begin({ ...canConfirm(), hits: [known('a', ['p1'])] })
    assert.equal(done(search.tick(200))?.elapsedMs, 200)
    const enough = [...hitsFrom(29, SELF), known('a', ['p1'])]
    const step = session().begin({ ...canConfirm(), hits: enough })
    assert.deepEqual([confirmsOf(step), done(step)?.elapsedMs], [[], 0])
    const alone = session().begin({ ...canConfirm(0), hits: [known('a', ['p1'])] })
    assert.deepEqual([confirmsOf(alone), done(alone)?.elapsedMs], [[], 0])
  })

  it('queries all providers of a locally stored index record concurrently, unless the file is in the catalog', () => {
    const record = claims('a', 'p1', 'p2')
    for (const provider of record.providers) provider.how = 'index'
    assert.deepEqual(confirmsOf(session().begin({ ...canConfirm(), hits: [record] })), [
      { cid: 'a', peer: 'p1' },
      { cid: 'a', peer: 'p2' }
    ])
    const hits = [hitOf('a'), record]
    assert.deepEqual(confirmsOf(session().begin({ ...canConfirm(), hits })), [{ cid: 'a', peer: 'ann' }])
  })

  it('lists providers that confirm having the file first, and providers that deny it last', () => {
    const search = session()
    search.begin(canConfirm())
    search.hits([claims('a', 'p1', 'p2', 'p3')], 10, 5)
    const shown = (step: SessionStep) =>
      step.events.flatMap(event =>
        event.type === 'hit-updated' ? event.providers.map(p => `${p.peerId}${p.confirmed ? '!' : ''}`) : []
      )
    assert.deepEqual(shown(search.onConfirmResponse({ cid: 'a', peer: 'p2' }, true, 10)), ['p2!', 'p1', 'p3'])
    assert.deepEqual(shown(search.onConfirmResponse({ cid: 'a', peer: 'p1' }, false, 11)), [
      'p2!',
      'p3',
      'p1'
    ])
    assert.deepEqual(shown(search.onConfirmResponse({ cid: 'a', peer: 'p3' }, null, 12)), [])
  })

  it('keeps the only known provider when it denies having the file, and marks it as denied', () => {
    const search = session()
    search.begin(canConfirm())
    search.hits([claims('a', 'p1')], 10, 5)
    const [updated] = search.onConfirmResponse({ cid: 'a', peer: 'p1' }, false, 10).events
    assert.deepEqual(updated?.type === 'hit-updated' && updated.providers, [
      { peerId: 'p1', nickname: 'p1', how: 'known', confirmed: false, denied: true }
    ])
    const again = [claims('a', 'p1'), hitOf('a', 'p1', { confirmed: true })]
    assert.deepEqual(search.hits(again, 10, 20).events, [], 'whoever says so now')
  })

  it('waits briefly for confirmations at the end of the search, and drops hits that arrive meanwhile', () => {
    const search = session()
    search.begin(canConfirm())
    search.hits([claims('a', 'p1', 'p2')], 10, 5)
    const closing = search.tick(200)
    assert.deepEqual([done(closing), search.isClosing], [undefined, true])
    assert.deepEqual(search.hits([hitOf('late')], 10, 210).events, [])
    search.onConfirmResponse({ cid: 'a', peer: 'p1' }, true, 220)
    const end = done(search.onConfirmResponse({ cid: 'a', peer: 'p2' }, null, 230))
    assert.deepEqual([end?.hits, end?.elapsedMs, end?.truncated], [1, 230, false])
    assert.deepEqual(end?.stages[1]?.droppedHits, { late: 1 })
    assert.equal(search.tick(5_000).events.length, 0)
  })

  it('waits up to 1.5 s for confirmations, but never beyond the search timeout', () => {
    for (const { timeoutMs, at } of [
      { timeoutMs: 10_000, at: 1_700 },
      { timeoutMs: 600, at: 600 }
    ]) {
      const search = session({ timeoutMs })
      search.begin(canConfirm())
      search.hits([claims('a', 'p1')], 10, 5)
      search.tick(200)
      assert.equal(done(search.tick(at - 1)), undefined)
      assert.equal(done(search.tick(at))?.truncated, false)
    }
  })

  it('does not wait for confirmations once it is stopped', () => {
    const search = session()
    search.begin(canConfirm())
    search.hits([claims('a', 'p1')], 10, 5)
    search.stop()
    assert.equal(search.isDone, true)
  })
})
