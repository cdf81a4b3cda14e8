import assert from 'node:assert/strict'
import { followDetails } from '../../../src/cli/commands/follows.ts'
import { aFollow } from '../../support/api-samples.ts'

const paths = (length: number) => Array.from({ length }, (_, i) => `/copy/${i}`)

describe('A truncated file list in the details of a followed folder', () => {
  for (const [lists, rest] of [
    [{ edited: paths(999) }, 'and 989 more'],
    [{ edited: paths(1_000) }, 'and at least 990 more'],
    [{ kept: paths(1_000), moreKept: 1_945 }, 'and 2935 more']
  ] as const)
    it(`ends with "${rest}"`, () => {
      assert.equal(
        followDetails(aFollow(lists)).find(line => line.startsWith('and ')),
        rest
      )
    })
})
