import { basename } from 'node:path'
import type { Entry, ListedEntry } from '../wire/entry.ts'
import { below, byPath } from './announce/browse.ts'
import type {
  AccessApi,
  AddedFile,
  AggregateAnswer,
  AggregateRequest,
  Arrival,
  AskOptions,
  Audience,
  Contact,
  Content,
  DhtApi,
  DoctorCheck,
  Download,
  DropsApi,
  FileToAdd,
  FollowsApi,
  GetEvent,
  GetRequest,
  GroupApi,
  GroupFoldersApi,
  GuestApi,
  Hit,
  LinkView,
  Listing,
  ListingRequest,
  NamedValue,
  NodeApi,
  NumberedEvent,
  Peer,
  ReceiveEvent,
  ReceiveRequest,
  ReplicasApi,
  SearchEvent,
  SearchOptions,
  SearchQuery,
  SelectedFile,
  Selection,
  SendEvent,
  SendRequest,
  Served,
  SettingsApi,
  Share,
  SharePreview,
  Stats,
  Status,
  Upload,
  Want,
  WantOptions
} from './api/api.ts'
import { NodeError } from './api/errors.ts'
import { MAX_LISTED_ROWS } from './api/limits.ts'
import type { ReadRequest } from './api/requests.ts'
import { checkMultiaddr, EXAMPLE_ADDRESS } from './api/typed-values.ts'
import { openContent } from './download/content-reader.ts'
import { GuestNode } from './guests/guest-node.ts'
import type { NodeParts } from './node-parts.ts'
import { NodeSummary } from './node-summary.ts'
import { OpenSends } from './open-sends.ts'
import { networkChecks } from './reach/network-checks.ts'
import { EncryptedFiles } from './replicas/encrypted-files.ts'
import { authorOf } from './replicas/replica-name.ts'
import { hitFolderRows } from './search/folder-rows.ts'
import type { ListedRows } from './search/listed-rows.ts'
import { withoutLink } from './search/search-request.ts'
import { refuseSecrets } from './secrets.ts'
import { isInside } from './share/share-refusals.ts'
import { checkedTarget, type Targets } from './targets.ts'

const ADDRESS_EXAMPLE = '/ip4/192.168.1.5/tcp/4801/p2p/12D3KooW…'

export class P2pNode implements NodeApi {
  readonly #guests = new Map<string, GuestApi>()
  readonly #openSends = new OpenSends(() => this.#parts.events.emit({ type: 'sends:changed' }))
  #parts: NodeParts
  #summary: NodeSummary

  constructor(parts: NodeParts) {
    this.#parts = parts
    this.#summary = this.#summaryOf(parts)
  }

  /** For the daemon: callers keep this object across a restart. */
  restartWith(parts: NodeParts): void {
    this.#parts = parts
    this.#summary = this.#summaryOf(parts)
    this.#guests.clear()
  }

  get access(): AccessApi {
    return this.#parts.access
  }

  get group(): GroupApi {
    return this.#parts.group
  }

  get dht(): DhtApi {
    return this.#parts.dht
  }

  get replicas(): ReplicasApi {
    return this.#parts.replicas
  }

  get drops(): DropsApi {
    return this.#parts.drops
  }

  get groupFolders(): GroupFoldersApi {
    return this.#parts.groupFolders
  }

  get follows(): FollowsApi {
    return this.#parts.follows
  }

  get settings(): SettingsApi {
    return this.#parts.settings
  }

  get #targets(): Targets {
    return this.#parts.targets
  }

  get #encrypted(): EncryptedFiles {
    const remember = async (link: string): Promise<void> => void (await this.#targets.resolve(link))
    return new EncryptedFiles({ ...this.#parts, remember })
  }

  #summaryOf(parts: NodeParts): NodeSummary {
    return new NodeSummary(parts, peer => parts.targets.nickname(peer) ?? peer)
  }

  restart(): Promise<void> {
    return this.#parts.restart()
  }

  asGuest(account: string): GuestApi {
    const guest = this.#guests.get(account) ?? new GuestNode(account, this, this.#parts)
    this.#guests.set(account, guest)
    return guest
  }

  status(): Status {
    return this.#summary.status()
  }

  stats(): Stats {
    return this.#summary.stats()
  }

  async doctor({ signal }: { signal: AbortSignal }): Promise<DoctorCheck[]> {
    const network = networkChecks(this.status(), this.#parts.reach.facts())
    return [...network, ...(await this.#parts.machine.run(signal))]
  }

  shares(): Share[] {
    return this.#parts.shares.list()
  }

  share(path: string, options: { to?: Audience } = {}): Promise<Share> {
    return this.#parts.shares.share(path, options)
  }

  unshare(target: string): Promise<Share> {
    return this.#parts.shares.unshare(target)
  }

  setAudience(target: string, to: Audience): Promise<Share> {
    return this.#parts.shares.setAudience(target, to)
  }

  forgetDisk(path: string): Promise<Share> {
    return this.#parts.shares.forgetDisk(path)
  }

  confirmShares(): Promise<Share[]> {
    return this.#parts.shares.confirm()
  }

  async served(): Promise<Served> {
    const replicas = this.#parts.shares.isOffline ? [] : (await this.replicas.list()).replicas
    const downloads = this.#parts.shares.reshares ? this.downloads() : []
    return {
      sends: this.#openSends.list(),
      copies: replicas.flatMap(({ isOwn, cid, name, size, author }) =>
        isOwn ? [] : { cid, name, size, author }
      ),
      downloads: downloads.filter(isPartlyServed).map(({ id, cid, name, size }) => ({ id, cid, name, size }))
    }
  }

  scan(id: string | undefined, options: { signal: AbortSignal }): Promise<Share[]> {
    return this.#parts.shares.scan(id, options)
  }

  previewShare(path: string, options: { signal: AbortSignal }): AsyncIterable<SharePreview> {
    return this.#parts.shares.preview(path, options)
  }

  pauseHashing(): Share[] {
    return this.#parts.shares.pauseHashing()
  }

  resumeHashing(): Share[] {
    return this.#parts.shares.resumeHashing()
  }

  link(target: string): Promise<LinkView> {
    return this.#targets.link(target)
  }

  entriesOf(cid: string): Entry[] {
    return this.#targets.entriesOf(cid)
  }

  entries(): Entry[] {
    return this.#parts.catalog.entries().filter(entry => authorOf(entry) === undefined)
  }

  addFile(file: FileToAdd, options: { signal: AbortSignal }): Promise<AddedFile> {
    return this.#parts.added.add(file, options)
  }

  send(request: SendRequest, options: { signal: AbortSignal }): AsyncIterable<SendEvent> {
    const events = this.#parts.sends.send(request, options)
    return this.#openSends.follow(events, basename(request.paths[0] ?? ''), options.signal)
  }

  receive(request: ReceiveRequest, options: { signal: AbortSignal }): AsyncIterable<ReceiveEvent> {
    return this.#parts.arrivals.watch(this.#parts.receives.receive(request, options))
  }

  arrivals(): Arrival[] {
    return this.#parts.arrivals.list()
  }

  async *search(
    request: SearchQuery,
    options: SearchOptions,
    listed: ListedRows = this.#parts.rows
  ): AsyncGenerator<SearchEvent> {
    const { searches } = this.#parts
    const after = request.after === 'last' ? listed.nextOf(options.terminal) : request.after
    const from = request.from === undefined ? undefined : this.#targets.peer(request.from)
    const events = searches.search({ ...request, after, from }, options)
    const rows = listed.begin(options.terminal, after)
    rows.noteSearch()
    const hits = new Map<number, Hit>()
    this.#parts.onUserWaits?.()
    try {
      for await (const event of events) {
        this.#parts.onUserWaits?.()
        if (event.type === 'done') {
          const folders = hitFolderRows(hits.values())
          for (const folder of folders) rows.set(folder.row, folder)
          if (event.next !== undefined) searches.skipRows(event.next, folders.length)
          rows.noteSearch(event)
        } else {
          if (event.row <= MAX_LISTED_ROWS) hits.set(event.row, event)
          const shown = event.providers.find(({ confirmed }) => confirmed) ?? event.providers[0]
          rows.set(event.row, { ...event, from: shown?.peerId })
          const peers = event.providers.map(({ peerId }) => peerId)
          const denied = event.providers.flatMap(provider => (provider.denied ? [provider.peerId] : []))
          this.#parts.finder.name(event.cid, peers, denied)
        }
        yield event
      }
    } finally {
      rows.saveSoon()
    }
  }

  async *browse(target: string, options: AskOptions, rows = this.#parts.rows): AsyncGenerator<ListedEntry> {
    const { terminal, ...asked } = options
    const { peer, path } = await this.#targets.place(target, { ...options, rows })
    const entries = byPath(below(path, this.#parts.entriesOfPeer(peer, asked)))
    yield* terminal === undefined ? entries : rows.number(entries, peer, terminal)
  }

  list(request: ListingRequest, options: AskOptions): Promise<Listing> {
    return this.#parts.listings.list(request, options)
  }

  selectFiles(selection: Selection, options: AskOptions): Promise<SelectedFile[]> {
    return this.#parts.listings.select(selection, options)
  }

  async *get(request: GetRequest, options: AskOptions): AsyncGenerator<GetEvent> {
    const { data, downloadsFolder, downloads, receiving } = this.#parts
    const { output } = request
    // With `overwrite` it could be our key.
    if (output !== undefined && isInside(data, output) && !isInside(downloadsFolder, output)) {
      const message = `${output} is inside the data folder of this node`
      throw new NodeError({ code: 'bad-input', field: 'output', reason: 'data-folder', message })
    }
    const { kind, text } = checkedTarget(request.target)
    if (kind === 'encrypted') return yield* this.#encrypted.get({ ...request, target: text }, options.signal)
    if (kind === 'code') return yield* receiving.get({ ...request, target: text }, options)
    const { gaps, ...target } = await this.#targets.resolve(request.target, { ...options, findsName: true })
    const entriesOf = (peer: string): AsyncIterable<ListedEntry> =>
      this.#parts.entriesOfPeer(peer, { signal: options.signal })
    for await (const event of downloads.get({ ...request, target, entriesOf }, options))
      yield gaps ? { ...event, gaps } : event
  }

  async openContent(request: ReadRequest, { signal, terminal, publicOnly }: AskOptions): Promise<Content> {
    const { holdings: own, self, mimeOf, downloads, previews } = this.#parts
    const typed = checkedTarget(request.target)
    const read = { ...request, target: typed.text }
    if (typed.kind === 'download') return await this.#parts.downloaded.open(typed, publicOnly === true)
    if (typed.kind === 'encrypted')
      return await this.#encrypted.open(read, inner => this.openContent(inner, { signal }))
    if (typed.kind === 'code') return await this.#parts.receiving.open(read, signal)
    const target = await this.#targets.resolve(request.target, { terminal, signal })
    const ports = {
      own,
      self,
      mimeOf,
      onRead: () => this.#parts.onUserWaits?.(),
      download: request.preview
        ? (request.sparse ? previews.readSparsely : previews.read).bind(previews)
        : downloads.read.bind(downloads)
    }
    return await openContent({ ...request, target }, ports, signal)
  }

  downloads(): Download[] {
    return this.#parts.downloads.list()
  }

  pause(id: string): Promise<Download> {
    return this.#parts.downloads.pause(id)
  }

  async resume(id: string): Promise<Download> {
    await this.#parts.receiving.reconnect(id)
    return await this.#parts.downloads.resume(id)
  }

  async cancel(id: string): Promise<Download> {
    const download = await this.#parts.downloads.cancel(id)
    this.#parts.events.emit({ type: 'download:updated', download, removed: true })
    return download
  }

  wants(): Want[] {
    return this.#parts.wants.list()
  }

  addWant(text: string, options: WantOptions = {}): Promise<Want> {
    return this.#parts.wants.add(withoutLink(text), options)
  }

  removeWant(id: string): Promise<Want> {
    return this.#parts.wants.remove(id)
  }

  values(name?: string): NamedValue[] {
    return this.#parts.values.list(name)
  }

  addValues(name: string | undefined, values: readonly string[]): Promise<NamedValue[]> {
    return this.#parts.values.add(name, values)
  }

  removeValues(name: string | undefined, values: readonly string[] | 'all'): Promise<NamedValue[]> {
    return this.#parts.values.remove(name, values)
  }

  aggregate(request: AggregateRequest, options: { signal: AbortSignal }): Promise<AggregateAnswer> {
    refuseSecrets('name', String(request.name ?? ''))
    return this.#parts.aggregates.aggregate(request, options)
  }

  uploads(): Upload[] {
    return this.#parts.uploads.list()
  }

  peers(): Peer[] {
    const { host, links, catalog } = this.#parts
    const neighbours = new Map(links.neighbours().map(({ peer, rttMs }) => [peer, rttMs]))
    return host.contacts().map(({ peer, address, direction, path, rttMs, since }) => ({
      peerId: peer,
      nickname: this.#targets.nickname(peer) ?? null,
      address,
      direction,
      neighbour: neighbours.has(peer),
      path,
      rttMs: neighbours.get(peer) ?? rttMs,
      since,
      files: catalog.filesOf(peer)
    }))
  }

  async connect(typed: string, { signal }: { signal: AbortSignal }): Promise<Contact> {
    // A host name goes to the DNS server.
    if (!/^\s*(\/|\w+:\/\/)/.test(typed)) refuseSecrets('address', typed)
    const address = checkMultiaddr('address', typed, EXAMPLE_ADDRESS)
    this.#checkAddress(address)
    try {
      const peerId = await this.#parts.supervisor.connect(address, signal)
      return { peerId, address }
    } catch (cause) {
      signal.throwIfAborted()
      const message = `cannot connect to ${address}: ${(cause as Error).message}`
      throw new NodeError({ code: 'unreachable', reason: 'connection-failed', message }, { cause })
    }
  }

  async disconnect(peer: string): Promise<Contact> {
    const peerId = this.#targets.peer(peer)
    const contact = this.#parts.host.contacts().find(candidate => candidate.peer === peerId)
    if (contact === undefined) {
      throw new NodeError({
        code: 'not-found',
        reason: 'peer-unreachable',
        message: `${peer} is not connected`
      })
    }
    await this.#parts.supervisor.disconnect(peerId)
    return { peerId, address: contact.address }
  }

  events(options: { signal: AbortSignal; sinceId?: number }): AsyncIterable<NumberedEvent> {
    return this.#parts.events.follow(options)
  }

  async leave(): Promise<void> {
    this.#parts.events.emit({ type: 'node:leaving' })
    await Promise.all([this.#parts.catalog.leave(), this.#parts.index.leave()])
    this.#parts.stopSoon()
  }

  #checkAddress(address: string): void {
    try {
      this.#parts.peerOf(address)
    } catch (cause) {
      const message = `${address} is not a multiaddr, such as ${ADDRESS_EXAMPLE}`
      throw new NodeError(
        { code: 'bad-input', field: 'address', reason: 'invalid-address', message },
        { cause }
      )
    }
  }
}

function isPartlyServed({ state, bytesDone, restricted, decrypted }: Download): boolean {
  return ['finding', 'downloading', 'verifying'].includes(state) && bytesDone > 0 && !restricted && !decrypted
}
