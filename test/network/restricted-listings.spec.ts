import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import type { Hit, SearchRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import type { ListedEntry } from '../../src/wire/entry.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent } from './send-nodes.ts'

const SOON = { within: 30_000, what: 'the expected state' }
/** Enough files to fill more than two pages. */
const FILES = 230
const { signal } = new AbortController()

function browse({ node }: RunningNode, { peerId }: RunningNode): Promise<ListedEntry[]> {
  return Array.fromAsync(node.browse(peerId, { signal }))
}

async function search({ node }: RunningNode, request: SearchRequest): Promise<Hit[]> {
  return (await Array.fromAsync(node.search(request, { signal }))).filter(event => event.type === 'hit')
}

describe('A restricted share', function () {
  this.timeout(60_000)
  let nodes: LocalNodes
  let owner: RunningNode
  let friend: RunningNode
  let outsider: RunningNode

  before(async () => {
    nodes = await LocalNodes.inMemory()
    owner = await nodes.start('owner')
    outsider = await nodes.start('stranger', [owner])
    friend = await nodes.start('friend', [owner, outsider])
    await Promise.all(
      Array.from({ length: FILES - 1 }, (_, i) => nodes.write(`papers/scan ${i}`, `scan ${i}`))
    )
    await share(dirname(await nodes.write('papers/passport.txt', 'passport')))
  })
  after(() => nodes[Symbol.asyncDispose]())

  async function share(path: string): Promise<string> {
    const { id } = await owner.node.share(path, { to: [friend.peerId] })
    return (await owner.node.scan(id, { signal }))[0]?.cid as string
  }

  const queriesAtOutsider = (): number => outsider.node.stats().search?.['query-answered'] ?? 0

  it('is browsed and searched by its audience', async () => {
    const entries = await browse(friend, owner)
    assert.equal(entries.filter(({ restricted }) => restricted).length, FILES + 1)
    const hits = await search(friend, { text: 'passp* ext:txt' })
    assert.deepEqual(
      hits.map(({ row, path, restricted }) => [row, path, restricted]),
      [[1, 'papers/passport.txt', true]]
    )
    const { path, restricted } = await getSent(friend, '1')
    assert.deepEqual([await readFile(path, 'utf8'), restricted, friend.node.shares()], ['passport', true, []])
    assert.equal((await search(friend, { text: 'scan', limit: 120 })).length, 120)
  })

  it('is invisible to a peer outside its audience, even through a peer that has listed it', async () => {
    await browse(friend, owner)
    for (const peer of [owner, friend]) assert.deepEqual(await browse(outsider, peer), [])
    for (const strategy of ['auto', 'flood', 'index'] as const)
      assert.deepEqual(await search(outsider, { text: 'passport', strategy }), [])
    for (const { node } of [owner, friend, outsider]) assert.equal(node.status().catalogue.entries, 0)
  })

  it('is indistinguishable from a missing share for a peer outside its audience, also during a scan', async () => {
    owner.node.pauseHashing()
    const scanned = await owner.node.share(dirname(await nodes.write('drafts/a', 'a')), {
      to: [friend.peerId]
    })
    const responseTo = async (path: string) => {
      const sent = () => owner.node.stats()['library-streams']?.['bytes-out'] ?? 0
      const before = sent()
      const error = await outsider.node.list({ place: owner.peerId, path }, { signal }).catch(String)
      return [String(error).replace(path, 'PATH'), sent() - before]
    }
    const absent = await responseTo('absent')
    assert.match(String(absent), /PATH was not found/)
    for (const path of ['papers', 'papers/passport.txt', `papers~${owner.node.shares()[0]?.id}`, 'drafts'])
      assert.deepEqual(await responseTo(path), absent, path)
    await owner.node.unshare(scanned.id)
    owner.node.resumeHashing()
  })

  it('causes no query to peers outside its audience when a permitted peer downloads it by cid or saved search, and is not reshared', async () => {
    const before = queriesAtOutsider()
    const { path } = await getSent(friend, await share(await nodes.write('will.txt', 'will')))
    assert.equal(await readFile(path, 'utf8'), 'will')
    await friend.node.addWant('payslip', { get: true })
    await share(await nodes.write('payslip.pdf', 'payslip'))
    await eventually(
      async () =>
        friend.node.downloads().some(({ name, state }) => name === 'payslip.pdf' && state === 'done'),
      SOON
    )
    assert.equal(friend.node.wants()[0]?.matches[0]?.restricted, true)
    assert.deepEqual([queriesAtOutsider(), friend.node.shares()], [before, []])
  })

  it('is visible only to the new audience after an audience change, and is hidden while the owner or the requester blocks its cid', async () => {
    const path = await nodes.write('contract.txt', 'contract')
    const cid = await share(path)
    await owner.node.setAudience(path, [outsider.peerId])
    await eventually(async () => (await search(outsider, { text: 'contract' })).length === 1, SOON)
    assert.deepEqual(await search(friend, { text: 'contract' }), [])
    for (const { node } of [owner, outsider]) {
      await node.access.block(cid)
      assert.deepEqual(await browse(outsider, owner), [])
      await node.access.unblock(cid)
    }
    await owner.node.unshare(path)
  })

  it('is left out of the results for a caller that may see public files only', async () => {
    const options = { signal, publicOnly: true }
    assert.deepEqual(await Array.fromAsync(friend.node.browse(owner.peerId, options)), [])
    const events = await Array.fromAsync(friend.node.search({ text: 'passport' }, options))
    assert.partialDeepStrictEqual(events, [{ type: 'done', hits: 0 }])
  })

  it('is not requested from peers outside its audience after a restart, even if its owner has withdrawn it', async () => {
    const path = await nodes.write('diary.txt', 'diary')
    const cid = await share(path)
    await search(friend, { text: 'diary' })
    await friend.stop()
    await owner.node.unshare(path)
    friend = await nodes.start('friend', [owner, outsider])
    const before = queriesAtOutsider()
    for (const target of [cid, '1']) await assert.rejects(getSent(friend, target, 600), /diary\.txt/)
    assert.deepEqual(await search(friend, { text: cid, strategy: 'flood' }), [])
    assert.equal(queriesAtOutsider(), before)
    assert.equal((await search(friend, { text: 'passport' })).length, 1)
  })
})
