import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { LocalNodes } from './local-nodes.ts'
import { send } from './send-nodes.ts'

describe('a folder that is sent several times', () => {
  it('is one copy, which the next code updates', async () => {
    await using net = await LocalNodes.inMemory()
    const ben = await net.join('ben')
    const ana = await net.start('ana', [], { bootstrap: [ben.address], dial: true })
    await net.write('K/b.txt', 'unchanged')
    const receive = async (text: string, ...flags: string[]) => {
      const { code } = await send(ana, [dirname(await net.write('K/a.txt', text))])
      return await ben.cli('get', ...flags, code)
    }
    await receive('1')
    await receive('22')
    const third = await receive('333')

    const { code, err, out } = await receive('4444', '--update')

    assert.equal(code, 0, err)
    const saved = (name: string) => readFile(join(out.trim(), name), 'utf8')
    assert.deepEqual([await saved('a.txt'), await saved('b.txt')], ['4444', 'unchanged'])
    assert.match(third.err, /get the next code with --update/)

    assert.equal((await receive('55555', '--update')).code, 0)
    assert.equal(await saved('a.txt'), '55555')
  })
})
