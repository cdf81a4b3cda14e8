/**
 * What a download fetches, for whom, from where, and what happens to the result.
 */

import type { PeerKey } from '../../base/ports.ts'
import type { Reason } from '../../base/reasons.ts'
import type { Entry } from '../../wire/entry.ts'
import type { DownloadSource, GetRequest, OnExists, RenamedFile, UpdateReport } from '../api/api.ts'

/** A file or folder in a peer's list, whatever its content is by now. */
export interface RemotePath {
  peer: PeerKey
  path: string
  /** The path with the id of its share, once the peer has told it. */
  pinned?: string | undefined
  isFolder?: boolean | undefined
  /** An account has requested it. */
  publicOnly?: true | undefined
  /** No destination was given for it. */
  isDefault?: boolean | undefined
}

/** A parsed link. Its addresses go to the provider finder. */
export interface DownloadTarget {
  /** Empty while the owner of `place` cannot be asked. */
  cid: string
  /** Untrusted text. Default: the cid. */
  name?: string | undefined
  /** Its owner offers it to some peers only. */
  restricted?: boolean | undefined
  /** The peer whose link, row or folder it is. */
  from?: PeerKey | undefined
  /** Of a folder that `from` shares: the id of the share, and the path inside it. */
  folder?: { share: string; path: string } | undefined
  /** It was asked for by its place, and not by its content. */
  place?: RemotePath | undefined
  /** The path under which the user has seen it. */
  listedAt?: string | undefined
  /** Where peers list it. */
  places?: Array<{ peer: PeerKey; path: string }> | undefined
}

/**
 * - `user`: listed, and runs until it is done
 * - `reader`: listed, and pauses when its last reader leaves
 * - `preview`: not listed, served or saved between runs
 * - `replica`: not listed, and yields to the others
 */
export type DownloadOwner = 'user' | 'reader' | 'preview' | 'replica'

/** `first`: other peers are tried only when these have delivered nothing for `patienceMs`. */
export type SourcePolicy = { only: PeerKey } | { first: PeerKey[]; patienceMs: number }

export interface DownloadRequest
  extends Omit<GetRequest, 'target'>,
    Pick<DownloadRecord, 'recovery' | 'selection' | 'offer' | 'account'> {
  target: DownloadTarget
  /** In place of `output`, whose meaning depends on what exists. */
  destination?: Destination
  /** Default: `user`. */
  owner?: DownloadOwner
  /** Default: any peer. */
  sources?: SourcePolicy | undefined
  /** The code of the send that offers it. */
  code?: string | undefined
  /** Decrypts the content. */
  key?: Uint8Array | undefined
  /** The copy of the follow that asks. */
  copy?: string | undefined
  /** Lists a peer, so that an update can tell downloads of the same name apart. */
  entriesOf?(peer: PeerKey, path: string): AsyncIterable<Pick<Entry, 'path' | 'cid'>>
}

/** One file to fetch: a whole download, or a file of a folder. */
export interface FileTask {
  /** Of the download. */
  id: string
  cid: string
  name: string
  /** The requested path of the result. */
  target: string
  onExists: OnExists
  sequential: boolean
  sourcePolicy?: SourcePolicy | undefined
  /** Peers known to have it when it was requested: a link names its source only once. */
  peers?: PeerKey[]
  /** Decryption key, kept until the download is done. */
  key?: Uint8Array | undefined
  /** Bytes; null until the manifest is known. */
  size: number | null
  /** Verified bytes when it was last saved. */
  bytesDone: number
  /** Contributions and bans of earlier runs. */
  sources: DownloadSource[]
}

/** A download as it is saved between runs. */
export type DownloadRecord = Readonly<RecordFields>

/** Only `DownloadItem` changes them. */
export interface RecordFields extends FileTask {
  owner: DownloadOwner
  /** Only `hold` is served to other peers, during the download and after it. */
  finish: 'hold' | 'keep-private' | 'decrypt'
  /** Where the result is: not `target` when that name was taken. */
  path: string | null
  isFolder?: boolean
  /** Its files in the index. An update continues the copy of the download that it replaces. Absent in records of released versions. */
  copy?: string | undefined
  /** Of a folder whose link names its author, share and path. */
  identity?: string | undefined
  places?: DownloadTarget['places']
  place?: RemotePath | undefined
  /** Its place had other content when it was requested. */
  changed?: boolean | undefined
  /** The directory below which it keeps its parent folders. */
  tree?: string | undefined
  /** Its directory did not exist before. */
  madeFolder?: boolean | undefined
  /** In the queue; the lowest starts first. Absent in records of released versions. */
  position?: number | undefined
  /** It is finished, and hidden from the list. */
  isCleared?: boolean | undefined
  /** Of an update: the copies that hold earlier versions. */
  replaces?: string[] | undefined
  /** The account that requested it. Absent for the node's owner and administrators. */
  account?: string | undefined
  /** Subfolders that would mix with an unrelated download: by their path in the source, the name that each gets instead. */
  apart?: Record<string, string> | undefined
  /** The exact names of the only files to fetch, directly inside the folder. */
  names?: string[] | undefined
  /** The folder that holds the files that a newer version replaced during the download. */
  trash?: string | undefined
  /** Patterns that select files of a folder. */
  only?: string[]
  /** It fetches files of a share back from its followers. They count as received privately only with `isPrivate`. */
  recovery?: { share: string; isPrivate: boolean } | undefined
  /** The cids of the only files and subfolders to fetch. It is not saved: a recovery repeats its request. */
  selection?: ReadonlySet<string> | undefined
  /** `only` excludes something. */
  filtered?: boolean
  /** Patterns of `only` that match nothing. */
  unmatched?: string[] | undefined
  /** The code of its send, kept until the sender has its receipt or has stopped. */
  code?: string | undefined
  /** The offer that was accepted. The download is cancelled if it exceeds that size. */
  offer?: { from: PeerKey; size: number } | undefined
  /** When the code was given, if that was after `createdAt`. */
  codeAt?: number | undefined
  /** Of an Internet code: the DHT that was named for it. */
  rendezvous?: string[] | undefined
  /** The source's name for it, when `target` has a portable form of that name. */
  sourceName?: string
  renamed?: RenamedFile[]
  /** Existing files that were kept instead of the downloaded ones. */
  skipped?: string[]
  /** It replaces an earlier download at `target`. */
  update?: { isConfirmed: boolean } | undefined
  updated?: UpdateReport | undefined
  /** Of a finished file: it was not there before. */
  wasWritten?: boolean | undefined
  state: 'unfinished' | 'paused' | 'done' | 'failed'
  error: string | null
  /** Of `error`. A stored record may hold a reason that this version does not know. */
  reason?: Reason | undefined
  /** ms since the epoch. */
  createdAt: number
  finishedAt: number | null
  /** Modification time of the finished file, to detect later edits. */
  mtimeMs: number | null
}

/** Where a request is saved, and under which name it is listed. */
export type Destination = Pick<DownloadRecord, 'name' | 'target' | 'sourceName' | 'tree' | 'apart'>

export function newRecord(
  id: string,
  request: DownloadRequest,
  destination: Destination,
  now: number
): DownloadRecord {
  const { target, owner = 'user', sources, key, onExists = 'rename', sequential, only } = request
  return {
    id,
    copy: request.copy ?? id,
    identity: identityOf(target),
    places: target.places,
    place: remotePathOf(request),
    cid: target.cid,
    ...destination,
    owner,
    sourcePolicy: sources,
    finish: key !== undefined ? 'decrypt' : target.restricted ? 'keep-private' : 'hold',
    key,
    code: request.code,
    ...(request.offer && { offer: request.offer }),
    ...(request.code !== undefined && request.rendezvous && { rendezvous: request.rendezvous }),
    path: null,
    // Otherwise the run would start by requesting all nodes of the root, to learn whether it is a file.
    ...(request.copy !== undefined && { isFolder: true }),
    onExists,
    sequential: sequential ?? (owner === 'reader' || owner === 'preview'),
    only,
    names: request.names,
    account: request.account,
    ...(request.recovery && { recovery: request.recovery, selection: request.selection }),
    update: updateOf(request),
    size: null,
    state: 'unfinished',
    error: null,
    bytesDone: 0,
    createdAt: now,
    finishedAt: null,
    mtimeMs: null,
    sources: []
  }
}

export function remotePathOf({
  target: { place },
  output,
  destination
}: DownloadRequest): RemotePath | undefined {
  return place && { ...place, isDefault: output === undefined && destination === undefined }
}

export function isSameRemotePath(a: RemotePath | undefined, b: RemotePath | undefined): boolean {
  if (a === undefined || a.peer !== b?.peer) return false
  return a.pinned && b.pinned ? a.pinned === b.pinned : a.path === b.path
}

/** The size of a folder is an estimate until its files have arrived. */
export function exceedsOffer({ offer, isFolder, size }: DownloadRecord, bytesDone = 0): boolean {
  return offer !== undefined && Math.max(bytesDone, isFolder ? 0 : (size ?? 0)) > offer.size
}

/** Whether the private ledger records its files. */
export function isReceivedPrivately({ finish, recovery }: DownloadRecord): boolean {
  return finish !== 'hold' && recovery?.isPrivate !== false
}

export function copyOf({ copy, id }: DownloadRecord): string {
  return copy ?? id
}

export function identityOf({ from, folder }: Pick<DownloadTarget, 'from' | 'folder'>): string | undefined {
  return from && folder && JSON.stringify([from, folder.share, folder.path])
}

export function updateOf({ update, yes }: DownloadRequest): DownloadRecord['update'] {
  return update ? { isConfirmed: yes === true } : undefined
}

/** Whether a finished update knows everything that an earlier one knew. Repeated updates would otherwise fill the list. */
export function isOutdatedBy(earlier: DownloadRecord, latest: DownloadRecord): boolean {
  if (earlier === latest || earlier.updated === undefined || latest.updated === undefined) return false
  return earlier.target === latest.target && earlier.copy === latest.copy
}

/** Whether a request for the same cid and path can join this download, or reuse its result. */
export function satisfiesRequest(
  record: DownloadRecord,
  { only, names, key, onExists, update }: DownloadRequest
): boolean {
  if (String(record.only ?? '') !== String(only ?? '')) return false
  if (JSON.stringify(record.names?.toSorted()) !== JSON.stringify(names?.toSorted())) return false
  if (key !== undefined || record.finish === 'decrypt')
    return key !== undefined && record.key !== undefined && Buffer.compare(key, record.key) === 0
  if (record.state !== 'done') return true
  // What is on disk now decides what an update has to do and to report.
  if (update || record.updated !== undefined) return false
  const isBeside = record.path !== record.target || record.renamed?.some(({ reason }) => reason === 'exists')
  return !(onExists === 'overwrite' && isBeside)
}
