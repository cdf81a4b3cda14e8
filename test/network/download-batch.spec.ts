import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdir } from 'node:fs/promises'
import { request } from 'node:http'
import { createServer } from 'node:net'
import { dirname } from 'node:path'
import { DiskDownloadStore } from '../../src/adapters/files/index.ts'
import { readApiFile } from '../../src/adapters/http/api-file.ts'
import { MAX_BATCH_ITEMS } from '../../src/base/batch-limit.ts'
import type { Audience, Batch, BatchItem, Download } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { lastOf } from '../../src/testnet/test-node.ts'
import { startDaemon } from '../support/running-daemon.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const signal = new AbortController().signal
const JAZZ = ['1.txt', '2 [live].txt', '3.txt'].map(name => `Queen/Jazz/${name}`)

describe('a batch of downloads', () => {
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
    ana = await net.join('ana')
    ben = await net.join('ben')
  })
  afterEach(() => net[Symbol.asyncDispose]())

  /** Each file contains its path in the share. */
  async function share(node: LocalNode, root: string, paths: string[], to?: Audience): Promise<void> {
    for (const path of paths) await net.write(`${root}/${path}`, path)
    await node.share(net.path(root), { to })
    await eventually(async () => (await node.shares()).every(({ state }) => state === 'ready'), WITHIN)
  }

  /** Returns the batch items that the web page would send for the contents of a folder. */
  async function selection(path: string): Promise<BatchItem[]> {
    const { items } = await ben.api.list({ place: ana.peerId, path }, { signal })
    return items.map(item => ({
      target: item.target as string,
      parents: true,
      listedAt: item.path,
      listedBy: ana.peerId
    }))
  }

  async function finish({ downloads }: Batch): Promise<void> {
    for (const { id } of downloads) await lastOf(ben.api.watchDownload(id, {}, { signal }))
  }

  const saved = async (name = 'ben') => Object.keys(await net.read(`${name}/downloads`)).sort()
  const names = (downloads: Download[]) => downloads.map(({ name }) => name)
  const browse = (node: Pick<LocalNode['api'], 'browse'>, path: string) =>
    Array.fromAsync(node.browse(`${ana.peerId}/${path}`, { signal, terminal: '' }))

  /** Starts a daemon with the user account "kim". Returns the daemon and that account's token. */
  async function startWithAccount() {
    await mkdir(net.path('cleo'))
    const cleo = await startDaemon(net.path('cleo'), { downloads: net.path('cleo/downloads') })
    await cleo.node.connect(ana.address, { signal })
    await cleo.request('POST', '/users', { name: 'kim', password: 'blue danube', role: 'user' })
    const login = await cleo.request('POST', '/login', { user: 'kim', password: 'blue danube' })
    return { ...cleo, token: ((await login.json()) as { token: string }).token }
  }

  it('queues its items in order, and reports each one that fails', async () => {
    await share(ana, 'Music', ['a/1.txt', 'b/2.txt'])
    const { results, downloads } = await ben.api.getBatch(
      [
        { target: 'ana/Music/b' },
        { target: `${ana.peerId}/Music/missing` },
        { target: '4821-apricot-fox-violin' },
        { target: 'ana/Music/a', update: true },
        { target: 'ana/Music/a' }
      ],
      { signal }
    )
    assert.deepEqual(
      results.map(({ id, error }) => id ?? error?.reason ?? error?.field),
      [downloads[0]?.id, 'path-missing', 'misplaced-secret', 'update', downloads[1]?.id]
    )
    assert.deepEqual(names(await ben.downloads()), ['b', 'a'])
  })

  it('resolves all search result numbers against the result list as it was at the time of the request', async () => {
    const lectures = Array.from({ length: 40 }, (_, i) => `lectures/${10 + i}.txt`)
    await share(ana, 'Files', [...lectures, ...lectures.map(path => path.replace('lectures/', 'films/f'))])
    await browse(ben.api, 'Files/lectures')
    const rows = lectures.map((_, i) => ({ target: String(i + 1) }))
    const queued = ben.api.getBatch(rows, { signal })
    await browse(ben.api, 'Files/films')
    assert.deepEqual(
      names((await queued).downloads),
      lectures.map(path => path.replace('lectures/', ''))
    )
  })

  it('downloads the results that `get` originally selected, even if a new search replaces the result list', async () => {
    await share(ana, 'Files', ['lectures/1.txt', 'lectures/2.txt', 'films/x.txt', 'films/y.txt'])
    await share(ben, 'Own', ['films/x.txt', 'films/y.txt'])
    await browse(ben.api, 'Files/lectures')
    await ana.kill()
    const getting = ben.cli('get', '1-2', '--timeout', '50s')
    await eventually(async () => (await ben.downloads()).length === 2, WITHIN)
    assert.equal((await ben.search('films')).hits.length, 2)
    const [first, second] = (await ben.downloads()) as [Download, Download]
    await ben.pause(second.id)
    await ben.cancel(first.id)
    await ben.resume(second.id)
    ana = await net.join('ana')
    const { code, out } = await getting
    assert.deepEqual([code, out], [9, `${net.path('ben/downloads/2.txt')}\n`])
    assert.deepEqual(await saved(), ['2.txt'])
  })

  it('saves its records concurrently, and starts no download before the earlier ones are saved', async () => {
    await share(ana, 'Music', JAZZ)
    const { save } = DiskDownloadStore.prototype
    using _restoring = { [Symbol.dispose]: () => Object.assign(DiskDownloadStore.prototype, { save }) }
    const [release, savedNames] = [Promise.withResolvers<void>(), [] as string[]]
    DiskDownloadStore.prototype.save = async function (record) {
      if (record.name === '1.txt') await release.promise
      await save.call(this, record)
      savedNames.push(record.name)
    }

    const items = JAZZ.map(path => ({ target: `${ana.peerId}/Music/${path}` }))
    const queuing = ben.api.getBatch(items, { signal })
    try {
      await eventually(() => savedNames.length === 2, WITHIN)
      assert.deepEqual(
        ben.api.downloads().map(({ state }) => state),
        ['queued', 'queued', 'queued']
      )
    } finally {
      release.resolve()
    }

    await finish(await queuing)
    assert.deepEqual(await saved(), ['1.txt', '2 [live].txt', '3.txt'])
  })

  it('queues nothing if a row range extends beyond the last listed row', async () => {
    await share(ana, 'Music', JAZZ)
    await browse(ben.api, 'Music/Queen/Jazz')
    const { code, err } = await ben.cli('get', '1-99')
    assert.deepEqual([code, await ben.downloads()], [2, []])
    assert.match(err, /there is no row 99: the last list ends at row/)
  })

  it('lets `get` time out on items without a source, and leaves their downloads queued', async () => {
    await share(ana, 'Music', JAZZ)
    await browse(ben.api, 'Music/Queen/Jazz')
    await ana.kill()
    const { code, err } = await ben.cli('get', '1-2', '--timeout', '1s')
    assert.equal(code, 4, err)
    assert.match(err, /2 of 2 rows were not downloaded/)
    assert.equal((await ben.downloads()).length, 2)
  })

  it('continues after its client has disconnected @long', async () => {
    const paths = Array.from({ length: 60 }, (_, i) => `${i}.txt`)
    await share(ana, 'Music', paths)
    await using cleo = await startWithAccount()
    const { url, token } = (await readApiFile(cleo.data))!
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
    const httpRequest = request(`${url}/api/v1/downloads/batch`, { method: 'POST', headers })
    httpRequest.end(JSON.stringify({ items: paths.map(path => ({ target: `${ana.peerId}/Music/${path}` })) }))
    for await (const { event } of cleo.node.events({ signal })) if (event.type === 'download:updated') break
    await once(httpRequest.destroy(), 'error')
    await eventually(async () => assert.deepEqual(await saved('cleo'), paths.toSorted()), WITHIN)
  })

  it('dials an offline peer once for all its items', async () => {
    await share(ana, 'Music', JAZZ)
    await using cleo = await startWithAccount()
    await ana.kill()
    await eventually(() => cleo.node.peers().every(({ peerId }) => peerId !== ana.peerId), WITHIN)
    let dials = 0
    await using refusing = createServer(socket => {
      dials++
      socket.destroy()
    })
    await once(refusing.listen(Number(ana.address.split('/')[4]), '127.0.0.1'), 'listening')
    const items = Array.from({ length: 40 }, (_, i) => ({ target: `${ana.peerId}/Music/Album ${i}` }))
    assert.equal((await cleo.node.getBatch(items, { signal })).downloads.length, items.length)
    // The node also redials its former neighbour.
    assert.ok(dials < items.length / 4, `${dials} dials`)
  })

  it('accepts as many items as its limit, and refuses more @long', async () => {
    await using cleo = await startWithAccount()
    const send = (length: number) =>
      cleo.request('POST', '/downloads/batch', {
        items: Array.from({ length }, () => ({ target: 'x'.repeat(300), update: true }))
      })
    assert.equal(((await (await send(MAX_BATCH_ITEMS)).json()) as Batch).results.length, MAX_BATCH_ITEMS)
    const refused = await send(MAX_BATCH_ITEMS + 1)
    assert.equal(refused.status, 400)
    assert.match(await refused.text(), /at most 20000 items can be queued at once/)
  })

  it("resolves a non-administrator's row numbers against that account's own results, and hides restricted content and the owner's downloads from the account", async () => {
    await using cleo = await startWithAccount()
    await share(ana, 'Music', JAZZ)
    await share(ana, 'Diary', ['secret.txt'], [cleo.peerId])
    const [secret] = (await cleo.node.list({ place: ana.peerId, path: 'Diary' }, { signal })).items
    const kim = cleo.node.asGuest('kim')
    await browse(kim, 'Music/Queen/Jazz')
    await browse(cleo.node, 'Diary')
    const { results, downloads } = await kim.getBatch([{ target: '1' }, { target: secret!.target! }], {
      signal
    })
    assert.deepEqual([names(downloads), results[1]?.error?.code], [['1.txt'], 'not-found'])
    const done = await lastOf(kim.watchDownload(results[0]!.id!, {}, { signal }))
    assert.deepEqual([done.state, done.readOnly], ['done', undefined])

    const { id } = await lastOf(cleo.node.get({ target: '1' }, { signal }))
    await assert.rejects(lastOf(kim.watchDownload(id, {}, { signal })), { code: 'not-found' })
  })

  it('records which account started a download, and ignores an account named in the request', async () => {
    await share(ana, 'Music', ['1.txt', '2.txt', '3.txt', '4.txt'])
    await using cleo = await startWithAccount()
    const item = (n: number) => ({ target: `${ana.peerId}/Music/${n}.txt`, account: 'eve' })
    await cleo.request('POST', '/downloads', item(1), cleo.token)
    await cleo.request('POST', '/downloads/batch', { items: [item(2)] }, cleo.token)
    await cleo.request('POST', '/downloads', item(3))
    await cleo.request('POST', '/downloads/batch', { items: [item(4)] })
    await cleo.stop()
    const records = await new DiskDownloadStore(`${cleo.data}/downloads`, assert.ifError).load()
    assert.deepEqual(records.map(({ record }) => `${record.name} ${record.account?.slice(0, 3)}`).sort(), [
      '1.txt kim',
      '2.txt kim',
      '3.txt undefined',
      '4.txt undefined'
    ])
  })

  it('rejects the `names` file selection if the target is not a folder, or if `only` or `update` is also set', async () => {
    await share(ana, 'Music', JAZZ)
    const folder = 'ana/Music/Queen/Jazz'
    for (const request of [
      { target: `${folder}/1.txt` },
      { target: '4821-apricot-fox-violin' },
      { target: folder, only: ['*'] },
      { target: folder, update: true },
      { target: 'ana/Music/Queen', names: ['Jazz/1.txt'] }
    ])
      await assert.rejects(ben.get({ names: ['1.txt'], ...request }), { code: 'bad-input', field: 'names' })
  })

  it('lets a repeated `get` report that the files already exist', async () => {
    await share(ana, 'Music', JAZZ)
    await browse(ben.api, 'Music/Queen/Jazz')
    await net.write('ben/downloads/1.txt', 'other content')
    assert.match((await ben.cli('get', '1-2')).err, /saved the new one as/)
    for (const target of ['1', '1-2']) {
      const { code, err } = await ben.cli('get', target)
      assert.equal(code, 0)
      assert.match(err, /^1\.txt: the file was already there/m)
      assert.doesNotMatch(err, /saved the new one as/)
    }
  })

  describe('with files of one folder', () => {
    it('combines the files into one download', async () => {
      await share(ana, 'Music', JAZZ)
      const items = (await selection('Music/Queen/Jazz')).slice(0, 2)
      const { results, downloads } = await ben.api.getBatch(items, { signal })
      assert.partialDeepStrictEqual(downloads, [
        { path: net.path('ben/downloads/Queen/Jazz'), names: ['1.txt', '2 [live].txt'] }
      ])
      assert.deepEqual(results, [{ id: downloads[0]?.id }, { id: downloads[0]?.id }])
    })

    it('saves only the selected files, at the same paths as single downloads', async () => {
      await share(ana, 'Music', [...JAZZ, 'Queen/Jazz/Scans/1.txt'])
      const files = (await selection('Music/Queen/Jazz')).filter(({ listedAt }) => listedAt?.endsWith('.txt'))
      await finish(await ben.api.getBatch(files.slice(0, 2), { signal }))
      assert.deepEqual(await saved(), JAZZ.slice(0, 2))
      await finish(await ben.api.getBatch(files.slice(1), { signal }))
      assert.deepEqual(await saved(), JAZZ)
    })

    it('renames the destination if an unrelated folder has its name, and saves a file requested later in the renamed directory', async () => {
      await share(ana, 'Music', JAZZ)
      await share(await net.join('cleo'), 'Songs', ['Queen/Jazz/other.txt'])
      await ben.get({ target: 'cleo/Songs/Queen/Jazz', parents: true })
      const items = await selection('Music/Queen/Jazz')
      const { downloads } = await ben.api.getBatch(items.slice(1), { signal })
      await ben.get({ target: 'ana/Music/Queen/Jazz', parents: true, names: downloads[0]?.names })
      const single = await ben.api.getBatch(items.slice(0, 1), { signal })
      assert.match(downloads[0]?.path ?? '', /Queen \(ana\).Jazz$/)
      assert.equal(downloads[0]?.path, dirname(single.downloads[0]?.path ?? ''))
    })

    it("downloads an item separately if its content differs from the folder's file of the same name", async () => {
      await share(ana, 'Music', JAZZ)
      await share(ana, 'Other', ['x/other.txt'])
      const items = await selection('Music/Queen/Jazz')
      const [other] = await selection('Other/x')
      const { downloads } = await ben.api.getBatch(items.with(2, { ...items[2]!, target: other!.target }), {
        signal
      })
      assert.deepEqual(
        downloads.map(({ name, names }) => names ?? name),
        [['1.txt', '2 [live].txt'], 'other.txt']
      )
    })

    it('combines the top-level files of a public share into one download, but downloads the files of a restricted share individually', async () => {
      await share(ana, 'Music', ['1.txt', '2.txt'])
      await share(ana, 'Diary', ['May/a.txt', 'May/b.txt'], [ben.peerId])
      const items = [...(await selection('Music')), ...(await selection('Diary/May'))]
      const batch = await ben.api.getBatch(items, { signal })
      await finish(batch)
      assert.deepEqual(names(batch.downloads), ['Music', 'a.txt', 'b.txt'])
      assert.deepEqual(await saved(), ['May/a.txt', 'May/b.txt', 'Music/1.txt', 'Music/2.txt'])
    })

    it('downloads the files from the correct share when two shares have the same name', async () => {
      await share(ana, 'one/Music', ['Live/1.txt', 'Live/2.txt'])
      await share(ana, 'two/Music', ['Live/3.txt', 'Live/4.txt'])
      const hits = await eventually(async () => {
        const { hits } = await ben.search('ext:txt')
        assert.equal(hits.length, 4)
        return hits.filter(({ name }) => name >= '3')
      }, WITHIN)
      const items = hits.map(({ cid, path }) => ({
        target: cid,
        parents: true,
        listedAt: path,
        listedBy: ana.peerId
      }))
      await finish(await ben.api.getBatch(items, { signal }))
      assert.deepEqual(await saved(), ['Live/3.txt', 'Live/4.txt'])
    })

    it('downloads the files from another peer while their owner is offline', async () => {
      await share(ana, 'Music', JAZZ)
      const items = await selection('Music/Queen/Jazz')
      await ana.kill()
      await share(await net.join('cleo'), 'Mirror', JAZZ)
      await finish(await ben.api.getBatch(items, { signal }))
      assert.deepEqual(await saved(), JAZZ)
    })
  })
})
