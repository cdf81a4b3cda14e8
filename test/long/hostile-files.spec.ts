/**
 * Tests file transfer with hostile clients and hostile servers that violate the protocol.
 */
import assert from 'node:assert/strict'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { HAVE_PROTOCOL } from '../../src/adapters/libp2p/transfer/have-streams.ts'
import type { Download } from '../../src/node/api/api.ts'
import type { NodeError } from '../../src/node/api/errors.ts'
import { eventually } from '../../src/testnet/index.ts'
import { decodeFileMessage, type FileMessage, type FileResponse } from '../../src/wire/file-message.ts'
import { cidToBytes } from '../../src/wire/ids.ts'
import {
  BAD_NAMES,
  BAD_REQUESTS,
  BAD_SERVERS,
  blocks,
  HOUR_MS,
  type HostileHandler,
  hugeFile,
  MIB,
  on,
  randomServedFile,
  request,
  respondHonestly,
  type ServedFile,
  UNKNOWN
} from '../network/hostile-file-cases.ts'
import { FILE, Siege } from '../network/siege.ts'
import { HostileProvider, pageOf, rawEntry } from '../support/hostile-catalogue.ts'
import type { HostileHost, RawStream } from '../support/hostile-host.ts'

describe('a node that serves files to hostile clients', () => {
  let siege: Siege
  let root: string
  let laterMs = 0
  before(async () => {
    siege = await Siege.start({ clock: { now: () => Date.now() + laterMs } })
    root = (await siege.node.shares())[0]!.cid!
  })
  after(async () => await siege[Symbol.asyncDispose]())
  afterEach(async () => await siege.endAttack())

  for (const { name, counts, strikes, deaf = false, bytes } of BAD_REQUESTS) {
    it(`resets a stream for ${name}${strikes > 0 ? ', and records a protocol violation' : ''}`, async () => {
      const host = await siege.attacker()
      const stream = await host.open(FILE)
      if (deaf) stream.stopReading()
      await siege.expectCounts('links', { 'strike-malformed': strikes }, async () =>
        siege.expectCounts('files', counts, async () => {
          for (const part of bytes(root)) stream.send(part)
        })
      )
      assert.equal(await stream.ended, 'reset')
    })
  }

  it('refuses out-of-range block requests, and keeps serving the stream', async () => {
    const stream = await (await siege.attacker()).open(FILE)
    for (const index of [2, 63, 16 * MIB - 1]) {
      stream.send(blocks(1, root, index))
      assert.deepEqual(await readResponse(stream), { type: 'refused', id: 1, reason: 'bad-request' })
    }
    stream.send(request({ type: 'get-have', id: 2, root, first: 262_144 }))
    assert.deepEqual(await readResponse(stream), { type: 'refused', id: 2, reason: 'bad-request' })
    stream.send(request({ type: 'get-blocks', id: 2, root, blocks: [1], skip: MIB }))
    assert.deepEqual(await readResponse(stream), { type: 'refused', id: 2, reason: 'bad-request' })
    stream.send(blocks(3, root, 1))
    const found = await readResponse(stream)
    assert.deepEqual([found?.type, found?.type === 'block' && found.length], ['block', 1_200_000 - MIB])
  })

  it('responds to requests for a restricted file exactly as for an unknown file', async () => {
    const secret = join(siege.node.folder, 'secret.txt')
    await writeFile(secret, 'for honest eyes only')
    const { id } = await siege.node.share(secret, { to: [siege.honest.peerId] })
    await eventually(async () =>
      (await siege.node.shares()).some(share => share.id === id && share.cid !== null)
    )
    const hidden = (await siege.node.shares()).find(share => share.id === id)!.cid!
    const stream = await (await siege.attacker()).open(FILE)
    for (const makeRequest of [
      (of: string): FileMessage => ({ type: 'get-manifest', id: 1, root: of }),
      (of: string): FileMessage => ({ type: 'get-have', id: 1, root: of, first: 0 }),
      (of: string): FileMessage => ({ type: 'get-blocks', id: 1, root: of, blocks: [0] }),
      (of: string): FileMessage => ({ type: 'get-sources', id: 1, root: of })
    ]) {
      stream.send(request(makeRequest(UNKNOWN)))
      const unknown = await stream.frame()
      stream.send(request(makeRequest(hidden)))
      assert.deepEqual(await stream.frame(), unknown)
    }
    const watched = async (of: string) => {
      const watch = await (await siege.attacker()).open(HAVE_PROTOCOL)
      watch.send(request({ type: 'watch', id: 1, root: of }))
      return await readResponse(watch)
    }
    assert.deepEqual(await watched(root), { type: 'end', id: 1 })
    assert.deepEqual(await watched(hidden), await watched(UNKNOWN))
    assert.ok((await siege.honest.search({ text: 'secret', ttl: 1 })).hits.every(hit => hit.restricted))
    const { path } = await siege.honest.get({
      target: `p2p:${hidden}?p=${siege.node.address}`,
      output: join(siege.honest.folder, 'told')
    })
    assert.equal(await readFile(path, 'utf8'), 'for honest eyes only')
    await siege.node.unshare(id)
  })

  it('bounds its memory use when peers repeatedly request and cancel blocks without reading', async () => {
    const streams: RawStream[] = []
    for (let peer = 0; peer < 7; peer++) {
      const host = await siege.attacker()
      for (let i = 0; i < 4; i++) streams.push(await host.open(FILE))
    }
    for (const stream of streams) stream.stopReading()
    const before = heldMiB()
    for (let round = 0; round < 50; round++) {
      for (const stream of streams) {
        stream.send(blocks(round, root, 0))
        stream.send(request({ type: 'cancel', id: round }))
      }
      await turn()
    }
    for (const stream of streams) stream.send(blocks(1_000, root, 0, 1))
    await siege.assertUnharmed()
    // 96 MiB is the memory bound for all transfers together; the peers requested 1,400 MiB.
    await eventually(() => assert.ok(heldMiB() - before < 96, `${Math.round(heldMiB() - before)} MiB`))
  })

  it('reassigns upload slots from peers that do not read to waiting peers', async () => {
    for (let peer = 0; peer < 9; peer++) {
      const stream = await (await siege.attacker()).open(FILE)
      stream.stopReading()
      stream.send(blocks(1, root, 0, 1))
    }
    const late = await (await siege.attacker()).open(FILE)
    const busy = async (id: number): Promise<FileResponse> => {
      late.send(blocks(id, root, 1))
      return await readResponse(late)
    }
    await eventually(async () =>
      assert.deepEqual(await busy(1), { type: 'refused', id: 1, reason: 'busy', position: 2 })
    )
    laterMs += 11_000
    assert.equal((await busy(2)).type, 'block')
  })

  it('serves other peers while one peer reads very slowly', async () => {
    const stream = await (await siege.attacker()).open(FILE)
    stream.stopReading()
    stream.send(blocks(1, root, 0, 1))
    const dripping = new AbortController()
    const drip = (async () => {
      while (!dripping.signal.aborted) {
        stream.stream.resume()
        stream.stream.pause()
        await sleep(20)
      }
    })()
    await siege.assertUnharmed()
    dripping.abort()
    await drip
  })

  it('keeps at most four of 1,000 streams opened on one connection, and still serves the first', async () => {
    const host = await siege.attacker()
    const connection = host.host.getConnections()[0]
    // Once the first stream is open, the remote side is ready. Until then, libp2p closes a connection at ten
    // early streams.
    const first = await host.open(FILE, connection)
    const others = Array.from({ length: 999 }, () => host.open(FILE, connection))
    const opened = await Promise.allSettled(others)
    await siege.assertUnharmed()
    const streams = opened.flatMap(result => (result.status === 'fulfilled' ? [result.value] : []))
    await eventually(() => streams.filter(({ stream }) => stream.status === 'open').length <= 3)
    first.send(blocks(1, root, 1))
    assert.equal((await readResponse(first)).type, 'block')
  })
})

describe('a node that fetches files from hostile servers', () => {
  let siege: Siege
  before(async () => {
    siege = await Siege.start()
  })
  after(async () => await siege[Symbol.asyncDispose]())
  afterEach(async () => await siege.endAttack())

  /**
   * Starts a hostile host that serves `offer`. It responds honestly to any request that `lie` does not
   * handle.
   */
  async function server(offer: ServedFile, lie: HostileHandler = () => false): Promise<HostileHost> {
    const host = await siege.attacker()
    await host.serve(FILE, async stream => {
      for (let frame = await stream.frame(); frame !== undefined; frame = await stream.frame()) {
        const message = decodeFileMessage(frame)
        if (!(await lie(message, stream, offer))) respondHonestly(message, stream, offer)
      }
      await stream.close()
    })
    return host
  }

  const linkTo = (root: string, host: HostileHost, name = 'loot.bin'): string =>
    `p2p:${root}?name=${encodeURIComponent(name)}&p=${host.address}`

  for (const [i, { name, state, strikes = 0, lie }] of BAD_SERVERS.entries()) {
    it(`drops a source that ${name}`, async () => {
      const offer = randomServedFile(3 * MIB - 5, 100 + i)
      const host = await server(offer, lie)
      const { root } = offer.manifest
      const target = linkTo(root, host)
      const download = async () => (await siege.node.downloads()).find(({ cid }) => cid === root)
      await siege.expectCounts('links', { 'strike-malformed': strikes }, async () => {
        const controller = new AbortController()
        const got = assert.rejects(
          siege.node.get({ target, timeoutMs: HOUR_MS }, { signal: controller.signal })
        )
        await eventually(
          async () => {
            const sources = (await download())?.sources ?? []
            assert.match(sources.find(({ peerId }) => peerId === host.peerId)?.state ?? '', state)
          },
          { what: `${state}` }
        )
        controller.abort()
        await got
        // A second request with a minimal timeout reports why the download is stalled.
        await assert.rejects(siege.node.get({ target, timeoutMs: 1 }), (error: NodeError) =>
          ['bad-content', 'no-source'].includes(error.fault.code)
        )
        const left = (await download()) as Download
        assert.equal(left.state, 'finding')
        await siege.node.cancel(left.id)
      })
      assert.ok(!(await downloadedNames(siege)).includes('loot.bin'))
    })
  }

  it('downloads a file from the honest source when a lying source also serves it', async () => {
    const offer = randomServedFile(5 * MIB, 7)
    const path = join(siege.honest.folder, 'wanted.bin')
    await writeFile(path, offer.bytes)
    await siege.honest.share(path)
    const { root } = offer.manifest
    const host = await server(offer, BAD_SERVERS[0]!.lie)
    await eventually(async () => (await siege.node.status()).catalogue.entries === 3)
    const got = await siege.node.get({ target: linkTo(root, host, 'wanted.bin') })
    assert.ok((await readFile(got.path)).equals(offer.bytes))
    await siege.honest.unshare(path)
  })

  it('fails early with a disk error if the manifest describes a file too large for any disk', async () => {
    const { root, nodes } = hugeFile()
    let sent = 0
    const host = await server(
      randomServedFile(1, 1),
      on('get-manifest', async (stream, { id }) => {
        for (const node of nodes()) {
          if (stream.stream.writeStatus !== 'writable') return
          sent++
          stream.send(request({ type: 'node', id, length: node.length }))
          if (!stream.send(node))
            await eventually(
              () => !stream.stream.writableNeedsDrain || stream.stream.writeStatus !== 'writable'
            )
        }
      })
    )
    const got = siege.node.get({ target: linkTo(root, host), timeoutMs: 20_000 })
    await assert.rejects(got, (error: NodeError) => error.fault.code === 'disk')
    assert.ok(sent < 1_000, `${sent} nodes`)
  })

  it('requests blocks from another source when one does not respond', async () => {
    const offer = randomServedFile(2 * MIB, 8)
    const silent = await server(offer, message => message.type === 'get-blocks')
    const helpful = await server(offer)
    const target = `${linkTo(offer.manifest.root, silent)}&p=${helpful.address}`
    const { path } = await siege.node.get({ target, output: join(siege.node.folder, 'at last') })
    assert.ok((await readFile(path)).equals(offer.bytes))
  })

  for (const name of BAD_NAMES) {
    it(`saves a file named ${printable(name)} in the downloads folder under a safe name`, async () => {
      const offer = randomServedFile(100, name.length + name.charCodeAt(0))
      const host = await server(offer)
      const provider = await HostileProvider.on(host)
      const entry = rawEntry(`loot/${name}`, {
        cid: Uint8Array.from(cidToBytes(offer.manifest.root)),
        size: 5
      })
      const { envelope } = await provider.signStatement([pageOf([entry])])
      await provider.push([envelope])
      await eventually(async () => (await siege.node.search({ text: 'loot', limit: 1 })).hits.length === 1)
      const { path } = await siege.node.get({ target: '1' })
      assert.equal(dirname(path), join(siege.node.folder, 'downloads'))
      assert.ok((await readdir(dirname(path))).includes(basename(path)))
      assert.ok((await readFile(path)).equals(offer.bytes))
      assert.doesNotMatch(basename(path), /[\p{Cc}<>:"/\\|?*\u202e]|^(con|nul|com1)(\.|$)|[ .]$|^ /iu)
      await provider.withdraw()
    })
  }

  it('saves a file in the downloads folder even if the name in the share link is a path traversal', async () => {
    const offer = randomServedFile(100, 9)
    const host = await server(offer)
    const { path } = await siege.node.get({ target: linkTo(offer.manifest.root, host, '../../etc/passwd') })
    assert.equal(dirname(path), join(siege.node.folder, 'downloads'))
    assert.doesNotMatch(basename(path), /[/\\]/)
  })
})

/** Returns the names in the node's downloads folder. */
async function downloadedNames(siege: Siege): Promise<string[]> {
  return await readdir(join(siege.node.folder, 'downloads')).catch(() => [])
}

setFlagsFromString('--expose_gc')
const collectGarbage = runInNewContext('gc') as () => void

/** Returns the size of the array buffers that survive garbage collection, in MiB. */
function heldMiB(): number {
  collectGarbage()
  return process.memoryUsage().arrayBuffers / MIB
}

/** Reads the server's next response, and consumes the payload that follows it. */
async function readResponse(stream: RawStream): Promise<FileResponse> {
  const frame = await stream.frame()
  assert.ok(frame !== undefined, 'the stream has ended')
  const message = decodeFileMessage(frame) as FileResponse
  if (message.type === 'block' || message.type === 'node') await stream.bytes(message.length)
  return message
}

/** Escapes and shortens a name for use in a test title. */
function printable(name: string): string {
  const escaped = name.replace(/[^ -~]/g, char => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`)
  return escaped.length > 40 ? `${escaped.slice(0, 40)}…` : `"${escaped}"`
}
