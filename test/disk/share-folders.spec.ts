import assert from 'node:assert/strict'
import { mkdir, rename, rm, symlink, utimes } from 'node:fs/promises'
import { Watcher } from '../../src/adapters/files/index.ts'
import { DirectoryVerifier } from '../../src/content/index.ts'
import type { FileHasher, FileMetadata, HashOptions, ShareWatcher } from '../../src/node/share/share-ports.ts'
import { completeClock, systemClock } from '../../src/node/timing/system-clock.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { requires } from '../support/platform.ts'
import { zeroManifest } from '../unit/content/files.ts'
import { importTree } from '../unit/content/importer.ts'
import { only, ShareFixture } from './share-fixture.ts'

async function importerCid(files: Record<string, string | Uint8Array>): Promise<string> {
  const content = Object.entries(files).map(
    ([path, bytes]) => [path, Uint8Array.from(Buffer.from(bytes))] as const
  )
  return (await importTree(new Map(content))).cids.get('')!.cid
}

/** Hashes nothing before it is told to. */
class HeldHasher implements FileHasher {
  readonly asked: string[] = []
  paused = false
  #inner: () => FileHasher
  #go = Promise.withResolvers<void>()

  constructor(inner: () => FileHasher) {
    this.#inner = inner
  }

  async hash(file: FileMetadata, options: HashOptions): Promise<Uint8Array> {
    this.asked.push(file.absolute)
    options.onProgress?.(1)
    await this.#go.promise
    return await this.#inner().hash(file, options)
  }

  pause(): void {
    this.paused = true
  }

  resume(): void {
    this.paused = false
  }

  go(): void {
    this.#go.resolve()
  }
}

describe('Shares as folders', () => {
  it('have the cid that IPFS tools give the folder, and announce it with the size of all files', async () => {
    await using net = await ShareFixture.start()
    const files = { a: '1', 'sub/b': '22', 'sub/deep/c': '', large: Buffer.alloc(2 * BLOCK_BYTES + 5) }
    for (const [path, content] of Object.entries(files)) await net.folder.write(`s/${path}`, content)
    const before = await net.shares.share(net.folder.join('s'))
    assert.equal(before.cid, null)
    await net.scan()
    const cid = await importerCid(files)
    assert.deepEqual([only(net).cid, only(net).state], [cid, 'ready'])
    const { modified, ...entry } = net.folders.get('s')!
    const size = 3 + 2 * BLOCK_BYTES + 5
    assert.deepEqual(entry, { cid, name: 's', path: 's', size, mime: 'inode/directory' })
    assert.equal(modified, Math.max(...[...net.announced.values()].map(one => one.modified)))
  })

  it('serve every folder in them, to those who may see the share', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/sub/b', '22')
    await net.shares.share(net.folder.join('s'), { to: ['ann'] })
    await net.scan()
    assert.equal(net.folders.size, 0)
    for (const path of ['s', 's/sub']) {
      const { cid } = await net.shares.locate(net.folder.join(path))
      const served = await net.served.find(cid, 'ann')
      const verifier = new DirectoryVerifier(cid)
      for (const node of await served!.innerNodes()) verifier.add(node)
      assert.deepEqual([verifier.done, verifier.entries.length, served!.blocks], [true, 1, 0])
      assert.equal(await net.served.find(cid, 'bob'), undefined)
    }
  })

  it('tell the cids that people pass on as links, as far as all may see them', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/sub/deep/b', '22')
    await net.folder.write('s/c', '3')
    await net.folder.write('secret/sub/d', '4')
    await net.folder.write('e', '5')
    await net.shares.share(net.folder.join('s'))
    await net.shares.share(net.folder.join('secret'), { to: ['ann'] })
    await net.shares.share(net.folder.join('e'))
    assert.deepEqual(net.shares.content.openRoots(), [])
    await net.scan()
    const cidOf = async (path: string): Promise<string> =>
      (await net.shares.locate(net.folder.join(path))).cid
    const [root, file] = await Promise.all(['s', 'e'].map(cidOf))
    assert.deepEqual(net.shares.content.openRoots(), [root, file])
    await net.shares.unshare(net.folder.join('s'))
    assert.deepEqual(net.shares.content.openRoots(), [file])
  })

  it('become another folder when something in them changes, and the same one when it is undone', async function () {
    requires(this, 'change events from subfolders')
    await using net = await ShareFixture.start()
    await net.folder.write('s/a', '1')
    await net.folder.write('s/x/b', '2')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    const first = only(net).cid
    assert.equal(first, await importerCid({ a: '1', 'x/b': '2' }))
    await net.folder.write('s/x/c', '3')
    const second = await importerCid({ a: '1', 'x/b': '2', 'x/c': '3' })
    await net.until(() => net.folders.get('s')?.cid === second)
    assert.equal(await net.served.find(first!, 'ann'), undefined)
    await rm(net.folder.join('s/x/c'))
    await net.until(() => net.folders.get('s')?.cid === first)
    await rename(net.folder.join('s/x'), net.folder.join('s/y'))
    const renamed = await importerCid({ a: '1', 'y/b': '2' })
    await net.until(() => net.folders.get('s')?.cid === renamed)
    await rm(net.folder.join('s/y'), { recursive: true })
    const left = await importerCid({ a: '1' })
    await net.until(() => net.folders.get('s')?.cid === left)
    await net.shares.unshare(only(net).id)
    assert.equal(net.folders.size, 0)
  })

  it('say what a path of theirs is to peers, and what is wrong with others', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/sub/b', '22')
    await net.folder.write('s/.hidden', '')
    await net.folder.write('elsewhere', '')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    const file = await net.shares.locate(net.folder.join('s/sub/b'))
    assert.deepEqual([file.name, file.size, file.cid], ['b', 2, net.announced.get('s/sub/b')?.cid])
    const sub = await net.shares.locate(net.folder.join('s/sub'))
    assert.deepEqual([sub.name, sub.size, sub.cid], ['sub', 2, await importerCid({ b: '22' })])
    assert.equal((await net.shares.locate(net.folder.join('s'))).cid, only(net).cid)
    await assert.rejects(net.shares.locate(net.folder.join('s/.hidden')), /left out of the share/)
    await assert.rejects(net.shares.locate(net.folder.join('elsewhere')), /not shared/)
  })

  it('tell of a folder that was fetched only what is wrong with what was fetched', async function () {
    requires(this, 'symbolic links')
    await using net = await ShareFixture.start()
    const placed = await net.folder.write('f/sub/a', Buffer.alloc(5))
    await symlink('/', net.folder.join('f/mine'))
    await net.downloaded(net.folder.join('f'), [{ placed, manifest: zeroManifest(5) }])
    await net.scan()
    assert.deepEqual([net.paths, only(net).errors], [['f/sub/a'], []])
    await rm(net.folder.join('f/sub'), { recursive: true })
    await symlink('/', net.folder.join('f/sub'))
    await net.scan()
    const paths = only(net).errors.map(({ path }) => path)
    assert.deepEqual([net.paths, paths], [[], []])
    await mkdir(net.folder.join('f/.p2pignore'))
    await net.scan()
    const { path, message } = only(net).errors[0]!
    assert.deepEqual(
      [path, message.includes('nothing in this folder is shared while .p2pignore')],
      ['', true]
    )
    const options = { signal: new AbortController().signal }
    const [refused] = await Array.fromAsync(net.shares.preview(net.folder.join('f'), options))
    assert.deepEqual(refused, { type: 'refused', path: 'f', message })
  })

  it('preview what would be shared, what is ignored and why, and share nothing', async () => {
    await using net = await ShareFixture.start()
    for (const name of ['s/a', 's/.git/x', 's/b.tmp', 's/c.log', 's/Thumbs.db'])
      await net.folder.write(name, 'xx')
    await net.folder.write('s/.p2pignore', '*.log')
    const options = { signal: new AbortController().signal }
    const seen = await Array.fromAsync(net.shares.preview(net.folder.join('s'), options))
    assert.deepEqual(seen, [
      { type: 'ignored', path: '.git', reason: 'hidden' },
      { type: 'ignored', path: '.p2pignore', reason: 'hidden' },
      { type: 'ignored', path: 'Thumbs.db', reason: "the system's" },
      { type: 'file', path: 'a', size: 2 },
      { type: 'ignored', path: 'b.tmp', reason: 'temporary' },
      { type: 'ignored', path: 'c.log', reason: 'in .p2pignore' },
      { type: 'done', files: 1, bytes: 2, ignored: 5, refused: 0 }
    ])
    assert.deepEqual([net.shares.list(), net.announced.size], [[], 0])
    await assert.rejects(
      Array.fromAsync(net.shares.preview(net.folder.join('none'), options)),
      /does not exist/
    )
  })

  it('preview what is shared already, so that new rules can be tried', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/a.log')
    await net.folder.write('s/sub/b', '22')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    await net.folder.write('s/.p2pignore', '*.log')
    const preview = (path: string) =>
      Array.fromAsync(net.shares.preview(net.folder.join(path), { signal: new AbortController().signal }))
    assert.deepEqual((await preview('s')).at(-1), {
      type: 'done',
      files: 1,
      bytes: 2,
      ignored: 2,
      refused: 0
    })
    await assert.rejects(preview('s/sub'), /is inside .*, which is already shared/)
  })
})

describe('Hashing of shares', () => {
  it('tells how far it is, how quick, and when it will be done', async () => {
    let uptime = 0
    let behindMs = 0
    const hasher = new HeldHasher(() => net.pool)
    const clock = completeClock({
      now: (): number => Date.now() - behindMs,
      timers: { ...systemClock.timers, uptime: () => uptime }
    })
    await using net = await ShareFixture.start({ ports: { hasher, clock } })
    const old = new Date('2020-01-01')
    for (const name of ['s/a', 's/b']) await utimes(await net.folder.write(name, '1234'), old, old)
    await net.shares.share(net.folder.join('s'))
    await net.until(() => hasher.asked.length === 2)
    uptime += 1_000
    // What the clock says does not matter.
    behindMs = 60 * 60_000
    const { progress, cid, state } = only(net)
    assert.deepEqual([cid, state, progress?.bytesDone, progress?.filesPerS], [null, 'scanning', 2, 0])
    const { bytesPerS, etaS } = progress!
    assert.ok(bytesPerS >= 1 && bytesPerS <= 2 && etaS! >= 1, JSON.stringify(progress))
    hasher.go()
    await net.scan()
    assert.deepEqual([only(net).progress, only(net).state], [null, 'ready'])
    assert.ok(net.events.some(event => event.type === 'share:updated' && event.share.progress !== null))
  })

  it('pauses and goes on where it was; a scan does not wait for what is paused', async () => {
    await using net = await ShareFixture.start()
    net.shares.pauseHashing()
    await utimes(await net.folder.write('s/a', '1'), 1, 1)
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.deepEqual([only(net).state, only(net).pending, net.pool.bytesHashed], ['paused', 1, 0])
    net.shares.resumeHashing()
    await net.scan()
    assert.deepEqual([only(net).state, net.paths, net.pool.bytesHashed], ['ready', ['s/a'], 1])
  })

  it('looks every minute, and says so, where the system does not tell of changes', async () => {
    const watcher: ShareWatcher = {
      watch: async () => {
        throw new Error('no watches left')
      }
    }
    await using net = await ShareFixture.start({ checkMs: 50, ports: { watcher } })
    await net.folder.write('s/a', '1')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.match(only(net).warning ?? '', /no watches left.*up to a minute/)
    assert.deepEqual(only(net).errors, [])
    await net.folder.write('s/b', '2')
    net.aheadMs += 61_000
    await net.until(() => net.announced.has('s/b'))
    // A clock that was set back must not put the next look off.
    await net.folder.write('s/c', '3')
    net.clockAheadMs -= 30 * 24 * 60 * 60_000
    net.aheadMs += 61_000
    await net.until(() => net.announced.has('s/c'))
    // It is tried again.
    const working = new Watcher()
    watcher.watch = (root, changed) => working.watch(root, changed)
    await net.scan()
    assert.equal(only(net).warning, null)
  })
})
