import assert from 'node:assert/strict'
import { stat, unlink, utimes, writeFile } from 'node:fs/promises'
import { requires } from '../support/platform.ts'
import { cidOf, ShareFixture } from './share-fixture.ts'

/** A fixed modification time, such as copy and archive tools restore. */
const FIXED_MTIME = new Date('2020-01-01')

async function unpack(path: string, content: string): Promise<void> {
  await writeFile(path, content)
  await utimes(path, FIXED_MTIME, FIXED_MTIME)
}

describe('Shared files replaced by files of the same size and modification time', () => {
  it('are rehashed when the new files reuse the old inodes', async function () {
    requires(this, 'file creation times')
    await using net = await ShareFixture.start()
    const [a, b] = [await net.folder.write('s/a', ''), net.folder.join('s/b')]
    await unpack(a, 'old')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    const { ino } = await stat(a)
    await unlink(a)
    // The stale hash could be reused only on a file system that reuses inodes.
    for (const path of [a, b]) await unpack(path, 'new')
    await net.scan()
    const cids = [...net.announced.values()].map(({ cid }) => cid)
    assert.deepEqual(cids, [cidOf('new'), cidOf('new')], `inode ${ino}, then ${(await stat(a)).ino}`)
  })

  it('are rehashed when overwritten in place, even while the node was stopped', async function () {
    requires(this, 'file creation times')
    const before = await ShareFixture.start()
    const a = await before.folder.write('s/a', '')
    const overwrite = async (content: string) => {
      // The ctime has the resolution of a timer tick.
      for (const { ctimeMs } = await stat(a); (await stat(a)).ctimeMs === ctimeMs;) await unpack(a, content)
    }
    await unpack(a, 'old')
    await before.shares.share(before.folder.join('s'))
    await before.scan()
    await overwrite('new')
    await before.scan()
    const whileRunning = before.announced.get('s/a')?.cid
    await before.stop()
    await overwrite('end')
    await using net = await ShareFixture.start({ folder: before.folder })
    await net.scan()
    assert.deepEqual([whileRunning, net.announced.get('s/a')?.cid], [cidOf('new'), cidOf('end')])
  })

  it('are rehashed when recreated under another name while the node was stopped', async () => {
    const before = await ShareFixture.start()
    const a = await before.folder.write('s/a', '')
    await unpack(a, 'old')
    await before.shares.share(before.folder.join('s'))
    await before.scan()
    await before.stop()
    await unlink(a)
    await unpack(before.folder.join('s/b'), 'new')
    await using net = await ShareFixture.start({ folder: before.folder })
    await net.scan()
    assert.equal(net.announced.get('s/b')?.cid, cidOf('new'))
  })
})
