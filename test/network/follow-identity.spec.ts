import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { cidText, formatLink, parsePastedLink, sha256 } from '../../src/content/index.ts'
import type { RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes } from './local-nodes.ts'

const SOON = { within: 30_000 }
const UNRECORDED = cidText('dag-pb', sha256(Buffer.from('an earlier version')))
const { signal } = new AbortController()

/**
 * Returns the link in the format of version 0.2.0, without its folder. `cid` substitutes a version that the
 * author has not recorded.
 */
function withoutFolder(text: string, cid?: string): string {
  const { folder: _, ...link } = parsePastedLink(text)
  return formatLink({ ...link, cid: cid ?? link.cid })
}

describe('A request to follow a remote folder', function () {
  this.timeout(90_000)
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  let count = 0
  const at = (path: string): string => join(nodes.folder, 'own', path)
  const linkTo = async (path: string): Promise<string> => (await ana.node.link(at(path))).plainLink
  async function change(files: Record<string, string>): Promise<void> {
    await writeTree(at(''), files)
    await ana.node.scan(undefined, { signal })
  }
  async function followAndExpect(target: string, names: string[], follower = ben): Promise<void> {
    const { path } = await follower.node.follows.add({ target, output: join(nodes.folder, `copy${count++}`) })
    await eventually(async () => assert.deepEqual((await readdir(path)).sort(), names), SOON)
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inVirtualTime()
    ana = await nodes.start('ana')
    ben = await nodes.start('ben', [ana])
    await writeTree(at(''), { 'Work/Photos/site': 'site', 'Work/plan': 'plan', 'Photos/beach': 'beach' })
    for (const name of ['Work', 'Photos']) await ana.node.share(at(name))
    await ana.node.scan(undefined, { signal })
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it("finds the folder from a share link that predates an edit and the owner's restart, even if the link has no share id", async () => {
    const link = await linkTo('Work/Photos')
    assert.deepEqual(parsePastedLink(link).folder, { share: ana.node.shares()[0]!.id, path: 'Photos' })
    await change({ 'Work/Photos/later': 'later' })
    await ana.node.restart()
    for (const target of [link, withoutFolder(link)]) await followAndExpect(target, ['later', 'site'])
  })

  it('falls back to the folder name if the share link identifies no folder otherwise, and fails if several folders have that name', async () => {
    await followAndExpect(withoutFolder(await linkTo('Work'), UNRECORDED), ['Photos', 'plan'])
    const target = withoutFolder(await linkTo('Photos'), UNRECORDED)
    await assert.rejects(
      ben.node.follows.add({ target }),
      /several of its author's folders.*new link, or use PEER\/PATH/
    )
  })

  it('finds the folder given as PEER/PATH even if another folder has the same name and content', async () => {
    await change({ 'Work/a/Same/x': 'x', 'Work/b/Same/x': 'x' })
    await eventually(() => followAndExpect(`${ana.peerId}/Work/b/Same`, ['x']), SOON)
    await change({ 'Work/b/Same/y': 'y' })
    await eventually(
      async () => assert.equal((await readdir(ben.node.follows.list()[0]!.path)).length, 2),
      SOON
    )
  })

  it("does not select another follower's folder of the same name while the owner is offline", async () => {
    const [holiday, work] = [await linkTo('Photos'), await linkTo('Work/Photos')]
    await change({ 'Photos/later': 'later' })
    await followAndExpect(holiday, ['beach', 'later'])
    await ana.stop()
    const cy = await nodes.start('cy', [ben])
    for (const target of [work, withoutFolder(work)])
      await cy.node.follows.add({ target, output: join(nodes.folder, `copy${count++}`) })
    await followAndExpect(holiday, ['beach', 'later'], cy)
    assert.deepEqual(
      cy.node.follows
        .list()
        .slice(0, 2)
        .map(({ state }) => state),
      ['waiting', 'waiting']
    )
  })

  it('cannot use the output directory of another followed folder of the same name', async () => {
    await ben.node.follows.add({ target: await linkTo('Photos') })
    const target = await linkTo('Work/Photos')
    const output = ben.node.follows.list()[0]!.path
    await assert.rejects(ben.node.follows.add({ target, output }), /already used/)
  })
})
