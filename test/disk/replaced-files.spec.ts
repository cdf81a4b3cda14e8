import assert from 'node:assert/strict'
import { stat, unlink, utimes, writeFile } from 'node:fs/promises'
import { requires } from '../support/platform.ts'
import { cidOf, ShareFixture } from './share-fixture.ts'

/** What tools that copy or unpack put back. */
const RELEASED = new Date('2020-01-01')

async function unpack(path: string, content: string): Promise<void> {
  await writeFile(path, content)
  await utimes(path, RELEASED, RELEASED)
}

describe('Files of shares that are replaced by others of the same size and time', () => {
  it('are hashed again when the new ones get the old inodes', async function () {
    requires(this, 'file creation times')
    await using net = await ShareFixture.start()
    const [a, b] = [await net.folder.write('s/a', ''), net.folder.join('s/b')]
    await unpack(a, 'old')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    const { ino } = await stat(a)
    await unlink(a)
    // Where inodes are not used again there is nothing to mistake.
    for (const path of [a, b]) await unpack(path, 'new')
    await net.scan()
    const cids = [...net.announced.values()].map(({ cid }) => cid)
    assert.deepEqual(cids, [cidOf('new'), cidOf('new')], `inode ${ino}, then ${(await stat(a)).ino}`)
  })

  it('are hashed again when they were overwritten in place, also while the node was stopped', async function () {
    requires(this, 'file creation times')
    const before = await ShareFixture.start()
    const a = await before.folder.write('s/a', '')
    const overwrite = async (content: string) => {
      // The ctime has the resolution of a timer tick.
      for (const { ctimeMs } = await stat(a); (await stat(a)).ctimeMs === ctimeMs; ) await unpack(a, content)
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

  it('are hashed again when they got another name while nobody looked', async () => {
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
