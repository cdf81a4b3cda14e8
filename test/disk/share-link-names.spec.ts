import assert from 'node:assert/strict'
import { readFile, symlink, writeFile } from 'node:fs/promises'
import { requires } from '../support/platform.ts'
import { ShareFixture } from './share-fixture.ts'

/** Returns the folder of a stopped node that shares a link to a file and a link to a folder. */
async function stoppedWithLinks() {
  const net = await ShareFixture.start()
  await net.folder.write('store/3f9a1c', 'report')
  await net.folder.write('store/v2/a.txt', 'a')
  for (const [name, target] of Object.entries({ 'Report.pdf': 'store/3f9a1c', latest: 'store/v2' })) {
    await symlink(target, net.folder.join(name))
    await net.shares.share(net.folder.join(name))
  }
  await net.scan()
  await net.stop()
  return net.folder
}

describe('A share of a symbolic link', function () {
  requires(this, 'Linux')

  it('has the typed name and its type, also after a restart', async () => {
    await using net = await ShareFixture.start({ folder: await stoppedWithLinks() })
    await net.scan()

    assert.deepEqual(net.paths, ['Report.pdf', 'latest/a.txt'])
    assert.deepEqual(
      net.shares.list().map(({ name }) => name),
      ['Report.pdf', 'latest']
    )
    assert.equal(net.announced.get('Report.pdf')?.mime, 'application/pdf')
  })

  it("keeps its target's name if an earlier release created it", async () => {
    const folder = await stoppedWithLinks()
    const list = folder.join('data/shares.json')
    const saved = JSON.parse(await readFile(list, 'utf8'), (key, value) =>
      key === 'hasGivenName' ? undefined : value
    )
    await writeFile(list, JSON.stringify(saved))

    await using net = await ShareFixture.start({ folder })
    await net.scan()

    assert.deepEqual(net.paths, ['3f9a1c', 'v2/a.txt'])
  })
})
