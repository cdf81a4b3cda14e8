import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ApiServer, readCertificate, startApi } from '../../../../src/adapters/http/index.ts'
import { ApiClient } from '../../../../src/client/client.ts'
import { FakeNode } from '../../../support/fake-node.ts'
import { requires } from '../../../support/platform.ts'
import { selfSigned } from '../../../support/tls-files.ts'

const token = 'a-token'

describe('the API over TLS', function () {
  requires(this, 'openssl')
  let folder: string
  let server: ApiServer
  let certificate: string

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-tls-'))
    const tls = await readCertificate(await selfSigned(folder, 'files.example'))
    certificate = tls.own
    server = await startApi({ node: new FakeNode(), token, host: '127.0.0.1', port: 0, explicit: true, tls })
  })

  after(async () => {
    await server.close()
    await rm(folder, { recursive: true })
  })

  const statusFor = async (headers: Record<string, string>): Promise<number | undefined> => {
    const options = { ca: certificate, checkServerIdentity: () => undefined, agent: false, headers }
    const [response] = (await once(request(`${server.url}/healthz`, options).end(), 'response')) as [
      IncomingMessage
    ]
    response.resume()
    return response.statusCode
  }

  it('serves a client that pins its certificate, and is rejected by a client that pins another', async () => {
    assert.match(server.url, /^https:/)
    const signal = new AbortController().signal
    const client = (trusted: string) =>
      new ApiClient({ url: server.url, token, pid: 1, certificate: trusted }, '', signal)
    assert.ok(await client(certificate).request('GET /status'))
    const other = await readCertificate(await selfSigned(folder, 'other.example'))
    await assert.rejects(client(other.own).request('GET /status'), /certificate/)
  })

  it('uses a host name from its certificate in the login URL', async () => {
    const client = new ApiClient(
      { url: server.url, token, pid: 1, certificate },
      '',
      new AbortController().signal
    )
    const { url } = await client.request('POST /login/codes')
    assert.equal(url, `https://files.example:${new URL(server.url).port}`)
  })

  it('accepts only the names in its certificate as Host and HTTPS Origin', async () => {
    const cases: [Record<string, string>, number][] = [
      [{ host: 'files.example' }, 200],
      [{ host: 'files.example:8443', origin: 'https://files.example:8443' }, 200],
      [{ host: 'files.example', origin: 'http://files.example' }, 403],
      [{ host: 'files.example', origin: 'https://evil.example' }, 403],
      [{ host: 'evil.example', origin: 'https://evil.example' }, 403]
    ]
    for (const [headers, status] of cases)
      assert.equal(await statusFor(headers), status, JSON.stringify(headers))
  })

  it('requires a valid certificate and the matching key', async () => {
    const [one, two] = [await selfSigned(folder, 'one'), await selfSigned(folder, 'two')]
    const text = join(folder, 'text')
    await writeFile(text, 'no certificate')
    await assert.rejects(readCertificate({ cert: one.cert, key: two.key }), /does not match/)
    await assert.rejects(readCertificate({ cert: text, key: two.key }), /contains no certificate in PEM/)
    await assert.rejects(
      readCertificate({ cert: one.cert, key: text }),
      /contains no unencrypted private key/
    )
    await assert.rejects(readCertificate({ cert: one.cert, key: join(folder, 'none') }), /cannot be read/)
  })
})
