import assert from 'node:assert/strict'
import { mkdir, readdir, rmdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'

const SOON = { within: 20_000 }
const { signal } = new AbortController()

describe('An author that cannot store the version number of a followed folder', () => {
  it('reports the folder as unavailable, and publishes it once the disk is writable', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ana = await nodes.start('ana')
    const ben = await nodes.start('ben', [ana])
    const folder = dirname(await nodes.write('Trip/a', 'a'))
    await ana.node.share(folder)
    await ana.node.scan(undefined, { signal })
    const { path } = await ben.node.follows.add({ target: (await ana.node.link(folder)).plainLink })
    await eventually(() => assert.equal(ben.node.follows.list()[0]!.state, 'up-to-date'), SOON)
    const obstruction = join(nodes.folder, 'ana/data/version-seq.json.tmp')
    await mkdir(obstruction)
    await nodes.write('Trip/b', 'b')
    await eventually(() => assert.equal(ben.node.follows.list()[0]!.obstacle, 'unavailable'), SOON)
    await rmdir(obstruction)
    await eventually(async () => assert.deepEqual((await readdir(path)).sort(), ['a', 'b']), SOON)
  })
})
