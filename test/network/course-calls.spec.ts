/**
 * Tests the course-project API endpoints and the DHT views on real nodes.
 */
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { buildApi } from '../../src/adapters/http/index.ts'
import type { Api } from '../../src/adapters/http/operations.ts'
import { createNode, type RunningNode } from '../../src/daemon.ts'
import type { DhtPeer, Ring } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'

const WITHIN = 30_000

describe('the HTTP API for course projects', function () {
  this.timeout(120_000)
  let folder: string
  const running: RunningNode[] = []
  const apis: Api[] = []

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-course-'))
    for (const name of ['ana', 'bob', 'eve']) {
      const bootstrap = running.flatMap(({ node }) => node.status().addresses.slice(0, 1))
      const folders = { data: join(folder, name), downloads: join(folder, `${name}-downloads`) }
      const instance = await createNode({
        ...folders,
        name,
        bootstrap,
        lan: false,
        listen: ['/ip4/127.0.0.1/tcp/0']
      })
      running.push(instance)
      apis.push(buildApi({ node: instance.node, token: name }))
    }
    const areAllKnown = async () =>
      running.every(({ node }) => node.peers().length === 2 && node.dht.table().peers.length === 2)
    await eventually(areAllKnown, { within: WITHIN, what: 'nodes that know one another' })
  })

  after(async () => {
    await Promise.all(apis.map(api => api.close()))
    await Promise.all(running.map(instance => instance.stop()))
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  /** Sends a GET request if there are no fields, otherwise a POST request with a form, as `curl -d` does. */
  const call = async (at: number, name: string, fields?: Record<string, string>) => {
    const authorization = `Bearer ${['ana', 'bob', 'eve'][at]}`
    const form = { 'content-type': 'application/x-www-form-urlencoded' }
    const response = await apis[at]?.inject({
      method: fields === undefined ? 'GET' : 'POST',
      url: name,
      headers: { authorization, ...(fields && form) },
      ...(fields && { payload: String(new URLSearchParams(fields)) })
    })
    return { status: response?.statusCode, body: response?.json() }
  }

  it('stores a text with /put on one node, and returns it by name with /get on another', async () => {
    // This folder's path is a prefix of the path of the folder in which the text is stored.
    const other = await mkdir(join(folder, 'ana-down'), { recursive: true })
    assert.equal((await call(0, '/upload_file', { path: other as string })).status, 200)
    const put = await call(0, '/put', { name: 'lake.txt', content: 'cold and clear' })
    assert.deepEqual([put.status, put.body.size], [200, 14])
    const isAvailable = async () => (await call(1, '/get?file=lake.txt')).status === 200
    await eventually(isAvailable, { within: WITHIN, what: 'the text at the other node' })
    const { body } = await call(1, '/get', { file: 'lake.txt' })
    assert.deepEqual([body.content, body.cid], ['cold and clear', put.body.cid])
    assert.equal((await call(1, '/search?query=lake')).body.hits[0].name, 'lake.txt')
    assert.ok(
      (await call(0, '/show_files')).body.files.some((file: { name: string }) => file.name === 'lake.txt')
    )
    const download = await call(2, '/download_file', { file: put.body.cid })
    await eventually(async () => running[2]?.node.downloads()[0]?.state === 'done', {
      within: WITHIN,
      what: 'the download'
    })
    assert.equal(await readFile(download.body.path, 'utf8'), 'cold and clear')
    assert.equal((await call(1, '/get?file=nowhere.txt')).status, 404)
  })

  it('reports successors and predecessors that arrange the nodes in a ring', async () => {
    const ids = running.map(({ peerId }) => peerId)
    for (const [i, id] of ids.entries()) {
      const { successor } = (await call(i, '/get_successor')).body as Ring
      const next = ids.indexOf(successor?.peerId ?? '')
      const { predecessor } = (await call(next, '/get_predecessor')).body as Ring
      assert.equal(predecessor?.peerId, id)
      const { peers } = (await call(i, '/finger_table')).body as Ring
      assert.deepEqual(
        peers.map(({ peerId }) => peerId).toSorted(),
        ids.filter(other => other !== id).toSorted()
      )
    }
  })

  it('queries the DHT for the peers closest to a key, and for the providers of a cid', async () => {
    const { body } = await call(0, `/api/v1/dht/closest?key=${running[1]?.peerId}`)
    assert.equal(body.peers[0].peerId, running[1]?.peerId)
    const cid = (await call(0, '/index')).body.files[0].cid
    const { status, body: found } = await call(2, `/api/v1/dht/providers?cid=${cid}`)
    assert.equal(status, 200)
    assert.ok((found.peers as DhtPeer[]).every(({ id }) => /^[0-9a-f]{64}$/.test(id)))
    assert.equal((await call(0, '/api/v1/dht/providers?cid=lake')).status, 400)
  })

  /** Posts a multipart form, as `curl -F` does. `truncateBy` drops bytes from the end. */
  const postForm = async (name: string, parts: [string, string | File][], truncateBy = 0, token = 'ana') => {
    const form = new FormData()
    for (const [field, value] of parts) form.append(field, value)
    const request = new Request('http://localhost', { method: 'POST', body: form })
    const bytes = Buffer.from(await request.arrayBuffer())
    const headers = { authorization: `Bearer ${token}`, 'content-type': request.headers.get('content-type')! }
    const response = await apis[0]!.inject({
      method: 'POST',
      url: name,
      headers,
      payload: bytes.subarray(0, bytes.length - truncateBy)
    })
    return { status: response.statusCode, body: response.json() }
  }
  const namesAt = async (at: number): Promise<string[]> =>
    (await call(at, '/index')).body.files.map(({ name }: { name: string }) => name)

  it('shares the files of a multipart form, and lists them at a neighbour', async () => {
    const name = 'año nuevo, día 1 - a b c d e f g h i j k.txt'
    const files = [new File(['feliz'], name), new File([new Uint8Array(3e6)], 'zeros.bin')]
    const { status, body } = await postForm('/upload_file', [
      ['file', files[0]!],
      ['peer_id', '7'],
      ['file', files[1]!]
    ])
    assert.equal(status, 200, JSON.stringify(body))
    assert.deepEqual(
      body.files.map(({ name, size }: File) => [name, size]),
      [
        [name, 5],
        ['zeros.bin', 3e6]
      ]
    )
    assert.deepEqual(body.ignored, ['peer_id'])
    const isListed = async () => {
      const { neighbors } = (await call(1, '/update_neighbors')).body
      const { entries } = neighbors.find(({ nickname }: { nickname: string }) => nickname === 'ana')
      return entries.some((entry: File) => entry.name === name)
    }
    await eventually(isListed, { within: WITHIN, what: 'the file in the list of neighbours' })
    assert.equal((await call(1, '/get', { filename: name })).body.content, 'feliz')
  })

  it('shares nothing from a multipart form that is truncated, or whose `to` (audience) field comes after the file', async () => {
    const file = new File(['private'.repeat(100)], 'passport.txt')
    assert.equal((await postForm('/upload_file', [['file', file]], 200)).status, 400)
    assert.equal(
      (
        await postForm('/put', [
          ['file', file],
          ['to', 'lan']
        ])
      ).body.field,
      'to'
    )
    assert.deepEqual((await postForm('/index', [['file', file]])).body.ignored, ['file'])
    assert.ok(!(await namesAt(0)).includes('passport.txt'))
  })

  it('lets a user upload a file, but not share a path', async () => {
    const account = { name: 'uma', password: 'blue danube' }
    await apis[0]!.inject({
      method: 'POST',
      url: '/api/v1/users',
      headers: { authorization: 'Bearer ana' },
      payload: account
    })
    const { token } = (await call(0, '/login', { username: 'uma', password: account.password })).body
    assert.equal((await postForm('/upload_file', [['path', folder]], 0, token)).status, 403)
    assert.equal(
      (await postForm('/upload_file', [['file', new File(['x'], 'uma.txt')]], 0, token)).status,
      200
    )
  })

  it('connects to a peer by HOST:PORT, and by separate ip and port fields', async () => {
    const port = running[1]!.node.status().addresses[0]!.split('/')[4]!
    const forms: Record<string, string>[] = [{ address: `127.0.0.1:${port}` }, { ip: '127.0.0.1', port }]
    for (const fields of forms)
      assert.equal((await call(0, '/register_peer', fields)).body.peerId, running[1]!.peerId)
  })

  it('looks up all distinct files with a given name, without renumbering the results of the last search', async () => {
    for (const at of [0, 1]) await call(at, '/put', { filename: 'Twin.txt', content: `of node ${at}` })
    const { row, cid } = (await call(2, '/search_file?filename=lake.txt')).body.hits[0]
    const hasBoth = async () => (await call(2, '/api/v1/lookup?name=twin.txt')).body.files.length === 2
    await eventually(hasBoth, { within: WITHIN, what: 'both files' })
    assert.deepEqual((await call(2, '/api/v1/lookup?name=win.txt')).body.files, [])
    const content = await running[2]!.node.openContent(
      { target: `${row}` },
      { signal: AbortSignal.timeout(WITHIN) }
    )
    content.close()
    assert.equal(content.cid, cid)
  })

  it('finds content under each of its names, and returns non-UTF-8 bytes intact', async () => {
    const file = new File([Buffer.from('año', 'latin1')], 'latin.txt')
    for (const _ of [1, 2]) await postForm('/upload_file', [['file', file]])
    for (const filename of ['latin.txt', 'latin (2).txt']) {
      const { name, base64 } = (await call(0, '/get', { filename })).body
      assert.deepEqual([name, base64], [filename, 'YfFv'])
    }
  })

  it('refuses a deeply nested body', async () => {
    const headers = { authorization: 'Bearer ana', 'content-type': 'application/json' }
    const payload = `{"path":${'['.repeat(20_000)}${']'.repeat(20_000)}}`
    const response = await apis[0]!.inject({ method: 'POST', url: '/api/v1/shares', headers, payload })
    assert.deepEqual([response.statusCode, /nested/.test(response.body)], [400, true])
  })

  it('aborts an endless upload when the node stops', async () => {
    const folders = { data: join(folder, 'slow'), downloads: join(folder, 'slow-downloads') }
    const slow = await createNode({ ...folders, lan: false, listen: '127.0.0.1:0' })
    const { signal } = new AbortController()
    const { value } = await slow.node.drops.open({ signal })[Symbol.asyncIterator]().next()
    const begun = Promise.withResolvers<void>()
    const bytes = (async function* () {
      for (;;) yield await wait(20, Buffer.alloc(1)).finally(begun.resolve)
    })()
    const refused = assert.rejects(
      slow.node.drops.add(value.id, { path: 'a.bin', bytes }, { signal }),
      /stopping/
    )
    await begun.promise
    await slow.stop()
    await refused
  })

  it('accepts passwords by POST only', async () => {
    assert.equal((await call(0, '/login?user=ana&password=blue')).status, 405)
    assert.equal((await call(0, '/login', { user: 'ana', password: 'blue' })).status, 401)
  })
})
