import assert from 'node:assert/strict'
import { join } from 'node:path'
import { Testnet } from '../../src/testnet/index.ts'
import { writeFiles } from '../support/page-samples.ts'

describe('The rows of a search', () => {
  it('do not hide an exact match behind an equal file with another name', async () => {
    await using net = await Testnet.start({ nodes: 2, time: 'virtual' })
    const files = { 'w1/essay.txt': 'same', 'w2/old-essay.txt': 'same', 'w2/essay-2.txt': 'other' }
    await net.node(0).share(await writeFiles(join(net.node(0).folder, 'C'), files))
    await net.sleep(5_000)

    const { done } = await net.node(1).search({ text: 'essay', rows: true })
    assert.deepEqual(done.rows?.map(({ path }) => path).sort(), ['C/w1/essay.txt', 'C/w2'])
  })
})
