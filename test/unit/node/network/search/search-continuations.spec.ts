import assert from 'node:assert/strict'
import { seededRandom } from '../../../../../src/base/random.ts'
import { SearchContinuations } from '../../../../../src/node/network/search/search-continuations.ts'
import { SearchProgress } from '../../../../../src/search/index.ts'

/** Returns a search state with `rows` rows, which counts as about 12 MB per 100,000 rows. */
function searchOf(rows: number): { progress: SearchProgress } {
  const progress = new SearchProgress()
  for (let row = 0; row < rows; row++) progress.shown.set(`${row}`, undefined)
  return { progress }
}

describe('SearchContinuations', () => {
  it('evicts the oldest search when the total exceeds 32 MiB, and issues no continuation token for a search over that limit @slow', () => {
    const continuations = new SearchContinuations(seededRandom(1))
    const search = searchOf(100_000)
    const [first = '', ...later] = [1, 2, 3].map(now => continuations.add(search, now))
    assert.equal(continuations.add(searchOf(300_000), 4), undefined)
    assert.throws(() => continuations.get(first, 5), /has expired/)
    for (const token of later) assert.equal(continuations.get(token ?? '', 5), search)
  })
})
