import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { dirname, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as sleep } from 'node:timers/promises'
import { LocalNodes } from './local-nodes.ts'
import { getSent } from './send-nodes.ts'

const TYPES = {
  README: 'text/plain',
  'a.jfif': 'image/jpeg',
  'a.wv': 'audio/x-wavpack',
  go: 'application/octet-stream',
  'main.ts': 'text/x-typescript'
}

describe('A node whose index has outdated file types', () => {
  it('corrects its shares and reshares without hashing them again', async () => {
    await using nodes = await LocalNodes.inVirtualTime()
    const paths = await Promise.all(
      Object.keys(TYPES).map(name => nodes.write(`Mixed/${name}`, randomBytes(1_100_000)))
    )
    await sleep(5_000)
    const ana = await nodes.start('ana', [], { shares: [dirname(paths[0]!)] })
    const ben = await nodes.start('ben', [ana])
    await sleep(5_000)
    await getSent(ben, 'ana/Mixed')
    await sleep(5_000)
    await Promise.all([ana.stop(), ben.stop()])

    for (const name of ['ana', 'ben']) {
      const index = new DatabaseSync(join(nodes.folder, name, 'data', 'files.db'))
      assert.equal(
        index.prepare("update file set mime = 'video/mp2t' where mime <> 'inode/directory'").run().changes,
        5
      )
      index.close()

      await using owner = await nodes.start(name, [], name === 'ana' ? { shares: [dirname(paths[0]!)] } : {})
      await using reader = await nodes.start(`of-${name}`, [owner])
      await sleep(10_000)
      const entries = await Array.fromAsync(reader.node.browse(name))
      assert.partialDeepStrictEqual(Object.fromEntries(entries.map(({ name, mime }) => [name, mime])), TYPES)
      await getSent(reader, `${name}/Mixed`)
      assert.deepEqual(owner.node.stats().hashing, { bytes: 0 })
    }
  })
})
