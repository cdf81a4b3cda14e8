import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { dirname, join, sep } from 'node:path'
import { buildDirectory, type DirectoryEntry, isShardedLegacy, sha256 } from '../../src/content/index.ts'
import type { Download } from '../../src/node/api/api.ts'
import type { TestNode } from '../../src/testnet/index.ts'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'
import { LocalNodes } from '../network/local-nodes.ts'
import { TWO_BLOCKS } from '../network/transfer-outcomes.ts'
import { requires } from '../support/platform.ts'

async function write(folder: string, files: Record<string, string | Uint8Array>): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true })
    await writeFile(join(folder, path), content)
  }
}

/** Returns the content of every file under a folder, by path. */
async function readTree(folder: string): Promise<Record<string, string>> {
  const tree: Record<string, string> = {}
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (entry.isFile())
      tree[path.slice(folder.length + 1).replaceAll(sep, '/')] = (await readFile(path)).toString('latin1')
  }
  return tree
}

async function shareReady(node: Pick<TestNode, 'share' | 'shares'>, folder: string): Promise<string> {
  await node.share(folder)
  const cid = await eventually(
    async () => {
      const share = (await node.shares()).find(({ path }) => path === folder)
      return share?.state === 'ready' && share.cid !== null ? share.cid : false
    },
    { within: 60_000, what: `${folder} hashed` }
  )
  assert.ok(cid !== false)
  return cid
}

describe('A folder download', () => {
  it('restores a tree from its cid alone, as one download, and reshares it under the same cid', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line })
    const [ann, bob] = [net.node(0), net.node(1)]
    const large = Buffer.alloc(2 * 1024 * 1024 + 17, 'L')
    const files = { 'a.txt': 'a', empty: '', 'deep/er/b.txt': 'b', 'deep/large.bin': large, 'deep/copy': 'a' }
    await write(join(ann.folder, 'tree'), files)
    const cid = await shareReady(ann, join(ann.folder, 'tree'))
    await net.caughtUp(6)
    const sizes = new Set<number | null>()
    const done = await bob.get({ target: cid }, { onProgress: ({ size }) => sizes.add(size) })
    assert.deepEqual([done.state, done.name, done.size], ['done', 'tree', large.length + 3])
    assert.deepEqual(await readTree(done.path), await readTree(join(ann.folder, 'tree')))
    assert.equal((await bob.downloads()).length, 1)
    assert.ok(done.sources.some(source => source.peerId === ann.peerId && source.bytes > large.length))
    await eventually(async () => (await bob.shares())[0]?.cid === cid, { what: 'shared on' })
    // Files that the user adds to the local copy later are not shared.
    await write(done.path, { 'private.txt': 'mine' })
    await eventually(async () => (await bob.shares())[0]?.state === 'ready', { what: 'ready' })
    assert.equal((await bob.shares())[0]?.files, 5)
    const { shares } = await bob.stats()
    const bytes = large.length + 3
    assert.deepEqual(shares, { count: 1, files: 5, bytes, hashed: 5, pending: 0, errors: 0 })
  })

  it('fetches only the selected files, and only the remaining files on a later full download', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line })
    const [ann, bob] = [net.node(0), net.node(1)]
    const files = { 'a.txt': 'a', 'b.jpg': 'b', 'in/c.jpg': 'c', 'in/d.txt': 'd', 'docs/e.md': 'e' }
    await write(join(ann.folder, 'tree'), files)
    const target = await shareReady(ann, join(ann.folder, 'tree'))
    await net.caughtUp(6)
    const some = await bob.get({ target, only: ['*.jpg', 'docs', '*.pgn'] })
    assert.deepEqual(some.unmatched, ['*.pgn'])
    assert.deepEqual(await readTree(some.path), { 'b.jpg': 'b', 'in/c.jpg': 'c', 'docs/e.md': 'e' })
    assert.equal(some.size, 3)
    const all = await bob.get({ target })
    assert.deepEqual([all.path, await readTree(all.path)], [some.path, files])
    const sent = (await ann.uploads()).reduce((sum, { bytes }) => sum + bytes, 0)
    assert.equal(sent, 5, 'what was there is not fetched again')
    await eventually(async () => (await bob.shares())[0]?.cid === target, { what: 'shared on' })
    await assert.rejects(bob.get({ target, only: ['*.mp3'], output: join(bob.folder, 'none') }), {
      message: /nothing in the folder matches \*\.mp3/
    })
  })

  it('fetches the whole remote folder when given its search result number, even if an earlier download fetched only some files', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line })
    const [ann, bob] = [net.node(0), net.node(1)]
    const files = { 'a.wav': 'a', 'b.wav': 'b', 'c.mp3': 'c' }
    await write(join(ann.folder, 'Album'), files)
    const target = await shareReady(ann, join(ann.folder, 'Album'))
    await net.caughtUp(4)
    await bob.get({ target, only: ['*.wav'] })
    await eventually(async () => {
      const { hits } = await bob.search({ text: 'wav' })
      assert.deepEqual(
        hits.map(({ providers }) => providers.map(({ how }) => how === 'own')),
        [
          [true, false],
          [true, false]
        ]
      )
    })
    const { path } = await bob.get({ target: '3' })
    assert.deepEqual(await readTree(path), files)
  })

  it('fetches a large subfolder both by its current cid and by the different cid that p2pnode 0.1.0 computed @long', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line })
    const [ann, bob] = [net.node(0), net.node(1)]
    // The links, of 291 bytes each, exceed the 256 KiB sharding threshold. Version 0.1.0 did not count
    // subfolder links towards it.
    const names = Array.from({ length: 920 }, (_, i) => `${i}`.padStart(245, 'x'))
    await write(join(ann.folder, 's/sub'), Object.fromEntries(names.map(name => [`${name}/a`, name])))
    await shareReady(ann, join(ann.folder, 's'))
    const { cid: today } = await ann.link(join(ann.folder, 's/sub'))
    const entries = names.map((name): DirectoryEntry => {
      const file = { digest: sha256(Buffer.from(name)), dagSize: 245, isFolder: false }
      const { digest, dagSize } = buildDirectory([{ name: 'a', codec: 'raw', ...file }])
      return { name, codec: 'dag-pb', digest, dagSize, isFolder: true }
    })
    assert.equal(buildDirectory(entries).cid, today)
    const { cid: before } = buildDirectory(entries, isShardedLegacy)
    assert.notEqual(before, today)
    for (const cid of [today, before]) {
      const output = join(bob.folder, cid)
      const [first = '', last = ''] = [names[0], names.at(-1)]
      const target = `p2p:${cid}?name=sub&p=${ann.address}`
      const { path } = await bob.get({ target, output, only: [first, last] })
      assert.deepEqual(await readTree(path), { [`${first}/a`]: first, [`${last}/a`]: last })
    }
  }).timeout(120_000)

  it('reuses identical existing files, and does not overwrite files that differ', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line })
    const [ann, bob] = [net.node(0), net.node(1)]
    await write(join(ann.folder, 't'), { same: 'same', other: 'other', 'x/new': 'new' })
    const cid = await shareReady(ann, join(ann.folder, 't'))
    const out = join(bob.folder, 'out')
    await write(out, { same: 'same', other: 'mine' })
    const before = await stat(join(out, 'same'))
    const target = `p2p:${cid}?name=out&p=${ann.address}`
    const done = await bob.get({ target, output: bob.folder })
    assert.deepEqual(await readTree(out), {
      same: 'same',
      other: 'mine',
      'other (2)': 'other',
      'x/new': 'new'
    })
    assert.equal((await stat(join(out, 'same'))).mtimeMs, before.mtimeMs)
    assert.equal(
      done.sources.reduce((sum, { bytes }) => sum + bytes, 0),
      8
    )
  })

  it('fetches only missing files if onExists is skip', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line })
    const [ann, bob] = [net.node(0), net.node(1)]
    await write(join(ann.folder, 'tree'), { 'a.txt': 'a', 'in/b.txt': 'b' })
    const cid = await shareReady(ann, join(ann.folder, 'tree'))
    // This file has the same size as the skipped one, but must not be reshared in its place.
    await write(join(bob.folder, 'out'), { 'a.txt': 'X' })
    const target = `p2p:${cid}?name=out&p=${ann.address}`
    const { path } = await bob.get({ target, output: bob.folder, onExists: 'skip' })
    assert.equal(path, join(bob.folder, 'out'))
    assert.deepEqual(await readTree(path), { 'a.txt': 'X', 'in/b.txt': 'b' })
    await eventually(async () => (await bob.shares())[0]?.state === 'ready')
    assert.equal((await bob.shares())[0]?.files, 1)
  })

  it('pauses, resumes from the data already received, and leaves no part files when it is cancelled', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ann, bob] = [await net.join('ann'), await net.join('bob')]
    const names = ['a', 'b', 'c']
    const linkTo = async (folder: string): Promise<string> => {
      for (const name of names) await net.write(`${folder}/${name}`, Buffer.alloc(2_500_000, folder + name))
      return `p2p:${await shareReady(ann, net.path(folder))}?name=${folder}&p=${ann.address}`
    }
    const target = await linkTo('first')
    await bob.api.settings.set('download-rate', TWO_BLOCKS)
    const stop = new AbortController()
    const half = Promise.withResolvers<Download>()
    const onProgress = (download: Download): void => {
      if (download.bytesDone > 0) half.resolve(download)
    }
    const watching = bob.get({ target }, { signal: stop.signal, onProgress }).catch(() => undefined)
    const { id } = await half.promise
    const paused = await bob.pause(id)
    assert.equal(paused.state, 'paused')
    assert.ok(
      paused.bytesDone > 0 && paused.bytesDone < (paused.size ?? 0),
      `${paused.bytesDone} of ${paused.size}`
    )
    await bob.api.settings.set('download-rate', '1GiB')
    await bob.resume(id)
    const done = await bob.get({ target })
    assert.deepEqual([done.id, done.state], [id, 'done'])
    assert.deepEqual((await readdir(done.path)).sort(), names)
    stop.abort()
    await watching
    const again = Promise.withResolvers<Download>()
    await bob.api.settings.set('download-rate', TWO_BLOCKS)
    const second = bob.get(
      { target: await linkTo('second') },
      { onProgress: d => d.bytesDone > 0 && again.resolve(d) }
    )
    const { id: other, path } = await again.promise
    const failed = assert.rejects(second, /cancelled/)
    await bob.cancel(other)
    await failed
    assert.deepEqual(
      (await readdir(path)).filter(name => name.endsWith('.part')),
      []
    )
  }).timeout(60_000)

  it('sanitises file names from peers, and renames files whose names differ only in case', async function () {
    requires(this, 'POSIX file names')
    await using net = await Testnet.start({ nodes: 2, topology: line })
    const [ann, bob] = [net.node(0), net.node(1)]
    await write(join(ann.folder, 't'), { 'a:b': '1', 'A:B': '2', 'nul.txt': '3', 'x\u202ey': '4' })
    const cid = await shareReady(ann, join(ann.folder, 't'))
    const done = await bob.get({ target: `p2p:${cid}?name=../../up&p=${ann.address}` })
    assert.equal(dirname(done.path), join(bob.folder, 'downloads'))
    assert.deepEqual(Object.keys(await readTree(done.path)).sort(), ['A_B', '_nul.txt', 'a_b (2)', 'x_y'])
  })

  it('starts automatically when a peer announces a folder that matches a saved search', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line })
    const [ann, bob] = [net.node(0), net.node(1)]
    await bob.addWant('holiday pictures', { get: true })
    await write(join(ann.folder, 'holiday pictures'), { 'one.jpg': '1', 'two.jpg': '2' })
    await shareReady(ann, join(ann.folder, 'holiday pictures'))
    const isDownloaded = async (): Promise<boolean> => {
      const names = (await bob.downloads()).filter(({ state }) => state === 'done').map(({ name }) => name)
      return names.includes('holiday pictures')
    }
    await eventually(isDownloaded, { what: 'the wanted folder' })
    const matches = (await bob.wants())[0]!.matches.filter(match => match.peerId === ann.peerId)
    assert.equal(matches.length, 3)
    assert.deepEqual(await readdir(join(bob.folder, 'downloads')), ['holiday pictures'])
    assert.equal((await bob.downloads()).length, 1, 'its files come with it, not once more each')
  })

  it('fails if the folder has no provider', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line })
    const cid = 'bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi'
    await assert.rejects(net.node(1).get({ target: cid, timeoutMs: 500 }), /no source/)
  })
})
