import assert from 'node:assert/strict'
import { readdir, readFile, rm } from 'node:fs/promises'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'
import { change, startOwner } from './saving-nodes.ts'

describe('A hidden file that an ignore rule includes', function () {
  this.timeout(120_000)

  it('arrives, is updated, deleted and reshared like any other file', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const rules = '!.zarray\n!.zattrs\n!.env'
    const files = {
      '.p2pignore': rules,
      '.zarray': '1',
      '.zattrs': '1',
      '.env': '1',
      '.other': '1',
      data: '1'
    }
    const ana = await startOwner(net, 'ana', files)
    const ben = await net.join('ben')
    const has = (name: string, expected: Record<string, string>): Promise<void> =>
      eventually(async () => {
        const folder = net.path(`${name}/downloads/Music`)
        const names = (await readdir(folder)).filter(each => each !== '.p2pnode-trash')
        const read = async (each: string) => [each, await readFile(`${folder}/${each}`, 'utf8')]
        assert.deepEqual(Object.fromEntries(await Promise.all(names.map(read))), expected)
      }, WITHIN)

    await eventually(() => ben.api.follows.add({ target: `${ana.peerId}/Music` }), WITHIN)
    await has('ben', { '.zarray': '1', '.zattrs': '1', data: '1' })

    await rm(net.path('ana/Music/.zattrs'))
    await change(net, ana, { '.zarray': '22' })
    await has('ben', { '.zarray': '22', data: '1' })
    await eventually(() => ben.api.follows.list()[0]?.state === 'up-to-date', WITHIN)

    await ana.kill()
    const cleo = await net.join('cleo', {}, [ben])
    await eventually(() => cleo.get({ target: `${ben.peerId}/Music` }), WITHIN)
    await has('cleo', { '.zarray': '22', data: '1' })
  })
})
