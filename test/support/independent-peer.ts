/**
 * A peer that implements `/p2pnode/file/1.0.0` on plain js-libp2p, without any p2pnode code. It is written
 * only from SPEC.md and file.proto, to show that third-party clients can interoperate.
 */
import type { Libp2p, PrivateKey, Stream } from '@libp2p/interface'
import type { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import type { tls } from '@libp2p/tls'
import { type ByteStream, byteStream } from '@libp2p/utils'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p, type ServiceFactoryMap } from 'libp2p'
import {
  binary,
  cidOf,
  type Fields,
  fieldsOf,
  message,
  number,
  parse,
  raw,
  readFrame,
  sendFrame,
  text,
  uint,
  uintAlways
} from './independent-wire.ts'

const PROTOCOL = '/p2pnode/file/1.0.0'
const BLOCK_BYTES = 1_048_576
const MAX_LINKS = 1_024
const MAX_NODE_BYTES = 131_072
/** The maximum number of block requests in flight (2,097,152 bytes). */
const WINDOW = 2

/** Field numbers of the `FileMessage` variants. */
const GET_MANIFEST = 1
const GET_HAVE = 2
const GET_BLOCKS = 3
const GET_SOURCES = 4
const CANCEL = 5
const GET_LEAVES = 6
const NODE = 8
const BLOCK = 9
const HAVE = 10
const SOURCES = 11
const END = 12
const REFUSED = 13
const NOT_FOUND = 1
const BAD_REQUEST = 5

/** UnixFS type of a shard. */
const HAMT_SHARD = 5

type Encrypter = ReturnType<typeof noise> | ReturnType<typeof tls>

export interface Dag {
  /** CIDv1 in base32. */
  cid: string
  /** Inner nodes, root first, breadth first. */
  nodes: Uint8Array[]
  leaves: Uint8Array[]
}

export class IndependentPeer implements AsyncDisposable {
  readonly host: Libp2p
  readonly #files = new Map<string, Dag>()
  /** The number of blocks sent. */
  sent = 0

  private constructor(host: Libp2p) {
    this.host = host
  }

  /** @param services - additional libp2p services; file transfer needs none */
  static async start(
    encrypter: Encrypter,
    services: ServiceFactoryMap = {},
    privateKey?: PrivateKey
  ): Promise<IndependentPeer> {
    const host = await createLibp2p({
      ...(privateKey && { privateKey }),
      addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      transports: [tcp()],
      connectionEncrypters: [encrypter],
      streamMuxers: [yamux()],
      services
    })
    const peer = new IndependentPeer(host)
    await host.handle(PROTOCOL, stream => peer.#serve(stream).catch(error => stream.abort(error as Error)))
    return peer
  }

  /** Multiaddr with PeerId. */
  get address(): string {
    return String(this.host.getMultiaddrs()[0])
  }

  share(file: Dag): void {
    this.#files.set(file.cid, file)
  }

  /** Fetches a file and checks every byte of it. */
  async fetch(address: string, cid: string): Promise<Uint8Array> {
    return Buffer.concat((await this.fetchBlocks(address, cid)).blocks)
  }

  /**
   * Fetches the selected blocks of a file, by default all. `size` in the result is the file size from the
   * root node, or undefined for a single-block file.
   */
  async fetchBlocks(
    address: string,
    cid: string,
    isWanted: (block: number) => boolean = () => true
  ): Promise<{ blocks: Uint8Array[]; count: number; size: number | undefined }> {
    const stream = await this.host.dialProtocol(multiaddr(address), PROTOCOL)
    const bytes = byteStream(stream)
    let id = 1
    const { leaves, size } = await requestManifest(bytes, id++, cid)
    const have = await requestHave(bytes, id++, cid, leaves.length)
    if (have !== undefined && size !== undefined && have !== size) throw new Error('another size')
    const wanted = [...leaves.keys()].filter(isWanted)
    const inFlight: number[] = []
    const blocks: Uint8Array[] = []
    for (let next = 0; blocks.length < wanted.length;) {
      while (inFlight.length < WINDOW && next < wanted.length) {
        const block = wanted[next++] as number
        await sendFrame(bytes, message(GET_BLOCKS, [uint(1, id), raw(2, binary(cid)), uintAlways(3, block)]))
        inFlight.push(block)
        id++
      }
      const block = inFlight.shift() as number
      blocks.push(await readBlock(bytes, block, leaves[block] as Uint8Array))
    }
    await stream.close()
    return { blocks, count: leaves.length, size }
  }

  /** Lists a folder's cids by name, read from its node or from its shards, which arrive breadth first. */
  async list(address: string, cid: string): Promise<Map<string, string>> {
    const stream = await this.host.dialProtocol(multiaddr(address), PROTOCOL)
    const bytes = byteStream(stream)
    await sendFrame(bytes, message(GET_MANIFEST, [uint(1, 1), raw(2, binary(cid))]))
    const found = new Map<string, string>()
    const wanted: Uint8Array[] = [binary(cid)]
    for (const expected of wanted) {
      const { member, fields } = parse((await readFrame(bytes)) ?? new Uint8Array())
      if (member !== NODE) throw new Error(`the folder was answered by member ${member}`)
      const node = (await bytes.read({ bytes: number(fields, 2) })).subarray()
      if (!cidOf(0x70, node).equals(expected)) throw new Error('a node that nobody named')
      const parts = fieldsOf(node)
      const isShard = number(fieldsOf(parts.get(1)?.[0] as Uint8Array), 1) === HAMT_SHARD
      for (const each of (parts.get(2) ?? []) as Uint8Array[]) {
        const link = fieldsOf(each)
        const [target, name] = [
          link.get(1)?.[0] as Uint8Array,
          String(Buffer.from(link.get(2)?.[0] as Uint8Array))
        ]
        if (isShard && name.length === 2) wanted.push(target)
        else found.set(isShard ? name.slice(2) : name, text(target))
      }
    }
    await stream.close()
    return found
  }

  /** Fetches single-block files in one request. A refused file is undefined in the result. */
  async fetchSmall(address: string, cids: readonly string[]): Promise<Array<Uint8Array | undefined>> {
    const stream = await this.host.dialProtocol(multiaddr(address), PROTOCOL)
    const bytes = byteStream(stream)
    await sendFrame(bytes, message(GET_LEAVES, [uint(1, 1), ...cids.map(cid => raw(2, binary(cid)))]))
    const files: Array<Uint8Array | undefined> = []
    for (const [index, cid] of cids.entries()) files.push(await readLeaf(bytes, index, binary(cid)))
    await stream.close()
    return files
  }

  /** Requests each cid and returns the cids that the peer serves. */
  async probe(address: string, cids: readonly string[]): Promise<string[]> {
    const stream = await this.host.dialProtocol(multiaddr(address), PROTOCOL)
    const bytes = byteStream(stream)
    const served = new Set<string>()
    for (const [i, cid] of cids.entries()) {
      const request = cid.startsWith('bafk') ? GET_LEAVES : GET_MANIFEST
      await sendFrame(bytes, message(request, [uint(1, i + 1), raw(2, binary(cid))]))
      if (request === GET_LEAVES && (await readLeaf(bytes, 0, binary(cid)))) served.add(cid)
      while (request === GET_MANIFEST) {
        const { member, fields } = parse((await readFrame(bytes)) ?? new Uint8Array())
        if (member !== NODE) break
        await bytes.read({ bytes: number(fields, 2) })
        served.add(cid)
      }
    }
    await stream.close()
    return [...served]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.host.stop()
  }

  async #serve(stream: Stream): Promise<void> {
    const bytes = byteStream(stream)
    for (;;) {
      const frame = await readFrame(bytes)
      if (frame === undefined) break
      const { member, fields } = parse(frame)
      const id = number(fields, 1)
      // Every request is served immediately, so there is nothing to cancel.
      if (member === CANCEL) continue
      if (member === GET_SOURCES) {
        await sendFrame(bytes, message(SOURCES, [uint(1, id)]))
        continue
      }
      if (member === GET_LEAVES) {
        await this.#serveLeaves(bytes, id, (fields.get(2) ?? []) as Uint8Array[])
        continue
      }
      const file = this.#files.get(text((fields.get(2)?.[0] as Uint8Array) ?? new Uint8Array()))
      if (file === undefined) await sendFrame(bytes, message(REFUSED, [uint(1, id), uint(2, NOT_FOUND)]))
      else await this.#respond(bytes, member, id, fields, file)
    }
    await stream.close()
  }

  async #serveLeaves(bytes: ByteStream<Stream>, id: number, roots: readonly Uint8Array[]): Promise<void> {
    for (const [index, root] of roots.entries()) {
      const [leaf, ...others] = this.#files.get(text(root))?.leaves ?? []
      if (leaf === undefined || others.length > 0) {
        await sendFrame(bytes, message(REFUSED, [uint(1, id), uint(2, NOT_FOUND), uintAlways(3, index)]))
      } else {
        await sendFrame(bytes, message(BLOCK, [uint(1, id), uint(2, index), uint(3, leaf.length)]))
        await bytes.write(leaf)
        this.sent++
      }
    }
  }

  async #respond(
    bytes: ByteStream<Stream>,
    member: number,
    id: number,
    fields: Fields,
    { nodes, leaves }: Dag
  ): Promise<void> {
    if (member === GET_MANIFEST) {
      for (const node of nodes) {
        await sendFrame(bytes, message(NODE, [uint(1, id), uint(2, node.length)]))
        await bytes.write(node)
      }
      await sendFrame(bytes, message(END, [uint(1, id)]))
    } else if (member === GET_HAVE) {
      const bits = new Uint8Array(Math.ceil(leaves.length / 8))
      for (let i = 0; i < leaves.length; i++) bits[i >> 3] = (bits[i >> 3] as number) | (1 << (i % 8))
      const total = leaves.reduce((sum, leaf) => sum + leaf.length, 0)
      const fieldsOut = [uint(1, id), uint(2, number(fields, 2)), raw(3, bits), uint(4, total)]
      await sendFrame(bytes, message(HAVE, fieldsOut))
    } else if (member === GET_BLOCKS) {
      for (const block of (fields.get(3) ?? []) as number[]) {
        const leaf = leaves[block]
        if (leaf === undefined) {
          await sendFrame(bytes, message(REFUSED, [uint(1, id), uint(2, BAD_REQUEST)]))
          return
        }
        await sendFrame(bytes, message(BLOCK, [uint(1, id), uint(2, block), uint(3, leaf.length)]))
        await bytes.write(leaf)
        this.sent++
      }
    } else throw new Error(`member ${member} is no request`)
  }
}

/** Builds a file's UnixFS DAG (SPEC.md, section 2). */
export function dagOf(content: Uint8Array): Dag {
  const leaves: Uint8Array[] = []
  for (let at = 0; at === 0 || at < content.length; at += BLOCK_BYTES)
    leaves.push(content.subarray(at, at + BLOCK_BYTES))
  return dagOfLeaves(leaves)
}

/** Builds a file's DAG from its blocks. A buffer that occurs repeatedly is hashed only once. */
export function dagOfLeaves(leaves: Uint8Array[]): Dag {
  const cids = new Map([...new Set(leaves)].map(leaf => [leaf, cidOf(0x55, leaf)]))
  let level = leaves.map(leaf => ({
    cid: cids.get(leaf) as Buffer,
    size: leaf.length,
    tree: leaf.length,
    node: leaf
  }))
  const levels: Uint8Array[][] = []
  while (level.length > 1) {
    const above: typeof level = []
    for (let at = 0; at < level.length; at += MAX_LINKS) {
      const links = level.slice(at, at + MAX_LINKS)
      const node = innerNode(links)
      const size = links.reduce((sum, link) => sum + link.size, 0)
      const tree = links.reduce((sum, link) => sum + link.tree, node.length)
      above.push({ cid: cidOf(0x70, node), size, tree, node })
    }
    levels.unshift(above.map(({ node }) => node))
    level = above
  }
  return { cid: text(level[0]?.cid as Uint8Array), nodes: levels.flat(), leaves }
}

/** Builds the DAG of a folder of single-block files. The caller must pass the names in byte order. */
export function folderOf(files: Readonly<Record<string, Dag>>): Dag {
  const links = Object.entries(files).map(([name, { cid, leaves }]) => {
    const size = (leaves[0] as Uint8Array).length
    return raw(2, Buffer.concat([raw(1, binary(cid)), raw(2, Buffer.from(name)), uintAlways(3, size)]))
  })
  const node = Buffer.concat([...links, raw(1, uintAlways(1, 1))])
  return { cid: text(cidOf(0x70, node)), nodes: [node], leaves: [] }
}

interface Link {
  cid: Uint8Array
  size: number
  tree: number
}

function innerNode(links: readonly Link[]): Uint8Array {
  const size = links.reduce((sum, link) => sum + link.size, 0)
  const unixFs = Buffer.concat([uint(1, 2), uint(3, size), ...links.map(link => uintAlways(4, link.size))])
  const encoded = links.map(link =>
    raw(2, Buffer.concat([raw(1, link.cid), raw(2, new Uint8Array()), uintAlways(3, link.tree)]))
  )
  return Buffer.concat([...encoded, raw(1, unixFs)])
}

async function requestManifest(
  bytes: ByteStream<Stream>,
  id: number,
  cid: string
): Promise<{ leaves: Uint8Array[]; size: number | undefined }> {
  await sendFrame(bytes, message(GET_MANIFEST, [uint(1, id), raw(2, binary(cid))]))
  let wanted: Uint8Array[] = [binary(cid)]
  let size: number | undefined
  for (;;) {
    const below: Uint8Array[] = []
    for (const link of wanted) {
      const { member, fields } = parse((await readFrame(bytes)) ?? new Uint8Array())
      if (member === END) return { leaves: wanted, size }
      if (member !== NODE) throw new Error(`the manifest was answered by member ${member}`)
      const length = number(fields, 2)
      if (length > MAX_NODE_BYTES) throw new Error('too long a node')
      const node = (await bytes.read({ bytes: length })).subarray()
      if (!cidOf(0x70, node).equals(link)) throw new Error('a node that nobody named')
      const parts = fieldsOf(node)
      const unixFs = fieldsOf(parts.get(1)?.[0] as Uint8Array)
      size ??= number(unixFs, 3)
      for (const each of parts.get(2) as Uint8Array[]) below.push(fieldsOf(each).get(1)?.[0] as Uint8Array)
    }
    wanted = below
  }
}

/** Returns the file's size, or undefined if the peer does not have every block. */
async function requestHave(
  bytes: ByteStream<Stream>,
  id: number,
  cid: string,
  blocks: number
): Promise<number | undefined> {
  await sendFrame(bytes, message(GET_HAVE, [uint(1, id), raw(2, binary(cid))]))
  const { member, fields } = parse((await readFrame(bytes)) ?? new Uint8Array())
  if (member !== HAVE) throw new Error(`have was answered by member ${member}`)
  const bits = fields.get(3)?.[0] as Uint8Array
  for (let i = 0; i < blocks; i++) if (!((bits[i >> 3] as number) & (1 << (i % 8)))) return undefined
  return number(fields, 4)
}

async function readBlock(bytes: ByteStream<Stream>, block: number, cid: Uint8Array): Promise<Uint8Array> {
  const leaf = await readLeaf(bytes, block, cid)
  if (leaf === undefined) throw new Error(`block ${block} was refused`)
  return leaf
}

/** Reads and verifies the leaf at `index` of a response. Returns undefined if the peer refuses it. */
async function readLeaf(
  bytes: ByteStream<Stream>,
  index: number,
  cid: Uint8Array
): Promise<Uint8Array | undefined> {
  const { member, fields } = parse((await readFrame(bytes)) ?? new Uint8Array())
  if (member === REFUSED && fields.get(3)?.[0] === index) return undefined
  if (member !== BLOCK || number(fields, 2) !== index)
    throw new Error(`block ${index} was answered by ${member}`)
  const length = number(fields, 3)
  const leaf = length === 0 ? new Uint8Array() : (await bytes.read({ bytes: length })).subarray()
  if (!cidOf(0x55, leaf).equals(cid)) throw new Error(`block ${index} is another one`)
  return leaf
}
