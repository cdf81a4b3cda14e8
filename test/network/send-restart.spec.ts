import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import { SenderLink } from '../../src/node/features/send/sender-link.ts'
import { Downloads } from '../../src/node/files/download/downloads.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, receiverOf, send } from './send-nodes.ts'

const { signal } = new AbortController()

describe('A node that receives files with a transfer code', function () {
  this.timeout(90_000)
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode

  /** Restarts the receiver after its download has finished, but before it has sent any receipt. */
  async function restartWhenSaved(target: string, only?: string[]): Promise<void> {
    using undo = new DisposableStack()
    const { report } = SenderLink.prototype
    undo.defer(() => void Object.assign(SenderLink.prototype, { report }))
    SenderLink.prototype.report = () => undefined
    const getting = Promise.allSettled([Array.fromAsync(ben.node.get({ target, only }, { signal }))])
    await eventually(() => ben.node.downloads()[0]?.state === 'done')
    await ben.stop()
    await getting
    undo.dispose()
    ben = await nodes.start('ben', [ana])
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inVirtualTime()
    ana = await nodes.start('ana', [], { rates: { upload: 500_000 } })
    ben = await nodes.start('ben', [ana])
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('confirms delivery to the sender and erases the stored code, even if it restarts right after saving the file', async () => {
    const sent = await send(ana, [await nodes.write('note', 'note')])
    await restartWhenSaved(sent.code)
    await receiverOf(sent, ({ hasAll }) => hasAll)
    await sent.ended
    const record = `${nodes.folder}/ben/data/downloads/${ben.node.downloads()[0]?.id}.json`
    await eventually(async () => !(await readFile(record, 'utf8')).includes(sent.code))
  })

  it('reports a partial download to the sender and disconnects, even if it restarts right after saving the selected files', async () => {
    await nodes.write('both/a', 'a')
    const sent = await send(ana, [dirname(await nodes.write('both/b', 'b'))])
    await restartWhenSaved(sent.code, ['a'])
    await receiverOf(sent, ({ problem, isThere }) => problem?.includes('did not save every file') && !isThere)
  })

  it('fails its download with `sender-stopped` if the sender stops before the first progress event', async () => {
    const sent = await send(ana, [await nodes.write('note', 'note')])
    using undo = new DisposableStack()
    const { get } = Downloads.prototype
    undo.defer(() => void Object.assign(Downloads.prototype, { get }))
    Downloads.prototype.get = async function* (request, options) {
      await ana.stop()
      await eventually(() => options.signal.aborted)
      yield* get.call(this, request, options)
    }
    await Promise.all([assert.rejects(getSent(ben, sent.code)), assert.rejects(sent.ended)])
    await eventually(() =>
      assert.partialDeepStrictEqual(ben.node.downloads(), [{ state: 'failed', reason: 'sender-stopped' }])
    )
  })

  for (const isOffline of [false, true])
    it(`fails its download if it is ${isOffline ? 'offline' : 'online'} while the sender restarts, and resumes the download with a new code`, async () => {
      const path = await nodes.write('film', randomBytes(24 * 1024 * 1024))
      const sent = await send(ana, [path])
      const failing = assert.rejects(getSent(ben, sent.code))
      const id = await eventually(() => ben.node.downloads()[0]!.id)
      if (isOffline) await ben.stop()
      await ana.stop()
      await failing
      await assert.rejects(sent.ended)
      ana = await nodes.start('ana', isOffline ? [] : [ben])
      if (isOffline) ben = await nodes.start('ben', [ana])
      await eventually(() =>
        assert.partialDeepStrictEqual(ben.node.downloads(), [{ state: 'failed', reason: 'sender-stopped' }])
      )
      await assert.rejects(ben.node.resume(id), /new code/)
      const again = await send(ana, [path])
      assert.partialDeepStrictEqual(await getSent(ben, again.code), { id, state: 'done' })
      await again.ended
    })
})
