import { DiskReader, HashPool, isOnNetworkDisk } from '../adapters/files/index.ts'
import { FileServer } from '../adapters/libp2p/transfer/file-server.ts'
import { hungDisks } from '../adapters/os/disks.ts'
import { SqliteHashCache } from '../adapters/sqlite/index.ts'
import { problemOf } from '../base/reasons.ts'
import { OwnEntries } from '../node/announce/own-entries.ts'
import type { TransferRates } from '../node/api/api.ts'
import { DownloadLimit } from '../node/download/sources/download-limit.ts'
import { BlockDigests } from '../node/holdings/block-digests.ts'
import { Holdings } from '../node/holdings/holdings.ts'
import type { EntrySink } from '../node/share/share-ports.ts'
import { knownSources } from '../node/upload/known-sources.ts'
import { Uploads } from '../node/upload/uploads.ts'
import type { Core } from './core.ts'
import type { Feature } from './feature.ts'
import type { Offer } from './offers.ts'

const NO_LIMITS: TransferRates = { upload: null, peerUpload: null, download: null }

export interface Transfer extends Feature {
  holdings: Holdings
  reader: DiskReader
  hashCache: SqliteHashCache
  hashPool: HashPool
  /** Tells others what this node has for them. */
  entries: EntrySink
  rates: TransferRates
  limit: DownloadLimit
  setRates(rates: Partial<TransferRates>): void
}

export function createTransfer({
  context,
  network,
  catalog,
  search,
  offers
}: Omit<Core, 'restricted' | 'transfer' | 'jobs'>): Transfer {
  const { self, dataFolder, options, inData, events, clock, log, onCorrupt } = context
  const { contacts, protocols, access } = network
  const { index, records } = search
  const isBlocked = (cid: string): boolean => access.isBlocked(cid)
  const hashCache = new SqliteHashCache(inData('hashes.db'), {
    onNetwork: isOnNetworkDisk(dataFolder),
    onCorrupt
  })
  const hashPool = new HashPool()
  const entries = new OwnEntries({
    catalog: catalog.sync,
    index,
    records,
    isBlocked,
    onError: err => log.error({ err }, 'catalog')
  })
  const digests = new BlockDigests({
    clock,
    cache: hashCache,
    hasher: hashPool,
    onError: err => log.debug({ err }, 'block digests')
  })
  const reader = new DiskReader(
    file => digests.of(file),
    digest => hashCache.locate(digest)
  )
  const holdings = new Holdings(self, reader, () => server.recheck())
  const rates = { ...NO_LIMITS, ...options.rates }
  const limit = new DownloadLimit(rates.download, clock)
  const uploads = new Uploads({
    clock,
    bytesPerSecond: rates.upload ?? undefined,
    peerBytesPerSecond: rates.peerUpload ?? undefined,
    offers: (peer, root) => catalog.store.byCid(root).some(({ provider }) => provider === peer),
    onBegan: upload => events.emit({ type: 'upload:began', ...upload })
  })
  const partial = (): Offer['partial'] => offers.all(offer => offer.partial)[0]
  const downloads: NonNullable<Offer['partial']> = {
    find: async (root, asker) => await partial()?.find(root, asker),
    follow: (root, follower) => partial()?.follow(root, follower),
    sourcesOf: root => partial()?.sourcesOf(root) ?? []
  }
  const server: FileServer = new FileServer({
    protocols,
    sources: [holdings, downloads],
    downloads,
    uploads,
    knownSources: (root, asker) =>
      knownSources(root, asker, {
        self,
        store: search.searches.relayed,
        uploads,
        downloads,
        own: holdings,
        contacts
      }),
    isBlocked
  })
  access.onChange(() => server.recheck())
  access.blocks.onChange(({ kind, target }) => {
    if (kind !== 'cid') return
    const own = offers.all(offer => offer.announced?.()).filter(({ cid }) => cid === target)
    if (!isBlocked(target)) return void entries.changed(own, [])
    entries.changed([], own)
  })
  return {
    holdings,
    reader,
    hashCache,
    hashPool,
    entries,
    rates,
    limit,
    setRates: next => {
      Object.assign(rates, NO_LIMITS, next)
      uploads.setRates(rates.upload ?? undefined, rates.peerUpload ?? undefined)
      limit.setRate(rates.download)
    },
    api: { uploads: () => uploads.list() },
    services: {
      load: [{ stop: () => hashCache.close() }],
      protocols: [server],
      work: [hashPool, digests, reader]
    },
    stats: () => ({ hashing: { bytes: hashPool.bytesHashed }, files: server.drops.toJSON() }),
    warnings: () => hungDisks().map(problemOf)
  }
}
