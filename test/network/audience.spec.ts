import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { copyFile, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { NodeOptions, RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { requires } from '../support/platform.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'

const SOON = { within: 30_000 }
const { signal } = new AbortController()

describe('Files never reach an unintended audience', () => {
  let nodes: LocalNodes
  let ana: RunningNode
  let papers: string
  const inData = (name = '') => join(nodes.folder, 'ana', 'data', name)
  const warnings = () => ana.node.status().warnings.join('\n')
  async function publishedNames(): Promise<string[]> {
    await ana.node.scan(undefined, { signal })
    return ana.node
      .entries()
      .flatMap(({ name, mime }) => (mime === 'inode/directory' ? [] : name))
      .sort()
  }
  async function restart(
    meanwhile: () => Promise<unknown>,
    options: Partial<NodeOptions> = {}
  ): Promise<void> {
    await ana.stop()
    await meanwhile()
    ana = await nodes.start('ana', [], options)
  }
  async function receive(receiver = ana): Promise<string> {
    const { code } = await send(await nodes.start('ben', [receiver]), [
      await nodes.write('salary.txt', 'salary')
    ])
    return (await getSent(receiver, code)).path
  }
  /** Replaces a file by rename, as editors do, so that it gets a new inode and a new cid. */
  const saveOver = async (path: string) => rename(await nodes.write('draft', `edited ${path}`), path)

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
    ana = await nodes.start('ana')
    papers = dirname(await nodes.write('Papers/menu.txt', 'menu'))
    await ana.node.share(papers)
    await publishedNames()
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('when a share is created in a folder above an edited private download', async () => {
    const path = await receive()
    await restart(() => saveOver(path))
    await ana.node.share(dirname(path))
    assert.deepEqual(await publishedNames(), ['menu.txt'])
    await ana.node.share(path, { withPrivate: true })
    await saveOver(path)
    assert.deepEqual(await publishedNames(), ['menu.txt', 'salary.txt'])
  })

  it('when a share is created above or inside a followed folder that has a restricted audience', async () => {
    const ben = await nodes.start('ben', [ana])
    const staff = dirname(dirname(await nodes.write('Staff/pay/list.txt', 'list')))
    await ben.node.share(staff, { to: [ana.peerId] })
    await ben.node.scan(undefined, { signal })
    const { path } = await ana.node.follows.add({ target: (await ben.node.link(staff)).link })
    await eventually(async () => ana.node.follows.list()[0]?.state === 'up-to-date', SOON)
    await saveOver(join(path, 'pay/list.txt'))
    await writeFile(join(path, 'pay/notes.txt'), 'notes')
    for (const folder of [dirname(path), join(path, 'pay')]) {
      await ana.node.share(folder)
      assert.deepEqual(await publishedNames(), ['menu.txt'])
      await ana.node.unshare(folder)
    }
  })

  it('when a decrypted file is copied', async () => {
    const ben = await nodes.start('ben', [ana])
    await nodes.start('cy', [ben], { pledge: { size: 1e7, forAll: true, peers: [] } })
    const request = { path: await nodes.write('will.txt', 'will'), replicas: 1, encrypt: true }
    const { link } = (await Array.fromAsync(ben.node.replicas.put(request, { signal }))).at(-1)!
    await copyFile((await getSent(ana, link!)).path, join(papers, 'copy.txt'))
    assert.deepEqual(await publishedNames(), ['menu.txt'])
  })

  it('when they are copied into a share after the auxiliary node for transfers outside the group received them privately', async () => {
    await copyFile(
      await receive(await nodes.start('outside', [], { data: inData('outside') })),
      join(papers, 'copy.txt')
    )
    assert.deepEqual(await publishedNames(), ['menu.txt'])
  })

  for (const names of [['private.db'], ['private.db', 'format.json'], ['private.db', 'witnesses']])
    it(`after the loss of ${names.join(' and ')}`, async () => {
      const path = await receive()
      await restart(() =>
        Promise.all([
          ...names.map(name => rm(inData(name), { recursive: true })),
          copyFile(path, join(papers, 'copy.txt'))
        ])
      )
      assert.deepEqual(await publishedNames(), ['menu.txt'])
      assert.match(warnings(), /shares --confirm/)
    })

  it('when an older list of private downloads is restored', async () => {
    await getSent(
      ana,
      (await send(await nodes.start('cy', [ana]), [await nodes.write('first', 'first')])).code
    )
    await restart(() => copyFile(inData('private.db'), inData('older')))
    const path = await receive()
    await restart(() =>
      Promise.all([copyFile(inData('older'), inData('private.db')), copyFile(path, join(papers, 'copy.txt'))])
    )
    assert.deepEqual(await publishedNames(), ['menu.txt'])
    await ana.node.confirmShares()
    await restart(async () => {})
    assert.doesNotMatch(warnings(), /shares --confirm/)
  })

  it('when an older list of shares is restored', async () => {
    for (const to of [[ana.peerId], 'all' as const]) await ana.node.setAudience(papers, to)
    await restart(async () => {})
    assert.deepEqual(await publishedNames(), ['menu.txt'])
    const old = await readFile(inData('shares.json'))
    await ana.node.setAudience(papers, [ana.peerId])
    await restart(() => writeFile(inData('shares.json'), old))
    assert.deepEqual(ana.node.shares(), [])
    assert.match(warnings(), /another audience/)
  })

  it('when a private download is moved into a share, and then saved by an editor', async () => {
    await rename(await receive(), join(papers, 'moved.txt'))
    await publishedNames()
    await saveOver(join(papers, 'moved.txt'))
    assert.deepEqual(await publishedNames(), ['menu.txt'])
  })

  it('when the saved settings or the block list are lost', async () => {
    await ana.node.settings.set('reshare', 'off')
    await restart(() => rm(inData('settings.json')))
    assert.match(warnings(), /resharing and port mapping are now off/)
    await ana.node.access.block('192.0.2.0/24')
    await assert.rejects(
      restart(() => rm(inData('blocks.json'))),
      /was lost; repair it, or delete it/
    )
    await restart(() => rm(inData('blocks.json')))
  })

  it("when a group's list of shares is loaded in another network", async () => {
    await ana.node.group.create('family')
    assert.deepEqual(await publishedNames(), ['menu.txt'])
    const keepOnlyShares = async () => {
      for (const name of await readdir(inData()))
        if (name !== 'shares.json') await rm(inData(name), { recursive: true })
    }
    await restart(keepOnlyShares, { shares: [papers] })
    assert.deepEqual(await publishedNames(), [])
    await ana.node.group.create('club')
    assert.deepEqual(await publishedNames(), [])
    assert.match(warnings(), /Papers was shared in another network/)
    assert.partialDeepStrictEqual(ana.node.status().warningDetails, [{ reason: 'share-suspended' }])
    await ana.node.share(papers)
    assert.deepEqual(await publishedNames(), ['menu.txt'])
    assert.doesNotMatch(warnings(), /another network/)
  })

  it("when a group backup is restored: newer files need the user's confirmation, unless they are in the node's own part of a group folder", async () => {
    const backup = join(nodes.folder, 'family.key')
    await ana.node.group.create('family')
    const { own } = await ana.node.groupFolders.create('Holiday')
    await publishedNames()
    await ana.node.group.backup(backup)
    await restart(() => rm(inData(), { recursive: true }))
    await writeFile(join(papers, 'essay.txt'), 'essay')
    await writeFile(join(own!.path, 'beach.jpg'), 'beach')
    await ana.node.group.restore(backup)
    assert.deepEqual(await publishedNames(), ['beach.jpg', 'menu.txt'])
    await ana.node.confirmShares()
    assert.deepEqual(await publishedNames(), ['beach.jpg', 'essay.txt', 'menu.txt'])
  })

  it('when a share contains a group backup under an ordinary file name, even if that backup was published before', async () => {
    const backup = join(nodes.folder, 'family.key')
    await ana.node.group.create('family')
    await ana.node.group.backup(backup)
    const text = await readFile(backup, 'utf8')
    await writeFile(join(papers, 'photo.jpg'), text)
    await writeFile(
      join(papers, 'family.txt'),
      `\ufeffKeep this!\n${text}`.replaceAll('\n', '\r\n'),
      'utf16le'
    )
    assert.deepEqual(await publishedNames(), ['menu.txt'])
    await ana.node.unshare(papers)
    await ana.node.share(papers, { secrets: true })
    assert.equal((await publishedNames()).length, 3)
    await restart(async () => {
      const [share] = JSON.parse(await readFile(inData('shares.json'), 'utf8'))
      await writeFile(inData('shares.json'), JSON.stringify([{ ...share, secrets: 'left-out' }]))
    })
    assert.deepEqual(await publishedNames(), ['menu.txt'])
    await restart(async () => {})
    assert.deepEqual(await publishedNames(), ['menu.txt'])
  })

  it('when a NAS keeps them in its recycle bin, snapshots or thumbnails', async () => {
    for (const folder of [
      '#recycle',
      '@Recycle',
      '#snapshot',
      '@Recently-Snapshot',
      'sub/@eaDir',
      '#recipes'
    ])
      await nodes.write(`Papers/${folder}/in ${folder.slice(-5)}`, folder)
    assert.deepEqual(await publishedNames(), ['in cipes', 'menu.txt'])
  })

  for (const isReplaced of [false, true])
    it(`when the data folder of the running node is ${isReplaced ? 'replaced' : 'moved away'}`, async function () {
      requires(this, 'Linux')
      await rename(inData(), join(nodes.folder, 'trash'))
      if (isReplaced) await mkdir(inData())
      await assert.rejects(ana.node.share(await nodes.write('more.txt', 'more')), {
        reason: 'data-folder-lost'
      })
      await ana.closed
      assert.match(ana.failure()!.message, /the node has stopped/)
      assert.deepEqual(existsSync(inData()) && (await readdir(inData())), isReplaced && [])
    })
})
