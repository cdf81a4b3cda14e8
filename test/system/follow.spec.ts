import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import {
  chmod,
  cp,
  mkdir,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  symlink,
  utimes,
  writeFile
} from 'node:fs/promises'
import { join, relative } from 'node:path'
import { mock } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { IndexReader } from '../../src/adapters/sqlite/files/index-reader.ts'
import type { RunningNode } from '../../src/daemon.ts'
import type { Audience, Follow } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from '../network/local-nodes.ts'
import { getSent, send } from '../network/send-nodes.ts'
import { writeTree } from '../support/file-tree.ts'
import { requires } from '../support/platform.ts'
import { itUnprivileged } from '../support/unprivileged.ts'

const SOON = { within: 30_000 }
const { signal } = new AbortController()

async function filesIn(root: string, hidden = '.p2pnode-trash'): Promise<Record<string, string>> {
  const found = await readdir(root, { recursive: true, withFileTypes: true })
  const paths = found.flatMap(file => (file.isFile() ? join(file.parentPath, file.name) : []))
  const shown = paths.filter(path => hidden === '' || !path.includes(hidden))
  return Object.fromEntries(
    await Promise.all(
      shown.map(async path => [relative(root, path).replaceAll('\\', '/'), await readFile(path, 'utf8')])
    )
  )
}

describe('A followed folder (a synced local copy of a folder that another node, the author, shares)', function () {
  this.timeout(90_000)
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  let original: string
  let localCopy: string
  const stateOf = ({ node }: RunningNode): Follow => node.follows.list()[0]!
  const reaches = (follower: RunningNode, expected: Partial<Follow>) =>
    eventually(async () => assert.partialDeepStrictEqual(stateOf(follower), expected), SOON)
  const becomes = async (expected?: Record<string, string>, follower = ben) =>
    await eventually(async () => {
      assert.equal(stateOf(follower).state, 'up-to-date', JSON.stringify(stateOf(follower)))
      assert.deepEqual(await filesIn(stateOf(follower).path), expected ?? (await filesIn(original)))
    }, SOON)
  async function share(files: Record<string, string>, to: Audience = 'all'): Promise<string> {
    await writeTree(original, files)
    await ana.node.share(original, { to })
    await ana.node.scan(undefined, { signal })
    return (await ana.node.link(original)).link
  }
  async function follow(files: Record<string, string>, to?: Audience): Promise<string> {
    const target = await share(files, to)
    localCopy = (await ben.node.follows.add({ target })).path
    await becomes()
    return target
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
    ana = await nodes.start('ana')
    ben = await nodes.start('ben', [ana])
    original = join(nodes.folder, 'Photos')
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('receives additions, changes, renames and deletions, and keeps its files after unfollow', async () => {
    const target = await follow({ 'a.txt': 'a', 'b.txt': 'b', 'c.txt': 'c', 'sub/d.txt': 'd', x: 'x' })
    await writeTree(original, { 'a.txt': 'changed', 'sub/new.txt': 'new' })
    await rename(join(original, 'b.txt'), join(original, 'B.txt'))
    await rm(join(original, 'c.txt'))
    await rm(join(original, 'x'))
    await writeTree(original, { 'x/inside': 'a file became a folder' })
    await becomes()
    assert.equal(
      (await ben.node.follows.add({ target })).id,
      stateOf(ben).id,
      'following twice changes nothing'
    )
    await assert.rejects(ben.node.cancel(ben.node.downloads().at(-1)!.id), {
      reason: 'followed-folder',
      message: /is a followed folder/
    })
    await ben.node.follows.remove('Photos')
    assert.deepEqual([ben.node.follows.list(), await filesIn(localCopy)], [[], await filesIn(original)])
  })

  it('keeps local edits and files, and writes nothing through a symlink', async () => {
    await follow({ 'a.txt': 'a', 'b.txt': 'b', 'c.txt': 'c' })
    const outside = join(nodes.folder, 'outside')
    await mkdir(outside)
    await symlink(outside, join(localCopy, 'linked'), 'junction')
    await writeTree(localCopy, { 'a.txt': 'A', 'b.txt': 'B', 'own.txt': 'own' })
    await writeTree(original, { 'a.txt': 'theirs', 'linked/x': 'x' })
    await rm(join(original, 'b.txt'))
    const kept = { 'a.txt': 'A', 'a (2).txt': 'theirs', 'b.txt': 'B', 'own.txt': 'own' }
    await becomes({ ...kept, 'c.txt': 'c' })
    await writeTree(original, { 'c.txt': 'later' })
    await becomes({ ...kept, 'c.txt': 'later' })
    const { conflicts, skipped } = stateOf(ben)
    assert.deepEqual(conflicts, [
      { path: join(localCopy, 'a.txt'), savedAs: join(localCopy, 'a (2).txt') },
      { path: join(localCopy, 'b.txt'), savedAs: null }
    ])
    assert.deepEqual([skipped, await readdir(outside)], [[join(localCopy, 'linked/x')], []])
    assert.ok(!ben.node.entries().some(({ name }) => name === 'own.txt'))

    for (const name of ['a.txt', 'b.txt']) await rm(join(localCopy, name))
    await ben.node.restart()
    await becomes({ 'a.txt': 'theirs', 'c.txt': 'later', 'own.txt': 'own' })
    assert.deepEqual(stateOf(ben).conflicts, [])
  })

  it('waits for confirmation before it removes most files', async () => {
    await follow({
      'stays.txt': 's',
      ...Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`old/${i}`, `${i}`]))
    })
    await rename(join(original, 'old'), join(nodes.folder, 'old'))
    await reaches(ben, { state: 'needs-confirmation' })
    assert.equal(Object.keys(await filesIn(localCopy)).length, 31)
    assert.match(ben.node.status().warnings.join(), /Photos needs confirmation: .*p2pnode follows/)
    assert.partialDeepStrictEqual(ben.node.status().warningDetails, [{ reason: 'follow-needs-attention' }])
    await ben.node.follows.confirm('Photos')
    await becomes({ 'stays.txt': 's' })
    assert.doesNotMatch(ben.node.status().warnings.join(), /needs confirmation/)
  })

  for (const answer of ['confirm', 'decline'] as const)
    it(`asks for confirmation when successive updates together delete most files, even across a restart, and lets the user ${answer}`, async () => {
      await follow(Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`part${i % 3}/${i}`, `${i}`])))
      await rename(join(original, 'part0'), join(nodes.folder, 'part0'))
      await becomes()
      await ben.node.restart()
      await rename(join(original, 'part1'), join(nodes.folder, 'part1'))
      await reaches(ben, { state: 'needs-confirmation' })
      assert.match(stateOf(ben).error!, /would remove 10 of 20 files .*had 30 files before/)
      assert.equal(Object.keys(await filesIn(localCopy)).length, 20)
      await ben.node.follows[answer]('Photos')
      await reaches(ben, { state: 'up-to-date' })
      const { 'part2/2': _, ...rest } = await filesIn(localCopy)
      assert.equal(Object.keys(rest).length, answer === 'confirm' ? 9 : 19)
      await rm(join(original, 'part2/2'))
      // This deletion may be the rest of the declined one, so it needs confirmation too.
      if (answer === 'decline') await eventually(() => ben.node.follows.confirm('Photos'), SOON)
      await becomes(rest)
    })

  it('lets the user decline a deletion while a newer folder version is being examined', async () => {
    await follow(
      Object.fromEntries(Array.from({ length: 32 }, (_, i) => [i < 2 ? `${i}` : `old/${i}`, `${i}`]))
    )
    await rename(join(original, 'old'), join(nodes.folder, 'old'))
    await reaches(ben, { state: 'needs-confirmation' })
    await rm(join(original, '0'))
    const limit = AbortSignal.timeout(SOON.within)
    while (stateOf(ben).pending === null) await setImmediate(undefined, { signal: limit })
    assert.equal(stateOf(ben).state, 'needs-confirmation')
    await assert.rejects(ben.node.follows.confirm('Photos'), /has changed Photos again/)
    await ben.node.follows.decline('Photos')
    await reaches(ben, { state: 'up-to-date' })
    assert.equal(Object.keys(await filesIn(localCopy)).length, 32)
  })

  it("retains its files when the author's folder goes missing or is no longer shared", async () => {
    await follow({ 'a.txt': 'a' })
    await rename(original, `${original}-away`)
    await ana.node.scan(undefined, { signal })
    await ben.node.restart()
    await reaches(ben, { obstacle: 'unavailable' })
    await rename(`${original}-away`, original)
    await ana.node.scan(undefined, { signal })
    await reaches(ben, { obstacle: null })
    await ana.node.unshare(original)
    await reaches(ben, { obstacle: 'not-shared' })
    assert.match(ben.node.status().warnings.join(), /Photos is not being updated: the author does not share/)
    assert.deepEqual(await filesIn(localCopy), { 'a.txt': 'a' })
  })

  itUnprivileged(
    'keeps files that become unreadable to the author, and ignores unreadable files that it never received',
    async () => {
      await writeTree(original, { 'locked/x': 'x' })
      await chmod(join(original, 'locked'), 0)
      localCopy = (await ben.node.follows.add({ target: await share({ 'a.txt': 'a', 'Why?/b.txt': 'b' }) }))
        .path
      const files = { 'a.txt': 'a', 'Why_/b.txt': 'b' }
      await becomes(files)
      await chmod(join(original, 'Why?'), 0)
      await ana.node.scan(undefined, { signal })
      await reaches(ben, { state: 'waiting', obstacle: 'unreadable' })
      assert.deepEqual(await filesIn(localCopy), files)
      for (const name of ['locked', 'Why?']) await chmod(join(original, name), 0o755)
      await ana.node.scan(undefined, { signal })
      await becomes({ ...files, 'locked/x': 'x' })
    }
  )

  it('restores a locally deleted file and reports a locally edited file, although the author has published no change', async () => {
    await follow({ 'a.txt': 'a', 'b.txt': 'b' })
    await rm(join(localCopy, 'b.txt'))
    await ben.node.restart()
    await becomes()
    await writeFile(join(localCopy, 'a.txt'), 'A')
    await ben.node.restart()
    await becomes({ 'a.txt': 'A', 'b.txt': 'b' })
    assert.deepEqual([stateOf(ben).edited, stateOf(ben).conflicts], [[join(localCopy, 'a.txt')], []])
  })

  it("saves only the author's latest version beside a locally edited file, until the user chooses between the two", async () => {
    await follow({ 'a.txt': 'a', 'b.txt': 'b' })
    await writeTree(localCopy, { 'a.txt': 'my a', 'b.txt': 'my b', 'own.txt': 'own' })
    await reaches(ben, {
      edited: [join(localCopy, 'a.txt'), join(localCopy, 'b.txt')],
      extra: [join(localCopy, 'own.txt')]
    })
    const mine = { 'a.txt': 'my a', 'b.txt': 'my b', 'own.txt': 'own' }
    for (const text of ['second', 'third']) {
      await writeTree(original, { 'a.txt': text, 'b.txt': text })
      await becomes({ ...mine, 'a (2).txt': text, 'b (2).txt': text })
    }
    await ben.node.follows.resolve({ path: 'a.txt', keep: 'mine' })
    await ben.node.follows.resolve({ path: join(localCopy, 'b (2).txt'), keep: 'theirs' })
    await ben.node.restart()
    await writeTree(original, { 'c.txt': 'c' })
    await becomes({ ...mine, 'b.txt': 'third', 'c.txt': 'c' })
    assert.deepEqual([stateOf(ben).edited, stateOf(ben).conflicts], [[join(localCopy, 'a.txt')], []])
    assert.ok(Object.values(await filesIn(join(localCopy, '.p2pnode-trash'), '')).includes('my b'))
    await ben.node.follows.resolve({ path: 'a.txt', keep: 'theirs' })
    await becomes({ ...(await filesIn(original)), 'own.txt': 'own' })
    await assert.rejects(ben.node.follows.resolve({ path: 'c.txt', keep: 'mine' }), /has no conflict/)
  })

  it('lists the saved remote version of a conflicting file under `extra` once the user has edited that version', async () => {
    await follow({ 'a.txt': 'a' })
    await writeTree(localCopy, { 'a.txt': 'mine' })
    await writeTree(original, { 'a.txt': 'second' })
    await becomes({ 'a.txt': 'mine', 'a (2).txt': 'second' })
    await writeTree(localCopy, { 'a (2).txt': 'merged by me' })
    await eventually(() => stateOf(ben).conflicts.every(({ savedAs }) => !savedAs?.endsWith('(2).txt')), SOON)
    await reaches(ben, { state: 'up-to-date' })
    assert.deepEqual(stateOf(ben).extra, [join(localCopy, 'a (2).txt')])
  })

  it('renames the files of a renamed folder, and removes the old folder', async () => {
    await follow({ 'old/a.txt': 'a', 'old/deep/b.txt': 'b' })
    const { ino } = await stat(join(localCopy, 'old/deep/b.txt'))
    await rename(join(original, 'old'), join(original, 'new'))
    await becomes()
    assert.equal((await stat(join(localCopy, 'new/deep/b.txt'))).ino, ino)
    assert.deepEqual(await readdir(localCopy), ['new'])
  })

  it('retains files that the author deletes if `keepDeleted` is set', async () => {
    const target = await share({ 'a.txt': 'a', 'b.txt': 'b' })
    localCopy = (await ben.node.follows.add({ target, keepDeleted: true })).path
    await becomes()
    await ben.node.restart()
    await rm(join(original, 'b.txt'))
    await reaches(ben, { state: 'up-to-date', extra: [join(localCopy, 'b.txt')] })
    assert.deepEqual(await filesIn(localCopy), { 'a.txt': 'a', 'b.txt': 'b' })
  })

  for (const order of ['before', 'after'])
    it(`does not mix its files with a folder of the same name that is downloaded ${order} syncing begins`, async () => {
      await writeTree(join(nodes.folder, 'other/Photos'), { 'received.txt': 'received' })
      const receive = async () =>
        await getSent(ben, (await send(ana, [join(nodes.folder, 'other/Photos')])).code)
      if (order === 'after') await follow({ 'a.txt': 'a' })
      const { path } = await receive()
      if (order === 'before') await follow({ 'a.txt': 'a' })
      await writeTree(original, { 'b.txt': 'b' })
      await becomes()
      assert.deepEqual(await filesIn(path!), { 'received.txt': 'received' })
    })

  itUnprivileged(
    'reports a file that cannot be written, and still updates the other files @long',
    async () => {
      await follow({ 'a.txt': 'a', 'locked/b.txt': 'b' })
      await chmod(join(localCopy, 'locked'), 0o555)
      await writeTree(original, { 'locked/b.txt': 'new b' })
      await reaches(ben, {
        state: 'failed',
        waiting: [{ path: join(localCopy, 'locked/b.txt') }]
      } as Partial<Follow>)
      await writeTree(original, { 'a.txt': 'new a' })
      await eventually(async () => (await readFile(join(localCopy, 'a.txt'), 'utf8')) === 'new a', SOON)
      await chmod(join(localCopy, 'locked'), 0o755)
      await becomes()
      assert.deepEqual([stateOf(ben).waiting, stateOf(ben).conflicts], [undefined, []])
    }
  )

  itUnprivileged('lists an unreadable file of the local copy as waiting @long', async () => {
    await follow({ 'a.txt': 'a', 'b.txt': 'b' })
    await chmod(join(localCopy, 'b.txt'), 0)
    await writeTree(original, { 'b.txt': 'new b' })
    await reaches(ben, { state: 'failed', waiting: [{ path: join(localCopy, 'b.txt') }] } as Partial<Follow>)
    await chmod(join(localCopy, 'b.txt'), 0o644)
    await becomes()
  })

  it('has no conflict after an update that replaces a file with a folder was interrupted', async () => {
    await follow({ 'a.txt': 'a', x: 'file' })
    await ben.stop()
    for (const root of [original, localCopy]) {
      await rm(join(root, 'x'))
      await mkdir(join(root, 'x'))
    }
    await writeTree(original, { 'x/inside': 'inside' })
    await ana.node.scan(undefined, { signal })
    ben = await nodes.start('ben', [ana])
    await becomes()
    assert.deepEqual(stateOf(ben).conflicts, [])
  })

  it('adopts an existing local copy, regardless of the Unicode normalisation of its names', async () => {
    const target = await share({ 'café/é.txt': 'a', 'b.txt': 'b' })
    const [output, decomposed] = [join(nodes.folder, 'disk/Photos'), 'café/é.txt'.normalize('NFD')]
    await writeTree(output, { [decomposed]: 'a', 'b.txt': 'b' })
    const { ino } = await stat(join(output, decomposed))
    await ben.node.follows.add({ target, output })
    await becomes({ [decomposed]: 'a', 'b.txt': 'b' })
    assert.equal((await stat(join(output, decomposed))).ino, ino)
    await writeTree(original, { 'café/é.txt': 'changed', 'café/new.txt': 'new' })
    await rm(join(original, 'b.txt'))
    await becomes({ 'b.txt': 'b', [decomposed]: 'changed', ['café/new.txt'.normalize('NFD')]: 'new' })
  })

  it('keeps a file that the user added, even if the author adds and then deletes an identical file', async () => {
    await follow({ 'a.txt': 'a' })
    await writeTree(localCopy, { 'own.txt': 'own' })
    await utimes(join(localCopy, 'own.txt'), 1e9, 1e9)
    await writeTree(original, { 'own.txt': 'own', 'b.txt': 'b' })
    await becomes()
    await rm(join(original, 'own.txt'))
    await rm(join(original, 'b.txt'))
    await becomes({ 'a.txt': 'a', 'own.txt': 'own' })
  })

  for (const how of ['moved', 'lost its index', 'has an outdated index'])
    it(`resumes syncing without conflicts if the local copy ${how}`, async () => {
      const target = await follow({ 'a.txt': 'a', 'b.txt': 'b', 'sub/c.txt': 'c' })
      const [data, backup] = [join(nodes.folder, 'ben/data'), join(nodes.folder, 'backup')]
      if (how === 'has an outdated index') {
        await ben.stop()
        await cp(data, backup, { recursive: true })
        ben = await nodes.start('ben', [ana])
        await writeTree(original, { 'sub/c.txt': 'second', 'd.txt': 'd' })
        await becomes()
      }
      if (how === 'moved') await ben.node.follows.remove('Photos')
      await ben.stop()
      if (how === 'moved') await rename(localCopy, join(nodes.folder, 'ben/Photos'))
      else await rm(join(data, 'placed.db'))
      if (how === 'has an outdated index') await cp(backup, data, { recursive: true })
      await rm(join(original, 'b.txt'))
      await writeTree(original, { 'a.txt': 'changed' })
      await ana.node.scan(undefined, { signal })
      ben = await nodes.start('ben', [ana])
      if (how === 'moved') await ben.node.follows.add({ target, output: join(nodes.folder, 'ben') })
      await becomes()
      await rm(join(original, 'sub/c.txt'))
      await becomes()
      assert.deepEqual(stateOf(ben).conflicts, [])
    })

  for (const to of ['all', 'ben'])
    it(`distinguishes local edits from the author's changes after the index of downloaded files is lost (audience: ${to})`, async () => {
      const files = { 'a.txt': 'a', 'b.txt': 'b', 'both.txt': 'old', 'sub/c.txt': 'c', 'same.txt': 'same' }
      await follow(files, to === 'all' ? to : [ben.peerId])
      await writeTree(localCopy, { 'both.txt': 'mine' })
      await writeTree(original, { 'both.txt': 'second' })
      await becomes({ ...files, 'both.txt': 'mine', 'both (2).txt': 'second' })
      await ben.stop()
      await rm(join(nodes.folder, 'ben/data/placed.db'))
      await writeTree(localCopy, { 'sub/c.txt': 'my c', 'own.txt': 'own' })
      await rm(join(original, 'b.txt'))
      await writeTree(original, { 'a.txt': 'changed', 'both.txt': 'third' })
      await ana.node.scan(undefined, { signal })
      ben = await nodes.start('ben', [ana])
      const mine = { 'sub/c.txt': 'my c', 'own.txt': 'own', 'both.txt': 'mine' }
      await becomes({ ...mine, 'a.txt': 'changed', 'both (2).txt': 'third', 'same.txt': 'same' })
      const { conflicts, edited, extra } = stateOf(ben)
      assert.deepEqual(
        [conflicts.map(({ path }) => path), edited, extra],
        ['both.txt', 'sub/c.txt', 'own.txt'].map(name => [join(localCopy, name)])
      )
    })

  it('resumes syncing in its renamed local copy, but syncs into a subfolder if the output folder merely contains some identical files', async () => {
    const target = await follow({ 'a.txt': 'a', 'b.txt': 'b', 'c.txt': 'c' })
    const [moved, other] = [join(nodes.folder, 'Holiday'), join(nodes.folder, 'Pictures')]
    await ben.node.follows.remove('Photos')
    await rename(localCopy, moved)
    await cp(moved, other, { recursive: true })
    await writeTree(original, { 'a.txt': 'changed' })
    assert.equal((await ben.node.follows.add({ target, output: moved })).path, moved)
    await becomes()
    assert.equal((await ben.node.follows.add({ target, output: other })).path, join(other, 'Photos'))
  })

  it('renumbers a conflict file when the author adds a file of the same name', async () => {
    await follow({ 'a.txt': 'a' })
    await writeTree(localCopy, { 'a.txt': 'mine' })
    await writeTree(original, { 'a.txt': 'second' })
    await becomes({ 'a.txt': 'mine', 'a (2).txt': 'second' })
    await writeTree(original, { 'a (2).txt': 'another' })
    await becomes({ 'a.txt': 'mine', 'a (2).txt': 'another', 'a (3).txt': 'second' })
    const { conflicts, renamed } = stateOf(ben)
    assert.deepEqual(
      [conflicts, renamed],
      [[{ path: join(localCopy, 'a.txt'), savedAs: join(localCopy, 'a (3).txt') }], []]
    )
    await ben.node.follows.resolve({ path: 'a.txt', keep: 'theirs' })
    await becomes()
  })

  it('receives a one-file change without making the author read the entire listing of a large folder @long', async () => {
    const nameOf = (i: number) => `${i}`.padEnd(150, 'x')
    await follow(Object.fromEntries(Array.from({ length: 1_400 }, (_, i) => [nameOf(i), `${i}`])))
    const nodes = mock.method(IndexReader.prototype, 'directoryNodes')
    try {
      await writeTree(original, { [nameOf(7)]: 'changed' })
      await eventually(
        async () => assert.equal(await readFile(join(localCopy, nameOf(7)), 'utf8'), 'changed'),
        SOON
      )
      const requestsSingleNode = nodes.mock.calls.map(call => call.arguments[2] !== undefined)
      assert.deepEqual(new Set(requestsSingleNode), new Set([true]))
    } finally {
      mock.restoreAll()
    }
  })

  async function shareAgain(files: Record<string, string>): Promise<string> {
    await ben.node.follows.remove('Photos')
    await ana.node.unshare(original)
    return await share(files)
  }

  it('resumes syncing in the existing local copy given by -o after the author recreates the share', async () => {
    await follow({ 'a.txt': 'a', 'b.txt': 'b' })
    await writeTree(localCopy, { 'b.txt': 'mine' })
    const target = await shareAgain({ 'a.txt': 'changed' })
    assert.equal((await ben.node.follows.add({ target, output: localCopy })).path, localCopy)
    await becomes({ 'a.txt': 'changed', 'b.txt': 'mine' })
    assert.deepEqual([stateOf(ben).conflicts, stateOf(ben).edited], [[], [join(localCopy, 'b.txt')]])
  })

  it('is saved in a subfolder if -o points to the local copy of another share of the same author', async () => {
    await follow({ 'a.txt': 'a' })
    await ben.node.follows.remove('Photos')
    original = join(nodes.folder, 'Music')
    await ben.node.follows.add({ target: await share({ 'song.txt': 'song' }), output: localCopy })
    await becomes()
    assert.deepEqual(await filesIn(localCopy), { 'a.txt': 'a', 'Music/song.txt': 'song' })
  })

  it('becomes up to date when the user moves the local copy and follows the share again with an `only` filter', async () => {
    const target = await follow({ 'a.txt': 'a', 'b.jpg': 'b' })
    const output = join(nodes.folder, 'Holiday')
    await ben.node.follows.remove('Photos')
    await rename(localCopy, output)
    await ben.node.follows.add({ target, output, only: ['*.txt'] })
    await becomes()
  })

  it("does not touch the files of an unfollowed folder of the same name, even after that folder's downloads were cancelled", async () => {
    await follow({ 'a.txt': 'a' })
    await ben.node.follows.remove('Photos')
    for (const { id } of ben.node.downloads()) await ben.node.cancel(id)
    await ana.node.unshare(original)
    original = join(nodes.folder, 'other/Photos')
    await ben.node.follows.add({ target: await share({ 'b.txt': 'b' }) })
    await becomes()
    assert.deepEqual(await filesIn(localCopy), { 'a.txt': 'a' })
  })

  it('reuses its "Photos (2)" folder when followed again, and does not overwrite outdated files in a folder that the user copied', async () => {
    await follow({ 'a.txt': 'a', 'b.txt': 'b' })
    const carried = join(nodes.folder, 'Photos from a disk', 'Photos')
    await cp(localCopy, carried, { recursive: true })
    const target = await shareAgain({ 'a.txt': 'changed' })
    for (const _ of [1, 2]) {
      assert.equal((await ben.node.follows.add({ target })).path, `${localCopy} (2)`)
      await becomes()
      await ben.node.follows.remove('Photos')
    }
    await ben.node.follows.add({ target, output: carried })
    await becomes({ 'a.txt': 'a', 'a (2).txt': 'changed', 'b.txt': 'b' })
  })

  it('renames a file retained by `keepDeleted` if a new folder needs its name, and preserves retained files after the option is turned off', async () => {
    const target = await share({ a: 'a', b: 'b', c: 'c', d: 'd' })
    localCopy = (await ben.node.follows.add({ target, keepDeleted: true })).path
    await becomes()
    for (const name of 'bc') await rm(join(original, name))
    await reaches(ben, { state: 'up-to-date', extra: [join(localCopy, 'b'), join(localCopy, 'c')] })
    await rm(join(original, 'a'))
    await writeTree(original, { 'a/in': 'in a', 'b/in': 'in b' })
    const expected = { 'a (2)': 'a', 'a/in': 'in a', 'b (2)': 'b', 'b/in': 'in b', c: 'c', d: 'd' }
    await becomes(expected)
    await ben.node.follows.remove('Photos')
    await ben.node.follows.add({ target })
    await becomes(expected)
    assert.deepEqual(
      stateOf(ben).extra?.toSorted(),
      ['a (2)', 'b (2)', 'c'].map(name => join(localCopy, name))
    )
  })

  it('makes the author report an error if two file names differ only in Unicode normalisation', async function () {
    if (process.platform === 'darwin') this.skip()
    await share({ 'caf\u00e9': 'first' })
    await writeTree(original, { 'cafe\u0301': 'second' })
    await eventually(() => assert.match(ana.node.shares()[0]?.errors[0]?.message ?? '', /accents/), SOON)
  })

  it('lists the files that it saves under a portable name', async function () {
    requires(this, 'POSIX file names')
    localCopy = (await ben.node.follows.add({ target: await share({ 'a:b.txt': 'a' }) })).path
    await becomes({ 'a_b.txt': 'a' })
    assert.deepEqual(stateOf(ben).renamed, [{ name: 'a:b.txt', path: join(localCopy, 'a_b.txt') }])
  })

  it("is not added if the caller aborts the request while the author's files are being listed", async () => {
    await share({ 'sub/a.txt': 'a' })
    const caller = new AbortController()
    const adding = ben.node.follows.add({ target: `${ana.peerId}/Photos/sub` }, { signal: caller.signal })
    caller.abort(new Error('Ctrl-C'))
    await assert.rejects(adding, /Ctrl-C/)
    assert.deepEqual(ben.node.follows.list(), [])
  })

  it('detects a local edit that preserves the size and modification time', async () => {
    await writeTree(original, { 'a.txt': 'aaa' })
    await utimes(join(original, 'a.txt'), 1e9, 1e9)
    await follow({})
    await writeFile(join(localCopy, 'a.txt'), 'own')
    await utimes(join(localCopy, 'a.txt'), 1e9, 1e9)
    await writeTree(original, { 'a.txt': 'new' })
    await becomes({ 'a.txt': 'own', 'a (2).txt': 'new' })
  })

  it('can be a subfolder or a filtered selection, and can be added with an outdated share link', async () => {
    const target = await share({ '2025/a.jpg': 'a', '2026/b.jpg': 'b', '2026/c.txt': 'c' })
    await eventually(
      () => ben.node.follows.add({ target: `${ana.peerId}/Photos/2026`, only: ['*.jpg'] }),
      SOON
    )
    await becomes({ 'b.jpg': 'b' })
    await writeTree(original, { '2025/d.jpg': 'd', '2026/e.jpg': 'e' })
    await becomes({ 'b.jpg': 'b', 'e.jpg': 'e' })
    const carla = await nodes.start('carla', [ana])
    await carla.node.follows.add({ target })
    await becomes(undefined, carla)
  })

  it('catches up from another follower while the author is offline', async () => {
    const target = await follow({ 'a.txt': 'a', 'b.txt': 'b' })
    let carla = await nodes.start('carla', [ana])
    await carla.node.follows.add({ target })
    await becomes(undefined, carla)
    await carla.stop()
    await writeTree(original, { 'a.txt': 'changed', 'sub/c.txt': 'c' })
    await rm(join(original, 'b.txt'))
    await becomes()
    await ana.stop()
    carla = await nodes.start('carla', [ben])
    await becomes(undefined, carla)
    assert.equal(stateOf(carla).obstacle, 'author-unreachable')
  })

  it('accepts no folder version of a blocked author from another follower, and resumes when the author is unblocked', async () => {
    const target = await follow({ 'a.txt': 'a' })
    const carla = await nodes.start('carla', [ana, ben])
    await carla.node.follows.add({ target })
    await ben.node.access.block(ana.peerId)
    assert.partialDeepStrictEqual(stateOf(ben), { state: 'paused', obstacle: 'blocked' })
    await writeTree(original, { 'a.txt': 'spoiled' })
    await becomes(undefined, carla)
    // A link created by a follower does not identify the author.
    const dora = await nodes.start('dora', [carla])
    await dora.node.access.block(ana.peerId)
    const { path } = await dora.node.follows.add({
      target: (await carla.node.link(stateOf(carla).path)).link
    })
    await reaches(dora, { state: 'paused', obstacle: 'blocked' })
    assert.deepEqual([existsSync(path), await filesIn(localCopy)], [false, { 'a.txt': 'a' }])
    await ben.node.access.unblock(ana.peerId)
    await becomes()
  })

  it('cancels the update in progress when its author is blocked', async () => {
    await follow({ 'a.txt': 'a' })
    await ben.stop()
    ben = await nodes.start('ben', [ana], { rates: { download: 20_000 } })
    await writeFile(join(original, 'large'), randomBytes(4_000_000))
    const unfinished = () => ben.node.downloads().filter(({ state }) => state !== 'done')
    await eventually(async () => unfinished().length > 0, SOON)
    await ben.node.access.block(ana.peerId)
    await eventually(async () =>
      assert.deepEqual([unfinished(), await filesIn(localCopy)], [[], { 'a.txt': 'a' }])
    )
  })

  it("still receives edits after the author loses its folder version counter, even if the counter was ahead of the author's clock", async () => {
    const counter = join(nodes.folder, 'ana', 'data', 'version-seq.json')
    await writeFile(counter, String(Date.now() + 24 * 3_600_000))
    await follow({ 'a.txt': 'a' })
    await ana.stop()
    await rm(counter)
    await writeTree(original, { 'a.txt': 'edited' })
    ana = await nodes.start('ana', [ben])
    await becomes()
  })

  it("is not served to peers outside the audience of the author's restricted share", async () => {
    const target = await follow({ 'a.txt': 'secret' }, [ben.peerId])
    await writeTree(original, { 'b.txt': 'more' })
    await becomes()
    const outsider = await nodes.start('stranger', [ana, ben])
    const { path } = await outsider.node.follows.add({ target })
    await reaches(outsider, { state: 'waiting', obstacle: 'not-shared' })
    assert.deepEqual([existsSync(path), ben.node.entries()], [false, []])
    await ana.node.setAudience(original, [outsider.peerId])
    await reaches(ben, { obstacle: 'not-shared' })
  })

  it("is refused for a file, a transfer code, the node's own share and an unusable output folder", async () => {
    const target = await follow({ 'a.txt': 'a' })
    await writeFile(join(nodes.folder, 'file'), '')
    const { link } = await ana.node.link(join(original, 'a.txt'))
    await assert.rejects(ben.node.follows.add({ target: link }), /only folders/)
    await assert.rejects(ben.node.follows.add({ target: '4821-apricot-fox-violin' }), /never changes/)
    await assert.rejects(ana.node.follows.add({ target }), /shared by this node/)
    await assert.rejects(ben.node.follows.add({ target, output: join(localCopy, 'inside') }), /already used/)
    await assert.rejects(ben.node.follows.add({ target, output: join(nodes.folder, 'file') }), /is a file/)
    await assert.rejects(
      ben.node.follows.add({ target, output: join(nodes.folder, 'ben/data/x') }),
      /data folder/
    )
  })
})
