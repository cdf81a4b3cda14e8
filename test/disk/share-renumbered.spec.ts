import assert from 'node:assert/strict'
import { appendFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Scanner } from '../../src/adapters/files/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { mountExfat } from '../support/fuse-disks.ts'
import { upgradeData } from '../support/old-data.ts'
import { requires } from '../support/platform.ts'
import { cidOf, ShareFixture } from './share-fixture.ts'

describe('A privately received file on an exFAT disk', function () {
  requires(this, 'root and exfat-fuse')
  this.timeout(60_000)
  let resources: AsyncDisposableStack
  let net: ShareFixture
  let disk: Awaited<ReturnType<typeof mountExfat>>
  const at = (path: string): string => join(disk.path, path)
  const inodeOf = async (path: string): Promise<number> => (await stat(at(path))).ino
  async function shared(): Promise<string[]> {
    await net.scan()
    return net.paths
  }
  async function receive(name: string): Promise<void> {
    await writeTree(at('got'), { [name]: name })
    const path = at(`got/${name}`)
    await net.ledger.finishDownload({ target: path }, [{ path, cid: cidOf(name) }])
  }
  async function editAndMove(to: string): Promise<void> {
    await appendFile(at('got/salary'), ' and a note')
    await rename(at('got/salary'), at(`public/${to}`))
  }
  /** Remounts the disk so that a new file in the share, `heir`, gets the download's former inode number. */
  async function remount(): Promise<void> {
    const inode = await inodeOf('got/salary')
    await disk.replug([])
    for (let i = 0; ; i++) {
      await writeFile(at(`public/own ${i}`), `own ${i}`)
      const taken = await inodeOf(`public/own ${i}`)
      assert.ok(taken <= inode)
      if (taken === inode) return await rename(at(`public/own ${i}`), at('public/heir'))
      await rm(at(`public/own ${i}`))
    }
  }
  async function restart(meanwhile: () => Promise<unknown>, more = {}): Promise<void> {
    await net.stop()
    await meanwhile()
    net = await ShareFixture.start({ folder: net.folder, ...more })
  }

  beforeEach(async () => {
    resources = new AsyncDisposableStack()
    disk = await mountExfat(resources)
    net = await ShareFixture.start()
    resources.defer(() => net[Symbol.asyncDispose]())
    await writeTree(disk.path, { 'public/menu': 'menu', 'other/a': 'a', 'other/b': 'b' })
    await receive('salary')
    await net.shares.share(at('public'))
    await net.scan()
  })
  afterEach(() => resources.disposeAsync())

  it('stays unpublished if edited and moved after a remount renumbers the inodes, while the file that inherits its old inode number is published', async () => {
    const { revision } = net.ledger
    await restart(remount)
    assert.deepEqual([await shared(), net.ledger.revision], [['public/heir', 'public/menu'], revision])
    await editAndMove('renamed')
    assert.deepEqual(await shared(), ['public/heir', 'public/menu'])
    await restart(() => disk.replug([]))
    await appendFile(at('public/renamed'), ' and another')
    assert.deepEqual(await shared(), ['public/heir', 'public/menu'])
    await net.shares.share(at('public/renamed'), { withPrivate: true })
    await restart(() => disk.replug([]))
    assert.deepEqual(await shared(), ['public/heir', 'public/menu', 'public/renamed'])
  })

  it('is tracked under its new inode number after a remount, without a scan', async () => {
    await net.shares.unshare(at('public'))
    await restart(async () => {}, { checkMs: 5 })
    await net.ledger.refresh(disk.path, AbortSignal.timeout(30_000))
    await disk.replug([])
    const file = { ...(await new Scanner().metadata(at('got/salary')))!, absolute: at('public/renamed') }
    await eventually(() => net.ledger.has(file, ''))
    await editAndMove('renamed')
    await net.shares.share(at('public'))
    assert.deepEqual(await shared(), ['public/menu'])
  })

  it('stays unpublished, because its name is recognised, if the disk is remounted and the file moved while the node is stopped', async () => {
    await receive('stays')
    await restart(async () => {
      await remount()
      await editAndMove('salary')
    })
    assert.deepEqual(await shared(), ['public/heir', 'public/menu'])
  })

  it('is still recognised by its inode number after a restart without a remount', async () => {
    await restart(() => editAndMove('renamed'))
    assert.deepEqual(await shared(), ['public/menu'])
  })

  it('stays unpublished after an upgrade and a remount, because the node locates the file by the path that the older release stored', async () => {
    await restart(async () => {
      const { ino, mtimeNs } = await stat(at('got/salary'), { bigint: true })
      const record = { inode: String(ino), born: String(mtimeNs), isUndated: true, at: Date.now() }
      for (const name of ['private.db', 'format.json', 'witnesses'])
        await rm(net.folder.join('data', name), { recursive: true })
      await net.folder.write('data/private-files.json', JSON.stringify([record]))
      const path = { kind: 'file', path: at('got/salary'), at: record.at }
      await net.folder.write('data/private-paths.json', JSON.stringify([path]))
      await upgradeData(net.folder.join('data'))
      await remount()
    })
    assert.deepEqual(await shared(), ['public/heir', 'public/menu'])
    await editAndMove('renamed')
    assert.deepEqual(await shared(), ['public/heir', 'public/menu'])
  })

  it('does not block startup, a share on another disk or shutdown when its disk hangs', async () => {
    await net.shares.unshare(at('public'))
    const scanner = new (class extends Scanner {
      override metadata(path: string): ReturnType<Scanner['metadata']> {
        return path.startsWith(disk.path) ? new Promise(() => {}) : super.metadata(path)
      }
    })()
    await restart(async () => {}, { ports: { scanner } })
    await net.shares.share(await writeTree(net.folder.join('local'), { a: 'a' }))
    assert.deepEqual(await shared(), ['local/a'])
  })
})
