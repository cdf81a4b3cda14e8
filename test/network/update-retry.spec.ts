import assert from 'node:assert/strict'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'

const signal = new AbortController().signal

describe('an update that is repeated after a failure', () => {
  it('replaces a file with a folder, although the first attempt could not remove the file', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await net.start('ana')
    const ben = await net.start('ben', [ana])
    const file = await net.write('plans/x', 'a file')
    await ana.node.share(dirname(file))
    const update = async () => {
      const [{ cid } = assert.fail()] = await ana.node.scan(undefined, { signal })
      const { link } = await eventually(() => ana.node.link(cid ?? ''))
      const request = { target: link, update: true, output: join(net.folder, 'copy') }
      return (await Array.fromAsync(ben.node.get(request, { signal }))).at(-1)!
    }
    const { path } = await update()
    await rm(file)
    await net.write('plans/x/inside', 'in a folder')
    // As on a full disk, the old file cannot be moved to the trash.
    await writeFile(join(path, '.p2pnode-trash'), '')
    await assert.rejects(update())
    await rm(join(path, '.p2pnode-trash'))
    assert.equal((await update()).skipped, undefined)
    assert.equal(await readFile(join(path, 'x/inside'), 'utf8'), 'in a folder')
  })
})
