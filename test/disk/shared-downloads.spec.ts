import assert from 'node:assert/strict'
import { appendFile, mkdir, readFile, rename, rm, symlink, unlink, utimes, writeFile } from 'node:fs/promises'
import { Scanner } from '../../src/adapters/files/index.ts'
import { SqliteDownloadedFileIndex, SqliteFileIndex } from '../../src/adapters/sqlite/index.ts'
import type { GroupFolder } from '../../src/node/api/group-folder-shapes.ts'
import { GroupFolderFiles } from '../../src/node/files/listings/group-folder-files.ts'
import { checkFiles } from '../../src/node/files/saving/local-changes.ts'
import type { PartFiles } from '../../src/node/files/saving/ports.ts'
import { cacheHashes, type FinalizedFile } from '../../src/node/files/share/hashing/cache-hashes.ts'
import type { SavedShare } from '../../src/node/files/share/share-ports.ts'
import { problemsOf } from '../../src/node/files/share/share-summary.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { upgradeData } from '../support/old-data.ts'
import { requires } from '../support/platform.ts'
import { zeroManifest } from '../unit/content/files.ts'
import { onlyShare, ShareFixture } from './share-fixture.ts'

describe('Resharing a finished download', () => {
  it('shares only the downloaded file, without hashing it, even after a restart', async () => {
    const before = await ShareFixture.start()
    const manifest = zeroManifest(BLOCK_BYTES + 5)
    await before.folder.write('downloads/other', 'private')
    const path = await before.folder.write('downloads/zeros', Buffer.alloc(manifest.size))
    await before.downloaded(path, manifest)
    await before.scan()
    assert.deepEqual([before.paths, before.pool.bytesHashed], [['zeros'], 0])
    await before.stop()
    await using net = await ShareFixture.start({ folder: before.folder })
    await net.scan()
    assert.deepEqual([net.announced.get('zeros')?.cid, net.pool.bytesHashed], [manifest.root, 0])
  })

  it('does not check the files again after an update that has changed none', async () => {
    await using net = await ShareFixture.start()
    const placed = await net.folder.write('downloads/album/zeros', Buffer.alloc(5))
    const album = net.folder.join('downloads/album')
    await net.downloaded(album, [{ placed, manifest: zeroManifest(5) }], { copy: 'album' })
    await net.scan()

    const [checked, { lstat }] = [[] as string[], net.files]
    net.files.lstat = path => lstat(path).finally(() => checked.push(path))
    await net.downloaded(album, [], { copy: 'album' })
    assert.deepEqual([checked, net.paths], [[], ['album/zeros']])
  })

  it('hashes a file once if it is reported as changed together with its folders', async () => {
    await using net = await ShareFixture.start()
    const placed = await net.folder.write('downloads/album/disc/1/zeros', Buffer.alloc(5))
    await net.downloaded(net.folder.join('downloads/album'), [{ placed, manifest: zeroManifest(5) }], {
      copy: 'album'
    })
    await net.stop()

    const hashed: string[] = []
    const files: PartFiles = {
      ...net.files,
      manifestOf: (path, ...rest) => net.files.manifestOf(path, ...rest).finally(() => hashed.push(path))
    }
    using downloadedFiles = new SqliteDownloadedFileIndex(net.folder.join('data/placed.db'))
    await utimes(placed, 1e9, 1e9)

    const ports = { files, downloadedFiles, clock: systemClock, onError: assert.ifError }
    const paths = ['disc/1/zeros', 'disc', 'disc/1']
    await checkFiles(downloadedFiles.localCopy('album')!, paths, ports, new AbortController().signal)
    assert.deepEqual(hashed, [placed])
  })

  it('announces a file saved as "beach (2).jpg" under its original name, "beach.jpg"', async () => {
    const before = await ShareFixture.start()
    const manifest = zeroManifest(5)
    const [first, second] = [
      await before.folder.write('downloads/beach.jpg', Buffer.alloc(5)),
      await before.folder.write('downloads/beach (2).jpg', Buffer.alloc(5))
    ]
    const other = await before.folder.write('downloads/beach (3).jpg', Buffer.alloc(6))
    await before.downloaded(first, manifest, { target: first })
    await before.downloaded(second, manifest, { target: first })
    await before.downloaded(other, zeroManifest(6), { target: first })
    await before.scan()
    assert.deepEqual([...new Set(before.entries().map(({ path }) => path))], ['beach.jpg'])
    assert.equal((await before.shares.locate(other)).name, 'beach.jpg')
    await before.stop()
    await using net = await ShareFixture.start({ folder: before.folder })
    await net.scan()
    assert.deepEqual(net.paths, ['beach.jpg'])
    // Content stored at two paths stays shared until both files are deleted.
    await unlink(other)
    await unlink(first)
    await net.until(() => net.shares.list().length === 1)
    assert.deepEqual(
      net.entries().map(({ cid }) => cid),
      [manifest.root]
    )
    await unlink(second)
    await net.until(() => net.shares.list().length === 0)
    assert.deepEqual(net.paths, [])
  })

  it('stops when the file is deleted', async () => {
    await using net = await ShareFixture.start()
    const path = await net.folder.write('downloads/zeros', Buffer.alloc(5))
    await net.downloaded(path, zeroManifest(5))
    await net.scan()
    await unlink(path)
    await net.until(() => net.shares.list().length === 0)
    assert.deepEqual(net.paths, [])
  })

  it('creates no separate share inside an enclosing share, whether that was created before or after the download', async () => {
    await using net = await ShareFixture.start()
    const path = await net.folder.write('downloads/a', Buffer.alloc(5))
    await net.downloaded(path, zeroManifest(5))
    await net.shares.share(net.folder.join('downloads'))
    await net.scan()
    assert.deepEqual(net.paths, ['downloads/a'])
    const { bytesHashed } = net.pool
    const later = await net.folder.write('downloads/b', Buffer.alloc(6))
    await net.downloaded(later, zeroManifest(6))
    assert.equal(onlyShare(net).reshared, undefined)
    await net.scan()
    assert.deepEqual([net.paths, net.pool.bytesHashed], [['downloads/a', 'downloads/b'], bytesHashed])
  })

  it('shares only the downloaded files of a downloaded folder, even after a restart', async () => {
    const before = await ShareFixture.start()
    const file = async (path: string, size: number) => {
      const placed = await before.folder.write(`downloads/f/${path}`, Buffer.alloc(size))
      return { path, placed, manifest: zeroManifest(size) }
    }
    const [a, b, c] = [await file('a', 5), await file('in/b', 6), await file('c', 7)]
    await before.folder.write('downloads/f/mine', 'private')
    const folder = before.folder.join('downloads/f')
    await before.downloaded(folder, [a])
    await before.scan()
    assert.deepEqual(before.paths, ['f/a'])
    await before.downloaded(folder, [a, b])
    await before.scan()
    assert.deepEqual(before.paths, ['f/a', 'f/in/b'])
    await before.downloaded(c.placed, c.manifest)
    await before.scan()
    // The file is shared separately, because including it would change the folder's cid.
    assert.deepEqual([before.paths, before.pool.bytesHashed], [['c', 'f/a', 'f/in/b'], 0])
    assert.equal((await before.shares.locate(c.placed)).cid, c.manifest.root)
    await before.stop()
    await using net = await ShareFixture.start({ folder: before.folder })
    await net.scan()
    assert.deepEqual(net.paths, ['c', 'f/a', 'f/in/b'])
    await net.downloaded(folder, [a, b, c])
    await net.scan()
    assert.deepEqual([net.paths, net.shares.list().length], [['f/a', 'f/c', 'f/in/b'], 1])
  })

  it('shares a folder that was downloaded through a symlink', async function () {
    requires(this, 'symbolic links')
    await using net = await ShareFixture.start()
    await net.folder.write('disk/f/in/a', Buffer.alloc(5))
    await symlink('disk', net.folder.join('downloads'))
    const placed = net.folder.join('downloads/f/in/a')
    await net.downloaded(net.folder.join('downloads/f'), [{ placed, manifest: zeroManifest(5) }])
    await net.scan()
    assert.deepEqual([net.paths, net.pool.bytesHashed], [['f/in/a'], 0])
  })

  const changes: Array<{ what: string; change(path: string): Promise<void> }> = [
    { what: 'is edited', change: path => appendFile(path, 'mine') },
    { what: 'is edited without a change of size', change: path => writeFile(path, 'ours!') },
    {
      what: 'is replaced by a file of the user',
      change: async path => {
        await writeFile(`${path}.mine`, 'mine')
        await rename(`${path}.mine`, path)
      }
    }
  ]
  for (const { what, change } of changes) {
    for (const isRunning of [true, false]) {
      it(`withdraws the file, and notifies the user once, if the file ${what} ${isRunning ? 'now' : 'while no node runs'}`, async () => {
        let net = await ShareFixture.start()
        const { folder } = net
        const write = async (path: string) => {
          const placed = await folder.write(`downloads/${path}`, Buffer.alloc(5))
          return { placed, manifest: zeroManifest(5) }
        }
        const [file, a, b] = [await write('file'), await write('f/a'), await write('f/b')]
        await net.downloaded(file.placed, file.manifest)
        await net.downloaded(folder.join('downloads/f'), [a, b])
        await net.scan()
        const restart = async (): Promise<void> => {
          await net.stop()
          net = await ShareFixture.start({ folder })
          await net.scan()
        }
        if (!isRunning) await net.stop()
        for (const { placed } of [file, a]) await change(placed)
        if (!isRunning) net = await ShareFixture.start({ folder })
        await net.until(() => withheld(net).length === 2)
        await net.scan()
        const { announced } = net
        assert.deepEqual([withheld(net), net.paths], [[a.placed, file.placed], ['f/b']])
        await restart()
        assert.deepEqual([withheld(net), net.paths], [[], ['f/b']])
        for (const { placed } of [file, a]) await appendFile(placed, 'more of mine')
        await net.scan()
        assert.deepEqual([withheld(net), net.paths, net.pool.bytesHashed], [[], ['f/b'], 0])
        const errors = net.shares.list().flatMap(share => share.errors.map(({ path }) => path))
        assert.deepEqual([errors.sort(), problemsOf(net.shares.list())], [['a', 'file'], []])
        // A file that the user shares explicitly is shared with its current content.
        await net.shares.share(file.placed)
        await net.scan()
        assert.deepEqual(net.paths, ['f/b', 'file'])
        assert.ok(announced.size > 0)
        await net.stop()
        await folder[Symbol.asyncDispose]()
      })
    }
  }

  it('does not share a file created at the path of a deleted download, until that path is downloaded again', async () => {
    await using net = await ShareFixture.start()
    const files = await Promise.all(
      ['a', 'b'].map(async name => ({
        placed: await net.folder.write(`f/${name}`, Buffer.alloc(5)),
        manifest: zeroManifest(5)
      }))
    )
    const [{ placed }] = files as [FinalizedFile]
    await net.downloaded(net.folder.join('f'), files)
    await net.scan()
    await unlink(placed)
    await net.until(() => net.paths.join() === 'f/b')
    await writeFile(placed, 'mine')
    await net.until(() => withheld(net).length === 1)
    await writeFile(placed, Buffer.alloc(6))
    await net.downloaded(placed, zeroManifest(6))
    await net.scan()
    assert.deepEqual([net.paths, net.announced.get('f/a')?.cid], [['f/a', 'f/b'], zeroManifest(6).root])
  })

  it('shares neither a folder that replaces a downloaded file, nor a file that replaces a downloaded folder', async () => {
    await using net = await ShareFixture.start()
    const file = await net.folder.write('file', Buffer.alloc(5))
    const inside = await net.folder.write('folder/a', Buffer.alloc(5))
    const manifest = zeroManifest(5)
    await net.downloaded(file, manifest)
    await net.downloaded(net.folder.join('folder'), [{ placed: inside, manifest }])
    await net.scan()
    assert.deepEqual(net.paths, ['file', 'folder/a'])
    for (const name of ['file', 'folder']) await rm(net.folder.join(name), { recursive: true })
    await net.folder.write('file/mine')
    await net.folder.write('folder', 'mine')
    await net.scan()
    assert.deepEqual([net.paths, net.folders.size], [[], 0])
  })

  it('shares downloads that an earlier release recorded without a cid, unless they have changed since', async () => {
    const before = await ShareFixture.start()
    const { folder } = before
    const write = async (path: string, size: number) => {
      const placed = await folder.write(path, Buffer.alloc(size))
      return { placed, manifest: zeroManifest(size) }
    }
    const [a, b, c, d] = [
      await write('a', 5),
      await write('b', 6),
      await write('f/c', 7),
      await write('f/d', 8)
    ]
    for (const { placed, manifest } of [a, b]) await before.downloaded(placed, manifest)
    await before.downloaded(folder.join('f'), [c, d])
    await before.scan()
    await before.stop()
    const cache = new SqliteFileIndex(folder.join('data/files.db'), {
      now: Date.now,
      onError: assert.ifError,
      onCorrupt: assert.fail
    })
    await cacheHashes([a, b, c, d], { cache, scanner: new Scanner() })
    await cache.close()
    const saved = JSON.parse(await readFile(folder.join('data/shares.json'), 'utf8')) as SavedShare[]
    for (const share of saved)
      Object.assign(share, { network: undefined, isFolder: undefined, only: share.isFolder && ['c', 'd'] })
    await rm(folder.join('data/placed.db'))
    await writeFile(folder.join('data/shares.json'), JSON.stringify(saved))
    for (const { placed } of [b, d]) await appendFile(placed, 'mine')
    await upgradeData(folder.join('data'))
    for (let run = 1; run <= 2; run++) {
      const net = await ShareFixture.start({ folder })
      await net.scan()
      assert.deepEqual([net.paths, withheld(net).length], [['a', 'f/c'], run === 1 ? 2 : 0])
      await net.stop()
    }
    // Without that version's hash cache, earlier changes cannot be detected.
    for (const name of ['files.db', 'placed.db']) await rm(folder.join('data', name))
    await writeFile(folder.join('data/shares.json'), JSON.stringify(saved))
    await upgradeData(folder.join('data'))
    await using net = await ShareFixture.start({ folder })
    await net.scan()
    assert.deepEqual(net.paths, ['a', 'b', 'f/c', 'f/d'])
    await appendFile(a.placed, 'mine')
    await net.until(() => withheld(net).length === 1)
  })

  it('is suspended while the reshare option is off, and resumes when it is on again', async () => {
    const before = await ShareFixture.start()
    const path = await before.folder.write('downloads/a', Buffer.alloc(5))
    await before.downloaded(path, zeroManifest(5))
    await before.stop()
    const quiet = await ShareFixture.start({ folder: before.folder, reshare: false })
    await quiet.downloaded(path, zeroManifest(5))
    await mkdir(quiet.folder.join('s'))
    await quiet.shares.share(quiet.folder.join('s'))
    assert.equal(quiet.shares.list().length, 1)
    await quiet.stop()
    await using net = await ShareFixture.start({ folder: before.folder })
    assert.equal(net.shares.list().length, 2)
  })

  it('lets the node list a group folder without scanning the disk, even if two downloads wrote to the same subfolder', async () => {
    await using net = await ShareFixture.start()
    const path = net.folder.join('album/ben')
    for (const copy of ['old', 'new']) {
      const placed = await net.folder.write(`album/ben/${copy}`, Buffer.alloc(5))
      await net.downloaded(path, [{ placed, manifest: zeroManifest(5) }], { copy })
      const follow = { id: copy, cid: '', marks: [], keepsDeleted: false, isAdopting: false }
      net.downloadedFiles.write(copy, { copy: { follow } })
    }
    const album = new GroupFolderFiles({
      self: { peerId: 'ana', name: 'ana' },
      folders: async () => [{ id: 'album', isJoined: true, members: [{ path }] } as GroupFolder],
      scanner: Object.assign(new Scanner(), { scan: () => assert.fail('a subfolder was scanned') }),
      downloadedFiles: net.downloadedFiles,
      shared: net.shares.content,
      read: absolute => readFile(absolute),
      mimeOf: () => 'text/plain',
      stopped: new AbortController().signal,
      onError: assert.ifError
    })
    const entries = await album.entries('album', false)
    assert.deepEqual(entries.map(entry => entry.path).sort(), ['ben', 'ben/new', 'ben/old'])
  })

  it('serves no edited, private, ignored or unshared file after an update, a restart or a change of network', async () => {
    let net = await ShareFixture.start()
    await using folder = net.folder
    const names = ['f/intact', 'f/edited', 'f/private', 'f/ignored', 'unshared/a']
    const files = await Promise.all(
      names.map(async (name, i) => ({
        placed: await folder.write(name, Buffer.alloc(i + 1)),
        manifest: zeroManifest(i + 1),
        wasThere: name === 'f/private'
      }))
    )
    const update = async (): Promise<void> => {
      await net.downloaded(folder.join('f'), files.slice(0, 1), { copy: 'f' })
      await net.downloaded(folder.join('unshared'), files.slice(4), { copy: 'unshared' })
    }
    await net.downloaded(folder.join('f'), files.slice(1, 4), { copy: 'f' })
    await update()
    await net.shares.unshare(folder.join('unshared'))
    await folder.write('f/edited', 'me')
    await folder.write('f/.p2pignore', 'ignored')
    for (const group of ['open', 'family', 'open']) {
      await net.stop()
      net = await ShareFixture.start({ folder, group })
      await update()
      await net.scan()
      const served = await Promise.all(files.map(({ manifest }) => net.served.find(manifest.root, 'peer')))
      await net.stop()
      const expected = group === 'open' ? ['f/intact'] : []
      assert.deepEqual([names.filter((_, i) => served[i]), net.paths], [expected, expected], group)
    }
  })
})

/** Returns the paths reported in `share:withheld` events, sorted. */
function withheld({ events }: ShareFixture): string[] {
  return events.flatMap(event => (event.type === 'share:withheld' ? event.path : [])).sort()
}
