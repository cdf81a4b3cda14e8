import assert from 'node:assert/strict'
import type { Hit, SearchEvent } from '../../../../../src/node/api/api.ts'
import { ProviderFinder } from '../../../../../src/node/download/sources/provider-finder.ts'
import { systemClock } from '../../../../../src/node/timing/system-clock.ts'
import { aHit, CID } from '../../../../support/api-samples.ts'
import { MemoryEntryStore } from '../../../../support/memory-entry-store.ts'

describe('ProviderFinder', () => {
  /** Searches tell `events`. */
  const finderOf = (events: SearchEvent[]): ProviderFinder =>
    new ProviderFinder({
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

  it('names those last that said they do not have it', async () => {
    const finder = finderOf([])
    finder.name(CID, ['ann', 'bob', 'me'])
    finder.name(CID, ['bob', 'ann', 'cid'], ['ann'])
    assert.deepEqual(await finder.known(CID), ['bob', 'cid', 'ann'])
  })

  it('asks the DHT for a cid, unless it is from a restricted share', async () => {
    for (const known of [undefined, { cid: CID, peers: ['ann'] }]) {
      const asked: string[] = []
      const routing = {
        isReady: true,
        async *find(cid: string) {
          asked.push(cid)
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
      assert.deepEqual(asked, known ? [] : [CID])
    }
  })

  it('does not name those of a search that deny', async () => {
    const hit: Hit = aHit({ providers: [provider('bob'), { ...provider('ann'), denied: true }] })
    const found = finderOf([{ type: 'hit', ...hit }]).find(CID, new AbortController().signal)
    assert.deepEqual(await Array.fromAsync(found), ['bob'])
  })
})
