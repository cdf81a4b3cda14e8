import {
  isOnNetworkDisk,
  JsonFolderStore,
  JsonLedgerStore,
  JsonShareStore,
  mimeType,
  Scanner,
  Watcher
} from '../adapters/files/index.ts'
import { onDiskReturned } from '../adapters/os/disk-gate.ts'
import { gateOfReal } from '../adapters/os/disks.ts'
import { SqlitePlacedIndex, SqlitePublishedStore } from '../adapters/sqlite/index.ts'
import { apiOf } from '../node/api/methods.ts'
import type { DownloadsOptions } from '../node/download/download-ports.ts'
import { withoutReplicas } from '../node/replicas/replica-entries.ts'
import { PrivateLedger } from '../node/share/privacy/private-ledger.ts'
import { containsReal } from '../node/share/share-refusals.ts'
import { sumsOf, troublesOf } from '../node/share/share-summary.ts'
import { Shares } from '../node/share/shares.ts'
import type { Core } from './core.ts'
import type { Feature } from './feature.ts'

export interface Sharing extends Feature {
  shares: Shares
  /** Later features set these. */
  hooks: Pick<DownloadsOptions, 'isFollowed' | 'isFollowedPlace'> &
    Partial<Record<'isGroupFolder' | 'isUpdating', (path: string) => boolean>>
  ledger: PrivateLedger
  published: SqlitePublishedStore
  placed: SqlitePlacedIndex
  folders: JsonFolderStore
}

export function createShares({ context, network, catalog, transfer, offers }: Core): Sharing {
  const { dataFolder, options, inData, events, clock, random, log, onCorrupt } = context
  const { holdings, hashCache, hashPool, entries } = transfer
  const { access } = network
  const { reshare = true } = options
  const hooks: Sharing['hooks'] = {}
  const folders = new JsonFolderStore(inData('folders'))
  const placed = new SqlitePlacedIndex(inData('placed.db'), onCorrupt)
  const published = new SqlitePublishedStore(inData('published.db'), {
    onNetwork: isOnNetworkDisk(dataFolder),
    onCorrupt,
    onError: err => log.debug({ err }, 'index of published content')
  })
  const ledger = new PrivateLedger({
    store: new JsonLedgerStore(dataFolder, { onCorrupt }),
    scanner: new Scanner(),
    cache: hashCache,
    holdings,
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
      holdings,
      folders,
      placed,
      sink: withoutReplicas(entries),
      clock,
      random,
      mimeOf: mimeType,
      allows: (audience, peer) => access.allows(audience, peer),
      nicknameOf: peer => network.links.nickname(peer) ?? catalog.sync.nickname(peer),
      useLan: () => access.lan.use(),
      isGroupFolder: path => hooks.isGroupFolder?.(path) === true,
      isUpdating: path => hooks.isUpdating?.(path) === true,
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
      group: context.group?.view().id
    }
  )

  const rescan = (mount: string, signal: AbortSignal): void => {
    for (const { id, path } of shares.list())
      if (gateOfReal(path)?.mount === mount || containsReal(path, mount))
        shares.scan(id, { signal }).catch(err => log.debug({ err }, 'scan of a disk that has returned'))
  }
  return {
    shares,
    hooks,
    ledger,
    published,
    placed,
    folders,
    api: {
      ...apiOf(shares, 'list', 'entries'),
      shares: () => shares.list(),
      confirmShares: () => shares.confirm(),
      previewShare: (path, options) => shares.preview(path, options)
    },
    services: {
      load: [
        { stop: () => placed.close() },
        ledger,
        { start: () => shares.load(), stop: () => shares.stop() }
      ],
      protocols: [{ start: () => void offers.add(shares) }],
      work: [shares, { start: signal => onDiskReturned(mount => rescan(mount, signal), signal) }],
      peers: [{ start: () => access.lan.endUpgrade() }]
    },
    stats: () => ({ shares: sumsOf(shares.list()) }),
    warnings: () => [...ledger.warnings(), ...shares.warnings(), ...troublesOf(shares.list())]
  }
}
