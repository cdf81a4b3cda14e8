import assert from 'node:assert/strict'
import * as dagPb from '@ipld/dag-pb'
import * as fc from 'fast-check'
import {
  buildDirectory,
  ContentError,
  cidText,
  type Directory,
  type DirectoryEntry,
  DirectoryVerifier,
  fileDagSize,
  isDirectoryNode,
  isSendersFault,
  ManifestVerifier,
  parseCid,
  sha256
} from '../../../src/content/index.ts'
import { MAX_DIRECTORY_NODE_BYTES, BLOCK_BYTES as MIB } from '../../../src/wire/limits.ts'
import { vectorBytes, zeroManifest } from './files.ts'
import { directoryNodes, importTree } from './importer.ts'

function fileEntry(name: string, content: Uint8Array): DirectoryEntry {
  return { name, codec: 'raw', digest: sha256(content), dagSize: content.length, isFolder: false }
}

interface Tree {
  files: Map<string, Uint8Array>
  folders: Map<string, Tree>
}

/** Builds every folder of a tree, bottom up. */
function build(tree: Tree, path: string, into: Map<string, Directory>): Directory {
  const entries = [...tree.files].map(([name, content]) => fileEntry(name, content))
  for (const [name, below] of tree.folders) {
    const { digest, dagSize } = build(below, path === '' ? name : `${path}/${name}`, into)
    entries.push({ name, codec: 'dag-pb', digest, dagSize, isFolder: true })
  }
  const directory = buildDirectory(entries)
  into.set(path, directory)
  return directory
}

function treeOf(files: ReadonlyMap<string, Uint8Array>): Tree {
  const root: Tree = { files: new Map(), folders: new Map() }
  for (const [path, content] of files) {
    const parts = path.split('/')
    let at = root
    for (const part of parts.slice(0, -1)) {
      const below = at.folders.get(part) ?? { files: new Map(), folders: new Map() }
      at.folders.set(part, below)
      at = below
    }
    at.files.set(parts.at(-1) as string, content)
  }
  return root
}

async function assertLikeImporter(files: ReadonlyMap<string, Uint8Array>): Promise<Map<string, Directory>> {
  const built = new Map<string, Directory>()
  build(treeOf(files), '', built)
  const { cids, store } = await importTree(files)
  assert.equal(built.get('')?.cid, cids.get('')?.cid)
  for (const [path, { cid, dagSize, nodes }] of built) {
    // The importer reports no path for folders inside a sharded folder; the parent's cid covers theirs.
    if (cids.has(path)) assert.deepEqual({ path, cid, dagSize }, { path, ...cids.get(path) })
    assert.deepEqual(nodes.map(hex), (await directoryNodes(store, cid)).map(hex), `nodes of ${path}`)
  }
  return built
}

function verify(directory: Directory): DirectoryVerifier {
  const verifier = new DirectoryVerifier(directory.cid)
  for (const node of directory.nodes) verifier.add(node)
  return verifier
}

function flawOf(run: () => void): string {
  try {
    run()
  } catch (error) {
    if (error instanceof ContentError && error.fault.code === 'bad-node') return error.fault.flaw
    throw error
  }
  return 'none'
}

/** Feeds `node` to a verifier for its own cid, so the hash matches even if the node is otherwise invalid. */
function verifyRoot(node: Uint8Array): void {
  new DirectoryVerifier(cidText('dag-pb', sha256(node))).add(node)
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
const text = (from: string): Uint8Array => Uint8Array.from(Buffer.from(from))
const many = (count: number, name: (i: number) => string): Map<string, Uint8Array> =>
  new Map(Array.from({ length: count }, (_, i) => [name(i), text(`${i % 10}`)]))

/**
 * Returns the file names of the IPIP-499 folder test vectors: 11 characters each, except the last, which has
 * `lastLength`.
 */
function vectorNames(lastLength: number): string[] {
  const letters = 'abcdefghijklmnopqrstuvwxyz01234567890-_'
  const stream = vectorBytes('hamt-unixfs-v1-2025', 4_765 * 11 + lastLength)
  const all = [...stream].map(byte => letters[byte % letters.length]).join('')
  return Array.from({ length: 4_766 }, (_, i) => all.slice(11 * i, i === 4_765 ? undefined : 11 * (i + 1)))
}

describe('buildDirectory', () => {
  it('computes the same cid for an empty folder as IPFS tools', () => {
    // The well-known cid of the empty folder, as CIDv1.
    assert.equal(buildDirectory([]).cid, 'bafybeiczsscdsbs7ffqz55asqdf3smv6klcw3gofszvwlyarci47bgf354')
  })

  it('matches the reference importer on small trees, sorting names bytewise', async () => {
    await assertLikeImporter(
      new Map([
        ['b', text('b')],
        ['a', text('')],
        ['B/x', text('1')],
        ['B/y/z', text('2')],
        ['ä', text('3')],
        ['\u{1f600}', text('4')],
        ['\ufffd', text('5')],
        ['a b', text('6')]
      ])
    )
  })

  it('matches the reference importer on random trees @slow', async () => {
    const name = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 12 }).filter(
      // The importer splits names at slashes, treats a backslash before a slash as an escape, and drops '.'.
      // No real folder has an entry named '.' or '..'.
      part => part.isWellFormed() && !/^\.\.?$|[/\\]/.test(part)
    )
    const path = fc.array(name, { minLength: 1, maxLength: 4 }).map(parts => parts.join('/'))
    const files = fc.array(fc.tuple(path, fc.uint8Array({ maxLength: 200 })), { minLength: 1, maxLength: 30 })
    await fc.assert(
      fc.property(files, async given => {
        const filesOnly = new Map(given)
        // A path cannot be both a folder and a file.
        for (const one of [...filesOnly.keys()]) {
          if ([...filesOnly.keys()].some(other => other.startsWith(`${one}/`))) filesOnly.delete(one)
        }
        await assertLikeImporter(filesOnly)
      }),
      { numRuns: 60 }
    )
  })

  it('starts sharding at exactly the same entry count as the reference importer @slow', async () => {
    const name = (i: number): string => `file-number-${String(i).padStart(6, '0')}.txt`
    const nodesOf = async (count: number): Promise<number> =>
      (await assertLikeImporter(many(count, name))).get('')!.nodes.length
    // Each link takes 66 bytes, and the rest of the node takes 4.
    const fits = Math.floor((256 * 1024 - 4) / 66)
    assert.equal(await nodesOf(fits), 1)
    assert.ok((await nodesOf(fits + 1)) > 256)
  }).timeout(60_000)

  it('matches the reference importer on sharded folders with subfolders @slow', async () => {
    const files = many(5_000, i => `a long enough name to fill the node with, number ${i}`)
    for (let i = 0; i < 300; i++) files.set(`folder ${i}/file`, text(`${i}`))
    const built = await assertLikeImporter(files)
    assert.ok(built.get('')!.nodes.length > 256)
  }).timeout(60_000)

  // IPIP-499, Test Vectors, profile unixfs-v1-2025.
  for (const { lastName, bytes, cid } of [
    { lastName: 21, bytes: 262_144, cid: 'bafybeic3h7rwruealwxkacabdy45jivq2crwz6bufb5ljwupn36gicplx4' },
    { lastName: 22, bytes: 262_145, cid: 'bafybeiegvuterwurhdtkikfhbxcldohmxp566vpjdofhzmnhv6o4freidu' }
  ]) {
    it(`matches the IPIP-499 cid of a folder whose unsharded node would have ${bytes} bytes`, () => {
      const file = fileEntry('', text('x'))
      const entries = vectorNames(lastName).map(name => ({ ...file, name }))
      assert.equal(buildDirectory(entries).cid, cid)
    })
  }

  // The cids from Kubo 0.43.1 with `ipfs add -r` and this profile. IPIP-499, HAMTDirectory threshold:
  // `block-bytes`, counted over all links.
  for (const { folders, files, cid } of [
    { folders: 3_000, files: 0, cid: 'bafybeic4lgwa7r7qxzr3plyghwc7wykazvmwrzbxbcn3mffmdpot5o7zpu' },
    { folders: 0, files: 5_000, cid: 'bafybeifs7xihs7wlr5qlt5l3jpgck6xjsvyqcmqpp5q2ngg7jmzruqbvta' },
    { folders: 3_000, files: 2_000, cid: 'bafybeieri4izbvlp2sswle4giswol2qrn3exe2qq2agg5ws4evg7xwk66m' },
    { folders: 5_000, files: 0, cid: 'bafybeidheu5ynihj3wvwrn7v2mxrpuegcd6qdldzb73zh2afmuho7m6xwm' }
  ]) {
    it(`matches Kubo's cid for ${folders} folders and ${files} files`, () => {
      const { digest, dagSize } = buildDirectory([fileEntry('a.txt', text('x\n'))])
      const entries = Array.from({ length: folders }, (_, i): DirectoryEntry => {
        const name = `folder-${String(i).padStart(5, '0')}`
        return { name, codec: 'dag-pb', digest, dagSize, isFolder: true }
      })
      for (let i = 0; i < files; i++)
        entries.push(fileEntry(`file-${String(i).padStart(5, '0')}.txt`, text(`${i}\n`)))
      assert.equal(buildDirectory(entries).cid, cid)
    })
  }

  it("computes a file's DAG size from the file size alone @slow", async () => {
    for (const size of [0, 1, MIB, MIB + 1, 5 * MIB - 1, 1_024 * MIB, 1_025 * MIB + 3, 3_000 * MIB]) {
      const { innerNodes } = zeroManifest(size)
      assert.equal(
        fileDagSize(size),
        innerNodes.reduce((sum, node) => sum + node.length, size),
        `${size}`
      )
    }
    const content = new Uint8Array(2 * MIB + 7)
    const { cids } = await importTree(new Map([['f', content]]))
    const file = cids.get('f')!
    assert.equal(fileDagSize(content.length), file.dagSize)
    const { digest } = parseCid(file.cid)
    const folder = buildDirectory([
      { name: 'f', codec: 'dag-pb', digest, dagSize: file.dagSize, isFolder: false }
    ])
    assert.deepEqual({ cid: folder.cid, dagSize: folder.dagSize }, cids.get(''))
  })
})

describe('DirectoryVerifier, which checks the DAG nodes of a folder against its cid,', () => {
  const sharded = buildDirectory(
    [...many(6_000, i => `a long enough name to fill the node with, number ${i}`)].map(([name, content]) =>
      fileEntry(name, content)
    )
  )

  it("accepts a folder's nodes in breadth-first order and returns its entries @slow", () => {
    const folder = buildDirectory([fileEntry('b', text('2')), fileEntry('a', text('1'))])
    const { entries, done } = verify(folder)
    assert.equal(done, true)
    assert.deepEqual(
      entries.map(({ name, dagSize }) => [name, dagSize]),
      [
        ['a', 1],
        ['b', 1]
      ]
    )
    assert.deepEqual(verify(buildDirectory([])).entries, [])
    const names = verify(sharded).entries.map(({ name }) => name)
    assert.equal(new Set(names).size, 6_000)
    assert.ok(names.every(name => name.startsWith('a long enough')))
  })

  it('still accepts the correct next node after rejecting an out-of-order node', () => {
    const verifier = new DirectoryVerifier(sharded.cid)
    verifier.add(sharded.nodes[0]!)
    assert.throws(() => verifier.add(sharded.nodes[2]!), isSendersFault)
    for (const node of sharded.nodes.slice(1)) verifier.add(node)
    assert.equal(verifier.done, true)
    assert.equal(
      flawOf(() => verifier.add(sharded.nodes[0]!)),
      'unexpected'
    )
  })

  const shard = (fanout: number[], links: dagPb.PBLink[]): Uint8Array =>
    dagPb.encode(dagPb.prepare({ Data: Uint8Array.from([8, 5, 0x28, 0x22, ...fanout]), Links: links }))
  const Hash = dagPb.decode(buildDirectory([fileEntry('a', text('1'))]).nodes[0]!).Links[0]!.Hash
  const cases: Array<{ name: string; node: Uint8Array; expect: string }> = [
    { name: 'the root node of a file', node: zeroManifest(2 * MIB).innerNodes[0]!, expect: 'not-a-folder' },
    { name: 'bytes that are not dag-pb', node: Uint8Array.of(1, 2, 3), expect: 'not-dag-pb' },
    { name: 'a node without UnixFS data', node: dagPb.encode({ Links: [] }), expect: 'not-unixfs' },
    {
      name: 'a truncated message',
      node: dagPb.encode({ Data: Uint8Array.of(8), Links: [] }),
      expect: 'not-unixfs'
    },
    {
      name: 'a field that extends past the end of the message',
      node: dagPb.encode({ Data: Uint8Array.of(8, 1, 0x12, 9, 1), Links: [] }),
      expect: 'not-unixfs'
    },
    { name: 'a shard without a width', node: shard([], []), expect: 'not-unixfs' },
    { name: 'a shard of an odd width', node: shard([0x30, 0xff, 1], []), expect: 'not-unixfs' },
    {
      name: 'a shard whose link name is not a slot index',
      node: shard([0x30, 0x80, 2], [{ Hash, Name: 'zz', Tsize: 1 }]),
      expect: 'not-unixfs'
    },
    {
      name: 'a node that exceeds the size limit',
      node: new Uint8Array(MAX_DIRECTORY_NODE_BYTES + 1),
      expect: 'too-long'
    },
    {
      name: 'a folder with a mode and a time, which some tools write',
      node: dagPb.encode({
        Data: Uint8Array.of(8, 1, 0x38, 0xed, 3, 0x42, 2, 8, 1),
        Links: [{ Hash, Name: 'a', Tsize: 1 }]
      }),
      expect: 'none'
    }
  ]
  for (const { name, node, expect } of cases) {
    it(`${expect === 'none' ? 'accepts' : 'rejects'} ${name}`, () => {
      assert.equal(
        flawOf(() => verifyRoot(node)),
        expect
      )
    })
  }

  it('rejects shards that are nested too deeply', () => {
    let node = shard([0x30, 0x80, 2], [])
    const chain = [node]
    for (let i = 0; i < 30; i++) {
      const cid = dagPb.createLink('00', 1, parseHash(node))
      node = shard([0x30, 0x80, 2], [cid])
      chain.unshift(node)
    }
    const verifier = new DirectoryVerifier(cidText('dag-pb', sha256(chain[0]!)))
    assert.equal(
      flawOf(() => {
        for (const one of chain) verifier.add(one)
      }),
      'not-this-profile'
    )
  })

  it('throws only ContentError on arbitrary input', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.uint8Array({ maxLength: 60 }), (bytes, data) => {
        for (const node of [bytes, dagPb.encode({ Data: data, Links: [{ Hash, Name: 'x', Tsize: 1 }] })]) {
          assert.notEqual(
            flawOf(() => verifyRoot(node)),
            undefined
          )
        }
      })
    )
  })

  it('distinguishes a folder from a file by the root node', () => {
    const [root] = sharded.nodes as [Uint8Array]
    assert.equal(isDirectoryNode(root), true)
    assert.equal(isDirectoryNode(zeroManifest(2 * MIB).innerNodes[0]!), false)
    assert.equal(
      flawOf(() => new ManifestVerifier(sharded.cid).add(root)),
      'a-folder'
    )
  })
})

function parseHash(node: Uint8Array) {
  const link = dagPb.decode(
    buildDirectory([{ name: 'x', codec: 'dag-pb', digest: sha256(node), dagSize: 1, isFolder: true }])
      .nodes[0]!
  ).Links[0]!
  return link.Hash
}
