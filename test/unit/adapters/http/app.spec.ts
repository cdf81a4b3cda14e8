import assert from 'node:assert/strict'
import type { InjectOptions } from 'fastify'
import { buildApi } from '../../../../src/adapters/http/index.ts'
import type { Api } from '../../../../src/adapters/http/operations.ts'
import { aDownload, aHit, anEntry, CID, hitsToOrder, PEER } from '../../../support/api-samples.ts'
import { FakeNode } from '../../../support/fake-node.ts'

const TOKEN = 'a-token'

describe('the HTTP API', () => {
  let node: FakeNode
  let api: Api

  beforeEach(() => {
    node = new FakeNode()
    api = buildApi({ node, token: TOKEN })
  })

  afterEach(() => api.close())

  it('names the command that opens the page only to a browser on this machine', async () => {
    await using local = buildApi({ node, token: TOKEN, host: '192.0.2.1', openCommand: '/opt/p2pnode open' })
    const commandFor = async (options: InjectOptions) =>
      (await local.inject({ url: '/open-command', ...options })).json().command

    assert.equal(await commandFor({}), '/opt/p2pnode open')
    assert.equal(await commandFor({ remoteAddress: '192.0.2.7' }), 'p2pnode open')
    assert.equal(await commandFor({ headers: { 'x-forwarded-for': '192.0.2.7' } }), 'p2pnode open')
  })

  const request = async (method: InjectOptions['method'], url: string, given: InjectOptions = {}) => {
    const headers = { authorization: `Bearer ${TOKEN}`, ...given.headers }
    const response = await api.inject({ ...given, method, url, headers })
    return {
      status: response.statusCode,
      body: response.body,
      headers: response.headers,
      json: () => response.json()
    }
  }
  const events = (body: string) =>
    body
      .split('\n')
      .filter(line => line.startsWith('data: '))
      .map(line => JSON.parse(line.slice(6)))

  describe('access control', () => {
    const cases: { name: string; url?: string; headers: Record<string, string>; status: number }[] = [
      { name: 'admits a request with the token', headers: { authorization: `Bearer ${TOKEN}` }, status: 200 },
      { name: 'refuses a request without a token', headers: {}, status: 401 },
      {
        name: 'refuses a request with a wrong token',
        headers: { authorization: 'Bearer a-tokem' },
        status: 401
      },
      { name: 'requires the token for unknown routes', url: '/api/v1/nothing', headers: {}, status: 401 },
      {
        name: 'requires the token for the OpenAPI document',
        url: '/api/v1/openapi.json',
        headers: {},
        status: 401
      },
      { name: 'serves healthz without a token', url: '/healthz', headers: {}, status: 200 },
      { name: 'serves readyz without a token', url: '/readyz', headers: {}, status: 200 },
      {
        name: 'refuses a foreign Host header',
        headers: { host: 'evil.example', authorization: `Bearer ${TOKEN}` },
        status: 403
      },
      {
        name: 'refuses a foreign Host header on healthz',
        url: '/healthz',
        headers: { host: 'evil.example' },
        status: 403
      },
      {
        name: 'refuses a host name that only starts with a loopback address',
        url: '/healthz',
        headers: { host: '127.0.0.1.evil.example' },
        status: 403
      },
      {
        name: 'admits the IPv4 loopback address',
        url: '/healthz',
        headers: { host: '127.0.0.1:4800' },
        status: 200
      },
      {
        name: 'admits the IPv6 loopback address',
        url: '/healthz',
        headers: { host: '[::1]:4800' },
        status: 200
      },
      {
        name: 'admits its own origin',
        url: '/healthz',
        headers: { host: 'localhost:1', origin: 'http://localhost:1' },
        status: 200
      },
      {
        name: 'refuses another origin',
        url: '/healthz',
        headers: { host: 'localhost:1', origin: 'http://localhost:2' },
        status: 403
      },
      { name: 'refuses the null origin', url: '/healthz', headers: { origin: 'null' }, status: 403 }
    ]
    for (const { name, url = '/api/v1/status', headers, status } of cases) {
      it(name, async () => {
        const response = await api.inject({ url, headers })
        assert.equal(response.statusCode, status)
        if (status !== 200) assert.equal(response.json().type, 'error')
      })
    }
  })

  it('wraps each list in an object with one key, such as `shares` for GET /shares', async () => {
    node.running.push(aDownload())
    for (const name of ['shares', 'entries', 'downloads', 'uploads', 'peers', 'wants']) {
      const { status, json } = await request('GET', `/api/v1/${name}`)
      assert.equal(status, 200)
      assert.deepEqual(Object.keys(json()), [name])
      assert.ok(Array.isArray(json()[name]))
    }
    assert.deepEqual((await request('GET', '/api/v1/doctor')).json().checks.length, 1)
  })

  it('adds and removes saved searches, and creates links', async () => {
    const { status, json } = await request('POST', '/api/v1/wants', {
      payload: { text: 'summer', get: true }
    })
    assert.deepEqual([status, json().id, json().get], [201, 'w1', true])
    assert.equal((await request('DELETE', '/api/v1/wants/w1')).status, 200)
    assert.equal((await request('DELETE', '/api/v1/wants/w1')).status, 404)
    assert.equal((await request('POST', '/api/v1/wants', { payload: { text: '' } })).status, 400)
    assert.equal((await request('GET', `/api/v1/link?target=${anEntry().cid}`)).json().cid, anEntry().cid)
  })

  it('returns a long list of entries in full', async () => {
    node.own = Array.from({ length: 1_000 }, (_, i) => anEntry({ name: `${i}.txt` }))
    assert.deepEqual((await request('GET', '/api/v1/entries')).json(), { entries: node.own })
  })

  it('adds a share, and accepts its path as the identifier to remove it', async () => {
    const shared = await request('POST', '/api/v1/shares', { payload: { path: '/home/ana/music' } })
    assert.equal(shared.status, 201)
    assert.equal(shared.json().id, 's1')
    assert.equal((await request('POST', '/api/v1/shares/scan')).status, 200)
    const removed = await request('DELETE', `/api/v1/shares/${encodeURIComponent('/home/ana/music')}`)
    assert.equal(removed.status, 200)
    assert.deepEqual(node.shareList, [])
  })

  describe('returns an error response for', () => {
    const cases: [string, InjectOptions['method'], string, object | undefined, number, object][] = [
      [
        'a search whose ttl is out of range',
        'GET',
        '/api/v1/search?text=a&ttl=9',
        undefined,
        400,
        { field: 'ttl' }
      ],
      ['a search without words', 'GET', '/api/v1/search', undefined, 400, { field: 'text' }],
      [
        'a search text that is too long',
        'GET',
        `/api/v1/search?text=${'a'.repeat(1025)}`,
        undefined,
        400,
        { field: 'text' }
      ],
      [
        'a request to share a relative path',
        'POST',
        '/api/v1/shares',
        { path: 'music' },
        400,
        { field: 'path' }
      ],
      ['a request without a body', 'POST', '/api/v1/peers', undefined, 400, { code: 'bad-input' }],
      [
        'input that the node rejects',
        'GET',
        '/api/v1/search?text=refused',
        undefined,
        400,
        { field: 'text' }
      ],
      [
        'a request to remove an unknown share',
        'DELETE',
        '/api/v1/shares/s9',
        undefined,
        404,
        { code: 'not-found' }
      ],
      [
        'a download without a source',
        'POST',
        '/api/v1/downloads',
        { target: 'nobody' },
        504,
        { code: 'no-source' }
      ],
      [
        'a request to browse an unreachable peer',
        'GET',
        '/api/v1/browse/x',
        undefined,
        504,
        { code: 'unreachable' }
      ],
      [
        'a body over 64 KiB',
        'POST',
        '/api/v1/peers',
        { address: 'a'.repeat(65_536) },
        413,
        { code: 'too-large' }
      ]
    ]
    for (const [name, method, url, payload, status, fields] of cases) {
      it(name, async () => {
        const response = await request(method, url, payload === undefined ? {} : { payload })
        assert.equal(response.status, status)
        assert.equal(response.json().type, 'error')
        assert.partialDeepStrictEqual(response.json(), fields)
      })
    }
  })

  // RFC 9457, section 3.
  it('returns problem details, as application/problem+json if the client accepts it', async () => {
    const url = '/api/v1/downloads/d9'
    const usual = await request('DELETE', url)
    assert.match(String(usual.headers['content-type']), /^application\/json/)
    const message = 'there is no download d9'
    assert.deepEqual(usual.json(), {
      type: 'error',
      code: 'not-found',
      message,
      title: 'Not Found',
      status: 404,
      detail: message
    })
    const accept = 'application/problem+json, application/json'
    const { headers } = await request('DELETE', url, { headers: { accept } })
    assert.match(String(headers['content-type']), /^application\/problem\+json/)
  })

  it('names the field, the value and a valid example in validation errors', async () => {
    const { message } = (await request('GET', '/api/v1/search?text=a&ttl=9')).json()
    assert.match(message, /^ttl: .*7.*, got "9"; for example: 4$/)
  })

  it('returns an error status instead of a stream if the request fails immediately', async () => {
    const response = await request('GET', '/api/v1/search?text=refused', {
      headers: { accept: 'text/event-stream' }
    })
    assert.equal(response.status, 400)
  })

  it('streams a search to clients that accept text/event-stream', async () => {
    node.hits = [aHit(), aHit({ row: 2, name: 'b\nc' })]
    const response = await request('GET', '/api/v1/search?text=a&wide=true&limit=5', {
      headers: { accept: 'text/event-stream' }
    })
    assert.match(String(response.headers['content-type']), /^text\/event-stream/)
    assert.deepEqual(
      events(response.body).map(event => event.type),
      ['hit', 'hit', 'done']
    )
    assert.deepEqual(node.calls, [['search', { text: 'a', wide: true, limit: 5 }]])
  })

  it('returns a search as one JSON object to other clients', async () => {
    const { hits, done } = (await request('GET', '/api/v1/search?text=a')).json()
    assert.deepEqual(hits, [aHit()])
    assert.equal(done.type, 'done')
  })

  it('sorts the hits of a JSON search response by result number, but lists a hit last if all its providers deny having the file', async () => {
    node.hits = hitsToOrder()
    const { hits } = (await request('GET', '/api/v1/search?text=a')).json()
    assert.deepEqual(hits, [node.hits[1], node.hits[2], node.hits[0]])
  })

  it('starts a download in the background, and responds with 202', async () => {
    const response = await request('POST', '/api/v1/downloads', {
      payload: { target: CID, output: '/tmp/x' }
    })
    assert.equal(response.status, 202)
    assert.deepEqual(response.json(), aDownload({ path: '/tmp/x' }))
  })

  it('streams a download as server-sent events that end with `done` or with the error', async () => {
    const headers = { accept: 'text/event-stream' }
    const good = await request('POST', '/api/v1/downloads', { payload: { target: CID }, headers })
    assert.deepEqual(
      events(good.body).map(event => event.type),
      ['progress', 'done']
    )
    const bad = await request('POST', '/api/v1/downloads', { payload: { target: 'broken' }, headers })
    assert.deepEqual(events(bad.body).at(-1), { type: 'error', code: 'bad-content', message: 'wrong bytes' })
  })

  it('pauses, resumes and removes downloads', async () => {
    node.running.push(aDownload())
    assert.equal((await request('POST', '/api/v1/downloads/d1/pause')).json().state, 'paused')
    assert.equal((await request('POST', '/api/v1/downloads/d1/resume')).json().state, 'downloading')
    assert.equal((await request('DELETE', '/api/v1/downloads/d1')).status, 200)
  })

  it('lists the entries of a peer, as one object or as events', async () => {
    assert.deepEqual((await request('GET', `/api/v1/browse/${PEER}`)).json(), { entries: node.own })
    const { body } = await request('GET', `/api/v1/browse/${PEER}`, {
      headers: { accept: 'text/event-stream' }
    })
    assert.deepEqual(events(body), [
      { type: 'entry', ...anEntry() },
      { type: 'done', entries: 1 }
    ])
  })

  it('replays the events after Last-Event-ID', async () => {
    node.eventLog = [1, 2, 3].map(() => ({ type: 'neighbour:left', peerId: PEER, nickname: 'bob' }))
    const { body } = await request('GET', '/api/v1/events', { headers: { 'last-event-id': '2' } })
    assert.match(body, /\nid: 3\nevent: neighbour:left\n/)
    assert.deepEqual(events(body), [{ type: 'neighbour:left', peerId: PEER, nickname: 'bob', at: 1_000 }])
  })

  // HTML Living Standard, 9.2.3: an EventSource reconnects to its original URL and sends the header.
  it('prefers Last-Event-ID to the since parameter', async () => {
    node.eventLog = [1, 2, 3].map(() => ({ type: 'neighbour:left', peerId: PEER, nickname: 'bob' }))
    const url = '/api/v1/events?since=1'
    assert.equal(events((await request('GET', url)).body).length, 2)
    const { body } = await request('GET', url, { headers: { 'last-event-id': '2' } })
    assert.equal(events(body).length, 1)
  })

  it('sends a `failed` event before the final `error` event, whose name EventSource also uses for connection errors', async () => {
    const headers = { accept: 'text/event-stream' }
    const { body } = await request('POST', '/api/v1/downloads', { payload: { target: 'broken' }, headers })
    const data = 'data: {"type":"error","code":"bad-content","message":"wrong bytes"}'
    assert.ok(body.endsWith(`event: failed\n${data}\n\nevent: error\n${data}\n\n`), body)
  })

  // RFC 9110, 15.5.6: a 405 response lists the methods that the resource supports.
  it('lists the allowed methods of a route in a 405 response', async () => {
    const cases: [InjectOptions['method'], string, string][] = [
      ['PUT', '/api/v1/shares?x=1', 'GET, POST'],
      ['GET', '/api/v1/shares/scan', 'PATCH, DELETE, POST'],
      ['POST', `/api/v1/content/${CID}`, 'GET, HEAD'],
      ['DELETE', '/api/v1/openapi.json', 'GET']
    ]
    for (const [method, url, allow] of cases) {
      const { status, headers, json } = await request(method, url)
      assert.deepEqual([status, headers.allow, json().code], [405, allow, 'method-not-allowed'])
    }
    for (const url of ['/api/v1/nothing', '/api/v1/openapixjson', '/api/v1/shares/a/b'])
      assert.equal((await request('PUT', url)).status, 404)
    assert.equal((await api.inject({ method: 'PUT', url: '/api/v1/shares' })).statusCode, 401)
  })

  it('connects to and disconnects from a peer', async () => {
    const address = '/ip4/10.0.0.1/tcp/1'
    assert.deepEqual((await request('POST', '/api/v1/peers', { payload: { address } })).json(), {
      peerId: PEER,
      address
    })
    assert.equal((await request('DELETE', '/api/v1/peers/ana~7f3k')).status, 200)
    assert.deepEqual(node.calls.at(-1), ['disconnect', 'ana~7f3k'])
  })

  it('responds with 202 to a request to stop the node', async () => {
    assert.equal((await request('POST', '/api/v1/leave')).status, 202)
  })

  it('responds with 503 on /readyz and 200 on /healthz while the node cannot report its status', async () => {
    node.status = () => {
      throw new Error('stopped')
    }
    assert.equal((await api.inject('/readyz')).statusCode, 503)
    assert.equal((await api.inject('/healthz')).statusCode, 200)
  })

  it('serves its OpenAPI document', async () => {
    const { paths, components } = (await request('GET', '/api/v1/openapi.json')).json()
    assert.ok(paths['/api/v1/search'].get.responses['200'].content['text/event-stream'])
    assert.ok(components.schemas.Hit)
    // OpenAPI 3.1, Request Body Object.
    const required = ['/shares/scan', '/shares'].map(
      path => paths[`/api/v1${path}`].post.requestBody.required
    )
    assert.deepEqual(required, [false, true])
    assert.equal(paths['/api/v1/values'].delete.requestBody.required, false)
  })
})
