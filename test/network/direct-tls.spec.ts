import assert from 'node:assert/strict'
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { generateKeyPair } from '@libp2p/crypto/keys'
import type { Connection, PrivateKey } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { generateCertificate, verifyPeerCertificate } from '@libp2p/tls/utils'
import { multiaddr } from '@multiformats/multiaddr'
import { TrafficMeter } from '../../src/adapters/libp2p/host/traffic-meter.ts'
import { FrameStream } from '../../src/adapters/libp2p/streams.ts'
import { type DirectTlsOptions, directTls } from '../../src/adapters/tls/index.ts'
import { createNodeCertificate } from '../../src/adapters/tls/node-certificate.ts'
import { eventually } from '../../src/testnet/index.ts'
import { certificateWith } from '../support/certificates.ts'
import { garbage } from '../support/hostile-host.ts'
import { requires } from '../support/platform.ts'
import {
  agreeOnTls,
  at,
  collect,
  DAY_MS,
  dial,
  type Encrypter,
  echo,
  keyWithSigner,
  MIB,
  PROTOCOL,
  plainCertificate,
  start,
  UNKNOWN,
  withClockAt
} from './tls-hosts.ts'

describe('TLS directly on the socket handle', () => {
  const pairs = [
    ['direct', 'direct'],
    ['direct', 'stock'],
    ['stock', 'direct']
  ] as const
  for (const [dialler, listener] of pairs) {
    it(`exchanges data intact between a ${dialler} dialler and a ${listener} listener, also on concurrent streams`, async () => {
      await using ann = await start(dialler)
      await using bob = await start(listener)
      const connection = await dial(ann, bob)
      assert.equal(connection.encryption, '/tls/1.0.0')
      assert.equal(connection.multiplexer, '/yamux/1.0.0')
      assert.ok(connection.remotePeer.equals(bob.host.peerId))
      assert.equal(ann.taken.length, dialler === 'direct' ? 1 : 0)
      assert.equal(bob.taken.length, listener === 'direct' ? 1 : 0)
      const bytes = garbage(5 * MIB + 3)
      assert.ok(Buffer.from(bytes).equals(await echo(connection, bytes)))
      await Promise.all(Array.from({ length: 20 }, (_, i) => echo(connection, garbage(1_000 * i, i))))
      const [back] = bob.host.getConnections()
      assert.ok(back?.remotePeer.equals(ann.host.peerId))
      assert.ok(Buffer.from(garbage(9)).equals(await echo(back as Connection, garbage(9))))
    })
  }

  // Fails if a new Node.js version allocates its read buffers in a way that prevents freeing them.
  it('lets a block reader free its read buffers without corrupting another stream', async () => {
    await using ann = await start('direct')
    await using bob = await start('direct')
    const connection = await dial(ann, bob)
    const frames = new FrameStream(await connection.newStream(PROTOCOL), { maxFrameBytes: 0 })
    const buffers: ArrayBuffer[] = []
    frames.stream.addEventListener('message', ({ data }) => {
      for (const chunk of data instanceof Uint8Array ? [data] : data)
        buffers.push(chunk.buffer as ArrayBuffer)
    })
    const [block, other, into] = [garbage(4 * MIB, 1), garbage(MIB, 2), Buffer.alloc(4 * MIB)]
    const [echoed] = await Promise.all([
      echo(connection, other),
      frames.writeRaw([block]),
      frames.readRaw(into.length, { into })
    ])
    assert.ok(into.equals(block) && Buffer.from(other).equals(echoed))
    assert.ok(buffers.some(({ detached }) => detached))
  })

  it('lets the Traffic class count the bytes on the wire', async () => {
    await using ann = await start('direct')
    await using bob = await start('stock')
    const traffic = new TrafficMeter()
    const connection = await dial(ann, bob)
    for (const socket of ann.taken) traffic.trackSocket(socket)
    await echo(connection, garbage(3 * MIB))
    await connection.close()
    await eventually(() => {
      for (const direction of ['sent', 'received']) {
        const bytes = traffic.toJSON()[`${direction} wire`] ?? 0
        assert.ok(bytes > 3 * MIB && bytes < 3.2 * MIB, `${direction} ${bytes}`)
      }
    })
  })

  it('falls back to Noise with peers that support only Noise', async () => {
    await using ann = await start('direct', { encrypters: [directTls(), noise()] as Encrypter[] })
    await using bob = await start('stock', { encrypters: [noise()] as Encrypter[] })
    for (const connection of [await dial(ann, bob), await dial(bob, ann)]) {
      assert.equal(connection.encryption, '/noise')
      assert.ok(Buffer.from(garbage(99)).equals(await echo(connection, garbage(99))))
    }
  })

  it('does not take over the socket of a connection that is not plain TCP', async () => {
    await using ann = await start('direct', { inMemory: true })
    await using bob = await start('direct', { inMemory: true })
    const connection = await dial(ann, bob)
    assert.equal(connection.encryption, '/tls/1.0.0')
    assert.ok(Buffer.from(garbage(99)).equals(await echo(connection, garbage(99))))
    assert.deepEqual([ann.taken, bob.taken], [[], []])
  })

  for (const other of ['direct', 'stock'] as const) {
    it(`falls back to TLS over a stream when the connection already has buffered bytes, and interoperates with a ${other} peer`, async () => {
      for (const isDialled of [false, true]) {
        await using ann = await start('direct', { hasBufferedBytes: true })
        await using bob = await start(other)
        const [from, to] = isDialled ? [bob, ann] : [ann, bob]
        const connection = await dial(from, to)
        assert.equal(connection.encryption, '/tls/1.0.0')
        assert.ok(connection.remotePeer.equals(to.host.peerId))
        const bytes = garbage(2 * MIB + 3)
        assert.ok(Buffer.from(bytes).equals(await echo(connection, bytes)))
        assert.deepEqual([ann.taken.length, bob.taken.length], [0, other === 'direct' ? 1 : 0])
      }
    })
  }

  it('delivers all data that was sent before a connection was closed', async () => {
    await using ann = await start('direct')
    await using bob = await start('direct')
    let received = 0
    const ended = Promise.withResolvers<void>()
    await bob.host.handle('/test/sink', stream => {
      stream.addEventListener('message', ({ data }) => {
        received += data.byteLength
      })
      stream.addEventListener('remoteCloseWrite', () => ended.resolve())
    })
    const connection = await dial(ann, bob)
    const stream = await connection.newStream('/test/sink')
    stream.send(garbage(200_000))
    await stream.close()
    await connection.close()
    await ended.promise
    assert.equal(received, 200_000)
    await eventually(() => assert.equal(bob.host.getConnections().length, 0))
    for (const socket of [...ann.taken, ...bob.taken]) assert.ok(socket.destroyed)
  })

  const endings: Array<[name: string, end: (connection: Connection, socket: Socket) => void]> = [
    ['is aborted', connection => connection.abort(new Error('enough'))],
    ['loses its socket', (_, socket) => socket.destroy()],
    ['has its socket reset', (_, socket) => socket.resetAndDestroy()]
  ]
  for (const [name, end] of endings) {
    for (const listener of ['direct', 'stock'] as const) {
      it(`closes both ends when a connection to a ${listener} peer ${name} in the middle of a stream`, async () => {
        await using ann = await start('direct')
        await using bob = await start(listener)
        const connection = await dial(ann, bob)
        const stream = await connection.newStream(PROTOCOL)
        const closed = once(stream as never, 'close')
        const first = once(stream as never, 'message')
        stream.send(garbage(MIB))
        await first
        end(connection, ann.taken[0] as Socket)
        await closed
        await eventually(() => {
          assert.equal(ann.host.getConnections().length, 0)
          assert.equal(bob.host.getConnections().length, 0)
        })
        assert.ok(Buffer.from(garbage(9)).equals(await echo(await dial(ann, bob), garbage(9))))
      })
    }
  }

  it('continues reading a stream whose write side is closed', async () => {
    await using ann = await start('direct')
    await using bob = await start('direct')
    await bob.host.handle('/test/late', stream => {
      stream.addEventListener('remoteCloseWrite', () => {
        stream.send(garbage(300_000))
        void stream.close()
      })
    })
    const stream = await (await dial(ann, bob)).newStream('/test/late')
    const back = collect(stream)
    await stream.close()
    assert.equal((await back).length, 300_000)
  })

  it('closes an idle connection, but not an active one', async () => {
    await using ann = await start('direct', { inactivityMs: 400 })
    await using bob = await start('direct', { inactivityMs: 60_000 })
    // If this process stalls, the connection really is idle, so the attempt is retried.
    const connection = await eventually(async () => {
      const used = await dial(ann, bob)
      for (const end = performance.now() + 1_000; performance.now() < end;) await echo(used, garbage(9))
      assert.equal(used.status, 'open')
      return used
    })
    await eventually(() => assert.equal(bob.host.getConnections().length, 0))
    assert.notEqual(connection.status, 'open')
  })

  for (const type of ['secp256k1', 'RSA'] as const) {
    it(`interoperates with peers whose key type is ${type}`, async () => {
      await using ann = await start('direct')
      await using bob = await start('stock', { privateKey: await generateKeyPair(type as 'RSA') })
      for (const connection of [await dial(ann, bob), await dial(bob, ann)])
        assert.ok(Buffer.from(garbage(9)).equals(await echo(connection, garbage(9))))
      assert.ok(ann.host.getConnections().every(({ remotePeer }) => remotePeer.equals(bob.host.peerId)))
    })
  }

  it('lists the supported key types when a peer has an unsupported key', async function () {
    requires(this, 'openssl')
    await using ann = await start('direct')
    const certificate = async () => certificateWith(await generateKeyPair('ECDSA'), {})
    await using bob = await start('direct', { certificate })
    await assert.rejects(dial(ann, bob), /an ECDSA key; only Ed25519, secp256k1 and RSA are supported/)
  })

  it('refuses a peer whose PeerId differs from the dialled PeerId', async () => {
    await using ann = await start('direct')
    await using bob = await start('stock')
    await using cleo = await start('stock')
    const address = bob.address.replace(/\/p2p\/.*/, `/p2p/${cleo.host.peerId}`)
    await assert.rejects(ann.host.dial(multiaddr(address)), /[Uu]nexpected|[Pp]eer/)
    assert.equal(ann.host.getConnections().length, 0)
    assert.ok(ann.taken[0]?.destroyed)
  })

  describe('refuses a certificate', () => {
    const certificates: Array<[name: string, make: NonNullable<DirectTlsOptions['certificate']>]> = [
      ['that has expired', key => at(Date.now() - 101 * 365 * DAY_MS, () => generateCertificate(key))],
      ["that is signed with another peer's key", forged],
      ['whose signature is garbage', key => generateCertificate(keyWithSigner(key, async () => garbage(64)))],
      ['that does not identify a libp2p peer', plainCertificate],
      // libp2p TLS spec, Peer Authentication: exactly one certificate, and no unknown critical extension.
      ['that comes with another one', withAnother],
      ['with an unknown critical extension', key => certificateWith(key, { after: [UNKNOWN] })],
      ['that is missing', async () => ({})]
    ]
    for (const [name, certificate] of certificates) {
      it(`${name}, on outbound and inbound connections`, async function () {
        if (/libp2p peer|another one|critical/.test(name)) requires(this, 'openssl')
        await using honest = await start('direct')
        await using hostile = await start('direct', { certificate })
        await assert.rejects(dial(honest, hostile))
        await dial(hostile, honest).catch(() => undefined)
        await eventually(() => assert.equal(honest.host.getConnections().length, 0))
        await eventually(() => assert.ok(honest.taken.every(socket => socket.destroyed)))
        assert.equal(honest.taken.length, 2)
        await using other = await start('stock')
        assert.ok(Buffer.from(garbage(9)).equals(await echo(await dial(other, honest), garbage(9))))
      })
    }

    async function withAnother(key: PrivateKey): Promise<{ cert: string; key: string }> {
      const own = await generateCertificate(key)
      const { cert } = await plainCertificate()
      return { ...own, cert: `${own.cert}\n${cert}` }
    }

    async function forged(key: PrivateKey): Promise<{ cert: string; key: string }> {
      const other = await generateKeyPair('Ed25519')
      return await generateCertificate(keyWithSigner(key, data => other.sign(data)))
    }
  })

  for (const dialler of ['direct', 'stock'] as const) {
    it(`rejects an unwanted ${dialler} dialler at the end of the handshake, and still accepts other peers`, async () => {
      await using ann = await start(dialler)
      await using bob = await start('direct', { isUnwanted: peer => peer.equals(ann.host.peerId) })
      await dial(ann, bob).catch(() => undefined)
      await eventually(() => assert.equal(ann.host.getConnections().length, 0))
      assert.ok(bob.taken[0]?.destroyed)
      await using other = await start('stock')
      assert.ok(Buffer.from(garbage(9)).equals(await echo(await dial(other, bob), garbage(9))))
    })
  }

  it('aborts a handshake that gets no response, and leaves no socket open', async () => {
    const sockets: Socket[] = []
    const mute = createServer(socket => {
      sockets.push(socket.on('error', () => undefined))
      // Accepts TLS in multistream-select, then sends nothing more.
      const negotiation = Buffer.from('\x13/multistream/1.0.0\n\x0b/tls/1.0.0\n')
      socket.once('data', () => socket.write(negotiation))
    }).listen(0, '127.0.0.1')
    await once(mute, 'listening')
    try {
      await using ann = await start('direct')
      const address = multiaddr(`/ip4/127.0.0.1/tcp/${(mute.address() as AddressInfo).port}`)
      await assert.rejects(ann.host.dial(address, { signal: AbortSignal.timeout(500) }))
      await eventually(() => assert.ok(ann.taken.every(socket => socket.destroyed)))
      assert.equal(ann.taken.length, 1)
    } finally {
      for (const socket of sockets) socket.destroy()
      mute.close()
    }
  })

  for (const listener of ['direct', 'stock'] as const) {
    it(`lets a client reconnect to a ${listener} listener with an earlier session ticket`, async () => {
      await using bob = await start(listener)
      const certificate = await generateCertificate(await generateKeyPair('Ed25519'))
      let session: Buffer | undefined
      for (let count = 1; count <= 3; count++) {
        const socket = await agreeOnTls(bob)
        const client = connectTls({
          socket,
          ...certificate,
          session,
          rejectUnauthorized: false,
          ALPNProtocols: ['/yamux/1.0.0']
        })
        client.on('session', ticket => {
          session = ticket
        })
        // Only the server's next data shows that it has accepted the client's handshake.
        await once(client, 'data')
        await eventually(() => assert.equal(bob.host.getConnections().length, 1))
        client.destroy()
        await eventually(() => assert.equal(bob.host.getConnections().length, 0))
      }
    })
  }

  it('still connects after a clock that was ahead at the first connection is corrected', async () => {
    await using ann = await start('direct')
    await using bob = await start('direct')
    const first = await withClockAt(Date.now() + DAY_MS, () => dial(ann, bob))
    await first.close()
    for (const kind of ['direct', 'stock'] as const) {
      await using other = await start(kind)
      assert.ok(Buffer.from(garbage(9)).equals(await echo(await dial(other, bob), garbage(9))))
      assert.ok(Buffer.from(garbage(9)).equals(await echo(await dial(ann, other), garbage(9))))
    }
  })

  for (const inMemory of [false, true]) {
    const over = inMemory ? 'over a stream, as through a relay' : 'over TCP'
    it(`accepts the certificate of a peer whose clock is a day ahead, ${over}`, async () => {
      await using ann = await start('direct', { inMemory })
      const certificate = (key: PrivateKey) => at(Date.now() + DAY_MS, () => generateCertificate(key))
      await using bob = await start('direct', { inMemory, certificate })
      assert.equal((await echo(await dial(ann, bob), garbage(9))).length, 9)
    })
  }

  it('presents a certificate that the libp2p TLS library accepts on a peer whose clock is hours or years behind', async () => {
    const key = await generateKeyPair('Ed25519')
    const { raw } = new X509Certificate((await createNodeCertificate(key)).cert)
    for (const now of [Date.now() - DAY_MS / 12, Date.now() - DAY_MS, 60_000]) {
      const peer = await at(now, () => verifyPeerCertificate(raw))
      assert.ok(peer.publicKey?.equals(key.publicKey))
    }
  })

  it('still connects after a clock that started in 1970 is corrected', async () => {
    await using ann = await start('direct')
    await using bob = await start('direct')
    const first = await withClockAt(60_000, () => dial(ann, bob))
    await first.close()
    await using other = await start('stock')
    assert.ok(Buffer.from(garbage(9)).equals(await echo(await dial(other, bob), garbage(9))))
    assert.ok(Buffer.from(garbage(9)).equals(await echo(await dial(ann, other), garbage(9))))
  })

  it('survives garbage instead of a handshake', async () => {
    await using bob = await start('direct')
    const port = Number(/tcp\/(\d+)/.exec(bob.address)?.[1])
    const socket = connect(port, '127.0.0.1').on('error', () => undefined)
    // `events.once` would reject on the connection reset.
    const closed = new Promise(resolve => socket.once('close', resolve))
    socket.write(Buffer.from('\x13/multistream/1.0.0\n\x0b/tls/1.0.0\n'))
    await once(socket, 'data')
    socket.write(garbage(1_000))
    socket.resume()
    await closed
    await using ann = await start('direct')
    assert.ok(Buffer.from(garbage(9)).equals(await echo(await dial(ann, bob), garbage(9))))
  })
})
