import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import type { MessageStream } from '@libp2p/interface'
import { takeSocket } from '../../../src/adapters/tls/plain-socket.ts'

describe('takeSocket', () => {
  let server: Server
  let socket: Socket

  beforeEach(async () => {
    server = createServer(accepted => accepted.on('error', () => undefined)).listen(0, '127.0.0.1')
    await once(server, 'listening')
    socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
    await once(socket, 'connect')
    socket.on('data', () => undefined)
  })

  afterEach(() => {
    socket.destroy()
    server.close()
  })

  const connection = (given: object = {}): MessageStream =>
    ({ status: 'open', readBufferLength: 0, writeBufferLength: 0, socket, ...given }) as never

  it('pauses the socket, removes its data listeners and returns it', () => {
    assert.equal(takeSocket(connection()), socket)
    assert.equal(socket.listenerCount('data'), 0)
    assert.ok(socket.isPaused())
  })

  const refusals: Array<[what: string, given: object]> = [
    ['has no socket', { socket: undefined }],
    ['has a socket property that is not a Socket', { socket: { pause: () => undefined } }],
    ['has buffered incoming bytes', { readBufferLength: 1 }],
    ['has buffered outgoing bytes', { writeBufferLength: 1 }],
    ['has ended', { status: 'closed' }]
  ]
  for (const [what, given] of refusals) {
    it(`leaves a connection untouched if it ${what}`, () => {
      assert.equal(takeSocket(connection(given)), undefined)
      assert.equal(socket.listenerCount('data'), 1)
      assert.equal(socket.isPaused(), false)
    })
  }

  it('returns undefined for a destroyed socket', () => {
    socket.destroy()
    assert.equal(takeSocket(connection()), undefined)
  })
})
