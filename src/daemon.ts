/**
 * The composition root: which adapter goes into which port, and in what order things start. Stopping is the reverse.
 */

import { randomBytes } from 'node:crypto'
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
import { type Host, listenAddresses } from './adapters/libp2p/host/host.ts'
import { type DataFolder, openDataFolder } from './adapters/system/data-folder.ts'
import { whyNotWritable } from './adapters/system/machine-check.ts'
import { removeAbandonedScratch } from './adapters/system/scratch-folder.ts'
import { packageFolder, packageVersion } from './adapters/system/version.ts'
import type { Clock, Random } from './base/ports.ts'
import { type Reason, reasonOf } from './base/reasons.ts'
import { createArrivals } from './daemon/arrivals.ts'
import { openCatalog } from './daemon/catalog.ts'
import { ConfiguredShares } from './daemon/configured-shares.ts'
import type { Feature } from './daemon/feature.ts'
import { createFollows } from './daemon/follow.ts'
import { Gate } from './daemon/gate.ts'
import { createGroup, openIdentity } from './daemon/group.ts'
import { createGroupFolders } from './daemon/group-folders.ts'
import { joinAtStart } from './daemon/joining.ts'
import { type NodeOptions, parseOptions } from './daemon/library-options.ts'
import { checkAddresses } from './daemon/listening.ts'
import { createListings } from './daemon/listings.ts'
import { createMembers } from './daemon/members.ts'
import { createNetwork } from './daemon/network.ts'
import type { NodeContext } from './daemon/node-context.ts'
import { NodeRuns } from './daemon/node-runs.ts'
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
import { SavedSettings } from './daemon/saved-settings.ts'
import { createSearch } from './daemon/search.ts'
import { createSend } from './daemon/send.ts'
import { startArguments } from './daemon/start-arguments.ts'
import { createTransfer, type Transfer } from './daemon/transfer.ts'
import { createValues } from './daemon/values.ts'
import { createWants } from './daemon/wants.ts'
import type { NodeApi } from './node/api/api.ts'
import type { NodeError } from './node/api/errors.ts'
import { EventLog } from './node/api/event-log.ts'
import type { SettingsApi, SettingView } from './node/api/setting-shapes.ts'
import { P2pNode } from './node/node.ts'
import type { NodeParts } from './node/node-parts.ts'
import { fetchWanted } from './node/search/want-fetches.ts'
import { withoutSecrets } from './node/secrets.ts'
import { inData, type StateName } from './node/stored-state.ts'
import { temporaryNode } from './node/temporary-node.ts'
import { systemTimers } from './node/timing/timers.ts'

export type { NodeOptions } from './daemon/library-options.ts'
export type { DaemonOptions, Log, RunningDaemon, RunningNode } from './daemon/options.ts'

/** How often the node checks that its data folder is still there, ms. */
const FOLDER_CHECK_MS = 1_000

const systemClock: Clock = { now: () => Date.now(), timers: systemTimers }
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
  const { running, runs, gate, settings } = await startNode({ ...options, log })
  const { context } = runs.parts
  starting.use(running)
  // That of a killed node would send commands here with the wrong token.
  await removeApiFile(options.data)
  const token = newToken()
  const api = await startApi({
    node: running.node,
    token,
    sessions: await Sessions.open(new SessionsFile(options.data)),
    accounts: await Accounts.open(new JsonAccountStore(context.inData('accounts.json'), context)),
    ...options.api,
    tls,
    login: options.login,
    restarting: () => gate.restarting(),
    onError: err => log.error(err)
  })
  starting.defer(async () => await api.close())
  await writeApiFile(options.data, {
    url: api.url,
    token,
    pid: process.pid,
    certificate: tls?.own,
    temporary: options.temporary,
    args: startArguments(options),
    program: packageFolder()
  })
  starting.defer(async () => {
    // A new folder at this path may belong to another node.
    if (reasonOf(running.failure()) !== 'data-folder-lost') await removeApiFile(options.data)
  })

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
    options: context.options,
    closed: running.closed.then(stop),
    failure: running.failure,
    adjust: ({ logLevel, api: _api, ...changed }) => {
      log.level = logLevel
      const { data, listen } = settings.given
      settings.given = { ...settings.given, ...changed, data, listen }
      runs.parts.transfer.setRates(settings.options().rates ?? {})
    },
    setShares: paths => runs.parts.configured.set(paths),
    stop: async () => {
      if (stopped === undefined) await runs.parts.node().leave()
      await stop()
    }
  }
}

/** Starts a node without a local API. Resolves when it listens; scanning and finding peers go on. @throws NodeError */
export async function createNode(options: NodeOptions): Promise<RunningNode> {
  return (await startNode(parseOptions(options))).running
}

interface StartedNode {
  running: RunningNode
  runs: NodeRuns<Parts>
  gate: Gate
  settings: SavedSettings
}

async function startNode(given: ParsedOptions): Promise<StartedNode> {
  checkAddresses('bootstrap', given.bootstrap ?? [])
  checkAddresses('listen', given.listen ?? [])
  checkAddresses('announce', given.announce ?? [])
  await using starting = new AsyncDisposableStack()
  const folder = await openDataFolder(given.data, err => given.log?.debug({ err }, 'format.json'))
  starting.defer(async () => await folder.close())
  await joinAtStart(folder, given, given.log ?? pino({ level: 'silent' }))
  const settings = await SavedSettings.open(given)
  const events = new EventLog(given.clock ?? systemClock)
  const stopSoon = (): void => void stop().catch(err => given.log?.error({ err }, 'stopping'))
  const restart: Lasting['restart'] = async between => {
    if (given.temporary) throw temporaryNode()
    // Another restart may be in progress, and its host has no addresses yet.
    if (runs.restarting() === undefined) listenedOn = listenAddresses(runs.parts.host).map(String)
    try {
      await runs.restart(between)
    } finally {
      if (runs.failure !== undefined) {
        given.log?.error({ err: runs.failure }, 'the node could not restart')
        stopSoon()
      } else if (stopped === undefined) events.emit({ type: 'node:restarted' })
    }
  }
  let node: P2pNode
  let listenedOn: string[] | undefined
  let stopped: Promise<void> | undefined
  const { promise: closed, resolve: onClosed } = Promise.withResolvers<void>()
  let loss: NodeError | undefined
  const failure = (): NodeError | undefined => loss ?? runs.failure
  const gate = new Gate(() => node, {
    isStopped: () => stopped !== undefined || failure() !== undefined,
    failure,
    restarting: () => runs.restarting(),
    isChangingNetwork: () => runs.hasStarted && runs.parts.isChangingNetwork(),
    closed
  })
  const runs: NodeRuns<Parts> = new NodeRuns<Parts>(async (closing, signal, before) => {
    const options = settings.options()
    const lasting = { folder, events, settings, restart, stopSoon, node: () => node, gated: gate.node }
    const parts = await makeParts(options, lasting, { closing, signal, listenedOn })
    if (before === undefined) node = new P2pNode(parts.api)
    else node.restartWith(parts.api)
    const unwritable = await whyNotWritable(options.downloads)
    if (unwritable !== undefined)
      tellWarning(parts.context, `nothing can be downloaded: ${unwritable.message}`, unwritable.reason)
    return parts
  })
  starting.defer(() => events.close())
  await runs.start()
  starting.defer(() =>
    runs.stop().catch(err => {
      if (folder.loss() === undefined) throw err
      given.log?.debug({ err }, 'stopping without a data folder')
    })
  )
  const checkFolder = (): void => {
    loss = folder.loss()
    if (loss !== undefined) stopSoon()
  }
  starting.use(setInterval(checkFolder, FOLDER_CHECK_MS).unref())

  const started = starting.move()
  const stop = (): Promise<void> => {
    stopped ??= started.disposeAsync().finally(onClosed)
    return stopped
  }
  const running = {
    node: gate.node,
    /** `group.restore` changes it. */
    get peerId() {
      return runs.parts.context.self
    },
    closed,
    failure,
    stop,
    [Symbol.asyncDispose]: stop
  }
  return { running, runs, gate, settings }
}

/** What outlives a restart. */
interface Lasting extends Pick<NodeParts, 'events' | 'restart' | 'stopSoon'> {
  folder: DataFolder
  settings: SavedSettings
  node(): P2pNode
  /** For work that the node starts on behalf of a user. */
  gated: NodeApi
}

interface Run {
  closing: AsyncDisposableStack
  signal: AbortSignal
  listenedOn: string[] | undefined
}

interface Parts extends Pick<Lasting, 'node'> {
  context: NodeContext
  host: Host
  transfer: Transfer
  configured: ConfiguredShares
  features: Feature[]
  api: NodeParts
  isChangingNetwork(): boolean
}

/** Each feature is built on earlier ones, and registers itself with their hooks. */
async function makeParts(
  options: ParsedOptions,
  { folder, events, settings: saved, node, gated, restart, stopSoon }: Lasting,
  { closing, signal, listenedOn }: Run
): Promise<Parts> {
  const { clock = systemClock, random = systemRandom } = options
  const log: Log = options.log ?? pino({ level: 'silent' })
  const nickname = nicknameOf(options.name)
  const identity = await openIdentity(folder, options.shares ?? [], log)
  const hostContext = { options, listenedOn, nickname, ...identity, events, clock, random, log }
  const network = await createNetwork(hostContext, folder.datastore)
  const self = network.host.peerId.toString()
  const warn = (message: string, reason?: Reason): void => network.view.warn(message, reason)
  const onCorrupt = (path: string, err: unknown): void => {
    const message = `a damaged file was set aside as ${path}`
    log.error({ err }, message)
    warn(message)
  }
  if (folder.damage !== undefined) onCorrupt(folder.damage.path, folder.damage.error)
  const context = {
    ...hostContext,
    self,
    dataFolder: folder.path,
    inData: (name: StateName) => inData(folder.path, name),
    warn,
    onCorrupt
  }

  const catalog = await openCatalog(context, network, closing)
  const restricted = createRestricted(context, network, catalog)
  const search = createSearch(context, network, catalog, restricted)
  const transfer = createTransfer(context, network, catalog, search)
  const listings = createListings(context, network, catalog, search, transfer, () =>
    groupFolders.api.groupFolders.list()
  )
  const follows = createFollows(context, network, search, transfer)
  const replicas = createReplicas(context, network, catalog, search, transfer)
  const send = createSend(context, network, search, transfer, {
    options: () => saved.options(),
    startNode: async other => (await startNode(other)).running
  })
  const receive = createReceive(context, network, transfer)
  const arrivals = createArrivals(context, follows.api.follows)
  const values = createValues(context, network, transfer)
  const wants = createWants(context, network, catalog, search, restricted, (cid, account) =>
    fetchWanted(account === undefined ? gated : gated.asGuest(account), cid, signal)
  )
  const audiences = serveRestricted(context, network, restricted, transfer.api.shares)
  const configured = new ConfiguredShares(context, transfer.api.shares)
  const settings: Feature<'settings'> = {
    api: { settings: settingsApi(saved, context, transfer, address => node().connect(address, { signal })) },
    services: { work: [configured] },
    warnings: () => saved.warnings()
  }
  // The goodbye can take seconds, so serving ends first.
  const withdraw = (): Promise<unknown> => {
    api.shares.pauseHashing()
    return Promise.all([network.withdraw(), api.catalog.leave(), api.index.leave()])
  }
  const members = identity.group && createMembers(context, network, identity.group)
  const group = createGroup(context, network, transfer, members, {
    options: () => saved.options(),
    filesOf: peer => catalog.sync.filesOf(peer),
    node,
    restart,
    withdraw,
    announce: () => catalog.sync.announceAgain()
  })
  const groupFolders = createGroupFolders(context, members, transfer, follows.follows)
  const features = [
    network,
    ...(members ? [members] : []),
    group,
    restricted,
    search,
    values,
    catalog,
    transfer,
    listings,
    follows,
    groupFolders,
    settings,
    audiences,
    replicas,
    send,
    receive,
    arrivals,
    wants
  ]
  const api: NodeParts = {
    ...settings.api,
    ...network.api,
    ...group.api,
    ...catalog.api,
    ...search.api,
    ...transfer.api,
    ...listings.api,
    ...follows.api,
    ...groupFolders.api,
    ...replicas.api,
    ...send.api,
    ...receive.api,
    ...arrivals.api,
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
    restart,
    stopSoon
  }
  return {
    context,
    host: network.host,
    transfer,
    configured,
    features,
    api,
    node,
    isChangingNetwork: group.isChanging
  }
}

function settingsApi(
  saved: SavedSettings,
  { options, log }: NodeContext,
  transfer: Transfer,
  connect: (address: string) => Promise<unknown>
): SettingsApi {
  return {
    list: () => saved.list(options),
    async set(typed, value) {
      const name = await saved.set(typed, value)
      const { rates = {}, bootstrap = [] } = saved.options()
      transfer.setRates(rates)
      if (name === 'bootstrap')
        for (const address of bootstrap)
          connect(address).catch(err => log.debug({ err }, 'bootstrap address'))
      return saved.list(options).find(each => each.name === name) as SettingView
    }
  }
}

/** In the log, and wherever the state of the node is seen. */
function tellWarning({ log, warn }: NodeContext, message: string, reason?: Reason): void {
  log.warn(message)
  warn(message, reason)
}
