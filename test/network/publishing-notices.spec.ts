import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { startDaemon } from '../support/running-daemon.ts'
import { LocalNodes } from './local-nodes.ts'
import { send } from './send-nodes.ts'

describe('A command that publishes as a side effect', () => {
  it('first warns that the files will be public, even with --quiet', async () => {
    await using nodes = await LocalNodes.inMemory()
    await using ana = await startDaemon(join(nodes.folder, 'ana'))
    const ben = await nodes.start('ben', [], {
      listen: ['/ip4/127.0.0.1/tcp/0'],
      dial: true,
      pledge: { size: 1e7, forAll: true, peers: [] }
    })
    await ana.node.group.create('family')
    await ben.node.group.join((await ana.node.group.invite('ben')).link)
    const { own } = await ana.node.groupFolders.create('Holiday')
    const { code } = await send(ben, [await nodes.write('beach.jpg', 'beach')])
    assert.match(
      (await ana.command('get', code, '-o', own!.path, '--quiet')).err,
      /^.*will be shared with everyone/
    )
    const atBen = await eventually(() => ben.node.groupFolders.join('Holiday'), { within: 30_000 })
    await writeFile(join(atBen.own!.path, 'hill.jpg'), 'hill')
    await eventually(() => ana.node.shares().some(({ reshared }) => reshared), { within: 30_000 })
    assert.match(
      (await ana.command('group', 'folder', 'leave', 'Holiday')).err,
      /ben is still reshared.*unshare/
    )
    const put = await ana.command('put', await nodes.write('thesis', 'thesis'), '--replicas', '1', '--quiet')
    assert.match(put.err, /^.*anyone in this network will be able to find and read/)
  })
})
