import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { basename, join, relative } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { mock } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { sample, seededRandom } from '../../src/base/random.ts'
import type { Download, GetRequest } from '../../src/node/api/api.ts'
import { RETAINED_MS } from '../../src/node/network/library/replaced-listings.ts'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const { signal } = new AbortController()
const SLOW = { rates: { upload: 200_000, peerUpload: null, download: null } }

async function scan(node: LocalNode): Promise<void> {
  await node.api.scan(undefined, { signal })
}

/** Files with the same name have the same content. */
async function share(net: LocalNodes, node: LocalNode, root: string, paths: string[], bytes?: number) {
  for (const path of paths) await net.write(`${root}/${path}`, bytes ? randomBytes(bytes) : basename(path))
  await node.share(net.path(root))
  await scan(node)
}

async function queue(node: LocalNode, target: string, more: Partial<GetRequest> = {}): Promise<Download> {
  for await (const event of node.api.get({ target, ...more }, { signal })) return event
  throw new Error('no event')
}

async function get(node: LocalNode, ...words: string[]): Promise<string> {
  const { code, out, err } = await node.cli('get', ...words)
  assert.equal(code, 0, err)
  return basename(out.trim())
}

const rowOf = (node: LocalNode, id: string) => node.api.downloads().find(each => each.id === id) as Download
const running = (node: LocalNode) =>
  node.api.downloads().flatMap(({ name, state }) => (state === 'downloading' ? name : []))
const isDone = (node: LocalNode, id: string) =>
  eventually(() => assert.equal(rowOf(node, id).state, 'done'), WITHIN)
const films = (count: number) => Array.from({ length: count }, (_, i) => `${i + 1}.mkv`)

describe('The download queue', function () {
  this.timeout(90_000)

  it("runs four downloads from a slow peer in order, without delaying another peer's downloads or a streaming read", async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, cleo] = [await net.join('ana', SLOW), await net.join('cleo')]
    let ben = await net.join('ben')
    await share(net, ana, 'Films', films(7), 4_000_000)
    await share(net, ana, 'Texts', ['poem.txt'])
    await share(net, cleo, 'Notes', ['note.txt'])
    await eventually(async () => (await ben.search('ext:mkv')).hits.length === 7, WITHIN)
    const rows = (await ben.search('ext:mkv')).hits.sort((a, b) => a.row - b.row).map(({ name }) => name)
    void ben.cli('get', '1-7')
    await eventually(() => assert.deepEqual(running(ben), rows.slice(0, 4)), WITHIN)
    await eventually(() => ben.api.downloads()[6]?.waitReason === 'source-busy', WITHIN)
    assert.partialDeepStrictEqual(ben.api.downloads()[6], {
      state: 'queued',
      waitingFor: [{ nickname: 'ana' }]
    })

    assert.equal(await get(ben, 'cleo/Notes/note.txt'), 'note.txt')
    assert.equal((await ben.cli('cat', 'ana/Texts/poem.txt')).out, 'poem.txt')
    assert.deepEqual(running(ben), rows.slice(0, 4))

    assert.equal((await ben.cli('resume', '--first', rows[6] as string)).code, 0)
    await ben.kill()
    ben = await net.join('ben')
    assert.deepEqual(
      ben.api
        .downloads()
        .map(({ name }) => name)
        .slice(0, 3),
      [rows[6], rows[0], rows[1]]
    )
    await eventually(() => running(ben).includes(rows[6] as string), WITHIN)
    assert.ok(!running(ben).includes(rows[4] as string))
  })

  it('batches the database syncs of 40 concurrent small downloads, and still lists and reshares each download separately', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Clips', films(40))
    await eventually(async () => (await ben.search('ext:mkv')).hits.length === 40, WITHIN)
    const exec = mock.method(DatabaseSync.prototype, 'exec')
    using _spy = { [Symbol.dispose]: () => mock.restoreAll() }
    await Promise.all(films(40).map((_, i) => ben.get({ target: String(i + 1) })))
    assert.deepEqual([ben.api.downloads().length, ben.api.shares().length], [40, 40])
    const syncs = exec.mock.calls.filter(call => call.arguments[0] === 'pragma synchronous = full')
    assert.ok(syncs.length > 0 && syncs.length < 60, `${syncs.length} syncs; one at a time takes 80`)
  })

  it('completes 200 downloads across a restart, from five peers that are slow, go offline, return and edit their files @long', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const random = seededRandom(7)
    const names = ['ana', 'bo', 'cleo', 'dan', 'eve']
    const start = (name: string) => net.join(name, name === 'ana' ? SLOW : {})
    const peers = new Map<string, LocalNode>()
    let me = await net.join('me')
    const wanted = new Map<string, { peer: string; path: string; isFolder: boolean }>()
    for (const name of names) {
      const peer = await start(name)
      peers.set(name, peer)
      for (let i = 0; i < 40; i++) {
        const isFolder = i % 2 === 0
        const path = isFolder ? `Artist ${i}/Album ${i % 6}` : `track ${i}.txt`
        for (const file of isFolder ? ['1.txt', '2.txt'] : [''])
          await net.write(join(`${name}/Music`, path, file), `${name} ${i} ${file}`.repeat(500))
        wanted.set(`${name}/Music/${path}`, { peer: name, path, isFolder })
      }
      await share(net, peer, `${name}/Music`, [])
    }
    await peers.get('bo')?.kill()
    const ids = new Map<string, string>()
    const pending = sample([...wanted.keys()], wanted.size, random)
    for (const [i, source] of pending.entries()) {
      if (i === 60) await peers.get('cleo')?.kill()
      if (i === 120) {
        await me.kill()
        me = await net.join('me')
      }
      const { peer, path } = wanted.get(source)!
      ids.set(source, (await queue(me, `${peers.get(peer)?.peerId}/Music/${path}`)).id)
    }
    const unfinished = pending.filter(
      source => /^(bo|cleo)/.test(source) && rowOf(me, ids.get(source)!).bytesDone === 0
    )
    const [deleted, edited] = [unfinished.slice(0, 5), unfinished.slice(5, 25)]
    for (const source of deleted) await rm(net.path(source), { recursive: true })
    for (const source of edited)
      await net.write(wanted.get(source)?.isFolder ? `${source}/cover.txt` : source, 'new')
    for (const name of ['bo', 'cleo']) {
      const peer = await net.join(name, {}, [])
      await scan(peer)
      await peer.connect(me.address)
    }

    await eventually(
      () => {
        // One listing per poll, because the nodes share this thread.
        const rows = new Map(me.api.downloads().map(row => [row.id, row]))
        for (const [source, id] of ids) {
          const { state, error } = rows.get(id)!
          if (deleted.includes(source)) assert.match(error ?? '', /does not share/, source)
          else assert.equal(state, 'done', source)
        }
      },
      { within: 70_000 }
    )
    for (const [source, id] of ids) {
      if (deleted.includes(source)) continue
      const read = wanted.get(source)?.isFolder
        ? (path: string) => net.read(path)
        : (path: string) => readFile(net.path(path), 'utf8')
      assert.deepEqual(await read(relative(net.path(''), rowOf(me, id).path)), await read(source), source)
    }
  }).timeout(180_000)

  it('fetches the current version of a folder or file that changed while it was queued', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', SLOW), await net.join('ben')]
    await share(net, ana, 'Films', films(4), 4_000_000)
    await share(net, ana, 'Music', ['Barn/1.txt', 'Barn/2.txt', 'Gone/3.txt', 'list.txt'])
    const first = []
    for (const film of films(4)) first.push(await queue(ben, `ana/Films/${film}`))
    const [barn, list, deletedFolder] = [
      await queue(ben, 'ana/Music/Barn'),
      await queue(ben, 'ana/Music/list.txt'),
      await queue(ben, 'ana/Music/Gone')
    ]
    await net.write('Music/Barn/cover.txt', 'cover')
    await net.write('Music/list.txt', 'longer list')
    for (const path of ['Barn/2.txt', 'Gone']) await rm(net.path(`Music/${path}`), { recursive: true })
    await scan(ana)
    await new Promise(resolve => setTimeout(resolve, RETAINED_MS))
    for (const { id } of first) await ben.cancel(id)
    for (const { id } of [barn, list]) await isDone(ben, id)
    assert.deepEqual(await net.read('ben/downloads'), {
      'Barn/1.txt': '1.txt',
      'Barn/cover.txt': 'cover',
      'list.txt': 'longer list'
    })
    assert.equal(rowOf(ben, barn.id).changed, true)
    await eventually(
      () => assert.match(rowOf(ben, deletedFolder.id).error ?? '', /ana does not share Music\/Gone;/),
      WITHIN
    )
  })

  it('continues with the new version of a folder that changes during its download', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [
      await net.join('ana', { rates: { ...SLOW.rates, upload: 1_500_000 } }),
      await net.join('ben')
    ]
    await share(net, ana, 'Music', ['Barn/1.txt'])
    await net.write('Music/Barn/long.bin', randomBytes(30_000_000))
    await scan(ana)
    const { id } = await queue(ben, 'ana/Music/Barn')
    await eventually(() => existsSync(net.path('ben/downloads/Barn/1.txt')), WITHIN)
    await rm(net.path('Music/Barn/1.txt'))
    await net.write('Music/Barn/long.bin', 'short')
    await scan(ana)
    await isDone(ben, id)
    assert.deepEqual(await net.read('ben/downloads'), { 'Barn/1.txt': '1.txt', 'Barn/long.bin': 'short' })
  })

  it('keeps the folder downloads of an offline peer across a restart, and saves them in separate directories when it returns', async () => {
    await using net = await LocalNodes.onLoopback()
    const ana = await net.join('ana')
    let ben = await net.join('ben')
    await share(net, ana, 'Music', ['Larks/Hits/dawn.txt', 'Owls/Hits/dusk.txt'])
    await ana.kill()
    for (const folder of ['Larks/Hits', 'Larks/Hits', 'Owls/Hits', 'Typo']) {
      const { code, err } = await ben.cli('get', '--timeout', '100ms', `${ana.peerId}/Music/${folder}`)
      assert.deepEqual([code, /continues in the background/.test(err)], [4, true], err)
    }
    await ben.kill()
    ben = await net.join('ben')
    await net.join('ana')
    await eventually(
      () =>
        assert.deepEqual(
          ben.api.downloads().map(({ state }) => state),
          ['done', 'done', 'failed']
        ),
      WITHIN
    )
    assert.deepEqual(Object.keys(await net.read('ben/downloads')).sort(), [
      'Hits (Owls)/dusk.txt',
      'Hits/dawn.txt'
    ])
  })

  it('gives the plain name to the folder that was queued first, also just after a failed dial', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const ana = await net.join('ana')
    const before = await net.join('ben')
    await share(net, ana, 'Music', ['Larks/Hits/dawn.txt', 'Owls/Hits/dusk.txt'])
    await ana.kill()
    for (const artist of ['Larks', 'Owls'])
      await assert.rejects(before.get({ target: `${ana.peerId}/Music/${artist}/Hits`, timeoutMs: 100 }))
    await before.kill()

    const ben = await net.join('ben')
    await sleep(1_100)
    await net.join('ana')
    await eventually(() => ben.api.downloads().every(({ state }) => state === 'done'))
    assert.deepEqual(Object.keys(await net.read('ben/downloads/Hits')), ['dawn.txt'])
  })

  it('merges folders with matching content but not unrelated folders of the same name, and reuses each directory after `downloads clear`', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben, cleo] = [await net.join('ana'), await net.join('ben'), await net.join('cleo')]
    await share(net, ana, 'Music', [
      'Larks/Hits/1.mp3',
      'Larks/Hits/2.mp3',
      'Owls/Hits/3.mp3',
      'Old/Owls/Hits/4.mp3'
    ])
    await share(net, cleo, 'Records', ['Hits/1.mp3', 'Hits/2.mp3', 'Hits/notes.txt'])
    const folders = ['ana/Music/Larks', 'ana/Music/Owls', 'ana/Music/Old/Owls', 'cleo/Records']
    const saved = []
    for (const folder of folders) saved.push(await get(ben, `${folder}/Hits`))
    assert.deepEqual(saved, ['Hits', 'Hits (Owls)', 'Hits (Old)', 'Hits'])

    const shares = (await ben.shares()).length
    assert.equal((await ben.cli('downloads', 'clear')).out, 'cleared 4 downloads\n')
    assert.deepEqual([ben.api.downloads(), (await ben.shares()).length], [[], shares])
    assert.equal(await get(ben, 'ana/Music/Old/Owls/Hits'), 'Hits (Old)')
    await rename(net.path('Music/Owls/Hits/3.mp3'), net.path('Music/Owls/Hits/5.mp3'))
    await scan(ana)
    assert.equal(await get(ben, '--update', 'ana/Music/Owls/Hits'), 'Hits (Owls)')
    assert.deepEqual(await net.read('ben/downloads/Hits (Owls)'), { '5.mp3': '3.mp3' })
    assert.equal(ben.api.downloads().length, 2)
    assert.equal(await get(ben, 'ana/Music/Old/Owls/Hits', '-o', `${net.path('ben/downloads')}/`), 'Hits')
  })

  it('saves same-named folders in separate directories, even after a download is removed from the list or a directory is reused', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Larks/Hits/1.txt', 'Owls/Hits/2.txt', 'Wrens/Hits/3.txt'])
    const getHits = (artist: string) => get(ben, `ana/Music/${artist}/Hits`)
    await getHits('Larks')
    await ben.cli('cancel', 'Hits')
    assert.deepEqual([await getHits('Owls'), await getHits('Larks')], ['Hits (Owls)', 'Hits'])
    assert.equal(await get(ben, (await ana.api.link(net.path('Music/Owls/Hits'))).link), 'Hits (Owls)')
    await rm(net.path('ben/downloads/Hits'), { recursive: true })
    assert.deepEqual([await getHits('Wrens'), await getHits('Larks')], ['Hits', 'Hits (Larks)'])
  })

  it("does not save an unrelated folder of the same name into a cancelled download's directory, even after a restart", async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, cleo] = [await net.join('ana', SLOW), await net.join('cleo')]
    let ben = await net.join('ben')
    await net.write('Music/Larks/Hits/long.bin', randomBytes(8_000_000))
    await share(net, ana, 'Music', ['Larks/Hits/1.txt'])
    await share(net, cleo, 'Records', ['Owls/Hits/2.txt'])
    const { id } = await queue(ben, 'ana/Music/Larks/Hits')
    await eventually(() => rowOf(ben, id).bytesDone > 0, WITHIN)
    await ben.cancel(id)
    await ben.kill()
    ben = await net.join('ben')
    assert.equal(await get(ben, 'cleo/Records/Owls/Hits'), 'Hits (Owls)')
    assert.equal(basename((await queue(ben, 'ana/Music/Larks/Hits')).path), 'Hits')
  })

  it('marks a finished folder as incomplete when one of its files is deleted, until it is fetched again', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Barn/1.txt', 'Barn/2.txt'])
    const isIncomplete = (expected: true | undefined) =>
      eventually(async () => {
        await ben.api.list({ place: 'ana', path: 'Music' }, new AbortController())
        assert.equal(ben.api.downloads()[0]?.incomplete, expected)
      }, WITHIN)
    await get(ben, 'ana/Music/Barn')
    await rm(net.path('ben/downloads/Barn/2.txt'))
    await isIncomplete(true)
    await get(ben, 'ana/Music/Barn')
    await isIncomplete(undefined)
  })

  it('tells deleted files from edited ones when it checks a finished folder, until they are restored', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Edited/1.txt', 'Barn/2.txt', 'Barn/3.txt'])
    const isPartlyDeleted = (expected: Array<true | undefined>) =>
      eventually(() => {
        const flags = ben.api.downloads({ check: true }).map(({ partlyDeleted }) => partlyDeleted)
        assert.deepEqual(flags, expected)
      }, WITHIN)
    for (const name of ['Edited', 'Barn']) await get(ben, `ana/Music/${name}`)

    await writeFile(net.path('ben/downloads/Edited/1.txt'), 'my note')
    await rename(net.path('ben/downloads/Barn/2.txt'), net.path('ben/2.txt'))
    await isPartlyDeleted([undefined, true])

    await rename(net.path('ben/2.txt'), net.path('ben/downloads/Barn/2.txt'))
    await isPartlyDeleted([undefined, undefined])
  })

  it('finds a deleted file in a folder of more than 1,000 files, and restores it @long', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Films', films(1_001))
    const isPartlyDeleted = () => ben.api.downloads({ check: true })[0]?.partlyDeleted
    await get(ben, 'ana/Films')

    await rm(net.path('ben/downloads/Films/999.mkv'))
    await eventually(() => assert.equal(isPartlyDeleted(), true), WITHIN)

    await get(ben, 'ana/Films')
    assert.equal(await readFile(net.path('ben/downloads/Films/999.mkv'), 'utf8'), '999.mkv')
    await eventually(() => assert.equal(isPartlyDeleted(), undefined), WITHIN)
  })

  it('stops resharing a deleted folder without a warning, and can fetch it again', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Barn/1.txt', 'song.txt'])
    for (const name of ['Barn', 'song.txt']) await get(ben, `ana/Music/${name}`)
    for (const name of ['Barn', 'song.txt']) await rm(net.path(`ben/downloads/${name}`), { recursive: true })
    await eventually(async () => assert.deepEqual(await ben.shares(), []), WITHIN)
    assert.deepEqual((await ben.status()).warnings, [])
    await eventually(async () => {
      await ben.search('song')
      assert.equal(ben.api.downloads()[1]?.missing, true)
    }, WITHIN)
    await get(ben, 'ana/Music/Barn')
    assert.deepEqual(
      (await ben.shares()).map(({ name }) => name),
      ['Barn']
    )
  })

  it('stops resharing every download inside an unshared directory, and warns of other shares there', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Barn/1.txt', 'Larks/Hits/2.txt', 'Live/3.txt'])
    await share(net, ben, 'usb/Mine', ['4.txt'])
    await get(ben, 'ana/Music/Barn')
    await get(ben, '--parents', 'ana/Music/Larks/Hits')
    await get(ben, 'ana/Music/Live', '-o', net.path('usb'))
    const shared = async () => (await ben.shares()).map(({ name }) => name).sort()

    assert.equal((await ben.cli('unshare', net.path('ben/downloads'))).code, 0)
    assert.deepEqual(await shared(), ['Live', 'Mine'])
    const { code, err } = await ben.cli('unshare', net.path('usb'))
    assert.deepEqual([code, await shared()], [0, ['Mine']])
    assert.match(
      err,
      /downloads inside that folder.*reshare off.*Mine is a separate share, and is still shared/s
    )
  })

  it('does not serve a running download whose destination is shared with a restricted audience', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [
      await net.join('ana', { rates: { ...SLOW.rates, upload: 600_000 } }),
      await net.join('ben')
    ]
    await net.write('Music/Larks/long.bin', randomBytes(30_000_000))
    await share(net, ana, 'Music', ['Larks/1.txt'])
    await get(ben, '--parents', 'ana/Music/Larks/1.txt')
    await queue(ben, 'ana/Music/Larks/long.bin', { parents: true })
    const isServed = async () => (await ben.cli('shares', '--json')).out.includes('long.bin')
    await eventually(isServed, WITHIN)
    assert.equal((await ben.cli('share', net.path('ben/downloads'), '--to', 'ana')).code, 0)
    await ben.cancel(ben.api.downloads()[1]!.id)
    const output = net.path('shortcut')
    await symlink(net.path('ben/downloads'), output, 'junction')
    const { id } = await queue(ben, 'ana/Music/Larks/long.bin', { parents: true, output })
    await eventually(() => rowOf(ben, id).bytesDone > 0, WITHIN)
    assert.equal(await isServed(), false)
  })

  it("keeps a track of one rip apart from a later download or follow of another peer's rip", async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben, cleo] = [await net.join('ana'), await net.join('ben'), await net.join('cleo')]
    await net.write('Records/Larks/Hits/1.mp3', 'another rip')
    await share(net, cleo, 'Records', ['Larks/Live/3.mp3'])
    await share(net, ana, 'Music', ['Larks/Hits/1.mp3', 'Larks/Hits/2.mp3', 'Larks/Live/3.mp3'])
    for (const track of ['Hits/1.mp3', 'Live/3.mp3'])
      await get(ben, '--parents', `cleo/Records/Larks/${track}`)
    const saved = [
      await get(ben, '--parents', 'ana/Music/Larks/Hits'),
      await get(ben, '--parents', 'ana/Music/Larks/Live'),
      basename((await ben.follow({ target: 'ana/Music/Larks' })).path)
    ]
    assert.deepEqual(saved, ['Hits (ana)', 'Live', 'Larks (2)'])
  })

  it("keeps a track of one rip apart from the album in another peer's artist folder", async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben, cleo] = [await net.join('ana'), await net.join('ben'), await net.join('cleo')]
    await net.write('Records/Larks/Hits/1.mp3', 'another rip')
    await share(net, cleo, 'Records', [])
    await share(net, ana, 'Music', ['Larks/Hits/1.mp3', 'Larks/Live/2.mp3'])
    await get(ben, '--parents', 'cleo/Records/Larks/Hits/1.mp3')
    await get(ben, '--parents', 'ana/Music/Larks')
    assert.deepEqual(await net.read('ben/downloads/Larks'), {
      'Hits/1.mp3': 'another rip',
      'Hits (ana)/1.mp3': '1.mp3',
      'Live/2.mp3': '2.mp3'
    })
  })

  it('separates folders of the same name in follows, and inside `output` only on request', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Larks/Hits/1.txt', 'Owls/Hits/2.txt'])
    const targets = ['ana/Music/Larks/Hits', 'ana/Music/Owls/Hits']
    for (const target of targets) await get(ben, target, '-o', `${net.path('mixed')}/`)
    assert.deepEqual(await readdir(net.path('mixed')), ['Hits'])
    for (const selection of [targets, targets.slice(1)]) {
      for (const target of selection) await ben.get({ target, output: `${net.path('usb')}/`, separate: true })
      assert.deepEqual(await net.read('usb'), { 'Hits/1.txt': '1.txt', 'Hits (Owls)/2.txt': '2.txt' })
      for (const target of targets) await ben.follow({ target })
      assert.deepEqual(
        ben.api.follows.list().map(({ path }) => basename(path)),
        ['Hits', 'Hits (2)']
      )
    }
  })

  it('warns if subfolders have the same name as a share that is requested by name', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Owls/Hits/1.txt', 'Owls/Music/2.txt'])
    await share(net, ana, 'Hits', ['3.txt'])
    await eventually(async () => (await ben.search('ext:txt')).hits.length === 3, WITHIN)
    assert.match((await ben.cli('get', 'Hits')).err, /other folders are also named Hits/)
    assert.doesNotMatch((await ben.cli('get', 'Music')).err, /other folders/)

    await share(net, await net.join('cy'), 'Hits', ['4.txt'])
    await eventually(async () => (await ben.search('ext:txt')).hits.length === 4, WITHIN)
    assert.match((await ben.cli('get', 'Hits')).err, /2 different.*subfolders also have this name/s)
  })

  it('marks the intact files of an unshared download as present in searches and listings, and plays them without a source', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Barn/1.txt', 'Barn/2.txt'])
    // Hits alone may come from the flood that a search without any match ends with. Later searches match
    // Ben's download, so they find Ana's folder only in her catalog.
    await eventually(async () => (await ben.search('ext:txt')).done.coverage.filesCovered === 2, WITHIN)
    await get(ben, 'ana/Music/Barn')
    await ben.cli('unshare', net.path('ben/downloads'))
    const have = async () => {
      const events = await Array.fromAsync(ben.api.search({ text: 'barn', rows: true }, { signal }))
      return events.at(-1)?.rows?.map(row => row.have)
    }
    assert.deepEqual(await have(), ['all'])
    await rm(net.path('ben/downloads/Barn/2.txt'))
    const { hits } = await ben.search('ext:txt')
    const play = async (file: string) => {
      const target = hits.find(({ name }) => name === file)!.cid
      const content = await ben.api.openContent({ target, preview: true, timeoutMs: 3_000 }, { signal })
      return String(Buffer.concat(await Array.fromAsync(content.read()).finally(() => content.close())))
    }
    await play('2.txt')
    assert.deepEqual(await have(), ['some'])
    const { items } = await ben.api.list({ place: 'ana', path: 'Music/Barn' }, { signal })
    assert.deepEqual(
      items.map(item => item.have),
      [true, undefined]
    )
    await ana.kill()
    assert.equal(await play('1.txt'), '1.txt')
  })

  it('does not reshare downloads that were still queued when their directory was unshared', async () => {
    await using net = await LocalNodes.onLoopback()
    let [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Barn/1.txt', 'Live/2.txt', '3.txt'])
    await get(ben, 'ana/Music/Barn')
    const { peerId } = ana.api.status()
    await ana.kill()
    const queued = [await queue(ben, `${peerId}/Music/Live`), await queue(ben, `${peerId}/Music/3.txt`)]
    await ben.cli('unshare', net.path('ben/downloads'))
    await ben.kill()
    ben = await net.join('ben')
    ana = await net.join('ana')
    for (const { id } of queued) await isDone(ben, id)
    assert.deepEqual(await ben.shares(), [])
  })

  it('keeps a folder unshared if it was unshared in the queue, cancelled and fetched again', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana', SLOW), await net.join('ben')]
    await net.write('Music/Larks/long.bin', randomBytes(20_000_000))
    await share(net, ana, 'Music', ['Larks/Hits/1.txt'])
    const output = net.path('usb')
    const first = await queue(ben, 'ana/Music/Larks', { output, only: ['long.bin'] })
    await eventually(() => running(ben).length === 1, WITHIN)
    const second = await queue(ben, 'ana/Music/Larks/Hits', { output: join(output, 'Hits') })
    assert.equal((await ben.cli('unshare', second.path)).code, 0)
    for (const { id } of [second, first]) await ben.cancel(id)
    await get(ben, 'ana/Music/Larks/Hits', '-o', `${output}/`)
    assert.deepEqual(await ben.shares(), [])
  })

  it('keeps the files and folders of an offline peer unshared if they are cancelled and fetched again', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Barn/1.txt', 'Live/2.txt', '3.txt'])
    await get(ben, 'ana/Music/Barn')
    const targets = ['Live', '3.txt'].map(name => `${ana.api.status().peerId}/Music/${name}`)
    await ana.kill()
    const queued = await Promise.all(targets.map(target => queue(ben, target)))
    await ben.cli('unshare', net.path('ben/downloads'))
    for (const { id } of queued) await ben.cancel(id)
    await net.join('ana')
    for (const target of targets) await isDone(ben, (await queue(ben, target)).id)
    assert.deepEqual(await ben.shares(), [])
  })

  for (const flags of [['--parents'], []])
    it(`keeps a folder unshared if it is followed or fetched to another directory, after get ${flags}`, async () => {
      await using net = await LocalNodes.onLoopback()
      const [ana, ben] = [await net.join('ana'), await net.join('ben')]
      await share(net, ana, 'Music', ['Larks/Hits/1.txt', 'Larks/Live/2.txt', 'Owls/Hits/3.txt'])
      for (const album of ['Hits', 'Live'])
        await get(ben, ...flags, `ana/Music/Larks/${album}`, '-o', net.path('usb/'))
      for (const { path } of ben.api.downloads()) assert.equal((await ben.cli('unshare', path)).code, 0)
      await ben.follow({ target: 'ana/Music/Larks/Live' })
      await eventually(() => existsSync(net.path('ben/downloads/Live/2.txt')), WITHIN)
      await get(ben, 'ana/Music/Owls/Hits')
      await get(ben, 'ana/Music/Larks/Hits')
      await get(ben, 'ana/Music/Larks/Hits', '-o', net.path('ben/downloads/Hits/Larks'))
      assert.deepEqual(
        ben.api.entries().flatMap(({ name }) => (name.endsWith('.txt') ? name : [])),
        ['3.txt']
      )
    })

  it('keeps a folder that is known only by its cid unshared after its download is removed from the list', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Hits', ['1.txt'])
    const target = (await ana.shares())[0]!.cid!
    const { id, path } = await ben.get({ target })
    assert.equal((await ben.cli('unshare', path)).code, 0)
    await ben.cancel(id)
    await ben.follow({ target: 'ana/Hits', output: net.path('followed') })
    await eventually(() => ben.api.downloads()[0]?.state === 'done', WITHIN)
    await get(ben, target, '-o', net.path('usb/'))
    assert.deepEqual(await ben.shares(), [])
  })

  it('says that the cancelled update of a followed folder will start again, and how to stop that', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana', SLOW), await net.join('ben')]
    await share(net, ana, 'Long', ['long.bin'], 20_000_000)
    await ben.follow({ target: 'ana/Long' })
    await eventually(() => ben.api.downloads().length === 1, WITHIN)
    const { err } = await ben.cli('cancel', 'Long')
    const [, id] = /still follow.* unfollow (\w+)/.exec(err) ?? assert.fail(err)
    assert.equal((await ben.cli('unfollow', id!)).code, 0)
  })

  for (const isUnshared of [false, true])
    it(`does not follow a folder into another ${isUnshared ? 'unshared' : 'reshared'} download of the same name that was removed from the list`, async () => {
      await using net = await LocalNodes.onLoopback()
      const [ana, ben] = [await net.join('ana'), await net.join('ben')]
      await share(net, ana, 'Music', ['Larks/Hits/1.txt', 'Owls/Hits/2.txt'])
      const { id, path } = await ben.get({ target: 'ana/Music/Larks/Hits' })
      if (isUnshared) assert.equal((await ben.cli('unshare', path)).code, 0)
      await ben.cancel(id)
      assert.equal((await ben.follow({ target: 'ana/Music/Owls/Hits' })).path, `${path} (2)`)
      assert.equal((await ben.follow({ target: 'ana/Music/Larks/Hits' })).path, path)
    })

  it('follows a folder in its earlier download, which was saved with a label because its name was taken', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Larks/Hits/1.txt', 'Owls/Hits/2.txt', 'Wrens/Hits/3.txt'])
    const { path } = await ben.get({ target: 'ana/Music/Larks/Hits' })
    const [owls, wrens] = [{ target: 'ana/Music/Owls/Hits' }, { target: 'ana/Music/Wrens/Hits' }]
    await ben.cancel((await ben.get(owls)).id)
    const followed = await ben.follow(owls)
    assert.equal(followed.path, `${path} (Owls)`)
    assert.equal((await ben.follow(owls)).id, followed.id)
    const { id } = await ben.follow(wrens)
    await ben.get(wrens)
    assert.equal((await ben.follow(wrens)).id, id)
  })

  it("does not follow a folder into a copy that the user named, or into the user's folder with one of its files", async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Larks/Hits/1.txt', 'Owls/Hits/2.txt', 'Owls/Hits/3.txt'])
    const { path } = await ben.get({ target: 'ana/Music/Larks/Hits' })
    const target = 'ana/Music/Owls/Hits'
    await ben.get({ target, output: `${path} (backup)` })
    await mkdir(`${path} (2)`)
    await rename(`${path} (backup)/2.txt`, `${path} (2)/2.txt`)
    assert.equal((await ben.follow({ target })).path, `${path} (3)`)
  })

  it("does not follow an artist into the parent folder of another peer's album that was removed from the list", async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben, cleo] = [await net.join('ana'), await net.join('ben'), await net.join('cleo')]
    await share(net, ana, 'Music', ['Larks/Hits/1.txt'])
    await share(net, cleo, 'Tunes', ['Larks/Hits/2.txt'])
    await ben.cancel((await ben.get({ target: 'ana/Music/Larks/Hits', parents: true })).id)
    assert.equal((await ben.follow({ target: 'cleo/Tunes/Larks' })).path, net.path('ben/downloads/Larks (2)'))
  })

  it('keeps cancelled folders of the same name unshared if they are fetched again in reverse order', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana', SLOW), await net.join('ben')]
    await net.write('Music/Long/long.bin', randomBytes(20_000_000))
    await share(net, ana, 'Music', ['Larks/Hits/1.bin', 'Owls/Hits/2.bin'], 300_000)
    const targets = ['ana/Music/Larks/Hits', 'ana/Music/Owls/Hits']
    for (const target of ['ana/Music/Long', ...targets]) await queue(ben, target)
    assert.equal((await ben.cli('unshare', net.path('ben/downloads'))).code, 0)
    for (const { id } of ben.api.downloads().toReversed()) await ben.cancel(id)
    for (const target of targets.toReversed()) await get(ben, target)
    assert.deepEqual(await ben.shares(), [])
  })

  it('follows a downloaded folder in place although it has a subfolder of its own name', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Larks/Larks/1.txt'])
    const { path } = await ben.get({ target: 'ana/Music/Larks' })
    assert.equal((await ben.follow({ target: 'ana/Music/Larks', output: path })).path, path)
  })

  it('applies the audience of Downloads to earlier and later downloads and follows inside it', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Barn/1.txt', 'Larks/Hits/2.txt', 'Live/3.txt'])
    await get(ben, '--parents', 'ana/Music/Larks/Hits')
    await get(ben, 'ana/Music/Barn')
    const to = [ana.api.status().peerId]
    for (const audience of ['lan' as const, to])
      await ben.api.setAudience(net.path('ben/downloads'), audience)
    await ben.follow({ target: 'ana/Music/Live' })
    await eventually(() => ben.api.shares().length === 3, WITHIN)
    assert.deepEqual(
      ben.api.shares().map(each => each.to),
      [to, to, to]
    )
  })

  it('reshares the files that a cancelled download saved once the folder is fetched again', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [
      await net.join('ana', { rates: { ...SLOW.rates, upload: 1_000_000 } }),
      await net.join('ben')
    ]
    await net.write('Music/Hits/long.bin', randomBytes(4_000_000))
    await share(net, ana, 'Music', ['Hits/1.txt'])
    const { id } = await queue(ben, 'ana/Music/Hits')
    await eventually(() => existsSync(net.path('ben/downloads/Hits/1.txt')), WITHIN)
    await ben.cancel(id)
    await get(ben, 'ana/Music/Hits')
    assert.partialDeepStrictEqual(await ben.shares(), [{ files: 2 }])
  })

  it('skips the parent folders that `browse` did not show when it fetches a range of rows', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', ['Larks/Hits/1.txt', 'Owls/2.txt'])
    assert.match((await ben.cli('browse', 'ana/Music/Larks/Hits')).out, /^ +4 .*Hits\/$/m)
    await get(ben, '1-4')
    assert.deepEqual(await net.read('ben/downloads'), { 'Hits/1.txt': '1.txt' })
  })

  it('does not fetch a match of a saved search if the file is already in a local share', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ben, 'Mine', ['lark 1.txt'])
    await share(net, ana, 'Music', ['lark 1.txt', 'lark 2.txt'])
    await eventually(async () => (await ben.search('lark')).hits.length === 2, WITHIN)
    await ben.api.addWant('lark', { get: true })
    await eventually(
      () => ben.api.downloads().some(({ name, state }) => name === 'lark 2.txt' && state === 'done'),
      WITHIN
    )
    assert.deepEqual(await readdir(net.path('ben/downloads')), ['lark 2.txt'])
  })
})
