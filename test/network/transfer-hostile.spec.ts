import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { setImmediate } from 'node:timers/promises'
import { zstdCompressSync } from 'node:zlib'
import { peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { encodeFrame, FrameStream } from '../../src/adapters/libp2p/streams.ts'
import { FILE_PROTOCOL } from '../../src/adapters/libp2p/transfer/file-server.ts'
import { completeClock } from '../../src/node/timing/system-clock.ts'
import { eventually } from '../../src/testnet/index.ts'
import { decodeFileMessage, encodeFileMessage, type FileMessage } from '../../src/wire/file-message.ts'
import { BLOCK_BYTES, MAX_CONTROL_FRAME_BYTES } from '../../src/wire/limits.ts'
import { content, served, startGetter, startHost, startHostile, startSeed } from './transfer-hosts.ts'
import { get, MIB } from './transfer-outcomes.ts'

function packed(id: number, responses: Uint8Array, unpacked = responses.length): Uint8Array {
  const bytes = zstdCompressSync(responses)
  return Buffer.concat([
    encodeFrame(encodeFileMessage({ type: 'packed', id, length: bytes.length, unpacked })),
    bytes
  ])
}

/**
 * Servers that misbehave in different ways. Requests that a server's `answer` does not handle get an honest
 * response.
 */
const HOSTILE_SERVERS: Array<{
  name: string
  state: RegExp
  responseTimeoutMs?: number
  answer: (message: FileMessage, frames: FrameStream, file: ReturnType<typeof content>) => Promise<boolean>
}> = [
  {
    name: 'lies about the length of a block',
    state: /^banned: wrong-length$/,
    async answer(message, frames) {
      if (message.type !== 'get-blocks') return false
      const { id, blocks } = message
      await frames.write(encodeFileMessage({ type: 'block', id, block: blocks[0]!, length: BLOCK_BYTES / 2 }))
      return true
    }
  },
  {
    name: 'sends a block that was not requested',
    state: /^banned: unasked-block$/,
    async answer(message, frames) {
      if (message.type !== 'get-blocks') return false
      const block = (message.blocks[0]! + 1) % 4
      await frames.write(encodeFileMessage({ type: 'block', id: message.id, block, length: BLOCK_BYTES }))
      return true
    }
  },
  {
    name: 'responds to a request that was never made',
    state: /^banned: unasked$/,
    async answer({ type, id }, frames) {
      if (type !== 'get-blocks') return false
      await frames.write(encodeFileMessage({ type: 'end', id: id + 1_000 }))
      return true
    }
  },
  {
    name: 'sends garbage',
    state: /^banned: (malformed|frame-too-long)$/,
    async answer({ type }, frames) {
      if (type !== 'get-blocks') return false
      await frames.writeRaw([new Uint8Array(1_000).fill(0x77)])
      return true
    }
  },
  ...Object.entries({
    'a decompression bomb': (id: number) => packed(id, new Uint8Array(50 * BLOCK_BYTES), 100_000),
    'fewer bytes than it announces in a packed response': (id: number) =>
      packed(id, new Uint8Array(1_000), 100_000),
    'nested packed responses': (id: number) =>
      packed(id, Buffer.concat([packed(id, new Uint8Array(1_000)), new Uint8Array(1_000)]))
  }).map(([what, bytesFor]) => ({
    name: `sends ${what}`,
    state: /^banned: bad-packing$/,
    async answer({ type, id }: FileMessage, frames: FrameStream) {
      if (type === 'get-blocks') await frames.writeRaw([bytesFor(id)])
      return type === 'get-blocks'
    }
  })),
  {
    name: 'skips the beginning of a block that the client does not have',
    state: /^banned: wrong-length$/,
    async answer(message, frames) {
      if (message.type !== 'get-blocks') return false
      const { id, blocks } = message
      await frames.write(
        encodeFileMessage({ type: 'block', id, block: blocks[0]!, length: BLOCK_BYTES, skip: 9 })
      )
      return true
    }
  },
  {
    name: 'sends a forged manifest',
    state: /^banned: bad-node$/,
    async answer({ type, id }, frames) {
      if (type !== 'get-manifest') return false
      await frames.write(encodeFileMessage({ type: 'node', id, length: 10 }))
      await frames.writeRaw([new Uint8Array(10)])
      return true
    }
  },
  {
    name: 'closes in the middle of a block',
    state: /^left: closed$/,
    async answer(message, frames) {
      if (message.type !== 'get-blocks') return false
      const { id, blocks } = message
      await frames.write(encodeFileMessage({ type: 'block', id, block: blocks[0]!, length: BLOCK_BYTES }))
      await frames.writeRaw([new Uint8Array(1_000)])
      await frames.close()
      return true
    }
  },
  {
    name: 'never responds to block requests',
    state: /^left: timeout$/,
    responseTimeoutMs: 500,
    answer: async ({ type }) => type === 'get-blocks'
  }
]

describe('transfer from a hostile server', () => {
  for (const { name, state, answer, responseTimeoutMs = 10_000 } of HOSTILE_SERVERS) {
    it(`survives a server that ${name}`, async () => {
      const file = content(4 * MIB)
      await using hostile = await startHostile(async frames => {
        for (let bytes = await frames.read(); bytes !== undefined; bytes = await frames.read()) {
          const message = decodeFileMessage(bytes)
          if (await answer(message, frames, file)) continue
          await respondHonestly(message, frames, file)
        }
      })
      const sources: Array<{ host: (typeof hostile)['host']; peer: string }> = [hostile]
      await using getter = await startGetter(sources, { responseTimeoutMs })
      const done = get(getter, { target: file.manifest.root })
      const shown = () =>
        getter.downloads.list()[0]?.sources.find(({ peerId }) => peerId === hostile.peer)?.state ?? ''
      await eventually(() => state.test(shown()))
      await using honest = await startSeed([served(file)])
      sources.push(honest)
      assert.ok((await readFile((await done).path)).equals(file.bytes))
    })
  }
})

describe('a download whose own process stalls', () => {
  it('does not time out its source or repeat a request', async () => {
    const responseTimeoutMs = 2_000
    const file = content(MIB / 2)
    let requests = 0
    const honest = served(file)
    const read: typeof honest.read = async (...block) => {
      if (requests++ === 0)
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, responseTimeoutMs + 100)
      await setImmediate()
      return await honest.read(...block)
    }
    await using source = await startSeed([{ ...honest, read }])
    await using getter = await startGetter([source], { responseTimeoutMs })
    await get(getter, { target: file.manifest.root })
    assert.equal(requests, 1)
  })
})

async function respondHonestly(
  message: FileMessage,
  frames: FrameStream,
  file: ReturnType<typeof content>
): Promise<void> {
  const { id } = message
  if (message.type === 'get-manifest') {
    for (const node of file.manifest.innerNodes) {
      await frames.write(encodeFileMessage({ type: 'node', id, length: node.length }))
      await frames.writeRaw([node])
    }
    await frames.write(encodeFileMessage({ type: 'end', id }))
  } else if (message.type === 'get-have') {
    const total = file.bytes.length
    await frames.write(encodeFileMessage({ type: 'have', id, first: 0, bits: new Uint8Array([0xf]), total }))
  }
}

describe('a hostile client', () => {
  const file = content(8 * MIB)
  const root = file.manifest.root

  async function attack(misbehave: (frames: FrameStream) => Promise<void>): Promise<Record<string, number>> {
    await using seed = await startSeed([served(file)])
    const host = await startHost()
    try {
      await host.dial(seed.host.getMultiaddrs().map(address => multiaddr(address.toString())))
      const stream = await host.dialProtocol(peerIdFromString(seed.peer), FILE_PROTOCOL)
      const frames = new FrameStream(stream, { maxFrameBytes: MAX_CONTROL_FRAME_BYTES })
      await misbehave(frames)
      await eventually(() => Object.keys(seed.server.drops.toJSON()).length > 0)
      await eventually(() => !frames.isOpen)
      return seed.server.drops.toJSON()
    } finally {
      await host.stop()
    }
  }

  it('has its stream reset when it requests more than 2 MiB at a time', async () => {
    const drops = await attack(frames =>
      frames.write(encodeFileMessage({ type: 'get-blocks', id: 1, root, blocks: [0, 1, 2] }))
    )
    assert.deepEqual(drops, { 'too-much-asked': 1 })
  })

  it('has its stream reset when it uses the id of an open request', async () => {
    const drops = await attack(async frames => {
      await frames.write(encodeFileMessage({ type: 'get-blocks', id: 1, root, blocks: [0, 1] }))
      await frames.write(encodeFileMessage({ type: 'get-blocks', id: 1, root, blocks: [2] }))
    })
    assert.deepEqual(drops, { 'id-in-use': 1 })
  })

  it('has its stream reset when it sends garbage', async () => {
    const drops = await attack(frames => frames.writeRaw([new Uint8Array([3, 0xff, 0xff, 0xff])]))
    assert.deepEqual(drops, { malformed: 1 })
  })

  it('has its stream reset when it sends a frame that is too long', async () => {
    const drops = await attack(frames => frames.writeRaw([new Uint8Array([0xff, 0xff, 0x7f])]))
    assert.deepEqual(drops, { 'frame-too-long': 1 })
  })

  it('has its stream reset when it sends a response instead of a request', async () => {
    const drops = await attack(frames => frames.write(encodeFileMessage({ type: 'end', id: 1 })))
    assert.deepEqual(drops, { malformed: 1 })
  })

  it('loses its upload slot when it does not read the blocks that it requested', async () => {
    let now = Date.now()
    await using seed = await startSeed([served(file)], { slots: 1, clock: completeClock({ now: () => now }) })
    const host = await startHost()
    try {
      await host.dial(seed.host.getMultiaddrs())
      const stream = await host.dialProtocol(peerIdFromString(seed.peer), FILE_PROTOCOL)
      stream.pause()
      for (const id of [1, 2])
        stream.send(frameOf(encodeFileMessage({ type: 'get-blocks', id, root, blocks: [id] })))
      await eventually(() => stream.readBufferLength > 0)
      await using getter = await startGetter([seed])
      const done = get(getter, { target: root })
      const position = () => getter.downloads.list()[0]?.sources[0]?.position
      await eventually(() => position() === 1)
      await eventually(() => {
        now += 1_000
        return position() !== 1
      })
      await done
      assert.equal(stream.status, 'open')
    } finally {
      await host.stop()
    }
  })

  it('cannot make the server buffer more than one block by never reading', async () => {
    await using seed = await startSeed([served(file)])
    const host = await startHost()
    try {
      await host.dial(seed.host.getMultiaddrs())
      const stream = await host.dialProtocol(peerIdFromString(seed.peer), FILE_PROTOCOL)
      stream.pause()
      const send = (id: number) =>
        stream.send(frameOf(encodeFileMessage({ type: 'get-blocks', id, root, blocks: [id % 8] })))
      send(1)
      send(2)
      await eventually(() => stream.readBufferLength > 0)
      await using getter = await startGetter([seed])
      await get(getter, { target: root })
      const queued = seed.host
        .getConnections()
        .flatMap(connection => connection.streams)
        .reduce((sum, each) => sum + each.writeBufferLength, 0)
      assert.ok(queued <= BLOCK_BYTES, `${queued} bytes are queued`)
    } finally {
      await host.stop()
    }
  })
})

function frameOf(payload: Uint8Array): Uint8Array {
  return Uint8Array.from([payload.length, ...payload])
}
