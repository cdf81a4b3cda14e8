import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { followDetails } from '../../src/cli/commands/follows.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent } from './send-nodes.ts'

const SOON = { within: 20_000 }
const { signal } = new AbortController()
/** Adds a multi-block file to Ana's share, then deletes its block digests from her index. */
async function shareFilm(nodes: LocalNodes) {
  let ana = await nodes.start('ana')
  const note = await nodes.write('Trip/note', 'note')
  await ana.node.share(dirname(note))
  await ana.node.scan(undefined, { signal })
  const bytes = randomBytes(3e6)
  const film = await nodes.write('Trip/film', bytes)
  await ana.node.scan(undefined, { signal })
  await ana.stop()
  const database = new DatabaseSync(join(nodes.folder, 'ana/data/files.db'))
  database.exec('delete from content')
  database.close()
  ana = await nodes.start('ana')
  await ana.node.scan(undefined, { signal })
  const ben = await nodes.start('ben', [ana])
  const linkOf = async (path: string) => (await ana.node.link(path)).plainLink
  return { ana, ben, bytes, film: await linkOf(film), folder: await linkOf(dirname(film)) }
}

describe('A shared file whose block digests were lost', () => {
  it('is delivered to a peer that follows its folder', async () => {
    await using nodes = await LocalNodes.inVirtualTime()
    const { ben, bytes, folder } = await shareFilm(nodes)
    const { path } = await ben.node.follows.add({ target: folder })
    await eventually(() => assert.equal(ben.node.follows.list()[0]!.state, 'up-to-date'), SOON)
    assert.ok(bytes.equals(await readFile(join(path, 'film'))))
  })

  it('makes a peer that follows its folder report a stalled update until the file is rehashed and served', async () => {
    await using nodes = await LocalNodes.inVirtualTime()
    const { ana, ben, folder } = await shareFilm(nodes)
    ana.node.pauseHashing()
    await ben.node.follows.add({ target: folder })
    const shows = (expected: RegExp) => () => {
      assert.match(followDetails(ben.node.follows.list()[0]!).join('\n'), expected)
    }
    await eventually(shows(/^updating\nno peer is sending/), { within: 120_000 })
    ana.node.resumeHashing()
    await eventually(shows(/^up to date.*$/), { within: 120_000 })
  })

  it('is refused during a slow rehash, which runs only once, and is served afterwards', async () => {
    await using nodes = await LocalNodes.inVirtualTime()
    const { ana, ben, bytes, film } = await shareFilm(nodes)
    const hashed = async () => (await ana.node.stats()).hashing!.bytes!
    const before = await hashed()
    ana.node.pauseHashing()
    for (const _ of [1, 2]) {
      await assert.rejects(getSent(ben, film, 500))
      await eventually(
        () => assert.equal(ben.node.downloads()[0]!.sources[0]?.state, 'left: not-found'),
        SOON
      )
    }
    ana.node.resumeHashing()
    assert.ok(bytes.equals(await readFile((await getSent(ben, film)).path)))
    assert.equal((await hashed()) - before, bytes.length)
  })
})
