import assert from 'node:assert/strict'
import { entryDatabase } from '../../../src/adapters/sqlite/entry-database.ts'
import { SqliteEntryStore } from '../../../src/adapters/sqlite/index.ts'
import { expandCheapPrefixes, MAX_PREFIX_OCCURRENCES } from '../../../src/adapters/sqlite/prefixes.ts'
import { prepareStatements } from '../../../src/adapters/sqlite/statements.ts'
import { matches, matchingEntries, parseQuery } from '../../../src/catalog/index.ts'
import { entries } from '../../unit/catalog/fixtures.ts'

const ADDRESS = 'file:prefixes?mode=memory&cache=shared'

describe('Prefix queries in SQLite', function () {
  this.timeout(60_000)

  it('never pass a very common prefix to the full-text index, and still return exactly the matches', async () => {
    const all = entries(MAX_PREFIX_OCCURRENCES + 10).map((entry, i) => ({
      ...entry,
      path: ['other', 'travel', 'tracks', 'traж'][i] ?? `track img${i}`
    }))
    const store = new SqliteEntryStore(ADDRESS, { tidy: false })
    await using _ = { [Symbol.asyncDispose]: () => store.close() }
    store.putPage('ana', 'page', all)
    using database = entryDatabase(ADDRESS, {}).connection
    assert.deepEqual(
      Object.fromEntries(expandCheapPrefixes(prepareStatements(database), ['trav*', 'tra*', 'img*'])),
      {
        'trav*': ['trav*'],
        'tra*': ['track', 'tracks', 'travel', 'traж']
      }
    )
    for (const text of ['trav*', 'tra* -img*', 'img*', 'img* travel', 'img100*', 'none*']) {
      const query = parseQuery(text, 0)
      assert.deepEqual(
        matchingEntries(store, query, { limit: all.length })
          .matches.map(({ entry }) => entry.path)
          .reverse(),
        all.filter(entry => matches(query, entry)).map(({ path }) => path),
        text
      )
    }
  })
})
