import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import fs, { closeSync, openSync, writeSync } from 'node:fs'
import { appendFile, chmod, mkdir, rename, rm } from 'node:fs/promises'
import { Watcher } from '../../../../src/adapters/files/index.ts'
import { FolderWatches } from '../../../../src/adapters/files/share/folder-watches.ts'
import { linuxNetworkDiskType } from '../../../../src/adapters/files/share/network-disk.ts'
import { requires } from '../../../support/platform.ts'
import { replaceBuiltin, stopPretending } from '../../../support/pretend.ts'
import { type TemporaryFolder, temporaryFolder } from '../temporary.ts'

/** Collects the paths that a watcher reports, and waits for a given path. */
class ReportedPaths {
  readonly #paths: Array<string | undefined> = []
  #wake: (() => void) | undefined

  readonly listener = (inside: string[] | undefined): void => {
    this.#paths.push(...(inside ?? [undefined]))
    this.#wake?.()
  }

  async until(path: string | undefined): Promise<void> {
    while (!this.#paths.includes(path)) {
      const { promise, resolve } = Promise.withResolvers<void>()
      this.#wake = resolve
      await promise
    }
    this.#paths.length = 0
  }
}

async function watched(
  folder: TemporaryFolder,
  run: (reported: ReportedPaths, watcher: Watcher) => Promise<void>
): Promise<void> {
  const reported = new ReportedPaths()
  const watcher = new Watcher()
  const watch = await watcher.watch(folder.path, reported.listener)
  try {
    await run(reported, watcher)
  } finally {
    await watch.close()
  }
  assert.equal(watcher.folderCount, 0)
}

describe('Watcher', () => {
  it('reports created, modified and deleted files', async function () {
    requires(this, 'change events from subfolders')
    await using folder = await temporaryFolder()
    await folder.write('sub/old')
    await watched(folder, async reported => {
      await folder.write('new')
      await reported.until('new')
      await appendFile(folder.join('sub/old'), 'x')
      await reported.until('sub/old')
      await rm(folder.join('sub/old'))
      await reported.until('sub/old')
    })
  })

  it('reports no spurious paths after a chmod of a watched subfolder', async function () {
    requires(this, 'change events from subfolders')
    await using folder = await temporaryFolder()
    await folder.write('sub/a')
    const all: Array<string | undefined> = []
    const reported = new ReportedPaths()
    const watch = await new Watcher().watch(folder.path, inside => {
      all.push(...(inside ?? []))
      reported.listener(inside)
    })
    try {
      await chmod(folder.join('sub'), 0o700)
      await reported.until('sub')
      await appendFile(folder.join('sub/a'), 'x')
      await reported.until('sub/a')
    } finally {
      await watch.close()
    }
    assert.deepEqual(new Set(all), new Set(['sub', 'sub/a']))
  })

  it('keeps watching folders that are new, renamed, or replaced', async function () {
    requires(this, 'change events from subfolders')
    await using folder = await temporaryFolder()
    await folder.write('one/a')
    await watched(folder, async reported => {
      await mkdir(folder.join('x/y'), { recursive: true })
      await reported.until('x')
      await folder.write('x/y/deep')
      await reported.until('x/y/deep')
      await rename(folder.join('one'), folder.join('two'))
      await reported.until('two')
      await folder.write('two/b')
      await reported.until('two/b')
      await rm(folder.join('two'), { recursive: true })
      await reported.until('two')
      await folder.write('two/c')
      await reported.until('two')
      await folder.write('two/d')
      await reported.until('two/d')
    })
  })

  it("reports that anything may have changed when the system's event queue overflows", async function () {
    requires(this, 'Linux')
    await using busy = await temporaryFolder()
    await using folder = await temporaryFolder()
    const files = [await busy.write('a'), await busy.write('b')].map(path => openSync(path, 'w'))
    const reported = new ReportedPaths()
    const watcher = new Watcher()
    const watches = [
      await watcher.watch(busy.path, () => {}),
      await watcher.watch(folder.path, reported.listener)
    ]
    // Alternates between two files, because consecutive identical events are coalesced.
    for (let i = 0; i < 10_000; i++) for (const file of files) writeSync(file, 'x')
    for (const file of files) closeSync(file)
    await reported.until(undefined)
    for (const watch of watches) await watch.close()
  })

  it('does not watch ignored folders, and reports that anything may have changed when the ignore rules change', async () => {
    await using folder = await temporaryFolder()
    for (const path of ['.git/x', 'private/x', 'open/x']) await folder.write(path)
    await folder.write('.p2pignore', 'private')
    await watched(folder, async (reported, watcher) => {
      if (process.platform === 'linux') assert.equal(watcher.folderCount, 2)
      await folder.write('.p2pignore', '')
      await reported.until(undefined)
      await folder.write('private/y')
      await reported.until('private/y')
    })
  })

  it('warns that changes on a network disk may be missed, and still reports the events it receives', async () => {
    await using folder = await temporaryFolder()
    const reported = new ReportedPaths()
    const watch = await new Watcher(async () => ({ type: 0x6969 })).watch(folder.path, reported.listener)
    assert.match(watch.warning() ?? '', /network disk \(NFS\).*within a minute/)
    await folder.write('new')
    await reported.until('new')
    await watch.close()
  })

  it('distinguishes a network disk from a local drive mounted through FUSE', () => {
    const fuse = 0x65735546
    assert.equal(linuxNetworkDiskType(fuse, 0x2a), 'FUSE')
    assert.equal(linuxNetworkDiskType(fuse, 0x811), undefined)
    assert.equal(linuxNetworkDiskType(0xff534d42, 0x2a), 'SMB')
    assert.equal(linuxNetworkDiskType(0xef53, 0x811), undefined)
  })

  it('watches a single file, even after another file replaces it', async () => {
    await using folder = await temporaryFolder()
    const file = await folder.write('a')
    const reported = new ReportedPaths()
    const watcher = new Watcher()
    const watches = [
      await watcher.watch(file, reported.listener),
      await watcher.watch(await folder.write('b'), () => {})
    ]
    assert.equal(watcher.folderCount, 1)
    await rename(await folder.write('c'), file)
    await reported.until('')
    await appendFile(file, 'x')
    await reported.until('')
    for (const watch of watches) await watch.close()
    assert.equal(watcher.folderCount, 0)
  })
})

describe('FolderWatches on Windows', () => {
  afterEach(stopPretending)

  it('closes the watch of a deleted folder, reports the deletion only once, and can watch the same path again', () => {
    const open = new Set<EventEmitter>()
    replaceBuiltin(fs, 'watch', () => {
      const watcher: EventEmitter = Object.assign(new EventEmitter(), { close: () => open.delete(watcher) })
      open.add(watcher)
      return watcher
    })
    const watches = new FolderWatches()
    const names: Array<string | null> = []
    watches.add('/music', false, undefined, { only: 'a.mp3', onEvent: (_, name) => names.push(name) })
    // Windows repeats this event until the watch is closed.
    for (let i = 0; i < 3; i++) for (const watcher of open) watcher.emit('change', 'rename', '//?/C:/music')
    assert.deepEqual([open.size, names], [0, [null]])
    watches.add('/music', false, undefined, { onEvent: () => undefined })
    assert.equal(open.size, 1)
  })
})
