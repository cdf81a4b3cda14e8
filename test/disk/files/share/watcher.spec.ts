import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import fs, { closeSync, openSync, writeSync } from 'node:fs'
import { appendFile, chmod, mkdir, rename, rm } from 'node:fs/promises'
import { Watcher } from '../../../../src/adapters/files/index.ts'
import { FolderWatches } from '../../../../src/adapters/files/share/folder-watches.ts'
import { networkDisk } from '../../../../src/adapters/files/share/network-disk.ts'
import { requires } from '../../../support/platform.ts'
import { replaceBuiltin, stopPretending } from '../../../support/pretend.ts'
import { type TemporaryFolder, temporaryFolder } from '../temporary.ts'

/** Paths told so far, and a wait for one that fits. */
class Told {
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
  run: (told: Told, watcher: Watcher) => Promise<void>
): Promise<void> {
  const told = new Told()
  const watcher = new Watcher()
  const watch = await watcher.watch(folder.path, told.listener)
  try {
    await run(told, watcher)
  } finally {
    await watch.close()
  }
  assert.equal(watcher.folders, 0)
}

describe('Watcher', () => {
  it('tells files that come, change and go', async function () {
    requires(this, 'change events from subfolders')
    await using folder = await temporaryFolder()
    await folder.write('sub/old')
    await watched(folder, async told => {
      await folder.write('new')
      await told.until('new')
      await appendFile(folder.join('sub/old'), 'x')
      await told.until('sub/old')
      await rm(folder.join('sub/old'))
      await told.until('sub/old')
    })
  })

  it('reports each file under one path after the mode of its folder has changed', async function () {
    requires(this, 'change events from subfolders')
    await using folder = await temporaryFolder()
    await folder.write('sub/a')
    const all: Array<string | undefined> = []
    const told = new Told()
    const watch = await new Watcher().watch(folder.path, inside => {
      all.push(...(inside ?? []))
      told.listener(inside)
    })
    try {
      await chmod(folder.join('sub'), 0o700)
      await told.until('sub')
      await appendFile(folder.join('sub/a'), 'x')
      await told.until('sub/a')
    } finally {
      await watch.close()
    }
    assert.deepEqual(new Set(all), new Set(['sub', 'sub/a']))
  })

  it('keeps watching folders that are new, renamed, or replaced', async function () {
    requires(this, 'change events from subfolders')
    await using folder = await temporaryFolder()
    await folder.write('one/a')
    await watched(folder, async told => {
      await mkdir(folder.join('x/y'), { recursive: true })
      await told.until('x')
      await folder.write('x/y/deep')
      await told.until('x/y/deep')
      await rename(folder.join('one'), folder.join('two'))
      await told.until('two')
      await folder.write('two/b')
      await told.until('two/b')
      await rm(folder.join('two'), { recursive: true })
      await told.until('two')
      await folder.write('two/c')
      await told.until('two')
      await folder.write('two/d')
      await told.until('two/d')
    })
  })

  it('says that anything may have changed when more happened at once than the system remembers', async function () {
    requires(this, 'Linux')
    await using busy = await temporaryFolder()
    await using folder = await temporaryFolder()
    const files = [await busy.write('a'), await busy.write('b')].map(path => openSync(path, 'w'))
    const told = new Told()
    const watcher = new Watcher()
    const watches = [
      await watcher.watch(busy.path, () => {}),
      await watcher.watch(folder.path, told.listener)
    ]
    // Two in turn: the same event twice is one.
    for (let i = 0; i < 10_000; i++) for (const file of files) writeSync(file, 'x')
    for (const file of files) closeSync(file)
    await told.until(undefined)
    for (const watch of watches) await watch.close()
  })

  it('does not watch what is ignored, and says that anything may have changed when that changes', async () => {
    await using folder = await temporaryFolder()
    for (const path of ['.git/x', 'private/x', 'open/x']) await folder.write(path)
    await folder.write('.p2pignore', 'private')
    await watched(folder, async (told, watcher) => {
      if (process.platform === 'linux') assert.equal(watcher.folders, 2)
      await folder.write('.p2pignore', '')
      await told.until(undefined)
      await folder.write('private/y')
      await told.until('private/y')
    })
  })

  it('says that the system does not tell all on a network disk, and tells what it hears', async () => {
    await using folder = await temporaryFolder()
    const told = new Told()
    const watch = await new Watcher(async () => ({ type: 0x6969 })).watch(folder.path, told.listener)
    assert.match(watch.warning() ?? '', /network disk \(NFS\).*within a minute/)
    await folder.write('new')
    await told.until('new')
    await watch.close()
  })

  it('knows a network disk from a drive that a program reads', () => {
    const fuse = 0x65735546
    assert.equal(networkDisk(fuse, 0x2a), 'FUSE')
    assert.equal(networkDisk(fuse, 0x811), undefined)
    assert.equal(networkDisk(0xff534d42, 0x2a), 'SMB')
    assert.equal(networkDisk(0xef53, 0x811), undefined)
  })

  it('watches a single file, also when another takes its place', async () => {
    await using folder = await temporaryFolder()
    const file = await folder.write('a')
    const told = new Told()
    const watcher = new Watcher()
    const watches = [
      await watcher.watch(file, told.listener),
      await watcher.watch(await folder.write('b'), () => {})
    ]
    assert.equal(watcher.folders, 1)
    await rename(await folder.write('c'), file)
    await told.until('')
    await appendFile(file, 'x')
    await told.until('')
    for (const watch of watches) await watch.close()
    assert.equal(watcher.folders, 0)
  })
})

describe('a watched folder that is deleted on Windows', () => {
  afterEach(stopPretending)

  it('ends its watch, is reported once, and gets a new watch when it returns', () => {
    const open = new Set<EventEmitter>()
    replaceBuiltin(fs, 'watch', () => {
      const watcher: EventEmitter = Object.assign(new EventEmitter(), { close: () => open.delete(watcher) })
      open.add(watcher)
      return watcher
    })
    const watches = new FolderWatches()
    const heard: Array<string | null> = []
    watches.add('/music', false, undefined, { only: 'a.mp3', onEvent: (_, name) => heard.push(name) })
    // Windows repeats this event until the watch is closed.
    for (let i = 0; i < 3; i++) for (const watcher of open) watcher.emit('change', 'rename', '//?/C:/music')
    assert.deepEqual([open.size, heard], [0, [null]])
    watches.add('/music', false, undefined, { onEvent: () => undefined })
    assert.equal(open.size, 1)
  })
})
