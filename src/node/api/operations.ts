/**
 * Every operation of the node. Routes, plain handlers, rights, the gate, OpenAPI and all clients derive from this table.
 */

import * as z from 'zod'
import { blockSchema, lanSchema } from './access-shapes.ts'
import * as accounts from './account-shapes.ts'
import { arrivalSchema } from './arrival-shapes.ts'
import * as files from './file-shapes.ts'
import { followParamsSchema, followSchema, resolveBodySchema } from './follow-shapes.ts'
import * as folders from './group-folder-shapes.ts'
import * as group from './group-shapes.ts'
import { MAX_PARAM_LENGTH, MAX_SEND_BODY_BYTES, MAX_VALUES_BYTES } from './limits.ts'
import {
  browseQuerySchema,
  browseSummarySchema,
  listingQuerySchema,
  listingSchema,
  newsSchema,
  selectionSchema
} from './listing-shapes.ts'
import * as offers from './offer-shapes.ts'
import { receiveBodySchema, receiveEventSchema } from './receive-shapes.ts'
import * as replicas from './replica-shapes.ts'
import * as requests from './requests.ts'
import {
  entrySchema,
  gapSchema,
  namedFileSchema,
  searchEventSchema,
  searchResultSchema
} from './search-shapes.ts'
import { loginStateSchema, settingBodySchema, settingParamsSchema, settingSchema } from './setting-shapes.ts'
import * as shapes from './shapes.ts'

/**
 * How the gate treats a method.
 *
 * - `read`: reads only memory, so it also works while the node restarts and after it has stopped
 * - `now`: needs a running node, and cannot wait for one because it returns at once
 * - `wait`, `stream`: waits for a restart to end
 * - `reveals`: tells peers a name, a cid or content, or adds to what they can see. It is refused during a change of network,
 *   because timing alone would decide which network learns it
 */
export type Rule = 'read' | `${'now' | 'wait' | 'stream'}${'' | ', reveals'}`

/** Where an argument comes from: a part of the request, one field of it, or the caller's signal and terminal. */
export type Source = 'options' | `${'params' | 'query' | 'body'}${'' | `.${string}`}`

export type Call = readonly [rule: Rule, method: string, ...sources: Source[]]

export interface Operation {
  summary: string
  /** The method of `NodeApi` whose result is the response. */
  call?: Call
  /** The same for an operation whose handler is written by hand. Its sources are needed only by the test network. */
  handled?: Call
  /** The method returns an array, and the response has it under this key. */
  list?: string
  /** The least role that may call it; `admin` by default. */
  role?: accounts.Role
  params?: z.ZodType
  query?: z.ZodType
  body?: z.ZodType
  /** The JSON response. An operation with neither `output` nor `events` responds with the bytes of a file. */
  output?: z.ZodType
  /** Status of the JSON response; 200 by default. */
  status?: 200 | 201 | 202
  /** One event of the response to `Accept: text/event-stream`. */
  events?: z.ZodType
  maxBodyBytes?: number
  /** The request body is the bytes of a file. */
  isUpload?: true
  /** It publishes to everyone, so a request that names an audience is refused. */
  isAlwaysPublic?: true
  /** Left out of the OpenAPI description. */
  isHidden?: true
}

function listOf<Key extends string, Item extends z.ZodType>(list: Key, item: Item) {
  return { list, output: z.object({ [list]: z.array(item) } as Record<Key, z.ZodArray<Item>>) }
}

const { downloadSchema: download, shareSchema: share } = shapes
const { idParamsSchema: id, peerParamsSchema: peer } = requests
const shareList = listOf('shares', share)
const downloadList = listOf('downloads', download)
const valueList = listOf('values', shapes.valueSchema)
const dhtPeerList = listOf('peers', shapes.dhtPeerSchema)
const blockTarget = z.strictObject({ target: z.string().min(1).max(MAX_PARAM_LENGTH) })
const subnet = z.strictObject({ subnet: z.string().max(64).optional() }).nullish()
const entries = {
  ...listOf('entries', entrySchema),
  events: z.discriminatedUnion('type', [
    entrySchema.extend({ type: z.literal('entry') }),
    browseSummarySchema.extend({ type: z.literal('done'), entries: z.number() })
  ])
}

export const OPERATIONS = {
  // The node
  'GET /status': {
    summary: 'a summary of the node',
    call: ['read', 'status'],
    role: 'viewer',
    output: shapes.statusSchema
  },
  'GET /stats': {
    summary: 'counters of sent and dropped messages',
    call: ['read', 'stats'],
    role: 'viewer',
    output: shapes.statsSchema
  },
  'GET /doctor': {
    summary: 'checks for problems',
    call: ['wait', 'doctor', 'options'],
    role: 'viewer',
    ...listOf('checks', shapes.checkSchema)
  },
  'GET /events': {
    summary: 'events, live',
    handled: ['read', 'events'],
    role: 'viewer',
    query: requests.eventsQuerySchema,
    events: z.intersection(shapes.nodeEventSchema, z.object({ at: z.number() }))
  },
  'POST /leave': {
    summary: 'withdraws the announcements of the node and stops it',
    status: 202,
    output: z.object({ leaving: z.literal(true) })
  },
  'POST /restart': {
    summary: 'restarts the node inside its process, with the saved settings',
    handled: ['wait', 'restart'],
    output: z.object({ restarted: z.literal(true) })
  },
  'GET /service': { summary: 'whether the node starts at login', output: loginStateSchema },
  'PUT /service': {
    summary: 'adds or removes the login and menu entries; the node keeps running',
    body: z.strictObject({ on: z.boolean() }),
    output: loginStateSchema
  },
  'GET /settings': {
    summary: 'settings that can be saved, and what overrides them',
    call: ['read', 'settings.list'],
    ...listOf('settings', settingSchema)
  },
  'PUT /settings/:name': {
    summary: 'saves a setting',
    call: ['wait', 'settings.set', 'params.name', 'body.value'],
    params: settingParamsSchema,
    body: settingBodySchema,
    output: settingSchema
  },
  'GET /openapi.json': { summary: 'this API', role: 'viewer', output: z.custom<object>(), isHidden: true },

  // Shares
  'GET /shares': { summary: 'shares of this node', call: ['read', 'shares'], role: 'viewer', ...shareList },
  'POST /shares': {
    summary: 'shares a folder or file',
    handled: ['wait, reveals', 'share', 'body.path', 'body'],
    body: requests.shareBodySchema.extend(requests.homeConfirmation),
    status: 201,
    output: share
  },
  'GET /served': {
    summary: 'what this node serves besides its shares',
    call: ['wait', 'served'],
    output: shapes.servedSchema
  },
  'PATCH /shares/:id': {
    summary: 'changes the audience of a share',
    call: ['wait, reveals', 'setAudience', 'params.id', 'body.to'],
    params: id,
    body: requests.audienceBodySchema,
    output: share
  },
  'DELETE /shares/:id': {
    summary: 'stops sharing, by id or path',
    call: ['wait', 'unshare', 'params.id'],
    params: id,
    output: share
  },
  'POST /shares/:id/move': {
    summary: 'continues a share, by id or former path, at a new path',
    handled: ['wait, reveals', 'moveShare', 'params.id', 'body.path', 'body.ifRelated'],
    params: id,
    body: requests.moveShareBodySchema,
    output: share
  },
  'POST /shares/:id/recover': {
    summary: 'starts fetching the files that followers have kept of a restored share',
    call: ['wait, reveals', 'recoverShare', 'params.id'],
    params: id,
    output: share
  },
  'POST /shares/scan': {
    summary: 'rescans shares; responds when everything is hashed',
    call: ['wait, reveals', 'scan', 'body.id', 'options'],
    body: requests.scanBodySchema,
    ...shareList
  },
  'POST /shares/preview': {
    summary: 'lists what would be shared or left out, and shares nothing',
    handled: ['stream', 'previewShare'],
    body: requests.previewBodySchema,
    events: shapes.previewSchema
  },
  'POST /shares/forget-disk': {
    summary: 'publishes the files of a missing disk inside a share as deleted',
    call: ['wait', 'forgetDisk', 'body.path'],
    body: requests.shareBodySchema.pick({ path: true }),
    output: share
  },
  'POST /shares/confirm': {
    summary: 'publishes what is withheld after a restore, or damage to the list of private downloads',
    call: ['wait, reveals', 'confirmShares', 'body.id', 'body.share'],
    body: requests.confirmSharesBodySchema,
    ...shareList
  },
  'POST /shares/pause': { summary: 'pauses hashing', call: ['now', 'pauseHashing'], ...shareList },
  'POST /shares/resume': {
    summary: 'resumes hashing',
    call: ['now, reveals', 'resumeHashing'],
    ...shareList
  },
  'GET /link': {
    summary: 'a link to a shared file or folder',
    call: ['wait', 'link', 'query.target', 'options'],
    role: 'user',
    query: requests.linkQuerySchema,
    output: shapes.linkSchema
  },
  'GET /entries': {
    summary: 'files and folders that this node shares',
    handled: ['now', 'entries'],
    role: 'viewer',
    ...entries
  },

  // Search
  'GET /search': {
    summary: 'searches',
    handled: ['stream, reveals', 'search', 'query', 'options'],
    role: 'user',
    query: requests.searchQuerySchema,
    output: searchResultSchema,
    events: searchEventSchema
  },
  'GET /lookup': {
    summary: 'the distinct files with a given name',
    role: 'user',
    query: requests.lookupQuerySchema,
    output: z.object({ files: z.array(namedFileSchema), gaps: z.array(gapSchema) })
  },
  'GET /browse/:peer': {
    summary: 'files that a peer shares',
    handled: ['stream, reveals', 'browse'],
    role: 'user',
    params: peer,
    query: browseQuerySchema,
    ...entries,
    output: browseSummarySchema.extend({ entries: z.array(entrySchema) })
  },
  'GET /listing': {
    summary: 'one page of a folder of a peer, of the shares, or of a finished download',
    call: ['wait, reveals', 'list', 'query', 'options'],
    role: 'user',
    query: listingQuerySchema,
    output: listingSchema
  },
  'POST /archives': {
    summary: 'a path that needs no token and returns a ZIP of items of such a folder',
    handled: ['wait, reveals', 'selectFiles'],
    role: 'user',
    body: selectionSchema,
    maxBodyBytes: MAX_VALUES_BYTES,
    output: requests.contentPathSchema
  },
  'GET /news': {
    summary: 'the folders that the connected peers have shared most recently',
    call: ['wait, reveals', 'news', 'options'],
    role: 'user',
    output: newsSchema
  },
  'GET /wants': {
    summary: 'saved searches and their latest matches',
    call: ['read', 'wants'],
    role: 'viewer',
    ...listOf('wants', shapes.wantSchema)
  },
  'POST /wants': {
    summary: 'saves a search',
    call: ['wait, reveals', 'addWant', 'body.text', 'body'],
    role: 'user',
    body: requests.wantBodySchema,
    status: 201,
    output: shapes.wantSchema
  },
  'DELETE /wants/:id': {
    summary: 'deletes a saved search',
    call: ['wait', 'removeWant', 'params.id'],
    role: 'user',
    params: id,
    output: shapes.wantSchema
  },

  // Transfers
  'GET /downloads': {
    summary: 'downloads, including finished ones',
    call: ['read', 'downloads'],
    role: 'viewer',
    ...downloadList
  },
  'POST /downloads': {
    summary: 'downloads a file: progress as events, or 202 while the download continues in the background',
    handled: ['stream, reveals', 'get', 'body', 'options'],
    role: 'user',
    body: requests.getBodySchema,
    status: 202,
    output: download,
    events: shapes.getEventSchema
  },
  'POST /downloads/pause': { summary: 'pauses all downloads', ...downloadList },
  'POST /downloads/resume': { summary: 'resumes all paused downloads', ...downloadList },
  'POST /downloads/clear': {
    summary: 'hides the finished downloads, and returns them; their files stay shared',
    call: ['wait', 'clearDownloads'],
    role: 'user',
    ...downloadList
  },
  'POST /downloads/:id/pause': {
    summary: 'pauses a download',
    call: ['wait', 'pause', 'params.id'],
    role: 'user',
    params: id,
    output: download
  },
  'POST /downloads/:id/resume': {
    summary: 'resumes a download',
    call: ['wait, reveals', 'resume', 'params.id', 'query'],
    role: 'user',
    params: id,
    query: requests.resumeQuerySchema,
    output: download
  },
  'DELETE /downloads/:id': {
    summary: 'cancels a download, or removes a finished one from the list',
    call: ['wait', 'cancel', 'params.id'],
    role: 'user',
    params: id,
    output: download
  },
  'POST /sends': {
    summary: 'sends files to the holder of a code or to a device, while the client stays connected',
    call: ['stream, reveals', 'send', 'body', 'options'],
    body: requests.sendBodySchema,
    maxBodyBytes: MAX_SEND_BODY_BYTES,
    events: shapes.sendEventSchema
  },
  'GET /offers': {
    summary: 'files that members offer to this device, and the devices that are always accepted',
    call: ['read', 'offers.list'],
    output: offers.offerListSchema
  },
  'POST /offers/:id/accept': {
    summary: 'starts the download of an offer',
    call: ['wait, reveals', 'offers.accept', 'params.id', 'body'],
    params: id,
    body: offers.acceptBodySchema.nullish(),
    output: download
  },
  'DELETE /offers/:id': {
    summary: 'declines an offer',
    call: ['wait', 'offers.decline', 'params.id'],
    params: id,
    output: offers.offerSchema
  },
  'DELETE /offers/senders/:id': {
    summary: 'stops always accepting a device, given by name or PeerId',
    call: ['wait', 'offers.askAgain', 'params.id'],
    params: id,
    output: offers.offerSenderSchema
  },
  'POST /receives': {
    summary: 'opens an upload page for browsers on the LAN, while the client stays connected',
    call: ['stream', 'receive', 'body', 'options'],
    body: receiveBodySchema.nullish(),
    events: receiveEventSchema
  },
  'GET /arrivals': {
    summary: 'recent downloads, updates of followed folders, and uploads from browsers',
    call: ['read', 'arrivals'],
    ...listOf('arrivals', arrivalSchema)
  },
  'GET /uploads': {
    summary: 'what peers are downloading from this node',
    call: ['read', 'uploads'],
    role: 'viewer',
    ...listOf('uploads', shapes.uploadSchema)
  },
  'GET /content/:cid': {
    summary: 'the bytes of a file, or a range of them, downloaded as needed',
    handled: ['wait, reveals', 'openContent'],
    role: 'user',
    params: requests.contentParamsSchema,
    query: requests.contentQuerySchema
  },
  'POST /content/:cid/receipt': {
    summary: 'reports to the sender of a code that the file was read and saved',
    params: requests.contentParamsSchema,
    query: requests.contentQuerySchema.pick({ timeoutMs: true, rendezvous: true }),
    output: z.object({ confirmed: z.literal(true) })
  },
  'GET /content/:cid/ticket': {
    summary: 'a path to the content that needs no token, for players',
    role: 'user',
    params: requests.ticketParamsSchema,
    output: requests.contentPathSchema
  },

  // Followed folders
  'GET /follows': {
    summary: 'followed folders',
    call: ['read', 'follows.list'],
    ...listOf('follows', followSchema)
  },
  'POST /follows': {
    summary: 'follows a folder, which the node then keeps up to date',
    call: ['wait, reveals', 'follows.add', 'body', 'options'],
    body: requests.getBodySchema
      .pick({ target: true, output: true, only: true })
      .extend({ keepDeleted: z.boolean().optional() }),
    status: 201,
    output: followSchema
  },
  'POST /follows/resolve': {
    summary: 'resolves a conflict in a followed folder; the other version goes to the trash',
    call: ['wait, reveals', 'follows.resolve', 'body'],
    body: resolveBodySchema,
    output: followSchema
  },
  'POST /follows/:id/decline': {
    summary: 'applies an update that would remove most of a folder, but keeps those files',
    call: ['wait, reveals', 'follows.decline', 'params.id'],
    params: followParamsSchema,
    output: followSchema
  },
  'POST /follows/:id/confirm': {
    summary: 'allows an update that removes most of a folder or exceeds the trash limit',
    call: ['wait, reveals', 'follows.confirm', 'params.id'],
    params: followParamsSchema,
    output: followSchema
  },
  'DELETE /follows/:id': {
    summary: 'stops following; the files stay',
    call: ['wait', 'follows.remove', 'params.id'],
    params: followParamsSchema,
    output: followSchema
  },

  // Values
  'GET /values': {
    summary: 'values of this node',
    call: ['read', 'values', 'query.name'],
    role: 'viewer',
    query: requests.valuesQuerySchema,
    ...valueList
  },
  'POST /values': {
    summary: 'adds values atomically',
    call: ['wait, reveals', 'addValues', 'body.name', 'body.values'],
    role: 'user',
    body: requests.addValuesBodySchema,
    maxBodyBytes: MAX_VALUES_BYTES,
    status: 201,
    ...valueList
  },
  'DELETE /values': {
    summary: 'removes the values in the body or the query atomically',
    handled: ['wait', 'removeValues', 'body.name', 'body.values'],
    role: 'user',
    query: requests.removeValuesQuerySchema,
    body: requests.removeValuesBodySchema.nullish(),
    ...valueList
  },
  'GET /aggregate': {
    summary: 'computes an aggregate over the whole network',
    call: ['wait, reveals', 'aggregate', 'query', 'options'],
    role: 'user',
    query: requests.aggregateQuerySchema,
    output: shapes.aggregateSchema
  },

  // Peers
  'GET /peers': {
    summary: 'connected peers',
    call: ['read', 'peers'],
    role: 'viewer',
    ...listOf('peers', shapes.peerSchema)
  },
  'POST /peers': {
    summary: 'connects to an address',
    call: ['wait, reveals', 'connect', 'body.address', 'options'],
    body: requests.connectBodySchema,
    output: shapes.contactSchema
  },
  'DELETE /peers/:peer': {
    summary: 'closes the connections to a peer',
    call: ['wait', 'disconnect', 'params.peer'],
    params: peer,
    output: shapes.contactSchema
  },

  // Uploads from a browser or script
  'GET /folders': {
    summary: 'lists a folder of this machine',
    query: files.folderQuerySchema,
    output: files.folderSchema
  },
  'POST /drops': {
    summary: 'opens a private upload area, while the client stays connected',
    call: ['stream', 'drops.open', 'options', 'query.resume'],
    query: requests.dropQuerySchema,
    role: 'user',
    events: shapes.dropEventSchema
  },
  'POST /drops/:id/share': {
    summary: 'shares each file or folder of a drop',
    handled: ['wait, reveals', 'drops.share'],
    role: 'user',
    params: id,
    body: requests.audienceBodySchema,
    output: shapes.sharedDropSchema
  },
  'PUT /drops/:id/files': {
    summary: 'adds the body to a drop as a file, and shares nothing',
    handled: ['wait', 'drops.add'],
    role: 'user',
    params: id,
    query: files.addFileQuerySchema.pick({ path: true }),
    isUpload: true,
    status: 201,
    output: files.droppedFileSchema
  },
  'PUT /files': {
    summary: 'saves the body as a file among the downloads, and shares it',
    handled: ['wait, reveals', 'addFile'],
    role: 'user',
    query: files.addFileQuerySchema,
    isUpload: true,
    isAlwaysPublic: true,
    status: 201,
    output: files.addedFileSchema
  },

  // Access
  'GET /blocks': {
    summary: 'blocked peers, subnets and cids',
    call: ['read', 'access.blocks'],
    ...listOf('blocks', blockSchema)
  },
  'POST /blocks': {
    summary: 'blocks a peer, a subnet or a cid',
    call: ['wait', 'access.block', 'body.target'],
    body: blockTarget,
    output: blockSchema
  },
  'DELETE /blocks/:target': {
    summary: 'removes a block',
    call: ['wait, reveals', 'access.unblock', 'params.target'],
    params: blockTarget,
    output: blockSchema
  },
  'GET /lan': {
    summary: 'present and trusted local networks',
    call: ['wait', 'access.lan'],
    output: lanSchema
  },
  'POST /lan/trust': {
    summary: 'trusts a network that this machine is on',
    call: ['wait, reveals', 'access.trustLan', 'body.subnet'],
    body: subnet,
    output: lanSchema
  },
  'POST /lan/forget': {
    summary: 'stops trusting a network',
    call: ['wait', 'access.forgetLan', 'body.subnet'],
    body: subnet,
    output: lanSchema
  },

  // Groups
  'POST /group': {
    summary: 'creates a group, and moves the node into it',
    call: ['wait', 'group.create', 'body.name', 'body'],
    body: group.groupCreateSchema,
    status: 201,
    output: group.groupSchema
  },
  'PUT /group/internet': {
    summary: 'turns the Internet option on or off, which lets members meet through a DHT',
    call: ['wait', 'group.setInternet', 'body.on', 'body'],
    body: group.groupInternetBodySchema,
    output: group.groupSchema
  },
  'POST /group/invitations': {
    summary: 'creates a secret invitation link',
    call: ['wait', 'group.invite', 'body.label'],
    body: group.groupLabelSchema,
    status: 201,
    output: group.invitationSchema
  },
  'POST /group/preview': {
    summary: 'what joining a group would expose or make unreachable',
    call: ['wait', 'group.preview', 'body.link'],
    body: group.groupPreviewBodySchema,
    output: group.groupPreviewSchema
  },
  'POST /group/join': {
    summary: 'moves the node into a group',
    call: ['wait', 'group.join', 'body.link', 'body'],
    body: group.groupJoinSchema,
    output: group.joinedGroupSchema
  },
  'GET /group/members': {
    summary: 'invitations, and the devices of each with their online state',
    call: ['wait', 'group.members'],
    role: 'viewer',
    ...listOf('members', group.groupMemberSchema)
  },
  'DELETE /group/members/:label': {
    summary: 'revokes an invitation',
    call: ['wait', 'group.remove', 'params.label', 'query'],
    params: group.groupMemberParamsSchema,
    query: group.groupRemoveQuerySchema,
    output: group.groupMemberSchema
  },
  'POST /group/hide': {
    summary: "hides an offline device from this node's lists, until it is online again",
    call: ['wait', 'group.hide', 'body.device'],
    body: group.groupHideSchema,
    output: group.groupDeviceSchema
  },
  'GET /group/folders': {
    summary: 'the group folders that this device has joined or could join',
    call: ['wait', 'groupFolders.list'],
    ...listOf('folders', folders.groupFolderSchema)
  },
  'POST /group/folders': {
    summary: 'creates a group folder, and joins it',
    call: ['wait, reveals', 'groupFolders.create', 'body.name', 'body'],
    body: folders.groupFolderCreateSchema,
    status: 201,
    output: folders.groupFolderSchema
  },
  'POST /group/folders/:id/join': {
    summary: "shares this device's subfolder, and follows those of the others",
    call: ['wait, reveals', 'groupFolders.join', 'params.id', 'body'],
    params: folders.groupFolderParamsSchema,
    body: folders.groupFolderJoinSchema,
    output: folders.groupFolderSchema
  },
  'POST /group/folders/:id/leave': {
    summary: 'stops sharing and receiving; all files stay',
    call: ['wait', 'groupFolders.leave', 'params.id'],
    params: folders.groupFolderParamsSchema,
    output: folders.groupFolderSchema
  },
  'POST /group/folders/:id/move': {
    summary: "moves files that are not shared into this device's subfolder",
    call: ['wait, reveals', 'groupFolders.move', 'params.id', 'body.paths'],
    params: folders.groupFolderParamsSchema,
    body: folders.groupFolderMoveSchema,
    output: folders.movedStraysSchema
  },
  'POST /group/folders/:id/trash': {
    summary: "moves files of this device's subfolder to its trash",
    call: ['wait', 'groupTrash.add', 'params.id', 'body.paths'],
    params: folders.groupFolderParamsSchema,
    body: group.trashPathsSchema,
    output: group.trashPathsSchema
  },
  'POST /group/folders/:id/untrash': {
    summary: 'takes files out of that trash, and overwrites nothing',
    call: ['wait, reveals', 'groupTrash.restore', 'params.id', 'body.paths'],
    params: folders.groupFolderParamsSchema,
    body: group.trashPathsSchema,
    output: group.trashPathsSchema
  },
  'POST /group/backup': {
    summary: 'writes the identity and the group to a private file on this machine',
    call: ['wait', 'group.backup', 'body.path', 'body'],
    body: group.groupBackupBodySchema,
    output: group.groupBackupSchema
  },
  'POST /group/restore': {
    summary: 'restores the identity and the group from a backup file',
    call: ['wait', 'group.restore', 'body.path', 'body'],
    body: group.groupRestoreBodySchema,
    output: group.restoredGroupSchema
  },
  'POST /group/leave': {
    summary: 'returns to the open network, with nothing shared',
    call: ['wait', 'group.leave', 'body'],
    body: group.groupLeaveSchema,
    output: group.groupSchema
  },

  // Replicas
  'GET /replicas': {
    summary: 'replicas of this node on peers, and of peers on this node',
    handled: ['wait', 'replicas.list', 'query.cid'],
    role: 'viewer',
    query: requests.replicasQuerySchema,
    output: replicas.replicasSchema
  },
  'POST /replicas': {
    summary: 'shares a file or folder, and stores copies on peers',
    handled: ['stream, reveals', 'replicas.put', 'body', 'options'],
    body: requests.putBodySchema.extend(requests.homeConfirmation),
    isAlwaysPublic: true,
    events: replicas.putEventSchema
  },
  'POST /replicas/restore': {
    summary: 'downloads everything that this node has put from its holders',
    call: ['stream, reveals', 'replicas.restore', 'body', 'options'],
    body: replicas.restoreBodySchema,
    events: replicas.restoreEventSchema
  },
  'DELETE /replicas/:target': {
    summary: 'drops the copies of a cid, of an author, or all that are held for others',
    call: ['wait, reveals', 'replicas.drop', 'params.target'],
    params: requests.dropParamsSchema,
    ...listOf('replicas', replicas.replicaSchema)
  },
  'POST /hand-over': {
    summary: 'copies to peers what only this node holds',
    call: ['stream, reveals', 'replicas.handOver', 'body', 'options'],
    body: requests.handOverBodySchema.nullish(),
    events: replicas.handOverEventSchema
  },

  // DHT
  'GET /dht/table': {
    summary: 'the routing table of this node',
    call: ['read', 'dht.table'],
    role: 'viewer',
    output: shapes.dhtTableSchema
  },
  'GET /dht/ring': {
    summary: 'known peers in the order of their ids',
    call: ['read', 'dht.ring'],
    role: 'viewer',
    output: shapes.ringSchema
  },
  'GET /dht/closest': {
    summary: 'looks up the peers closest to a key',
    call: ['wait, reveals', 'dht.closest', 'query.key', 'options'],
    role: 'user',
    query: requests.keyQuerySchema,
    ...dhtPeerList
  },
  'GET /dht/providers': {
    summary: 'looks up the providers of a cid',
    call: ['wait, reveals', 'dht.providers', 'query.cid', 'options'],
    role: 'user',
    query: requests.cidQuerySchema,
    ...dhtPeerList
  },

  // Sessions and accounts
  'POST /login/codes': {
    summary: 'a single-use code that signs in a browser within a minute, and the URL of the page',
    status: 201,
    output: z.object({ code: z.string(), url: z.string() })
  },
  'POST /login': {
    summary: 'exchanges a code, or a name and password, for a session token',
    body: accounts.loginBodySchema,
    output: accounts.sessionSchema
  },
  'POST /logout': {
    summary: 'ends the calling session and its tickets',
    role: 'viewer',
    output: z.object({ ended: z.boolean() })
  },
  'POST /tickets': {
    summary: 'a path to content that needs no token, for players and pictures',
    role: 'user',
    body: z.object({ target: requests.ticketParamsSchema.shape.cid }),
    output: requests.contentPathSchema
  },
  'GET /users': {
    summary: 'accounts of this node',
    ...listOf('users', accounts.userSchema)
  },
  'POST /users': {
    summary: 'adds an account',
    body: accounts.addUserBodySchema,
    status: 201,
    output: accounts.userSchema
  },
  'DELETE /users/:name': {
    summary: 'removes an account, and ends its sessions',
    handled: ['wait', 'drops.sharedBy'],
    params: accounts.userParamsSchema,
    output: accounts.removedUserSchema
  },
  'PUT /users/:name/password': {
    summary: 'changes a password, and ends the sessions of the account',
    params: accounts.userParamsSchema,
    body: accounts.passwordBodySchema,
    output: accounts.userSchema
  }
} as const satisfies Record<`${'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'} /${string}`, Operation>

type Table = typeof OPERATIONS
type Part = 'params' | 'query' | 'body' | 'output' | 'events'

export type OperationName = keyof Table

/** The operations that have a part. */
export type With<P extends Part | 'isUpload' | 'call' | 'handled'> = {
  [Name in OperationName]: P extends keyof Table[Name] ? Name : never
}[OperationName]

/** A part of an operation after validation; `never` when it has none. */
export type Parsed<Name extends OperationName, P extends Part> = Name extends unknown
  ? Table[Name] extends Record<P, infer Schema>
    ? z.output<Schema>
    : never
  : never

export type Output<Name extends OperationName> = Parsed<Name, 'output'>
export type EventOf<Name extends OperationName> = Parsed<Name, 'events'>

/** One field of a call: absent when the operation has no such part, and optional when an empty one is valid. */
type Field<Key extends string, Value> = [Value] extends [never]
  ? { [K in Key]?: undefined }
  : Record<never, never> extends Value
    ? { [K in Key]?: Value | undefined }
    : { [K in Key]: Value }

/** What a client passes to an operation. */
export type Input<Name extends OperationName> = Field<'params', Parsed<Name, 'params'>> &
  Field<'query', Parsed<Name, 'query'>> &
  Field<'body', Table[Name] extends { body: infer Schema } ? z.input<Schema> : never>

/** The arguments after the name of an operation: `Call` may be omitted when it requires nothing. */
export type Arguments<Call> = Record<never, never> extends Call ? [call?: Call] : [call: Call]
