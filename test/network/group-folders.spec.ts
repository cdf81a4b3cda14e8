import assert from 'node:assert/strict'
import { cp, mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { basename, dirname, join, relative } from 'node:path'
import { mock } from 'node:test'
import { Scanner, Watcher } from '../../src/adapters/files/index.ts'
import type { RunningNode } from '../../src/daemon.ts'
import { GroupFolderDirectories } from '../../src/node/features/group-folders/folder-directory.ts'
import { eventually } from '../../src/testnet/index.ts'
import { MAX_GROUP_FOLDERS } from '../../src/wire/members-message.ts'
import { LocalNodes } from './local-nodes.ts'

const signal = new AbortController().signal
const within = { within: 30_000 }

async function family(net: LocalNodes) {
  const ana = await net.start('ana')
  await ana.node.group.create('family')
  const member = async (label: string, name = label) =>
    await net.start(label, [], { name, dial: true, join: (await ana.node.group.invite(label)).link })
  return { ana, member }
}

const folderOf = async ({ node }: RunningNode) =>
  (await node.groupFolders.list())[0] ?? assert.fail('no folder')

async function joins(member: RunningNode, options = {}) {
  const { id } = await eventually(() => folderOf(member))
  return await member.node.groupFolders.join(id, options)
}

async function save(folder: string | null | undefined, path: string, text = path): Promise<string> {
  await mkdir(dirname(join(folder!, path)), { recursive: true })
  await writeFile(join(folder!, path), text)
  return join(folder!, path)
}

function expectFiles(root: string | null, ...expected: string[]): Promise<void> {
  return eventually(
    async () => {
      const entries = await readdir(root!, { recursive: true, withFileTypes: true })
      const files = entries.flatMap(each =>
        each.isFile() ? relative(root!, join(each.parentPath, each.name)).replaceAll('\\', '/') : []
      )
      assert.deepEqual(files.filter(path => !path.includes('.p2pnode-trash')).sort(), expected.sort())
    },
    { within: 30_000 }
  )
}

describe('a group folder', function () {
  this.timeout(90_000)

  it("delivers all members' files to every member, including a member who joins while an author is offline", async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, member } = await family(net)
    const ben = await member('ben')
    const atAna = await ana.node.groupFolders.create('Holiday')
    await save(atAna.own?.path, 'lake.jpg')
    const offered = await eventually(() => folderOf(ben))
    assert.deepEqual([offered.name, offered.isJoined, ben.node.follows.list()], ['Holiday', false, []])
    const atBen = await ben.node.groupFolders.join('holiday')
    await save(atBen.own?.path, 'day 1/hill.jpg')
    const both = ['ana/lake.jpg', 'ben/day 1/hill.jpg']
    for (const { path } of [atAna, atBen]) await expectFiles(path, ...both)
    await eventually(() => ana.node.shares().filter(({ files }) => files === 1).length === 2)
    await assert.rejects(
      ana.node.follows.remove(ana.node.follows.list()[0]!.id),
      /part of the group folder Holiday/
    )
    const announced = async () =>
      (await Array.fromAsync(ben.node.browse('ana', { signal }))).map(({ path }) => path)
    await eventually(async () =>
      assert.deepEqual((await announced()).sort(), ['Holiday', 'Holiday (ben)', 'Holiday/lake.jpg'])
    )
    await assert.rejects(ben.node.groupFolders.create('HOLIDAY'), { reason: 'group-folder-name' })
    await assert.rejects(ben.node.groupFolders.join('Work'), { reason: 'unknown-group-folder' })

    await ben.stop()
    await expectFiles((await joins(await member('carla'))).path, ...both)

    const renamed = await net.start('ben', [], { name: 'benjamin', dial: true })
    await save(atBen.own?.path, 'sea.jpg')
    await expectFiles(atAna.path, ...both, 'ben/sea.jpg')
    assert.equal((await folderOf(renamed)).own?.path, atBen.own?.path)
  })

  it("tracks the copy of another member's files with one watcher and no scan, and keeps only the unedited files searchable and reshared", async () => {
    const [watch, scan] = [mock.method(Watcher.prototype, 'watch'), mock.method(Scanner.prototype, 'scan')]
    using _spies = { [Symbol.dispose]: () => mock.restoreAll() }
    await using net = await LocalNodes.inMemory()
    const { ana, member } = await family(net)
    const ben = await member('ben')
    const { id, path } = await ana.node.groupFolders.create('Holiday')
    const { own } = await joins(ben)
    for (const name of ['hill.jpg', 'tower.jpg']) await save(own?.path, name)
    const copy = join(path!, 'ben')
    const expectReshared = (files: number) =>
      eventually(() => ana.node.shares().some(share => share.path === copy && share.files === files), {
        within: 30_000
      })
    await expectReshared(2)
    await ben.stop()
    await save(copy, 'tower.jpg', 'rotated')
    await expectReshared(1)

    const { items } = await ana.node.list({ place: `group-folder:${id}`, album: true }, { signal })
    assert.deepEqual(items.map(({ name, size }) => `${name} ${size}`).sort(), ['hill.jpg 8', 'tower.jpg 7'])
    const callsOf = ({ mock }: typeof watch | typeof scan) =>
      mock.calls.filter(call => call.arguments[0] === copy).length
    assert.deepEqual([callsOf(watch), callsOf(scan)], [1, 0])
    const events = await Array.fromAsync(
      ana.node.search({ text: 'holiday jpg', timeoutMs: 1_000 }, { signal })
    )
    const ownHits = events.flatMap(hit =>
      hit.type === 'hit' && hit.providers.some(({ how }) => how === 'own') ? hit.name : []
    )
    assert.deepEqual(ownHits, ['hill.jpg'])
    const atCarla = await joins(await member('carla'))
    await eventually(() => readFile(join(atCarla.path!, 'ben/hill.jpg')), { within: 30_000 })
  })

  it("gives duplicate and hostile member names distinct subfolders, and moves stray files into this member's subfolder", async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, member } = await family(net)
    const { path, own } = await ana.node.groupFolders.create('../Holiday')
    assert.equal(basename(dirname(path!)), basename(ana.node.status().downloads))
    await save(path, 'ben/mine.txt')
    const others = [await member('twin', 'ANA'), await member('ben'), await member('dots', '..')]
    for (const [i, each] of others.entries()) await save((await joins(each)).own?.path, `${i}.jpg`)
    const [twin, ben] = others.map(({ peerId }) => peerId.slice(-4))
    const theirs = [`ANA~${twin}/0.jpg`, `ben~${ben}/1.jpg`, 'member/2.jpg']
    await expectFiles(path, 'ben/mine.txt', ...theirs)

    await save(own?.path, 'top.jpg', 'another')
    await save(path, '.DS_Store')
    const strays = [join(path!, 'ben'), await save(path, 'top.jpg'), await save(path, 'member/wrong.jpg')]
    await eventually(async () => assert.deepEqual((await folderOf(ana)).strays, strays))
    await assert.rejects(
      ana.node.groupFolders.move('../Holiday', [join(path!, 'member/2.jpg')]),
      /not one of/
    )
    await ana.node.groupFolders.move('../Holiday')
    const moved = ['ben/mine.txt', 'top.jpg', 'top (2).jpg', 'wrong.jpg']
    await expectFiles(path, '.DS_Store', ...moved.map(each => `ana/${each}`), ...theirs)
    await expectFiles(join((await folderOf(others[1]!)).path!, 'ana'), ...moved)
  })

  it('keeps the files of a member who leaves, returns with an empty subfolder, or is removed', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, member } = await family(net)
    const ben = await member('ben')
    const { path } = await ana.node.groupFolders.create('Holiday')
    const { own, path: atBen } = await joins(ben)
    const expectBenState = (state: string) =>
      eventually(async () => assert.equal((await folderOf(ana)).members[0]?.state, state))
    await save(own?.path, 'one.jpg')
    await save(own?.path, 'two.jpg')
    await expectFiles(path, 'ben/one.jpg', 'ben/two.jpg')
    await ben.node.groupFolders.leave('Holiday')
    await expectBenState('left')
    await eventually(() => ana.node.follows.list().length === 0)
    assert.deepEqual([ben.node.shares(), ben.node.follows.list()], [[], []])

    await rm(join(own!.path, 'one.jpg'))
    const moved = join(dirname(atBen!), 'Pictures')
    await mkdir(moved)
    await rename(atBen!, join(moved, 'Holiday'))
    await assert.rejects(joins(ben, { output: moved }), { reason: 'existing-files' })
    const again = await joins(ben, { output: moved, yes: true })
    await save(again.own?.path, 'three.jpg')
    await expectFiles(path, 'ben/one.jpg', 'ben/two.jpg', 'ben/three.jpg')
    await eventually(() => ana.node.follows.list()[0]?.state === 'up-to-date')
    assert.deepEqual((await folderOf(ana)).strays, [])

    await ben.node.unshare(again.own!.path)
    assert.equal((await folderOf(ben)).problem?.reason, 'own-subfolder-unshared')
    await joins(ben, { yes: true })
    await save(again.own?.path, 'two.jpg', 'edited')
    await eventually(async () => (await readFile(join(path!, 'ben/two.jpg'), 'utf8')) === 'edited', {
      within: 30_000
    })

    await rm(join(again.own!.path, 'three.jpg'))
    await expectFiles(path, 'ben/one.jpg', 'ben/two.jpg')

    await ana.node.group.remove('ben')
    await expectBenState('removed')
    await eventually(() => ana.node.follows.list().length === 0)
    await expectFiles(path, 'ben/one.jpg', 'ben/two.jpg')
  })

  it('keeps downloads and other group folders out of its directory, and must be joined by id if its name is ambiguous', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, member } = await family(net)
    const ben = await member('ben')
    await ben.stop()
    const first = await ana.node.groupFolders.create('Holiday')
    await ana.stop()
    const alone = await net.start('ben')
    const second = await alone.node.groupFolders.create('Holiday')
    await save(second.own?.path, 'hill.jpg')
    const back = await net.start('ana', [alone])
    await eventually(async () => (await back.node.groupFolders.list()).length === 2)
    await assert.rejects(back.node.groupFolders.join('Holiday'), /several group folders .* id/)
    const inside = { output: first.path! }
    await assert.rejects(back.node.groupFolders.join(second.id, inside), { reason: 'group-folder-place' })
    const fetched = await eventually(async () =>
      (await Array.fromAsync(back.node.get({ target: `${alone.peerId}/Holiday` }, { signal }))).at(-1)
    )
    assert.equal(fetched?.path, `${first.path} (2)`)
    const { path } = await back.node.groupFolders.join(second.id.slice(0, 8))
    assert.equal(path, `${first.path} (3)`)
    await expectFiles(path, 'ben/hill.jpg')
    await expectFiles(first.path)
  })

  it('in inbox mode, delivers files only to its creator', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, member } = await family(net)
    const [ben, carla] = [await member('ben'), await member('carla')]
    const inbox = await ana.node.groupFolders.create('Homework', { inbox: true })
    const [atBen, atCarla] = [await joins(ben), await joins(carla)]
    const essay = await save(atBen.own?.path, 'essay.txt')
    await save(atCarla.own?.path, 'poem.txt')
    await expectFiles(inbox.path, 'ben/essay.txt', 'carla/poem.txt')
    assert.deepEqual([inbox.own, (await folderOf(carla)).members, carla.node.follows.list()], [null, [], []])
    assert.deepEqual(ana.node.shares(), [])
    const { link } = await ben.node.link(essay)
    await assert.rejects(Array.fromAsync(carla.node.get({ target: link, timeoutMs: 2_000 }, { signal })))
    for (const name of ['ana', 'ben'])
      assert.deepEqual(await Array.fromAsync(carla.node.browse(name, { signal })), [])
    await expectFiles(atCarla.path, 'carla/poem.txt')
    await ana.node.groupFolders.leave('Homework')
    await eventually(async () => assert.equal((await folderOf(ben)).problem?.reason, 'inbox-closed'))
  })

  it("reports that a member's local directory is missing, and does not delete that member's files on other nodes when the member rejoins", async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, member } = await family(net)
    const ben = await member('ben')
    await mkdir(ana.node.status().downloads, { recursive: true })
    await ana.node.share(ana.node.status().downloads)
    await assert.rejects(ana.node.groupFolders.create('Holiday'), { reason: 'already-shared' })
    assert.deepEqual(await readdir(ana.node.status().downloads), [])
    await ana.node.unshare(ana.node.status().downloads)

    const { path } = await ana.node.groupFolders.create('Holiday')
    const { own, path: atBen } = await joins(ben)
    await save(own?.path, 'one.jpg')
    await expectFiles(path, 'ben/one.jpg')
    await rename(atBen!, `${atBen} renamed`)
    assert.match((await folderOf(ben)).problem?.message ?? '', /is missing/)
    await assert.rejects(ben.node.groupFolders.move('Holiday'), { reason: 'own-subfolder-unshared' })
    await save((await joins(ben)).own?.path, 'two.jpg')
    await expectFiles(path, 'ben/one.jpg', 'ben/two.jpg')
  })

  it('shares received files again after rejoining, and stays joined after a restore on another machine', async () => {
    await using net = await LocalNodes.inMemory()
    const { ana, member } = await family(net)
    const ben = await member('ben')
    const { path } = await ana.node.groupFolders.create('Holiday')
    const { own, path: atBen } = await joins(ben)
    const sent = await save(net.folder, 'sent.jpg')
    await ana.node.share(sent, { to: [ben.peerId] })
    const { link } = await eventually(() => ana.node.link(sent))
    await Array.fromAsync(ben.node.get({ target: link, output: own!.path }, { signal }))
    await ben.node.groupFolders.leave('Holiday')
    const again = await joins(ben, { yes: true })
    await eventually(() => ben.node.shares().find(({ id }) => id === again.own?.share)?.files === 1)

    const [backup, to] = [join(net.folder, 'ben.key'), join(net.folder, 'copied')]
    await ben.node.group.backup(backup)
    await ben.stop()
    await rename(dirname(atBen!), to)
    const laptop = await net.start('laptop', [], { dial: true })
    await laptop.node.group.restore(backup, { moved: [{ from: dirname(atBen!), to }] })
    await laptop.node.connect(ana.node.status().addresses[0]!, { signal })
    await save(to, 'Holiday/ben/new.jpg')
    await expectFiles(path, 'ben/sent.jpg', 'ben/new.jpg')
    assert.equal((await folderOf(laptop)).own?.path, join(to, 'Holiday/ben'))
  })

  it("propagates the deletion of a member's only file to the folder's creator, who keeps it only in an inbox", async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, member } = await family(net)
    for (const [name, inbox] of [
      ['ben', true],
      ['carla', false]
    ] as const) {
      const { id, path } = await ana.node.groupFolders.create(`For ${name}`, { inbox })
      const author = await member(name)
      const { own } = await eventually(() => author.node.groupFolders.join(id))
      const wrong = await save(own?.path, 'wrong.jpg', name)
      await expectFiles(path, `${name}/wrong.jpg`)
      await eventually(() => ana.node.follows.list().every(({ state }) => state === 'up-to-date'))
      await rm(wrong)
      const kept = inbox ? [`${name}/wrong.jpg`] : []
      if (inbox)
        await eventually(async () => (await folderOf(ana)).members[0]?.received?.withdrawn === 1, within)
      await expectFiles(path, ...kept)
      await save(own?.path, 'right.jpg', `by ${name}`)
      await expectFiles(path, `${name}/right.jpg`, ...kept)
      await author.stop()
    }
    // All empty folders have the same cid, so check that the inbox has not made the album private.
    await eventually(() => ana.node.shares().some(({ reshared, files }) => reshared && files === 1))
  })

  it('does not recreate a local directory that the user renamed, and resumes syncing once the user rejoins with the new path', async () => {
    await using net = await LocalNodes.inMemory()
    const { ana, member } = await family(net)
    const ben = await member('ben')
    const atAna = await ana.node.groupFolders.create('Holiday')
    const { own, path } = await joins(ben)
    await save(atAna.own?.path, 'one.jpg')
    await expectFiles(path, 'ana/one.jpg')
    await eventually(() => ben.node.follows.list()[0]?.state === 'up-to-date')
    const output = `${path} 2026`
    await rename(path!, output)
    await save(atAna.own?.path, 'two.jpg')
    await eventually(() => assert.match(ben.node.follows.list()[0]?.error ?? '', /is missing/))
    await assert.rejects(readdir(path!), { code: 'ENOENT' })
    await assert.rejects(ben.node.moveShare(path!, output), /group folder join/)
    assert.deepEqual((await joins(ben, { output })).own, { path: join(output, 'ben'), share: own?.share })
    await save(output, 'ben/three.jpg')
    for (const root of [output, atAna.path])
      await expectFiles(root, 'ana/one.jpg', 'ana/two.jpg', 'ben/three.jpg')
  })

  for (const [when, places, markerDelayMs] of [
    ['on a slow disk', ['a'], 10_000],
    ['twice', ['a', 'b'], 0],
    ['back to an earlier place', ['a', 'b', 'a'], 0]
  ] as const)
    it(`applies corrections in an inbox that was moved ${when}`, async () => {
      await using net = await LocalNodes.inVirtualTime()
      const { ana, member } = await family(net)
      let { path } = await ana.node.groupFolders.create('Homework', { inbox: true })
      const { own } = await joins(await member('ben'))
      const received = (text: string) =>
        eventually(async () => {
          assert.equal(await readFile(join(path!, 'ben/main.py'), 'utf8'), text)
          assert.equal(ana.node.follows.list()[0]?.state, 'up-to-date')
        }, within)
      await save(own?.path, 'README.md')
      await save(own?.path, 'main.py', 'draft')
      await received('draft')

      const { writeMarker } = GroupFolderDirectories.prototype
      const slowed = mock.method(
        GroupFolderDirectories.prototype,
        'writeMarker',
        async function (this: unknown, ...args: Parameters<typeof writeMarker>) {
          await new Promise(resolve => setTimeout(resolve, markerDelayMs))
          await writeMarker.apply(this, args)
        }
      )
      using _restore = { [Symbol.dispose]: () => slowed.mock.restore() }

      for (const [i, place] of places.entries()) {
        const before = path!
        path = join(net.folder, place)
        await rename(before, path)
        await save(own?.path, 'main.py', `correction ${i}`)
        await eventually(() => assert.match(ana.node.follows.list()[0]?.error ?? '', /is missing/))
        await joins(ana, { output: path })

        await received(`correction ${i}`)
        await expectFiles(path, 'ben/README.md', 'ben/main.py')
        await assert.rejects(readdir(before), { code: 'ENOENT' })
      }
    })

  it('can have a maximum-length name, and cannot be created once 32 group folders exist', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, member } = await family(net)
    const create = (i: number) => ana.node.groupFolders.create(`${'夏'.repeat(62)}${i}`, { inbox: true })
    for (let i = 0; i < MAX_GROUP_FOLDERS; i++) await create(i)
    await assert.rejects(create(99), /at most 32 group folders/)
    const { node } = await member('ben')
    await eventually(async () => (await node.groupFolders.list()).length === MAX_GROUP_FOLDERS)
  })

  for (const [copy, name, isMarked] of [
    [undefined, 'ben', true],
    ['downloads/Holiday', 'ben', true],
    ['downloads/Holiday', 'ben', false],
    ['Pictures/Summer', 'ana', true]
  ] as const)
    it(`resumes syncing on a member's replacement device named ${name} that, of the old device's files, has ${copy ?? 'no copy'}${isMarked ? '' : ', without its hidden files'}`, async () => {
      await using net = await LocalNodes.inVirtualTime()
      const { ana } = await family(net)
      const invited = { dial: true, join: (await ana.node.group.invite('ben')).link }
      const old = await net.start('ben', [], invited)
      const { id, own } = await ana.node.groupFolders.create('Holiday')
      await save(own?.path, 'lake.jpg')
      const regretted = await save(own?.path, 'regretted.jpg')
      const before = await joins(old)
      await save(before.own?.path, 'hill.jpg')
      await expectFiles(before.path, 'ana/lake.jpg', 'ana/regretted.jpg', 'ben/hill.jpg')
      await eventually(() => ana.node.shares().some(({ reshared, files }) => reshared && files === 1), within)
      await old.stop()
      await rm(regretted)
      await eventually(() => ana.node.shares().every(({ files, cid }) => files === 1 && cid), within)

      const path = join(dirname(before.path!), '../../new', copy ?? 'downloads/Holiday')
      const filter = (from: string) => isMarked || !basename(from).startsWith('.')
      if (copy) await cp(before.path!, path, { recursive: true, filter })
      const kept = copy ? [join(path, 'ana/regretted.jpg'), await save(path, 'ben/unsent.txt')] : []
      const inode = async () => copy && (await stat(join(path, 'ana/lake.jpg'))).ino
      const copied = await inode()
      const ben = await net.start('new', [], { ...invited, name })
      await eventually(async () => (await folderOf(ben)).members.length === 2, within)
      if (!isMarked) await assert.rejects(joins(ben), /earlier copy/)
      const after = await joins(ben, isMarked && name === 'ben' ? {} : { output: dirname(path) })
      assert.equal(after.path, path)
      await eventually(() => ben.node.follows.list().filter(({ asOf }) => asOf).length === 2, within)
      await expectFiles(
        path,
        'ana/lake.jpg',
        ...(copy
          ? ['ben/hill.jpg', 'ana/regretted.jpg', 'ben/unsent.txt']
          : [`ben~${old.peerId.slice(-4)}/hill.jpg`])
      )
      assert.deepEqual([(await folderOf(ben)).strays, await inode()], [[], copied])
      await save(own?.path, 'lake.jpg', 'rotated')
      await eventually(async () => (await readFile(join(path, 'ana/lake.jpg'), 'utf8')) === 'rotated', within)

      for (const photo of ['hill.jpg', 'sea.jpg']) await save(after.own?.path, photo)
      for (const { node } of [ana, ben])
        await eventually(async () => {
          const { items, files } = await node.list({ place: `group-folder:${id}`, album: true }, { signal })
          assert.deepEqual([files, ...items.map(({ name }) => name)], [3, 'hill.jpg', 'lake.jpg', 'sea.jpg'])
          assert.equal(items[0]?.alsoBy?.length, 1)
        }, within)
      assert.deepEqual(
        ben.node.follows
          .list()
          .flatMap(each => each.kept ?? [])
          .sort(),
        kept
      )
    })

  it('in inbox mode shows a member which submitted files the creator has received, even on a new device or while the creator is offline', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana } = await family(net)
    const invited = { dial: true, join: (await ana.node.group.invite('ben')).link }
    let ben = await net.start('ben', [], invited)
    const shows = (...expected: string[]) =>
      eventually(
        async () =>
          assert.deepEqual(
            (await folderOf(ben)).handIns?.map(({ state, path }) => `${state} ${path}`),
            expected
          ),
        within
      )
    const sheet = await save(net.folder, 'sheet.txt')
    await ana.node.share(sheet, { to: [ben.peerId] })
    const { link } = await eventually(() => ana.node.link(sheet))
    const got = (await Array.fromAsync(ben.node.get({ target: link }, { signal }))).at(-1)
    const inbox = await ana.node.groupFolders.create('Homework', { inbox: true })
    const { own, path } = await joins(ben)
    await rename(got!.path, join(own!.path, 'sheet.txt'))
    await save(own?.path, 'week 1/essay.txt')
    await shows('withheld sheet.txt', 'received week 1/essay.txt')
    await ben.node.share(join(own!.path, 'sheet.txt'), { withPrivate: true })
    await shows('received sheet.txt', 'received week 1/essay.txt')
    assert.equal(await readFile(join(inbox.path!, 'ben/sheet.txt'), 'utf8'), 'sheet.txt')
    assert.deepEqual(
      ben.node.shares().map(({ to }) => to),
      [[ana.peerId]]
    )

    await ben.stop()
    const copy = join(dirname(path!), '../../new/downloads/Homework')
    await cp(path!, copy, { recursive: true })
    ben = await net.start('new', [], { ...invited, name: 'ben' })
    assert.equal((await joins(ben, { yes: true })).own?.path, join(copy, 'ben'))
    await shows('received sheet.txt', 'received week 1/essay.txt')

    await ana.stop()
    await ben.stop()
    await save(copy, 'ben/sheet.txt', 'answers')
    await save(copy, 'ben/poem.txt')
    ben = await net.start('new')
    await eventually(() => ben.node.shares()[0]?.hashed === 3, within)
    await shows('waiting poem.txt', 'waiting sheet.txt', 'received week 1/essay.txt')

    await rename(copy, `${copy} moved`)
    await shows('waiting poem.txt', 'waiting sheet.txt', 'received week 1/essay.txt')
  })

  for (const age of ['older', 'newer'])
    it(`withdraws the received status of handed-in files when the teacher loses them and restores a backup ${age} than the inbox`, async () => {
      await using net = await LocalNodes.inMemory()
      const { ana, member } = await family(net)
      const ben = await member('ben')
      const shows = (state: string) =>
        eventually(async () => assert.equal((await folderOf(ben)).handIns?.[0]?.state, state), within)
      // Without Ben's address in the backup, the restored node could not reach him.
      await eventually(
        async () => (await ana.node.group.members()).every(({ devices }) => devices.length > 0),
        within
      )
      const backup = join(net.folder, 'backup')
      if (age === 'older') await ana.node.group.backup(backup)
      const inbox = await ana.node.groupFolders.create('Homework', { inbox: true })
      await save((await joins(ben)).own?.path, 'essay.txt')
      await shows('received')
      if (age === 'newer') await ana.node.group.backup(backup)
      await ana.stop()
      await rm(inbox.path!, { recursive: true })
      const restored = await net.start('new', [], { dial: true })
      await restored.node.group.restore(backup)
      await shows('waiting')
      await expectFiles((await joins(restored)).path, 'ben/essay.txt')
      await shows('received')
    })

  it('requires the node to be in a group', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { node } = await net.start('ana')
    assert.deepEqual(await node.groupFolders.list(), [])
    await assert.rejects(node.groupFolders.create('Holiday'), { reason: 'not-in-group' })
  })
})
