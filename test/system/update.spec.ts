/**
 * Tests `get --update` and the reuse of data that exists locally.
 */

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { chmod, mkdir, readdir, readFile, rename, rm, stat, symlink } from 'node:fs/promises'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from '../network/local-nodes.ts'
import { perTest } from '../support/per-test.ts'
import { requires } from '../support/platform.ts'
import { itUnprivileged } from '../support/unprivileged.ts'

const MIB = 1024 * 1024

describe('updating a download', () => {
  const test = perTest()
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  /** Without resharing, blocks can only come from the earlier version. */
  beforeEach(async () => {
    net = test.use(await LocalNodes.onLoopback())
    ana = await net.join('ana')
    ben = await net.join('ben', { reshare: false })
  })

  type Files = Record<string, string | Uint8Array>

  /** Shares a file or folder called `name`, replacing its previous version, and returns its link. */
  async function publish(name: string, content: Files | Uint8Array | string, by = ana, to?: string[]) {
    const root = `${by.peerId}/${to ? 'restricted' : 'public'}/${name}`
    for (const old of await readdir(net.path(root)).catch(() => []))
      await rm(net.path(`${root}/${old}`), { recursive: true })
    if (typeof content === 'string' || content instanceof Uint8Array) await net.write(root, content)
    else for (const [path, bytes] of Object.entries(content)) await net.write(`${root}/${path}`, bytes)
    if (!(await by.shares()).some(({ path }) => path === net.path(root)))
      await by.share(net.path(root), to && { to })
    await by.api.scan(undefined, { signal: AbortSignal.timeout(30_000) })
    return await eventually(async () => (await by.link(net.path(root))).link, WITHIN)
  }

  const update = (target: string, ...flags: string[]) => ben.cli('get', '--update', target, ...flags)
  const sentBy = async (node: LocalNode) => (await node.uploads()).reduce((sum, { bytes }) => sum + bytes, 0)

  async function saved(folder = 'album') {
    const all = Object.entries(await net.read(`ben/downloads/${folder}`))
    const inTrash = ([path]: [string, string]) => path.startsWith('.p2pnode-trash/')
    return {
      files: Object.fromEntries(all.filter(each => !inTrash(each))),
      trash: all.flatMap(each => (inTrash(each) && !each[0].endsWith('.p2pignore') ? each[1] : [])).sort()
    }
  }

  it("leaves the files of another author's download of the same name alone", async () => {
    const cleo = await net.join('cleo')
    await ben.get({ target: await publish('album', { x: 'x', gone: 'gone', both: 'from ana' }) })
    const other = await publish('album', { y: 'y', both: 'from cleo' }, cleo)
    await ben.get({ target: other })
    await update(other)
    await update(await publish('album', { x: 'new x', both: 'from ana' }))
    assert.deepEqual(await saved(), {
      files: { x: 'new x', y: 'y', both: 'from ana', 'both (2)': 'from cleo' },
      trash: ['gone', 'x']
    })
  })

  it('reports the files that it replaces with the numbered files of a plain get', async () => {
    await ben.get({ target: await publish('album', { track: 'old' }) })
    const target = await publish('album', { track: 'retagged' })
    await ben.get({ target })

    const { updated } = await ben.get({ target, update: true })
    assert.deepEqual(await saved(), { files: { track: 'retagged' }, trash: ['old'] })
    assert.deepEqual(updated?.replaced, [net.path('ben/downloads/album/track')])
  })

  it("applies and reports the author's changes, and moves replaced and deleted files to the trash", async () => {
    await ben.get({ target: await publish('album', { same: 'same', changed: 'old', 'sub/gone': 'gone' }) })
    await net.write('ben/downloads/album/mine', 'mine')
    const next = await publish('album', { same: 'same', changed: 'new', added: 'added' })
    const { code, err } = await update(next)
    assert.equal(code, 0, err)
    assert.deepEqual(await saved(), {
      files: { same: 'same', changed: 'new', added: 'added', mine: 'mine' },
      trash: ['gone', 'old']
    })
    assert.match(
      err,
      /replaced .*changed\nremoved .*gone\nadded .*added\n1 added, 1 replaced, 1 removed\nold files are kept in .*p2pnode-trash/
    )
    assert.match((await update(next)).err, /already up to date/)
    // A send excludes the trash, although it includes hidden files.
    for await (const event of ben.api.send(
      { paths: [net.path('ben/downloads/album')] },
      { signal: AbortSignal.timeout(30_000) }
    ))
      if (event.type === 'code') return assert.match(JSON.stringify(event.errors), /p2pnode-trash/)
  })

  it("preserves a locally edited file, and saves the author's version beside it only once across repeated updates", async () => {
    await ben.get({ target: await publish('album', { 'a.txt': 'a1', 'b.txt': 'b1' }) })
    await net.write('ben/downloads/album/a.txt', 'A!')
    await net.write('ben/downloads/album/b.txt', 'B!')
    const next = await publish('album', { 'a.txt': 'a2' })
    assert.match(
      (await update(next)).err,
      /conflict: kept .*a\.txt.*\nconflict: kept .*b\.txt.*\n.* removed, 2 in conflict\n/
    )
    await update(next)
    assert.deepEqual(await saved(), { files: { 'a.txt': 'A!', 'a (2).txt': 'a2', 'b.txt': 'B!' }, trash: [] })
  })

  it('reports a conflict for a locally edited file that the author deleted, even when retrying a failed update', async () => {
    await ben.get({ target: await publish('album', { a: 'a1', b: 'b1' }) })
    await net.write('ben/downloads/album/b', 'B!')
    const next = await publish('album', { a: 'a2' })
    await net.write('ben/downloads/album/.p2pnode-trash', 'not a folder')
    assert.notEqual((await update(next)).code, 0)
    await rm(net.path('ben/downloads/album/.p2pnode-trash'))
    assert.match(
      (await update(next)).err,
      /conflict: kept the local .*b; the new version of the folder no longer contains this file/
    )
    assert.deepEqual((await saved()).files, { a: 'a2', b: 'B!' })
    assert.match((await update(next)).err, /1 in conflict/)

    await rm(net.path('ben/downloads/album/b'))
    assert.match((await update(next)).err, /already up to date/)
  })

  itUnprivileged('reports what a failed update has already replaced and removed @long', async () => {
    await ben.get({ target: await publish('album', { a: 'a1', b: 'b1', 'locked/c': 'c1' }) })
    const next = await publish('album', { a: 'a2', 'locked/c': 'c2' })
    await chmod(net.path('ben/downloads/album/locked'), 0o555)
    const { code, err } = await update(next)
    await chmod(net.path('ben/downloads/album/locked'), 0o755)
    assert.notEqual(code, 0)
    assert.match(err, /so far: 1 replaced, 1 removed; the old files are in .*\.p2pnode-trash/)
  })

  it('ignores files that the user already deleted when it counts how many files it would remove', async () => {
    const files = Array.from({ length: 50 }, (_, i) => [`part${Math.floor(i / 20)}/${i}`, `${i}`] as const)
    await ben.get({ target: await publish('album', Object.fromEntries(files)) })
    await rm(net.path('ben/downloads/album/part0'), { recursive: true })
    const { err } = await update(await publish('album', Object.fromEntries(files.slice(40))))
    assert.match(err, /would remove 20 of 30 files/)
  })

  it('leaves only the new version of a file if an earlier `get` without --update saved that version beside the old one', async () => {
    await ben.get({ target: await publish('album', { 'a.txt': 'a1' }) })
    const next = await publish('album', { 'a.txt': 'a2' })
    await ben.get({ target: next })
    await update(next)
    assert.deepEqual((await saved()).files, { 'a.txt': 'a2' })
  })

  it('turns files into folders and back, and changes the case of a name', async () => {
    await ben.get({ target: await publish('album', { x: 'file', 'y/in': 'inside', name: 'cased' }) })
    const next = { 'x/in': 'now inside', y: 'now a file', NAME: 'cased' }
    assert.equal((await update(await publish('album', next))).code, 0)
    assert.deepEqual((await saved()).files, next)
  })

  it('does not write through a symlink, and reports the skipped file', async function () {
    requires(this, 'symbolic links')
    await ben.get({ target: await publish('album', { 'sub/a': 'a1', 'sub/b': 'b1', c: 'c' }) })
    await net.write('elsewhere/a', 'a1')
    await net.write('elsewhere/b', 'b1')
    await rm(net.path('ben/downloads/album/sub'), { recursive: true })
    await symlink(net.path('elsewhere'), net.path('ben/downloads/album/sub'))
    const { err } = await update(await publish('album', { 'sub/a': 'a2', 'sub/new/n': 'n', c: 'c' }))
    assert.match(err, /skipped .*sub\/a: a symlink/)
    assert.deepEqual(await net.read('elsewhere'), { a: 'a1', b: 'b1' })
  })

  it('does not write into .git', async () => {
    await ben.get({ target: await publish('album', { a: 'a' }) })
    await net.write('evil/album/.git/hooks/pre-commit', 'rm')
    await net.write('evil/album/a', 'a2')
    for await (const event of ana.api.send(
      { paths: [net.path('evil/album')] },
      { signal: AbortSignal.timeout(30_000) }
    )) {
      if (event.type !== 'code') continue
      assert.match((await update(event.code)).err, /skipped .*pre-commit/)
      break
    }
    assert.deepEqual((await saved()).files, { a: 'a2' })
  })

  it('waits for confirmation before it removes most of a folder', async () => {
    const many = Object.fromEntries(Array.from({ length: 21 }, (_, i) => [`f${i}`, `${i}`]))
    await ben.get({ target: await publish('album', many) })
    const next = await publish('album', { f0: '0' })
    const { code, err } = await update(next)
    assert.notEqual(code, 0)
    assert.match(err, /would remove 20 of 21 files.*--yes/)
    assert.deepEqual((await saved()).files, many)
    assert.equal((await update(next, '--yes')).code, 0)
    assert.deepEqual((await saved()).files, { f0: '0' })
  })

  it("restores a file's earlier content when the author reverts an edit that did not change the size", async () => {
    for (const text of ['one', 'two', 'one']) await update(await publish('a.txt', text))
    assert.deepEqual(await saved(''), { files: { 'a.txt': 'one' }, trash: ['one', 'two'] })
  })

  it('updates a folder under the name that -o gave it', async () => {
    const output = net.path('ben/downloads/mine')
    const { err } = await update(await publish('album', { a: 'a1' }), '-o', output)
    assert.match(err, /nothing to update/)
    await update(await publish('album', { a: 'a2' }), '-o', output)
    assert.deepEqual((await saved('mine')).files, { a: 'a2' })
  })

  it('updates only matching files with --only, and the remaining files in a later full update', async () => {
    await ben.get({ target: await publish('album', { 'a.jpg': 'a1', 'b.txt': 'b1' }) })
    const next = await publish('album', { 'a.jpg': 'a2' })
    await update(next, '--only', '*.jpg')
    assert.deepEqual((await saved()).files, { 'a.jpg': 'a2', 'b.txt': 'b1' })
    await update(next)
    assert.deepEqual((await saved()).files, { 'a.jpg': 'a2' })
  })

  it("replaces a file without a new conflict after the user renames the author's version over it, and preserves its mode 0600", async function () {
    requires(this, 'POSIX file modes')
    await ben.get({ target: await publish('album', { 'a.txt': 'a1' }) })
    const path = await net.write('ben/downloads/album/a.txt', 'mine')
    await update(await publish('album', { 'a.txt': 'a2' }))
    await rename(net.path('ben/downloads/album/a (2).txt'), path)
    await chmod(path, 0o600)
    await update(await publish('album', { 'a.txt': 'a3' }))
    assert.deepEqual([(await saved()).files, (await stat(path)).mode & 0o777], [{ 'a.txt': 'a3' }, 0o600])
  })

  it('times out and removes the download if the requested version has no provider', async () => {
    const gone = await publish('album', { a: 'a1' })
    await ana.kill()
    assert.equal((await update(gone, '--timeout', '1s')).code, 4)
    assert.deepEqual(await ben.downloads(), [])
  })

  for (const kind of ['file', 'folder'])
    it(`still replaces a changed ${kind} after 11 updates that changed nothing, and lists at most two downloads`, async () => {
      const version = (text: string) => (kind === 'file' ? publish('a', text) : publish('album', { a: text }))
      const first = await version('one')
      for (let i = 0; i < 11; i++) await ben.get({ target: first, update: true })
      await ben.get({ target: await version('two'), update: true })
      assert.deepEqual(await saved(kind === 'file' ? '' : 'album'), { files: { a: 'two' }, trash: ['one'] })
      assert.ok((await ben.downloads()).length <= 2)
    })

  for (const ending of ['a restart', 'cancel'])
    it(`replaces or removes the files that an interrupted update wrote (interrupted by: ${ending})`, async () => {
      const slow = await net.join('cem', { rates: { upload: 100_000 } })
      await ben.get({ target: await publish('album', { a: 'a1' }, slow) })
      const stuck = await publish('album', { a: 'a2', extra: 'x', large: randomBytes(3 * MIB) }, slow)
      const interrupted = assert.rejects(ben.get({ target: stuck, update: true }))
      await eventually(async () => (await saved()).files.a === 'a2', WITHIN)
      await (ending === 'cancel' ? ben.cancel((await ben.downloads())[1]!.id) : ben.kill())
      await interrupted
      if (ending !== 'cancel') ben = await net.join('ben', { reshare: false })
      const { err } = await update(await publish('album', { a: 'a3' }, slow))
      assert.deepEqual((await saved()).files, { a: 'a3' }, err)
    })

  it('fetches only the changed block of an edited file, and does not fetch a renamed file again', async () => {
    const [disk, photo] = [randomBytes(4 * MIB), randomBytes(100_000)]
    await ben.get({ target: await publish('album', { disk, 'photo.jpg': photo }) })
    const changed = Buffer.concat([disk.subarray(0, MIB), randomBytes(MIB), disk.subarray(2 * MIB)])
    let before = await sentBy(ana)
    await update(await publish('album', { disk: changed, 'photo.jpg': photo }))
    assert.equal((await sentBy(ana)) - before, MIB)
    before = await sentBy(ana)
    const { err } = await update(await publish('album', { 'moved/disk': changed, 'renamed.jpg': photo }))
    assert.match(err, /0 removed, 2 moved\n/)
    assert.equal(await sentBy(ana), before)
    assert.deepEqual(Object.keys((await saved()).files).sort(), ['moved/disk', 'renamed.jpg'])
    assert.ok((await readFile(net.path('ben/downloads/album/moved/disk'))).equals(changed))
  })

  it('copies matching blocks from a publicly shared local file instead of fetching them, even if that file has another name', async () => {
    const known = randomBytes(3 * MIB)
    await publish('mine.bin', known, ben)
    const { path } = await ben.get({
      target: await publish('other.bin', Buffer.concat([randomBytes(MIB), known]))
    })
    assert.equal(await sentBy(ana), MIB)
    assert.ok((await readFile(path)).subarray(MIB).equals(known))
  })

  const PRIVATE: Record<string, (secret: Buffer) => Promise<unknown>> = {
    'a file of the user at the destination': secret => net.write('ben/downloads/x.bin', secret),
    'a restricted share': secret => publish('tax.bin', secret, ben, [ben.peerId]),
    'a private download from another peer': async secret => {
      const cem = await net.join('cem')
      await ben.get({ target: await publish('x.bin', secret, cem, [ben.peerId]) })
    },
    'a file of the user that an earlier download found already present': async secret => {
      await net.write('ben/downloads/x.bin', secret)
      await ben.get({ target: await publish('x.bin', secret) })
    }
  }
  for (const [what, prepare] of Object.entries(PRIVATE))
    it(`fetches every block from the peer, although matching blocks exist locally in ${what}`, async () => {
      await mkdir(net.path('ben/downloads'), { recursive: true })
      const secret = randomBytes(2 * MIB)
      await prepare(secret)
      const target = await publish('x.bin', Buffer.concat([secret, randomBytes(MIB)]), ana, [ben.peerId])
      await ben.get({ target, onExists: 'overwrite' })
      assert.equal(await sentBy(ana), 3 * MIB)
    })
})
