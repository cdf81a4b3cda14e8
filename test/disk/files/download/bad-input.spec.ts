/**
 * Tests folders with unusual content: each problem is reported or skipped, and the rest of the share is
 * unaffected.
 */

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { chmod, mkdir, symlink, truncate, utimes, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { safeName } from '../../../../src/adapters/files/index.ts'
import { escapeForTerminal } from '../../../../src/cli/render/safe-text.ts'
import { ManifestVerifier } from '../../../../src/content/index.ts'
import { eventually } from '../../../../src/testnet/eventually.ts'
import { decodePage, encodePage } from '../../../../src/wire/page.ts'
import { IS_WINDOWS, requires } from '../../../support/platform.ts'
import { itUnprivileged } from '../../../support/unprivileged.ts'
import { importTree } from '../../../unit/content/importer.ts'
import { ShareFixture } from '../../share-fixture.ts'

const STRANGE_NAMES = [
  'two\nlines.txt',
  'tab\tand\u0007bell\u001b[31m',
  'gnp.\u202etxt',
  `${'n'.repeat(251)}.txt`,
  'con',
  'aux.txt',
  'a:b*c?"<>|',
  'ends in dot.',
  'back\\slash',
  ' leading and trailing ',
  '...',
  '-rf',
  '\u{1f469}\u200d\u{1f467}',
  'e\u0301 decomposed'
]

describe('The file sharing service, given unusual input', () => {
  it("shares files with unusual names under those names, and computes the folder's cid", async function () {
    requires(this, 'POSIX file names')
    await using net = await ShareFixture.start()
    for (const name of STRANGE_NAMES.filter(name => name !== '...')) await net.folder.write(`s/${name}`, name)
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    const [share] = net.shares.list()
    assert.deepEqual([share!.errors, share!.files], [[], STRANGE_NAMES.length - 1])
    const expected = STRANGE_NAMES.filter(name => name !== '...').map(name => name.normalize('NFC'))
    assert.deepEqual(net.paths, expected.map(name => `s/${name}`).sort())
    // Every entry survives the page encoding that peers receive.
    const byKey = [...net.announced.values(), ...net.folders.values()]
    for (const entry of byKey) assert.equal(decodePage(encodePage([entry]))[0]?.path, entry.path)
    // The importer treats a backslash as an escape only before a slash, so it splits none of these names.
    const tree = new Map(expected.map(name => [name, Uint8Array.from(Buffer.from(originalName(name)))]))
    assert.equal(share!.cid, (await importTree(tree)).cids.get('')?.cid)
  })

  for (const name of STRANGE_NAMES) {
    it(`converts ${JSON.stringify(name).slice(0, 40)} to a safe file name, and displays it on one line`, () => {
      const made = safeName(name)
      assert.ok(
        !/[\p{Cc}/\\:*?"<>|\u202e]/u.test(made) && !/[. ]$/.test(made) && Buffer.byteLength(made) <= 255
      )
      assert.ok(!/^(con|aux)(\.|$)/i.test(made))
      assert.ok(!/[\p{Cc}\u202e]/u.test(escapeForTerminal(name)))
    })
  }

  it('reports non-UTF-8 names, sockets, FIFOs and devices, and shares the other files', async function () {
    requires(this, 'POSIX tools')
    await using net = await ShareFixture.start()
    await net.folder.write('s/good', 'good')
    await mkdir(net.folder.join('s/sub'))
    const folder = Buffer.from(net.folder.join('s/sub/'))
    await writeFile(Buffer.concat([folder, Buffer.from([0x66, 0xff, 0xfe])]), 'x')
    execFileSync('mkfifo', [net.folder.join('s/fifo')])
    const server = createServer().listen(net.folder.join('s/socket'))
    await new Promise(resolve => server.once('listening', resolve))
    const isRoot = process.getuid?.() === 0
    if (isRoot) execFileSync('mknod', [net.folder.join('s/null'), 'c', '1', '3'])
    await symlink('/dev/zero', net.folder.join('s/zero'))
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    server.close()
    const [share] = net.shares.list()
    assert.deepEqual(net.paths, ['s/good'])
    assert.equal(share!.state, 'ready')
    const reported = share!.errors.map(({ path, message }) => `${path}: ${message}`).sort()
    const special = 'neither a file nor a folder'
    assert.deepEqual(reported, [
      `fifo: ${special}`,
      ...(isRoot ? [`null: ${special}`] : []),
      `socket: ${special}`,
      'sub/f\u00ff\u00fe: its name is not valid UTF-8',
      'zero: a link that points outside the share is not followed'
    ])
  })

  it('reports symlinks that leave the share or form a loop, and does not follow them', async function () {
    requires(this, 'symbolic links')
    await using net = await ShareFixture.start()
    await net.folder.write('secret/file', 'secret')
    await net.folder.write('s/in', 'in')
    await symlink('../secret', net.folder.join('s/out'))
    await symlink('loop', net.folder.join('s/loop'))
    await symlink('.', net.folder.join('s/self'))
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    const [share] = net.shares.list()
    assert.deepEqual(net.paths, ['s/in'])
    assert.ok(
      share!.errors.some(({ path }) => path === 'loop') && share!.errors.some(({ path }) => path === 'out')
    )
    await assert.rejects(net.shares.locate(net.folder.join('s/out/file')), /not shared/)
  })

  itUnprivileged('reports unreadable files, and shares the other files', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/open', 'x')
    await chmod(await net.folder.write('s/closed', 'x'), 0)
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.deepEqual(net.paths, ['s/open'])
    assert.match(net.shares.list()[0]!.errors[0]!.message, /permission denied/)
  })

  it('accepts empty files, and modification times before 1970 or far in the future', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/empty', '')
    await utimes(await net.folder.write('s/old', 'o'), new Date('1960-01-01'), new Date('1960-01-01'))
    await utimes(await net.folder.write('s/ahead', 'a'), new Date('2200-01-01'), new Date('2200-01-01'))
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.deepEqual(net.paths, ['s/ahead', 's/empty', 's/old'])
    // On Windows, Node reports a time before 1970 as one after 2038.
    if (!IS_WINDOWS) assert.equal(net.announced.get('s/old')?.modified, 0)
    const empty = net.announced.get('s/empty')!
    assert.ok(new ManifestVerifier(empty.cid).done && empty.size === 0)
  })

  it('hashes other files alongside a 100 GiB file, whose hashing can be paused and cancelled', async () => {
    await using net = await ShareFixture.start()
    const huge = await net.folder.write('s/huge', '')
    await truncate(huge, 100 * 2 ** 30)
    await utimes(huge, 1, 1)
    const share = await net.shares.share(net.folder.join('s'))
    await net.until(() => net.pool.bytesHashed > 0)
    await utimes(await net.folder.write('s/small', 'small'), 1, 1)
    await net.until(() => net.announced.has('s/small') && net.shares.list()[0]?.pending === 1)
    const [current] = net.shares.list()
    assert.ok(current!.cid === null && current!.progress!.bytesDone > 0)
    net.shares.pauseHashing()
    assert.equal(net.shares.list()[0]!.state, 'paused')
    await net.shares.unshare(share.id)
    assert.deepEqual([net.paths, net.shares.list()], [[], []])
    const hashed = net.pool.bytesHashed
    net.shares.resumeHashing()
    // The new share is hashed. Of the removed share, only the ranges already sent to workers are.
    await net.folder.write('t/a', 'a')
    await net.shares.share(net.folder.join('t'))
    await net.scan()
    assert.ok(net.pool.bytesHashed - hashed < 2 ** 30, `${net.pool.bytesHashed - hashed}`)
    assert.deepEqual(net.paths, ['t/a'])
  })

  it('stops hashing a 100 GiB file once it is added to .p2pignore', async () => {
    await using net = await ShareFixture.start()
    const huge = await net.folder.write('s/huge', '')
    await truncate(huge, 100 * 2 ** 30)
    await utimes(huge, 1, 1)
    await net.shares.share(net.folder.join('s'))
    await net.until(() => net.pool.bytesHashed > 0)
    await net.folder.write('s/.p2pignore', 'huge')
    await net.until(() => net.shares.list()[0]!.files === 0)
    // Workers exit after an idle period.
    await eventually(() => net.pool.threadCount === 0)
  })

  it('still announces new files after the system clock jumps years forwards or backwards', async () => {
    await using net = await ShareFixture.start({ checkMs: 50 })
    await net.folder.write('s/a', '1')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    for (const jumpMs of [10 * 365 * 86_400_000, -20 * 365 * 86_400_000]) {
      net.aheadMs += jumpMs
      await net.folder.write(`s/after ${jumpMs}`, '2')
      await net.until(() => net.announced.has(`s/after ${jumpMs}`))
      await net.scan()
    }
    assert.deepEqual([net.shares.list()[0]!.state, net.paths.length], ['ready', 3])
  })

  it('refuses a path that overlaps an existing share or links to it, and leaves that share unchanged', async function () {
    requires(this, 'symbolic links')
    await using net = await ShareFixture.start()
    await net.folder.write('a/b/c', '1')
    await symlink('a/b', net.folder.join('link'))
    await net.shares.share(net.folder.join('a/b'))
    for (const path of ['a', 'a/b/c', 'link']) {
      await assert.rejects(net.shares.share(net.folder.join(path)), /cannot share/, path)
    }
    await net.scan()
    assert.deepEqual(net.paths, ['b/c'])
  })
})

/** Returns the original form of an NFC-normalised name, which is also the file's content. */
function originalName(name: string): string {
  return STRANGE_NAMES.find(original => original.normalize('NFC') === name) ?? name
}
