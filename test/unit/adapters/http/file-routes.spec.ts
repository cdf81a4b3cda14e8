import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildApi, Sessions } from '../../../../src/adapters/http/index.ts'
import type { Api } from '../../../../src/adapters/http/operations.ts'
import { FakeNode } from '../../../support/fake-node.ts'

const headers = { authorization: 'Bearer a-token' }

describe('the file routes', () => {
  let node: FakeNode
  let api: Api

  beforeEach(() => {
    node = new FakeNode()
    api = buildApi({ node, token: 'a-token' })
  })

  afterEach(() => api.close())

  it('accept a large upload, but only with a token', async () => {
    const payload = Buffer.alloc(3 * 1024 * 1024, 1)
    const type = { 'content-type': 'application/octet-stream' }
    const url = '/api/v1/files?path=Iceland%2Flake.jpg'
    const response = await api.inject({ method: 'PUT', url, headers: { ...headers, ...type }, payload })
    assert.equal(response.statusCode, 201)
    assert.equal(response.json().size, payload.length)
    assert.deepEqual(node.calls, [['addFile', 'Iceland/lake.jpg']])
    assert.equal((await api.inject({ method: 'PUT', url, headers: type, payload })).statusCode, 401)
  })

  it('request replicas of an uploaded file if the `replicas` parameter is set', async () => {
    const type = { 'content-type': 'application/octet-stream' }
    const url = '/api/v1/files?path=lake.jpg&replicas=2'
    const response = await api.inject({ method: 'PUT', url, headers: { ...headers, ...type }, payload: 'x' })
    assert.equal(response.statusCode, 201)
    assert.deepEqual([response.json().replica.name, response.json().replica.wanted], ['lake.jpg', 2])
  })

  it('let only an administrator upload to a group folder, and refuse the replicas parameter for group folder uploads', async () => {
    const sessions = new Sessions({ load: async () => [], save: async () => undefined })
    await api.close()
    api = buildApi({ node, token: 'a-token', sessions })
    await api.ready()
    const { token } = await sessions.create({ user: 'ben', role: 'user' })
    const put = async (bearer: string, more = ''): Promise<number> => {
      const headers = { authorization: `Bearer ${bearer}`, 'content-type': 'application/octet-stream' }
      const url = `/api/v1/files?path=lake.jpg&groupFolder=f1${more}`
      return (await api.inject({ method: 'PUT', url, headers, payload: 'x' })).statusCode
    }
    assert.deepEqual(
      [await put(token), await put('a-token', '&replicas=2'), await put('a-token')],
      [403, 400, 201]
    )
  })

  it('list a folder with subfolders first, in pages, and without hidden files @slow', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-folders-'))
    try {
      await mkdir(join(folder, 'music'))
      for (const name of ['a.txt', '.secret']) await writeFile(join(folder, name), 'x')
      const list = (path: string) => api.inject({ url: '/api/v1/folders', query: { path }, headers })
      const { entries, parent } = (await list(folder)).json()
      assert.equal(parent, tmpdir())
      assert.deepEqual(
        entries.map(({ name, isFolder }: { name: string; isFolder: boolean }) => [name, isFolder]),
        [
          ['music', true],
          ['a.txt', false]
        ]
      )

      for (let i = 0; i < 1_001; i++) await mkdir(join(folder, `z${i}`))
      const first = (await list(folder)).json()
      const query = { path: folder, offset: '1000' }
      const rest = (await api.inject({ url: '/api/v1/folders', query, headers })).json()
      assert.deepEqual(
        [first.more, rest.more, rest.entries.map(({ name }: { name: string }) => name)],
        [3, 0, ['z998', 'z999', 'a.txt']]
      )

      assert.equal((await list(join(folder, 'gone'))).json().field, 'path')
      assert.equal((await list('music')).json().field, 'path')
      assert.equal((await api.inject({ url: '/api/v1/folders' })).statusCode, 401)
    } finally {
      await rm(folder, { recursive: true })
    }
  })
})
