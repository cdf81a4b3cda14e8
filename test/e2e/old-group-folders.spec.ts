/**
 * Opens test/fixtures/data-4.
 */

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode, type NodeApi } from '../../src/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { unpackFixture } from '../support/old-data.ts'
import { requires } from '../support/platform.ts'

const WITHIN = { within: 30_000 }

describe('Nodes started on data folders written by version 0.3.0', function () {
  requires(this, 'POSIX paths')
  let resources: AsyncDisposableStack
  let folder: string

  beforeEach(async () => {
    resources = new AsyncDisposableStack()
    folder = await realpath(await mkdtemp(join(tmpdir(), 'p2pnode-old-')))
    resources.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
    await unpackFixture('data-4', folder)
  })

  afterEach(async () => await resources.disposeAsync())

  const withTimeout = () => ({ signal: AbortSignal.timeout(WITHIN.within) })

  async function start(name: string, peer?: NodeApi): Promise<NodeApi> {
    const data = join(folder, name)
    const options = { data, downloads: `${data}-downloads`, listen: '127.0.0.1:0', lan: false, dht: false }
    const { node } = resources.use(await createNode({ ...options, name, dial: false }))
    await peer?.connect(node.status().addresses[0] as string, withTimeout())
    return node
  }

  const write = (path: string, text: string): Promise<void> => writeFile(join(folder, path), text)
  const text = async (path: string): Promise<string> => (await readFile(join(folder, path), 'utf8')).trim()
  const exists = (path: string): boolean => existsSync(join(folder, path))

  async function found(node: NodeApi, words: string): Promise<string[]> {
    const events = await Array.fromAsync(node.search({ text: words }, withTimeout()))
    return events.flatMap(event => (event.type === 'hit' ? [event.path] : [])).sort()
  }

  /**
   * Returns each group folder's name and stray files, and each member's follow state and number of conflicts.
   */
  async function groupFolders(node: NodeApi): Promise<unknown[]> {
    const folders = (await node.groupFolders.list()).sort((a, b) => a.name.localeCompare(b.name))
    return folders.map(({ name, strays, members }) => [
      name,
      strays,
      members.map(({ nickname, follow }) => [nickname, follow?.state, follow?.conflicts.length])
    ])
  }

  it("still find each other's shared files, and add new matches to an existing saved search", async () => {
    const ana = await start('ana')
    const wants = (): unknown[] =>
      ana.wants().map(({ text, matches }) => [text, matches.map(({ path }) => path).sort()])
    const songs = ['music/evening song.txt', 'music/morning song.txt']
    assert.deepEqual(wants(), [['song', songs]])

    const ben = await start('ben', ana)
    await eventually(async () => {
      assert.deepEqual(await Promise.all([found(ana, 'song'), found(ben, 'lentil')]), [
        songs,
        ['recipes/winter/lentil soup.txt']
      ])
    }, WITHIN)
    await write('music/night song.txt', 'lo lo lo')
    await eventually(() => assert.deepEqual(wants(), [['song', [...songs, 'music/night song.txt']]]), WITHIN)
    assert.deepEqual([ana.status().warnings, ben.status().warnings], [[], []])
  })

  it('keep synchronising their existing group folders (an album and an inbox) without creating conflicts', async () => {
    const ana = await start('ana')
    const ben = await start('ben', ana)
    await write('ana-downloads/Holiday/ana/dunes.txt', 'the dunes')
    await write('ben-downloads/Holiday/ben/harbour.txt', 'the harbour at night')
    await rm(join(folder, 'ben-downloads/Holiday/ben/tower.txt'))
    await write('ben-downloads/Homework/ben/essay.txt', 'second draft')
    await eventually(async () => {
      assert.equal(await text('ben-downloads/Holiday/ana/dunes.txt'), 'the dunes')
      assert.equal(await text('ana-downloads/Holiday/ben/harbour.txt'), 'the harbour at night')
      assert.ok(!exists('ana-downloads/Holiday/ben/tower.txt'))
      assert.equal(await text('ana-downloads/Homework/ben/essay.txt'), 'second draft')
      assert.deepEqual(await groupFolders(ana), [
        ['Holiday', [], [['ben', 'up-to-date', 0]]],
        ['Homework', [], [['ben', 'up-to-date', 0]]]
      ])
      assert.deepEqual(await groupFolders(ben), [
        ['Holiday', [], [['ana', 'up-to-date', 0]]],
        ['Homework', [], []]
      ])
    }, WITHIN)
    assert.equal(await text('ben-downloads/Holiday/ana/beach.txt'), 'the beach')
    assert.deepEqual(
      [...ana.entries(), ...ben.entries()].filter(({ name }) => name === 'essay.txt'),
      []
    )
  })

  it("restore the founder's identity, shares and group folders from the backup", async () => {
    const spare = await start('spare')
    const restored = await spare.group.restore(join(folder, 'ana.key'), {
      moved: [{ from: '/tmp/p2pnode-data-4', to: folder }]
    })
    assert.deepEqual([restored.name, restored.isFounder], ['family', true])
    assert.deepEqual(restored.shares.map(({ path }) => path).sort(), [
      join(folder, 'ana-downloads/Holiday/ana'),
      join(folder, 'recipes')
    ])
    assert.deepEqual(
      (await spare.group.members()).map(({ label }) => label),
      ['founder', 'ben']
    )

    await start('ben', spare)
    await write('ana-downloads/Holiday/ana/dunes.txt', 'the dunes')
    await write('ben-downloads/Homework/ben/poem.txt', 'a poem')
    await eventually(async () => {
      assert.equal(await text('ben-downloads/Holiday/ana/dunes.txt'), 'the dunes')
      assert.equal(await text('ana-downloads/Homework/ben/poem.txt'), 'a poem')
    }, WITHIN)
  })
})
