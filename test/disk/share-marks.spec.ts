import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFileSync } from 'node:fs'
import { mkdir, readdir, rename, rm, stat, symlink, truncate, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { HashPool, Scanner } from '../../src/adapters/files/index.ts'
import { SqlitePublishedPathStore } from '../../src/adapters/sqlite/index.ts'
import { withPrivacyLedger } from '../../src/daemon/core/privacy-ledger-store.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import type { FileHasher } from '../../src/node/files/share/share-ports.ts'
import { completeClock, systemClock } from '../../src/node/timing/system-clock.ts'
import { eventually } from '../../src/testnet/eventually.ts'
import { writeTree } from '../support/file-tree.ts'
import { ManualClock } from '../support/manual-clock.ts'
import { requires } from '../support/platform.ts'
import { cidOf, onlyShare, ShareFixture } from './share-fixture.ts'

describe('A share whose published files become unavailable', () => {
  let net: ShareFixture
  let root: string
  let pool: HashPool
  let disks: string[]
  /** Awaited before a file is hashed. */
  let beforeHash: (absolute: string) => unknown

  class DiskScanner extends Scanner {
    override async mountPoints(_root: string, folders: ReadonlySet<string>): Promise<string[]> {
      return disks.filter(disk => folders.has(disk))
    }
  }
  const hasher: FileHasher = {
    async hash(file, options) {
      await beforeHash(file.absolute)
      return await pool.hash(file, options)
    },
    pause: () => pool.pause(),
    resume: () => pool.resume()
  }
  const ports = { hasher, scanner: new DiskScanner() }
  const version = (path = '') => net.shares.folders.folderFor('peer', { share: onlyShare(net).id, path })!
  const marks = (path = ''): string[] => {
    assert.ok(version(path).root, 'there is a version')
    return version(path).unreadable.sort()
  }
  async function share(files: Record<string, string>): Promise<void> {
    await writeTree(root, files)
    await net.shares.share(root)
    await net.scan()
  }
  async function restart(meanwhile?: () => Promise<unknown>): Promise<void> {
    await net.stop()
    await meanwhile?.()
    net = await ShareFixture.start({ folder: net.folder, ports })
    await net.scan()
  }
  /** @returns a function that advances the manual timers */
  async function restartWithManualTimers(): Promise<(ms: number) => Promise<void>> {
    const manual = new ManualClock()
    const clock = completeClock({
      now: Date.now,
      timers: {
        ...systemClock.timers,
        uptime: () => performance.now() + manual.timers.uptime(),
        // Hashing and batches keep running in real time.
        after: (ms, task, options) =>
          (options?.keepAlive ? systemClock : manual).timers.after(ms, task, options)
      }
    })
    await net.stop()
    net = await ShareFixture.start({ folder: net.folder, ports: { ...ports, clock } })
    return ms => manual.advance(ms)
  }
  function failFor(...names: string[]): void {
    beforeHash = path => {
      if (names.some(name => path.endsWith(name)))
        throw new NodeError({ code: 'disk', message: 'cannot read' })
    }
  }
  /** Waits until the file is announced and the share has a version that is not waiting for a scan. */
  const untilPublished = (path: string) =>
    net.until(() => net.announced.has(path) && version().root !== undefined)

  beforeEach(async () => {
    pool = new HashPool({ threads: 1 })
    disks = []
    beforeHash = () => {}
    net = await ShareFixture.start({ ports })
    root = net.folder.join('docs')
  })
  afterEach(async () => {
    await net[Symbol.asyncDispose]()
    await pool.stop()
  })

  it('publishes its other files while some are still being written, and marks a busy file as unavailable only if it was published before', async () => {
    const advance = await restartWithManualTimers()
    await share({ log: 'a', kept: 'b' })
    await writeTree(root, { log: 'longer', fresh: 'c', note: 'd' })
    beforeHash = async path => {
      if (!/(log|fresh)$/.test(path)) return
      appendFileSync(path, 'more')
      if (net.announced.has('docs/note')) await advance(2_000)
    }
    await net.scan()
    assert.deepEqual([marks(), net.paths], [['log'], ['docs/kept', 'docs/note']])
    assert.deepEqual(onlyShare(net).waiting, [
      { path: 'log', why: 'busy', wasPublished: true },
      { path: 'fresh', why: 'busy', wasPublished: false }
    ])
    assert.equal((await net.shares.locate(root)).unavailable, 1)
    beforeHash = () => {}
    await net.shares.locateAfterScan(root, { signal: AbortSignal.timeout(30_000) })
    assert.deepEqual([marks(), net.paths.length, onlyShare(net).waiting], [[], 4, undefined])
  })

  it('marks the files missing from a replaced top folder as unavailable, until each is restored or the owner confirms the deletions', async () => {
    await share({ a: '1', b: '2', 'sub/c': '3' })
    await restart(async () => {
      await rm(root, { recursive: true })
      await writeTree(root, { fresh: '4' })
    })
    assert.deepEqual(marks(), ['a', 'b', 'sub/c'])
    assert.match(onlyShare(net).warning ?? '', /is missing 3 .* shares --confirm/)
    assert.equal(onlyShare(net).reason, 'folder-replaced')
    await restart(() => writeTree(root, { a: '1', b: '2' }))
    await rm(join(root, 'fresh'))
    await net.scan()
    // The watcher may report the removal after the scan, and there is no version while it is checked.
    await eventually(() => assert.deepEqual(marks(), ['sub/c']))
    await net.shares.confirm()
    await eventually(() => assert.deepEqual([marks(), onlyShare(net).warning], [[], null]))
  })

  it('is published as empty if the user deletes all its files, but not if a new empty directory replaces the shared folder', async () => {
    await share({ a: '1' })
    await restart(() => rm(join(root, 'a')))
    assert.deepEqual(marks(), [])
    await rename(root, `${root} away`)
    await mkdir(root)
    await net.scan()
    assert.equal(version().root, undefined)
  })

  it('keeps its id, audience and private paths when it is moved', async () => {
    await writeTree(root, { a: '1', received: 'secret' })
    const received = join(root, 'received')
    await net.ledger.finishDownload({ target: received }, [{ path: received, cid: cidOf('secret') }])
    const { id } = await net.shares.share(root, { to: ['peer'] })
    await net.scan()
    const [before, copy] = [version(), net.folder.join('copy')]
    await writeTree(copy, { a: '1', received: 'edited secret' })
    await restart(() => rm(root, { recursive: true }))
    await assert.rejects(net.shares.move(root, join(copy, 'a')), /is a file/)
    await net.shares.move(root, copy)
    await restart()
    assert.partialDeepStrictEqual(onlyShare(net), { id, path: copy, to: ['peer'], files: 1 })
    assert.deepEqual(version(), { ...before, details: { ...before.details, name: 'copy' } })
  })

  it('delays publishing a new folder version until every small file is hashed, but does not wait for a large file', async () => {
    const advance = await restartWithManualTimers()
    await share({ film: 'a', small: 'b' })
    const small = Promise.withResolvers<void>()
    beforeHash = path => (path.endsWith('film') ? new Promise(() => {}) : small.promise)
    await truncate(join(root, 'film'), 2 ** 25)
    await writeTree(root, { small: 'changed', other: 'c' })
    await eventually(async () => {
      await advance(2_000)
      return onlyShare(net).waiting !== undefined
    })
    assert.equal(version().root, undefined)
    small.resolve()
    await untilPublished('docs/other')
    assert.deepEqual([marks(), onlyShare(net).waiting?.[0]?.why], [['film'], 'hashing'])
  })

  it('checks a file for secrets as soon as it changes, although a version is being prepared', async () => {
    await restartWithManualTimers()
    await share({ plan: 'a' })
    beforeHash = () => new Promise(() => {})
    const certificate = 'certificate\n'.repeat(10_000)
    await writeTree(root, { 'site.pem': certificate, film: 'film'.repeat(100_000) })
    await eventually(() => onlyShare(net).pending === 2)

    await writeTree(root, { 'site.pem': `-----BEGIN PRIVATE KEY-----\n${certificate}` })
    await eventually(() => onlyShare(net).errors[0]?.reason === 'possible-secret')
  })

  it('marks only unreadable and withheld paths as unavailable, also after a restart', async () => {
    await share({ 'sub/locked': 'a', plan: 'b', ignored: 'c', deleted: 'd', kept: 'e' })
    failFor('locked', 'unknown')
    for (const name of ['plan', 'letter']) {
      await writeFile(net.folder.join(name), `received ${name}`)
      await net.ledger.markPrivate(net.folder.join(name), cidOf(`received ${name}`))
      await rename(net.folder.join(name), join(root, name))
    }
    await writeTree(root, { 'sub/locked': 'changed', unknown: 'f', '.p2pignore': 'ignored\n' })
    await rm(join(root, 'deleted'))
    await net.scan()
    assert.deepEqual(marks(), ['plan', 'sub/locked'])
    failFor('locked', 'unknown', 'deleted')
    await restart(() => writeTree(root, { deleted: 'another file', 'sub/new': 'g' }))
    assert.deepEqual([marks(), marks('sub')], [['plan', 'sub/locked'], ['locked']])
    await rm(join(root, 'plan'))
    await net.scan()
    assert.deepEqual(marks(), ['sub/locked'])
  })

  it('marks paths as unavailable if an unshareable symlink or a named pipe has replaced them', async function () {
    requires(this, 'POSIX file names')
    await share({ broken: 'a', 'folder/b': 'b', hidden: 'c', pipe: 'd', kept: 'e', '.store': 'f' })
    const names = ['broken', 'folder', 'hidden', 'pipe']
    await restart(async () => {
      for (const name of names) await rename(join(root, name), net.folder.join(name))
      await symlink('nowhere', join(root, 'broken'))
      await symlink(net.folder.join('folder'), join(root, 'folder'))
      await symlink('.store', join(root, 'hidden'))
      execFileSync('mkfifo', [join(root, 'pipe')])
    })
    assert.deepEqual(marks(), names)
    for (const name of names) await rm(join(root, name))
    await net.scan()
    assert.deepEqual(marks(), [])
  })

  it('uses the hash cache to determine which paths were published, if published.db is damaged', async () => {
    await share({ locked: 'a', kept: 'b' })
    failFor('locked')
    await restart(async () => {
      await writeFile(net.folder.join('data/published.db'), 'damaged'.repeat(100))
      await writeTree(root, { locked: 'changed' })
    })
    assert.deepEqual(marks(), ['locked'])
  })

  it('marks a missing disk as unavailable until it is remounted or forgetDisk is called', async () => {
    disks = ['a/usb']
    await share({ 'a/usb/one': '1', 'a/usb/sub/two': '2', kept: 'b' })
    const [mount, elsewhere] = [join(root, 'a/usb'), net.folder.join('usb')]
    const setMounted = async (isMounted: boolean): Promise<void> => {
      disks = isMounted ? ['a/usb'] : []
      await (isMounted ? rename(elsewhere, mount) : rename(mount, elsewhere))
    }
    await assert.rejects(net.shares.forgetDisk(mount), { reason: 'no-missing-disk' })
    await restart(() => setMounted(false))
    assert.deepEqual(onlyShare(net).waiting, [{ path: 'a/usb', why: 'disk-missing', wasPublished: true }])
    await setMounted(true)
    await net.scan()
    assert.deepEqual([marks(), net.paths.length], [[], 3])
    await setMounted(false)
    await net.scan()
    assert.deepEqual(marks(), ['a/usb'])
    await net.shares.forgetDisk(mount)
    await restart()
    assert.deepEqual(marks(), [])
  })

  const damageLedger = () =>
    withPrivacyLedger({ data: net.folder.join('data'), onCorrupt: assert.fail }, store =>
      store.setGap('damaged')
    )

  it('keeps withholding the files of a disk that was unmounted when the owner ran `shares --confirm`', async () => {
    disks = ['usb']
    await share({ 'usb/one': '1', kept: 'b' })
    const [mount, elsewhere] = [join(root, 'usb'), net.folder.join('usb')]
    await restart(async () => {
      disks = []
      await writeTree(mount, { passport: 'passport' })
      await rename(mount, elsewhere)
      await damageLedger()
    })
    await net.shares.confirm()
    const { remarks } = onlyShare(net)
    assert.ok(net.shares.warnings()[0]?.message.startsWith(root))
    disks = ['usb']
    await rename(elsewhere, mount)
    await net.scan()
    assert.equal(net.paths.length, 2)
    assert.match(remarks.join(), /disk.*--confirm/)
    await net.shares.confirm()
    await net.scan()
    assert.deepEqual([net.paths.length, onlyShare(net).remarks], [3, []])
  })

  it("still warns that the database of private files is damaged if the owner runs `shares --confirm` while one of the share's disks is unmounted", async () => {
    disks = ['usb']
    await share({ 'usb/one': '1' })
    await restart(damageLedger)
    disks = []
    await net.shares.confirm()
    assert.equal(net.shares.warnings().length, 1)
  })

  it('reports that an empty directory has replaced the top folder', async () => {
    await share({ one: '1' })
    await restart(async () => {
      await rename(root, `${root} away`)
      await mkdir(root)
    })
    assert.match(onlyShare(net).errors[0]!.message, /empty directory/)
  })

  it('stores a change to one published path without rewriting the other paths', async () => {
    const file = net.folder.join('other/published.db')
    const store = new SqlitePublishedPathStore(file)
    const bytes = async (): Promise<number> => {
      const names = await readdir(dirname(file))
      const sizes = await Promise.all(names.map(async name => (await stat(join(dirname(file), name))).size))
      return sizes.reduce((sum, size) => sum + size)
    }
    store.update('s', new Map(Array.from({ length: 2_000 }, (_, i) => [`file ${i}`, cidOf(`${i}`)])))
    const before = await bytes()
    for (let i = 0; i < 200; i++) store.update('s', new Map([[`file ${i}`, cidOf(`edit ${i}`)]]))
    const grown = (await bytes()) - before
    store.close()
    assert.ok(grown < 300_000, `${grown} bytes`)
  })
})
