/**
 * The current state of the node, kept up to date by one event stream, which all visible tabs share. Only running uploads are polled.
 */

import { batch, computed, effect, signal } from '@preact/signals'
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
import { ApiError, callApi, isAdmin, keyFor, session, stream } from './client.ts'
import { namesOfDownload } from './download-names.ts'
import { newestSetter } from './newest.ts'
import { tryLock, untilRetry } from './tabs.ts'

/** Pauses before the next try while the node is gone, ms. */
const FIRST_PAUSE_MS = 500
const MAX_PAUSE_MS = 8_000
/** News that come together are drawn together, ms. */
const TOGETHER_MS = 100
/** While something moves, what goes out is asked for so often, ms. */
const MOVING_MS = 1_000
/** Between two looks at who is there, ms. */
const NETWORK_MS = 5_000
/** How long another tab has to report that it reads the event stream, ms. */
const CLAIM_MS = 100
/** Names that are remembered for when their peers go offline. */
const MAX_NAMES = 2_000

export const connectionState = signal<'connecting' | 'there' | 'gone'>('connecting')
/** This page has asked the node to stop, and has not reconnected since. */
export const wasStopped = signal(false)
export const status = signal<Status | undefined>(undefined)
export const peers = signal<readonly Peer[]>([])
export type MemberDevice = GroupMember['devices'][number]
const members = signal<readonly GroupMember[]>([])
/** The other devices of the group, whether connected or not, except the hidden ones. */
export const devices = computed(() =>
  members.value
    .flatMap(member => (member.isRemoved ? [] : member.devices))
    .filter(({ peerId, isHidden }) => !isHidden && peerId !== status.value?.peerId)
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
/** The map is changed in place, so that an event costs the same in a queue of any length. */
const downloadIndex = signal({ byId: new Map<string, Download>() })
export const downloads = computed<readonly Download[]>(() => [...downloadIndex.value.byId.values()])
/** When this page saw a download finish, by each of its `namesOfDownload`. Clearing the list does not change it. */
export const finishedAt = new Map<string, number>()
export const uploads = signal<readonly Upload[]>([])
/** Empty for roles other than admin. */
export const follows = signal<readonly Follow[]>([])
/** Counts the occasions on which the list of copies may have changed. */
export const replicaChanges = signal(0)
/** The same for the lists of sends and offers. */
export const sendChanges = signal(0)
/** The same for the members of the group. */
export const groupChanges = signal(0)
/** The same for the group folders. */
export const folderChanges = signal(0)
/** The same for the recent arrivals. */
export const arrivalChanges = signal(0)
/** Dispatches an event named by a PeerId when the files of that peer have changed. */
export const catalogChanges = new EventTarget()
/** What a saved search has found while this page was open. */
export const wantMatches = signal<readonly Extract<NodeEvent, { type: 'want:matched' }>[]>([])

const MOVING = new Set(['queued', 'finding', 'downloading', 'verifying'])
export const isTransferring = ({ state }: Pick<Download, 'state'>): boolean => MOVING.has(state)
/** Transfers that go on now, in both directions. */
export const activeTransferCount = computed(
  () =>
    downloads.value.filter(isTransferring).length +
    uploads.value.filter(({ state }) => state === 'sending').length
)

/** Ids of removed downloads, whose last updates may arrive after the removal. */
const removed = new Set<string>()
const STREAM_LOCK = keyFor('stream')
/** The tab that reads the stream forwards its events to the others. */
const tabs = new BroadcastChannel(keyFor('events'))
let lastId: number | undefined
let queue: NodeEvent[] = []
/** For each pending request, the events that were drawn since it was sent. */
const overtaking = new Set<NodeEvent[]>()
let asking: ReturnType<typeof setTimeout> | undefined
let networkTimer: ReturnType<typeof setTimeout> | undefined
let networkAt = 0

/** By PeerId, least recently seen first. */
const lastNames = new Map<string, string>()
effect(() => {
  for (const { peerId, nickname } of [...members.value.flatMap(member => member.devices), ...peers.value]) {
    if (!nickname) continue
    lastNames.delete(peerId)
    lastNames.set(peerId, nickname)
  }
  for (const peerId of lastNames.keys()) if (lastNames.size > MAX_NAMES) lastNames.delete(peerId)
})

// The status is replaced whenever the group or the peers have changed.
effect(() => {
  const set = newestSetter()
  if (status.value?.group?.isRemoved !== false) return set(members, [])
  callApi('GET /group/members').then(
    list => set(members, list.members),
    error => console.debug('the members could not be read', error)
  )
})

/** Follows the node while the page is visible, and reconnects when the node was gone. */
export async function follow(): Promise<void> {
  tabs.onmessage = ({ data }) => {
    if (data !== 'opened') onNews(data.id, data.event)
    // Events may have been missed while no tab had a stream.
    else if (!document.hidden && session.value === 'open')
      refresh().catch(error => console.debug('the state could not be read after a handover', error))
  }
  let wasHidden = false
  for (let pauseMs = FIRST_PAUSE_MS; session.value !== 'closed'; ) {
    while (document.hidden)
      await new Promise(resolve => document.addEventListener('visibilitychange', resolve, { once: true }))
    const over = new AbortController()
    const { signal } = over
    let isLeft = false
    const leave = (): void => {
      isLeft = true
      over.abort()
    }
    // Browsers open only six connections to a host, for all tabs together.
    document.addEventListener('visibilitychange', () => document.hidden && leave(), { signal })
    const read = async (): Promise<void> => {
      await refresh()
      if (signal.aborted) return
      if (connectionState.value === 'gone') wasStopped.value = false
      connectionState.value = 'there'
      pauseMs = FIRST_PAUSE_MS
    }
    // The state is read once the stream is open, so that no event falls between them.
    const lead = (held: AbortSignal): Promise<unknown> => {
      const { promise: opened, resolve: onOpen } = Promise.withResolvers<void>()
      void opened.then(() => tabs.postMessage('opened'))
      return Promise.all([listen(held, wasHidden, onOpen), opened.then(read)])
    }
    try {
      await inOneTab(lead, read, signal)
    } catch (error) {
      if (error instanceof ApiError && error.code === 'not-authorised') return
      if (!isLeft) console.debug('the event stream failed', error)
    } finally {
      over.abort()
    }
    wasHidden ||= isLeft
    if (isLeft) continue
    connectionState.value = 'gone'
    await pause(pauseMs)
    pauseMs = Math.min(MAX_PAUSE_MS, pauseMs * 2)
  }
}

/** Runs `lead` once no other tab does; a tab that has to wait runs `meanwhile`. */
async function inOneTab(
  lead: (held: AbortSignal) => Promise<unknown>,
  meanwhile: () => Promise<void>,
  signal: AbortSignal
): Promise<unknown> {
  for (let isWaiting = false; ; ) {
    const held = await tryLock(STREAM_LOCK, CLAIM_MS, signal)
    if (held === undefined) {
      await Promise.all([untilRetry(STREAM_LOCK, signal), isWaiting || meanwhile()])
      isWaiting = true
      continue
    }
    try {
      return await lead(held)
    } catch (error) {
      if (!held.aborted) throw error
      isWaiting = false
    }
  }
}

/** Resumes where the last stream ended. */
async function listen(signal: AbortSignal, wasHidden: boolean, onOpen: () => void): Promise<void> {
  // A saved search may have matched while the tab was hidden, before any event gave it an id to resume from.
  const isReplay = lastId === undefined && wasHidden
  const since = isReplay ? 0 : lastId
  const headers: Record<string, string> = since === undefined ? {} : { 'last-event-id': `${since}` }
  for await (const { id, data: event } of stream('GET /events', { headers, signal, onOpen })) {
    if (isReplay && event.type === 'want:matched' && event.at < performance.timeOrigin) continue
    tabs.postMessage({ id, event })
    onNews(id, event)
  }
}

/** Applies a response. It may be older than events that have overtaken it, so those are applied again. */
async function applyResponse<Response>(
  request: Promise<Response>,
  apply: (response: Response) => void
): Promise<Response> {
  const events: NodeEvent[] = []
  overtaking.add(events)
  const response = await request.finally(() => overtaking.delete(events))
  batch(() => {
    apply(response)
    events.forEach(updateState)
  })
  return response
}

/** Reads all that events only tell changes of. */
export async function refresh(): Promise<void> {
  const set = newestSetter()
  const state = Promise.all([
    callApi('GET /status'),
    callApi('GET /peers'),
    callApi('GET /shares'),
    callApi('GET /downloads'),
    callApi('GET /uploads'),
    isAdmin.value ? callApi('GET /follows') : { follows: [] }
  ])
  await applyResponse(state, ([newStatus, newPeers, newShares, newDownloads, newUploads, newFollows]) => {
    set(status, newStatus)
    set(peers, newPeers.peers)
    set(shares, newShares.shares)
    if (downloadIndex.peek().byId.size > 0) newDownloads.downloads.forEach(noteFinished)
    set(downloadIndex, { byId: new Map(newDownloads.downloads.map(each => [each.id, each])) })
    set(uploads, newUploads.uploads)
    set(follows, newFollows.follows)
    replicaChanges.value++
    sendChanges.value++
    folderChanges.value++
    arrivalChanges.value++
  })
  watchUploads()
}

function onNews(id: number | undefined, event: NodeEvent): void {
  lastId = id
  queue.push(event)
  if (queue.length === 1) setTimeout(draw, TOGETHER_MS)
}

function draw(): void {
  const news = queue
  queue = []
  let isNetNews = false
  batch(() => {
    for (const event of news) {
      // The status warns of shares that are missing, replaced, or withheld on an untrusted network.
      if (event.type.startsWith('share:')) isNetNews = true
      for (const events of overtaking) events.push(event)
      updateState(event)
      if (event.type === 'catalogue:changed') catalogChanges.dispatchEvent(new Event(event.provider))
      if (event.type === 'want:matched') wantMatches.value = [...wantMatches.value, event].slice(-20)
      else if (event.type === 'replica:updated') replicaChanges.value++
      else if (event.type === 'sends:changed' || event.type === 'offers:changed') sendChanges.value++
      else if (event.type === 'arrivals:changed') arrivalChanges.value++
      else if (event.type === 'group-folders:changed') folderChanges.value++
      else if (event.type === 'group:changed') {
        groupChanges.value++
        folderChanges.value++
        isNetNews = true
      } else if (event.type === 'node:restarted')
        refresh().catch(error => console.debug('the state could not be read after a restart', error))
      else if (event.type === 'upload:began') watchUploads(true)
      else if (/^(peer|neighbour|catalogue):/.test(event.type)) isNetNews = true
    }
  })
  if (isNetNews) refreshNetworkSoon()
}

function updateState(event: NodeEvent): void {
  if (event.type === 'download:updated' && event.removed) forget(event.download.id)
  else if (event.type === 'download:updated') tell(event.download)
  else if (event.type === 'share:added' || event.type === 'share:updated')
    shares.value = withItem(shares.value, event.share)
  else if (event.type === 'share:removed') shares.value = shares.value.filter(({ id }) => id !== event.id)
  else if (event.type === 'group:changed') status.value &&= { ...status.value, group: event.group }
  else if (event.type === 'follow:updated')
    follows.value = event.removed
      ? follows.value.filter(({ id }) => id !== event.follow.id)
      : withItem(follows.value, event.follow)
}

/** In a large network somebody always comes or shares something. */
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
        // Reconnecting reads them anyway.
        if (connectionState.value === 'there') refreshNetworkSoon()
      })
    },
    Math.max(0, networkAt + NETWORK_MS - Date.now())
  )
}

async function refreshNetwork(): Promise<void> {
  const set = newestSetter()
  await applyResponse(
    Promise.all([callApi('GET /status'), callApi('GET /peers')]),
    ([newStatus, newPeers]) => {
      set(status, newStatus)
      set(peers, newPeers.peers)
    }
  )
}

/** No event tells each block that goes out, so while some do, and somebody looks, the list is read again. */
function watchUploads(begins = false): void {
  const isSending = begins || uploads.value.some(({ state }) => state === 'sending' || state === 'waiting')
  if (!isSending || asking !== undefined) return
  asking = setTimeout(async () => {
    asking = undefined
    if (connectionState.value !== 'there') return
    if (document.hidden)
      return document.addEventListener('visibilitychange', () => watchUploads(true), { once: true })
    try {
      const set = newestSetter()
      set(uploads, (await callApi('GET /uploads')).uploads)
      watchUploads()
    } catch (error) {
      console.debug('the uploads could not be read', error)
      watchUploads(true)
    }
  }, MOVING_MS)
}

/** What people call a peer; four letters of its id when nobody said. */
export function shownName({
  peerId,
  nickname
}: {
  peerId: string
  nickname?: string | null | undefined
}): string {
  return nickname || peerId.slice(-4)
}

export function nameOf(peer: string): string {
  if (peer === status.value?.peerId) return status.value.nickname
  const isIt = ({ peerId }: { peerId: string }): boolean => peerId === peer
  return shownName(
    peers.value.find(isIt) ?? devices.value.find(isIt) ?? { peerId: peer, nickname: lastNames.get(peer) }
  )
}

export function isOnline(peer: string): boolean {
  return peer === status.value?.peerId || peers.value.some(({ peerId }) => peerId === peer)
}

/** The founder switches the group's Internet option; another member answers for this node. */
export async function setInternet(on: boolean): Promise<void> {
  await callApi('PUT /group/internet', { body: { on } })
  await refreshNetwork()
}

export async function download(
  target: string,
  { signal, ...options }: { signal?: AbortSignal } & Omit<GetRequest, 'target'> = {}
): Promise<Download> {
  const body = { target, ...options }
  return await applyResponse(callApi('POST /downloads', { body, signal }), tellRequested)
}

/** One request for all items, which the node completes even if the page is closed. */
export async function downloadAll(items: BatchItem[]): Promise<Batch> {
  const request = callApi('POST /downloads/batch', { body: { items } })
  return await applyResponse(request, ({ downloads }) => downloads.forEach(tellRequested))
}

export async function followFolder(target: string, only?: string[]): Promise<Follow> {
  return await applyResponse(callApi('POST /follows', { body: { target, only } }), added => {
    follows.value = withItem(follows.value, added)
  })
}

/** The download writes to a followed folder. Once it has finished, the node refuses to remove it. */
export function isFollowed({ path }: Download): boolean {
  return follows.value.some(follow => follow.path === path)
}

/** The latest finished update of a follow. */
export function versionOf(followId: string): Download | undefined {
  const path = follows.value.find(({ id }) => id === followId)?.path
  return downloads.value.findLast(download => download.state === 'done' && download.path === path)
}

export async function pauseOrResume(id: string, verb: 'pause' | 'resume'): Promise<void> {
  await applyResponse(callApi(`POST /downloads/:id/${verb}`, { params: { id } }), tell)
}

export async function pauseOrResumeAll(verb: 'pause' | 'resume'): Promise<void> {
  await applyResponse(callApi(`POST /downloads/${verb}`), all => all.downloads.forEach(tell))
}

export async function startNext(id: string): Promise<void> {
  await applyResponse(callApi('POST /downloads/:id/resume', { params: { id }, query: { first: true } }), tell)
}

export async function cancel(id: string): Promise<void> {
  await callApi('DELETE /downloads/:id', { params: { id } })
  forget(id)
}

export async function clearFinished(): Promise<void> {
  await applyResponse(callApi('POST /downloads/clear'), cleared => {
    for (const { id } of cleared.downloads) forget(id)
  })
}

function tellRequested(download: Download): void {
  // A cleared download returns when it is requested again.
  if (download.state === 'done') {
    removed.delete(download.id)
    downloadIndex.peek().byId.delete(download.id)
  }
  tell(download)
}

/** Adds or updates a download. */
function tell(download: Download): void {
  if (removed.has(download.id)) return
  noteFinished(download)
  downloadIndex.value = { byId: downloadIndex.peek().byId.set(download.id, download) }
}

function noteFinished(download: Download): void {
  if (download.state === 'done' && downloadIndex.peek().byId.get(download.id)?.state !== 'done')
    for (const name of namesOfDownload(download)) finishedAt.set(name, Date.now())
}

function forget(id: string): void {
  const { byId } = downloadIndex.peek()
  removed.add(id)
  if (byId.delete(id)) downloadIndex.value = { byId }
}

function withItem<Item extends { id: string }>(items: readonly Item[], item: Item): readonly Item[] {
  const at = items.findIndex(({ id }) => id === item.id)
  return at < 0 ? [...items, item] : items.with(at, item)
}

/** Ends early when the network or the tab is back. */
function pause(ms: number): Promise<void> {
  return new Promise(resolve => {
    const over = new AbortController()
    const end = (): void => {
      over.abort()
      clearTimeout(timer)
      resolve()
    }
    const timer = setTimeout(end, ms)
    addEventListener('online', end, { signal: over.signal })
    document.addEventListener('visibilitychange', end, { signal: over.signal })
  })
}
