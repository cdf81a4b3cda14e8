/**
 * A client written by somebody who had src/wire/SPEC.md and the .proto files, and nothing else of this
 * project: searches, browses, gets a file and announces one.
 *
 * Usage: blind-client.js ADDRESS WORD ORIGINAL-FILE
 */
import { createHash, randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { noise } from '@libp2p/noise'
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id'
import { RecordEnvelope } from '@libp2p/peer-record'
import { tcp } from '@libp2p/tcp'
import { byteStream } from '@libp2p/utils'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { CID } from 'multiformats/cid'
import * as Digest from 'multiformats/hashes/digest'

const [address, word = 'holiday', original] = process.argv.slice(2)
const sha = b => createHash('sha256').update(b).digest()
const utf8 = s => new TextEncoder().encode(s)
const text = b => (b === undefined ? '' : new TextDecoder('utf-8', { fatal: true }).decode(b))
const same = (a, b) => Buffer.compare(a, b) === 0
const must = (ok, what) => {
  if (!ok) throw new Error(`check failed: ${what}`)
}

// ---- protobuf: a message is written from [number, value] pairs and read into { number: [values] }
function varint(n) {
  const out = []
  for (n = BigInt(n); n > 127n; n >>= 7n) out.push(Number(n & 127n) | 128)
  return Buffer.from([...out, Number(n)])
}
function msg(...fields) {
  const parts = []
  for (const [no, value, keep] of fields) {
    if (value === undefined) continue
    if (typeof value === 'number' || typeof value === 'boolean') {
      if (Number(value) !== 0 || keep) parts.push(varint(no << 3), varint(Number(value)))
    } else {
      const b = typeof value === 'string' ? utf8(value) : value
      if (b.length > 0 || keep) parts.push(varint((no << 3) | 2), varint(b.length), b)
    }
  }
  return Buffer.concat(parts)
}
const one = (no, body) => msg([no, body, true]) // the member of the oneof
function parse(buf) {
  let at = 0
  const out = {}
  const num = () => {
    let n = 0n,
      shift = 0n,
      b
    do {
      must(at < buf.length, 'varint')
      b = buf[at++]
      n |= BigInt(b & 127) << shift
      shift += 7n
    } while (b > 127)
    return Number(n)
  }
  while (at < buf.length) {
    const tag = num()
    let v
    if ((tag & 7) === 0) v = num()
    else {
      must((tag & 7) === 2, 'wire type')
      const l = num()
      v = buf.subarray(at, at + l)
      at += l
      must(v.length === l, 'length')
    }
    out[tag >> 3] ??= []
    out[tag >> 3].push(v)
  }
  return out
}
// ---- frames
function frames(stream) {
  const s = byteStream(stream)
  const bytes = async n =>
    n === 0
      ? Buffer.alloc(0)
      : Buffer.from((await s.read({ bytes: n, signal: AbortSignal.timeout(60000) })).subarray())
  return {
    bytes,
    async read() {
      // one frame: [number of the member, its fields]
      let n = 0,
        shift = 0,
        b
      do {
        b = (await bytes(1))[0]
        n += (b & 127) * 2 ** shift
        shift += 7
      } while (b > 127 && shift < 28)
      const m = parse(await bytes(n))
      const no = Number(Object.keys(m)[0])
      return [no, parse(m[no][0])]
    },
    write: m => s.write(Buffer.concat([varint(m.length), m]))
  }
}
const entryOf = b => {
  const e = parse(b)
  return {
    cid: CID.decode(e[1][0]),
    path: text(e[2]?.[0]),
    size: e[3]?.[0] ?? 0,
    mime: text(e[4]?.[0]),
    modified: e[5]?.[0] ?? 0
  }
}
const entryBytes = e => msg([1, e.cid.bytes], [2, e.path], [3, e.size], [4, e.mime], [5, e.modified])
const show = e => `${e.cid}  ${e.size}  ${e.mime}  ${e.path}`

const privateKey = await generateKeyPair('Ed25519')
const me = peerIdFromPrivateKey(privateKey)
const node = await createLibp2p({
  privateKey,
  addresses: { listen: [] },
  transports: [tcp()],
  connectionEncrypters: [noise()],
  streamMuxers: [yamux()],
  services: {}
})
const target = multiaddr(address)
const peer = peerIdFromString(address.split('/p2p/').pop())
const connection = await node.dial(target)
const open = async protocol => {
  const stream = await connection.newStream(protocol)
  return { stream, ...frames(stream) }
}
console.log('connected as', me.toString())

// ---- 1. search (section 4)
async function search(words) {
  const link = await open('/p2pnode/search/1.0.0')
  await link.write(one(1, msg([1, 'blind'])))
  const [kind, hello] = await link.read()
  must(kind === 2, `welcome, got ${kind} reason ${hello[1]}`)
  const nonce = randomBytes(16)
  const id = sha(Buffer.concat([nonce, utf8(words)])).subarray(0, 16)
  await link.write(one(4, msg([1, nonce], [2, words], [3, 7], [5, 511], [7, true])))
  const hits = []
  for (;;) {
    const [no, m] = await link.read()
    if (no === 8) await link.write(one(9, msg([1, m[1]?.[0]])))
    if (no === 5 && same(m[1][0], id)) {
      for (const h of (m[2] ?? []).map(parse))
        hits.push({ ...entryOf(h[1][0]), from: h[2].map(parse).map(p => text(p[2]?.[0])) })
    }
    if (no === 6 && same(m[1][0], id)) {
      console.log('report: nodes', m[2]?.[0] ?? 0)
      break
    }
  }
  return { hits, link }
}
console.log(`\n1. search ${word}`)
const { hits, link } = await search(word)
for (const h of hits) console.log('  ', show(h), h.from)

// ---- 2. browse (section 3)
async function browse() {
  const a = await open('/p2pnode/catalog/1.0.0')
  await a.write(one(2, msg([1, peer.toMultihash().bytes])))
  await a.stream.close()
  const [kind, list] = await a.read()
  if (kind === 7) return []
  must(kind === 3, 'page_list')
  const envelope = await RecordEnvelope.openAndCertify(list[1][0], 'p2pnode-head')
  must(text(envelope.payloadType) === '/p2pnode/head/1', 'payload type')
  const head = parse(envelope.payload)
  must(
    same(head[1][0], peer.toMultihash().bytes) &&
      same(
        head[1][0],
        peerIdFromPrivateKey({ publicKey: envelope.publicKey, type: 'Ed25519' }).toMultihash().bytes
      ),
    'provider'
  )
  console.log('   head: ttl_s', head[4]?.[0], 'seq', head[3]?.[0], 'nickname', text(head[2]?.[0]))
  const hashes = list[2]?.[0] ?? Buffer.alloc(0)
  must(same(sha(hashes), head[9][0]) && hashes.length === 32 * (head[8]?.[0] ?? 0), 'pages_root')
  const entries = []
  const b = await open('/p2pnode/catalog/1.0.0')
  await b.write(one(4, msg([1, peer.toMultihash().bytes], [2, hashes])))
  await b.stream.close()
  for (let i = 0; ; i++) {
    const [no, page] = await b.read()
    if (no === 6) break
    must(no === 5 && same(sha(page[1][0]), hashes.subarray(32 * i, 32 * i + 32)), 'page')
    entries.push(...parse(page[1][0])[1].map(entryOf))
  }
  must(entries.length === head[5][0], 'files')
  return entries
}
console.log('\n2. browse')
const entries = await browse()
for (const e of entries) console.log('  ', show(e))

// ---- 3. get (sections 2 and 5)
async function get(root, size) {
  const f = await open('/p2pnode/file/1.0.0')
  let id = 1
  await f.write(one(1, msg([1, id], [2, root.bytes])))
  const todo = [{ cid: root, bytes: size }]
  const leaves = []
  const inner = todo.filter(n => n.cid.code === 0x70)
  if (root.code === 0x55) leaves.push(todo[0])
  for (;;) {
    const [no, m] = await f.read()
    must(m[1][0] === id, 'id')
    if (no === 11 || no === 13) throw new Error(`refused ${m[2]}`)
    if (no === 12) break
    must(no === 8, 'node')
    const raw = await f.bytes(m[2][0])
    const want = inner.shift()
    must(want !== undefined && same(sha(raw), want.cid.multihash.digest), 'hash of a node')
    const pb = parse(raw)
    const data = parse(pb[1][0])
    must(data[1][0] === 2 && data[3][0] === want.bytes, 'a file of this size')
    pb[2].map(parse).forEach((l, i) => {
      const child = { cid: CID.decode(l[1][0]), bytes: data[4][i] }
      ;(child.cid.code === 0x55 ? leaves : inner).push(child)
    })
  }
  must(inner.length === 0, 'all nodes')
  const out = []
  for (let i = 0; i < leaves.length; i += 2) {
    // 2 blocks are the 2,097,152 bytes that a stream may ask for
    const blocks = leaves.slice(i, i + 2).map((_, k) => i + k)
    await f.write(one(3, msg([1, ++id], [2, root.bytes], ...blocks.map(b => [3, b, true]))))
    for (const b of blocks) {
      const [no, m] = await f.read()
      must(
        no === 9 && m[1][0] === id && (m[2]?.[0] ?? 0) === b && (m[3]?.[0] ?? 0) === leaves[b].bytes,
        `block ${b}, got ${no} ${m[2]}`
      )
      const raw = await f.bytes(leaves[b].bytes)
      must(same(sha(raw), leaves[b].cid.multihash.digest), `hash of block ${b}`)
      console.log(`   block ${b}: ${raw.length} bytes, right`)
      out.push(raw)
    }
  }
  await f.stream.close()
  return Buffer.concat(out)
}
console.log('\n3. get')
const big = entries.filter(e => e.mime !== 'inode/directory').sort((a, b) => b.size - a.size)[0]
const got = await get(big.cid, big.size)
if (original) console.log('   equal to the original:', same(got, await readFile(original)))

// ---- 4. announce (section 3)
const content = utf8('A zebra wrote this file.\n')
const mine = {
  cid: CID.createV1(0x55, Digest.create(0x12, sha(content))),
  path: 'blindshare/zebra crossing.txt',
  size: content.length,
  mime: 'text/plain',
  modified: Date.now()
}
const page = msg([1, entryBytes(mine)])
const pageHash = sha(page)
const head = msg(
  [1, me.toMultihash().bytes],
  [2, 'blind'],
  [3, Date.now()],
  [4, 3600],
  [5, 1],
  [6, mine.size],
  [8, 1],
  [9, sha(pageHash)]
)
const envelope = (
  await RecordEnvelope.seal(
    { domain: 'p2pnode-head', codec: utf8('/p2pnode/head/1'), marshal: () => head, equals: () => false },
    privateKey
  )
).marshal()
await node.handle('/p2pnode/catalog/1.0.0', async stream => {
  try {
    const s = frames(stream)
    const [no, m] = await s.read()
    console.log('   the node asks:', { 1: 'heads', 2: 'get_page_list', 4: 'get_pages' }[no] ?? no)
    const own = m[1] !== undefined && same(m[1][0], me.toMultihash().bytes)
    if (no === 2) await s.write(own ? one(3, msg([1, envelope], [2, pageHash])) : one(7, msg()))
    if (no === 4) {
      const asked = m[2]?.[0] ?? Buffer.alloc(0)
      for (let i = 0; i < asked.length; i += 32)
        if (own && same(asked.subarray(i, i + 32), pageHash)) await s.write(one(5, msg([1, page])))
      await s.write(one(6, msg()))
    }
    await stream.close()
  } catch (e) {
    console.log('   catalog:', e.message)
    stream.abort(e)
  }
})
await node.handle('/p2pnode/file/1.0.0', async stream => {
  try {
    const s = frames(stream)
    for (;;) {
      const [no, m] = await s.read()
      const id = m[1]?.[0] ?? 0
      const known = no === 6 || (m[2] !== undefined && same(m[2][0], mine.cid.bytes))
      console.log('   the node asks for the file:', no)
      const send = async n => {
        const f = one(9, msg([1, id], [2, n], [3, content.length]))
        await stream.send(Buffer.concat([varint(f.length), f, content]))
      }
      if (no === 5) continue
      if (!known) await s.write(one(13, msg([1, id], [2, 1])))
      else if (no === 1) await s.write(one(12, msg([1, id])))
      else if (no === 2) await s.write(one(10, msg([1, id], [3, Buffer.from([1])], [4, content.length])))
      else if (no === 3) await send(0)
      else if (no === 4) await s.write(one(11, msg([1, id])))
      else if (no === 6)
        for (let i = 0; i < m[2].length; i++)
          same(m[2][i], mine.cid.bytes)
            ? await send(i)
            : await s.write(one(13, msg([1, id], [2, 1], [3, i, true])))
    }
  } catch (e) {
    console.log('   file stream ended:', e.message)
    await stream.close().catch(() => {})
  }
})
console.log('\n4. announce', show(mine))
const a = await open('/p2pnode/catalog/1.0.0')
await a.write(one(1, msg([1, msg([1, envelope])])))
await a.stream.close()
void (async () => {
  for (;;) {
    const [no, m] = await link.read().catch(() => [0])
    if (no === 0) break
    console.log(
      '   link:',
      no,
      no === 4
        ? {
            text: text(m[2][0]),
            ttl: m[3]?.[0],
            hops: m[4]?.[0],
            budget: m[5]?.[0],
            own_only: m[6]?.[0],
            report: m[7]?.[0],
            trace: m[8]?.[0]
          }
        : ''
    )
    if (no === 8) await link.write(one(9, msg([1, m[1]?.[0]])))
  }
})()
// It offers its file until somebody ends it.
process.stdin.resume().once('end', async () => {
  await node.stop()
  process.exit(0)
})
