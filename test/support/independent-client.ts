/**
 * A client that searches, browses, announces and aggregates without using any p2pnode code. It is written
 * only from SPEC.md (sections 1, 3, 4 and 6) and the `.proto` files. `IndependentPeer` transfers its files.
 */
import { createHash, randomBytes } from 'node:crypto'
import { type GossipSub, gossipsub, StrictNoSign } from '@chainsafe/libp2p-gossipsub'
import { identify } from '@libp2p/identify'
import type { PeerId, PrivateKey, Stream } from '@libp2p/interface'
import { peerIdFromMultihash, peerIdFromPublicKey, peerIdFromString } from '@libp2p/peer-id'
import { RecordEnvelope } from '@libp2p/peer-record'
import { type ByteStream, byteStream } from '@libp2p/utils'
import { multiaddr } from '@multiformats/multiaddr'
import * as Digest from 'multiformats/hashes/digest'
import { type Dag, IndependentPeer } from './independent-peer.ts'
import {
  binary,
  type Fields,
  fieldsOf,
  message,
  number,
  parse,
  raw,
  readFrame,
  sendFrame,
  text,
  uint
} from './independent-wire.ts'

const SEARCH = '/p2pnode/search/1.0.0'
const CATALOG = '/p2pnode/catalog/1.0.0'
const AGGREGATE = '/p2pnode/aggregate/1.0.0'
const TOPIC = '/p2pnode/announce/1'
const HEAD_DOMAIN = 'p2pnode-head'
const HEAD_TYPE = Buffer.from('/p2pnode/head/1')
const MAX_CATALOG_FRAME_BYTES = 262_144
const MAX_PAGE_ENTRIES = 256

/** Field numbers of the `SearchMessage` variants. */
const HELLO = 1
const WELCOME = 2
const QUERY = 4
const HITS = 5
const REPORT = 6
const PING = 8
const PONG = 9

/** Field numbers of the `AggregateMessage` variants. */
const QUESTION = 1
const ANSWER = 2

/** Field numbers of the `CatalogMessage` variants. */
const HEADS = 1
const GET_PAGE_LIST = 2
const PAGE_LIST = 3
const GET_PAGES = 4
const PAGE = 5
const END = 6
const UNKNOWN = 7

export interface IndependentEntry {
  /** CIDv1 in base32. */
  cid: string
  path: string
  size: number
  mime: string
  modified: number
}

export interface IndependentHit {
  entry: IndependentEntry
  /** PeerIds. */
  providers: string[]
}

export interface IndependentValueSummary {
  values: number
  /** The sum of the values, as a decimal string. */
  sum: string
}

export interface IndependentSearchResult {
  hits: IndependentHit[]
  /** The number of nodes that responded, according to the report. */
  nodes: number
}

export class IndependentClient implements AsyncDisposable {
  readonly files: IndependentPeer
  readonly #key: PrivateKey
  #pages: Uint8Array[] = []
  /** The newest signed head. */
  #envelope: Uint8Array | undefined
  #seq = 0

  private constructor(files: IndependentPeer, key: PrivateKey) {
    this.files = files
    this.#key = key
  }

  /** @param key - the private key of the libp2p host */
  static async start(
    encrypter: Parameters<typeof IndependentPeer.start>[0],
    key: PrivateKey
  ): Promise<IndependentClient> {
    const pubsub = gossipsub({
      globalSignaturePolicy: StrictNoSign,
      fallbackToFloodsub: false,
      msgIdFn: ({ data }) => sha256(data).subarray(0, 20)
    })
    const files = await IndependentPeer.start(encrypter, { identify: identify(), pubsub }, key)
    const client = new IndependentClient(files, key)
    await files.host.handle(CATALOG, stream =>
      client.#serveCatalog(stream).catch(error => stream.abort(error as Error))
    )
    client.#topic.subscribe(TOPIC)
    return client
  }

  get #topic(): GossipSub {
    return this.files.host.services.pubsub as GossipSub
  }

  get #self(): Uint8Array {
    return this.files.host.peerId.toMultihash().bytes
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.files[Symbol.asyncDispose]()
  }

  /** Becomes a neighbour, sends a query, and closes the link when the report arrives (SPEC.md, section 4). */
  async search(address: string, words: string): Promise<IndependentSearchResult> {
    const { stream, bytes } = await this.#link(address)
    const nonce = randomBytes(16)
    const id = sha256(Buffer.concat([nonce, Buffer.from(words)])).subarray(0, 16)
    // Fields 3, 5 and 7 are `ttl`, `budget` and `report`.
    const query = [raw(1, nonce), raw(2, Buffer.from(words)), uint(3, 4), uint(5, 512), uint(7, 1)]
    await sendFrame(bytes, message(QUERY, query))
    const hits: IndependentHit[] = []
    for (;;) {
      const frame = await readFrame(bytes)
      if (frame === undefined) throw new Error('the link ended before the report')
      const { member, fields } = parse(frame)
      if (member === PING) await sendFrame(bytes, message(PONG, [uint(1, number(fields, 1))]))
      if ((member !== HITS && member !== REPORT) || !id.equals(bytesOf(fields, 1))) continue
      if (member === REPORT) {
        await stream.close()
        return { hits, nodes: number(fields, 2) }
      }
      hits.push(...listOf(fields, 2).map(readHit))
    }
  }

  /**
   * Returns each node's value summary for `name`, by PeerId, after verifying its signature (SPEC.md, section
   * 6).
   */
  async valueSummaries(address: string, name: string): Promise<Map<string, IndependentValueSummary>> {
    // Only neighbours may send aggregate requests.
    const { stream: link } = await this.#link(address)
    const stream = await this.files.host.dialProtocol(multiaddr(address), AGGREGATE)
    const bytes = byteStream(stream)
    const nonce = randomBytes(16)
    const id = sha256(Buffer.concat([nonce, Buffer.of(name.length), Buffer.from(name)])).subarray(0, 16)
    // Fields 2 and 4 are `names` and `time_left_ms`.
    await sendFrame(bytes, message(QUESTION, [raw(1, nonce), raw(2, Buffer.from(name)), uint(4, 10_000)]))
    const { member, fields } = parse((await readFrame(bytes)) ?? new Uint8Array())
    if (member !== ANSWER || !id.equals(bytesOf(fields, 1))) throw new Error(`answered by member ${member}`)
    const summaries = new Map<string, IndependentValueSummary>()
    for (const contribution of listOf(fields, 2).map(fieldsOf)) {
      const peer = peerIdFromMultihash(Digest.decode(bytesOf(contribution, 1)))
      const statement = bytesOf(contribution, 2)
      const signed = Buffer.concat([Buffer.from(`${AGGREGATE}\n`), id, statement])
      if ((await peer.publicKey?.verify(signed, bytesOf(contribution, 3))) !== true)
        throw new Error(`${peer} did not sign that`)
      const summary = fieldsOf(bytesOf(fieldsOf(statement), 1))
      summaries.set(String(peer), { values: number(summary, 1), sum: String(bytesOf(summary, 2)) })
    }
    await stream.close()
    await link.close()
    return summaries
  }

  /** Returns all entries that a peer shares, verified against its signed head (SPEC.md, section 3). */
  async browse(address: string): Promise<IndependentEntry[]> {
    const peer = multiaddr(address).getComponents().at(-1)?.value ?? ''
    const provider = raw(1, binaryPeer(peer))
    const [list] = await this.#requestCatalog(address, message(GET_PAGE_LIST, [provider]))
    if (list?.member === UNKNOWN) return []
    if (list?.member !== PAGE_LIST) throw new Error(`the page list was answered by member ${list?.member}`)
    const hashes = bytesOf(list.fields, 2)
    const head = await openHead(bytesOf(list.fields, 1), peer)
    if (!sha256(hashes).equals(bytesOf(head, 9)) || hashes.length !== 32 * number(head, 8))
      throw new Error('pages of another head')
    const responses = await this.#requestCatalog(address, message(GET_PAGES, [provider, raw(2, hashes)]))
    if (responses.pop()?.member !== END) throw new Error('pages without an end')
    const pages = responses.map(({ fields }) => bytesOf(fields, 1))
    if (!Buffer.concat(pages.map(sha256)).equals(hashes)) throw new Error('other pages')
    return pages.flatMap(page => listOf(fieldsOf(page), 1).map(readEntry))
  }

  /**
   * Shares files under the given paths and signs a head for them (SPEC.md, section 3). Send the head with
   * `pushHead` or `publish`.
   */
  async share(files: Readonly<Record<string, Dag>>, modified: number): Promise<void> {
    const entries = Object.entries(files).map(([path, file]) => {
      this.files.share(file)
      const size = file.leaves.reduce((sum, leaf) => sum + leaf.length, 0)
      return { cid: file.cid, path, size, mime: 'text/plain', modified }
    })
    this.#pages = pagesOf(entries)
    this.#seq = Math.max(this.#seq + 1, Date.now())
    const fields = [
      raw(1, this.#self),
      raw(2, Buffer.from('independent')),
      uint(3, this.#seq),
      uint(4, 600),
      uint(5, entries.length),
      uint(
        6,
        entries.reduce((sum, { size }) => sum + size, 0)
      ),
      uint(8, this.#pages.length),
      raw(9, sha256(this.#hashes))
    ]
    const record = {
      domain: HEAD_DOMAIN,
      codec: HEAD_TYPE,
      marshal: () => Buffer.concat(fields),
      equals: () => false
    }
    this.#envelope = (await RecordEnvelope.seal(record, this.#key)).marshal()
  }

  /** Sends the head directly to a peer. */
  async pushHead(address: string): Promise<void> {
    const notice = raw(1, raw(1, this.#envelope ?? new Uint8Array()))
    await this.#requestCatalog(address, message(HEADS, [notice]))
  }

  /** Waits until the topic has a subscriber, then publishes the head. */
  async publish(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const checkSubscribers = (): void => {
      if (this.#topic.getSubscribers(TOPIC).length > 0) resolve()
    }
    this.#topic.addEventListener('subscription-change', checkSubscribers)
    checkSubscribers()
    await promise
    this.#topic.removeEventListener('subscription-change', checkSubscribers)
    await this.#topic.publish(TOPIC, raw(1, this.#envelope ?? new Uint8Array()))
  }

  /** Opens a neighbour link (SPEC.md, section 4, Link). */
  async #link(address: string): Promise<{ stream: Stream; bytes: ByteStream<Stream> }> {
    const stream = await this.files.host.dialProtocol(multiaddr(address), SEARCH)
    const bytes = byteStream(stream)
    await sendFrame(bytes, message(HELLO, [raw(1, Buffer.from('independent'))]))
    const { member } = parse((await readFrame(bytes)) ?? new Uint8Array())
    if (member !== WELCOME) throw new Error(`hello was answered by member ${member}`)
    return { stream, bytes }
  }

  get #hashes(): Uint8Array {
    return Buffer.concat(this.#pages.map(sha256))
  }

  async #requestCatalog(
    address: string,
    frame: Uint8Array
  ): Promise<Array<{ member: number; fields: Fields }>> {
    const stream = await this.files.host.dialProtocol(multiaddr(address), CATALOG)
    const bytes = byteStream(stream)
    await sendFrame(bytes, frame)
    await stream.close()
    const responses: Array<{ member: number; fields: Fields }> = []
    for (;;) {
      const response = await readFrame(bytes, MAX_CATALOG_FRAME_BYTES)
      if (response === undefined) return responses
      responses.push(parse(response))
    }
  }

  async #serveCatalog(stream: Stream): Promise<void> {
    const bytes = byteStream(stream)
    const { member, fields } = parse((await readFrame(bytes, MAX_CATALOG_FRAME_BYTES)) ?? new Uint8Array())
    const isOurs = Buffer.from(this.#self).equals(bytesOf(fields, 1))
    if (member === GET_PAGE_LIST) await this.#servePageList(bytes, isOurs)
    if (member === GET_PAGES) {
      const wanted = bytesOf(fields, 2)
      for (let at = 0; at < wanted.length && isOurs; at += 32) {
        const page = this.#pages.find(each => sha256(each).equals(wanted.subarray(at, at + 32)))
        if (page !== undefined) await sendFrame(bytes, message(PAGE, [raw(1, page)]))
      }
      await sendFrame(bytes, message(END, []))
    }
    await stream.close()
  }

  async #servePageList(bytes: ByteStream<Stream>, isOurs: boolean): Promise<void> {
    if (this.#envelope === undefined || !isOurs) return await sendFrame(bytes, message(UNKNOWN, []))
    await sendFrame(bytes, message(PAGE_LIST, [raw(1, this.#envelope), raw(2, this.#hashes)]))
  }
}

/** Encodes entries as pages. A set of more than 256 entries is split by the next bit of their keys. */
function pagesOf(entries: readonly IndependentEntry[]): Uint8Array[] {
  const keyed = entries.map(entry => ({ entry, key: keyOf(entry) }))
  keyed.sort((a, b) => Buffer.compare(a.key, b.key))
  const split = (part: typeof keyed, bit: number): Uint8Array[] => {
    if (part.length === 0) return []
    if (part.length <= MAX_PAGE_ENTRIES)
      return [Buffer.concat(part.map(({ entry }) => raw(1, writeEntry(entry))))]
    const isOne = ({ key }: { key: Buffer }): boolean =>
      ((key[bit >> 3] as number) & (0x80 >> (bit & 7))) !== 0
    return [
      ...split(
        part.filter(each => !isOne(each)),
        bit + 1
      ),
      ...split(part.filter(isOne), bit + 1)
    ]
  }
  return split(keyed, 0)
}

function keyOf({ cid, path }: IndependentEntry): Buffer {
  return Buffer.concat([binary(cid).subarray(4), sha256(Buffer.from(path))])
}

function writeEntry({ cid, path, size, mime, modified }: IndependentEntry): Uint8Array {
  const fields = [raw(1, binary(cid)), raw(2, Buffer.from(path)), uint(3, size), raw(4, Buffer.from(mime))]
  return Buffer.concat([...fields, uint(5, modified)])
}

function readEntry(bytes: Uint8Array): IndependentEntry {
  const fields = fieldsOf(bytes)
  return {
    cid: text(bytesOf(fields, 1)),
    path: String(bytesOf(fields, 2)),
    size: number(fields, 3),
    mime: String(bytesOf(fields, 4)),
    modified: number(fields, 5)
  }
}

function readHit(bytes: Uint8Array): IndependentHit {
  const fields = fieldsOf(bytes)
  const providers = listOf(fields, 2).map(provider => textPeer(bytesOf(fieldsOf(provider), 1)))
  return { entry: readEntry(bytesOf(fields, 1)), providers }
}

/** @throws if the head is not signed by `peer` */
async function openHead(envelope: Uint8Array, peer: string): Promise<Fields> {
  const { publicKey, payloadType, payload } = await RecordEnvelope.openAndCertify(envelope, HEAD_DOMAIN)
  const signer: PeerId = peerIdFromPublicKey(publicKey)
  const head = fieldsOf(payload)
  if (!HEAD_TYPE.equals(payloadType) || String(signer) !== peer || textPeer(bytesOf(head, 1)) !== peer)
    throw new Error('a head that somebody else signed')
  return head
}

function textPeer(multihash: Uint8Array): string {
  return String(peerIdFromMultihash(Digest.decode(multihash)))
}

function binaryPeer(peer: string): Uint8Array {
  return peerIdFromString(peer).toMultihash().bytes
}

function sha256(bytes: Uint8Array): Buffer {
  return createHash('sha256').update(bytes).digest()
}

function bytesOf(fields: Fields, field: number): Buffer {
  return Buffer.from((fields.get(field)?.[0] as Uint8Array | undefined) ?? [])
}

function listOf(fields: Fields, field: number): Uint8Array[] {
  return (fields.get(field) ?? []) as Uint8Array[]
}
