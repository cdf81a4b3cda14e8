import { DiskCopyFolders, JsonReplicaStore, mimeType, Scanner } from '../adapters/files/index.ts'
import { EnvelopeSeal, REPLICA_ORDER } from '../adapters/libp2p/announce/envelope.ts'
import { ReplicaStreams } from '../adapters/libp2p/replicas/replica-streams.ts'
import { BlockProofs } from '../node/replicas/block-proofs.ts'
import { HeldCopies } from '../node/replicas/copy-files.ts'
import { ReplicaEntries } from '../node/replicas/replica-entries.ts'
import { Replicas } from '../node/replicas/replicas.ts'
import { REPLICA_DEFAULTS } from '../replicas/index.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import type { Search } from './search.ts'
import type { Transfer } from './transfer.ts'

export function createReplicas(
  context: NodeContext,
  network: Network,
  search: Search,
  transfer: Transfer
): { replicas: Replicas; entries: ReplicaEntries } {
  const { self, options, inData, clock, random, log, onCorrupt } = context
  const { host, dialer, contacts, links, strike } = network
  const { own } = transfer
  const onError = (err: unknown): void => log.warn({ err }, 'replicas')
  const entries = new ReplicaEntries(transfer.entries, mimeType)
  const copies = new HeldCopies({
    disk: new DiskCopyFolders(inData('replicas'), self),
    reserveMs: options.replicaTimes?.reserveMs ?? REPLICA_DEFAULTS.reserveMs,
    downloads: transfer.downloads,
    holdings: transfer.holdings,
    folders: transfer.folders,
    hasher: transfer.hashPool,
    cache: transfer.hashCache,
    scanner: new Scanner(),
    entries,
    onError
  })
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
  return { replicas, entries }
}
