import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'

const WITHIN = { within: 30_000 }
const TITLES = ['...And Quiet/...Dawn.txt', 'Harbour ~Second Season~/01.txt']

describe('Files and folders whose names begin with an ellipsis or end with a tilde', function () {
  this.timeout(120_000)

  it('are downloaded, reshared and followed under their own names', async () => {
    await using net = await Testnet.start({ nodes: 3, topology: line })
    const [author, getter, follower] = [net.node(0), net.node(1), net.node(2)]
    const folder = join(author.folder, '...Media')
    await writeTree(folder, Object.fromEntries(TITLES.map(title => [title, title])))
    await author.share(folder)
    const { link } = await eventually(() => author.link(folder), WITHIN)

    const { path } = await getter.get({ target: link })
    assert.equal(basename(path), '...Media')
    for (const title of TITLES) assert.equal(await readFile(join(path, title), 'utf8'), title)
    await eventually(async () => {
      const paths = (await follower.browse(getter.peerId)).map(entry => entry.path)
      for (const title of TITLES)
        assert.ok(
          paths.some(each => each.endsWith(`...Media/${title}`)),
          title
        )
    }, WITHIN)

    const followed = await follower.follow({ target: link })
    const later = 'Harbour ~Second Season~/... later.txt'
    await writeTree(folder, { [later]: later })
    for (const title of [...TITLES, later])
      await eventually(
        async () => assert.equal(await readFile(join(followed.path, title), 'utf8'), title),
        WITHIN
      )
  })
})
