import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, startProcessNode, Testnet } from '../../src/testnet/index.ts'

const FILES = 100_000

describe('a node whose heap is limited to 256 MB', () => {
  it('shares 100,000 files, answers searches and serves a download, also after a restart', async () => {
    await using net = await Testnet.start({ nodes: 1, isolation: 'process' })
    const [asker, folder] = [net.node(0), join(net.node(0).folder, 'small computer')]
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
      await asker.connect(small.address)
      const hit = await eventually(
        async () => (await asker.search(`number${number}`)).hits[0] ?? assert.fail(),
        { within: 300_000 }
      )
      const { path } = await asker.get({ target: hit.cid })
      assert.equal(await readFile(path, 'utf8'), String(number).padEnd(1_000))
      await small.stop()
    }
  })
})
