/**
 * A node whose data folder is on a full disk, while its downloads folder has free space.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { copyFile, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from '../network/local-nodes.ts'
import { SmallDisk, smallDiskSkipReason } from '../network/torture-disk.ts'

const SOON = { within: 30_000 }
const { signal } = new AbortController()

async function start(stack: AsyncDisposableStack) {
  const outer = stack.use(await LocalNodes.inMemory())
  const disk = stack.use(await SmallDisk.mount(join(outer.folder, 'disk'), 8e6))
  const nodes = stack.use(await LocalNodes.inMemory())
  const data = join(outer.folder, 'disk', 'data')
  const ana = await nodes.start('ana')
  const ben = await nodes.start('ben', [ana], { data })
  const folder = dirname(await nodes.write('Trip/first.txt', 'first'))
  return { disk, nodes, data, ana, ben, folder }
}

describe('When space is freed on a full data disk', function () {
  this.timeout(120_000)

  beforeEach(async function () {
    const why = await smallDiskSkipReason()
    if (why === undefined) return
    ;(this.currentTest as Mocha.Test).title += ` [skipped: ${why}]`
    this.skip()
  })

  for (const isRestricted of [false, true])
    it(`syncing of a followed ${isRestricted ? 'restricted' : 'public'} folder resumes automatically`, async () => {
      await using stack = new AsyncDisposableStack()
      const { disk, nodes, ana, ben, folder } = await start(stack)
      await ana.node.share(folder, isRestricted ? { to: [ben.peerId] } : {})
      await ana.node.scan(undefined, { signal })
      const { path } = await ben.node.follows.add({ target: (await ana.node.link(folder)).link })
      const state = () => ben.node.follows.list()[0]?.state
      await eventually(() => assert.equal(state(), 'up-to-date'), SOON)

      await disk.fill()
      const bytes = randomBytes(2e6)
      await nodes.write('Trip/film.bin', bytes)
      await ana.node.scan(undefined, { signal })
      await eventually(() => assert.equal(state(), 'paused'), SOON)
      await disk.heal()
      await eventually(() => assert.equal(state(), 'up-to-date'), SOON)
      assert.ok(bytes.equals(await readFile(join(path, 'film.bin'))))
    })

  for (const kind of ['follow', 'download'])
    it(`a transfer that the full disk paused resumes automatically (transfer type: ${kind})`, async () => {
      await using stack = new AsyncDisposableStack()
      const { disk, nodes, ana, ben, folder } = await start(stack)
      for (let i = 0; i < 4; i++) await nodes.write(`Trip/${i}.bin`, randomBytes(1e6))
      await ana.node.share(folder)
      await ana.node.scan(undefined, { signal })
      const target = (await ana.node.link(folder)).link
      await ben.node.settings.set('download-rate', '1MB')
      if (kind === 'follow') await ben.node.follows.add({ target })
      else await ben.node.get({ target }, { signal })[Symbol.asyncIterator]().next()
      const download = () => ben.node.downloads()[0]
      await eventually(() => assert.equal(download()?.state, 'downloading'), SOON)

      await disk.fill()
      await eventually(() => assert.equal(download()?.state, 'paused'), SOON)
      assert.equal(download()?.reason, 'disk-full')
      await disk.heal()
      await eventually(() => assert.deepEqual([download()?.state, download()?.error], ['done', null]), SOON)
      if (kind === 'follow')
        await eventually(() => assert.equal(ben.node.follows.list()[0]?.state, 'up-to-date'), SOON)
    })

  it('the node automatically saves its record of the restricted files that it found while the disk was full @long', async () => {
    await using stack = new AsyncDisposableStack()
    const { disk, data, ana, ben, folder } = await start(stack)
    await ana.node.share(folder, { to: [ben.peerId] })
    await ana.node.scan(undefined, { signal })
    await disk.fill()
    const found = await Array.fromAsync(ben.node.search({ text: 'first' }, { signal }))
    assert.ok(found.some(({ type }) => type === 'hit'))
    await disk.heal()
    // The node holds the file exclusively, so the test reads a copy, as after a crash.
    await eventually(async () => {
      const copy = join(dirname(folder), 'restricted.db')
      for (const suffix of ['', '-wal']) await copyFile(join(data, `restricted.db${suffix}`), copy + suffix)
      using database = new DatabaseSync(copy)
      assert.ok(database.prepare("select 1 from restricted where name = 'first.txt'").get())
    }, SOON)
  })
})
