/**
 * The composition root: which adapter goes into which port, and in what order things start. Stopping is the reverse.
 */

import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import pino from 'pino'
import { JsonAccountStore } from './adapters/files/index.ts'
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
import { type DataFolder, openDataFolder } from './adapters/system/data-folder.ts'
import { whyNotWritable } from './adapters/system/machine-check.ts'
import { removeAbandonedScratch } from './adapters/system/scratch-folder.ts'
import { packageVersion } from './adapters/system/version.ts'
import type { Clock, Random } from './base/ports.ts'
import { openCatalog } from './daemon/catalog.ts'
import { ConfiguredShares } from './daemon/configured-shares.ts'
import { type Feature, startFeatures } from './daemon/feature.ts'
import { type NodeOptions, parseOptions } from './daemon/library-options.ts'
import { checkAddresses } from './daemon/listening.ts'
import { createListings } from './daemon/listings.ts'
import { createNetwork } from './daemon/network.ts'
import type { NodeContext } from './daemon/node-context.ts'
import {
  type DaemonOptions,
  type Log,
  nicknameOf,
  type ParsedOptions,
  type RunningDaemon,
  type RunningNode
} from './daemon/options.ts'
import { createReceive } from './daemon/receive.ts'
import { createReplicas } from './daemon/replicas.ts'
import { createRestricted, serveRestricted } from './daemon/restricted.ts'
import { createSearch } from './daemon/search.ts'
import { createSend } from './daemon/send.ts'
import { createTransfer, type Transfer } from './daemon/transfer.ts'
import { createValues } from './daemon/values.ts'
import { createWants } from './daemon/wants.ts'
import { nodeStops } from './node/api/errors.ts'
import { EventLog } from './node/api/event-log.ts'
import { P2pNode } from './node/node.ts'
import { fetchWanted } from './node/search/want-fetches.ts'
import { withoutSecrets } from './node/secrets.ts'

export type { NodeOptions } from './daemon/library-options.ts'
export type { DaemonOptions, Log, RunningDaemon, RunningNode } from './daemon/options.ts'

const systemClock: Clock = { now: () => Date.now() }
const systemRandom: Random = {
  next: () => Math.random(),
  bytes: length => new Uint8Array(randomBytes(length))
}

/** Starts a node with its local API. @throws NodeError */
export async function runDaemon(options: DaemonOptions): Promise<RunningDaemon> {
  const log = pino(
    { level: options.logLevel, hooks: { streamWrite: withoutSecrets } },
    options.logTo ?? pino.destination({ dest: 2, sync: true })
  )
  await using starting = new AsyncDisposableStack()
  await removeAbandonedScratch().catch(err => log.debug({ err }, 'temporary files'))
  const tls = options.api.tls && (await readCertificate(options.api.tls))
  const { running, context, transfer, configured } = await startNode({ ...options, log })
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
    setShares: paths => configured.set(paths),
    stop: async () => {
      if (stopped === undefined) await running.node.leave()
      await stop()
    }
  }
}

/** Starts a node without a local API. Resolves when it listens; scanning and finding peers go on. @throws NodeError */
export async function createNode(options: NodeOptions): Promise<RunningNode> {
  return (await startNode(parseOptions(options))).running
}

async function startNode(options: ParsedOptions): Promise<Parts & { running: RunningNode }> {
  checkAddresses('bootstrap', options.bootstrap ?? [])
  checkAddresses('listen', options.listen ?? [])
  checkAddresses('announce', options.announce ?? [])
  const stopping = new AbortController()
  await using starting = new AsyncDisposableStack()
  const folder = await openDataFolder(options.data)
  starting.defer(async () => await folder.close())

  const parts = await makeParts(options, folder, starting, { signal: stopping.signal, stop: () => stop() })
  await startFeatures(parts.features, starting, stopping.signal)
  starting.defer(() => stopping.abort(nodeStops()))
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
  transfer: Transfer
  configured: ConfiguredShares
  features: Feature[]
  node: P2pNode
}

/** Each feature is built on earlier ones, and registers itself with their hooks. */
async function makeParts(
  options: ParsedOptions,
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
  const context = { ...hostContext, self, dataFolder: folder.path, inData, warn, onCorrupt }

  const catalog = await openCatalog(context, network, closing)
  const restricted = createRestricted(context, network, catalog)
  const search = createSearch(context, network, catalog, restricted)
  const transfer = createTransfer(context, network, catalog, search)
  const listings = createListings(context, catalog, search, transfer)
  const replicas = createReplicas(context, network, catalog, search, transfer)
  const send = createSend(context, network, search, transfer)
  const receive = createReceive(context, network, transfer)
  const values = createValues(context, network, transfer)
  const wants = createWants(context, catalog, restricted, (cid, account) =>
    fetchWanted(account === undefined ? node : node.asGuest(account), cid, running.signal)
  )
  const audiences = serveRestricted(context, network, restricted, transfer.api.shares)
  const configured = new ConfiguredShares(context, transfer.api.shares)
  const settings: Feature = { api: {}, services: { work: [configured] } }
  const features = [
    network,
    restricted,
    search,
    values,
    catalog,
    transfer,
    listings,
    settings,
    audiences,
    replicas,
    send,
    receive,
    wants
  ]
  const node: P2pNode = new P2pNode({
    ...network.api,
    ...catalog.api,
    ...search.api,
    ...transfer.api,
    ...listings.api,
    ...replicas.api,
    ...send.api,
    ...receive.api,
    ...values.api,
    ...wants.api,
    self,
    nickname,
    version: packageVersion(),
    data: folder.path,
    downloadsFolder: options.downloads,
    clock,
    events,
    reporters: features,
    stopSoon: () => void running.stop().catch(err => log.error({ err }, 'stopping'))
  })
  return { context, transfer, configured, features, node }
}

/** In the log, and wherever the state of the node is seen. */
function tellWarning({ log, warn }: NodeContext, message: string): void {
  log.warn(message)
  warn(message)
}
