/**
 * Hosts that use either our direct TLS or the stock libp2p TLS, and helpers that make invalid certificates.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import { promisify } from 'node:util'
import { generateKeyPair } from '@libp2p/crypto/keys'
import type {
  Connection,
  ConnectionEncrypter,
  Libp2p,
  MessageStream,
  PeerId,
  PrivateKey,
  SecureConnectionOptions,
  Stream
} from '@libp2p/interface'
import { memory } from '@libp2p/memory'
import { tcp } from '@libp2p/tcp'
import { type TLSComponents, tls } from '@libp2p/tls'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { type DirectTlsOptions, directTls } from '../../src/adapters/tls/index.ts'
import type { Extension } from '../support/certificates.ts'

export const PROTOCOL = '/test/echo'
export const MIB = 1024 * 1024
export const DAY_MS = 24 * 60 * 60_000
export const UNKNOWN: Extension = { id: '1.3.6.1.4.1.53594.9', critical: true, der: '0500' }

export type Encrypter = (components: TLSComponents) => ConnectionEncrypter

interface TlsHost extends AsyncDisposable {
  host: Libp2p
  /** The sockets that the direct encrypter has taken over. */
  taken: Socket[]
  address: string
}

interface HostOptions {
  encrypters?: Encrypter[]
  privateKey?: PrivateKey
  inactivityMs?: number
  inMemory?: boolean
  /** Whether connections appear to have buffered bytes when the handshake starts. */
  hasBufferedBytes?: boolean
  certificate?: DirectTlsOptions['certificate']
  /** Whether to deny an inbound connection from `peer`, once it is authenticated. */
  isUnwanted?: (peer: PeerId) => boolean
}

/** Starts a host that echoes the bytes it receives. */
export async function start(kind: 'direct' | 'stock', options: HostOptions = {}): Promise<TlsHost> {
  const taken: Socket[] = []
  const { certificate, inactivityMs = 120_000, inMemory = false } = options
  const direct = directTls({
    onSocketDetached: socket => taken.push(socket),
    ...(certificate === undefined ? {} : { certificate })
  })
  const given = options.hasBufferedBytes === true ? withBufferedBytes(direct) : direct
  const encrypters = options.encrypters ?? [kind === 'direct' ? given : tls()]
  const host = await createLibp2p({
    privateKey: options.privateKey ?? (await generateKeyPair('Ed25519')),
    addresses: { listen: [inMemory ? `/memory/${randomUUID()}` : '/ip4/127.0.0.1/tcp/0'] },
    transports: [
      memory(),
      tcp({ inboundSocketInactivityTimeout: inactivityMs, outboundSocketInactivityTimeout: inactivityMs })
    ],
    connectionEncrypters: encrypters as Array<ReturnType<typeof tls>>,
    streamMuxers: [yamux()],
    connectionMonitor: { enabled: false },
    connectionGater: { denyInboundEncryptedConnection: options.isUnwanted ?? (() => false) }
  })
  await host.handle(PROTOCOL, async stream => {
    stream.addEventListener('message', ({ data }) => stream.send(data.subarray()))
    stream.addEventListener('remoteCloseWrite', () => void stream.close())
  })
  return {
    host,
    taken,
    get address() {
      return String(host.getMultiaddrs()[0])
    },
    [Symbol.asyncDispose]: async () => await host.stop()
  }
}

/** Wraps an encrypter so that each connection appears to have one buffered byte. */
function withBufferedBytes(make: Encrypter): Encrypter {
  const holding = <T>(connection: MessageStream, secure: () => T): T => {
    Object.defineProperty(connection, 'readBufferLength', { value: 1, configurable: true })
    try {
      return secure()
    } finally {
      Reflect.deleteProperty(connection, 'readBufferLength')
    }
  }
  return components => {
    const encrypter = make(components)
    const { secureInbound, secureOutbound } = encrypter
    return Object.assign(encrypter, {
      secureInbound: (connection: MessageStream, options?: SecureConnectionOptions) =>
        holding(connection, () => secureInbound.call(encrypter, connection, options)),
      secureOutbound: (connection: MessageStream, options?: SecureConnectionOptions) =>
        holding(connection, () => secureOutbound.call(encrypter, connection, options))
    })
  }
}

export async function dial(from: TlsHost, to: TlsHost): Promise<Connection> {
  return await from.host.dial(multiaddr(to.address))
}

/** Sends `bytes` on a new stream, and returns the echo. */
export async function echo(connection: Connection, bytes: Uint8Array): Promise<Uint8Array> {
  const stream = await connection.newStream(PROTOCOL)
  const echoed = collect(stream)
  for (let at = 0; at < bytes.length; at += MIB) {
    if (!stream.send(bytes.subarray(at, at + MIB))) await once(stream as never, 'drain')
  }
  await stream.close()
  return await echoed
}

export async function collect(stream: Stream): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  for await (const chunk of stream) chunks.push(chunk.subarray())
  return Buffer.concat(chunks)
}

/** Opens a socket to the host, and negotiates TLS on it with multistream-select. */
export async function agreeOnTls({ address }: TlsHost): Promise<Socket> {
  const socket = connect(Number(/tcp\/(\d+)/.exec(address)?.[1]), '127.0.0.1')
  const proposal = '\x13/multistream/1.0.0\n\x0b/tls/1.0.0\n'
  socket.write(proposal)
  let received = ''
  while (received.length < proposal.length) received += String((await once(socket, 'data'))[0])
  assert.equal(received, proposal)
  return socket
}

/**
 * Runs `make` with `Date.now()` fixed at `ms`, to create a certificate at another time, which may be
 * before 1970.
 */
export async function at<T>(ms: number, make: () => Promise<T>): Promise<T> {
  const { now } = Date
  Date.now = () => ms
  try {
    return await make()
  } finally {
    Date.now = now
  }
}

/** Runs `work` with `Date` mocked and fixed at `ms`. */
export async function withClockAt<T>(ms: number, work: () => Promise<T>): Promise<T> {
  mock.timers.enable({ apis: ['Date'], now: ms })
  try {
    return await work()
  } finally {
    mock.timers.reset()
  }
}

/** Returns a key that has the identity of `key` but signs with `sign`. */
export function keyWithSigner(
  key: PrivateKey,
  sign: (data: Uint8Array) => Uint8Array | Promise<Uint8Array>
): PrivateKey {
  return {
    type: key.type,
    publicKey: key.publicKey,
    raw: key.raw,
    sign: (data: Uint8Array) => sign(data)
  } as unknown as PrivateKey
}

/** Creates a self-signed certificate without a libp2p identity, like that of an ordinary web server. */
export async function plainCertificate(): Promise<{ cert: string; key: string }> {
  const folder = await mkdtemp(join(tmpdir(), 'p2pnode-tls-'))
  try {
    const [cert, key] = [join(folder, 'cert'), join(folder, 'key')]
    const kind = [
      '-x509',
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:P-256',
      '-nodes',
      '-subj',
      '/CN=nobody'
    ]
    await promisify(execFile)('openssl', ['req', ...kind, '-keyout', key, '-out', cert])
    return { cert: await readFile(cert, 'utf8'), key: await readFile(key, 'utf8') }
  } finally {
    await rm(folder, { recursive: true })
  }
}
