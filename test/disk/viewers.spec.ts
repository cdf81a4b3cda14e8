import assert from 'node:assert/strict'
import { Scanner } from '../../src/adapters/files/index.ts'
import { parseQuery } from '../../src/catalog/index.ts'
import type { ScanOptions } from '../../src/node/files/share/share-ports.ts'
import type { Viewer } from '../../src/node/network/local-content/ports.ts'
import { zeroManifest } from '../unit/content/files.ts'
import { cidOf, ShareFixture } from './share-fixture.ts'

/** The cids of the test files, by name. Each file contains its name, except the downloads. */
const CIDS: Record<string, string> = {
  ...Object.fromEntries(
    ['public', 'single', 'friends', 'lan', 'private', 'ignored', 'blocked', 'unshared'].map(name => [
      name,
      cidOf(name)
    ])
  ),
  reshared: zeroManifest(1).root,
  unlisted: zeroManifest(2).root
}
const FOR_ALL = ['public', 'reshared', 'single']

const VIEWERS: Array<{ viewer: Viewer; sees: string[]; alsoByCid: string[] }> = [
  { viewer: 'owner', sees: ['friends', 'lan', 'unlisted'], alsoByCid: [] },
  { viewer: 'account', sees: ['unlisted'], alsoByCid: [] },
  { viewer: { peer: 'friend' }, sees: ['friends'], alsoByCid: ['unlisted'] },
  { viewer: { peer: 'lan-peer' }, sees: ['lan'], alsoByCid: ['unlisted'] },
  { viewer: { peer: 'stranger' }, sees: [], alsoByCid: ['unlisted'] },
  { viewer: 'public', sees: [], alsoByCid: ['unlisted'] }
]

class CountingScanner extends Scanner {
  scans = 0

  override scan(root: string, options: ScanOptions) {
    this.scans++
    return super.scan(root, options)
  }
}

function seenBy({ library }: ShareFixture, viewer: Viewer) {
  const among = (items: Array<{ cid?: string | undefined }>) =>
    Object.keys(CIDS)
      .filter(name => items.some(({ cid }) => cid === CIDS[name]))
      .sort()
  return {
    search: among([...library.matchingEntries(viewer, parseQuery('ext:txt', 0))].flat()),
    list: among(library.list(viewer, { path: '', depth: 'all' }).items),
    entries: among(Object.values(CIDS).flatMap(cid => library.entriesWithCid(viewer, cid))),
    lookup: among(
      Object.values(CIDS).flatMap(cid => (library.find(viewer, cid).some(() => true) ? { cid } : []))
    )
  }
}

describe('Access control for shared files', () => {
  let net: ShareFixture
  const scanner = new CountingScanner()

  before(async () => {
    net = await ShareFixture.start({ ports: { scanner } })
    const { folder, shares } = net
    for (const name of ['public', 'ignored', 'blocked']) await folder.write(`open/in/${name}.txt`, name)
    for (const name of ['friends', 'lan', 'unshared']) await folder.write(`${name}/${name}.txt`, name)
    await folder.write('open/.p2pignore', 'ignored.txt')
    const received = { id: 'r', target: folder.join('open/private.txt') }
    await net.ledger.beginDownload(received)
    await net.ledger.finishDownload(received, [
      { path: await folder.write('open/private.txt', 'private'), cid: cidOf('private') }
    ])
    await shares.share(folder.join('open'))
    await shares.share(folder.join('unshared'))
    await shares.share(await folder.write('single.txt', 'single'))
    await shares.share(folder.join('friends'), { to: ['friend'] })
    await shares.share(folder.join('lan'), { to: 'lan' })
    await net.downloaded(await folder.write('reshared.txt', Buffer.alloc(1)), zeroManifest(1))
    net.destinations.groupFolderName = path => (path === folder.join('album') ? 'Album' : undefined)
    const placed = await folder.write('album/ben/unlisted.txt', Buffer.alloc(2))
    await net.downloaded(folder.join('album/ben'), [{ placed, manifest: zeroManifest(2) }])
    await net.scan()
    await shares.unshare(folder.join('unshared'))
    net.blocked.add(cidOf('blocked'))
  })
  after(() => net[Symbol.asyncDispose]())

  for (const { viewer, sees, alsoByCid } of VIEWERS)
    it(`shows the viewer ${JSON.stringify(viewer)} exactly the permitted files in searches, listings and lookups by cid`, () => {
      const byName = [...FOR_ALL, ...sees].sort()
      assert.deepEqual(seenBy(net, viewer), {
        search: byName,
        entries: byName,
        // Local users must be able to find a blocked file in order to remove it.
        list: viewer === 'owner' || viewer === 'account' ? ['blocked', ...byName] : byName,
        // The file server refuses blocked cids.
        lookup: ['blocked', ...byName, ...alsoByCid].sort()
      })
    })

  it("applies a share's new access list without a rescan, and without interrupting a peer that is on both the old and new list", async () => {
    const [scans, hashed] = [scanner.scans, net.pool.bytesHashed]
    const has = (peer: string) => Object.values(seenBy(net, { peer })).map(names => names.includes('friends'))
    for (const to of [['friend', 'stranger'], 'all', ['friend']] as const) {
      let isDone = false
      const change = net.shares
        .setAudience(net.folder.join('friends'), to === 'all' ? to : [...to])
        .finally(() => {
          isDone = true
        })
      for (; !isDone; await new Promise(setImmediate))
        assert.deepEqual(new Set(has('friend')), new Set([true]))
      await change
      assert.deepEqual(new Set(has('stranger')), new Set([to.length !== 1]))
      assert.equal(net.announced.has('friends/friends.txt'), to === 'all')
    }
    assert.deepEqual([scanner.scans, net.pool.bytesHashed], [scans, hashed])
  })
})
