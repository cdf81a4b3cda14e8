/**
 * The current state of the node, kept up to date by one event stream, which all visible tabs share. Only
 * running uploads are polled.
 */

import { batch, computed, effect, signal } from '@preact/signals'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type {
  Batch,
  BatchItem,
  Download,
  Follow,
  GetRequest,
  GroupMember,
  NodeEvent,
  Peer,
  Share,
  Status,
  Upload
} from '../../node/api/api.ts'
import type { ResolveConflictRequest } from '../../node/api/follow-shapes.ts'
import { peerName } from '../../typed/peer-name.ts'
import { ApiError, callApi, isAdmin, sessionState, storageKey, streamEvents } from './client.ts'
import { refreshGroupNodesInBackground } from './group-nodes.ts'
import { latestResponseSetter } from './latest-response.ts'
import { tryLock, waitForLockRetry } from './tabs.ts'

/** The initial and maximum reconnect backoff while the node is unreachable, in ms. */
const INITIAL_BACKOFF_MS = 500
const MAX_BACKOFF_MS = 8_000
/** Events that arrive within this time are rendered together, in ms. */
const EVENT_BATCH_MS = 100
/** The polling interval for the upload list while uploads are active, in ms. */
const UPLOAD_POLL_MS = 1_000
/** The minimum interval between refreshes of the status and the peer list, in ms. */
const NETWORK_REFRESH_MS = 5_000
/**
 * How long this browser tab waits for another tab to report that it already reads the node's event stream, in
 * ms.
 */
const CLAIM_MS = 100
/** The maximum number of nicknames remembered for peers that go offline. */
const MAX_NAMES = 2_000

export const connectionState = signal<'connecting' | 'there' | 'gone'>('connecting')
/** Whether this browser tab has asked the node to stop, and has not reconnected since. */
export const wasNodeStopped = signal(false)
export const status = signal<Status | undefined>(undefined)
export const peers = signal<readonly Peer[]>([])
export type MemberDevice = GroupMember['devices'][number]
const members = signal<readonly GroupMember[]>([])
export type MemberState = 'online' | 'offline' | 'left' | 'removed'
/** The state of each device of the group. Every view takes it from here. */
const memberStates = computed(() => {
  const connected = new Set(peers.value.map(({ peerId }) => peerId))
  const stateOf = ({ isRemoved }: GroupMember, device: MemberDevice): MemberState => {
    if (isRemoved) return 'removed'
    if (device.isOnline || connected.has(device.peerId) || device.peerId === status.value?.peerId)
      return 'online'
    return device.hasLeft ? 'left' : 'offline'
  }

  // A device that has joined again is listed with both invitations.
  const removedFirst = members.value.toSorted((a, b) => Number(b.isRemoved) - Number(a.isRemoved))
  return new Map(
    removedFirst.flatMap(each => each.devices.map(device => [device.peerId, stateOf(each, device)]))
  )
})
export const memberStateOf = (peerId: string): MemberState | undefined => memberStates.value.get(peerId)
const allDevices = computed(() => members.value.flatMap(member => (member.isRemoved ? [] : member.devices)))
/** The other devices that are in the group, whether online or not, except the hidden ones. */
export const devices = computed(() =>
  allDevices.value.filter(
    ({ peerId, isHidden }) => !isHidden && memberStateOf(peerId) !== 'left' && peerId !== status.value?.peerId
  )
)
export const hiddenDevices = computed(
  () =>
    new Set(
      members.value.flatMap(member =>
        member.devices.flatMap(({ peerId, isHidden }) => (isHidden ? peerId : []))
      )
    )
)
export const shares = signal<readonly Share[]>([])
/**
 * The downloads by id. The map is mutated in place, so that the cost of an event does not grow with the
 * number of downloads.
 */
const downloadIndex = signal({ byId: new Map<string, Download>() })
/** For an administrator, includes the cleared downloads, which can still be opened and followed. */
export const allDownloads = computed<readonly Download[]>(() =>
  [...downloadIndex.value.byId.values()].filter(({ cleared }) => !cleared || isAdmin.value)
)
export const downloads = computed<readonly Download[]>(() =>
  allDownloads.value.filter(({ cleared }) => !cleared)
)
/** When the state of a saved file or folder may last have changed, in ms since the epoch. */
export const savedChangedAt = signal(0)
/** Dispatches `change` for each such change, with the path as its detail if that is known. */
export const savedChanges = new EventTarget()
export const uploads = signal<readonly Upload[]>([])
/** The followed folders. Empty for roles other than admin. */
export const follows = signal<readonly Follow[]>([])
/** Incremented whenever the list of replicas may have changed. */
export const replicasRevision = signal(0)
/** Incremented whenever the lists of outgoing transfers and transfer offers may have changed. */
export const sendsRevision = signal(0)
/** Incremented whenever the group's members may have changed. */
export const groupRevision = signal(0)
/** Incremented whenever the group folders may have changed. */
export const foldersRevision = signal(0)
/** Incremented whenever the list of recently arrived files may have changed. */
export const arrivalsRevision = signal(0)
/** Dispatches an event named by a PeerId when the files of that peer have changed. */
export const catalogChanges = new EventTarget()
/** The latest matches that saved searches have found while this browser tab was open. */
export const savedSearchMatches = signal<readonly Extract<NodeEvent, { type: 'want:matched' }>[]>([])

const ACTIVE_STATES = new Set(['queued', 'finding', 'downloading', 'verifying'])
export const isTransferring = ({ state }: Pick<Download, 'state'>): boolean => ACTIVE_STATES.has(state)
/** The number of active downloads and uploads. */
export const activeTransferCount = computed(
  () =>
    downloads.value.filter(isTransferring).length +
    uploads.value.filter(({ state, rate }) => state === 'sending' && rate > 0).length
)

/** Ids of removed downloads, whose last updates may arrive after the removal. */
const removed = new Set<string>()
const STREAM_LOCK = storageKey('stream')
/** The channel on which the tab that reads the stream forwards events to the other tabs. */
const tabs = new BroadcastChannel(storageKey('events'))
let lastId: number | undefined
let queue: NodeEvent[] = []
/** For each pending request, the events that were applied since it was sent. */
const eventsSinceRequest = new Set<NodeEvent[]>()
let uploadPollTimer: ReturnType<typeof setTimeout> | undefined
let networkTimer: ReturnType<typeof setTimeout> | undefined
let networkAt = 0

/** The last known nickname of each peer, by PeerId, least recently seen first. */
const lastNames = new Map<string, string>()
effect(() => rememberNames([...members.value.flatMap(member => member.devices), ...peers.value]))

export function rememberNames(
  named: ReadonlyArray<{ peerId: string; nickname?: string | null | undefined }>
): void {
  for (const { peerId, nickname } of named)
    if (nickname) setMostRecent(lastNames, peerId, nickname, MAX_NAMES)
}

// Reloads the members whenever the status is replaced, which happens when the group or the peers have
// changed.
effect(() => {
  const set = latestResponseSetter()
  if (status.value?.group?.isRemoved !== false) return set(members, [])
  callApi('GET /group/members').then(
    list => set(members, list.members),
    error => console.debug('the members could not be read', error)
  )
})

effect(() => status.value && refreshGroupNodesInBackground())

/** Tracks the node's state while the browser tab is visible, and reconnects when the connection is lost. */
export async function trackNodeState(onError: (error: unknown) => void): Promise<void> {
  tabs.onmessage = ({ data }) => {
    if (data !== 'opened') onEvent(data.id, data.event)
    // Events may have been missed while no tab had a stream.
    else if (!document.hidden && sessionState.value === 'open')
      refreshState().catch(error => console.debug('the state could not be read after a handover', error))
  }
  let wasHidden = false
  for (let backoffMs = INITIAL_BACKOFF_MS; sessionState.value !== 'closed';) {
    while (document.hidden)
      await new Promise(resolve => document.addEventListener('visibilitychange', resolve, { once: true }))
    const controller = new AbortController()
    const { signal } = controller
    let isHidden = false
    const leave = (): void => {
      isHidden = true
      controller.abort()
    }
    // A hidden tab closes its stream, because browsers open only six connections to a host, for all tabs
    // together.
    document.addEventListener('visibilitychange', () => document.hidden && leave(), { signal })
    const read = async (): Promise<void> => {
      await refreshState()
      if (signal.aborted) return
      if (connectionState.value === 'gone') wasNodeStopped.value = false
      connectionState.value = 'there'
      backoffMs = INITIAL_BACKOFF_MS
    }
    // The node's state is fetched only after the event stream has opened, so that no change is missed.
    const runAsLeader = (held: AbortSignal): Promise<unknown> => {
      const { promise: opened, resolve: onOpen } = Promise.withResolvers<void>()
      void opened.then(() => tabs.postMessage('opened'))
      return Promise.all([listen(held, wasHidden, onOpen), opened.then(read)])
    }
    try {
      await inOneTab(runAsLeader, read, signal)
    } catch (error) {
      if (error instanceof ApiError && error.code === 'not-authorised') return
      if (!isHidden) onError(error)
    } finally {
      controller.abort()
    }
    wasHidden ||= isHidden
    if (isHidden) continue
    connectionState.value = 'gone'
    await pause(backoffMs)
    backoffMs = Math.min(MAX_BACKOFF_MS, backoffMs * 2)
  }
}

/** Runs `runAsLeader` once no other tab is running it. A tab that has to wait runs `meanwhile`. */
async function inOneTab(
  runAsLeader: (held: AbortSignal) => Promise<unknown>,
  meanwhile: () => Promise<void>,
  signal: AbortSignal
): Promise<unknown> {
  for (let isWaiting = false; ;) {
    const held = await tryLock(STREAM_LOCK, CLAIM_MS, signal)
    if (held === undefined) {
      await Promise.all([waitForLockRetry(STREAM_LOCK, signal), isWaiting || meanwhile()])
      isWaiting = true
      continue
    }
    try {
      return await runAsLeader(held)
    } catch (error) {
      if (!held.aborted) throw error
      isWaiting = false
    }
  }
}

/** Reads the event stream, resuming where the previous stream ended. */
async function listen(signal: AbortSignal, wasHidden: boolean, onOpen: () => void): Promise<void> {
  // A saved search may have matched while the tab was hidden, before any event gave the tab an id to resume
  // from.
  const isReplay = lastId === undefined && wasHidden
  const since = isReplay ? 0 : lastId
  const headers: Record<string, string> = since === undefined ? {} : { 'last-event-id': `${since}` }
  for await (const { id, data: event } of streamEvents('GET /events', { headers, signal, onOpen })) {
    if (isReplay && event.type === 'want:matched' && event.at < performance.timeOrigin) continue
    tabs.postMessage({ id, event })
    onEvent(id, event)
  }
}

/**
 * Applies an API response, and then reapplies the node's events that arrived during the request, because they
 * may be newer.
 */
async function applyResponse<Response>(
  request: Promise<Response>,
  apply: (response: Response) => void
): Promise<Response> {
  const events: NodeEvent[] = []
  eventsSinceRequest.add(events)
  const response = await request.finally(() => eventsSinceRequest.delete(events))
  batch(() => {
    apply(response)
    events.forEach(updateState)
  })
  return response
}

/** Fetches the full state; events report only changes to it. */
export async function refreshState(): Promise<void> {
  const set = latestResponseSetter()
  const state = Promise.all([
    callApi('GET /status'),
    callApi('GET /peers'),
    callApi('GET /shares'),
    callApi('GET /downloads', { query: { all: true } }),
    callApi('GET /uploads'),
    isAdmin.value ? callApi('GET /follows') : { follows: [] }
  ])
  await applyResponse(state, ([newStatus, newPeers, newShares, newDownloads, newUploads, newFollows]) => {
    if (status.peek() !== undefined) onSavedChanged(undefined)
    set(status, newStatus)
    set(peers, newPeers.peers)
    set(shares, newShares.shares)
    set(downloadIndex, { byId: new Map(newDownloads.downloads.map(each => [each.id, each])) })
    set(uploads, newUploads.uploads)
    set(follows, newFollows.follows)
    replicasRevision.value++
    sendsRevision.value++
    foldersRevision.value++
    arrivalsRevision.value++
  })
  watchUploads()
}

function onEvent(id: number | undefined, event: NodeEvent): void {
  lastId = id
  queue.push(event)
  if (queue.length === 1) setTimeout(applyQueuedEvents, EVENT_BATCH_MS)
}

function applyQueuedEvents(): void {
  const queued = queue
  queue = []
  let hasNetworkChanged = false
  batch(() => {
    for (const event of queued) {
      // The status warns of shares that are missing, replaced, or withheld on an untrusted network.
      if (event.type.startsWith('share:')) hasNetworkChanged = true
      for (const events of eventsSinceRequest) events.push(event)
      updateState(event)
      if (event.type === 'catalogue:changed') catalogChanges.dispatchEvent(new Event(event.provider))
      if (event.type === 'want:matched')
        savedSearchMatches.value = [...savedSearchMatches.value, event].slice(-20)
      else if (event.type === 'saved:changed') onSavedChanged(event.path)
      else if (event.type === 'replica:updated') replicasRevision.value++
      else if (event.type === 'sends:changed' || event.type === 'offers:changed') sendsRevision.value++
      else if (event.type === 'arrivals:changed') arrivalsRevision.value++
      else if (event.type === 'group-folders:changed') foldersRevision.value++
      else if (event.type === 'group:changed') {
        groupRevision.value++
        foldersRevision.value++
        hasNetworkChanged = true
      } else if (event.type === 'node:restarted')
        refreshState().catch(error => console.debug('the state could not be read after a restart', error))
      else if (event.type === 'upload:began') watchUploads(true)
      else if (/^(peer|neighbour|catalogue|boundary):/.test(event.type)) hasNetworkChanged = true
    }
  })
  if (hasNetworkChanged) refreshNetworkSoon()
}

function updateState(event: NodeEvent): void {
  if (event.type === 'download:updated' && event.removed && !event.download.cleared)
    removeDownload(event.download.id)
  else if (event.type === 'download:updated') upsertDownload(event.download)
  else if (event.type === 'share:added' || event.type === 'share:updated')
    shares.value = withItem(shares.value, event.share)
  else if (event.type === 'share:removed') shares.value = shares.value.filter(({ id }) => id !== event.id)
  else if (event.type === 'group:changed') status.value &&= { ...status.value, group: event.group }
  else if (event.type === 'follow:updated')
    follows.value = event.removed
      ? follows.value.filter(({ id }) => id !== event.follow.id)
      : withItem(follows.value, event.follow)
}

/**
 * Schedules a throttled refresh of the status and peers, because in a large network peers join or change
 * their shares constantly.
 */
function refreshNetworkSoon(): void {
  if (networkTimer !== undefined) return
  networkTimer = setTimeout(
    () => {
      networkTimer = undefined
      if (document.hidden)
        return document.addEventListener('visibilitychange', refreshNetworkSoon, { once: true })
      networkAt = Date.now()
      refreshNetwork().catch(error => {
        console.debug('the peers could not be read', error)
        // Retry only while connected, because reconnecting fetches the peers anyway.
        if (connectionState.value === 'there') refreshNetworkSoon()
      })
    },
    Math.max(0, networkAt + NETWORK_REFRESH_MS - Date.now())
  )
}

async function refreshNetwork(): Promise<void> {
  const set = latestResponseSetter()
  await applyResponse(
    Promise.all([callApi('GET /status'), callApi('GET /peers')]),
    ([newStatus, newPeers]) => {
      set(status, newStatus)
      set(peers, newPeers.peers)
    }
  )
}

/**
 * Polls the upload list while uploads are active and the browser tab is visible, because no event reports
 * upload progress.
 */
function watchUploads(begins = false): void {
  const isSending = begins || uploads.value.some(({ state }) => state === 'sending' || state === 'waiting')
  if (!isSending || uploadPollTimer !== undefined) return
  uploadPollTimer = setTimeout(async () => {
    uploadPollTimer = undefined
    if (connectionState.value !== 'there') return
    if (document.hidden)
      return document.addEventListener('visibilitychange', () => watchUploads(true), { once: true })
    try {
      const set = latestResponseSetter()
      set(uploads, (await callApi('GET /uploads')).uploads)
      watchUploads()
    } catch (error) {
      console.debug('the uploads could not be read', error)
      watchUploads(true)
    }
  }, UPLOAD_POLL_MS)
}

/** A string, so that a share's hashing progress does not redraw everything that names a peer. */
const audienceNamesJson = computed(() =>
  JSON.stringify(shares.value.flatMap(({ nicknames = {} }) => Object.entries(nicknames)))
)
/** The last known nicknames of the peers that the shares name, by PeerId. */
const audienceNames = computed(() => new Map<string, string>(JSON.parse(audienceNamesJson.value)))

/** The nicknames that several known peers use. */
const sharedNicknames = computed(() => {
  const known = new Map<string, string | null>(audienceNames.value)
  for (const { peerId, nickname } of [
    ...allDevices.value.filter(({ isHidden }) => !isHidden),
    ...peers.value,
    ...(status.value ? [status.value] : [])
  ])
    known.set(peerId, nickname)

  const byName = Map.groupBy(known.values(), nickname => nickname)
  return new Set([...byName].flatMap(([nickname, all]) => (all.length > 1 ? [nickname] : [])))
})

/**
 * Returns a peer's nickname. The last four characters of its id follow if another peer has that nickname, or
 * stand alone if neither a nickname nor the name of its invitation is known.
 */
export function peerDisplayName({
  peerId,
  nickname
}: {
  peerId: string
  nickname?: string | null | undefined
}): string {
  if (!nickname) return invitedNameOf(peerId) ?? peerId.slice(-4)
  return sharedNicknames.value.has(nickname) ? peerName({ peerId, nickname }) : nickname
}

export function peerNameOf(peer: string): string {
  if (peer === status.value?.peerId) return status.value.nickname

  const matchesPeer = ({ peerId }: { peerId: string }): boolean => peerId === peer
  const listed = peers.value.find(matchesPeer) ?? devices.value.find(matchesPeer)
  const nickname = listed?.nickname ?? lastNames.get(peer) ?? audienceNames.value.get(peer)
  return peerDisplayName({ peerId: peer, nickname })
}

/** Returns the name under which the founder invited a device. Only the founder knows it. */
export function invitedNameOf(peer: string): string | undefined {
  const label = members.value.find(member => member.devices.some(({ peerId }) => peerId === peer))?.label
  return label ? withoutSuffix(label, peer) : undefined
}

/** Removes the end of a PeerId, which a room code appends to the label of each invitation. */
export function withoutSuffix(label: string, peerId: string): string {
  return label.replace(new RegExp(`(?<=.)${peerName({ peerId })}(?: \\(\\d+\\))?$`), '')
}

export function isOnline(peer: string): boolean {
  return peer === status.value?.peerId || peers.value.some(({ peerId }) => peerId === peer)
}

/**
 * On the founder's node, sets whether the group connects over the Internet. On any other, gives or refuses
 * consent to that.
 */
export async function setGroupInternetAccess(on: boolean): Promise<void> {
  await callApi('PUT /group/internet', { body: { on } })
  await refreshNetwork()
}

export async function download(
  target: string,
  { signal, ...options }: { signal?: AbortSignal } & Omit<GetRequest, 'target'> = {}
): Promise<Download> {
  const body = { target, ...options }
  return await applyResponse(callApi('POST /downloads', { body, signal }), upsertRequested)
}

/**
 * Starts downloading all items with one request, which the node completes even if the browser tab is closed.
 */
export async function downloadAll(items: BatchItem[]): Promise<Batch> {
  const request = callApi('POST /downloads/batch', { body: { items } })
  return await applyResponse(request, ({ downloads }) => downloads.forEach(upsertRequested))
}

export async function followFolder(target: string, only?: string[], output?: string): Promise<Follow> {
  return await applyResponse(callApi('POST /follows', { body: { target, only, output } }), added => {
    follows.value = withItem(follows.value, added)
  })
}

/**
 * Whether the download writes to a followed folder. The node refuses to remove such a download once it has
 * finished.
 */
export function isInFollowedFolder({ path }: Download): boolean {
  return follows.value.some(follow => follow.path === path)
}

/** Returns the download that a location of the form `download:ID` names. */
export function downloadAt(place = ''): Download | undefined {
  return place.startsWith('download:')
    ? downloadIndex.value.byId.get(place.slice('download:'.length))
    : undefined
}

/** Returns the latest finished download of a followed folder. */
export function latestDownloadOf(followId: string): Download | undefined {
  const path = follows.value.find(({ id }) => id === followId)?.path
  return allDownloads.value.findLast(download => download.state === 'done' && download.path === path)
}

export async function pauseOrResume(id: string, verb: 'pause' | 'resume'): Promise<void> {
  await applyResponse(callApi(`POST /downloads/:id/${verb}`, { params: { id } }), upsertDownload)
}

export async function pauseOrResumeAll(verb: 'pause' | 'resume'): Promise<void> {
  await applyResponse(callApi(`POST /downloads/${verb}`), all => all.downloads.forEach(upsertDownload))
}

export async function prioritizeDownload(id: string): Promise<void> {
  await applyResponse(
    callApi('POST /downloads/:id/resume', { params: { id }, query: { first: true } }),
    upsertDownload
  )
}

export async function resolveConflict(id: string, body: ResolveConflictRequest): Promise<void> {
  await applyResponse(callApi('POST /downloads/:id/resolve', { params: { id }, body }), upsertDownload)
}

export async function resolveSavedConflict(body: ResolveConflictRequest): Promise<void> {
  await callApi('POST /saved/resolve', { body })
}

/** Asks the node which downloads were moved or deleted. It answers with events. */
export function checkDownloads(): void {
  callApi('GET /downloads', { query: { check: true } }).catch(error =>
    console.debug('the downloads could not be checked', error)
  )
}

export async function cancelDownload(id: string): Promise<void> {
  await callApi('DELETE /downloads/:id', { params: { id } })
  removeDownload(id)
}

export async function clearFinishedDownloads(): Promise<void> {
  await applyResponse(callApi('POST /downloads/clear'), cleared => cleared.downloads.forEach(upsertDownload))
}

function upsertRequested(download: Download): void {
  // A cleared download reappears when it is requested again.
  if (download.state === 'done') {
    removed.delete(download.id)
    downloadIndex.peek().byId.delete(download.id)
  }
  upsertDownload(download)
}

/** Adds or updates a download. */
function upsertDownload(download: Download): void {
  if (removed.has(download.id)) return
  // Only an administrator receives `saved:changed`.
  if (download.state === 'done' && !isAdmin.peek()) onSavedChanged(download.path)
  downloadIndex.value = { byId: downloadIndex.peek().byId.set(download.id, download) }
}

export function onSavedChanged(path: string | undefined): void {
  // A follow reports its own state.
  if (!follows.peek().some(follow => follow.path === path))
    savedChanges.dispatchEvent(new CustomEvent('change', { detail: path }))
  savedChangedAt.value = Date.now()
}

function removeDownload(id: string): void {
  const { byId } = downloadIndex.peek()
  removed.add(id)
  if (byId.delete(id)) downloadIndex.value = { byId }
}

function withItem<Item extends { id: string }>(items: readonly Item[], item: Item): readonly Item[] {
  const at = items.findIndex(({ id }) => id === item.id)
  return at < 0 ? [...items, item] : items.with(at, item)
}

/** Waits for `ms`, or until the browser comes back online or the tab's visibility changes. */
function pause(ms: number): Promise<void> {
  return new Promise(resolve => {
    const controller = new AbortController()
    const end = (): void => {
      controller.abort()
      clearTimeout(timer)
      resolve()
    }
    const timer = setTimeout(end, ms)
    addEventListener('online', end, { signal: controller.signal })
    document.addEventListener('visibilitychange', end, { signal: controller.signal })
  })
}
