import assert from 'node:assert/strict'
import type { Hit, SearchEvent } from '../../../../../../src/node/api/api.ts'
import { ProviderFinder } from '../../../../../../src/node/files/download/sources/provider-finder.ts'
import { systemClock } from '../../../../../../src/node/timing/system-clock.ts'
import { aHit, CID } from '../../../../../support/api-samples.ts'
import { NO_RESTRICTED_LISTINGS } from '../../../../../support/idle-ports.ts'
import { MemoryEntryStore } from '../../../../../support/memory-entry-store.ts'

describe('ProviderFinder', () => {
  /** Returns a finder whose searches yield `events`. */
  const finderOf = (events: SearchEvent[]): ProviderFinder =>
    new ProviderFinder({
      restricted: NO_RESTRICTED_LISTINGS,
      clock: systemClock,
      self: 'me',
      store: new MemoryEntryStore(),
      searches: {
        async *search() {
          yield* events
        }
      }
    })
  const provider = (peerId: string) => ({ peerId, nickname: '', how: 'known', confirmed: false }) as const

  it('lists last the peers that reported not having the cid', async () => {
    const finder = finderOf([])
    finder.addHints(CID, ['ann', 'bob', 'me'])
    finder.addHints(CID, ['bob', 'ann', 'cid'], ['ann'])
    assert.deepEqual(await finder.knownProviders(CID), ['bob', 'cid', 'ann'])
  })

  it('queries the DHT for a cid, unless the cid is from a restricted share', async () => {
    for (const known of [undefined, { cid: CID, peers: ['ann'] }]) {
      const queried: string[] = []
      const routing = {
        isReady: true,
        async *find(cid: string) {
          queried.push(cid)
          yield 'bob'
        }
      }
      const restricted = { cids: { get: () => known } } as never
      const finder = new ProviderFinder({
        clock: systemClock,
        self: 'me',
        store: new MemoryEntryStore(),
        searches: { async *search() {} },
        routing,
        restricted
      })
      await Array.fromAsync(finder.find(CID, new AbortController().signal))
      assert.deepEqual(queried, known ? [] : [CID])
    }
  })

  it('omits providers in a search hit that deny having the cid', async () => {
    const hit: Hit = aHit({ providers: [provider('bob'), { ...provider('ann'), denied: true }] })
    const found = finderOf([{ type: 'hit', ...hit }]).find(CID, new AbortController().signal)
    assert.deepEqual(await Array.fromAsync(found), ['bob'])
  })
})
