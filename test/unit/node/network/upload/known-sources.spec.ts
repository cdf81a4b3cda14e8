import assert from 'node:assert/strict'
import type { ProviderEntry } from '../../../../../src/catalog/index.ts'
import { knownSources, type SourceInfo } from '../../../../../src/node/network/upload/known-sources.ts'
import type { ServedFile } from '../../../../../src/swarm/index.ts'

const FILE = {} as ServedFile

function sourceInfo({
  announcers = ['ann', 'me', 'bob'],
  maySee = true,
  hidden = []
}: {
  announcers?: string[]
  maySee?: boolean
  hidden?: string[]
}): SourceInfo {
  return {
    self: 'me',
    store: { byCid: () => announcers.map(provider => ({ provider }) as ProviderEntry) },
    uploads: { recordFetcher: () => undefined, fetchersOf: () => ['cleo'] },
    downloads: { find: async () => (maySee ? FILE : undefined), sourcesOf: () => ['bob'] },
    own: { find: async () => undefined },
    contacts: {
      addressesFor: async (_requester, peer) =>
        hidden.includes(peer) ? [] : [`/ip4/1.2.3.4/tcp/1/p2p/${peer}`]
    }
  }
}

const sourcePeers = async (given: Parameters<typeof sourceInfo>[0], requester = 'dan'): Promise<string[]> =>
  (await knownSources('bafy', requester, sourceInfo(given))).map(({ peer }) => peer)

describe('knownSources', () => {
  it('lists each peer that announces or downloads the file once, except the requester and this node', async () => {
    assert.deepEqual(await sourcePeers({}), ['cleo', 'bob', 'ann'])
    assert.deepEqual(await sourcePeers({}, 'ann'), ['cleo', 'bob'])
  })

  it('looks up addresses in parallel', async () => {
    let started = 0
    const addressesFor = async () => {
      started++
      await Promise.resolve()
      assert.equal(started, 3)
      return ['/ip4/1.2.3.4/tcp/1']
    }
    assert.equal(
      (await knownSources('bafy', 'dan', { ...sourceInfo({}), contacts: { addressesFor } })).length,
      3
    )
  })

  it('does not reveal the downloaders of a file that the requester may not see', async () => {
    assert.deepEqual(await sourcePeers({ maySee: false }), ['ann', 'bob'])
  })

  it('does not reveal the downloaders of restricted content, even to its audience', async () => {
    const own = { find: async () => ({ ...FILE, restricted: true }) }
    assert.deepEqual(await knownSources('bafy', 'dan', { ...sourceInfo({ announcers: [] }), own }), [])
  })

  it('omits peers without an address that the requester could use', async () => {
    assert.deepEqual(await sourcePeers({ hidden: ['cleo', 'bob'] }), ['ann'])
  })

  it('returns at most 20 sources', async () => {
    const announcers = Array.from({ length: 50 }, (_, i) => `p${i}`)
    assert.equal((await sourcePeers({ announcers })).length, 20)
  })
})
