import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { requires } from '../support/platform.ts'

describe('A folder in search results', function () {
  requires(this, 'POSIX signals')

  it('gives a partial album its own result while the provider of the whole album is unresponsive @long', async () => {
    await using net = await Testnet.start({ nodes: 3, isolation: 'process' })
    const [ana, ben, cleo] = net.nodes as [ProcessNode, ProcessNode, ProcessNode]
    for (const [node, count] of [
      [ana, 6],
      [cleo, 7]
    ] as const) {
      const album = join(node.folder, 'Music', 'Meadow')
      await mkdir(album, { recursive: true })
      for (let i = 0; i < count; i++) await writeFile(join(album, `${i}.mp3`), `track ${i}`)
      await node.share(join(node.folder, 'Music'), { tags: true })
    }
    const holders = async () =>
      (await ben.search({ text: 'meadow', group: true })).done.folders?.map(folder =>
        folder.holders.map(({ files, isReachable }) => `${files} ${isReachable}`).join(', ')
      )
    await eventually(async () => assert.deepEqual(await holders(), ['7 true, 6 true']), { within: 30_000 })
    await eventually(async () => assert.equal((await ben.status()).catalogue.entries, 15), { within: 30_000 })
    // A catalog that was announced during a scan does not prove a folder's totals.
    // Only a complete catalog covers its provider without a message.
    await eventually(async () => {
      const { done } = await ben.search({ text: 'size:>1GB', strategy: 'index' })
      assert.deepEqual([done.gaps, done.stages.filter(({ messages }) => messages > 0)], [[], []])
    })
    process.kill(cleo.pid, 'SIGSTOP')
    try {
      await eventually(async () => assert.deepEqual(await holders(), ['6 true', '7 false']), {
        within: 10_000
      })
    } finally {
      process.kill(cleo.pid, 'SIGCONT')
    }
  }).timeout(90_000)
})
