import assert from 'node:assert/strict'
import { stat } from 'node:fs/promises'
import { DiskReader } from '../../src/adapters/files/share/disk-reader.ts'
import { fileMetadataOf } from '../../src/adapters/files/share/file-metadata.ts'
import { eventually } from '../../src/testnet/index.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { LocalNodes } from './local-nodes.ts'
import { fetched, folderOf, numbered, servedFolder } from './transfer-folders.ts'
import {
  type Content,
  content,
  type Getter,
  type Seed,
  served,
  startGetter,
  startSeed
} from './transfer-hosts.ts'

const { signal } = new AbortController()

/**
 * Writes files to disk and opens them for serving.
 *
 * @param damaged - the offset of a corrupted byte, by file name
 */
async function openForServing(
  stack: AsyncDisposableStack,
  files: Record<string, Content>,
  damaged: Record<string, number>
) {
  const nodes = stack.use(await LocalNodes.inMemory())
  const reader = stack.adopt(new DiskReader(() => undefined), each => each.stop())
  const stale: string[] = []
  const held = []
  for (const [name, { bytes, manifest }] of Object.entries(files)) {
    const at = damaged[name]
    const path = await nodes.write(name, at === undefined ? bytes : bytes.with(at, ~bytes[at]!))
    const file = fileMetadataOf(path, await stat(path, { bigint: true }))
    const onStale = (_path: string, cause?: string) => stale.push(`${name} ${cause}`)
    held.push((await reader.open({ cid: manifest.root, file, digests: manifest.digests }, onStale))!)
  }
  return { held, stale }
}

async function rejectBlocks(
  getter: Getter,
  seed: Seed,
  blocks: Array<{ root: string; block: number }>
): Promise<void> {
  await getter.host.dial(seed.host.getMultiaddrs())
  const session = await getter.client.open(seed.peer, { signal })
  await session.reject?.(blocks)
  await session.close()
}

describe('A provider whose block a downloader rejects as corrupt', () => {
  for (const size of [1_000, 3 * BLOCK_BYTES])
    it(`verifies the block and detects that its own file of ${size} bytes is damaged`, async () => {
      await using stack = new AsyncDisposableStack()
      const file = content(size)
      const { held, stale } = await openForServing(stack, { film: file }, { film: size / 2 })
      const getter = stack.use(await startGetter([stack.use(await startSeed(held))]))
      await assert.rejects(fetched(getter, file.manifest.root, { timeoutMs: 1_000 }))
      await eventually(() => assert.deepEqual(stale, ['film content']))
    })

  it("identifies exactly which of a folder's small files are damaged", async () => {
    await using stack = new AsyncDisposableStack()
    const files = numbered(10, 1_000)
    const folder = folderOf(files)
    const { held, stale } = await openForServing(stack, files, { '3.bin': 0, '7.bin': 999 })
    const getter = stack.use(await startGetter([stack.use(await startSeed([servedFolder(folder), ...held]))]))
    await assert.rejects(fetched(getter, folder.cid, { timeoutMs: 1_000 }))
    await eventually(() => assert.deepEqual(stale.sort(), ['3.bin content', '7.bin content']))
  })

  it('does not mark the file as damaged if the rejected block is intact, unknown or beyond the end of the file', async () => {
    await using stack = new AsyncDisposableStack()
    const files = { good: content(2 * BLOCK_BYTES), bad: content(100, 2) }
    const { held, stale } = await openForServing(stack, files, { bad: 0 })
    const seed = stack.use(await startSeed(held))
    const getter = stack.use(await startGetter([seed]))
    const { root } = files.good.manifest
    await rejectBlocks(getter, seed, [
      { root, block: 1 },
      { root, block: 2 },
      { root: content(10, 3).manifest.root, block: 0 },
      { root: files.bad.manifest.root, block: 0 }
    ])
    await eventually(() => assert.deepEqual(stale, ['bad content']))
    assert.equal((await fetched(getter, root)).state, 'done')
  })

  it("verifies rejected blocks at a limited rate, and does not make one peer's rejection wait behind another peer's backlog", async () => {
    await using stack = new AsyncDisposableStack()
    const checks: Array<{ block: number; at: number }> = []
    const verify = async (block: number) => void checks.push({ block, at: performance.now() })
    const { root, ...file } = served(content(10))
    const seed = stack.use(await startSeed([{ ...file, root, blocks: 1_000, verify }]))
    const [noisy, honest] = [stack.use(await startGetter([])), stack.use(await startGetter([]))]
    await rejectBlocks(
      noisy,
      seed,
      Array.from({ length: 100 }, (_, block) => ({ root, block }))
    )
    await rejectBlocks(honest, seed, [{ root, block: 999 }])
    const before = checks.length
    await eventually(() => checks.some(({ block }) => block === 999))
    assert.ok(checks.findIndex(({ block }) => block === 999) <= before + 1)
    assert.ok(checks.at(-1)!.at - checks[0]!.at >= 200 * (checks.length - 1))
    assert.ok('too-many-rejections' in seed.server.drops.toJSON())
  })
})
