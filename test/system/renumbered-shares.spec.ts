import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdir, readFile, rename, stat, utimes, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { LocalNodes } from '../network/local-nodes.ts'
import { getSent } from '../network/send-nodes.ts'
import { bytesRead, mountExfat } from '../support/fuse-disks.ts'
import { requires } from '../support/platform.ts'

const SOON = { within: 30_000 }
const DATE_S = 1_700_000_000
const { signal } = new AbortController()

async function writeDated(path: string, bytes: Uint8Array, flag = 'w', date = DATE_S): Promise<void> {
  await writeFile(path, bytes, { flag })
  await utimes(path, date, date)
}

async function cidsOf({ node }: RunningNode, paths: readonly string[]): Promise<string[]> {
  await node.scan(undefined, { signal })
  return await Promise.all(paths.map(async path => (await node.link(path)).cid))
}

describe('A share on an exFAT disk that is plugged in again', function () {
  this.timeout(120_000)
  requires(this, 'root and exfat-fuse')

  /**
   * Shares eight files of one size, and stops the node. After the remount, they have each other's inode
   * numbers.
   */
  async function shareAndReplug(
    stack: AsyncDisposableStack,
    size: number,
    dateOf: (index: number) => number
  ) {
    const disk = await mountExfat(stack)
    const nodes = stack.use(await LocalNodes.inMemory())
    const folder = join(disk.path, 'Recording')
    await mkdir(folder)
    const paths = Array.from({ length: 8 }, (_, i) => join(folder, `track ${i}.wav`))
    for (const [i, path] of paths.entries()) await writeDated(path, randomBytes(size), 'w', dateOf(i))
    await disk.replug(paths)
    const ana = await nodes.start('ana')
    await ana.node.share(folder)
    const cids = await cidsOf(ana, paths)
    const { ino } = await stat(paths[0]!)
    await ana.stop()
    await disk.replug(paths.toReversed())
    assert.equal((await stat(paths[7]!)).ino, ino)
    return { nodes, folder, paths, cids }
  }

  it('is not hashed again', async () => {
    await using stack = new AsyncDisposableStack()
    const { nodes, paths, cids } = await shareAndReplug(stack, 8e6, i => DATE_S + 60 * i)
    const before = await bytesRead()
    assert.deepEqual(await cidsOf(await nodes.start('ana'), paths), cids)
    const read = (await bytesRead()) - before
    assert.ok(read < 24e6, `${read} bytes were read`)
  })

  it('does not confuse files that have the same size and modification time', async () => {
    await using stack = new AsyncDisposableStack()
    const { nodes, folder, paths, cids } = await shareAndReplug(stack, 50_000, () => DATE_S)
    const renamed = join(folder, 'renamed.wav')
    await rename(paths[3]!, renamed)
    const current = paths.with(3, renamed)
    const ana = await nodes.start('ana')
    assert.deepEqual(await cidsOf(ana, current), cids)
    const { path } = await getSent(await nodes.start('ben', [ana]), (await ana.node.link(folder)).link)
    for (const each of current)
      assert.ok((await readFile(each)).equals(await readFile(join(path, basename(each)))), each)
  })
})

describe('A shared file that is edited in place, keeps its date and is renamed', function () {
  this.timeout(120_000)

  async function editAndRename(nodes: LocalNodes, size: number, offset: number) {
    const bytes = randomBytes(size)
    const old = await nodes.write('Music/1.mp3', bytes)
    await utimes(old, DATE_S, DATE_S)
    let ana = await nodes.start('ana')
    await ana.node.share(join(old, '..'))
    const [oldCid] = await cidsOf(ana, [old])
    // While the node runs, its watcher might see the edit before the rename.
    await ana.stop()
    bytes.write('Corrected', offset)
    await writeDated(old, bytes, 'r+')
    const path = join(old, '../1 Song.mp3')
    await rename(old, path)
    ana = await nodes.start('ana')
    const [cid] = await cidsOf(ana, [path])
    return { ana, ben: await nodes.start('ben', [ana]), bytes, path, oldCid, cid: cid! }
  }

  const LARGE = 3 * BLOCK_BYTES + 500
  const EDITS = [
    ['in a small file', 20_000, 10],
    ['at its start', LARGE, 10],
    ['at its end', LARGE, LARGE - 128]
  ] as const
  for (const [where, size, offset] of EDITS)
    it(`is served under a new cid after a scan, if the edit is ${where}`, async () => {
      await using nodes = await LocalNodes.inMemory()
      const { ben, bytes, oldCid, cid } = await editAndRename(nodes, size, offset)
      assert.notEqual(cid, oldCid)
      assert.ok(bytes.equals(await readFile((await getSent(ben, cid)).path)))
    })

  it('is served under a new cid at the latest when a peer rejects a block, if the edit is in the middle of the file', async () => {
    await using nodes = await LocalNodes.inMemory()
    const { ana, ben, bytes, path, oldCid, cid } = await editAndRename(nodes, LARGE, BLOCK_BYTES + 10)
    if (cid === oldCid) await assert.rejects(getSent(ben, cid, 5_000))
    await eventually(async () => assert.notEqual((await ana.node.link(path)).cid, oldCid), SOON)
    const got = await getSent(ben, (await ana.node.link(path)).link)
    assert.ok(bytes.equals(await readFile(got.path)))
  })
})
