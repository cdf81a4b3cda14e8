/**
 * What a node can be asked, by the library, the HTTP API and the CLI alike. The shapes here are the JSON of all three.
 */

import type { FileResult, FolderResult, ResultRow, SessionEvent as SearchEvent } from '../../search/index.ts'
import type { Entry, ListedEntry } from '../../wire/entry.ts'
import type { AccessApi } from './access-shapes.ts'
import type { Arrival } from './arrival-shapes.ts'
import type { Batch, BatchItem } from './batch-shapes.ts'
import type { FollowsApi } from './follow-shapes.ts'
import type { GroupFoldersApi } from './group-folder-shapes.ts'
import type { GroupApi, GroupTrashApi } from './group-shapes.ts'
import type {
  BrowseSummary,
  Listing,
  ListingRequest,
  News,
  SelectedFile,
  Selection,
  ThumbnailQuery,
  ThumbnailResult
} from './listing-shapes.ts'
import type { OffersApi } from './offer-shapes.ts'
import type { ReceiveEvent, ReceiveRequest } from './receive-shapes.ts'
import type {
  HandOverEvent,
  PutEvent,
  Replica,
  Replicas,
  RestoreEvent,
  RestoreRequest
} from './replica-shapes.ts'
import type {
  AggregateRequest,
  GetRequest,
  HandOverRequest,
  PutRequest,
  ResumeOptions,
  SearchQuery,
  SendRequest,
  WantOptions,
  WatchRequest
} from './requests.ts'
import type { SettingsApi } from './setting-shapes.ts'
import type {
  AggregateAnswer,
  Audience,
  Contact,
  DhtPeer,
  DhtTable,
  DoctorCheck,
  Download,
  DropEvent,
  GetEvent,
  LinkView,
  NamedValue,
  NodeEvent,
  Peer,
  Ring,
  SendEvent,
  Served,
  Share,
  SharedDrop,
  SharePreview,
  Stats,
  Status,
  Upload,
  Want
} from './shapes.ts'

export type {
  CoverageTotals as Coverage,
  Gap,
  GapReason,
  HitRow as Hit,
  RowProvider as Provider,
  SearchStage,
  StageReport
} from '../../search/index.ts'
export type { Visit } from '../../wire/search-message.ts'
export type { AccessApi, Block, Lan } from './access-shapes.ts'
export type { Arrival } from './arrival-shapes.ts'
export type { Batch, BatchItem } from './batch-shapes.ts'
export type { Follow, FollowRequest, FollowsApi } from './follow-shapes.ts'
export type { GroupFolder, GroupFoldersApi } from './group-folder-shapes.ts'
export type {
  Group,
  GroupApi,
  GroupMember,
  GroupPreview,
  Invitation,
  JoinedGroup,
  Stranded,
  SwitchOptions
} from './group-shapes.ts'
export type {
  Listing,
  ListingItem,
  ListingRequest,
  News,
  Selection,
  ThumbnailQuery,
  ThumbnailResult
} from './listing-shapes.ts'
export type { Offer, OfferList, OfferSender, OffersApi } from './offer-shapes.ts'
export type { ReceiveEvent, ReceiveRequest } from './receive-shapes.ts'
export type {
  HandOverEvent,
  LeftOut,
  PutEvent,
  Replica,
  Replicas,
  RestoreEvent,
  RestoreRequest
} from './replica-shapes.ts'
export type {
  AggregateRequest,
  GetRequest,
  HandOverRequest,
  OnExists,
  PutRequest,
  SearchQuery,
  SearchRequest,
  SearchStrategy,
  SendRequest,
  WantOptions,
  WatchRequest
} from './requests.ts'
export type { SettingValue, SettingView } from './setting-shapes.ts'
export type {
  AggregateAnswer,
  AggregateOperation,
  Audience,
  Contact,
  DhtPeer,
  DhtTable,
  DoctorCheck,
  Download,
  DownloadSource,
  DownloadState,
  DropEvent,
  FailedLinkView,
  GetEvent,
  HashProgress,
  LinkView,
  NamedValue,
  NodeEvent,
  OpenSend,
  Peer,
  PeerPath,
  ReachView,
  RenamedFile,
  Ring,
  SendEvent,
  SendProgress,
  Served,
  Share,
  SharedDrop,
  ShareError,
  SharePreview,
  Stats,
  Status,
  TransferRates,
  UpdateReport,
  Upload,
  WaitingFile,
  Want,
  WantMatch
} from './shapes.ts'
export type { FileResult, FolderResult, ResultRow, SearchEvent, SelectedFile, SettingsApi }

export interface ContentRequest {
  /** A cid, a link, a code, an address of IPFS such as `/ipfs/CID`, a row of the last search, `PEER/PATH` or a name. */
  target: string
  /** How long to wait for a source, ms: at first, and whenever there is none. */
  timeoutMs?: number | undefined
  /** Neither keeps nor shares a file that has to be fetched. */
  preview?: boolean | undefined
  /** With `preview`: fetches only the blocks that are read, if a known provider serves them at once. */
  sparse?: boolean | undefined
  /** With `preview`: the blocks that are read get no priority over other downloads. */
  ahead?: boolean | undefined
}

/** A file that can be read by position, also while it is still being fetched. */
export interface Content {
  cid: string
  name: string
  size: number
  mime: string
  /** Verified bytes from `start` up to `end`, in order. What is not here yet is waited for. */
  read(range?: { start?: number; end?: number }): AsyncIterable<Uint8Array>
  /** Nobody reads any more: a download that was begun for readers only is paused. Safe to call twice. */
  close(): void
}

/** A file by its bytes. */
export interface FileToAdd {
  /** Its name, with folders before it. */
  path: string
  /** A chunk is not used after the next one is requested. */
  bytes: AsyncIterable<Uint8Array>
  /** When it is known: then no other number of bytes is taken. */
  size?: number | undefined
}

export interface AddedFile {
  /** Where it lies now. */
  path: string
  size: number
}

/** An event with its place in the stream, for replay: ids grow by one. */
export interface NumberedEvent {
  id: number
  at: number
  event: NodeEvent
}

/** Of a request that lists numbered rows, or that may name one. */
export interface AskOptions {
  signal: AbortSignal
  /**
   * The terminal that a person asks from: a row's number means a row of its own last list. Empty for none, as in a script: then
   * it means the last list of all, and so it does without this field. `browse` numbers its rows only for who gives it.
   */
  terminal?: string | undefined
  /** `search` and `browse` leave out restricted shares. */
  publicOnly?: boolean | undefined
  /** `browse` uses the kept list of an offline member of the group. */
  offline?: boolean | undefined
}

export interface BrowseOptions extends AskOptions {
  /** With more files than this, only the first level is listed, and its folders have entries too. */
  collapseAbove?: number | undefined
  /** Filled in by the end of the list. */
  summary?: BrowseSummary | undefined
}

export interface SearchOptions extends AskOptions {
  /** Leaves out entries that match the query and are not wanted. They do not count towards the limit. */
  accepts?: ((entry: Entry) => boolean) | undefined
}

/** The DHT as this node sees it. */
export interface DhtApi {
  table(): DhtTable
  /** Asks others who is nearest to a PeerId, a cid or any text. */
  closest(key: string, options: { signal: AbortSignal }): Promise<DhtPeer[]>
  /** Asks others who is said to have a cid. */
  providers(cid: string, options: { signal: AbortSignal }): Promise<DhtPeer[]>
  ring(): Ring
}

/** Files that nodes keep for one another. */
export interface ReplicasApi {
  /** Shares something from where it lies, and has other nodes keep copies; the last event has fewer when nobody has room. */
  put(request: PutRequest, options: { signal: AbortSignal }): AsyncIterable<PutEvent>
  /** What others keep for this node, and this node for them. `isOwner: false` omits local paths and keys. */
  list(cid?: string, options?: { isOwner?: boolean }): Promise<Replicas>
  /** `target`: a cid, the PeerId of an author, or `all` that is kept for others. Gives what was dropped. */
  drop(target: string): Promise<Replica[]>
  /** Gives others copies of what would go with this node, before it leaves for good. */
  handOver(request: HandOverRequest, options: { signal: AbortSignal }): AsyncIterable<HandOverEvent>
  /** Gets the list of own puts back from the holders, and downloads all of them. */
  restore(request: RestoreRequest, options: { signal: AbortSignal }): AsyncIterable<RestoreEvent>
}

export interface DropShareOptions {
  to: Audience
  /** The account that dropped the files. */
  account?: string | undefined
  signal: AbortSignal
}

/** Uploaded files that stay private until they are shared or sent. */
export interface DropsApi {
  /** Yields the id of a new drop. When `signal` aborts, whatever was not shared is deleted. */
  open(options: { signal: AbortSignal }, resume?: string): AsyncIterable<DropEvent>
  /** `item`: path of the top-level file or folder, for `send`. */
  add(id: string, file: FileToAdd, options: { signal: AbortSignal }): Promise<AddedFile & { item: string }>
  /** Makes a share of each top-level file or folder. */
  share(id: string, options: DropShareOptions): Promise<SharedDrop>
  /** Paths of the files and folders that an account dropped or uploaded, and that are still shared. */
  sharedBy(account: string): Promise<string[]>
}

/** The calls whose result depends on the account that makes them. */
export type GuestApi = Pick<
  NodeApi,
  | 'status'
  | 'doctor'
  | 'events'
  | 'shares'
  | 'link'
  | 'entriesOf'
  | 'addFile'
  | 'search'
  | 'browse'
  | 'list'
  | 'selectFiles'
  | 'thumbnail'
  | 'news'
  | 'clearDownloads'
  | 'get'
  | 'getBatch'
  | 'watchDownload'
  | 'openContent'
  | 'downloads'
  | 'pause'
  | 'resume'
  | 'cancel'
  | 'uploads'
  | 'wants'
  | 'addWant'
  | 'removeWant'
>

export interface NodeApi {
  readonly dht: DhtApi
  readonly replicas: ReplicasApi
  readonly drops: DropsApi
  readonly offers: OffersApi
  /** The node as an account without administrator rights sees it: public content, shares, and what that account brought. */
  asGuest(account: string): GuestApi
  readonly access: AccessApi
  readonly follows: FollowsApi
  readonly groupFolders: GroupFoldersApi
  readonly groupTrash: GroupTrashApi
  readonly group: GroupApi
  readonly settings: SettingsApi
  /** Applies saved settings. Downloads resume; sends and other running calls end. Event streams continue. */
  restart(): Promise<void>
  status(): Status
  stats(): Stats
  doctor(options: { signal: AbortSignal }): Promise<DoctorCheck[]>

  shares(): Share[]
  /**
   * Adds a share, or tells why not (NodeError `bad-input`). Resolves before hashing is done. `secrets`: also what looks like a
   * secret, such as a private key. `withPrivate`: also private downloads; inside an existing share, it releases those at `path`.
   * `includeReceived`: whether the share, new or existing, publishes the files that are received from now on.
   * `tags`: whether its music is also found by artist, album and title.
   */
  share(
    path: string,
    options?: {
      to?: Audience
      secrets?: boolean
      withPrivate?: boolean
      includeReceived?: boolean
      tags?: boolean
    }
  ): Promise<Share>
  /** `target`: id or path of a share. */
  unshare(target: string): Promise<Share>
  /** Changes the audience of a share in one step, and nothing else about it. */
  setAudience(target: string, to: Audience): Promise<Share>
  /**
   * Continues a share, named by its id or former path, at a new path. It keeps its id, audience, links and followers.
   *
   * @param ifRelated - refuses a folder that has none of the share's files
   */
  moveShare(target: string, path: string, ifRelated?: boolean): Promise<Share>
  /** Starts fetching the files that followers have kept of a restored share. `Share.kept` ends when they are back. */
  recoverShare(target: string): Promise<Share>
  /** Declares the disk that was mounted at `path`, inside a share, gone for good: followers delete its files. */
  forgetDisk(path: string): Promise<Share>
  /**
   * After a restore, or damage to the list of private downloads: publishes the files that were withheld for that reason.
   * It first waits for a scan, and reports each file that it publishes.
   *
   * @param replaced - a share whose top folder was replaced: publishes only its deletions instead
   * @param scope - confirms only this share: its withheld files, or else its deletions
   */
  confirmShares(replaced?: string, scope?: string, options?: { signal: AbortSignal }): Promise<Share[]>
  /** What this node serves besides its shares. */
  served(): Promise<Served>
  /** Looks for changes in one share or in all. Resolves when they are hashed. */
  scan(id: string | undefined, options: { signal: AbortSignal }): Promise<Share[]>
  /** What sharing a folder would offer, and what not and why; offers nothing. */
  previewShare(
    path: string,
    options: { signal: AbortSignal; secrets?: boolean; withPrivate?: boolean }
  ): AsyncIterable<SharePreview>
  /** Stops hashing until `resumeHashing`, or until the node starts again. */
  pauseHashing(): Share[]
  resumeHashing(): Share[]
  /** `target`: a cid, or the path of something shared. Throws NodeError `not-found`, or `conflict` when it is not hashed yet. */
  link(target: string): Promise<LinkView>
  /** Every public entry in the catalog that has this cid. A search reports only one of their names. */
  entriesOf(cid: string): Entry[]
  /** Own entries. */
  entries(): Entry[]
  /** Keeps a file among the downloads, and shares it. It is there whole, or not at all. */
  addFile(file: FileToAdd, options: { signal: AbortSignal }): Promise<AddedFile>
  /**
   * Sends files and folders to whoever gets them with the code that comes first, until they have arrived there, or until `signal`
   * aborts. Nothing of it is announced, and nobody else can have it. With `to`, they are offered to that device of the group alone.
   */
  send(request: SendRequest, options: { signal: AbortSignal }): AsyncIterable<SendEvent>
  /** Opens an unencrypted upload page for browsers on the LAN, until `signal` aborts. The files are not shared. */
  receive(request: ReceiveRequest, options: { signal: AbortSignal }): AsyncIterable<ReceiveEvent>
  /** The latest downloads, updates of followed folders and uploads from browsers, newest first. */
  arrivals(): Arrival[]

  search(request: SearchQuery, options: SearchOptions): AsyncIterable<SearchEvent>
  /** What a peer offers, sorted by path. `peer` may also be `PEER/PATH`, or any other target that names a folder. */
  browse(peer: string, options: BrowseOptions): AsyncIterable<ListedEntry>
  /** One page of a folder of a peer, of this node's shares, or of a finished download. */
  list(request: ListingRequest, options: AskOptions): Promise<Listing>
  /** Every file at or below some items of such a folder. */
  selectFiles(selection: Selection, options: AskOptions): Promise<SelectedFile[]>
  /** A small JPEG of a picture, of a track's cover, or of a folder's cover. One from a peer is not verified. */
  thumbnail(query: ThumbnailQuery, options: AskOptions): Promise<ThumbnailResult>
  /** The folders that the connected peers have shared most recently. */
  news(options: AskOptions): Promise<News>

  /** Starts a download or joins an unfinished one, and tells its progress until it is done. Throws NodeError when it fails. */
  get(request: GetRequest, options: AskOptions): AsyncIterable<GetEvent>
  /**
   * Queues downloads in order, and resolves without waiting for them. An item that fails does not stop the others. Row numbers refer
   * to the list at the time of the call; if it lacks the highest, nothing is queued (NodeError `bad-input`).
   */
  getBatch(items: readonly BatchItem[], options: AskOptions): Promise<Batch>
  /** The events of `get` for an existing download. Without `timeoutMs`, it waits for a source indefinitely. */
  watchDownload(id: string, request: WatchRequest, options: { signal: AbortSignal }): AsyncIterable<GetEvent>
  downloads(): Download[]
  pause(id: string): Promise<Download>
  resume(id: string, options?: ResumeOptions): Promise<Download>
  /** Hides the finished downloads, and returns them. They stay shared, and can still be updated. */
  clearDownloads(): Promise<Download[]>
  /** Ends an unfinished download and deletes its part file; a finished one leaves the list, its file stays. */
  cancel(id: string): Promise<Download>
  uploads(): Upload[]
  /** Opens a file of this node, or begins to fetch it. Throws NodeError when nobody has it in time, and for folders. */
  openContent(request: ContentRequest, options: AskOptions): Promise<Content>

  wants(): Want[]
  addWant(text: string, options?: WantOptions): Promise<Want>
  removeWant(id: string): Promise<Want>

  /** All values of this node, or those under one name. */
  values(name?: string): NamedValue[]
  /** Adds all or none; gives what was added. `name`: `value` when undefined. Throws NodeError `bad-input`. */
  addValues(name: string | undefined, values: readonly string[]): Promise<NamedValue[]>
  /** Removes each value once, or all under the name; none when one is not there (NodeError `not-found`). */
  removeValues(name: string | undefined, values: readonly string[] | 'all'): Promise<NamedValue[]>
  /** Asks all nodes that can be reached. An incomplete answer is an answer: it names the links that failed. */
  aggregate(request: AggregateRequest, options: { signal: AbortSignal }): Promise<AggregateAnswer>

  peers(): Peer[]
  /** `address`: a multiaddr with or without PeerId. */
  connect(address: string, options: { signal: AbortSignal }): Promise<Contact>
  /** `peer`: PeerId, or `nick~7f3k`. */
  disconnect(peer: string): Promise<Contact>

  /** Events from now on, or those after `sinceId` that are still remembered. Ends when `signal` aborts. */
  events(options: { signal: AbortSignal; sinceId?: number }): AsyncIterable<NumberedEvent>

  /** Says goodbye to the network, then stops the node. With `keep`, the members of its group keep its list of files. */
  leave(options?: { keep?: boolean | undefined }): Promise<void>
}
