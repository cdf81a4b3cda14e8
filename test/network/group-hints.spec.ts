import assert from 'node:assert/strict'
import { mkdir } from 'node:fs/promises'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

describe('the output of the `group` and `block` commands', () => {
  let net: LocalNodes
  let ana: LocalNode
  const refusal = async (...words: string[]): Promise<string> => {
    const { code, err } = await ana.cli(...words)
    assert.equal(code, 2, err)
    return err
  }

  before(async () => {
    net = await LocalNodes.onLoopback()
    ana = await net.join('ana', { dial: true })
    await ana.api.group.create('family')
  })
  after(() => net[Symbol.asyncDispose]())

  it('lists the candidates for an ambiguous member name by the same ids that `group members` prints', async () => {
    await ana.api.group.invite('Ben')
    await ana.api.group.invite('BEN')
    const ids = (await refusal('group', 'remove', 'ben')).match(/~\w{6}/g) ?? []
    assert.equal(ids.length, 2)
    for (const id of ids) assert.match((await ana.cli('group', 'members')).out, new RegExp(id))
  })

  it("recognises the founder's name case-insensitively", async () => {
    for (const name of ['ana', 'ANA', 'Founder'])
      assert.match(await refusal('group', 'remove', name), /this node uses that invitation/)
  })

  it('reports an empty name', async () => {
    for (const name of ['', ' ']) assert.match(await refusal('group', 'remove', name), /must not be empty/)
  })

  it('explains why a backup path is invalid', async () => {
    await mkdir(net.path('stick'))
    for (const flags of [[], ['--force']]) {
      const backUp = (path: string): Promise<string> => refusal('group', 'backup', net.path(path), ...flags)
      assert.match(await backUp('stick'), /stick is a folder; specify a file, such as .*stick.group\.key/)
      assert.match(await backUp('missing/family.key'), /the folder .*missing does not exist/)
    }
  })

  it("suggests the exact `unblock` command when a followed peer is blocked, and shows the peer's name once it is unblocked", async () => {
    const cy = await net.join('cy', { dial: true }, [])
    await cy.api.group.join((await ana.api.group.invite('cy')).link)
    await net.write('notes/a.txt')
    await cy.share(net.path('notes'))
    const { link } = await eventually(() => cy.api.link(net.path('notes')), WITHIN)
    await eventually(() => ana.api.follows.add({ target: link }), WITHIN)
    assert.match(await refusal('unblock', 'cy'), /cy~\S+ is not blocked/)
    await ana.cli('block', cy.peerId)
    await eventually(async () => {
      const { out, err } = await ana.cli('follows')
      assert.match(out + err, new RegExp(`p2pnode unblock ${cy.peerId}`))
    }, WITHIN)
    assert.match((await ana.cli('unblock', cy.peerId)).out, /\(cy\)/)
  })
})
