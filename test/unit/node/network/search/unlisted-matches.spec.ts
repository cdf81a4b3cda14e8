import assert from 'node:assert/strict'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { parseQuery } from '../../../../../src/catalog/index.ts'
import { MATCHES_PER_STEP, UnlistedMatches } from '../../../../../src/node/network/search/unlisted-matches.ts'
import { systemClock } from '../../../../../src/node/timing/system-clock.ts'
import { StoreSearch } from '../../../../../src/search/index.ts'
import type { Entry } from '../../../../../src/wire/entry.ts'
import { MemoryEntryStore } from '../../../../support/memory-entry-store.ts'
import { entry } from '../../../catalog/fixtures.ts'

describe('UnlistedMatches (matching files that the catalog does not list)', () => {
  it('returns the catalog matches without waiting for a slow disk, and then each unlisted match once, in batches @slow', async () => {
    const store = new MemoryEntryStore()
    store.putPage('me', 'page', [entry('listed song')])
    const search = new StoreSearch({
      self: 'me',
      nickname: '',
      store,
      nicknameOf: () => '',
      livePeers: () => new Set(),
      clock: systemClock
    })
    const disk = Promise.withResolvers<void>()
    async function* groups(): AsyncGenerator<Entry[]> {
      await disk.promise
      yield Array.from({ length: MATCHES_PER_STEP + 5 }, (_, i) => entry(`song ${i}`))
    }
    const local = new UnlistedMatches(search, groups(), {
      clock: systemClock,
      isBlocked: () => false,
      onError: assert.ifError
    })
    await local.start()
    const steps: number[] = []
    let cursor: string | undefined
    do {
      const found = local.find(parseQuery('song', 0), false, cursor)
      if (found.hits.length > 0) steps.push(found.hits.length)
      cursor = found.cursor
      disk.resolve()
      await nextTurn()
    } while (cursor !== undefined)
    assert.deepEqual(steps, [1, MATCHES_PER_STEP, 5])
  })
})
