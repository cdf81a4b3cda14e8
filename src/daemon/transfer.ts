/**
 * Files: what is shared, what is fetched, and what is sent to whom.
 */

import { join } from 'node:path'
import {
  addedFileWriter,
  addedFolders,
  DiskReader,
  DownloadStore,
  diskPartFiles,
  HashPool,
  isOnNetworkDisk,
  JsonFolderStore,
  JsonGuestItemStore,
  JsonLedgerStore,
  JsonShareStore,
  MountedDisks,
  mimeType,
  Scanner,
  Watcher
} from '../adapters/files/index.ts'
import { FileServer } from '../adapters/libp2p/transfer/file-server.ts'
import { onDiskReturned } from '../adapters/os/disk-gate.ts'
import { gateOfReal, hungDisks } from '../adapters/os/disks.ts'
import { SqliteHashCache, SqlitePlacedIndex, SqlitePublishedStore } from '../adapters/sqlite/index.ts'
import { machineCheck } from '../adapters/system/machine-check.ts'
import { problemOf } from '../base/reasons.ts'
import { OwnEntries } from '../node/announce/own-entries.ts'
import type { TransferRates } from '../node/api/api.ts'
import type { DownloadsOptions } from '../node/download/download-ports.ts'
import { Downloads } from '../node/download/downloads.ts'
import { DownloadLimit } from '../node/download/sources/download-limit.ts'
import { GuestItems } from '../node/guests/guest-items.ts'
import { BlockDigests } from '../node/holdings/block-digests.ts'
import { Holdings } from '../node/holdings/holdings.ts'
import { Previews } from '../node/previews.ts'
import { withoutReplicas } from '../node/replicas/replica-entries.ts'
import { AddedFiles } from '../node/share/added-files.ts'
import { Drops } from '../node/share/drops.ts'
import { PrivateLedger } from '../node/share/privacy/private-ledger.ts'
import type { EntrySink } from '../node/share/share-ports.ts'
import { containsReal } from '../node/share/share-refusals.ts'
import { sumsOf, troublesOf } from '../node/share/share-summary.ts'
import { Shares } from '../node/share/shares.ts'
import { Targets } from '../node/targets.ts'
import { knownSources } from '../node/upload/known-sources.ts'
import { Uploads } from '../node/upload/uploads.ts'
import type { CatalogParts } from './catalog.ts'
import type { Feature } from './feature.ts'
import { type Network, peerOf } from './network.ts'
import type { NodeContext } from './node-context.ts'
import type { Search } from './search.ts'

const NO_LIMITS: TransferRates = { upload: null, peerUpload: null, download: null }

type TransferApi =
  | 'shares'
  | 'holdings'
  | 'downloads'
  | 'uploads'
  | 'added'
  | 'drops'
  | 'previews'
  | 'files'
  | 'guestItems'
  | 'targets'
  | 'rates'
  | 'machine'
  | 'mimeOf'
  | 'onUserWaits'

export interface Transfer extends Feature<TransferApi> {
  disks: MountedDisks
  /** Later features set these. */
  hooks: Pick<DownloadsOptions, 'isFollowed' | 'isFollowedPlace'> & { isGroupFolder?(path: string): boolean }
  ledger: PrivateLedger
  published: SqlitePublishedStore
  placed: SqlitePlacedIndex
  folders: JsonFolderStore
  hashCache: SqliteHashCache
  hashPool: HashPool
  partFiles: ReturnType<typeof diskPartFiles>
  setRates(rates: Partial<TransferRates>): void
  /** Tells others what this node has for them. */
  entries: EntrySink
}

export function createTransfer(
  context: NodeContext,
  network: Network,
  catalog: CatalogParts,
  search: Search
): Transfer {
  const { self, dataFolder, options, inData, events, clock, random, log, onCorrupt } = context
  const { contacts, protocols, access } = network
  const isBlocked = (cid: string): boolean => access.isBlocked(cid)
  const { client, index, finder, records } = search
  const { reshare = true, temporary } = options

  const hashCache = new SqliteHashCache(inData('hashes.db'), {
    onNetwork: isOnNetworkDisk(dataFolder),
    onCorrupt
  })
  const hooks: Transfer['hooks'] = {}
  const hashPool = new HashPool()
  const entries = new OwnEntries({
    catalog: catalog.sync,
    index,
    records,
    isBlocked,
    onError: err => log.error({ err }, 'catalog')
  })
  const digests = new BlockDigests({
    cache: hashCache,
    hasher: hashPool,
    onError: err => log.debug({ err }, 'block digests')
  })
  const reader = new DiskReader(
    file => digests.of(file),
    digest => hashCache.locate(digest)
  )
  const holdings = new Holdings(self, reader, () => server.recheck())
  const folders = new JsonFolderStore(inData('folders'))
  const placed = new SqlitePlacedIndex(inData('placed.db'), onCorrupt)
  const published = new SqlitePublishedStore(inData('published.db'), {
    onNetwork: isOnNetworkDisk(dataFolder),
    onCorrupt,
    onError: err => log.debug({ err }, 'index of published content')
  })
  // Nothing serves or announces the shares of a temporary node.
  const shared = temporary ? new Holdings(self, reader) : holdings
  const ledger = new PrivateLedger({
    store: new JsonLedgerStore(dataFolder, { onCorrupt }),
    scanner: new Scanner(),
    cache: hashCache,
    holdings: shared,
    placed,
    clock,
    isFollowed: path => hooks.isFollowed?.(path) === true,
    onError: err => log.error({ err }, 'private downloads')
  })
  const shares = new Shares(
    {
      scanner: new Scanner(),
      hasher: hashPool,
      cache: hashCache,
      watcher: new Watcher(),
      store: new JsonShareStore(inData('shares.json'), { onCorrupt }),
      published,
      ledger,
      holdings: shared,
      folders,
      placed,
      sink: temporary ? { changed: () => [] } : withoutReplicas(entries),
      clock,
      random,
      mimeOf: mimeType,
      allows: (audience, peer) => access.allows(audience, peer),
      nicknameOf: peer => network.links.nickname(peer) ?? catalog.sync.nickname(peer),
      useLan: async () => (temporary ? undefined : await access.lan.use()),
      isGroupFolder: path => hooks.isGroupFolder?.(path) === true,
      isUpdating: path => downloads.isUpdating(path),
      emit: event => {
        events.emit(event)
        catalog.sync.onSharesChanged()
      },
      onCacheError: err => log.warn({ err }, 'the cache of hashes'),
      onError: err => log.error({ err }, 'shares')
    },
    {
      dataFolder,
      downloadsFolder: options.downloads,
      reshare,
      offline: temporary,
      group: context.group?.view().id
    }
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
  const partFiles = diskPartFiles(disks, onError, reader)
  const downloads: Downloads = new Downloads({
    client,
    files: partFiles,
    store: downloadStore,
    placed,
    finder,
    holdings,
    ledger,
    isBlocked,
    isFollowed: path => hooks.isFollowed?.(path) === true,
    isFollowedPlace: async path => (await hooks.isFollowedPlace?.(path)) === true,
    hasShare: id => shares.hasId(id),
    isPrivate: (path, cid) => ledger.isPrivate(path, cid),
    overlapsShare: path => shares.overlaps(path),
    reshare,
    resumes: ({ code }) => !temporary || code !== undefined,
    onError,
    self,
    clock,
    random,
    limit,
    introduce: async (peer, addresses, from) => void (await contacts.learn(peer, addresses, from)),
    connectedAt: peer => contacts.connectedAt(peer),
    neighbours: network.neighbours,
    isBusy: network.isBusy,
    nicknameOf: peer => network.links.nickname(peer) ?? catalog.sync.nickname(peer),
    folder: options.downloads,
    hold: (result, reshared) =>
      'files' in result
        ? shares.addFinishedFolder(result.path, result.files, reshared)
        : shares.addFinished(result.path, result.manifest, reshared),
    scanned: id => shares.reshareScanned(id),
    emit: event => events.emit(event),
    onSource: (cid, peer, state) => log.debug({ cid, peer, state }, 'source of a download')
  })
  const adding = {
    downloads: options.downloads,
    shares,
    writer: addedFileWriter(self, disks),
    folders: addedFolders(disks)
  }
  const staging = join(options.downloads, `.p2pnode-drops-${self.slice(-8)}`)
  const guestItems = new GuestItems(new JsonGuestItemStore(inData('account-items.json'), { onCorrupt }))
  const drops = new Drops({
    ...adding,
    staging,
    holdings,
    guestItems,
    scanner: new Scanner(),
    random,
    onError
  })
  const previews = new Previews({
    downloads,
    peers: { client, finder, limit, isBlocked, onError },
    folder: inData('previews'),
    remove: adding.folders.remove,
    onError
  })
  const server: FileServer = new FileServer({
    protocols,
    sources: [holdings, downloads],
    downloads,
    uploads,
    knownSources: (root, asker) =>
      knownSources(root, asker, {
        self,
        store: search.api.searches.relayed,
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
    const own = catalog.hooks.announced.flatMap(all => all()).filter(({ cid }) => cid === target)
    if (!isBlocked(target)) return void entries.changed(own, [])
    entries.changed([], own)
    downloads.onBlocked(target)
  })
  const { view, links } = network
  const targets = new Targets(
    {
      self,
      ownNickname: context.nickname,
      store: search.api.searches.found,
      host: view,
      contacts,
      links,
      catalog: catalog.sync,
      members: { list: () => network.hooks.members(), nickname: peer => network.hooks.nicknameOf(peer) },
      isRemovedFromGroup: () => context.group?.view().isRemoved === true,
      shares,
      finder,
      downloads,
      searches: search.api.searches,
      own: holdings,
      peerOf
    },
    search.api.rows
  )
  if (!temporary) {
    catalog.hooks.announced.push(() => shares.announced())
    catalog.hooks.isChanging = () => shares.isAddingFolder
    catalog.hooks.listing = () => shares.listing()
    search.hooks.subfolder = cid => shares.publicSubfolder(cid)
    search.hooks.shared.push(() => shares.openRoots())
  }
  const rescan = (mount: string, signal: AbortSignal): void => {
    for (const { id, path } of shares.list())
      if (gateOfReal(path)?.mount === mount || containsReal(path, mount))
        shares.scan(id, { signal }).catch(err => log.debug({ err }, 'scan of a disk that has returned'))
  }
  const migration = { start: () => downloadStore.adoptReplicas(join(inData('replicas'), 'downloads')) }
  return {
    disks,
    hooks,
    ledger,
    published,
    placed,
    folders,
    hashCache,
    hashPool,
    partFiles,
    entries,
    setRates: next => {
      Object.assign(rates, NO_LIMITS, next)
      uploads.setRates(rates.upload ?? undefined, rates.peerUpload ?? undefined)
      limit.setRate(rates.download)
    },
    api: {
      shares,
      holdings,
      downloads,
      uploads,
      targets,
      rates,
      added: new AddedFiles(adding),
      drops,
      previews,
      guestItems,
      files: partFiles,
      machine: machineCheck({ data: dataFolder, downloads: options.downloads }, path => disks.check(path)),
      mimeOf: mimeType,
      onUserWaits: () => hashPool.giveWay()
    },
    services: {
      protocols: [server],
      work: [
        { stop: () => hashCache.close() },
        { stop: () => placed.close() },
        hashPool,
        digests,
        reader,
        ledger,
        shares,
        { start: signal => onDiskReturned(mount => rescan(mount, signal), signal) },
        partFiles,
        migration,
        previews,
        downloads,
        drops,
        guestItems
      ]
    },
    stats: () => ({
      shares: sumsOf(shares.list()),
      hashing: { bytes: hashPool.bytesHashed },
      files: server.drops.toJSON()
    }),
    warnings: () => [
      ...hungDisks().map(problemOf),
      ...downloads.warnings(),
      ...ledger.warnings(),
      ...shares.warnings(),
      ...troublesOf(shares.list())
    ]
  }
}
