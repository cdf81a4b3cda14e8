import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, readdir, stat } from 'node:fs/promises'
import { DatabaseSync } from 'node:sqlite'
import type { FileMetadata } from '../../../src/node/files/share/share-ports.ts'
import { fileStampOf } from '../../../src/node/network/local-content/file-stamp.ts'
import { BLOCK_BYTES } from '../../../src/wire/limits.ts'
import { upgradeData } from '../../support/old-data.ts'
import { requires } from '../../support/platform.ts'
import { zeroManifest } from '../../unit/content/files.ts'
import { temporaryFolder } from '../files/temporary.ts'
import { openIndex, rowOf, sectionOf } from '../index-fixture.ts'

const HOUR = 60 * 60_000
const small = zeroManifest(5)
const large = zeroManifest(2 * BLOCK_BYTES)
const smallFile: FileMetadata = {
  absolute: '/s/small',
  size: 5,
  mtimeNs: 1_753_000_000_123_456_789n,
  inode: 2n ** 63n + 7n,
  birthtimeNs: 7n,
  status: '1 a'
}
const largeFile: FileMetadata = {
  absolute: '/s/large',
  size: 2 * BLOCK_BYTES,
  mtimeNs: 1n,
  inode: 8n,
  birthtimeNs: 8n,
  status: '2 a'
}

const section = sectionOf('s')

async function filled(...options: Parameters<typeof openIndex>) {
  const index = openIndex(...options)
  await index.write(
    section,
    [
      rowOf(section, 'small', { file: smallFile, cid: small.root }),
      rowOf(section, 'large', { file: largeFile, cid: large.root, digests: large.digests })
    ],
    []
  )
  return index
}

describe('The hashes in the file index', () => {
  it('are readable only by their owner', async function () {
    requires(this, 'POSIX file modes')
    await using folder = await temporaryFolder()
    await using _ = await filled(folder.join('data/files.db'))
    const names = await readdir(folder.join('data'))
    assert.ok(names.length > 1, `${names}`)
    for (const name of names) assert.equal((await stat(folder.join('data', name))).mode & 0o777, 0o600, name)
  })

  it('survive a restart', async () => {
    await using folder = await temporaryFolder()
    await (await filled(folder.join('files.db'))).close()
    await using index = openIndex(folder.join('files.db'))
    assert.deepEqual([index.cidOf(smallFile), index.cidOf(largeFile)], [small.root, large.root])
    assert.deepEqual(Buffer.from(index.digests(smallFile)!), Buffer.from(small.digests))
    assert.deepEqual(Buffer.from(index.digests(largeFile)!), Buffer.from(large.digests))
    assert.deepEqual(index.locate(large.digest(0)), [{ cid: large.root, block: 0 }])
  })

  const changes: Array<Partial<FileMetadata>> = [
    { size: 6 },
    { mtimeNs: smallFile.mtimeNs + 1n },
    { inode: 9n },
    { birthtimeNs: 1n },
    { status: '3 a' }
  ]
  for (const change of changes)
    it(`are invalid for a file with a different ${Object.keys(change)[0]}`, async () => {
      await using index = await filled()
      assert.equal(index.lookup({ ...smallFile, ...change }), undefined)
    })

  it("remain valid after a file's permissions change", async () => {
    await using index = await filled()
    assert.equal(index.cidOf({ ...smallFile, status: '3 b' }), small.root)
  })

  it("are reused for a renamed file even after its old path leaves the index, provided that the file's ctime is unchanged", async () => {
    await using index = await filled()
    await index.write(section, [], ['large'])
    const renamed = { ...largeFile, absolute: '/s/other' }
    assert.equal(index.cidOf(renamed), large.root)
    assert.equal(index.cidOf({ ...renamed, status: '3 a' }), undefined)
    assert.equal(index.lookup({ ...renamed, status: '3 a' })?.cid, large.root)
    assert.deepEqual([index.lastCidAt('/s/large'), index.lastCidAt('/s/never')], [large.root, undefined])
  })

  it('are never applied to another path on a disk with unstable inode numbers', async () => {
    await using index = openIndex()
    const file = { ...smallFile, isRenumbered: true } as const
    await index.write(section, [rowOf(section, 'small', { file, cid: small.root })], [])
    assert.equal(index.cidOf({ ...file, inode: 99n }), small.root)
    assert.equal(index.lookup({ ...file, absolute: '/s/twin' }), undefined)
  })

  it('preserve the time at which a file was first indexed when the file is renamed on a disk with unstable inode numbers', async () => {
    await using index = openIndex()
    const at = (path: string, since: number) =>
      rowOf(section, path, {
        file: { ...smallFile, absolute: `${section.root}/${path}`, isRenumbered: true },
        cid: small.root,
        since
      })
    await index.write(section, [at('a/song', 1)], [])
    await index.write(section, [at('b/song', 2)], ['a/song'])
    await index.write(section, [at('c/song', 3)], [])
    await index.buildFolders(section)
    assert.deepEqual(index.newestFolders(section.id, 20), [['', 1]])
  })

  it('are pruned a day after their file leaves the index, unless the caller of prune() asks to keep that path', async () => {
    let now = 0
    await using index = await filled(undefined, { now: () => now })
    await index.write(section, [], ['small', 'large'])
    await index.prune(() => false)
    assert.equal(index.cidOf(largeFile), large.root)
    now = 25 * HOUR
    await index.prune(absolute => absolute === smallFile.absolute)
    assert.deepEqual([index.cidOf(smallFile), index.cidOf(largeFile)], [small.root, undefined])
    assert.deepEqual([index.locate(large.digest(0)), index.digestsOf(large.root)], [[], undefined])
  })

  it('can be stored on a network disk, which has no shared memory', async () => {
    await using folder = await temporaryFolder()
    await mkdir(folder.join('files.db-shm'))
    await (await filled(folder.join('files.db'), { onNetwork: true })).close()
    await using index = openIndex(folder.join('files.db'), { onNetwork: true })
    assert.equal(index.cidOf(smallFile), small.root)
  })

  it('are stored in a new database if the old one is corrupt, which is set aside', async () => {
    await using folder = await temporaryFolder()
    const path = await folder.write('files.db', 'this is no database'.repeat(300))
    const aside: string[] = []
    await using index = await filled(path, { onCorrupt: moved => aside.push(moved) })
    assert.deepEqual([index.cidOf(smallFile), aside], [small.root, [`${path}.corrupt-1`]])
  })

  it('are imported from the legacy hash cache, which is then deleted', async () => {
    await using folder = await temporaryFolder()
    {
      using legacy = new DatabaseSync(folder.join('hashes.db'))
      legacy.exec(
        'create table file (path text primary key, stamp text, root text, digests blob, gone_at integer)'
      )
      const insert = legacy.prepare('insert into file values (?, ?, ?, ?, null)')
      insert.run(smallFile.absolute, fileStampOf(smallFile), small.root, null)
      insert.run(largeFile.absolute, fileStampOf(largeFile), large.root, large.digests)
    }
    await upgradeData(folder.path)
    await using index = openIndex(folder.join('files.db'))
    assert.equal(index.cidOf(smallFile), small.root)
    assert.deepEqual(Buffer.from(index.digests(largeFile)!), Buffer.from(large.digests))
    assert.equal(existsSync(folder.join('hashes.db')), false)
  })
})
