import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import type { Download } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent } from './send-nodes.ts'

const SOON = { within: 25_000 }
/** A download rate at which the film cannot finish within a test's timeout. */
const SLOW = { rates: { download: BLOCK_BYTES } }
const FILM_BYTES = 64 * BLOCK_BYTES
const { signal } = new AbortController()

describe('A folder subscription (follow) that is fetching a large file', () => {
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  let folder: string
  let copy: string

  const update = (): Download => ben.node.downloads().at(-1) as Download
  const note = (): Promise<string> => readFile(join(copy, 'note'), 'utf8')
  const reaches = (state: string): Promise<unknown> =>
    eventually(() => assert.equal(ben.node.follows.list()[0]?.state, state), SOON)
  const publish = async (text: string): Promise<void> => {
    await writeFile(join(folder, 'note'), text)
    await ana.node.scan(undefined, { signal })
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inVirtualTime()
    ana = await nodes.start('ana')
    ben = await nodes.start('ben', [ana], SLOW)
    folder = join(nodes.folder, 'Docs')
    await writeTree(folder, { note: 'first' })
    await ana.node.share(folder)
    await ana.node.scan(undefined, { signal })
    copy = (await ben.node.follows.add({ target: (await ana.node.link(folder)).plainLink })).path
    await reaches('up-to-date')
    await nodes.write('films/film', randomBytes(FILM_BYTES))
    await rename(nodes.path('films'), join(folder, 'films'))
    await ana.node.scan(undefined, { signal })
    await eventually(() => update().bytesDone > BLOCK_BYTES, SOON)
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('applies successive small changes in the meantime, and keeps the downloaded blocks of the large file', async () => {
    const [part] = await readdir(join(copy, 'films'))
    const { bytesDone } = update()
    for (const text of ['second', 'third']) {
      await publish(text)
      await eventually(async () => assert.equal(await note(), text), SOON)
    }
    await eventually(() => update().sources.some(({ bytes }) => bytes >= BLOCK_BYTES), SOON)
    assert.ok(update().bytesDone > bytesDone)
    assert.deepEqual(await readdir(join(copy, 'films')), [part])
  })

  it('stops serving its unfinished update or first download to peers once the user unshares the local copy', async () => {
    const cai = await nodes.start('cai', [ana, ben], SLOW)
    const first = await cai.node.follows.add({ target: (await ana.node.link(folder)).plainLink })
    await eventually(() => (cai.node.downloads()[0]?.bytesDone ?? 0) > BLOCK_BYTES, SOON)
    await ben.node.unshare(copy)
    await cai.node.unshare(first.path)
    for (const { node } of [ben, cai]) assert.deepEqual((await node.served()).downloads, [])

    const { plainLink } = await ana.node.link(join(folder, 'films/film'))
    const atBen = plainLink.replace(ana.node.status().peerId, ben.node.status().peerId)
    await ana.stop()
    const dan = await nodes.start('dan', [ben, cai])
    await assert.rejects(getSent(dan, atBen, 2_000), /not shared with you|no source/)
    assert.equal(dan.node.downloads()[0]?.bytesDone, 0)
  })

  it('stops serving its entire unfinished download to peers once the user unshares one file or restricts one subfolder', async () => {
    const cai = await nodes.start('cai', [ana, ben], SLOW)
    const first = await cai.node.follows.add({ target: (await ana.node.link(folder)).plainLink })
    await eventually(() => (cai.node.downloads()[0]?.bytesDone ?? 0) > BLOCK_BYTES, SOON)
    await ben.node.unshare(join(copy, 'films/film'))
    await cai.node.share(join(first.path, 'films'), { to: [ana.peerId] })
    for (const { node } of [ben, cai]) assert.deepEqual((await node.served()).downloads, [])
  })

  it('stays paused across a restart and a newer folder version, and resumes with that version', async () => {
    const { id, cid } = await ben.node.pause(update().id)
    await ben.stop()
    ben = await nodes.start('ben', [ana], SLOW)
    await reaches('paused')
    await rm(join(folder, 'films'), { recursive: true })
    await publish('second')
    await eventually(() => update().cid !== cid, SOON)
    await reaches('paused')
    assert.equal(await note(), 'first')

    await ben.node.resume(id)
    await eventually(async () => assert.equal(await note(), 'second'), SOON)
    await reaches('up-to-date')
    assert.deepEqual(
      (await readdir(copy)).filter(name => !name.startsWith('.')),
      ['note']
    )
  })
})
