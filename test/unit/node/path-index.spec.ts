import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import * as fc from 'fast-check'
import { PathIndex } from '../../../src/node/path-index.ts'
import { containsRealPath, realPathsOverlap } from '../../../src/node/paths.ts'

describe('PathIndex', () => {
  const path = fc
    .array(fc.constantFrom('a', 'ab', 'a b'), { maxLength: 3 })
    .map(names => resolve('/', ...names))
  const change = fc.record({ item: fc.nat(5), real: fc.option(path, { nil: undefined }) })

  it('finds what a pass over all items finds, after any history of additions, moves and removals', async () => {
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 20 }), path, (history, asked) => {
        const index = new PathIndex<number>()
        const all = new Map<number, string>()
        for (const { item, real } of history)
          if (real === undefined) for (const each of [index, all]) each.delete(item)
          else for (const each of [index, all]) each.set(item, real)

        const matching = (test: typeof containsRealPath) =>
          [...all].flatMap(([item, real]) => (test(real, asked) ? item : []))
        assert.deepEqual(index.containing(asked), matching(containsRealPath))
        assert.deepEqual(index.overlapping(asked), matching(realPathsOverlap))
      })
    )
  })
})
