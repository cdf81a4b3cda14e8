import assert from 'node:assert/strict'
import { excludedPathLines } from '../../../src/cli/render/left-out.ts'

describe('the items that a put leaves out', () => {
  it('take one line for each data folder', () => {
    const state = ['/a/key', '/a/peers'].map(path => ({ path, reason: "ignored (a node's state)" }))

    assert.equal(
      excludedPathLines('excluded:', [...state, { path: '/a/b', reason: 'empty folder' }]),
      "excluded:\n  /a: the node's state in this folder\n  /a/b: empty folder\n"
    )
  })
})
