import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildApi, Sessions, SessionsFile } from '../../../../src/adapters/http/index.ts'
import type { Api } from '../../../../src/adapters/http/operations.ts'
import {
  LOGIN_CODE_TTL_MS,
  MAX_OWNER_SESSIONS,
  SESSION_TTL_MS
} from '../../../../src/adapters/http/page/sessions.ts'
import { CID } from '../../../support/api-samples.ts'
import { FakeNode } from '../../../support/fake-node.ts'
import { IS_WINDOWS } from '../../../support/platform.ts'

const TOKEN = 'a-token'

describe('web interface sessions', () => {
  let now: number
  let sessions: Sessions
  let api: Api

  beforeEach(() => {
    now = 1_000
    sessions = new Sessions({ load: async () => [], save: async () => undefined }, [], () => now)
    api = buildApi({ node: new FakeNode(), token: TOKEN, sessions })
  })

  afterEach(() => api.close())

  const post = async (url: string, token?: string, payload?: object) => {
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
    return await api.inject({ method: 'POST', url: `/api/v1${url}`, headers, payload })
  }
  const status = async (token: string) =>
    (await api.inject({ url: '/api/v1/status', headers: { authorization: `Bearer ${token}` } })).statusCode
  const login = async (): Promise<string> => {
    const { code } = (await post('/login/codes', TOKEN)).json()
    return (await post('/login', undefined, { code })).json().token
  }

  it('start with a single-use login code', async () => {
    const { code } = (await post('/login/codes', TOKEN)).json()
    assert.equal(Buffer.from(code, 'base64url').length, 16)
    const first = await post('/login', undefined, { code })
    assert.equal(first.statusCode, 200)
    assert.equal(await status(first.json().token), 200)
    assert.equal((await post('/login', undefined, { code })).statusCode, 401)
  })

  it('reject an expired or unknown login code', async () => {
    const { code } = (await post('/login/codes', TOKEN)).json()
    now += LOGIN_CODE_TTL_MS
    assert.equal((await post('/login', undefined, { code })).statusCode, 401)
    assert.equal((await post('/login', undefined, { code: 'guessed' })).statusCode, 401)
  })

  it('cannot create login codes', async () => {
    assert.equal((await post('/login/codes')).statusCode, 401)
    assert.equal((await post('/login/codes', await login())).statusCode, 403)
  })

  it('end after 30 days or on logout, which also revokes the content URLs issued to them', async () => {
    const [token, other] = [await login(), await login()]
    const { path } = (await post('/tickets', token, { target: CID })).json()
    assert.notEqual((await api.inject({ url: path })).statusCode, 401)
    assert.deepEqual((await post('/logout', token)).json(), { ended: true })
    assert.equal(await status(token), 401)
    assert.equal((await api.inject({ url: path })).statusCode, 401)
    assert.equal(await status(other), 200)
    now += SESSION_TTL_MS
    assert.equal(await status(other), 401)
    assert.equal(await status(TOKEN), 200)
  })

  it('are limited in number, evicting the oldest', async () => {
    const first = await login()
    for (let i = 0; i < MAX_OWNER_SESSIONS; i++) await login()
    assert.equal(await status(first), 401)
    assert.equal(sessions.hashes.length, MAX_OWNER_SESSIONS)
  })

  it('persist across restarts, as hashes in a file that only its owner can read', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-sessions-'))
    try {
      const earlier = await Sessions.open(new SessionsFile(folder))
      const { token } = await earlier.login(earlier.newLoginCode())
      const path = join(folder, 'sessions.json')
      if (!IS_WINDOWS) assert.equal((await stat(path)).mode & 0o777, 0o600)
      assert.ok(!(await readFile(path, 'utf8')).includes(token))
      const later = await Sessions.open(new SessionsFile(folder))
      assert.ok(later.find(token))
    } finally {
      await rm(folder, { recursive: true })
    }
  })
})
