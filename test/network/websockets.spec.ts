import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { createServer as createWebServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { promisify } from 'node:util'
import { identify, identifyPush } from '@libp2p/identify'
import { kadDHT, passthroughMapper } from '@libp2p/kad-dht'
import { noise } from '@libp2p/noise'
import { peerIdFromString } from '@libp2p/peer-id'
import { ping } from '@libp2p/ping'
import { webSockets } from '@libp2p/websockets'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { WebSocket } from 'ws'
import { DHT_PROTOCOL } from '../../src/adapters/libp2p/host/host.ts'
import { proxyFor } from '../../src/adapters/libp2p/host/proxy-tunnel.ts'
import { openWebSocket } from '../../src/adapters/libp2p/host/websocket-open.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { selfSigned } from '../support/tls-files.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent } from './send-nodes.ts'

const { signal } = new AbortController()

describe('A WebSocket listener', function () {
  this.timeout(60_000)
  let nodes: LocalNodes
  const startServer = async (options = {}) => {
    const listen = ['/ip4/127.0.0.1/tcp/0', '/ip4/127.0.0.1/tcp/0/ws']
    const server = await nodes.start('server', [], { listen, dht: true, ...options })
    const { addresses } = server.node.status()
    const [tcp, ws] = [false, true].map(kind => addresses.find(each => each.includes('/ws/') === kind)!)
    return { server, tcp: tcp!, ws: ws!, port: Number(ws!.split('/')[4]) }
  }
  const visitor = async (name: string, address: string) => {
    const { node, peerId } = await nodes.start(name, [], { listen: '127.0.0.1:0' })
    await node.connect(address, { signal })
    return { node, peerId }
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('serves public files, but unlike a TCP listener offers neither LAN shares nor replica storage', async () => {
    const { server, tcp, port } = await startServer({ pledge: '10MB' })
    const film = 'frame'.repeat(1_000_000)
    await writeTree(nodes.folder, { film, diary: 'diary', note: 'note' })
    await server.node.share(join(nodes.folder, 'film'))
    await server.node.share(join(nodes.folder, 'diary'), { to: 'lan' })
    const [open, lan] = await server.node.scan(undefined, { signal })
    const [far, near] = [await visitor('far', `ws://127.0.0.1:${port}`), await visitor('near', tcp)]
    const get = async ({ node }: typeof far, target: string) =>
      await readFile(
        (await Array.fromAsync(node.get({ target, timeoutMs: 1_500 }, { signal }))).at(-1)!.path,
        'utf8'
      )
    assert.equal(await eventually(() => get(far, open!.cid!)), film)
    assert.equal(await eventually(() => get(near, 'server/diary')), 'diary')
    for (const target of ['server/diary', lan!.cid!]) await assert.rejects(get(far, target))
    for (const { node } of [far, near])
      await Array.fromAsync(
        node.replicas.put({ path: join(nodes.folder, 'note'), replicas: 1 }, { signal })
      ).catch(String)
    const held = JSON.stringify(await server.node.replicas.list())
    assert.deepEqual([held.includes(far.peerId), held.includes(near.peerId)], [false, true])
  })

  it('reveals no private address to a stock libp2p client, through identify or the DHT', async () => {
    const { server, tcp, ws } = await startServer()
    const near = await nodes.start('near', [], { listen: '127.0.0.1:0', dht: true, bootstrap: tcp })
    const client = await createLibp2p({
      transports: [webSockets()],
      connectionEncrypters: [noise()],
      streamMuxers: [yamux()],
      services: {
        identify: identify(),
        push: identifyPush(),
        ping: ping(),
        dht: kadDHT({ protocol: DHT_PROTOCOL, peerInfoMapper: passthroughMapper })
      }
    })
    try {
      const identified = once(client, 'peer:identify')
      await client.dial(multiaddr(ws))
      const [{ detail }] = await identified
      assert.deepEqual(
        [String(detail.peerId), detail.listenAddrs, detail.signedPeerRecord],
        [server.peerId, [], undefined]
      )
      const closer = await eventually(async () => {
        for await (const event of client.services.dht.getClosestPeers(
          peerIdFromString(near.peerId).toMultihash().bytes
        ))
          if (event.name === 'PEER_RESPONSE' && event.closer.length > 0) return event.closer
        assert.fail('no peer was named')
      })
      assert.deepEqual(
        closer.flatMap(({ multiaddrs }) => multiaddrs),
        []
      )
    } finally {
      await client.stop()
    }
  })

  for (const [trustProxy, expected] of [
    [[], '127.0.0.1'],
    [['127.0.0.1'], '198.51.100.7']
  ] as const)
    it(`records the address of a proxied peer as ${expected} when it trusts ${trustProxy[0] ?? 'no proxy'}`, async () => {
      const { server, port } = await startServer({ trustProxy })
      const proxy = createServer(socket =>
        socket.once('data', head => {
          const upstream = connect(port, '127.0.0.1')
          upstream.write(String(head).replace('\r\n', '\r\nX-Forwarded-For: 10.0.0.1, 198.51.100.7\r\n'))
          pipeline(socket, upstream, socket, () => {})
        })
      )
      await once(proxy.listen(0, '127.0.0.1').unref(), 'listening')
      await visitor('far', `ws://127.0.0.1:${(proxy.address() as AddressInfo).port}`).finally(() =>
        proxy.close()
      )
      assert.equal(server.node.peers()[0]!.address.split('/')[2], expected)
    })

  it('closes a connection as soon as a frame header declares an oversized frame, and shuts down without waiting for an idle client', async () => {
    const { server, port } = await startServer()
    assert.match(server.node.status().warnings.join(), /--announce wss/)
    const silent = connect(port, '127.0.0.1').resume()
    const socket = connect(port, '127.0.0.1')
    const websocket = new WebSocket('ws://localhost', { createConnection: () => socket })
    await once(websocket, 'open')
    // The header of a masked binary frame of 16 MiB, which the WebSocket library would buffer by default.
    socket.write(Buffer.from('82ff000000000100000000000000', 'hex'))
    assert.equal((await once(websocket, 'close'))[0], 1009)
    await Promise.all([once(silent, 'close'), server.stop()])
  })

  it('closes a connection that sends a message in very many fragments', async () => {
    const { port } = await startServer()
    const websocket = new WebSocket(`ws://127.0.0.1:${port}`)
    await once(websocket, 'open')

    for (let i = 0; i < 300; i++) websocket.send(Buffer.of(0), { fin: false })

    assert.equal((await once(websocket, 'close'))[0], 1008)
  })

  it('refuses a plain HTTP request', async () => {
    const { port } = await startServer()
    assert.equal((await fetch(`http://127.0.0.1:${port}`)).status, 400)
  })

  it('closes a socket that never completes its request, but not an upgraded one @long', async () => {
    const { server, ws, port } = await startServer()
    await visitor('far', ws)
    const { since } = server.node.peers()[0]!

    const slow = connect(port, '127.0.0.1').resume()
    slow.write('GET / HTTP/1.1\r\n')
    await once(slow, 'close')

    assert.equal(server.node.peers()[0]?.since, since)
  })

  it('reports the HTTP error of a failing web server as the reason why a transfer code is not found', async () => {
    await using web = createWebServer((_, response) => response.writeHead(502).end())
    await once(web.listen(0, '127.0.0.1'), 'listening')
    const bootstrap = `ws://127.0.0.1:${(web.address() as AddressInfo).port}`
    const far = await nodes.start('far', [], { listen: '127.0.0.1:0', bootstrap })
    await eventually(() => assert.rejects(getSent(far, '4821-apricot-fox-violin', 200), /HTTP 502/))
  })

  it('is not dialled at a peer-supplied DNS name that resolves to a private address', async () => {
    const address = multiaddr(`/dns4/localhost/tcp/${(await startServer()).port}/ws`)
    await assert.rejects(openWebSocket(address, false, signal), /resolves to a private address/)
  })
})

describe('Proxy environment variables', () => {
  const via = (host: string, NO_PROXY = '', HTTPS_PROXY = 'proxy:3128') =>
    proxyFor({ host, port: 443 }, { HTTPS_PROXY, NO_PROXY })?.href

  it('do not apply to loopback addresses, or to the domains, ports and subnets in NO_PROXY', () => {
    for (const list of ['*', 'x, Example.org', '.example.org', '*.example.org', 'a.example.org:443'])
      assert.equal(via('a.example.org', list), undefined, list)
    for (const list of ['', 'ample.org', 'a.example.org:80', '10.0.0.0/8'])
      assert.equal(via('a.example.org', list), 'http://proxy:3128/', list)
    assert.deepEqual([via('10.1.2.3', '10.0.0.0/8'), via('::1')], [undefined, undefined])
  })

  it('fall back to ALL_PROXY, unless it names a SOCKS proxy', () => {
    const hostOf = (env: NodeJS.ProcessEnv) => proxyFor({ host: 'example.org', port: 443 }, env)?.host
    assert.equal(hostOf({ ALL_PROXY: 'http://all:1' }), 'all:1')
    assert.equal(hostOf({ all_proxy: 'all:1' }), 'all:1')
    assert.equal(hostOf({ all_proxy: 'all:1', HTTPS_PROXY: 'own:1' }), 'own:1')
    assert.equal(hostOf({ ALL_PROXY: 'socks5h://all:1' }), undefined)
    assert.throws(() => hostOf({ ALL_PROXY: 'http://a:1#2@all' }), /ALL_PROXY/)
  })

  it("may name an https:// proxy whose certificate is in the system's store", async function () {
    // Only on Linux does SSL_CERT_FILE replace the system's store.
    if (process.platform !== 'linux' || spawnSync('openssl', ['version']).error) this.skip()
    this.timeout(60_000)
    await using folder = await mkdtempDisposable(join(tmpdir(), 'p2pnode-proxy-'))
    const { cert, key } = await selfSigned(folder.path, 'localhost')
    await using proxy = createSecureServer({ cert: await readFile(cert), key: await readFile(key) })
    proxy.on('connect', (_, socket) => socket.on('error', () => {}).end('HTTP/1.1 200 OK\r\n\r\n'))
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    const script = `const { openTunnel } = await import(process.argv[1])
      const socket = await openTunnel(new URL(process.argv[2]), { host: 'files.test', port: 443 }, new AbortController().signal)
      socket.destroy()`
    const module = import.meta.resolve('../../src/adapters/libp2p/host/proxy-tunnel.ts')
    const url = `https://localhost:${(proxy.address() as AddressInfo).port}`
    const open = (env = {}) => promisify(execFile)(process.execPath, ['-e', script, module, url], { env })
    await open({ SSL_CERT_FILE: cert })
    await assert.rejects(open(), /certificate of the proxy localhost:\d+ is not trusted/)
  })

  it('are refused if unusable, with an error that omits the password', () => {
    for (const text of ['socks5://a:1234@proxy', 'http://a:1234#5@proxy'])
      assert.throws(
        () => via('example.org', '', text),
        ({ message }) => /HTTPS_PROXY/.test(message) && !/1234/.test(message)
      )
  })
})
