import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildApi, Sessions } from '../../../../src/adapters/http/index.ts'
import type { Api } from '../../../../src/adapters/http/operations.ts'
import { FakeNode } from '../../../support/fake-node.ts'

const headers = { authorization: 'Bearer a-token' }

describe('files for a browser', () => {
  let node: FakeNode
  let api: Api

  beforeEach(() => {
    node = new FakeNode()
    api = buildApi({ node, token: 'a-token' })
  })

  afterEach(() => api.close())

  it('takes a body of any length, and only from who may', async () => {
    const payload = Buffer.alloc(3 * 1024 * 1024, 1)
    const type = { 'content-type': 'application/octet-stream' }
    const url = '/api/v1/files?path=Iceland%2Flake.jpg'
    const answer = await api.inject({ method: 'PUT', url, headers: { ...headers, ...type }, payload })
    assert.equal(answer.statusCode, 201)
    assert.equal(answer.json().size, payload.length)
    assert.deepEqual(node.asked, [['addFile', 'Iceland/lake.jpg']])
    assert.equal((await api.inject({ method: 'PUT', url, headers: type, payload })).statusCode, 401)
  })

  it('has other nodes keep copies of what it takes, when it is asked to', async () => {
    const type = { 'content-type': 'application/octet-stream' }
    const url = '/api/v1/files?path=lake.jpg&replicas=2'
    const answer = await api.inject({ method: 'PUT', url, headers: { ...headers, ...type }, payload: 'x' })
    assert.equal(answer.statusCode, 201)
    assert.deepEqual([answer.json().replica.name, answer.json().replica.wanted], ['lake.jpg', 2])
  })

  it('lets only an administrator add to a group folder, and stores no copies of that file', async () => {
    const sessions = new Sessions({ load: async () => [], save: async () => undefined })
    await api.close()
    api = buildApi({ node, token: 'a-token', sessions })
    await api.ready()
    const { token } = await sessions.begin({ user: 'ben', role: 'user' })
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

  it('lists a folder: folders first, nothing that is hidden', async () => {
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
      assert.equal((await list(join(folder, 'gone'))).json().field, 'path')
      assert.equal((await list('music')).json().field, 'path')
      assert.equal((await api.inject({ url: '/api/v1/folders' })).statusCode, 401)
    } finally {
      await rm(folder, { recursive: true })
    }
  })
})
