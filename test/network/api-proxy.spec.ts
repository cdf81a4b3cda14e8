import assert from 'node:assert/strict'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startDaemon } from '../support/running-daemon.ts'

describe('the API behind a proxy', () => {
  it('accepts a forwarded client address only from a proxy in --trust-proxy', async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'p2pnode-proxy-'))
    await using ana = await startDaemon(folder.path, { trustProxy: ['172.17.0.0/16'] })
    const password = 'blue danube'
    await ana.request('POST', '/users', { name: 'ben', password, role: 'admin' })
    for (const [proxy, role] of [
      ['172.17.0.1', 'admin'],
      ['172.18.0.1', 'user']
    ]) {
      const response = await fetch(`${ana.ready.api}/api/v1/login`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'x-forwarded-for': `127.0.0.1, ${proxy}` },
        body: JSON.stringify({ user: 'ben', password })
      })
      assert.partialDeepStrictEqual(await response.json(), { role })
    }
  }).timeout(60_000)
})
