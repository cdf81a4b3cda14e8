/**
 * Tests that every command that publishes a folder reports the ignore rules that exclude nothing.
 */
import assert from 'node:assert/strict'
import { LocalNodes } from './local-nodes.ts'
import { send } from './send-nodes.ts'

const REMARK = '.p2pignore, line 1, matches nothing: Dairy/'

async function writePapers(net: LocalNodes): Promise<string> {
  await net.write('Papers/Diary/march.txt')
  await net.write('Papers/.Trashes/old.txt')
  await net.write('Papers/.p2pignore', 'Dairy/')
  return net.path('Papers')
}

describe('an ignore rule that excludes nothing', () => {
  it('is reported once by `share`, even before the scan has finished', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await net.join('ana')

    const { out, err } = await ana.cli('share', await writePapers(net))
    assert.equal((out + err).split(REMARK).length, 2, out + err)
  })

  it('is reported with the code of a send', async () => {
    await using net = await LocalNodes.inMemory()
    const { first } = await send(await net.start('ana'), [await writePapers(net)])

    assert.deepEqual(first.warnings, [`Papers: ${REMARK}`])
  })

  it('is reported by `put`', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await net.join('ana')

    const { err } = await ana.cli('put', await writePapers(net), '--replicas', '1')
    assert.ok(err.includes(`warning: ${net.path('Papers')}: ${REMARK}\n`), err)
  })
})
