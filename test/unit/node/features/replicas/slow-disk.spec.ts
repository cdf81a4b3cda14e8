import assert from 'node:assert/strict'
import { setTimeout as wait } from 'node:timers/promises'
import { eventually } from '../../../../../src/testnet/eventually.ts'
import { ReplicaCluster } from './replica-cluster.ts'

describe('replica hosts that take several poll intervals to save a replica offer', () => {
  it('still fetch the file from the author only once @slow', async () => {
    await using cluster = new ReplicaCluster()
    const store = { load: async () => [], update: () => wait(300), compact: async () => undefined }
    const author = await cluster.add()
    const holders = [await cluster.add({ store }), await cluster.add({ store })]
    const file = await cluster.order(author, 2)
    await eventually(() => cluster.holdersOf(file).length === 2)
    const fetches = holders.flatMap(({ sources }) => sources)
    assert.equal(fetches.filter(sources => sources.includes(author.peer)).length, 1)
  })
})
