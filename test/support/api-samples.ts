import type { AggregateAnswer, Download, Follow, Hit, Peer, Provider } from '../../src/node/api/api.ts'
import type { Entry } from '../../src/wire/entry.ts'

export const PEER = '12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'
export const CID = 'bafkreidgvpkjawlxz6sffxzwgooowe5yt7i6wsyg236mfoks77nywkptdq'

export function anEntry(given: Partial<Entry> = {}): Entry {
  return {
    cid: CID,
    name: 'a.txt',
    path: 'docs/a.txt',
    size: 12,
    mime: 'text/plain',
    modified: 1_000,
    ...given
  }
}

export function aPeer(given: Partial<Peer> = {}): Peer {
  const address = `/ip4/192.168.1.5/tcp/4801/p2p/${PEER}`
  const peer: Peer = {
    peerId: PEER,
    nickname: 'ana',
    address,
    direction: 'outbound',
    neighbour: true,
    path: 'lan',
    rttMs: 2,
    since: 1_000
  }
  return { ...peer, ...given }
}

export function aHit(given: Partial<Hit> = {}): Hit {
  const { cid, name, path, size, mime } = anEntry()
  const provider = { peerId: PEER, nickname: 'ana', how: 'known', confirmed: true } as const
  return {
    row: 1,
    cid,
    name,
    path,
    size,
    mime,
    providers: [provider],
    stage: 'catalogue',
    elapsedMs: 3,
    ...given
  }
}

/** Returns three hits: one denied by its only provider, one unconfirmed, and one confirmed by a provider. */
export function hitsToOrder(): Hit[] {
  const [provider] = aHit().providers as [Provider]
  const unsure: Provider = { ...provider, confirmed: false }
  const denied: Provider = { ...unsure, denied: true }
  return [
    aHit({ providers: [denied] }),
    aHit({ row: 2, name: 'b.txt', providers: [unsure, denied] }),
    aHit({ row: 3, name: 'c.txt', providers: [provider, denied] })
  ]
}

export function aDownload(given: Partial<Download> = {}): Download {
  const download: Download = {
    id: 'd1',
    cid: CID,
    name: 'a.txt',
    size: 12,
    bytesDone: 0,
    state: 'finding',
    rate: 0,
    etaS: null,
    sources: [],
    path: '/tmp/a.txt',
    error: null
  }
  return { ...download, ...given }
}

export function anAnswer(given: Partial<AggregateAnswer> = {}): AggregateAnswer {
  const answer: AggregateAnswer = {
    op: 'sum',
    name: 'value',
    value: '8.5',
    exact: true,
    nodes: 3,
    trusted: 0,
    missing: [],
    complete: true,
    failedLinks: [],
    moreFailedLinks: 0,
    elapsedMs: 20,
    ageMs: 0
  }
  return { ...answer, ...given }
}

export function aFollow(given: Partial<Follow> = {}): Follow {
  return {
    id: 'f1',
    name: 'Photos',
    path: '/downloads/Photos',
    author: { peerId: PEER, nickname: 'ana' },
    state: 'up-to-date',
    asOf: 1_000,
    obstacle: null,
    error: null,
    pending: null,
    conflicts: [],
    renamed: [],
    skipped: [],
    ...given
  }
}
