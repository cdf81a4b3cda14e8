/**
 * Real nodes among hostile peers that advertise files which the claimed provider denies having.
 */
import assert from 'node:assert/strict'
import { eventually } from '../../src/testnet/index.ts'
import type { Entry } from '../../src/wire/entry.ts'
import { decodeFileMessage, encodeFileMessage } from '../../src/wire/file-message.ts'
import { cidFromBytes } from '../../src/wire/ids.ts'
import { decodeSearchMessage, encodeSearchMessage } from '../../src/wire/search-message.ts'
import { HostileProvider, pageOf, rawEntry } from '../support/hostile-catalogue.ts'
import type { HostileHost, RawStream } from '../support/hostile-host.ts'
import { FILE, Siege } from './siege.ts'

const WITHIN = { within: 30_000 }

/**
 * Makes `host` refuse every `get-have` request with `not-found`. Returns the list in which the requested
 * roots are recorded.
 */
async function denyAll(host: HostileHost): Promise<string[]> {
  const requested: string[] = []
  await host.serve(FILE, async stream => {
    for (let bytes = await stream.frame(); bytes !== undefined; bytes = await stream.frame()) {
      const message = decodeFileMessage(bytes)
      if (message.type !== 'get-have') continue
      requested.push(message.root)
      stream.sendFrame(encodeFileMessage({ type: 'refused', id: message.id, reason: 'not-found' }))
    }
  })
  return requested
}

const entryOf = (path: string): Entry => {
  const { cid, size, modified } = rawEntry(path)
  return { cid: cidFromBytes(cid, 'cid'), name: path, path, size, mime: '', modified }
}

/**
 * Responds to each query on `link` with the matching `files`, attributed to `provider`, and records the query
 * text in `requested`.
 */
async function respondWithFalseHits(
  link: RawStream,
  provider: string,
  files: readonly Entry[],
  requested: string[]
) {
  for (let bytes = await link.frame(); bytes !== undefined; bytes = await link.frame()) {
    const message = decodeSearchMessage(bytes)
    if (message.type !== 'query') continue
    requested.push(message.text)
    const providers = [{ peer: provider, nickname: 'h', how: 'known' as const }]
    const matching = files.filter(({ name }) => message.text.split(' ').every(word => name.includes(word)))
    const hits = matching.map(entry => ({ entry, providers }))
    if (hits.length > 0) link.sendFrame(encodeSearchMessage({ type: 'hits', id: message.id, hits }))
  }
}

describe('a node that receives false claims about files', () => {
  let siege: Siege
  before(async () => {
    siege = await Siege.start({ smallNetwork: 0 })
  })
  after(async () => await siege[Symbol.asyncDispose]())
  afterEach(async () => await siege.endAttack())

  it('marks search hits as `denied` if their provider announced the files but responds that it does not have them', async () => {
    const { host } = await siege.neighbour()
    const requested = await denyAll(host)
    const provider = await HostileProvider.on(host)
    const before = (await siege.node.status()).catalogue.entries
    const names = ['phantom 1.iso', 'phantom 2.iso', 'phantom 3.iso']
    await provider.push([
      (await provider.signStatement([pageOf(names.map(name => rawEntry(name)))])).envelope
    ])
    const isKnown = async () => (await siege.node.status()).catalogue.entries === before + names.length
    await eventually(isKnown, { ...WITHIN, what: 'what was announced' })

    assert.deepEqual(
      (await siege.node.search({ text: 'phantom', ttl: 1 })).hits.map(({ elapsedMs }) => elapsedMs),
      [0, 0, 0]
    )
    // The first search does not wait for the provider's responses, and on a busy machine they may arrive
    // late.
    await eventually(
      async () => {
        const { hits } = await siege.node.search({ text: 'phantom', ttl: 1 })
        assert.deepEqual(
          hits.map(({ name, stage, providers: [provider] }) => [name, stage, provider?.denied]).sort(),
          names.map(name => [name, 'catalogue', true])
        )
      },
      { ...WITHIN, what: 'three denials' }
    )
    assert.ok(requested.length >= 3)

    await provider.withdraw()
  })

  it('marks search hits as `denied` if a neighbour attributes them to an honest peer that does not have the files', async () => {
    const { link } = await siege.neighbour()
    const requested: string[] = []
    const files = ['quagga 1.iso', 'quagga 2.iso', 'quagga 3.iso', 'okapi honest.iso'].map(entryOf)
    void respondWithFalseHits(link, siege.honest.peerId, files, requested).catch(() => {
      // The link closes when the host stops.
    })
    const first = await siege.node.search({ text: 'quagga', ttl: 1 })
    assert.deepEqual(
      first.hits.flatMap(({ providers }) =>
        providers.map(each => [each.peerId, each.confirmed, each.denied])
      ),
      [1, 2, 3].map(() => [siege.honest.peerId, false, true])
    )
    assert.deepEqual(first.done.stages.find(({ stage }) => stage === 'neighbours')?.droppedHits, {
      denied: 3
    })
    assert.equal(requested.length, 2, 'a query and a decoy')
  })
})
