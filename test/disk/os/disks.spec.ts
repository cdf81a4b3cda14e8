import assert from 'node:assert/strict'
import childProcess from 'node:child_process'
import fs from 'node:fs'
import { diskOf, faultIfDiskFull } from '../../../src/adapters/files/download/free-space-check.ts'
import { isOnNetworkDisk, Watcher } from '../../../src/adapters/files/index.ts'
import { localDoctorChecks } from '../../../src/adapters/system/machine-check.ts'
import { pretendSystem, replaceBuiltin, stopPretending } from '../../support/pretend.ts'
import { temporaryFolder } from '../files/temporary.ts'

const MOUNTS = `/dev/disk3s1s1 on / (apfs, sealed, local, read-only, journaled)
map auto_home on /System/Volumes/Data/home (autofs, automounted, nobrowse)
//ana@nas/films on /Volumes/Films (old) (smbfs, nodev, nosuid, mounted by ana)
/dev/disk4s1 on /Volumes/Films (old) 2 (exfat, local, nodev, nosuid, noowners)
nas:/home/ana on /System/Volumes/Data/home/ana (nfs, nodev, nosuid, automounted, nobrowse)
nas:/work on /System/Volumes/Data/mnt/work (nfs)
ana@host:/ on /Users/ana/remote (macfuse, nodev, nosuid, synchronous, mounted by ana)
/dev/disk5s1 on /Volumes/NTFS (macfuse, local, synchronous)
`

describe('A disk', () => {
  let disks = 0
  afterEach(stopPretending)

  it('is not full if it reports no size', async () => {
    await using folder = await temporaryFolder()
    const space = { blocks: 0, bavail: 0, bsize: 4_096 }
    replaceBuiltin(fs.promises, 'statfs', async () => space)

    assert.equal(faultIfDiskFull('/', 1e9, space), undefined)
    assert.equal((await diskOf(folder.path)).freeBytes, Infinity)
    assert.ok(faultIfDiskFull('/', 8, { ...space, blocks: 1 }))
  })

  it('has its free space counted in units of the fragment size (frsize), if statfs reports that size', async () => {
    await using folder = await temporaryFolder()
    const space = { bavail: 100_000, bsize: 1_048_576, frsize: 4_096 }
    replaceBuiltin(fs.promises, 'statfs', async () => space)
    assert.match(faultIfDiskFull('/', 1e9, space)?.message ?? '', /not enough space/)
    assert.equal(faultIfDiskFull('/', 1e9, { bavail: 100_000, bsize: 1_048_576 }), undefined)
    assert.ok((await diskOf(folder.path)).freeBytes < 409_600_000)
    const checks = await localDoctorChecks({ data: folder.path, downloads: folder.path }).run(
      new AbortController().signal
    )
    assert.match(checks[0]?.detail ?? '', /only 0\.4 GB free/)
  })

  /**
   * Returns the network disk type in the watcher's warning for a folder whose real path is `real`, and
   * asserts that `isOnNetworkDisk` agrees.
   */
  async function kindAt(real: string): Promise<string | undefined> {
    await using folder = await temporaryFolder()
    replaceBuiltin(fs.realpathSync, 'native', () => real)
    const disk = { type: ++disks }
    replaceBuiltin(fs, 'statfsSync', () => disk)
    const watch = await new Watcher(async () => disk).watch(folder.path, () => {})
    const kind = /network disk \((.+?)\)/.exec(watch.warning() ?? '')?.[1]
    await watch.close()
    assert.equal(isOnNetworkDisk(folder.path), kind !== undefined)
    return kind
  }

  it('is a network disk on Windows if its real path is a UNC path, as for a mapped drive', async () => {
    pretendSystem('win32')
    assert.equal(await kindAt('\\\\nas\\films\\new'), 'SMB')
    assert.equal(await kindAt('\\\\?\\UNC\\nas\\films'), 'SMB')
    assert.equal(await kindAt('\\\\wsl.localhost\\Debian\\home'), 'WSL')
    assert.equal(await kindAt('C:\\films'), undefined)
    assert.equal(await kindAt('\\\\?\\C:\\films'), undefined)
  })

  it('is a network disk on macOS if its mount is not local', async () => {
    pretendSystem('darwin')
    replaceBuiltin(childProcess, 'execFileSync', () => MOUNTS)
    assert.equal(await kindAt('/Volumes/Films (old)/new'), 'SMB')
    assert.equal(await kindAt('/System/Volumes/Data/home/ana'), 'NFS')
    assert.equal(await kindAt('/mnt/work/a'), 'NFS')
    assert.equal(await kindAt('/Users/ana/remote'), 'FUSE')
    for (const local of ['/Users/ana', '/Volumes/Films (old) 2', '/Volumes/NTFS/a'])
      assert.equal(await kindAt(local), undefined)
  })
})
