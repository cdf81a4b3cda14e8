/**
 * `node.receive`: uploads from a browser.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { copyFile, mkdir, readdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import type { ReceiveEvent } from '../../src/node/api/api.ts'
import { MAX_PAUSED_UPLOADS } from '../../src/node/features/receive/resumable-uploads.ts'
import { MAX_CONCURRENT_UPLOADS, MAX_PAUSE_MS } from '../../src/node/features/receive/web-inboxes.ts'
import { eventually } from '../../src/testnet/index.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { SkippingClock } from '../support/manual-clock.ts'
import { requires } from '../support/platform.ts'
import { beginUpload, resultOf, upload, uploadUrl } from '../support/uploads.ts'
import { LocalNodes } from './local-nodes.ts'

const never = { signal: new AbortController().signal }

describe('the server that receives uploads from a browser', () => {
  let nodes: LocalNodes
  let ann: RunningNode
  let folder: string
  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
    ann = await nodes.start('ann')
    folder = join(nodes.folder, 'files')
    await mkdir(folder)
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  async function receive(into = folder) {
    const events = ann.node.receive({ folder: into }, never)[Symbol.asyncIterator]()
    const { url } = (await events.next()).value as { url: string }
    const next = async (wanted: ReceiveEvent['type']): Promise<ReceiveEvent> => {
      for (;;) {
        const { value } = await events.next()
        if (value.type === wanted) return value
      }
    }
    return { url, next, stop: () => events.return?.() }
  }
  const hasFiles = (count: number): Promise<unknown> =>
    eventually(async () => (await readdir(folder)).length === count, { what: `${count} files` })
  const shared = async (): Promise<string[]> => {
    await ann.node.scan(undefined, never)
    return ann.node.entries().flatMap(({ name }) => (name === 'files' ? [] : name))
  }

  it('saves an upload without overwriting a file, and sanitises a name that is a path or a dotfile', async () => {
    await writeFile(join(folder, 'a.jpg'), 'mine')
    const { url, next } = await receive()
    assert.deepEqual(await upload(url, 'a.jpg', 'theirs'), { name: 'a (2).jpg' })
    const path = join(folder, 'a (2).jpg')
    assert.deepEqual(await next('received'), { type: 'received', name: 'a.jpg', path, size: 6 })
    assert.equal(await readFile(path, 'utf8'), 'theirs')
    assert.equal(await readFile(join(folder, 'a.jpg'), 'utf8'), 'mine')
    const names = {
      '.p2pignore': '_.p2pignore',
      ' .P2Pignore.txt': '_.P2Pignore.txt',
      '../x': '_.._x',
      '..': 'unnamed'
    }
    for (const [given, name] of Object.entries(names))
      assert.deepEqual(await upload(url, given, ''), { name })
    for (const name of ['', 'x'.repeat(1_025)])
      assert.deepEqual(await upload(url, name, 'x'), { failure: 'name' })
    assert.deepEqual((await readdir(folder)).sort(), ['a (2).jpg', 'a.jpg', ...Object.values(names)].sort())
  })

  it('responds only under its secret URL path, and closes when the caller stops reading its events', async () => {
    const { url, stop } = await receive()
    const wrong = uploadUrl(`${new URL(url).origin}/${'A'.repeat(22)}`, 'a')
    assert.equal((await fetch(wrong, { method: 'PUT', body: 'a' })).status, 404)
    const page = await fetch(url, { headers: { 'accept-language': 'ca, es;q=0.8, en;q=0.5' } })
    assert.match(await page.text(), /lang="es"[\s\S]*no está cifrada/)
    await stop()
    await assert.rejects(fetch(url))
    assert.deepEqual(await readdir(folder), [])
  })

  it('does not publish uploads that are saved inside a shared folder', async () => {
    await writeFile(join(folder, 'public.txt'), 'public')
    await ann.node.share(folder)
    const { url } = await receive()
    for (const content of ['secret', '', 'public']) await upload(url, 'upload.txt', content)
    assert.deepEqual(await shared(), ['public.txt'])
  })

  it('keeps renamed or copied uploads private when the user shares their folder after a restart', async () => {
    const { url } = await receive()
    for (const size of [5, BLOCK_BYTES, 2 * BLOCK_BYTES + 1]) {
      await upload(url, 'upload', randomBytes(size))
      await copyFile(join(folder, 'upload'), join(folder, `copy ${size}`))
      await rename(join(folder, 'upload'), join(folder, `renamed ${size}`))
    }
    await ann.stop()
    ann = await nodes.start('ann')
    await writeFile(join(folder, 'public.txt'), 'public')
    await ann.node.share(folder)
    assert.deepEqual(await shared(), ['public.txt'])
  })

  it('does not save an upload at the path of a deleted shared file', async () => {
    await ann.node.share(await nodes.write('files/a.txt', 'public'))
    await shared()
    await rm(join(folder, 'a.txt'))
    assert.deepEqual(await upload((await receive()).url, 'a.txt', 'secret'), { name: 'a (2).txt' })
  })

  it('refuses the data folder, also through a symlink, and a path that is relative or not a folder', async function () {
    requires(this, 'symbolic links')
    await symlink(join(nodes.folder, 'ann', 'data'), join(folder, 'link'))
    await assert.rejects(receive(join(folder, 'link', 'new')), /inside the data folder/)
    await assert.rejects(receive(await nodes.write('files/file', '')), /not a folder/)
    await assert.rejects(receive('relative'), /not an absolute path/)
  })

  it('reports a broken upload on both sides, and deletes it', async () => {
    const { url, next } = await receive()
    const target = uploadUrl(url, 'film.mp4')
    const sending = beginUpload(target)
    await hasFiles(1)
    sending.destroy()
    const message = 'the connection was lost during the upload'
    assert.deepEqual(await next('refused'), { type: 'refused', name: 'film.mp4', message })
    assert.deepEqual(await resultOf(target), { failure: 'broken' })
    assert.deepEqual(await readdir(folder), [])
  })

  it('accepts no new upload after its URL expires, and ends when the running upload is saved', async () => {
    const clock = new SkippingClock()
    const bob = await nodes.start('bob', [], { clock })
    await assert.rejects(Array.fromAsync(bob.node.receive({ expiresInMs: 0 }, never)), /expiresInMs/)
    const events = bob.node.receive({ folder, expiresInMs: 60_000 }, never)
    const { url, expiresAt } = (await events[Symbol.asyncIterator]().next()).value
    assert.ok(expiresAt > clock.now() && expiresAt <= clock.now() + 60_000)
    const running = beginUpload(uploadUrl(url, 'film.mp4'), 12)
    await hasFiles(1)
    await clock.skip(0, 60_000)
    assert.deepEqual(await upload(url, 'late.jpg', 'x'), { failure: 'expired' })
    running.end('!')
    const types = (await Array.fromAsync(events)).map(({ type }) => type)
    assert.deepEqual(types.slice(-2), ['received', 'expired'])
    assert.deepEqual(await readdir(folder), ['film.mp4'])
    await assert.rejects(fetch(url))
  })

  it("publishes uploads into this device's subfolder of a group folder", async () => {
    await ann.node.group.create('family')
    const ben = await nodes.start('ben', [], { dial: true, join: (await ann.node.group.invite('ben')).link })
    const { id, own } = await ann.node.groupFolders.create('Holiday')
    const { path } = await eventually(() => ben.node.groupFolders.join(id))
    await upload((await receive(own?.path)).url, 'lake.jpg', 'a lake')
    const arrived = (): Promise<string> => readFile(join(path!, 'ann', 'lake.jpg'), 'utf8')
    assert.equal(await eventually(arrived, { within: 30_000 }), 'a lake')
  })

  const put = async (url: string, body: string): Promise<unknown> =>
    await (await fetch(url, { method: 'PUT', body })).json()

  it('continues an upload at its offset, also while the old connection still looks open', async () => {
    const { url, next } = await receive()
    const target = `${uploadUrl(url, 'film.mp4')}&size=16&modified=86400000`
    beginUpload(target, 16)
    while (!((await next('progress')) as { bytes: number }).bytes);
    assert.deepEqual(await resultOf(target), { offset: 11 })
    assert.deepEqual(await put(`${target}&offset=5`, 'wrong place'), { offset: 11 })
    assert.deepEqual(await put(`${target}&offset=11`, ' last'), { name: 'film.mp4' })
    assert.deepEqual(await resultOf(target), { name: 'film.mp4' })
    assert.equal(await readFile(join(folder, 'film.mp4'), 'utf8'), 'first bytes last')
    assert.equal((await stat(join(folder, 'film.mp4'))).mtimeMs, 86_400_000)
    for (const query of ['size=2', 'size=9&offset=1', 'size=-1'])
      assert.deepEqual(await put(`${uploadUrl(url, 'bad')}&${query}`, 'too long'), { failure: 'broken' })
    assert.deepEqual(await readdir(folder), ['film.mp4'])
  })

  it('keeps a limited number of paused uploads for a limited time, without blocking other uploads', async () => {
    const clock = new SkippingClock()
    ann = await nodes.start('bob', [], { clock })
    const { url } = await receive()
    for (let i = 0; i <= MAX_PAUSED_UPLOADS; i++)
      assert.deepEqual(await put(`${uploadUrl(url, 'film.mp4')}&size=9`, 'half'), { offset: 4 })
    assert.deepEqual(await upload(url, 'a.jpg', 'a'), { name: 'a.jpg' })
    await hasFiles(MAX_PAUSED_UPLOADS + 1)
    await clock.skip(1_000, MAX_PAUSE_MS)
    await hasFiles(1)
  })

  it('discards an upload as a duplicate if its name and content match an earlier file, even one that was saved as "a (2).jpg"', async () => {
    await writeFile(join(folder, 'a.jpg'), 'mine')
    const { url } = await receive()
    const twins = await Promise.all([upload(url, 'a.jpg', 'ours'), upload(url, 'a.jpg', 'ours')])
    assert.deepEqual(new Set(twins), new Set([{ name: 'a (2).jpg' }, { name: 'a (2).jpg', duplicate: true }]))
    assert.deepEqual(await upload((await receive()).url, 'a.jpg', 'mine'), { name: 'a.jpg', duplicate: true })
    assert.deepEqual(await upload(url, 'b.jpg', 'ours'), { name: 'b.jpg' })
    assert.deepEqual((await readdir(folder)).sort(), ['a (2).jpg', 'a.jpg', 'b.jpg'])
  })

  it('keeps the folder structure of an upload, but never writes into a pre-existing folder', async () => {
    await mkdir(join(folder, 'Mine'))
    const { url } = await receive()
    const into = (path: string, name: string): Promise<unknown> =>
      put(`${uploadUrl(url, name)}&${new URLSearchParams({ folder: path })}`, name)
    assert.deepEqual(await into('Trip/day 1', 'a'), { name: 'Trip/day 1/a' })
    assert.deepEqual(await into('Trip', 'b'), { name: 'Trip/b' })
    assert.deepEqual(await into('Mine', 'a'), { name: 'Mine (2)/a' })
    assert.deepEqual(await into('Mine', 'a'), { name: 'Mine (2)/a', duplicate: true })
    assert.deepEqual(await into('/../.ssh', 'a'), { name: 'unnamed/_.ssh/a' })
    assert.deepEqual(await into('a/'.repeat(33), 'a'), { failure: 'name' })
    await ann.node.share(folder)
    assert.deepEqual(await shared(), [])
  })

  it('bounds concurrent uploads, and deletes them when the node stops', async () => {
    const { url, next } = await receive()
    for (let i = 0; i < MAX_CONCURRENT_UPLOADS; i++) beginUpload(uploadUrl(url, 'film.mp4'))
    await hasFiles(MAX_CONCURRENT_UPLOADS)
    assert.deepEqual(await upload(url, 'one more', 'x'), { failure: 'busy' })
    await ann.stop()
    assert.deepEqual(await readdir(folder), [])
    await assert.rejects(next('received'), /the node is stopping/)
  })
})
