import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { connect } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { type ApiServer, newToken, startApi } from '../../../../src/adapters/http/index.ts'
import type { NodeError } from '../../../../src/node/api/errors.ts'
import { FakeNode } from '../../../support/fake-node.ts'

describe('the API server', () => {
  const token = newToken()
  const servers: ApiServer[] = []
  let node: FakeNode

  const start = async (given: { port: number; explicit: boolean; heartbeatMs?: number }) => {
    const server = await startApi({ node, token, host: '127.0.0.1', ...given })
    servers.push(server)
    return server
  }
  const listen = async (server: ApiServer) => {
    const headers = { authorization: `Bearer ${token}` }
    const [response] = (await once(
      request(`${server.url}/api/v1/events`, { headers }).end(),
      'response'
    )) as [IncomingMessage]
    return response
  }

  beforeEach(() => {
    node = new FakeNode()
    node.endless = true
  })

  afterEach(async () => {
    await Promise.all(servers.splice(0).map(server => server.close()))
  })

  const bad: [name: string, request: string, status: number, code: string][] = [
    ['a non-HTTP request', 'nonsense\r\n\r\n', 400, 'bad-input'],
    ['a URL that cannot be decoded', 'GET /api/v1/%zz HTTP/1.1\r\nhost: localhost\r\n\r\n', 400, 'bad-input'],
    ['oversized headers', `GET / HTTP/1.1\r\nx: ${'x'.repeat(100_000)}\r\n\r\n`, 431, 'too-large'],
    [
      'an oversized path parameter',
      `GET /api/v1/content/${'x'.repeat(10_000)} HTTP/1.1\r\nhost: localhost\r\n\r\n`,
      400,
      'bad-input'
    ]
  ]
  for (const [name, text, status, code] of bad) {
    it(`responds to ${name} with the standard error body`, async () => {
      const { url } = await start({ port: 0, explicit: true })
      const socket = connect(Number(new URL(url).port), '127.0.0.1')
      socket.end(text)
      const raw = await readText(socket)
      const [head = '', body = ''] = raw.split('\r\n\r\n')
      assert.match(head, new RegExp(`^HTTP/1.1 ${status} `))
      const { message, ...rest } = JSON.parse(body)
      assert.partialDeepStrictEqual(rest, { type: 'error', code, status, detail: message })
      assert.ok(message.length > 0)
    })
  }

  it('falls back to another port if the port is in use and was not set explicitly', async () => {
    const first = await start({ port: 0, explicit: true })
    const second = await start({ port: Number(new URL(first.url).port), explicit: false })
    assert.notEqual(second.url, first.url)
  })

  it('fails if an explicitly set port is in use', async () => {
    const first = await start({ port: 0, explicit: true })
    const port = Number(new URL(first.url).port)
    await assert.rejects(start({ port, explicit: true }), (error: NodeError) => {
      assert.partialDeepStrictEqual(error.fault, { code: 'bad-input', field: 'api' })
      assert.match(error.message, new RegExp(`127.0.0.1:${port}: the port is in use`))
      return true
    })
  })

  it("aborts the node's event stream when the client disconnects", async () => {
    const response = await listen(await start({ port: 0, explicit: true, heartbeatMs: 1 }))
    response.destroy()
    await new Promise<void>(resolve => {
      const poll = () => (node.aborted > 0 ? resolve() : void setImmediate(poll))
      poll()
    })
  })

  it('keeps an idle stream alive with SSE comments', async () => {
    const response = await listen(await start({ port: 0, explicit: true, heartbeatMs: 1 }))
    for await (const chunk of response) if (String(chunk).includes(': still here\n\n')) break
  })

  it('ends its streams when it closes', async () => {
    const server = await start({ port: 0, explicit: true })
    const response = await listen(server)
    const ended = response.resume() && once(response, 'end')
    await server.close()
    await ended
    assert.equal(node.aborted, 1)
  })
})
