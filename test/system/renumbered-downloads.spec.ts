import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from '../network/local-nodes.ts'
import { getSent } from '../network/send-nodes.ts'
import { bytesRead, mountExfat, mountPool } from '../support/fuse-disks.ts'
import { requires } from '../support/platform.ts'

const SOON = { within: 30_000 }
const { signal } = new AbortController()

async function shareAlbum(stack: AsyncDisposableStack, count: number, size: number) {
  const nodes = stack.use(await LocalNodes.inMemory())
  const files = new Map(Array.from({ length: count }, (_, i) => [`track ${i}.bin`, randomBytes(size)]))
  let folder = ''
  for (const [name, bytes] of files) folder = dirname(await nodes.write(`Album/${name}`, bytes))
  const ana = await nodes.start('ana')
  await ana.node.scan((await ana.node.share(folder)).id, { signal })
  return { nodes, files, ana, link: (await ana.node.link(folder)).link }
}

describe('Downloads on a disk with unusual inode numbers', function () {
  this.timeout(120_000)

  it('are served from a mergerfs pool after their author goes offline @long', async function () {
    requires(this, 'root and mergerfs')
    await using stack = new AsyncDisposableStack()
    const downloads = await mountPool(stack)
    const { nodes, files, ana, link } = await shareAlbum(stack, 32, 2_000)
    const ben = await nodes.start('ben', [ana], { downloads })
    await getSent(ben, link)
    await ana.stop()

    const { path } = await getSent(await nodes.start('cy', [ben]), link, 15_000)
    for (const [name, bytes] of files) assert.ok(bytes.equals(await readFile(join(path, name))), name)
  })

  it('are not hashed again after an exFAT disk is plugged in again @long', async function () {
    requires(this, 'root and exfat-fuse')
    await using stack = new AsyncDisposableStack()
    const disk = await mountExfat(stack)
    const { nodes, files, ana, link } = await shareAlbum(stack, 8, 8e6)
    let ben = await nodes.start('ben', [ana], { downloads: disk.path })
    const { path } = await ben.node.follows.add({ target: link })
    const isSettled = () => {
      assert.equal(ben.node.follows.list()[0]?.state, 'up-to-date')
      assert.deepEqual(
        ben.node.shares().map(({ state, files }) => [state, files]),
        [['ready', 8]]
      )
    }
    await eventually(isSettled, SOON)
    const paths = [...files.keys()].map(name => join(path, name))
    // A file modified less than two seconds ago gets its stamp only at the next check.
    const { mtimeMs } = await stat(paths[7]!)
    await eventually(() => Date.now() > mtimeMs + 3_000, SOON)

    let read = 0
    for (const order of [paths, paths.toReversed()]) {
      await ben.stop()
      await disk.replug(order)
      const before = await bytesRead()
      ben = await nodes.start('ben', [ana], { downloads: disk.path })
      await eventually(isSettled, SOON)
      read = (await bytesRead()) - before
    }
    assert.ok(read < 24e6, `${read} bytes were read`)
  })
})
