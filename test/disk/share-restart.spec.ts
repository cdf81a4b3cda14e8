import assert from 'node:assert/strict'
import { mkdir, rename, rm, writeFile } from 'node:fs/promises'
import { Scanner } from '../../src/adapters/files/index.ts'
import { MISSING_GRACE_MS } from '../../src/node/files/share/scan/share-root.ts'
import type { ScanOptions } from '../../src/node/files/share/share-ports.ts'
import { completeClock } from '../../src/node/timing/system-clock.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import type { TemporaryFolder } from './files/temporary.ts'
import { cidOf, onlyShare, ShareFixture } from './share-fixture.ts'

/** A scanner whose scans wait until `release` is called. */
class SlowScanner extends Scanner {
  readonly #gate = Promise.withResolvers<void>()
  readonly #begun = Promise.withResolvers<void>()
  readonly begun = this.#begun.promise
  readonly release = this.#gate.resolve

  override async *scan(root: string, options: ScanOptions) {
    this.#begun.resolve()
    await this.#gate.promise
    yield* super.scan(root, options)
  }
}

/** Returns the folder of a stopped node that shares `s`. The content of each file is its path. */
async function stoppedWith(...paths: string[]): Promise<TemporaryFolder> {
  const first = await ShareFixture.start()
  for (const path of paths) await first.folder.write(path, path)
  await first.shares.share(first.folder.join('s'))
  await first.scan()
  await first.stop()
  return first.folder
}

/** Returns the announced paths and whether `path` is served, both before and after the startup scan. */
async function servedAroundScan(folder: TemporaryFolder, path: string) {
  const scanner = new SlowScanner()
  await using net = await ShareFixture.start({ folder, ports: { scanner } })
  const snapshot = async () => ({
    paths: net.paths,
    isServed: (await net.served.find(cidOf(path), 'ann')) !== undefined
  })
  await scanner.begun
  const before = await snapshot()
  scanner.release()
  await net.scan()
  return [before, await snapshot()]
}

describe('Shares after a restart', () => {
  it('do not rehash any file', async () => {
    const before = await ShareFixture.start()
    await before.folder.write('s/a', 'x')
    await before.folder.write('s/big', Buffer.alloc(3 * BLOCK_BYTES))
    const { id } = await before.shares.share(before.folder.join('s'))
    await before.scan()
    await before.stop()
    await using net = await ShareFixture.start({ folder: before.folder })
    assert.equal(onlyShare(net).id, id)
    await net.scan()
    assert.deepEqual(net.paths, ['s/a', 's/big'])
    assert.equal(net.pool.bytesHashed, 0)
  })

  it('serve their files before the first scan, which then removes the deleted files', async () => {
    const folder = await stoppedWith('s/a/kept', 's/deleted')
    await rm(folder.join('s/deleted'))
    assert.deepEqual(await servedAroundScan(folder, 's/a/kept'), [
      { paths: ['s/a/kept', 's/deleted'], isServed: true },
      { paths: ['s/a/kept'], isServed: true }
    ])
  })

  it('never serve a modified file under its old cid', async () => {
    const folder = await stoppedWith('s/a')
    await writeFile(folder.join('s/a'), 's/b')
    assert.deepEqual(
      (await servedAroundScan(folder, 's/a')).map(({ isServed }) => isServed),
      [false, false]
    )
  })

  for (const rules of ['s/.p2pignore', 's/a/.p2pignore'])
    it(`never serve a file that ${rules} has excluded meanwhile`, async () => {
      const folder = await stoppedWith('s/a/diary', 's/b')
      await folder.write(rules, 'diary')
      assert.deepEqual(await servedAroundScan(folder, 's/a/diary'), [
        { paths: [], isServed: false },
        { paths: ['s/b'], isServed: false }
      ])
    })

  it('serve nothing before the first scan if the database of privately received files is damaged', async () => {
    const folder = await stoppedWith('s/a')
    await folder.write('data/private.db', 'this is no database'.repeat(300))
    assert.deepEqual((await servedAroundScan(folder, 's/a'))[0], { paths: [], isServed: false })
  })

  it('have the same cid when the file index was lost', async () => {
    const folder = await stoppedWith('s/a', 's/b/c')
    const before = await ShareFixture.start({ folder })
    await before.scan()
    const { cid } = onlyShare(before)
    await before.stop()
    await folder.write('data/files.db', 'this is no database'.repeat(300))
    await using net = await ShareFixture.start({ folder })
    await net.scan()
    assert.deepEqual([onlyShare(net).cid, net.paths], [cid, ['s/a', 's/b/c']])
  })

  it('detect that an empty folder has replaced their drive', async () => {
    const folder = await stoppedWith('s/a')
    await rename(folder.join('s'), folder.join('away'))
    await mkdir(folder.join('s'))
    await using net = await ShareFixture.start({ folder })
    await net.scan()
    assert.equal(onlyShare(net).state, 'paused')
    assert.ok(net.index.row(onlyShare(net).id, 'a'))
  })

  it('withdraw their files once their folder has been missing for one uninterrupted hour, counting the time before the restart', async () => {
    await using folder = await stoppedWith('s/a')
    const isListedAt = async (minutes: number): Promise<boolean> => {
      const clock = completeClock({ now: () => Date.now() + (minutes * MISSING_GRACE_MS) / 60 })
      const net = await ShareFixture.start({ folder, ports: { clock } })
      await net.scan()
      await net.stop()
      return net.paths.length > 0
    }
    await rename(folder.join('s'), folder.join('away'))
    assert.deepEqual([await isListedAt(0), await isListedAt(40)], [true, true])
    await rename(folder.join('away'), folder.join('s'))
    assert.equal(await isListedAt(45), true)
    await rename(folder.join('s'), folder.join('away'))
    assert.deepEqual(
      [await isListedAt(50), await isListedAt(100), await isListedAt(111)],
      [true, true, false]
    )
  })
})
