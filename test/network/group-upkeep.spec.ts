import assert from 'node:assert/strict'
import { readdir, readFile, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { writeFiles } from '../support/page-samples.ts'
import { LocalNodes } from './local-nodes.ts'

describe('the trash of a group folder', () => {
  async function album(net: LocalNodes, files: Record<string, string>) {
    const { node } = await net.start('ana')
    await node.group.create('family')
    const root = (await node.groupFolders.create('Holiday')).path!
    await writeFiles(root, files)
    return { trash: node.groupTrash, root, read: (path: string) => readFile(join(root, path), 'utf8') }
  }

  it('restores files without overwriting newer ones', async () => {
    await using net = await LocalNodes.inMemory()
    const decomposed = 'ana/León/hill.jpg'.normalize('NFD')
    const { trash, root, read } = await album(net, { 'ana/lake.jpg': 'old', [decomposed]: 'hill' })
    const { paths } = await trash.add('Holiday', ['ana/lake.jpg', decomposed.normalize()])
    assert.deepEqual(await readdir(join(root, 'ana')), ['.p2pnode-trash'])
    await writeFiles(root, { 'ana/lake.jpg': 'new' })
    assert.equal((await trash.restore('Holiday', paths)).paths[0], 'ana/lake (2).jpg')
    assert.deepEqual(await Promise.all(['ana/lake.jpg', 'ana/lake (2).jpg', decomposed].map(read)), [
      'new',
      'old',
      'hill'
    ])
  })

  it("rejects a whole deletion request if any path in it is not a file in the requesting member's own subfolder", async () => {
    await using net = await LocalNodes.inMemory()
    const { trash, root, read } = await album(net, {
      'ana/a.jpg': 'a',
      'ana/old.jpg': 'old',
      'ben/b.jpg': 'b'
    })
    await symlink(join(root, 'ben'), join(root, 'ana/link'), 'junction')
    const { paths } = await trash.add('Holiday', ['ana/old.jpg'])
    for (const path of ['ben/b.jpg', 'ana/../ben/b.jpg', 'ana/link/b.jpg', 'ana', 'ana/none.jpg', ...paths])
      await assert.rejects(trash.add('Holiday', ['ana/a.jpg', path]), { name: 'NodeError' }, path)
    await assert.rejects(trash.restore('Holiday', ['ana/a.jpg']), /not in the trash/)
    assert.deepEqual([await read('ana/a.jpg'), await read('ben/b.jpg')], ['a', 'b'])
  })
})

describe('a device that the user has hidden', () => {
  it('stays hidden after a restart, until it is online again', async function () {
    this.timeout(90_000)
    await using net = await LocalNodes.inMemory()
    let ana = await net.start('ana')
    await ana.node.group.create('family')
    const ben = await net.start('ben', [], { dial: true, join: (await ana.node.group.invite('ben')).link })
    const device = async () => (await ana.node.group.members())[1]!.devices[0]!
    // The folder arrives in Ben's record, which keeps his name while he is offline.
    await ben.node.groupFolders.create('Holiday')
    await eventually(async () => (await ana.node.groupFolders.list()).length === 1)
    await assert.rejects(ana.node.group.hide('ben'), { reason: 'device-online' })
    await assert.rejects(ana.node.group.hide('carla'), { reason: 'unknown-name' })
    await ben.stop()
    await eventually(() => ana.node.group.hide('Ben'))
    await ana.stop()
    ana = await net.start('ana')
    assert.equal((await device()).isHidden, true)
    await net.start('ben', [ana])
    await eventually(async () => (await device()).isHidden === undefined)
  })
})
