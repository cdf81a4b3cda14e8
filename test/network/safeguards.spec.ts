import assert from 'node:assert/strict'
import { chmodSync, cpSync, existsSync, mkdirSync, renameSync, rmSync, statSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const { signal } = new AbortController()
const numbered = (name: string, count: number) => Array.from({ length: count }, (_, i) => `${name}${i}`)

describe('A node that guards against data loss and exposure', () => {
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
    ana = await net.join('ana')
    ben = await net.join('ben')
  })
  afterEach(() => net[Symbol.asyncDispose]())

  async function run(node: LocalNode, ...words: string[]) {
    const result = await node.cli(...words)
    assert.equal(result.code, 0, result.err)
    return result
  }
  async function write(root: string, paths: string[]) {
    for (const path of paths) await net.write(`${root}/${path}`)
  }
  async function share(root: string, paths: string[], ...flags: string[]) {
    await write(root, paths)
    await run(ana, 'share', '--wait', net.path(root), ...flags)
  }
  async function sharedPaths(node: LocalNode) {
    await node.api.scan(undefined, { signal })
    return node.api
      .entries()
      .flatMap(({ path, mime }) => (mime === 'inode/directory' ? [] : path))
      .sort()
  }
  const linkOf = async (root: string) => (await ana.link(net.path(root))).link
  const move = (from: string, to: string) => renameSync(net.path(from), net.path(to))
  const remove = (path: string) => rmSync(net.path(path), { recursive: true })
  const waitForFiles = (root: string, paths: string[], state = 'up-to-date') =>
    eventually(async () => {
      const found = Object.keys(await net.read(root)).filter(path => !path.startsWith('.'))
      assert.deepEqual(found.sort(), paths.toSorted())
      assert.partialDeepStrictEqual(await ben.follows(), [{ state, pending: null }])
    }, WITHIN)
  const COPY = 'ben/downloads/Photos'
  async function follow(paths: string[]) {
    await share('Photos', paths)
    await ben.follow({ target: await linkOf('Photos') })
    await waitForFiles(COPY, paths)
  }
  async function formGroup() {
    await ana.group.create('club')
    await ben.group.join((await ana.group.invite('ben')).link)
  }
  async function album(paths: string[]) {
    await formGroup()
    const { id } = await ana.api.groupFolders.create('Trip')
    await write('ana/downloads/Trip/ana', paths)
    await eventually(() => ben.api.groupFolders.join('Trip'), WITHIN)
    await waitForFiles('ben/downloads/Trip/ana', paths)
    return id
  }

  it('waits for confirmation before applying a bulk deletion to a followed folder, and applies unrelated additions and edits in the meantime', async () => {
    const [good, bad, added] = [numbered('good', 10), numbered('bad/', 15), numbered('new', 20)]
    await follow([...good, ...bad])
    move('Photos/bad', 'bad')
    await waitForFiles(COPY, [...good, ...bad], 'needs-confirmation')
    await net.write('Photos/good0', 'edited')
    await write('Photos', ['bad', ...added])
    await waitForFiles(COPY, [...good, ...bad, ...added], 'needs-confirmation')
    await ben.kill()
    ben = await net.join('ben')
    await write('Photos', ['last'])
    await waitForFiles(COPY, [...good, ...bad, ...added, 'last'], 'needs-confirmation')
    assert.equal((await net.read(COPY)).good0, 'edited')
    await run(ben, 'follows', '--confirm', 'Photos')
    await waitForFiles(COPY, [...good, 'bad', ...added, 'last'])
  })

  it('does not count content that remains under another name as deleted', async () => {
    await follow([...numbered('raw/best/', 22), 'raw/a', 'raw/b'])
    cpSync(net.path('Photos/raw/best'), net.path('Photos/best'), { recursive: true })
    await waitForFiles(COPY, [...numbered('raw/best/', 22), 'raw/a', 'raw/b', ...numbered('best/', 22)])
    move('Photos/raw', 'raw')
    await waitForFiles(COPY, numbered('best/', 22))
    remove('Photos/best/21')
    await waitForFiles(COPY, numbered('best/', 21))
  })

  it('does not list the photos of an album whose deletion awaits confirmation', async () => {
    const paths = ['good', ...numbered('oops/', 22)]
    const id = await album(paths)
    move('ana/downloads/Trip/ana/oops', 'oops')
    await waitForFiles('ben/downloads/Trip/ana', paths, 'needs-confirmation')
    const listing = JSON.stringify(
      await ben.api.list({ place: `group-folder:${id}`, path: 'ana' }, { signal })
    )
    assert.match(listing, /good/)
    assert.doesNotMatch(listing, /oops/)
  })

  it('does not reshare a downloaded folder that the user unshared, even if the user downloads it again, follows it or renames it', async () => {
    await share('Photos', ['a'])
    await run(ben, 'get', await linkOf('Photos'))
    await run(ben, 'unshare', net.path(COPY))
    await write('Photos', ['b'])
    await sharedPaths(ana)
    await run(ben, 'get', await linkOf('Photos'))
    assert.deepEqual(await sharedPaths(ben), [])
    await ben.follow({ target: await linkOf('Photos') })
    await waitForFiles(COPY, ['a', 'b'])
    move(COPY, `${COPY} of Ana`)
    await write('Photos', ['c'])
    await waitForFiles(`${COPY} of Ana`, ['a', 'b', 'c'])
    assert.deepEqual(await sharedPaths(ben), [])
  })

  it('keeps a download unshared when its parent folder is downloaded', async () => {
    await share('Music', ['Queen/Hits/a', 'Queen/Jazz/b'])
    await eventually(() => run(ben, 'get', '--parents', 'ana/Music/Queen/Hits'), WITHIN)
    await run(ben, 'unshare', net.path('ben/downloads/Queen/Hits'))
    await write('Music', ['Queen/Hits/new'])
    await sharedPaths(ana)
    await run(ben, 'get', '--parents', 'ana/Music/Queen')
    assert.ok(existsSync(net.path('ben/downloads/Queen/Hits/new')))
    assert.deepEqual(await sharedPaths(ben), ['Downloads/Queen/Jazz/b'])
  })

  for (const flags of [['--parents'], []])
    it(`unshares or restricts any part of a download permanently, after get ${flags}`, async () => {
      const paths = ['Hits/a', 'Jazz/b', 'Jazz/c', 'Live/d', 'live/e'].slice(
        0,
        process.platform === 'linux' ? 5 : 4
      )
      await share('Queen', paths)
      await run(ben, 'get', ...flags, await linkOf('Queen'), '-o', net.path('ben/Music/'))
      const root = ben.api.downloads()[0]!.path
      const cids = ['Hits/a', 'Jazz/b', 'Live/d'].map(
        path => ana.api.entries().find(each => each.path === `Queen/${path}`)!.cid
      )
      await run(ben, 'unshare', join(root, 'Hits'))
      await run(ben, 'unshare', join(root, 'Jazz/b'))
      assert.match((await run(ben, 'share', '--to', 'ana', join(root, 'Live'))).err, /only ana/)
      assert.match((await ben.cli('unshare', join(root, 'Hits'))).err, /is not shared/)
      const names = async () => (await sharedPaths(ben)).map(path => path.at(-1))
      const kept = ['c', 'e'].slice(0, paths.length - 3)
      assert.deepEqual(await names(), kept)

      await write('Queen', ['Hits/f', 'Jazz/g'])
      await sharedPaths(ana)
      await run(ben, 'get', '--update', ...flags, await linkOf('Queen'), '-o', net.path('ben/Music/'))
      assert.ok(existsSync(join(root, 'Hits/f')))
      await Promise.all([ana.kill(), ben.kill()])
      ben = await net.join('ben')
      assert.deepEqual((await names()).sort(), [...kept, 'g'])
      const cleo = await net.join('cleo')
      const reads = cids.map(cid => cleo.cli('cat', '--timeout', '2s', cid))
      assert.deepEqual(
        (await Promise.all(reads)).map(({ out }) => out),
        ['', '', '']
      )
    })

  it('does not leave a restricted subfolder of a followed folder shared with everyone', async () => {
    await follow(['open/a', 'secret/b'])
    const { out, err } = await run(ben, 'share', '--wait', '--to', 'ana', net.path(`${COPY}/secret`))
    assert.doesNotMatch(out, /also shared with everyone/)
    assert.match(err, /only ana/)
  })

  it('keeps a restricted share out of a public share, even after the restricted share is unshared', async () => {
    await share('Documents', ['flyer'])
    await share('Taxes', ['2025/payslip'], '--to', 'ben')
    move('Taxes', 'Documents/Old')
    if (process.platform !== 'win32') symlinkSync('Old/2025/payslip', net.path('Documents/link'))
    await sharedPaths(ana)
    const { out } = await run(ana, 'shares')
    assert.match(out, /Taxes: this folder is now inside another share/)
    assert.doesNotMatch(out, /--moved/)
    assert.match(
      (await ana.cli('share', '--moved', 'Taxes', net.path('Documents/Old'))).err,
      /move it out of that share/
    )
    await run(ana, 'unshare', 'Taxes')
    await ana.kill()
    ana = await net.join('ana')
    assert.deepEqual(await sharedPaths(ana), ['Documents/flyer'])
    await write('Documents', ['Old/2025/new', 'later'])
    await eventually(() => ana.api.entries().some(({ name }) => name === 'later'), WITHIN)
    assert.ok(!ana.api.entries().some(({ name }) => name === 'new'))
    assert.match(ana.api.status().warnings.join(), /Documents: .* withheld/)
    await eventually(async () =>
      assert.partialDeepStrictEqual(ana.api.shares()[0]?.errors, [{ reason: 'restricted-folder' }])
    )
  })

  it('keeps updating followers after `share --moved` points a share to its renamed folder, and warns if the new folder has none of the shared files', async () => {
    await follow(['a', 'b', 'c'])
    move('Photos', 'Renamed')
    remove('Renamed/a')
    await net.write('Renamed/b', 'edited')
    assert.equal((await run(ana, 'share', '--moved', 'Photos', net.path('Renamed'))).err, '')
    await waitForFiles(COPY, ['b', 'c'])
    await write('Other', ['x'])
    await assert.rejects(ana.api.moveShare(net.path('Renamed'), net.path('Other'), true), {
      reason: 'unrelated-folder'
    })
    await assert.rejects(ana.api.moveShare(net.path('Renamed'), net.path('Other/x')), {
      reason: 'different-kind'
    })
    assert.match(
      (await run(ana, 'share', '--moved', 'Renamed', net.path('Other'))).err,
      /contains none of the files/
    )
  })

  it('continues to update a followed folder after its local copy is renamed', async () => {
    await follow(['a', 'sub/b'])
    const { ino } = statSync(net.path(`${COPY}/a`))
    mkdirSync(net.path('ben/downloads/Friends'))
    move(COPY, 'ben/downloads/Friends/Ana')
    await write('Photos', ['c'])
    await waitForFiles('ben/downloads/Friends/Ana', ['a', 'sub/b', 'c'])
    assert.equal(statSync(net.path('ben/downloads/Friends/Ana/a')).ino, ino)
    assert.ok(!existsSync(net.path(COPY)))
    await eventually(async () => assert.equal((await sharedPaths(ben)).length, 3), WITHIN)
    assert.deepEqual(
      ben.api.shares().map(({ path }) => path),
      [net.path('ben/downloads/Friends/Ana')]
    )
  })

  it('recovers a lost album after leaving and rejoining it', async () => {
    await album(['a', 'b'])
    remove('ana/downloads/Trip')
    await ana.api.groupFolders.leave('Trip')
    await wait(1_000)
    await ana.api.groupFolders.join('Trip')
    await waitForFiles('ana/downloads/Trip/ana', ['a', 'b'])
    await ana.kill()
    assert.equal((await sharedPaths(await net.join('ana', {}, []))).length, 2)
  })

  it("shares the user's pre-existing file even if identical content later arrives privately, but withholds a file copied from the private download", async () => {
    await net.write('Course/sheet', 'Work/sheet')
    await share('Work', ['sheet', 'answer'], '--to', 'ben')
    await run(ben, 'get', await linkOf('Work'))
    cpSync(net.path('ben/downloads/Work/answer'), net.path('Course/answer'), { preserveTimestamps: true })
    await run(ben, 'share', net.path('Course'))
    assert.deepEqual(await sharedPaths(ben), ['Course/sheet'])
    assert.match(ben.api.status().warnings.join(), /Course: answer is withheld/)
    assert.partialDeepStrictEqual(ben.api.status().warningDetails, [{ reason: 'files-withheld' }])
  })

  it('withholds new files pending confirmation after its data folder is replaced by a copy, and does not mistake a chmod for a replacement', async () => {
    for (const root of ['ana/downloads/A', 'ana/downloads/B', 'Photos']) await share(root, ['old', 'x', 'y'])
    await ana.kill()
    // Longer than the tolerance for coarse timestamps.
    await wait(3_200)
    chmodSync(join(ana.data, 'witnesses/original'), 0o600)
    await write('ana/downloads/A', ['after chmod'])
    ana = await net.join('ana')
    assert.ok((await sharedPaths(ana)).includes('A/after chmod'))

    await ana.kill()
    move('ana/data', 'data')
    cpSync(net.path('data'), ana.data, { recursive: true, preserveTimestamps: true })
    await write('ana/downloads', ['A/new', 'B/new'])
    move('Photos', 'Former')
    await write('Photos', ['old'])
    ana = await net.join('ana')
    const newPaths = async () => (await sharedPaths(ana)).filter(path => path.endsWith('/new'))
    assert.deepEqual(await newPaths(), [])
    assert.equal(ana.api.status().warnings.filter(text => /shares --confirm \w{8}$/.test(text)).length, 3)
    const confirm = async (...scope: string[]) =>
      JSON.parse((await run(ana, '--json', 'shares', '--confirm', ...scope)).out).confirmed
    assert.deepEqual(await confirm('A'), { published: [net.path('ana/downloads/A/new')], deleted: [] })
    assert.deepEqual(await newPaths(), ['A/new'])
    assert.deepEqual(await confirm(), { published: [net.path('ana/downloads/B/new')], deleted: [] })
    assert.deepEqual(await confirm('Photos'), {
      published: [],
      deleted: [net.path('Photos/x'), net.path('Photos/y')]
    })
  })

  it('restores the name, followed folders, saved searches and a moved inbox folder from a group backup', async () => {
    await formGroup()
    await follow(['a'])
    await ben.api.groupFolders.create('Essays', { inbox: true })
    await run(ben, 'want', 'add', 'rare record')
    await run(ben, 'unshare', 'Photos')
    await run(ben, 'group', 'backup', net.path('backup.key'))
    await ben.kill()
    move('ben/downloads', 'disk')
    ben = await net.join('laptop', { name: undefined }, [])
    await run(
      ben,
      'group',
      'restore',
      net.path('backup.key'),
      '--moved',
      `${net.path('ben/downloads')}=${net.path('disk')}`
    )
    assert.equal(ben.api.status().nickname, 'ben')
    assert.match((await run(ben, 'want', 'ls')).out, /rare record/)
    assert.equal((await ben.api.groupFolders.list())[0]?.path, net.path('disk/Essays'))
    await eventually(() => ben.connect(ana.api.status().addresses[0]!), WITHIN)
    await write('Photos', ['b'])
    await waitForFiles('disk/Photos', ['a', 'b'])
    assert.deepEqual(await sharedPaths(ben), [])
  })
})
