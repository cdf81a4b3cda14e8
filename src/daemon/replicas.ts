/**
 * Files that nodes keep for one another.
 */

import { existsSync } from 'node:fs'
import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import {
  DiskReader,
  DownloadStore,
  isOnNetworkDisk,
  JsonReplicaStore,
  JsonShareStore,
  mimeType,
  Scanner
} from '../adapters/files/index.ts'
import { EnvelopeSeal, REPLICA_ORDER } from '../adapters/libp2p/announce/envelope.ts'
import { ReplicaStreams } from '../adapters/libp2p/replicas/replica-streams.ts'
import { SqliteHashCache } from '../adapters/sqlite/index.ts'
import { Downloads } from '../node/download/downloads.ts'
import { Holdings } from '../node/holdings/holdings.ts'
import { BlockProofs } from '../node/replicas/block-proofs.ts'
import { SharedCopies } from '../node/replicas/copy-files.ts'
import { replicaEntries } from '../node/replicas/replica-entries.ts'
import { Replicas } from '../node/replicas/replicas.ts'
import type { ShareWatcher } from '../node/share/share-ports.ts'
import { Shares } from '../node/share/shares.ts'
import { REPLICA_DEFAULTS } from '../replicas/index.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import type { Search } from './search.ts'
import type { Transfer } from './transfer.ts'

/** Nobody but this node writes there; what happens all the same is noticed when it is read. */
const UNWATCHED: ShareWatcher = {
  watch: async () => ({ warning: () => undefined, isPartial: () => false, close: async () => undefined })
}

export function createReplicas(
  context: NodeContext,
  network: Network,
  search: Search,
  transfer: Transfer,
  dataFolder: string
): { replicas: Replicas; copies: SharedCopies | undefined } {
  const { self, options, inData, clock, random, log, onCorrupt } = context
  const { host, dialer, contacts, links, strike } = network
  const { own } = transfer
  const onError = (err: unknown): void => log.warn({ err }, 'replicas')
  // Most nodes keep nothing for others, and need none of it.
  const hasCopies = options.pledge !== undefined || existsSync(inData('replicas'))
  const copies = hasCopies ? createCopies(context, search, transfer, dataFolder) : undefined
  const replicas = new Replicas({
    self,
    links: new ReplicaStreams({ host, dialer, contacts, onStrike: strike }),
    seal: new EnvelopeSeal(context.privateKey, REPLICA_ORDER),
    store: new JsonReplicaStore(inData('replicas.json'), { onCorrupt }),
    disk: copies,
    proofs: new BlockProofs({ client: search.client, own, self, random }),
    own,
    pledge: options.pledge,
    options: options.replicaTimes,
    nicknameOf: peer => links.nickname(peer),
    clock,
    random,
    onError
  })
  return { replicas, copies }
}

function createCopies(
  context: NodeContext,
  { client, finder }: Search,
  { hashPool, partFiles, own, entries }: Transfer,
  dataFolder: string
): SharedCopies {
  const { self, options, inData, clock, random, log, onCorrupt } = context
  const inReplicas = (name: string): string => join(inData('replicas'), name)
  const onError = (err: unknown): void => log.warn({ err }, 'copies for others')
  const hashCache = new SqliteHashCache(inReplicas('hashes.db'), {
    onNetwork: isOnNetworkDisk(inData('.')),
    onCorrupt
  })
  const reader = new DiskReader(file => hashCache.digests(file))
  const holdings = new Holdings(self, reader)
  const served = { find: holdings.find.bind(holdings), stop: () => reader.stop() }
  const shares = new Shares(
    {
      scanner: new Scanner(),
      hasher: hashPool,
      cache: hashCache,
      watcher: UNWATCHED,
      store: new JsonShareStore(inReplicas('shares.json'), { onCorrupt }),
      holdings,
      sink: replicaEntries(entries),
      clock,
      random,
      mimeOf: mimeType,
      isLan: () => false,
      emit: () => undefined,
      onCacheError: onError,
      onError
    },
    { dataFolder, reshare: true }
  )
  const folder = inReplicas('files')
  const downloads = new Downloads({
    client,
    files: partFiles,
    store: new DownloadStore(inReplicas('downloads'), onCorrupt),
    finder: {
      known: cid => copies.finder(finder).known(cid),
      find: (cid, signal, name) => copies.finder(finder).find(cid, signal, name)
    },
    own,
    self,
    clock,
    random,
    folder,
    onFinished: (...file) => copies.onFinished(...file),
    onFolderFinished: (...files) => copies.onFolderFinished(...files)
  })
  const copies = new SharedCopies({
    self,
    client,
    folder,
    reserveMs: options.replicaTimes?.reserveMs ?? REPLICA_DEFAULTS.reserveMs,
    downloads,
    shares,
    served,
    disk: partFiles,
    removeFolder: async path => await rm(path, { recursive: true, force: true }),
    removeAllBut,
    close: () => hashCache.close()
  })
  return copies
}

async function removeAllBut(folder: string, kept: ReadonlySet<string>): Promise<void> {
  for (const outer of await readdir(folder).catch(() => []))
    for (const inner of await readdir(join(folder, outer)).catch(() => []))
      if (!kept.has(join(outer, inner)))
        await rm(join(folder, outer, inner), { recursive: true, force: true })
}
