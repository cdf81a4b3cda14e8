import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFile, rename, unlink, utimes, writeFile } from 'node:fs/promises'
import { DiskReader } from '../../src/adapters/files/index.ts'
import {
  buildManifest,
  ContentError,
  type Manifest,
  ManifestVerifier,
  sha256
} from '../../src/content/index.ts'
import type { FileMetadata } from '../../src/node/files/share/share-ports.ts'
import {
  type LocalContentOptions,
  LocalContentRegistry
} from '../../src/node/network/local-content/local-content-registry.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { perTest } from '../support/per-test.ts'
import { requires } from '../support/platform.ts'
import { currentMetadata, temporaryFolder } from './files/temporary.ts'

function hold(
  files: LocalContentRegistry,
  cid: string,
  file: FileMetadata,
  audience: LocalContentOptions['audience'] = 'all'
) {
  return files.register({ files: [{ cid, file }] }, { audience })
}

function manifestOf(bytes: Uint8Array): Manifest {
  const digests: Uint8Array[] = []
  for (let at = 0; at < Math.max(1, bytes.length); at += BLOCK_BYTES) {
    digests.push(sha256(bytes.subarray(at, at + BLOCK_BYTES)))
  }
  return buildManifest(digests, bytes.length)
}

/** Content that fits in one block. */
const MEDIUM = Buffer.alloc(64 * 1024 + 1, 2)
const BIG = Buffer.concat([Buffer.alloc(2 * BLOCK_BYTES, 1), Buffer.from('tail')])

describe('LocalContentRegistry', () => {
  const test = perTest()
  const localContent = (digests?: Uint8Array) => {
    const reader = new DiskReader(() => digests)
    test.use({ [Symbol.asyncDispose]: () => reader.stop() })
    return new LocalContentRegistry('me', reader)
  }

  it('still serves a file to the permitted peer of a private registration after the public registration of the same path is removed', async () => {
    await using folder = await temporaryFolder()
    const { root } = manifestOf(Buffer.from('x'))
    const file = await currentMetadata(await folder.write('a', 'x'))
    const files = localContent()
    const shared = hold(files, root, file)
    const sent = hold(files, root, file, requester => requester === 'ann')
    const restricted = () =>
      Promise.all(['me', 'ann', 'bob'].map(async peer => (await files.find(root, peer))?.restricted))
    assert.deepEqual(await restricted(), [false, false, false])
    shared[Symbol.dispose]()
    assert.deepEqual(await restricted(), [true, true, undefined])
    assert.equal(await files.findPublic(root), undefined)
    sent[Symbol.dispose]()
    assert.deepEqual(await restricted(), [undefined, undefined, undefined])
  })

  it("serves a registered file's blocks from its original location, along with the hash tree nodes that verify them", async () => {
    await using folder = await temporaryFolder()
    const manifest = manifestOf(BIG)
    const file = await currentMetadata(await folder.write('big.bin', BIG))
    const files = localContent(manifest.digests)
    hold(files, manifest.root, file)
    const served = await files.find(manifest.root, 'ann')
    assert.ok(served != null)
    assert.deepEqual([served.name, served.size, served.blocks], ['big.bin', BIG.length, 3])
    assert.deepEqual([served.has(0), served.has(2), served.has(3)], [true, true, false])
    const verifier = new ManifestVerifier(manifest.root)
    for (const node of await served.innerNodes()) verifier.add(node)
    assert.equal(verifier.done, true)
    assert.equal(Buffer.from(await served.read(2)).toString(), 'tail')
    const into = new Uint8Array(BLOCK_BYTES)
    assert.equal((await served.read(1, into)).buffer, into.buffer)
    assert.ok(BIG.subarray(BLOCK_BYTES, 2 * BLOCK_BYTES).equals(into))
    await assert.rejects(served.read(3), RangeError)
  })

  it('reports a file as private if only one of its two registrations is private', async () => {
    await using folder = await temporaryFolder()
    const { root: cid } = manifestOf(Buffer.from('x'))
    const file = await currentMetadata(await folder.write('a', 'x'))
    const files = localContent()
    hold(files, cid, file, () => true)
    files.register({ files: [{ cid, file, attributes: { private: true } }] }, { audience: () => true })
    assert.equal((await files.find(cid, 'ann'))?.private, true)
  })

  it('serves an empty file', async () => {
    await using folder = await temporaryFolder()
    const { root } = manifestOf(new Uint8Array(0))
    const files = localContent()
    hold(files, root, await currentMetadata(await folder.write('empty', '')))
    const served = await files.find(root, 'ann')
    assert.equal((await served!.read(0)).length, 0)
    assert.deepEqual(await served!.innerNodes(), [])
  })

  it('serves a restricted file only to its audience, and a public file with the same cid to other peers', async () => {
    await using folder = await temporaryFolder()
    const { root } = manifestOf(Buffer.from('x'))
    const files = localContent()
    hold(
      files,
      root,
      await currentMetadata(await folder.write('private', 'x')),
      requester => requester === 'ann'
    )
    assert.equal((await files.find(root, 'ann'))?.name, 'private')
    assert.equal(await files.find(root, 'bob'), undefined)
    const open = await currentMetadata(await folder.write('public', 'x'))
    const held = hold(files, root, open)
    assert.equal((await files.find(root, 'bob'))?.name, 'public')
    held[Symbol.dispose]()
    assert.equal(await files.find(root, 'bob'), undefined)
  })

  const changes: Array<{ name: string; change: (file: FileMetadata) => Promise<void> }> = [
    { name: 'longer', change: file => appendFile(file.absolute, 'x') },
    {
      name: 'written again with the same length',
      change: file =>
        writeFile(
          file.absolute,
          MEDIUM.map(byte => byte + 1)
        )
    },
    { name: 'touched', change: file => utimes(file.absolute, 1, 1) }
  ]
  for (const { name, change } of changes) {
    it(`fails further reads of a file that is ${name} while being served, and omits that file from later lookups`, async () => {
      await using folder = await temporaryFolder()
      const { root } = manifestOf(MEDIUM)
      const file = await currentMetadata(await folder.write('a', MEDIUM))
      await utimes(file.absolute, 1_000, 1_000)
      const files = localContent()
      hold(files, root, await currentMetadata(file.absolute))
      const served = await files.find(root, 'ann')
      await served!.read(0)
      await change(file)
      await assert.rejects(served!.read(0), isFault('changed'))
      assert.equal(await files.find(root, 'ann'), undefined)
    })
  }

  it('looks up many small files concurrently, and omits those that were changed or deleted', async () => {
    await using folder = await temporaryFolder()
    const names = Array.from({ length: 200 }, (_, i) => `file ${i}`)
    const files = localContent()
    const roots = names.map(each => manifestOf(Buffer.from(each)).root)
    for (const [i, each] of names.entries())
      hold(files, roots[i] as string, await currentMetadata(await folder.write(each)))
    await appendFile(folder.join('file 7'), 'x')
    await unlink(folder.join('file 8'))
    const found = await Promise.all(roots.map(root => files.find(root, 'ann')))
    const read = await Promise.all(
      found.map(async file => file && Buffer.from(await file.read(0)).toString())
    )
    assert.deepEqual(
      read,
      names.map((each, i) => (i === 7 || i === 8 ? undefined : each))
    )
  })

  it('does not block on a named pipe that has replaced a file', async function () {
    requires(this, 'POSIX tools')
    await using folder = await temporaryFolder()
    const [small, large] = [await folder.write('small'), await folder.write('large', MEDIUM)]
    const files = localContent()
    const roots = [manifestOf(Buffer.from('small')).root, manifestOf(MEDIUM).root] as const
    hold(files, roots[0], await currentMetadata(small))
    hold(files, roots[1], await currentMetadata(large))
    for (const path of [small, large]) {
      await unlink(path)
      execFileSync('mkfifo', [path])
    }
    for (const root of roots) assert.equal(await files.find(root, 'ann'), undefined)
  })

  it('does not block on a named pipe that replaces a file between lookup and read', async function () {
    requires(this, 'POSIX tools')
    await using folder = await temporaryFolder()
    const path = await folder.write('large', MEDIUM)
    const files = localContent()
    const { root } = manifestOf(MEDIUM)
    hold(files, root, await currentMetadata(path))
    const served = await files.find(root, 'ann')
    await unlink(path)
    execFileSync('mkfifo', [path])
    await assert.rejects(served!.read(0), /cannot read large/)
  })

  it('reports a vanished file without revealing its path', async () => {
    await using folder = await temporaryFolder()
    const { root } = manifestOf(MEDIUM)
    const file = await currentMetadata(await folder.write('a', MEDIUM))
    const files = localContent()
    hold(files, root, file)
    const served = await files.find(root, 'ann')
    await unlink(file.absolute)
    await assert.rejects(
      served!.read(0),
      error => isFault('vanished')(error) && !String(error).includes(folder.path)
    )
  })

  it('refuses to build inner DAG nodes from digests that do not match the cid', async () => {
    await using folder = await temporaryFolder()
    const manifest = manifestOf(BIG)
    const files = localContent(new Uint8Array(96))
    hold(files, manifest.root, await currentMetadata(await folder.write('a', BIG)))
    await assert.rejects((await files.find(manifest.root, 'ann'))!.innerNodes(), isFault('changed'))
  })

  it('lets an existing reader continue after its file is moved, but omits that file from later lookups', async () => {
    await using folder = await temporaryFolder()
    const { root } = manifestOf(MEDIUM)
    const file = await currentMetadata(await folder.write('a', MEDIUM))
    const files = localContent()
    hold(files, root, file)
    const served = await files.find(root, 'ann')
    await served!.read(0)
    await rename(file.absolute, folder.join('b'))
    assert.equal((await served!.read(0)).length, MEDIUM.length)
    assert.equal(await files.find(root, 'ann'), undefined)
  })
})

function isFault(code: string): (error: unknown) => boolean {
  return error => error instanceof ContentError && error.fault.code === code
}
