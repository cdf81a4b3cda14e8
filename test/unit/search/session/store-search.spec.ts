import assert from 'node:assert/strict'
import { parseQuery } from '../../../../src/catalog/query-text.ts'
import { StoreSearch } from '../../../../src/search/index.ts'
import { MemoryEntryStore } from '../../../support/memory-entry-store.ts'
import { cidOf, entry } from '../../catalog/fixtures.ts'

const NOW = 1_750_000_000_000

describe('StoreSearch', () => {
  const cid = cidOf('beach')
  const cases: Array<{ name: string; self: string; names: Record<string, string[]>; expected: string }> = [
    {
      name: 'under its name on this node',
      self: 'ana',
      names: { ana: ['holiday.jpg'], bob: ['holiday (2).jpg'], carl: ['holiday (2).jpg'] },
      expected: 'holiday.jpg'
    },
    {
      name: 'under the local name that most other providers also use',
      self: 'ana',
      names: { ana: ['holiday.jpg', 'holiday copy.jpg'], bob: ['holiday.jpg'] },
      expected: 'holiday.jpg'
    },
    {
      name: 'under the name that most providers use',
      self: 'dora',
      names: { ana: ['holiday.jpg'], bob: ['holiday.jpg'], carl: ['holiday 1.jpg', 'x/holiday 1.jpg'] },
      expected: 'holiday.jpg'
    }
  ]
  for (const { name, self, names, expected } of cases) {
    it(`shows a file ${name}`, () => {
      const store = new MemoryEntryStore()
      // Later entries are newer, which must not affect the choice.
      let modified = NOW
      for (const [provider, paths] of Object.entries(names))
        store.putPage(
          provider,
          '01',
          paths.map(path => entry(path, { cid, modified: modified++ }))
        )
      const lookup = new StoreSearch({
        self,
        nickname: self,
        store,
        nicknameOf: peer => peer,
        livePeers: () => new Set(),
        clock: { now: () => NOW }
      })
      const [found, ...others] = lookup.find(parseQuery('holiday', NOW), false).hits
      assert.equal(others.length, 0)
      assert.equal(found?.entry.name, expected)
      const providers = found?.providers.map(({ peerId }) => peerId) ?? []
      assert.deepEqual([...providers].sort(), Object.keys(names))
      if (self in names) assert.equal(providers[0], self)
    })
  }
})
