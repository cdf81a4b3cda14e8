/**
 * Files: what is shared, what is fetched, and what is sent to whom.
 */

import {
  DiskReader,
  DownloadStore,
  diskPartFiles,
  HashPool,
  isOnNetworkDisk,
  JsonFolderStore,
  JsonShareStore,
  MountedDisks,
  mimeType,
  Scanner,
  Watcher
} from '../adapters/files/index.ts'
import { FileServer } from '../adapters/libp2p/transfer/file-server.ts'
import { SqliteHashCache } from '../adapters/sqlite/index.ts'
import { OwnEntries } from '../node/announce/own-entries.ts'
import type { TransferRates } from '../node/api/api.ts'
import { Downloads } from '../node/download/downloads.ts'
import { DownloadLimit } from '../node/download/sources/download-limit.ts'
import { Holdings } from '../node/holdings/holdings.ts'
import { withoutReplicas } from '../node/replicas/replica-entries.ts'
import type { EntrySink } from '../node/share/share-ports.ts'
import { Shares } from '../node/share/shares.ts'
import { knownSources } from '../node/upload/known-sources.ts'
import { Uploads } from '../node/upload/uploads.ts'
import type { BlockSource } from '../swarm/index.ts'
import type { CatalogParts } from './catalog.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import type { Search } from './search.ts'

const NO_LIMITS: TransferRates = { upload: null, peerUpload: null, download: null }

export interface Transfer {
  shares: Shares
  holdings: Holdings
  reader: DiskReader
  folders: JsonFolderStore
  disks: MountedDisks
  downloadStore: DownloadStore
  hashCache: SqliteHashCache
  hashPool: HashPool
  /** Files and folders that this node shares. */
  own: BlockSource
  rates: TransferRates
  setRates(rates: Partial<TransferRates>): void
  uploads: Uploads
  partFiles: ReturnType<typeof diskPartFiles>
  downloads: Downloads
  server: FileServer
  /** Tells others what this node has for them. */
  entries: EntrySink
}

export function createTransfer(
  context: NodeContext,
  network: Network,
  catalog: CatalogParts,
  search: Search,
  dataFolder: string
): Transfer {
  const { self, options, inData, events, clock, random, log, onCorrupt } = context
  const { host, contacts, strike } = network
  const { client, index, finder, records } = search
  const { reshare = true } = options

  const hashCache = new SqliteHashCache(inData('hashes.db'), {
    onNetwork: isOnNetworkDisk(inData('.')),
    onCorrupt
  })
  const hashPool = new HashPool()
  const entries = new OwnEntries({
    catalog: catalog.sync,
    index,
    records,
    onError: err => log.error({ err }, 'catalog')
  })
  const reader = new DiskReader(file => hashCache.digests(file))
  const holdings = new Holdings(self, reader)
  const folders = new JsonFolderStore(inData('folders'))
  const shares = new Shares(
    {
      scanner: new Scanner(),
      hasher: hashPool,
      cache: hashCache,
      watcher: new Watcher(),
      store: new JsonShareStore(inData('shares.json'), { onCorrupt }),
      holdings,
      folders,
      sink: withoutReplicas(entries),
      clock,
      random,
      mimeOf: mimeType,
      isLan: peer => contacts.list().some(contact => contact.peer === peer && contact.path === 'lan'),
      emit: event => events.emit(event),
      onCacheError: err => log.warn({ err }, 'the cache of hashes'),
      onError: err => log.error({ err }, 'shares')
    },
    { dataFolder, reshare }
  )

  const rates = { ...NO_LIMITS, ...options.rates }
  const limit = new DownloadLimit(rates.download, clock)
  const uploads = new Uploads({
    clock,
    bytesPerSecond: rates.upload ?? undefined,
    peerBytesPerSecond: rates.peerUpload ?? undefined,
    offers: (peer, root) => catalog.store.byCid(root).some(({ provider }) => provider === peer),
    onBegan: upload => events.emit({ type: 'upload:began', ...upload })
  })
  const onError = (err: unknown): void => log.debug({ err }, 'downloads')
  const disks = new MountedDisks(inData('disks.json'), { onCorrupt, onError })
  const downloadStore = new DownloadStore(inData('downloads'), onCorrupt)
  const partFiles = diskPartFiles(disks)
  const downloads = new Downloads({
    client,
    files: partFiles,
    store: downloadStore,
    finder,
    holdings,
    overlapsShare: path => shares.overlaps(path),
    reshare,
    onError,
    self,
    clock,
    random,
    limit,
    introduce: async (peer, addresses, from) => void (await contacts.learn(peer, addresses, from)),
    nicknameOf: peer => network.links.nickname(peer) ?? catalog.sync.nickname(peer),
    folder: options.downloads,
    hold: (result, target) =>
      'files' in result
        ? shares.addFinishedFolder(result.path, result.files, target, result.nodes)
        : shares.addFinished(result.path, result.manifest, target),
    onUpdated: download => events.emit({ type: 'download:updated', download }),
    onSource: (cid, peer, state) => log.debug({ cid, peer, state }, 'source of a download')
  })
  const server = new FileServer({
    host,
    sources: [holdings, downloads],
    uploads,
    knownSources: (root, asker) =>
      knownSources(root, asker, { self, store: catalog.store, uploads, downloads, own: holdings, contacts }),
    onStrike: strike
  })
  return {
    shares,
    holdings,
    reader,
    folders,
    disks,
    downloadStore,
    hashCache,
    hashPool,
    own: holdings,
    rates,
    setRates: next => {
      Object.assign(rates, NO_LIMITS, next)
      uploads.setRates(rates.upload ?? undefined, rates.peerUpload ?? undefined)
      limit.setRate(rates.download)
    },
    uploads,
    partFiles,
    downloads,
    server,
    entries
  }
}
