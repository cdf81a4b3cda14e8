/**
 * Opens test/fixtures/data-3.
 */

import assert from 'node:assert/strict'
import { mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode, type NodeApi } from '../../src/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { unpackFixture } from '../support/old-data.ts'
import { requires } from '../support/platform.ts'

const WITHIN = { within: 30_000 }

describe('Data folders written by version 0.2.0', function () {
  requires(this, 'POSIX paths')
  let resources: AsyncDisposableStack
  let folder: string

  beforeEach(async () => {
    resources = new AsyncDisposableStack()
    folder = await realpath(await mkdtemp(join(tmpdir(), 'p2pnode-old-')))
    resources.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
    await unpackFixture('data-3', folder)
  })

  afterEach(async () => await resources.disposeAsync())

  async function start(name: string, peer?: NodeApi): Promise<NodeApi> {
    const data = join(folder, name)
    const options = { data, downloads: `${data}-downloads`, listen: '127.0.0.1:0', lan: false, dht: false }
    const { node } = resources.use(await createNode({ ...options, dial: false }))
    await peer?.connect(node.status().addresses[0] as string, { signal: AbortSignal.timeout(WITHIN.within) })
    return node
  }

  const text = async (...path: string[]): Promise<string> =>
    (await readFile(join(folder, ...path), 'utf8')).trim()

  it('keep blocklist entries and saved settings, and publish no private download', async () => {
    const follower = await start('follower')
    const { nickname, rates } = follower.status()
    assert.deepEqual([nickname, rates.upload], ['bea', 2_000_000])
    assert.deepEqual(
      follower.access
        .blocks()
        .map(({ kind }) => kind)
        .sort(),
      ['cid', 'subnet']
    )
    await follower.scan(undefined, { signal: AbortSignal.timeout(WITHIN.within) })
    const names = (): string[] => follower.entries().map(({ name }) => name)
    await eventually(() => names().includes('poster.txt'), WITHIN)
    assert.deepEqual(
      names().filter(name => /letter|march|payroll/.test(name)),
      []
    )
    assert.match(follower.status().warnings.join('\n'), /^.*: letter.txt is withheld.*$/)
  })

  it('continue to update a followed folder, without losing a locally edited file', async () => {
    const follower = await start('follower')
    await start('author', follower)
    await writeFile(join(folder, 'album', 'cover.txt'), 'a new cover')
    await eventually(async () => {
      assert.equal(await text('follower-downloads', 'album', 'cover.txt'), 'a new cover')
      const [follow] = follower.follows.list()
      assert.equal(follow?.state, 'up-to-date')
      assert.equal(follow.conflicts.length, 1)
    }, WITHIN)
    assert.equal(await text('follower-downloads', 'album', 'notes.txt'), 'my own notes')
  })

  it('keep the group, its invitations and its list of removed members', async () => {
    const member = await start('member')
    const founder = await start('founder', member)
    assert.deepEqual(
      (await founder.group.members()).map(({ label, isRemoved }) => [label, isRemoved]),
      [
        ['founder', false],
        ['ana', false],
        ['ben', false],
        ['cy', true]
      ]
    )
    await writeFile(join(folder, 'minutes', 'february.txt'), 'we met again')
    await eventually(async () => (await text('member-downloads', 'minutes', 'february.txt')) !== '', WITHIN)

    const newcomer = await start('newcomer')
    await newcomer.group.join(await text('ben.link'))
    await newcomer.connect(founder.status().addresses[0] as string, {
      signal: AbortSignal.timeout(WITHIN.within)
    })
    assert.equal(newcomer.group.current()?.name, 'family')
  })
})
