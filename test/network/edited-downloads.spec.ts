import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type MemoryNode, Testnet } from '../../src/testnet/index.ts'
import { cidOf } from '../disk/share-fixture.ts'
import { failsWith } from './transfer-outcomes.ts'

describe('A downloaded file that the user edits', () => {
  it('is no longer reshared, and its share reports the change', async () => {
    await using net = await Testnet.start({ nodes: 2 })
    const [ann, bob] = net.nodes as [MemoryNode, MemoryNode]
    const form = join(ann.folder, 'form.txt')
    await writeFile(form, 'Name: ____')
    await ann.share(form)
    const { link } = await eventually(() => ann.link(form))
    const { path } = await bob.get({ target: link })
    const sharedCids = async (): Promise<string[]> => (await ann.browse(bob.peerId)).map(({ cid }) => cid)
    await eventually(async () => assert.deepEqual(await sharedCids(), [cidOf('Name: ____')]))
    await writeFile(path, 'Name: Bob')
    await eventually(async () => {
      const [share] = await bob.shares()
      assert.match(share?.errors[0]?.message ?? '', /changed since it was downloaded/)
    })
    await eventually(async () => assert.deepEqual(await sharedCids(), []))
    const target = `p2p:${cidOf('Name: Bob')}?p=${bob.address}`
    await failsWith(() => ann.get({ target, timeoutMs: 100 }), /not shared with you/)
  }).timeout(60_000)
})
