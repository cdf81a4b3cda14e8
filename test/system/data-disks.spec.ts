/**
 * A node whose data folder is on a full disk or on one without memory mapping, or which has no temporary
 * folder.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { appendFile, readFile, rm, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { Key } from 'interface-datastore'
import { openDataFolder } from '../../src/adapters/system/data-folder.ts'
import { eventually } from '../../src/testnet/index.ts'
import { temporaryFolder } from '../disk/files/temporary.ts'
import { SmallDisk, smallDiskSkipReason } from '../network/torture-disk.ts'
import { mountPool } from '../support/fuse-disks.ts'
import { requires } from '../support/platform.ts'
import { type Daemon, startDaemon } from '../support/running-daemon.ts'

const whyNot = await smallDiskSkipReason()
const SOON = { within: 30_000 }
const { signal } = new AbortController()

async function succeeds(daemon: Daemon, ...words: string[]): Promise<void> {
  const { code, err } = await daemon.command(...words)
  assert.equal(code, 0, err)
}

async function assertServes(owner: Daemon, peer: Daemon, path: string, into: string): Promise<void> {
  await succeeds(owner, 'scan')
  await succeeds(peer, 'connect', owner.address)
  await succeeds(peer, 'get', `${owner.peerId}/${path}`, '--output', into)
}

/** Fills the disk, including any blocks that the node has freed since the last call. */
async function fill(folder: string): Promise<void> {
  const { bfree, bsize } = await statfs(folder)
  await assert.rejects(appendFile(join(folder, 'ballast'), Buffer.alloc(bfree * bsize + 2 ** 20)), {
    code: 'ENOSPC'
  })
}

describe(`With a full data disk${whyNot === undefined ? '' : ` [skipped: ${whyNot}]`}`, function () {
  this.pending = whyNot !== undefined
  this.timeout(120_000)

  for (const when of ['before it starts', 'while it runs'])
    it(`a node still serves files, cancels downloads and removes shares, and the changes survive a restart, if the disk fills ${when}`, async () => {
      await using folder = await temporaryFolder()
      const home = folder.join('ana')
      await using _disk = await SmallDisk.mount(home, 0)
      await using ben = await startDaemon(folder.join('ben'), { uploadRate: '1MB' })
      const start = () => startDaemon(home, { downloads: folder.join('downloads') })
      let ana = await start()
      await using _stopped = { [Symbol.asyncDispose]: () => ana.stop() }
      const restart = async (): Promise<void> => {
        await ana.stop()
        await fill(home)
        ana = await start()
        await fill(home)
      }
      for (const name of ['Music', 'Letters', 'Photos']) {
        await folder.write(`${name}/Old/file.txt`, name)
        await succeeds(ana, 'share', '--wait', folder.join(name))
      }
      await folder.write('Films/Trip/about.txt', 'about')
      await folder.write('Films/Trip/film.bin', randomBytes(10e6))
      await succeeds(ben, 'share', '--wait', folder.join('Films'))
      await succeeds(ana, 'connect', ben.address)
      await ana.node.getBatch([{ target: `${ben.peerId}/Films/Trip` }], { signal })
      await eventually(() => assert.ok(ana.node.downloads()[0]?.bytesDone), SOON)

      await (when === 'before it starts' ? restart() : fill(home))
      await folder.write('Music/New/file.txt', 'new')
      await assertServes(ana, ben, 'Music', folder.join('got'))
      await succeeds(ana, 'cancel', ana.node.downloads()[0]!.id)
      for (const name of ['Letters', 'Photos']) {
        await fill(home)
        await succeeds(ana, 'unshare', folder.join(name))
      }

      await restart()
      assert.deepEqual([ana.node.shares().map(({ name }) => name), ana.node.downloads()], [['Music'], []])
      await assertServes(ana, ben, 'Music/New', folder.join('again'))
      assert.doesNotMatch(String(ana.node.status().warnings), /damage/)
      await rm(join(home, 'ballast'))
      await succeeds(ana, 'share', '--wait', folder.join('Photos'))
      assert.equal(existsSync(join(ana.data, 'shares.json.journal')), false)
      assert.match(await readFile(join(ana.data, 'group-datastore'), 'utf8'), /^This data folder needs/)
    })

  it('a download can be unshared, and its rule survives a restart', async () => {
    await using folder = await temporaryFolder()
    const home = folder.join('ana')
    await using _disk = await SmallDisk.mount(home, 0)
    await using ben = await startDaemon(folder.join('ben'))
    for (const album of ['Hits', 'Live']) await folder.write(`Music/${album}/${album}.txt`, album)
    await succeeds(ben, 'share', '--wait', folder.join('Music'))
    {
      await using ana = await startDaemon(home)
      await assertServes(ben, ana, 'Music/Hits', folder.join('Hits'))
      await fill(home)
      await succeeds(ana, 'unshare', folder.join('Hits'))
      await fill(home)
    }

    await rm(join(home, 'ballast'))
    await using ana = await startDaemon(home)
    await assertServes(ben, ana, 'Music', folder.join('all'))
    assert.deepEqual(
      ana.node.shares().map(({ files }) => files),
      [1]
    )
  })

  it('the peer store buffers changes in memory, and clearing it also deletes the records on disk', async () => {
    await using folder = await temporaryFolder()
    await using _disk = await SmallDisk.mount(folder.path, 0)
    const [a, b, c] = ['/a', '/b', '/c'].map(name => new Key(name)) as [Key, Key, Key]
    const data = await openDataFolder(folder.join('data'))
    try {
      for (const key of [b, c]) await data.datastore.put(key, new Uint8Array(1))
      await fill(folder.path)
      await data.datastore.put(a, new Uint8Array(100_000))
      await data.datastore.delete(b)
      assert.deepEqual((await Array.fromAsync(data.datastore.queryKeys({}))).map(String), ['/a', '/c'])
      await rm(folder.join('ballast'))
      await data.peers.clear()
    } finally {
      await data.close()
    }
    const again = await openDataFolder(folder.join('data'))
    assert.deepEqual([await again.datastore.has(c).finally(again.close), again.damage], [false, []])
  })
})

describe('On a disk without memory mapping', () => {
  it('a node starts again, and serves its files', async function () {
    requires(this, 'root and mergerfs')
    await using stack = new AsyncDisposableStack()
    const folder = stack.use(await temporaryFolder())
    const home = await mountPool(stack, 'cache.files=off')
    const ben = stack.use(await startDaemon(folder.join('ben')))
    await folder.write('Music/song.txt', 'song')
    for (const run of ['first', 'second']) {
      await using ana = await startDaemon(home)
      if (run === 'first') await succeeds(ana, 'share', folder.join('Music'))
      await assertServes(ana, ben, 'Music', folder.join(run))
      assert.doesNotMatch(String(ana.node.status().warnings), /damage/)
    }
  })
})

describe('Without a writable temporary folder', () => {
  it('a database handles more temporary data than its cache holds', function () {
    if (spawnSync('unshare', ['-m', 'true']).status !== 0) {
      this.test!.title += ' [skipped: needs mount namespaces]'
      this.skip()
    }
    const program = `
      const { connect } = await import('${import.meta.resolve('../../src/adapters/sqlite/connection.ts')}')
      connect(':memory:').exec('create temp table large as select zeroblob(10000000)')`
    const readOnly = `for at in /tmp /var/tmp /usr/tmp; do
      [ ! -d $at ] || { mount --rbind $at $at && mount -o remount,bind,ro $at; } || exit 1; done; exec "$@"`
    const node = [process.execPath, '--input-type=module', '-e', program]
    execFileSync('unshare', ['-m', 'sh', '-c', readOnly, 'sh', ...node], {
      cwd: '/proc',
      env: { PATH: process.env.PATH },
      stdio: 'pipe'
    })
  })
})

describe('When the file index is deleted under a running node', () => {
  it('the node detects and reports the loss by itself, and reindexes the share', async function () {
    requires(this, 'POSIX file names')
    await using folder = await temporaryFolder()
    await using ana = await startDaemon(folder.join('ana'))
    await folder.write('Photos/old.jpg', 'old')
    await succeeds(ana, 'share', '--wait', folder.join('Photos'))
    await rm(join(ana.data, 'files.db'))
    await eventually(() => assert.match(String(ana.node.status().warnings), /files\.db was lost/), SOON)
    await eventually(
      () => assert.partialDeepStrictEqual(ana.node.shares(), [{ state: 'ready', files: 1 }]),
      SOON
    )
  })
})
