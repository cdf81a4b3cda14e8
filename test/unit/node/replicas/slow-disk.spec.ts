import assert from 'node:assert/strict'
import { setTimeout as wait } from 'node:timers/promises'
import { eventually } from '../../../../src/testnet/eventually.ts'
import { Village } from './village.ts'

describe('holders that take several poll intervals to save an offer', () => {
  it('still fetch only one copy from the author @slow', async () => {
    await using village = new Village()
    const store = { load: async () => [], update: () => wait(300), compact: async () => undefined }
    const author = await village.add()
    const holders = [await village.add({ store }), await village.add({ store })]
    const file = await village.order(author, 2)
    await eventually(() => village.holdersOf(file).length === 2)
    const fetches = holders.flatMap(({ sources }) => sources)
    assert.equal(fetches.filter(sources => sources.includes(author.peer)).length, 1)
  })
})
