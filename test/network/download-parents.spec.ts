import assert from 'node:assert/strict'
import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { basename, dirname, join, relative, sep } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const { signal } = new AbortController()
const MUSIC = ['Queen/Hits/q1.mp3', 'Queen/Hits/q2.mp3', 'Queen/Jazz/j1.mp3', 'ABBA/Hits/a1.mp3']

async function share(net: LocalNodes, node: LocalNode, root: string, paths: string[], ...flags: string[]) {
  for (const path of paths) await net.write(`${root}/${path}`, basename(path))
  assert.equal((await node.cli('share', '--wait', net.path(root), ...flags)).code, 0)
}

async function startPeers(net: LocalNodes) {
  const [ana, ben, cleo] = [await net.join('ana'), await net.join('ben'), await net.join('cleo')]
  await share(net, ana, 'Music', MUSIC)
  const downloads = ben.api.status().downloads
  const get = async (...words: string[]) => {
    const { code, out, err } = await ben.cli('get', ...words)
    assert.equal(code, 0, err)
    return relative(downloads, out.trim()).replaceAll(sep, '/')
  }
  const offered = async () =>
    (await Array.fromAsync(cleo.api.browse('ben', { signal }))).flatMap(({ path, mime }) =>
      mime === 'inode/directory' ? [] : path.replace(/^Downloads\//, '/')
    )
  await eventually(offered, WITHIN)
  return { ana, ben, cleo, downloads, get, offered }
}

describe('Downloads that recreate their parent folders (--parents)', () => {
  it('are reshared as one tree, without private or unrelated files, also after a restart', async () => {
    await using net = await LocalNodes.onLoopback()
    const { ana, ben, cleo, downloads, get, offered } = await startPeers(net)
    await share(net, ana, 'Private', ['Queen/Demo/d1.mp3'], '--to', 'ben')
    assert.equal(await get('--parents', 'ana/Music/Queen/Hits'), 'Queen/Hits')
    assert.equal(await get('--parents', 'ana/Music/ABBA/Hits'), 'ABBA/Hits')
    assert.equal(await get('--parents', 'ana/Private/Queen/Demo'), 'Queen/Demo')
    await writeFile(join(downloads, 'Queen', 'diary.txt'), 'mine')
    await eventually(async () => (await ben.search('j1')).hits.length === 1, WITHIN)
    assert.equal(await get('--parents', '1'), 'Queen/Jazz/j1.mp3')
    const all = MUSIC.map(path => `/${path}`).sort()
    assert.deepEqual(await offered(), all)
    assert.equal(ben.api.shares().length, 1)

    await ana.kill()
    await ben.kill()
    await (await net.join('ben')).api.scan(undefined, { signal })
    await eventually(async () => assert.deepEqual(await offered(), all), WITHIN)
    const { out } = await cleo.cli('get', 'ben/Downloads/Queen')
    assert.equal(await readFile(join(out.trim(), 'Jazz', 'j1.mp3'), 'utf8'), 'j1.mp3')
  })

  it('are removed from the reshared tree when they are unshared, edited, deleted or shared with fewer peers', async () => {
    await using net = await LocalNodes.onLoopback()
    const { ana, ben, downloads, get, offered } = await startPeers(net)
    for (const path of ['Queen/Hits', 'Queen/Jazz', 'ABBA/Hits']) await get('--parents', `ana/Music/${path}`)
    assert.equal((await ben.cli('unshare', 'Downloads/Queen/Jazz')).code, 0)
    assert.equal((await ben.cli('share', join(downloads, 'ABBA'), '--to', 'ana')).code, 0)
    await net.write('Music/Queen/Jazz/j2.mp3', 'new')
    await ana.api.scan(undefined, { signal })
    assert.equal(await get('--update', 'ana/Music/Queen/Jazz'), 'Queen/Jazz')
    assert.deepEqual(await offered(), ['/Queen/Hits/q1.mp3', '/Queen/Hits/q2.mp3'])

    await writeFile(join(downloads, 'Queen/Hits/q1.mp3'), 'my notes')
    await eventually(async () => assert.deepEqual(await offered(), ['/Queen/Hits/q2.mp3']), WITHIN)
    await rename(join(downloads, 'Queen'), net.path('tidied'))
    await eventually(async () => assert.deepEqual(await offered(), []), WITHIN)
    await eventually(
      () =>
        assert.deepEqual(
          ben.api.shares().flatMap(({ errors }) => errors),
          []
        ),
      WITHIN
    )
    await get('--parents', 'ana/Music/Queen/Hits')
    assert.equal((await offered()).length, 2)
  })

  it("use a common artist folder for two peers' albums, but save different albums of the same name in separate directories", async () => {
    await using net = await LocalNodes.onLoopback()
    const { cleo, downloads, get } = await startPeers(net)
    await share(net, cleo, 'Records', ['Queen/Hits/c1.mp3', 'ABBA/Hits/c2.mp3', 'ABBA/Live/c3.mp3'])
    await get('--parents', 'ana/Music/Queen/Hits')
    assert.equal(await get('--parents', 'cleo/Records/Queen/Hits'), 'Queen/Hits (cleo)')
    assert.equal(await get('--parents', 'cleo/Records/Queen/Hits/c1.mp3'), 'Queen/Hits (cleo)/c1.mp3')
    assert.equal(await get('--parents', 'cleo/Records/Queen'), 'Queen')
    assert.deepEqual(await readdir(join(downloads, 'Queen')), ['Hits', 'Hits (cleo)'])
    assert.equal(await get('--parents', 'ana/Music/Queen'), 'Queen')
    await get('--parents', 'ana/Music/ABBA')
    assert.equal(await get('--parents', 'cleo/Records/ABBA/Hits'), 'ABBA/Hits (cleo)')
    assert.equal(await get('--parents', 'cleo/Records/ABBA/Live'), 'ABBA/Live')
    await rm(join(downloads, 'Queen'), { recursive: true })
    assert.equal(await get('--parents', 'ana/Music/Queen/Hits'), 'Queen/Hits')
  })

  it("rename a parent folder whose name is taken or unsafe, and refuse a path that leads into the node's data folder", async () => {
    await using net = await LocalNodes.onLoopback()
    const { ana, ben, downloads, get } = await startPeers(net)
    assert.equal((await ben.cli('follow', 'ana/Music/Queen')).code, 0)
    assert.equal(await get('--parents', 'ana/Music/Queen/Jazz'), 'Queen (2)/Jazz')
    await writeFile(join(downloads, 'ABBA'), 'a file')
    assert.equal(await get('--parents', 'ana/Music/ABBA/Hits'), 'ABBA (2)/Hits')

    const { link: target } = await ana.api.link(net.path('Music/ABBA/Hits/a1.mp3'))
    const saved = async (listedAt: string, output?: string) =>
      (await Array.fromAsync(ben.api.get({ target, parents: true, listedAt, output }, { signal }))).at(-1)
        ?.path
    assert.equal(await saved('Music/../Why?/a1.mp3'), join(downloads, 'unnamed', 'Why_', 'a1.mp3'))
    const dataFolder = ben.data
    await assert.rejects(saved(`Music/${basename(dataFolder)}/a1.mp3`, dirname(dataFolder)), /data folder/)
  })
})

describe('A reshared download with the same name as a share', () => {
  it('is listed with a suffix, so that the share keeps the plain name', async () => {
    await using net = await LocalNodes.onLoopback()
    const { ben, cleo, get } = await startPeers(net)
    await share(net, ben, 'own/Music', ['mine.txt'])
    await get('ana/Music')
    const { items } = await cleo.api.list({ place: 'ben' }, { signal })
    assert.match(items.map(({ name }) => name).join(), /^Music,Music~\w{8}$/)
    const { out } = await cleo.cli('get', 'ben/Music')
    assert.equal(await readFile(join(out.trim(), 'mine.txt'), 'utf8'), 'mine.txt')
    assert.equal((await cleo.cli('cat', 'ben/Music/ABBA/Hits/a1.mp3')).out, 'a1.mp3')
  })
})
