import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { ZipSelections } from '../../src/adapters/http/web-send/zip-selections.ts'
import { withOverrides } from '../../src/base/with-overrides.ts'
import { run } from '../../src/cli/main.ts'
import type { GuestApi, ListingRequest, SelectedFile } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { aProcessContext } from '../support/cli-context.ts'
import { writeTree } from '../support/file-tree.ts'
import { type Daemon, startDaemon } from '../support/running-daemon.ts'
import { zipEntries } from '../support/zip-entries.ts'

const ALBUM = 'Music/Ana [live]/Night Ferry (2019)'
const TRACKS = ['1 harbour.mp3', '2 tide.mp3', '10 ferries.mp3']
const FILES = [
  ...TRACKS.map(name => `${ALBUM}/${name}`),
  `${ALBUM}/cover.jpg`,
  'Music/holidays.txt',
  'Tax/2025/return.txt'
]

describe('Folders of a peer', function () {
  this.timeout(60_000)
  let folder: string
  let ana: Daemon
  let ben: Daemon
  let outputs = 0
  const list = (query: Partial<ListingRequest>) =>
    ben.client.request('GET /listing', { query: { place: 'ana', ...query } })
  const names = async (query: Partial<ListingRequest>) => (await list(query)).items.map(({ name }) => name)
  const rowOf = (out: string, text: string) =>
    out
      .split('\n')
      .find(line => line.includes(text))!
      .trim()
      .split(' ')[0]!
  const get = async (...words: string[]) => {
    const output = join(folder, `got-${++outputs}`)
    const { code, err } = await ben.command('get', ...words, '-o', `${output}/`)
    assert.equal(code, 0, err)
    const found = await readdir(output, { recursive: true, withFileTypes: true })
    return found.flatMap(file => (file.isFile() ? file.name : [])).sort()
  }

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-listings-'))
    for (const path of FILES) {
      await mkdir(dirname(join(folder, path)), { recursive: true })
      await writeFile(join(folder, path), path)
    }
    ana = await startDaemon(join(folder, 'ana'), { name: 'ana', share: [join(folder, 'Music')] })
    ben = await startDaemon(join(folder, 'ben'), { name: 'ben', bootstrap: [ana.address], reshare: false })
    await ana.node.share(join(folder, 'Tax'), { to: [ben.peerId] })
    await eventually(async () =>
      assert.equal(
        (await Array.fromAsync(ben.node.browse('ana', { signal: AbortSignal.timeout(30_000) }))).length,
        FILES.length + 2
      )
    )
  })
  after(async () => {
    await Promise.all([ana.stop(), ben.stop()])
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  it('are listed page by page, folders first and in natural order', async () => {
    assert.deepEqual(await names({}), ['Music', 'Tax'])
    assert.deepEqual(await names({ path: 'Music' }), ['Ana [live]', 'holidays.txt'])
    assert.deepEqual(await names({ path: ALBUM, kind: 'audio' }), TRACKS)
    assert.deepEqual(await names({ path: ALBUM, sort: 'size', order: 'desc', offset: 1, limit: 1 }), [
      TRACKS[0]
    ])
    assert.deepEqual((await list({ path: ALBUM })).counts, {
      folders: 0,
      files: 4,
      image: 1,
      audio: 3,
      video: 0
    })
    await assert.rejects(list({ path: 'Music/gone' }), { code: 'not-found' })
  })

  it('are browsed one level at a time when there are many files', async () => {
    const browse = async (peer: string) => {
      const { entries, collapsed } = await ben.client.request('GET /browse/:peer', {
        params: { peer },
        query: { collapseAbove: 4 }
      })
      return [collapsed, ...entries.map(({ name }) => name)]
    }
    assert.deepEqual(await browse('ana'), [true, 'Music', 'Tax'])
    assert.deepEqual(await browse('1'), [true, 'Music', 'Ana [live]', 'holidays.txt'])
    assert.deepEqual(await browse('2'), [undefined, ...TRACKS.toSorted(), 'cover.jpg'])
  })

  const inTerminal = async (...words: string[]): Promise<string> => {
    const proc = aProcessContext()
    Object.assign(proc.stdout, { isTTY: true, columns: 120 })
    assert.equal(await run(['--data', ben.data, ...words], proc), 0, proc.printed.err)
    return proc.printed.out
  }

  it('are browsed in a terminal with folders first, in natural order, under the numbers that `get` takes', async () => {
    const out = await inTerminal('browse', 'ana/Music/Ana [live]')
    const files = [...TRACKS, 'cover.jpg']
    const paths = ['Music/Ana [live]/', `${ALBUM}/`, ...files.map(name => `${ALBUM}/${name}`)]
    assert.deepEqual(
      out
        .trimEnd()
        .split('\n')
        .slice(1)
        .map(line => line.trim().replace(/ .*\d{4}-\d\d-\d\d /, '')),
      paths.map((path, i) => `${i + 1} ${path}`)
    )

    assert.deepEqual(await get('3-4'), TRACKS.slice(0, 2))
    assert.deepEqual(await get('2'), files.toSorted())
    assert.deepEqual(await get('1-6'), files.toSorted())
  })

  it('are previewed in natural order in a terminal', async () => {
    const out = await inTerminal('share', '--dry-run', join(folder, 'Music'))
    assert.deepEqual(out.match(/\d+ \w+\.mp3/g), TRACKS)
  })

  it('have their own row in search results', async () => {
    const { out } = await ben.command('search', 'ferry', 'ext:mp3')
    assert.deepEqual(out.match(/\d+ \w+\.mp3/g), TRACKS)
    assert.deepEqual(await get(rowOf(out, 'Night Ferry (2019)/')), [...TRACKS, 'cover.jpg'].sort())
  })

  it('have their own row in the output of `browse`, and stay private when they are restricted', async () => {
    const { out } = await ben.command('browse', 'ana')
    assert.deepEqual(await get(out.match(/(\d+) .* Tax\/2025\/$/m)![1]!), ['return.txt'])
    assert.equal(ben.node.downloads().at(-1)?.restricted, true)
  })

  it('can be downloaded in part by passing `get --only` a path exactly as `browse` prints it', async () => {
    assert.deepEqual(await get('ana/Music', '--only', `${ALBUM}/2 tide.mp3`), ['2 tide.mp3'])
    assert.deepEqual(await get(`${ana.peerId}/${ALBUM}`, '--only', `${ALBUM}/*.jpg`), ['cover.jpg'])
  })

  it('are downloaded by a range of result rows, or not at all if the range exceeds the list', async () => {
    await ben.command('search', 'ferry', 'ext:mp3')
    const before = ben.node.downloads().length
    assert.equal((await ben.command('get', '1-99')).code, 2)
    assert.equal(ben.node.downloads().length, before)
    assert.equal((await ben.command('get', '1-3', '--on-exists', 'overwrite')).code, 2)
    assert.deepEqual(await get('1-2'), TRACKS.slice(0, 2))
  })

  it('are searched by word prefix if the exact word has no match, except with --json', async () => {
    const { code, out, err } = await ben.command('search', 'holiday')
    assert.deepEqual([code, out], [(await ben.command('search', 'absent')).code, ''])
    assert.match(err, /showing results for holiday\*:\n +1 .*holidays\.txt/)
    assert.doesNotMatch((await ben.command('search', 'holiday', '--json')).out, /holidays\.txt/)
    assert.match((await ben.command('search', 'ferr', '--limit', '1')).err, /there may be more matches/)
  })

  it('can be fetched as a ZIP from a URL that needs no API token, without adding an entry to the download list', async () => {
    const before = ben.node.downloads().length
    const { path } = await ben.client.request('POST /archives', {
      body: { place: ana.peerId, path: 'Music', names: ['Ana [live]'] }
    })
    await writeFile(join(folder, 'a.zip'), await (await fetch(ben.ready.api + path)).bytes())
    assert.deepEqual(
      Object.keys(await zipEntries(join(folder, 'a.zip'))).sort(),
      FILES.slice(0, 4)
        .map(file => file.slice('Music/'.length))
        .sort()
    )
    assert.equal(ben.node.downloads().length, before)
  })

  describe('with many small files', () => {
    const paths = Array.from({ length: 600 }, (_, i) => `${i % 3}/${i}.txt`)
    const sizes = Object.fromEntries(paths.map(path => [path, path.length]))
    let eva: Daemon
    let finn: Daemon
    const urlOf = async (daemon: Daemon, body: { place: string; path?: string }): Promise<string> =>
      daemon.ready.api + (await daemon.client.request('POST /archives', { body })).path
    const sizesIn = async (url: string): Promise<Record<string, number | undefined>> => {
      await writeFile(join(folder, 'many.zip'), await (await fetch(url)).bytes())
      const entries = Object.entries(await zipEntries(join(folder, 'many.zip')))
      return Object.fromEntries(entries.map(([name, { size }]) => [name, size]))
    }

    before(async () => {
      await writeTree(join(folder, 'Small'), Object.fromEntries(paths.map(path => [path, path])))
      eva = await startDaemon(join(folder, 'eva'), { name: 'eva' })
      finn = await startDaemon(join(folder, 'finn'), { name: 'finn', bootstrap: [eva.address] })
      await eva.command('share', '--wait', join(folder, 'Small'))
      await eventually(() => urlOf(finn, { place: eva.peerId, path: 'Small' }))
    })
    after(() => Promise.all([eva.stop(), finn.stop()]))

    it('are saved as a ZIP without a download for each file', async () => {
      assert.deepEqual(await sizesIn(await urlOf(finn, { place: eva.peerId, path: 'Small' })), sizes)
      assert.deepEqual(await readdir(join(finn.ready.data, 'previews')).catch(() => []), [])
    })

    it('resume as a ZIP at any byte', async () => {
      const url = await urlOf(eva, { place: 'shares', path: 'Small' })
      const whole = await (await fetch(url)).bytes()

      for (const start of [1, 45, 20_001, whole.length - 5_000]) {
        const rest = await fetch(url, { headers: { range: `bytes=${start}-` } })
        assert.deepEqual(await rest.bytes(), whole.subarray(start))
      }
    })

    it('fail as a ZIP of an own share if one is edited after the listing, although a peer has the old file', async () => {
      await writeTree(join(folder, 'Drafts'), { 'a.txt': 'first', 'b.txt': 'other' })
      await eva.command('share', '--wait', join(folder, 'Drafts'))
      await finn.command('get', `${eva.peerId}/Drafts`)

      const editing = withOverrides(eva.node, {
        async selectFiles(selection, options) {
          const files = await eva.node.selectFiles(selection, options)
          await writeFile(join(folder, 'Drafts/a.txt'), 'second')
          return files
        }
      })
      const zips = new ZipSelections()
      const save = async () => {
        const target = zips.add({ place: 'shares', path: 'Drafts' })
        await Array.fromAsync((await zips.open(target, editing, AbortSignal.timeout(20_000)))!.read())
      }
      await assert.rejects(save, { code: 'conflict', message: /a\.txt has changed/ })
    })

    it('are read in a batch only with the content that was listed, and only for its audience', async () => {
      const options = { signal: AbortSignal.timeout(30_000) }
      const read = async (node: GuestApi, place: string, files: SelectedFile[]) =>
        (await node.readSmallFiles(place, files, options)).map(
          bytes => bytes && Buffer.from(bytes).toString()
        )

      await writeTree(join(folder, 'Payslips'), { 'may.txt': 'salary' })
      await eva.command('share', '--wait', '--to', finn.peerId, join(folder, 'Payslips'))
      const secret = await eva.node.selectFiles({ place: 'shares', path: 'Payslips' }, options)
      assert.deepEqual(await read(eva.node, 'shares', secret), ['salary'])
      assert.deepEqual(await read(finn.node, eva.peerId, secret), ['salary'])
      assert.deepEqual(await read(eva.node.asGuest('kim'), 'shares', secret), [undefined])
      assert.deepEqual(await read(finn.node.asGuest('kim'), eva.peerId, secret), [undefined])

      await finn.command('get', `${eva.peerId}/Small`)
      const { id, path } = finn.node.downloads().at(-1)!
      const place = `download:${id}`
      assert.deepEqual(await sizesIn(await urlOf(finn, { place })), sizes)

      const saved = await finn.node.selectFiles({ place, names: ['0/0.txt', '1/1.txt'] }, options)
      await writeFile(join(path, '0/0.txt'), 'changed')
      assert.deepEqual(await read(finn.node, place, saved), [undefined, '1/1.txt'])
    })
  })

  it('start streaming as a ZIP before a large file has arrived', async () => {
    await using nodes = new AsyncDisposableStack()
    await mkdir(join(folder, 'Films'))
    await writeFile(join(folder, 'Films/film.bin'), randomBytes(1_500_000))
    const cy = await startDaemon(join(folder, 'cy'), { name: 'cy', share: [join(folder, 'Films')] })
    nodes.defer(() => cy.stop())
    const dan = await startDaemon(join(folder, 'dan'), { name: 'dan', bootstrap: [cy.address] })
    nodes.defer(() => dan.stop())
    const body = { place: cy.peerId, path: 'Films' }
    await eventually(async () =>
      assert.equal((await dan.client.request('GET /listing', { query: body })).total, 1)
    )
    const { path } = await dan.client.request('POST /archives', { body })
    const header = await fetch(dan.ready.api + path, { headers: { range: 'bytes=0-29' } })
    const hasDescriptor = (Buffer.from(await header.arrayBuffer()).readUInt16LE(6) & 8) !== 0
    assert.ok(hasDescriptor, 'the first header must not wait for the checksum')
    await writeFile(join(folder, 'b.zip'), await (await fetch(dan.ready.api + path)).bytes())
    assert.equal((await zipEntries(join(folder, 'b.zip')))['film.bin']?.size, 1_500_000)
  })

  it('are listed and read from the local disk once downloaded, even if the download is not reshared', async () => {
    await get(`${ana.peerId}/${ALBUM}`)
    const { id, path } = ben.node.downloads().at(-1)!
    const { items } = await list({ place: `download:${id}`, kind: 'image' })
    const read = () => ben.request('GET', `/content/${encodeURIComponent(items[0]!.target!)}`)
    assert.equal(await (await read()).text(), await readFile(join(folder, ALBUM, 'cover.jpg'), 'utf8'))
    await writeFile(join(path, 'cover.jpg'), 'my own notes')
    assert.equal(await (await read()).text(), 'my own notes')
    const options = { signal: AbortSignal.timeout(30_000) }
    await assert.rejects(
      ben.node.asGuest('').openContent({ target: items[0]!.target! }, options),
      /was changed/
    )
    await rm(join(path, 'cover.jpg'))
    await eventually(async () => assert.deepEqual(await names({ place: `download:${id}` }), TRACKS))
  })

  it("supply a file's original content for a preview when the user has edited the downloaded copy", async () => {
    await get('holidays.txt')
    const { cid, path, size } = ben.node.downloads().at(-1)!
    await writeFile(path, 'x'.repeat(size!))
    assert.equal(
      await (await ben.request('GET', `/content/${cid}?preview=true`)).text(),
      'Music/holidays.txt'
    )
  })

  it('are not downloaded by name when two shares have that name', async () => {
    await mkdir(join(folder, 'other/Music'), { recursive: true })
    await writeFile(join(folder, 'other/Music/x'), 'x')
    const { id } = await ana.node.share(join(folder, 'other/Music'))
    await eventually(async () =>
      assert.match((await ben.command('get', 'ana/Music')).err, /several shares are named Music/)
    )
    await ana.node.unshare(id)
  })

  it('are updated only from their original share, even if other shares have the same name', async () => {
    await writeTree(folder, { 'r/Pics/r1': 'r1', 's/Pics/s1': 's1' })
    const share = async (path: string) =>
      (await ana.node.scan((await ana.node.share(join(folder, path))).id, new AbortController()))[0]!.id
    const first = await share('r/Pics')
    const copy = (await ben.command('get', 'ana/Pics')).out.trim()
    const second = await share('s/Pics')
    assert.equal((await ben.command('get', '--update', `ana/Pics~${first}`)).out.trim(), copy)
    await ana.node.unshare(first)
    assert.match((await ben.command('get', '--update', 'ana/Pics')).err, /may be unrelated/)
    assert.deepEqual(await readdir(copy), ['r1'])
    assert.deepEqual(await get(`ana/Pics~${second}`, '--only', 'Pics/s1'), ['s1'])
    await ana.node.unshare(second)
  })

  it('are browsed without rows for their parent folders', async () => {
    assert.deepEqual((await ben.command('browse', `ana/${ALBUM}`)).out.match(/Music.*\/$/gm), [`${ALBUM}/`])
  })

  it("are reported as incomplete if they change during a listing, and become unlistable as soon as the owner revokes the requester's access", async () => {
    const many = join(folder, 'Many')
    await writeTree(
      many,
      Object.fromEntries(Array.from({ length: 1_100 }, (_, i) => [`z/${i}`, `many ${i}`]))
    )
    const options = { signal: new AbortController().signal, summary: {} }
    const { id } = await ana.node.share(many)
    await ana.node.scan(id, options)
    for await (const { path } of ben.node.browse('ana/Many', options))
      if (path === 'Many') await writeTree(many, { a: 'a' }).then(() => ana.node.scan(id, options))
    assert.partialDeepStrictEqual(options.summary, { incomplete: 'scanning' })

    const narrowing = ana.node.setAudience(id, [ana.peerId])
    await setImmediate()
    await assert.rejects(Array.fromAsync(ben.node.browse('ana/Many', options)), /not found/)
    assert.ok(await ana.node.list({ place: 'shares', path: 'Many' }, options))
    await narrowing
    await ana.node.unshare(id)
  })

  describe('in two shares with the same name', () => {
    const ids: string[] = []
    before(async () => {
      for (const side of ['x', 'y']) {
        await writeTree(join(folder, side), {
          'Docs/equal/same.txt': 'same',
          'Docs/differs/f.txt': side,
          [`Notes/split/${side}.txt`]: side,
          [`Notes/${side}/only.txt`]: side
        })
        for (const name of ['Docs', 'Notes']) ids.push((await ana.node.share(join(folder, side, name))).id)
      }
      await ana.client.request('POST /shares/scan', { body: {} })
    })
    after(async () => {
      for (const id of ids) await ana.node.unshare(id)
    })

    for (const path of ['Docs', 'Docs/differs', 'Docs/differs/f.txt', 'Notes/split'])
      it(`are refused for the ambiguous path ${path}`, async () => {
        await eventually(async () => {
          const { err } = await ben.command('get', `ana/${path}`)
          assert.match(
            err,
            /several (shares|files) are named .*PEER\/PATH with one of these paths: \w+~\w{8}.*, \w+~\w{8}/
          )
        })
      })

    it('are listed, selected, saved and followed separately', async () => {
      const [x, y] = [`Notes~${ids[1]}`, `Notes~${ids[3]}`]
      await eventually(async () =>
        assert.deepEqual((await names({})).filter(name => name.startsWith('Notes')).sort(), [x, y].sort())
      )
      assert.deepEqual(await names({ path: y }), ['split', 'y'])
      await assert.rejects(list({ path: 'Notes' }), { code: 'conflict' })
      const selected = await ben.node.selectFiles(
        { place: 'ana', names: [x, y] },
        { signal: AbortSignal.timeout(30_000) }
      )
      assert.deepEqual(
        selected.map(({ path }) => path),
        [`${x}/split/x.txt`, `${x}/x/only.txt`, `${y}/split/y.txt`, `${y}/y/only.txt`]
      )
      const { out } = await ben.command('browse', 'ana')
      assert.deepEqual(await get(`${rowOf(out, x)},${rowOf(out, y)}`), [
        'only.txt',
        'only.txt',
        'x.txt',
        'y.txt'
      ])
      assert.deepEqual((await readdir(join(folder, `got-${outputs}`))).sort(), [x, y].sort())
      await eventually(async () => {
        const { hits } = await ben.client.request('GET /search', { query: { text: 'notes' } })
        await get(hits.flatMap(({ path, row }) => (path === 'Notes' ? row : [])).join())
        assert.deepEqual((await readdir(join(folder, `got-${outputs}`))).sort(), [x, y].sort())
      })
      await assert.rejects(ben.node.follows.add({ target: 'ana/Docs/equal' }), /one of these paths/)
      const { id, path } = await ben.node.follows.add({ target: `ana/${y}/split` })
      await eventually(async () => assert.deepEqual(await readdir(path), ['y.txt']))
      await ben.node.follows.remove(id)
    })

    it('are downloaded if the path is unambiguous', async () => {
      assert.deepEqual(await get('ana/Docs/equal'), ['same.txt'])
      assert.deepEqual(await get('ana/Docs/equal/same.txt'), ['same.txt'])
      assert.deepEqual(await get('ana/Notes/y'), ['only.txt'])
    })
  })

  it('are hidden from a non-admin account if they are restricted', async () => {
    await get(`${ana.peerId}/Tax`)
    const place = `download:${ben.node.downloads().at(-1)!.id}`
    const credentials = { password: 'correct horse battery' }
    await ben.client.request('POST /users', { body: { name: 'carla', role: 'user', ...credentials } })
    const { token } = await ben.client.request('POST /login', { body: { user: 'carla', ...credentials } })
    const status = async (method: string, path: string, body?: object) =>
      (await ben.request(method, path, body, token)).status
    assert.deepEqual(
      [
        await status('GET', '/listing?place=ana&path=Music'),
        await status('GET', '/listing?place=ana&path=Tax'),
        await status('GET', `/listing?place=${place}`),
        await status('GET', `/content/${encodeURIComponent(`${place}/2025/return.txt`)}`),
        await status('POST', '/archives', { place }),
        await status('POST', '/downloads', { target: `${ana.peerId}/Tax/2025` })
      ],
      [200, 404, 404, 404, 404, 404]
    )

    await writeTree(join(folder, 'public'), { 'Tax/2025/return.txt': 'blank form' })
    await ana.node.share(join(folder, 'public/Tax'))
    const target = `${ana.peerId}/Tax/2025/return.txt`
    const { cid } = await ana.node.link(join(folder, 'Tax/2025/return.txt'))
    await eventually(async () => assert.match((await ben.command('get', target)).err, /several files/))
    const response = await ben.request('POST', '/downloads', { target }, token)
    assert.doesNotMatch(await response.text(), RegExp(cid))
  })
})
