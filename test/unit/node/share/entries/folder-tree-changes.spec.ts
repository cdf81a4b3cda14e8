import assert from 'node:assert/strict'
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { mock } from 'node:test'
import fc from 'fast-check'
import { decodeDirectoryNode } from '../../../../../src/content/directory-node.ts'
import {
  buildDirectory,
  cidText,
  type Directory,
  type DirectoryEntry,
  isSharded,
  type ShardRule,
  sha256,
  wasSharded
} from '../../../../../src/content/index.ts'
import { FolderTree } from '../../../../../src/node/share/entries/folder-tree.ts'
import type { ServedFile } from '../../../../../src/swarm/index.ts'
import { importTree } from '../../../content/importer.ts'

/** Contents by path. */
type Files = Map<string, Uint8Array>

function fileOf(content: Uint8Array): { cid: string; size: number } {
  return { cid: cidText('raw', sha256(content)), size: content.length }
}

function build(tree: FolderTree): ServedFile {
  for (const _ of tree.build());
  return tree.find(tree.cid!)!
}

/** From nothing. A folder hides a file of the same name. */
function fullBuild(files: Files, rule: ShardRule): Directory {
  const entries = new Map<string, DirectoryEntry>()
  const folders = new Map<string, Files>()
  for (const [path, content] of files) {
    const [name = '', ...rest] = path.split('/')
    if (rest.length > 0) folders.set(name, (folders.get(name) ?? new Map()).set(rest.join('/'), content))
    else
      entries.set(name, {
        name,
        codec: 'raw',
        digest: sha256(content),
        dagSize: content.length,
        isFolder: false
      })
  }
  for (const [name, inside] of folders) {
    const { digest, dagSize } = fullBuild(inside, rule)
    entries.set(name, { name, codec: 'dag-pb', digest, dagSize, isFolder: true })
  }
  return buildDirectory([...entries.values()], rule)
}

/** Breadth first, one request each. */
async function nodesBySlots(folder: ServedFile): Promise<Uint8Array[]> {
  const nodes: Uint8Array[] = []
  const paths: number[][] = [[]]
  for (const path of paths) {
    const node = (await folder.directoryNode!(path))!
    nodes.push(node)
    for (const { name } of decodeDirectoryNode(node).shards) paths.push([...path, Number.parseInt(name, 16)])
  }
  return nodes
}

/** Links of about 875 bytes: 300 of them reach the sharding threshold, and 1,200 the limit of a node. */
function longName(i: number): string {
  return `${['a', 'é', '\uffee', '😀'][i % 4]}${i}`.padEnd(826, '-')
}

/** Nodes that `work` encodes and hashes. */
function hashedNodes(work: () => void): number {
  const hash = mock.method(crypto, 'hash')
  syncBuiltinESMExports()
  try {
    work()
    return hash.mock.callCount()
  } finally {
    hash.mock.restore()
    syncBuiltinESMExports()
  }
}

describe('FolderTree: changes', () => {
  for (const { title, count, suffix, rule } of [
    { title: 'files at the sharding threshold', count: 299, suffix: '', rule: isSharded },
    { title: 'subfolders at the sharding threshold', count: 299, suffix: '/a', rule: isSharded },
    { title: 'subfolders at the threshold of version 0.1.0', count: 1_196, suffix: '/a', rule: wasSharded }
  ]) {
    it(`give the nodes of a full build, with ${title} @slow`, async () => {
      const files: Files = new Map()
      const tree = new FolderTree()
      const put = (path: string, content: Uint8Array | undefined): void => {
        if (content === undefined) files.delete(path)
        else files.set(path, content)
        if (content === undefined) tree.delete(path)
        else tree.set(path, fileOf(content))
      }
      for (let i = 0; i < count; i++) put(`in/${longName(i)}${suffix}`, Buffer.from(`${i}`))
      const edit = fc.record({
        index: fc.integer({ min: count - 4, max: count + 3 }),
        end: fc.constantFrom(suffix, suffix, suffix, suffix, '', '/a'),
        size: fc.option(fc.nat(300), { nil: undefined, freq: 2 }),
        /** Of a build that is interrupted by the next edit. */
        steps: fc.nat(6)
      })
      const rounds = fc.sample(fc.array(edit, { minLength: 1, maxLength: 12 }), {
        seed: 7,
        numRuns: count > 1_000 ? 12 : 30
      })
      const crossings = new Set<string>()
      let hadShards: boolean | undefined
      for (const [round, edits] of rounds.entries()) {
        let running = tree.build()
        for (const { index, end, size, steps } of edits) {
          put(`in/${longName(index)}${end}`, size === undefined ? undefined : Buffer.alloc(size, round))
          for (let i = 0; i < steps; i++) if (running.next().done) running = tree.build()
        }
        // Every third round moves the folder to the other side of the threshold.
        if (round % 3 === 2)
          for (let i = 0; i < 6; i++) {
            put(`in/${longName(i)}${suffix}`, hadShards ? undefined : Buffer.from('x'))
            put(`in/${longName(count + 10 + i)}${suffix}`, hadShards ? undefined : Buffer.from('x'))
          }
        for (const _ of running);
        build(tree)
        const inside = new Map([...files].map(([path, content]) => [path.slice('in/'.length), content]))
        for (const each of [isSharded, wasSharded]) {
          const { cid, digest, dagSize, nodes } = fullBuild(inside, each)
          const around = buildDirectory([{ name: 'in', codec: 'dag-pb', digest, dagSize, isFolder: true }])
          assert.ok(tree.find(around.cid))
          if (each === isSharded) assert.equal(tree.cid, around.cid)
          assert.deepEqual(await tree.find(cid)!.innerNodes(), nodes)
          assert.deepEqual(await nodesBySlots(tree.find(cid)!), nodes)
          if (each !== rule) continue
          crossings.add(`${hadShards} to ${nodes.length > 1}`)
          hadShards = nodes.length > 1
        }
      }
      assert.ok(crossings.has('true to false') && crossings.has('false to true'), [...crossings].join())
    })
  }

  it('give the cid of ipfs-unixfs-importer as a sharded folder grows and shrinks @slow', async () => {
    const files: Files = new Map()
    const tree = new FolderTree()
    for (const [seed, count] of [900, 400, 700, 100].entries()) {
      const picked = fc.sample(fc.uniqueArray(fc.nat(1_500), { minLength: count, maxLength: count }), {
        seed,
        numRuns: 1
      })
      const paths = new Set(picked.flat().map(i => `${i}`.padEnd(826, '-')))
      for (const path of files.keys()) if (!paths.has(path) && files.delete(path)) tree.delete(path)
      for (const path of paths.difference(files)) {
        files.set(path, Buffer.from(`${seed}`))
        tree.set(path, fileOf(files.get(path)!))
      }
      assert.equal(build(tree).root, (await importTree(files)).cids.get('')!.cid)
    }
  })

  for (const { title, count, suffix, most } of [
    { title: 'files', count: 6_000, suffix: '', most: 4 },
    { title: 'subfolders', count: 6_000, suffix: '/a', most: 6 }
  ]) {
    it(`encode only the nodes on their path, among ${count} ${title} @slow`, async () => {
      const tree = new FolderTree()
      const [one, other] = [fileOf(Buffer.from('one')), fileOf(Buffer.from('other'))]
      for (let i = 0; i < count; i++) tree.set(`entry-${i}${suffix}`, one)
      build(tree)
      for (const change of [
        () => tree.set(`entry-1${suffix}`, other),
        () => tree.set(`new${suffix}`, other),
        () => tree.delete(`entry-2${suffix}`)
      ]) {
        change()
        const encoded = hashedNodes(() => assert.ok([...tree.build()].length < 10))
        assert.ok(encoded >= 2 && encoded <= most, `${encoded} nodes`)
      }
    })
  }

  it('end the serving of the version before, and a path without a shard has no node', async () => {
    const tree = new FolderTree()
    tree.set('a', fileOf(Buffer.from('a')))
    const flat = build(tree)
    assert.equal(await flat.directoryNode!([0]), undefined)
    for (let i = 0; i < 400; i++) tree.set(longName(i), fileOf(Buffer.from('a')))
    await assert.rejects(flat.directoryNode!([]), { fault: { code: 'changed', name: '' } })
    const sharded = build(tree)
    await assert.rejects(flat.innerNodes(), { fault: { code: 'changed', name: '' } })
    const { shards } = decodeDirectoryNode((await sharded.directoryNode!([]))!)
    const found = await Promise.all(Array.from({ length: 256 }, (_, slot) => sharded.directoryNode!([slot])))
    assert.equal(found.filter(node => node !== undefined).length, shards.length)
  })
})
