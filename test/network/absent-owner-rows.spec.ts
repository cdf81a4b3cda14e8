/**
 * Home and search, while a folder's owner is offline and other peers hold its versions.
 */
import assert from 'node:assert/strict'
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Testnet } from '../../src/testnet/index.ts'
import { writeFiles } from '../support/page-samples.ts'

const [ANA, BEN, CLEO, DEV] = [0, 1, 2, 3]
const NAMES = ['ana', 'ben', 'cleo', 'dev']

/** Ben saves the first version of Ana's course, and Cleo the second. */
async function startClass(resources: AsyncDisposableStack, isGroup: boolean) {
  const base = await mkdtemp(join(tmpdir(), 'p2pnode-class-'))
  resources.defer(() => rm(base, { recursive: true, force: true }))
  const net = resources.use(
    await Testnet.start({
      nodes: NAMES.length,
      time: 'virtual',
      topology: () => [],
      node: i => ({ name: NAMES[i], downloads: join(base, `downloads${i}`) })
    })
  )
  const node = (i: number) => net.node(i)
  const ids = net.nodes.map(({ peerId }) => peerId)
  const nameOf = (peer: string | undefined) => NAMES[ids.indexOf(peer ?? '')]
  const settle = () => net.sleep(40_000)

  if (isGroup) await node(ANA).group.create('Class')
  for (const i of isGroup ? [BEN, CLEO, DEV] : [])
    await node(i).group.join((await node(ANA).group.invite(`n${i}`)).link)
  for (const a of ids.keys()) for (let b = 0; b < a; b++) await node(a).connect(node(b).address)

  const course = join(base, 'ana/Course')
  const saved = (i: number, ...inside: string[]) => join(base, `downloads${i}`, 'Course', ...inside)
  const get = (i: number, path = 'Course') => node(i).get({ target: `${ids[ANA]}/${path}` })
  const publish = async (files: Record<string, string>) => {
    await writeFiles(course, files)
    await node(ANA).scan()
    await settle()
  }
  const stop = async (...some: number[]) => {
    for (const i of some) await node(i).stop()
    await settle()
  }

  await writeFiles(course, { 'exam.txt': 'May 1', 'draft.txt': 'd', 'notes.txt': 'n', 'Week 1/a.txt': 'a' })
  await node(ANA).share(course)
  await settle()
  await get(BEN)
  await rm(join(course, 'draft.txt'))
  await publish({ 'exam.txt': 'May 2', 'Week 1/a.txt': 'b' })
  await get(CLEO)
  await settle()

  const home = async (i: number) => {
    const { rows, folders, cut } = await node(i).news()
    return rows.map(({ copies, have, update }) => {
      const folder = folders[copies[0]!]!
      const text = [
        nameOf(folder.peerId),
        folder.path,
        nameOf(folder.holder?.peerId),
        update ? 'update' : have
      ]
      return { ...folder, update, cut, text: text.filter(Boolean).join(' ') }
    })
  }
  const search = async (i: number, text = 'course') =>
    (await node(i).search({ text, rows: true, offline: true })).done.rows ?? []
  const courses = async (i: number) => (await search(i)).filter(({ name }) => name === 'Course')
  const homeText = async (i: number) => (await home(i)).map(({ text }) => text)
  return {
    base,
    course,
    node,
    ids,
    nameOf,
    settle,
    saved,
    get,
    publish,
    stop,
    home,
    homeText,
    search,
    courses
  }
}

for (const isGroup of [false, true])
  describe(`The rows of an absent owner's folder, ${isGroup ? 'in a group' : 'in an open network'}`, function () {
    this.timeout(60_000)
    let resources: AsyncDisposableStack
    let c: Awaited<ReturnType<typeof startClass>>

    beforeEach(async () => {
      resources = new AsyncDisposableStack()
      c = await startClass(resources, isGroup)
    })
    afterEach(() => resources.disposeAsync())

    it('show the newest version on Home, and offer it only to a copy that is behind', async () => {
      assert.deepEqual(await c.homeText(DEV), ['ana Course'])
      await c.stop(ANA)

      const [row] = await c.home(DEV)
      assert.deepEqual([row?.text, row?.owner?.nickname, row?.files], ['ana Course cleo', 'ana', 3])
      assert.deepEqual(await c.homeText(CLEO), ['ana Course cleo all'])
      assert.deepEqual(await c.homeText(BEN), ['ana Course cleo update'])

      const { path: _, ...update } = (await c.home(BEN))[0]!.update!
      await c.node(BEN).get({ ...update, update: true })
      assert.equal(await readFile(c.saved(BEN, 'exam.txt'), 'utf8'), 'May 2')
      assert.deepEqual(await c.homeText(BEN), ['ana Course cleo all'])
    })

    it("keep the user's own copy on Home, even if edited, until it is deleted", async () => {
      await writeFiles(c.saved(CLEO), { 'exam.txt': 'my answers' })
      await c.stop(ANA, BEN)
      assert.deepEqual(await c.homeText(CLEO), ['ana Course cleo all'])
      assert.deepEqual(await c.home(DEV), [])

      await rm(c.saved(CLEO), { recursive: true })
      await c.home(CLEO)
      await c.settle()
      assert.deepEqual(await c.home(CLEO), [])
    })

    it('keep shares of one name apart on Home, and omit saved subfolders and withdrawn shares', async () => {
      const others = ['x/Course', 'Gone'].map(path => join(c.base, path))
      for (const path of others) await c.node(ANA).share(await writeFiles(path, { 'b.txt': path }))
      await c.settle()
      for (const path of others) await c.node(BEN).get({ target: (await c.node(ANA).link(path)).link })
      const { rows } = (await c.node(DEV).search({ text: 'week', rows: true })).done
      await c.node(DEV).get({ target: rows!.find(({ isCopy }) => !isCopy)!.target })
      await c.node(ANA).unshare(others[1]!)
      await c.settle()
      await c.stop(ANA)

      const listed = await c.home(DEV)
      assert.deepEqual(
        listed.map(({ path }) => path.replace(/~\w+$/, '~')),
        ['Course~', 'Course~']
      )
      const { path } = await c.get(DEV, listed.find(({ files }) => files === 1)!.path)
      assert.equal(await readFile(join(path!, 'b.txt'), 'utf8'), others[0])
    })

    it('are one search result under the owner, which downloads the newest version that is held', async () => {
      await c.publish({ 'exam.txt': 'May 3' })
      const [online, ...others] = await c.courses(DEV)
      assert.deepEqual([online?.target, online?.owner, others], [`${c.ids[ANA]}/Course`, undefined, []])
      await c.stop(ANA)

      const rows = await c.search(DEV)
      assert.deepEqual(
        rows.map(({ name }) => name).filter(name => name !== 'notes.txt' && name !== 'exam.txt'),
        ['Course', 'Week 1']
      )
      const { row, owner, holders } = rows[0]!
      assert.deepEqual(
        [owner?.nickname, owner?.isReachable, c.nameOf(holders[0]?.peerId)],
        ['ana', false, 'cleo']
      )

      const { asOf } = await c.node(DEV).get({ target: String(row) })
      assert.equal(asOf, owner?.asOf)
      assert.equal(await readFile(c.saved(DEV, 'exam.txt'), 'utf8'), 'May 2')
      assert.deepEqual(await c.homeText(DEV), ['ana Course cleo all'])

      assert.equal((await c.courses(BEN))[0]?.update?.path, c.saved(BEN))
      const files = await c.search(DEV, 'ext:txt')
      assert.ok(files.some(({ name, kind }) => kind === 'file' && name === 'draft.txt'))
    })

    it('prefer a whole version to a newer, edited one, and never offer it as an update', async () => {
      await writeFiles(c.saved(CLEO), { 'exam.txt': 'cancelled' })
      await c.node(CLEO).scan()
      await c.stop(ANA)

      const [row, ...others] = await c.courses(DEV)
      assert.deepEqual([row?.target, row?.owner?.nickname, others], [`${c.ids[BEN]}/Course`, 'ana', []])
      assert.deepEqual(await c.homeText(DEV), ['ana Course ben'])
      assert.deepEqual(
        (await c.courses(CLEO)).map(({ have, update }) => [have, update]),
        [['all', undefined]]
      )
    })

    it('name no owner for content that another peer shares as its own', async () => {
      await cp(c.course, join(c.base, 'dev/Course'), { recursive: true })
      await c.node(DEV).share(join(c.base, 'dev/Course'))
      await c.stop(ANA)

      const rows = (await c.courses(BEN)).map(({ holders, owner }) => [
        c.nameOf(holders[0]?.peerId),
        owner?.nickname
      ])
      assert.deepEqual(rows, [
        ['dev', undefined],
        ['ben', 'ana']
      ])
    })
  })
