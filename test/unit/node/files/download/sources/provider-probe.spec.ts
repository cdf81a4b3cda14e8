import assert from 'node:assert/strict'
import type { BlockSession, HaveResponse } from '../../../../../../src/node/files/download/download-ports.ts'
import { ProviderProbe } from '../../../../../../src/node/files/download/sources/provider-probe.ts'
import { completeClock } from '../../../../../../src/node/timing/system-clock.ts'
import { ManualClock } from '../../../../../support/manual-clock.ts'

const NEVER = new AbortController().signal

/**
 * Creates a probe whose provider returns or throws `response` for `have`. `state` records the dials and
 * whether the session was closed.
 */
function provider(response: HaveResponse | Error) {
  const state = { isClosed: false, reached: [] as string[] }
  const session = {
    have: async () => {
      if (response instanceof Error) throw response
      return response
    },
    close: async () => {
      state.isClosed = true
    }
  } as unknown as BlockSession
  const check = new ProviderProbe({
    client: { open: async () => session },
    canReach: () => true,
    reach: async peer => void state.reached.push(peer),
    locate: async () => assert.fail('it was looked for'),
    clock: completeClock({ now: () => 0 })
  })
  return { check, state }
}

const refused = (reason: 'not-found' | 'changed' | 'busy' | 'not-allowed' | 'bad-request'): HaveResponse => ({
  kind: 'refused',
  reason
})

describe('ProviderProbe, which asks a provider whether it has a cid,', () => {
  const cases: Array<{ name: string; answer: HaveResponse | Error; has: boolean | null }> = [
    {
      name: 'some blocks of the file',
      answer: { kind: 'have', bits: Uint8Array.of(4), total: 9 },
      has: true
    },
    { name: 'no block yet', answer: { kind: 'have', bits: Uint8Array.of(0), total: 9 }, has: false },
    { name: 'a folder with that cid', answer: refused('bad-request'), has: true },
    { name: 'no such cid', answer: refused('not-found'), has: false },
    { name: 'changed the file', answer: refused('changed'), has: false },
    { name: 'no free upload slot', answer: refused('busy'), has: null },
    { name: 'not responded', answer: new Error('gone'), has: null }
  ]
  for (const { name, answer, has } of cases) {
    it(`returns ${has} if the provider has ${name}`, async () => {
      const { check, state } = provider(answer)
      assert.equal(await check.has('peer', 'cid', NEVER), has)
      assert.deepEqual([state.isClosed, state.reached], [true, ['peer']])
    })
  }

  it('returns null for an unreachable provider', async () => {
    const reach = async () => {
      throw new Error('no way')
    }
    const client = { open: async () => assert.fail('it was opened') }
    const check = new ProviderProbe({
      client,
      canReach: () => true,
      reach,
      clock: completeClock({ now: () => 0 })
    })
    assert.equal(await check.has('peer', 'cid', NEVER), null)
  })

  describe('when it knows no address for the provider', () => {
    /**
     * Creates a probe that knows no addresses. A lookup finds only the peers in `elsewhere`, and
     * `state.sought` records the lookups.
     */
    function probeWithoutAddresses(elsewhere: readonly string[] | 'nobody answers') {
      const state = { clock: new ManualClock(), known: new Set<string>(), sought: [] as string[], aborted: 0 }
      const session = {
        have: async () => ({ kind: 'have', bits: Uint8Array.of(1), total: 1 }),
        close: async () => {}
      } as unknown as BlockSession
      const check = new ProviderProbe({
        client: { open: async () => session },
        canReach: peer => state.known.has(peer),
        reach: async peer => {
          if (!state.known.has(peer)) throw new Error('no address')
        },
        locate: async (peer, signal) => {
          state.sought.push(peer)
          if (elsewhere === 'nobody answers') {
            await new Promise(resolve => signal.addEventListener('abort', resolve))
            state.aborted++
            signal.throwIfAborted()
          } else if (elsewhere.includes(peer)) state.known.add(peer)
        },
        clock: state.clock
      })
      return { check, state }
    }

    it('looks up the provider once, and then probes it', async () => {
      const { check, state } = probeWithoutAddresses(['ann'])
      assert.equal(await check.has('ann', 'cid', NEVER), true)
      assert.equal(await check.has('ann', 'cid', NEVER), true)
      assert.deepEqual(state.sought, ['ann'])
    })

    it('returns null if the lookup fails, and does not repeat the lookup for a minute', async () => {
      const { check, state } = probeWithoutAddresses([])
      assert.equal(await check.has('ann', 'cid', NEVER), null)
      assert.equal(await check.has('ann', 'cid', NEVER), null)
      assert.deepEqual(state.sought, ['ann'])
      await state.clock.advance(60_000)
      assert.equal(await check.has('ann', 'cid', NEVER), null)
      assert.deepEqual(state.sought, ['ann', 'ann'])
    })

    it('runs at most two lookups concurrently, and aborts them when the search ends', async () => {
      const { check, state } = probeWithoutAddresses('nobody answers')
      const ended = new AbortController()
      const all = ['ann', 'bob', 'cid'].map(peer => check.has(peer, 'cid', ended.signal))
      assert.equal(await all[2], null)
      assert.deepEqual([state.sought, state.aborted], [['ann', 'bob'], 0])
      ended.abort()
      assert.deepEqual(await Promise.all(all), [null, null, null])
      assert.equal(state.aborted, 2)
    })

    it('aborts a lookup after one second', async () => {
      const { check, state } = probeWithoutAddresses('nobody answers')
      const answer = check.has('ann', 'cid', NEVER)
      await state.clock.advance(1_000)
      assert.equal(await answer, null)
      assert.equal(state.aborted, 1)
    })
  })
})
