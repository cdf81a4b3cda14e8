import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFile, copyFile, rename, rm, stat, symlink, truncate, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { JsonShareStore, Scanner } from '../../src/adapters/files/index.ts'
import { withheldWarnings } from '../../src/node/files/share/share-summary.ts'
import type { ShareOptions } from '../../src/node/files/share/shares.ts'
import { writeTree } from '../support/file-tree.ts'
import { requires } from '../support/platform.ts'
import { cidOf, onlyShare, ShareFixture } from './share-fixture.ts'

describe('Privately received files inside a shared folder', () => {
  let net: ShareFixture
  let root: string
  async function shared(): Promise<string[]> {
    await net.scan()
    return [...net.entries(), ...net.unannounced({ peer: 'friend' })]
      .flatMap(({ path, mime }) => (mime === 'inode/directory' ? [] : path))
      .sort()
  }
  async function share(options: ShareOptions = {}, path = root): Promise<string> {
    const { id } = await net.shares.share(path, options)
    await net.scan()
    return id
  }
  async function receive(path: string, text: string, target = path): Promise<void> {
    await net.ledger.beginDownload({ id: text, target })
    await writeTree(net.folder.path, { [path.slice(net.folder.path.length + 1)]: text })
    await net.ledger.finishDownload({ id: text, target }, [{ path, cid: cidOf(text) }])
  }
  async function restart(meanwhile?: () => Promise<unknown>, more = {}): Promise<void> {
    await net.stop()
    await meanwhile?.()
    net = await ShareFixture.start({ folder: net.folder, ports: more })
  }

  beforeEach(async () => {
    net = await ShareFixture.start()
    root = net.folder.join('album')
    await writeTree(root, { own: 'own' })
  })
  afterEach(() => net[Symbol.asyncDispose]())

  it('keep even older files with the same content unpublished, unless the share had already published that content', async () => {
    await share({ to: ['friend'] })
    await writeFile(net.folder.join('older'), 'secret')
    await receive(net.folder.join('got'), 'secret')
    await receive(net.folder.join('twin'), 'own')
    await rename(net.folder.join('older'), join(root, 'older'))
    await restart(() => rename(join(root, 'own'), join(root, 'renamed')))
    assert.deepEqual(await shared(), ['album/renamed'])
    await writeFile(net.folder.join('unhashed'), 'secret')
    assert.equal(await net.ledger.isPrivate(net.folder.join('unhashed'), cidOf('secret')), true)
  })

  it('do not block publication of a file with the same content that was shared earlier and is still waiting to be hashed', async () => {
    net.shares.pauseHashing()
    await share()
    await receive(net.folder.join('twin'), 'own')
    net.shares.resumeHashing()
    assert.deepEqual(await shared(), ['album/own'])
  })

  it('can be published per file or folder with withPrivate, and only in that share', async () => {
    const id = await share({ to: ['friend'] })
    for (const name of ['a', 'sub/b', 'c']) await receive(join(root, name), `received ${name}`)
    assert.equal(await share({ withPrivate: true }, join(root, 'a')), id)
    await share({ withPrivate: true }, join(root, 'sub'))
    await receive(join(root, 'sub/later'), 'later')
    await assert.rejects(share({ withPrivate: true, to: 'all' }), /already shared/)
    await restart()
    assert.deepEqual(
      [await shared(), onlyShare(net).to],
      [['album/a', 'album/own', 'album/sub/b'], ['friend']]
    )
    await writeTree(net.folder.join('other'), { own: 'other' })
    await copyFile(join(root, 'a'), net.folder.join('other/a'))
    await share({}, net.folder.join('other'))
    assert.deepEqual(net.paths, ['other/own'])
  })

  it("are published if they arrive while the share's includeReceived option is on, unless they come from a mirror of a non-public folder", async () => {
    await share()
    await receive(net.folder.join('earlier'), 'earlier')
    await share({ includeReceived: true })
    await restart()
    await receive(join(root, 'direct'), 'direct')
    await receive(net.folder.join('moved'), 'moved')
    await receive(net.folder.join('followed/outer'), 'outer', net.folder.join('followed'))
    await receive(join(root, 'followed/inner'), 'inner', join(root, 'followed'))
    for (const name of ['earlier', 'moved']) await rename(net.folder.join(name), join(root, name))
    await copyFile(net.folder.join('followed/outer'), join(root, 'outer'))
    await share({ includeReceived: false })
    await receive(join(root, 'later'), 'later')
    assert.deepEqual(await shared(), ['album/direct', 'album/moved', 'album/own'])
  })

  it('cannot be published with the includeReceived option if the shared folder contains the downloads folder', async () => {
    await writeTree(net.folder.join('home'), { a: 'a' })
    await assert.rejects(share({ includeReceived: true }, net.folder.join('home')), {
      reason: 'contains-downloads'
    })
    assert.deepEqual(net.shares.list(), [])
  })

  it('stay unpublished when the database of private files is damaged, along with all new files, until the owner runs `shares --confirm`', async () => {
    await share()
    await writeFile(join(root, 'upload.part'), 'passport')
    await net.ledger.markPrivate(join(root, 'upload.part'), cidOf('passport'))
    await rename(join(root, 'upload.part'), join(root, 'passport'))
    const list = net.folder.join('data/private.db')
    await restart(async () => truncate(list, (await stat(list)).size - 3))
    await writeTree(root, { fresh: 'fresh' })
    await restart()
    assert.deepEqual([await shared(), net.ledger.warnings().length], [['album/own'], 1])
    assert.partialDeepStrictEqual(onlyShare(net).errors, [{ reason: 'private-list-damaged' }])
    assert.partialDeepStrictEqual(net.ledger.warnings(), [{ reason: 'private-list-damaged' }])
    await rm(join(root, 'passport'))
    await net.shares.confirm()
    assert.deepEqual(await shared(), ['album/fresh', 'album/own'])
    await restart()
    assert.deepEqual(net.ledger.warnings(), [])
  })

  it('are listed as newly published by `shares --confirm` after their database is lost, even if the first scan is still running', async () => {
    await share()
    await receive(join(root, 'passport'), 'passport')
    await net.scan()
    const [scanner, gate] = [new Scanner(), Promise.withResolvers<void>()]
    const scan = scanner.scan.bind(scanner)
    scanner.scan = async function* (...args) {
      await gate.promise
      yield* scan(...args)
    }
    await restart(() => rm(net.folder.join('data/private.db')), { scanner })
    const { errors } = onlyShare(net)
    const confirming = net.shares.confirm()
    gate.resolve()
    assert.partialDeepStrictEqual(await confirming, [{ confirmed: { published: ['passport'] } }])
    assert.partialDeepStrictEqual(errors, [{ path: 'passport', reason: 'private-list-damaged' }])
  })

  it('stay unpublished if `shares --confirm` is cancelled, or cannot check them because hashing is paused', async () => {
    await share()
    await receive(net.folder.join('passport'), 'passport')
    await restart(() => rm(net.folder.join('data/private.db')))
    net.shares.pauseHashing()
    await rename(net.folder.join('passport'), join(root, 'passport'))
    await assert.rejects(net.shares.confirm(), /nothing was confirmed.*scan --resume/)
    net.shares.resumeHashing()
    await assert.rejects(net.shares.confirm(undefined, undefined, { signal: AbortSignal.abort() }))
    assert.deepEqual(await shared(), ['album/own'])
  })

  for (const [how, command] of [
    ['over the data folder', 'cp -a backup/. data'],
    ['over the data folder, with new dates', 'cp -r backup/. data'],
    ['with tar', 'tar -C backup -c . | tar -C data -x'],
    ['into an empty folder', 'rm -r data && cp -a backup data'],
    ['by renaming it', 'rm -r data && mv backup data']
  ] as const)
    it(`stay unpublished after an older backup is restored ${how}`, async function () {
      requires(this, 'Linux')
      const shell = async (line: string) => execFileSync('sh', ['-c', line], { cwd: net.folder.path })
      await share()
      // Gives the backup a ledger; otherwise restoring it would not overwrite the data folder's ledger.
      if (!command.startsWith('rm')) await receive(net.folder.join('contract'), 'contract')
      await restart(() => shell('cp -a data backup'))
      await receive(join(root, 'direct'), 'direct')
      await receive(net.folder.join('moved'), 'moved')
      await restart(() => shell(command))
      await receive(net.folder.join('later'), 'later')
      await rename(net.folder.join('moved'), join(root, 'moved'))
      await restart()
      assert.deepEqual(await shared(), ['album/own'])
      assert.match(JSON.stringify([net.ledger.warnings(), net.shares.warnings()]), /shares --confirm/)
      await rm(join(root, 'direct'))
      assert.partialDeepStrictEqual(await net.shares.confirm(), [{ confirmed: { published: ['moved'] } }])
      await restart(() => writeTree(root, { fresh: 'fresh' }))
      assert.deepEqual(await shared(), ['album/fresh', 'album/moved', 'album/own'])
    })

  it('do not cause new files to be withheld after a chmod, or after a restore that loses no record of a private file', async function () {
    requires(this, 'Linux')
    const shell = async (line: string) => execFileSync('sh', ['-c', line], { cwd: net.folder.path })
    await share()
    await receive(net.folder.join('contract'), 'contract')
    await restart(() => shell('cp -a data backup'))
    await restart(() => shell('cp -a backup/. data && chmod -R go-rwx data && echo fresh > album/fresh'))
    assert.deepEqual(await shared(), ['album/fresh', 'album/own'])
  })

  it("appear in the share's error list even when that list is truncated to 100 entries", async function () {
    requires(this, 'Linux')
    for (let i = 0; i < 150; i++) await symlink(net.folder.path, join(root, `link ${i}`))
    await writeTree(root, { 'z/id_rsa': '-----BEGIN OPENSSH PRIVATE KEY-----\n' })
    await receive(join(root, 'passport'), 'passport')
    await share()
    const { errors, moreErrors } = onlyShare(net)
    assert.deepEqual([errors.length, moreErrors], [100, 52])
    assert.deepEqual(
      errors.slice(-2).map(({ path }) => path),
      ['z/id_rsa', 'passport']
    )
    assert.equal(withheldWarnings(net.shares.list()).length, 1)
  })

  it('stay unpublished in a share that was missing when the owner ran `shares --confirm`', async () => {
    await share()
    await receive(join(root, 'passport'), 'passport')
    await restart(async () => {
      await rename(root, `${root} away`)
      await writeTree(`${root} away`, { fresh: 'fresh' })
      await truncate(net.folder.join('data/private.db'), 3)
    })
    await net.shares.confirm()
    await restart(() => rename(`${root} away`, root))
    assert.deepEqual(await shared(), ['album/own'])
    await rm(join(root, 'passport'))
    await net.shares.confirm()
    assert.deepEqual(await shared(), ['album/fresh', 'album/own'])
  })

  it('stay unpublished when a share that was missing during `shares --confirm` is shared again under another name', async () => {
    await share()
    await writeTree(net.folder.join('renamed'), { fresh: 'fresh' })
    await receive(join(root, 'passport'), 'passport')
    await restart(async () => {
      await rm(root, { recursive: true })
      await truncate(net.folder.join('data/private.db'), 3)
    })
    await net.shares.confirm()
    const preview = net.shares.preview(net.folder.join('renamed'), { signal: AbortSignal.timeout(30_000) })
    assert.match(JSON.stringify(await Array.fromAsync(preview)), /--confirm/)
    await share({}, net.folder.join('renamed'))
    assert.ok(!(await shared()).includes('renamed/fresh'))
    await net.shares.confirm()
    assert.ok((await shared()).includes('renamed/fresh'))
  })

  it('stay unpublished if they were moved into the share from an unfinished or cancelled download', async () => {
    const download = { id: 'unfinished', target: net.folder.join('got') }
    await share()
    await net.ledger.beginDownload(download, [cidOf('early'), cidOf('late')])
    await restart(() => writeFile(join(root, 'moved'), 'early'))
    assert.deepEqual(await shared(), ['album/own'])
    await net.ledger.finishDownload(download, [])
    await writeFile(join(root, 'moved later'), 'late')
    assert.deepEqual(await shared(), ['album/own'])
  })

  it('are recognised after an edit and a move on a disk without creation times', async () => {
    const scanner = new (class extends Scanner {
      override async metadata(path: string) {
        return { ...(await super.metadata(path))!, birthtimeNs: 0n }
      }
    })()
    await restart(undefined, { scanner })
    await writeFile(net.folder.join('got'), 'secret')
    await net.ledger.markPrivate(net.folder.join('got'), cidOf('secret'))
    await appendFile(net.folder.join('got'), ' and a note')
    await rename(net.folder.join('got'), join(root, 'moved'))
    await restart(undefined, { scanner })
    const edited = {
      file: await scanner.metadata(join(root, 'moved')),
      cid: cidOf('secret and a note'),
      wasPublished: () => false
    }
    assert.equal(net.ledger.classify({ id: 'album' }, edited), 'private')
    await net.ledger.allowPublishing('album', [edited])
    assert.equal(net.ledger.classify({ id: 'album' }, edited), 'released')
    // The next download gets the same inode number.
    await net.ledger.markPrivate(join(root, 'moved'), cidOf('next'))
    assert.equal(net.ledger.classify({ id: 'album' }, { ...edited, cid: cidOf('next, edited') }), 'private')
  })

  it('are recorded in a database whose revision changes only when its records do', async () => {
    const seen = new Set([net.ledger.revision])
    const assertNew = (): void => {
      assert.ok(!seen.has(net.ledger.revision))
      seen.add(net.ledger.revision)
    }
    const assertSurvivesRestart = async (): Promise<void> => {
      await shared()
      const { revision } = net.ledger
      await restart()
      await shared()
      assert.equal(net.ledger.revision, revision)
    }
    await share()
    await assertSurvivesRestart()
    await receive(join(root, 'note'), 'received')
    await receive(join(root, 'followed/a'), 'a', join(root, 'followed'))
    assertNew()
    await assertSurvivesRestart()
    await restart(() => copyFile(net.folder.join('data/private.db'), net.folder.join('older')))
    await net.ledger.beginDownload({ id: 'next', target: net.folder.join('next') }, [cidOf('next')])
    assertNew()
    await restart(() => copyFile(net.folder.join('older'), net.folder.join('data/private.db')))
    assertNew()
    await assertSurvivesRestart()
    await net.shares.confirm()
    assertNew()
    await restart(() => net.folder.write('data/witnesses/original', '1'), { downloadsFolder: root })
    assertNew()
  })

  it('do not block publication of a new file at the same path once they are deleted and the node has restarted', async () => {
    await share()
    await receive(join(root, 'note'), 'received')
    await net.ledger.beginDownload({ id: 'cancelled', target: join(root, 'never') })
    await rm(join(root, 'note'))
    await restart()
    await net.scan()
    await writeTree(root, { note: 'my note', never: 'mine' })
    assert.deepEqual(await shared(), ['album/never', 'album/note', 'album/own'])
  })

  it('cause no full scan and no rewrite of the share record when they arrive in a followed folder with a restricted audience', async () => {
    const seen = { scans: 0, saves: 0 }
    const scanner = new (class extends Scanner {
      override scan(...[path, options]: Parameters<Scanner['scan']>): ReturnType<Scanner['scan']> {
        if (options.inside === undefined) seen.scans++
        return super.scan(path, options)
      }
    })()
    const store = new (class extends JsonShareStore {
      override update(...change: Parameters<JsonShareStore['update']>): Promise<void> {
        seen.saves++
        return super.update(...change)
      }
    })(net.folder.join('data/shares.json'))
    await restart(undefined, { scanner, store })
    await share()
    const first = join(root, 'followed/first')
    await receive(first, 'first', dirname(first))
    const before = { ...seen }
    await receive(join(root, 'followed/second'), 'second', dirname(first))
    assert.deepEqual(seen, before)
    await writeTree(root, { 'followed (2)/mine': 'mine' })
    assert.deepEqual(await shared(), ['album/followed (2)/mine', 'album/own'])
  })
})
