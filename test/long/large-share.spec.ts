/**
 * One node that offers more than the others may keep of it.
 */
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { complete, eventually, Testnet } from '../../src/testnet/index.ts'

const FILES = 100_000
const FILES_PER_FOLDER = 1_000

describe('a network of three, one of which offers 100,000 files', () => {
  it('caches none of them, and finds each by asking', async () => {
    await using net = await Testnet.start({ nodes: 3, topology: complete })
    const share = join(net.node(0).folder, 'large')
    for (let i = 0; i < FILES; i += FILES_PER_FOLDER) {
      const folder = join(share, `part ${i}`)
      await mkdir(folder, { recursive: true })
      const numbers = Array.from({ length: FILES_PER_FOLDER }, (_, k) => i + k)
      await Promise.all(numbers.map(n => writeFile(join(folder, `pebble number${n}.txt`), `${n}`)))
    }
    await net.node(0).share(share)
    const isReady = async () => (await net.node(0).shares())[0]?.state === 'ready'
    await eventually(isReady, { within: 600_000, what: 'the scan' })

    const asker = net.node(2)
    await eventually(async () => assert.deepEqual((await asker.search('number0')).done.gaps, []), {
      within: 300_000
    })
    const isUncached = async () =>
      assert.partialDeepStrictEqual((await asker.status()).catalogue, { entries: 0, partial: 1 })
    await eventually(isUncached, { within: 300_000 })
    for (let n = 0; n < FILES; n += 997) {
      const { hits, done } = await asker.search({ text: `number${n}` })
      assert.deepEqual(
        [hits.map(({ name }) => name), done.coverage.filesCovered],
        [[`pebble number${n}.txt`], FILES]
      )
    }
    const { hits, done } = await asker.search({ text: 'pebble', all: true })
    assert.deepEqual([hits.length, done.hits, done.gaps], [FILES, FILES, []])
  })
})
