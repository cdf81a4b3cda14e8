/**
 * Tests an unterminated length prefix during protocol negotiation. The negotiation would also end at its
 * timeout, so these tests check the error with which the host aborts it.
 */
import assert from 'node:assert/strict'
import { connect } from 'node:net'
import type { Connection, MessageStream, StreamMuxer } from '@libp2p/interface'
import { ping } from '@libp2p/ping'
import { TrafficMeter } from '../../src/adapters/libp2p/host/traffic-meter.ts'
import { eventually } from '../../src/testnet/index.ts'
import { openDatastore, startNodeHost, startStockHost } from '../support/stock-hosts.ts'

/** An unterminated varint: the continuation bit of every byte is set. */
const ENDLESS = new Uint8Array(64).fill(0xff)
/** The upgrader wraps the error, and keeps only its message. */
const TOO_LONG = /length length too long/

function closingError(stream: MessageStream): Promise<string> {
  return new Promise(resolve => stream.addEventListener('close', ({ error }) => resolve(String(error))))
}

const muxerOf = (connection: Connection): StreamMuxer => Reflect.get(connection, 'muxer')

describe('an unterminated length prefix', () => {
  it('closes a connection before the peer has authenticated', async () => {
    await using resources = new AsyncDisposableStack()
    const ended = Promise.withResolvers<string>()
    const traffic = new TrafficMeter()
    traffic.trackMultiaddrConnection = connection => ended.resolve(closingError(connection))
    const host = await startNodeHost(resources, await openDatastore(resources), traffic)
    const [, port] = /\/tcp\/(\d+)/.exec(`${host.getMultiaddrs()[0]}`) ?? []
    const socket = connect(Number(port), '127.0.0.1').on('error', () => {})
    resources.defer(() => void socket.destroy())
    socket.resume().write(ENDLESS)
    assert.match(await ended.promise, TOO_LONG)
    await eventually(() => socket.closed)
  })

  it('closes a new stream, and leaves its connection open', async () => {
    await using resources = new AsyncDisposableStack()
    const host = await startNodeHost(resources, await openDatastore(resources))
    const peer = await startStockHost(resources, { services: { ping: ping() } })
    const outbound = await peer.dial(host.getMultiaddrs())
    const inbound = await eventually(
      () => host.getConnections(peer.peerId)[0] ?? assert.fail('not connected')
    )
    const errors = new Map<string, Promise<string>>()
    muxerOf(inbound).addEventListener('stream', ({ detail }) => errors.set(detail.id, closingError(detail)))
    const stream = await muxerOf(outbound).createStream()
    stream.send(ENDLESS)
    await eventually(() => errors.has(stream.id))
    assert.match((await errors.get(stream.id)) ?? '', TOO_LONG)
    await peer.services.ping.ping(host.peerId)
    assert.equal(inbound.status, 'open')
  })
})
