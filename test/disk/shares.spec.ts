import assert from 'node:assert/strict'
import { appendFile, chmod, link, mkdir, rename, rm, symlink, unlink } from 'node:fs/promises'
import { Scanner } from '../../src/adapters/files/index.ts'
import { ManifestVerifier } from '../../src/content/index.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import type { SavedShare, ScanOptions, ShareStore } from '../../src/node/files/share/share-ports.ts'
import type { ShareOptions } from '../../src/node/files/share/shares.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { requires } from '../support/platform.ts'
import { itUnprivileged } from '../support/unprivileged.ts'
import { zeroManifest } from '../unit/content/files.ts'
import { cidOf, onlyShare, ShareFixture } from './share-fixture.ts'

describe('The Shares class', () => {
  it('announces the files of a folder, by their cids and paths in the share', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('music/a.mp3', 'aaa')
    await net.folder.write('music/deep/b.txt', '')
    const share = await net.shares.share(net.folder.join('music'))
    assert.match(share.id, /^[0-9a-f]{8}$/)
    assert.deepEqual([share.name, share.state, share.cid], ['music', 'scanning', null])
    await net.scan()
    const { modified, ...entry } = net.announced.get('music/a.mp3')!
    assert.deepEqual(entry, {
      cid: cidOf('aaa'),
      name: 'a.mp3',
      path: 'music/a.mp3',
      size: 3,
      mime: 'audio/mpeg'
    })
    assert.ok(Math.abs(modified - Date.now()) < 60_000)
    assert.equal(net.announced.get('music/deep/b.txt')?.cid, cidOf(''))
    const { files, bytes, hashed, pending, errors, state, path } = onlyShare(net)
    assert.deepEqual([files, bytes, hashed, pending, errors, state], [2, 3, 2, 0, [], 'ready'])
    assert.equal(path, net.folder.join('music'))
    // The two files and the folder.
    assert.equal(net.entries().length, 3)
  })

  it('shares a single file under its name, with its cid', async () => {
    await using net = await ShareFixture.start()
    await net.shares.share(await net.folder.write('a.txt', 'x'))
    await net.scan()
    assert.deepEqual(net.paths, ['a.txt'])
    assert.equal(onlyShare(net).cid, cidOf('x'))
  })

  it('serves the announced files, including their inner DAG nodes', async () => {
    await using net = await ShareFixture.start()
    const size = 2 * BLOCK_BYTES + 1
    await net.shares.share(await net.folder.write('zeros', Buffer.alloc(size)))
    await net.scan()
    const { root } = zeroManifest(size)
    const served = await net.served.find(root, 'ann')
    const verifier = new ManifestVerifier(root)
    for (const node of await served!.innerNodes()) verifier.add(node)
    assert.equal(verifier.manifest().size, size)
    assert.equal((await served!.read(2)).length, 1)
  })

  it('detects created, modified and deleted files', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/a', '1')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    await net.folder.write('s/new/b', '2')
    await net.until(() => net.announced.has('s/new/b'))
    await appendFile(net.folder.join('s/a'), '1')
    await net.until(() => net.announced.get('s/a')?.cid === cidOf('11'))
    assert.ok(net.withdrawn.includes('s/a'))
    assert.equal(await net.served.find(cidOf('1'), 'ann'), undefined)
    await rm(net.folder.join('s/new'), { recursive: true })
    await net.until(() => !net.announced.has('s/new/b'))
    assert.deepEqual(net.paths, ['s/a'])
  })

  it('detects when the target of a symlink is modified or deleted', async function () {
    requires(this, 'symbolic links')
    await using net = await ShareFixture.start()
    await net.folder.write('s/a', '1')
    await net.folder.write('s/sub/b', '1')
    await symlink('a', net.folder.join('s/link'))
    await symlink('sub', net.folder.join('s/folder'))
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.deepEqual(net.paths, ['s/a', 's/folder/b', 's/link', 's/sub/b'])
    await appendFile(net.folder.join('s/a'), '2')
    await appendFile(net.folder.join('s/sub/b'), '3')
    const isNew = (path: string, content: string): boolean => net.announced.get(path)?.cid === cidOf(content)
    await net.until(() => isNew('s/link', '12') && isNew('s/folder/b', '13'))
    await unlink(net.folder.join('s/a'))
    await net.until(() => net.paths.join() === 's/folder/b,s/sub/b')
  })

  it('follows only one of two symlinks to the same folder, and keeps that choice after a full rescan', async function () {
    requires(this, 'symbolic links')
    await using net = await ShareFixture.start()
    await net.folder.write('s/real/a', '1')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    await symlink('real', net.folder.join('s/v2'))
    await net.until(() => net.announced.has('s/v2/a'))
    await symlink('real', net.folder.join('s/v3'))
    const errors = [{ path: 'v3', message: 'a link to a folder that is already shared as v2' }]
    await net.until(() => onlyShare(net).errors.length > 0 && onlyShare(net).state === 'ready')
    assert.deepEqual([net.paths, onlyShare(net).errors], [['s/real/a', 's/v2/a'], errors])
    await net.scan()
    assert.deepEqual([net.paths, onlyShare(net).errors], [['s/real/a', 's/v2/a'], errors])
    assert.deepEqual(net.withdrawn, [])
  })

  it('detects a change made through another hard link when a peer requests the file', async () => {
    await using net = await ShareFixture.start()
    const large = 'x'.repeat(100_000)
    await mkdir(net.folder.join('s'))
    await link(await net.folder.write('elsewhere/a', '1'), net.folder.join('s/a'))
    await link(await net.folder.write('elsewhere/b', large), net.folder.join('s/b'))
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    await appendFile(net.folder.join('elsewhere/a'), '2')
    await appendFile(net.folder.join('elsewhere/b'), '2')
    assert.equal(await net.served.find(cidOf('1'), 'ann'), undefined)
    assert.equal(await net.served.find(cidOf(large), 'ann'), undefined)
    await net.until(() => net.announced.get('s/a')?.cid === cidOf('12'))
    await net.until(() => net.announced.get('s/b')?.cid === cidOf(`${large}2`))
  })

  it('withdraws the files under a symlink when a regular file replaces the symlink', async function () {
    requires(this, 'symbolic links')
    await using net = await ShareFixture.start()
    await net.folder.write('s/real/a', '1')
    await net.folder.write('s/file', '2')
    await symlink('real', net.folder.join('s/link'))
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    await rename(net.folder.join('s/file'), net.folder.join('s/link'))
    await net.until(() => net.paths.join() === 's/link,s/real/a')
  })

  itUnprivileged('reports a permission error for an unreadable file', async () => {
    await using net = await ShareFixture.start()
    await chmod(await net.folder.write('s/closed', 'x'), 0)
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.equal(onlyShare(net).errors[0]!.reason, 'permission-denied')
  })

  it('announces 2,000 small files in few batches', async () => {
    await using net = await ShareFixture.start()
    const names = Array.from({ length: 2_000 }, (_, i) => `s/d${i % 20}/f${i}`)
    await Promise.all(names.map(name => net.folder.write(name)))
    const start = performance.now()
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.equal(net.announced.size, 2_000)
    // Twenty full batches, a few at the ends of scans, and one every 100 ms for as long as it takes.
    const maxBatches = 30 + (performance.now() - start) / 100
    assert.ok(net.batches < maxBatches, `${net.batches} batches`)
    assert.equal(net.announced.get(names[1_234]!)?.cid, cidOf(names[1_234]!))
  })

  it('excludes secrets unless the share has the secrets option', async () => {
    const reported: unknown[] = []
    class RecordingScanner extends Scanner {
      override scan(...[root, options]: Parameters<Scanner['scan']>): ReturnType<Scanner['scan']> {
        reported.push((options as ScanOptions).leaveOutSecrets)
        return super.scan(root, options)
      }

      override preview(...[root, options]: Parameters<Scanner['preview']>): ReturnType<Scanner['preview']> {
        reported.push((options as ScanOptions).leaveOutSecrets)
        return super.preview(root, options)
      }
    }
    await using net = await ShareFixture.start({ ports: { scanner: new RecordingScanner() } })
    const path = await net.folder.write('a')
    for (const secrets of [undefined, true]) {
      for (const when of ['before', 'after']) {
        if (when === 'after') {
          await net.shares.share(path, { secrets })
          await net.scan()
        }
        const previewOptions = when === 'before' ? { secrets } : {}
        for await (const _ of net.shares.preview(path, {
          signal: AbortSignal.timeout(30_000),
          ...previewOptions
        }));
      }
      await net.shares.unshare(path)
      assert.deepEqual(new Set(reported.splice(0)), new Set([secrets !== true]))
    }
  })

  it('withdraws the entries of a removed share', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/a', 'x')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    const share = await net.shares.unshare(net.folder.join('s'))
    assert.equal(share.files, 1)
    assert.deepEqual([net.paths, net.shares.list()], [[], []])
    assert.equal(await net.served.find(cidOf('x'), 'ann'), undefined)
    await assert.rejects(net.shares.unshare(share.id), isFault('not-found'))
    assert.equal(net.events[0]?.type, 'share:added')
    assert.deepEqual(net.events.at(-1), { type: 'share:removed', id: share.id, path: net.folder.join('s') })
  })

  it('reports an informational message, not an error, for a path that is too long to announce', async () => {
    await using net = await ShareFixture.start()
    const deep = `s/${`${'x'.repeat(240)}/`.repeat(4)}`
    for (let i = 0; i < 103; i++) await net.folder.write(deep + i)
    await net.shares.share(net.folder.join('s'))
    const remark = () => onlyShare(net).remarks.join()
    // The remark must survive a second scan that finds no changes.
    for (let scan = 0; scan < 2; scan++) {
      await net.scan()
      assert.match(
        remark(),
        /^peers can browse and download these files, but searches may miss .* and 102 more$/
      )
      assert.deepEqual([onlyShare(net).errors, onlyShare(net).moreErrors], [[], 0])
    }
    await unlink(net.folder.join(`${deep}0`))
    await net.until(() => remark().endsWith(' and 101 more'))
    await rm(net.folder.join('s'), { recursive: true })
    await net.folder.write(`${deep}0`)
    await net.scan()
    await net.until(() => remark().endsWith('x/0'))
  })

  it('withdraws a single-file share as soon as its file is deleted', async () => {
    await using net = await ShareFixture.start()
    const path = await net.folder.write('d/a', 'x')
    await net.shares.share(path)
    await net.scan()
    await unlink(path)
    await net.until(() => net.paths.length === 0)
    assert.equal(onlyShare(net).state, 'paused')
    await net.folder.write('d/a', 'y')
    await net.until(() => net.announced.get('a')?.cid === cidOf('y'))
  })

  it('shares a path again only with the same options, and changes nothing', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/a', 'x')
    const share = (options: ShareOptions) => net.shares.share(net.folder.join('s'), options)
    await share({ to: ['ana', 'ben'], tags: true })
    await net.scan()
    const [before, events] = [onlyShare(net), net.events.length]

    assert.deepEqual(await share({ to: ['ben', 'ana'] }), before)
    assert.deepEqual(await share({ to: ['ana', 'ben'], tags: true, secrets: false }), before)
    for (const options of [{}, { to: 'all' }, { to: ['ana'] }, { to: before.to, secrets: true }])
      await assert.rejects(share(options as ShareOptions), { reason: 'already-shared' })
    assert.equal(net.events.length, events)
  })

  describe('refuses to share', () => {
    const refused: Array<{ name: string; path: string; message: RegExp }> = [
      { name: 'a missing path', path: 'nothing', message: /does not exist/ },
      { name: 'the data folder', path: 'data', message: /data folder/ },
      { name: 'a path inside the data folder', path: 'data/shares.json', message: /data folder/ },
      { name: 'a folder that contains the data folder', path: '', message: /contains the data folder/ },
      { name: 'a symlink to a path that is already shared', path: 'link', message: /already shared/ },
      { name: 'a path inside a share', path: 'out/s/a', message: /is inside .*, which is already shared/ },
      {
        name: 'a folder that contains a share',
        path: 'out',
        message: /contains the share .*; unshare .* first/
      }
    ]
    for (const { name, path, message } of refused) {
      it(name, async function () {
        if (path === 'link') requires(this, 'symbolic links')
        await using net = await ShareFixture.start()
        await net.folder.write('out/s/a', 'x')
        if (path === 'link') await symlink(net.folder.join('out/s'), net.folder.join('link'))
        await net.shares.share(net.folder.join('out/s'))
        await assert.rejects(net.shares.share(net.folder.join(path)), isFault('bad-input', message))
        assert.equal(net.shares.list().length, 1)
      })
    }

    it('a path that is not absolute', async () => {
      await using net = await ShareFixture.start()
      await assert.rejects(net.shares.share('music'), isFault('bad-input', /absolute/))
    })

    it('a path twice when two calls run concurrently', async () => {
      await using net = await ShareFixture.start()
      await mkdir(net.folder.join('s'))
      const calls = [net.shares.share(net.folder.join('s')), net.shares.share(net.folder.join('s'))]
      const results = await Promise.allSettled(calls)
      assert.deepEqual(results.map(({ status }) => status).sort(), ['fulfilled', 'rejected'])
    })
  })

  it('reports the error, and keeps serving files, when the periodic check of a shared folder throws', async () => {
    const reported = Promise.withResolvers<void>()
    const onError = (): void => reported.resolve()
    const throws = (message: string) => (): never => {
      throw new Error(message)
    }
    const scanner = new Scanner()
    const inspect = scanner.inspect.bind(scanner)
    await using net = await ShareFixture.start({ checkMs: 10, ports: { scanner, onError } })
    await net.folder.write('s/a', 'x')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    scanner.inspect = async () => throws('root')()
    await reported.promise
    scanner.inspect = inspect
    assert.deepEqual([onlyShare(net).state, onlyShare(net).errors], ['ready', []])
    assert.ok((await net.served.find(cidOf('x'), 'ann')) != null)
  })

  it('neither adds nor removes a share if the share list cannot be written', async () => {
    let saved: readonly SavedShare[] = []
    let isFull = false
    const store: ShareStore = {
      load: async () => [],
      isRevoked: () => false,
      setRevoked: async () => {},
      compact: async () => {},
      async update(changed, removed) {
        if (isFull) throw new Error('the disk is full')
        saved = [...new Set([...saved, ...changed])].filter(({ id }) => !removed.includes(id))
      }
    }
    await using net = await ShareFixture.start({ ports: { store } })
    const file = await net.folder.write('s/sub/a', '\0')
    await net.folder.write('s/b', 'y')
    await net.downloaded(file, zeroManifest(1))
    await net.scan()
    isFull = true
    await assert.rejects(net.shares.share(net.folder.join('s')), /the disk is full/)
    await assert.rejects(net.shares.unshare(file), /the disk is full/)
    await net.scan()
    // The reshare stays listed, but its rule was saved.
    assert.deepEqual([onlyShare(net).path, net.paths], [file, []])
    isFull = false
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.deepEqual([onlyShare(net).path, saved.length], [net.folder.join('s'), 1])
    assert.deepEqual(net.paths, ['s/b', 's/sub/a'])
  })

  it('lists a second share of the same name as "name (2)" locally, but announces both shares to peers as "name"', async () => {
    await using net = await ShareFixture.start()
    for (const path of ['1/s/a', '2/s/a', '3/f.tar', '4/f.tar']) await net.folder.write(path, 'same')
    for (const path of ['1/s', '2/s', '3/f.tar', '4/f.tar']) await net.shares.share(net.folder.join(path))
    await net.scan()
    const names = net.shares.list().map(({ name }) => name)
    assert.deepEqual(names, ['s', 's (2)', 'f.tar', 'f (2).tar'])
    assert.deepEqual(net.paths, ['f.tar', 's/a'])
    // The remaining share of each pair has the same entries.
    await net.shares.unshare(net.folder.join('1/s'))
    await net.shares.unshare(net.folder.join('4/f.tar'))
    assert.deepEqual(net.paths, ['f.tar', 's/a'])
    await net.shares.unshare(net.folder.join('2/s'))
    assert.deepEqual(net.paths, ['f.tar'])
  })

  it('serves a restricted share only to its audience', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('friends/a', 'a')
    await net.folder.write('home/b', 'b')
    await net.shares.share(net.folder.join('friends'), { to: ['ann'] })
    await net.shares.share(net.folder.join('home'), { to: 'lan' })
    await net.scan()
    assert.deepEqual([net.paths, net.folders.size, net.unannounced({ peer: 'lan-peer' }).length], [[], 0, 2])
    const canFetch = async (text: string, peer: string): Promise<boolean> =>
      (await net.served.find(cidOf(text), peer)) != null
    assert.deepEqual(
      [await canFetch('a', 'ann'), await canFetch('a', 'lan-peer'), await canFetch('a', 'me')],
      [true, false, true]
    )
    assert.deepEqual([await canFetch('b', 'ann'), await canFetch('b', 'lan-peer')], [false, true])
  })
})

function isFault(code: string, message = /./): (error: unknown) => boolean {
  return error => error instanceof NodeError && error.fault.code === code && message.test(error.message)
}
