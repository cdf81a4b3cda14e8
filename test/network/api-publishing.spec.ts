/**
 * The HTTP API publishes only the files that a request specifies, and only to the audience that it specifies.
 */

import assert from 'node:assert/strict'
import { readdir, readFile, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { buildApi } from '../../src/adapters/http/index.ts'
import type { RunningNode } from '../../src/daemon.ts'
import type { Audience } from '../../src/node/api/api.ts'
import { writeTree } from '../support/file-tree.ts'
import { IS_WINDOWS } from '../support/platform.ts'
import { type Caller, serve, until } from './api-nodes.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'

describe('publishing through the API', () => {
  const resources = new AsyncDisposableStack()
  const { signal } = new AbortController()
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  let api: Caller

  before(async () => {
    nodes = resources.use(await LocalNodes.inMemory())
    ben = await nodes.start('ben')
    ana = await nodes.start('ana', [ben], { pledge: { size: 1e6, forAll: true, peers: [] } })
    api = await serve(ana.node, resources)
  })

  const withdrawAll = async (): Promise<void> => {
    for (const { id } of ana.node.shares()) await ana.node.unshare(id)
  }
  afterEach(withdrawAll)
  after(() => resources.disposeAsync())

  const announced = async (): Promise<string[]> => {
    await ana.node.scan(undefined, { signal })
    return ana.node
      .entries()
      .flatMap(({ name, mime }) => (mime === 'inode/directory' ? [] : name))
      .sort()
  }
  const drop = async (paths: string[], to: Audience, caller = api): ReturnType<Caller['call']> => {
    const stream = await caller.listen('POST', 'drops')
    await until(() => stream.text.includes('opened'))
    const id = /"id":"(\w+)"/.exec(stream.text)?.[1]
    for (const path of paths) await caller.call('PUT', `drops/${id}/files?path=${path}`, path)
    return await caller.call('POST', `drops/${id}/share`, { to })
  }

  it('resumes a partial upload at the stored offset, saves no duplicate on a retry, and publishes nothing from a cancelled upload', async () => {
    await using app = buildApi({ node: ana.node, token: 't' })
    const put = async (id: string, more = {}, payload = '') => {
      const headers = {
        authorization: 'Bearer t',
        'content-type': 'application/octet-stream',
        'upload-id': id,
        'upload-length': 6,
        ...more
      }
      const response = await app.inject({ method: 'PUT', url: '/api/v1/files?path=a.txt', headers, payload })
      return response.headers['upload-offset'] ?? response.json().path ?? response.json().code
    }
    const at = (offset: number) => ({ 'upload-offset': offset })
    assert.deepEqual(
      [await put('a'), await put('a', at(0), 'abc'), await put('a', at(4), 'ef'), await put('a', at(-1))],
      ['0', '3', '3', 'bad-input']
    )
    const path = await put('a', at(3), 'def')
    assert.deepEqual(
      [await readFile(path, 'utf8'), await put('a'), await put('a', at(0), 'abcdef')],
      ['abcdef', path, path]
    )
    await put('b', at(0), 'abc')
    await put('b', { 'upload-cancel': 1 })
    assert.equal(await put('b', at(3), 'def'), 'bad-input')
    assert.deepEqual(await announced(), ['a.txt'])
    await rm(dirname(path), { recursive: true })
  })

  it('never republishes withdrawn files as a side effect of an upload, POST /put or an encrypted replication', async () => {
    const path = await nodes.write('diary.txt', 'diary')
    for (const add of [
      () => api.call('PUT', 'files?path=passport.txt', 'passport'),
      () => api.call('PUT', 'files?path=fish.txt', 'fish'),
      () => api.call('POST', '/put', { name: 'poem.txt', content: 'poem' }),
      () => api.call('POST', 'replicas', { path, encrypt: true })
    ]) {
      await add()
      assert.equal((await announced()).length, 1)
      await withdrawAll()
    }
  })

  it('creates one share per item of a drag-and-drop upload, leaving out secrets and the files of an earlier upload with the same name', async () => {
    await drop(['trip/old.txt'], 'all')
    await withdrawAll()
    assert.equal((await drop(['.p2pignore', 'trip/draft.txt'], 'all')).status, 400)
    const { json } = await drop(['trip/new.txt', 'note.txt', 'id_rsa'], 'all')
    assert.deepEqual([json.files, json.leftOut[0].path], [2, 'id_rsa'])
    assert.deepEqual(await announced(), ['new.txt', 'note.txt'])
    assert.deepEqual(
      ana.node
        .shares()
        .map(({ name }) => name)
        .sort(),
      ['note.txt', 'trip (2)']
    )
  })

  it('shares more than 20 loose files of a drop as one folder named by date, and each dropped folder separately', async () => {
    const loose = (count: number): string[] => Array.from({ length: count }, (_, i) => `photo-${i}.txt`)
    assert.equal((await drop([...loose(20), 'id_rsa'], 'all')).json.paths.length, 20)

    const first = (await drop([...loose(21), 'id_rsa', 'keys/id_rsa', 'hike/map.txt'], 'all')).json
    const [hike, dated] = first.paths
    assert.deepEqual([first.paths.length, first.files, basename(hike)], [2, 22, 'hike'])
    assert.match(basename(dated), /^Dropped \d{4}-\d\d-\d\d$/)
    assert.deepEqual((await readdir(dated)).sort(), loose(21).sort())

    const second = (await drop(loose(22), [ben.peerId])).json
    const audienceOf = (path: string) => ana.node.shares().find(share => share.path === path)?.to
    assert.deepEqual([dated, ...second.paths].map(audienceOf), ['all', [ben.peerId]])
    assert.ok(second.alreadyPublic.includes('photo-0.txt'))
    assert.ok(!(await announced()).includes('photo-21.txt'))
  })

  it('never exposes a drag-and-drop upload through a public share when the upload has a restricted audience', async () => {
    await rm((await drop(['scan.txt'], 'all')).json.paths[0])
    assert.equal((await drop(['scan.txt'], [ben.peerId])).status, 200)
    assert.deepEqual(await announced(), [])
    await withdrawAll()
    await ana.node.share(ana.node.status().downloads)
    assert.equal((await drop(['tax.txt'], [ben.peerId])).json.field, 'to')
    assert.equal((await drop(['tax.txt'], 'lan', await api.account('cem', 'user'))).status, 403)
    assert.ok(!(await announced()).includes('tax.txt'))
  })

  it('does not publish a restricted drag-and-drop upload after it is unshared, even if a parent folder is then shared publicly', async () => {
    const { downloads } = ana.node.status()
    await drop(['salary.txt', 'clinic/scan.txt'], 'lan')
    await withdrawAll()
    await ana.node.share(join(downloads, 'dropped'))
    assert.deepEqual(await announced(), [])
    assert.equal((await drop(['hello.txt'], 'all')).status, 409)
    await withdrawAll()
    const { id } = await ana.node.share(downloads, { to: 'lan' })
    assert.equal((await drop(['salary.txt'], 'lan')).status, 409)
    await ana.node.setAudience(id, 'all')
    await drop(['hello.txt'], 'all')
    assert.deepEqual(
      (await announced()).filter(name => /salary|scan|hello/.test(name)),
      ['hello.txt']
    )
  })

  it('discards the secrets and hidden files in a drag-and-drop upload, but saves its .p2pignore file', async () => {
    const files = ['main.c', '.env', '.git/config', 'keys/id_rsa', '.p2pignore'].map(name => `app/${name}`)
    const { json } = await drop(files, 'all')
    const kept = await readdir(json.paths[0], { recursive: true })
    assert.deepEqual(kept.sort(), ['.p2pignore', 'keys', 'main.c'])
  })

  it('reports which files of a restricted drag-and-drop upload are already shared publicly', async () => {
    await drop(['menu.txt', 'cafe/map.txt'], 'all')
    // A public drop returns before its files are hashed.
    await until(async () => (await announced()).join() === 'map.txt,menu.txt')
    const { json } = await drop(['menu.txt', 'cafe/map.txt', 'cafe/rent.txt'], 'lan')
    assert.deepEqual(json.alreadyPublic, ['cafe/map.txt', 'menu.txt'])
  })

  it('reports which uploads of a removed account are still shared', async () => {
    const eva = await api.account('eva', 'user')
    await drop(['owner.txt'], 'all')
    const [kept, withdrawn] = (await drop(['a.txt', 'b.txt'], 'all', eva)).json.paths
    const added = (await eva.call('PUT', 'files?path=c.txt', 'c')).json.path
    await ana.node.unshare(withdrawn)
    assert.deepEqual((await api.call('DELETE', 'users/eva')).json.stillShared, [kept, added])
  })

  it('changes the audience of a reshared download without making it briefly public or publishing files that the user added to it', async () => {
    const album = await ben.node.share(dirname(await nodes.write('album/song.txt', 'song')))
    await ben.node.scan(album.id, { signal })
    const { path } = await getSent(ana, (await ben.node.link(album.path)).link)
    await writeTree(path, { 'my-notes.txt': 'mine' })
    await until(async () => (await announced()).length === 1)
    const route = `shares/${ana.node.shares()[0]?.id}`
    await api.call('PATCH', route, { to: [ben.peerId] })
    assert.deepEqual(await announced(), [])
    const events = await api.listen('GET', 'events')
    await api.call('PATCH', route, { to: 'lan' })
    await until(() => events.text.includes('"to":"lan"'))
    assert.doesNotMatch(events.text, /"to":"all"/)
    assert.equal((await api.call('PATCH', route, { to: 'all' })).json.reshared, true)
    assert.deepEqual(await announced(), ['song.txt'])
  })

  it('creates no download, share or permanent copy for a previewed file, but shares the file once the user downloads it', async () => {
    const { id, path } = await ben.node.share(await nodes.write('film.txt', 'film'.repeat(600_000)))
    await ben.node.scan(id, { signal })
    const { link: target } = await ben.node.link(path)
    const cem = await nodes.start('cem', [ben])
    const { data, downloads } = cem.node.status()
    for (const _ of ['fetched', 'buffered']) {
      const content = await cem.node.openContent({ target, preview: true }, { signal })
      assert.equal(Buffer.concat(await Array.fromAsync(content.read())).length, 2_400_000)
      content.close()
    }
    assert.deepEqual([cem.node.downloads(), cem.node.shares()], [[], []])
    assert.equal((await getSent(cem, target)).path, join(downloads, 'film.txt'))
    await until(() => cem.node.entries().length === 1)
    await cem.stop()
    assert.ok(!(await readdir(data)).includes('previews'))
    assert.equal((await nodes.start('cem')).node.downloads().length, 1)
  })

  it('refuses on every route to publish the home folder unless the caller confirms', async () => {
    const path = dirname(await nodes.write('home/letter.txt', 'letter'))
    using restore = new DisposableStack()
    const name = IS_WINDOWS ? 'USERPROFILE' : 'HOME'
    restore.adopt(process.env[name], home => void Object.assign(process.env, { [name]: home }))
    process.env[name] = path
    for (const route of ['shares', 'replicas', '/upload_file'])
      assert.match((await api.call('POST', route, { path })).text, /entire home folder/)
    assert.deepEqual(ana.node.shares(), [])
    assert.equal((await api.call('POST', 'shares', { path, yes: true })).status, 201)
  })

  it('refuses the `to` (audience) field on routes that would ignore it', async () => {
    const body = { path: await nodes.write('lan.txt', 'lan'), name: 'lan.txt', content: 'lan', to: 'lan' }
    for (const route of ['replicas', '/upload_file', '/put'])
      assert.equal((await api.call('POST', route, body)).json.field, 'to')
    assert.equal((await api.call('PUT', 'files?path=lan.txt&to=lan', 'lan')).json.field, 'to')
    assert.deepEqual(ana.node.shares(), [])
  })

  it('lists the `send` transfers and replicas that the node serves, without revealing transfer codes', async () => {
    const sent = await send(ana, [await nodes.write('offer.txt', 'offer')])
    await Array.fromAsync(
      ben.node.replicas.put({ path: await nodes.write('thesis.txt', 'thesis'), replicas: 1 }, { signal })
    )
    const { json, text } = await api.call('GET', 'served')
    assert.deepEqual([json.sends[0].name, json.copies[0].name], ['offer.txt', 'thesis.txt'])
    assert.ok(!text.includes(sent.code))
    sent.stop()
    assert.deepEqual((await ana.node.served()).sends, [])
  })

  it('never echoes a transfer code, decryption key or access ticket in an error', async () => {
    const code = '4821-tadpole-arachnid-shyness'
    const link = `p2pe:bafk+key=${'K'.repeat(43)}`
    for (const [method, path, body] of [
      ['POST', `content/${code}`],
      ['GET', `contents/${encodeURIComponent(link)}`],
      ['GET', `content/${code}%zz?ticket=TICKET`],
      ['GET', 'nowhere?ticket=TICKET'],
      ['GET', `dht/closest?key=${code}`],
      ['POST', 'downloads', { target: [link] }],
      ['POST', 'shares', { path: code }]
    ] as const) {
      const { status, text } = await api.call(method, path, body)
      assert.ok(status >= 400, path)
      assert.doesNotMatch(text, /arachnid|KKKK|TICKET/)
    }
  })
})
