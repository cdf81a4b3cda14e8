/**
 * The composition root: which adapter goes into which port, and in what order things start. Stopping is the reverse.
 */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import pino from 'pino'
import {
  addedFileWriter,
  JsonAccountStore,
  JsonRowStore,
  JsonWantStore,
  mimeType
} from './adapters/files/index.ts'
import {
  Accounts,
  newToken,
  readCertificate,
  removeApiFile,
  Sessions,
  SessionsFile,
  startApi,
  writeApiFile
} from './adapters/http/index.ts'
import { loadIdentity } from './adapters/libp2p/host/identity.ts'
import { DhtView } from './adapters/libp2p/word-index/dht-view.ts'
import { type DataFolder, openDataFolder } from './adapters/system/data-folder.ts'
import { machineCheck, whyNotWritable } from './adapters/system/machine-check.ts'
import { packageVersion } from './adapters/system/version.ts'
import type { Clock, Random } from './base/ports.ts'
import { type CatalogHooks, type CatalogParts, openCatalog } from './daemon/catalog.ts'
import { checkAddresses, startHost } from './daemon/listening.ts'
import { createNetwork, type Network, peerOf } from './daemon/network.ts'
import type { NodeContext } from './daemon/node-context.ts'
import {
  type DaemonOptions,
  type Log,
  type NodeOptions,
  nicknameOf,
  type RunningDaemon,
  type RunningNode
} from './daemon/options.ts'
import { createReplicas } from './daemon/replicas.ts'
import { createSearch, type Search } from './daemon/search.ts'
import { createSend, type SendServices } from './daemon/send.ts'
import { createTransfer, type Transfer } from './daemon/transfer.ts'
import { createValues, type ValueServices } from './daemon/values.ts'
import { nodeStops } from './node/api/errors.ts'
import { EventLog } from './node/api/event-log.ts'
import { P2pNode } from './node/node.ts'
import type { Replicas } from './node/replicas/replicas.ts'
import { ListedRows } from './node/search/listed-rows.ts'
import { fetchWanted } from './node/search/want-fetches.ts'
import { Wants } from './node/search/wants.ts'
import { AddedFiles } from './node/share/added-files.ts'

export type { DaemonOptions, Log, NodeOptions, RunningDaemon, RunningNode } from './daemon/options.ts'

/** A part that runs. `signal` is for those whose work is to end with it. */
interface Service {
  start(signal?: AbortSignal): Promise<void> | void
  stop(): Promise<void> | void
}

const systemClock: Clock = { now: () => Date.now() }
const systemRandom: Random = {
  next: () => Math.random(),
  bytes: length => new Uint8Array(randomBytes(length))
}

/** Starts a node with its local API. @throws NodeError */
export async function runDaemon(options: DaemonOptions): Promise<RunningDaemon> {
  const log = pino({ level: options.logLevel }, options.logTo ?? pino.destination({ dest: 2, sync: true }))
  await using starting = new AsyncDisposableStack()
  const tls = options.api.tls && (await readCertificate(options.api.tls))
  const { running, context, transfer } = await startNode({ ...options, log })
  starting.use(running)
  const token = newToken()
  const api = await startApi({
    node: running.node,
    token,
    sessions: await Sessions.open(new SessionsFile(options.data)),
    accounts: await Accounts.open(new JsonAccountStore(context.inData('accounts.json'), context)),
    ...options.api,
    tls,
    onError: err => log.error(err)
  })
  starting.defer(async () => await api.close())
  await writeApiFile(options.data, {
    url: api.url,
    token,
    pid: process.pid,
    certificate: tls?.own,
    temporary: options.temporary
  })
  starting.defer(async () => await removeApiFile(options.data))

  const started = starting.move()
  let stopped: Promise<void> | undefined
  const stop = (): Promise<void> => {
    stopped ??= started.disposeAsync()
    return stopped
  }
  const { peerId, nickname, addresses } = running.node.status()
  return {
    ready: { peerId, nickname, addresses, api: api.url, data: options.data },
    node: running.node,
    closed: running.closed.then(stop),
    adjust: ({ rates, logLevel }) => {
      log.level = logLevel
      transfer.setRates(rates)
    },
    stop: async () => {
      if (stopped === undefined) await running.node.leave()
      await stop()
    }
  }
}

/** Starts a node without a local API. Resolves when it listens; scanning and finding peers go on. @throws NodeError */
export async function createNode(options: NodeOptions): Promise<RunningNode> {
  return (await startNode(options)).running
}

async function startNode(options: NodeOptions): Promise<Parts & { running: RunningNode }> {
  checkAddresses('bootstrap', options.bootstrap ?? [])
  checkAddresses('listen', options.listen ?? [])
  checkAddresses('announce', options.announce ?? [])
  const stopping = new AbortController()
  await using starting = new AsyncDisposableStack()
  const folder = await openDataFolder(options.data)
  starting.defer(async () => await folder.close())

  const parts = await makeParts(options, folder, starting, { signal: stopping.signal, stop: () => stop() })
  await startParts(parts, options, starting, stopping.signal)
  starting.defer(() => stopping.abort(nodeStops()))
  await sharePaths(parts, options.shares ?? [])
  const reason = await whyNotWritable(options.downloads)
  if (reason !== undefined) tellWarning(parts.context, `nothing can be downloaded: ${reason}`)

  const started = starting.move()
  const { promise: closed, resolve: onClosed } = Promise.withResolvers<void>()
  let stopped: Promise<void> | undefined
  const stop = (): Promise<void> => {
    stopped ??= started.disposeAsync().finally(onClosed)
    return stopped
  }
  const { node, context } = parts
  return { running: { node, peerId: context.self, closed, stop, [Symbol.asyncDispose]: stop }, ...parts }
}

interface Parts {
  context: NodeContext
  network: Network
  catalog: CatalogParts
  search: Search
  transfer: Transfer
  send: SendServices
  replicas: Replicas
  wants: Wants
  answers: ValueServices
  node: P2pNode
}

/** Each part is made of those before it. What a part must tell a later one is a function, called when all are there. */
async function makeParts(
  options: NodeOptions,
  folder: DataFolder,
  closing: AsyncDisposableStack,
  running: { signal: AbortSignal; stop(): Promise<void> }
): Promise<Parts> {
  const { clock = systemClock, random = systemRandom } = options
  const log: Log = options.log ?? pino({ level: 'silent' })
  const nickname = nicknameOf(options.name)
  const inData = (name: string): string => join(folder.path, name)
  const privateKey = await loadIdentity(inData('key'))
  const events = new EventLog(clock)
  const hostContext = { options, nickname, privateKey, events, clock, random, log }
  const network = await createNetwork(hostContext, folder.datastore)
  const self = network.host.peerId.toString()
  const warn = (message: string): void => network.view.warn(message)
  const onCorrupt = (path: string, err: unknown): void => {
    const message = `a damaged file was set aside as ${path}`
    log.error({ err }, message)
    warn(message)
  }
  if (folder.damage !== undefined) onCorrupt(folder.damage.path, folder.damage.error)
  const context = { ...hostContext, self, inData, warn, onCorrupt }

  const hooks: CatalogHooks = {
    announced: () => [...transfer.shares.announced(), ...entries.all()],
    onEntries: (provider, entries) => {
      wants.onEntries(provider, entries)
      replicas.onEntries(provider, entries)
    }
  }
  const catalog = await openCatalog(context, network, hooks, closing)
  const search = createSearch(context, network, catalog, {
    shared: () => [...transfer.shares.openRoots(), ...send.sends.addresses],
    sent: text => send.sends.answer(text)
  })
  const transfer = createTransfer(context, network, catalog, search, folder.path)
  const { replicas, entries, putParts } = createReplicas(context, network, search, transfer)
  const send = createSend(context, network, search, transfer, folder.path)
  const answers = createValues(context, network, transfer)
  const wants = new Wants({
    store: new JsonWantStore(inData('wants.json'), { onCorrupt }),
    search: (query, limit) => catalog.store.search(query, limit),
    self,
    clock,
    random,
    emit: event => events.emit(event),
    fetch: cid => fetchWanted(node, cid, running.signal),
    onError: err => log.warn({ err }, 'wants')
  })
  const rowStore = new JsonRowStore(inData('last-search.json'), { onCorrupt })
  const rows = new ListedRows(rowStore, err => log.warn({ err }, 'rows of the last search'))
  closing.defer(() => rows.flush())

  const { traffic, links, contacts, view, reach, guard, supervisor } = network
  const { shares, downloads, own, uploads, rates, hashPool, server } = transfer
  const { index, searches, finder, indexExchange, records } = search
  const writer = addedFileWriter(self, transfer.disks)
  const node = new P2pNode({
    self,
    nickname,
    version: packageVersion(),
    data: folder.path,
    downloadsFolder: options.downloads,
    clock,
    store: catalog.store,
    events,
    host: view,
    reach,
    onUserWaits: () => transfer.hashPool.giveWay(),
    dht: new DhtView(network.host),
    contacts,
    links: {
      neighbours: () => links.neighbours(),
      nickname: peer => links.nickname(peer),
      stats: () => links.drops.toJSON()
    },
    streams: () => ({
      traffic: traffic.toJSON(),
      'provider-records': records?.counts.toJSON() ?? {},
      hashing: { bytes: hashPool.bytesHashed },
      exchange: catalog.exchange.counts.toJSON(),
      'index-streams': indexExchange.counts.toJSON(),
      files: server.drops.toJSON(),
      'aggregate-streams': answers.links?.counts.toJSON() ?? {},
      connections: guard.drops.toJSON()
    }),
    supervisor,
    shares,
    added: new AddedFiles(options.downloads, shares, writer),
    files: transfer.partFiles,
    random,
    catalog: catalog.sync,
    searches,
    index,
    finder,
    downloads,
    sends: send.sends,
    receiving: send.receiving,
    replicas,
    putParts,
    own,
    mimeOf: mimeType,
    uploads,
    rates,
    wants,
    values: answers.values,
    aggregates: answers.aggregates,
    rows,
    machine: machineCheck({ data: folder.path, downloads: options.downloads }, path =>
      transfer.disks.check(path)
    ),
    peerOf,
    stopSoon: () => void running.stop().catch(err => log.error({ err }, 'stopping'))
  })
  return { context, network, catalog, search, transfer, send, replicas, wants, answers, node }
}

/** In this order; `stopping` stops them in the reverse. */
async function startParts(
  { network, catalog, search, transfer, send, replicas, wants, answers }: Parts,
  options: NodeOptions,
  stopping: AsyncDisposableStack,
  signal: AbortSignal
): Promise<void> {
  const { host, reach, contacts, guard, links, view, ownAddresses, movedPeers, supervisor, discovery } =
    network
  const run = async (part: Service | undefined, ...args: Parameters<Service['start']>): Promise<void> => {
    await part?.start(...args)
    stopping.defer(async () => await part?.stop())
  }
  // Protocols are served before the host starts, so that peers hear of all of them when they first meet us.
  await run(contacts)
  await run(guard)
  await run(movedPeers)
  await run(reach)
  await links.start(host)
  stopping.defer(async () => await links.stop())
  await run(catalog.exchange)
  await run(transfer.server, signal)
  await run(send.streams)
  await replicas.serve()
  await run(answers.values)
  await run(answers.links)
  await startHost(host, options.listen)
  stopping.defer(async () => await host.stop())
  await run(ownAddresses)
  await run(search.indexExchange)
  await run(search.index, signal)
  await run(search.records)
  await run(view)
  stopping.defer(() => transfer.hashCache.close())
  stopping.defer(async () => await transfer.hashPool.stop())
  stopping.defer(async () => await transfer.reader.stop())
  await run(search.searches, signal)
  await run(answers.aggregates, signal)
  await run(catalog.sync, signal)
  await run(transfer.shares, signal)
  stopping.defer(() => search.client.stop())
  stopping.defer(() => search.probeClient.stop())
  stopping.defer(async () => await transfer.partFiles.stop())
  await transfer.downloadStore.adoptReplicas(join(options.data, 'replicas', 'downloads'))
  await run(transfer.downloads, signal)
  await run(replicas, signal)
  await run(send.sends)
  await run(send.receiving)
  await run(wants)
  const { lan = true, dial = true } = options
  if (lan && dial) discovery.start()
  stopping.defer(async () => await discovery.stop())
  await run(supervisor, signal)
}

/** Whatever cannot be shared is told, and the others are. */
async function sharePaths({ context, transfer }: Parts, paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    await transfer.shares.share(path).catch(err => {
      const { message } = err as Error
      if (/already shared/.test(message)) return
      tellWarning(context, message)
    })
  }
}

/** In the log, and wherever the state of the node is seen. */
function tellWarning({ log, warn }: NodeContext, message: string): void {
  log.warn(message)
  warn(message)
}
