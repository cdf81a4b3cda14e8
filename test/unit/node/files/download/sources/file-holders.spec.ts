import assert from 'node:assert/strict'
import { SourceCandidates } from '../../../../../../src/node/files/download/sources/source-candidates.ts'

describe("The providers of a folder's files", () => {
  it('are not looked up again while enough of them have every file, but as soon as one of those leaves', () => {
    const candidates = new SourceCandidates()
    candidates.setFiles(['a', 'b'])
    const lookUp = (providers: string[]): number => {
      let lookups = 0
      const providersOf = () => {
        lookups++
        return providers
      }
      candidates.lookUpFileProviders(providersOf, providers)
      return lookups
    }

    const crowd = Array.from({ length: 30 }, (_, i) => `peer${i}`)
    assert.deepEqual(
      [3, 3, 9, 30].map(count => lookUp(crowd.slice(0, count))),
      [2, 2, 2, 0]
    )

    assert.equal(lookUp(crowd.slice(1)), 2)
    assert.deepEqual(candidates.fileProviders, crowd.slice(1, 9))
  })
})
