import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, startProcessNode, type TestNode, Testnet } from '../../src/testnet/index.ts'

const FILES = 100_000

/** Checks that `requester` caches none of the entries, yet finds the files by querying their provider. */
async function findsAll(requester: TestNode): Promise<void> {
  await eventually(
    async () => {
      const { gaps, coverage } = (await requester.search('number0')).done
      assert.deepEqual([gaps, coverage.filesCovered], [[], FILES])
      assert.partialDeepStrictEqual((await requester.status()).catalogue, { entries: 0, partial: 1 })
    },
    { within: 300_000 }
  )
  for (let n = 0; n < FILES; n += 997) {
    const { hits, done } = await requester.search(`number${n}`)
    assert.deepEqual(
      [hits.map(({ name }) => name), done.coverage.filesCovered],
      [[`letter number${n}.txt`], FILES]
    )
  }
  const { hits, done } = await requester.search({ text: 'letter', all: true })
  assert.deepEqual([hits.length, done.hits, done.gaps], [FILES, FILES, []])
}

describe('a node whose heap is limited to 256 MB', () => {
  it('shares 100,000 files, responds to searches and serves a download, before and after a restart', async () => {
    await using net = await Testnet.start({ nodes: 1, isolation: 'process', node: { reshare: false } })
    const [requester, folder] = [net.node(0), join(net.node(0).folder, 'small computer')]
    const share = join(folder, 'archive')
    for (let i = 0; i < FILES; i++) {
      const inside = join(share, `box ${Math.floor(i / 1_000)}`)
      if (i % 1_000 === 0) mkdirSync(inside, { recursive: true })
      writeFileSync(join(inside, `letter number${i}.txt`), String(i).padEnd(1_000))
    }
    for (const number of [99_999, 54_321]) {
      await using small = await startProcessNode({
        index: 1,
        folder,
        prefix: ['env', 'NODE_OPTIONS=--max-old-space-size=256'],
        node: { shares: [share], lan: false, listen: ['/ip4/127.0.0.1/tcp/0'] }
      })
      await eventually(async () => (await small.shares())[0]?.state === 'ready', { within: 600_000 })
      await requester.connect(small.address)
      const hit = await eventually(
        async () => (await requester.search(`number${number}`)).hits[0] ?? assert.fail(),
        { within: 300_000 }
      )
      const { path } = await requester.get({ target: hit.cid })
      assert.equal(await readFile(path, 'utf8'), String(number).padEnd(1_000))
      if (number === 54_321) await findsAll(requester)
      await small.stop()
    }
  })
})
