import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from '../network/local-nodes.ts'
import { getSent, send } from '../network/send-nodes.ts'
import { SmallDisk, smallDiskSkipReason } from '../network/torture-disk.ts'

const MIB = 1024 * 1024
const whyNot = await smallDiskSkipReason()

/** Ben is in Ana's group, and saves his downloads on a small disk. */
async function start(stack: AsyncDisposableStack) {
  const downloads = join(stack.use(await LocalNodes.inMemory()).folder, 'disk')
  const disk = stack.use(await SmallDisk.mount(downloads, 32 * MIB))
  const nodes = stack.use(await LocalNodes.inMemory())
  const ana = await nodes.start('ana')
  await ana.node.group.create('family')
  const ben = await nodes.start('ben', [], { downloads, join: (await ana.node.group.invite('ben')).link })
  await eventually(() => ana.node.peers().some(({ nickname }) => nickname === 'ben'))
  return { disk, ana, ben, film: await nodes.write('film', Buffer.alloc(12 * MIB, 'f')) }
}

/** Lowers this process's limit on file sizes, so that the kernel reports EFBIG. */
function limitFileSize(bytes: number): Disposable {
  const prlimit = (...args: string[]): string =>
    execFileSync('prlimit', [`--pid=${process.pid}`, ...args], { encoding: 'utf8' }).trim()
  const before = prlimit('--fsize', '--output=SOFT', '--noheadings')
  prlimit(`--fsize=${bytes}:`)
  return { [Symbol.dispose]: () => void prlimit(`--fsize=${before}:`) }
}

describe(`On a real disk, the error reason${whyNot === undefined ? '' : ` [skipped: ${whyNot}]`}`, function () {
  this.pending = whyNot !== undefined

  it('is `disk-low` in the `doctor` report of a node with a full disk, and `recipient-disk-full` for a peer that sends it a file', async () => {
    await using stack = new AsyncDisposableStack()
    const { disk, ana, ben, film } = await start(stack)
    await disk.fill()
    assert.partialDeepStrictEqual(await ben.node.doctor(new AbortController()), [
      { name: 'downloads', reason: 'disk-low' }
    ])
    const sent = await send(ana, [film], false, { to: 'ben' })
    await eventually(() => ben.node.offers.list().offers.length === 1)
    await Promise.allSettled([ben.node.offers.accept(ben.node.offers.list().offers[0]!.id)])
    await assert.rejects(sent.ended, { reason: 'recipient-disk-full' })
  })

  it('is disk-read-only when the disk is read-only', async () => {
    await using stack = new AsyncDisposableStack()
    const { disk, ana, ben, film } = await start(stack)
    await disk.readOnly()
    await assert.rejects(getSent(ben, (await send(ana, [film])).code), { reason: 'disk-read-only' })
  })

  it('is file-too-large when a file exceeds the size limit', async () => {
    await using stack = new AsyncDisposableStack()
    const { ana, ben, film } = await start(stack)
    stack.use(limitFileSize(8 * MIB))
    await assert.rejects(getSent(ben, (await send(ana, [film])).code), { reason: 'file-too-large' })
  })
})
