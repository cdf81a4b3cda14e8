import assert from 'node:assert/strict'
import type { ProviderEntry } from '../../../../src/catalog/index.ts'
import { knownSources, type SourceInfo } from '../../../../src/node/upload/known-sources.ts'
import type { ServedFile } from '../../../../src/swarm/index.ts'

const FILE = {} as ServedFile

function facts({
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
    uploads: { onFetching: () => undefined, fetchersOf: () => ['cleo'] },
    downloads: { find: async () => (maySee ? FILE : undefined), sourcesOf: () => ['bob'] },
    own: { find: async () => undefined },
    contacts: {
      addressesFor: async (_asker, peer) => (hidden.includes(peer) ? [] : [`/ip4/1.2.3.4/tcp/1/p2p/${peer}`])
    }
  }
}

const named = async (given: Parameters<typeof facts>[0], asker = 'dan'): Promise<string[]> =>
  (await knownSources('bafy', asker, facts(given))).map(({ peer }) => peer)

describe('knownSources', () => {
  it('names those who announce a file and those who fetch it, each once, but neither asker nor self', async () => {
    assert.deepEqual(await named({}), ['cleo', 'bob', 'ann'])
    assert.deepEqual(await named({}, 'ann'), ['cleo', 'bob'])
  })

  it('looks up addresses in parallel', async () => {
    let started = 0
    const addressesFor = async () => {
      started++
      await Promise.resolve()
      assert.equal(started, 3)
      return ['/ip4/1.2.3.4/tcp/1']
    }
    assert.equal((await knownSources('bafy', 'dan', { ...facts({}), contacts: { addressesFor } })).length, 3)
  })

  it('does not tell who fetches what the asker may not see', async () => {
    assert.deepEqual(await named({ maySee: false }), ['ann', 'bob'])
  })

  it('does not name the downloaders of restricted content, even to its audience', async () => {
    const own = { find: async () => ({ ...FILE, restricted: true }) }
    assert.deepEqual(await knownSources('bafy', 'dan', { ...facts({ announcers: [] }), own }), [])
  })

  it('leaves out those whom the asker could not find', async () => {
    assert.deepEqual(await named({ hidden: ['cleo', 'bob'] }), ['ann'])
  })

  it('names no more than an answer holds', async () => {
    const announcers = Array.from({ length: 50 }, (_, i) => `p${i}`)
    assert.equal((await named({ announcers })).length, 20)
  })
})
