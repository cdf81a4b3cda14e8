import assert from 'node:assert/strict'
import { buildApi, newToken } from '../../../../src/adapters/http/index.ts'
import { parseOrigin } from '../../../../src/node/api/typed-values.ts'
import { FakeNode } from '../../../support/fake-node.ts'

describe('--api-origin', () => {
  const cases = [
    ['http://192.168.1.20:4800', 'http://192.168.1.20:4800'],
    ['https://Files.example.org:443/p2p/', 'https://files.example.org/p2p']
  ] as const
  for (const [given, url] of cases)
    it(`admits ${given}, and no other host or origin`, async () => {
      const token = newToken()
      await using app = buildApi({ node: new FakeNode(), token, origin: parseOrigin('--api-origin', given) })
      const { host, origin } = new URL(url)
      const request = (headers: Record<string, string>) =>
        app.inject({
          method: 'POST',
          url: '/api/v1/login/codes',
          headers: { authorization: `Bearer ${token}`, ...headers }
        })
      assert.equal((await request({ host, origin })).json().url, url)
      // A proxy may send the address of the node as Host.
      assert.equal((await request({ host: '127.0.0.1:4800', origin })).json().url, url)
      assert.equal((await request({ host, origin: 'http://192.168.1.21:4800' })).statusCode, 403)
      assert.match((await request({ host: '192.168.1.21:4800' })).json().message, /--api-origin/)
    })

  it('accepts only an HTTP(S) URL without credentials, query or fragment', () => {
    for (const text of ['files.example', 'ftp://a', 'https://me@a', 'https://a/?b', 'https://a/#b'])
      assert.throws(() => parseOrigin('--api-origin', text), /--api-origin must be/)
  })
})
