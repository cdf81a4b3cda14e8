/**
 * What a node answers, each shape once: the types of the library, the JSON of the HTTP API and its OpenAPI come from here.
 * The shapes of a search are those of src/search.
 */

import * as z from 'zod'
import { followSchema } from './follow-shapes.ts'
import { groupSchema } from './group-shapes.ts'
import { reasonSchema } from './reason-shapes.ts'
import { gapSchema } from './search-shapes.ts'

const peerId = z.string()
/** ms since the epoch. */
const time = z.number()

/** How others reach this node. */
const reachSchema = z.object({
  /** `rendezvous`: members find it through a DHT, which needs the group's Internet option. */
  by: z.enum(['address', 'relay', 'rendezvous', 'lan']),
  /** In words. */
  detail: z.string(),
  /** Who called its public address last. */
  test: z.object({ peerId, at: time, succeeded: z.boolean() }).nullable(),
  /** What would make it better; null when nothing would. */
  advice: z.string().nullable(),
  /** The public address that the router forwards to this node, by UPnP or NAT-PMP. */
  mappedPort: z.object({ ip: z.string(), port: z.number() }).optional(),
  /** Bootstrap addresses without a connection; absent when there are none. */
  unreachedBootstrap: z.array(z.string()).optional()
})
export type ReachView = z.infer<typeof reachSchema>

export const statusSchema = z
  .object({
    peerId,
    nickname: z.string(),
    version: z.string(),
    /** Multiaddrs with PeerId that others can dial. */
    addresses: z.array(z.string()),
    data: z.string(),
    downloads: z.string(),
    /** Null in the open network. */
    group: groupSchema.nullable(),
    startedAt: time,
    peers: z.number(),
    neighbours: z.number(),
    shares: z.object({ count: z.number(), files: z.number(), bytes: z.number(), pending: z.number() }),
    catalogue: z.object({
      providers: z.number(),
      entries: z.number(),
      complete: z.boolean(),
      /** Providers of whom only a part is kept. */
      partial: z.number()
    }),
    dht: z.enum(['off', 'client', 'server']),
    reachability: z.enum(['lan', 'public']),
    reach: reachSchema,
    /** Limits, bytes/s; null: none. */
    rates: z.object({
      upload: z.number().nullable(),
      /** To each peer. */
      peerUpload: z.number().nullable(),
      download: z.number().nullable()
    }),
    /** What a person should know, one sentence each; empty when all is well. */
    warnings: z.array(z.string()),
    /** The same warnings, with their reasons. */
    warningDetails: z.array(z.object({ message: z.string(), reason: reasonSchema.optional() }))
  })
  .meta({ id: 'Status' })
export type Status = z.infer<typeof statusSchema>
export type TransferRates = Status['rates']

/** Why messages were dropped, by part and reason; bytes and messages sent, by protocol. */
export const statsSchema = z.record(z.string(), z.record(z.string(), z.number()))
export type Stats = z.infer<typeof statsSchema>

export const checkSchema = z
  .object({
    name: z.string(),
    ok: z.boolean(),
    /** What was seen and, when not ok, what to do. */
    detail: z.string(),
    reason: reasonSchema.optional()
  })
  .meta({ id: 'DoctorCheck' })
export type DoctorCheck = z.infer<typeof checkSchema>

export const peerSchema = z
  .object({
    peerId,
    nickname: z.string().nullable(),
    address: z.string(),
    direction: z.enum(['inbound', 'outbound']),
    neighbour: z.boolean(),
    path: z.enum(['lan', 'direct', 'relayed']),
    rttMs: z.number().nullable(),
    since: time,
    /** That it shares with everybody, once it has said so. */
    files: z.number().optional()
  })
  .meta({ id: 'Peer' })
export type Peer = z.infer<typeof peerSchema>
export type PeerPath = Peer['path']

export const contactSchema = z.object({ peerId, address: z.string() }).meta({ id: 'Contact' })
export type Contact = z.infer<typeof contactSchema>

const shareErrorSchema = z.object({
  path: z.string(),
  message: z.string(),
  reason: reasonSchema.optional(),
  /** With the reasons `ignored` and `possible-secret`: what matched, such as `hidden` or `a private key`. */
  rule: z.string().optional()
})
/** How hashing goes on, at the rates of late. */
const hashProgressSchema = z.object({
  bytesDone: z.number(),
  filesPerS: z.number(),
  bytesPerS: z.number(),
  /** Null while nothing moves. */
  etaS: z.number().nullable()
})

const waitingFileSchema = z.object({
  /** A file or folder inside the share. */
  path: z.string(),
  why: z.enum(['busy', 'hashing', 'unreadable', 'withheld', 'disk-missing']),
  /** It is marked as unavailable, and followers keep their copy. */
  wasPublished: z.boolean()
})
export type WaitingFile = z.infer<typeof waitingFileSchema>

export const shareSchema = z
  .object({
    id: z.string(),
    /** Path on this machine. Never told to a peer. */
    path: z.string(),
    name: z.string(),
    /** Who may see and fetch it. Only a share for all is announced. */
    to: z.union([z.enum(['all', 'lan']), z.array(peerId)]),
    /** Of the file or of the whole folder; null until all is hashed. */
    cid: z.string().nullable(),
    files: z.number(),
    bytes: z.number(),
    hashed: z.number(),
    pending: z.number(),
    errors: z.array(shareErrorSchema),
    /** Errors beyond those in `errors`. */
    moreErrors: z.number(),
    /** What the published folder lacks for now. Absent when nothing waits. */
    waiting: z.array(waitingFileSchema).optional(),
    /** Paths beyond those in `waiting`. */
    moreWaiting: z.number().optional(),
    /** Why some changes in it are noticed late; null when all is well. */
    /** Of `warning`. */
    reason: reasonSchema.optional(),
    warning: z.string().nullable(),
    /** What its owner may want to know of it, while nothing is wrong. */
    remarks: z.array(z.string()),
    /** `paused`: its folder is missing, or hashing was paused. */
    state: z.enum(['scanning', 'ready', 'paused']),
    /** Null when nothing is to be hashed. */
    progress: hashProgressSchema.nullable(),
    /** It publishes the files that are received from now on. */
    includeReceived: z.literal(true).optional(),
    /** Its music is also found by artist, album and title. */
    tags: z.literal(true).optional(),
    hasMusic: z.literal(true).optional(),
    /** It is mostly music, and its owner has not chosen whether to share tags. */
    suggestsTags: z.literal(true).optional(),
    /** Followers have files that it has lost. `files` is null if their number is not known. */
    kept: z.object({ files: z.number().nullable(), isFetching: z.boolean() }).optional(),
    /** It is a finished download. */
    reshared: z.literal(true).optional(),
    /** Only in the answer to a confirmation: the paths that it has published, or published as deleted. */
    confirmed: z.object({ published: z.array(z.string()), deleted: z.array(z.string()) }).optional(),
    /** Only in the answer to `unshare` or a narrower audience: no member of the group has received the withdrawal yet. */
    isStillListed: z.literal(true).optional(),
    /** Only in the answer to `unshare`: the config file still lists it, so it is public again at the next start. */
    configured: z.literal(true).optional()
  })
  .meta({ id: 'Share' })
export type Share = z.infer<typeof shareSchema>
export type Audience = Share['to']
export type ShareError = z.infer<typeof shareErrorSchema>
export type HashProgress = z.infer<typeof hashProgressSchema>

/** Something of a folder before it is shared. */
export const previewSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('file'), path: z.string(), size: z.number() }),
  z.object({ type: z.literal('ignored'), path: z.string(), reason: z.string() }),
  z.object({
    type: z.literal('refused'),
    path: z.string(),
    message: z.string(),
    reason: reasonSchema.optional()
  }),
  z.object({ type: z.literal('remark'), message: z.string() }),
  z.object({
    type: z.literal('done'),
    files: z.number(),
    bytes: z.number(),
    ignored: z.number(),
    refused: z.number()
  })
])
export type SharePreview = z.infer<typeof previewSchema>

/** A `p2p:` link and what it says. */
export const linkSchema = z
  .object({
    link: z.string(),
    cid: z.string(),
    name: z.string().nullable(),
    /** Bytes; null when nobody said. */
    size: z.number().nullable(),
    addresses: z.array(z.string()),
    /** The same link in letters, digits and `: / . _ - + =`: it needs no quotes in a shell, and nodes of 0.1.0 do not read it. */
    plainLink: z.string(),
    /** Of a shared folder: how many paths are unavailable. `cid` lacks them, so `get --update` would remove them. */
    unavailable: z.number().optional()
  })
  .meta({ id: 'Link' })
export type LinkView = z.infer<typeof linkSchema>

const renamedFileSchema = z.object({
  /** As the source calls it; inside a folder, its path there. */
  name: z.string(),
  /** Where it was saved. */
  path: z.string(),
  /** `exists`: another file has the name. `not-portable`: some file systems would reject it or confuse it with another. */
  reason: z.enum(['exists', 'not-portable'])
})
export type RenamedFile = z.infer<typeof renamedFileSchema>

/** Absolute paths. */
const updateReportSchema = z.object({
  added: z.number(),
  replaced: z.array(z.string()),
  removed: z.array(z.string()),
  /** Local files that were kept. `savedAs`: the new version; null when that no longer has the file. */
  conflicts: z.array(z.object({ path: z.string(), savedAs: z.string().nullable() })),
  /** Files that were edited here, and are the same in both versions. They were kept. */
  edited: z.array(z.string()).optional(),
  /** Files that only changed their path. */
  moved: z.array(z.object({ from: z.string(), to: z.string() })).optional(),
  /** The folder that holds the replaced and removed files. */
  trash: z.string()
})
export type UpdateReport = z.infer<typeof updateReportSchema>

export const downloadSchema = z
  .object({
    id: z.string(),
    /** Empty until the owner of a `PEER/PATH` has been reached. */
    cid: z.string(),
    name: z.string(),
    /** Null until the manifest is known. */
    size: z.number().nullable(),
    bytesDone: z.number(),
    /** Received, but not verified yet: parts of blocks that are on their way. */
    bytesPending: z.number().optional(),
    state: z.enum(['queued', 'finding', 'downloading', 'verifying', 'paused', 'done', 'failed']),
    rate: z.number(),
    etaS: z.number().nullable(),
    sources: z.array(
      z.object({
        peerId,
        /** Verified bytes it gave. */
        bytes: z.number(),
        /** Bytes/s, of late. */
        rate: z.number(),
        /** `banned: bad-block` and the like say why. */
        state: z.string(),
        /** Our place in its queue, from 1, while it is busy. */
        position: z.number().optional()
      })
    ),
    path: z.string(),
    error: z.string().nullable(),
    /** Of `error`. */
    reason: reasonSchema.optional(),
    /** While it is queued or has no source: up to three busy or offline peers that have it. */
    waitingFor: z.array(z.object({ peerId, nickname: z.string() })).optional(),
    /**
     * Why it waits. `source-busy`: its sources serve earlier downloads. `no-source`: no connected peer has it. `limit`: the node runs as
     * many downloads as it may. `same-path`: another download writes to its destination. `disk`: see `error`.
     * `playback`: it runs, but its source serves a reader first.
     */
    waitReason: z.enum(['source-busy', 'no-source', 'limit', 'same-path', 'disk', 'playback']).optional(),
    /** Once done: all its files were at their destination before this request. */
    alreadySaved: z.boolean().optional(),
    /** The folder that holds the files that a newer version replaced during the download. */
    trash: z.string().optional(),
    /** Names of the selected files, if only part of the folder is downloaded. */
    names: z.array(z.string()).optional(),
    /** Until it is done: the lowest starts first. */
    position: z.number().optional(),
    /** If it was requested as `PEER/PATH`. */
    place: z.object({ peerId, path: z.string(), isFolder: z.boolean() }).optional(),
    /** Its owner changed it after it was requested, and this is the new version. */
    changed: z.boolean().optional(),
    /** It is finished, but was no longer at `path` when a search last found it. */
    missing: z.boolean().optional(),
    /** It is a finished folder, but some of its files had been removed or changed when a search last found it. */
    incomplete: z.boolean().optional(),
    /** Of an unfinished file: 60 letters in its order, `2` for a piece that is here, `1` in part, `0` missing. */
    pieces: z.string().optional(),
    /** Once done: files and folders that were saved under another name. */
    renamed: z.array(renamedFileSchema).optional(),
    /** Once done: existing files that were kept, so that the source's versions were not saved. */
    skipped: z.array(z.string()).optional(),
    /** Once an update is done. */
    updated: updateReportSchema.optional(),
    /** Present once a source has shown that it is one. */
    isFolder: z.boolean().optional(),
    /** `only` excludes a part of the folder. */
    filtered: z.boolean().optional(),
    /** Patterns of `only` that match nothing. */
    unmatched: z.array(z.string()).optional(),
    /** `path` has the plaintext of what `cid` names. */
    decrypted: z.boolean().optional(),
    /** It came from a share for some peers: it is not offered to others from here. */
    restricted: z.boolean().optional(),
    /** The caller's account did not start it, and cannot pause, resume or cancel it. */
    readOnly: z.literal(true).optional()
  })
  .meta({ id: 'Download' })
export type Download = z.infer<typeof downloadSchema>
export type DownloadState = Download['state']
export type DownloadSource = Download['sources'][number]

const nameGaps = z
  .array(gapSchema)
  .optional()
  .meta({ description: 'the target was a name, and the search for it was incomplete' })

export const getEventSchema = z.discriminatedUnion('type', [
  /** `waiting`: why the download makes no progress. */
  downloadSchema.extend({ type: z.literal('progress'), waiting: z.string().optional(), gaps: nameGaps }),
  downloadSchema.extend({ type: z.literal('done'), gaps: nameGaps })
])
export type GetEvent = z.infer<typeof getEventSchema>

const sendProgressSchema = z.object({
  code: z.string(),
  name: z.string(),
  /** Bytes; null until all is hashed. */
  size: z.number().nullable(),
  state: z.enum(['hashing', 'waiting', 'sending']),
  hashing: hashProgressSchema.nullable(),
  /** It waits because the user has paused hashing. */
  isPaused: z.boolean().optional(),
  /** Of a send to a device. `needs-code`: its version has no offers, so its user must enter the code. */
  offer: z
    .object({
      peerId,
      nickname: z.string().nullable(),
      state: z.enum(['connecting', 'offline', 'busy', 'pending', 'accepted', 'needs-code'])
    })
    .optional(),
  /** Why a receiver of an Internet code could not connect. */
  obstacle: z.object({ message: z.string(), reason: reasonSchema.optional() }).optional(),
  /** Who has proved the code. */
  receivers: z.array(
    z.object({
      peerId,
      nickname: z.string().nullable(),
      /** That have arrived. */
      bytes: z.number(),
      rate: z.number(),
      /** It has saved everything. For a browser, which confirms nothing: everything was sent. */
      hasAll: z.boolean(),
      /** False: it has gone, and may come back with the same code. */
      isThere: z.boolean(),
      /** It is a browser, and its `peerId` is an address of the LAN. */
      isBrowser: z.literal(true).optional(),
      /** Why its download ended without `hasAll`. */
      problem: z.string().optional(),
      /** Of `problem`. */
      reason: reasonSchema.optional(),
      /** Something to know about a download that succeeded. */
      warning: z.string().optional()
    })
  ),
  /** Tries with a wrong code: after five this one ends. */
  wrongCodes: z.number(),
  /** What is left out, and why: the first hundred in `progress`, all in `done`. */
  errors: z.array(shareErrorSchema)
})
export type SendProgress = z.infer<typeof sendProgressSchema>

export const sendEventSchema = z.discriminatedUnion('type', [
  /** `command`: what the other person types. */
  z.object({
    type: z.literal('code'),
    code: z.string(),
    command: z.string(),
    /** The only device that can use the code. It gets it with the offer. */
    to: peerId.optional(),
    /** Present if only a receiver on this node's network can find the sender. */
    isLocalOnly: z.literal(true).optional(),
    /** Of an Internet code: the DHT's bootstrap nodes, which `command` names too. Empty for the public DHT. */
    rendezvous: z.array(z.string()).optional(),
    /** Everything that is left out, and why; absent when nothing is. */
    errors: z.array(shareErrorSchema).optional(),
    /** Arguments that are sent under a numbered name, because another one has theirs. */
    renamed: z.array(z.object({ path: z.string(), name: z.string() })).optional()
  }),
  /** Only where `web` was asked for. `url`: what a phone opens. */
  z.object({ type: z.literal('web'), url: z.string() }),
  sendProgressSchema.extend({ type: z.literal('progress') }),
  sendProgressSchema.extend({ type: z.literal('done') })
])
export type SendEvent = z.infer<typeof sendEventSchema>

const openSendSchema = sendProgressSchema.pick({ name: true, size: true, state: true })
export type OpenSend = z.infer<typeof openSendSchema>

/** What a node serves besides its shares. Contains no codes or keys. */
export const servedSchema = z
  .object({
    sends: z.array(openSendSchema),
    /** Kept for other nodes. */
    copies: z.array(z.object({ cid: z.string(), name: z.string(), size: z.number(), author: peerId })),
    /** Running downloads whose verified blocks anyone can fetch. */
    downloads: z.array(downloadSchema.pick({ id: true, cid: true, name: true, size: true }))
  })
  .meta({ id: 'Served' })
export type Served = z.infer<typeof servedSchema>

export const dropEventSchema = z.object({ type: z.literal('opened'), id: z.string() })
export type DropEvent = z.infer<typeof dropEventSchema>

export const sharedDropSchema = z
  .object({
    /** Where its top-level files and folders are now. */
    paths: z.array(z.string()),
    files: z.number(),
    leftOut: z.array(shareErrorSchema),
    /** Files of a restricted drop whose content this node also serves to everyone. */
    alreadyPublic: z.array(z.string())
  })
  .meta({ id: 'SharedDrop' })
export type SharedDrop = z.infer<typeof sharedDropSchema>

export const uploadSchema = z
  .object({
    peerId,
    cid: z.string(),
    name: z.string(),
    bytes: z.number(),
    rate: z.number(),
    /** `sent`: as many bytes went out as the file has; `arrived`: the peer offers the file itself by now. */
    state: z.enum(['waiting', 'sending', 'sent', 'arrived']),
    /** Its place in our queue, from 1, while it waits. */
    position: z.number().nullable(),
    /** When the last bytes went out; none while it waits. */
    sentAt: time.optional(),
    /** A folder in which that peer can list the file. */
    folder: z.string().optional(),
    /** That folder is not public. */
    restricted: z.literal(true).optional()
  })
  .meta({ id: 'Upload' })
export type Upload = z.infer<typeof uploadSchema>
const wantMatchSchema = z
  .object({
    cid: z.string(),
    name: z.string(),
    path: z.string(),
    size: z.number(),
    mime: z.string(),
    peerId,
    at: time,
    restricted: z.literal(true).optional()
  })
  .meta({ id: 'WantMatch' })
export type WantMatch = z.infer<typeof wantMatchSchema>

/** A saved query. */
export const wantSchema = z
  .object({
    id: z.string(),
    text: z.string(),
    /** Fetch what matches, each cid once. */
    get: z.boolean(),
    /** The query is sent to providers that are not cached. */
    network: z.literal(true).optional(),
    createdAt: time,
    count: z.number(),
    /** The last ones, oldest first. */
    matches: z.array(wantMatchSchema),
    /** Why matches may be missing. `more`: only the last 1,000 are kept. */
    gaps: z.array(gapSchema)
  })
  .meta({ id: 'Want' })
export type Want = z.infer<typeof wantSchema>

/** A number that this node holds under a name. `value`: a decimal, exact, such as `-3.5`. */
export const valueSchema = z.object({ name: z.string(), value: z.string() }).meta({ id: 'Value' })
export type NamedValue = z.infer<typeof valueSchema>

export const operationSchema = z.enum(['sum', 'count', 'mean', 'min', 'max'])
export type AggregateOperation = z.infer<typeof operationSchema>

export const aggregateSchema = z
  .object({
    op: operationSchema,
    name: z.string(),
    /** A decimal; null where there is none: the mean or an extreme of no values. */
    value: z.string().nullable(),
    /** False: a mean that does not end, rounded half to even to 20 digits more than the sum has. */
    exact: z.boolean(),
    /** Nodes counted, also those without values. */
    nodes: z.number(),
    /** Those of them that others have added up; the other ones signed what they hold. */
    trusted: z.number(),
    /** Peers at the far ends of failed links. Who is behind them is not known. */
    missing: z.array(peerId),
    complete: z.boolean(),
    /** Links behind which nodes may be missing, and why: see src/wire/SPEC.md, aggregates. */
    failedLinks: z.array(
      z.object({
        from: peerId,
        to: peerId,
        reason: z.enum(['silent', 'gone', 'declined', 'bad', 'unsent', 'too-far', 'no-time'])
      })
    ),
    /** Failed links that are not named. */
    moreFailedLinks: z.number(),
    elapsedMs: z.number(),
    /** Above 0: the answer to the same question a moment ago. */
    ageMs: z.number(),
    /** With `audit`: what each node signed. `values`: how many it holds; `value`: the operation over them. */
    contributions: z.array(z.object({ peerId, values: z.number(), value: z.string().nullable() })).optional()
  })
  .meta({ id: 'Aggregate' })
export type AggregateAnswer = z.infer<typeof aggregateSchema>
export type FailedLinkView = AggregateAnswer['failedLinks'][number]

export const dhtPeerSchema = z
  .object({
    peerId,
    /** Its place in the key space: sha2-256 of the PeerId, in hexadecimal digits. */
    id: z.string(),
    /** Bits at the beginning that it has in common with the id of this node: more is nearer. */
    sharedBits: z.number()
  })
  .meta({ id: 'DhtPeer' })
export type DhtPeer = z.infer<typeof dhtPeerSchema>

/** Peers that this node knows, nearest first. */
export const dhtTableSchema = z
  .object({ id: z.string(), mode: statusSchema.shape.dht, peers: z.array(dhtPeerSchema) })
  .meta({ id: 'DhtTable' })
export type DhtTable = z.infer<typeof dhtTableSchema>

/** Known peers in the order of their ids, beginning behind this node. */
export const ringSchema = z
  .object({
    id: z.string(),
    predecessor: dhtPeerSchema.nullable(),
    successor: dhtPeerSchema.nullable(),
    peers: z.array(dhtPeerSchema)
  })
  .meta({ id: 'Ring' })
export type Ring = z.infer<typeof ringSchema>

export const nodeEventSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('peer:connected'), peerId, address: z.string() }),
  z.object({ type: z.literal('peer:disconnected'), peerId }),
  z.object({ type: z.literal('neighbour:joined'), peerId, nickname: z.string() }),
  z.object({ type: z.literal('neighbour:left'), peerId, nickname: z.string() }),
  z.object({ type: z.literal('share:added'), share: shareSchema }),
  z.object({ type: z.literal('share:updated'), share: shareSchema }),
  z.object({ type: z.literal('share:removed'), id: z.string(), path: z.string() }),
  z.object({ type: z.literal('sends:changed') }),
  z.object({ type: z.literal('offers:changed') }),
  z.object({ type: z.literal('arrivals:changed') }),
  z.object({ type: z.literal('replica:updated'), cid: z.string() }),
  /** At this path lies something else than was fetched to it: from there nothing is offered any more. */
  z.object({ type: z.literal('share:withheld'), id: z.string(), path: z.string() }),
  z.object({ type: z.literal('catalogue:changed'), provider: peerId, entries: z.number() }),
  z.object({ type: z.literal('search:started'), text: z.string() }),
  z.object({ type: z.literal('search:ended'), text: z.string(), hits: z.number() }),
  /** `removed`: it was cancelled or removed from the list. */
  z.object({
    type: z.literal('download:updated'),
    download: downloadSchema,
    removed: z.literal(true).optional()
  }),
  /** After a pause in which nothing went out. */
  z.object({ type: z.literal('upload:began'), peerId, cid: z.string(), name: z.string() }),
  z.object({ type: z.literal('want:matched'), id: z.string(), text: z.string(), match: wantMatchSchema }),
  z.object({ type: z.literal('follow:updated'), follow: followSchema, removed: z.literal(true).optional() }),
  /** The network, or the list of members. */
  z.object({ type: z.literal('group:changed'), group: groupSchema.nullable() }),
  /** The list of group folders, or the members of one. */
  z.object({ type: z.literal('group-folders:changed') }),
  z.object({ type: z.literal('node:restarted') }),
  z.object({ type: z.literal('node:leaving') })
])
export type NodeEvent = z.infer<typeof nodeEventSchema>
