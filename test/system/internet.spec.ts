import assert from 'node:assert/strict'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { codeOf, internetHomes, whyNoHomes } from '../network/internet-homes.ts'

describe(`two nodes behind NAT routers without a public node${whyNoHomes ? ` (skipped: ${whyNoHomes})` : ''}`, () => {
  before(function () {
    if (whyNoHomes) this.skip()
  })

  it('exchange a folder by transfer code, while `send` behind a third router fails and reports that UDP is blocked', async () => {
    await using homes = await internetHomes('plain', 'plain', 'plain')
    homes.filter(2, 'meta l4proto udp', 'drop')
    const photos = join(homes.folder, 'photos')
    await mkdir(photos)
    await writeFile(join(photos, 'lake.jpg'), 'lake')
    const blocked = homes.run(2, 'send', '--internet', photos)
    const sending = homes.run(0, 'send', '--internet', '--json', photos)
    const getting = homes.run(1, 'get', await codeOf(sending))
    assert.equal((await getting.ended).code, 0, getting.stderr)
    assert.equal(await readFile(join(getting.lines[0]!, 'lake.jpg'), 'utf8'), 'lake')
    assert.equal((await sending.ended).code, 0)
    assert.equal((await blocked.ended).code, 4)
    assert.match(blocked.stderr, /probably because a firewall blocks UDP/)
    assert.deepEqual(blocked.lines, [])
  })
})
