/**
 * Tests a followed folder when a disk is full or unmounted, and when a node is killed.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { Follow } from '../../src/node/api/api.ts'
import { eventually, Testnet } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'

const SOON = { within: 90_000 }
const mayMount = process.platform === 'linux' && spawnSync('unshare', ['-m', 'true']).status === 0

describe(`a followed folder under faults${mayMount ? '' : ' (skipped: needs Linux and the right to mount)'}`, () => {
  let stack: AsyncDisposableStack
  let net: Testnet
  const reaches = (expected: Partial<Follow>) =>
    eventually(async () => assert.partialDeepStrictEqual((await net.node(1).follows())[0], expected), SOON)
  const converges = (original: string, copy: string) =>
    eventually(async () => {
      assert.equal((await net.node(1).follows())[0]?.state, 'up-to-date')
      execFileSync('diff', ['-r', '-x', '.p2pnode-trash', original, copy])
    }, SOON)
  async function follow(original: string, output?: string): Promise<string> {
    await net.node(0).share(original)
    const { link } = await eventually(() => net.node(0).link(original), SOON)
    const { path } = await net.node(1).follow({ target: link, output })
    await converges(original, path)
    return path
  }
  /** Creates a file system that retains its content while it is unmounted. */
  async function disk(name: string, size: string) {
    const [store, path] = [join(net.folder, `${name}-store`), join(net.folder, name)]
    for (const folder of [store, path]) await mkdir(folder)
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', store])
    stack.defer(() => void spawnSync('umount', ['-l', path, store]))
    const plug = () => void execFileSync('mount', ['--bind', store, path])
    plug()
    return { path, store, plug, unplug: () => void execFileSync('umount', ['-l', path]) }
  }

  beforeEach(async function () {
    if (!mayMount) this.skip()
    stack = new AsyncDisposableStack()
    net = stack.use(await Testnet.start({ nodes: 2, isolation: 'process' }))
  })
  afterEach(() => stack?.disposeAsync())

  it("keeps all mirrored files while the publishing node's disk is unmounted, and resumes updating when the disk returns", async () => {
    const usb = await disk('usb', '10m')
    await writeTree(usb.path, { 'a.txt': 'a', 'b.txt': 'b' })
    const copy = await follow(usb.path)
    usb.unplug()
    await reaches({ obstacle: 'unavailable' })
    assert.deepEqual((await readdir(copy)).sort(), ['a.txt', 'b.txt'])
    await writeTree(usb.store, { 'c.txt': 'c' })
    usb.plug()
    await converges(usb.path, copy)
  })

  it("pauses while the follower's disk is unmounted or full", async () => {
    const usb = await disk('usb', '200m')
    const original = join(net.folder, 'Photos')
    await writeTree(original, { 'a.txt': 'a' })
    const copy = await follow(original, usb.path)
    usb.unplug()
    await writeTree(original, { 'a.txt': 'changed' })
    await reaches({ state: 'paused' })
    assert.deepEqual(await readdir(usb.path), [])
    usb.plug()
    await converges(original, copy)

    execFileSync('fallocate', ['-l', '199m', join(usb.path, 'filler')])
    await writeTree(original, { 'a.txt': randomBytes(5e6) })
    await reaches({ state: 'paused' })
    assert.equal(execFileSync('cat', [join(copy, 'a.txt')]).toString(), 'changed')
    await eventually(async () =>
      assert.match((await net.node(1).status()).warnings.join(), /Photos is not being updated: /)
    )
    await rm(join(usb.path, 'filler'))
    await converges(original, copy)
  })

  it('converges without conflicts after kill -9 during updates', async () => {
    const original = join(net.folder, 'Photos')
    const change = (round: number) =>
      writeTree(
        original,
        Object.fromEntries(
          Array.from({ length: 150 }, (_, i) => [
            `${i % 5}/${i + 10 * round}`,
            randomBytes(i % 50 ? 20_000 : 3e6)
          ])
        )
      )
    await change(0)
    const copy = await follow(original)
    for (let round = 1; round <= 6; round++) {
      await change(round)
      await rm(join(original, `0/${5 * round}`))
      await reaches({ state: 'updating' })
      await wait(60 * (round - 1))
      await net.restart(round % 3 === 0 ? 0 : 1)
      if (round % 2 === 0) await converges(original, copy)
    }
    await reaches({ state: 'up-to-date' })
    assert.deepEqual((await net.node(1).follows())[0]?.conflicts, [])
  })
})
